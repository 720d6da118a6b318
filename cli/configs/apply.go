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
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/config/importexport"
)

// ApplyCmd makes a namespace match a folder.
type ApplyCmd struct {
	Dir        string  `arg:"" help:"Folder with a file for each configuration, in the layout of nacre import and nacre export --format folder."`
	Namespace  string  `short:"n" placeholder:"ID" help:"Namespace ID or name (default: that of the context, or public). It must exist."`
	Request    bool    `help:"Request an approval instead of applying the changes; another user must approve them."`
	DryRun     bool    `help:"Show the changes without making them; exits with 4 if there are any."`
	Prune      bool    `help:"Delete configurations that an earlier apply --prune published and whose files are gone."`
	Name       string  `default:"apply" placeholder:"NAME" help:"Tag that marks the configurations of this folder for --prune. Use one per repository."`
	Force      bool    `help:"Let --prune delete more than half of the marked configurations."`
	RootGroup  *string `placeholder:"GROUP" help:"Group for files in the root of the folder (default: DEFAULT_GROUP)."`
	Diff       bool    `help:"Print the changed lines."`
	NoValidate bool    `help:"Also publish content with syntax errors."`
	Yes        bool    `short:"y" help:"Apply without confirmation."`
	Comment    string  `short:"m" placeholder:"TEXT" help:"Reason, for the history."`
	rolloutFlags
	Wait time.Duration `placeholder:"DURATION" help:"With --rollout: wait up to this long for each rollout; fail unless all complete."`
	output.Flags
	client.ServerFlags
}

// Help implements kong.HelpProvider.
func (*ApplyCmd) Help() string {
	return `Shows what would change, asks in a terminal, and makes all changes together or none of them. Up to 1,000 changes with 8 MiB fit into one step; more need several, and if one fails, another run completes the rest.

A file .metadata.yml in the folder, as nacre export --metadata writes it, sets types, descriptions, applications, tags and owners. Attributes that it doesn't list stay as they are on the server.

Links are followed, and UTF-16 and GBK are converted to UTF-8. Hidden files and editor backups are ignored. Any other file that can't be published stops the command before it changes anything; --dry-run also fails for changes that the server would refuse.

With --rollout, each changed configuration gets a guarded rollout, or a request, of its own. Only contents of existing configurations can change that way.

--prune marks the configurations with a tag, and deletes only those with the tag. A folder that is empty, or that misses more than half of them, is refused.

Exit codes: 0 applied or nothing to do, 4 --dry-run found changes, 5 a configuration changed in the meantime and nothing was applied, 1 failed or not confirmed, 2 invalid usage.`
}

// Limits of one step. A step is one request, whose changes the server applies atomically.
const (
	stepChanges = 1000
	stepBytes   = 8 << 20
	maxTags     = 5 // per configuration
)

// Actions of nacre apply.
const (
	actionCreate = "create"
	actionUpdate = "update"
	actionMark   = "mark" // only adds the tag for --prune
	actionDelete = "delete"
)

// plannedChange is one change in the plan. Path is the source file and Changes is a summary for the user. `body` is
// sent to the server, `size` is the content length in bytes, and `diff` holds the old and new content.
type plannedChange struct {
	Action   string `json:"action"`
	Group    string `json:"group"`
	DataID   string `json:"dataId"`
	Path     string `json:"path,omitempty"`
	Changes  string `json:"changes,omitempty"`
	Revision uint64 `json:"revision,omitempty"`
	Unsure   bool   `json:"unsure,omitempty"`
	Rollout  string `json:"rollout,omitempty"`
	body     map[string]any
	size     int
	diff     [2]diffSide
}

// pendingRequest is an open request for approval.
type pendingRequest struct{ ID uint64 }

// applyReport is the result of nacre apply as JSON.
type applyReport struct {
	Server    string                 `json:"server"`
	Namespace string                 `json:"namespace"`
	DryRun    bool                   `json:"dryRun"`
	Applied   bool                   `json:"applied"`
	Requests  []uint64               `json:"requests,omitempty"`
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
}

