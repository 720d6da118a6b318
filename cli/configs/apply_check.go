package configs

import (
	"errors"
	"fmt"
	"net/http"
	"strings"

	"github.com/nacre-server/nacre/cli/internal/client"
	"github.com/nacre-server/nacre/cli/internal/output"
	"github.com/nacre-server/nacre/cli/internal/source"
)

// refuse records a file or configuration that prevents the changes.
func (r *applier) refuse(path, kind, format string, args ...any) {
	r.report.Skipped = append(r.report.Skipped, source.SkippedFile{Path: path, Kind: kind, Text: fmt.Sprintf(format, args...)})
}

const kindSyntax = "syntax error"

// refusal returns an error that lists everything that prevents the changes, or nil.
func (r *applier) refusal() error {
	if len(r.report.Skipped) == 0 {
		return nil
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
func (r *applier) steps() (steps [][]*plannedChange) {
	for rest := r.report.Changes; len(rest) > 0; {
		n, size := 1, rest[0].size
		for ; n < len(rest) && n < stepChanges && size+rest[n].size <= stepBytes; n++ {
			size += rest[n].size
		}
		steps, rest = append(steps, rest[:n]), rest[n:]
	}
	return steps
}

func bodiesOf(step []*plannedChange) []map[string]any {
	bodies := make([]map[string]any, len(step))
	for i, c := range step {
		bodies[i] = c.body
	}
	return bodies
}

// check asks the server which changes it would refuse. A real run needs this only if it has several steps, because
// the server accepts or refuses a step as a whole.
func (r *applier) check() error {
	steps := r.steps()
	if !r.DryRun && len(steps) <= 1 {
		return nil
	}
	if r.Request && len(steps) > 0 && r.server.Password == "" && r.server.Token == "" {
		return errors.New("--request needs a login, because the server must know the author")
	}
	query := r.query()
	query.Set("dryRun", "true")
	if r.Request {
		query.Set("approved", "true")
	}
	added := make(map[string]int) // by group
	for _, step := range steps {
		var resp struct{ Changes []struct{ Refused string } }
		err := r.server.Call(r.env.Context(), http.MethodPost, "/changes", query, map[string]any{"changes": bodiesOf(step), "added": added}, &resp)
		switch status := client.StatusCode(err); {
		case status == http.StatusForbidden && r.DryRun: // pull requests are often checked with a token that can only read
			r.warn("with this login, the changes would be refused, so rules and quotas were not checked: %v", err)
			return nil
		case client.LacksDryRun(err):
			r.warn("%s is too old to check rules, permissions and quotas in advance", r.server.URL)
			return nil
		case status == http.StatusRequestEntityTooLarge && len(step) == 1:
			r.refuse(step[0].name(), source.KindRefused, "%v", err)
			continue
		case err != nil:
			return err
		case len(resp.Changes) != len(step):
			return fmt.Errorf("%s checked %d of %d changes", r.server.URL, len(resp.Changes), len(step))
		}
		for i, c := range step {
			switch reason := resp.Changes[i].Refused; {
			case reason != "":
				r.refuse(c.name(), source.KindRefused, "%s", reason)
			case c.Action == actionCreate:
				added[c.Group]++
			case c.Action == actionDelete:
				added[c.Group]--
			}
		}
	}
	return nil
}

// name returns the file of a change or, for a deletion, the configuration.
func (c *plannedChange) name() string {
	if c.Path != "" {
		return c.Path
	}
	return c.Group + "/" + c.DataID
}

func (r *applier) warn(format string, args ...any) {
	fmt.Fprintf(r.env.Stderr, "nacre: warning: "+format+"\n", args...)
}
