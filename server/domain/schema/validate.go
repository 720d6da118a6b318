package schema

import (
	"bytes"
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/base/stages"
	"github.com/nacre-server/nacre/server/content/check"
	"github.com/nacre-server/nacre/server/content/format"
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
	// DataKey is the key with which the client claims to have encrypted the content.
	DataKey string
	// Base, if set, is used instead of the stored file that this content inherits keys from, such as orders.yml for orders-prod.yml.
	// Partial means that the inherited keys are unknown, so that no required key is reported as missing.
	Base    *Content
	Partial bool
	// Repeats leaves the condition uniqueItems to the content that is shown; see Service.Refuse.
	Repeats bool
	// Parsed, if set, has the contents that other steps of the same change have read.
	Parsed *format.Contents
}

// ciphertext matches Base64 and hexadecimal text, which has no keys with values in any format.
var ciphertext = regexp.MustCompile(`^\s*[\w+/.()\r\n-]+=*\s*$`)

// isOpaque reports whether a content can't be validated, because the client has encrypted it. Clients recognize
// encrypted configurations by their names.
func (c *Content) isOpaque() bool {
	return c.DataKey != "" && strings.HasPrefix(c.Key.DataID, "cipher-") && ciphertext.Match(c.Text)
}

func (c *Content) format() format.Type { return format.TypeOf(c.Type, c.Key.DataID, c.Text) }

// formats returns the formats in which applications may read a content. The first `sure` of them are named by its type
// or extension; the others are guesses.
func (c *Content) formats() (all []format.Type, sure int) {
	all = []format.Type{c.format()}
	if t, ok := format.Named("", c.Key.DataID); ok && t != format.Text {
		all = slices.Compact(append(all, t))
		return all, len(all)
	}
	for _, t := range []format.Type{format.Detect("", c.Text), format.YAML} {
		if t.HasTree() && !slices.Contains(all, t) {
			all = append(all, t)
		}
	}
	return all, 1
}

// inherited returns the parsed file that a content inherits keys from, such as orders.yml for orders-prod.yml. It returns
// nil if that file is missing, can't be parsed, or has a format without profiles.
func (s *Service) inherited(of *Content) []*format.Document {
	c := of.Base
	if k, ok := stages.BaseOf(of.Key); ok && c == nil && s.opts.Content != nil {
		c = s.opts.Content(k)
	}
	if c != nil && !c.isOpaque() && c.format().HasProfiles() {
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
	return s.findShown(ctx, c, s.matching(c.Key))
}

// hiddenText is a content that is secret as a whole.
const hiddenText = "((hidden))"

// findShown is like find for a content that may be hidden completely.
func (s *Service) findShown(ctx context.Context, c *Content, rules []active) ([]Finding, error) {
	if string(bytes.TrimSpace(c.Text)) == hiddenText {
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
	if len(rules) == 0 || c.isOpaque() {
		return nil, nil
	}
	if len(c.Text) >= unlimitedSize {
		if err := s.large.Acquire(ctx, 1); err != nil {
			return nil, fault.New(fault.Limited, "too many large contents are being validated; try again in a moment")
		}
		defer s.large.Release(1)
	}
	formats, sure := c.formats()
	for i, t := range formats {
		found, err := s.findAs(ctx, c, t, rules)
		if err != nil {
			return nil, err
		}
		all = append(all, slices.DeleteFunc(found, func(f Finding) bool {
			aboutKeys := f.Path == "" || slices.Contains(keyCodes, f.Code)
			return i >= sure && aboutKeys || c.Partial && f.Code == "schemaMissing" || c.Repeats && f.Code == codeEqual ||
				slices.ContainsFunc(all, func(x Finding) bool { return x.Rule == f.Rule && x.String() == f.String() })
		})...)
	}
	return all, nil
}

// keyCodes are the problems that a content has merely because it is read in the wrong format.
var keyCodes = []string{"schemaMissing", "schemaTogether", "schemaUnknown", "schemaSimilar", "schemaKeyName", "schemaFewKeys"}

const codeEqual = "schemaEqual"

func (s *Service) findAs(ctx context.Context, c *Content, t format.Type, rules []active) (all []Finding, err error) {
	var doc *format.Document
	if t.HasTree() {
		doc, err = c.Parsed.Of(t, c.Text).Tree()
	}
	var inherited []*format.Document
	if t.HasProfiles() {
		inherited = s.inherited(c)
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

// IsSchema reports whether the attribute schema of a configuration is a JSON Schema.
func (s *Service) IsSchema(text string) bool { return s.ownSchema(text) != nil }

// hiddenReason stands for findings that can't be shown.
const hiddenReason = "the reason involves hidden content; ask a user who can read the secrets, or reveal them"

// Refuse returns an Invalid fault with CodeBroken if a content breaks an enforced rule. The text of the fault depends
// only on `shown`, the same content as the caller knows it.
func (s *Service) Refuse(ctx context.Context, c, shown *Content) error {
	rules := slices.DeleteFunc(s.matching(c.Key), func(r active) bool { return !r.Enforced })
	found, err := s.find(ctx, c, rules)
	broken := len(found) > 0
	if err != nil || !broken && !c.Repeats {
		return err
	}
	if found, err = s.findShown(ctx, shown, rules); err != nil {
		return err
	}
	switch {
	case !broken && !slices.ContainsFunc(found, func(f Finding) bool { return f.Code == codeEqual }):
		return nil
	case len(found) == 0:
		var names []string
		for _, r := range rules {
			names = append(names, r.Name)
		}
		return fault.New(fault.Invalid, "%s breaks the validation rule %s: %s", c.Key.DataID, strings.Join(names, " or "), hiddenReason).WithCode(CodeBroken)
	}
	more := ""
	if n := len(found) - 1; n > 0 {
		more = fmt.Sprintf(" (and %d more)", n)
	}
	return fault.New(fault.Invalid, "%s breaks the validation rule %s: %s%s", c.Key.DataID, found[0].Rule.Name, found[0], more).WithCode(CodeBroken)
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
// time limit; to continue, pass the previous Report.Next as `from`. If `shown` returns another form of a content, the
// report describes that one.
func (s *Service) Scan(ctx context.Context, r Rule, from string, limit time.Duration, shown func(*Content) *Content) (Report, error) {
	if err := r.Check(); err != nil {
		return Report{}, err
	}
	one := NewState()
	one.Put(r.Name, &r)
	var keys []string
	contents := make(map[string]*Content)
	s.opts.Contents(func(c *Content) bool {
		if r.Matches(c.Key) && !c.isOpaque() {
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
			if other := shown(c); other != nil {
				if found, err = s.findShown(ctx, other, one.sorted()); err != nil {
					return out, err
				}
				if len(found) == 0 {
					found = []Finding{{&r, general("%s", hiddenReason)[0]}}
				}
			}
			out.First = append(out.First, Breach{c.Key, c.Gray, found[0], len(found)})
		}
	}
	return out, nil
}