// Run implements the command.
func (c *ApplyCmd) Run(env *command.Env, server *client.Client) error {
	r := &applier{ApplyCmd: c, env: env, server: server}
	if strings.ContainsAny(c.Name, ", ") || c.Name == "" || len(c.Name) > 64 {
		return command.Usage("--name is %q, must have 1 to 64 characters without commas and blanks", c.Name)
	}
	if c.Wait != 0 && (c.Rollout == nil || c.Request) {
		return command.Usage("--wait needs --rollout, and cannot be combined with --request")
	}
	plan, err := c.rolloutPlan(env.Context(), server)
	if err != nil {
		return err
	}
	if r.src, err = source.OpenInput(env, c.Dir, c.RootGroup); err != nil {
		return err
	}
	defer r.src.Close()
	if len(r.src.Items)+len(r.src.Skipped) == 0 {
		r.src.WriteNotes(env.Stderr, false)
		return fmt.Errorf("%s has no configurations; nothing was changed", c.Dir)
	}
	if err := r.plan(); err != nil {
		return err
	}
	for _, change := range r.report.Changes {
		if plan != nil {
			change.body["rollout"] = plan
		}
	}
	if err := r.check(); err != nil {
		return err
	}
	warnOfRollouts(env, server, r.namespace, func(k resource.ConfigKey) bool {
		return slices.ContainsFunc(r.src.Items, func(it source.Item) bool { return it.Group == k.Group && it.DataID == k.DataID }) &&
			!slices.ContainsFunc(r.report.Changes, func(c *plannedChange) bool { return c.Group == k.Group && c.DataID == k.DataID })
	})
	if err := r.finish(); err != nil || c.Wait <= 0 {
		return err
	}
	var failures []error
	for _, change := range r.report.Changes {
		_, err := awaitRollout(env, server, change.Rollout, c.Wait, progressTo(env, &c.Flags))
		failures = append(failures, err)
	}
	return errors.Join(failures...)
}

