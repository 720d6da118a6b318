package datadir

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/nacre-server/nacre/server/base/atomicfile"
	"github.com/nacre-server/nacre/server/base/settings"
)

// Files of a data folder. All but the first belong to other packages.
const (
	recordFile     = "storage.json"
	nodeFile       = "node"
	logFile        = "raft.db"
	databaseFile   = "nacre.db"
	databaseIDFile = "database"
	tokenKeyFile   = "token.key"
	snapshotFolder = "snapshots"
)

// proofs has, for each storage, the file that shows that the storage was used. The server can't do without it.
var proofs = map[string]string{settings.StorageSQLite: logFile, settings.StorageMySQL: databaseIDFile, settings.StoragePostgres: databaseIDFile}

// replaceable lists the files without which the server can start, with the effect of their loss.
var replaceable = []struct{ name, effect string }{
	{databaseFile, "the server needs a complete " + logFile + " to rebuild it"},
	{tokenKeyFile, "tokens that it signed are invalid after a restart, so applications must log in again"},
	{"audit", "earlier entries of the audit log are lost"},
}

// record is the content of recordFile.
type record struct {
	// Storage is the storage that was used with the folder, "" if none was yet.
	Storage string `json:"storage"`
	// Files are the replaceable files that the folder had.
	Files []string `json:"files,omitempty"`
	// Ready identifies the version and settings with which the node was last ready.
	Ready string `json:"ready,omitempty"`
}

func (r record) equal(o record) bool {
	return r.Storage == o.Storage && r.Ready == o.Ready && slices.Equal(r.Files, o.Files)
}

func (r record) write(dir string) error {
	b, err := json.Marshal(r)
	if err != nil {
		return err
	}
	return atomicfile.Write(filepath.Join(dir, recordFile), append(b, '\n'))
}

// readRecord reads the record of a folder. A damaged record is ignored, because the storage can be inferred from
// the other files.
func readRecord(dir string) (r record, found bool, err error) {
	b, err := os.ReadFile(filepath.Join(dir, recordFile))
	if errors.Is(err, fs.ErrNotExist) {
		return record{}, false, nil
	}
	if err != nil {
		return record{}, false, err
	}
	if json.Unmarshal(b, &r) != nil {
		return record{}, false, nil
	}
	return r, true, nil
}

// has reports whether a file or folder exists and is not empty. One that can't be read counts as present, so that
// its owner reports the real error.
func has(dir, name string) bool {
	path := filepath.Join(dir, name)
	info, err := os.Stat(path)
	if err != nil {
		return !errors.Is(err, fs.ErrNotExist)
	}
	if !info.IsDir() {
		return info.Size() > 0
	}
	d, err := os.Open(path)
	if err != nil {
		return true
	}
	defer d.Close()
	names, _ := d.Readdirnames(1)
	return len(names) > 0
}

// Verify returns an error if the folder was used with another storage, or has lost the data of this one. It changes
// nothing.
func Verify(dir, storage string) error {
	r, found, err := readRecord(dir)
	if err != nil {
		return err
	}
	used := r.Storage
	if used == "" {
		used = inferStorage(dir, storage, found)
	}
	switch {
	case used == "":
		return nil
	case used != storage:
		return &settings.Error{Setting: "storage", Value: storage, Want: fmt.Sprintf("the data folder %s was used with storage %s, whose data would not be served. "+
			"Set storage to %[2]s%s. To change the storage, run `nacre backup` with the former settings, move the data folder aside, start, and run `nacre restore`",
			dir, used, map[string]string{settings.StorageMySQL: ", with mysql-dsn", settings.StoragePostgres: ", with postgres-url"}[used])}
	case has(dir, proofs[storage]):
		return nil
	case settings.IsExternal(storage):
		d := settings.DatabaseOf(storage)
		return fmt.Errorf("the data folder %s was used before, but its file %q with the ID of the %s database is missing or empty. "+
			"Check that %s names the right database, then move the data folder aside; the data in %[3]s is kept", dir, databaseIDFile, d.Product, d.Setting)
	}
	return fmt.Errorf("the data folder %s was used before, but %s is missing or empty. Restore the whole folder from a copy, "+
		"or move the data folder aside: a cluster node then loads the data from the others, a standalone server needs `nacre restore`", dir, logFile)
}

// WasUsed reports whether a server has opened any storage with the folder. `storage` is the configured one.
func WasUsed(dir, storage string) bool {
	r, found, _ := readRecord(dir) // Verify reports an unreadable record
	return r.Storage != "" || inferStorage(dir, storage, found) != ""
}

// inferStorage returns the storage that the files of a folder show, or "" if they show none. A folder without
// a record may have changed its storage, and then the wanted one counts.
func inferStorage(dir, want string, hasRecord bool) string {
	_, err := os.Stat(filepath.Join(dir, databaseIDFile))
	// The node ID is written after both databases of embedded storage.
	external, node := err == nil, has(dir, nodeFile)
	embedded := has(dir, logFile) || node && has(dir, databaseFile)
	switch {
	case external && (embedded || settings.IsExternal(want)):
		return want
	case external:
		return settings.StorageMySQL
	case embedded, node && !hasRecord && want == settings.StorageSQLite:
		return settings.StorageSQLite
	}
	return ""
}
