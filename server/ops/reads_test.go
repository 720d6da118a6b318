package ops

import (
	"slices"
	"testing"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
)

var guarded = config.Key{Namespace: "public", Group: "g", DataID: "db.yaml"}

const guardedText = "host: db\npassword: hunter2\n"

func TestGuessesAreNotConfirmed(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	_, err := r.Configs.Write(t.Context(), r.System(), put(guarded, guardedText))
	r.must(err)
	// answers returns everything that a user learns of a guess without publishing it.
	answers := func(user, guess string) (all []any) {
		c, md5 := r.as(user), config.MD5([]byte(guess))
		var rows []Row
		digest := put(guarded, "")
		digest.Digest = &Digest{MD5: md5}
		cas, match := put(guarded, "a: 1"), put(guarded, "a: 1")
		cas.CASMD5, match.IfMatch = md5, md5
		for _, ch := range []Change{put(guarded, guess), cas, match, digest} {
			plan, err := r.Configs.Plan(t.Context(), c, []Change{ch}, Options{SkipSame: true, Compare: true})
			r.must(err)
			rows = append(rows, plan.Rows...)
		}
		for _, row := range rows {
			all = append(all, row.State, row.Unsure, row.MD5, len(row.Differs))
		}
		page, _ := r.Configs.List(t.Context(), c, auth.View, config.Filter{Content: "*" + guess + "*"})
		return append(all, page.Total)
	}
	for _, user := range []string{"v", "vw", "w", "rw"} {
		right, wrong := answers(user, guardedText), answers(user, "host: db\npassword: hunter3\n")
		if slices.Equal(right, wrong) == (user == "rw") {
			t.Errorf("%s gets %v for the right guess and %v for a wrong one", user, right, wrong)
		}
	}
	if page, err := r.Configs.List(t.Context(), r.as("v"), auth.View, config.Filter{Content: "*host: db*"}); err != nil || page.Total != 1 {
		t.Errorf("a viewer finds %d configurations by a visible text: %v", page.Total, err)
	}
	if _, err := r.Configs.Serve(r.as("vw"), guarded, canary.Client{}); fault.KindOf(err) != fault.Denied {
		t.Errorf("serving without the permission r: %v", err)
	}
}

func TestConsoleLoginGetsSecretsOnlyWithAudit(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	_, err := r.Configs.Write(t.Context(), r.System(), put(guarded, guardedText))
	r.must(err)
	reveals := 0
	r.d.Audit = func(string, journal.AuditRecord, error) { reveals++ }
	c := r.CallerOf(r.d.Users.User("rw"), Origin{Session: "s"})
	content := r.Configs.Find(c, guarded).Formal.Content
	page, err := r.Configs.List(t.Context(), c, auth.Read, config.Filter{Content: "*hunter2*"})
	if text := string(r.Configs.Text(c, content)); text == guardedText || page.Total != 0 || err != nil {
		t.Errorf("text %q, %d matches inside a secret: %v", text, page.Total, err)
	}
	served, err := r.Configs.Serve(c, guarded, canary.Client{})
	r.must(err)
	r.now.Add(revealInterval)
	text, err := r.Configs.Clear(c, content)
	if err != nil || text != guardedText || string(served.Content) != guardedText || reveals != 2 {
		t.Errorf("got %q and %q with %d audit entries: %v", text, served.Content, reveals, err)
	}
}

func TestViewerPlansOnlyDigests(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	content := put(guarded, "a: 1")
	digest := put(guarded, "")
	digest.Digest = &Digest{MD5: config.MD5(content.Content)}
	for want, ch := range map[State]Change{Created: digest, Denied: content} {
		plan, err := r.Configs.Plan(t.Context(), r.as("v"), []Change{ch}, Options{Compare: true})
		r.must(err)
		if got := plan.Rows[0].State; got != want {
			t.Errorf("planned %s, want %s", got, want)
		}
		if _, err := r.Configs.Apply(t.Context(), r.as("v"), []Change{ch}, Options{Compare: true}, ""); fault.KindOf(err) != fault.Denied {
			t.Errorf("a viewer applies: %v", err)
		}
	}
}
