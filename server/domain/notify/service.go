package notify

import (
	"bytes"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"slices"
	"strconv"
	"time"

	"github.com/google/uuid"
	"google.golang.org/protobuf/proto"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/notify/notifypb"
)

// submitTimeout is the timeout of a write.
const submitTimeout = 10 * time.Second

// Vault encrypts secrets before they are stored. Seal returns the name of the data key, "" if secrets are stored
// unencrypted.
type Vault interface {
	Seal(ctx context.Context, clear []byte) (key string, stored []byte, err error)
	Open(key string, stored []byte) (clear []byte, err error)
}

func actorPB(a journal.Actor) *notifypb.Actor { return &notifypb.Actor{User: a.User, Ip: a.IP} }

// Service provides targets and deliveries to the APIs and to the leader. It is safe for concurrent use.
type Service struct {
	state   *State
	journal journal.Journal
	clock   clock.Clock
	vault   Vault
	wake    chan struct{}

	// End returns the cursor after the newest event. InUse reports whether a configuration or service has a group
	// that matches the pattern, or else whether a configuration has the owner. Set both before serving.
	End   func(context.Context) (Cursor, error)
	InUse func(group, owner string) bool
}

// New returns a service and its state. The state is empty: the caller loads it, passes committed commands to it, and
// calls Use before the first write.
func New(c clock.Clock) (*Service, *State) {
	s := &Service{state: NewState(), clock: c, wake: make(chan struct{}, 1)}
	s.End = func(context.Context) (Cursor, error) { return Cursor{}, nil }
	s.InUse = func(string, string) bool { return true }
	s.state.changed = func() {
		select {
		case s.wake <- struct{}{}:
		default:
		}
	}
	return s, s.state
}

// Use sets the journal that receives the commands, and the vault for secrets, nil to store them unencrypted. Call
// it once, before serving.
func (s *Service) Use(j journal.Journal, v Vault) { s.journal, s.vault = j, v }

// Wake returns a channel that receives a value after changes. Only one goroutine may read from it.
func (s *Service) Wake() <-chan struct{} { return s.wake }

// Targets returns all targets, sorted by name.
func (s *Service) Targets() []*Target { return valuesOf[Target](s.state, targetPrefix) }

// Target returns the target with this name, or nil if there is none.
func (s *Service) Target(name string) *Target { return valueOf[Target](s.state, targetPrefix+name) }

// Deliveries returns the pending and the latest finished deliveries of a target, oldest first. Those that wait for a retry are
// due at once if the target was changed, or got a test message, after their last attempt.
func (s *Service) Deliveries(target string) []*Delivery {
	list := s.storedDeliveries(target)
	repair := s.lastRepair(target, list)
	for i, d := range list {
		list[i] = d.after(repair)
	}
	return list
}

func (s *Service) storedDeliveries(target string) []*Delivery {
	return valuesOf[Delivery](s.state, deliveryPrefix+target+"/")
}

// Pending returns the number of pending deliveries of all targets.
func (s *Service) Pending() (n int) {
	for _, t := range s.Targets() {
		for _, d := range s.storedDeliveries(t.Name) {
			if d.Status == Pending {
				n++
			}
		}
	}
	return n
}

// Conditions returns the conditions that targets were notified of, by their keys.
func (s *Service) Conditions() map[string]*Condition {
	all := make(map[string]*Condition)
	for _, c := range valuesOf[Condition](s.state, conditionPrefix) {
		if !c.Type.isOfMark() {
			all[c.Key()] = c
		}
	}
	return all
}

// Progress returns which events have already been turned into messages.
func (s *Service) Progress() Progress {
	if p := valueOf[Progress](s.state, progressName); p != nil {
		return *p
	}
	return Progress{}
}

// Key identifies a condition.
func (c *Condition) Key() string {
	sum := sha256.Sum256([]byte(string(c.Type) + "\x00" + strconv.FormatInt(c.AfterMs, 10) + "\x00" + c.ID))
	return hex.EncodeToString(sum[:16])
}

// Secrets returns the URL and the key of a target. The error doesn't contain them.
func (s *Service) Secrets(t *Target) (Secrets, error) {
	var x Secrets
	if len(t.Secrets) == 0 {
		return x, nil
	}
	clear := t.Secrets
	if t.SecretKey != "" {
		if s.vault == nil {
			return x, fault.New(fault.Unavailable, "the URL is encrypted, and this node has no master key")
		}
		var err error
		if clear, err = s.vault.Open(t.SecretKey, t.Secrets); err != nil {
			return x, err
		}
	}
	return x, json.Unmarshal(clear, &x)
}

// Save creates a target. If `create` is false, it replaces an existing target with the same name. An empty URL or
// key keeps the existing target's value, provided that the kind is unchanged. For a new webhook without a key, Save
// generates and returns one; it can't be read later. Saving what a target already has is no change.
//
// Save returns an Invalid fault whose code identifies the invalid field, and a Conflict fault (CodeExists) if
// `create` is true and the target exists.
func (s *Service) Save(ctx context.Context, by journal.Actor, t Target, x Secrets, create bool) (newKey string, err error) {
	return s.save(ctx, &notifypb.Save{Actor: actorPB(by), Create: create}, s.Target(t.Name), t, x)
}

