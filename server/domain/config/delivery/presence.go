package delivery

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/nacre-server/nacre/server/base/process"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
)

// A listener that leaves within departureWindow after a change counts as lost until the next change, but at most until
// DepartureKept after the change.
const (
	departureWindow = 5 * time.Minute
	DepartureKept   = 30 * time.Minute
)

// Departure is a listener that has left. Canary names the canary that it was served, and is "" for the published version.
type Departure struct {
	process.ID
	Canary string `json:",omitzero"`
	// Spared means that the configuration change before this client's departure didn't affect the client, because the change
	// only concerned a canary that selects other clients.
	Spared bool `json:",omitzero"`
	// Polling means that the same process may also have left other nodes.
	Polling bool `json:",omitzero"`
	// WithoutChange means that it was a tool such as curl, which polled once and left. An SDK that hasn't confirmed a change may
	// have it nevertheless, because it confirms only after the application has applied it.
	WithoutChange bool `json:",omitzero"`
}

// changesOnlyCanaries reports whether a change starts, changes or stops a canary, and keeps the published content.
func changesOnlyCanaries(before, after *config.Item) bool {
	if before == nil || after == nil || len(before.Grays)+len(after.Grays) == 0 {
		return false
	}
	if before.Formal == nil || after.Formal == nil {
		return before.Formal == after.Formal
	}
	return before.Formal.MD5 == after.Formal.MD5
}

// departures are the listeners that a key has lost since its last change.
type departures struct {
	changedMs int64
	list      []Departure
	// earlier are those that it lost after the change before.
	earlier []Departure
}

// restartDepartures begins a new list after a change. The shard must be locked.
func (l *Ledger) restartDepartures(sh *shard, k config.Key) {
	d := sh.departed[k]
	delete(sh.departed, k)
	if len(d.list) > 0 && l.wall()-d.changedMs <= DepartureKept.Milliseconds() {
		sh.departed[k] = departures{changedMs: l.wall(), earlier: d.list}
	}
}

// recordDeparture remembers a listener that was there at the last change of its topic. The shard must be locked.
func (sh *shard) recordDeparture(e *entry, wasBehind bool, nowMs int64) {
	t := e.topic
	if nowMs-t.changedMs > departureWindow.Milliseconds() {
		return
	}
	if sh.departed == nil {
		sh.departed = make(map[config.Key]departures)
	}
	if nowMs-sh.sweptMs > time.Minute.Milliseconds() {
		sh.sweptMs = nowMs
		maps.DeleteFunc(sh.departed, func(_ config.Key, d departures) bool { return nowMs-d.changedMs > DepartureKept.Milliseconds() })
	}
	d := sh.departed[t.key]
	d.changedMs = t.changedMs
	s := e.session
	d.list = append(d.list, Departure{
		ID: process.ID{IP: s.ip, App: s.client.App}, Canary: canaryOf(t.item, s.ruleClient()),
		Spared: e.flags&spared != 0, Polling: s.pollClient != nil,
		WithoutChange: wasBehind && s.client.isTool(),
	})
	sh.departed[t.key] = d
}

// isTool reports whether the client is a program for single HTTP requests.
func (c *Client) isTool() bool {
	name, _, _ := strings.Cut(c.SDK, "/")
	return slices.Contains([]string{"curl", "Wget", "HTTPie", "PostmanRuntime"}, name)
}

// Departures is the number of listeners that left a configuration after its last two changes. They may be back.
type Departures struct {
	Key   config.Key
	Count int
}

// Departures returns the configurations whose Roll has departed listeners, in no particular order.
func (l *Ledger) Departures() (list []Departures) {
	now := l.wall()
	for i := range l.shards {
		sh := &l.shards[i]
		sh.mu.Lock()
		for k, d := range sh.departed {
			if now-d.changedMs <= DepartureKept.Milliseconds() {
				list = append(list, Departures{k, len(d.list) + len(d.earlier)})
			}
		}
		sh.mu.Unlock()
	}
	return list
}

