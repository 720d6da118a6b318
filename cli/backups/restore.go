package backups

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/nacre-server/nacre/cli/internal/archive"
	"github.com/nacre-server/nacre/cli/internal/client"
	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/cli/internal/output"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/ops/backup"
)

// RestoreCmd restores a server to the state of a backup.
type RestoreCmd struct {
	File    string `arg:"" help:"File written by nacre backup, by nacre export --everything or on the cluster page of the console; - for standard input."`
	DryRun  bool   `help:"Preview the changes without writing them."`
	Yes     bool   `short:"y" help:"Restore without confirmation. Required when no terminal is attached."`
	Verbose bool   `short:"v" help:"List all entries."`
	client.ServerFlags
}

// Help implements kong.HelpProvider.
func (*RestoreCmd) Help() string {
	return `Restores the state of the backup: missing data is added, different data is replaced, and configurations and canaries that the backup does not contain are deleted. Replaced and deleted configurations stay in the history. Other data that the backup does not contain, such as users, namespaces and instances, is kept.

To add a backup to existing data without deleting anything, use nacre import --everything.

The file is verified before anything changes; a truncated or damaged file, or one written by a newer version, is refused. If a restore is interrupted, run it again. In a cluster, connect to any node.

It requires an administrator: a login, a token with the access admin in NACRE_TOKEN, or --user with the password in NACRE_PASSWORD. On a new server without an administrator, set NACRE_SETUP_TOKEN to the secret of the setup link in the server log. Passwords are restored from the backup, too.

Exit codes: 0 restored (or --dry-run), 1 failed completely or in part, 2 invalid usage.`
}

// Run implements the command.
func (c *RestoreCmd) Run(env *command.Env) error {
	if !c.Yes && !c.DryRun && !(output.IsTerminal(env.Stdin) && output.IsTerminal(env.Stderr)) {
		return command.Usage("cannot ask for confirmation without a terminal: preview with --dry-run, then run with --yes")
	}
	f, all, err := archive.Open(env, c.File)
	if err != nil {
		return err
	}
	server, err := c.ProvideClient(env)
	if err != nil {
		return err
	}
	if err := server.OpenTicket(env); err != nil {
		return err
	}
	defer server.CloseTicket()
	m := restorer{&archive.Importer{Env: env, Server: server, File: f, Overwrite: true, Verbose: c.Verbose}}
	if _, err := m.SendAll("planning", true); err != nil {
		return err
	}
	extra, err := m.extraConfigs()
	if err != nil {
		return err
	}
	created := time.UnixMilli(all.Header.MadeMs).Format("2006-01-02 15:04:05 -0700")
	fmt.Fprintf(env.Stdout, "restore %s from %s, created %s at revision %d\n\n", server.URL, c.File, created, all.Revision)
	m.Show()
	m.showExtraConfigs(extra)
	added, replaced, refused := m.Count(backup.StateNew), m.Count(backup.StateReplaced), m.Count(backup.StateRefused)
	switch {
	case refused > 0:
		return fmt.Errorf("%s restored, see the reasons above; nothing was changed\nTo import the others, run nacre import --everything --policy overwrite.", output.Plural(int(refused), "row cannot be", "rows cannot be"))
	case added+replaced == 0 && len(extra) == 0:
		fmt.Fprintln(env.Stdout, "\nThe server already matches the backup.")
		return nil
	case c.DryRun:
		fmt.Fprintln(env.Stdout, "\nDry run: nothing was changed.")
		return nil
	case !c.Yes && !env.Confirm(fmt.Sprintf("Add %s, replace %s and delete %s?", output.Plural(int(added), "row", "rows"), output.Plural(int(replaced), "row", "rows"), output.Plural(len(extra), "configuration or canary", "configurations and canaries"))):
		return errors.New("nothing was changed")
	}
	if err := m.renew(); err != nil { // the ticket may have expired during the confirmation
		return fmt.Errorf("%w\nNothing was changed.", err)
	}
	// Delete first, because the import may change the password of this user.
	for i, k := range extra {
		var resp struct{ Existed bool }
		if err := server.Call(env.Context(), http.MethodDelete, "/config", k.query(server.User), nil, &resp); err != nil {
			return fmt.Errorf("delete %s: %w\nNothing was added or replaced.%s", k, err, m.removed(extra[:i]))
		}
	}
	if len(extra) > 0 {
		if err := m.renew(); err != nil {
			return fmt.Errorf("%w%s", err, m.removed(extra))
		}
	}
	if err := m.WriteAndCompare(all); err != nil {
		return fmt.Errorf("%w%s", err, m.removed(extra))
	}
	return nil
}

