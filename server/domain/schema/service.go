package schema

import (
	"context"
	"strings"
	"sync"
	"time"
	"unicode"
	"unicode/utf8"

	"golang.org/x/sync/semaphore"
	"google.golang.org/protobuf/proto"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/excerpt"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/content/check"
	"github.com/nacre-server/nacre/server/content/format"
	"github.com/nacre-server/nacre/server/domain/schema/schemapb"
)

// Limits of rules.
const (
	// MaxRules is the maximum number of rules. It may be exceeded slightly, because pending commands are not counted.
	MaxRules = 10_000
	// MaxName and MaxDesc are the maximum lengths of names and descriptions in characters, MaxPattern that of patterns.
	MaxName    = 128
	MaxDesc    = 512
	MaxPattern = 256
	// MaxNamespaces is the maximum number of namespaces or patterns of one rule.
	MaxNamespaces = 100

	submitTimeout = 10 * time.Second
	// ownSchemas is the cache size for compiled schema attributes of configurations.
	ownSchemas = 1000
)

// Options are the dependencies of a Service.
type Options struct {
	// Contents calls f for each configuration and canary, in no particular order, until f returns false.
	Contents func(f func(*Content) bool)
	// Content, if set, returns the formal content of a configuration, or nil if it has none.
	Content func(resource.ConfigKey) *Content
}

// Service manages the rules and validates contents. It is safe for concurrent use.
type Service struct {
	*State
	journal journal.Journal
	clock   clock.Clock
	opts    Options

	// The `large` semaphore limits concurrent validations of large contents, which use a lot of memory.
	large *semaphore.Weighted

	mu  sync.Mutex
	own map[string]*check.Schema // cache of compiled schema attributes; nil for those that aren't JSON Schemas
}

// New returns a service and its empty state. The caller loads the state, connects it to the journal, and calls Use
// before the first write.
func New(c clock.Clock, o Options) (*Service, *State) {
	s := &Service{State: NewState(), clock: c, opts: o, large: semaphore.NewWeighted(2), own: make(map[string]*check.Schema)}
	return s, s.State
}

// Use sets the journal that receives commands. Call it once, before serving.
func (s *Service) Use(j journal.Journal) { s.journal = j }

// Save creates or replaces a rule. If version is not nil, the current rule must have this version; 0 means that the
// rule must not exist. Save returns an Invalid fault if the rule is invalid, and a Conflict fault with CodeChanged
// if the version doesn't match.
func (s *Service) Save(ctx context.Context, by journal.Actor, r Rule, version *uint64) (*Rule, error) {
	if err := r.Check(); err != nil {
		return nil, err
	}
	if s.Get(r.Name) == nil && s.Len() >= MaxRules {
		return nil, fault.New(fault.Limited, "limit of %d validation rules reached; delete unused ones", MaxRules)
	}
	out, err := s.submit(ctx, KindSave, &schemapb.Save{
		Rule:  &schemapb.Rule{Name: r.Name, Desc: r.Desc, Namespaces: r.Namespaces, Group: r.Group, DataId: r.DataID, Schema: r.Schema, OwnSchema: r.OwnSchema, Enforced: r.Enforced},
		Actor: &schemapb.Actor{User: by.User, Ip: by.IP}, AtMs: clock.Millis(s.clock), IfVersion: version,
	})
	return out.Rule, err
}

// Adopt imports a rule of another server. An existing rule that differs is kept unless replace is true.
func (s *Service) Adopt(ctx context.Context, by journal.Actor, r Rule, replace bool) (journal.Adopted, error) {
	before, version := s.Get(r.Name), uint64(0)
	if before != nil {
		version = before.Version
	}
	became := journal.DecideAdoption(before != nil, before.HasSettingsOf(r), replace)
	if became != journal.AdoptedNew && became != journal.AdoptedReplaced {
		return became, nil
	}
	_, err := s.Save(ctx, by, r, &version)
	return became, err
}

