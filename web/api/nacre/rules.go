package nacre

import (
	"cmp"
	"net/http"
	"strconv"
	"time"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/content/format"
	"github.com/nacre-server/nacre/server/domain/config"
	rules "github.com/nacre-server/nacre/server/domain/schema"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/web/api/nacos"
	"github.com/nacre-server/nacre/web/api/openapi"
)

// rulesAPI are the operations on validation rules.
type rulesAPI struct{ *api }

// ruleFields are the fields of a validation rule that clients set.
type ruleFields struct {
	Desc       string   `json:"desc" optional:"true" doc:"description, up to 512 characters"`
	Namespaces []string `json:"namespaces" doc:"namespace IDs; * stands for any text"`
	Group      string   `json:"group" optional:"true" doc:"group or pattern (default: *)"`
	DataID     string   `json:"dataId" doc:"data ID or pattern, such as application*.yml"`
	Schema     string   `json:"schema" optional:"true" doc:"JSON Schema of draft 4 to 2020-12, as text"`
	OwnSchema  bool     `json:"ownSchema" optional:"true" doc:"use the attribute schema of each configuration instead"`
	Enforced   *bool    `json:"enforced" optional:"true" doc:"refuse invalid contents; otherwise only warn. If missing, an existing rule keeps its value"`
}

func (f *ruleFields) rule(name string) rules.Rule {
	return rules.Rule{
		Name: name, Desc: f.Desc, Namespaces: f.Namespaces, Group: cmp.Or(f.Group, "*"), DataID: f.DataID, Schema: f.Schema, OwnSchema: f.OwnSchema, Enforced: f.Enforced != nil && *f.Enforced,
	}
}

// validationRule is a validation rule.
type validationRule struct {
	Name string `json:"name"`
	ruleFields
	Version    uint64 `json:"version" doc:"increases with each change"`
	ModifiedMs int64  `json:"modifiedMs"`
	ModifiedBy string `json:"modifiedBy"`
}

func validationRuleOf(r *rules.Rule) validationRule {
	f := ruleFields{r.Desc, r.Namespaces, r.Group, r.DataID, r.Schema, r.OwnSchema, new(r.Enforced)}
	return validationRule{r.Name, f, r.Version, r.ModifiedMs, r.User}
}

type rulesIn struct {
	pageIn
}

type rulePage struct {
	Total int              `json:"total"`
	Page  int              `json:"page"`
	Pages int              `json:"pages"`
	Rules []validationRule `json:"rules" doc:"by name"`
}

func (a rulesAPI) rules(c *fiber.Ctx, in *rulesIn) (*rulePage, error) {
	found := a.Ops.Rules.List(a.Caller(c))
	out := &rulePage{Total: len(found), Page: in.Page, Pages: in.pageCount(len(found)), Rules: []validationRule{}}
	for _, one := range nacos.PageOfList(found, in.Page, in.Size) {
		out.Rules = append(out.Rules, validationRuleOf(one))
	}
	return out, nil
}

type ruleIn struct {
	Name string `path:"name" doc:"name of the rule" example:"spring"`
}

func (a rulesAPI) rule(c *fiber.Ctx, in *ruleIn) (*validationRule, error) {
	r, err := a.Ops.Rules.Get(a.Caller(c), in.Name)
	if err != nil {
		return nil, err
	}
	b := validationRuleOf(r)
	return &b, nil
}

type putRuleIn struct {
	ruleIn
	IfVersion string `query:"ifVersion" doc:"save only if the rule has this version; 0: only if it does not exist" example:"3"`
	operatorIn
	Body ruleFields `body:"true"`
}

type savedRule struct {
	validationRule
	Existing reportBody `json:"existing" doc:"existing configurations that break the rule"`
}

// scanTime limits the validation of existing configurations in one request.
const scanTime = 2 * time.Second

func (a rulesAPI) putRule(c *fiber.Ctx, in *putRuleIn) (*savedRule, error) {
	if err := a.resolveAll(c, in.Body.Namespaces); err != nil {
		return nil, err
	}
	condition, err := ruleCondition(in.IfVersion)
	if err != nil {
		return nil, err
	}
	ch := ops.RuleChange{Rule: in.Body.rule(in.Name), KeepEnforced: in.Body.Enforced == nil, If: condition}
	saved, err := a.Ops.Rules.Save(c.UserContext(), a.CallerAs(c, in.Operator), ch)
	if err != nil {
		return nil, err
	}
	if ch.KeepEnforced && saved.Enforced {
		nacos.Exchange{Ctx: c}.Warn(`the rule stays enforced; send "enforced": false to change that`)
	}
	report, err := a.report(c, *saved, "")
	return &savedRule{validationRuleOf(saved), report}, err
}

func ruleCondition(text string) (*ops.RuleCondition, error) {
	if text == "" {
		return nil, nil
	}
	n, err := strconv.ParseUint(text, 10, 64)
	if err != nil {
		return nil, fault.New(fault.Invalid, `parameter "ifVersion" is %q, must be a non-negative integer`, text)
	}
	return &ops.RuleCondition{Version: n}, nil
}

type deleteRuleIn struct {
	ruleIn
	operatorIn
}

func (a rulesAPI) deleteRule(c *fiber.Ctx, in *deleteRuleIn) (*existedAnswer, error) {
	existed, err := a.Ops.Rules.Delete(c.UserContext(), a.CallerAs(c, in.Operator), in.Name, nil)
	return &existedAnswer{Existed: existed}, err
}

