package transfer

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"

	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/server/base/bounded"
)

// localFile is a file in the folder of an export, as it was before the export.
type localFile struct {
	root *os.Root
	name string
	// target is the file that name leads to, relative to the folder. It differs from name for a link, and is an absolute path
	// if the link leaves the folder.
	target string
	info   fs.FileInfo // of the target; nil if there is none
}

// findLocal returns the file with a name in a folder, which may not exist yet.
func findLocal(root *os.Root, name string) (*localFile, error) {
	f := &localFile{root: root, name: name, target: name}
	info, err := root.Lstat(name)
	if errors.Is(err, fs.ErrNotExist) {
		return f, nil
	}
	if err == nil && info.Mode()&fs.ModeSymlink != 0 {
		if info, err = f.followLink(); err != nil {
			return nil, fmt.Errorf("cannot follow the link %s: %w", name, command.Cause(err))
		}
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, command.Cause(err))
	}
	if !info.Mode().IsRegular() {
		return nil, fmt.Errorf("%s is not a regular file", name)
	}
	f.info = info
	return f, nil
}

// followLink sets f.target, and describes the file that it names.
func (f *localFile) followLink() (fs.FileInfo, error) {
	folder, err := filepath.Abs(f.root.Name())
	if err == nil {
		folder, err = filepath.EvalSymlinks(folder)
	}
	if err == nil {
		f.target, err = filepath.EvalSymlinks(filepath.Join(folder, f.name))
	}
	if err != nil {
		return nil, err
	}
	info, err := os.Stat(f.target)
	if inside, relErr := filepath.Rel(folder, f.target); relErr == nil && filepath.IsLocal(inside) {
		f.target = filepath.ToSlash(inside)
	}
	return info, err
}

func (f *localFile) exists() bool { return f.info != nil }

// isOutside reports whether the file is a link that leaves the folder. An export never writes there.
func (f *localFile) isOutside() bool { return filepath.IsAbs(f.target) }

func (f *localFile) outsideError() error {
	return fmt.Errorf("%s is a link to %s, which is outside the folder and has another content; update that file, or remove the link", f.name, f.target)
}

// read returns the content, nil if the file doesn't exist.
func (f *localFile) read() ([]byte, error) {
	if !f.exists() {
		return nil, nil
	}
	content, err := bounded.ReadFile(filepath.Join(f.root.Name(), f.name))
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", f.name, command.Cause(err))
	}
	return content, nil
}

// hasChanged reports whether the file was created or modified since findLocal.
func (f *localFile) hasChanged() bool {
	now, err := f.root.Lstat(f.target)
	return err == nil && (!f.exists() || now.Size() != f.info.Size() || !now.ModTime().Equal(f.info.ModTime()))
}

// write replaces the file atomically and keeps its mode, or creates it and its missing folders for their owner only. It fails if
// the file has changed since findLocal, for example while the command asked.
func (f *localFile) write(content []byte) error {
	if f.hasChanged() {
		if now, err := f.root.ReadFile(f.target); err == nil && bytes.Equal(now, content) { // written through another link
			return nil
		}
		return fmt.Errorf("%s was changed during the export; run the command again", f.name)
	}
	dir := path.Dir(f.target)
	if err := f.root.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	mode := fs.FileMode(0o600)
	if f.exists() {
		mode = f.info.Mode().Perm()
	}
	temp := path.Join(dir, ".nacre-export.tmp")
	_ = f.root.Remove(temp) // an interrupted export may have left it, with another mode
	err := f.root.WriteFile(temp, content, mode)
	if err == nil && f.exists() {
		err = f.root.Chmod(temp, mode) // the umask applies only to new files
	}
	if err == nil {
		err = f.root.Rename(temp, f.target)
	}
	if err != nil {
		_ = f.root.Remove(temp)
	}
	return err
}
