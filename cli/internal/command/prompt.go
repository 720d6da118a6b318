package command

import (
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/nacre-server/nacre/cli/internal/output"
)

// IsInteractive reports whether standard input is a terminal, so that the command can ask questions even if its output is
// redirected.
func (e *Env) IsInteractive() bool { return output.IsTerminal(e.Stdin) }

// NameServer makes all questions name the server, for a user who has several. A command that writes also names it at once,
// on standard error, so that standard output is the same for all users.
func (e *Env) NameServer(label string) {
	isFirst := e.server == ""
	e.server = output.Printable(label)
	if isFirst && e.Writes {
		fmt.Fprintf(e.Stderr, "Server: %s\n", e.server)
	}
}

// withServer puts the name of the server in front of a question, after its leading blank lines.
func (e *Env) withServer(question string) string {
	if e.server == "" {
		return question
	}
	text := strings.TrimLeft(question, "\n")
	return strings.TrimSuffix(question, text) + "On " + e.server + ": " + text
}

// pipeDelay is the time that a program such as tee gets to show the preview that a question is about.
const pipeDelay = 100 * time.Millisecond

// ask prints a question to standard error. If that is redirected, the question goes to the terminal of standard input
// instead, so that the command doesn't seem to hang, unless the terminal is open only for reading.
func (e *Env) ask(question string) {
	question = output.EscapeControl(question)
	terminal, ok := e.Stdin.(io.Writer)
	if ok && e.IsInteractive() && !output.IsTerminal(e.Stderr) {
		time.Sleep(pipeDelay)
		if _, err := fmt.Fprint(terminal, question); err == nil {
			return
		}
	}
	fmt.Fprint(e.Stderr, question)
}

// Confirm prints a yes/no question and reports whether the user confirmed it. It returns true without a terminal,
// because the command's flags then count as confirmation.
func (e *Env) Confirm(question string) bool {
	if !e.IsInteractive() {
		return true
	}
	resp, err := e.Prompt("\n" + question + " [y/N] ")
	return err == nil && (strings.EqualFold(resp, "y") || strings.EqualFold(resp, "yes"))
}

// Prompt prints a question and returns the line that the user types, without surrounding blanks.
func (e *Env) Prompt(question string) (string, error) {
	e.ask(e.withServer(question))
	type result struct {
		line string
		err  error
	}
	read := make(chan result, 1)
	go func() { // after an interrupt, it stays blocked until the process exits
		line, err := readLine(e.Stdin)
		read <- result{strings.TrimSpace(line), err}
	}()
	select {
	case r := <-read:
		return r.line, r.err
	case <-e.ctx.Done():
		fmt.Fprintln(e.Stderr)
		return "", errors.New("interrupted")
	}
}

// readLine reads one line and leaves the following ones to the next reader.
func readLine(in io.Reader) (string, error) {
	var line []byte
	for b := make([]byte, 1); ; {
		n, err := in.Read(b)
		switch {
		case n > 0 && b[0] == '\n':
			return string(line), nil
		case n > 0:
			line = append(line, b[0])
		case err != nil:
			return string(line), err
		}
	}
}
