package cli_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/cli/internal/clitest"
	"github.com/nacre-server/nacre/internal/testutil/trials"
	"github.com/nacre-server/nacre/server/base/apitypes"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/server/domain/review"
)

const stagePassword = "correct horse battery staple"

// newStages returns a server on which a.yaml has its own host and password in test, prod and prod-eu.
func newStages(t *testing.T, opts ...servertest.Option) *stage {
	jar, _ := cookiejar.New(nil)
	s := &stage{t: t, server: servertest.Start(t, append(opts, servertest.AdminPassword(stagePassword))...), browser: &http.Client{Jar: jar}}
	t.Cleanup(s.browser.CloseIdleConnections)
	s.shell = clitest.NewShell(t, s.server.URL)
	s.shell.Environ = append(s.shell.Environ, "NACRE_PASSWORD="+stagePassword)
	for _, ns := range []string{"prod", "prod-eu", "test"} {
		s.addStage(ns)
	}
	return s
}

// addStage publishes a.yaml in a namespace, and subscribes a client.
func (s *stage) addStage(ns string) {
	s.publish(ns, "a.yaml", ownLines(ns)+"x: 3\nz: 1\n")
	a := &reader{server: s.server, key: config.Key{Namespace: ns, Group: "DEFAULT_GROUP", DataID: "a.yaml"}}
	a.session = s.server.Delivery().Open(delivery.Client{ID: ns, IP: readerIP}, a)
	a.Notify()
}

// reader is the client that a rollout needs.
type reader struct {
	server  *servertest.Server
	session *delivery.Session
	key     config.Key
}

const readerIP = "127.0.1.1"

func (a *reader) Notify() {
	v, _ := a.server.Configs().Read(a.key, canary.Client{IP: readerIP})
	_, _ = a.session.Listen([]delivery.Watch{{Key: a.key, MD5: v.MD5}})
}

func ownLines(ns string) string {
	return fmt.Sprintf("host: db.%s # own\npassword: s3cret-%[1]s\n", ns)
}

func (s *stage) publish(ns, dataID, content string) {
	s.t.Helper()
	request := config.PublishRequest{Key: config.Key{Namespace: ns, Group: "DEFAULT_GROUP", DataID: dataID}, Content: []byte(content)}
	if _, err := s.server.Configs().Publish(s.t.Context(), journal.Actor{User: "anna"}, request); err != nil {
		s.t.Fatal(err)
	}
}

// has checks a file, apart from its own lines. "-" stands for none.
func (s *stage) has(ns, dataID, want string) {
	s.t.Helper()
	got := "-"
	if it := s.server.Configs().Item(config.Key{Namespace: ns, Group: "DEFAULT_GROUP", DataID: dataID}); it != nil {
		got = string(it.Formal.Content)
	}
	if dataID == "a.yaml" {
		want = ownLines(ns) + want
	}
	if got != want {
		s.t.Errorf("%s in %s is\n%s\nwant\n%s", dataID, ns, got, want)
	}
}

func (s *stage) do(commands string) {
	s.t.Helper()
	for line := range strings.SplitSeq(commands, ", ") {
		s.shell.Want(0, clitest.Words(line))
	}
}

// promotions promote what is selected by default from test to prod. They return what the user sees.
var promotions = map[string]func(*stage) string{
	"console": func(s *stage) string {
		s.submit(s.get("/console/login"), "entry", url.Values{"username": {"nacos"}, "password": {stagePassword}})
		review := s.get("/console/configs/promote?from=test&to=prod")
		return review + s.submit(review, "seen", url.Values{"offered": nil, "key": nil, "typed": {"prod"}}) // without keys, the defaults apply
	},
	"API": func(s *stage) string { return s.send("POST", "/nacre/v1/promotions?to=prod", "application/json", "{}") },
	"CLI": func(s *stage) string { return s.run("promote", "--to", "prod") },
}

