package command

import (
	"io"
	"strings"
	"testing"

	"github.com/creack/pty"
)

func TestPersonIsAskedDespiteRedirectedOutput(t *testing.T) {
	keys, tty, err := pty.Open()
	if err != nil {
		t.Fatal(err)
	}
	defer keys.Close()
	if _, err := keys.WriteString("n\ny\n"); err != nil {
		t.Fatal(err)
	}
	var log strings.Builder
	env := &Env{ctx: t.Context(), Stdin: tty, Stdout: io.Discard, Stderr: &log}
	if env.Confirm("Delete?") || !env.Confirm("Replace?") {
		t.Error("the answers were ignored")
	}
	if log.Len() > 0 {
		t.Errorf("tee would repeat %q", log.String())
	}
	tty.Close()
	if screen, _ := io.ReadAll(keys); !strings.Contains(string(screen), "Delete? [y/N]") {
		t.Errorf("the terminal shows %q", screen)
	}
}
