package textview

import (
	"html"
	"regexp"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
)

func TestChangedValueShowsTheDifferenceOnce(t *testing.T) {
	const url = "jdbc:mysql://db-1.prod.internal:3306/orders?useUnicode=true&characterEncoding=utf8&useSSL=true&serverTimezone=GMT%2B8&autoReconnect=true"
	noTLS := strings.Replace(url, "useSSL=true", "useSSL=false", 1)
	filler := strings.Repeat("a=1&", 500)
	for name, tc := range map[string]struct {
		room                Room
		before, after, want string
	}{
		"short values":          {OneLine, "40", "60", "40 → 60"},
		"an empty value":        {OneLine, "20", "", `20 → ""`},
		"in three lines":        {ThreeLines, url, noTLS, strings.Replace(url, "useSSL=true", "useSSL=true → false", 1)},
		"in a closed row":       {OneLine, url, noTLS, "…&useSSL=true → false&…"},
		"far from the start":    {OneLine, filler + "b=1", filler + "b=2", "…1&a=1&b=1 → 2"},
		"too many differences":  {OneLine, url, strings.NewReplacer("db-1", "db-2", "utf8", "gbk", "GMT", "UTC").Replace(url), "…mysql://db-1 → db-2.prod.…characterEncoding=utf8 → gbk…1 more"},
		"unrelated values":      {OneLine, "none", url, "none → jdbc:mysql://db-1.prod.internal:3306/ord…"},
		"a secret":              {ThreeLines, "((hidden))", changedSecret, "Secret changed"},
		"a secret in a value":   {ThreeLines, "redis://app:((hidden))@cache:6379/0", "redis://app:" + changedSecret + "@cache:6379/0", "redis://app:Secret changed@cache:6379/0"},
		"lines in a closed row": {OneLine, "a\nb", "c", "a↵b → c"},
	} {
		if got := tc.room.Changed(&i18n.All[0].Parts, tc.before, tc.after).Text(); got != tc.want {
			t.Errorf("%s: value = %q, want %q", name, got, tc.want)
		}
	}
}

func TestChangedValueKeepsItsTextInMarkup(t *testing.T) {
	const before, after = "https://example.com/a/b?x=1&note=<b>two words</b>&z=3", "https://example.com/a/b?x=1&note=<b>two words</b>&z=4;5"
	var page strings.Builder
	if err := components.ChangedValue(ThreeLines.Changed(&i18n.All[0].Parts, before, after)).Render(t.Context(), &page); err != nil {
		t.Fatal(err)
	}
	got := html.UnescapeString(regexp.MustCompile(`<[^>]*>`).ReplaceAllString(page.String(), ""))
	if want := before + " → 4;5"; strings.TrimSpace(got) != want {
		t.Errorf("shown text = %q, want %q", got, want)
	}
}
