package transfer

import (
	"cmp"
	"errors"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/cli/internal/archive"
	"github.com/nacre-server/nacre/cli/internal/client"
	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/cli/internal/output"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/content/mask"
	"github.com/nacre-server/nacre/server/domain/config/importexport"
)

// ExportCmd exports the configurations of a namespace to a ZIP file or a folder.
type ExportCmd struct {
	Namespace string `short:"n" placeholder:"ID" help:"Namespace ID or name (default: that of the context, or public)."`
	Out       string `placeholder:"PATH" help:"ZIP file or folder to write; - for standard output (default: nacos_config_export_<time>.zip in the current folder)."`
	Format    string `enum:"zip,folder,auto" default:"auto" help:"zip or folder (default: folder if --out is a folder or ends with a slash)."`
	Group     string `short:"g" help:"Export only this group."`
	DataID    string `name:"data-id" help:"Export only this data ID; * is a wildcard."`
	RootGroup string `default:"DEFAULT_GROUP" placeholder:"GROUP" empty:"allowed" help:"Group whose files are written to the root of the folder. Empty: every group has its own folder, as in the ZIP."`
	Metadata  bool   `help:"Write types, descriptions, applications, tags and owners to .metadata.yml in the folder, for nacre apply and nacre import."`
	Force     bool   `help:"Overwrite an existing ZIP file. In a folder: replace files without confirmation, also real secrets with placeholders."`
	everythingFlags
	client.ServerFlags
}

// Help implements kong.HelpProvider.
func (*ExportCmd) Help() string {
	return "Nacos and Nacre can import the ZIP file; it includes types, descriptions, applications, tags, owners and the data keys of encrypted configurations. A folder contains the contents and, with --metadata, a file .metadata.yml with the rest. The files are named as described in `nacre import --help`, so that importing them restores the same names. Unchanged files are not rewritten, and other files in the folder are kept. Files that differ are listed and replaced, in a terminal after a question. They keep their modes, and links within the folder are followed. Only you can read the ZIP file and new files. Without the permission r, secrets are exported as placeholders, which replace a real value only with --force.\n\n" + everythingHelp + `

Exit codes: 0 done, 1 failed completely or in part, 2 invalid usage.`
}

// Run implements the command.
func (c *ExportCmd) Run(env *command.Env) error {
	if err := c.checkStdout(env); err != nil {
		return err
	}
	if c.Everything {
		return c.everything(env)
	}
	if err := resource.CheckName(resource.FieldGroup, c.RootGroup); err != nil {
		return command.Usage("--root-group: %v", err)
	}
	folder, err := c.isFolder()
	if err != nil {
		return err
	}
	if c.Metadata && !folder {
		return command.Usage("--metadata requires a folder; a ZIP file always has the metadata")
	}
	if c.namesRootGroup() && !folder {
		return command.Usage("--root-group requires a folder; in a ZIP file, every group has its own folder")
	}
	server, err := c.ProvideClient(env)
	if err != nil {
		return err
	}
	if c.Namespace, err = server.ExistingNamespace(env.Context(), c.Namespace); err != nil {
		return err
	}
	run := &exporter{ExportCmd: c, env: env, server: server}
	if n, err := server.CountConfigs(env.Context(), c.Namespace); err != nil {
		return err
	} else if c.Group == "" && c.DataID == "" {
		run.expected = n
	}
	if folder {
		return run.folder()
	}
	return run.zip()
}

// namesRootGroup reports whether --root-group asks for a layout that only a folder can have.
func (c *ExportCmd) namesRootGroup() bool {
	return c.RootGroup != "" && c.RootGroup != resource.DefaultGroup
}

func (c *ExportCmd) isFolder() (bool, error) {
	info, err := os.Stat(c.Out)
	isDir := err == nil && info.IsDir() && !command.IsStdout(c.Out)
	switch {
	case c.Format == "zip" && isDir:
		return false, command.Usage("--out %s is a folder; --format zip requires a file name", c.Out)
	case c.Format == "folder" && c.Out == "":
		return false, command.Usage("--format folder requires --out with the folder to write")
	case c.Format == "folder" && err == nil && !isDir:
		return false, command.Usage("--out %s is a file; --format folder requires a folder", c.Out)
	case c.Format == "auto":
		return isDir || strings.HasSuffix(filepath.ToSlash(c.Out), "/"), nil
	}
	return c.Format == "folder", nil
}

