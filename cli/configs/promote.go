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
	"time"
	"unicode/utf8"

	"github.com/nacre-server/nacre/cli/internal/client"
	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/cli/internal/output"
	"github.com/nacre-server/nacre/server/base/apitypes"
	"github.com/nacre-server/nacre/server/base/charset"
	"github.com/nacre-server/nacre/server/base/clock"
)

// PromoteCmd carries changed keys from one environment to the next.
type PromoteCmd struct {
	Files  []string `arg:"" optional:"" name:"file" complete:"config" sep:"none" help:"Configurations of the source: DATAID or GROUP/DATAID (default: all)."`
	From   string   `placeholder:"STAGE" complete:"stage" help:"Source: a namespace, or NAMESPACE/WORD if stages share one (default: the stage before the target)."`
	To     []string `placeholder:"STAGE" complete:"stage" help:"Targets (default: the stages after the source)."`
	App    string   `placeholder:"NAME" help:"Only the configurations of this application."`
	Change int64    `placeholder:"N" help:"Only the keys that this change has set. nacre history -o json has the number."`

	Key       []string         `placeholder:"[FILE:]KEY" complete:"differing-key" sep:"none" help:"Promote only these keys or sections, and those of --set."`
	Include   []string         `placeholder:"[FILE:]KEY" complete:"differing-key" sep:"none" help:"Also promote a key that needs a decision or would be left."`
	Skip      []string         `placeholder:"[FILE:]KEY" complete:"differing-key" sep:"none" help:"Leave out a key or section this time."`
	Set       []string         `placeholder:"[FILE:]KEY=VALUE" complete:"differing-key=value" sep:"none" help:"Promote a key with a value for the target."`
	FromFile  []string         `placeholder:"[FILE:]KEY=PATH" complete:"differing-key=value" sep:"none" help:"Like --set, with the value from a file, or from standard input with -."`
	Encoding  charset.Encoding `placeholder:"NAME" help:"Encoding of the files of --from-file, such as gbk (default: UTF-8). A byte order mark takes precedence."`
	Overwrite bool             `help:"Replace an included content whose lines can't be merged."`
	Keep      []string         `placeholder:"[FILE:]KEY" complete:"differing-key" sep:"none" help:"Keep the target's value until the source changes the key again. In a script, this alone promotes nothing: add --yes."`
	Unkeep    []string         `placeholder:"[FILE:]KEY" complete:"differing-key" sep:"none" help:"Promote nothing, and stop keeping the target's value."`

	Check     bool    `help:"Only list what is pending, and exit with 4 if anything is. The permission to view is enough."`
	DryRun    bool    `help:"Only show what would change, and exit with 4 if anything would."`
	Plan      *string `placeholder:"ID" help:"Publish the plan that a preview printed with this ID, or nothing. Repeat the preview's files and decisions."`
	All       bool    `help:"Also list the differences that are left as they are."`
	Diff      bool    `help:"Also show the changed lines."`
	Yes       bool    `short:"y" help:"Promote without confirmation."`
	Comment   string  `short:"m" placeholder:"TEXT" empty:"allowed" help:"Reason, for the history and for requests."`
	Emergency string  `placeholder:"REASON" help:"Skip the rollout that a target requires, for this reason. Needs the permission e. A target that requires an approval still gets a request."`
	rolloutFlags
	Wait time.Duration `placeholder:"DURATION" help:"With --rollout: wait up to this long for the rollouts; fail unless all complete, or if a target needs an approval."`
	output.Flags
	client.ServerFlags
}

// Help implements kong.HelpProvider.
func (*PromoteCmd) Help() string {
	return `Carries the keys that were changed in the source, and for which the target still has an old value. All other bytes of the target stay. ` +
		`Secrets, addresses, removals, old changes, parts of a change and keys that both stages changed need a decision: --set, --include, --skip or --keep. FILE: without a key is the whole file.

Each preview prints the ID of its plan. In a pipeline, review the output of --check or --dry-run, and publish with --plan ID. Without --plan, whatever has reached the source since the review is published, too.

A file with an open decision waits, and so do the files that were changed together with it. Each target gets all other changes or none. One that requires an approval gets a request.

Exit codes: 0 done or nothing pending, 4 --check or --dry-run found something, 3 not found, 5 changed since the preview, ` +
		`1 a target was refused, a file waits for a decision or --wait failed, 2 invalid usage.`
}

