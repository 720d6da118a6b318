package namespace

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"google.golang.org/protobuf/proto"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/namespace/namespacepb"
)

// Limits in characters, and the characters that Nacos forbids in a namespace's display name.
const (
	MaxName      = 256
	MaxDesc      = 256
	badNameChars = "@#$%^&*"
)

// Options are the settings of a Service. Zero values mean the defaults.
type Options struct {
	// MaxCount is the maximum number of created namespaces. Default 100,000.
	MaxCount int64
	// SubmitTimeout is the timeout of a write. Default 10 s.
	SubmitTimeout time.Duration
	// Used, if not nil, returns the ids of all namespaces that contain configurations or services, in any
	// order. It includes namespaces that were never created.
	Used func() []string
	// OnEvent, if not nil, is called for each created, changed or deleted namespace. It runs on the goroutine
	// that applies commands, and must not block.
	OnEvent func(Event)
}

func actorPB(a journal.Actor) *namespacepb.Actor { return &namespacepb.Actor{User: a.User, Ip: a.IP} }

// Service provides namespaces to the APIs. It is safe for concurrent use.
type Service struct {
	state   *State
	journal journal.Journal
	clock   clock.Clock
	opts    Options
}

// New returns a service and its state. The state is empty: the caller loads it, passes committed commands to
// it, and calls Use before the first write.
func New(c clock.Clock, o Options) (*Service, *State) {
	if o.MaxCount <= 0 {
		o.MaxCount = 100_000
	}
	if o.SubmitTimeout <= 0 {
		o.SubmitTimeout = 10 * time.Second
	}
	s := &Service{state: NewState(), clock: c, opts: o}
	s.state.onEvent = o.OnEvent
	return s, s.state
}

// Use sets the journal that receives the commands. Call it once, before serving.
func (s *Service) Use(j journal.Journal) { s.journal = j }

// All returns the created namespaces in creation order, followed by the namespaces that are in use but were never
// created, sorted by id. A namespace that was never created uses its id as its name, has no timestamps, and exists
// only while it contains configurations or services. The default namespace is not included.
func (s *Service) All() []*Namespace {
	all := s.state.All()
	for _, id := range s.used() {
		all = append(all, &Namespace{ID: id, Name: id})
	}
	return all
}

// used returns the ids that are in use but weren't created, sorted.
func (s *Service) used() []string {
	if s.opts.Used == nil {
		return nil
	}
	ids := slices.DeleteFunc(s.opts.Used(), s.Created)
	slices.Sort(ids)
	return slices.Compact(ids)
}

// Get returns the namespace with this id if it was created or is in use, else nil. See All for the fields of
// namespaces that were never created.
func (s *Service) Get(id string) *Namespace {
	if n := s.state.Get(id); n != nil {
		return n
	}
	if slices.Contains(s.used(), id) {
		return &Namespace{ID: id, Name: id}
	}
	return nil
}

// NameOf returns the name of a namespace, or its ID if it has none.
func (s *Service) NameOf(id string) string {
	if n := s.Get(id); n != nil && n.Name != "" {
		return n.Name
	}
	return id
}

// Row returns the created namespace with this id, or nil if there is none.
func (s *Service) Row(id string) *Namespace { return s.state.Get(id) }

// Len returns the number of created namespaces.
func (s *Service) Len() int { return s.state.Len() }

// Created reports whether the namespace with this id was created. The default namespace always counts as
// created.
func (s *Service) Created(id string) bool {
	return id == resource.DefaultNamespace || s.state.Get(id) != nil
}

// Exists reports whether the namespace with this id was created or is in use.
func (s *Service) Exists(id string) bool { return s.Created(id) || s.Get(id) != nil }

// Create creates a namespace. It returns an Invalid fault if the id, name or description is invalid, a
// Conflict fault (CodeExists) if the id exists or is that of the default namespace, and a Limited fault
// (CodeTooMany) if there are too many namespaces.
func (s *Service) Create(ctx context.Context, by journal.Actor, id, name, desc string) error {
	if err := checkNew(id, name, desc); err != nil {
		return err
	}
	_, err := s.submit(ctx, KindCreate, &namespacepb.Create{Id: id, Name: name, Desc: desc, AtMs: clock.Millis(s.clock), MaxCount: s.opts.MaxCount, Actor: actorPB(by)})
	return err
}

