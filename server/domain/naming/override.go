package naming

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/naming/namingpb"
)

// Override has the settings that an operator or an application has set for an instance. They take precedence over
// the registered values, whichever client registers the instance. Values of this type are immutable. The fields
// `Key` and `Of` identify the database row.
type Override struct {
	Key Key
	Of  InstanceID
	// Enabled and Weight apply when they are not nil.
	Enabled *bool
	Weight  *float64
	// Metadata is merged over the registered metadata.
	Metadata Metadata
	// Drain takes the instance out of service. The zero value means that the instance is not drained.
	Drain Drain
	// HostDrain means that the drain is part of that of a whole host, and ends with it.
	HostDrain bool `json:",omitempty"`
	// HostAlsoDrained means that the instance has a drain of its own, and that its host was drained, too. It makes the
	// host's drain a change of this override, which an undo of the instance's drain must not discard.
	HostAlsoDrained bool `json:",omitempty"`
	// Brief marks a temporary override, which was set by an application or through the Nacos APIs. Tidy
	// removes it when its instance has been missing for a minute. Permanent overrides are kept for
	// Config.OverrideRetention.
	Brief bool `json:",omitempty"`
	// User, IP and AtMs describe the last change.
	User, IP string
	AtMs     int64
}

// Drain reduces the weight to zero between FromMs and UntilMs, and takes the instance offline at OfflineMs. All
// times are in ms since 1970.
type Drain struct{ FromMs, UntilMs, OfflineMs int64 }

// drainSteps is the number of steps in which the weight is reduced.
const drainSteps = 20

// remainingWeight returns the remaining share of the weight, from 0 to 1, and whether the instance is
// offline. The result nextMs is the time of the next change, or 0 if there is none.
func (d Drain) remainingWeight(nowMs int64) (left float64, offline bool, nextMs int64) {
	switch {
	case d == Drain{}:
		return 1, false, 0
	case nowMs >= d.OfflineMs:
		return 0, true, 0
	case nowMs >= d.UntilMs:
		return 0, false, d.OfflineMs
	case nowMs < d.FromMs:
		return 1, false, d.FromMs
	}
	step := max((d.UntilMs-d.FromMs)/drainSteps, 1)
	n := (nowMs-d.FromMs)/step + 1 // the first step is immediate
	return max(1-float64(n)/drainSteps, 0), false, min(d.FromMs+n*step, d.UntilMs)
}

// continueFrom returns d, adjusted so that it begins with the current weight of the previous drain. Draining
// an instance again therefore never increases its weight.
func (d Drain) continueFrom(previous Drain, nowMs int64) Drain {
	left, offline, _ := previous.remainingWeight(nowMs)
	steps := int64(math.Round(left * drainSteps)) // remaining steps
	switch {
	case offline:
		return previous
	case steps == 0 || d.UntilMs-nowMs < drainSteps: // no weight left, or no time for steps
		return Drain{min(previous.FromMs, nowMs), min(previous.UntilMs, nowMs), d.OfflineMs}
	}
	// Move the start back, so that the current weight doesn't change.
	d.FromMs = d.UntilMs - ((d.UntilMs-nowMs)*drainSteps+steps-1)/steps
	return d
}

func (o *Override) empty() bool {
	return o.Enabled == nil && o.Weight == nil && len(o.Metadata) == 0 && o.Drain == Drain{}
}

// applyTo returns i with the override applied, at a time in ms since 1970.
func (o *Override) applyTo(i *Instance, nowMs int64) *Instance {
	if o == nil {
		return i
	}
	c := *i
	if o.Enabled != nil {
		c.Enabled = *o.Enabled
	}
	if o.Weight != nil {
		c.Weight = *o.Weight
	}
	if left, offline, _ := o.Drain.remainingWeight(nowMs); left < 1 {
		c.Weight = math.Round(c.Weight*left*1e4) / 1e4
		c.Enabled = c.Enabled && !offline
	}
	c.Metadata = o.Metadata.MergeOver(i.Metadata)
	if c.same(i) {
		return i
	}
	return &c
}

