package naming

import (
	"context"
	"sync"
	"time"
)

const (
	// tick is the precision of heartbeat timers. resendInterval is how often to look for pushes that were not
	// acknowledged in time.
	tick           = 500 * time.Millisecond
	resendInterval = 250 * time.Millisecond
	// stallThreshold is the maximum delay of Run's timers. After a longer delay, this node was suspended or
	// overloaded, so missing heartbeats are not blamed on the clients.
	stallThreshold = 2 * time.Second
	sweepInterval  = time.Minute
)

// Run pushes changes to subscribers, repeats pushes that were not acknowledged, checks for missed heartbeats
// and absent instances, and cleans up empty services, until ctx ends. Call it once.
func (r *Registry) Run(ctx context.Context) error {
	var tasks sync.WaitGroup
	defer tasks.Wait()
	tasks.Go(func() { r.watchAbsences(ctx) })
	timer := time.NewTimer(0)
	defer timer.Stop()
	w := runLoop{registry: r, sweepAt: r.mono() + int64(sweepInterval)}
	for {
		now := r.mono()
		next := min(w.notifySubscribers(now), w.runTimers(now), w.resendUnacknowledged(now), w.dropHistories(now))
		r.events.flush(r)
		timer.Reset(time.Duration(max(next-r.mono(), 0)))
		select {
		case <-ctx.Done():
			return nil
		case <-timer.C:
		case <-r.wake:
		}
	}
}

// wakeRun wakes Run if it sleeps.
func (r *Registry) wakeRun() {
	select {
	case r.wake <- struct{}{}:
	default:
	}
}

// runLoop is the state of Run. Each method is one step of the loop, and returns the registry time at which it
// must be called again.
type runLoop struct {
	registry                       *Registry
	timersRunAt, resentAt, sweepAt int64
	services                       []*service
	sessions                       []*Session
	timers                         []*timer
}

const never = int64(1) << 62

// notifySubscribers notifies the subscribers of services whose first change was at least Config.Delay ago.
func (w *runLoop) notifySubscribers(now int64) int64 {
	if !w.registry.switches.Get().PushEnabled {
		return never // changes stay pending until the switch is turned on again
	}
	var next int64
	w.services, next = w.registry.dirty.take(w.services[:0], now-int64(w.registry.cfg.Delay))
	for i, s := range w.services {
		w.sessions = s.updateSubscribers(w.sessions[:0], now)
		for n, c := range w.sessions {
			c.notifier.Notify()
			w.sessions[n] = nil
		}
		w.services[i] = nil
	}
	if next == never {
		return never
	}
	return next + int64(w.registry.cfg.Delay)
}

// runTimers runs the timers that are due.
func (w *runLoop) runTimers(now int64) int64 {
	r := w.registry
	if r.wheel.idle() {
		w.timersRunAt = 0
		return never
	}
	if w.timersRunAt != 0 && now < w.timersRunAt+int64(tick) {
		return w.timersRunAt + int64(tick)
	}
	if w.timersRunAt != 0 && now-w.timersRunAt > int64(tick+stallThreshold) {
		r.HTTP.graceUntil.Store(now)
	}
	w.timersRunAt = now
	w.timers = r.wheel.due(w.timers[:0], now)
	for i, t := range w.timers {
		t.run(r, now)
		w.timers[i] = nil
	}
	return now + int64(tick)
}

// resendUnacknowledged notifies clients again if they have not acknowledged a push in time.
func (w *runLoop) resendUnacknowledged(now int64) int64 {
	r := w.registry
	if r.pendingSessions.Len() == 0 {
		return never
	}
	if now < w.resentAt+int64(resendInterval) {
		return w.resentAt + int64(resendInterval)
	}
	w.resentAt = now
	w.sessions = r.pendingSessions.AppendTo(w.sessions[:0])
	for i, c := range w.sessions {
		if c.requeueUnacknowledged(now) && c.notifier != nil {
			c.notifier.Notify()
		}
		w.sessions[i] = nil
	}
	return now + int64(resendInterval)
}

// dropHistories drops the histories of instances that were removed long enough ago.
func (w *runLoop) dropHistories(now int64) int64 {
	if now >= w.sweepAt {
		w.sweepAt = now + int64(sweepInterval)
		w.registry.history.sweep(w.registry.wall() - removedRetention.Milliseconds())
	}
	return w.sweepAt
}

