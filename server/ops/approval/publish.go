package approval

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/review"
)

const (
	// checkInterval is how often the leader looks for due and outdated requests.
	checkInterval = time.Second
	// retryDelay is how long the leader waits after an error.
	retryDelay = 5 * time.Second
	// searched is the number of recent versions to search when checking whether a request was published. That is
	// enough, because a request is closed within seconds after its configuration changes.
	searched = 200
)

// Review approves or rejects a request. A request whose configurations have changed can't be approved: it becomes stale,
// and Review returns a Conflict fault (config.CodeCAS). The caller checks the permission to write.
func (s *Service) Review(ctx context.Context, by review.Actor, id uint64, approve bool, reason string) (*review.Request, error) {
	if !approve {
		return s.Act(ctx, by, id, review.Action{Name: review.ActReject, Text: reason})
	}
	if r := s.Get(id); r != nil && r.Status == review.Open {
		keys, err := s.changedContents(ctx, r)
		if err != nil {
			return r, err
		}
		if len(keys) > 0 {
			return s.end(ctx, review.Actor{}, r, staleFault(keys))
		}
	}
	return s.Act(ctx, by, id, review.Action{Name: review.ActApprove, Text: reason})
}

func staleFault(keys []config.Key) *fault.Error {
	names := make([]string, len(keys))
	for i, k := range keys {
		names[i] = k.Group + "/" + k.DataID
	}
	return fault.New(fault.Conflict, "changed since the request was made: %s", strings.Join(names, ", ")).WithCode(config.CodeCAS)
}

// Publish publishes an approved or scheduled request. Its changes are applied atomically and only once, even if
// several nodes try. If a configuration has changed or the server rejects a change, the request is closed with the
// reason, and Publish returns the fault. After a temporary fault, such as Unavailable, the call can be retried.
func (s *Service) Publish(ctx context.Context, by review.Actor, id uint64) (*review.Request, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	r := s.Get(id)
	switch {
	case r == nil:
		return nil, fault.New(fault.NotFound, "request %d not found", id)
	case r.Status != review.Approved && r.Status != review.Scheduled:
		return r, fault.New(fault.Conflict, "request %d is %s", id, r.Status).WithCode(review.CodeState)
	case r.Direct && !r.Emergency && s.Requires(r.Namespace):
		return s.end(ctx, by, r, fault.New(fault.Denied, "namespace %s requires an approval since this was scheduled", r.Namespace).WithCode(CodeRequired))
	}
	if set, done, err := s.publishedAs(ctx, r); done || err != nil {
		return s.published(ctx, by, r, set, err)
	}
	if r.Direct { // no other user approved it, so the author must still be allowed to publish it
		if f := s.checkAuthor(r); f != nil {
			return s.end(ctx, by, r, f)
		}
	}
	keys, err := s.changedContents(ctx, r)
	if err != nil {
		return r, err
	}
	if len(keys) > 0 {
		return s.end(ctx, by, r, staleFault(keys))
	}
	items, err := s.Items(ctx, r)
	if err != nil {
		return r, err
	}
	set, err := s.submit(ctx, config.Actor{User: r.Author, IP: r.AuthorIP}, items)
	var refused *fault.Error
	switch {
	case err == nil:
		return s.published(ctx, by, r, set, nil)
	case errors.As(err, &refused) && !isTemporary(refused):
		return s.end(ctx, by, r, refused)
	}
	return r, err
}

// checkAuthor returns a Denied fault if the author of a request may not publish its changes without an approval.
func (s *Service) checkAuthor(r *review.Request) *fault.Error {
	author := s.cfg.Users.User(r.Author)
	if author == nil {
		return fault.New(fault.Denied, "the author %s no longer exists", r.Author)
	}
	access := s.cfg.Users.AccessOf(author)
	err := Allows(access, auth.Write, r)
	if err == nil && r.Emergency && s.Requires(r.Namespace) {
		err = Allows(access, auth.Emergency, r)
	}
	if err != nil {
		return fault.Wrap(fault.Denied, err, "%s", fault.TextOf(err))
	}
	return nil
}

// isTemporary reports whether the same changes can succeed on a retry. A Limited fault is temporary if it has no
// code (too many pending writes or validations), and permanent if it has one (content size, quotas).
func isTemporary(f *fault.Error) bool {
	return f.Kind == fault.Unavailable || f.Kind == fault.Limited && f.Code == ""
}