// String describes the override in words.
func (o *Override) String() string {
	text := ""
	add := func(s string) {
		if text != "" {
			text += ", "
		}
		text += s
	}
	if o.Enabled != nil {
		if *o.Enabled {
			add("online")
		} else {
			add("offline")
		}
	}
	if o.Weight != nil {
		add("weight " + strconv.FormatFloat(*o.Weight, 'g', -1, 64))
	}
	if n := len(o.Metadata); n > 0 {
		add(fmt.Sprintf("%d keys of metadata", n))
	}
	if d := o.Drain; d != (Drain{}) {
		add("drained within " + formatSeconds(d.UntilMs-d.FromMs) + ", offline " + formatSeconds(d.OfflineMs-d.UntilMs) + " later")
	}
	return text
}

// Overrides sets and removes the overrides of instances, and tracks their drains.
type Overrides struct {
	r         *Registry
	drains    drains
	removable removableOverrides
}

// Patch is a change of an instance's override. Settings whose field is nil or empty stay unchanged.
type Patch struct {
	// Exact also clears the enabled state, weight and metadata unless the patch sets them. The drain is kept.
	Exact bool
	// Temporary makes the override temporary; see Override.Brief. A permanent override stays permanent unless
	// the patch replaces all its settings. Set Temporary for changes that only remove settings, and for
	// changes that applications may make to their own instances.
	Temporary bool
	// StopDrain also ends a drain.
	StopDrain bool
	// Drain, when not nil, replaces the drain. Its times must come from this node's clock. If StopDrain is
	// also set, the drain is ended instead.
	Drain *Drain
	// HostDrain and HostAlsoDrained belong to Drain; see Override.
	HostDrain, HostAlsoDrained bool

	Enabled *bool
	Weight  *float64
	// Metadata is merged over the metadata of the override. With ReplaceMetadata, it replaces that metadata.
	Metadata        Metadata
	ReplaceMetadata bool
	// DropKeys are removed from the metadata of the override. Registered metadata stays.
	DropKeys []string
}

// Set applies p to the override of an instance. The instance need not be registered, because the
// override also applies to its later registrations. Set returns a NotFound fault with
// CodeServiceAbsent if the service doesn't exist, an Invalid fault if a value is invalid, and a Limited fault
// if there are too many overrides.
func (ov *Overrides) Set(ctx context.Context, by Actor, k Key, id InstanceID, p Patch) error {
	_, err := ov.submit(ctx, by, k, id, p.message(), p)
	return err
}

func (p *Patch) message() *namingpb.Override {
	m := &namingpb.Override{
		Enabled: p.Enabled, Weight: p.Weight, Metadata: pairsPB(p.Metadata), ReplaceMetadata: p.ReplaceMetadata, DropKeys: p.DropKeys,
		Exact: p.Exact, StopDrain: p.StopDrain, Brief: p.Temporary,
	}
	if p.Drain != nil {
		m.Drain = drainPB(*p.Drain, p.HostDrain, p.HostAlsoDrained)
	}
	return m
}

// Clear removes the override of an instance, and reports whether there was an override. The instance
// then has its registered values again.
func (ov *Overrides) Clear(ctx context.Context, by Actor, k Key, id InstanceID) (bool, error) {
	return ov.submit(ctx, by, k, id, &namingpb.Override{Clear: true}, Patch{})
}

// StopDrain ends a drain, and reports whether there was a drain. This also works after the instance has gone
// offline. The instance gets back the weight and the enabled state that it had before the drain.
func (ov *Overrides) StopDrain(ctx context.Context, by Actor, k Key, id InstanceID) (bool, error) {
	return ov.submit(ctx, by, k, id, &namingpb.Override{StopDrain: true, Brief: true}, Patch{})
}

// submit submits m. It reports whether the override existed, or for StopDrain, whether there was a drain.
func (ov *Overrides) submit(ctx context.Context, by Actor, k Key, id InstanceID, m *namingpb.Override, p Patch) (bool, error) {
	id.Cluster = cmp.Or(id.Cluster, resource.DefaultCluster)
	if err := ov.complete(ctx, by, k, id, m, p); err != nil {
		return false, err
	}
	out, err := ov.r.Commands.submit(ctx, KindOverride, m)
	if err == nil && m.Brief {
		err = ov.dropRedundant(ctx, k, id, m.AtMs)
	}
	if err == nil && m.GetEnabled() {
		err = ov.endNeedlessOnline(ctx, ov.r.state.Override(k, id))
	}
	return out.Existed, err
}

