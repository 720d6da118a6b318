package configs

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/nacre-server/nacre/cli/internal/client"
	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/cli/internal/output"
	"github.com/nacre-server/nacre/server/base/apitypes"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/resource"
)

// RmCmd deletes configurations.
type RmCmd struct {
	Names   []string `arg:"" name:"name" complete:"config" help:"Configurations: DATAID, GROUP/DATAID or NAMESPACE/GROUP/DATAID."`
	Canary  string   `placeholder:"NAME" help:"Only stop this canary release, and keep the configuration."`
	Force   bool     `short:"f" help:"Ignore missing configurations, and delete without confirmation."`
	Yes     bool     `short:"y" help:"Delete without confirmation."`
	Request bool     `help:"Request an approval instead of deleting; another user must approve it."`
	changeFlags
	output.Flags
	client.ConfigFlags
}

// Help implements kong.HelpProvider.
func (*RmCmd) Help() string {
	return `Deletes configurations with their canary releases. Those of one namespace are deleted together or not at all. If one changes while the command asks, nothing is deleted. nacre rollback restores them.

Exit codes: 0 deleted, 3 a configuration or canary does not exist (the others are deleted), 5 a configuration changed during the question, 1 failed, 2 invalid usage.`
}

// remover is the state of one run of nacre rm.
type remover struct {
	*RmCmd
	env    *command.Env
	server *client.Client
	keys   []resource.ConfigKey
	// shown has the configurations as they were when the command asked. It is nil if it didn't ask.
	shown map[resource.ConfigKey]versions
	// results has the configurations that are dealt with. The result is nil for one that didn't exist.
	results map[resource.ConfigKey]*changeResult
}

// versions identifies the published version of a configuration and its canaries. It is zero if there are none.
type versions struct {
	Revision uint64
	Grays    []canaryVersion
}

type canaryVersion struct {
	Name     string
	Revision uint64
}

func (v versions) equal(other versions) bool {
	return v.Revision == other.Revision && slices.Equal(v.Grays, other.Grays)
}

// Run implements the command.
func (c *RmCmd) Run(env *command.Env, server *client.Client) error {
	server.SendReason(c.Emergency)
	r := &remover{RmCmd: c, env: env, server: server, results: make(map[resource.ConfigKey]*changeResult)}
	named := make(map[resource.ConfigKey]bool)
	for _, name := range c.Names {
		k, err := c.Key(env.Context(), server, name)
		if err != nil {
			return err
		}
		if !named[k] {
			r.keys = append(r.keys, k)
		}
		named[k] = true
	}
	if c.Request {
		return c.request(env, server, r.keys)
	}
	if !c.Yes && !c.Force && env.IsInteractive() {
		if err := r.confirm(); err != nil {
			return err
		}
	}
	return r.report(r.removeAll())
}

// confirm asks the user, and fails if a configuration or a canary has changed by the time of the answer.
func (r *remover) confirm() (err error) {
	if r.shown, err = r.look(); err != nil {
		return err
	}
	what := r.keys[0].String()
	if len(r.keys) > 1 {
		what = fmt.Sprintf("%d configurations", len(r.keys))
	}
	question := fmt.Sprintf("Stop the canary %s of %s?", r.Canary, what)
	if r.Canary == "" {
		question = fmt.Sprintf("Delete %s?", what)
		r.warnInAdvance()
	}
	if !r.env.Confirm(question) {
		return errors.New("nothing was deleted")
	}
	now, err := r.look()
	if err != nil {
		return err
	}
	for _, k := range r.keys {
		if !now[k].equal(r.shown[k]) {
			return command.Changed(fmt.Errorf("nothing was deleted: %s has changed since the question; see `%s`",
				k, r.server.Command("history", k.String())))
		}
	}
	return nil
}

// look returns the current versions of what the command removes. It leaves out the configurations that the user may not view.
func (r *remover) look() (map[resource.ConfigKey]versions, error) {
	all := make(map[resource.ConfigKey]versions)
	for _, k := range r.keys {
		var v versions
		switch err := r.server.ReadLatest(r.env.Context(), "/config", client.KeyQuery(k), &v); {
		case client.StatusCode(err) == http.StatusForbidden:
			continue
		case err != nil && !client.HasKind(err, fault.NotFound):
			return nil, err
		}
		if r.Canary != "" {
			v = versions{Grays: slices.DeleteFunc(v.Grays, func(g canaryVersion) bool { return g.Name != r.Canary })}
		}
		all[k] = v
	}
	return all, nil
}

