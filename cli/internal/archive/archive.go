// Package archive downloads, verifies and imports archives with all data of a server.
package archive

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/nacre-server/nacre/cli/internal/client"
	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/server/base/atomicfile"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/ops/backup"
)

// Save exports all data of a server to a temporary file and verifies it. Then it calls move, which must move the file
// from its temporary path to out. It returns a summary of the data and the file size in bytes.
func Save(env *command.Env, server *client.Client, out string, move func(from, to string) error) (*Summary, int64, error) {
	f, err := CreateTemp(filepath.Dir(filepath.Clean(out)))
	if err != nil {
		return nil, 0, err
	}
	defer os.Remove(f.Name())
	defer f.Close()
	summary, err := Download(env, server, f)
	if err != nil {
		return nil, 0, err
	}
	size, err := f.Seek(0, io.SeekEnd)
	if err := errors.Join(err, f.Sync(), f.Close()); err != nil {
		return nil, 0, fmt.Errorf("write export: %w", err)
	}
	if err := move(f.Name(), out); err != nil {
		return nil, 0, fmt.Errorf("write export: %w", err)
	}
	if err := atomicfile.SyncDir(filepath.Dir(filepath.Clean(out))); err != nil {
		return nil, 0, fmt.Errorf("sync export folder: %w", err)
	}
	return summary, size, nil
}

// CreateTemp creates a temporary file that only its owner can read, because exports contain secrets.
func CreateTemp(dir string) (*os.File, error) {
	f, err := os.CreateTemp(dir, ".nacre-export-*")
	if err != nil {
		return nil, fmt.Errorf("write export: %w", err)
	}
	return f, nil
}

// Download writes all data of a server to a file and verifies it.
func Download(env *command.Env, server *client.Client, f *os.File) (*Summary, error) {
	// The server prepares the whole archive before it responds, which can take longer than any timeout.
	server.Transport.ResponseHeaderTimeout = 0
	if err := server.Download(env.Context(), "/archive", nil, f); err != nil {
		return nil, err
	}
	summary, err := Read(f, nil)
	if err != nil {
		return nil, fmt.Errorf("incomplete export from %s: %s", server.URL, fault.TextOf(err))
	}
	return summary, nil
}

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

// Verify verifies an archive that the user specified.
func Verify(f *os.File) (*Summary, error) {
	if info, err := f.Stat(); err != nil || info.IsDir() {
		return nil, command.Usage("%s is a folder, not an archive written by --everything", f.Name())
	}
	all, err := Read(f, nil)
	if err != nil {
		return nil, fmt.Errorf("%s: %s", f.Name(), fault.TextOf(err))
	}
	return all, nil
}