func (t *timer) run(r *Registry, now int64) {
	if t.pub != nil {
		r.HTTP.checkHeartbeat(t.pub, now)
		return
	}
	s := t.service
	s.mu.Lock()
	if s.drain == t {
		s.stepDrains()
	}
	if s.timer == t {
		if wait := s.resetIfEmpty(now); wait > 0 {
			s.timer = t
			r.wheel.set(t, now+wait)
		}
	}
	r.release(s)
}

// dirtyList has the services with changes to push, in the order of their first change.
type dirtyList struct {
	mu   sync.Mutex
	list []dirtyService
}

type dirtyService struct {
	service *service
	since   int64
}

func (d *dirtyList) add(s *service) {
	d.mu.Lock()
	d.list = append(d.list, dirtyService{s, s.registry.mono()})
	first := len(d.list) == 1
	d.mu.Unlock()
	if first {
		s.registry.wakeRun()
	}
}

// take removes the services whose first change was at or before the deadline, and appends them to dst. It also
// returns the time of the earliest change among the remaining services, or `never` if none remain.
func (d *dirtyList) take(dst []*service, deadline int64) ([]*service, int64) {
	d.mu.Lock()
	defer d.mu.Unlock()
	n := 0
	for n < len(d.list) && d.list[n].since <= deadline {
		dst = append(dst, d.list[n].service)
		n++
	}
	if n > 0 {
		rest := copy(d.list, d.list[n:])
		clear(d.list[rest:])
		d.list = d.list[:rest]
	}
	if len(d.list) == 0 {
		return dst, never
	}
	return dst, d.list[0].since
}

// wheelSlots is the number of ticks in one turn of the wheel. Timers that are due more than one turn ahead
// are checked once per turn.
const wheelSlots = 128

// timer checks a publication's heartbeats, cleans up an empty service, or applies the next step of a drain. The
// wheel's lock guards `prev`, `next`, `at` and `slot`.
type timer struct {
	pub        *publication
	service    *service
	drain      bool
	prev, next *timer
	at         int64 // in registry time
	slot       int32 // index in wheel.slots plus 1; 0 when the timer is not set
}

// wheel is a timing wheel: setting, moving and removing a timer takes constant time. A tick visits only the
// timers in one slot: those that are due, and those that are due a whole number of turns later.
type wheel struct {
	mu    sync.Mutex
	slots [wheelSlots]*timer // heads of lists
	count int
	// lastTick is the last tick that was processed.
	lastTick int64
	wake     func()
}

func (w *wheel) init(now int64, nudge func()) { w.lastTick, w.wake = now/int64(tick), nudge }

func (w *wheel) idle() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.count == 0
}

// set makes t due at the given time. If t is already set, it is moved.
func (w *wheel) set(t *timer, at int64) {
	w.mu.Lock()
	if t.slot != 0 {
		w.unlink(t)
	}
	t.at = at
	w.link(t)
	first := w.count == 1
	w.mu.Unlock()
	if first {
		w.wake()
	}
}

// before reports whether t is set and due at the given time or earlier.
func (w *wheel) before(t *timer, at int64) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return t.slot != 0 && t.at <= at
}

func (w *wheel) remove(t *timer) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if t.slot != 0 {
		w.unlink(t)
	}
}

func (w *wheel) link(t *timer) {
	// n is the first tick at or after t.at that has not been processed yet, but at most one turn ahead.
	n := min(max((t.at+int64(tick)-1)/int64(tick), w.lastTick+1), w.lastTick+wheelSlots-1)
	slot := n % wheelSlots
	t.slot = int32(slot) + 1
	t.prev, t.next = nil, w.slots[slot]
	if t.next != nil {
		t.next.prev = t
	}
	w.slots[slot] = t
	w.count++
}

func (w *wheel) unlink(t *timer) {
	if t.prev == nil {
		w.slots[t.slot-1] = t.next
	} else {
		t.prev.next = t.next
	}
	if t.next != nil {
		t.next.prev = t.prev
	}
	t.prev, t.next, t.slot = nil, nil, 0
	w.count--
}

// due removes the timers that are due, and appends them to dst.
func (w *wheel) due(dst []*timer, now int64) []*timer {
	w.mu.Lock()
	defer w.mu.Unlock()
	last := now / int64(tick)
	from := max(w.lastTick+1, last-wheelSlots+1)
	w.lastTick = max(w.lastTick, last)
	var early []*timer
	for n := from; n <= last; n++ {
		for t := w.slots[n%wheelSlots]; t != nil; t = w.slots[n%wheelSlots] {
			w.unlink(t)
			if t.at <= now {
				dst = append(dst, t)
			} else {
				early = append(early, t)
			}
		}
	}
	for _, t := range early {
		w.link(t)
	}
	return dst
}