func TestPromotionsEndAlikeEverywhere(t *testing.T) {
	t.Parallel()
	const test, prod = "set -n test a.yaml ", "set -n prod a.yaml "
	for i, c := range []struct{ name, before, want, says string }{
		{"a change", test + "x=5", "x: 5\nz: 1\n", ""},
		{"a new key", test + "y=2", "x: 3\nz: 1\ny: 2\n", ""},
		{"a change of a hot fix", prod + "x=50, " + test + "x=5 z=2", "x: 50\nz: 1\n", ""},
		{"a hot fix", prod + "x=9, " + test + "z=2", "x: 9\nz: 2\n", ""},
		{"a changed host and password", test + "host=db2.test password=n3w-secret, " + test + "z=2", "x: 3\nz: 2\n", ""},
		{"a part of a change", test + "host=db2.test z=2", "x: 3\nz: 1\n", ""},
		{"a new secret and a new host", test + "sms.password=n3w-secret sms.url=http://sms.test z=2", "x: 3\nz: 1\n", "sms.password"},
		{"a removal", "unset -n test a.yaml x, " + test + "z=2", "x: 3\nz: 1\n", ""},
		{"undone in the target", test + "x=5, promote --to prod, rollback -n prod a.yaml, " + test + "z=2", "x: 3\nz: 2\n", ""},
		{"undone in the source", test + "x=5, rollback -n test a.yaml", "x: 3\nz: 1\n", ""},
		{"kept", test + "x=5, " + test + "z=2, promote --to prod --keep x", "x: 3\nz: 2\n", ""},
		{"kept and changed again", test + "x=5, promote --to prod --keep x, " + test + "x=6", "x: 6\nz: 1\n", ""},
		{"a running rollout", test + "x=5 --rollout 20,100 --step 1h", "x: 3\nz: 1\n", ""},
		{"a stopped rollout", test + "x=5 --rollout 20,100 --step 1h, rollout stop -n test a.yaml", "x: 3\nz: 1\n", ""},
		{"a finished rollout", test + "x=5 --rollout 20,100 --step 1h, rollout promote -n test a.yaml", "x: 5\nz: 1\n", ""},
		{"an edited value in a finished rollout",
			test + "x=4, " + test + "x=5, promote --to prod --set x=4 --rollout 20,100 --step 1h, rollout promote -n prod a.yaml", "x: 4\nz: 1\n", ""},
	} {
		for j, way := range slices.Sorted(maps.Keys(promotions)) {
			if trials.LeavesOut(i + j) {
				continue
			}
			promote := promotions[way]
			t.Run(c.name+" in "+way, func(t *testing.T) {
				t.Parallel()
				s := newStages(t)
				s.do(c.before)
				if said := promote(s); !strings.Contains(said, c.says) || strings.Contains(said, "s3cret") || strings.Contains(said, "n3w-secret") {
					t.Errorf("want %q and no secret in %.2000s", c.says, said)
				}
				s.has("prod", "a.yaml", c.want)
			})
		}
	}
}

