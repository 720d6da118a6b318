package cli_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/cli"
	"github.com/nacre-server/nacre/cli/internal/clitest"
)

func TestExitCodeIgnoresTheNameOfTheFile(t *testing.T) {
	t.Parallel()
	sh := clitest.NewShell(t, servertest.Start(t).URL)
	for _, name := range []string{"order-service.yml", "revision-service.yml"} {
		sh.Want(cli.ExitNotFound, []string{"rollback", name, "--yes"}, name+" not found")
		sh.Want(cli.ExitNotFound, []string{"rollback", name, "--to", "1", "--yes"}, name+" not found")
		sh.Want(cli.ExitOK, []string{"put", name, "--content", "a: 1"})
		sh.Want(cli.ExitFail, []string{"rollback", name, "--to", "999", "--yes"}, "revision 999")
	}
}

func TestCommandsDecideByCodesAlone(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ body, want, not string }{
		{`"message":"reworded","code":"otherType"`, "reworded with --as", "same version"},
		{`"message":"reworded","code":"ambiguousDocument"`, "reworded with --document", "same version"},
		{`"message":"unknown path x, choose a document","code":"invalid"`, "choose a document", "--document"},
		{`"message":"run nacre rm a","code":"invalid","advice":[{"text":"nacre rm a","args":["rm","n/g/a"]}]`, "run nacre rm n/g/a --server http", "same version"},
		{`"message":"run nacre rm a","code":"invalid"`, "run nacre rm a", "--server"},
	} {
		sh := serve(t, answer(http.StatusBadRequest, `{"error":{"kind":"invalid",`+c.body+`}}`))
		if _, _, got := sh.Run("get", "a.yml", "key"); !strings.Contains(got, c.want) || strings.Contains(got, c.not) {
			t.Errorf("for %s, the error is %q, want %q without %q", c.body, got, c.want, c.not)
		}
	}
}

func TestAddressNeedsNoScheme(t *testing.T) {
	t.Parallel()
	address := strings.TrimPrefix(servertest.Start(t).URL, "http://")
	for _, list := range []string{address, address + "," + address} {
		clitest.NewShell(t, list).Want(cli.ExitOK, []string{"ls"})
	}
}

func TestNoOutputHasThePasswordOfAnAddress(t *testing.T) {
	t.Parallel()
	const secret = "hunter2"
	address := strings.TrimPrefix(servertest.Start(t).URL, "http://")
	clitest.NewShell(t, address).Want(cli.ExitOK, []string{"put", "a.yml", "--content", "a: 1"})
	for _, server := range []string{
		"http://ann:" + secret + "@" + address, "ann:" + secret + "@" + address, "ftp://ann:" + secret + "@" + address,
		"http://ann:" + secret + ",x@" + address,
		"http://ann:%/" + secret + "@" + address, "http://ann:" + secret + "@127.0.0.1:1,ann:" + secret + "@127.0.0.1:2",
	} {
		for _, args := range [][]string{
			{"doctor"}, {"rollback", "a.yml", "--yes"}, {"backup", "-"}, {"put", "a.yml"}, {"login", server},
			{"ls", "--server", server}, {"--server", server, "ls"}, {"--server=" + server, "ls"},
		} {
			if _, out, errOut := clitest.NewShell(t, server).Run(args...); strings.Contains(out+errOut, secret) {
				t.Errorf("nacre %s prints the password of %s, want it left out:\n%s%s", args, server, out, errOut)
			}
		}
	}
}

func TestLoginInAnAddressIsSent(t *testing.T) {
	t.Parallel()
	sh := serve(t, func(w http.ResponseWriter, r *http.Request) {
		if user, password, _ := r.BasicAuth(); user != "ann" || password != "p@ss" {
			t.Errorf("the login is %q with %q, want ann with p@ss", user, password)
		}
		answer(http.StatusOK, `{"namespaces":[],"pages":1}`)(w, r)
	})
	sh.Environ[0] = strings.Replace(sh.Environ[0], "http://", "http://ann:p%40ss@", 1)
	sh.Want(cli.ExitOK, []string{"namespaces"})
}
