package archive

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/nacre-server/nacre/cli/internal/client"
	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/server/base/platform"
	"github.com/nacre-server/nacre/server/ops/backup"
)

// giveToService gives a file that root has created in a server's backup-dir to the owner of that folder, because the server reports
// files that it can't read. In all other folders, the file remains root's: their owners must not get the secrets in it.
// The owner is changed through the open file, so no link is followed, and the mode stays.
func giveToService(env *command.Env, server *client.Client, f *os.File) {
	dir := filepath.Dir(f.Name())
	folder, err := os.Stat(dir)
	if err != nil || os.Geteuid() != 0 {
		return
	}
	owner, known := platform.OwnerOf(folder)
	if !known || owner.UID == 0 || !isBackupDir(env, server, folder) {
		return
	}
	if err := f.Chown(owner.UID, owner.GID); err != nil {
		server.Warn(fmt.Sprintf("the server may be unable to read this backup; give it to the owner of %s: %v", dir, command.Cause(err)))
	}
}

// isBackupDir reports whether a folder is backup-dir of a server on this machine.
func isBackupDir(env *command.Env, server *client.Client, folder fs.FileInfo) bool {
	isFolder := func(path string) bool {
		info, err := os.Stat(path)
		return err == nil && os.SameFile(info, folder)
	}
	for _, s := range client.LocalSettings(env) {
		if isFolder(s.BackupFolder()) {
			return true
		}
	}
	// Only the server knows the settings that it got from flags or in a container.
	var list backup.Listing
	if !client.IsLoopback(server.URL) || server.Get(env.Context(), "/archive/backups", nil, &list) != nil {
		return false
	}
	return filepath.IsAbs(list.Dir) && isFolder(list.Dir)
}