// save completes the command m and submits it. `before` is the current target, or nil.
func (s *Service) save(ctx context.Context, m *notifypb.Save, before *Target, t Target, x Secrets) (newKey string, err error) {
	t.Events, t.Recipients = slices.Clone(t.Events), slices.Clone(t.Recipients) // t.check modifies them
	if t.StaleMs == 0 {
		t.StaleMs = DefaultStale.Milliseconds()
	}
	if err := t.check(); err != nil {
		return "", err
	}
	if before == nil && len(s.Targets()) >= MaxTargets {
		return "", fault.New(fault.Limited, "limit of %d notification targets reached", MaxTargets)
	}
	now := clock.Millis(s.clock)
	t.CreatedMs, t.ModifiedMs = now, now
	if before != nil {
		t.CreatedMs, t.Start = before.CreatedMs, before.Start
		t.ModifiedMs = max(now, before.ModifiedMs+1) // conditions rely on a new value
	}
	if before == nil || before.Disabled {
		t.Start = &Start{AtMs: now}
		if t.Start.Cursor, err = s.End(ctx); err != nil {
			return "", err
		}
	}
	if before != nil && !m.Create && before.Kind == t.Kind && (x.URL == "" || x.Key == "") {
		kept, err := s.Secrets(before)
		if err != nil {
			return "", err
		}
		if x.URL == "" {
			x.URL = kept.URL
		}
		if x.Key == "" {
			x.Key = kept.Key
		}
	}
	if t.Kind == Webhook && x.Key == "" {
		newKey = NewKey()
		x.Key = newKey
	}
	if err := t.checkSecrets(&x); err != nil {
		return "", err
	}
	if before != nil && !m.Create && s.hasSettings(before, t, x) {
		return "", nil
	}
	if err := s.seal(ctx, &t, x); err != nil {
		return "", err
	}
	if before == nil {
		// Drop leftover messages that were queued for an earlier target with this name while it was being deleted.
		if err := s.Record(ctx, Update{Dropped: s.Deliveries(t.Name)}); err != nil {
			return "", err
		}
	}
	if m.Target, err = rowOf(targetPrefix+t.Name, &t); err != nil {
		return "", err
	}
	return newKey, s.submit(ctx, KindSave, m)
}

// hasSettings reports whether a stored target already has the settings of t and the secrets x.
func (s *Service) hasSettings(stored *Target, t Target, x Secrets) bool {
	if secrets, err := s.Secrets(stored); err != nil || secrets != x {
		return false
	}
	t.Secrets, t.SecretKey = stored.Secrets, stored.SecretKey
	t.Start, t.ModifiedMs = stored.Start, stored.ModifiedMs
	wanted, _ := json.Marshal(&t) // a target has only numbers and texts
	current, _ := json.Marshal(stored)
	return bytes.Equal(wanted, current)
}

// Unused returns the first group of a target's filter that nothing has, and its owner if no configuration has it. They
// may be mistyped, or be used later.
func (s *Service) Unused(t *Target) (group, owner string) {
	if i := slices.IndexFunc(t.Groups, func(g string) bool { return g != "" && !s.InUse(g, "") }); i >= 0 {
		group = t.Groups[i]
	}
	if t.Owner != "" && !s.InUse("", t.Owner) {
		owner = t.Owner
	}
	return group, owner
}

// NewKey returns a new random key for signed webhooks.
func NewKey() string {
	var b [32]byte
	_, _ = rand.Read(b[:]) // never fails
	return keyPrefix + base64.StdEncoding.EncodeToString(b[:])
}

// seal sets t.Secrets and t.SecretKey.
func (s *Service) seal(ctx context.Context, t *Target, x Secrets) error {
	t.Secrets, t.SecretKey = nil, ""
	if x == (Secrets{}) {
		return nil
	}
	clear, err := json.Marshal(x)
	if err != nil {
		return err
	}
	if t.Secrets = clear; s.vault != nil {
		t.SecretKey, t.Secrets, err = s.vault.Seal(ctx, clear)
	}
	return err
}

// SealAll encrypts the secrets of targets that were saved before encryption was turned on. The leader calls it.
func (s *Service) SealAll(ctx context.Context) error {
	m := &notifypb.Record{}
	for _, t := range s.Targets() {
		if len(t.Secrets) == 0 || t.SecretKey != "" || s.vault == nil {
			continue
		}
		x, err := s.Secrets(t)
		if err != nil {
			return err
		}
		sealed := *t
		if err := s.seal(ctx, &sealed, x); err != nil {
			return err
		}
		if sealed.SecretKey == "" {
			return nil // encryption is off
		}
		row, err := rowOf(targetPrefix+t.Name, &sealed)
		if err != nil {
			return err
		}
		m.Rows = append(m.Rows, row)
	}
	if len(m.Rows) == 0 {
		return nil
	}
	return s.submit(ctx, KindRecord, m)
}

func rowOf(name string, value any) (*notifypb.Row, error) {
	body, err := json.Marshal(value)
	return &notifypb.Row{Name: name, Body: body}, err
}