type tryRuleIn struct {
	From string     `query:"from" doc:"value of next in the previous response, to continue it"`
	Body ruleFields `body:"true"`
}

type reportBody struct {
	Matching int          `json:"matching" doc:"configurations and canaries that the rule applies to"`
	Checked  int          `json:"checked" doc:"number that was validated"`
	Broken   int          `json:"broken" doc:"number of these that break the rule"`
	First    []breachBody `json:"first" doc:"the first 100 of them"`
	Next     string       `json:"next" doc:"if not empty, not all were validated in time: pass it as from to continue"`
}

type breachBody struct {
	Namespace string `json:"namespace"`
	Group     string `json:"group"`
	DataID    string `json:"dataId"`
	Gray      string `json:"gray" doc:"name of the canary, empty for the configuration"`
	Problems  int    `json:"problems"`
	Line      int    `json:"line"`
	Path      string `json:"path" doc:"key of the first problem"`
	Text      string `json:"text"`
}

func (a rulesAPI) report(c *fiber.Ctx, r rules.Rule, from string) (reportBody, error) {
	found, err := a.Ops.Rules.Scan(c.UserContext(), a.Caller(c), r, from, scanTime)
	out := reportBody{Matching: found.Matching, Checked: found.Checked, Broken: found.Broken, Next: found.Next, First: []breachBody{}}
	for _, b := range found.First {
		out.First = append(out.First, breachBody{b.Key.Namespace, b.Key.Group, b.Key.DataID, b.Gray, b.Count, b.First.Line, b.First.Path, b.First.Text})
	}
	return out, err
}

func (a rulesAPI) tryRule(c *fiber.Ctx, in *tryRuleIn) (*reportBody, error) {
	if err := a.confirmCheck(c); err != nil {
		return nil, err
	}
	if err := a.resolveAll(c, in.Body.Namespaces); err != nil {
		return nil, err
	}
	out, err := a.report(c, in.Body.rule("new"), in.From)
	return &out, err
}

// applyRules adds the problems that validation rules find.
func (a *api) applyRules(c *fiber.Ctx, in *validateIn, out *validateAnswer) error {
	if err := a.confirmCheck(c); err != nil {
		return err
	}
	ns, err := a.FindNamespace(c, in.Body.Namespace)
	if err != nil {
		return err
	}
	if ns.Unknown && a.Caller(c).SeesNamespace(ns.ID) { // the rules of the namespace that was meant would be left out
		return unknownNamespace(ns)
	}
	k := config.Key{Namespace: ns.ID, Group: cmp.Or(in.Body.Group, resource.DefaultGroup), DataID: in.Body.DataID}
	found, err := a.Ops.Rules.Check(c.UserContext(), a.Caller(c), k, out.Type, "", []byte(in.Body.Content))
	for _, f := range found {
		out.Valid = out.Valid && f.Severity != format.Error
		out.Problems = append(out.Problems, problemBody{f.Line, f.Column, f.EndColumn, f.Severity, f.Code, f.Text, f.Path, f.Rule.Name})
	}
	return err
}

var exampleRule = validationRule{
	Name: "spring", Version: 3, ModifiedMs: exampleMs, ModifiedBy: "alice",
	ruleFields: ruleFields{Desc: "ports and log levels", Namespaces: []string{"dev"}, Group: "*", DataID: "application*.yml", Schema: `{"type":"object"}`, Enforced: new(true)},
}

var exampleReport = reportBody{Matching: 12, Checked: 12, Broken: 1, First: []breachBody{{
	Namespace: "dev", Group: "DEFAULT_GROUP", DataID: "application.yml", Problems: 1, Line: 3, Path: "server.port", Text: "must be at most 65535",
}}}

// operations returns the operations on validation rules.
func (a rulesAPI) operations() []endpoint {
	faults := []int{http.StatusForbidden, http.StatusServiceUnavailable}
	return []endpoint{
		jsonEndpoint(openapi.Operation{
			ID: "listSchemas", Method: http.MethodGet, Path: "/schemas", Summary: "List validation rules.",
			Text: "Returns the rules for configurations that you can read.", Example: rulePage{Total: 1, Page: 1, Pages: 1, Rules: []validationRule{exampleRule}},
		}, a.rules),
		jsonEndpoint(openapi.Operation{
			ID: "checkSchema", Method: http.MethodPost, Path: "/schemas", Summary: "List the configurations that would break a validation rule.",
			OnlyReads: true,
			Text:      "Nothing is stored.", Faults: faults, Example: exampleReport,
		}, a.tryRule),
		jsonEndpoint(openapi.Operation{
			ID: "getSchema", Method: http.MethodGet, Path: "/schemas/{name}", Summary: "Get a validation rule.",
			Faults: []int{http.StatusNotFound}, Example: exampleRule,
		}, a.rule),
		jsonEndpoint(openapi.Operation{
			ID: "putSchema", Method: http.MethodPut, Path: "/schemas/{name}", Summary: "Create or replace a validation rule.",
			Text:   "Requires permission to read and write all configurations that the rule applies to. In protected namespaces, only administrators can weaken it. Existing configurations that break it stay as they are.",
			Faults: append(faults, http.StatusNotFound, http.StatusConflict), Example: savedRule{exampleRule, exampleReport},
		}, a.putRule),
		jsonEndpoint(openapi.Operation{
			ID: "deleteSchema", Method: http.MethodDelete, Path: "/schemas/{name}", Summary: "Delete a validation rule.",
			Faults: faults, Example: existedAnswer{Existed: true},
		}, a.deleteRule),
	}
}
