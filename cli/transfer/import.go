// Package transfer has the commands import and export.
package transfer

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/cli/internal/client"
	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/cli/internal/output"
	"github.com/nacre-server/nacre/cli/internal/source"
	"github.com/nacre-server/nacre/server/base/apitypes"
	"github.com/nacre-server/nacre/server/base/charset"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/content/sqldump"
	"github.com/nacre-server/nacre/server/domain/config/importexport"
)

// ImportCmd imports configurations from a ZIP file, a folder or an SQL dump.
type ImportCmd struct {
	Path             string           `arg:"" help:"ZIP file exported by Nacos or Nacre, a tar or tar.gz file with the same contents, a folder, an SQL dump of Nacos, or with --everything an archive written by nacre export --everything."`
	Namespace        string           `short:"n" placeholder:"ID" help:"Target namespace ID or name; public is the default namespace. Required, except for an SQL dump or with --everything."`
	Policy           string           `enum:"abort,skip,overwrite" default:"abort" help:"How to handle existing configurations with different content: abort (change nothing), skip or overwrite. Only overwrite changes attributes."`
	DryRun           bool             `help:"Preview the changes without writing them."`
	RootGroup        *string          `placeholder:"GROUP" empty:"allowed" help:"Group for files in the root of a folder (default: DEFAULT_GROUP). Empty: every group has its own folder, as in a Nacos ZIP."`
	CreateNamespace  bool             `help:"Create the namespace if it does not exist."`
	Dialect          string           `enum:"auto,mysql,postgres" default:"auto" help:"Database that an SQL dump is written for: auto, mysql or postgres. With auto, the command asks for it if it matters and the file does not show it."`
	Encoding         charset.Encoding `placeholder:"NAME" help:"Encoding of the files and names that are not UTF-8, such as gbk. A byte order mark takes precedence."`
	Strict           bool             `help:"Import nothing if a file must be skipped."`
	AllowMissingKeys bool             `help:"Overwrite encrypted configurations even if PATH has no data key for the new content. Applications cannot decrypt it."`
	Operator         string           `placeholder:"NAME" empty:"allowed" help:"User recorded in the history if you have no login (default: your user name)."`
	Comment          string           `short:"m" placeholder:"TEXT" empty:"allowed" help:"Reason, for the history."`
	Yes              bool             `short:"y" help:"Overwrite without confirmation."`
	Verbose          bool             `short:"v" help:"List all entries."`
	client.EmergencyFlags
	everythingFlags
	output.Flags
	client.ServerFlags
}

// Help implements kong.HelpProvider.
func (*ImportCmd) Help() string {
	return `File names in a folder: the first folder is the group, the rest of the path is the data ID.

  orders/app.yaml        group orders, data ID app.yaml
  orders/eu/app.yaml     group orders, data ID eu:app.yaml
  hosts                  group DEFAULT_GROUP (see --root-group), data ID hosts
  orders/my app.yaml     group orders, data ID my::20app.yaml

Letters, digits, '_', '-' and '.' are kept; '/' becomes ':', and any other byte becomes "::" with two hex digits. A name that no path maps to (x::y, ..) is stored in a file that starts with '='. The mapping is reversible: nacre export --format folder writes the same tree. A folder that contains a DEFAULT_GROUP folder with files, or .metadata.yml, is treated as an unpacked ZIP (--root-group ""). The type follows from the file extension. See docs/reference/commands.md for details.

Links within the folder are followed, and one that leaves it stops the import. Texts are imported as UTF-8. A byte order mark is kept only in the files of an export. Hidden files and editor backups are ignored. Any other file that can't be imported is skipped with a reason, and the command fails after importing the rest. Importing the same files again changes nothing. Attributes that PATH does not contain, such as descriptions, are kept. Nothing is deleted: an import into a stage lists the configurations that PATH lacks.

An SQL dump of MySQL or PostgreSQL is read without a database, also as the only file of an archive, in the character set that it declares. All its namespaces are imported, and created if they are missing. --namespace selects one of them or, if only one has configurations, names another target.

` + everythingHelp + `

Exit codes: 0 everything was imported or is already up to date, 1 failed completely or in part, nothing to import, or a file was skipped (also with --dry-run), 2 invalid usage, 5 with --everything: the data changed during the confirmation.`
}

