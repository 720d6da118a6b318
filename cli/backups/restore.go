package backups

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/nacre-server/nacre/cli/internal/archive"
	"github.com/nacre-server/nacre/cli/internal/client"
	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/cli/internal/output"
	"github.com/nacre-server/nacre/server/ops/backup"
)

// RestoreCmd restores a server to the state of a backup.
type RestoreCmd struct {
	Files     []string `arg:"" name:"file" optional:"" help:"File written by nacre backup, by nacre export --everything or on the backup page of the console; - for standard input."`
	Namespace *string  `short:"n" placeholder:"NAME" help:"Restore only this namespace, by ID or name, and leave all other data unchanged."`
	Policies  bool     `help:"Also restore the policies that differ, such as required approvals and network limits, even if that loosens them."`
	Accounts  bool     `help:"Also restore users, passwords, roles, permissions, API tokens and second factors, even those that were revoked since."`
	DryRun    bool     `help:"Preview the changes without writing them."`
	Yes       bool     `short:"y" help:"Restore without confirmation. Required when no terminal is attached."`
	Verbose   bool     `short:"v" help:"List all entries and checksums."`

	AllowEmpty  bool `help:"Restore the backup even if it has no configurations, which deletes those of the server."`
	KeepWaiting bool `help:"If the server waits for a restore, keep it from serving clients until the next one."`
	StartEmpty  bool `help:"Restore nothing, and let a server that waits for a restore serve clients as it is."`
	client.ServerFlags
}

// Help implements kong.HelpProvider.
func (*RestoreCmd) Help() string {
	return `Restores the state of the backup: missing data is added and different data is replaced. Configurations, canaries and validation rules that the backup does not contain are deleted, and newer requests are withdrawn. Replaced and deleted configurations stay in the history. The command lists all other data that it keeps. Only an empty server gets the backup's open requests and schedules.

Accounts stay as they are: users, passwords, roles, permissions, API tokens and second factors. The command lists those that differ. Add --accounts to restore them, too, which makes revoked ones valid again and deletes newer ones. An empty server, or one whose data is older than the backup, gets the accounts without that flag.

Policies that protect, such as required approvals, are turned on if they are off now. Other policies that differ stay, and the preview lists both values. Add --policies to restore them, too. An empty server gets all policies of the backup.

To choose a file, run nacre backups. A server that starts without data beside earlier backups refuses clients until it is restored, or until you run nacre restore --start-empty.

Of several files lost-*.gz, which a node saves when its database has lost changes, the command restores the one with the highest revision.

To add a backup to existing data without deleting anything, use nacre import --everything.

The file is verified before anything changes; an empty, truncated or damaged file, or one written by a newer version, is refused. If a restore is interrupted, run it again. In a cluster, connect to any node.

It requires an administrator: a login, a token with the access admin in NACRE_TOKEN, or --user with the password in NACRE_PASSWORD. A new server has no administrator: run the command on its machine as root or as the server's user, or set NACRE_SETUP_TOKEN to the setup link in its log. In a terminal, the command asks for the link or password that it lacks, and waits if the server lacks the backup's master key.

Exit codes: 0 restored (or --dry-run), 1 failed completely or in part, 2 invalid usage, 3 the backup lacks the namespace, 5 the data changed during the confirmation.`
}