func TestPromoteChecksPreviewsAndNamesWhatItLeaves(t *testing.T) {
	t.Parallel()
	s := newStages(t)
	want := func(code int, line string, has ...string) string {
		t.Helper()
		return s.shell.Want(code, clitest.Words("promote --to prod "+line), has...)
	}
	want(0, "--check", "nothing is pending", "Not compared: hidden values", "Left out: 1 other difference. --all lists them.")
	if out := want(0, "--check --all", "lasting difference"); strings.Contains(out, "--all") {
		t.Errorf("it advises a flag that was given:\n%s", out)
	}
	s.do("set -n test a.yaml x=5 sms.password=n3w-secret sms.url=http://10.0.0.7, set -n prod a.yaml z=9")
	want(4, "--check", "3 pending", "decide: has a secret", "decide: address that the target doesn't use", "changed only in the target")
	want(4, "--dry-run --diff --key x", "-x: 3", "+x: 5")
	want(3, "--key y", "y is not pending")
	want(3, "none.yaml", "not found")
	want(1, "--include sms.password --skip sms.url", "enter the target's value")
	s.has("prod", "a.yaml", "x: 3\nz: 9\n")

	want(1, "", "a.yaml waits", "not promoted: a.yaml:sms.password, a.yaml:sms.url; decide with --set, --include", "secrets are never copied")
	want(1, "--include sms.url", "not promoted: a.yaml:sms.password; secrets are never copied")
	want(1, "--key x --key sms", "a.yaml waits")
	s.has("prod", "a.yaml", "x: 3\nz: 9\n")
	want(0, "--skip sms", "published 1 configuration")
	want(0, "--set sms.password=0wn-secret --include sms.url")
	s.has("prod", "a.yaml", "x: 5\nz: 9\nsms:\n  password: 0wn-secret\n  url: http://10.0.0.7\n")
	want(0, "--check")
	s.shell.Want(0, clitest.Words("history -n prod a.yaml"), "Promoted: x", "from test, revision 4")

	s.do("unset -n test a.yaml sms, promote --to prod --keep sms, promote --to prod --check")
	s.do("promote --to prod --unkeep sms, promote --to prod --include sms")
	s.has("prod", "a.yaml", "x: 5\nz: 9\n")
	s.do("promote --from prod --to test --key z")
	if out := want(0, "--check"); strings.Contains(out, "changed only in the target") {
		t.Errorf("the hot fix is still listed: %s", out)
	}
	s.shell.Want(1, clitest.Words("promote --to test"), "no stage is known before test")
	s.shell.Want(3, clitest.Words("promote --from test --to prdo"), "prod")
}

func TestPromoteSelectsByChangeAndApplication(t *testing.T) {
	t.Parallel()
	s := newStages(t)
	s.publish("prod", "pay.yaml", "n: 1\n")
	s.publish("test", "pay.yaml", "n: 1\n")
	s.do("set -n test a.yaml x=5 y=1, set -n test a.yaml y=2 z=2, set -n test pay.yaml n=2")
	s.shell.Want(1, clitest.Words("promote --to prod --change 6"), "changed again since")
	s.do("promote --to prod --change 6 --skip y, promote --to prod --app pay")
	s.has("prod", "a.yaml", "x: 5\nz: 1\n")
	s.has("prod", "pay.yaml", "n: 2\n")
	s.shell.Want(3, clitest.Words("promote --to prod --app none"), "no configuration of the application")
}

func TestPromoteFilesThatAreNewSecretOrWithoutKeys(t *testing.T) {
	t.Parallel()
	s := newStages(t)
	want := func(code int, line string, has ...string) {
		t.Helper()
		s.shell.Want(code, clitest.Words("promote --to prod "+line), has...)
	}
	s.publish("test", "only:for:tests", "{}")
	want(0, "--keep only:for:tests:")
	record := config.PublishRequest{Key: config.Key{Namespace: "test", Group: "mapping", DataID: "com.shop.Orders"}, Content: []byte("orders")}
	if _, err := s.server.Configs().Publish(t.Context(), journal.Actor{}, record); err != nil {
		t.Fatal(err)
	}
	want(0, "--check")
	want(1, "mapping/com.shop.Orders", "written by applications")

	s.publish("test", "new.yaml", "# sms\npassword: n3w-secret\nrate: 1\n")
	s.do("set -n test new.yaml mock=true")
	want(1, "", "decide on its keys", "new.yaml:password")
	s.has("prod", "new.yaml", "-")
	want(0, "--set password=0wn-secret --skip mock")
	s.has("prod", "new.yaml", "# sms\npassword: 0wn-secret\nrate: 1\n")
	want(0, "--check --all", "missing in the target", "1 key that the target lacks")
	s.do("rm -n prod new.yaml")
	want(0, "--check", "undone in the target")

	s.publish("prod", "site.txt", "prod\n-\nold\n")
	s.publish("test", "site.txt", "qa\n-\nold\n")
	s.publish("test", "site.txt", "qa\n-\nnew\n")
	want(0, "site.txt", "+new")
	s.has("prod", "site.txt", "prod\n-\nnew\n")
	want(1, "--include site.txt:", "agree to overwrite")
	want(0, "--include site.txt: --overwrite")
	s.has("prod", "site.txt", "qa\n-\nnew\n")

	s.do("put -n prod key.pem --content one --tag secret, put -n test key.pem --content two --tag secret, put -n test key.pem --content three")
	want(4, "--check", "the content is secret")
	want(1, "--include key.pem:", "can't be promoted")
	want(1, "", "not promoted: key.pem; a secret file can't be promoted")
	want(0, "--skip key.pem:")
	want(0, "--keep key.pem:")
	want(0, "--check")
	want(0, "--unkeep key.pem:")
	want(4, "--check")
}

