package search

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/server/domain/config"
)

func TestFilesOfAnApplication(t *testing.T) {
	h := newFixture()
	put := func(k, app string) {
		e := entry(k, "x")
		e.AppName = app
		h.put(e)
	}
	filesOf := func(app string) string {
		var names []string
		for k := range h.index.FilesOf(app) {
			names = append(names, k.Namespace+"/"+k.DataID)
		}
		return strings.Join(names, " ")
	}
	for k, app := range map[string]string{"a/g/pay-dev.yml": "", "a/g/db.yml": "pay", "a/g/payroll.yml": "", "b/g/pay": "", "b/g/pay.yml": "shop"} {
		put(k, app)
	}
	if got := filesOf("pay"); got != "a/db.yml a/pay-dev.yml b/pay" {
		t.Errorf("pay has %s", got)
	}
	put("a/g/db.yml", "stock")
	if got := filesOf("pay"); got != "a/pay-dev.yml b/pay" {
		t.Errorf("after a change of the attribute, pay has %s", got)
	}
	if got := slices.Sorted(maps.Keys(h.index.Apps("", nil))); !slices.Equal(got, []string{"shop", "stock"}) {
		t.Errorf("the applications are %v", got)
	}
	if got := h.index.Apps("a", func(k config.Key) bool { return k.DataID != "db.yml" }); len(got) > 0 {
		t.Errorf("a hidden file names %v", got)
	}
}
