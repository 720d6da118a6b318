package configs

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"strconv"

	"github.com/nacre-server/nacre/cli/internal/client"
	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/cli/internal/output"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/resource"
)

// RollbackCmd undoes a change, restores a version, or returns a namespace to a time.
type RollbackCmd struct {
	Name   string `arg:"" optional:"" complete:"config" help:"Configuration: DATAID, GROUP/DATAID or NAMESPACE/GROUP/DATAID."`
	To     uint64 `placeholder:"REVISION" help:"Revision to restore, as listed by nacre history (default: undo the last change)."`
	At     string `placeholder:"TIME" help:"Roll back the whole namespace to a time: 14:04, 2026-11-26 14:04:29, RFC 3339, or 20m or 1d for that long ago."`
	Change int64  `placeholder:"N" help:"Undo this change with all its files, and keep later changes. nacre history -o json has the number."`

	DeleteCreated bool `help:"With --at: also delete the configurations that were created later."`
	DryRun        bool `help:"Only show what would change."`
	Request       bool `help:"Request an approval instead of publishing."`

	Yes bool `short:"y" help:"Restore without confirmation."`
	changeFlags
	output.Flags
	client.ConfigFlags
}

// Help implements kong.HelpProvider.
func (*RollbackCmd) Help() string {
	return `With only NAME, undoes the last change of the configuration; publishing the same content again is no change. If that is a canary or rollout in progress, it is stopped. A rollout is taken back with all its files, also after it has completed.

Repeating the command changes nothing. To go back further, use --to, which also stops a rollout of the configuration.

--at also brings back a deleted namespace, by its ID. It leaves the records that Dubbo writes as they are.

Exit codes: 0 done or --dry-run, 3 the configuration has no history, 5 a later change conflicts, 1 failed or not confirmed, 2 invalid usage.`
}

// Run implements the command.
func (c *RollbackCmd) Run(env *command.Env, server *client.Client) error {
	server.SendReason(c.Emergency)
	namesOne := c.Name != "" || c.To != 0 || c.Group != ""
	switch {
	case c.At != "" && (namesOne || c.Change != 0 || c.Wait != 0):
		return command.Usage("--at rolls back a whole namespace, and can't be combined with NAME, --to, --change, --group or --wait")
	case c.At != "":
		return c.rollBackNamespace(env, server)
	case c.DeleteCreated:
		return command.Usage("--delete-created needs --at")
	case c.Request && c.Wait != 0:
		return command.Usage("--wait cannot be combined with --request")
	case c.Change != 0 && namesOne:
		return command.Usage("--change can't be combined with NAME, --to or --group")
	case c.Change != 0:
		return c.undoChange(env, server)
	case c.Name == "":
		return command.Usage("name a configuration, or roll back a namespace with --at TIME")
	}
	return c.rollBackConfig(env, server)
}

func (c *RollbackCmd) undoChange(env *command.Env, server *client.Client) error {
	namespace, err := server.FindNamespace(env.Context(), c.Namespace)
	if err != nil {
		return err
	}
	query := url.Values{"namespace": {namespace}, "change": {strconv.FormatInt(c.Change, 10)}}
	r := &rollbackResult{Namespace: namespace, undoesOneChange: true}
	return c.rollBackSeveral(env, server, query, r, fmt.Sprint("Undo change ", c.Change))
}

func (c *RollbackCmd) rollBackConfig(env *command.Env, server *client.Client) error {
	k, err := c.Key(env.Context(), server, c.Name)
	if err != nil {
		return err
	}
	query := client.KeyQuery(k)
	title := fmt.Sprint("Undo the last change of ", k)
	if c.To != 0 {
		query.Set("revision", strconv.FormatUint(c.To, 10))
		title = fmt.Sprintf("Restore revision %d of %s", c.To, k)
	}
	r := &rollbackResult{Namespace: k.Namespace}
	switch err := server.Get(env.Context(), "/rollback", query, r); {
	case client.HasKind(err, fault.NotFound):
		return explainMissing(env, server, k, err)
	case err != nil:
		return err
	case c.DryRun:
		return errors.Join(r.print(server, progressTo(env, &c.Flags), title), c.PrintData(env.Stdout, r))
	case len(r.Changes) == 0:
		return c.reportUnchanged(env, server, k, r.UndoneBy)
	}
	if !c.Yes {
		if err := r.print(server, env.Stderr, title); err != nil {
			return err
		}
		if !env.Confirm(title + "?") {
			return errors.New("nothing was changed")
		}
	}
	if err := c.send(env, server, query, r); err != nil {
		return err
	}
	if r.count() == 0 {
		return c.reportUnchanged(env, server, k, r.UndoneBy)
	}
	return c.reportConfig(env, server, k, r)
}