func TestKeepAloneInAScriptPublishesNothing(t *testing.T) {
	t.Parallel()
	s := newStages(t)
	s.do("set -n test a.yaml x=5 z=2")
	s.shell.Want(0, clitest.Words("promote --to prod --keep x"), "Saved the decision for 1 key", "Nothing was promoted")
	s.has("prod", "a.yaml", "x: 3\nz: 1\n")
	s.promote(1, "", "would arrive without: a.yaml:x")
	s.promote(0, "--include z")
	s.has("prod", "a.yaml", "x: 3\nz: 2\n")
}

func TestKeepIsADecisionAndThePromotionGoesAhead(t *testing.T) {
	t.Parallel()
	s := newStages(t)
	s.do("set -n prod a.yaml x=9, set -n test a.yaml x=5 z=2")
	s.shell.Want(4, clitest.Words("promote --to prod --keep x --dry-run"), "keep")
	s.shell.Want(4, clitest.Words("promote --to prod --check"), "2 pending", "decide: the target changed it, too")
	s.shell.Want(0, clitest.Words("promote --to prod --keep x --yes"), "published 1 configuration", "Saved the decision for 1 key")
	s.has("prod", "a.yaml", "x: 9\nz: 2\n")
	s.do("promote --to prod --check")

	// A later change must not bring kept lines along by itself.
	for _, ns := range []string{"prod", "test"} {
		s.publish(ns, "site.txt", "a\n-\nb\n")
	}
	s.publish("test", "site.txt", "debug\n-\nb\n")
	s.do("promote --to prod --keep site.txt:")
	s.publish("test", "site.txt", "debug\n-\nc\n")
	s.shell.Want(1, clitest.Words("promote --to prod"), "changed again since")
	s.do("promote --to prod --change 10")
	s.has("prod", "site.txt", "a\n-\nc\n")
}

func TestNameWithoutAFileOverwritesNoHotFixElsewhere(t *testing.T) {
	t.Parallel()
	s := newStages(t)
	s.publish("prod", "b.yaml", "x: 3\n")
	s.publish("test", "b.yaml", "x: 3\n")
	s.do("set -n prod b.yaml x=9, set -n test b.yaml x=5, set -n test a.yaml x=5")
	s.shell.Want(1, clitest.Words("promote --to prod --key x"), "not promoted: b.yaml:x")
	s.has("prod", "a.yaml", "x: 5\nz: 1\n")
	s.has("prod", "b.yaml", "x: 9\n")
	s.do("promote --to prod --key x")
	s.has("prod", "b.yaml", "x: 5\n")
}

func TestLargeCheckMakesDiffsOnlyOnRequest(t *testing.T) {
	t.Parallel()
	s := newStages(t)
	startMs := s.server.Configs().Item(config.Key{Namespace: "test", Group: "DEFAULT_GROUP", DataID: "a.yaml"}).Formal.CreatedMs
	for i := range 21 {
		s.publish("test", fmt.Sprintf("f%d.yaml", i), "n: 1\n")
	}
	var listed, previewed apitypes.PromotionAnswer
	err := errors.Join(json.Unmarshal([]byte(s.get("/nacre/v1/promotions?to=prod")), &listed),
		json.Unmarshal([]byte(s.get("/nacre/v1/promotions?to=prod&diff=true")), &previewed))
	if err != nil {
		t.Fatal(err)
	}
	if listed.Targets[0].Files[0].Diff != "" || previewed.Targets[0].Files[0].Diff == "" || listed.Plan != previewed.Plan {
		t.Errorf("listed %+v\npreviewed %+v", listed, previewed)
	}
	if listed.SinceMs != startMs {
		t.Errorf("the history starts at %d, want %d", listed.SinceMs, startMs)
	}
	s.publish("test", "new.txt", "only a diff shows this\n")
	s.promote(4, "--check", "+only a diff shows this")
}

