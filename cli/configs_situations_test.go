package cli_test

import (
	"fmt"
	"html"
	"io"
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
	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/internal/testutil/trials"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/ops"
)

// stage is a server with ten clients of the files a.yaml and b.yaml, which users reach in three ways.
type stage struct {
	t       *testing.T
	server  *servertest.Server
	shell   *clitest.Shell
	browser *http.Client
}

var stageKeys = []config.Key{{Namespace: "public", Group: "g", DataID: "a.yaml"}, {Namespace: "public", Group: "g", DataID: "b.yaml"}}

// subscriber fetches each change at once.
type subscriber struct {
	server  *servertest.Server
	session *delivery.Session
	ip      string
}

func (a *subscriber) Notify() {
	for _, k := range stageKeys {
		v, _ := a.server.Configs().Read(k, canary.Client{IP: a.ip})
		_, _ = a.session.Listen([]delivery.Watch{{Key: k, MD5: v.MD5}})
	}
}

func newStage(t *testing.T) *stage {
	const password = "correct horse battery staple"
	jar, _ := cookiejar.New(nil)
	s := &stage{t: t, server: servertest.Start(t, servertest.AdminPassword(password)), browser: &http.Client{Jar: jar}}
	t.Cleanup(s.browser.CloseIdleConnections)
	s.shell = clitest.NewShell(t, s.server.URL)
	s.shell.Environ = append(s.shell.Environ, "NACRE_PASSWORD="+password)
	s.submit(s.get("/console/login"), "entry", url.Values{"username": {"nacos"}, "password": {password}})
	s.fill()
	return s
}

// fill publishes both files twice, and subscribes the clients.
func (s *stage) fill() {
	s.play("apply 00 00, apply 11 11")
	for i := range 10 {
		a := &subscriber{server: s.server, ip: fmt.Sprint("127.0.1.", i)}
		a.session = s.server.Delivery().Open(delivery.Client{ID: a.ip, IP: a.ip}, a)
		a.Notify()
	}
}

func twoKeys(values string) string { return fmt.Sprintf("x: %c\nz: %c\n", values[0], values[1]) }

// play runs commands. The arguments of put and apply start with the values of a.yaml, and of b.yaml.
func (s *stage) play(commands string) {
	s.t.Helper()
	for line := range strings.SplitSeq(commands, ", ") {
		args := clitest.Words(strings.Replace(line, "slowly", "--rollout 20,100 --step 1h", 1))
		switch args[0] {
		case "put":
			args = append([]string{"put", "g/a.yaml", "--content", twoKeys(args[1])}, args[2:]...)
		case "repeat": // unlike put, SDKs and APIs also publish an unchanged content
			s.send("PUT", "/nacre/v1/config?"+keyOfA, "application/json", fmt.Sprintf(`{"content":%q,"type":"yaml"}`, twoKeys(args[1])))
			continue
		case "apply":
			dir := s.t.TempDir()
			write(s.t, dir, map[string]string{"g/a.yaml": twoKeys(args[1]), "g/b.yaml": twoKeys(args[2])})
			args = append([]string{"apply", dir}, args[3:]...)
		}
		s.shell.Want(0, args)
	}
}

func (s *stage) send(method, path, contentType, body string) string {
	s.t.Helper()
	req, _ := http.NewRequestWithContext(s.t.Context(), method, s.server.URL+path, strings.NewReader(body))
	req.Header.Set("Content-Type", contentType)
	sender := s.browser
	if strings.HasPrefix(path, "/nacre/") {
		sender = http.DefaultClient
	}
	resp, err := sender.Do(req)
	if err != nil {
		s.t.Fatal(err)
	}
	defer resp.Body.Close()
	text, _ := io.ReadAll(resp.Body)
	return string(text)
}

func (s *stage) get(path string) string { return s.send("GET", path, "", "") }

var (
	formPattern  = regexp.MustCompile(`(?s)<form[^>]* action="([^"]*)".*?</form>`)
	inputPattern = regexp.MustCompile(`<input type="(?:hidden|checkbox)" name="([^"]*)" value="([^"]*)"`)
)

// submit sends the form that has a field, if the page has one.
func (s *stage) submit(page, field string, given url.Values) string {
	for _, form := range formPattern.FindAllStringSubmatch(page, -1) {
		if !strings.Contains(form[0], `name="`+field+`"`) {
			continue
		}
		values := url.Values{}
		for _, input := range inputPattern.FindAllStringSubmatch(form[0], -1) {
			values.Add(input[1], html.UnescapeString(input[2]))
		}
		maps.Copy(values, given)
		return s.send("POST", html.UnescapeString(form[1]), "application/x-www-form-urlencoded", values.Encode())
	}
	return page
}