// place moves a finished export to its name, and returns the name used. Only a file that --out names can be overwritten.
func (c *ExportCmd) place(from, to string) (string, error) {
	switch {
	case c.Out == "":
		return archive.MoveNumbered(from, to)
	case c.Force:
		return to, os.Rename(from, to)
	}
	return to, archive.MoveNew(from, to)
}

// exporter is a running export.
type exporter struct {
	*ExportCmd
	env    *command.Env
	server *client.Client
	// expected is the number of configurations to export, 0 when a filter is set.
	expected int
}

func (r *exporter) query() url.Values {
	q := url.Values{"namespace": {r.Namespace}}
	if r.Group != "" {
		q.Set("group", r.Group)
	}
	if r.DataID != "" {
		q.Set("dataId", r.DataID)
	}
	return q
}

// fetch downloads the ZIP file to a temporary file in dir and opens it. The caller must remove the file.
func (r *exporter) fetch(dir string) (*os.File, *importexport.Archive, error) {
	f, err := archive.CreateTemp(dir)
	if err != nil {
		return nil, nil, err
	}
	a, err := r.fetchInto(f)
	if err != nil {
		f.Close()
		os.Remove(f.Name())
		return nil, nil, err
	}
	return f, a, nil
}

func (r *exporter) fetchInto(f *os.File) (*importexport.Archive, error) {
	if err := r.server.Download(r.env.Context(), "/export", r.query(), f); err != nil {
		return nil, err
	}
	info, err := f.Stat()
	if err != nil {
		return nil, err
	}
	a, err := importexport.Open(f, info.Size(), importexport.Limits{MaxEntries: 1 << 20, MaxUnpacked: 16 << 30, MaxContent: 1 << 30})
	switch code := fault.CodeOf(err); {
	case code == importexport.CodeEmpty || code == importexport.CodeMetadata && r.expected == 0:
		return nil, fmt.Errorf("no configurations to export in namespace %s", r.Namespace)
	case err != nil:
		return nil, fmt.Errorf("invalid ZIP file from %s: %s", r.server.URL, fault.TextOf(err))
	}
	r.warnOfHiddenSecrets(a)
	return a, nil
}

// warnOfHiddenSecrets says how many configurations of an archive have placeholders instead of their secrets.
func (r *exporter) warnOfHiddenSecrets(a *importexport.Archive) {
	n := 0
	for i := range a.Items {
		if content, err := a.Content(i); err == nil && mask.Has(content) {
			n++
		}
	}
	if n > 0 {
		r.server.Warn(fmt.Sprintf("%s hidden secrets, which are exported as %s; exporting them needs the permission r",
			output.Plural(n, "configuration has", "configurations have"), mask.Placeholder))
	}
}

// missing returns an error if the ZIP file has fewer configurations than expected.
func (r *exporter) missing(a *importexport.Archive) error {
	if n := max(r.expected-len(a.Items), len(a.Unrecognized)); n > 0 {
		return fmt.Errorf("%s not exported: deleted meanwhile, or the name contains '.' or '..' as a path element, which a ZIP file cannot contain", output.Plural(n, "configuration was", "configurations were"))
	}
	return nil
}

func (r *exporter) zip() error {
	out := r.Out
	if command.IsStdout(out) {
		return r.zipToStdout()
	}
	if _, err := os.Lstat(out); err == nil && !r.Force {
		return command.Usage("%s exists; use --force to overwrite it", out)
	}
	f, a, err := r.fetch(filepath.Dir(filepath.Clean(out)))
	if err != nil {
		return err
	}
	defer os.Remove(f.Name())
	if err := errors.Join(f.Sync(), f.Close()); err != nil {
		return fmt.Errorf("write ZIP file: %w", err)
	}
	out, err = r.place(f.Name(), cmp.Or(out, importexport.FileName(clock.System{}.Now())))
	if err != nil {
		return fmt.Errorf("write ZIP file: %w", err)
	}
	fmt.Fprintf(r.env.Stdout, "exported %s of namespace %s to %s\n", output.Plural(len(a.Items), "configuration", "configurations"), r.Namespace, out)
	return r.missing(a)
}

