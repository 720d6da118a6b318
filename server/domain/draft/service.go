package draft

import (
	"context"
	"maps"
	"time"
	"unicode/utf8"

	"google.golang.org/protobuf/proto"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/base/secret"
	"github.com/nacre-server/nacre/server/domain/draft/draftpb"
)

const (
	// maxOfUser is the maximum number of drafts per user. maxBytes is the maximum size of all drafts
	// together.
	maxOfUser = 100
	maxBytes  = 64 << 20
	// maxAttribute is the maximum size of a draft's attribute in bytes.
	maxAttribute = 32 << 10
	// maxAge is how long a draft is kept after its last save. The server must have been running during the final
	// part of that time (expiredFor), so that a wrong clock can't delete drafts immediately.
	maxAge     = 30 * 24 * time.Hour
	expiredFor = 7 * 24 * time.Hour
	// sweepEvery is the interval of the search for old drafts. sweepBatch is the maximum number of drafts
	// that one command deletes.
	sweepEvery = time.Hour
	sweepBatch = 1000
)

// Options are the settings of a Service. Zero values mean the defaults.
type Options struct {
	// MaxContent is the maximum size of a content in bytes. Default 10 MiB.
	MaxContent int
	// Keyring encrypts stored contents. Nil stores them unencrypted.
	Keyring *secret.Keyring
	// SubmitTimeout is the timeout of a write. Default 10 s.
	SubmitTimeout time.Duration
}

// Contents reads drafts from the database.
type Contents interface {
	// Draft returns a user's draft of a key, or nil if there is none. It blocks until the database contains
	// everything that was applied before the call.
	Draft(ctx context.Context, user string, key resource.ConfigKey) (*Draft, error)
}

// Service provides drafts to the APIs. It is safe for concurrent use.
type Service struct {
	state    *State
	journal  journal.Journal
	contents Contents
	clock    clock.Clock
	opts     Options
}

// New returns a service and its state. The state is empty: the caller loads it, passes committed commands to
// it, and calls Use before the service is used.
func New(c clock.Clock, o Options) (*Service, *State) {
	if o.MaxContent <= 0 {
		o.MaxContent = 10 << 20
	}
	if o.SubmitTimeout <= 0 {
		o.SubmitTimeout = 10 * time.Second
	}
	s := &Service{state: NewState(), clock: c, opts: o}
	return s, s.state
}

// Use sets the journal that receives the commands and the source of the contents. Call it once, before
// serving.
func (s *Service) Use(j journal.Journal, c Contents) { s.journal, s.contents = j, c }

// Save stores d and returns its new version. The stored draft must have the version ifVersion; 0 means that
// there must be none. Save ignores d.Version and d.SavedMs. It returns a Conflict fault (CodeStale) if the
// stored draft has another version, a Limited fault if the draft is too large or there are too many drafts,
// and an Invalid fault if a name or the encoding is invalid.
func (s *Service) Save(ctx context.Context, d Draft, ifVersion uint64) (version uint64, err error) {
	if err := s.check(&d); err != nil {
		return 0, err
	}
	digest := d.Digest()
	current := s.state.Get(d.User, d.Key)
	if current != nil && current.Version == ifVersion && current.Digest == digest && current.BaseRevision == d.BaseRevision && current.BaseMD5 == d.BaseMD5 {
		return ifVersion, nil // unchanged
	}
	m, err := s.saveCommand(ctx, &d, digest)
	if err != nil {
		return 0, err
	}
	m.IfVersion, m.AtMs, m.MaxUser, m.MaxBytes = ifVersion, clock.Millis(s.clock), maxOfUser, maxBytes
	out, err := s.submit(ctx, KindSave, m)
	return out.Version, err
}

// saveCommand returns the command that stores d, whose content is unencrypted.
func (s *Service) saveCommand(ctx context.Context, d *Draft, digest string) (*draftpb.Save, error) {
	key, stored, err := s.opts.Keyring.Seal(ctx, d.Content)
	m := d.pb()
	m.Content, m.DataKey, m.Digest = stored, key, digest
	return m, err
}

func (s *Service) check(d *Draft) error {
	if d.User == "" || !utf8.ValidString(d.User) {
		return fault.New(fault.Invalid, "a draft requires a user")
	}
	if err := resource.CheckKey(d.Key); err != nil {
		return fault.Wrap(fault.Invalid, err, "%s", err.Error())
	}
	if len(d.Content) > s.opts.MaxContent {
		return fault.New(fault.Limited, "the draft has %d bytes, at most %d are allowed (setting max-config-size)", len(d.Content), s.opts.MaxContent)
	}
	return d.checkAttributes()
}