// CheckNew returns the fault that Create would return now, or nil.
func (s *Service) CheckNew(id, name, desc string) error {
	switch err := checkNew(id, name, desc); {
	case err != nil:
		return err
	case s.Created(id):
		return fault.New(fault.Conflict, "namespace %s already exists", id).WithCode(CodeExists)
	case int64(s.Len()) >= s.opts.MaxCount:
		return fault.New(fault.Limited, "limit of %d namespaces reached", s.opts.MaxCount).WithCode(CodeTooMany)
	}
	return nil
}

func checkNew(id, name, desc string) error {
	if id == "" {
		return fault.New(fault.Invalid, "the namespace ID must not be blank").WithCode(CodeIllegal)
	}
	if err := checkID(id); err != nil {
		return err
	}
	if err := checkTexts(name, desc); err != nil {
		return err
	}
	if id == resource.DefaultNamespace {
		return fault.New(fault.Conflict, "namespaceId [%s] already exist.", id).WithCode(CodeExists)
	}
	if resource.MeansDefaultNamespace(id) {
		const text = "the namespace ID %s is reserved, because Nacos' APIs take it for the default namespace; choose another one"
		return fault.New(fault.Invalid, text, id).WithCode(CodeIllegal)
	}
	return nil
}

// CheckUpdate returns the Invalid fault that Update would return, or nil.
func CheckUpdate(id, name, desc string) error { return cmp.Or(checkID(id), checkTexts(name, desc)) }

// Update changes the name and description of a namespace. If the namespace is in use but was never created,
// Update creates it. For an unknown namespace it returns false without an error.
func (s *Service) Update(ctx context.Context, by journal.Actor, id, name, desc string) (existed bool, err error) {
	if err := CheckUpdate(id, name, desc); err != nil {
		return false, err
	}
	if !s.Created(id) && s.Exists(id) {
		if err := s.Create(ctx, by, id, name, desc); fault.CodeOf(err) != CodeExists {
			return err == nil, err
		}
	}
	out, err := s.submit(ctx, KindUpdate, &namespacepb.Update{Id: id, Name: name, Desc: desc, AtMs: clock.Millis(s.clock), Actor: actorPB(by)})
	return out.Existed, err
}

// Remove deletes a namespace, but not its contents. For an unknown namespace it returns false without an
// error.
func (s *Service) Remove(ctx context.Context, by journal.Actor, id string) (existed bool, err error) {
	if !utf8.ValidString(id) {
		return false, nil // such a namespace can't exist
	}
	out, err := s.submit(ctx, KindRemove, &namespacepb.Remove{Id: id, Actor: actorPB(by), AtMs: clock.Millis(s.clock)})
	return out.Existed, err
}

func checkID(id string) error {
	if err := resource.CheckNamespace(id); err != nil {
		return fault.Wrap(fault.Invalid, err, "%s", err.Error()).WithCode(CodeIllegal)
	}
	return nil
}

func checkTexts(name, desc string) error {
	switch {
	case strings.TrimSpace(name) == "":
		return fault.New(fault.Invalid, "the namespace name must not be blank").WithCode(CodeIllegalName)
	case strings.ContainsAny(name, badNameChars):
		return fault.New(fault.Invalid, "the namespace name %q must not contain any of %s", name, badNameChars).WithCode(CodeIllegalName)
	case utf8.RuneCountInString(name) > MaxName:
		return fault.New(fault.Invalid, "the namespace name has %d characters, at most %d are allowed", utf8.RuneCountInString(name), MaxName).WithCode(CodeIllegalName)
	case utf8.RuneCountInString(desc) > MaxDesc:
		return fault.New(fault.Invalid, "the namespace description has %d characters, at most %d are allowed", utf8.RuneCountInString(desc), MaxDesc).WithCode(CodeIllegalName)
	case !utf8.ValidString(name) || !utf8.ValidString(desc):
		return fault.New(fault.Invalid, "the namespace name and description must be UTF-8").WithCode(CodeIllegalName)
	}
	return nil
}

func (s *Service) submit(ctx context.Context, kind journal.Kind, m proto.Message) (Outcome, error) {
	return journal.SubmitMessage[Outcome](ctx, s.journal, s.opts.SubmitTimeout, kind, m)
}
