package configs

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/nacre-server/nacre/cli/internal/client"
	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/cli/internal/output"
	"github.com/nacre-server/nacre/cli/internal/source"
	"github.com/nacre-server/nacre/server/base/apitypes"
	"github.com/nacre-server/nacre/server/base/charset"
	"github.com/nacre-server/nacre/server/content/mask"
	"github.com/nacre-server/nacre/server/domain/config/importexport"
)

// ApplyCmd makes a namespace match a folder.
type ApplyCmd struct {
	Dir        string           `arg:"" help:"Folder with a file for each configuration, in the layout of nacre import and nacre export --format folder."`
	Namespace  string           `short:"n" placeholder:"ID" help:"Namespace ID or name (default: that of the context, or public). It must exist."`
	Request    bool             `help:"Request an approval instead of applying the changes; another user must approve them."`
	DryRun     bool             `help:"Show the changes without making them; exits with 4 if there are any."`
	Prune      bool             `help:"Delete configurations that an earlier apply --prune published and whose files are gone."`
	Name       string           `default:"apply" placeholder:"NAME" help:"Tag that marks the configurations of this folder for --prune. Use one per repository."`
	Force      bool             `help:"Let --prune delete more than half of the marked configurations."`
	Overwrite  bool             `help:"Also revert what someone has changed on the server since the last apply."`
	RootGroup  *string          `placeholder:"GROUP" empty:"allowed" help:"Group for files in the root of the folder (default: DEFAULT_GROUP)."`
	Encoding   charset.Encoding `placeholder:"NAME" help:"Encoding of the files and names that are not UTF-8, such as gbk. A byte order mark takes precedence."`
	Diff       bool             `help:"Print the changed lines, with secrets hidden."`
	NoValidate bool             `help:"Also publish content with syntax errors."`
	Yes        bool             `short:"y" help:"Apply without confirmation."`
	Comment    string           `short:"m" placeholder:"TEXT" empty:"allowed" help:"Reason, for the history."`
	client.EmergencyFlags
	rolloutFlags
	Wait time.Duration `placeholder:"DURATION" help:"With --rollout: wait up to this long for the rollout; fail unless it completes."`
	output.Flags
	client.ServerFlags
}

// Help implements kong.HelpProvider.
func (*ApplyCmd) Help() string {
	return `Shows what would change, asks in a terminal, and makes all changes together or none of them. Up to 1,000 changes with 8 MiB fit into one step; more need several, and if one fails, another run completes the rest.

It stops if it would revert what someone has changed on the server since the last apply: if a key, or a file without keys, would return to its last applied value. Make that change in the folder, too, or add --overwrite.

A file .metadata.yml in the folder, as nacre export --metadata writes it, sets types, descriptions, applications, tags and owners. Attributes that it doesn't list stay as they are on the server.

Links within the folder are followed, and texts are published as UTF-8 without a byte order mark. Hidden files and editor backups are ignored. Any other file that can't be published stops the command before it changes anything; --dry-run also fails for changes that the server would refuse.

With --rollout, all changed contents are rolled out together. What a rollout can't test is published first, and named as untested: new files, and all files if none has subscribers. A running rollout of just these contents continues. Any other rollout of these configurations is rolled back, as after a git revert.

--prune marks the configurations with a tag, and deletes only those with the tag. Copies, imports and promoted files don't inherit it. A folder that is empty, or that misses more than half of them, is refused.

Exit codes: 0 applied or nothing to do, 4 --dry-run found changes, 5 nothing was applied because it would revert a change, a configuration changed in the meantime or the rollout can't start, 1 failed or not confirmed, 2 invalid usage.`
}

// Limits of one step. A step is one request, whose changes the server applies atomically.
const (
	stepChanges = 1000
	stepBytes   = 8 << 20
)

// Actions of nacre apply.
const (
	actionCreate = "create"
	actionUpdate = "update"
	actionMark   = "mark" // only adds the tag for --prune
	actionStop   = "stop" // only ends a rollout of another content
	actionDelete = "delete"
)

// plannedChange is one change in the plan. Path is the source file and Changes is a summary for the user. `body` is
// sent to the server, `size` is the content length in bytes, and `diff` holds the old and new content without secrets.
type plannedChange struct {
	Action   string                 `json:"action"`
	Group    string                 `json:"group"`
	DataID   string                 `json:"dataId"`
	Path     string                 `json:"path,omitempty"`
	Changes  string                 `json:"changes,omitempty"`
	Revision uint64                 `json:"revision,omitempty"`
	Unsure   bool                   `json:"unsure,omitempty"`
	Rollout  string                 `json:"rollout,omitempty"`
	Disturbs []apitypes.Disturbance `json:"disturbs,omitempty"`
	Untested string                 `json:"untested,omitempty"`
	Reverts  string                 `json:"reverts,omitempty"`
	body     apitypes.ChangeBody
	direct   bool // it is published before the rollout
	// onlyDeclares means that the change only declares a mark that the file already has; see applier.marked. Nothing that the
	// user has changed needs it, so it never makes a run fail or open a request.
	onlyDeclares bool
	size         int
	diff         [2]diffSide
}

