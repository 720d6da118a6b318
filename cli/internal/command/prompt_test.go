package command

import (
	"bytes"
	"strings"
	"testing"
)

func TestConfirmWithoutTerminalAccepts(t *testing.T) {
	e := &Env{Stdin: strings.NewReader("n\n"), Stderr: &bytes.Buffer{}}
	if !e.Confirm("Replace?") {
		t.Error("a pipe was asked")
	}
}
