package configs

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/nacre-server/nacre/cli/internal/client"
	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/cli/internal/output"
	"github.com/nacre-server/nacre/server/base/apitypes"
)

// PromoteCmd carries changed keys from one environment to the next.
type PromoteCmd struct {
	Files  []string `arg:"" optional:"" name:"file" complete:"config" sep:"none" help:"Configurations of the source: DATAID or GROUP/DATAID (default: all)."`
	From   string   `placeholder:"STAGE" help:"Source: a namespace, or NAMESPACE/WORD if stages share one (default: the stage before the target)."`
	To     []string `placeholder:"STAGE" help:"Targets (default: the stages after the source)."`
	App    string   `placeholder:"NAME" help:"Only the configurations of this application."`
	Change int64    `placeholder:"N" help:"Only the keys that this change has set. nacre history -o json has the number."`

	Key       []string `placeholder:"[FILE:]KEY" sep:"none" help:"Promote only these keys or sections, and those of --set."`
	Include   []string `placeholder:"[FILE:]KEY" sep:"none" help:"Also promote a key that isn't selected by default."`
	Skip      []string `placeholder:"[FILE:]KEY" sep:"none" help:"Leave out a key or section this time."`
	Set       []string `placeholder:"[FILE:]KEY=VALUE" sep:"none" help:"Promote a key with a value for the target."`
	FromFile  []string `placeholder:"[FILE:]KEY=PATH" sep:"none" help:"Like --set, with the value from a file, or from standard input with -."`
	Overwrite bool     `help:"Replace an included content whose lines can't be merged."`
	Keep      []string `placeholder:"[FILE:]KEY" sep:"none" help:"Promote nothing, and keep the target's value until the source changes the key again."`
	Unkeep    []string `placeholder:"[FILE:]KEY" sep:"none" help:"Promote nothing, and stop keeping the target's value."`

	Check   bool   `help:"Only list what is pending, and exit with 4 if anything is."`
	DryRun  bool   `help:"Only show what would change, and exit with 4 if anything would."`
	All     bool   `help:"Also list lasting differences, own values, and missing and kept keys."`
	Diff    bool   `help:"Also show the changed lines."`
	Yes     bool   `short:"y" help:"Promote without confirmation."`
	Comment string `short:"m" placeholder:"TEXT" help:"Reason, for the history and for requests."`
	rolloutFlags
	output.Flags
	client.ServerFlags
}

// Help implements kong.HelpProvider.
func (*PromoteCmd) Help() string {
	return `Carries the keys that were changed in the source, and for which the target still has an old value. All other bytes of the target stay. ` +
		`Secrets, removals and values that may belong to the source need a decision: --set, --include, --skip or --keep. FILE: without a key is the whole file.

Each target gets all its changes or none. One that requires an approval gets a request.

Exit codes: 0 done or nothing pending, 4 --check or --dry-run found something, 3 not found, 5 changed since the preview, ` +
		`1 a target was refused or pending keys were left, 2 invalid usage.`
}

const promotionsPath = "/promotions"

// Run implements the command.
func (c *PromoteCmd) Run(env *command.Env, server *client.Client) error {
	body, err := c.choices(env)
	if err != nil {
		return err
	}
	keeps := len(c.Keep)+len(c.Unkeep) > 0
	switch {
	case c.From == "" && len(c.To) == 0:
		return command.Usage("missing --from or --to, such as --to prod")
	case keeps && (body.Choices != nil || c.Check || c.DryRun || c.Rollout != nil):
		return command.Usage("--keep and --unkeep cannot be combined with other choices, --check, --dry-run or --rollout")
	case c.Check && body.Choices != nil:
		return command.Usage("--check cannot be combined with choices of keys; use --dry-run")
	case keeps:
		err = c.keep(env, server)
	case c.Check:
		err = c.check(env, server)
	default:
		err = c.promote(env, server, body)
	}
	if err != nil && strings.HasPrefix(err.Error(), "unknown path") {
		return fmt.Errorf("%s is too old for promotions; upgrade it%s", server.URL, server.PathHint())
	}
	return client.AsConflict(client.AsNotFound(c.withServerHint(env, err)))
}

