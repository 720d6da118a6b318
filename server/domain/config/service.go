package config

import (
	"cmp"
	"context"
	"crypto/md5"
	"encoding/hex"
	"sync/atomic"
	"time"
	"unicode/utf8"

	"google.golang.org/protobuf/proto"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/failpoint"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/base/secret"
	"github.com/nacre-server/nacre/server/content/mask"
	"github.com/nacre-server/nacre/server/domain/config/canary"
	"github.com/nacre-server/nacre/server/domain/config/configpb"
)

// GrayTarget makes a PublishRequest publish a canary with this name and rule instead of the formal content.
type GrayTarget struct {
	Name string
	Rule canary.Rule
}

// PublishRequest is the new content of a configuration or canary.
type PublishRequest struct {
	Key     Key
	Content []byte
	Attributes
	// Keep are the attributes that stay unchanged. Their values in Attributes are ignored.
	Keep Fields
	// KeepSecret keeps TagSecret if the configuration has it when the change is applied.
	KeepSecret bool
	// CASMD5, if not empty, is the MD5 that the current content must have.
	CASMD5 string
	// IfRevision, if not 0, is the revision that the current content must have. Unlike with CASMD5, a missing
	// configuration also causes a Conflict fault.
	IfRevision uint64
	Gray       *GrayTarget
	// Note is the reason for the change. History stores it.
	Note Note
	// Unlimited exempts the restore of a backup from quotas, and from the limit of canaries until it has deleted others.
	Unlimited bool
}

// IfPresent is the policy of a batch publish for configurations that already exist.
type IfPresent = configpb.IfPresent

// The three policies of the Nacos import.
const (
	Overwrite = configpb.IfPresent_UPDATE
	Skip      = configpb.IfPresent_SKIP
	Abort     = configpb.IfPresent_ABORT
)

// Limits on the length of attributes in characters and on the number of tags, as in Nacos.
const (
	MaxTags      = resource.MaxConfigTags
	MaxTagLength = resource.MaxConfigTagLength
	MaxDesc      = 128
	MaxAppName   = 128

	maxGrayDataKey = 256
	maxGrays       = 10
	maxGrayName    = 128
)

// Options are the settings of a Service; zero values mean the defaults.
type Options struct {
	// MaxContent is the maximum content size in bytes. Default 10 MiB.
	MaxContent int
	// SubmitTimeout is the timeout of a write. Default 10 s.
	SubmitTimeout time.Duration
	// Retention is how long history is kept. Default 30 days.
	Retention time.Duration
	// KeptVersions is how many versions of each file outlive the retention.
	KeptVersions int
	// Quota has the default quotas and enables their enforcement.
	Quota Quota
	// Keyring encrypts stored contents. Nil stores them unencrypted.
	Keyring *secret.Keyring
	// Secrets has the rules that decide which values are masked. Default: mask.Default.
	Secrets *mask.Rules
	// Changed lists callbacks that run in order whenever a key's MD5 changes for any client, after the change is
	// visible to readers. They run on the goroutine that applies commands, and must not block.
	Changed []func(key Key, before, after *Item)
	// Stored is called like Changed, but for every change, even if only attributes changed. It may be nil.
	Stored func(key Key, before, after *Item)
	// OnEvent is called for the history row of each publish and removal, in the order of positions. Like the next two, it
	// may be nil, runs on the goroutine that applies commands, and must not block.
	OnEvent func(Event)
	// OnUnrecorded is called instead if a content has changed without a history row, at this revision or before.
	OnUnrecorded func(revision uint64)
	// OnReplace is called after memory was replaced by a snapshot or a reload, whose changes cause no events.
	OnReplace func()
}

// Quota holds the limits for a namespace, a group of the default namespace, and the cluster. Capacity rows override
// them. The Check field enables enforcement.
type Quota struct {
	Check     bool
	Cluster   int64
	Group     int64
	Namespace int64
	MaxSize   int64
}

// Service reads and changes configurations on behalf of the API handlers. It is safe for concurrent use.
type Service struct {
	historyHolds atomic.Int32 // see HoldHistory

	// Queries reads rows from the database and decrypts them. Versions interprets the history rows.
	Queries  Queries
	Versions Versions
	// Secrets hides secrets in contents. All code that shows contents to users must use it.
	Secrets Secrets

	state   *State
	journal journal.Journal
	clock   clock.Clock
	opts    Options
	quota   *configpb.Quota
	stored  Queries // returns rows as they are stored, without decrypting them

	published, removed, refused, failed atomic.Uint64
}