// removeAll removes the configurations or canaries step by step, and stops at the first step that fails.
func (r *remover) removeAll() error {
	for _, step := range r.steps() {
		what := step[0].String()
		if len(step) > 1 {
			what = fmt.Sprintf("%d configurations of namespace %s", len(step), step[0].Namespace)
		}
		remove := r.removeTogether
		if len(step) == 1 && r.shown[step[0]].Revision == 0 {
			remove = r.removeOne
		}
		if err := remove(step); err != nil {
			return r.stepError(err, what, step)
		}
	}
	return nil
}

// steps groups the configurations by namespace, and leaves out those that didn't exist when the command asked. Each canary
// is a step of its own.
func (r *remover) steps() (steps [][]resource.ConfigKey) {
	last := make(map[string]int) // the index of each namespace's last step
	for _, k := range r.keys {
		if v, ok := r.shown[k]; ok && v.equal(versions{}) {
			r.results[k] = nil
			continue
		}
		i, ok := last[k.Namespace]
		if !ok || len(steps[i]) == stepChanges || r.Canary != "" {
			i = len(steps)
			last[k.Namespace] = i
			steps = append(steps, nil)
		}
		steps[i] = append(steps[i], k)
	}
	return steps
}

// stepError adds to the error of a step what else was not deleted.
func (r *remover) stepError(err error, what string, step []resource.ConfigKey) error {
	if r.Canary != "" {
		err = fmt.Errorf("stop the canary %s of %s: %w", r.Canary, what, err)
	} else {
		err = fmt.Errorf("delete %s: %w", what, err)
	}
	var rest []string
	wrote := false
	for _, k := range r.keys {
		done, isDone := r.results[k]
		wrote = wrote || done != nil
		if !isDone && !slices.Contains(step, k) {
			rest = append(rest, k.String())
		}
	}
	if len(rest) > 0 {
		err = fmt.Errorf("%w\nNot deleted: %s", err, strings.Join(rest, ", "))
	}
	if client.CodeOf(err) == fault.CodeCAS && !wrote {
		return command.Exit(command.ExitConflict, err)
	}
	return err
}

// removeOne stops a canary, or deletes one configuration without a condition.
func (r *remover) removeOne(step []resource.ConfigKey) error {
	k := step[0]
	query := r.query(k, r.env)
	if r.Canary != "" {
		query.Set("gray", r.Canary)
	}
	var resp apitypes.RemoveAnswer
	if err := r.server.Call(r.env.Context(), http.MethodDelete, "/config", query, nil, &resp); err != nil {
		return err
	}
	r.record(k, &resp)
	return nil
}

// removeTogether deletes configurations of one namespace as one change, provided that they are as they were shown.
func (r *remover) removeTogether(step []resource.ConfigKey) error {
	body := apitypes.ChangesBody{}
	for _, k := range step {
		body.Changes = append(body.Changes, apitypes.ChangeBody{Group: k.Group, DataID: k.DataID, Delete: true, IfRevision: r.shown[k].Revision})
	}
	query := url.Values{"namespace": {step[0].Namespace}, "operator": {r.env.Getenv("USER")}, "comment": {r.Comment}}
	var resp apitypes.ChangesAnswer
	if err := r.server.Call(r.env.Context(), http.MethodPost, "/changes", query, body, &resp); err != nil {
		return err
	}
	if len(resp.Changes) != len(step) {
		return fmt.Errorf("%s returned results for %d of %d configurations", r.server.URL, len(resp.Changes), len(step))
	}
	for i, row := range resp.Changes {
		r.record(step[i], &apitypes.RemoveAnswer{Existed: row.Revision > 0, Revision: row.Revision, Disturbs: row.Disturbs})
	}
	return nil
}

func (r *remover) record(k resource.ConfigKey, a *apitypes.RemoveAnswer) {
	r.results[k] = nil
	if a.Existed {
		r.results[k] = r.resultOf(k, a)
	}
}

func (r *remover) resultOf(k resource.ConfigKey, a *apitypes.RemoveAnswer) *changeResult {
	return &changeResult{
		Result: resultDeleted, Namespace: k.Namespace, Group: k.Group, DataID: k.DataID, Canary: r.Canary, Revision: a.Revision,
		Changes: []string{}, SyncAnswer: a.SyncAnswer, Disturbs: a.Disturbs,
	}
}

