package nacre

import (
	"cmp"
	"context"
	"time"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/apitypes"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/content/format"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
	"github.com/nacre-server/nacre/server/ops"
)

// noteIn is the user who makes a change, and the reason.
type noteIn struct {
	operatorIn
	Comment string `query:"comment" empty:"allowed" doc:"reason to record in the history; plain text, up to 512 characters" example:"more workers"`
}

// ifMatchIn is the condition of a write that replaces or deletes one file without sending a content.
type ifMatchIn struct {
	IfMatch string `header:"If-Match" doc:"quoted MD5: write only if the content that is replaced or deleted matches"`
}

// md5 returns the condition, "" for none. Programs send * with these writes also if the file is absent, so it is none.
func (in *ifMatchIn) md5() string {
	if in.IfMatch == "*" {
		return ""
	}
	return in.IfMatch
}

type publishIn struct {
	keyIn
	IfMatch     string `header:"If-Match" doc:"quoted MD5: publish only if the current content matches"`
	IfNoneMatch string `header:"If-None-Match" enum:"*" doc:"*: publish only if the configuration does not exist"`
	IfRevision  uint64 `query:"ifRevision" doc:"publish only if the configuration has this revision" example:"42"`
	noteIn
	waitIn
	Body apitypes.PublishBody `body:"true"`
}

func (a *api) publish(c *fiber.Ctx, in *publishIn) (*apitypes.PublishAnswer, error) {
	wait, err := in.timeout()
	if err != nil {
		return nil, err
	}
	d, err := changeOf(&in.Body, in.key())
	if err != nil {
		return nil, err
	}
	d.Note.Comment, d.IfMatch, d.IfRevision, d.IfAbsent = in.Comment, in.IfMatch, in.IfRevision, in.IfNoneMatch != ""
	if d.IfAbsent && (d.Gray != nil || in.IfMatch != "" || in.IfRevision != 0) {
		return nil, fault.New(fault.Invalid, "If-None-Match cannot be combined with gray or another condition")
	}
	out, err := a.Ops.Configs.Write(c.UserContext(), a.CallerAs(c, in.Operator), d)
	return a.published(c, d.Key, wait, out, err)
}

// published waits until the subscribed clients are in sync (see api.sync), then returns the response for a change
// of k.
func (a *api) published(c *fiber.Ctx, k config.Key, wait time.Duration, out ops.Result, err error) (*apitypes.PublishAnswer, error) {
	if err != nil {
		return nil, err
	}
	return &apitypes.PublishAnswer{
		ID: out.ID, MD5: out.MD5, Revision: out.Revision, Created: !out.Existed, NotRestored: notRestoredOf(out), Disturbs: disturbsOf(out.Disturbs), Rollout: out.Rollout,
		Joined: out.Joined, SyncAnswer: a.sync(c, k, out.Revision, wait),
	}, nil
}

func changeOf(b *apitypes.PublishBody, k config.Key) (ops.Change, error) {
	a, fields := valuesOf(&b.GivenAttributes)
	t, err := config.CheckType(a.Type)
	if err != nil {
		return ops.Change{}, err
	}
	if a.Type = t; t == "" {
		fields &^= config.FieldType
	}
	r := config.PublishRequest{Key: k, Content: []byte(b.Content), Attributes: a, Keep: config.AllFields &^ fields}
	err = selectClients(b.Gray, &r)
	base := cmp.Or(b.Gray, &apitypes.GrayDraft{}).BaseRevision
	return ops.Change{PublishRequest: r, Unhide: b.Tags != nil, Rollout: planOf(b.Rollout), Base: base, RefuseDropped: true}, err
}

func selectClients(g *apitypes.GrayDraft, d *config.PublishRequest) error {
	if g == nil {
		return nil
	}
	count := 0
	for _, one := range []string{g.IPs, g.Tag, g.Labels} {
		if one != "" {
			count++
		}
	}
	if g.Percent != 0 {
		count++
	}
	switch {
	case count != 1:
		return fault.New(fault.Invalid, "gray requires one of ips, tag, labels and percent")
	case g.Name != "" && g.Labels == "":
		return fault.New(fault.Invalid, "gray accepts a name only with labels")
	case g.IPs != "":
		d.Gray = &config.GrayTarget{Name: canary.GrayBeta, Rule: canary.BetaRule(g.IPs)}
	case g.Percent != 0:
		d.Gray = &config.GrayTarget{Name: canary.GrayPercent, Rule: canary.PercentRule(g.Percent)}
	case g.Tag != "":
		d.Gray = &config.GrayTarget{Name: canary.GrayTagPrefix + g.Tag, Rule: canary.TagRule(g.Tag)}
	default:
		d.Gray = &config.GrayTarget{Name: cmp.Or(g.Name, canary.LabelGrayName(g.Labels)), Rule: canary.LabelRule(g.Labels)}
	}
	return nil
}

type removeIn struct {
	keyIn
	Gray string `query:"gray" empty:"refused" doc:"canary name: delete only this canary" example:"beta"`
	ifMatchIn
	noteIn
	waitIn
}