// Run implements the command.
func (c *ImportCmd) Run(env *command.Env) error {
	if c.Everything {
		return c.everything(env)
	}
	path, err := env.InputFile(c.Path)
	if err != nil {
		return err
	}
	dump, err := source.OpenDump(c.Path, path, sqldump.Dialect(strings.TrimPrefix(c.Dialect, "auto")), c.Encoding)
	if err != nil {
		return err
	}
	if dump == nil && c.Namespace == "" {
		return command.Usage("missing flags: --namespace=ID")
	}
	server, err := c.ProvideClient(env)
	if err != nil {
		return err
	}
	server.SendReason(c.Emergency)
	c.Operator = cmp.Or(c.Operator, env.Getenv("USER"))
	if dump != nil {
		return c.importDump(env, server, dump)
	}
	if c.Dialect != "auto" {
		server.Warn("--dialect has no effect, because " + c.Path + " is not an SQL dump")
	}
	options := source.Options{
		RootGroup: c.RootGroup, Encoding: c.Encoding, IsPublished: source.Published(env, server, c.Namespace),
		MaxContent: source.Limit(env, server),
	}
	src, err := source.Open(path, options)
	if err != nil {
		return err
	}
	defer src.Close()
	run := c.newImporter(env, server, src)
	return run.report(env.Stdout, run.run())
}

func (c *ImportCmd) newImporter(env *command.Env, server *client.Client, src *source.Source) *importer {
	return &importer{ImportCmd: c, env: env.Progress(c.Flags), server: server, src: src, byState: make(map[string][]int)}
}

// importer is a running import.
type importer struct {
	*ImportCmd
	env             *command.Env
	server          *client.Client
	src             *source.Source
	plan            []apitypes.PlanRow
	byState         map[string][]int // indexes of the items in each state
	done            importResults
	namespaceExists bool
	// dumped is the target if that is a namespace of an SQL dump, otherwise nil.
	dumped *importexport.DumpNamespace
	// added counts the new configurations by group during a dry run. Otherwise it is nil.
	added map[string]int64
	// next lists the stages that follow the imported namespace. pending counts, for each of these stages, the keys that
	// await promotion after the import.
	next    []string
	pending []pendingCount
	// absent lists the files that exist in the stage but are missing from the import, as GROUP/DATAID.
	absent []string
}

func (r *importer) run() error {
	if err := r.prepare(); err != nil {
		return err
	}
	return errors.Join(r.src.SkippedError(), r.finish())
}

// prepare plans the import and shows the plan.
func (r *importer) prepare() error {
	if err := r.loadPlan(); err != nil {
		return err
	}
	if err := r.check(); err != nil {
		return err
	}
	if err := r.sendNames(true); err != nil {
		return err
	}
	r.showPlan()
	r.warn()
	r.warnSyntax()
	return nil
}

// finish imports the valid files, unless the flags or the user prevent it.
func (r *importer) finish() error {
	if r.src.LeavesFolder() {
		return errors.New("a link leaves the folder; nothing was changed")
	}
	conflicts := len(r.byState[stateConflict])
	if conflicts+len(r.byState[stateNew])+len(r.byState[stateSame]) == 0 {
		return fmt.Errorf("nothing to import in %s", r.Path)
	}
	if proceed, err := r.mayWrite(r.env, conflicts, len(r.src.Skipped)); !proceed {
		return err
	}
	if err := r.createNamespace(); err != nil {
		return err
	}
	if err := r.write(); err != nil {
		return err
	}
	r.showPending()
	return nil
}

