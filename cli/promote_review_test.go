package cli_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/cli/internal/clitest"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/review"
)

// promote runs the command for prod, and checks its exit code and output.
func (s *stage) promote(code int, flags string, has ...string) string {
	s.t.Helper()
	return s.shell.Want(code, clitest.Words("promote --to prod "+flags), has...)
}

// newStagesWithViewer returns stages that require a login, and have the user viewer. Commands run as the administrator.
func newStagesWithViewer(t *testing.T) *stage {
	s := newStages(t, servertest.With(func(s *settings.Settings) { s.Auth = true }))
	s.shell.Environ = append(s.shell.Environ, "NACRE_USER=nacos")
	root := auth.Actor{User: "nacos"}
	if err := s.server.Users().Accounts.AddUser(t.Context(), root, "viewer", stagePassword, "viewer"); err != nil {
		t.Fatal(err)
	}
	if _, err := s.server.Users().Accounts.Permit(t.Context(), root, false, auth.Permission{Role: "viewer", Resource: "*:*:*", Action: "v"}); err != nil {
		t.Fatal(err)
	}
	return s
}

func TestPlanPublishesWhatAViewerHasReadOrNothing(t *testing.T) {
	t.Parallel()
	s := newStagesWithViewer(t)
	review := func(code int, flags string) string {
		t.Helper()
		return regexp.MustCompile(`[0-9a-f]{24}`).FindString(s.promote(code, "--check --user viewer "+flags, "Plan: "))
	}
	empty := review(0, "")
	s.do("set -n test a.yaml x=5")
	s.promote(5, "--yes --plan "+empty, "review again")
	plan := review(4, "")
	s.promote(4, "--dry-run", "Plan: "+plan)
	s.promote(4, "--check -o json", plan)
	s.shell.Want(2, []string{"promote", "--to", "prod", "--plan", ""}, "--plan is empty")
	s.promote(1, "--user viewer --plan "+plan)
	s.promote(5, "--set x=6 --plan "+plan)
	s.promote(5, "--keep x --plan "+plan)
	for _, edit := range []string{"set -n test a.yaml z=2", "set -n prod a.yaml own=1", "put -n test new.txt --content new", "rm -n test new.txt"} {
		s.do(edit)
		s.promote(5, "--plan "+plan)
		s.promote(5, "--check --plan "+plan)
		plan = review(4, "")
	}
	s.has("prod", "a.yaml", "x: 3\nz: 1\nown: 1\n")

	// The ID doesn't depend on a typed password, so it can't confirm a guess, and the reviewer doesn't need the password.
	s.do("set -n test a.yaml sms.password=n3w-secret")
	plan = review(4, "--keep z --set sms.password=unknown")
	s.promote(0, "--keep z --set sms.password=0wn-secret --plan "+plan, "published")
	s.has("prod", "a.yaml", "x: 5\nz: 1\nown: 1\nsms:\n  password: 0wn-secret\n")
	s.promote(0, "--unkeep z", "No longer kept: a.yaml:z.", "Nothing was promoted")
	s.promote(0, "--unkeep z", "Was not kept: z.")
}

func TestReviewShowsEachValueThatWouldArrive(t *testing.T) {
	t.Parallel()
	s := newStages(t)
	long := strings.Repeat("word ", 20)
	s.publish("prod", "b.yaml", "text: "+long+"red "+long+"end\n")
	s.publish("test", "b.yaml", "text: "+long+"red "+long+"end\n")
	s.publish("test", "b.yaml", "text: "+long+"blue "+long+"end\n")
	s.publish("test", "new.yaml", "merchant: M-1001\nnote: "+long+"last\n")
	s.publish("test", "new.txt", "first line\n")
	for _, mode := range []string{"--check", "--dry-run"} {
		s.promote(4, mode, "word red word", "word blue word", "merchant", "M-1001", long+"last", "+first line")
	}
}

