package ops

import (
	"strings"
	"testing"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/content/format"
	"github.com/nacre-server/nacre/server/content/mask"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
)

func setKey(k config.Key, path, value string) KeyChange {
	return KeyChange{Key: k, Edits: []format.Edit{{Key: format.Key{Path: path}, Value: value}}}
}

func TestKeysKeepSecretsHidden(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	const text = "password: &p Tulip\ncopy: *p\nenv:\n- name: TOKEN\n  value: Maple\n  size: 1\n"
	k := keyIn("dev", "a.yaml")
	r.must(r.writeAs("rw", put(k, text)))
	for user, want := range map[string]string{"rw": "Tulip", "v": mask.Placeholder} {
		got, err := r.Configs.Value(t.Context(), r.as(user), k, format.Key{Path: "copy"})
		if err != nil || got.Text != want || got.Hidden != (user == "v") {
			t.Errorf("%s reads %+v, %v", user, got, err)
		}
	}
	for user, written := range map[string]bool{"rw": false, "vw": true} {
		if got, err := r.Configs.EditKeys(t.Context(), r.as(user), setKey(k, "password", "Tulip")); err != nil || got.Written != written {
			t.Errorf("%s sets the same password: %+v, %v", user, got, err)
		}
		for _, kc := range []KeyChange{setKey(k, "env[0].name", "BANNER"), setKey(k, "banner", mask.Placeholder)} {
			if _, err := r.Configs.EditKeys(t.Context(), r.as(user), kc); fault.CodeOf(err) != mask.CodeHidden {
				t.Errorf("%s makes %+v: %v", user, kc.Edits, err)
			}
		}
	}
	_, err := r.Configs.EditKeys(t.Context(), r.as("vw"), setKey(k, "env[0].size", "2"))
	if got := string(r.Configs.current(k, "").clear()); got != strings.Replace(text, "1", "2", 1) {
		t.Errorf("the content is %q, %v", got, err)
	}

	tagged := put(k, text)
	tagged.Give(config.FieldTags, config.TagSecret)
	r.must(r.writeAs("rw", tagged))
	for _, user := range []string{"vw", "v", "w"} {
		if _, err := r.Configs.EditKeys(t.Context(), r.as(user), setKey(k, "a", "1")); fault.KindOf(err) != fault.Denied {
			t.Errorf("%s changes a secret content: %v", user, err)
		}
	}
	if _, err := r.Configs.EditKeys(t.Context(), r.as("rw"), setKey(k, "a", "1")); err != nil || !r.Configs.formal(k).IsSecret() {
		t.Errorf("the tag secret is lost: %v", err)
	}
}

func TestUnchangedKeyNamesCanaryWithAnotherValue(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	k := keyIn("dev", "a.yaml")
	gray := put(k, "a: 2\nb: 1\n")
	gray.Gray = &config.GrayTarget{Name: canary.GrayBeta, Rule: canary.BetaRule("127.0.0.1")}
	r.must(r.writeAs("rw", put(k, "a: 1\nb: 1\n")))
	r.must(r.writeAs("rw", gray))
	for key, want := range map[string]int{"a": 1, "b": 0} {
		var said warnings
		got, err := r.Configs.EditKeys(t.Context(), r.CallerOf(r.d.Users.User("rw"), Origin{Request: &said}), setKey(k, key, "1"))
		if err != nil || got.Written || len(said) != want {
			t.Errorf("%s: %+v, %v, warnings %q", key, got, err, said)
		}
	}
}

func TestRemovingTheLastAliasOfASecretIsRefused(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	k := keyIn("dev", "a.yaml")
	r.must(r.writeAs("rw", put(k, "shared: &p Tulip\npassword: *p\n")))
	const uncovered = "shared: &p Tulip\npassword: Maple\n"
	if err := r.writeAs("rw", put(k, uncovered)); err == nil || !strings.Contains(err.Error(), "viewers would see the value in line 1") {
		t.Errorf("removing the alias: %v, want a refusal", err)
	}
	r.must(r.writeAs("rw", put(k, "shared: Tulip\npassword: Maple\n")))

	r.must(r.writeAs("rw", put(k, "shared: &p Tulip\npassword: *p\n")))
	_, err := r.Configs.Write(t.Context(), r.CallerOf(r.d.Users.User("rw"), Origin{SDK: true}), put(k, uncovered))
	r.must(err)
}