// Run implements the command.
func (c *RestoreCmd) Run(env *command.Env) error {
	if c.StartEmpty {
		return c.startEmpty(env)
	}
	file, err := chooseFile(c.Files, c.Target(env))
	if err != nil {
		return err
	}
	if !c.Yes && !c.DryRun && !env.IsInteractive() {
		return command.Usage("cannot ask for confirmation without a terminal: preview with --dry-run, then run with --yes")
	}
	request := map[string]any{}
	if c.KeepWaiting {
		request["keepWaiting"] = true
	}
	if c.Policies {
		request["policies"] = true
	}
	if c.Accounts {
		request["accounts"] = true
	}
	if c.Namespace != nil {
		request["namespace"] = *c.Namespace
	}
	in, name := env.Stdin, "standard input"
	if file != "-" {
		f, err := os.Open(file)
		if err != nil {
			return openError(file, err)
		}
		defer f.Close()
		if info, err := f.Stat(); err != nil || info.IsDir() {
			return command.Usage("%s is a folder, not an archive written by nacre backup; choose a file with `%s`", file, client.Target{}.Command("backups", file))
		}
		in, name = f, file
	} else if in == nil || output.IsTerminal(in) {
		return command.Usage("- means standard input: redirect it from a file or a pipe")
	}
	server, err := c.ProvideClient(env)
	if err != nil {
		return err
	}
	server.Transport.ResponseHeaderTimeout = 0 // the server responds when it has finished
	var preview, result backup.RestoreReport
	err = uploadAndPreview(env, server, in, name, func() error {
		_, err := callRestore(env, server, url.Values{"dryRun": {"true"}}, request, &preview)
		return err
	})
	if err != nil {
		return err
	}
	defer server.CloseTicket()
	if replacesAccountsUnasked(&preview) {
		return server.TooOld(env.Context(), "this server can't restore the backup without replacing its accounts; nothing was changed")
	}
	contents := preview.Contents()
	if preview.Namespace == "" && contents.IsEmpty() && !c.AllowEmpty {
		return fmt.Errorf("%s is empty: it has %s; nothing was changed\nChoose a backup with data from `%s`, or add --allow-empty.", name, describe(contents), server.Command("backups"))
	}
	deletesAll := preview.Namespace == "" && contents.Configs == 0 && slices.ContainsFunc(preview.Rows, deletesConfig)
	if deletesAll && !c.AllowEmpty {
		return fmt.Errorf("%s has no configurations, so the restore would delete all; nothing was changed\n"+
			"Choose another backup from `%s`, or add --allow-empty.", name, server.Command("backups"))
	}
	target := server.URL
	if preview.Namespace != "" {
		target = "namespace " + preview.Namespace + " of " + target
	}
	fmt.Fprintf(env.Stdout, "restore %s from %s, created %s at revision %d\n\n", target, name, time.UnixMilli(preview.MadeMs).Format(madeTime), preview.Revision)
	if preview.Stale {
		server.Warn(archive.StaleWarning)
	}
	if key := preview.OtherMasterKey; key != "" {
		server.Warn("the server's data and its next backups need the master key " + key + ", which isn't the key of this backup. " +
			"Save the server's keys on another machine again")
	}
	if !preview.Waiting { // the operator may have just replaced the key in use with that of the backup
		server.WarnOfLostKey(env)
	}
	showKinds(env.Stdout, &preview)
	// Only a restore that runs ends a wait, or finishes an interrupted one.
	isDone := preview.History == 0 && !preview.Waiting && !preview.Doubting && !preview.Unfinished
	switch n := c.show(env.Stdout, &preview); {
	case n[backup.StateRefused] > 0:
		err := fmt.Errorf("%s restored, see the reasons above; nothing was changed", output.Plural(n[backup.StateRefused], "row cannot be", "rows cannot be"))
		if c.Namespace != nil { // an import would overwrite the other namespaces, too
			return err
		}
		return fmt.Errorf("%w\nTo import the others, run `%s`.", err, server.Command("import", "--everything", "--policy", "overwrite", file))
	case len(preview.Rows) == 0 && isDone:
		fmt.Fprintln(env.Stdout, "\nThe server already matches the backup.")
		return nil
	case len(preview.Rows) == n[backup.StateKept]+n[backup.StateSkipped]+len(accountsLeftAlone(&preview)) && isDone:
		fmt.Fprintln(env.Stdout, "\nThe server already matches the backup, except for what it keeps.")
		return nil
	case c.DryRun:
		fmt.Fprintln(env.Stdout, "\nDry run: nothing was changed.")
		return nil
	case c.Yes:
	case env.Confirm("Make these changes?"):
		request["seen"] = preview.ID
	default:
		return errors.New("nothing was changed")
	}
	if last, err := callRestore(env, server, nil, request, &result); err != nil {
		return restoreError(err, last)
	}
	w := io.Discard
	if result.ID != preview.ID {
		w = env.Stdout
		fmt.Fprintln(w, "\nThe data changed after this preview. The restore used this list instead:")
	}
	n := c.show(w, &result)
	fmt.Fprintln(env.Stdout, "\nwritten:")
	showKinds(env.Stdout, &result)
	want, got := backup.Counts{}, backup.Counts{}
	for _, k := range result.Kinds {
		want[k.Kind], got[k.Kind] = k.Archive, k.Server
	}
	if maps.Equal(want, got) && !c.Verbose && output.IsTerminal(env.Stdout) { // scripts read the table
		fmt.Fprintln(env.Stdout, "\nThe counts and checksums of the server match the backup.")
	} else if err := archive.Compare(env.Stdout, want, got, c.Verbose); err != nil {
		return err
	}
	fmt.Fprintf(env.Stdout, "\nRestored: %d added, %d replaced, %d deleted, %d withdrawn, %d kept.\n",
		n[backup.StateNew], n[backup.StateReplaced], n[backup.StateDeleted], n[backup.StateWithdrawn], n[backup.StateKept])
	if left := accountsLeftAlone(&result); len(left) > 0 {
		fmt.Fprintf(env.Stdout, "%s from the backup, as listed above, and stayed unchanged.\n", output.Plural(len(left), "account differs", "accounts differ"))
	}
	if slices.ContainsFunc(result.Rows, replacesLogin) {
		fmt.Fprintln(env.Stdout, "Users and passwords are now those of the backup. If your login is refused, log in with the password from that time.")
	}
	switch {
	case result.Waiting:
		fmt.Fprintf(env.Stdout, "The server still refuses clients. Restore a whole backup, or run `%s` to serve what it has.\n", server.Command("restore", "--start-empty"))
	case result.Doubting:
		fmt.Fprintf(env.Stdout, "The server still reports no configuration as missing. Restore a whole backup, or run `%s`.\n",
			server.Command("restore", "--start-empty"))
	case preview.Waiting, preview.Doubting:
		fmt.Fprintln(env.Stdout, "The server now serves clients.")
	}
	return nil
}