// applyReport is the result of nacre apply as JSON.
type applyReport struct {
	Server    string   `json:"server"`
	Namespace string   `json:"namespace"`
	DryRun    bool     `json:"dryRun"`
	Applied   bool     `json:"applied"`
	Requests  []uint64 `json:"requests,omitempty"`
	// Continues has the IDs of running rollouts that already have the contents of the files.
	Continues []string               `json:"continues,omitempty"`
	Changes   []*plannedChange       `json:"changes"`
	Unchanged int                    `json:"unchanged"`
	Skipped   []source.SkippedFile   `json:"skipped"`
	Ignored   []importexport.Ignored `json:"ignored"`
}

// applier is the state of one run of nacre apply. `existing` holds the configurations on the server, and `reused`
// holds the IDs of approval requests that were already open before this run.
type applier struct {
	*ApplyCmd
	env       *command.Env
	server    *client.Client
	src       *source.Source
	namespace string
	existing  map[importexport.Name]*client.ConfigRow
	report    applyReport
	reused    []uint64
	rollout   *apitypes.RolloutPlan
	// secrets are the server's rules, by which the output hides secrets.
	secrets *mask.Rules
	// unchanged has the configurations whose published versions equal their files.
	unchanged []importexport.Name
	// isOldServer means that the server can't find reverts.
	isOldServer bool
}

// Run implements the command.
func (c *ApplyCmd) Run(env *command.Env, server *client.Client) error {
	server.SendReason(c.Emergency)
	r := &applier{ApplyCmd: c, env: env, server: server}
	if strings.ContainsAny(c.Name, ", ") || c.Name == "" || len(c.Name) > 64 {
		return command.Usage("--name is %q, must have 1 to 64 characters without commas and blanks", c.Name)
	}
	if c.Wait != 0 && (c.Rollout == nil || c.Request) {
		return command.Usage("--wait needs --rollout, and cannot be combined with --request")
	}
	if c.Force && !c.Prune {
		server.Warn("--force has no effect without --prune")
	}
	var err error
	r.rollout, err = c.rolloutPlan()
	if err != nil {
		return err
	}
	options := source.Options{
		RootGroup: c.RootGroup, Encoding: c.Encoding, IsEdited: true, IsPublished: source.Published(env, server, c.Namespace),
		MaxContent: source.Limit(env, server),
	}
	if r.src, err = source.OpenInput(env, c.Dir, options); err != nil {
		return err
	}
	defer r.src.Close()
	if len(r.src.Items)+len(r.src.Skipped) == 0 {
		r.src.WriteIgnored(env.Stderr, false)
		return fmt.Errorf("%s has no configurations; nothing was changed", c.Dir)
	}
	if err := r.plan(); err != nil {
		return err
	}
	if err := r.check(); err != nil {
		return err
	}
	if err := r.findReverts(); err != nil {
		return err
	}
	if err := r.finish(); err != nil || c.Wait <= 0 || c.DryRun {
		return err
	}
	var failures []error
	for _, id := range slices.Concat(r.started(), r.report.Continues) {
		_, err := awaitRollout(env, server, id, c.Wait, progressTo(env, &c.Flags))
		failures = append(failures, err)
	}
	return errors.Join(failures...)
}

// started returns the IDs of the rollouts that this run has started.
func (r *applier) started() (ids []string) {
	for _, c := range r.report.Changes {
		if c.Rollout != "" && !slices.Contains(ids, c.Rollout) {
			ids = append(ids, c.Rollout)
		}
	}
	return ids
}

// plan compares the folder with the server and adds the necessary changes to the report.
func (r *applier) plan() error {
	var err error
	if r.namespace, err = r.server.NamespaceToWrite(r.env.Context(), r.Namespace); err != nil {
		return err
	}
	all, err := r.server.ListConfigs(r.env.Context(), url.Values{"namespace": {r.namespace}, "consistency": {"strong"}})
	if err != nil {
		return err
	}
	r.existing = make(map[importexport.Name]*client.ConfigRow, len(all))
	for i := range all {
		r.existing[importexport.Name{Group: all[i].Group, DataID: all[i].DataID}] = &all[i]
	}
	r.report = applyReport{
		Server: r.server.URL, Namespace: r.namespace, DryRun: r.DryRun,
		Changes: []*plannedChange{}, Skipped: append([]source.SkippedFile{}, r.src.Skipped...),
		Ignored: append([]importexport.Ignored{}, r.src.Ignored...),
	}
	if err := r.compareAll(); err != nil {
		return err
	}
	if r.Prune && len(r.src.Skipped) == 0 { // a skipped file may belong to any configuration
		return r.prune(all)
	}
	return nil
}

