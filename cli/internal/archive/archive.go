// Package archive downloads, verifies and imports archives with all data of a server.
package archive

import (
	"errors"
	"fmt"
	"io"
	"net/url"
	"os"
	"path/filepath"

	"github.com/nacre-server/nacre/cli/internal/client"
	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/platform"
	"github.com/nacre-server/nacre/server/ops/backup"
)

// Save exports all data of a server to a temporary file and verifies it. Then it calls move, which must move the file
// from its temporary path to out, or refuse it. It returns a summary of the data and the file size in bytes. If out means standard
// output, the data is verified on its way there and never touches the disk.
func Save(env *command.Env, server *client.Client, out string, move func(from, to string, _ *Summary) error) (*Summary, int64, error) {
	if command.IsStdout(out) {
		return stream(env, server, env.Stdout)
	}
	f, err := CreateTemp(filepath.Dir(filepath.Clean(out)))
	if err != nil {
		return nil, 0, err
	}
	defer os.Remove(f.Name())
	defer f.Close()
	body, err := open(env, server)
	if err != nil {
		return nil, 0, err
	}
	defer body.Close()
	if _, err := io.Copy(f, body); err != nil {
		return nil, 0, fmt.Errorf("export from %s interrupted: %w", server.URL, err)
	}
	summary, err := Read(f, nil)
	if err != nil {
		return nil, 0, fmt.Errorf("incomplete export from %s: %s", server.URL, fault.TextOf(err))
	}
	giveToService(env, server, f)
	size, err := f.Seek(0, io.SeekEnd)
	if err := errors.Join(err, f.Sync(), f.Close()); err != nil {
		return nil, 0, fmt.Errorf("write export: %w", err)
	}
	if err := move(f.Name(), out, summary); err != nil {
		return nil, 0, fmt.Errorf("write export: %w", err)
	}
	if err := platform.SyncDir(filepath.Dir(filepath.Clean(out))); err != nil {
		return nil, 0, fmt.Errorf("sync export folder: %w", err)
	}
	return summary, size, nil
}

// CreateTemp creates a temporary file that only its owner can read, because exports contain secrets.
func CreateTemp(dir string) (*os.File, error) {
	f, err := os.CreateTemp(dir, ".nacre-export-*")
	if err != nil {
		return nil, fmt.Errorf("write export: %w; choose a path in a writable folder", err)
	}
	return f, nil
}

// open requests all data of a server. The caller must close the result.
func open(env *command.Env, server *client.Client) (io.ReadCloser, error) {
	// The server prepares the whole archive before it responds, which can take longer than any timeout.
	server.Transport.ResponseHeaderTimeout = 0
	if server.AllowStale {
		return server.Open(env.Context(), "/archive", url.Values{"stale": {"true"}})
	}
	body, err := server.Open(env.Context(), "/archive", nil)
	if client.HasKind(err, fault.Unavailable) {
		return nil, fmt.Errorf("%w\nTo save what this node still serves, run `%s`.", err, server.Command("backup", "--stale"))
	}
	return body, err
}

// Scan calls f for each row of a server's data. Only the contents of configurations may be encrypted.
func Scan(env *command.Env, server *client.Client, f func(backup.Line, journal.Change) error) error {
	server.Transport.ResponseHeaderTimeout = 0
	body, err := server.Open(env.Context(), "/archive", url.Values{"clearRows": {"true"}})
	if err != nil {
		return err
	}
	defer body.Close()
	_, err = readRows(body, f)
	return err
}

// stream copies all data of a server to w while it verifies it. It returns a summary and the size in bytes.
func stream(env *command.Env, server *client.Client, w io.Writer) (*Summary, int64, error) {
	body, err := open(env, server)
	if err != nil {
		return nil, 0, err
	}
	defer body.Close()
	in := &copier{from: io.TeeReader(body, w)}
	summary, err := readRows(in, nil)
	if err == nil {
		_, err = io.Copy(io.Discard, in) // what follows the last row
	}
	switch {
	case in.err != nil:
		return nil, 0, fmt.Errorf("export from %s interrupted: %w", server.URL, in.err)
	case err != nil:
		return nil, 0, fmt.Errorf("incomplete export from %s: %s", server.URL, fault.TextOf(err))
	}
	return summary, in.size, nil
}

// copier counts the bytes that are read and keeps the error, which the reader of archives would report as damage.
type copier struct {
	from io.Reader
	size int64
	err  error
}

// Read implements io.Reader.
func (c *copier) Read(b []byte) (int, error) {
	n, err := c.from.Read(b)
	if c.size += int64(n); err != nil && err != io.EOF {
		c.err = err
	}
	return n, err
}

// StaleWarning describes an archive with backup.Header.Stale.
const StaleWarning = "this backup was taken from one node during an outage, and may be out of date"

// Summary summarizes an archive.
type Summary struct {
	Header   backup.Header
	Revision uint64
	// Counts are calculated from times in whole seconds, because some storage types store only seconds.
	Counts backup.Counts
}

// Read reads an archive from start to end and calls f, unless it is nil, for each row.
func Read(in io.ReadSeeker, f func(backup.Line, journal.Change) error) (*Summary, error) {
	if _, err := in.Seek(0, io.SeekStart); err != nil {
		return nil, err
	}
	return readRows(in, f)
}

func readRows(in io.Reader, f func(backup.Line, journal.Change) error) (*Summary, error) {
	r, err := backup.NewReader(in)
	if err != nil {
		return nil, err
	}
	all := &Summary{Header: r.Header, Counts: backup.Counts{}}
	for {
		line, c, err := r.Next()
		if errors.Is(err, io.EOF) {
			all.Revision = r.Revision
			return all, nil
		}
		if err != nil {
			return nil, err
		}
		all.Counts.Add(line.Kind, backup.DigestOf(c, backup.Seconds))
		if f != nil {
			if err := f(line, c); err != nil {
				return nil, err
			}
		}
	}
}

// Open opens and verifies an archive that the user specified; - is standard input. The file stays open until the
// command ends.
func Open(env *command.Env, path string) (*os.File, *Summary, error) {
	local, err := env.InputFile(path)
	if err != nil {
		return nil, nil, err
	}
	f, err := os.Open(local)
	if err != nil {
		return nil, nil, command.Usage("%v", err)
	}
	env.OnClose(func() { _ = f.Close() })
	if local != path {
		_ = os.RemoveAll(filepath.Dir(local)) // now, so that no secrets are left behind if the command is killed
		path = filepath.Base(local)
	}
	if info, err := f.Stat(); err != nil || info.IsDir() {
		return nil, nil, command.Usage("%s is a folder, not an archive written by --everything", path)
	}
	all, err := Read(f, nil)
	if err != nil {
		return nil, nil, fmt.Errorf("%s: %s", path, fault.TextOf(err))
	}
	if all.Header.Stale {
		fmt.Fprintf(env.Stderr, "nacre: warning: %s\n", StaleWarning)
	}
	return f, all, nil
}
