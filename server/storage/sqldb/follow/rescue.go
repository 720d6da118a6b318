package follow

// A node's memory can hold the only copy of acknowledged writes: after a failover to a lagging replica, or after the
// database was replaced or emptied. The code in this file saves the in-memory data to the data folder before a reload or a
// shutdown discards it.

import (
	"bytes"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/nacre-server/nacre/server/base/atomicfile"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/storage/sqldb"
)

// saveAgain is the pause before a failed backup of the in-memory data is retried.
const saveAgain = 2 * time.Second

// rescueFile is a backup of the node's in-memory data in the data folder. All fields are encoded in the file name, so they
// survive a restart.
type rescueFile struct {
	// lost means that the database is known to lack some of the file's data. If lost is false, the file hasn't been
	// verified against the database.
	lost bool
	// at is the position in the change log that the saved data had reached. If it has no change ID, the node can't check
	// whether the database has the data, and never deletes the file.
	at sqldb.Place
}

var rescueName = regexp.MustCompile(`^(lost|unverified)-(\d+)-?([0-9a-f]*)\.gz$`)

func (f rescueFile) path(dir string) string {
	name := "unverified"
	if f.lost {
		name = "lost"
	}
	name += "-" + strconv.FormatUint(f.at.Revision, 10)
	if f.at.Change != "" {
		name += "-" + hex.EncodeToString([]byte(f.at.Change))
	}
	return filepath.Join(dir, name+".gz")
}

func rescueFiles(dir string) (files []rescueFile) {
	// The error is ignored, because a separate finding reports an unusable data folder.
	entries, _ := os.ReadDir(dir)
	for _, e := range entries {
		parts := rescueName.FindStringSubmatch(e.Name())
		if parts == nil {
			continue
		}
		revision, _ := strconv.ParseUint(parts[2], 10, 64)
		change, _ := hex.DecodeString(parts[3])
		files = append(files, rescueFile{parts[1] == "lost", sqldb.Place{Revision: revision, Change: string(change)}})
	}
	return files
}

// LostFiles returns the paths of the backups with data that the database has lost.
func (n *Node) LostFiles() (paths []string) {
	for _, f := range rescueFiles(n.cfg.Dir) {
		if f.lost {
			paths = append(paths, f.path(n.cfg.Dir))
		}
	}
	return paths
}

// HasLost reports whether one of LostFiles has this revision.
func (n *Node) HasLost(revision uint64) bool {
	return slices.ContainsFunc(rescueFiles(n.cfg.Dir), func(f rescueFile) bool { return f.lost && f.at.Revision == revision })
}

// saver allows only one backup of the in-memory data at a time, and remembers the error and the time of the last attempt.
type saver struct {
	sync.Mutex
	err   error
	ended time.Time
}

// save writes the in-memory data to a backup file, and returns the path. It writes nothing if a file lost-*.gz already
// exists for the same position in the change log.
func (n *Node) save(ctx context.Context, f rescueFile) (string, error) {
	n.saver.Lock()
	defer n.saver.Unlock()
	asLost := rescueFile{true, f.at}.path(n.cfg.Dir)
	if _, err := os.Stat(asLost); err == nil {
		return asLost, nil
	}
	failedBefore := n.saver.err != nil
	isLastChance := ctx.Err() != nil
	if failedBefore && !isLastChance && clock.Mono().Sub(n.saver.ended) < saveAgain {
		return "", n.saver.err
	}
	path := f.path(n.cfg.Dir)
	var archive bytes.Buffer
	err := n.cfg.Save(context.WithoutCancel(ctx), &archive)
	if err == nil && n.at().Revision != f.at.Revision {
		err = errors.New("memory changed meanwhile")
	}
	if err == nil {
		err = atomicfile.Write(path, archive.Bytes())
	}
	n.saver.err, n.saver.ended = err, clock.Mono()
	switch {
	case err != nil && failedBefore && !isLastChance:
	case err != nil:
		n.cfg.Log.Error("saving memory failed", "file", path, "error", err)
	case f.lost:
		n.cfg.Log.Error("database lost changes, memory saved", "file", path)
	default:
		n.cfg.Log.Warn("database may lack changes, memory saved", "file", path)
	}
	return path, err
}