func TestPromoteWithinOneNamespace(t *testing.T) {
	t.Parallel()
	s := newStages(t)
	s.publish("shop", "pay-prod.yaml", "n: 1\n")
	s.publish("shop", "pay-test.yaml", "n: 1\n")
	s.publish("shop", "pay-test.yaml", "n: 2\n")
	s.publish("shop", "sms-test.yaml", "n: 3\n")
	s.do("promote --to shop/prod")
	s.has("shop", "pay-prod.yaml", "n: 2\n")
	s.has("shop", "sms-prod.yaml", "n: 3\n")
	if table := s.get("/nacre/v1/stages/keys?namespace=shop&dataId=pay-test.yaml"); !strings.Contains(table, `"stage":"shop/prod"`) {
		t.Errorf("the keys are %s", table)
	}
}

func TestEachTargetKeepsItsPermissionsAndApproval(t *testing.T) {
	t.Parallel()
	s := newStages(t)
	ctx, root := t.Context(), auth.Actor{User: "nacos"}
	s.publish("prod-us", "a.yaml", ownLines("prod-us")+"x: 3\nz: 1\n")
	err := s.server.Users().Accounts.AddUser(ctx, root, "anna", stagePassword, "anna")
	for resource, action := range map[string]string{"test:*:*": "v", "prod:*:*": "vw", "prod-eu:*:*": "vw", "prod-us:*:*": "v"} {
		if err == nil {
			_, err = s.server.Users().Accounts.Permit(ctx, root, false, auth.Permission{Role: "anna", Resource: resource, Action: action})
		}
	}
	if err == nil {
		err = s.server.Requests().SetPolicy(ctx, review.Actor{User: "nacos"}, "prod", true)
	}
	if err != nil {
		t.Fatal(err)
	}
	s.do("set -n test a.yaml x=5 -m tuned")
	if said := s.send("POST", "/nacre/v1/promotions?to=prod", "application/json", "{}"); !strings.Contains(said, `"result":"refused"`) {
		t.Errorf("a request without a login: %s", said)
	}

	_, stdout, stderr := s.shell.Run(clitest.Words("promote --from test --user anna -o json")...)
	var a apitypes.PromotionAnswer
	if err := json.Unmarshal([]byte(stdout), &a); err != nil {
		t.Fatal(err, stdout, stderr)
	}
	var results []string
	for _, target := range a.Targets {
		results = append(results, target.Stage+" "+target.Result)
	}
	if got := strings.Join(results, ", "); got != "prod requested, prod-eu published, prod-us refused" {
		t.Errorf("%s\n%s", got, stderr)
	}
	s.has("prod", "a.yaml", "x: 3\nz: 1\n")
	s.has("prod-eu", "a.yaml", "x: 5\nz: 1\n")
	s.has("prod-us", "a.yaml", "x: 3\nz: 1\n")

	s.shell.Want(0, clitest.Words("request show 1 --user nacos"), "Promoted from test/DEFAULT_GROUP/a.yaml", "state: published")
	s.shell.Want(4, clitest.Words("promote --to prod --check"), "Request 1 already changes a.yaml")
	s.do("request approve 1 --user nacos, request publish 1 --user nacos, promote --to prod --check")
	s.has("prod", "a.yaml", "x: 5\nz: 1\n")
	s.shell.Want(0, clitest.Words("history -n prod a.yaml"), "from test, revision")
}