func (a *api) remove(c *fiber.Ctx, in *removeIn) (*apitypes.RemoveAnswer, error) {
	wait, err := in.timeout()
	if err != nil {
		return nil, err
	}
	removal := ops.Removal(in.key(), in.Gray, config.Note{Comment: in.Comment})
	removal.IfMatch = in.md5()
	out, err := a.Ops.Configs.Write(c.UserContext(), a.CallerAs(c, in.Operator), removal)
	if err != nil {
		return nil, err
	}
	return &apitypes.RemoveAnswer{Existed: out.Revision > 0, Disturbs: disturbsOf(out.Disturbs), Revision: out.Revision, SyncAnswer: a.sync(c, in.key(), out.Revision, wait)}, nil
}

type validateBody struct {
	Content string `json:"content"`
	Type    string `json:"type" optional:"true" enum:"text,yaml,properties,json,toml,xml,html,unset" doc:"content type (default: detected)"`
	DataID  string `json:"dataId" optional:"true" doc:"data ID, used to detect the type"`
	// Namespace is empty to skip the validation rules.
	Namespace string `json:"namespace" optional:"true" doc:"namespace: with dataId, also apply the validation rules for this configuration"`
	Group     string `json:"group" optional:"true" doc:"group of the configuration (default: DEFAULT_GROUP)"`
}

type validateIn struct {
	Body validateBody `body:"true"`
}

type validateAnswer struct {
	Type     string        `json:"type" doc:"type used for validation"`
	Detected string        `json:"detected" doc:"type detected from the name and content"`
	Valid    bool          `json:"valid" doc:"false if there are errors; warnings do not count"`
	Problems []problemBody `json:"problems" doc:"up to 100 problems, by line"`
}

type problemBody struct {
	Line      int    `json:"line" doc:"line number, from 1"`
	Column    int    `json:"column" doc:"column number from 1, in UTF-16 code units"`
	EndColumn int    `json:"endColumn" doc:"end of the problem (exclusive)"`
	Severity  string `json:"severity" enum:"error,warning"`
	Code      string `json:"code"`
	Text      string `json:"text" doc:"description and suggested fix"`
	Path      string `json:"path,omitempty" doc:"path of the key that breaks a validation rule"`
	Rule      string `json:"rule,omitempty" doc:"name of this rule"`
}

const (
	// maxConcurrentChecks limits concurrent validations of large contents (at least unlimitedCheckSize bytes). A
	// validation can use 300 times the content's size in memory.
	maxConcurrentChecks = 2
	unlimitedCheckSize  = 32 << 10
	// checkTimeout is the maximum time that the validation of a large content waits for its turn.
	checkTimeout = 10 * time.Second
)

func (a *api) validate(c *fiber.Ctx, in *validateIn) (*validateAnswer, error) {
	content := []byte(in.Body.Content)
	if err := a.Ops.Configs.CheckSize(len(content)); err != nil {
		return nil, err
	}
	if len(content) >= unlimitedCheckSize {
		wait, cancel := context.WithTimeout(context.Background(), checkTimeout)
		defer cancel()
		if a.checks.Acquire(wait, 1) != nil {
			return nil, fault.New(fault.Limited, "too many large validations in progress; try again in a moment")
		}
		defer a.checks.Release(1)
	}
	detected := format.Detect(in.Body.DataID, content)
	t := detected
	switch requested := format.Type(in.Body.Type); {
	case requested == "":
	case requested == "unset":
		t = format.Text
	case !requested.Valid():
		return nil, fault.New(fault.Invalid, `unknown type %q, must be one of text, yaml, properties, json, toml, xml, html and unset`, in.Body.Type)
	default:
		t = requested
	}
	out := &validateAnswer{Type: string(t), Detected: string(detected), Valid: true, Problems: []problemBody{}}
	for _, p := range a.publishedFor(c, in).CheckChange(nil, string(t), in.Body.DataID, content) {
		out.Valid = out.Valid && p.Severity != format.Error
		out.Problems = append(out.Problems, problemBody{Line: p.Line, Column: p.Column, EndColumn: p.EndColumn, Severity: p.Severity, Code: p.Code, Text: p.Text})
	}
	if in.Body.Namespace == "" || in.Body.DataID == "" || !out.Valid {
		return out, nil
	}
	return out, a.applyRules(c, in, out)
}

// publishedFor returns the configuration that a validation names, or nil if the caller can view none.
func (a *api) publishedFor(c *fiber.Ctx, in *validateIn) *ops.Config {
	if in.Body.Namespace == "" {
		return nil
	}
	ns, err := a.FindNamespace(c, in.Body.Namespace)
	if err != nil { // applyRules reports it
		return nil
	}
	k := config.Key{Namespace: ns.ID, Group: cmp.Or(in.Body.Group, resource.DefaultGroup), DataID: in.Body.DataID}
	return a.Ops.Configs.Find(a.Caller(c), k).Published()
}
