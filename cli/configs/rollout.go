package configs

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/nacre-server/nacre/cli/internal/client"
	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/cli/internal/output"
	"github.com/nacre-server/nacre/server/base/apitypes"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/base/steps"
)

// rolloutFlags are the flags of commands that can start guarded rollouts.
type rolloutFlags struct {
	Rollout    []int         `placeholder:"PERCENT" help:"Publish as a guarded rollout with these steps, such as 10,50,100."`
	Step       time.Duration `placeholder:"DURATION" help:"Duration of each step of the rollout (default: 5m)."`
	AwaitStart bool          `help:"Extend the last step of the rollout until a process has started with the change."`
}

// rolloutPlan returns the plan of the flags, nil for none.
func (f *rolloutFlags) rolloutPlan() (*apitypes.RolloutPlan, error) {
	if f.Rollout == nil {
		if f.Step != 0 {
			return nil, command.Usage("--step needs --rollout")
		}
		if f.AwaitStart {
			return nil, command.Usage("--await-start needs --rollout")
		}
		return nil, nil
	}
	if err := steps.Check(f.Rollout, cmp.Or(f.Step, steps.DefaultDuration).Milliseconds()); err != nil {
		return nil, command.Usage("%v", err)
	}
	return &apitypes.RolloutPlan{Steps: f.Rollout, StepMs: f.Step.Milliseconds(), AwaitStart: f.AwaitStart}, nil
}

// checkNotReplaced fails a command that asks for the published content while a rollout is replacing it. Success would suggest that
// the rollout was taken back. A hot fix that was published during the rollout can be repeated.
func checkNotReplaced(env *command.Env, server *client.Client, k resource.ConfigKey) error {
	query := client.KeyQuery(k)
	query.Set("active", "true")
	query.Set("consistency", "strong")
	var page apitypes.RolloutPage
	if err := server.Get(env.Context(), "/rollouts", query, &page); err != nil || len(page.Rollouts) == 0 {
		return err
	}
	var undo apitypes.RollbackAnswer
	err := server.CollectWarnings(new([]string)).Get(env.Context(), "/rollback", client.KeyQuery(k), &undo)
	if err != nil && !client.HasKind(err, fault.Invalid) { // such a refusal is about another change than a running rollout
		return err
	}
	if isLastChange := len(undo.Changes) > 0 && undo.Changes[0].Action == "stop"; !isLastChange {
		return nil
	}
	const refusal = "%s already has this content, but a rollout is replacing it; to keep the content, run `%s`"
	return command.Exit(command.ExitConflict, fmt.Errorf(refusal, k, server.Command("rollout", "rollback", k.String())))
}

// rolloutInfo is a guarded rollout that can be printed.
type rolloutInfo apitypes.RolloutBody

func (r *rolloutInfo) key() resource.ConfigKey {
	return resource.ConfigKey{Namespace: r.Namespace, Group: r.Group, DataID: r.DataID}
}

// name lists the configurations of the rollout.
func (r *rolloutInfo) name() string {
	if len(r.Others) > 2 {
		return fmt.Sprintf("%s and %d more", r.key(), len(r.Others))
	}
	return strings.Join(append([]string{r.key().String()}, r.Others...), ", ")
}

func stateName(s string) string {
	if s == "rolledBack" || s == "stopped" {
		return "rolled back"
	}
	return s
}

// writeEvents prints the events from an index on.
func (r *rolloutInfo) writeEvents(w io.Writer, from int) {
	if from == 0 {
		for _, text := range r.Sees {
			fmt.Fprintln(w, output.Printable(text))
		}
	}
	for _, e := range r.Events[min(from, len(r.Events)):] {
		fmt.Fprintf(w, "%s  %s %s at %d%%. %s\n", output.LocalTime(e.AtMs), r.name(), stateName(e.State), e.Share, output.Printable(cmp.Or(e.Summary, e.Reason)))
	}
	if from == 0 && r.Shared > 0 {
		fmt.Fprintf(w, "Can't tell %s apart from others with the same IP address and application.\n", output.Plural(r.Shared, "connection", "connections"))
	}
}

