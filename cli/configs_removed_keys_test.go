package cli_test

import (
	"strings"
	"testing"

	"github.com/nacre-server/nacre/cli/internal/clitest"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
)

func TestRemovedKeyIsNamedOnce(t *testing.T) {
	t.Parallel()
	s := newStage(t)
	const kept, restart = "may keep the value of the removed key open", "restart the Java processes on 127.0.2.1 to drop the value of the removed key open"
	remove := func(want string, times int, args ...string) {
		t.Helper()
		s.shell.Want(0, clitest.Words("set g/a.yaml open=/admin"))
		code, out, warnings := s.shell.Run(args...)
		if code != 0 || strings.Count(out+warnings, want) != times || strings.Count(out+warnings, "Java") != times {
			t.Errorf("%v: exit %d, want %q %d times in\n%s%s", args, code, want, times, out, warnings)
		}
	}
	remove(restart, 0, "rollback", "g/a.yaml", "--yes")

	java := &subscriber{server: s.server, ip: "127.0.2.1"}
	java.session = s.server.Delivery().Open(delivery.Client{ID: java.ip, IP: java.ip, SDK: "Nacos-Java-Client:v3.1.1"}, java)
	java.Notify()
	dir := t.TempDir()
	write(t, dir, map[string]string{"g/a.yaml": twoKeys("11"), "g/b.yaml": twoKeys("11")})
	remove(restart, 1, "rollback", "g/a.yaml", "--yes", "--wait", "1m")
	remove(kept, 1, "put", "g/a.yaml", "--content", twoKeys("11"))
	remove(kept, 1, "apply", dir, "--overwrite")
	remove(kept, 1, "rollback", "g/a.yaml", "--dry-run")

	const deleted = "restart the Java processes on 127.0.2.1 after the deletion"
	x := s.shell.InTerminal("rm", "g/a.yaml")
	x.Await(deleted, "")
	x.Await("[y/N]", "n")
	x.Exit(1)
	remove(deleted, 1, "rm", "g/a.yaml")
	s.shell.Want(0, []string{"apply", dir, "--prune", "--overwrite"})
	rest := t.TempDir()
	write(t, rest, map[string]string{"g/b.yaml": twoKeys("11")})
	remove(deleted, 1, "apply", rest, "--prune", "--force", "--overwrite")
}