// submit publishes the changes and returns the ID of the change set, "" for a canary.
func (s *Service) submit(ctx context.Context, by config.Actor, items []config.SetItem) (set string, err error) {
	ctx = journal.WithToken(ctx, "") // attributed to the author, not the publisher's token
	for _, item := range items {
		if item.Publish != nil {
			if err := s.cfg.Validate(ctx, item.Publish); err != nil {
				return "", err
			}
		}
	}
	if p := items[0].Publish; p != nil && p.Gray != nil {
		if p.IfRevision == 0 && s.cfg.Configs.Item(p.Key).Gray(p.Gray.Name) != nil { // 0 would replace any canary
			return "", staleFault([]config.Key{p.Key})
		}
		_, err := s.cfg.Configs.Publish(ctx, by, *p)
		return "", err
	}
	outs, err := s.cfg.Configs.ChangeSet(ctx, by, items)
	if err != nil {
		return "", err
	}
	return outs[0].Set, nil
}

func (s *Service) published(ctx context.Context, by review.Actor, r *review.Request, set string, err error) (*review.Request, error) {
	if err != nil {
		return r, err
	}
	after, err := s.Act(ctx, by, r.ID, review.Action{Name: review.ActPublished, Set: set})
	// Another node may have found the change in the history and marked the request as published.
	if after != nil && after.Status == review.Published {
		return after, nil
	}
	return after, err
}

// end closes a request that can't be published, as stale or failed. If the cause is that the request was already
// published, end marks it as published instead.
func (s *Service) end(ctx context.Context, by review.Actor, r *review.Request, reason *fault.Error) (*review.Request, error) {
	action := review.ActFailed
	if reason.Code == config.CodeCAS {
		if set, done, err := s.publishedAs(ctx, r); done || err != nil {
			return s.published(ctx, by, r, set, err)
		}
		action = review.ActStale
	}
	after, err := s.Act(ctx, by, r.ID, review.Action{Name: action, Text: reason.Text})
	if err != nil {
		return r, err
	}
	return after, reason
}

// publishedAs reports whether the history already contains a request's changes, and returns the ID of their change
// set. This is the case if a node published the request but stopped before it could record the result.
func (s *Service) publishedAs(ctx context.Context, r *review.Request) (set string, done bool, err error) {
	list, err := s.cfg.Configs.Versions.List(ctx, r.Key(&r.Items[0]), 0, searched)
	if err != nil {
		return "", false, err
	}
	for i := range list {
		// Imported history may contain another server's request with the same ID.
		if v := &list[i]; v.Request == r.ID && v.Revision > r.Items[0].Base && v.User == r.Author {
			return v.Set, true, nil
		}
	}
	return "", false, nil
}

// Run publishes scheduled requests when they are due, and closes requests whose configurations have changed, until
// ctx ends. Only the leader may run it. On error, it calls `failed` and retries.
func (s *Service) Run(ctx context.Context, failed func(error)) error {
	t := time.NewTicker(checkInterval)
	defer t.Stop()
	retry := make(map[uint64]time.Time)
	for {
		for _, r := range s.All() {
			if r.Status.IsClosed() || clock.Mono().Before(retry[r.ID]) {
				continue
			}
			if err := s.check(ctx, r); err != nil && ctx.Err() == nil {
				retry[r.ID] = clock.Mono().Add(retryDelay)
				failed(fmt.Errorf("request %d: %w", r.ID, err))
			} else {
				delete(retry, r.ID)
			}
		}
		select {
		case <-ctx.Done():
			return nil
		case <-t.C:
		}
	}
}

// check publishes a request if it is due, or closes it if it is outdated. A rejected publish is recorded in the
// request, so check returns only errors that need a retry.
func (s *Service) check(ctx context.Context, r *review.Request) error {
	due := r.Status == review.Scheduled && r.PublishMs <= clock.Millis(s.cfg.Clock)
	keys := s.Changed(r)
	if !due && len(keys) == 0 {
		return nil
	}
	if s.cfg.Strong != nil { // a new leader must know what the former one published
		if err := s.cfg.Strong(ctx); err != nil {
			return err
		}
	}
	var after *review.Request
	var err error
	if due {
		after, err = s.Publish(ctx, review.Actor{}, r.ID)
	} else {
		s.mu.Lock() // wait for a running publish, which would make the request look outdated
		if now := s.Get(r.ID); now != nil && !now.Status.IsClosed() {
			after, err = s.end(ctx, review.Actor{}, now, staleFault(keys))
		}
		s.mu.Unlock()
	}
	if after != nil && after.Status.IsClosed() {
		return nil
	}
	return err
}