// writeNewDelay prints why the current rollout step takes longer than planned, if the rollout's summary has changed since
// the previous response, `last`. The server appends this explanation to the summary without adding an event. If there are
// new events, it prints nothing and leaves the output to writeEvents.
func (r *rolloutInfo) writeNewDelay(w io.Writer, last *rolloutInfo) {
	delay, isDelayed := strings.CutPrefix(r.Summary, r.Reason+" ")
	if isDelayed && len(r.Events) == len(last.Events) && r.Summary != last.Summary {
		fmt.Fprintf(w, "%s: %s\n", r.name(), output.Printable(delay))
	}
}

// awaitRollout prints the events of a rollout until it ends or needs a user. It returns an error unless the rollout completes
// in time. It outlasts restarts of the server.
func awaitRollout(env *command.Env, server *client.Client, id string, limit time.Duration, progress io.Writer) (*rolloutInfo, error) {
	ctx, cancel := context.WithTimeout(env.Context(), limit)
	defer cancel()
	for last := (&rolloutInfo{ID: id}); ; {
		r := new(rolloutInfo)
		switch err := server.Get(ctx, "/rollouts/"+id, url.Values{"consistency": {"strong"}}, r); {
		case err == nil:
			shown := *r
			shown.Sees = slices.DeleteFunc(slices.Clone(r.Sees), func(text string) bool { return server.HasWarned(strings.TrimSuffix(text, ".")) })
			shown.writeEvents(progress, len(last.Events))
			r.writeNewDelay(progress, last)
			if last = r; r.State == "completed" {
				return r, nil
			} else if r.State != "running" && !r.Resumes {
				gist, _, _ := strings.Cut(r.Reason, ". ") // the rest was just printed
				return r, fmt.Errorf("the rollout of %s is %s: %s", r.name(), stateName(r.State), output.Printable(gist))
			}
		case client.StatusCode(err) == http.StatusUnauthorized, client.StatusCode(err) == http.StatusForbidden:
			return last, err
		}
		select {
		case <-ctx.Done():
			return last, fmt.Errorf("stopped waiting for rollout %s, which may still complete; see `%s`", id, server.Command("rollout", "ls"))
		case <-time.After(500 * time.Millisecond):
		}
	}
}

// progressTo returns where the events of an awaited rollout go: they must not mix with JSON or YAML.
func progressTo(env *command.Env, format *output.Flags) io.Writer {
	if format.IsText() {
		return env.Stdout
	}
	return env.Stderr
}

// RolloutCmd holds the commands for guarded rollouts.
type RolloutCmd struct {
	Ls       RolloutLsCmd       `cmd:"" help:"List guarded rollouts, newest first."`
	Status   RolloutStatusCmd   `cmd:"" help:"Print the steps of the latest rollout of a configuration."`
	Pause    RolloutPauseCmd    `cmd:"" help:"Pause a rollout; it still rolls back if clients fail."`
	Resume   RolloutResumeCmd   `cmd:"" help:"Start the step of a paused rollout again, and accept what it showed."`
	Update   RolloutUpdateCmd   `cmd:"" help:"Merge the published version into a rollout."`
	Finish   RolloutFinishCmd   `cmd:"" help:"Skip the remaining steps, and publish to all clients."`
	Rollback RolloutRollbackCmd `cmd:"" help:"Return the clients of a rollout to the published version."`
	Promote  RolloutFinishCmd   `cmd:"" help:"Same as finish."`
	Stop     RolloutRollbackCmd `cmd:"" help:"Same as rollback."`
}

// RolloutLsCmd lists guarded rollouts.
type RolloutLsCmd struct {
	Namespace string `short:"n" placeholder:"ID" help:"Namespace ID or name (default: all)."`
	output.Flags
	client.ServerFlags
}

// Run implements the command.
func (c *RolloutLsCmd) Run(env *command.Env, server *client.Client) error {
	query := url.Values{}
	if c.Namespace != "" {
		query.Set("namespace", c.Namespace)
	}
	list, err := client.AllPages[rolloutInfo](env.Context(), server, "/rollouts", query, "rollouts")
	if err != nil {
		return err
	}
	return c.Print(env.Stdout, append([]rolloutInfo{}, list...), func() error {
		t := output.NewColumns(env.Stdout, "CONFIGURATION", "STATE", "STEP", "SINCE", "REASON")
		for i := range list {
			r := &list[i]
			t.Row(r.name(), stateName(r.State), fmt.Sprintf("%d%%", r.Share), output.LocalTime(r.AtMs), output.Printable(cmp.Or(r.Summary, r.Reason)))
		}
		return t.Flush()
	})
}

