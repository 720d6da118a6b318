package textview

import (
	"github.com/nacre-server/nacre/server/base/format"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/schema"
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
// "schema" attribute. It returns nil if the user has no access to the configuration.
func RuleProblems(r *page.Request, k config.Key, typ, own string, content []byte) (list []format.Problem) {
	if x := auth.OfConfig(k); !r.CanRead(x) && !r.CanWrite(x) {
		return nil
	}
	if !r.Secrets.Readable(k) { // a custom schema would let users guess hidden values
		own = SchemaOf(r, k)
	}
	it := r.Configs.Item(k)
	found, err := r.Rules.Find(r.Ctx.UserContext(), &schema.Content{
		Key: k, Type: typ, Text: r.Configs.Secrets.Complete(k, typ, content), Schema: own, Encrypted: it != nil && it.Formal != nil && it.Formal.Opaque(),
	})
	if err != nil {
		r.Log.Warn("validation failed", "config", k.String(), "error", err)
	}
	if page.HasHidden(content) && !r.Secrets.Readable(k) {
		schema.HideLines(found, format.Type(TypeOf(typ, k, content)), content)
	}
	for _, f := range found {
		list = append(list, f.Problem.Problem)
	}
	return list
}

// SchemaOf returns the "schema" attribute of a configuration, "" if it has none.
func SchemaOf(r *page.Request, k config.Key) string {
	if it := r.Configs.Item(k); it != nil && it.Formal != nil {
		return it.Formal.Get(config.FieldSchema)
	}
	return ""
}