const promotionsPath = "/promotions"

// Run implements the command.
func (c *PromoteCmd) Run(env *command.Env, server *client.Client) error {
	server.SendReason(c.Emergency)
	body, err := c.choices(env, server)
	if err != nil {
		return err
	}
	hasOtherChoices := len(body.Choices) > len(c.Keep)
	hasMode := c.Check || c.DryRun || c.Rollout != nil || c.Plan != nil
	onlyKeeps := c.Keep != nil && !hasOtherChoices && !hasMode
	canConsent := c.Yes || env.IsInteractive()
	switch {
	case c.From == "" && len(c.To) == 0:
		return command.Usage("missing --from or --to, such as --to prod")
	case c.Unkeep != nil && (hasOtherChoices || hasMode):
		return command.Usage("--unkeep cannot be combined with --check, --dry-run, --plan, --rollout or other choices than --keep")
	case c.Wait > 0 && c.Rollout == nil:
		return command.Usage("--wait needs --rollout and a positive duration, such as 30m")
	case c.Unkeep != nil:
		err = c.keep(env, server)
	case onlyKeeps && !canConsent:
		// In a script without --yes, --keep alone promotes nothing. It only records that the target stage keeps its own
		// values for the given keys. Existing scripts rely on this behavior.
		if err = c.keep(env, server); err == nil {
			fmt.Fprintln(env.Stderr, "Nothing was promoted. To promote any other pending keys, add --yes.")
		}
	case c.Check:
		err = c.check(env, server, body)
	default:
		err = c.promote(env, server, body)
	}
	return client.AsConflict(client.AsNotFound(c.withServerHint(env, server, err)))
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

func (c *PromoteCmd) choices(env *command.Env, server *client.Client) (body apitypes.PromotionBody, err error) {
	body.Only = len(c.Key) > 0
	for _, name := range slices.Concat(c.Key, c.Include) {
		choice := choiceOf(name)
		choice.Overwrite = c.Overwrite
		body.Choices = append(body.Choices, choice)
	}
	if c.Encoding != charset.Default && len(c.FromFile) == 0 {
		return body, command.Usage("--encoding requires --from-file")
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
			value, err = readValue(env, server, value, c.Encoding)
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
	for _, name := range c.Keep {
		choice := choiceOf(name)
		choice.Keep = true
		body.Choices = append(body.Choices, choice)
	}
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

// keep stores the decisions of --keep and --unkeep, and promotes nothing.
func (c *PromoteCmd) keep(env *command.Env, server *client.Client) error {
	body := apitypes.KeepBody{Choices: skipsOf(c.Unkeep)}
	for _, name := range c.Keep {
		body.Choices = append(body.Choices, choiceOf(name))
	}
	var a apitypes.KeepAnswer
	if err := server.Call(env.Context(), http.MethodPost, promotionsPath+"/keep", c.query(), body, &a); err != nil {
		return err
	}
	return c.Print(env.Stdout, a, func() error { return c.printKept(env.Stdout, &a) })
}

func (c *PromoteCmd) printKept(w io.Writer, a *apitypes.KeepAnswer) (err error) {
	switch {
	case c.Unkeep == nil:
		return printSaved(w, a.Keys)
	case len(a.Unkept) == 0:
		fmt.Fprintf(w, "Was not kept: %s.\n", output.Printable(strings.Join(c.Unkeep, ", ")))
	default:
		fmt.Fprintf(w, "No longer kept: %s.\n", output.Printable(strings.Join(a.Unkept, ", ")))
	}
	if c.Keep != nil {
		fmt.Fprintf(w, "Now kept: %s.\n", output.Printable(strings.Join(c.Keep, ", ")))
	}
	_, err = fmt.Fprintln(w, "Nothing was promoted. --check lists what is pending.")
	return err
}

func printSaved(w io.Writer, keys int) error {
	_, err := fmt.Fprintf(w, "Saved the decision for %s.\n", output.Plural(keys, "key", "keys"))
	return err
}

// comparePlan returns an error if the ID in --plan differs from the ID of the plan that the server has just previewed.
func (c *PromoteCmd) comparePlan(a *apitypes.PromotionAnswer) error {
	if c.Plan == nil || *c.Plan == a.Plan {
		return nil
	}
	const reason = "configurations have changed since its preview, or that had other files, decisions or permissions"
	return command.Changed(fmt.Errorf("nothing was changed; review again, because the plan is not %q: %s", *c.Plan, reason))
}

// listPending requests a preview of the promotion in a way that requires only the permission to view configurations.
func (c *PromoteCmd) listPending(env *command.Env, server *client.Client, body apitypes.PromotionBody) (a apitypes.PromotionAnswer, err error) {
	query := c.query()
	query.Set("all", strconv.FormatBool(c.listsAll()))
	if body.Choices != nil {
		query.Set("check", "true")
		// With dryRun, a lost answer isn't reported as a write that may have taken effect.
		query.Set("dryRun", "true")
		err = server.Call(env.Context(), http.MethodPost, promotionsPath, query, body, &a)
		return a, err
	}
	// Without this parameter, a long list lacks its warnings, and the changed lines of files without keys.
	query.Set("diff", "true")
	err = server.Get(env.Context(), promotionsPath, query, &a)
	return a, err
}

func (c *PromoteCmd) check(env *command.Env, server *client.Client, body apitypes.PromotionBody) error {
	warnings := &reviewWarnings{server: server}
	defer warnings.flush()
	a, err := c.listPending(env, warnings.collector(), body)
	if err != nil {
		return err
	}
	err = c.Print(env.Stdout, a, func() error { return c.preview(env, env.Stdout, &a, warnings) })
	for _, t := range a.Targets {
		// If the server would refuse the promotion to a target stage, --check reports an error in two cases. Either the
		// stage has no pending keys, as when the server couldn't compare it, or the user has passed flags such as --set
		// or --skip, which may have caused the refusal.
		if t.Result == "refused" && (t.Pending == 0 || body.Choices != nil) {
			err = errors.Join(err, fmt.Errorf("%s: %s", t.Name, t.Error))
		}
	}
	err = cmp.Or(err, c.comparePlan(&a))
	if err == nil && slices.ContainsFunc(a.Targets, func(t apitypes.PromotionTarget) bool { return t.Pending > 0 }) {
		return command.Exit(command.ExitDiffers, nil)
	}
	return err
}

func (c *PromoteCmd) promote(env *command.Env, server *client.Client, body apitypes.PromotionBody) (err error) {
	ctx := env.Context()
	body.Rollout, err = c.rolloutPlan()
	if err != nil {
		return err
	}
	query := c.query()
	query.Set("all", strconv.FormatBool(c.listsAll()))
	(&changeFlags{Comment: c.Comment}).addTo(query, env)
	query.Set("dryRun", "true")
	warnings := &reviewWarnings{server: server}
	defer warnings.flush()
	var a apitypes.PromotionAnswer
	if err := warnings.collector().Precheck(c.DryRun).Call(ctx, http.MethodPost, promotionsPath, query, body, &a); err != nil {
		return err
	}
	if err := c.preview(env, progressTo(env, &c.Flags), &a, warnings); err != nil {
		return err
	}
	if err := c.comparePlan(&a); err != nil {
		return errors.Join(c.PrintData(env.Stdout, a), err)
	}
	var planned []string
	for _, t := range a.Targets {
		if t.Result == "planned" {
			planned = append(planned, t.Name)
		}
	}
	if c.DryRun || planned == nil && a.Keys == 0 {
		err := errors.Join(c.PrintData(env.Stdout, a), shortfallsOf(&a))
		if err == nil && planned != nil {
			return command.Exit(command.ExitDiffers, nil)
		}
		return err
	}
	if planned != nil && !c.Yes && !env.Confirm("Promote to "+strings.Join(planned, ", ")+"?") {
		return errors.New("nothing was changed")
	}
	query.Del("dryRun")
	query.Set("plan", a.Plan)
	a = apitypes.PromotionAnswer{}
	if err := server.Call(ctx, http.MethodPost, promotionsPath, query, body, &a); err != nil {
		return err
	}
	err = errors.Join(c.Print(env.Stdout, a, func() error { return printResults(env.Stdout, &a) }), shortfallsOf(&a))
	if c.Wait > 0 {
		err = errors.Join(err, c.awaitTargets(env, server, &a))
	}
	return err
}

// awaitTargets waits for the rollouts of a promotion, which share the time of --wait. It returns an error for each rollout
// that doesn't complete, and for each target that only got a request.
func (c *PromoteCmd) awaitTargets(env *command.Env, server *client.Client, a *apitypes.PromotionAnswer) (err error) {
	// minWait is enough to read the state of a rollout after an earlier one has used up the time.
	const minWait = 2 * time.Second
	end := clock.Mono().Add(c.Wait)
	isAwaited := make(map[string]bool)
	for _, t := range a.Targets {
		if t.Result == "requested" {
			state := "needs an approval"
			if t.Existing != "" && t.Existing != "open" {
				state = "is " + t.Existing
			}
			err = errors.Join(err, fmt.Errorf("%s: not published yet: request %d %s", t.Name, t.Request, state))
		}
		for _, f := range t.Files {
			if f.Rollout == "" || isAwaited[f.Rollout] {
				continue
			}
			isAwaited[f.Rollout] = true
			limit := max(end.Sub(clock.Mono()), min(minWait, c.Wait))
			_, failure := awaitRollout(env, server, f.Rollout, limit, progressTo(env, &c.Flags))
			err = errors.Join(err, failure)
		}
	}
	return err
}

// shortfallsOf returns an error for refused targets, and for keys that wait for a decision.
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
			err = errors.Join(err, fmt.Errorf("%s: not promoted: %s; %s", t.Name, output.Printable(left), decisionAdvice(&t)))
		}
	}
	return err
}

