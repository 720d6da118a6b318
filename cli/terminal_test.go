package cli_test

import (
	"strings"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/cli/internal/clitest"
)

func TestControlCharactersNeverReachTerminal(t *testing.T) {
	t.Parallel()
	const controls = "\x1b\u009b\u202e"
	const text = "a" + controls + "END"
	s := &clitest.Shell{T: t, Environ: []string{"NACRE_SERVER=" + servertest.Start(t).URL, "NO_COLOR=1"}}
	s.Want(0, []string{"namespaces", "create", "shop", "--name", text})
	s.Want(0, []string{"put", "a.txt", "--content", text})
	for _, args := range [][]string{{"namespaces"}, {"namespaces", "-o", "json"}, {"get", "a.txt", "-o", "json"}, {"get", "a.txt"}, {"put", "a.txt", text}} {
		x := s.InTerminal(args...)
		x.Await("END", "")
		<-x.Done
		x.Mu.Lock()
		if printed := x.All.String(); strings.ContainsAny(printed, controls) {
			t.Errorf("%q printed %q", args, printed)
		}
		x.Mu.Unlock()
	}
}
