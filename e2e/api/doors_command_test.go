package api

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/creack/pty"

	"github.com/nacre-server/nacre/cli"
	"github.com/nacre-server/nacre/internal/testutil/await"
)

// The places of a command's inputs.
const asOption, asSwitch = "option", "switch"

var (
	listedCommand = regexp.MustCompile(`(?m)^  ([a-z][a-z-]*(?: [a-z-]+)*)  `)
	listedFlag    = regexp.MustCompile(`(?m)^(?:  (-\w), |      )--([a-z0-9-]+)(=?)`)
)

func helpOf(command string) string {
	var out strings.Builder
	cli.Main(context.Background(), append(strings.Fields(command), "--help-all"), cli.Env{Stdout: &out, Stderr: &out})
	return out.String()
}

// commandNames returns the names of all commands, such as "request approve".
var commandNames = sync.OnceValue(func() (names []string) {
	for _, m := range listedCommand.FindAllStringSubmatch(helpOf(""), -1) {
		names = append(names, m[1])
	}
	return names
})

// words splits a command line at blanks.
func words(line string, more ...string) []string { return append(strings.Fields(line), more...) }

// commandDoor is a command of nacre.
type commandDoor struct {
	*door
	atTerminal bool
}

func (d commandDoor) name() string {
	for _, name := range commandNames() {
		if strings.HasPrefix(strings.Join(d.command, " ")+" ", name+" ") {
			return name
		}
	}
	return d.command[0]
}

func (d commandDoor) String() string { return "nacre " + d.name() }

func (d commandDoor) names() []string { return []string{d.String()} }

func (d commandDoor) further(*world) (list []input) {
	for _, m := range listedFlag.FindAllStringSubmatch(helpOf(d.name()), -1) {
		short, name, hasValue := m[1], m[2], m[3] != ""
		isGiven := slices.ContainsFunc(d.command, func(arg string) bool {
			flag, _, _ := strings.Cut(arg, "=")
			return flag == "--"+name || flag == short && short != ""
		})
		switch {
		case isGiven, slices.Contains([]string{"help", "help-all", "version", "server", "user", "ca-cert"}, name):
		case hasValue:
			list = append(list, input{name: name, place: asOption})
		default:
			list = append(list, input{name: name, place: asSwitch, hasDefault: true})
		}
	}
	return list
}

func (d commandDoor) open(w *world, extra ...input) func() reply {
	env := d.prepare(w)
	var args []string
	for _, arg := range d.command {
		args = append(args, w.expand(arg))
	}
	for _, in := range extra {
		args = append(args, "--"+in.name)
		if in.place == asOption {
			args = append(args, w.expand(in.value))
		}
	}
	if d.atTerminal {
		return askAtTerminal(w, slices.DeleteFunc(args, func(arg string) bool { return arg == "--yes" }), env)
	}
	return func() reply {
		var out bytes.Buffer
		shared := &lockedWriter{to: &out}
		env.Stdin, env.Stdout, env.Stderr = strings.NewReader(w.expand(d.stdin)), shared, shared
		code := cli.Main(w.t.Context(), args, env)
		return reply{failed: code != cli.ExitOK, text: fmt.Sprintf("exit %d %.600s", code, &out)}
	}
}

// prepare writes the door's files, and returns the environment of its user.
func (d commandDoor) prepare(w *world) cli.Env {
	if w.vars["dir"] == "" {
		w.set("dir", w.t.TempDir())
	}
	dir := w.vars["dir"]
	for name, content := range d.files {
		file := filepath.Join(dir, w.expand(name))
		if err := os.MkdirAll(filepath.Dir(file), 0o700); err != nil {
			w.t.Fatal(err)
		}
		if err := os.WriteFile(file, []byte(w.expand(content)), 0o700); err != nil { // one may be an editor
			w.t.Fatal(err)
		}
	}
	var environ []string
	for _, pair := range d.environ {
		environ = append(environ, w.expand(pair))
	}
	token := w.token(w.expand(cmp.Or(d.as, operator)))
	environ = append(environ, "NACRE_SERVER="+w.URL, "NACRE_TOKEN="+token, "HOME="+filepath.Join(dir, ".home"))
	return cli.Env{Environ: environ, HintTimeout: await.Limit}
}

// lockedWriter lets a command print its progress from another goroutine.
type lockedWriter struct {
	mu sync.Mutex
	to io.Writer
}

func (l *lockedWriter) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.to.Write(p)
}

// askAtTerminal runs a command until it asks. The function that it returns answers yes, and answers no to a second question.
func askAtTerminal(w *world, args []string, env cli.Env) func() reply {
	keys, tty, err := pty.Open()
	if err != nil {
		w.t.Fatalf("open a terminal: %v", err)
	}
	w.t.Cleanup(func() { keys.Close() })
	env.Stdin, env.Stdout, env.Stderr = tty, tty, tty
	exit := make(chan int, 1)
	go func() {
		exit <- cli.Main(w.t.Context(), args, env)
		tty.Close()
	}()
	var shown []byte
	// awaitQuestion returns false if the command ends instead.
	awaitQuestion := func() bool {
		from := len(shown)
		for buf := make([]byte, 4096); !bytes.Contains(shown[from:], []byte("[y/N]")); {
			n, err := keys.Read(buf)
			shown = append(shown, buf[:n]...)
			if err != nil {
				return false
			}
		}
		return true
	}
	if !awaitQuestion() {
		w.t.Fatalf("nacre %s: want a question, got %s", strings.Join(args, " "), shown)
	}
	return func() reply {
		fmt.Fprintln(keys, "y")
		for awaitQuestion() {
			fmt.Fprintln(keys, "n")
		}
		code := await.Receive(w.t, "the command to end", exit)
		return reply{failed: code != cli.ExitOK, text: fmt.Sprintf("exit %d %s", code, shown)}
	}
}