// promoteToAll promotes from test to all targets of TestEachTargetGetsItsOwnRollout as anna, and returns what she sees.
var promoteToAll = map[string]func(s *stage, rollout bool) string{
	"console": func(s *stage, rollout bool) string {
		s.submit(s.get("/console/login"), "entry", url.Values{"username": {"anna"}, "password": {stagePassword}})
		review := s.get("/console/configs/promote?from=test&to=prod&to=prod-eu&to=prod-us&to=prod-jp")
		if !regexp.MustCompile(`value="guarded"[^>]* checked`).MatchString(review) || !strings.Contains(review, "Published at once in prod-jp") {
			s.t.Error("the review doesn't select a rollout, or doesn't name the target without clients")
		}
		form := url.Values{"offered": nil, "key": nil, "await-start": nil, "typed": {"prod"}, "for": {"all"}, "steps": {"20,100"}, "step": {"1h"}}
		if rollout {
			form.Set("for", "guarded")
		}
		return s.submit(review, "seen", form)
	},
	"API": func(s *stage, rollout bool) string {
		body := map[bool]string{false: "{}", true: `{"rollout":{"steps":[20,100],"stepMs":3600000}}`}[rollout]
		s.server.URL = strings.Replace(s.server.URL, "://", "://"+url.UserPassword("anna", stagePassword).String()+"@", 1)
		return s.send("POST", "/nacre/v1/promotions?from=test", "application/json", body)
	},
	"CLI": func(s *stage, rollout bool) string {
		line := "promote --from test --user anna" + map[bool]string{true: " --rollout 20,100 --step 1h"}[rollout]
		_, stdout, stderr := s.shell.Run(clitest.Words(line)...)
		return stdout + stderr
	},
}

// prod requires rollouts, prod-us requires an approval, and prod-jp has no clients.
func TestEachTargetGetsItsOwnRollout(t *testing.T) {
	t.Parallel()
	for way, promote := range promoteToAll {
		for rollout, c := range map[bool]struct{ want, says string }{
			true:  {"prod 3/5, prod-eu 3/5, prod-us 3, prod-jp 5", "prod-jp"},
			false: {"prod 3, prod-eu 5, prod-us 3, prod-jp 5", "guarded rollout"},
		} {
			t.Run(fmt.Sprint(way, " with a rollout: ", rollout), func(t *testing.T) {
				t.Parallel()
				s := newStages(t, servertest.With(func(s *settings.Settings) { s.Auth = true }))
				ctx, root := t.Context(), auth.Actor{User: "nacos"}
				s.publish("prod-jp", "a.yaml", ownLines("prod-jp")+"x: 3\nz: 1\n")
				s.addStage("prod-us")
				s.do("set -n test a.yaml x=5 --user nacos")
				err := s.server.Users().Accounts.AddUser(ctx, root, "anna", stagePassword, "anna")
				if err == nil {
					_, err = s.server.Users().Accounts.Permit(ctx, root, false, auth.Permission{Role: "anna", Resource: "*:*:*", Action: "vw"})
				}
				admin := review.Actor{User: "nacos"}
				err = errors.Join(err, s.server.Requests().SetPolicy(ctx, admin, "prod-us", true))
				if err := errors.Join(err, s.server.Requests().SetAccess(ctx, admin, "prod", review.AccessChange{RequireRollout: new(true)})); err != nil {
					t.Fatal(err)
				}

				said := promote(s, rollout)
				var got []string
				for _, ns := range []string{"prod", "prod-eu", "prod-us", "prod-jp"} {
					got = append(got, ns+" "+s.valuesOfX(ns))
				}
				if strings.Join(got, ", ") != c.want || !strings.Contains(said, c.says) {
					t.Errorf("%v, want %s and %q in %.3000s", got, c.want, c.says, said)
				}
				s.do("request approve 1 --user nacos, request publish 1 --user nacos")
				if got, want := s.valuesOfX("prod-us"), map[bool]string{true: "3/5", false: "5"}[rollout]; got != want {
					t.Errorf("after the approval, x is %s, want %s", got, want)
				}
			})
		}
	}
}

// valuesOfX returns the published value of x in a.yaml, followed by those of its canaries.
func (s *stage) valuesOfX(ns string) string {
	x := regexp.MustCompile(`(?m)^x: (\d+)`)
	it := s.server.Configs().Item(config.Key{Namespace: ns, Group: "DEFAULT_GROUP", DataID: "a.yaml"})
	values := string(x.FindSubmatch(it.Formal.Content)[1])
	for _, g := range it.Grays {
		values += "/" + string(x.FindSubmatch(g.Content)[1])
	}
	return values
}

