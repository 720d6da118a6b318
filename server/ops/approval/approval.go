// Package approval connects approval requests with the configurations that they change. It decides which changes
// need approval, and publishes approved and scheduled requests.
package approval

import (
	"bytes"
	"context"
	"slices"
	"sync"
	"unicode/utf8"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/review"
)

// Codes of faults.
const (
	// CodeRequired means that a change needs an approval.
	CodeRequired fault.Code = "approvalRequired"
	// CodeReason means that publishing without an approval needs a reason.
	CodeReason fault.Code = "approvalReason"
)

// Config has the dependencies of a Service.
type Config struct {
	Configs  *config.Service
	Requests *review.Service
	Users    *auth.Service
	Clock    clock.Clock
	// Validate returns a fault if a content breaks a validation rule.
	Validate func(context.Context, *config.PublishRequest) error
	// Strong blocks until this node has applied everything that any node acknowledged before the call.
	Strong func(context.Context) error
}

// Service opens, reviews and publishes requests. It is safe for concurrent use.
type Service struct {
	*review.Service
	cfg Config
	mu  sync.Mutex // held while a request is published
}

// New returns a service. Its dependencies may still be incomplete.
func New(c Config) *Service { return &Service{Service: c.Requests, cfg: c} }

// WasApproved reports whether a content of k was approved, and the regular (non-canary) content hasn't
// changed since.
func (s *Service) WasApproved(k config.Key, md5 string) bool {
	base := revisionOf(s.cfg.Configs.Item(k))
	for _, r := range s.All() {
		if r.Namespace != k.Namespace || r.Reviewer == "" || r.Status == review.Rejected || r.Status == review.Withdrawn {
			continue
		}
		for i := range r.Items {
			if it := &r.Items[i]; it.MD5 == md5 && it.Base == base && r.Key(it) == k {
				return true
			}
		}
	}
	return false
}

func revisionOf(now *config.Item) uint64 {
	if now == nil || now.Formal == nil {
		return 0
	}
	return now.Formal.Revision
}

func md5Of(now *config.Item) string {
	if now == nil || now.Formal == nil {
		return ""
	}
	return now.Formal.MD5
}

// Draft is a new request.
type Draft struct {
	Namespace string
	// Title is the reason for the changes, at most config.MaxComment characters.
	Title string
	// PublishMs is when to publish, 0 for no fixed time.
	PublishMs int64
	// Direct schedules the changes without an approval. It needs the same permissions as publishing them now.
	Direct, Emergency bool
	Items             []config.SetItem
	// Reuse, if set, lets Ask return an existing open request with the same changes instead of opening a duplicate.
	// The function reports whether the author may reuse the given request.
	Reuse func(*review.Request) bool
}

// Ask opens a request. It returns a Conflict fault (config.CodeCAS) if a configuration no longer has the revision that an
// item expects. The caller checks the permission to write.
func (s *Service) Ask(ctx context.Context, by config.Actor, d *Draft) (*review.Request, error) {
	if n := utf8.RuneCountInString(d.Title); n > config.MaxComment {
		return nil, fault.New(fault.Invalid, "the comment has %d characters, at most %d are allowed", n, config.MaxComment)
	}
	r := &review.Request{Namespace: d.Namespace, Author: by.User, Title: d.Title, PublishMs: d.PublishMs, Direct: d.Direct, Emergency: d.Emergency}
	seen, bases := make(map[config.Key]bool, len(d.Items)), make([]string, len(d.Items))
	for i := range d.Items {
		k := d.Items[i].Key()
		now := s.cfg.Configs.Item(k)
		item, err := itemOf(&d.Items[i], now)
		if err != nil {
			return nil, err
		}
		bases[i] = md5Of(now)
		if seen[k] || k.Namespace != d.Namespace {
			return nil, fault.New(fault.Invalid, "%s occurs twice, or is in another namespace", k)
		}
		seen[k] = true
		r.Items = append(r.Items, item)
	}
	if d.Direct && by.User != "" { // the caller checks nothing if authentication is off
		if f := s.checkAuthor(r); f != nil {
			return nil, f
		}
	}
	contents, err := encode(d.Items, bases)
	if err != nil {
		return nil, err
	}
	if d.Reuse != nil {
		if found, err := s.findSame(ctx, r, contents, d.Reuse); found != nil || err != nil {
			return found, err
		}
	}
	return s.Open(ctx, review.Actor{User: by.User, IP: by.IP}, r, contents)
}

