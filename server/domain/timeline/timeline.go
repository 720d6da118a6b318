// Package timeline stores incidents, events of nodes, instances and clients, and which configurations the clients of
// each service and application subscribe to. The leader writes them in batches; see incidents.Recorder. It also stores the
// readers of configurations; see readers.Recorder.
//
// The events of a minute are one compressed row that stays in the database. Memory has only an index entry of less than
// 500 bytes per minute with events, the open incidents, the subjects and the readers.
package timeline

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"slices"
	"time"

	"github.com/nacre-server/nacre/server/base/health"
	"github.com/nacre-server/nacre/server/base/resource"
)

// Kind is the kind of an Event.
type Kind string

// The kinds of events.
const (
	// Instances and Clients are the arrivals and departures of a service or application in one minute.
	Instances Kind = "instances"
	Clients   Kind = "clients"

	Leader      Kind = "node.leader"
	NodeStarted Kind = "node.started"
	NodeJoined  Kind = "node.joined"
	NodeDown    Kind = "node.down"
	NodeUp      Kind = "node.up"
	NodeRemoved Kind = "node.removed"
	// NodeUnstable means that a node began to stall repeatedly.
	NodeUnstable Kind = "node.unstable"
	NodeStable   Kind = "node.stable"
	// Hold means that a node began to keep silent instances listed, so that their health is unknown.
	Hold      Kind = "node.hold"
	HoldEnded Kind = "node.holdEnded"
	// Gap is a period in which nothing was recorded.
	Gap Kind = "gap"
)

// MaxAddresses is the maximum number of addresses in an event.
const MaxAddresses = 50

// Event is something that the leader has observed.
type Event struct {
	Kind Kind
	// AtMs is the time of the last occurrence. SinceMs is the start of a Gap.
	AtMs, SinceMs int64
	// Key is the service. An application has no group, and a node only a name.
	Key resource.ServiceKey
	// Up and Down count the healthy instances or clients that were gained and lost. Offline counts the instances that
	// deregistered, or were drained or taken offline.
	Up, Down, Offline int
	// Before, Low and After are the first, lowest and last number of healthy instances or clients.
	Before, Low, After int
	// Addresses has some of those counted, each after + for Up, - or SignFailed for Down, or ~ for Offline.
	Addresses []string
}

// SignFailed marks an instance that stays listed, but has begun to fail its health check.
const SignFailed = '!'

// Note counts an instance or client. See Event.Addresses for the signs. `address` is only called if there is room.
func (e *Event) Note(sign byte, address func() string) {
	switch sign {
	case '+':
		e.Up++
	case '-', SignFailed:
		e.Down++
	default:
		e.Offline++
	}
	if address != nil && len(e.Addresses) < MaxAddresses {
		e.Addresses = append(e.Addresses, string(sign)+address())
	}
}

// Incident is the failure of at least half of the instances of a service.
type Incident struct {
	Key     resource.ServiceKey `json:"key"`
	StartMs int64               `json:"startMs"`
	// EndMs is 0 while the incident is open.
	EndMs int64 `json:"endMs,omitzero"`
	// Before is the number of healthy instances before the incident, and Lost the most that were missing.
	Before int `json:"before"`
	Lost   int `json:"lost"`
	// Dismissed means that User ended the incident.
	Dismissed bool   `json:"dismissed,omitzero"`
	User      string `json:"user,omitzero"`
	// Announced means that the notifications of the start are stored.
	Announced bool `json:"announced,omitzero"`

	Cause Cause `json:"cause,omitzero"`
	// Expired means that it ended although the service didn't recover.
	Expired bool `json:"expired,omitzero"`
	// LastStartMs is when the service last gained an instance before its starts failed, 0 if that is unknown.
	LastStartMs int64 `json:"lastStartMs,omitzero"`
	// Blame is the configuration change that likely caused the incident, or nil.
	Blame *health.Blame `json:"blame,omitzero"`
	// Suspects has the changes that could have caused the incident, including Blame, newest first. If an instance starts successfully
	// with the content of a change, that change is removed from Suspects and Blame.
	Suspects []health.Blame `json:"suspects,omitzero"`
	// UndoneInVain is the history row of a change that is no longer the likely cause, because undoing it didn't end the incident. It is 0
	// for none.
	UndoneInVain int64 `json:"undoneInVain,omitzero"`
}

// AllSuspects returns all changes that could have caused the incident. If the incident has no stored list of suspects, the result is its
// likely cause, if any.
func (i *Incident) AllSuspects() []health.Blame {
	if len(i.Suspects) == 0 {
		return i.Named()
	}
	return i.Suspects
}

// Named returns the changes that the console and notifications show for the incident: its likely cause or, if it has none, all suspected
// changes.
func (i *Incident) Named() []health.Blame {
	if i.Blame != nil {
		return []health.Blame{*i.Blame}
	}
	return i.Suspects
}

// Story returns a key for grouping incidents by their cause. Two incidents have the same key if they have the same likely cause, or if
// neither has a likely cause and both have the same suspected changes. The key is "" if no change is suspected.
func (i *Incident) Story() (key string) {
	if i.Blame != nil {
		return fmt.Sprint(i.Blame.Change)
	}
	for _, s := range i.Suspects {
		key += fmt.Sprint(s.Change, "?")
	}
	return key
}

// RelatedSinceMs returns the time from which changes are possibly related. A value that is read only at startup can be
// days older than the start that fails.
func (i *Incident) RelatedSinceMs() int64 {
	sinceMs := i.StartMs - RelatedWithin.Milliseconds()
	if i.LastStartMs != 0 {
		return min(sinceMs, i.LastStartMs)
	}
	return sinceMs
}

