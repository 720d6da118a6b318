package cli_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/cli/internal/clitest"
	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
)

// fragileApp fetches each change at once, and exits on the content "fatal".
type fragileApp struct {
	server  *servertest.Server
	session *delivery.Session
	ip      string
}

func (a *fragileApp) Notify() {
	k := config.Key{Namespace: "public", Group: "g", DataID: "a"}
	if v, _ := a.server.Configs().Read(k, canary.Client{IP: a.ip}); string(v.Content) == "fatal" {
		a.session.Close()
	} else {
		_, _ = a.session.Listen([]delivery.Watch{{Key: k, MD5: v.MD5}})
	}
}

func startApps(server *servertest.Server, from, to int) {
	for i := from; i < to; i++ {
		a := &fragileApp{server: server, ip: fmt.Sprint("127.0.1.", i)}
		a.session = server.Delivery().Open(delivery.Client{ID: a.ip, IP: a.ip, App: "shop"}, a)
		a.Notify()
	}
}

func TestRolloutSurvivesRestartAndRollsBackHarm(t *testing.T) {
	t.Parallel()
	dir, files := t.TempDir(), t.TempDir()
	server := servertest.Start(t, servertest.InDir(dir))
	s := clitest.NewShell(t, server.URL)
	s.Want(0, clitest.Words("put g/a --content 1"))
	s.Want(2, clitest.Words("put g/a --content 2 --rollout 50,10"), "ascending")
	s.Want(5, clitest.Words("put g/a --content 2 --rollout 10,100"), "needs a healthy client")
	startApps(server, 0, 20)
	s.Want(1, clitest.Words("put g/a --content 2 --rollout 10,100 --desc x"), "only the content")
	write(t, files, map[string]string{"g/a": "2"})
	s.Want(0, []string{"apply", files, "--rollout", "10,100", "--step", "1500ms"}, "Started 1 guarded rollout")
	if err := server.Stop(); err != nil {
		t.Fatal(err)
	}
	server = servertest.Start(t, servertest.InDir(dir))
	startApps(server, 0, 20)
	s = clitest.NewShell(t, server.URL)
	s.Want(0, clitest.Words("rollout status g/a --wait 1m"))
	steps := s.Want(0, clitest.Words("rollout status g/a"), "running at 10%. Watching 2 canary clients and 18 others.", "completed at 100%",
		"shop: the rollout sees only crashes and failed starts.", "The rollout saw no process start with this content")
	if t.Log(steps); strings.Count(steps, "running at 100%. In the previous step, 2 canary clients stayed connected. Health not checked.") != 1 || strings.Contains(steps, "paused") || s.Want(0, clitest.Words("get g/a")) != "2" {
		t.Error(steps)
	}

	s.Want(1, clitest.Words("put g/a --content fatal --rollout 10,100 --step 3s --wait 1m"), "2 of 2 canary clients failed, 0 of 18 others")
	await.True(t, "the rollback", func() bool { return strings.Contains(s.Want(0, clitest.Words("rollout ls")), "rolled back") })
	s.Want(0, clitest.Words("history g/a"), "Rolled back: 2 of 2")
	s.Want(0, clitest.Words("put g/a --content 3 --rollout 10,100"))
	s.Want(5, clitest.Words("put g/a --content 2"), "a rollout is replacing it")
	s.Want(0, []string{"apply", files}, "is stopped by this change")
	s.Want(0, clitest.Words("put g/a --content 3 --rollout 10,100"))
	s.Want(0, clitest.Words("put g/a --content 4"))
	s.Want(0, clitest.Words("put g/a --content 4"), "Unchanged") // a repeated hot fix
	await.True(t, "the advice before the reason", func() bool {
		return strings.Contains(s.Want(0, clitest.Words("rollout status g/a")), "paused at 11%. Update the rollout with the published version, or roll back. Revision")
	})
	s.Want(0, clitest.Words("rollout rollback g/a"), "rolled back at 11%") // 2 of the 18 clients that are left
	s.Want(1, clitest.Words("put g/a --content fatal --wait 10s"), "0 of 18 subscribed clients in sync (fetched;", "this content was rolled back", "18 clients disconnected")
}

func TestRolloutRefusesInvalidSyntax(t *testing.T) {
	t.Parallel()
	s := clitest.NewShell(t, servertest.Start(t).URL)
	s.Want(0, clitest.Words("put g/a.json --content {}"))
	for flag, want := range map[string]string{"": "Nothing was published.", " --no-validate": "a rollout needs valid syntax, but a.json is not valid"} {
		code, out, errs := s.Run(clitest.Words("put g/a.json --content { --rollout 10,100" + flag)...)
		if code == 0 || !strings.Contains(errs, want) || strings.Contains(out+errs, "--no-validate") {
			t.Errorf("with %q: exit %d\n%s%s", flag, code, out, errs)
		}
	}
	if got := s.Want(0, clitest.Words("get g/a.json")); got != "{}" {
		t.Errorf("published %q", got)
	}
}

