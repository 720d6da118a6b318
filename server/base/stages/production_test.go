package stages

import (
	"regexp"
	"strings"
	"testing"

	"pgregory.net/rapid"
)

func TestNamesOfProduction(t *testing.T) {
	for _, tt := range []struct {
		name            string
		texts           []string
		is, isSuggested bool
	}{
		{name: "within a name", texts: []string{"prod", "shop-prd", "Production, EU", "生产环境", "casino-prod"}, is: true, isSuggested: true},
		{name: "as a whole name", texts: []string{"live", "Live", "online", "PRO", "线上", "正式", "线上环境"}, is: true, isSuggested: true},
		{name: "before production", texts: []string{"pre-prod", "Non-prod", "shop_pre_production", "non prd", "预生产", "非生产环境"}, is: true},
		{name: "ordinary", texts: []string{"online-shop", "release", "live-chat", "product", "preprod", "线上商城", "dev", ""}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			for _, text := range tt.texts {
				for _, n := range [][2]string{{text, "Shop"}, {"shop", text}} {
					if is, isSuggested := IsProduction(n[0], n[1]), SuggestsProduction(n[0], n[1]); is != tt.is || isSuggested != tt.isSuggested {
						t.Errorf("the ID and name %q are production: %v, suggested: %v; want %v and %v", n, is, isSuggested, tt.is, tt.isSuggested)
					}
				}
			}
		})
	}
}

func TestNoNameLosesItsMarkOfProduction(t *testing.T) {
	released := regexp.MustCompile(`(?i)(^|[^a-z])(prod|production|prd)([^a-z]|$)|生产`)
	parts := rapid.SampledFrom([]string{"prod", "PRD", "production", "生产", "pre", "non", "live", "预", "a", "2", "-", "_", " "})
	rapid.Check(t, func(t *rapid.T) {
		name := strings.Join(rapid.SliceOfN(parts, 1, 4).Draw(t, "parts"), "")
		want := released.MatchString(name) || strings.TrimSpace(name) == "live"
		if got := IsProduction("shop", name); got != want {
			t.Fatalf("%q is production: %v, want %v", name, got, want)
		}
	})
}