// New returns a service and its empty state. The caller loads the state, connects it to the journal, and
// calls Use before the first write or query.
func New(c clock.Clock, o Options) (*Service, *State) {
	if o.MaxContent <= 0 {
		o.MaxContent = defaultMaxContent
	}
	if o.SubmitTimeout <= 0 {
		o.SubmitTimeout = 10 * time.Second
	}
	if o.Retention <= 0 {
		o.Retention = 30 * 24 * time.Hour
	}
	if o.Secrets == nil {
		o.Secrets = mask.Default()
	}
	s := &Service{clock: c, opts: o}
	s.Secrets.service = s
	if q := o.Quota; q.Check {
		s.quota = &configpb.Quota{Check: true, Cluster: q.Cluster, Group: q.Group, Namespace: q.Namespace, MaxSize: q.MaxSize}
	}
	s.state = NewState(func(k Key, before, after *Item) {
		for _, f := range o.Changed {
			f(k, before, after)
		}
	})
	s.state.stored, s.state.keys = o.Stored, o.Keyring
	s.state.onEvent, s.state.onUnrecorded, s.state.onReplace = o.OnEvent, o.OnUnrecorded, o.OnReplace
	s.Versions.state = s.state
	return s, s.state
}

// Use sets the journal that receives commands and the source of queries. Call it once, before serving.
func (s *Service) Use(j journal.Journal, q Queries) {
	s.journal, s.Queries, s.stored = j, &openQueries{q, s.state}, q
	s.Versions.queries = s.Queries
}

const defaultMaxContent = 10 << 20

// MaxContent returns the maximum content size in bytes.
func (s *Service) MaxContent() int { return s.opts.MaxContent }

// Item returns the item of a key, nil if there is none.
func (s *Service) Item(k Key) *Item { return s.state.Get(k) }

// List returns a page of the stored configurations that match f, ordered by ID.
func (s *Service) List(ctx context.Context, f Filter) (Page[*Entry], error) {
	return s.Queries.List(ctx, f)
}

// Each calls f for every item, in no particular order, until f returns false.
func (s *Service) Each(f func(Key, *Item) bool) { s.state.Each(f) }

// EachName calls f for the key of every configuration with formal content, in no particular order, until f
// returns false.
func (s *Service) EachName(f func(Key) bool) {
	s.state.Each(func(k Key, i *Item) bool { return i.Formal == nil || f(k) })
}

// OnExistenceChange returns a function for Options.Changed that calls f when a formal configuration is
// created or deleted.
func OnExistenceChange(f func(k Key, exists bool)) func(k Key, before, after *Item) {
	return func(k Key, before, after *Item) {
		exists := after != nil && after.Formal != nil
		if exists != (before != nil && before.Formal != nil) {
			f(k, exists)
		}
	}
}

// Stats returns the number and size of the configurations.
func (s *Service) Stats() Stats { return s.state.Stats() }

// CountIn returns the number of formal configurations in a namespace.
func (s *Service) CountIn(namespace string) int64 { return s.state.CountIn(namespace) }

// Revision returns the revision of the last change.
func (s *Service) Revision() uint64 { return s.state.Revision() }

// WriteStats counts write commands by result since the start.
type WriteStats struct {
	Published, Removed uint64
	// Refused counts commands that were invalid or rejected. Failed counts commands whose result is unknown.
	Refused, Failed uint64
}

// WriteStats returns the counts since the start.
func (s *Service) WriteStats() WriteStats {
	return WriteStats{Published: s.published.Load(), Removed: s.removed.Load(), Refused: s.refused.Load(), Failed: s.failed.Load()}
}

// Variant is the content that one client receives for a configuration. Content must not be modified.
type Variant struct {
	Content          []byte
	MD5              string
	Type             string
	EncryptedDataKey string
	ModifiedMs       int64
	Revision         uint64
	Sealing          Sealing
	// Gray is the canary that matched, nil for the formal content.
	Gray *Gray
}

// Digest returns the MD5 of Content. It differs from the field MD5 if the content is encrypted for clients.
func (v *Variant) Digest() string {
	if v.Sealing.Plugin {
		return MD5(v.Content)
	}
	return v.MD5
}

// Read returns the content that c receives for k. It reads from memory and does not block.
func (s *Service) Read(k Key, c canary.Client) (Variant, bool) {
	it := s.state.Get(k)
	if it == nil {
		return Variant{}, false
	}
	if len(it.Grays) > 0 {
		if g := it.Match(c); g != nil {
			return Variant{
				Content: g.Content, MD5: g.MD5, Type: it.formalType(), EncryptedDataKey: g.EncryptedDataKey,
				ModifiedMs: g.ModifiedMs, Revision: g.Revision, Sealing: g.Sealing, Gray: g,
			}, true
		}
	}
	e := it.Formal
	if e == nil {
		return Variant{}, false
	}
	return Variant{
		Content: e.Content, MD5: e.MD5, Type: e.Type, EncryptedDataKey: e.EncryptedDataKey,
		ModifiedMs: e.ModifiedMs, Revision: e.Revision, Sealing: e.Sealing,
	}, true
}

