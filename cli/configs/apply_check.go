package configs

import (
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/cli/internal/client"
	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/cli/internal/output"
	"github.com/nacre-server/nacre/cli/internal/source"
	"github.com/nacre-server/nacre/server/base/apitypes"
	"github.com/nacre-server/nacre/server/base/resource"
)

// refuse records a file or configuration that prevents the changes.
func (r *applier) refuse(path, kind, format string, args ...any) {
	r.report.Skipped = append(r.report.Skipped, source.SkippedFile{Path: path, Kind: kind, Text: fmt.Sprintf(format, args...)})
}

const kindSyntax = "syntax error"

// refusal returns an error that lists everything that prevents the changes, or nil.
func (r *applier) refusal() error {
	if len(r.report.Skipped) == 0 {
		return r.revertError()
	}
	var b strings.Builder
	advice := ""
	for _, f := range r.report.Skipped {
		fmt.Fprintf(&b, "%s: %s\n", output.Printable(f.Path), printableLines(strings.Split(f.Text, "\n")))
		if f.Kind == kindSyntax {
			advice = " --no-validate publishes content with syntax errors."
		}
	}
	return errors.New(b.String() + "Nothing was changed." + advice)
}

// steps splits the changes into as few requests as possible.
func (r *applier) steps() [][]*plannedChange {
	return source.Batches(r.report.Changes, stepChanges, stepBytes, func(c *plannedChange) (resource.ConfigKey, int) {
		return resource.ConfigKey{Namespace: r.namespace, Group: c.Group, DataID: c.DataID}, c.size
	})
}

func bodiesOf(step []*plannedChange) []apitypes.ChangeBody {
	bodies := make([]apitypes.ChangeBody, len(step))
	for i, c := range step {
		bodies[i] = c.body
	}
	return bodies
}

// planChanges sends changes as a dry run. `added` counts the configurations of earlier dry runs by group.
func planChanges(env *command.Env, server *client.Client, query url.Values, bodies []apitypes.ChangeBody, added map[string]int64) (apitypes.ChangesAnswer, error) {
	var resp apitypes.ChangesAnswer
	query.Set("dryRun", "true")
	err := server.Call(env.Context(), http.MethodPost, "/changes", query, apitypes.ChangesBody{Changes: bodies, DryRunBody: apitypes.DryRunBody{Added: added}}, &resp)
	if err == nil && len(resp.Changes) != len(bodies) {
		err = fmt.Errorf("%s checked %d of %d changes", server.URL, len(resp.Changes), len(bodies))
	}
	return resp, err
}

// check asks the server what the changes would do. A real run of one step can do without an answer, because the server
// accepts or refuses a step as a whole.
func (r *applier) check() error {
	steps, query := r.steps(), r.query()
	if r.Rollout != nil && len(steps) > 1 {
		return errors.New("one rollout can change up to 1,000 configurations with 8 MiB; nothing was changed")
	}
	optional := !r.DryRun && len(steps) <= 1
	if r.Request && len(steps) > 0 && r.server.Password == "" && r.server.Token == "" && !optional {
		return errors.New("--request needs a login, because the server must know the author")
	}
	if r.Request {
		query.Set("approved", "true")
	}
	added := make(map[string]int64) // by group
	var same []*plannedChange
	for _, step := range steps {
		answer, err := planChanges(r.env, r.server.Precheck(r.DryRun), query, bodiesOf(step), added)
		rows := answer.Changes
		switch status := client.StatusCode(err); {
		case err != nil && optional:
			return nil
		case status == http.StatusForbidden && r.DryRun: // pull requests are often checked with a token that can only read
			r.server.Warn("with this login, the changes would be refused, so rules and quotas were not checked: " + strings.ReplaceAll(err.Error(), "\n", ". "))
			return nil
		case status == http.StatusRequestEntityTooLarge && len(step) == 1:
			r.refuse(step[0].name(), source.KindRefused, "%v", err)
			continue
		case err != nil:
			return err
		}
		for i, c := range step {
			c.Disturbs = rows[i].Disturbs
			c.Untested = rows[i].Untested
			c.direct = rows[i].Direct
			switch row := rows[i]; {
			case row.State == "conflict" && optional: // the step fails with the exit code for conflicts
			case row.Refused != "" && c.onlyDeclares:
				r.countUnchanged(c.Group, c.DataID)
				same = append(same, c)
			case row.Refused != "":
				r.refuse(c.name(), source.KindRefused, "%s", row.Refused)
			case row.Unsure:
				c.Unsure, c.Changes, c.diff = true, unsureText, [2]diffSide{}
			case r.isUnchanged(&row):
				same = append(same, c)
			case row.State == stateSame:
				c.onlyStop()
			case c.Action == actionCreate:
				added[c.Group]++
			case c.Action == actionDelete:
				added[c.Group]--
			}
		}
	}
	r.report.Changes = slices.DeleteFunc(r.report.Changes, func(c *plannedChange) bool { return slices.Contains(same, c) })
	return nil
}

// mayHaveWrittenDirect reports whether a failed run may have made the changes that precede its rollout. The server makes
// all of them or none, so one that is still missing proves that nothing was written.
func (r *applier) mayHaveWrittenDirect() bool {
	var bodies []apitypes.ChangeBody
	for _, c := range r.report.Changes {
		if c.direct {
			body := c.body
			body.Rollout = nil
			body.IfAbsent = false
			body.IfRevision = 0
			bodies = append(bodies, body)
		}
	}
	if bodies == nil {
		return false
	}
	answer, err := planChanges(r.env, r.server, url.Values{"namespace": {r.namespace}, "approved": {"true"}}, bodies, nil)
	isMissing := func(row apitypes.ChangeRow) bool { return row.State != stateSame && row.Refused == "" && !row.Unsure }
	return err != nil || !slices.ContainsFunc(answer.Changes, isMissing)
}

// onlyStop marks the change of a file that is already published, and has a rollout to stop.
func (c *plannedChange) onlyStop() {
	c.Action = actionStop
	c.Changes = "a rollout has another content"
	c.diff = [2]diffSide{}
}

// name returns the file of a change or, for a deletion, the configuration.
func (c *plannedChange) name() string {
	if c.Path != "" {
		return c.Path
	}
	return c.Group + "/" + c.DataID
}
