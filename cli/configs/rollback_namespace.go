package configs

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/nacre-server/nacre/cli/internal/client"
	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/cli/internal/output"
	"github.com/nacre-server/nacre/server/base/apitypes"
	"github.com/nacre-server/nacre/server/base/clock"
)

// rollbackResult is the preview or the result of going back.
type rollbackResult struct {
	Namespace string `json:"namespace"`
	At        string `json:"at,omitempty"`
	apitypes.RollbackAnswer
	// undoesOneChange is set for --change, which undoes one change and keeps later changes. The resulting content may
	// therefore differ from every earlier revision.
	undoesOneChange bool
}

func (c *RollbackCmd) rollBackNamespace(env *command.Env, server *client.Client) error {
	at, err := clock.ParsePast(c.At, clock.System{}.Now())
	if errors.Is(err, clock.ErrRepeated) {
		const repeated = "--at is %q, which occurs twice because the clocks were set back; add its offset, as in %q for the first one"
		return command.Usage(repeated, c.At, at.Format(output.ZonedTime))
	}
	if err != nil {
		return command.Usage("--at is %q, must be a time such as 14:04, 2026-11-26 14:04:29, 2026-11-26T06:04:29Z, 20m or 1d", c.At)
	}
	r := &rollbackResult{At: at.Format(time.RFC3339)}
	if r.Namespace, err = server.FindNamespace(env.Context(), c.Namespace); err != nil {
		return err
	}
	query := url.Values{"namespace": {r.Namespace}, "atMs": {strconv.FormatInt(at.UnixMilli(), 10)}, "deleteCreated": {strconv.FormatBool(c.DeleteCreated)}}
	return c.rollBackSeveral(env, server, query, r, fmt.Sprintf("Roll back %s to %s", r.Namespace, at.Format(output.ZonedTime)))
}

// rollBackSeveral previews a rollback as a table, asks, and makes it.
func (c *RollbackCmd) rollBackSeveral(env *command.Env, server *client.Client, query url.Values, r *rollbackResult, title string) error {
	err := server.Precheck(c.DryRun).Get(env.Context(), "/rollback", query, r)
	unknown := server.UnknownNamespace(r.Namespace)
	if err != nil {
		return errors.Join(err, unknown)
	}
	if unknown != nil && len(r.Changes) == 0 { // the history outlives a namespace
		return fmt.Errorf("%w\nIf it was deleted, pass its ID instead of its name, and a time at which it had configurations.", unknown)
	}
	preview := progressTo(env, &c.Flags)
	refused := r.print(server, preview, title)
	n := r.count()
	lacksApproval := r.Approval && !c.Request && c.Emergency == ""
	if n > 0 && lacksApproval {
		fmt.Fprintln(preview, "The namespace requires an approval; --request asks for one.")
	}
	if n == 0 && !c.DryRun && refused == nil {
		return c.reportReached(env, server, r)
	}
	if c.DryRun || refused != nil {
		return errors.Join(c.PrintData(env.Stdout, r), refused)
	}
	count := output.Plural(n, "configuration", "configurations")
	if !c.Yes && !env.Confirm("Change "+count+"?") {
		return errors.New("nothing was changed")
	}
	if err := c.send(env, server, query, r); err != nil {
		return err
	}
	if r.count() == 0 {
		fmt.Fprintln(preview, "Nothing was changed, because another call has just made these changes.")
		return c.reportReached(env, server, r)
	}
	err = c.Print(env.Stdout, r, func() (err error) {
		switch {
		case r.Request != 0:
			_, err = fmt.Fprintln(env.Stdout, requestText(r.Request, r.Existing, count))
		case r.Set != "":
			_, err = fmt.Fprintf(env.Stdout, "Rolled back %s as change set %s.\n", count, r.Set)
		default:
			_, err = fmt.Fprintf(env.Stdout, "Rolled back %s.\n", count)
		}
		return err
	})
	return errors.Join(err, r.shortfalls())
}