// Cause is how the instances of an incident failed. It is "" if they vanished or turned unhealthy in the registry.
type Cause string

// The causes.
const (
	FailedChecks Cause = "failedChecks"
	FailedStarts Cause = "failedStarts"
)

// ID identifies the incident.
func (i *Incident) ID() string { return fmt.Sprintf("%d-%.12s", i.StartMs, digest(i.Key)) }

// SharesCause reports whether two incidents have the same likely cause.
func (i *Incident) SharesCause(other *Incident) bool {
	return i.Blame != nil && other.Blame != nil && i.Blame.Change == other.Blame.Change
}

func digest(k resource.ServiceKey) string {
	sum := sha256.Sum256([]byte(k.Namespace + "\x00" + k.Group + "\x00" + k.Name))
	return fmt.Sprintf("%x", sum[:16])
}

// Subject is a service or, without a group, an application in one namespace. It is immutable.
type Subject struct {
	Key resource.ServiceKey `json:"key"`
	// GoneMs is since when it has had no clients, 0 while it has some.
	GoneMs int64 `json:"goneMs,omitzero"`
	// Uses are the configurations that its clients subscribe to, or did. The last ones stay while it has no clients.
	Uses []Use `json:"uses,omitzero"`
	// Services are those that an application provided last.
	Services []resource.ServiceKey `json:"services,omitzero"`
	// Baseline has the health checks that a service's instances are expected to pass. It isn't set for an application.
	Baseline Baseline `json:"baseline,omitzero"`
}

// Baseline says which health checks the instances of a service are expected to pass.
type Baseline struct {
	Checks health.Checks `json:"checks,omitzero"`
	// Exceptions lists, by address, the instances that fail some of Checks but must not start an incident. Each value has the checks that
	// this instance is expected to pass instead, and is empty while the instance is still starting.
	Exceptions map[string]health.Checks `json:"exceptions,omitzero"`
}

// IsApp reports whether the subject is an application.
func (s *Subject) IsApp() bool { return s.Key.Group == "" }

// Use is a period in which a configuration had subscribers. UntilMs is 0 if it hasn't ended.
type Use struct {
	Key     resource.ConfigKey `json:"key"`
	FromMs  int64              `json:"fromMs"`
	UntilMs int64              `json:"untilMs,omitzero"`
}

// RelatedWithin is how long before an incident a change counts as possibly related.
const RelatedWithin = 30 * time.Minute

// Covers reports whether a change at this time concerned the subscribers. That includes changes shortly before they
// started.
func (u Use) Covers(ms int64) bool {
	return ms >= u.FromMs-RelatedWithin.Milliseconds() && (u.UntilMs == 0 || ms <= u.UntilMs)
}

// Limits on memory: the uses and services of a subject, and the number of subjects.
const (
	maxUses     = 200
	MaxSubjects = 50_000
)

// Observed returns the subject with the configurations and services that its clients have now, or s itself if they are
// the same. If `partial` is set, there may be more.
func (s *Subject) Observed(nowMs int64, configs map[resource.ConfigKey]bool, services []resource.ServiceKey, partial bool) *Subject {
	next := &Subject{Key: s.Key, Uses: slices.Clone(s.Uses), Services: services[:min(len(services), maxUses)], Baseline: s.Baseline}
	if len(services) == 0 {
		next.Services = s.Services
	}
	open := make(map[resource.ConfigKey]bool, len(configs))
	for i := range next.Uses {
		u := &next.Uses[i]
		switch {
		case configs[u.Key] && (u.UntilMs == 0 || nowMs-u.UntilMs < RelatedWithin.Milliseconds()):
			u.UntilMs, open[u.Key] = 0, true
		case u.UntilMs == 0 && !partial && len(configs) > 0: // a client that starts or stops has no subscriptions
			u.UntilMs = nowMs
		}
	}
	for k := range configs {
		if !open[k] {
			next.Uses = append(next.Uses, Use{Key: k, FromMs: nowMs})
		}
	}
	slices.SortFunc(next.Uses, func(a, b Use) int { // the last ones to end come first
		return cmp.Or(cmp.Compare(uint64(b.UntilMs-1), uint64(a.UntilMs-1)), cmp.Compare(a.FromMs, b.FromMs), cmp.Compare(a.Key.String(), b.Key.String()))
	})
	if next.Uses = next.Uses[:min(len(next.Uses), maxUses)]; s.GoneMs == 0 && slices.Equal(next.Uses, s.Uses) && slices.Equal(next.Services, s.Services) {
		return s
	}
	return next
}

// Head describes the last batch.
type Head struct {
	Version uint64 `json:"version"`
	// AtMs is the time up to which events are stored. Idle means that there were no instances and clients, so that no
	// batches follow until there are some.
	AtMs int64 `json:"atMs"`
	Idle bool  `json:"idle,omitzero"`
	// RanMs is how long leaders have been recording. Rows expire only if it agrees with the clock.
	RanMs int64  `json:"ranMs"`
	Nodes []Node `json:"nodes,omitzero"`
}

// Node is the state of a member of the cluster.
type Node struct {
	ID        string `json:"id"`
	Name      string `json:"name,omitzero"`
	StartedMs int64  `json:"startedMs,omitzero"`
	Leader    bool   `json:"leader,omitzero"`
	// DownMs is when a node that is down was last seen, and HoldMs when its hold began. Both are 0 otherwise.
	DownMs int64 `json:"downMs,omitzero"`
	HoldMs int64 `json:"holdMs,omitzero"`
	// Unstable means that the node stalls repeatedly.
	Unstable bool `json:"unstable,omitzero"`
}