func TestApplyRollsOutCommitThatAddsFile(t *testing.T) {
	t.Parallel()
	files := t.TempDir()
	const password = "correct horse battery"
	server := servertest.Start(t, servertest.AdminPassword(password), servertest.With(func(s *settings.Settings) { s.Auth = true }))
	s := clitest.NewShell(t, server.URL)
	s.Environ = append(s.Environ, "NACRE_PASSWORD="+password)
	apply := []string{"apply", files, "--rollout", "10,100", "--step", "1h"}
	write(t, files, map[string]string{"g/a": "1"})
	s.Want(0, apply, "Untested: a is new", "Applied 1 change")
	write(t, files, map[string]string{"g/a": "2"})
	s.Want(0, append(apply, "--wait", "1m"), "Untested: a has no subscribers", "Applied 1 change")
	startApps(server, 0, 4)
	write(t, files, map[string]string{"g/a": "3", "g/b": "1"})
	s.Want(4, append(apply, "--dry-run"), "Untested: b is new")
	s.Want(0, apply, "Untested: b is new", "Started 1 guarded rollout")
	s.Want(0, apply, "already has these contents")
	if got := s.Want(0, clitest.Words("get g/a")) + s.Want(0, clitest.Words("get g/b")); got != "21" {
		t.Errorf("published %q", got)
	}
	s.Want(0, clitest.Words("rollout finish g/a"), "completed")

	write(t, files, map[string]string{"g/a": "4", "g/c": "1"})
	s.Want(0, append(apply, "--request"), "Publish request 1 first; request 2 starts the rollout.")
	s.Want(0, clitest.Words("request show 1"), "Publish g/c")
	s.Want(0, clitest.Words("request show 2"), "Roll out g/a in the steps 10%, 100%", "the rollout sees only crashes")
}

func TestRepeatedCommandsNameWhatExists(t *testing.T) {
	t.Parallel()
	const password = "correct horse battery"
	server := servertest.Start(t, servertest.AdminPassword(password), servertest.With(func(s *settings.Settings) { s.Auth = true }))
	if err := server.Users().Accounts.AddUser(t.Context(), auth.Actor{User: "nacos"}, "ben", password, auth.RoleAdmin); err != nil {
		t.Fatal(err)
	}
	s := clitest.NewShell(t, server.URL)
	s.Environ = append(s.Environ, "NACRE_PASSWORD="+password)
	s.Want(0, clitest.Words("put g/a --content 1"))
	startApps(server, 0, 4)
	const put = "put g/a --content 2 --rollout 50,100"
	for _, step := range []struct{ command, want string }{
		{command: put + " --request", want: "Opened request 1"},
		{command: put + " --request", want: "Request 1 already has these changes of public/g/a. Another user must approve it."},
		{command: "request approve 1 --user ben", want: "is approved"},
		{command: put + " --request", want: "Request 1 already has these changes of public/g/a, and is approved."},
		{command: "request publish 1 -m go", want: "nacos: go"},
		{command: "request publish 1", want: "is rolling out"},
		{command: put + " --request", want: "Request 1 already has these changes of public/g/a, and is published."},
		{command: put, want: "already has this content of public/g/a."},
	} {
		s.Want(0, clitest.Words(step.command), step.want)
	}
	s.Want(1, clitest.Words(put+" --wait 1ms"), "stopped waiting for rollout")
	s.Want(0, clitest.Words("rollout rollback g/a"))
	s.Want(5, clitest.Words("request publish 1"), "request 1 is published")
}

func TestStaleApplyWithRolloutAndNewFileIsAConflict(t *testing.T) {
	t.Parallel()
	files := t.TempDir()
	server := servertest.Start(t)
	s := clitest.NewShell(t, server.URL)
	s.Want(0, clitest.Words("put g/a --content 1"))
	startApps(server, 0, 4)
	write(t, files, map[string]string{"g/a": "2", "g/new": "1"})
	x := s.InTerminal("apply", files, "--rollout", "50,100")
	x.Await("[y/N]", "")
	s.Want(0, clitest.Words("put g/a --content 3"))
	x.Await("", "y")
	x.Await("Nothing was applied.", "")
	x.Exit(5)
	s.Want(3, clitest.Words("get g/new"))
}