func (c *PromoteCmd) query() url.Values {
	query := url.Values{"to": c.To, "file": c.Files}
	if c.From != "" {
		query.Set("from", c.From)
	}
	if c.App != "" {
		query.Set("app", c.App)
	}
	if c.Change != 0 {
		query.Set("change", strconv.FormatInt(c.Change, 10))
	}
	return query
}

// listsAll reports whether all differences are listed. For a named file or change, they explain why nothing is pending.
func (c *PromoteCmd) listsAll() bool { return c.All || c.Files != nil || c.Change != 0 }

// choiceOf parses [FILE:]KEY. Data IDs may have colons, and a key with one needs a colon before it.
func choiceOf(name string) apitypes.PromotionChoice {
	if key, ok := strings.CutPrefix(name, ":"); ok {
		return apitypes.PromotionChoice{Key: key}
	}
	i := strings.LastIndexByte(name, ':')
	return apitypes.PromotionChoice{File: name[:max(i, 0)], Key: name[i+1:]}
}

func (c *PromoteCmd) choices(env *command.Env) (body apitypes.PromotionBody, err error) {
	body.Only = len(c.Key) > 0
	for _, name := range slices.Concat(c.Key, c.Include) {
		choice := choiceOf(name)
		choice.Overwrite = c.Overwrite
		body.Choices = append(body.Choices, choice)
	}
	readStdin := false
	for i, pair := range slices.Concat(c.Set, c.FromFile) {
		name, value, ok := cutPair(pair)
		if !ok { // the argument may be a password
			return body, command.Usage("--set and --from-file need KEY=VALUE, such as pool.size=20")
		}
		if i >= len(c.Set) {
			if value == "-" && readStdin {
				return body, command.Usage("only one value can come from standard input")
			}
			readStdin = readStdin || value == "-"
			value, err = readValue(env, value)
			if err != nil {
				return body, err
			}
		}
		if !utf8.ValidString(name + value) {
			return body, command.Usage("the key %q or its value is not valid UTF-8", name)
		}
		choice := choiceOf(name)
		choice.Value = &value
		body.Choices = append(body.Choices, choice)
	}
	body.Choices = append(body.Choices, skipsOf(c.Skip)...)
	return body, nil
}

func skipsOf(names []string) (list []apitypes.PromotionChoice) {
	for _, name := range names {
		choice := choiceOf(name)
		choice.Skip = true
		list = append(list, choice)
	}
	return list
}

func (c *PromoteCmd) keep(env *command.Env, server *client.Client) error {
	body := apitypes.KeepBody{Choices: skipsOf(c.Unkeep)}
	for _, name := range c.Keep {
		body.Choices = append(body.Choices, choiceOf(name))
	}
	var a apitypes.KeepAnswer
	if err := server.Call(env.Context(), http.MethodPost, promotionsPath+"/keep", c.query(), body, &a); err != nil {
		return err
	}
	return c.Print(env.Stdout, a, func() error {
		_, err := fmt.Fprintf(env.Stdout, "Saved the decision for %s.\n", output.Plural(a.Keys, "key", "keys"))
		return err
	})
}

func (c *PromoteCmd) check(env *command.Env, server *client.Client) error {
	query := c.query()
	query.Set("all", strconv.FormatBool(c.listsAll()))
	var a apitypes.PromotionAnswer
	if err := server.Get(env.Context(), promotionsPath, query, &a); err != nil {
		return err
	}
	err := c.Print(env.Stdout, a, func() error { return c.preview(env, env.Stdout, &a) })
	for _, t := range a.Targets {
		if t.Result == "refused" && t.Pending == 0 { // nothing is known of it
			err = errors.Join(err, fmt.Errorf("%s: %s", t.Name, t.Error))
		}
	}
	if err == nil && slices.ContainsFunc(a.Targets, func(t apitypes.PromotionTarget) bool { return t.Pending > 0 }) {
		return command.Exit(command.ExitDiffers, nil)
	}
	return err
}