// complete checks the values of a change, and adds the instance, the author, the time and the limits to m.
func (ov *Overrides) complete(ctx context.Context, by Actor, k Key, id InstanceID, m *namingpb.Override, p Patch) error {
	if err := checkKey(&k); err != nil {
		return err
	}
	check := Instance{IP: id.IP, Port: id.Port, Cluster: id.Cluster, Metadata: p.Metadata.normal()}
	if p.Weight != nil {
		check.Weight = *p.Weight
	}
	if err := CheckInstance(&check, ov.r.cfg.MaxMetadata); err != nil {
		return err
	}
	// Submit a removal even if this node knows no override. It may not have applied the override yet.
	removes := m.Clear || m.StopDrain && !m.Exact && m.Enabled == nil
	replaces := (m.Exact || m.StopDrain) && ov.r.state.Override(k, id) != nil
	needsService := !removes && !replaces
	if needsService && !ov.r.remembers(k) && !ov.r.ExistsAnywhere(ctx, k) {
		return serviceNotFound(k)
	}
	m.Key, m.Of, m.Actor, m.AtMs = keyPB(k), idPB(id), by.pb(), ov.r.wall()
	m.MaxAll, m.MaxMetadata = ov.r.cfg.MaxOverrides, int64(ov.r.cfg.MaxMetadata)
	return nil
}

// drains has the clock offset of each drain, in ms: the registry time minus the clock time of the node that
// received the request. With this offset, an instance has the same weight on all nodes, even if their clocks differ
// or are changed. Drains that were loaded at startup have no offset, and use this node's clock.
type drains struct {
	mu sync.RWMutex
	m  map[overrideRow]int64
}

// trackDrain records the clock offset of a new drain. isNew means that the drain was
// requested just now.
func (ov *Overrides) trackDrain(c OverrideChange, row overrideRow, isNew bool) {
	ov.drains.mu.Lock()
	defer ov.drains.mu.Unlock()
	switch o := c.After; {
	case o != nil && c.Before != nil && c.Before.Drain == o.Drain:
	// If AtMs is in the future, this node's clock is slow, and the drain was requested just now.
	case o != nil && o.Drain != Drain{} && (isNew || o.AtMs > ov.r.wall()):
		ov.drains.m[row] = ov.r.mono()/int64(time.Millisecond) - o.AtMs
	default:
		delete(ov.drains.m, row)
	}
}

// DrainTime returns the current time on the clock that the drain of o uses, in ms since 1970.
func (ov *Overrides) DrainTime(o *Override) int64 {
	ov.drains.mu.RLock()
	defer ov.drains.mu.RUnlock()
	if offset, ok := ov.drains.m[overrideRow{o.Key, o.Of}]; ok {
		return ov.r.mono()/int64(time.Millisecond) - offset
	}
	return ov.r.wall()
}

// LocalDrain returns the drain of o with its times converted to this node's clock. The original times are
// those of the node that received the request.
func (ov *Overrides) LocalDrain(o *Override) Drain {
	offset := ov.r.wall() - ov.DrainTime(o)
	return Drain{o.Drain.FromMs + offset, o.Drain.UntilMs + offset, o.Drain.OfflineMs + offset}
}

// withOverride returns an instance with its override applied, and sets the timer for the next step of a
// drain.
func (s *service) withOverride(i *Instance) *Instance {
	o := s.overrides[i.Of()]
	if o == nil {
		return i
	}
	if o.Drain == (Drain{}) {
		return o.applyTo(i, 0)
	}
	now := s.registry.Overrides.DrainTime(o)
	s.scheduleDrain(o, now)
	return o.applyTo(i, now)
}

// drainCheckInterval is the longest time between two checks of a drain. A drain that uses this node's clock
// is thus corrected soon after the clock is changed.
const drainCheckInterval = time.Minute