// Delete deletes a rule and reports whether it existed. Unless ifVersion is 0, it returns a Conflict fault with CodeChanged
// if the rule has another version.
func (s *Service) Delete(ctx context.Context, by journal.Actor, name string, ifVersion uint64) (existed bool, err error) {
	if !utf8.ValidString(name) {
		return false, nil
	}
	out, err := s.submit(ctx, KindDelete, &schemapb.Delete{Name: name, Actor: &schemapb.Actor{User: by.User, Ip: by.IP}, IfVersion: ifVersion})
	return out.Rule != nil, err
}

func (s *Service) submit(ctx context.Context, kind journal.Kind, m proto.Message) (Outcome, error) {
	return journal.SubmitMessage[Outcome](ctx, s.journal, submitTimeout, kind, m)
}

// Check returns an Invalid fault if the rule can't be saved.
func (r *Rule) Check() error {
	if strings.TrimSpace(r.Name) != r.Name || r.Name == "" || utf8.RuneCountInString(r.Name) > MaxName || !printable(r.Name) {
		return fault.New(fault.Invalid, "the name of the rule must have 1 to %d characters, without spaces at its ends", MaxName).WithCode(CodeName)
	}
	if utf8.RuneCountInString(r.Desc) > MaxDesc || !utf8.ValidString(r.Desc) {
		return fault.New(fault.Invalid, "the description has %d characters, at most %d are allowed", utf8.RuneCountInString(r.Desc), MaxDesc)
	}
	if len(r.Namespaces) == 0 || len(r.Namespaces) > MaxNamespaces {
		return fault.New(fault.Invalid, "the rule has %d namespaces, must have 1 to %d; * stands for all", len(r.Namespaces), MaxNamespaces).WithCode(CodePattern)
	}
	for _, p := range append([]string{r.Group, r.DataID}, r.Namespaces...) {
		if p == "" || len(p) > MaxPattern || !printable(p) || strings.Contains(p, " ") {
			return fault.New(fault.Invalid, "%q is not a name or pattern of 1 to %d characters; * stands for any text", excerpt.LimitBytes(p, 80), MaxPattern).WithCode(CodePattern)
		}
	}
	if r.OwnSchema {
		if r.Schema != "" {
			return fault.New(fault.Invalid, "a rule that uses the schemas of the configurations can't have a schema itself").WithCode(CodeTwoSchemas)
		}
		return nil
	}
	if _, problems := check.Compile(r.Schema); len(problems) > 0 {
		for _, p := range problems {
			if p.Severity == format.Error {
				return fault.New(fault.Invalid, "invalid JSON Schema: line %d: %s", p.Line, p.Text).WithCode(CodeSchema)
			}
		}
	}
	return nil
}

// Codes of Invalid faults.
const (
	// CodeName means that a rule's name is invalid. CodePattern means that one of its patterns is invalid.
	CodeName    fault.Code = "ruleName"
	CodePattern fault.Code = "rulePattern"
	// CodeSchema means that the schema of a rule is invalid.
	CodeSchema fault.Code = "ruleSchema"
	// CodeTwoSchemas means that a rule has a schema, and also uses those of the configurations.
	CodeTwoSchemas fault.Code = "ruleTwoSchemas"
	// CodeBroken means that a content breaks an enforced rule.
	CodeBroken fault.Code = "ruleBroken"
)

func printable(s string) bool {
	return utf8.ValidString(s) && !strings.ContainsFunc(s, func(r rune) bool { return !unicode.IsPrint(r) })
}

// Scopes returns the keys that the rule applies to. An empty field matches any name. Changing the rule
// requires write permission for all of these keys.
func (r *Rule) Scopes() []resource.ConfigKey {
	exact := func(pattern string) string {
		if strings.Contains(pattern, "*") {
			return ""
		}
		return pattern
	}
	var all []resource.ConfigKey
	for _, n := range r.Namespaces {
		all = append(all, resource.ConfigKey{Namespace: exact(n), Group: exact(r.Group), DataID: exact(r.DataID)})
	}
	return all
}
