package auth

import (
	"regexp"
	"strings"
	"testing"

	"pgregory.net/rapid"
)

func TestPermissionCoversResource(t *testing.T) {
	app := Resource{"dev", "shop", Configs, "app.yaml"}
	for _, c := range []struct {
		resource, action string
		on               Resource
		want             bool
	}{
		{"dev:*:*", "r", app, true},
		{"dev:*:*", "w", app, false},
		{"dev:shop:config/app.yaml", "r", app, true},
		{"dev:shop:config/app*", "r", app, true},
		{"dev:shop:config/*.yaml", "r", app, true},
		{"dev:shop:config/appxyaml", "r", app, false},
		{"dev:shop:config/app", "r", app, false},
		{"dev:shop:naming/*", "r", app, false},
		{"de:*:*", "r", app, false},
		{"*:*:*", "r", app, true},
		{":*:*", "r", app, false},
		{":*:*", "r", Resource{"public", "shop", Configs, "a"}, true},
		{"public:*:*", "r", Resource{"public", "shop", Configs, "a"}, true},
		{":*:*", "r", Resource{"public2", "shop", Configs, "a"}, false},
		{"dev:*:config/*", "r", Resource{Namespace: "dev", Kind: Configs}, true},
		{"dev:*:config/app*", "r", Resource{Namespace: "dev", Kind: Configs}, false}, // a list would include other configurations
		{"dev:*:*", "r", All(Configs), false},
		{"*:*:config/*", "r", All(Configs), true},
		{"", "r", app, false},

		// A * doesn't extend beyond its segment.
		{"*:shop:*", "r", app, true},
		{"*:shop:*", "r", Resource{"prod", "secret", Configs, "com.acme:shop:db.yaml"}, false},
		{"*:shop:*", "r", Resource{"prod", "secret", Services, "providers:com.acme.Pay:shop:"}, false},
		{"*:shop:config/*", "r", Resource{"prod", "secret", Configs, "a:shop:config/b"}, false},
		{"*:shop*", "r", Resource{"prod", "secret", Configs, "a:shop"}, false},
		{"*:shop*", "r", Resource{"prod", "shopping", Configs, "a"}, true},
		{"dev:*:*", "r", Resource{"prod", "dev:g", Configs, "dev:g:config/a"}, false},
		{"*:*:config/app:*", "r", Resource{"dev", "g", Configs, "x:config/app:1"}, false},
		{"*:*:config/app:*", "r", Resource{"dev", "g", Configs, "app:1"}, true},
		{"dev:a:b:config/x:y", "r", Resource{"dev", "a:b", Configs, "x:y"}, true}, // groups and names may contain colons
		{"dev:a:*:config/x", "r", Resource{"dev", "a:b", Configs, "x"}, true},
		{"dev:a:*", "r", Resource{"dev", "a:b", Configs, "x"}, false},

		// In a pattern with fewer colons, a * can cover whole segments.
		{"*", "r", app, true},
		{"dev:*", "r", app, true},
		{"de*:*", "r", app, true},
		{"*:config/*", "r", app, true},
		{"*:naming/*", "r", app, false},
		{":*", "r", Resource{"public", "shop", Configs, "a"}, true},

		{"*:*:lock/orders-*", "w", OfLock("orders-nightly"), false},
		{"*:*:lock/orders-*", "r", OfLock("orders-nightly"), true},
		{"dev:*:*", "r", OfLock("orders-nightly"), false},
	} {
		s := NewState()
		s.LoadPermission(Permission{Role: "r", Resource: c.resource, Action: "r"})
		if got := s.hasPermissionFor([]string{"r"}, c.action, c.on, false); got != c.want {
			t.Errorf("r on %s permits %s on %s: %t", c.resource, c.action, c.on, got)
		}
	}
}

