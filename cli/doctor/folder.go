package doctor

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/nacre-server/nacre/cli/internal/output"
	"github.com/nacre-server/nacre/server/base/platform"
)

// folder checks a data folder without opening its databases.
func (e *checker) folder(dir string) {
	const check = "data folder"
	if info, err := os.Stat(dir); err != nil || !info.IsDir() {
		e.add(stateError, check, "cannot read folder %s: %v", dir, err)
		return
	}
	names := make(map[string]bool)
	for _, name := range []string{"node", "database", "raft.db", "nacre.db"} {
		info, err := os.Stat(filepath.Join(dir, name))
		switch names[name] = err == nil && info.Size() > 0; {
		case errors.Is(err, fs.ErrPermission):
			e.add(stateError, check, "%v: run this command as the user of the server", err)
			return
		case err != nil && !errors.Is(err, fs.ErrNotExist):
			e.add(stateError, check, "%v", err)
			return
		}
	}
	if !names["node"] {
		e.add(stateError, check, "%s is not a data folder of Nacre, or its files are missing", dir)
		return
	}
	var missing []string
	for _, name := range []string{"raft.db", "nacre.db"} {
		if !names[name] && !names["database"] { // with MySQL storage these files don't exist
			missing = append(missing, name)
		}
	}
	if len(missing) > 0 {
		e.add(stateError, check, "%s has no %s: restore a backup of the whole folder, not of single files", dir, strings.Join(missing, " and "))
		return
	}
	if denied := deniedToOwner(dir); len(denied) > 0 {
		e.add(stateWarning, check, "the owner of %s can't read and write %s: run `chown -R --reference=%[1]s %[1]s`, or the next start fails",
			dir, strings.Join(denied, ", "))
	}
	use := "in use by a server"
	if !platform.IsLocked(filepath.Join(dir, "nacre.lock")) {
		use = "not in use"
	}
	disk, err := platform.DiskOf(dir)
	if err != nil {
		e.add(stateError, check, "%s: %v", dir, err)
		return
	}
	free := int64(disk.Free)
	text := fmt.Sprintf("%s has its files, %s, %s free", dir, use, output.Bytes(free))
	switch {
	case free < criticalDisk:
		e.add(stateError, check, "%s: free up disk space; the node refuses writes when the disk is full", text)
	case disk.Inodes > 0 && disk.FreeInodes < criticalInodes:
		e.add(stateError, check, "%s: the disk has run out of inodes; delete other files on it, or the next start fails", text)
	case disk.Network != "":
		e.add(stateWarning, check, "%s, on %s: use a local disk, because network file systems do not guarantee fsync", text, disk.Network)
	case free < lowDisk:
		e.add(stateWarning, check, "%s: disk space is running low", text)
	default:
		e.add(stateOK, check, "%s", text)
	}
}

// deniedToOwner returns the files of a data folder that its owner can't use, as after root has copied them there.
func deniedToOwner(dir string) (names []string) {
	info, err := os.Stat(dir)
	if err != nil {
		return nil
	}
	owner, _ := platform.OwnerOf(info)
	for _, name := range []string{"node", "database", "raft.db", "nacre.db", "nacre.db-wal", "nacre.lock", "token.key", "audit", "snapshots"} {
		if owner.Denies(filepath.Join(dir, name), platform.MayRead|platform.MayWrite) {
			names = append(names, name)
		}
	}
	return names
}
