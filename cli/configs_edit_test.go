package cli_test

import (
	"bytes"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"github.com/creack/pty"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/cli"
	"github.com/nacre-server/nacre/cli/internal/clitest"
)

// editor returns environment variables that make a shell script the user's editor. The script gets the file as $1.
func editor(t *testing.T, script string) []string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "editor with a space")
	// A process that is forked meanwhile would keep the file open for writing, and then it can't be executed.
	syscall.ForkLock.RLock()
	defer syscall.ForkLock.RUnlock()
	if err := os.WriteFile(path, []byte("#!/bin/sh\n"+script+"\n"), 0o700); err != nil {
		t.Fatal(err)
	}
	return []string{"PATH=" + os.Getenv("PATH"), "TERM=xterm", "EDITOR='" + path + "'"}
}

//nacre:test programs
func TestEditShowsDiffAndPublishes(t *testing.T) {
	t.Parallel()
	s := clitest.NewShell(t, servertest.Start(t).URL)
	s.Want(0, []string{"put", "app.yaml", "--content", "port: 80\nhost: a"})
	s.Environ = append(s.Environ, editor(t, `sed -i s/80/81/ "$1"; echo >>"$1"; case $1 in *app.yaml) ;; *) exit 1; esac`)...)
	x := s.InTerminal("edit", "app.yaml")
	x.Await("\x1b[31m-port: 80\x1b[m", "")
	x.Await("\x1b[32m+port: 81\x1b[m", "")
	x.Await("Publish public/DEFAULT_GROUP/app.yaml?", "y")
	x.Await("Updated public/DEFAULT_GROUP/app.yaml, revision 2: changed port", "")
	x.Exit(0)
	if got := s.Want(0, clitest.Words("get app.yaml")); got != "port: 81\nhost: a" {
		t.Errorf("published %q", got)
	}
	s.Want(0, clitest.Words("edit app.yaml"), "Nothing was changed.")
	s.Want(0, []string{"put", "faulty.app.yaml", "--no-validate", "--content", "port: 80\nname: @name@\n"})
	s.Want(0, clitest.Words("edit faulty.app.yaml"), "Updated", "warning", "line 2")
}

//nacre:test programs
func TestEditKeepsTextOnFailure(t *testing.T) {
	s := clitest.NewShell(t, servertest.Start(t).URL)
	t.Setenv("TMPDIR", t.TempDir())
	s.Want(0, []string{"put", "app.yaml", "--content", "a: 1\nb: 1\nc: 1\nd: 1\n"})
	plain := s.Environ
	kept := func(x string) string {
		t.Helper()
		path := regexp.MustCompile(`Your text is in (\S+)\. `).FindStringSubmatch(x)
		if path == nil {
			t.Fatalf("no file is named:\n%s", x)
		}
		b, err := os.ReadFile(path[1])
		if err != nil {
			t.Fatal(err)
		}
		return string(b)
	}

	s.Environ = append(plain, editor(t, `echo "a: [" >"$1"`)...)
	_, _, out := s.Run("edit", "app.yaml")
	if text := kept(out); text != "a: [\n" || !strings.Contains(out, "not valid yaml") {
		t.Errorf("kept %q\n%s", text, out)
	}
	x := s.InTerminal("edit", "app.yaml")
	x.Await("not valid yaml", "")
	x.Await("Edit again?", "y")
	x.Await("Edit again?", "n")
	x.Await("Your text is in ", "")
	x.Exit(1)

	s.Want(0, []string{"put", "faulty.yaml", "--no-validate", "--content", "a: 1\nb: @b@\n"})
	s.Environ = append(plain, editor(t, `sed -i s/1/@a@/ "$1"`)...)
	s.Want(1, clitest.Words("edit faulty.yaml"), "not valid yaml", "line 1")

	s.Environ = append(plain, editor(t, `echo "e: 1" >>"$1"; exit 1`)...)
	s.Want(1, clitest.Words("edit app.yaml"), "nothing was published", "Your text is in ")
	s.Environ = append(plain, "PATH="+os.Getenv("PATH"), "EDITOR=no-such-editor")
	s.Want(1, clitest.Words("edit app.yaml"), `editor "no-such-editor" not found; set EDITOR`)
}

// closedOutput simulates a stdout whose reader has exited.
type closedOutput struct{}

func (closedOutput) Write([]byte) (int, error) { return 0, io.ErrClosedPipe }

//nacre:test programs
func TestEditRemovesTempFileAfterPublish(t *testing.T) {
	s, dir := clitest.NewShell(t, servertest.Start(t).URL), t.TempDir()
	t.Setenv("TMPDIR", dir)
	s.Environ = append(s.Environ, editor(t, `echo "a: 1" >"$1"`)...)
	var errOut bytes.Buffer
	code := cli.Main(t.Context(), clitest.Words("edit app.yaml"), cli.Env{Stdin: strings.NewReader(""), Stdout: closedOutput{}, Stderr: &errOut, Environ: s.Environ})
	if files, err := filepath.Glob(filepath.Join(dir, "nacre-*")); code != 1 || err != nil || len(files) > 0 || strings.Contains(errOut.String(), "To publish it") {
		t.Errorf("exit %d, files %q, %v\n%s", code, files, err, errOut.String())
	}
	s.Want(0, clitest.Words("get app.yaml"), "a: 1")
}

