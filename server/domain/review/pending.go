package review

import (
	"slices"
	"sync"

	"github.com/nacre-server/nacre/server/base/resource"
)

// pendingIndex has the requests that aren't closed, so that a publish finds those of its configuration without a search.
type pendingIndex struct {
	mu     sync.RWMutex
	byName map[string]*Request
	byKey  map[resource.ConfigKey][]*Request // the slices are immutable
}

func (x *pendingIndex) update(name string, after *Row) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if before := x.byName[name]; before != nil {
		delete(x.byName, name)
		for i := range before.Items {
			k := before.Key(&before.Items[i])
			x.byKey[k] = slices.DeleteFunc(slices.Clone(x.byKey[k]), func(r *Request) bool { return r == before })
			if len(x.byKey[k]) == 0 {
				delete(x.byKey, k)
			}
		}
	}
	if after == nil || after.Request == nil || after.Request.Status.IsClosed() {
		return
	}
	r := after.Request
	x.byName[name] = r
	for i := range r.Items {
		k := r.Key(&r.Items[i])
		x.byKey[k] = append(slices.Clip(x.byKey[k]), r)
	}
}

// Pending returns the requests for k that aren't closed, in no particular order. The result must not be modified.
func (s *State) Pending(k resource.ConfigKey) []*Request {
	s.pending.mu.RLock()
	defer s.pending.mu.RUnlock()
	return s.pending.byKey[k]
}

// IsNotice reports whether a step is the server's comment on why a request can't be published. Only a schedule can get ActBlocked.
func IsNotice(action, user string) bool {
	return action == ActBlocked || action == ActComment && user == ""
}

// BlockedNotice returns the server's last comment on why the request can't be published, or "" if a user has acted on the request since.
func (r *Request) BlockedNotice() string {
	for _, step := range slices.Backward(r.Steps) {
		if IsNotice(step.Action, step.User) && step.Comment > 0 {
			return r.Comments[step.Comment-1].Text
		}
		if step.Action != ActComment {
			break
		}
	}
	return ""
}
