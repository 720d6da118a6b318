package cli_test

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/cli/internal/clitest"
)

func TestArchivesPassThroughPipesWithTokens(t *testing.T) {
	t.Parallel()
	const password = "correct horse battery"
	// shells returns shells for a new server, with tokens that have the access admin and write.
	shells := func() (admin, writer *clitest.Shell) {
		url := servertest.Start(t, servertest.AdminPassword(password)).URL
		owner := clitest.NewShell(t, url)
		owner.Environ = append(owner.Environ, "NACRE_PASSWORD="+password)
		with := func(access string) *clitest.Shell {
			s := clitest.NewShell(t, url)
			s.Environ = append(s.Environ, "NACRE_TOKEN="+owner.Want(0, []string{"token", "create", access, "--access", access}))
			return s
		}
		return with("admin"), with("write")
	}
	from, writer := shells()
	from.Want(0, clitest.Words("put a --content 1"))
	writer.Want(1, clitest.Words("backup -"), "does not permit administration")
	all := from.Want(0, clitest.Words("backup -"))
	from.Stdin = from.Want(0, clitest.Words("export --out -"))
	from.Want(0, clitest.Words("rm a"))
	from.Want(0, clitest.Words("import - --namespace public"))
	from.Want(0, clitest.Words("get a"), "1")

	to, _ := shells() // the restore replaces the owner of its token
	to.Stdin = all[:len(all)-9]
	to.Want(1, clitest.Words("restore - --yes"), "standard input: ")
	to.Stdin = all
	to.Want(0, clitest.Words("restore - --yes"))
	to.Want(0, clitest.Words("get a"), "1")

	cut := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasSuffix(r.URL.Path, "/archive") {
			_, _ = io.WriteString(w, all[:len(all)-4])
		} else {
			_, _ = io.WriteString(w, `{"ticket":"t"}`)
		}
	}))
	defer cut.Close()
	from.Want(1, []string{"backup", "-", "--server", cut.URL}, "incomplete export")
}