// TestEditLeavesInterruptsToEditor runs nacre in a separate process, because Ctrl+C in a terminal interrupts both nacre
// and the editor.
//
//nacre:test programs
func TestEditLeavesInterruptsToEditor(t *testing.T) {
	t.Parallel()
	s := clitest.NewShell(t, servertest.Start(t).URL)
	s.Want(0, []string{"put", "app.yaml", "--content", "port: 80\n"})
	cmd := exec.Command(clitest.Executable(t), "edit", "app.yaml")
	cmd.Env = append(append(os.Environ(), s.Environ...), clitest.AsNacre+"=1")
	cmd.Env = append(cmd.Env, editor(t, `trap "interrupted=1" INT; echo opened; while [ -z "$interrupted" ]; do sleep 0.01; done
		echo "New port?"; read port; sed -i "s/80/$port/" "$1"`)...)
	keys, err := pty.Start(cmd)
	if err != nil {
		t.Skipf("start a command in a terminal: %v", err)
	}
	defer keys.Close()
	x := s.Attach(keys)
	go func() { _ = cmd.Wait(); x.Done <- cmd.ProcessState.ExitCode() }()
	x.Await("opened", "")
	if _, err := keys.WriteString("\x03"); err != nil {
		t.Fatal(err)
	}
	x.Await("New port?", "81")
	x.Await("Publish public/DEFAULT_GROUP/app.yaml?", "y")
	x.Await("Updated", "")
	x.Exit(0)
}

//nacre:test programs
func TestEditMergesConcurrentChanges(t *testing.T) {
	t.Parallel()
	s := clitest.NewShell(t, servertest.Start(t).URL)
	s.Want(0, []string{"put", "app.yaml", "--content", "a: 1\nb: 1\nc: 1\nd: 1\n"})
	plain := s.Environ
	gate := filepath.Join(t.TempDir(), "gate")
	wait := `while [ ! -e "` + gate + `" ]; do sleep 0.01; done; rm "` + gate + `"`
	publish := func(content string) {
		t.Helper()
		other := &clitest.Shell{T: t, Environ: plain}
		other.Want(0, []string{"put", "app.yaml", "--content", content})
		if err := os.WriteFile(gate, nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}

	s.Environ = append(plain, editor(t, `echo opened; sed -i "s/d: 1/d: 2/" "$1"; `+wait)...)
	x := s.InTerminal("edit", "app.yaml", "--yes")
	x.Await("opened", "")
	publish("a: 2\nb: 1\nc: 2\nd: 1\n") // the next line, which conflicts unless keys are merged
	x.Await("merged with the new version", "")
	x.Exit(0)
	if got := s.Want(0, clitest.Words("get app.yaml")); got != "a: 2\nb: 1\nc: 2\nd: 2\n" {
		t.Errorf("merged to %q", got)
	}

	// After a merge, "edit again" opens the merged text.
	s.Environ = append(plain, editor(t, `echo opened; if grep -q "b: theirs" "$1"; then sed -i "s/c: 1/c: 3/" "$1"; else sed -i "s/d: 2/d: 3/" "$1"; `+wait+`; fi`)...)
	x = s.InTerminal("edit", "app.yaml")
	x.Await("opened", "")
	publish("a: 2\nb: theirs\nc: 1\nd: 2\n")
	x.Await("[e]dit again: ", "y")
	x.Await("merged with the new version", "")
	x.Await("[e]dit again: ", "e")
	x.Await("opened", "")
	x.Await("[e]dit again: ", "y")
	x.Exit(0)
	if got := s.Want(0, clitest.Words("get app.yaml")); got != "a: 2\nb: theirs\nc: 3\nd: 3\n" {
		t.Errorf("edited to %q", got)
	}

	s.Environ = append(plain, editor(t, `echo opened; if grep -q "<<<" "$1"; then echo "a: both" >"$1"; else sed -i "s/a: 2/a: mine/" "$1"; `+wait+`; fi`)...)
	x = s.InTerminal("edit", "app.yaml", "--yes")
	x.Await("opened", "")
	publish("a: theirs\nb: theirs\nc: 3\nd: 3\n")
	x.Await("someone else changed the same lines", "")
	x.Await("Edit again?", "y")
	x.Exit(0)
	if got := s.Want(0, clitest.Words("get app.yaml")); got != "a: both\n" {
		t.Errorf("resolved to %q", got)
	}
}

func TestGetEscapesControlCharactersInATerminal(t *testing.T) {
	t.Parallel()
	s := clitest.NewShell(t, servertest.Start(t).URL)
	s.Want(0, []string{"put", "x", "--content", "\x1b[31mred\u202e"})
	x := s.InTerminal("get", "x")
	x.Await(`\x1b[31mred\u202e`+"\r\n", "")
	x.Exit(0)
}

//nacre:test programs
func TestEditKeepsSecretsWithTheirBlocks(t *testing.T) {
	t.Parallel()
	_, s := startWithCIUser(t, "vw")
	s.Want(0, []string{"put", "db.properties", "--content", "old.password=hunter1\nnew.password=hunter2\n"})
	s.Environ = append(s.Environ, editor(t, `sed -i -e /^old/d -e s/^new/old/ "$1"`)...)
	s.Want(0, clitest.Words("edit db.properties --yes --user ci"))
	if got, want := s.Want(0, clitest.Words("get db.properties")), "old.password=hunter2\n"; got != want {
		t.Errorf("published %q, want %q", got, want)
	}
}