// decisionAdvice names the flags that decide the waiting keys of a target. Secrets get their own advice, because --include
// doesn't work for them.
func decisionAdvice(t *apitypes.PromotionTarget) string {
	var hasPlainKey, hasSecretKey, hasSecretFile, hasSyntaxError bool
	for _, f := range t.Files {
		for _, k := range f.Keys {
			switch {
			case k.Answer != "decide" || k.Decision != "":
			case k.State == "unknown" && k.Caution == "secret":
				hasSecretFile = true
			case k.Caution == "invalid":
				hasSyntaxError = true
			case k.NeedsValue:
				hasSecretKey = true
			default:
				hasPlainKey = true
			}
		}
	}
	var advice []string
	if hasSyntaxError {
		advice = append(advice, "fix the syntax error, or use --skip FILE:")
	}
	if hasSecretKey {
		advice = append(advice, "secrets are never copied: give the target its own with --set or --from-file, or use --skip or --keep")
	}
	if hasSecretFile {
		advice = append(advice, "a secret file can't be promoted: change it in the target, or use --skip FILE: or --keep FILE:")
	}
	if hasPlainKey || advice == nil {
		advice = slices.Insert(advice, 0, "decide with --set, --include, --skip or --keep")
	}
	return strings.Join(advice, "; ")
}