func (c *PromoteCmd) promote(env *command.Env, server *client.Client, body apitypes.PromotionBody) (err error) {
	ctx := env.Context()
	body.Rollout, err = c.rolloutPlan(ctx, server)
	if err != nil {
		return err
	}
	query := c.query()
	query.Set("all", strconv.FormatBool(c.listsAll()))
	(&changeFlags{Comment: c.Comment}).addTo(query, env)
	query.Set("dryRun", "true")
	var a apitypes.PromotionAnswer
	if err := server.Call(ctx, http.MethodPost, promotionsPath, query, body, &a); err != nil {
		return err
	}
	if err := c.preview(env, progressTo(env, &c.Flags), &a); err != nil {
		return err
	}
	var planned []string
	for _, t := range a.Targets {
		if t.Result == "planned" {
			planned = append(planned, t.Name)
		}
	}
	if c.DryRun || planned == nil {
		err := errors.Join(c.PrintData(env.Stdout, a), shortfallsOf(&a))
		if err == nil && planned != nil {
			return command.Exit(command.ExitDiffers, nil)
		}
		return err
	}
	if !c.Yes && !env.Confirm("Promote to "+strings.Join(planned, ", ")+"?") {
		return errors.New("nothing was changed")
	}
	query.Del("dryRun")
	query.Set("plan", a.Plan)
	a = apitypes.PromotionAnswer{}
	if err := server.Call(ctx, http.MethodPost, promotionsPath, query, body, &a); err != nil {
		return err
	}
	return errors.Join(c.Print(env.Stdout, a, func() error { return printResults(env.Stdout, &a) }), shortfallsOf(&a))
}

// shortfallsOf returns an error for refused targets, and for pending keys that were left.
func shortfallsOf(a *apitypes.PromotionAnswer) (err error) {
	const most = 10
	for _, t := range a.Targets {
		switch left := strings.Join(t.Left[:min(most, len(t.Left))], ", "); {
		case t.Error != "":
			err = errors.Join(err, fmt.Errorf("%s: %s: %s", t.Name, t.Result, t.Error))
		case len(t.Left) > most:
			left += fmt.Sprintf(" and %d more", len(t.Left)-most)
			fallthrough
		case left != "":
			err = errors.Join(err, fmt.Errorf("%s: not promoted: %s; decide with --set, --include, --skip or --keep", t.Name, output.Printable(left)))
		}
	}
	return err
}

func printResults(w io.Writer, a *apitypes.PromotionAnswer) (err error) {
	for _, t := range a.Targets {
		carried, rollout := 0, ""
		for _, f := range t.Files {
			if f.Diff != "" {
				carried++
			}
			rollout = cmp.Or(rollout, f.Rollout)
		}
		files := output.Plural(carried, "configuration", "configurations")
		text := t.Result
		switch {
		case t.Result == "requested":
			text = fmt.Sprintf("requested %s as request %d, which another user must approve", files, t.Request)
		case rollout != "":
			text = fmt.Sprintf("started rollout %s for %s", rollout, files)
		case t.Result == "published":
			text = strings.TrimSuffix(fmt.Sprintf("published %s as change set %s", files, a.Set), " as change set ")
		}
		_, err = fmt.Fprintf(w, "%s: %s\n", output.Printable(t.Name), text)
	}
	return err
}

// preview prints a table for each target.
func (c *PromoteCmd) preview(env *command.Env, w io.Writer, a *apitypes.PromotionAnswer) error {
	for _, t := range a.Targets {
		title := output.Printable(a.Name + " → " + t.Name)
		switch {
		case t.Error != "" && len(t.Files) == 0:
			continue
		case t.Pending == 0:
			fmt.Fprintf(w, "%s: nothing is pending since %s, where the history starts. Hidden values are not compared.\n", title, output.LocalTime(a.SinceMs))
		case t.Approval:
			fmt.Fprintf(w, "%s: %d pending, approval required\n", title, t.Pending)
		default:
			fmt.Fprintf(w, "%s: %d pending\n", title, t.Pending)
		}
		if err := c.printFiles(env, w, t.Files, t.Left); err != nil {
			return err
		}
	}
	return nil
}

