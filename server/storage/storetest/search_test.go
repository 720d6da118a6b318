package storetest

import (
	"strings"
	"testing"

	"github.com/nacre-server/nacre/server/domain/config"
)

// Only * is a wildcard. Characters that are special in LIKE or GLOB must match literally.
func TestSearchMatchesSpecialCharactersLiterally(t *testing.T) {
	t.Parallel()
	onBoth(t, func(t *testing.T, n *node) {
		for id, content := range map[string]string{"pay_db": `50% of a_b`, "pay-db": `500 of a-b`, "slash": `c:\temp|x`, "plain": `c:temp x`, "set": "[ab]?"} {
			n.publish(t, config.PublishRequest{Key: public(id), Content: []byte(content), Attributes: config.Attributes{Tags: []string{content}}})
		}
		for pattern, want := range map[string]string{
			`*a_b`: "pay_db", `*0% *`: "pay_db", `50*`: "pay-db pay_db", `*:\t*`: "slash", `*p|x`: "slash", `c:*x`: "plain slash", `[a*`: "set", `*?`: "set",
			`*\*`: "slash", `%`: "", `50% of a_b`: "pay_db", `c:\temp|x`: "slash", `*%%*`: "",
		} {
			for field, f := range map[string]config.Filter{"content": {Content: pattern}, "tag": {Tags: []string{pattern}}} {
				if got := searchIDs(t, n, f); got != want {
					t.Errorf("%s %s finds %q, want %q", field, pattern, got, want)
				}
			}
		}
		for pattern, want := range map[string]string{"pay_db": "pay_db", "pay_*": "pay_db", "p*_db": "pay_db", "pay*": "pay-db pay_db", "pa%": ""} {
			if got := searchIDs(t, n, config.Filter{DataID: pattern}); got != want {
				t.Errorf("the dataId %s finds %q, want %q", pattern, got, want)
			}
		}
	})
}

func searchIDs(t *testing.T, n *node, f config.Filter) string {
	t.Helper()
	page, err := n.List(t.Context(), f)
	if err != nil {
		t.Fatal(err)
	}
	var ids []string
	for _, id := range []string{"pay-db", "pay_db", "plain", "set", "slash"} {
		for _, e := range page.Items {
			if e.Key.DataID == id {
				ids = append(ids, id)
			}
		}
	}
	return strings.Join(ids, " ")
}
