package auth

import (
	"strings"
	"testing"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/resource"
)

func TestActionsAreASetOfLetters(t *testing.T) {
	for letters, want := range map[string]string{
		"r": "r", "wr": "rw", "rw": "rw", "wv": "vw", "vr": "r", "ev": "ve", "rvwe": "rwe", "ww": "w", "": "", "x": "", "r,w": "", "R": "",
	} {
		got, err := Actions(letters)
		if got != want || (err == nil) != (want != "") || err != nil && fault.KindOf(err) != fault.Invalid {
			t.Errorf("%q is %q, %v", letters, got, err)
		}
	}
}

func TestActionsAllow(t *testing.T) {
	s, _, _ := withAdmin(t)
	ctx, by := t.Context(), Actor{User: "admin"}
	config, service := Resource{"dev", "g", Configs, "a"}, Resource{"dev", "g", Services, "a"}
	for granted, want := range map[string]string{ // granted actions -> allowed on a config and on a service
		"r": "rv rv", "w": "w w", "wr": "rvw rvw", "v": "v rv", "vw": "vw rvw", "e": "e e", "rwe": "rvwe rvwe",
	} {
		if err := s.Accounts.AddUser(ctx, by, granted, other, granted+"-role"); err != nil {
			t.Fatal(err)
		}
		p := Permission{granted + "-role", "dev:*:*", granted}
		if _, err := s.Accounts.Permit(ctx, by, false, p); err != nil {
			t.Fatal(err)
		}
		allowed := func(on Resource) (letters string) {
			for _, action := range []string{Read, View, Write, Emergency} {
				if s.May(s.User(granted), action, on) {
					letters += action
				}
			}
			return letters
		}
		if got := allowed(config) + " " + allowed(service); got != want {
			t.Errorf("%s allows %s, want %s", granted, got, want)
		}
		if changed, err := s.Accounts.Permit(ctx, by, true, p); changed != 1 || err != nil {
			t.Errorf("revoking %s: %d, %v", granted, changed, err)
		}
	}
	if err := setLevel(t, s, by, "v", "dev", View); err != nil {
		t.Fatal(err)
	}
	viewer := s.AccessOf(s.User("v"))
	err := viewer.Allow(Read, config)
	if !strings.Contains(fault.TextOf(err), "the permission v hides secrets") || !strings.HasPrefix(Refusal(err), "Code: 403, Message: authorization failed!") {
		t.Errorf("%v; applications get %q", err, Refusal(err))
	}
	if !viewer.SeesNamespace("dev") || viewer.SeesNamespace("prod") || viewer.ReadableConfigs(Read, "dev")(resource.ConfigKey{Namespace: "dev", Group: "g", DataID: "a"}) {
		t.Error("a viewer sees the wrong things")
	}
}
