package ops

import (
	"slices"

	"github.com/nacre-server/nacre/server/domain/review"
)

// MayReview reports whether a request is open, and the caller may approve or reject it.
func (o Requests) MayReview(c Caller, r *review.Request) bool {
	return r.Status == review.Open && !r.IsAuthor(c.Name()) && o.May(c, r, review.ActApprove)
}

// Waiting returns the requests of all namespaces that wait for the caller's approval, newest first. A stale request waits
// for an update instead.
func (o Requests) Waiting(c Caller) []*review.Request {
	return slices.DeleteFunc(o.List(c, "", true), func(r *review.Request) bool { return !o.MayReview(c, r) || o.IsStale(r) })
}