// rolloutTarget names the latest rollout of a configuration.
type rolloutTarget struct {
	Name string `arg:"" complete:"config" help:"Configuration: DATAID, GROUP/DATAID or NAMESPACE/GROUP/DATAID."`
	output.Flags
	client.ConfigFlags
}

func (t *rolloutTarget) find(env *command.Env, server *client.Client) (*rolloutInfo, error) {
	k, err := t.Key(env.Context(), server, t.Name)
	if err != nil {
		return nil, err
	}
	query := client.KeyQuery(k)
	query.Set("consistency", "strong")
	var page apitypes.RolloutPage
	if err := server.Get(env.Context(), "/rollouts", query, &page); err != nil {
		return nil, err
	}
	if len(page.Rollouts) == 0 {
		return nil, command.Exit(command.ExitNotFound, fmt.Errorf("%s has no rollout, or you may not view all of its files", k))
	}
	return (*rolloutInfo)(page.Rollouts[0]), nil
}

func (t *rolloutTarget) print(env *command.Env, r *rolloutInfo, from int) error {
	return t.Print(env.Stdout, r, func() error {
		r.writeEvents(env.Stdout, from)
		return nil
	})
}

// RolloutStatusCmd prints a rollout.
type RolloutStatusCmd struct {
	rolloutTarget
	Wait time.Duration `placeholder:"DURATION" help:"Wait up to this long while the rollout runs; fail unless it completes."`
}

// Run implements the command.
func (c *RolloutStatusCmd) Run(env *command.Env, server *client.Client) error {
	r, err := c.find(env, server)
	if err != nil {
		return err
	}
	if c.Wait <= 0 {
		return c.print(env, r, 0)
	}
	r, err = awaitRollout(env, server, r.ID, c.Wait, progressTo(env, &c.Flags))
	return errors.Join(c.Print(env.Stdout, r, func() error { return nil }), err)
}

// rolloutAction holds the arguments of the commands that change a rollout.
type rolloutAction struct {
	rolloutTarget
	Comment string `short:"m" placeholder:"TEXT" empty:"allowed" help:"Reason, for the history."`
}

func (c *rolloutAction) do(env *command.Env, server *client.Client, action string, force bool) error {
	r, err := c.find(env, server)
	if err != nil {
		return err
	}
	query := url.Values{"action": {action}, "force": {strconv.FormatBool(force)}, "comment": {c.Comment}, "operator": {env.Getenv("USER")}}
	if err := server.Call(env.Context(), http.MethodPost, "/rollouts/"+r.ID, query, nil, r); err != nil {
		return client.AsConflict(err)
	}
	return c.print(env, r, len(r.Events)-1)
}

type (
	// RolloutPauseCmd pauses a rollout.
	RolloutPauseCmd struct{ rolloutAction }
	// RolloutResumeCmd resumes a rollout.
	RolloutResumeCmd struct {
		rolloutAction
		client.EmergencyFlags
	}
	// RolloutUpdateCmd merges the published version into a rollout.
	RolloutUpdateCmd struct {
		rolloutAction
		client.EmergencyFlags
	}
	// RolloutRollbackCmd rolls a rollout back.
	RolloutRollbackCmd struct{ rolloutAction }
	// RolloutFinishCmd completes a rollout at once.
	RolloutFinishCmd struct {
		rolloutAction
		client.EmergencyFlags
		Force bool `help:"Finish even if that drops a newer revision of the configuration."`
	}
)

// Run implements the command.
func (c *RolloutPauseCmd) Run(env *command.Env, server *client.Client) error {
	return c.do(env, server, "pause", false)
}

// Run implements the command.
func (c *RolloutResumeCmd) Run(env *command.Env, server *client.Client) error {
	server.SendReason(c.Emergency)
	return c.do(env, server, "resume", false)
}

// Run implements the command.
func (c *RolloutUpdateCmd) Run(env *command.Env, server *client.Client) error {
	server.SendReason(c.Emergency)
	return c.do(env, server, "update", false)
}

// Run implements the command.
func (c *RolloutRollbackCmd) Run(env *command.Env, server *client.Client) error {
	return c.do(env, server, "stop", false)
}

// Run implements the command.
func (c *RolloutFinishCmd) Run(env *command.Env, server *client.Client) error {
	server.SendReason(c.Emergency)
	return c.do(env, server, "promote", c.Force)
}