func TestPermissionCoversPartOfResource(t *testing.T) {
	for _, c := range []struct {
		resource string
		on       Resource
		want     bool
	}{
		{"dev:shop:config/app*", InNamespace("dev"), true},
		{"dev:shop:config/app*", InNamespace("prod"), false},
		{"dev:shop:config/app*", Resource{Namespace: "dev", Kind: Configs}, true},
		{"dev:shop:config/app*", Resource{Namespace: "dev", Kind: Services}, false},
		{"dev:shop:config/app*", Resource{Namespace: "dev", Group: "other", Kind: Configs}, false},
		{"dev:shop:config/app*", All(Configs), true},
		{"de*:*:*", InNamespace("dev"), true},
		{":*:*", InNamespace("public"), true},
		{":*:*", InNamespace("dev"), false},
		{"*:shop:*", InNamespace("dev"), true},
		{"*", InNamespace("dev"), true},
		{"*:config/*", InNamespace("dev"), true},
		{"*:*:lock/*", All(Locks), true},
		{"*:*:lock/*", All(Configs), false},
		{"dev:*:*", All(Locks), true}, // patterns don't know that locks have no namespace
	} {
		s := NewState()
		s.LoadPermission(Permission{Role: "r", Resource: c.resource, Action: Read})
		if got := s.hasPermissionFor([]string{"r"}, Read, c.on, true); got != c.want {
			t.Errorf("%s permits something of %s: %t", c.resource, c.on, got)
		}
	}
}

func TestOverlapsAgreesWithBruteForce(t *testing.T) {
	pattern := rapid.StringOfN(rapid.RuneFrom([]rune("ab*")), 0, 4, -1)
	var texts []string // all strings of a and b up to length 8, enough to find any overlap
	for i := range 1 << 9 {
		for n := range 9 {
			text := ""
			for bit := range n {
				text += string("ab"[i>>bit&1])
			}
			if i < 1<<n {
				texts = append(texts, text)
			}
		}
	}
	rapid.Check(t, func(t *rapid.T) {
		p, q := pattern.Draw(t, "p"), pattern.Draw(t, "q")
		want := false
		for _, text := range texts {
			want = want || Matches(p, text) && Matches(q, text)
		}
		if got := Overlaps(p, q); got != want {
			t.Fatalf("%q and %q overlap: %t", p, q, got)
		}
	})
}

func TestPermissionResourceRoundTrips(t *testing.T) {
	for _, r := range []Resource{{}, {Namespace: "dev"}, {Group: "g"}, {"dev", "g", Configs, "a"}, {"dev", "a:b", Services, "x:config/y"}, {Kind: Locks, Name: "k"}, {Namespace: "dev", Name: "a"}, All(Configs)} {
		if got, ok := (Permission{Resource: r.String()}).On(); !ok || got != r {
			t.Errorf("%s is for %+v, %t", r, got, ok)
		}
	}
	if got, ok := (Permission{Resource: ":*:*"}).On(); !ok || got != (Resource{Namespace: "public"}) {
		t.Errorf("no namespace is %+v", got)
	}
	for _, text := range []string{"*", "dev:*", "dev:g:app", "dev:g:conf*"} {
		if got, ok := (Permission{Resource: text}).On(); ok {
			t.Errorf("%s is for %+v", text, got)
		}
	}
}

func TestMatchesAgreesWithRegexp(t *testing.T) {
	text := rapid.StringOfN(rapid.RuneFrom([]rune("ab:")), 0, 12, -1)
	rapid.Check(t, func(t *rapid.T) {
		pattern, text := rapid.StringOfN(rapid.RuneFrom([]rune("ab:*")), 0, 8, -1).Draw(t, "pattern"), text.Draw(t, "text")
		want := regexp.MustCompile("^" + strings.ReplaceAll(regexp.QuoteMeta(pattern), `\*`, ".*") + "$").MatchString(text)
		if got := Matches(pattern, text); got != want {
			t.Fatalf("%q describes %q: %t", pattern, text, got)
		}
	})
}
