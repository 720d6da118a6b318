package datadir

import (
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/base/settings"
)

// privatePrefixes are the starts of the names that have contents or credentials. The folder may have files of other programs, too.
var privatePrefixes = []string{
	databaseFile, logFile, tokenKeyFile, snapshotFolder, AsideFolder, settings.DefaultBackupFolder, "audit", "lost-", "unverified-",
}

// restrictModes makes the data readable only by its owner, however it got into the folder. It opens no file, because
// closing one would release the locks of SQLite.
func restrictModes(dir string, log *slog.Logger) {
	entries, _ := os.ReadDir(dir) // the storage reports a folder that can't be read
	for _, e := range entries {
		if !slices.ContainsFunc(privatePrefixes, func(prefix string) bool { return strings.HasPrefix(e.Name(), prefix) }) {
			continue
		}
		path := filepath.Join(dir, e.Name())
		info, err := os.Stat(path)
		if err != nil || info.Mode()&0o077 == 0 {
			continue
		}
		// It fails for a file of another user, as in a volume that a group shares.
		if err := os.Chmod(path, info.Mode()&^0o077); err != nil {
			log.Warn("restricting a file to its owner failed", "file", path, "error", err)
		}
	}
}
