package textview

import (
	"slices"

	"github.com/nacre-server/nacre/server/content/format"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/web/console/page"
)

// ScriptProblem is the JSON form of a format.Problem for the editor's script.
type ScriptProblem struct {
	Line      int    `json:"line"`
	Column    int    `json:"column"`
	EndColumn int    `json:"endColumn"`
	Severity  string `json:"severity"`
	Text      string `json:"text"`
}

// ScriptProblems returns problems for the editor's script, in the user's language.
func ScriptProblems(r *page.Request, list []format.Problem) []ScriptProblem {
	out := make([]ScriptProblem, 0, len(list))
	for _, p := range list {
		out = append(out, ScriptProblem{p.Line, p.Column, p.EndColumn, p.Severity, ProblemText(r, p)})
	}
	return out
}

// RuleProblems returns the validation rule violations in a configuration's content. `own` is the configuration's
// "schema" attribute, "" for the stored one. It returns nil if the user has no access to the configuration.
// `enforced` names the broken rules that refuse the content.
func RuleProblems(r *page.Request, k config.Key, typ, own string, content []byte) (list []format.Problem, enforced []string) {
	c := r.Caller()
	if !r.Ops.Rules.Apply(c, k) {
		return nil, nil
	}
	found, err := r.Ops.Rules.Check(r.Ctx.UserContext(), c, k, typ, own, content)
	if err != nil {
		r.Log.Warn("validation failed", "config", k.String(), "error", err)
		return []format.Problem{{Line: 1, Column: 1, EndColumn: 1, Severity: format.Warning, Text: r.ErrorText(err)}}, nil
	}
	for _, f := range found {
		list = append(list, f.Problem.Problem)
		if f.Rule.Enforced && !slices.Contains(enforced, f.Rule.Name) {
			enforced = append(enforced, f.Rule.Name)
		}
	}
	return list, enforced
}

// SchemaOf returns the "schema" attribute of a configuration, "" if it has none.
func SchemaOf(r *page.Request, k config.Key) string {
	return r.Ops.Rules.SchemaOf(r.Caller(), k)
}
