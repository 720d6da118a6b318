package outage

import (
	"context"
	"slices"
	"sync"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/domain/notify"
)

// message is a delivery with the fields that its JSON omits.
type message struct {
	Target   string          `json:"target"`
	ID       string          `json:"id"`
	Delivery notify.Delivery `json:"delivery"`
}

func (x message) delivery() *notify.Delivery {
	x.Delivery.Target = x.Target
	x.Delivery.ID = x.ID
	return &x.Delivery
}

func (x message) isFinished() bool { return x.Delivery.Status != notify.Pending }

func (m *Monitor) targets() []*notify.Target {
	return slices.DeleteFunc(m.cfg.Notify.Targets(), func(t *notify.Target) bool { return !t.Selects(notify.Outage, &notify.Item{}, 0) })
}

// enqueue adds a message about the last outage for each target, and reports whether there is any.
func (m *Monitor) enqueue(phase string) bool {
	item := notify.Item{Node: m.cfg.Name(), Reason: m.Last.Reason, SinceMs: m.Last.StartMs, UntilMs: m.Last.EndMs}
	if m.Last.Isolated {
		item.Cause = notify.CauseIsolated
	}
	targets := m.targets()
	for _, t := range targets {
		d := notify.NewDelivery(t.Name, notify.Message{Type: notify.Outage, Phase: phase, AtMs: clock.Millis(m.cfg.Clock), Total: 1, Items: []notify.Item{item}})
		m.Outbox = append(m.Outbox, message{t.Name, d.ID, *d})
	}
	m.Outbox = m.Outbox[max(len(m.Outbox)-maxBacklog, 0):]
	return len(targets) > 0
}

// deliver sends the oldest pending message of each target, if it is due.
func (m *Monitor) deliver(ctx context.Context) {
	var attempts sync.WaitGroup
	defer attempts.Wait()
	seen := make(map[string]bool)
	for i, x := range m.Outbox {
		d := m.cfg.Notify.Current(x.delivery())
		t := m.cfg.Notify.Target(x.Target)
		if t == nil || x.isFinished() || seen[x.Target] {
			continue
		}
		seen[x.Target] = true
		if !t.Disabled && d.NextMs <= clock.Millis(m.cfg.Clock) {
			attempts.Go(func() { m.Outbox[i].Delivery = *m.cfg.Send(ctx, t, d) })
		}
	}
}

// recordMessages moves the finished messages to the logs of their targets.
func (m *Monitor) recordMessages(ctx context.Context) error {
	var created, results notify.Update // the journal accepts the result of an attempt only for an existing row
	for _, x := range m.Outbox {
		if x.isFinished() {
			results.Deliveries = append(results.Deliveries, x.delivery())
			x.Delivery.Attempts = 0
			created.Deliveries = append(created.Deliveries, x.delivery())
		}
	}
	for _, u := range []notify.Update{created, results} {
		if err := m.cfg.Notify.Record(ctx, u); err != nil {
			return err
		}
	}
	m.Outbox = slices.DeleteFunc(m.Outbox, func(x message) bool { return x.isFinished() || m.cfg.Notify.Target(x.Target) == nil })
	return nil
}