// expect checks the published values of both files, each followed by those of its canary.
func (s *stage) expect(want string) {
	s.t.Helper()
	var files []string
	for _, k := range stageKeys {
		it := s.server.Configs().Item(k)
		text := string(it.Formal.Content)
		for _, g := range it.Grays {
			text += "/" + string(g.Content)
		}
		files = append(files, regexp.MustCompile(`\w: |\n`).ReplaceAllString(text, ""))
	}
	if got := strings.Join(files, " "); got != want {
		s.t.Errorf("the files are %q, want %q", got, want)
	}
}

// The history row of the first change after newStage.
const firstChange = "5"

const keyOfA = "group=g&dataId=a.yaml"

// jobs has each job in the console, the API and the command line. They return what the user sees.
var jobs = map[string]map[string]func(*stage) string{
	"undo": {
		"console": func(s *stage) string { return s.submit(s.get("/console/config/undo?nid="+firstChange), "seen", nil) },
		"API": func(s *stage) string {
			return s.send("POST", "/nacre/v1/rollback?namespace=public&change="+firstChange, "", "")
		},
		"CLI": func(s *stage) string { return s.run("rollback", "--change", firstChange) },
	},
	"undo last": {
		"console": func(s *stage) string { return s.submit(s.get("/console/config/undo?nid="+firstChange), "seen", nil) },
		"API":     func(s *stage) string { return s.send("POST", "/nacre/v1/rollback?namespace=public&"+keyOfA, "", "") },
		"CLI":     func(s *stage) string { return s.run("rollback", "g/a.yaml") },
	},
	"undo the repetition": {
		"console": func(s *stage) string { return s.submit(s.get("/console/config/undo?nid=6"), "seen", nil) },
	},
	"undo change 6": {
		"API": func(s *stage) string { return s.send("POST", "/nacre/v1/rollback?namespace=public&change=6", "", "") },
		"CLI": func(s *stage) string { return s.run("rollback", "--change", "6") },
	},
	"restore": {
		"console": func(s *stage) string { return s.submit(s.get("/console/config/restore?v=1&"+keyOfA), "seen", nil) },
		"API":     func(s *stage) string { return s.send("POST", "/nacre/v1/restore?revision=1&"+keyOfA, "", "") },
		"CLI":     func(s *stage) string { return s.run("rollback", "g/a.yaml", "--to", "1") },
	},
	"publish": {
		"console": func(s *stage) string {
			fields := url.Values{"content": {twoKeys("13")}, "type": {"yaml"}}
			return s.submit(s.submit(s.get("/console/config/edit?"+keyOfA), "content", fields), "content", fields)
		},
		"API": func(s *stage) string {
			return s.send("PUT", "/nacre/v1/config?"+keyOfA, "application/json", fmt.Sprintf(`{"content":%q}`, twoKeys("13")))
		},
		"CLI": func(s *stage) string { return s.run("put", "g/a.yaml", "--content", twoKeys("13")) },
	},
}

func (s *stage) run(args ...string) string {
	_, stdout, stderr := s.shell.Run(args...)
	return stdout + stderr
}

func TestSituationsEndAlikeInConsoleAPIAndCLI(t *testing.T) {
	t.Parallel()
	for i, c := range []struct{ before, job, want, says string }{
		{"put 21", "undo last", "11 11", ""},
		{"put 21, repeat 21, repeat 21", "undo last", "11 11", ""},
		{"put 21, repeat 21", "undo the repetition", "11 11", ""},
		{"put 21, repeat 21", "undo change 6", "21 11", "the change before it is 5"},
		{"apply 21 21 slowly, rollout promote g/b.yaml, repeat 21", "undo last", "11 11", ""},
		{"put 21 slowly, repeat 11", "undo last", "11 11", ""},
		{"rm g/a.yaml", "undo last", "11 11", ""},
		{"apply 21 21 slowly", "undo last", "11 11", ""},
		{"apply 21 21 slowly, rollout promote g/b.yaml", "undo last", "11 11", ""},
		{"put 21 slowly, rollout stop g/a.yaml", "undo last", "11 11", ""},
		{"apply 21 21, put 23", "undo", "13 11", ""},
		{"put 21, put 31", "undo", "31 11", ""},
		{"put 21 slowly, put 13, rollout promote g/a.yaml", "undo", "13 11", ""},
		{"put 21, put 23 slowly", "undo", "11/13 11", "merged into the rollout"},
		{"put 21 slowly", "restore", "00 11", ""},
		{"put 00, apply 20 21 slowly", "restore", "00 11", ""},
		{"apply 21 21 slowly", "publish", "13/23 11/21", "merged into the rollout"},
		{"put 12 slowly", "publish", "13/12 11", "2 clients (127.0.1."},
		{"put 12 --request --user nacos", "publish", "13 11", "request 1 by nacos becomes stale"},
	} {
		for j, way := range slices.Sorted(maps.Keys(jobs[c.job])) {
			if trials.LeavesOut(i + j) {
				continue
			}
			do := jobs[c.job][way]
			t.Run(c.job+" in "+way+" after "+c.before, func(t *testing.T) {
				t.Parallel()
				s := newStage(t)
				s.play(c.before)
				if said := do(s); !strings.Contains(said, c.says) {
					t.Errorf("missing %q in %.2000s", c.says, said)
				}
				s.expect(c.want)
			})
		}
	}
}