// stepError adds advice to the error of a failed step. done is the number of changes that earlier steps made.
func (r *applier) stepError(err error, done int) error {
	if done == 0 && r.report.Requests != nil {
		return fmt.Errorf("%w\nOnly the changes that precede the rollout were requested. Run the command again to request the rest.", err)
	}
	if done > 0 && r.Request {
		return fmt.Errorf("%w\n%d of %d changes were requested. Run the command again when they are published, to request the rest.", err, done, len(r.report.Changes))
	}
	if done > 0 { // not ExitConflict, which means that nothing was written
		return client.Unfinished(err, fmt.Sprintf("%d of %d changes were applied", done, len(r.report.Changes)), "apply the rest")
	}
	if client.IsUnknown(err) || !r.Request && r.mayHaveWrittenDirect() {
		return fmt.Errorf("%w\n--dry-run shows what is missing.", err)
	}
	return fmt.Errorf("%w\nNothing was applied.", client.AsConflict(err))
}

// prune plans to delete the tagged configurations whose files no longer exist. A configuration is kept if its file
// is ignored, or would be in an ignored folder.
func (r *applier) prune(all []client.ConfigRow) error {
	present := make(map[importexport.Name]bool, len(r.src.Items))
	for i := range r.src.Items {
		present[r.src.Items[i].Name] = true
	}
	marked, gone := 0, 0
	for i := range all {
		current := &all[i]
		if !slices.Contains(current.Tags, r.Name) {
			continue
		}
		marked++
		if name := (importexport.Name{Group: current.Group, DataID: current.DataID}); present[name] || r.src.Ignores(name) {
			continue
		}
		gone++
		r.report.Changes = append(r.report.Changes, &plannedChange{
			Action: actionDelete, Group: current.Group, DataID: current.DataID,
			body: apitypes.ChangeBody{Group: current.Group, DataID: current.DataID, Delete: true, IfRevision: current.Revision, Rollout: r.rollout},
		})
	}
	if 2*gone > marked && !r.Force {
		return fmt.Errorf("--prune would delete %d of the %d configurations with the tag %s; is %s the right folder?\nNothing was changed. To delete them, add --force.", gone, marked, r.Name, r.Dir)
	}
	return nil
}

// finish shows the plan and applies it.
func (r *applier) finish() error {
	changes := r.report.Changes
	if r.IsText() {
		if err := r.show(r.env.Stdout); err != nil {
			return err
		}
	}
	err := r.refusal()
	switch {
	case err != nil, len(changes) == 0:
	case r.DryRun:
		if slices.ContainsFunc(changes, func(c *plannedChange) bool { return !c.onlyDeclares }) {
			err = command.Exit(command.ExitDiffers, nil)
		}
	case !r.Yes && !r.env.Confirm(fmt.Sprintf("%s %s to namespace %s?", r.verb(), output.Plural(len(changes), "change", "changes"), r.namespace)):
		return errors.New("nothing was changed")
	default:
		err = r.apply()
		r.report.Applied = err == nil && !r.Request
	}
	if err == nil && !r.DryRun {
		err = r.recordUnchanged()
	}
	return errors.Join(r.Print(r.env.Stdout, r.report, func() error {
		for _, id := range r.report.Requests {
			text := "Opened request %d. Another user must approve it: %s/console/requests/request?id=%[1]d\n"
			if slices.Contains(r.reused, id) {
				text = "Request %d already has these changes: %s/console/requests/request?id=%[1]d\n"
			}
			if _, err := fmt.Fprintf(r.env.Stdout, text, id, r.server.URL); err != nil {
				return err
			}
		}
		if ids := r.report.Requests; r.rollout != nil && len(ids) == 2 {
			fmt.Fprintf(r.env.Stdout, "Publish request %d first; request %d starts the rollout.\n", ids[0], ids[1])
		}
		if !r.report.Applied {
			return nil
		}
		if started := r.started(); started != nil {
			_, err := fmt.Fprintf(r.env.Stdout, "Started %s.\n", output.Plural(len(started), "guarded rollout", "guarded rollouts"))
			return err
		}
		_, err := fmt.Fprintf(r.env.Stdout, "Applied %s.\n", output.Plural(len(changes), "change", "changes"))
		return err
	}), err)
}