func TestReviewNamesWhatStaysBehind(t *testing.T) {
	t.Parallel()
	s := newStages(t)
	s.do("set -n test a.yaml host=db2.test password=n3w-secret x=5")
	s.promote(1, "", "a part of its change would stay behind", "would arrive without: a.yaml:host, a.yaml:password")
	s.promote(4, "--check -o json", `"partial"`, `"a.yaml:host"`, `"leftChange"`, `"secretChanged"`)
	s.promote(0, "--include x")
	s.has("prod", "a.yaml", "x: 5\nz: 1\n")
	s.promote(0, "--check", "db2.test", "own value, changed in the source", "the source changed this secret")

	dir := t.TempDir()
	write(t, dir, map[string]string{"b.yaml": "token: n3w-secret\n", "c.yaml": "size: 1\n"})
	s.shell.Want(0, []string{"apply", dir, "-n", "test"})
	s.promote(1, "", "c.yaml belongs with b.yaml:token")
	s.has("prod", "c.yaml", "-")
}

func TestSavedReviewHasTheWarningsOfALargeRelease(t *testing.T) {
	t.Parallel()
	s := newStagesWithViewer(t)
	expectWarning := func(text string) {
		t.Helper()
		for _, mode := range []string{"--check --user viewer", "--dry-run"} {
			_, review, errs := s.shell.Run(clitest.Words("promote --to prod " + mode)...)
			if strings.Count(review, text) != 1 || errs != "" {
				t.Errorf("%s: want %q once in the review:\n%s\nstandard error: %s", mode, text, review, errs)
			}
		}
	}
	s.do("set -n test a.yaml x=5, promote --to prod --rollout 20,100 --step 1h")
	expectWarning("Warning: a.yaml: a rollout of this file is still in progress")
	s.do("rollout rollback -n prod a.yaml")

	startApps(s.server, 0, 4)
	s.do("put g/a --content good, put -n test g/a --content good, put -n test g/a --content fatal")
	s.shell.Want(1, clitest.Words("promote g/a --from test --to public --rollout 50,100 --step 3s --wait 1m"), "is rolled back")
	for i := range 21 {
		s.publish("test", fmt.Sprintf("f%d.yaml", i), "n: 1\n")
	}
	expectWarning("was rolled back in namespace public")
}

func TestPromoteWaitsForAllTargets(t *testing.T) {
	t.Parallel()
	s := newStagesWithViewer(t)
	s.do("set -n test a.yaml x=5")
	s.promote(2, "--wait 1m", "--wait needs --rollout")
	s.promote(0, "--to prod-eu --rollout 50,100 --step 1s --wait 1m", "completed at 100%")
	s.has("prod", "a.yaml", "x: 5\nz: 1\n")
	s.has("prod-eu", "a.yaml", "x: 5\nz: 1\n")

	s.do("set -n test a.yaml x=6")
	s.promote(1, "--rollout 50,100 --step 1h --wait 1ms", "stopped waiting")
	s.promote(1, "--rollout 50,100 --step 1h --wait 1ms", "already has these contents", "stopped waiting")
	s.promote(1, "--rollout 20,100 --step 1h --wait 1ms", "with other steps", "refused")
	s.do("rollout rollback -n prod a.yaml")
	if err := s.server.Requests().SetPolicy(t.Context(), review.Actor{User: "nacos"}, "prod", true); err != nil {
		t.Fatal(err)
	}
	s.promote(1, "--rollout 50,100 --wait 1m", "request 1 needs an approval")
}

func TestReviewListsArrivalsFirstAndNamesASyntaxError(t *testing.T) {
	t.Parallel()
	s := newStages(t)
	s.do("set -n prod a.yaml x=9, set -n test a.yaml z=2")
	if out := s.promote(4, "--check", "carry", "leave:"); strings.Index(out, "leave:") < strings.Index(out, "carry") {
		t.Error(out)
	}
	s.publish("test", "a.yaml", ownLines("test")+"token: n3w-secret\nx: [\n")
	if out := s.promote(1, "", "fix the syntax error"); strings.Contains(out, "secrets are never copied") {
		t.Error(out)
	}
}
