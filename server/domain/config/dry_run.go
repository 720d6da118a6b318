package config

import (
	"cmp"
	"context"
	"errors"

	"github.com/nacre-server/nacre/server/base/fault"
)

// DryRun finds out which changes would be refused, without making them. It checks names, sizes, attributes,
// validation rules, approvals and quotas. Permissions and conditions are up to the caller.
type DryRun struct {
	service *Service
	room    setRoom
	// Approved skips the check for a required approval.
	Approved bool
}

// NewDryRun starts a dry run.
func (s *Service) NewDryRun() *DryRun {
	return &DryRun{service: s, room: setRoom{decision: &decision{State: s.state}, added: make(map[capacityKey]int64)}}
}

// Assume makes the quotas count n more configurations in a group, or fewer if n is negative.
func (r *DryRun) Assume(namespace, group string, n int64) {
	r.room.add(Key{Namespace: namespace, Group: group}, n)
}

// Check returns the fault that would refuse a change, or nil. Accepted changes count towards the quotas of later
// ones. An error means that the result is unknown.
func (r *DryRun) Check(ctx context.Context, item SetItem) (*fault.Error, error) {
	err := r.check(ctx, item)
	refused, ok := errors.AsType[*fault.Error](err)
	if !ok || refused.Kind == fault.Internal || refused.Kind == fault.Unavailable || refused.Kind == fault.Limited && refused.Code == "" {
		return nil, err
	}
	return refused, nil
}

func (r *DryRun) check(ctx context.Context, item SetItem) error {
	s, k := r.service, item.Key()
	change, exists := Unapproved{Key: k, Comment: item.Note.Comment}, s.state.Get(k).hasFormal()
	if item.Publish == nil {
		if err := cmp.Or(checkKey(k), item.Note.check(), r.checkApproval(ctx, change)); err != nil {
			return err
		}
		if exists {
			r.room.add(k, -1)
		}
		return nil
	}
	d := *item.Publish
	if err := s.Prepare(ctx, &d); err != nil {
		return err
	}
	change.MD5, change.Comment = MD5(d.Content), d.Note.Comment
	if err := r.checkApproval(ctx, change); err != nil {
		return err
	}
	_, content := d.forPlugin(s.state.Get(k))
	f := s.state.checkQuota(k, s.quota, len(content), false)
	if f == nil && !exists {
		f = r.room.insert(k, s.quota)
	}
	if f != nil {
		return f
	}
	return nil
}

func (r *DryRun) checkApproval(ctx context.Context, change Unapproved) error {
	if r.Approved || r.service.opts.Unapproved == nil {
		return nil
	}
	_, _, err := r.service.opts.Unapproved(ctx, change)
	return err
}
