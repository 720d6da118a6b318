package transfer

import (
	"cmp"
	"errors"
	"fmt"
	"os"

	"github.com/nacre-server/nacre/cli/internal/archive"
	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/cli/internal/output"
	"github.com/nacre-server/nacre/server/base/charset"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/ops/backup"
)

// everythingFlags are the flags of commands that can export or import all data.
type everythingFlags struct {
	Everything bool `help:"Move all data of all namespaces: see above."`
}

const everythingHelp = `--everything moves all data of a server in one archive, between any storage types: configurations with canaries, attributes and tags, history, quotas, namespaces, validation rules, users with password hashes, second factors and API tokens, role permissions, persistent instances, overrides, service and cluster settings, switches, notification targets, and which namespaces require an approval. Not included: requests for approval, sessions, drafts, locks, audit logs, and instances that depend on connections or heartbeats. It requires an administrator: a login, a token with the access admin in NACRE_TOKEN, or --user with the password in NACRE_PASSWORD. If no administrator exists yet, set NACRE_SETUP_TOKEN to the setup link in the server log.`

// everything exports all data of a server.
func (c *ExportCmd) everything(env *command.Env) error {
	if c.Group != "" || c.DataID != "" || c.Format != "auto" || c.Namespace != "" || c.namesRootGroup() {
		return command.Usage("--everything exports all data and cannot be combined with --namespace, --group, --data-id, --format or --root-group")
	}
	out := cmp.Or(c.Out, "nacre_everything_"+clock.System{}.Now().Format("20060102150405")+".gz")
	report := env.Stdout
	if command.IsStdout(out) {
		report = env.Stderr
	} else if info, err := os.Lstat(c.Out); err == nil && (!c.Force || info.IsDir()) {
		return command.Usage("%s exists; use --force to overwrite it", out)
	}
	server, err := c.ProvideClient(env)
	if err != nil {
		return err
	}
	if err := server.OpenTicket(env); err != nil {
		return err
	}
	defer server.CloseTicket()
	summary, _, err := archive.Save(env, server, out, func(from, to string, _ *archive.Summary) (err error) {
		out, err = c.place(from, to)
		return err
	})
	if err != nil {
		return err
	}
	fmt.Fprintf(report, "exported all data of %s at revision %d to %s\nThe file contains password hashes and other secrets: keep it secure.\n\n", server.URL, summary.Revision, out)
	t := output.NewTable(report)
	for _, k := range backup.Kinds {
		t.Row(k, summary.Counts[k].Rows, summary.Counts[k].Digest)
	}
	t.Flush()
	return nil
}

// everything imports an archive in four steps: verify the file, plan, write and compare.
func (c *ImportCmd) everything(env *command.Env) error {
	if c.Namespace != "" || c.RootGroup != nil || c.CreateNamespace || c.Operator != "" || c.Comment != "" {
		return command.Usage("--everything imports all data unchanged and cannot be combined with " +
			"--comment, --namespace, --root-group, --create-namespace or --operator")
	}
	if c.Encoding != charset.Default || c.Emergency != "" {
		return command.Usage("--everything imports all data unchanged and cannot be combined with --encoding or --emergency")
	}
	f, summary, err := archive.Open(env, c.Path)
	if err != nil {
		return err
	}
	server, err := c.ProvideClient(env)
	if err != nil {
		return err
	}
	m := &archive.Importer{
		Env: env.Progress(c.Flags), Server: server, File: f, Overwrite: c.Policy == "overwrite", Verbose: c.Verbose,
	}
	if err := server.OpenTicket(env); err != nil {
		return err
	}
	defer server.CloseTicket()
	// The accounts that only its own backup has are those that the server has revoked since.
	m.SkipAccounts = summary.Header.Source != "" && summary.Header.Source == server.ServerID
	err = c.importArchive(m)
	if m.Shown() == nil && err != nil {
		return err // it failed before there was anything to report
	}
	all := importReport{Source: c.Path, Server: server.URL, DryRun: c.DryRun, Kinds: m.Shown(), Problems: m.Problems()}
	return cmp.Or(err, c.PrintData(env.Stdout, all))
}

func (c *ImportCmd) importArchive(m *archive.Importer) error {
	all, err := m.SendAll("planning", true)
	if err != nil {
		return err
	}
	fmt.Fprintf(m.Env.Stdout, "all data of %s, revision %d, to %s\n\n", c.Path, all.Revision, m.Server.URL)
	m.Show()
	if m.SkipAccounts {
		fmt.Fprintf(m.Env.Stdout, "\nThis server wrote the file, so its accounts stay as they are. `%s` lists those that differ.\n",
			m.Server.Command("restore", c.Path, "--dry-run"))
	}
	if n := m.SkippedRequests(); n > 0 {
		fmt.Fprintf(m.Env.Stdout, "\nThe import leaves out %s. `%s` lists them.\n",
			output.Plural(n, "open request or schedule", "open requests and schedules"), m.Server.Command("restore", c.Path, "--dry-run"))
	}
	conflicts, refused := m.Count(backup.StateConflict), m.Count(backup.StateRefused)
	switch {
	case c.Strict && refused > 0:
		return fmt.Errorf("%s be imported and --strict is set; nothing was changed", output.Plural(int(refused), "row cannot", "rows cannot"))
	case c.DryRun:
		fmt.Fprintln(m.Env.Stdout, "\nDry run: nothing was changed.")
		return nil
	case c.Policy == "abort" && conflicts+refused > 0:
		return fmt.Errorf("%s in conflict, %d cannot be imported; nothing was changed\nUse --policy skip to import the others, or --policy overwrite to replace conflicts.", output.Plural(int(conflicts), "row is", "rows are"), refused)
	case c.Policy != "overwrite" || c.Yes || !m.Env.IsInteractive():
		return m.WriteAndCompare(all)
	}
	if n := int(m.Count(backup.StateReplaced)); n > 0 && !m.Env.Confirm("Replace "+output.Plural(n, "row", "rows")+"?") {
		return errors.New("nothing was changed")
	}
	if err := m.KeepToPlan(); err != nil {
		return err
	}
	return m.WriteAndCompare(all)
}
