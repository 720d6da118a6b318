package cli_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/cli/internal/clitest"
)

func TestCommandAliases(t *testing.T) {
	t.Parallel()
	s := clitest.NewShell(t, servertest.Start(t).URL)
	file := filepath.Join(t.TempDir(), "f")
	if err := os.WriteFile(file, []byte("x: 1\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	s.Want(0, []string{"config-set", "a.yaml", "orders", "-f", file}, "Created public/orders/a.yaml")
	s.Want(0, clitest.Words("config-get a.yaml orders"), "x: 1")
	s.Want(0, clitest.Words("config-list -q"), "public/orders/a.yaml")
	s.Want(0, clitest.Words("kv get orders/a.yaml"), "x: 1")
	s.Want(0, clitest.Words("kv delete orders/a.yaml"), "Deleted")
	s.Want(0, clitest.Words("config list"))
	s.Want(0, []string{"kv", "put", "orders/b.yaml", "@" + file}, "Created")
	s.Want(2, clitest.Words("serve --port 8848"), "use --http-addr")
	s.Want(2, clitest.Words("kv get -recurse orders/"), "`nacre ls GROUP/")
	s.Want(2, clitest.Words("config-get a.yaml orders --host example"), "--server http://HOST:PORT")
}