// mayWrite reports whether the flags and the user allow the import.
func (c *ImportCmd) mayWrite(env *command.Env, conflicts, skipped int) (bool, error) {
	switch {
	case c.Strict && skipped > 0:
		return false, fmt.Errorf("files were skipped and --strict is set; nothing was changed")
	case c.DryRun:
		fmt.Fprintln(env.Stdout, "\nDry run: nothing was changed.")
		if conflicts > 0 && c.Policy == "abort" {
			fmt.Fprintf(env.Stderr, "nacre: warning: without --policy skip or overwrite, the import would be refused: %s with different content\n",
				output.Plural(conflicts, "configuration exists", "configurations exist"))
		}
		return false, nil
	case conflicts > 0 && c.Policy == "abort":
		return false, fmt.Errorf("%s with different content; nothing was changed\nUse --policy skip to keep existing configurations, or --policy overwrite to replace them.", output.Plural(conflicts, "configuration exists", "configurations exist"))
	case conflicts > 0 && c.Policy == "overwrite" && !c.Yes:
		if !env.Confirm(fmt.Sprintf("Overwrite %s?", output.Plural(conflicts, "configuration", "configurations"))) {
			return false, errors.New("nothing was changed")
		}
	}
	return true, nil
}

// warn prints warnings about missing data keys and hidden secrets to standard error.
func (r *importer) warn() {
	keyless, unsure := 0, 0
	for _, state := range []string{stateNew, stateConflict} {
		for _, i := range r.byState[state] {
			if it := &r.src.Items[i]; importexport.IsEncrypted(it.DataID) && it.EncryptedDataKey == "" {
				keyless++
			}
			if r.plan[i].Unsure {
				unsure++
			}
		}
	}
	if unsure > 0 {
		r.server.Warn("secrets can't be compared without the permission r, so " + output.Plural(unsure, "configuration counts", "configurations count") + " as different")
	}
	if keyless > 0 {
		fmt.Fprintf(r.env.Stderr, "nacre: %s encrypted, but %s has no data keys for them: applications cannot decrypt the content\n",
			output.Plural(keyless, "configuration looks", "configurations look"), r.Path)
	}
}

// findNamespace resolves --namespace. The ID of a dump's namespace is never taken for a name.
func (r *importer) findNamespace() error {
	if r.dumped != nil {
		return nil
	}
	id, err := r.server.ExistingNamespace(r.env.Context(), r.Namespace)
	switch r.Namespace, r.namespaceExists = id, err == nil; {
	case err == nil:
	case !client.HasKind(err, fault.NotFound) || id == "":
		return err
	case !r.CreateNamespace:
		return fmt.Errorf("%w\nUse --create-namespace to create it at %s.", err, r.server.URL)
	}
	return nil
}

// loadPlan requests the state of every item from the server.
func (r *importer) loadPlan() error {
	if err := r.findNamespace(); err != nil {
		return err
	}
	if err := r.planAll(); err != nil {
		return err
	}
	for i := range r.plan {
		row := &r.plan[i]
		if row.State == stateInvalid {
			r.src.Skipped = append(r.src.Skipped, source.SkippedFile{
				Path: r.src.Items[i].Path, Kind: source.KindRefused, Text: row.Reason,
			})
			continue
		}
		r.byState[row.State] = append(r.byState[row.State], i)
	}
	return nil
}

func (r *importer) showPlan() {
	out := r.env.Stdout
	fmt.Fprintf(out, "%s to namespace %s at %s\n", r.Path, r.Namespace, r.server.URL)
	if r.src.Note != "" {
		fmt.Fprintf(out, "(%s)\n", r.src.Note)
	}
	if !r.namespaceExists {
		fmt.Fprintf(out, "(namespace %s does not exist yet)\n", r.Namespace)
	}
	fmt.Fprintln(out)
	t := output.NewTable(out)
	t.Row("new", len(r.byState[stateNew]), "will be created")
	t.Row("same", len(r.byState[stateSame]), "are up to date")
	t.Row("conflict", len(r.byState[stateConflict]), map[string]string{
		"abort": "exist with different content: use --policy skip or overwrite", "skip": "exist with different content and are kept", "overwrite": "exist with different content and will be overwritten",
	}[r.Policy])
	t.Row("invalid", len(r.src.Skipped), r.src.Reasons())
	if n := len(r.src.Ignored); n > 0 {
		t.Row("ignored", n, "hidden files, system files, editor backups or documentation")
	}
	t.Flush()
	r.list("new", r.byState[stateNew])
	r.list("conflict", r.byState[stateConflict])
	r.listSkipped()
	r.listAbsent()
	r.src.WriteIgnored(out, r.Verbose)
}

