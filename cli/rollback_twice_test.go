package cli_test

import (
	"fmt"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/cli/internal/clitest"
	"github.com/nacre-server/nacre/server/domain/config"
)

func TestRollbackSucceedsIfItsGoalIsReached(t *testing.T) {
	t.Parallel()
	server := servertest.Start(t)
	s := clitest.NewShell(t, server.URL)
	k := config.Key{Namespace: "public", Group: "DEFAULT_GROUP", DataID: "app.yml"}
	s.Want(0, clitest.Words("put app.yml --content workers=1"))
	toFirst := fmt.Sprint("rollback app.yml --to ", server.Configs().Item(k).Formal.Revision)
	s.Want(0, clitest.Words(toFirst+" --yes"), "Unchanged")

	for _, row := range []struct{ name, want string }{{name: "--to", want: "Unchanged"}, {name: "--change", want: "another call has just made"}} {
		s.Want(0, clitest.Words("put app.yml --content workers=2"))
		command := toFirst
		if row.name == "--change" {
			versions, err := server.Ops().Configs.Versions(t.Context(), server.Ops().System(), k, 0, 1)
			if err != nil {
				t.Fatal(err)
			}
			command = fmt.Sprint("rollback --change ", versions[0].NID)
		}
		first := s.InTerminal(clitest.Words(command)...)
		first.Await("[y/N]", "")
		s.Want(0, clitest.Words(command+" --yes"))
		reached := server.Configs().Item(k).Formal.Revision
		first.Await("", "y")
		first.Await(row.want, "")
		first.Exit(0)
		if got := server.Configs().Item(k).Formal.Revision; got != reached {
			t.Errorf("%s: the second yes made revision %d, want it to stay %d", row.name, got, reached)
		}
	}
}
