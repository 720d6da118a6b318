package review

import (
	"cmp"
	"context"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"google.golang.org/protobuf/proto"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/base/secret"
	"github.com/nacre-server/nacre/server/domain/review/reviewpb"
)

// Limits of requests.
const (
	// MaxText is the maximum length of a title, comment or reason in characters.
	MaxText = 2000
	// MaxItems is the maximum number of configurations in a request.
	MaxItems = 1000
	// MaxComments is the maximum number of comments on a request.
	MaxComments = 1000
	// Retention is how long closed requests are kept. The oldest are deleted earlier if the contents take up more
	// than half of maxStored. The server must have been running during the final part of the retention
	// (expiredFor), so that a wrong clock can't delete requests early.
	Retention  = 90 * 24 * time.Hour
	expiredFor = 7 * 24 * time.Hour

	maxOpen    = 10_000
	maxStored  = 4 << 30
	sweepBatch = 100
	sweepEvery = time.Hour
	// maxAhead is how far in the future changes can be scheduled.
	maxAhead = 366 * 24 * time.Hour
)

// Options are the settings of a Service. Zero values mean the defaults.
type Options struct {
	// SubmitTimeout is the timeout of a write. Default 10 s.
	SubmitTimeout time.Duration
	// Keys encrypts contents before they are stored. Nil stores them unencrypted.
	Keys *secret.Keyring
	// OnEvent, if not nil, is called for each committed change. It runs on the goroutine that applies commands, and
	// must not block.
	OnEvent func(Event)
}

// Contents reads the stored contents of requests from the database.
type Contents interface {
	// RequestContent returns the content with this row name, nil if there is none.
	RequestContent(ctx context.Context, name string) ([]byte, error)
}

// Actor is the user who requests a change.
type Actor struct {
	User, IP string
	// As is nil for the server.
	As *Authority
}

func (a Actor) pb() *reviewpb.Actor {
	m := &reviewpb.Actor{User: a.User, Ip: a.IP}
	if a.As != nil {
		m.Authority = &reviewpb.Authority{CreatedMs: a.As.CreatedMs, Token: a.As.Token}
	}
	return m
}

// Service provides requests to package ops. It is safe for concurrent use.
type Service struct {
	*State
	journal  journal.Journal
	contents Contents
	clock    clock.Clock
	opts     Options
}

// New returns a service and its state. The state is empty: the caller loads it, passes committed commands to it, and
// calls Use before the first write.
func New(c clock.Clock, o Options) (*Service, *State) {
	if o.SubmitTimeout <= 0 {
		o.SubmitTimeout = 10 * time.Second
	}
	s := &Service{State: NewState(), clock: c, opts: o}
	s.onEvent = o.OnEvent
	return s, s.State
}

// Use sets the journal that receives the commands and the source of contents. Call it once, before serving.
func (s *Service) Use(j journal.Journal, c Contents) { s.journal, s.contents = j, c }

// Open stores a new request, using the Namespace, Title, Items, PublishMs, Direct, Emergency and Follows fields of r.
// `contents` holds the new contents in the caller's format.
//
// If r.ID is set, Open fails with CodeNumberTaken unless the request gets that number.
func (s *Service) Open(ctx context.Context, by Actor, r *Request, contents []byte) (*Request, error) {
	if err := s.check(by, r); err != nil {
		return nil, err
	}
	key, stored, err := s.opts.Keys.Seal(ctx, contents)
	if err != nil {
		return nil, err
	}
	m := &reviewpb.Open{
		Namespace: r.Namespace, Title: r.Title, Content: stored, ContentKey: key, PublishMs: r.PublishMs, Direct: r.Direct, Emergency: r.Emergency,
		Actor: by.pb(), AtMs: clock.Millis(s.clock), Numbered: true, IfId: r.ID, Follows: r.Follows,
	}
	m.Items = itemsPB(r.Items)
	out, err := s.submit(ctx, KindOpen, m)
	return out.Request, err
}