func (r *importer) list(title string, items []int) {
	if len(items) == 0 {
		return
	}
	t := r.section(title, len(items))
	for n, i := range items {
		if !r.Verbose && n == output.MaxShown {
			break
		}
		it := &r.src.Items[i]
		from := ""
		if it.Path != it.Name.String() {
			from = output.Printable(it.Path)
		}
		if differs := onlyAttributes(&r.plan[i]); differs != "" {
			from = strings.TrimSpace(from + " (only attributes differ: " + differs + ")")
		}
		t.Row(it.Group, it.DataID, from)
	}
	more := len(items) - output.MaxShown
	if r.Verbose {
		more = 0
	}
	r.end(t, more)
}

func (r *importer) listSkipped() {
	if len(r.src.Skipped) == 0 {
		return
	}
	// List a few files of each kind, so that a thousand symlinks don't hide the one file that is too large.
	const ofKind = 5
	counts, shown := make(map[string]int), 0
	t := r.section("invalid", len(r.src.Skipped))
	for _, l := range r.src.Skipped {
		if counts[l.Kind]++; r.Verbose || counts[l.Kind] <= ofKind {
			t.Row(output.Printable(l.Path), l.Text)
			shown++
		}
	}
	r.end(t, len(r.src.Skipped)-shown)
}

func (r *importer) section(title string, n int) *output.Table {
	fmt.Fprintf(r.env.Stdout, "\n%s (%d)\n", title, n)
	return output.NewTable(r.env.Stdout)
}

func (r *importer) end(t *output.Table, more int) {
	t.Flush()
	if more > 0 {
		fmt.Fprintf(r.env.Stdout, "  … and %d more; use --verbose to list all\n", more)
	}
}

func (r *importer) createNamespace() error {
	if r.namespaceExists {
		return nil
	}
	n := r.newNamespace()
	return r.server.CreateNamespace(r.env.Context(), n.ID, n.Name, n.Desc)
}

// Limits of one request. Small requests limit the number of commands that the server writes at once, and
// keep the progress bar moving.
const (
	requestItems = 100
	requestBytes = 1 << 20
)

// importResults has the results of an import.
type importResults struct {
	results map[string]int
	rows    map[string]apitypes.ImportRow // by path
	failed  []source.SkippedFile
}

// todo returns the indexes of the items to write: the new ones and, with the overwrite policy, the conflicting ones.
func (r *importer) todo() []int {
	if r.Policy == "overwrite" {
		return slices.Concat(r.byState[stateNew], r.byState[stateConflict])
	}
	return r.byState[stateNew]
}

// write imports the configurations, provided that their content on the server hasn't changed since the preview.
func (r *importer) write() error {
	todo := r.todo()
	done := &r.done
	done.results, done.rows = make(map[string]int), make(map[string]apitypes.ImportRow)
	bar := output.NewProgressBar(r.env.Stderr, "importing", len(todo))
	err := r.send(todo, done, bar)
	bar.End()
	r.showResult(done, len(todo))
	if err == nil {
		err = r.sendNames(false)
	}
	switch {
	case err != nil:
		return err
	case len(done.failed) > 0:
		return fmt.Errorf("%s not written", output.Plural(len(done.failed), "configuration was", "configurations were"))
	}
	return nil
}