func printResults(w io.Writer, a *apitypes.PromotionAnswer) (err error) {
	for _, t := range a.Targets {
		carried, rollout, joined := 0, "", ""
		for _, f := range t.Files {
			if f.Diff != "" {
				carried++
			}
			if f.Joined {
				joined = f.Rollout
			} else {
				rollout = cmp.Or(rollout, f.Rollout)
			}
		}
		files := output.Plural(carried, "configuration", "configurations")
		text := t.Result
		switch {
		case t.Existing != "":
			text = fmt.Sprintf("request %d already has these changes, and is %s", t.Request, t.Existing)
		case t.Result == "requested":
			text = fmt.Sprintf("requested %s as request %d, which another user must approve", files, t.Request)
		case rollout != "":
			text = fmt.Sprintf("started rollout %s for %s", rollout, files)
		case joined != "":
			text = fmt.Sprintf("rollout %s already has these contents", joined)
		case t.Result == "published":
			text = strings.TrimSuffix(fmt.Sprintf("published %s as change set %s", files, a.Set), " as change set ")
		}
		_, err = fmt.Fprintf(w, "%s: %s\n", output.Printable(t.Name), text)
	}
	if a.Keys > 0 {
		return printSaved(w, a.Keys)
	}
	return err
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
		if f.Clients > 0 || !o.Progress.Incomplete {
			printLine(env, "%d of %d clients there have fetched it.", f.Have, f.Clients)
		}
	}
	if o.Progress.Incomplete {
		printLine(env, "%s", describeUncounted(o.Progress.Unreached))
	}
}
