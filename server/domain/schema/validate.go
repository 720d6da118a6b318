package schema

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/format"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/schema/check"
)

// Content is a content of a configuration.
type Content struct {
	Key resource.ConfigKey
	// Gray is the name of the canary, "" for the formal content.
	Gray string
	// Type is the type as stored, which clients often leave out.
	Type string
	Text []byte
	// Schema is the configuration's schema attribute.
	Schema string
	// Encrypted means that the client has encrypted the content. It is then not validated.
	Encrypted bool
	// HidesLines omits line numbers from the fault that Refuse returns. They would reveal how many lines a hidden
	// secret has.
	HidesLines bool
}

func (c *Content) format() format.Type { return format.TypeOf(c.Type, c.Key.DataID, c.Text) }

// inherited returns the content that Spring loads before a file for a profile, such as app.yml for app-dev.yml, if
// that exists and is valid.
func (s *Service) inherited(k resource.ConfigKey) []*format.Document {
	stem, profile := format.SplitProfile(k.DataID, []string{k.Namespace})
	if profile == "" || s.opts.Content == nil {
		return nil
	}
	k.DataID = stem
	if c := s.opts.Content(k); c != nil && c.format().HasProfiles() {
		if doc, err := format.Parse(c.format(), c.Text); err == nil {
			return []*format.Document{doc}
		}
	}
	return nil
}

// Finding is a violation of a rule in a content.
type Finding struct {
	Rule *Rule
	check.Problem
}

// String returns the position and the message, such as "line 3, server.port: must be at most 65535".
func (f Finding) String() string {
	place := fmt.Sprintf("line %d", f.Line)
	if f.Path != "" {
		place += ", " + f.Path
	}
	return place + ": " + f.Text
}

// HideLines maps the line numbers of findings to the lines of `shown`, the masked form of the same content, and
// removes the column numbers. The original positions would reveal the size of secrets.
func HideLines(found []Finding, t format.Type, shown []byte) {
	pairs, _ := format.Settings(t, shown)
	for i := range found {
		f := &found[i]
		path := f.Path
		if t.HasProfiles() {
			path = format.Canonical(path)
		}
		f.Line, f.Column, f.EndColumn = 1, 1, 1
		for _, p := range pairs {
			if rest, ok := strings.CutPrefix(p.Name, path); ok && path != "" && (rest == "" || rest[0] == '.' || rest[0] == '[') {
				f.Line = p.Line
				break
			}
		}
	}
}

// Rules returns the rules that apply to a configuration, sorted by name.
func (s *Service) Rules(k resource.ConfigKey) (all []*Rule) {
	for _, r := range s.matching(k) {
		all = append(all, r.Rule)
	}
	return all
}

// Find returns the rule violations in a content. They are errors if the rule is enforced, otherwise warnings. It
// returns a Limited fault if it times out waiting for other validations.
func (s *Service) Find(ctx context.Context, c *Content) ([]Finding, error) {
	rules := s.matching(c.Key)
	if len(rules) == 0 || c.Encrypted {
		return nil, nil
	}
	return s.find(ctx, c, rules)
}

const (
	// unlimitedSize is a size threshold in bytes. Smaller contents are validated without a concurrency limit.
	unlimitedSize = 64 << 10
	// waitTimeout is how long a validation waits while its rule is busy with other contents.
	waitTimeout = 10 * time.Second
	// editorTimeout is the same limit for an editor's suggestions and descriptions.
	editorTimeout = 2 * time.Second
)

func (s *Service) find(ctx context.Context, c *Content, rules []active) (all []Finding, err error) {
	if len(c.Text) >= unlimitedSize {
		if err := s.large.Acquire(ctx, 1); err != nil {
			return nil, fault.New(fault.Limited, "too many large contents are being validated; try again in a moment")
		}
		defer s.large.Release(1)
	}
	var doc *format.Document
	t := c.format()
	if t.HasTree() {
		doc, err = format.Parse(t, c.Text)
	}
	var inherited []*format.Document
	if t.HasProfiles() {
		inherited = s.inherited(c.Key)
	}
	for _, r := range rules {
		compiled := r.schema()
		if r.OwnSchema {
			compiled = s.ownSchema(c.Schema)
		}
		if compiled == nil {
			continue
		}
		var problems []check.Problem
		switch {
		case !t.HasTree():
			problems = general("%s can't be validated by a rule; use yaml, properties, json or toml", t)
		case err != nil:
			problems = general("%s", fault.TextOf(err))
		default:
			var late error
			wait, cancel := context.WithTimeout(ctx, waitTimeout)
			problems, late = compiled.Check(wait, doc, inherited...)
			if cancel(); late != nil {
				return nil, fault.New(fault.Limited, "too many contents are being validated by the rule %s; try again in a moment", r.Name)
			}
		}
		for _, p := range problems {
			if !r.Enforced {
				p.Severity = format.Warning
			}
			all = append(all, Finding{r.Rule, p})
		}
	}
	return all, nil
}

func general(text string, args ...any) []check.Problem {
	return []check.Problem{{Problem: format.Problem{Line: 1, Column: 1, EndColumn: 1, Severity: format.Error, Args: []any{}, Text: fmt.Sprintf(text, args...)}}}
}

