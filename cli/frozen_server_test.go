package cli_test

import (
	"bytes"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/nacre-server/nacre/cli"
)

func TestCommandGivesUpOnAFrozenServer(t *testing.T) {
	t.Parallel()
	frozen, err := net.Listen("tcp", "127.0.0.1:0") // the kernel accepts connections, as it does for a stopped process
	if err != nil {
		t.Fatal(err)
	}
	defer frozen.Close()
	var out bytes.Buffer
	environ := []string{"NACRE_SERVER=http://" + frozen.Addr().String(), "HOME=" + t.TempDir()}
	env := cli.Env{Stdout: &out, Stderr: &out, Environ: environ, HintTimeout: 20 * time.Millisecond}
	const want = "doesn't answer even a health check"
	if code := cli.Main(t.Context(), []string{"ls"}, env); code != 1 || !strings.Contains(out.String(), want) {
		t.Errorf("exit code %d with %q, want 1 with %q", code, &out, want)
	}
}