func (s *Service) check(by Actor, r *Request) error {
	if by.User == "" {
		return fault.New(fault.Denied, "a request for approval needs an author: sign in first")
	}
	if n := len(r.Items); n == 0 || n > MaxItems {
		return fault.New(fault.Invalid, "the request has %d configurations, must have 1 to %d", n, MaxItems)
	}
	for i := range r.Items {
		if err := resource.CheckKey(r.Key(&r.Items[i])); err != nil {
			return fault.Wrap(fault.Invalid, err, "%s", err.Error())
		}
	}
	if err := CheckText(r.Title); err != nil {
		return err
	}
	if r.PublishMs != 0 || r.Direct {
		if err := s.checkTime(r.PublishMs); err != nil {
			return err
		}
	}
	open := 0
	for _, r := range s.All() {
		if !r.Status.IsClosed() {
			open++
		}
	}
	if stored := s.stored(); open >= maxOpen || stored >= maxStored {
		return fault.New(fault.Limited, "there are %d open requests with %d MB; close some first", open, stored>>20)
	}
	return nil
}

// CheckText returns a fault if a title, comment or reason is too long or isn't plain text.
func CheckText(text string) error {
	if n := utf8.RuneCountInString(text); n > MaxText {
		return fault.New(fault.Invalid, "the text has %d characters, at most %d are allowed", n, MaxText)
	}
	if !utf8.ValidString(text) || strings.ContainsFunc(text, func(r rune) bool { return unicode.IsControl(r) && !strings.ContainsRune("\n\r\t", r) }) {
		return fault.New(fault.Invalid, "the text must be UTF-8 without control characters")
	}
	return nil
}

// checkTime returns a fault unless changes can be scheduled for this time.
func (s *Service) checkTime(ms int64) error {
	now := s.clock.Now()
	switch at := time.UnixMilli(ms); {
	case at.Before(now.Add(-time.Minute)):
		return fault.New(fault.Invalid, "the time to publish, %s, is in the past", at.UTC().Format(time.RFC3339)).WithCode(CodeTime)
	case at.After(now.Add(maxAhead)):
		return fault.New(fault.Invalid, "the time to publish, %s, is more than a year ahead", at.UTC().Format(time.RFC3339)).WithCode(CodeTime)
	}
	return nil
}

// Action is an action on a request. Which fields are used depends on the action.
type Action struct {
	// Name is one of the Act constants.
	Name string
	// Text is the comment or reason.
	Text string
	// Item, Side and Line are the place of a comment; see Comment.
	Item int
	Side string
	Line int
	// Earlier is Comment.Earlier, for a comment that was typed before the latest update.
	Earlier Place
	// PublishMs is the scheduled publish time. Only ActSchedule uses it.
	PublishMs int64
	// Set is the ID of the change set of ActPublished. Canary is the name of the canary; only Guard uses it.
	Set, Canary string
	// Updates is Request.Updates as the reviewer saw it. ActApprove fails if it differs.
	Updates uint32
	// IfUpdates makes the other actions fail in that case, too; see Request.CheckUpdates.
	IfUpdates bool
	// Unschedule makes ActApprove drop the time of the request.
	Unschedule bool
}

// Check returns an Invalid fault if an action has an invalid text, or a field that it can't use.
func (a *Action) Check() error {
	switch {
	case a.PublishMs != 0 && a.Name != ActSchedule:
		return fault.New(fault.Invalid, "the action %s takes no time; to publish an approved request at a time, schedule it", a.Name)
	case (a.Item != 0 || a.Side != "" || a.Line != 0) && a.Name != ActComment:
		return fault.New(fault.Invalid, "the action %s applies to the whole request; only a comment can name a change, side or line", a.Name)
	}
	return CheckText(a.Text)
}

// CheckUpdates returns a Conflict fault if an action with IfUpdates was chosen before the latest update of the request.
func (r *Request) CheckUpdates(a Action) error {
	if a.IfUpdates && a.Updates != r.Updates {
		return r.updatedFault()
	}
	return nil
}