func (i *Item) formalType() string {
	if i.Formal == nil {
		return TypeText
	}
	return i.Formal.Type
}

// MD5 returns the digest of content in the form that clients compare: lowercase hex.
func MD5(content []byte) string {
	sum := md5.Sum(content)
	return hex.EncodeToString(sum[:])
}

func actorPB(a journal.Actor) *configpb.Actor { return &configpb.Actor{User: a.User, Ip: a.IP} }

func keyPB(k Key) *configpb.Key {
	return &configpb.Key{Namespace: k.Namespace, Group: k.Group, DataId: k.DataID}
}

// Fault codes for invalid input.
const (
	CodeName      fault.Code = "name"      // wraps a *resource.Violation
	CodeBlank     fault.Code = "blank"     // content is blank
	CodeEncoding  fault.Code = "encoding"  // content is not UTF-8
	CodeAttribute fault.Code = "attribute" // an attribute is too long, or there are too many tags
	CodeNote      fault.Code = "note"      // the comment is too long or not plain text
)

// Remove deletes the canary grayName of k or, if grayName is empty, the formal content and all canaries. note
// is the reason for the removal. Removing something that doesn't exist is not an error; see Outcome.Existed.
func (s *Service) Remove(ctx context.Context, by journal.Actor, k Key, grayName string, note Note, guards ...journal.GuardMessage) (Outcome, error) {
	return s.RemoveGray(ctx, by, k, grayName, 0, note, guards...)
}

// RemoveGray is like Remove. If ifRevision isn't 0, it returns a Conflict fault (CodeCAS) for a canary with another
// revision.
func (s *Service) RemoveGray(
	ctx context.Context, by journal.Actor, k Key, grayName string, ifRevision uint64, note Note, guards ...journal.GuardMessage,
) (Outcome, error) {
	if err := CheckRemoval(k, grayName, note); err != nil {
		return Outcome{}, err
	}
	out, err := s.submit(ctx, KindRemove, &configpb.Remove{
		Key: keyPB(k), GrayName: grayName, IfRevision: ifRevision, Actor: actorPB(by), AtMs: clock.Millis(s.clock), Note: note.pb(),
	}, guards...)
	if err == nil && out.Revision > 0 {
		s.removed.Add(1)
	}
	return out, err
}

// CheckRemoval returns an Invalid fault if the arguments of Remove or PromoteGray are invalid.
func CheckRemoval(k Key, grayName string, note Note) error {
	if !utf8.ValidString(grayName) {
		return fault.New(fault.Invalid, "the canary name must be UTF-8")
	}
	return cmp.Or(checkKey(k), note.check())
}

// RemoveMany deletes configurations or canaries in one command. It uses only the key, the canary's name and the note of
// each request, and returns one outcome for each.
func (s *Service) RemoveMany(ctx context.Context, by journal.Actor, list []PublishRequest) ([]Outcome, error) {
	m := &configpb.RemoveMany{}
	for i := range list {
		r, gray := &list[i], ""
		if r.Gray != nil {
			gray = r.Gray.Name
		}
		if err := CheckRemoval(r.Key, gray, r.Note); err != nil {
			return nil, err
		}
		m.Items = append(m.Items, &configpb.Remove{Key: keyPB(r.Key), GrayName: gray, Actor: actorPB(by), AtMs: clock.Millis(s.clock), Note: r.Note.pb()})
	}
	out, err := s.submit(ctx, KindRemoveMany, m)
	for _, o := range out.Items {
		if o.Existed {
			s.removed.Add(1)
		}
	}
	return out.Items, err
}

// CountRefusal counts a change that was refused before it reached the service.
func (s *Service) CountRefusal() { s.refused.Add(1) }

func (s *Service) submit(ctx context.Context, kind journal.Kind, m proto.Message, guards ...journal.GuardMessage) (Outcome, error) {
	if token := journal.TokenOf(ctx); token != "" {
		recordToken(m, token)
	}
	if failpoint.Inject("bug/done-twice") != nil {
		_, _ = journal.SubmitMessage[Outcome](ctx, s.journal, s.opts.SubmitTimeout, kind, m, guards...)
	}
	out, err := journal.SubmitMessage[Outcome](ctx, s.journal, s.opts.SubmitTimeout, kind, m, guards...)
	if failpoint.Inject("bug/refused-but-done") != nil {
		out, err = Outcome{}, fault.New(fault.Unavailable, "the journal was busy; nothing was written")
	}
	switch {
	case out.Err() != nil:
		s.refused.Add(1)
	case err != nil:
		s.failed.Add(1)
	}
	return out, err
}
