package command

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/nacre-server/nacre/cli/internal/output"
	"github.com/nacre-server/nacre/server/base/platform"
)

// IsStdout reports whether the name of an output file means standard output.
func IsStdout(path string) bool { return path == "-" || path == "/dev/stdout" }

// PrepareArchiveOutput returns an error if standard output is a terminal, which an archive would garble. A new file is
// restricted to its owner.
func (e *Env) PrepareArchiveOutput() error {
	if output.IsTerminal(e.Stdout) {
		return Usage("standard output is a terminal; redirect it to a file or a pipe, or name a file instead of -")
	}
	e.protectStdout()
	return nil
}

// TempDir returns a writable folder for temporary files. Containers may have none but that of their data folder.
func (e *Env) TempDir() string {
	dirs := []string{os.TempDir(), "."}
	if data := e.Getenv("NACRE_DATA_DIR"); data != "" {
		dirs = []string{os.TempDir(), filepath.Join(data, "tmp"), "."} // a server without a temporary folder creates it
	}
	for _, dir := range dirs {
		if probe, err := os.MkdirTemp(dir, ".nacre-"); err == nil && os.Remove(probe) == nil {
			return dir
		}
	}
	return os.TempDir()
}

// InputFile returns the path of a file that can be read more than once. Standard input, which is named -, and pipes are
// copied to a private temporary file, which Close removes. Any other path is returned unchanged.
func (e *Env) InputFile(path string) (string, error) {
	name, open := "standard input", func() (io.ReadCloser, error) { return io.NopCloser(e.Stdin), nil }
	if path != "-" {
		if info, err := os.Stat(path); err != nil || info.Mode()&fs.ModeNamedPipe == 0 {
			return path, nil // the caller reports a missing file
		}
		name, open = filepath.Base(path), func() (io.ReadCloser, error) { return os.Open(path) }
	} else if e.Stdin == nil || output.IsTerminal(e.Stdin) {
		return "", Usage("- means standard input: redirect it from a file or a pipe")
	}
	dir, err := os.MkdirTemp(e.TempDir(), ".nacre-")
	if err != nil {
		return "", fmt.Errorf("copy %s: %w; set %s to a writable folder", name, err, platform.TempVariable)
	}
	e.OnClose(func() { _ = os.RemoveAll(dir) })
	f, err := os.Create(filepath.Join(dir, name))
	if err != nil {
		return "", fmt.Errorf("copy %s: %w", name, err)
	}
	copied := make(chan error, 1)
	go func() { // after an interrupt, it stays blocked until the process exits
		in, err := open()
		if err == nil {
			defer in.Close()
			err = copyInput(f, in)
		}
		copied <- err
	}()
	select {
	case err = <-copied:
	case <-e.ctx.Done():
		err = errors.New("interrupted")
	}
	if err = errors.Join(err, f.Close()); err != nil {
		return "", fmt.Errorf("copy %s: %w", name, err)
	}
	return f.Name(), nil
}

// maxCopied limits the temporary file of an input, which may be endless.
const maxCopied = 4 << 30

func copyInput(to io.Writer, from io.Reader) error {
	n, err := io.Copy(to, io.LimitReader(from, maxCopied+1))
	if n > maxCopied {
		return fmt.Errorf("it is larger than %d GiB; save it as a file, and name that", maxCopied>>30)
	}
	return err
}

// ResolveSettingsFile makes --config - mean standard input. flags has the values of the flags by name.
func ResolveSettingsFile(flags map[string]string) {
	if flags["config"] == "-" {
		flags["config"] = "/dev/stdin"
	}
}
