package command

import (
	"os"
	"testing"

	"github.com/creack/pty"
	"golang.org/x/sys/unix"
)

// onPrompt is a writer that calls a function while a prompt is being printed.
type onPrompt func()

func (f onPrompt) Write(p []byte) (int, error) {
	if string(p) != "\n" {
		f()
	}
	return len(p), nil
}

func TestEchoIsOffFromPromptUntilPasswordIsRead(t *testing.T) {
	keys, tty, err := pty.Open()
	if err != nil {
		t.Fatal(err)
	}
	defer keys.Close()
	defer tty.Close()
	echoes := func() bool {
		state, err := unix.IoctlGetTermios(int(tty.Fd()), unix.TCGETS)
		if err != nil {
			t.Fatal(err)
		}
		return state.Lflag&unix.ECHO != 0
	}
	// The prompt goes to standard error if it can't be written to the terminal.
	readOnly, err := os.OpenFile(tty.Name(), os.O_RDONLY|unix.O_NOCTTY, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer readOnly.Close()
	env := &Env{ctx: t.Context(), Stdin: readOnly, Stderr: onPrompt(func() {
		if echoes() {
			t.Error("echo is on when the prompt appears")
		}
		if _, err := keys.WriteString("correct horse\n"); err != nil {
			t.Fatal(err)
		}
	})}
	if got, err := env.ReadPassword("Password", true); got != "correct horse" || err != nil {
		t.Errorf("got %q, %v", got, err)
	}
	if !echoes() {
		t.Error("echo stays off")
	}
}