// scheduleDrain sets the timer of the next step of a drain. The caller holds s.mu.
func (s *service) scheduleDrain(o *Override, nowMs int64) {
	_, _, next := o.Drain.remainingWeight(nowMs)
	if next == 0 {
		return
	}
	r := s.registry
	at := r.mono() + min((next-nowMs)*int64(time.Millisecond), int64(drainCheckInterval))
	if s.drain == nil {
		s.drain = &timer{service: s, drain: true}
	} else if r.wheel.before(s.drain, at) {
		return
	}
	r.wheel.set(s.drain, at)
}

// stepDrains applies the next step of all drains in the service.
func (s *service) stepDrains() {
	s.drain = nil
	changed := len(s.remembered) > 0 // the next view applies the drains of remembered instances
	for _, e := range s.sorted {
		o := s.overrides[e.registered.Of()]
		if o == nil || (o.Drain == Drain{}) {
			continue
		}
		before := e.shown
		if e.shown = s.withOverride(e.registered); before.same(e.shown) {
			continue
		}
		changed = true
		if before.Enabled && !e.shown.Enabled {
			by := Actor{User: o.User, IP: o.IP}.String()
			s.addHistory(e.registered, OverrideSet, "drained: offline", by)
			s.emitEvent(InstanceOverridden, e, "drained: offline", by)
		}
	}
	if changed {
		s.changed()
	}
}

// A temporary override (see Override.Brief) is removed if a change makes it equal to the instance's registered
// values. It is also removed when the instance is deregistered, so that the next instance at this address does not
// inherit it. If the instance disappears without deregistering, Tidy removes the override.

// dropRedundant removes the temporary override that was written at atMs if it doesn't change the registered
// instance.
func (ov *Overrides) dropRedundant(ctx context.Context, k Key, id InstanceID, atMs int64) error {
	o := ov.r.state.Override(k, id)
	if o == nil || o.AtMs != atMs || !o.isRedundantFor(ov.registered(k, id)) {
		return nil
	}
	return ov.sweep(ctx, o)
}

// isRedundantFor reports whether o is temporary and doesn't change a registered instance. Both may be nil.
func (o *Override) isRedundantFor(i *Instance) bool {
	return o != nil && i != nil && o.Brief && o.Drain == Drain{} && o.applyTo(i, 0) == i
}

// sweep removes overrides, except those that were changed in the meantime.
func (ov *Overrides) sweep(ctx context.Context, overrides ...*Override) error {
	for part := range slices.Chunk(overrides, maxSweepBatch) {
		m := new(namingpb.Sweep)
		for _, o := range part {
			m.Ones = append(m.Ones, &namingpb.Sweep_One{Key: keyPB(o.Key), Of: idPB(o.Of), AtMs: o.AtMs})
		}
		if _, err := ov.r.Commands.submit(ctx, KindSweep, m); err != nil {
			return err
		}
	}
	return nil
}

// removableOverrides has the temporary overrides of instances that were deregistered by this node's clients.
type removableOverrides struct {
	any  atomic.Bool
	mu   sync.Mutex
	list []*Override
}

// collectRemovable records the temporary overrides of instances that a client deregistered. The caller holds
// s.mu, and calls Overrides.dropRemovable after unlocking it.
func (s *service) collectRemovable(removed []*entry) {
	if len(s.overrides) == 0 {
		return
	}
	for _, e := range removed {
		c := e.pub.session
		o, isOwnEphemeral := s.overrides[e.registered.Of()], c.table == nil && c.client.Kind != PersistentClient
		if o.EndsWithInstance() && isOwnEphemeral && s.replacementFor(e.registered) == nil {
			s.registry.Overrides.removable.mu.Lock()
			s.registry.Overrides.removable.list = append(s.registry.Overrides.removable.list, o)
			s.registry.Overrides.removable.any.Store(true)
			s.registry.Overrides.removable.mu.Unlock()
		}
	}
}

// dropOverridesTimeout is the timeout of the command that removes the overrides of deregistered instances. If
// it fails, Tidy removes them later.
const dropOverridesTimeout = time.Second