// report waits for the clients, prints the results in the order of the arguments, and returns the error of the command.
func (r *remover) report(failed error) error {
	all := []*changeResult{}
	var missing []error
	var late error
	deadline := clock.Mono().Add(r.Wait)
	for _, k := range r.keys {
		done, isDone := r.results[k]
		switch {
		case !isDone:
			continue
		case done == nil:
			missing = append(missing, r.notFound(k))
			if r.Force { // a repeated command still waits for the first one's deletion
				late = cmp.Or(late, r.await(r.resultOf(k, &apitypes.RemoveAnswer{}), deadline))
			}
			continue
		}
		late = cmp.Or(late, r.await(done, deadline))
		all = append(all, done)
		if err := done.writeText(r.env.Progress(r.Flags).Stdout); err != nil {
			return err
		}
	}
	if failed == nil || len(all) > 0 {
		failed = errors.Join(failed, r.PrintData(r.env.Stdout, all))
	}
	if failed != nil {
		return errors.Join(append(missing, failed)...)
	}
	if len(missing) > 0 && !r.Force {
		return command.Exit(command.ExitNotFound, errors.Join(missing...))
	}
	return late
}

// await waits for the clients of a removal, unless the server already has. It returns an error if they aren't in sync.
func (r *remover) await(done *changeResult, deadline time.Time) error {
	if r.Wait > 0 && done.Listeners == nil {
		if err := done.awaitClients(r.env.Context(), r.server, deadline.Sub(clock.Mono())); err != nil {
			return err
		}
	}
	return done.syncError()
}

func (r *remover) notFound(k resource.ConfigKey) error {
	r.server.WarnIfUnknown(k.Namespace, k.String()+" was not deleted")
	if r.Canary != "" {
		return fmt.Errorf("canary %s of %s not found; it may already be stopped", r.Canary, k)
	}
	return command.Classify(fault.NotFound, fault.CodeConfigAbsent, fmt.Errorf("configuration %s not found", k))
}

// request opens one request for all deletions, or finds an open one with the same changes.
func (c *RmCmd) request(env *command.Env, server *client.Client, keys []resource.ConfigKey) error {
	if c.Wait != 0 || c.Canary != "" {
		return command.Usage("--wait and --canary cannot be combined with --request")
	}
	namespace := keys[0].Namespace
	var changes []apitypes.ChangeBody
	all := []*changeResult{}
	for _, k := range keys {
		if k.Namespace != namespace {
			return command.Usage("a request belongs to one namespace, but the names are in %s and %s", namespace, k.Namespace)
		}
		err := client.AsNotFound(server.ReadLatest(env.Context(), "/config", client.KeyQuery(k), &struct{}{}))
		if c.Force && client.HasKind(err, fault.NotFound) {
			continue
		}
		if err != nil {
			return fmt.Errorf("%w\nNo request was opened.", err)
		}
		changes = append(changes, apitypes.ChangeBody{Group: k.Group, DataID: k.DataID, Delete: true})
		all = append(all, &changeResult{Result: resultRequested, Namespace: namespace, Group: k.Group, DataID: k.DataID, Changes: []string{}})
	}
	if len(changes) == 0 {
		return c.PrintData(env.Stdout, all)
	}
	opened, err := c.openRequest(env, server, namespace, false, changes...)
	if err != nil {
		return err
	}
	for _, done := range all {
		done.Request = opened.ID
		done.Existing = opened.Existing
		if err := done.writeText(env.Progress(c.Flags).Stdout); err != nil {
			return err
		}
	}
	return c.PrintData(env.Stdout, all)
}

// warnInAdvance prints warnings about what deleting the configurations would affect, such as a running rollout. It ignores
// errors, because the deletion itself reports them.
func (r *remover) warnInAdvance() {
	for _, k := range r.keys {
		deletion := []apitypes.ChangeBody{{Group: k.Group, DataID: k.DataID, Delete: true}}
		answer, err := planChanges(r.env, r.server, url.Values{"namespace": {k.Namespace}}, deletion, nil)
		if err != nil {
			return
		}
		for _, d := range answer.Changes[0].Disturbs {
			r.server.Warn(d.Text)
		}
	}
}
