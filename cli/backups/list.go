package backups

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/nacre-server/nacre/cli/internal/client"
	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/cli/internal/output"
	"github.com/nacre-server/nacre/server/ops/backup"
)

// madeTime is the format in which the time of a backup is printed.
const madeTime = "2006-01-02 15:04:05 -0700"

// ListCmd lists backups with their contents.
type ListCmd struct {
	Paths []string `arg:"" optional:"" name:"path" help:"Folders or files on this machine (default: backup-dir of the server)."`
	output.Flags
	client.ServerFlags
}

// Help implements kong.HelpProvider.
func (*ListCmd) Help() string {
	return `Reads each backup to its end and verifies its checksum. The newest comes first, and those that a wrong clock has dated in the future come last. The state is ok, empty (no data besides the first administrator), damaged or unreadable.

With a path, it needs no server, login or master key. Without one, it asks a node for its scheduled backups, which requires an administrator.

Exit codes: 0 listed, 1 failed or a backup is damaged or unreadable, 2 wrong usage, 3 there is no backup.`
}

// Run implements the command.
func (c *ListCmd) Run(env *command.Env) error {
	list := c.onThisMachine
	if len(c.Paths) == 0 {
		list = c.onServer
	}
	files, err := list(env)
	if err != nil {
		return err
	}
	if err := c.Print(env.Stdout, files, func() error { return showFiles(env.Stdout, files) }); err != nil {
		return err
	}
	if len(files) == 0 {
		return command.Exit(command.ExitNotFound, errors.New("no backups found; a server takes none while it is empty"))
	}
	var problems []error
	for _, f := range files {
		if !f.IsIntact() {
			problems = append(problems, fmt.Errorf("%s: %s", output.Printable(f.Path), output.Printable(f.Problem)))
		}
	}
	isDenied := func(f backup.File) bool { return f.Problem == fs.ErrPermission.Error() }
	if i := slices.IndexFunc(files, isDenied); i >= 0 && len(c.Paths) == 0 {
		dir := output.Printable(filepath.Dir(files[i].Path))
		problems = append(problems, fmt.Errorf("the server's user can't read these files; give them to the owner of their folder %s", dir))
	}
	return errors.Join(problems...)
}

func (c *ListCmd) onThisMachine(env *command.Env) ([]backup.File, error) {
	files := []backup.File{}
	for _, path := range c.Paths {
		info, err := os.Stat(path)
		if errors.Is(err, os.ErrNotExist) {
			return nil, command.Usage("%s not found; name a backup or a folder of backups", path)
		}
		if err != nil {
			return nil, command.Usage("%v", err)
		}
		folder := backup.NewFolder(path)
		if !info.IsDir() {
			files = append(files, folder.Describe(env.Context(), path))
			continue
		}
		list, err := folder.List(env.Context(), math.MaxInt64)
		if err != nil {
			return nil, err
		}
		files = append(files, list.Files...)
	}
	backup.SortFiles(files)
	return files, env.Context().Err()
}

func (c *ListCmd) onServer(env *command.Env) ([]backup.File, error) {
	server, err := c.ProvideClient(env)
	if err != nil {
		return nil, err
	}
	server.Transport.ResponseHeaderTimeout = 0 // a single file can take long
	if err := server.OpenTicket(env); err != nil {
		return nil, fmt.Errorf("%w\nTo list a folder without a server, name it: nacre backups /var/backups/nacre", err)
	}
	defer server.CloseTicket()
	for {
		var list backup.Listing
		err := server.Call(env.Context(), http.MethodGet, "/archive/backups", nil, nil, &list)
		switch {
		case err != nil:
			return nil, err
		case list.Dir == "":
			return nil, command.Exit(command.ExitNotFound, errors.New("the server takes no backups: set backup-dir, or name a folder"))
		case !slices.ContainsFunc(list.Files, func(f backup.File) bool { return f.State == backup.FileUnknown }):
			return list.Files, nil // otherwise, the next request reads further files
		}
	}
}

func showFiles(w io.Writer, files []backup.File) error {
	if len(files) == 0 {
		return nil
	}
	t := output.NewColumns(w, "CREATED", "STATE", "CONFIGURATIONS", "NAMESPACES", "USERS", "INSTANCES", "SIZE", "FILE")
	for _, f := range files {
		made, state, n := time.UnixMilli(f.MadeMs).Format(madeTime), f.State, f.Contents
		if f.Stale {
			state += ",stale"
		}
		if f.Future {
			state += ",future"
		}
		if f.IsIntact() {
			t.Row(made, state, n.Configs, n.Namespaces, n.Users, n.Instances, output.Bytes(f.Size), f.Path)
		} else {
			t.Row(made, state, "-", "-", "-", "-", output.Bytes(f.Size), f.Path)
		}
	}
	return t.Flush()
}

// describe returns the main counts of a backup as a phrase.
func describe(c backup.Contents) string {
	return fmt.Sprintf("%s, %s, %s and %s", output.Plural(int(c.Configs), "configuration", "configurations"), output.Plural(int(c.Namespaces), "namespace", "namespaces"),
		output.Plural(int(c.Users), "user", "users"), output.Plural(int(c.Instances), "persistent instance", "persistent instances"))
}