// Act executes an action on a request and returns the updated request. It returns a NotFound fault if there is no
// such request, a Conflict fault (CodeState) if its state doesn't allow the action, and a Denied fault (CodeAuthor)
// if the author tries to approve it. The caller checks permissions.
func (s *Service) Act(ctx context.Context, by Actor, id uint64, a Action) (*Request, error) {
	if err := CheckText(a.Text); err != nil {
		return nil, err
	}
	r := s.Get(id)
	switch {
	case a.Name == ActSchedule:
		if err := s.checkTime(a.PublishMs); err != nil {
			return nil, err
		}
	case a.Name == ActComment && r != nil:
		if strings.TrimSpace(a.Text) == "" {
			return nil, fault.New(fault.Invalid, "the comment is empty")
		}
		if err := cmp.Or(r.checkPlace(Place{Item: a.Item, Side: a.Side, Line: a.Line}), r.checkPlace(a.Earlier)); err != nil {
			return nil, err
		}
		if len(r.Comments) >= MaxComments {
			return nil, fault.New(fault.Limited, "limit of %d comments reached", MaxComments)
		}
	}
	out, err := s.submit(ctx, KindAct, s.actCommand(by, id, a))
	return out.Request, err
}

func (r *Request) checkPlace(at Place) error {
	hasItem := at.Item >= 0 && at.Item <= len(r.Items) && at.Updates <= r.Updates
	hasSide := at.Item > 0 && (at.Side == SideOld || at.Side == SideNew)
	hasLine := at.Line == 0 || hasSide && at.Line > 0 && at.Line <= math.MaxInt32
	if !hasItem || !hasLine {
		return fault.New(fault.Invalid, "the request has no line %d in configuration %d, side %.10q", at.Line, at.Item, at.Side)
	}
	return nil
}

func (s *Service) actCommand(by Actor, id uint64, a Action) *reviewpb.Act {
	m := &reviewpb.Act{
		Id: id, Action: a.Name, Text: a.Text, Item: int32(a.Item), Side: a.Side, Line: int32(a.Line), PublishMs: a.PublishMs, Set: a.Set, //nolint:gosec // Act checks them
		Actor: by.pb(), AtMs: clock.Millis(s.clock), Numbered: true, Updates: a.Updates,
		Unschedule: a.Unschedule,
	}
	if at := a.Earlier; at.Item != 0 {
		m.Earlier = &reviewpb.Place{Item: int32(at.Item), Side: at.Side, Line: int32(at.Line), Updates: at.Updates} //nolint:gosec // as above
	}
	// Nodes of the previous release can't check this. While one is a member, only the caller's own comparison applies.
	if a.IfUpdates && journal.CanUse(s.journal, "nacre.review.Act.if_updates") {
		m.IfUpdates = &a.Updates
	}
	return m
}

// CheckPolicy returns an Invalid fault if a namespace can't have a policy.
func CheckPolicy(namespace string) error {
	if err := resource.CheckNamespace(namespace); err != nil {
		return fault.Wrap(fault.Invalid, err, "%s", err.Error())
	}
	return nil
}

// Reserve makes sure that new requests get numbers above `last`. Call it before importing history that refers to
// requests of another server.
func (s *Service) Reserve(ctx context.Context, last uint64) error {
	if last <= s.last() {
		return nil
	}
	_, err := s.submit(ctx, KindReserve, &reviewpb.Reserve{Last: last})
	return err
}

// SetPolicy sets whether changes in a namespace require an approval.
func (s *Service) SetPolicy(ctx context.Context, by Actor, namespace string, required bool) error {
	return s.setPolicy(ctx, by, namespace, required, "")
}

// The values that set Policy.Reason. "" leaves it as it is.
const (
	reasonRequired = "required"
	reasonOptional = "optional"
)

