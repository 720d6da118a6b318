package mariadbtest

import (
	"bytes"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"sync"
)

// template is a newly initialized data folder of MariaDB. Copying it is much cheaper than initializing another one.
// It is kept in memory, because packages that don't call Main have no place to delete it.
var template struct {
	sync.Mutex
	files []file
}

// file is a file or folder below a data folder.
type file struct {
	path   string // relative
	folder bool
	size   int64
	head   []byte // the content without its trailing zeros
}

// initialize creates the server's data folder.
func (s *Server) initialize() error {
	if s.mysql { // its folder depends on the options
		return s.runInstaller(s.daemon, append([]string{"--initialize-insecure", logSize}, s.options...)...)
	}
	template.Lock()
	defer template.Unlock()
	if template.files != nil {
		return writeFolder(s.path("data"), template.files)
	}
	installer, err := find("mariadb-install-db", "mysql_install_db")
	if err != nil {
		return err
	}
	args := append([]string{"--auth-root-authentication-method=normal", "--skip-test-db", "--skip-name-resolve", logSize}, cheap...)
	if err := s.runInstaller(installer, args...); err != nil {
		return err
	}
	template.files, err = readFolder(s.path("data"))
	return err
}

func (s *Server) runInstaller(installer string, args ...string) error {
	// A starting server deletes all temporary tables in its tmpdir, including those of other servers.
	args = slices.Concat([]string{"--no-defaults", "--datadir=" + s.path("data"), "--tmpdir=" + s.dir}, args, runAs())
	if out, err := exec.Command(installer, args...).CombinedOutput(); err != nil {
		return fmt.Errorf("%s: %w\n%s", installer, err, out)
	}
	return nil
}

func readFolder(dir string) ([]file, error) {
	var files []file
	err := fs.WalkDir(os.DirFS(dir), ".", func(path string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		var content []byte
		if !entry.IsDir() {
			content, err = os.ReadFile(filepath.Join(dir, path))
		}
		files = append(files, file{path, entry.IsDir(), int64(len(content)), bytes.Clone(bytes.TrimRight(content, "\x00"))})
		return err
	})
	if err != nil {
		return nil, err
	}
	return files, nil
}

func writeFolder(dir string, files []file) error {
	for _, f := range files {
		var err error
		if path := filepath.Join(dir, f.path); f.folder {
			err = os.MkdirAll(path, 0o700)
		} else if err = os.WriteFile(path, f.head, 0o600); err == nil {
			err = os.Truncate(path, f.size)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