func missing(name string) error {
	return fault.New(fault.NotFound, "notification target %q not found", name)
}

// Remove deletes a target with its deliveries. It returns a NotFound fault if there is none. Unless ifModifiedMs is 0, it
// returns a Conflict fault with CodeChanged if the target's ModifiedMs differs.
func (s *Service) Remove(ctx context.Context, by journal.Actor, name string, ifModifiedMs int64) error {
	if s.Target(name) == nil {
		return missing(name)
	}
	m := &notifypb.Remove{Target: targetPrefix + name, Actor: actorPB(by), IfModifiedMs: ifModifiedMs}
	for _, d := range s.Deliveries(name) {
		m.Rows = append(m.Rows, d.rowName())
	}
	return s.submit(ctx, KindRemove, m)
}

func (d *Delivery) rowName() string { return deliveryPrefix + d.Target + "/" + d.ID }

// NewDelivery returns a pending delivery with a new ID.
func NewDelivery(target string, m Message) *Delivery {
	return &Delivery{Target: target, ID: newID(), Message: m, Status: Pending}
}

// newID returns a unique ID. Later ones sort after earlier ones.
func newID() string { return uuid.Must(uuid.NewV7()).String() }

// Test queues a test message for a target and returns its ID. It returns a NotFound fault if there is no such target.
func (s *Service) Test(ctx context.Context, by journal.Actor, name string) (id string, err error) {
	if s.Target(name) == nil {
		return "", missing(name)
	}
	d := NewDelivery(name, Message{Type: TestMessage, AtMs: clock.Millis(s.clock), Items: []Item{{User: by.User}}})
	row, err := rowOf(d.rowName(), d)
	if err != nil {
		return "", err
	}
	return d.ID, s.submit(ctx, KindSend, &notifypb.Send{Delivery: row, Actor: actorPB(by)})
}

// Retry queues a failed delivery again, and returns its status. Deliveries are sent in order, so for a failed or pending one, it also
// ends the wait of all the target's pending deliveries. A delivered one stays so. Retry returns a NotFound fault if the delivery
// doesn't exist.
func (s *Service) Retry(ctx context.Context, by journal.Actor, target, id string) (Status, error) {
	if s.Target(target) == nil {
		return "", missing(target)
	}
	d := valueOf[Delivery](s.state, deliveryPrefix+target+"/"+id)
	if d == nil {
		return "", fault.New(fault.NotFound, "delivery %.80q not found", id)
	}
	if d.Status == Delivered {
		return d.Status, nil
	}
	var due []*Delivery
	if d.Status == Failed {
		due = append(due, &Delivery{Target: d.Target, ID: d.ID, Message: d.Message, Status: Pending, Remaining: d.Remaining})
	}
	for _, x := range s.Deliveries(target) {
		if x.isBackingOff(clock.Millis(s.clock)) {
			due = append(due, x.restarted())
		}
	}
	if len(due) == 0 {
		return Pending, nil
	}
	row, err := rowOf(due[0].rowName(), due[0])
	if err != nil {
		return "", err
	}
	if err := s.submit(ctx, KindSend, &notifypb.Send{Delivery: row, Actor: actorPB(by), Retry: true}); err != nil {
		return "", err
	}
	return Pending, s.Record(ctx, Update{Deliveries: due[1:]})
}

// Update is a set of changes that the leader stores in one command.
type Update struct {
	// Progress, if not nil, replaces the progress. Its version must be one higher than the stored one. Otherwise Record
	// returns a Conflict fault (CodeOutdated).
	Progress *Progress
	// Deliveries lists the new or changed deliveries, and Dropped the ones to delete.
	Deliveries, Dropped []*Delivery
	// Began lists the new conditions, and Ended the ones to delete.
	Began, Ended []*Condition
}

// Record stores an update from the leader.
func (s *Service) Record(ctx context.Context, u Update) error {
	m := &notifypb.Record{}
	add := func(name string, value any) error {
		row, err := rowOf(name, value)
		m.Rows = append(m.Rows, row)
		return err
	}
	if u.Progress != nil {
		m.CheckVersion, m.IfVersion = true, u.Progress.Version-1
		if err := add(progressName, u.Progress); err != nil {
			return err
		}
	}
	for _, d := range u.Deliveries {
		if err := add(d.rowName(), d); err != nil {
			return err
		}
	}
	for _, c := range u.Began {
		if err := add(conditionPrefix+c.Key(), c); err != nil {
			return err
		}
	}
	for _, d := range u.Dropped {
		m.Rows = append(m.Rows, &notifypb.Row{Name: d.rowName()})
	}
	for _, c := range u.Ended {
		m.Rows = append(m.Rows, &notifypb.Row{Name: conditionPrefix + c.Key()})
	}
	if len(m.Rows) == 0 {
		return nil
	}
	return s.submit(ctx, KindRecord, m)
}

func (s *Service) submit(ctx context.Context, kind journal.Kind, m proto.Message) error {
	_, err := journal.SubmitMessage[Outcome](ctx, s.journal, submitTimeout, kind, m)
	return err
}
