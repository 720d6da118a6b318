package ops

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/importexport"
)

// attempt makes a rollback, and returns its warnings or why it was refused.
func (r *rig) attempt(user string, to Target) string {
	var said warnings
	c := r.CallerOf(r.d.Users.User(user), Origin{Request: &said})
	preview, err := r.Configs.PlanRollback(r.t.Context(), c, to)
	if err == nil {
		_, err = r.Configs.Rollback(r.t.Context(), c, preview)
	}
	if err != nil {
		return fault.TextOf(err)
	}
	return strings.Join(said, "\n")
}

func (r *rig) expireHistory() {
	retention := r.d.Configs.Retention()
	for range 3 {
		_, err := retention.Trim(r.t.Context(), 40*24*time.Hour)
		r.must(err)
		r.now.Add(40 * 24 * time.Hour)
	}
}

func TestLastChangeIsNotTheLastRow(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ steps, want, says string }{
		{"good bad", "good", ""},
		{"good bad bad bad", "good", ""},
		{"good good bad", "good", ""},
		{"good delete", "good", ""},
		{"bad bad", "bad", "did not exist"},
		{"good delete bad bad", "bad", "did not exist"},
		{"good bad describe", "bad", "only attributes; nacre rollback"},
		{"good expire bad bad", "good", ""},
		{"good bad expire", "bad", "history has expired"},
		{"good bad expire bad", "bad", "history has expired"},
	} {
		t.Run(c.steps, func(t *testing.T) {
			t.Parallel()
			r, k := newRig(t), keyIn("dev", "a.yaml")
			for step := range strings.FieldsSeq(c.steps) {
				switch step {
				case "expire":
					r.expireHistory()
				case "delete":
					r.publishYAML(k, "")
				case "describe":
					ch := put(k, r.text(k))
					ch.Give(config.FieldDesc, "new")
					r.must(r.writeAs("admin", ch))
				default:
					r.publishYAML(k, step)
				}
			}
			said := r.attempt("vw", Target{Kind: LastChange, Key: k})
			if r.text(k) != c.want || !strings.Contains(said, c.says) || c.says == "" && said != "" {
				t.Errorf("the content is %q after %q, want %q after %q", r.text(k), said, c.want, c.says)
			}
		})
	}
}

func TestWholeNamespaceMeansTheFilesOfPeople(t *testing.T) {
	t.Parallel()
	r, ctx := newRig(t), t.Context()
	file, mapping := keyIn("prod", "a.yaml"), config.Key{Namespace: "prod", Group: "mapping", DataID: "com.example.Orders"}
	lost := config.Key{Namespace: "prod", Group: "mapping", DataID: "com.example.Lost"}
	for _, k := range []config.Key{file, mapping, lost} {
		r.publishYAML(k, "old")
	}
	at := r.now.Now().UnixMilli()
	r.now.Add(time.Hour)
	first := r.publishYAML(file, "new")
	changed := r.publishYAML(mapping, "new")
	r.publishYAML(lost, "")
	for i := range maxSet { // they must not count towards the limit
		r.must(r.writeAs("admin", put(keyIn("prod", fmt.Sprintf("com.example.S%d:::provider:shop", i)), "{}")))
	}
	listed := func(list []*Config, err error) (keys []config.Key) {
		r.must(err)
		for _, e := range list {
			keys = append(keys, e.Key)
		}
		return keys
	}
	reverted := func(to Target) (keys []config.Key) {
		preview, err := r.Configs.PlanRollback(ctx, r.as("vw"), to)
		r.must(err)
		for _, s := range preview.Steps {
			keys = append(keys, s.Change.Key)
		}
		return keys
	}
	for _, c := range []struct {
		operation    string
		keys         []config.Key
		file, record bool
	}{
		{"roll back to a time", reverted(atTime("prod", at)), true, false},
		{"roll back to before a change", reverted(Target{Kind: BeforeChange, NID: first, Whole: true}), true, false},
		{"compare", r.Stages.keysIn("prod"), true, false},
		{"list", listed(r.Configs.InNamespace(r.as("v"), auth.View, "prod")), true, true},
		{"export", listed(r.Configs.Select(ctx, r.as("v"), auth.View, importexport.Selection{Namespace: "prod"})), true, true},
		{"roll back the record by name", reverted(Target{Kind: LastChange, Key: mapping}), false, true},
		{"roll back the record to before a change", reverted(Target{Kind: BeforeChange, NID: changed}), false, true},
	} {
		if slices.Contains(c.keys, file) != c.file || slices.Contains(c.keys, mapping) != c.record {
			t.Errorf("%s has %.200s", c.operation, fmt.Sprint(c.keys))
		}
	}
	if said := r.attempt("vw", atTime("prod", at)); !strings.Contains(said, lost.DataID) || r.text(file) != "old" {
		t.Errorf("the file is %q after %q", r.text(file), said)
	}
}

func TestRefusedRollbackNamesTheMissingPermission(t *testing.T) {
	t.Parallel()
	r, a, b := newRig(t), keyIn("prod", "a"), keyIn("prod", "b")
	r.must(r.d.Users.Accounts.AddUser(t.Context(), byAdmin, "part", "correct horse battery staple", "part"))
	for resource, action := range map[string]string{"prod:*:config/a": "rw", "prod:*:config/b": "v"} {
		_, err := r.d.Users.Accounts.Permit(t.Context(), byAdmin, false, auth.Permission{Role: "part", Resource: resource, Action: action})
		r.must(err)
	}
	_, err := r.Configs.Apply(t.Context(), r.as("admin"), []Change{put(a, "1"), put(b, "1")}, Options{Atomic: true}, "")
	r.must(err)
	last, both, whole := Target{Kind: LastChange, Key: b}, Target{Kind: OneChange, NID: r.lastChange(a)}, atTime("prod", r.now.Now().UnixMilli())
	for _, c := range []struct {
		user string
		to   Target
		want string
	}{
		{"v", last, "config/b; going back needs the permission w for it"},
		{"w", last, "the permission v for it"},
		{"v", both, "the permission w for the configurations"},
		{"part", both, "config/b; going back needs the permission w for it"},
		{"v", whole, "the permission w for the whole namespace"},
		{"w", whole, "the permission v for the whole namespace"},
		{"part", whole, "the permissions v and w for the whole namespace"},
	} {
		if said := r.attempt(c.user, c.to); !strings.Contains(said, c.want) {
			t.Errorf("%s with %+v gets %q, want %q", c.user, c.to, said, c.want)
		}
	}
}