func TestApplyFollowsTheRepositoryDuringARollout(t *testing.T) {
	t.Parallel()
	s := newStage(t)
	for _, step := range [][2]string{
		{"apply 21 21 slowly", "11/21 11/21"},
		{"apply 21 21 slowly --dry-run", "11/21 11/21"},
		{"apply 31 11 slowly", "11/31 11"},
		{"apply 11 11", "11 11"},
		{"put 21 slowly, apply 11 11 --request --user nacos", "11 11"},
		{"put 21 slowly, apply 13 11", "13 11"},
	} {
		s.play(step[0])
		s.expect(step[1])
	}
}

func TestRequestKeepsItsIdentityUntilItIsUndone(t *testing.T) {
	t.Parallel()
	s := newStage(t)
	s.play("apply 21 21 slowly --request --user nacos")
	if err := s.server.Users().Accounts.AddUser(t.Context(), auth.Actor{User: "nacos"}, "bob", "correct horse battery staple", "reviewers"); err != nil {
		t.Fatal(err)
	}
	if _, err := s.server.Users().Accounts.Permit(t.Context(), auth.Actor{User: "nacos"}, false, auth.Permission{Role: "reviewers", Resource: "*:*:*", Action: "rw"}); err != nil {
		t.Fatal(err)
	}
	o := s.server.Ops()
	for _, action := range []string{review.ActApprove, ops.ActPublish} {
		if _, err := o.Requests.Act(t.Context(), o.CallerOf(s.server.Users().User("bob"), ops.Origin{}), 1, review.Action{Name: action}); err != nil {
			t.Fatal(err)
		}
	}
	for _, step := range []struct {
		commands, stage, have string
		rows                  int // with the two of newStage
	}{
		{"rollout pause g/a.yaml, rollout resume g/a.yaml", "Rolling out", "2/2 received", 3},
		{"put 13, rollout promote g/a.yaml", "Published", "10/10 received", 4},
		{"rollback g/b.yaml", "Undone", "Undone by", 5},
	} {
		s.play(step.commands)
		await.True(t, step.stage+" with "+step.have, func() bool {
			page := s.get("/console/requests/request?id=1")
			return strings.Contains(page, step.stage) && strings.Contains(page, step.have)
		})
		s.shell.Want(0, clitest.Words("request show 1"), "is "+strings.ToLower(step.stage)+".")
		rows := 0
		for q := (ops.ActivityQuery{}); ; { // one row per page
			p, err := o.Activity.Rows(t.Context(), o.System(), q, 1)
			if err != nil {
				t.Fatal(err)
			}
			rows += len(slices.DeleteFunc(p.Rows, func(r ops.ActivityRow) bool { return r.Changes == nil && r.Step == nil }))
			q.Before = p.Next
			if p.Next.Ms == 0 {
				break
			}
		}
		if rows != step.rows {
			t.Errorf("%s: Activity has %d rows, want %d", step.stage, rows, step.rows)
		}
	}
}

func TestImportAndApplyAgreeOnAttributes(t *testing.T) {
	t.Parallel()
	s, dir := newStage(t), t.TempDir()
	s.play("put 11 --desc new")
	s.shell.Want(0, []string{"export", "--out", dir + "/", "--metadata", "--namespace", "public"})
	s.play("put 11 --desc old")
	s.shell.Want(0, []string{"import", dir, "-n", "public"}, "only attributes differ: desc", "1 configuration keeps its attributes")
	s.shell.Want(4, []string{"apply", dir, "--dry-run"}, "description changed")
	s.shell.Want(0, []string{"import", dir, "-n", "public", "--policy", "overwrite"}, "only attributes differ: desc")
	s.shell.Want(0, []string{"apply", dir, "--dry-run"}, "2 configurations are unchanged")
}

