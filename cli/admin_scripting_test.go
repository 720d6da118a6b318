package cli_test

import (
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/cli/internal/clitest"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/naming"
)

// startWithLogins returns a server and a function that runs a command line. All users have the same password.
func startWithLogins(t *testing.T) (*servertest.Server, func(code int, line string, has ...string)) {
	const password = "seven green teapots 41"
	s := servertest.Start(t, servertest.AdminPassword(password), servertest.With(func(s *settings.Settings) { s.Auth = true }))
	shell := clitest.NewShell(t, s.URL)
	shell.Environ = append(shell.Environ, "NACRE_PASSWORD="+password)
	return s, func(code int, line string, has ...string) {
		t.Helper()
		shell.Stdin = password + "\r\n"
		shell.Want(code, clitest.Words(line), has...)
	}
}

func TestScriptManagesUsers(t *testing.T) {
	t.Parallel()
	s, run := startWithLogins(t)
	run(0, "namespaces create dev")
	run(0, "put dev/g/a --content 1")
	run(1, "user add anna dev=x", "unknown action")
	run(3, "user add anna --role admins", "not found")
	run(0, "user add anna dev=r public:g:config/app-*=rw", "dev=r", "public:g:config/app-*=rw")
	run(0, "put g/app-1 --content 1 --user anna")
	run(1, "put dev/g/a --content 2 --user anna")
	run(1, "user grant anna dev=rw --user anna")
	run(0, "user grant anna dev=rw public:g:config/app-*=r")
	run(0, "put dev/g/a --content 2 --user anna")
	run(1, "put g/app-1 --content 2 --user anna")
	run(3, "user revoke anna deb", "nothing was revoked")
	run(0, "user revoke anna dev", "Revoked dev.")
	run(1, "get dev/g/a --user anna")

	run(0, "user grant anna --role dev-editor")
	_, err := s.Users().Accounts.Permit(t.Context(), auth.Actor{User: "nacos"}, false, auth.Permission{Role: "dev-editor", Resource: "test:*:*", Action: "r"})
	if err != nil {
		t.Fatal(err)
	}
	run(1, "user revoke anna dev", "through the role dev-editor")
	run(0, "user ls", "ROLE_ADMIN", "test=r")
	run(0, "user grant anna *=rw prod=v", "*=rw", "prod=rw")
	run(0, "token create ci --owner anna")
	run(0, "user rm anna", "Revoked API token ci.")
	run(3, "user rm anna")
}

func TestScriptTakesInstanceOffline(t *testing.T) {
	t.Parallel()
	s, run := startWithLogins(t)
	orders := naming.Key{Namespace: "public", Group: "shop", Name: "orders"}
	instance := naming.Instance{IP: "127.0.0.7", Port: 80, Cluster: "east", Weight: 1, Healthy: true, Enabled: true}
	if err := s.Naming().Open(naming.Client{ID: "1"}, nil).Register(orders, instance); err != nil {
		t.Fatal(err)
	}
	run(3, "instance offline shop/orders 127.0.0.7:81", "no instance")
	for _, how := range []string{"127.0.0.7:80", "127.0.0.7 --drain 1s"} {
		run(0, "instance offline --caller-cache 1ms shop/orders "+how, "127.0.0.7:80 of shop/orders is offline", "Waiting 1ms")
		run(0, "services shop/orders", "offline")
		run(0, "services", "INSTANCES", "1 offline")
		run(0, "instance online shop/orders 127.0.0.7")
		run(0, "services shop/orders", "healthy  1")
	}
	run(0, "host offline 127.0.0.7 --force --caller-cache 1ms", "drained", "Waiting 1ms")
}

func TestScriptReviewsRequest(t *testing.T) {
	t.Parallel()
	_, run := startWithLogins(t)
	run(0, "user add anna public=rw")
	run(0, "put pool --content 10")
	run(0, "put pool --content 20 --request -m larger --user anna")
	run(0, "put pool --content 30 --request --user anna")
	run(0, "request ls", "open", "anna", "larger")
	run(0, "request show 1", "-10", "+20")
	run(3, "request show 9", "not found, or you lack the permission v")
	run(0, "user add ben public=w")
	run(3, "request approve 1 --user ben", "not found, or you lack the permission v")
	run(0, "request reject 2 -m excessive", "rejected", "excessive")
	run(1, "request approve 1 --user anna")
	run(5, "request publish 1 --user anna")
	run(0, "request approve 1", "approved")
	run(0, "request publish 1 --user anna", "published")
	run(0, "get pool", "20")
}