func (r *importer) send(todo []int, done *importResults, bar *output.ProgressBar) error {
	batches := source.Batches(todo, requestItems, requestBytes, func(i int) (resource.ConfigKey, int) {
		it := &r.src.Items[i]
		return resource.ConfigKey{Namespace: r.Namespace, Group: it.Group, DataID: it.DataID}, int(it.Size)
	})
	for _, batch := range batches {
		if err := r.sendBatch(batch, done); err != nil {
			return err
		}
		bar.Add(len(batch))
	}
	return nil
}

// noMD5 is a condition that no existing content meets.
const noMD5 = "00000000000000000000000000000000"

// sendBatch sends items in one request. It never replaces a configuration that was created since the preview.
func (r *importer) sendBatch(batch []int, done *importResults) error {
	policy := "skip"
	if slices.ContainsFunc(batch, func(i int) bool { return r.plan[i].State != stateNew }) {
		policy = "overwrite"
	}
	var items []apitypes.ImportItem
	var paths []string
	for _, i := range batch {
		path := r.src.Items[i].Path
		content, err := r.src.Content(i)
		if err != nil {
			done.fail(path, err.Error())
			continue
		}
		item := r.item(i, content)
		if policy == "overwrite" && r.plan[i].State == stateNew {
			item.IfMD5 = noMD5
		}
		items = append(items, item)
		paths = append(paths, path)
	}
	if items == nil {
		return nil
	}

	rows, err := r.publish(policy, items)
	status := client.StatusCode(err)
	refused := status != 0 && status != http.StatusServiceUnavailable
	if refused && len(items) == 1 {
		done.fail(paths[0], err.Error())
		return nil
	}
	if client.IsUnknown(err) {
		done.results["unknown"] += len(items)
	}
	for j, row := range rows {
		done.count(paths[j], row)
		if r.added != nil && row.Result == "created" {
			r.added[items[j].Group]++
		}
	}
	return err
}

func (r *importer) item(i int, content []byte) apitypes.ImportItem {
	it := &r.src.Items[i]
	out := apitypes.ImportItem{Group: it.Group, DataID: it.DataID, Content: string(content), GivenAttributes: it.Given()}
	if r.plan[i].State == stateNew {
		out.Type = &it.Type
		return out
	}
	out.IfMD5 = r.plan[i].MD5
	out.Keep = r.Policy != "overwrite" && !it.IsSecret() // only compared, as in keepAttributes
	return out
}

func (w *importResults) fail(path, reason string) {
	w.results["failed"]++
	w.rows[path] = apitypes.ImportRow{Result: "failed", Reason: reason}
	w.failed = append(w.failed, source.SkippedFile{Path: path, Text: reason})
}

func (w *importResults) count(path string, row apitypes.ImportRow) {
	switch row.Result {
	case "created", "updated", "same":
		w.results[row.Result]++
		w.rows[path] = row
	case "skipped":
		w.fail(path, "changed by someone else since the preview")
	default:
		w.fail(path, cmp.Or(row.Reason, row.Result))
	}
}

func (r *importer) showResult(done *importResults, todo int) {
	out := r.env.Stdout
	skipped := 0
	if r.Policy == "skip" {
		skipped = len(r.byState[stateConflict])
	}
	same := len(r.byState[stateSame])
	shown := 0
	for _, n := range done.results {
		shown += n
	}
	fmt.Fprintln(out, "\nresult")
	t := output.NewTable(out)
	t.Row("created", done.results["created"])
	t.Row("updated", done.results["updated"])
	t.Row("same", done.results["same"]+same)
	t.Row("skipped", skipped)
	t.Row("failed", done.results["failed"])
	if n := done.results["unknown"]; n > 0 {
		t.Row("unknown", n)
	}
	if shown < todo {
		t.Row("not attempted", todo-shown)
	}
	t.Row("invalid", len(r.src.Skipped))
	t.Flush()
	if len(done.failed) > 0 {
		t := r.section("failed", len(done.failed))
		for _, f := range done.failed {
			t.Row(output.Printable(f.Path), f.Text)
		}
		t.Flush()
	}
}
