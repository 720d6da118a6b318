package cli_test

import (
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/cli/internal/clitest"
)

func TestGetAndPutKeepEveryByte(t *testing.T) {
	t.Parallel()
	s := clitest.NewShell(t, servertest.Start(t).URL)
	file := filepath.Join(t.TempDir(), "f")
	for _, content := range []string{"a: 1", "a: 1\n", "a: \ufeff1\r\nb: 2\r\n", "\x1b[31m\x00ä <&>\u2028🦪\n\n", " a"} {
		s.Stdin = content
		s.Want(0, clitest.Words("put x.txt - --encoding utf-8"))
		if got := s.Want(0, clitest.Words("get x.txt")); got != content {
			t.Errorf("%q came back as %q", content, got)
		}
		if err := os.WriteFile(file, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
		s.Want(0, []string{"put", "x.txt", file, "--encoding", "utf-8"}, "Unchanged public/DEFAULT_GROUP/x.txt")
	}
}

func TestConfigCommands(t *testing.T) {
	t.Parallel()
	s := clitest.NewShell(t, servertest.Start(t).URL)
	s.Stdin = "server:\n  port: 80\n"
	s.Want(0, clitest.Words("put orders/app.yaml -m first --desc web --owner shop"), "Created public/orders/app.yaml, revision 1: 2 lines")
	s.Stdin = "server:\n  port: 81\n  host: a\n"
	s.Want(0, clitest.Words("put -g orders app.yaml"), "Updated public/orders/app.yaml, revision 2: added server.host; changed server.port")
	s.Want(0, clitest.Words("put -g orders app.yaml --desc new"), "description changed")
	s.Want(0, clitest.Words("get orders/app.yaml -o yaml"), "type: yaml", "desc: new", "owner: shop", "    port: 81")
	s.Want(0, clitest.Words("ls"), "NAMESPACE", "public     orders  app.yaml  yaml")
	s.Want(0, clitest.Words("ls orders/*.yaml -q"), "public/orders/app.yaml\n")
	s.Want(0, clitest.Words("ls other"), "No configurations found")
	s.Want(0, clitest.Words("ls other -o json"), "[]")
	s.Want(0, clitest.Words("history orders/app.yaml"), "created", "first", "alice", "3  ")
	s.Want(4, clitest.Words("diff orders/app.yaml --revision 1 --to 2"), "-  port: 80\n+  port: 81\n+  host: a\n")
	s.Want(4, clitest.Words("diff orders/app.yaml --revision 1 --to 2 -o json"), `"from": "public/orders/app.yaml@1"`, `-  port: 80\n+  port: 81\n`)
	s.Want(0, clitest.Words("diff orders/app.yaml -"))
	s.Want(0, clitest.Words("diff orders/app.yaml - -o json"), "[]")
	s.Want(0, clitest.Words("history orders/app.yaml --limit 1"), "older changes are not shown")
	s.Want(0, clitest.Words("history orders/app.yaml --limit 0"), "created")
	s.Want(0, clitest.Words("search key:server.port"), "public/orders/app.yaml:2: port: 81")
	s.Want(3, clitest.Words("search nowhere"), "nothing found")
	s.Want(0, clitest.Words("search port -g orders"), "public/orders/app.yaml:2: port: 81")
	s.Want(3, clitest.Words("search port -g payments"), "nothing found")
	s.Want(0, clitest.Words("rollback orders/app.yaml --to 1"), "restored from revision 1")
	if got := s.Want(0, clitest.Words("get orders/app.yaml")); got != "server:\n  port: 80\n" {
		t.Errorf("after the rollback: %q", got)
	}
	s.Want(0, clitest.Words("rm orders/app.yaml"), "Deleted public/orders/app.yaml, revision 5")
	s.Want(3, clitest.Words("get orders/app.yaml --revision 5"), "deleted in revision 5")
	s.Want(3, clitest.Words("get orders/app.yaml"), "not found")
	s.Want(0, clitest.Words("rollback orders/app.yaml"), "restored")
	s.Want(0, clitest.Words("get orders/app.yaml"), "port: 80")
}

func TestConfigCommandErrors(t *testing.T) {
	t.Parallel()
	s := clitest.NewShell(t, servertest.Start(t).URL)
	s.Stdin = "a: 1\n"
	s.Want(0, clitest.Words("put app.yaml"))
	for _, tt := range []struct {
		args string
		code int
		text string
	}{
		{"get orders/app.yaml", 3, "did you mean public/DEFAULT_GROUP/app.yaml?"},
		{"get ap.yaml", 3, "did you mean app.yaml?"},
		{"get a/b/c/d", 2, "GROUP/DATAID"},
		{"get a/b -g c", 2, "contradicts --group=c"},
		{"get a+b", 2, "invalid character"},
		{"get app.yaml --revision 99", 3, "revision 99"},
		{"put app.yaml --create", 5, "already exists"},
		{"put app.yaml --if-md5 900150983cd24fb0d6963f7d28e17f72", 5, "does not match"},
		{"put app.yaml --if-revision 9", 5, "revision"},
		{"put new.yaml --if-revision 9", 5, "not found"},
		{"put app.yaml /nowhere", 2, "cannot read /nowhere"},
		{"-n dev get app.yaml", 2, "Flags follow the command: move -n dev to the end"},
		{"put bad.json --content {", 1, "not valid json"},
		{"put bad.json --content { --no-validate", 0, "Created"},
		{"put x --content x --type yamll", 1, "yamll"},
		{"rm app.yaml nothing -o json", 3, "nothing not found"},
		{"rm nothing -f", 0, ""},
		{"history nothing", 3, "not found"},
		{"rollback nothing", 3, "not found"},
		{"diff app.yaml --with prod", 3, "not found"},
		{"diff -n public --with prod", 3, "namespace prod not found"},
		{"services nothing", 3, "not found"},
		{"ls -A -n dev", 2, "contradicts"},
	} {
		s.Want(tt.code, clitest.Words(tt.args), tt.text)
	}
}

func TestReadsFollowWritesOnOtherNodes(t *testing.T) {
	t.Parallel()
	nodes := servertest.Cluster(t, 3)
	writer, reader := clitest.NewShell(t, nodes.Nodes[0].URL), clitest.NewShell(t, nodes.Nodes[1].URL)
	for i := range 20 {
		content := strings.Repeat("x", i+1)
		writer.Want(0, []string{"put", "x", "--content", content})
		if got := reader.Want(0, clitest.Words("get x")); got != content {
			t.Errorf("another node returned %q after %q was published", got, content)
		}
	}
	for _, i := range []int{0, 2} {
		nodes.Nodes[i].Stop()
	}
	reader.Want(0, clitest.Words("get x"), strings.Repeat("x", 20))
	var reads sync.WaitGroup // each read waits for the timeout of its confirmation
	defer reads.Wait()
	for _, command := range []string{"get x", "ls", "history x"} {
		reads.Go(func() {
			code, _, warnings := reader.Run(clitest.Words(command)...)
			if code != 0 || strings.Count(warnings, "warning:") != 1 || !strings.Contains(warnings, "the cluster cannot confirm that this is the latest state") {
				t.Errorf("%s without a quorum: exit %d, want 0 and one warning about the latest state:\n%s", command, code, warnings)
			}
		})
	}
}