func deletesConfig(row backup.RestoreRow) bool {
	return row.Kind == backup.Configs && row.State == backup.StateDeleted
}

func replacesLogin(row backup.RestoreRow) bool {
	return row.Kind == backup.Users && (row.State == backup.StateReplaced || row.State == backup.StateDeleted)
}

// startEmpty ends the wait for a restore.
func (c *RestoreCmd) startEmpty(env *command.Env) error {
	if len(c.Files) > 0 || c.Namespace != nil || c.DryRun || c.KeepWaiting || c.AllowEmpty || c.Policies || c.Accounts {
		return command.Usage("--start-empty restores nothing, and can't be combined with a file or the flags for one")
	}
	server, err := c.ProvideClient(env)
	if err != nil {
		return err
	}
	if err := server.AskForTicket(env); err != nil {
		return err
	}
	defer server.CloseTicket()
	var answer struct{ Waited bool }
	if err := server.Call(env.Context(), http.MethodDelete, "/archive/restore", nil, nil, &answer); err != nil {
		return err
	}
	if answer.Waited {
		fmt.Fprintln(env.Stdout, "The server now serves clients without a restore. The earlier backups are kept.")
	} else {
		fmt.Fprintln(env.Stdout, "The server doesn't wait for a restore; nothing was changed.")
	}
	return nil
}

func showKinds(w io.Writer, report *backup.RestoreReport) {
	var kinds []archive.KindCounts
	for _, k := range report.Kinds {
		kinds = append(kinds, archive.KindCounts{Kind: string(k.Kind), New: k.New, Same: k.Same, Replaced: k.Replaced, Refused: k.Refused})
	}
	archive.ShowKinds(w, kinds)
}

// partSize keeps the requests of an upload below 1 MiB, a common limit of proxies.
const partSize = 512 << 10

// upload sends a backup to the server in parts.
func upload(ctx context.Context, server *client.Client, in io.Reader) error {
	r, w := io.Pipe() // so that an interrupt doesn't wait for standard input
	defer r.Close()
	defer context.AfterFunc(ctx, func() { w.CloseWithError(errors.New("interrupted")) })()
	go func() {
		_, err := io.Copy(w, in)
		w.CloseWithError(err)
	}()
	for sent := (struct{ Size int64 }{}); ; {
		part, err := io.ReadAll(io.LimitReader(r, partSize))
		if err == nil {
			err = server.Call(ctx, http.MethodPost, "/archive/parts", nil, map[string]any{"offset": sent.Size, "data": part}, &sent)
		}
		if err != nil || len(part) < partSize {
			return err
		}
	}
}

// show prints a report and returns the number of its rows in each state, without those of accountsLeftAlone.
func (c *RestoreCmd) show(w io.Writer, report *backup.RestoreReport) map[string]int {
	rows := report.Rows
	if report.Accounts == backup.AccountsKept {
		rows = slices.DeleteFunc(slices.Clone(rows), backup.RestoreRow.IsLeftAlone)
	}
	counts := make(map[string]int)
	for _, row := range rows {
		counts[row.State]++
	}
	for _, group := range [][2]string{
		{backup.StateNew, "to be added"}, {backup.StateReplaced, "to be replaced"}, {backup.StateDeleted, "not in the backup, to be deleted"},
		{backup.StateWithdrawn, "not in the backup, to be withdrawn"}, {backup.StateKept, "to be kept"},
		{backup.StateSkipped, "to be left out"}, {backup.StateRefused, "cannot be restored"},
	} {
		if counts[group[0]] > 0 {
			fmt.Fprintf(w, "\n%s (%d)\n", group[1], counts[group[0]])
		}
		t, many := output.NewTable(w), 0
		for _, row := range rows {
			if row.State != group[0] {
				continue
			}
			if !c.Verbose && (row.Kind == backup.Configs || row.Kind == backup.Grays || row.Kind == backup.History) {
				if many++; many > output.MaxShown {
					continue
				}
			}
			t.Row(row.Kind, output.Printable(row.Name), output.Printable(row.Reason))
		}
		if t.Flush(); many > output.MaxShown {
			fmt.Fprintf(w, "  … and %d more; use --verbose to list all\n", many-output.MaxShown)
		}
	}
	showAccounts(w, report)
	if kept := archive.ShowPolicies(w, report.Policies); kept > 0 {
		fmt.Fprintln(w, "To give the policies that stay the values of the backup, add --policies.")
	}
	if report.Unfinished {
		fmt.Fprintln(w, "\nAn earlier restore has not finished, so the data is only partly restored. This restore finishes it.")
	}
	if len(report.SkipsApproval) > 0 {
		fmt.Fprintf(w, "\nThis skips the approval or rollout that these namespaces require: %s\n", strings.Join(report.SkipsApproval, ", "))
	}
	fmt.Fprintf(w, "\nAlways kept: closed requests, drafts, locks and the history, which gets %s from the backup.\n", output.Plural(report.History, "version", "versions"))
	return counts
}