// explainMissing returns the error for a configuration without a history, or else err, which is about a revision.
func explainMissing(env *command.Env, server *client.Client, k resource.ConfigKey, err error) error {
	versions, failed := server.Versions(env.Context(), k, 0, 1)
	if len(versions) == 0 && (failed == nil || client.HasKind(failed, fault.NotFound)) {
		return server.NotFoundError(env.Context(), k)
	}
	return err
}

// reportUnchanged ends a command that has nothing to change. undoneBy is as in apitypes.RollbackAnswer.
func (c *RollbackCmd) reportUnchanged(env *command.Env, server *client.Client, k resource.ConfigKey, undoneBy uint64) error {
	done := &changeResult{Result: resultUnchanged, Namespace: k.Namespace, Group: k.Group, DataID: k.DataID, Changes: []string{}}
	now, err := server.Config(env.Context(), k)
	if err != nil {
		return err
	}
	if now != nil { // the undo may have deleted it
		done.MD5, done.Revision = now.MD5, now.Revision
	}
	if undoneBy != 0 {
		done.Changes = []string{alreadyUndone(undoneBy)}
	}
	if now != nil && len(now.Grays) > 0 { // a rollout may have started since the preview
		if err := checkNotReplaced(env, server, k); err != nil {
			return err
		}
	}
	if c.Wait > 0 {
		if err := done.awaitClients(env.Context(), server, c.Wait); err != nil {
			return err
		}
	}
	return done.report(env, &c.Flags)
}

func alreadyUndone(by uint64) string {
	return fmt.Sprintf("revision %d has already undone the last change; to go back further, use --to", by)
}

// send makes the changes of a preview, and replaces it with the result. If another user has just made them, the result has none.
func (c *RollbackCmd) send(env *command.Env, server *client.Client, target url.Values, r *rollbackResult) error {
	query := maps.Clone(target)
	c.addTo(query, env)
	query.Set("preview", r.Preview)
	query.Set("request", strconv.FormatBool(c.Request))
	err := server.Call(env.Context(), http.MethodPost, "/rollback", query, nil, r)
	if client.CodeOf(err) != fault.CodeCAS {
		return client.AsConflict(err)
	}
	var now rollbackResult
	if server.Get(env.Context(), "/rollback", target, &now) != nil || now.count() > 0 {
		return client.AsConflict(err)
	}
	r.RollbackAnswer = now.RollbackAnswer
	return nil
}

// reportConfig prints the result for k. The other files of its rollout are listed as text.
func (c *RollbackCmd) reportConfig(env *command.Env, server *client.Client, k resource.ConfigKey, r *rollbackResult) error {
	server.WarnIfUnknown(k.Namespace, "restoring created the namespace "+k.Namespace)
	problems := []error{r.shortfalls()}
	for _, row := range r.Changes {
		done := &changeResult{Namespace: cmp.Or(row.Namespace, k.Namespace), Group: row.Group, DataID: row.DataID, Request: r.Request, Changes: []string{}}
		switch {
		case r.Request != 0:
			done.Result = resultRequested
			done.Existing = r.Existing
		case row.Action == "stop":
			done.Result = resultStopped
		case row.Action == "recreate" && c.To == 0:
			done.Result = resultCreated
			done.Changes = []string{"restored"}
		case row.Canary != "":
			done.Result = resultUpdated
			done.Changes = []string{fmt.Sprintf("canary %s restored from revision %d", row.Canary, row.Restores)}
		default:
			done.Result = resultUpdated
			done.Changes = []string{fmt.Sprint("restored from revision ", row.Restores)}
		}
		if row.Result != nil {
			done.take(row.Result)
		}
		if done.key() == k && !c.IsText() {
			problems = append(problems, c.PrintData(env.Stdout, done))
		} else {
			problems = append(problems, done.writeText(progressTo(env, &c.Flags)))
		}
	}
	return errors.Join(problems...)
}