// show prints the plan as human-readable text.
func (r *applier) show(w io.Writer) error {
	fmt.Fprintf(w, "%s to namespace %s at %s\n", output.Printable(r.Dir), r.namespace, r.server.URL)
	if r.src.Note != "" {
		fmt.Fprintf(w, "(%s)\n", r.src.Note)
	}
	t := output.NewTable(w)
	for _, c := range r.report.Changes {
		t.Row(c.Action, c.Group+"/"+c.DataID, output.Printable(c.Changes))
	}
	t.Flush()
	for _, c := range r.report.Changes {
		for _, d := range c.Disturbs {
			fmt.Fprintln(w, output.Printable(d.Text))
			if d.Kind == "clients" {
				r.server.Mute(d.Text)
			}
		}
		if c.Untested != "" {
			fmt.Fprintf(w, "Untested: %s.\n", output.Printable(c.Untested))
		}
	}
	if r.Overwrite {
		fmt.Fprint(w, r.reverts())
	}
	for _, id := range r.report.Continues {
		fmt.Fprintf(w, "Rollout %s already has these contents.\n", id)
	}
	if r.Diff {
		for _, c := range r.report.Changes {
			if err := writeDiff(r.env, r.env.Stdout, unified(c.diff[0], c.diff[1])); err != nil {
				return err
			}
		}
	}
	r.src.WriteIgnored(w, false)
	_, err := fmt.Fprintf(w, "%s unchanged.\n", output.Plural(r.report.Unchanged, "configuration is", "configurations are"))
	return err
}

func (r *applier) verb() string {
	if r.Request {
		return "Request an approval of"
	}
	return "Apply"
}

// query returns the parameters of a step.
func (r *applier) query() url.Values {
	query := url.Values{"namespace": {r.namespace}, "operator": {r.env.Getenv("USER")}, "exact": {"true"}}
	if r.Comment != "" {
		query.Set("comment", r.Comment)
	}
	return query
}

// apply sends the changes, in as few steps as possible.
func (r *applier) apply() error {
	send := r.publishStep
	if r.Request {
		send = r.requestStep
	}
	done := 0
	for _, step := range r.steps() {
		if err := send(step); err != nil {
			return r.stepError(err, done)
		}
		done += len(step)
	}
	return nil
}

func (r *applier) publishStep(step []*plannedChange) error {
	var resp apitypes.ChangesAnswer
	query := r.withApply(r.query())
	err := r.server.CallOnce(r.env.Context(), nil, http.MethodPost, "/changes", query, apitypes.ChangesBody{Changes: bodiesOf(step)}, &resp)
	for i, row := range resp.Changes {
		step[i].Revision = row.Revision
		step[i].Rollout = row.Rollout
		step[i].Disturbs = row.Disturbs
		if step[i].Untested == "" && row.Untested != "" { // its clients have left since the plan
			r.server.Warn("untested: " + row.Untested)
		}
		step[i].Untested = row.Untested
	}
	return err
}

// requestStep opens a request, or two if some changes precede the rollout. It first stops the rollouts that the plan
// ends, which needs no approval.
func (r *applier) requestStep(step []*plannedChange) error {
	ctx := r.env.Context()
	stopped := make(map[string]bool)
	var direct, others []apitypes.ChangeBody
	for _, c := range step {
		switch {
		case c.direct:
			body := c.body
			body.Rollout = nil
			direct = append(direct, body)
		case c.Action != actionStop:
			others = append(others, c.body)
		}
		for _, d := range c.Disturbs {
			if d.Rollout == "" || stopped[d.Rollout] {
				continue
			}
			query := url.Values{"action": {"stop"}, "comment": {r.Comment}}
			if err := r.server.Call(ctx, http.MethodPost, "/rollouts/"+d.Rollout, query, nil, new(rolloutInfo)); err != nil {
				return err
			}
			stopped[d.Rollout] = true
			fmt.Fprintf(progressTo(r.env, &r.Flags), "Rolled back rollout %s.\n", d.Rollout)
		}
	}
	if err := r.openRequest(direct); err != nil {
		return err
	}
	return r.openRequest(others)
}

func (r *applier) openRequest(changes []apitypes.ChangeBody) error {
	if changes == nil {
		return nil
	}
	ctx := r.env.Context()
	query := url.Values{"namespace": {r.namespace}, "open": {"true"}, "consistency": {"strong"}}
	pending, err := client.AllPages[apitypes.ApprovalBody](ctx, r.server, "/requests", query, "requests")
	if err != nil {
		return err
	}
	var opened apitypes.ApprovalBody
	query = r.withApply(url.Values{"namespace": {r.namespace}, "comment": {r.Comment}, "reuse": {"true"}})
	if err := r.server.CallOnce(ctx, nil, http.MethodPost, "/requests", query, apitypes.ChangesBody{Changes: changes}, &opened); err != nil {
		return err
	}
	r.report.Requests = append(r.report.Requests, opened.ID)
	if slices.ContainsFunc(pending, func(p apitypes.ApprovalBody) bool { return p.ID == opened.ID }) {
		r.reused = append(r.reused, opened.ID)
	}
	return nil
}
