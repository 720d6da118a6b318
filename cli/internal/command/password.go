package command

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"golang.org/x/term"

	"github.com/nacre-server/nacre/cli/internal/output"
	"github.com/nacre-server/nacre/server/base/charset"
	"github.com/nacre-server/nacre/server/base/platform"
)

// ErrNoPassword means that the user answered the prompt with an empty line.
var ErrNoPassword = errors.New("no password entered")

// ReadPassword prompts for a password without echoing it. Without a terminal, it reads the first line of standard
// input. If `confirm` is set, the user must type the password twice.
func (e *Env) ReadPassword(prompt string, confirm bool) (string, error) {
	if !output.IsTerminal(e.Stdin) {
		return passwordLine(e.Stdin)
	}
	password, err := e.typedPassword(prompt)
	switch {
	case err != nil:
		return "", err
	case password == "":
		return "", ErrNoPassword
	case !confirm:
		return password, nil
	}
	again, err := e.typedPassword("Repeat the password")
	if err == nil && again != password {
		err = errors.New("the passwords do not match")
	}
	return password, err
}

// passwordLine returns the first line of in without its line ending.
func passwordLine(in io.Reader) (string, error) {
	if in == nil {
		return "", Usage("no password: type it in a terminal, or pass it on standard input")
	}
	line, err := bufio.NewReader(charset.Default.Reader(io.LimitReader(in, 64<<10))).ReadString('\n')
	if err != nil && err != io.EOF {
		return "", fmt.Errorf("read password from standard input: %w", err)
	}
	line = strings.TrimRight(line, "\r\n")
	if line == "" {
		return "", Usage("no password: type it in a terminal, or pass it on standard input")
	}
	return line, nil
}

// typedPassword prompts for a password on the terminal. If the command is interrupted, it restores the terminal so
// that echo doesn't stay off.
func (e *Env) typedPassword(prompt string) (string, error) {
	fd := int(e.Stdin.(*os.File).Fd())
	before, err := term.GetState(fd)
	if err != nil {
		return "", fmt.Errorf("read password: %w", err)
	}
	// Echo is turned off before the prompt is printed. term.ReadPassword would turn it off too late for a program that
	// types the password as soon as it sees the prompt.
	if err := platform.DisableEcho(fd); err != nil {
		return "", fmt.Errorf("read password: %w", err)
	}
	e.ask(e.withServer(prompt + ": "))
	defer e.ask("\n")
	type result struct {
		text []byte
		err  error
	}
	read := make(chan result, 1)
	go func() { // after an interrupt, it stays blocked until the process exits
		text, err := term.ReadPassword(fd)
		read <- result{text, err}
	}()
	select {
	case r := <-read:
		if r.err == io.EOF {
			r.err = ErrNoPassword
		}
		return string(r.text), errors.Join(r.err, term.Restore(fd, before))
	case <-e.ctx.Done():
		return "", errors.Join(errors.New("interrupted"), term.Restore(fd, before))
	}
}
