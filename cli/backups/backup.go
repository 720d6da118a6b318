// Package backups has the commands backup and restore.
package backups

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"time"

	"github.com/nacre-server/nacre/cli/internal/archive"
	"github.com/nacre-server/nacre/cli/internal/client"
	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/cli/internal/output"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/ops/backup"
)

// backupTime is the time format in backup file names, in UTC, so that names sort by time.
const backupTime = "20060102T150405Z"

// BackupCmd backs up all data of a server to a file.
type BackupCmd struct {
	File  string `arg:"" optional:"" help:"File to write; - for standard output (default: nacre_backup_<server>_<time>.gz)."`
	Dir   string `placeholder:"DIR" help:"Folder for an automatically named file (default: current folder)."`
	Keep  int    `placeholder:"N" empty:"allowed" help:"Keep the last N backups of this server in the folder and delete older ones. Only files with automatic names are deleted. Fails if the server is empty."`
	Stale bool   `help:"Without a quorum or the database, save what the node still serves. The file is marked as possibly out of date."`
	client.ServerFlags
}

// Help implements kong.HelpProvider.
func (*BackupCmd) Help() string {
	return `The file contains all persistent data at one revision, taken while the server runs. Its format is that of nacre export --everything; nacre restore reads it. It gets its final name only after it has been read back and verified. It contains password hashes, so only its owner can read it.

With -, it is verified on its way to standard output; check the exit code, for example with set -o pipefail.

Requires an administrator: a login, a token with the access admin in NACRE_TOKEN, or --user with the password in NACRE_PASSWORD. The server takes regular backups by itself; see its setting backup-dir.

Exit codes: 0 done, 1 failed (older backups are kept), 2 wrong usage.`
}

// Run implements the command.
func (c *BackupCmd) Run(env *command.Env) error {
	switch {
	case c.File != "" && (c.Dir != "" || c.Keep != 0):
		return command.Usage("--dir and --keep require an automatically named file; omit %s or these flags", c.File)
	case c.Stale && c.Keep != 0:
		return command.Usage("--stale can't be combined with --keep, which could delete a more complete backup")
	case c.Keep < 0:
		return command.Usage("--keep is %d, must be at least 1", c.Keep)
	}
	server, err := c.ProvideClient(env)
	if err != nil {
		return err
	}
	dir, report := cmp.Or(c.Dir, "."), env.Stdout
	if command.IsStdout(c.File) {
		report, err = env.Stderr, env.PrepareArchiveOutput()
	} else {
		err = c.checkTarget(dir)
	}
	if err != nil {
		return err
	}
	if err := server.OpenTicket(env); err != nil {
		return err
	}
	defer server.CloseTicket()
	server.AllowStale = c.Stale
	prefix := backupPrefix(server)
	out := cmp.Or(c.File, nextBackupName(dir, prefix))
	summary, size, err := archive.Save(env, server, out, c.place)
	if err != nil {
		return err
	}
	if command.IsStdout(out) {
		out = "standard output"
	}
	fmt.Fprintf(report, "%s: %s, %s of %s at revision %d\n", out, output.Bytes(size), output.Plural(int(summary.Counts.Total()), "row", "rows"), server.URL, summary.Revision)
	if summary.Counts.Contents().IsEmpty() {
		server.Warn("this backup is empty: the server has no data besides its first administrator")
	}
	if summary.Counts[backup.RootKeys].Rows > 0 {
		server.WarnOfLostKey(env)
	}
	if summary.Header.Stale {
		server.Warn(archive.StaleWarning)
		if summary.Counts[backup.History].Rows == 0 {
			server.Warn("it has no history, which is only in the database")
		}
	}
	if c.Keep == 0 {
		return nil
	}
	return removeOlder(env, out, prefix, c.Keep)
}

// place gives a verified file its name. An empty backup must not take the place of one with data.
func (c *BackupCmd) place(from, to string, summary *archive.Summary) error {
	if c.Keep > 0 && summary.Counts.Contents().IsEmpty() {
		return errors.New("the server is empty, so no backup was written and none was deleted")
	}
	return moveWithoutOverwrite(from, to)
}

// checkTarget returns an error if the file exists or its folder doesn't. dir is the folder for automatic names.
func (c *BackupCmd) checkTarget(dir string) error {
	if c.File != "" {
		dir = filepath.Dir(c.File)
	}
	if info, err := os.Stat(dir); err != nil || !info.IsDir() {
		return command.Usage("folder %s not found; create it first", dir)
	}
	if _, err := os.Lstat(c.File); c.File != "" && !errors.Is(err, fs.ErrNotExist) {
		return command.Usage("%s", existsMessage(c.File))
	}
	return nil
}

func existsMessage(path string) string { return path + " exists; backups never overwrite files" }

// moveWithoutOverwrite moves a file to a new name without overwriting an existing file. The old name may remain as a
// second hard link, which the caller removes.
func moveWithoutOverwrite(from, to string) error {
	err := os.Link(from, to)
	if err == nil {
		return nil
	}
	if _, err := os.Lstat(to); !errors.Is(err, fs.ErrNotExist) {
		return errors.New(existsMessage(to))
	}
	return os.Rename(from, to) // some file systems don't support hard links
}

var notInNames = regexp.MustCompile(`[^A-Za-z0-9.]+`)

// backupPrefix returns the file name prefix of a server's backups, so that several servers can share a
// folder. It includes the server's id, because most servers are backed up through the same address 127.0.0.1.
func backupPrefix(server *client.Client) string {
	host := server.Nodes[0] // the same, whichever node answers
	if u, err := url.Parse(host); err == nil {
		host = u.Host + u.Path
	}
	return "nacre_backup_" + notInNames.ReplaceAllString(fmt.Sprintf("%s-%.12s", host, server.ServerID), "-") + "_"
}

// nextBackupName returns a timestamped name for a new backup. If a backup with this timestamp already exists, it
// waits for the next second.
func nextBackupName(dir, prefix string) string {
	for {
		now := clock.System{}.Now().UTC()
		path := filepath.Join(dir, prefix+now.Format(backupTime)+".gz")
		if _, err := os.Lstat(path); err != nil {
			return path
		}
		time.Sleep(now.Truncate(time.Second).Add(time.Second).Sub(now))
	}
}

// removeOlder deletes old backups whose file names start with prefix, so that `keep` backups remain. The new backup
// is never deleted, even if the clock was set back.
func removeOlder(env *command.Env, created, prefix string, keep int) error {
	dir := filepath.Dir(created)
	named := regexp.MustCompile(`^` + regexp.QuoteMeta(prefix) + `\d{8}T\d{6}Z\.gz$`)
	entries, err := os.ReadDir(dir)
	if err != nil {
		return fmt.Errorf("list older backups: %w", err)
	}
	entries = slices.DeleteFunc(entries, func(e fs.DirEntry) bool {
		return !e.Type().IsRegular() || !named.MatchString(e.Name()) || e.Name() == filepath.Base(created)
	})
	for _, e := range entries[:max(len(entries)-(keep-1), 0)] { // sorted by name and thus by time
		path := filepath.Join(dir, e.Name())
		if err := os.Remove(path); err != nil {
			return fmt.Errorf("delete older backup: %w", err)
		}
		fmt.Fprintf(env.Stdout, "deleted %s\n", path)
	}
	return nil
}