func TestReadOnlyLoginGetsThePlanOfAWriter(t *testing.T) {
	t.Parallel()
	server, shell := startWithCIUser(t, auth.View)
	s := &stage{t: t, server: server, shell: shell}
	s.fill()
	s.play("apply 21 21 slowly")
	dir := t.TempDir()
	write(t, dir, map[string]string{"g/a.yaml": twoKeys("21"), "g/b.yaml": twoKeys("21")})
	shell.Want(0, []string{"apply", dir, "--user", "ci", "--dry-run", "--rollout", "20,100"}, "already has these contents")
	write(t, dir, map[string]string{"g/a.yaml": twoKeys("11"), "g/b.yaml": twoKeys("11")})
	shell.Want(4, []string{"apply", dir, "--user", "ci", "--dry-run"}, "a rollout has another content", "were not checked")
	shell.Want(1, []string{"apply", dir, "--user", "ci"})
	s.expect("11/21 11/21")
}

func TestRulesJudgeAFileWithItsProfilesAcrossRequests(t *testing.T) {
	t.Parallel()
	s := newStage(t)
	s.shell.Want(0, []string{"put", "g/shop-dev.yml", "--content", "pool: 1"})
	s.send("PUT", "/nacre/v1/schemas/shop", "application/json",
		`{"namespaces":["public"],"dataId":"shop*.yml","enforced":true,"schema":"{\"required\":[\"port\"]}"}`)
	s.shell.Want(1, []string{"put", "g/shop-dev.yml", "--content", "pool: 2"}, "missing key port")
	files := map[string]string{"g/shop-dev.yml": "pool: 2", "g/shop-prod.yml": "pool: 3", "g/shop.yml": "port: 80"}
	for i := range 1000 { // sorted between the profiles and their base
		files[fmt.Sprint("g/shop-x", i)] = "x"
	}
	dir := t.TempDir()
	write(t, dir, files)
	s.shell.Want(4, []string{"apply", dir, "--dry-run"})
	s.shell.Want(0, []string{"import", dir, "-n", "public", "--policy", "overwrite"})
	s.shell.Want(0, []string{"apply", dir, "--dry-run"})
}

func TestUndoOfAnEditNamesItsCanary(t *testing.T) {
	t.Parallel()
	s := newStage(t)
	for _, values := range []string{"21", "31"} {
		s.send("PUT", "/nacre/v1/config?"+keyOfA, "application/json", fmt.Sprintf(`{"content":%q,"gray":{"ips":"127.0.1.1"}}`, twoKeys(values)))
	}
	s.shell.Want(0, clitest.Words("rollback g/a.yaml"), "only the canary beta", "canary beta restored")
	s.expect("11/21 11")
}

func TestDiffShowsTheChangeBeforeARepeatedPublish(t *testing.T) {
	t.Parallel()
	s := newStage(t)
	s.play("put 21, repeat 21")
	if said := s.run("diff", "g/a.yaml"); !strings.Contains(said, "+x: 2") {
		t.Errorf("the diff is %q", said)
	}
}

func TestDeletedNamespaceIsRolledBack(t *testing.T) {
	t.Parallel()
	for way, do := range map[string]func(*stage) string{
		"console": func(s *stage) string {
			page := s.get("/console/config/undo?nid=6")
			return page + s.submit(page, "seen", nil)
		},
		"CLI": func(s *stage) string { return s.run("rollback", "-n", "shop", "--change", "6") },
	} {
		t.Run(way, func(t *testing.T) {
			t.Parallel()
			s := newStage(t)
			publishAsApplication(s.shell, "shop/g/a.yaml")
			s.shell.Want(0, clitest.Words("rm shop/g/a.yaml"))
			s.shell.Want(1, clitest.Words("rollback -n shpo --at 1h"), "not found", "pass its ID")
			if said := do(s); !strings.Contains(said, "going back creates it again") {
				t.Errorf("no warning in %.2000s", said)
			}
			s.shell.Want(0, clitest.Words("get shop/g/a.yaml"))
		})
	}
}

func TestUndoOfOneChangeNamesNoRevision(t *testing.T) {
	t.Parallel()
	shell := clitest.NewShell(t, servertest.Start(t).URL)
	for _, content := range []string{"a: 1\nb: 1\n", "a: 2\nb: 1\n", "a: 2\nb: 2\n"} {
		shell.Want(0, []string{"put", "app.yaml", "--content", content})
	}
	shell.Want(0, clitest.Words("rollback --change 2"), "later changes stay")
	shell.Want(0, clitest.Words("get app.yaml"), "a: 1\nb: 2\n")
}

func TestRollbackDuringARolloutWarnsOnce(t *testing.T) {
	t.Parallel()
	for _, line := range []string{"g/a.yaml --to 1", "g/a.yaml --to 1 --yes", "--change " + firstChange} {
		s := newStage(t)
		s.play("put 21, put 23 slowly")
		if said := s.run(clitest.Words("rollback " + line)...); strings.Count(said, "the rollout") != 1 {
			t.Errorf("rollback %s:\n%s", line, said)
		}
	}
}