func (r *exporter) folder() error {
	f, a, err := r.fetch(r.env.TempDir())
	if err != nil {
		return err
	}
	defer os.Remove(f.Name())
	defer f.Close()
	if err := os.MkdirAll(r.Out, 0o700); err != nil {
		return fmt.Errorf("create folder: %w", err)
	}
	root, err := os.OpenRoot(r.Out)
	if err != nil {
		return fmt.Errorf("open folder: %w", err)
	}
	defer root.Close()
	if r.Metadata && r.dropsMetadata(root) {
		return command.Usage("%s lists configurations that --group or --data-id exclude, and --metadata would replace it; export to another folder", filepath.Join(r.Out, importexport.MetadataFile))
	}
	w := &folderWriter{root: root, archive: a, layout: importexport.Layout{RootGroup: r.RootGroup}, replacesSecrets: r.Force}
	w.plan()
	if r.Metadata {
		if err := w.planMetadata(f); err != nil {
			return err
		}
	}
	fmt.Fprintf(r.env.Stdout, "namespace %s to %s\n\n", r.Namespace, r.Out)
	if err := r.confirmReplacing(w.replaced()); err != nil {
		return err
	}
	if err := w.writeAll(output.NewProgressBar(r.env.Stderr, "writing", len(w.files))); err != nil {
		return err
	}
	r.showFolder(w)
	if len(w.failed) > 0 {
		return fmt.Errorf("%s not written", output.Plural(len(w.failed), "configuration was", "configurations were"))
	}
	return r.missing(a)
}

// confirmReplacing lists the files that the export replaces and, in a terminal, asks before it does.
func (r *exporter) confirmReplacing(names []string) error {
	if len(names) == 0 {
		return nil
	}
	fmt.Fprintf(r.env.Stdout, "to be replaced (%d)\n", len(names))
	for _, name := range names {
		fmt.Fprintf(r.env.Stdout, "  %s\n", output.Printable(name))
	}
	if !r.Force && !r.env.Confirm(fmt.Sprintf("Replace %s in %s?", output.Plural(len(names), "file", "files"), r.Out)) {
		return errors.New("nothing was written")
	}
	fmt.Fprintln(r.env.Stdout)
	return nil
}

// dropsMetadata reports whether the folder has metadata for configurations that this export filters out.
func (r *exporter) dropsMetadata(root *os.Root) bool {
	if r.Group == "" && r.DataID == "" {
		return false
	}
	f, err := root.Open(importexport.MetadataFile)
	if err != nil {
		return false
	}
	defer f.Close()
	all, err := importexport.ReadMetadata(f)
	return err != nil || slices.ContainsFunc(all, func(d importexport.Description) bool { return r.DataID != "" || d.Group != r.Group })
}

func (r *exporter) showFolder(w *folderWriter) {
	out := r.env.Stdout
	t := output.NewTable(out)
	t.Row("written", w.written)
	t.Row("unchanged", w.unchanged)
	t.Row("failed", len(w.failed))
	t.Flush()
	if len(w.failed) > 0 {
		fmt.Fprintf(out, "\nfailed (%d)\n", len(w.failed))
		for _, f := range w.failed {
			t.Row(f.Path, f.Text)
		}
		t.Flush()
	}
	if r.Metadata {
		return
	}
	for _, p := range w.paths {
		if rule, ignored := importexport.Ignore(p); ignored {
			fmt.Fprintf(r.env.Stderr, "nacre: warning: import and apply will ignore %s (%s); export with --metadata to include it\n", output.Printable(p), rule.Rule)
		}
	}
	if n := w.encrypted(); n > 0 {
		fmt.Fprintf(r.env.Stderr, "nacre: %s exported without a data key and cannot be decrypted from the files; use --format zip to include the keys\n",
			output.Plural(n, "encrypted configuration was", "encrypted configurations were"))
	}
	if n := w.described(); n > 0 {
		fmt.Fprintf(out, "\nThe files omit types, descriptions, applications, tags or owners of %s; use --metadata or --format zip to include them.\n", output.Plural(n, "configuration", "configurations"))
	}
}
