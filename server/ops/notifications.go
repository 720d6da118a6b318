package ops

import (
	"context"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/notify"
)

// Targets is the access to the notification targets, for one request. It never returns a stored URL or key.
type Targets struct {
	targetReader
	d      *Deps
	by     journal.Actor
	caller Caller
}

type targetReader interface {
	Unused(t *notify.Target) (group, owner string)
	Deliveries(target string) []*notify.Delivery
}

// Manage returns the access to the targets. It needs an administrator, unless authentication is off.
func (o Notifications) Manage(c Caller) (*Targets, error) {
	if err := c.allowOperator(); err != nil {
		return nil, err
	}
	return &Targets{targetReader: o.d.Notify, d: o.d, by: c.actor(), caller: c}, nil
}

// Save creates a target or changes some of its fields, and keeps what others change at the same time. See
// notify.Service.Save for the key and the faults.
func (h *Targets) Save(ctx context.Context, e notify.TargetEdit) (newKey string, err error) {
	for tries := 1; ; tries++ {
		if err := h.d.Strong(ctx); err != nil {
			return "", err
		}
		if err := h.requireNamespaces(ctx, e); err != nil {
			return "", err
		}
		newKey, err = h.d.Notify.Edit(ctx, h.by, e)
		if fault.CodeOf(err) != notify.CodeChanged || tries == maxSettingTries {
			return newKey, err
		}
	}
}

func (h *Targets) requireNamespaces(ctx context.Context, e notify.TargetEdit) error {
	if e.Namespaces == nil {
		return nil
	}
	var before []string
	if t := h.d.Notify.Target(e.Name); t != nil {
		before = t.Namespaces
	}
	return Namespaces{h.d}.requireAdded(ctx, h.caller, before, *e.Namespaces)
}

// Remove deletes a target; see notify.Service.Remove.
func (h *Targets) Remove(ctx context.Context, name string, ifModifiedMs int64) error {
	if err := h.d.Strong(ctx); err != nil {
		return err
	}
	return h.d.Notify.Remove(ctx, h.by, name, ifModifiedMs)
}

// Test queues a test message, and returns its ID.
func (h *Targets) Test(ctx context.Context, name string) (id string, err error) {
	if err := h.d.Strong(ctx); err != nil {
		return "", err
	}
	return h.d.Notify.Test(ctx, h.by, name)
}

// Retry queues a failed delivery again; see notify.Service.Retry.
func (h *Targets) Retry(ctx context.Context, target, id string) (notify.Status, error) {
	if err := h.d.Strong(ctx); err != nil {
		return "", err
	}
	return h.d.Notify.Retry(ctx, h.by, target, id)
}

// Targets returns all targets, sorted by name.
func (h *Targets) Targets() (list []*notify.Target) {
	for _, t := range h.d.Notify.Targets() {
		list = append(list, shownTarget(t))
	}
	return list
}

// Target returns the target with this name, or nil if there is none.
func (h *Targets) Target(name string) *notify.Target {
	return shownTarget(h.d.Notify.Target(name))
}

func shownTarget(t *notify.Target) *notify.Target {
	if t == nil {
		return nil
	}
	shown := *t
	shown.Secrets, shown.SecretKey = nil, ""
	return &shown
}
