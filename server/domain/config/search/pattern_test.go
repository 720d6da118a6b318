package search

import (
	"regexp"
	"strings"
	"testing"

	"pgregory.net/rapid"
)

func TestStarsMatchDataIDs(t *testing.T) {
	h := newFixture()
	h.put(entry("ns/g/log.xml", "<a>shop-gateway</a>"))
	h.put(entry("ns/g/shop-db.yml", "mappers: sql/*.xml\ncron: 0 0 * * ?\n"))
	h.put(entry("ns/g/shop-gateway.yml", "path: /api/**\n"))
	for range 2 {
		for _, c := range []struct {
			text         string
			patternsOnly bool
			want         string
		}{
			{"SHOP-*", false, "shop-db.yml shop-gateway.yml"},
			{"*gateway*", false, "shop-gateway.yml"},
			{"gateway*", false, ""},
			{"s*.yml cron", true, "shop-db.yml"},
			{"*.xml", false, "log.xml shop-db.yml"},
			{"*.xml", true, "log.xml"},
			{"* -*.xml", true, "shop-db.yml shop-gateway.yml"},
			{`"*.xml"`, true, "shop-db.yml"},
			{"value:*.xml", true, "shop-db.yml"},
			{`"0 * * ?"`, true, "shop-db.yml"},
			{"/api/**", true, "shop-gateway.yml"},
		} {
			q, err := Parse(c.text, nowMs)
			if err != nil {
				t.Fatal(err)
			}
			q.PatternsOnly = c.patternsOnly
			r, err := h.index.Find(t.Context(), q, 1, 10)
			if got := strings.ReplaceAll(names(r), "ns/g/", ""); err != nil || got != c.want {
				t.Errorf("%+v finds %q, %v", c, got, err)
			}
		}
		h.index.prefilter.refresh(t.Context())
	}
}

func TestPatternAgreesWithRegexp(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		word := rapid.StringMatching(`[aé*]{0,3}\*[aé]{0,2}`).Draw(t, "word")
		dataID := rapid.StringMatching(`[aAéÉ]{1,5}`).Draw(t, "dataID")
		want := regexp.MustCompile("(?i)^" + strings.ReplaceAll(word, "*", ".*") + "$").MatchString(dataID)
		if newPattern(word).matches([]byte(dataID)) != want {
			t.Fatalf("want %t", want)
		}
	})
}