// findSame returns an open request that has the same changes as r and the given encoded contents, or nil if there
// is none.
func (s *Service) findSame(ctx context.Context, r *review.Request, contents []byte, usable func(*review.Request) bool) (*review.Request, error) {
	if s.cfg.Strong != nil {
		if err := s.cfg.Strong(ctx); err != nil {
			return nil, err
		}
	}
	for _, other := range s.All() {
		if other.Status.IsClosed() || other.Namespace != r.Namespace || other.Direct != r.Direct || r.PublishMs != 0 && other.PublishMs != r.PublishMs ||
			!slices.Equal(other.Items, r.Items) || !usable(other) {
			continue
		}
		switch stored, err := s.Contents(ctx, other.ID); {
		case fault.KindOf(err) == fault.NotFound: // deleted meanwhile
		case err != nil:
			return nil, err
		case bytes.Equal(stored, contents):
			return other, nil
		}
	}
	return nil, nil
}

// itemOf validates the change to one configuration and returns its description. `now` is the configuration's
// current state.
func itemOf(i *config.SetItem, now *config.Item) (review.Item, error) {
	k, base := i.Key(), revisionOf(now)
	out := review.Item{Group: k.Group, DataID: k.DataID, Base: base, Remove: i.Publish == nil}
	expected := i.IfRevision
	if p := i.Publish; p != nil {
		if out.MD5, out.Size, expected = config.MD5(p.Content), int64(len(p.Content)), p.IfRevision; p.Gray != nil {
			out.Gray, expected, p.IfRevision = p.Gray.Name, 0, 0
			if g := now.Gray(out.Gray); g != nil {
				p.IfRevision = g.Revision
			}
		}
	}
	switch {
	case expected != 0 && expected != base:
		return out, fault.New(fault.Conflict, "%s no longer has revision %d", k, expected).WithCode(config.CodeCAS)
	case i.IfAbsent && base != 0:
		return out, fault.New(fault.Conflict, "configuration %s already exists", k).WithCode(config.CodeCAS)
	case out.Remove && base == 0:
		return out, fault.New(fault.NotFound, "configuration %s not found", k)
	}
	return out, nil
}

// Changed returns the keys of the request's configurations that have changed since the request was made. It misses
// changes that another program made in the database while no server was running; see changedContents.
func (s *Service) Changed(r *review.Request) (keys []config.Key) {
	for i := range r.Items {
		if k := r.Key(&r.Items[i]); revisionOf(s.cfg.Configs.Item(k)) != r.Items[i].Base {
			keys = append(keys, k)
		}
	}
	return keys
}

// changedContents is like Changed, but also compares the contents. To do so, it reads the request from the
// database.
func (s *Service) changedContents(ctx context.Context, r *review.Request) ([]config.Key, error) {
	list, _, err := s.decode(ctx, r)
	if err != nil {
		return nil, err
	}
	keys := s.Changed(r)
	for i := range list {
		k := r.Key(&r.Items[i])
		if list[i].BaseMD5 != "" && md5Of(s.cfg.Configs.Item(k)) != list[i].BaseMD5 && !slices.Contains(keys, k) {
			keys = append(keys, k)
		}
	}
	return keys, nil
}

// Allows returns nil if the user may do the action on all configurations of a request.
func Allows(a auth.Access, action string, r *review.Request) error {
	for i := range r.Items {
		if err := a.Allow(action, auth.OfConfig(r.Key(&r.Items[i]))); err != nil {
			return err
		}
	}
	return nil
}