func TestRolloutOfAPromotionLeavesNewFilesOut(t *testing.T) {
	t.Parallel()
	for way, promote := range map[string]func(*stage){
		"console": func(s *stage) {
			s.submit(s.get("/console/login"), "entry", url.Values{"username": {"nacos"}, "password": {stagePassword}})
			review := s.get("/console/configs/promote?from=test&to=prod")
			said := s.submit(review, "seen", url.Values{"offered": nil, "key": nil, "typed": {"prod"}, "for": {"guarded"}})
			if !strings.Contains(review, "published at once: new.yaml") || !strings.Contains(said, "Rollout running") {
				s.t.Errorf("the review doesn't name the new file, or doesn't lead to the rollout")
			}
		},
		"CLI": func(s *stage) {
			_, stdout, _ := s.shell.Run(clitest.Words("promote --to prod --rollout 20,100 --step 1h")...)
			if !strings.Contains(stdout, "untested in prod: new.yaml is new") {
				s.t.Errorf("no warning: %s", stdout)
			}
		},
	} {
		t.Run(way, func(t *testing.T) {
			t.Parallel()
			s := newStages(t)
			s.do("set -n test a.yaml x=5")
			s.publish("test", "new.yaml", "n: 1\n")
			promote(s)
			s.has("prod", "new.yaml", "n: 1\n")
			if got := s.valuesOfX("prod"); got != "3/5" {
				t.Errorf("x is %s", got)
			}
		})
	}
}

func TestOriginIsHiddenFromThoseWhoMayNotViewIt(t *testing.T) {
	t.Parallel()
	s := newStages(t, servertest.With(func(s *settings.Settings) { s.Auth = true }))
	ctx, root := t.Context(), auth.Actor{User: "nacos"}
	if err := s.server.Requests().SetPolicy(ctx, review.Actor{User: "nacos"}, "prod", true); err != nil {
		t.Fatal(err)
	}
	s.do("set -n test a.yaml x=5 -m tuned --user nacos, promote --from test --user nacos")
	address := s.server.URL
	for user, resource := range map[string]string{"insider": "*:*:*", "outsider": "prod*:*:*"} {
		err := s.server.Users().Accounts.AddUser(ctx, root, user, stagePassword, user)
		if err == nil {
			_, err = s.server.Users().Accounts.Permit(ctx, root, false, auth.Permission{Role: user, Resource: resource, Action: "r"})
		}
		if err != nil {
			t.Fatal(err)
		}
		s.server.URL = strings.Replace(address, "://", "://"+url.UserPassword(user, stagePassword).String()+"@", 1)
		for path, namesOrigin := range map[string]bool{
			"/nacre/v1/requests/1?contents=true":                                     true,
			"/nacre/v1/versions?namespace=prod-eu&group=DEFAULT_GROUP&dataId=a.yaml": true,
			"/nacre/v1/activity?namespace=prod-eu":                                   false,
			"/nacre/v1/requests?namespace=prod":                                      false,
		} {
			said := s.get(path)
			shows := strings.Contains(said, `"test"`) || strings.Contains(said, "tuned")
			if !strings.Contains(said, `"nacos"`) || shows && user == "outsider" || !shows && namesOrigin && user == "insider" {
				t.Errorf("%s gets %s: %s", user, path, said)
			}
		}
	}
}

func TestPromotionFailsIfItsPreviewIsStale(t *testing.T) {
	t.Parallel()
	s := newStages(t)
	s.do("set -n test a.yaml x=5")
	var preview apitypes.PromotionAnswer
	if err := json.Unmarshal([]byte(s.get("/nacre/v1/promotions?to=prod")), &preview); err != nil {
		t.Fatal(err)
	}
	s.do("set -n test a.yaml z=2")
	if said := s.send("POST", "/nacre/v1/promotions?to=prod&plan="+url.QueryEscape(preview.Plan), "application/json", "{}"); !strings.Contains(said, "since the preview") {
		t.Error(said)
	}
	s.has("prod", "a.yaml", "x: 3\nz: 1\n")
}