// AdoptPolicy requires an approval in a namespace, with Policy.Reason as an archive has it.
func (s *Service) AdoptPolicy(ctx context.Context, by Actor, namespace string, reason bool) error {
	if reason {
		return s.setPolicy(ctx, by, namespace, true, reasonRequired)
	}
	return s.setPolicy(ctx, by, namespace, true, reasonOptional)
}

func (s *Service) setPolicy(ctx context.Context, by Actor, namespace string, required bool, reason string) error {
	if err := CheckPolicy(namespace); err != nil {
		return err
	}
	_, err := s.submit(ctx, KindPolicy, &reviewpb.Policy{Namespace: namespace, Required: required, Reason: reason, Actor: by.pb(), AtMs: clock.Millis(s.clock)})
	return err
}

// Contents returns the new contents of a request, as passed to Open. It returns a NotFound fault if there are none.
func (s *Service) Contents(ctx context.Context, id uint64) ([]byte, error) {
	row := s.row(contentRow(id))
	if row == nil {
		return nil, fault.New(fault.NotFound, "request %d not found", id)
	}
	stored, err := s.contents.RequestContent(ctx, row.Name)
	if err != nil {
		return nil, err
	}
	if digest(stored) != row.Content.Digest {
		return nil, fault.New(fault.Unavailable, "the stored contents of request %d are damaged", id).WithCode(codeDamaged)
	}
	return s.opts.Keys.Open(row.Content.Key, stored)
}

// SealStored encrypts the contents of requests that are still stored unencrypted. It does nothing if encryption is
// off.
func (s *Service) SealStored(ctx context.Context) error {
	for _, row := range s.Rows() {
		if row.Content == nil || row.Content.Key != "" {
			continue
		}
		clear, err := s.contents.RequestContent(ctx, row.Name)
		if err != nil {
			return err
		}
		if digest(clear) != row.Content.Digest {
			continue // deleted meanwhile, or damaged, which Contents reports
		}
		key, stored, err := s.opts.Keys.Seal(ctx, clear)
		if err != nil || key == "" {
			return err
		}
		id, _ := strconv.ParseUint(strings.TrimPrefix(row.Name, rowContent), 10, 64)
		if _, err := s.submit(ctx, KindSeal, &reviewpb.Seal{Id: id, IfDigest: row.Content.Digest, Content: stored, ContentKey: key}); err != nil {
			return err
		}
	}
	return nil
}

// Run deletes old closed requests until ctx ends. Only one node should run it at a time.
func (s *Service) Run(ctx context.Context, failed func(error)) error {
	t := time.NewTicker(sweepEvery)
	defer t.Stop()
	old := make(clock.Durations[uint64])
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

// sweep deletes closed requests that have expired or exceed the size limit. `aged` tracks how long each request has
// been older than Retention-expiredFor.
func (s *Service) sweep(ctx context.Context, aged clock.Durations[uint64]) error {
	before := clock.Millis(s.clock) - (Retention - expiredFor).Milliseconds()
	var closed []uint64
	for _, r := range s.All() {
		if r.Status.IsClosed() && r.ClosedMs < before {
			closed = append(closed, r.ID)
		}
	}
	expired := aged.AtLeast(expiredFor, closed)
	excess := s.stored() - maxStored/2
	var old []uint64
	for _, r := range slices.Backward(s.All()) {
		if !r.Status.IsClosed() || excess <= 0 && !slices.Contains(expired, r.ID) {
			continue
		}
		old = append(old, r.ID)
		if row := s.row(contentRow(r.ID)); row != nil {
			excess -= row.Content.Size
		}
	}
	for ids := range slices.Chunk(old, sweepBatch) {
		if _, err := s.submit(ctx, KindSweep, &reviewpb.Sweep{Ids: ids, AtMs: clock.Millis(s.clock)}); err != nil {
			return err
		}
	}
	return nil
}

func (s *Service) submit(ctx context.Context, kind journal.Kind, m proto.Message) (Outcome, error) {
	return journal.SubmitMessage[Outcome](ctx, s.journal, s.opts.SubmitTimeout, kind, m)
}
