package diff

import (
	"strings"
	"testing"

	"pgregory.net/rapid"
)

func TestValueMarksChangedWords(t *testing.T) {
	const url = "jdbc:mysql://db-1.prod:3306/orders?useSSL=true&zone=UTC"
	for name, tc := range map[string]struct{ before, after, want string }{
		"two words":       {url, strings.NewReplacer("db-1", "db-2", "true", "false").Replace(url), "jdbc:mysql://[db-1|db-2].prod:3306/orders?useSSL=[true|false]&zone=UTC"},
		"a new parameter": {url, url + "&ssl=1", url + "[|&ssl=1]"},
		"a longer word":   {url, url + "8", "jdbc:mysql://db-1.prod:3306/orders?useSSL=true&zone=[UTC|UTC8]"},
		"an IP address":   {"http://10.0.0.1:8080/orders/api", "http://10.4.2.1:8080/orders/api", "http://10.[0.0|4.2].1:8080/orders/api"},
		"a placeholder":   {"redis://app:((hidden))@cache:6379/0", "redis://app:((hidden-changed))@cache:6379/0", "redis://app:[((hidden))|((hidden-changed))]@cache:6379/0"},
		"Chinese":         {"订单将在十分钟后取消", "订单将在五分钟后取消", "订单将在[十|五]分钟后取消"},
		"a long word":     {"0123456789abcdef0123456789abcdefXX", "0123456789abcdef0123456789abcdefYY", "0123456789abcdef0123456789abcdef[XX|YY]"},
		"unrelated":       {url, "https://example.com/a/b/c/d/e/f/g/h/i/j/k/l/m/n", ""},
	} {
		got := ""
		for _, p := range Value(tc.before, tc.after) {
			if got += p.Same; p.Same == "" {
				got += "[" + p.Before + "|" + p.After + "]"
			}
		}
		if got != tc.want {
			t.Errorf("%s: pieces = %q, want %q", name, got, tc.want)
		}
	}
}

func TestPiecesSpellBothValues(t *testing.T) {
	value := rapid.StringOf(rapid.SampledFrom([]rune("ab1-.:/ 订单é(")))
	rapid.Check(t, func(t *rapid.T) {
		prefix, suffix := value.Draw(t, "prefix"), value.Draw(t, "suffix")
		before, after := prefix+value.Draw(t, "before")+suffix, prefix+value.Draw(t, "after")+suffix
		pieces := Value(before, after)
		gotBefore, gotAfter := "", ""
		for _, p := range pieces {
			gotBefore, gotAfter = gotBefore+p.Same+p.Before, gotAfter+p.Same+p.After
		}
		if pieces != nil && (gotBefore != before || gotAfter != after) {
			t.Fatalf("the pieces spell %q and %q, want %q and %q", gotBefore, gotAfter, before, after)
		}
	})
}