// plan compares the folder with the server and adds the necessary changes to the report.
func (r *applier) plan() error {
	var err error
	if r.namespace, err = r.server.ExistingNamespace(r.env.Context(), r.Namespace); err != nil {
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
	for i := range r.src.Items {
		if err := r.compare(i); err != nil {
			return err
		}
	}
	if r.Prune && len(r.src.Skipped) == 0 { // a skipped file may belong to any configuration
		return r.prune(all)
	}
	return nil
}

// compare plans the change for a file, if it needs one.
func (r *applier) compare(i int) error {
	it := &r.src.Items[i]
	current := r.existing[it.Name]
	marked := !r.Prune || current != nil && slices.Contains(current.Tags, r.Name)
	given := it.Given()
	if current != nil && current.MD5 == it.MD5 && marked && !r.mayDiffer(current, given) {
		r.report.Unchanged++
		return nil
	}
	content, err := r.src.Content(i)
	if err != nil {
		return fmt.Errorf("%s: %w", output.Printable(it.Path), err)
	}
	p := &publication{key: resource.ConfigKey{Namespace: r.namespace, Group: it.Group, DataID: it.DataID}, content: string(content), attributes: given}
	c := &plannedChange{Action: actionCreate, Group: it.Group, DataID: it.DataID, Path: it.Path, size: len(content)}
	if current == nil {
		p.attributes["type"], p.attributes["ifAbsent"] = it.Type, true
	} else {
		c.Action = actionUpdate
		if p.before, err = r.server.ExistingConfig(r.env.Context(), p.key); err != nil {
			return err
		}
		if tags, ok := p.attributes["tags"].([]string); ok {
			if len(keepSecret(tags, p.before.Tags)) > len(tags) {
				r.server.Warn(p.key.String() + " keeps the tag secret, which the metadata lacks; remove it in the console or with the API")
			}
			p.attributes["tags"] = r.withMark(tags, p.before.Tags)
		}
		p.attributes["ifRevision"] = p.before.Revision
		_, hasKey := p.attributes["encryptedDataKey"]
		switch {
		case p.before.Content == p.content:
			p.attributes["encryptedDataKey"] = p.before.EncryptedDataKey
			if len(p.changes()) == 0 && marked {
				r.report.Unchanged++
				return nil
			}
			if len(p.changes()) == 0 {
				c.Action = actionMark
			}
		case hasKey:
		case p.before.EncryptedDataKey != "":
			r.refuse(it.Path, "encrypted", "%s is encrypted: applications cannot decrypt new content without its key; publish it with nacre put --data-key", p.key)
			return nil
		}
	}
	if !r.NoValidate {
		if err := p.validate(r.env.Stderr); err != nil {
			r.refuse(it.Path, kindSyntax, "%v", err)
		}
	}
	if r.Prune && !marked && !slices.Contains(p.tags(), r.Name) {
		tags := p.tags()
		if len(tags) >= maxTags {
			r.refuse(it.Path, "too many tags", "%s has %d tags, so there is no room for the tag %s that --prune needs", p.key, len(tags), r.Name)
			return nil
		}
		p.attributes["tags"] = append(slices.Clone(tags), r.Name)
	}
	before := ""
	if p.before != nil {
		before = p.before.Content
	}
	if c.Action == actionCreate {
		c.Changes = summarize(p.contentType(), before, p.content)
	}
	if c.Action == actionUpdate {
		c.Changes = strings.Join(p.changes(), ", ")
	}
	if c.Action != actionMark {
		c.diff = [2]diffSide{{name: p.key.String(), content: before}, {name: it.Path, content: p.content}}
	}
	c.body = p.attributes
	c.body["group"], c.body["dataId"], c.body["content"] = it.Group, it.DataID, p.content
	r.report.Changes = append(r.report.Changes, c)
	return nil
}

// mayDiffer reports whether the attributes of a listed configuration may differ from the metadata. False positives
// are possible, because list rows don't contain all attributes.
func (r *applier) mayDiffer(current *client.ConfigRow, given map[string]any) bool {
	for name, value := range given {
		var is any
		switch name {
		case "type":
			is = current.Type
		case "appName":
			is = current.AppName
		case "desc":
			is = current.Desc
		case "tags":
			tags, _ := value.([]string)
			is, value = fmt.Sprint(current.Tags), fmt.Sprint(r.withMark(tags, current.Tags))
		default:
			is = ""
		}
		if is != value {
			return true
		}
	}
	return false
}

// withMark returns the tags from the metadata, plus secret and the tag for --prune if the configuration has them. If
// the result differs from the current tags only in order, it returns the current tags.
func (r *applier) withMark(tags, current []string) []string {
	if tags = keepSecret(tags, current); slices.Contains(current, r.Name) && !slices.Contains(tags, r.Name) {
		tags = append(slices.Clone(tags), r.Name)
	}
	if slices.Equal(slices.Sorted(slices.Values(tags)), slices.Sorted(slices.Values(current))) {
		return current
	}
	return tags
}

// stepError adds advice to the error of a failed step. done is the number of changes that earlier steps made.
func (r *applier) stepError(err error, done int) error {
	if done > 0 && r.Request {
		return fmt.Errorf("%w\n%d of %d changes were requested. Run the command again when they are published, to request the rest.", err, done, len(r.report.Changes))
	}
	if done > 0 && r.Rollout != nil {
		return fmt.Errorf("%w\n%d of %d rollouts were started. Run the command again when they have ended, to start the rest.", err, done, len(r.report.Changes))
	}
	if done > 0 { // not ExitConflict, which means that nothing was written
		return fmt.Errorf("%w\n%d of %d changes were applied. Run the command again to apply the rest.", err, done, len(r.report.Changes))
	}
	if err = client.AsConflict(err); command.ExitCode(err) == command.ExitConflict {
		return fmt.Errorf("%w\nNothing was applied. Run the command again to see the new changes.", err)
	}
	if client.IsUnknown(err) {
		return fmt.Errorf("%w\n--dry-run shows what is missing.", err)
	}
	return fmt.Errorf("%w\nNothing was applied.", err)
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
			body: map[string]any{"group": current.Group, "dataId": current.DataID, "delete": true, "ifRevision": current.Revision},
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
		err = command.Exit(command.ExitDiffers, nil)
	case !r.Yes && !r.env.Confirm(fmt.Sprintf("%s %s to namespace %s?", r.verb(), output.Plural(len(changes), "change", "changes"), r.namespace)):
		return errors.New("nothing was changed")
	default:
		err = r.apply()
		r.report.Applied = err == nil && !r.Request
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
		if !r.report.Applied {
			return nil
		}
		if r.Rollout != nil {
			_, err := fmt.Fprintf(r.env.Stdout, "Started %s.\n", output.Plural(len(changes), "guarded rollout", "guarded rollouts"))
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
	if r.Diff {
		for _, c := range r.report.Changes {
			if err := writeDiff(r.env, r.env.Stdout, unified(c.diff[0], c.diff[1])); err != nil {
				return err
			}
		}
	}
	r.src.WriteNotes(w, false)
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
	query := url.Values{"namespace": {r.namespace}, "operator": {r.env.Getenv("USER")}}
	if r.Comment != "" {
		query.Set("comment", r.Comment)
	}
	return query
}

// apply sends the changes, in as few steps as possible.
func (r *applier) apply() error {
	var pending []pendingRequest
	if r.Request {
		var err error
		query := url.Values{"namespace": {r.namespace}, "open": {"true"}, "consistency": {"strong"}}
		if pending, err = client.AllPages[pendingRequest](r.env.Context(), r.server, "/requests", query, "requests"); err != nil {
			return err
		}
	}
	done := 0
	for _, step := range r.steps() {
		n, bodies, query := len(step), bodiesOf(step), r.query()
		path := "/changes"
		if r.Request {
			path = "/requests"
			query.Del("operator")
			query.Set("reuse", "true")
		}
		var resp struct {
			ID      uint64
			Changes []plannedChange
		}
		err := r.server.CallOnce(r.env.Context(), nil, http.MethodPost, path, query, map[string]any{"changes": bodies}, &resp)
		if err != nil {
			return r.stepError(err, done)
		}
		if r.Request {
			r.report.Requests = append(r.report.Requests, resp.ID)
			if slices.Contains(pending, pendingRequest{resp.ID}) {
				r.reused = append(r.reused, resp.ID)
			}
			done += n
			continue
		}
		for i, one := range resp.Changes {
			r.report.Changes[done+i].Revision, r.report.Changes[done+i].Rollout = one.Revision, one.Rollout
		}
		done += n
	}
	return nil
}
