package timeline

import (
	"cmp"
	"context"

	"github.com/nacre-server/nacre/server/base/resource"
)

// ActionKind is the state into which an Action puts an instance.
type ActionKind string

// The kinds of actions.
const (
	Drained         ActionKind = "drained"
	TakenOffline    ActionKind = "offline"
	BroughtOnline   ActionKind = "online"
	MarkedHealthy   ActionKind = "healthy"
	MarkedUnhealthy ActionKind = "unhealthy"
)

// Action is what an operator did to one instance.
type Action struct {
	Kind ActionKind
	// AtMs is the time of the action. For a drain, OfflineMs is when the drain ends and the instance goes offline.
	AtMs, OfflineMs int64
	// User is the operator, From is the IP address of their request, and Token is the name of the API token that they used.
	User, From, Token string
	Key               resource.ServiceKey
	// Host is the IP address of the instance. Address also has the port. OfHost means that the operator applied the action to all instances
	// on the host.
	Host, Address string
	OfHost        bool
}

// Operation records an operator's change that isn't an Action on an instance's state, such as changing a weight or creating a namespace.
type Operation struct {
	// Action is the name that the audit log uses for the operation, or else WeightChanged or MetadataChanged.
	Action string
	AtMs   int64
	// User is the operator, From is the IP address of their request, and Token is the name of the API token that they used.
	User, From, Token string
	// Key names the changed object, which need not be a service despite the field's type. Part is the affected part of the object, such as
	// an instance.
	Key  resource.ServiceKey
	Part string
	// Before and After are the old and the new weight, if Action is WeightChanged.
	Before, After float64
}

// The values of Operation.Action for an operator who overrides the weight or the metadata of an instance.
const (
	WeightChanged   = "weight"
	MetadataChanged = "metadata"
)

const (
	// actionWord is added to the Bloom filter of each minute that has operators' actions, so that a search can skip the other minutes.
	actionWord = "action"
	// actionsPerMinute is the maximum number of actions that the timeline stores for one minute. Further actions are only in the audit log.
	actionsPerMinute = 5000
)

// MayHaveActions reports whether the page's minute may contain operators' actions. It asks a Bloom filter, so only false is certain.
func (p *Page) MayHaveActions() bool { return p.MayHave(actionWord) }

func (m *Minute) countActions() int { return len(m.Actions) + len(m.Operations) }

// Actions is a batch of actions and operations that an operator performed at the same time.
type Actions struct {
	AtMs       int64
	List       []Action
	Operations []Operation
	// Limit is the maximum number of actions and operations that the timeline's minute may have after this batch. The excess is dropped. 0
	// means actionsPerMinute.
	Limit int
}

// AddActions stores an operator's actions in the timeline. Any node may call it, not only the leader. It returns the same errors as Record.
func (s *Service) AddActions(ctx context.Context, a Actions) error {
	select { // Run one call at a time, because concurrent writes to the timeline would conflict.
	case s.adding <- struct{}{}:
		defer func() { <-s.adding }()
	case <-ctx.Done():
		return ctx.Err()
	}
	head, startMs := s.Head(), a.AtMs-a.AtMs%MinuteMs
	limit := cmp.Or(a.Limit, actionsPerMinute)
	stored, err := s.Minutes(ctx, s.Pages(startMs, startMs+1), false)
	if err != nil || len(stored) > 0 && stored[0].countActions() >= limit {
		return err
	}
	return s.changeMinute(ctx, head, startMs, func(m *Minute) {
		room := max(limit-m.countActions(), 0)
		m.Actions = append(m.Actions, a.List[:min(len(a.List), room)]...)
		m.Operations = append(m.Operations, a.Operations[:min(len(a.Operations), room)]...)
	})
}