// restorer is an import that also deletes the configurations that the archive doesn't contain.
type restorer struct{ *archive.Importer }

// renew replaces the ticket, which expires when it is not used for a while.
func (m restorer) renew() error {
	m.Server.CloseTicket()
	return m.Server.OpenTicket(m.Env)
}

// removed returns text to append to the error of a failed restore. It lists the configurations that the
// restore had already deleted, and is empty if there are none.
func (m restorer) removed(list []configName) string {
	if len(list) == 0 {
		return ""
	}
	var b strings.Builder
	fmt.Fprintf(&b, "\n%s deleted. Restore them from the history if necessary:", output.Plural(len(list), "configuration or canary was", "configurations and canaries were"))
	for i, k := range list {
		if i == output.MaxShown && !m.Verbose {
			fmt.Fprintf(&b, "\n  … and %d more", len(list)-output.MaxShown)
			break
		}
		fmt.Fprintf(&b, "\n  %s", k)
	}
	return b.String()
}

// configName identifies a configuration or, if Name is set, one of its canary releases. The fields are named
// as in the rows of an archive.
type configName struct {
	Namespace, Group, DataID, Name string
}

func (k configName) query(operator string) url.Values {
	q := url.Values{"namespace": {k.Namespace}, "group": {k.Group}, "dataId": {k.DataID}, "operator": {operator}, "comment": {"not in the backup that was restored"}}
	if k.Name != "" {
		q.Set("gray", k.Name)
	}
	return q
}

// String implements fmt.Stringer.
func (k configName) String() string {
	text := k.Namespace + "/" + k.Group + "/" + k.DataID
	if k.Name != "" {
		text += " (" + k.Name + ")"
	}
	return output.Printable(text)
}

// extraConfigs returns the configurations and canary releases on the server that are missing from the archive.
func (m restorer) extraConfigs() ([]configName, error) {
	archived := make(map[configName]bool)
	var list []configName
	each := func(f func(configName)) func(backup.Line, journal.Change) error {
		return func(l backup.Line, _ journal.Change) error {
			if l.Kind != backup.Configs && l.Kind != backup.Grays {
				return nil
			}
			var k configName
			err := json.Unmarshal(l.Row, &k)
			if l.Kind == backup.Configs {
				k.Name = ""
			}
			f(k)
			return err
		}
	}
	if _, err := archive.Read(m.File, each(func(k configName) { archived[k] = true })); err != nil {
		return nil, err
	}
	_, _, err := archive.Stream(m.Env, m.Server, io.Discard, each(func(k configName) {
		if !archived[k] {
			list = append(list, k)
		}
	}))
	return list, err
}

func (m restorer) showExtraConfigs(list []configName) {
	if len(list) == 0 {
		return
	}
	fmt.Fprintf(m.Env.Stdout, "\nnot in the backup, to be deleted (%d)\n", len(list))
	t := output.NewTable(m.Env.Stdout)
	for i, k := range list {
		if i == output.MaxShown && !m.Verbose {
			break
		}
		t.Row(k)
	}
	t.Flush()
	if more := len(list) - output.MaxShown; more > 0 && !m.Verbose {
		fmt.Fprintf(m.Env.Stdout, "  … and %d more; use --verbose to list all\n", more)
	}
}