// ownSchema returns the compiled schema attribute of a configuration, or nil if it isn't a JSON Schema. Nacos
// defines no format for the attribute, so programs may store anything there.
func (s *Service) ownSchema(text string) *check.Schema {
	if !strings.HasPrefix(strings.TrimSpace(text), "{") {
		return nil
	}
	s.mu.Lock()
	known, ok := s.own[text]
	s.mu.Unlock()
	if ok {
		return known
	}
	compiled, _ := check.Compile(text)
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.own) >= ownSchemas {
		clear(s.own)
	}
	s.own[text] = compiled
	return compiled
}

// Refuse returns an Invalid fault with CodeBroken if a content breaks an enforced rule.
func (s *Service) Refuse(ctx context.Context, c *Content) error {
	rules := slices.DeleteFunc(s.matching(c.Key), func(r active) bool { return !r.Enforced })
	if len(rules) == 0 || c.Encrypted {
		return nil
	}
	found, err := s.find(ctx, c, rules)
	if len(found) == 0 {
		return err
	}
	more := ""
	if n := len(found) - 1; n > 0 {
		more = fmt.Sprintf(" (and %d more)", n)
	}
	first := found[0].String()
	if c.HidesLines {
		first = strings.TrimPrefix(found[0].Path+": ", ": ") + found[0].Text
	}
	return fault.New(fault.Invalid, "%s breaks the validation rule %s: %s%s", c.Key.DataID, found[0].Rule.Name, first, more).WithCode(CodeBroken)
}

// Complete returns suggestions for the key or value at the end of text, from all rules that apply to a
// configuration. `own` is the configuration's schema attribute. Rules that stay busy for longer than editorTimeout
// are skipped.
func (s *Service) Complete(ctx context.Context, k resource.ConfigKey, own string, t format.Type, text string) (options []check.Option, typed string) {
	ctx, cancel := context.WithTimeout(ctx, editorTimeout)
	defer cancel()
	for _, compiled := range s.compiled(k, own) {
		more, replaced := compiled.Complete(ctx, t, text)
		for _, o := range more {
			if !slices.ContainsFunc(options, func(x check.Option) bool { return x.Label == o.Label }) {
				options, typed = append(options, o), replaced
			}
		}
	}
	return options, typed
}

// Describe describes the key at the given offset in text, counted in UTF-16 code units. ok is false if no rule
// declares the key, or if the rules stay busy for longer than editorTimeout.
func (s *Service) Describe(ctx context.Context, k resource.ConfigKey, own string, t format.Type, text string, offset int) (path string, a check.About, ok bool) {
	all := s.compiled(k, own)
	if len(all) == 0 || !t.HasTree() {
		return "", a, false
	}
	doc, err := format.Parse(t, []byte(text))
	if err != nil {
		return "", a, false
	}
	ctx, cancel := context.WithTimeout(ctx, editorTimeout)
	defer cancel()
	for _, compiled := range all {
		if path, a, ok = compiled.Describe(ctx, doc, text, offset); ok {
			return path, a, true
		}
	}
	return "", a, false
}

func (s *Service) compiled(k resource.ConfigKey, own string) (all []*check.Schema) {
	for _, r := range s.matching(k) {
		c := r.schema()
		if r.OwnSchema {
			c = s.ownSchema(own)
		}
		if c != nil {
			all = append(all, c)
		}
	}
	return all
}

// Report says which existing contents break a rule.
type Report struct {
	// Matching is the number of contents that the rule applies to, Checked how many of them were validated.
	Matching, Checked int
	// Broken is the number of validated contents that break the rule. First lists up to maxBreaches of them.
	Broken int
	First  []Breach
	// Next is the position at which to resume if the scan reached its time limit. It is empty if the scan is
	// complete.
	Next string
}

// Breach is a content that breaks a rule.
type Breach struct {
	Key   resource.ConfigKey
	Gray  string
	First Finding
	Count int
}

// maxBreaches is the maximum number of contents that a report lists.
const maxBreaches = 100

// Scan validates the existing contents that a rule applies to. The rule need not have been saved. Scan stops at the
// time limit; to continue, pass the previous Report.Next as `from`.
func (s *Service) Scan(ctx context.Context, r Rule, from string, limit time.Duration) (Report, error) {
	if err := r.Check(); err != nil {
		return Report{}, err
	}
	one := NewState()
	one.Put(r.Name, &r)
	var keys []string
	contents := make(map[string]*Content)
	s.opts.Contents(func(c *Content) bool {
		if r.Matches(c.Key) && !c.Encrypted {
			id := strings.Join([]string{c.Key.Namespace, c.Key.Group, c.Key.DataID, c.Gray}, "\x00")
			keys, contents[id] = append(keys, id), c
		}
		return true
	})
	slices.Sort(keys)
	out := Report{Matching: len(keys)}
	begin := s.clock.Now()
	start, _ := slices.BinarySearch(keys, from)
	for _, id := range keys[start:] {
		if id == from {
			continue
		}
		if clock.Since(s.clock, begin) > limit && out.Checked > 0 {
			out.Next = from
			break
		}
		from = id
		found, err := s.find(ctx, contents[id], one.sorted())
		if err != nil {
			return out, err
		}
		out.Checked++
		if len(found) == 0 {
			continue
		}
		if out.Broken++; len(out.First) < maxBreaches {
			c := contents[id]
			out.First = append(out.First, Breach{c.Key, c.Gray, found[0], len(found)})
		}
	}
	return out, nil
}