const notSaved = "This node's memory may be the only copy, and saving it failed: %v. Don't restart the node before you have run `nacre backup --stale`"

// saveIfLost writes the in-memory data to a backup file if err says that the database has lost data or was replaced. It
// then returns err extended by the file's path, or by the reason why saving failed.
func (n *Node) saveIfLost(ctx context.Context, err error) error {
	f := rescueFile{lost: true, at: n.at()}
	switch code := fault.CodeOf(err); {
	case code == sqldb.CodeLost:
		// Save the backup without a change ID, so that it is never deleted automatically. Otherwise verifyRescueFiles
		// would find the ID in the change log and delete the backup, although the database has lost the configurations.
		f.at.Change = ""
	case code != sqldb.CodeOtherDatabase:
		return err
	}
	path, failed := n.save(ctx, f)
	outcome := "This node's memory is saved in " + path
	if failed != nil {
		outcome = fmt.Sprintf(notSaved, failed)
	}
	return fault.Wrap(fault.Unavailable, err, "%s. %s", fault.TextOf(err), outcome).WithCode(fault.CodeOf(err))
}

// saveBeforeReload writes the in-memory data to a backup file before a reload replaces it, unless the database has every
// change that this node has seen.
func (n *Node) saveBeforeReload(ctx context.Context) error {
	db, at := n.db.Load(), n.at()
	has, err := db.Has(ctx, at)
	if err != nil || has == sqldb.Present {
		return err
	}
	if _, err := n.save(ctx, rescueFile{has == sqldb.Absent, at}); err != nil {
		return fault.Wrap(fault.Unavailable, err, "the database %s may have lost changes that this node has seen. "+notSaved, db.Name(), err)
	}
	return nil
}

// saveBeforeStop writes the in-memory data to a backup file at shutdown, unless the database confirms that it has this
// node's last change, and shows no loss of configurations. If the last change has no ID and so can't be looked up, it is
// enough that the database answers and shows no loss. The context `stopped` is already canceled.
func (n *Node) saveBeforeStop(stopped context.Context) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(stopped), n.limit(lastCheckTimeout))
	defer cancel()
	at := n.at()
	has := sqldb.Unknown
	err := n.silence.read(ctx, func(ctx context.Context) (err error) {
		has, err = n.db.Load().Has(ctx, at)
		return err
	})
	if err == nil {
		// This last check stores the current number of configurations, by which the next start detects a loss.
		n.check(ctx)
		err = n.lastHealth().contents
	}
	if err == nil && has != sqldb.Absent {
		n.storeDigest(ctx)
	}
	switch code := fault.CodeOf(err); {
	case code == sqldb.CodeLost, code == sqldb.CodeOtherDatabase:
		_ = n.saveIfLost(stopped, err) // a failure to save is already logged
	case err != nil, has != sqldb.Present && at.Change != "":
		_, _ = n.save(stopped, rescueFile{has == sqldb.Absent, at}) // a failure to save is already logged
	}
}

// verifyRescueFiles compares the saved backups of in-memory data with the database. It deletes a file if the database has
// the file's changes, and renames it to lost-*.gz if the database has lost them.
func (n *Node) verifyRescueFiles(ctx context.Context) error {
	for _, f := range rescueFiles(n.cfg.Dir) {
		has, err := n.db.Load().Has(ctx, f.at)
		path := f.path(n.cfg.Dir)
		switch {
		case err != nil:
		case has == sqldb.Present:
			if err = os.Remove(path); err == nil {
				n.cfg.Log.Info("database has all changes, saved memory deleted", "file", path)
			}
		case has == sqldb.Absent && !f.lost:
			f.lost = true
			if err = os.Rename(path, f.path(n.cfg.Dir)); err == nil {
				n.cfg.Log.Error("database lost changes, memory saved", "file", f.path(n.cfg.Dir))
			}
		}
		if err != nil {
			return err
		}
	}
	return nil
}