func (c *PromoteCmd) printFiles(env *command.Env, w io.Writer, files []apitypes.StageFile, left []string) error {
	if len(files) == 0 {
		return nil
	}
	table := output.NewColumns(w, "FILE", "KEY", "TARGET", "SOURCE", "CHANGED", "ACTION")
	for _, f := range files {
		name := strings.TrimPrefix(f.Group+"/"+f.DataID, "DEFAULT_GROUP/")
		if f.New {
			table.Row(name, "(new file)", "-", "-", describeStageChange(f.Keys[0].Change), actionOnNew(&f))
		}
		for _, k := range f.Keys {
			if f.New && (k.Caution == "" || k.State != "pending" && !k.Selected) {
				continue
			}
			key := cmp.Or(k.Key, "(content)")
			if k.Profile != "" {
				key += " (" + k.Profile + ")"
			}
			action := actionOn(&k)
			isLeft := slices.Contains(left, strings.TrimSuffix(f.DataID+":"+k.Key, ":"))
			if k.State == "pending" && !k.Selected && !isLeft {
				action = "skip"
				if f.Problem != "" {
					action = "refused"
				}
			}
			table.Row(name, key, shortValue(k.Target), shortValue(k.Source), describeStageChange(k.Change), action)
		}
	}
	if err := table.Flush(); err != nil {
		return err
	}
	for _, f := range files {
		if f.OpenRequest != 0 {
			fmt.Fprintf(w, "Request %d already changes %s.\n", f.OpenRequest, f.TargetDataID)
		}
		// The table shows neither a content nor a typed value.
		if c.Diff || f.Keys[0].Key == "" || len(c.Set)+len(c.FromFile) > 0 {
			if err := writeDiff(env, w, f.Diff); err != nil {
				return err
			}
		}
	}
	return nil
}

func shortValue(value *string) string {
	const most = 40
	if value == nil {
		return "-"
	}
	text := []rune(cmp.Or(strings.ReplaceAll(*value, "\n", `\n`), `""`))
	if len(text) > most {
		text = append(text[:most-1], '…')
	}
	return output.Printable(string(text))
}

func describeStageChange(ch *apitypes.StageChange) string {
	if ch == nil || ch.AtMs == 0 {
		return "-"
	}
	text := strings.TrimSpace(output.LocalTime(ch.AtMs) + " " + ch.Operator)
	if ch.Incident != "" {
		text += ", followed by an incident"
	}
	return text
}

var (
	stateTexts = map[string]string{
		"own": "own value", "undone": "undone in the target", "hotFix": "hot fix in the target", "lasting": "lasting difference",
		"missing": "missing in the target", "kept": "kept", "unknown": "decide: the content is secret",
	}
	cautionTexts = map[string]string{
		"secret": "has a secret", "stage": "names the source's stage", "address": "internal address", "removal": "removal",
		"blocked": "another key is in the way", "changedAgain": "changed again since",
	}
)

func actionOn(k *apitypes.StageKey) string {
	switch {
	case k.Selected && k.Overwrites:
		return "overwrite"
	case k.Selected && k.Source == nil:
		return "remove"
	case k.Selected && k.MovedFrom != "":
		return "promote with the target's value of " + k.MovedFrom
	case k.Selected:
		return "promote"
	case k.Caution == "invalid":
		return "decide: one side has a syntax error"
	case k.State != "pending":
		return cmp.Or(stateTexts[k.State], k.State)
	case k.Caution == "":
		return "skip"
	}
	return "decide: " + cmp.Or(cautionTexts[k.Caution], k.Caution)
}

func actionOnNew(f *apitypes.StageFile) string {
	switch {
	case f.Diff != "":
		return "create"
	case f.Problem != "":
		return "decide on its keys"
	}
	return actionOn(&apitypes.StageKey{State: f.Keys[0].State})
}

// printOrigin says where a requested change came from, and how it went there. o may be nil.
func printOrigin(env *command.Env, o *apitypes.Origin) {
	if o == nil {
		return
	}
	printLine(env, "Promoted from %s/%s/%s, revision %d", o.Namespace, o.Group, o.DataID, o.Revision)
	if o.Change == nil || o.Progress == nil {
		return
	}
	printLine(env, "Changed there at %s; state: %s.", describeStageChange(o.Change), cmp.Or(stageTexts[o.Progress.Stage], o.Progress.Stage))
	for _, f := range o.Progress.Files {
		printLine(env, "%d of %d clients there have fetched it.", f.Have, f.Clients)
	}
}