// Presence is a subscription in brief. Nodes send thousands of them to each other, so the names in JSON are short.
type Presence struct {
	IP  string `json:"i"`
	App string `json:"a,omitzero"`
	// ConnectedMs is when the client connected. IdleMs is the time since the last poll of a polling client ended, and
	// LeftMs is when it last closed its connection during a poll.
	ConnectedMs int64 `json:"c"`
	Polling     bool  `json:"h,omitzero"`
	IdleMs      int64 `json:"d,omitzero"`
	LeftMs      int64 `json:"l,omitzero"`
	// Superseded means that its process has polled elsewhere since, and is counted there.
	Superseded bool `json:"x,omitzero"`
	// Behind means that the client has been out of date for BehindMs.
	Behind   bool  `json:"b,omitzero"`
	BehindMs int64 `json:"m,omitzero"`
	// Joined means that it subscribed after the last change.
	Joined bool `json:"j,omitzero"`
	// Started means that it read a canary before it subscribed, as a process does that starts with it.
	Started bool `json:"r,omitzero"`
	// Percentile is only set for RollCall.Canary; see canary.Client.Percentile. Selected means that this canary would
	// select the client or, without one, that any canary does.
	Percentile int  `json:"p,omitzero"`
	Selected   bool `json:"s,omitzero"`
}

// RollCall asks who listens to a configuration.
type RollCall struct {
	Key config.Key
	// List asks for each subscription. Canary, if not nil, also asks whom it would select.
	List   bool
	Canary *config.GrayTarget
}

// Roll is the answer to a RollCall.
type Roll struct {
	// Versions counts the listeners by the name of their canary, "" for the published version.
	Versions map[string]SyncCounts
	// Starts has the same keys.
	Starts  map[string]Starts
	Present []Presence
	// Departed has the listeners that left since the last change. They may be back, also on another node.
	Departed []Departure
	// DepartedEarlier has those that left between the last two changes.
	DepartedEarlier []Departure
	// Visitors is only set for RollCall.List.
	Visitors []Visitor
}

// Roll answers a roll call for this node.
func (l *Ledger) Roll(q RollCall) Roll {
	now, out := l.wall(), Roll{Versions: make(map[string]SyncCounts)}
	if q.List {
		out.Visitors = l.Visitors([]config.Key{q.Key})[0]
	}
	sh, hash := l.shard(q.Key)
	sh.mu.Lock()
	defer sh.mu.Unlock()
	if d := sh.departed[q.Key]; now-d.changedMs <= DepartureKept.Milliseconds() {
		out.Departed = d.list[:len(d.list):len(d.list)]
		out.DepartedEarlier = slices.Clip(d.earlier)
	}
	t := sh.find(hash, q.Key)
	if t == nil {
		return out
	}
	out.Starts = make(map[string]Starts)
	var proposed *config.Item
	if q.Canary != nil {
		proposed = t.item.WithRule(q.Canary.Name, q.Canary.Rule)
	}
	for _, e := range t.entries {
		s := e.session
		s.mu.Lock()
		client, state := s.ruleClient(), e.state(now)
		p := Presence{IP: s.ip, App: s.client.App, ConnectedMs: s.client.ConnectedMs, Behind: state != InSync, Joined: e.flags&sawChange == 0}
		read := s.firstReadOf(hash)
		p.Started = read.canary
		p.Superseded = e.isSuperseded()
		if p.Behind {
			p.BehindMs = now - e.sinceMs
		}
		if poll := s.pollClient; poll != nil {
			if p.Polling, p.ConnectedMs, p.LeftMs = true, poll.connectedMs, poll.leftMs(now); !s.polling {
				p.IdleMs = poll.idleMs(now)
			}
		}
		s.mu.Unlock()
		name := canaryOf(t.item, client)
		out.Starts[name] = out.Starts[name].Merge(l.startOf(&p, read, t.item, client))
		counts := out.Versions[name]
		if !p.Superseded {
			counts.add(state)
		}
		p.Selected = name != ""
		if out.Versions[name] = counts; proposed != nil {
			p.Percentile, p.Selected = client.Percentile(), canaryOf(proposed, client) == q.Canary.Name
		}
		if q.List {
			out.Present = append(out.Present, p)
		}
	}
	return out
}

// canaryOf returns the name of the canary that a client receives, "" for none. it may be nil.
func canaryOf(it *config.Item, c canary.Client) string {
	if it != nil {
		if g := it.Match(c); g != nil {
			return g.Name
		}
	}
	return ""
}