// count returns the number of the configurations that change.
func (r *rollbackResult) count() (n int) {
	for _, row := range r.Changes {
		if row.Action != "keep" {
			n++
		}
	}
	return n
}

// reportReached ends a command that has nothing to change.
func (c *RollbackCmd) reportReached(env *command.Env, server *client.Client, r *rollbackResult) error {
	err := c.PrintData(env.Stdout, r)
	if c.Wait > 0 {
		return errors.Join(err, c.awaitUndone(env, server, progressTo(env, &c.Flags)))
	}
	return err
}

// awaitUndone waits for the clients of a change that is already undone, so that repeating a command whose wait has failed
// doesn't succeed.
func (c *RollbackCmd) awaitUndone(env *command.Env, server *client.Client, progress io.Writer) error {
	keys, err := server.KeysOfChange(env.Context(), c.Change)
	if err != nil {
		return fmt.Errorf("change %d is undone, but its clients can't be checked: %w", c.Change, err)
	}
	var late error
	deadline := clock.Mono().Add(c.Wait)
	for _, k := range keys {
		done := &changeResult{Result: resultUnchanged, Namespace: k.Namespace, Group: k.Group, DataID: k.DataID}
		if err := done.awaitClients(env.Context(), server, deadline.Sub(clock.Mono())); err != nil {
			return err
		}
		late = cmp.Or(late, done.writeText(progress), done.syncError())
	}
	return late
}

// shortfalls returns an error for canaries that weren't restored, and for clients that aren't in sync after --wait.
func (r *rollbackResult) shortfalls() error {
	var all []error
	var late error
	for _, row := range r.Changes {
		if row.Result == nil {
			continue
		}
		for _, canary := range row.Result.NotRestored {
			all = append(all, fmt.Errorf("canary %s was not restored: %s", output.Printable(canary.Gray), output.Printable(canary.Reason)))
		}
		late = cmp.Or(late, (&changeResult{SyncAnswer: row.Result.SyncAnswer}).syncError())
	}
	return errors.Join(append(all, late)...)
}

// print writes the preview, and returns why any changes are refused.
func (r *rollbackResult) print(server *client.Client, out io.Writer, title string) (refused error) {
	fmt.Fprintln(out, title)
	if len(r.Changes) == 0 && r.At != "" {
		fmt.Fprintln(out, "Nothing has changed since then.")
	} else if r.UndoneBy != 0 {
		fmt.Fprintf(out, "Nothing would change: %s.\n", alreadyUndone(r.UndoneBy))
	} else if len(r.Changes) == 0 {
		fmt.Fprintln(out, "Nothing would change.")
	}
	table := output.NewTable(out)
	for _, x := range r.Changes {
		name := x.Group + "/" + x.DataID
		if x.Namespace != "" {
			name = x.Namespace + "/" + name
		}
		table.Row(x.Action, name, r.describe(&x))
		if x.Refused != "" {
			refused = errors.Join(refused, errors.New(output.Printable(x.Refused)))
		}
	}
	table.Flush()
	for _, x := range r.Changes {
		for _, d := range x.Disturbs {
			fmt.Fprintln(out, output.Printable(d.Text))
			server.Mute(d.Text) // the rollback itself returns the same text as a warning
		}
	}
	return refused
}

func (r *rollbackResult) describe(x *apitypes.RollbackRow) string {
	note := fmt.Sprint("to revision ", x.Restores)
	if r.undoesOneChange && x.Action == "revert" {
		note = "only this change; later changes stay"
	}
	switch {
	case x.Canary != "":
		note = "only the canary " + output.Printable(x.Canary) + ", " + note
	case x.Action == "keep":
		note = "created later; --delete-created deletes it"
	case x.Action == "stop":
		note = "to the published version"
	case x.Action == "delete" && r.At != "":
		note = "created later"
	case x.Action == "delete":
		note = "created by this change"
	}
	if len(x.Stops) > 0 {
		note += ", stops canary " + output.Printable(strings.Join(x.Stops, ", "))
	}
	return note
}
