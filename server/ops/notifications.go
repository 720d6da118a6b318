package ops

import (
	"context"

	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/notify"
)

// Targets is the access to the notification targets, for one request. It never returns a stored URL or key.
type Targets struct {
	targetService
	// By is the actor for the changes.
	By journal.Actor
}

type targetService interface {
	Targets() []*notify.Target
	Target(name string) *notify.Target
	Unused(t *notify.Target) (group, owner string)
	Deliveries(target string) []*notify.Delivery
	Save(ctx context.Context, by journal.Actor, t notify.Target, x notify.Secrets, create bool) (newKey string, err error)
	Remove(ctx context.Context, by journal.Actor, name string) error
	Test(ctx context.Context, by journal.Actor, name string) (id string, err error)
	Retry(ctx context.Context, by journal.Actor, target, id string) error
}

// Manage returns the access to the targets. It needs an administrator, unless authentication is off.
func (o Notifications) Manage(c Caller) (*Targets, error) {
	if err := c.allowOperator(); err != nil {
		return nil, err
	}
	return &Targets{o.d.Notify, c.actor()}, nil
}

// Targets returns all targets, sorted by name.
func (h *Targets) Targets() (list []*notify.Target) {
	for _, t := range h.targetService.Targets() {
		list = append(list, shownTarget(t))
	}
	return list
}

// Target returns the target with this name, or nil if there is none.
func (h *Targets) Target(name string) *notify.Target {
	return shownTarget(h.targetService.Target(name))
}

func shownTarget(t *notify.Target) *notify.Target {
	if t == nil {
		return nil
	}
	shown := *t
	shown.Secrets, shown.SecretKey = nil, ""
	return &shown
}
