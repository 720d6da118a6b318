package events

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/domain/notify"
)

const (
	// minChecks is how many consecutive checks must see a condition begin or end before a message is sent. Shorter
	// blips are ignored.
	minChecks = 2
	// maxChecks is how many checks a change may be held back, so that it can be sent in one message with similar
	// changes of other instances, clients or nodes.
	maxChecks = 6
	// warmUp is how many checks a new leader runs before it treats missing conditions as ended. Until then, it may
	// not know all instances and clients.
	warmUp = 6
)

// conditions is the state of the checks.
type conditions struct {
	checked time.Time
	checks  int
	// `seen` counts, by phase and condition key, how many consecutive checks saw a condition begin or end.
	seen map[string]int
}

// wanted returns the types of conditions that enabled targets select.
func wanted(targets []*notify.Target) Wanted {
	w := make(Wanted)
	for _, t := range targets {
		if t.Disabled {
			continue
		}
		for _, of := range t.Events {
			if after := threshold(of, t); !slices.Contains(w[of], after) {
				w[of] = append(w[of], after)
			}
		}
	}
	for _, notice := range notices {
		delete(w, notice.of) // these are events
	}
	return w
}

func threshold(of notify.Type, t *notify.Target) int64 {
	if of == notify.ClientStale {
		return t.StaleMs
	}
	return 0
}

// change is a set of conditions of one type that began or ended.
type change struct {
	of      notify.Type
	afterMs int64
	phase   string
	list    []*notify.Condition
	newest  int // lowest count in conditions.seen among the conditions in list
	oldest  int
}

// check finds the conditions that began or ended, and stores messages about them.
func (w *Watcher) check(ctx context.Context) error {
	targets := w.cfg.Service.Targets()
	types, known := wanted(targets), w.cfg.Service.Conditions()
	if len(types)+len(known) == 0 {
		return nil
	}
	found := w.cfg.Conditions(ctx, types)
	if ctx.Err() != nil {
		return nil
	}
	w.checks++
	before := w.seen
	w.seen = make(map[string]int)
	var changes []*change
	note := func(phase string, c *notify.Condition) {
		key := phase + c.Key()
		n := before[key] + 1
		w.seen[key] = n
		i := slices.IndexFunc(changes, func(x *change) bool { return x.phase == phase && x.of == c.Type && x.afterMs == c.AfterMs })
		if i < 0 {
			i = len(changes)
			changes = append(changes, &change{of: c.Type, afterMs: c.AfterMs, phase: phase, newest: n})
		}
		x := changes[i]
		x.newest, x.oldest = min(x.newest, n), max(x.oldest, n)
		if n >= minChecks {
			x.list = append(x.list, c)
		}
	}
	current := make(map[string]bool, len(found.Conditions))
	for _, c := range found.Conditions {
		if key := c.Key(); !current[key] {
			current[key] = true
			if known[key] == nil {
				note(notify.Started, c)
			}
		}
	}
	var u notify.Update
	for key, c := range known {
		switch {
		case !slices.Contains(types[c.Type.SelectedBy()], c.AfterMs): // needs no message
			u.Ended = append(u.Ended, c)
		case current[key] || w.checks <= warmUp || found.Unknown(c):
		case c.Type == notify.InstanceCrashed: // it is stored only so that it is sent once
			u.Ended = append(u.Ended, c)
		default:
			note(notify.Ended, c)
		}
	}
	for _, x := range changes {
		if len(x.list) == 0 || x.newest < minChecks && x.oldest < maxChecks {
			continue
		}
		slices.SortFunc(x.list, func(a, b *notify.Condition) int {
			return cmp.Or(cmp.Compare(a.Item.SinceMs, b.Item.SinceMs), cmp.Compare(a.ID, b.ID))
		})
		if x.phase == notify.Started {
			u.Began = append(u.Began, x.list...)
		} else {
			u.Ended = append(u.Ended, x.list...)
		}
		for _, t := range targets {
			m := notify.Message{Type: x.of, Phase: x.phase, AtMs: clock.Millis(w.cfg.Clock), AfterMs: x.afterMs}
			if x.of == notify.InstanceCrashed {
				m.Phase = ""
			}
			for _, c := range x.list {
				if t.Selects(x.of, &c.Item, x.afterMs) {
					addItem(&m, c.Item)
				}
			}
			if m.Total > 0 {
				w.queue(&u, t, m)
			}
		}
	}
	if len(u.Began)+len(u.Ended) == 0 {
		return nil
	}
	return w.store(ctx, &u, w.progress)
}