// Get returns a user's draft of a key with its content, or nil if there is none. It waits until the database
// contains the latest save.
func (s *Service) Get(ctx context.Context, user string, key resource.ConfigKey) (*Draft, error) {
	if s.state.Get(user, key) == nil {
		return nil, nil
	}
	d, err := s.contents.Draft(ctx, user, key)
	if d == nil || err != nil || d.DataKey == "" {
		return d, err
	}
	d.Content, err = s.opts.Keyring.Open(d.DataKey, d.Content)
	d.DataKey = ""
	return d, err
}

// SealStored encrypts all drafts that are stored unencrypted.
func (s *Service) SealStored(ctx context.Context) error {
	for _, i := range s.state.All() {
		d, err := s.contents.Draft(ctx, i.User, i.Key)
		if err != nil {
			return err
		}
		if d == nil || d.DataKey != "" {
			continue
		}
		m, err := s.saveCommand(ctx, d, i.Digest)
		if err != nil || m.DataKey == "" {
			return err
		}
		m.IfVersion, m.AtMs, m.Resealed = i.Version, i.SavedMs, true
		// A conflict means that the draft was saved meanwhile, and thus encrypted.
		if _, err := s.submit(ctx, KindSave, m); err != nil && fault.KindOf(err) != fault.Conflict {
			return err
		}
	}
	return nil
}

// Drop deletes a user's draft of a key. A missing draft is not an error.
func (s *Service) Drop(ctx context.Context, user string, key resource.ConfigKey) error {
	if s.state.Get(user, key) == nil {
		return nil
	}
	_, err := s.submit(ctx, KindDrop, &draftpb.Drop{Of: of(user, key)})
	return err
}

// DropAll deletes all drafts of a user.
func (s *Service) DropAll(ctx context.Context, user string) error {
	for _, i := range s.state.Of(user) {
		if err := s.Drop(ctx, user, i.Key); err != nil {
			return err
		}
	}
	return nil
}

// Of returns a user's drafts, the last saved first.
func (s *Service) Of(user string) []Info { return values(s.state.Of(user)) }

// Editing returns all users' drafts of a key, the last saved first.
func (s *Service) Editing(key resource.ConfigKey) []Info { return values(s.state.Editing(key)) }

func values(found []*Info) []Info {
	list := make([]Info, len(found))
	for n, i := range found {
		list[n] = *i
	}
	return list
}

// Run deletes drafts that haven't been saved for 30 days, until ctx ends. It reports write errors to the `failed`
// callback and retries later.
func (s *Service) Run(ctx context.Context, failed func(error)) error {
	t := time.NewTicker(sweepEvery)
	defer t.Stop()
	old := make(map[save]time.Time)
	for {
		if err := s.sweep(ctx, old); err != nil && ctx.Err() == nil {
			failed(err)
		}
		select {
		case <-ctx.Done():
			return nil
		case <-t.C:
		}
	}
}

// save identifies one save of a draft.
type save struct {
	user string
	key  resource.ConfigKey
	ms   int64
}

// sweep deletes drafts that are older than maxAge. When a draft reaches the age maxAge-expiredFor, sweep records
// the current monotonic time in the map `old`. It deletes the draft once expiredFor has passed since then.
func (s *Service) sweep(ctx context.Context, old map[save]time.Time) error {
	now, before := clock.Mono(), clock.Millis(s.clock)-(maxAge-expiredFor).Milliseconds()
	seen := make(map[save]time.Time, len(old))
	// The command deletes all drafts saved before `until`, so `until` must not be later than the save time of any
	// draft that is kept.
	until := before
	for _, i := range s.state.All() {
		if i.SavedMs >= before {
			continue
		}
		of := save{i.User, i.Key, i.SavedMs}
		since, known := old[of]
		if !known {
			since = now
		}
		seen[of] = since
		if now.Sub(since) < expiredFor {
			until = min(until, i.SavedMs)
		}
	}
	clear(old)
	maps.Copy(old, seen)
	for of := range seen {
		if of.ms < until {
			_, err := s.submit(ctx, KindSweep, &draftpb.Sweep{BeforeMs: until, Limit: sweepBatch})
			return err
		}
	}
	return nil
}

func of(user string, k resource.ConfigKey) *draftpb.Of {
	return &draftpb.Of{User: user, Namespace: k.Namespace, Group: k.Group, DataId: k.DataID}
}

func (s *Service) submit(ctx context.Context, kind journal.Kind, m proto.Message) (Outcome, error) {
	return journal.SubmitMessage[Outcome](ctx, s.journal, s.opts.SubmitTimeout, kind, m)
}