// dropRemovable removes the overrides that collectRemovable recorded. The caller holds no lock.
func (ov *Overrides) dropRemovable() {
	if !ov.removable.any.Load() {
		return
	}
	ov.removable.mu.Lock()
	list := ov.removable.list
	ov.removable.list = nil
	ov.removable.any.Store(false)
	ov.removable.mu.Unlock()
	if len(list) > 0 {
		ctx, cancel := context.WithTimeout(context.Background(), dropOverridesTimeout)
		defer cancel()
		_ = ov.endWithInstance(ctx, list...)
	}
}

const (
	// tidyInterval is how often Tidy checks temporary overrides.
	tidyInterval = 5 * time.Second
	// fullTidyEvery is the number of intervals after which Tidy also checks the permanent overrides, which is
	// once an hour.
	fullTidyEvery = int(time.Hour / tidyInterval)
	// temporaryRetention is how long a temporary override is kept without its instance, as in Nacos.
	temporaryRetention = time.Minute
	// maxSweepBatch is the largest number of overrides that one command removes.
	maxSweepBatch = 1000
)

// absences records when each key was first found to be missing, in registry time.
type absences[K comparable] map[K]int64

// missingFor updates the record with the keys that are absent now. It returns the keys that have been absent for at
// least `minimum`.
func missingFor[K comparable](a absences[K], minimum time.Duration, now int64, absent []K) (expired []K) {
	current := make(map[K]bool, len(absent))
	for _, k := range absent {
		current[k] = true
		if since, known := a[k]; !known {
			a[k] = now
		} else if now-since >= int64(minimum) {
			expired = append(expired, k)
		}
	}
	maps.DeleteFunc(a, func(k K, _ int64) bool { return !current[k] })
	return expired
}

// Tidy removes permanent overrides whose instance has been missing for Config.OverrideRetention, and temporary
// overrides whose instance has been missing for a minute. Otherwise overrides would accumulate, because containers
// get new addresses all the time. Tidy also removes the configured clusters of services that no longer exist, and
// the enabled state of instances that no longer need it.
//
// It returns when ctx ends. Call Tidy in its own goroutine; in a cluster, only on the leader. A restart resets all
// these retention periods.
func (ov *Overrides) Tidy(ctx context.Context) error {
	all, temporary, services := make(absences[instanceName]), make(absences[instanceName]), make(absences[Key])
	for n := 0; ; n++ {
		// If a write fails, the next check retries it.
		_ = ov.endWithInstance(ctx, ov.expired(ov.r.state.temporaryOverrides(), temporaryRetention, temporary)...)
		_ = ov.endNeedlessOnline(ctx, ov.r.state.temporaryOverrides()...)
		if n%fullTidyEvery == 0 {
			_ = ov.sweep(ctx, ov.expired(ov.r.state.allOverrides(), ov.r.cfg.OverrideRetention, all)...)
			ov.tidyClusters(ctx, services)
		}
		select {
		case <-ctx.Done():
			return nil
		case <-clock.NextTick(tidyInterval):
		}
	}
}

// expired returns the overrides whose instance has been missing for at least `retention`.
func (ov *Overrides) expired(overrides []*Override, retention time.Duration, record absences[instanceName]) (expired []*Override) {
	var absent []instanceName
	for _, o := range overrides {
		if ov.registered(o.Key, o.Of) == nil {
			absent = append(absent, instanceName{o.Key, o.Of})
		}
	}
	for _, name := range missingFor(record, retention, ov.r.mono(), absent) {
		if o := ov.r.state.Override(name.key, name.id); o != nil {
			expired = append(expired, o)
		}
	}
	return expired
}

// tidyClusters removes the configured clusters of services that have no other settings and no instances, and
// have been missing for Config.OverrideRetention.
func (ov *Overrides) tidyClusters(ctx context.Context, record absences[Key]) {
	absent := slices.DeleteFunc(ov.r.state.onlyClusters(), ov.r.Exists)
	for _, k := range missingFor(record, ov.r.cfg.OverrideRetention, ov.r.mono(), absent) {
		// The journal refuses the removal if a persistent instance was registered in the meantime.
		if _, err := ov.r.Commands.submit(ctx, KindRemove, &namingpb.Remove{Key: keyPB(k), AtMs: ov.r.wall()}); fault.KindOf(err) == fault.Unavailable {
			return
		}
	}
}
