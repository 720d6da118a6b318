package backup

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/review"
)

// RequestRow is an open request or a schedule. Only a restore writes it, and only to an empty server; see takesRequests.
type RequestRow struct {
	Request review.Request `json:"request"`
	// Contents is empty if the server couldn't read them.
	Contents blob `json:"contents"`
}

var errNotImported = fault.New(fault.Invalid, "requests and schedules can't be imported; only a restore to an empty server gets them")

// Size implements journal.Change.
func (r RequestRow) Size() int { return len(r.Contents) }

func (r RequestRow) row() (Kind, any) { return Requests, &r }

func (r RequestRow) name() string {
	q := &r.Request
	return fmt.Sprintf("%d by %s in %s (%s)", q.ID, q.Author, q.Namespace, q.Status)
}

func (r RequestRow) check(*importRun) error           { return review.CheckAdopted(&r.Request) }
func (RequestRow) existing(*importRun) journal.Change { return nil }
func (RequestRow) adopt(*importRun) error             { return errNotImported }

// addRequests passes requests to add, with their contents. During an outage, the database may not supply these.
func (s *Service) addRequests(ctx context.Context, requests []RequestRow, isStale bool, add func(journal.Change)) error {
	slices.SortFunc(requests, func(a, b RequestRow) int { return cmp.Compare(a.Request.ID, b.Request.ID) })
	var failed error
	for _, row := range requests {
		if failed == nil { // each further attempt could wait for a timeout
			var q *review.Request
			if q, row.Contents, failed = s.cfg.Requests.WithContents(ctx, &row.Request); q.Status.IsClosed() {
				continue
			}
			row.Request = *q
		}
		if failed != nil && !isStale {
			return failed
		}
		add(row)
	}
	return nil
}

// Revisions returns the revision that a configuration, or its canary `gray`, has after a restore, given its revision in the
// backup. It returns any other revision unchanged, because the history keeps its numbers.
type Revisions func(k config.Key, gray string, archived uint64) uint64

// Renumberer replaces the revisions in the items of a request, and returns its contents with theirs replaced.
type Renumberer func(r *review.Request, contents []byte, now Revisions) ([]byte, error)

// takesRequests reports whether the server gets the backup's requests. They rest on its accounts, and only a server
// that has no past can't have published or withdrawn them since.
func (r *restore) takesRequests() bool {
	return r.report.Namespace == "" && r.accountsByFact == AccountsOntoEmpty
}

// eachRow calls do for the backup's rows except for the history, unless it has no requests. Configurations come before requests.
func (r *restore) eachRow(do func(journal.Change) error) error {
	if !r.upload.unpacked.hasRequests {
		return nil
	}
	return r.upload.unpacked.rest.each(func(_, _ int, c journal.Change) error { return do(c) })
}

// planRequests completes r.requests.
func (r *restore) planRequests() error {
	return r.eachRow(func(c journal.Change) error {
		row, ok := c.(RequestRow)
		if !ok {
			return nil
		}
		s := newStep(RequestRow{Request: row.Request})
		if !r.covers(s) {
			return nil
		}
		s.State, s.Reason = r.stateOfArchivedRequest(row)
		if s.changes() {
			r.report.kind(Requests).count(s.State)
		}
		r.requests = append(r.requests, s)
		return nil
	})
}

func (r *restore) stateOfArchivedRequest(row RequestRow) (state, reason string) {
	q := &row.Request
	own := r.cfg.Requests.Find(q)
	switch {
	case own != nil && (own.Status.IsClosed() || !r.takesRequests()):
		return StateSame, ""
	case !r.takesRequests():
		return StateSkipped, "only an empty server gets the requests of a backup; open it again if it is still needed"
	case len(row.Contents) == 0:
		return StateSkipped, "its contents couldn't be read for the backup; open it again if it is still needed"
	case !r.cfg.Requests.CanAdopt():
		return StateRefused, "restoring a request needs this version of Nacre on all nodes"
	}
	if err := r.checkRequest(row); err != nil {
		return StateRefused, reasonOf(err)
	}
	if q.Status == review.Scheduled && q.PublishMs <= r.cfg.Clock.Now().UnixMilli() {
		reason = "its time has passed, so it waits until a user publishes it or schedules it again"
	}
	if own != nil {
		return StateReplaced, reason
	}
	return StateNew, reason
}

func (r *restore) checkRequest(row RequestRow) error {
	if err := review.CheckAdopted(&row.Request); err != nil {
		return err
	}
	_, err := r.renumber(&row.Request, row.Contents, func(_ config.Key, _ string, archived uint64) uint64 { return archived })
	return err
}

// stateOfOwnRequest returns what a restore does with an open request of the server.
func (r *restore) stateOfOwnRequest(q review.Request) (state, reason string) {
	i := slices.IndexFunc(r.requests, func(s *step) bool {
		archived := s.row.(RequestRow).Request
		return q.IsSame(&archived)
	})
	switch {
	case i >= 0 && r.takesRequests():
		return StateSame, ""
	case i < 0 && q.CreatedMs > r.report.MadeMs:
		return StateWithdrawn, ""
	case r.takesRequests():
		return StateWithdrawn, "it is from an earlier restore, and this backup doesn't have it"
	}
	return StateKept, "it is older than the backup, and the server keeps its own requests"
}

// file identifies a configuration, or one of its canaries.
type file struct {
	key  config.Key
	gray string
}

// writeRequests stores the requests that the plan takes. It runs after the comparison with the backup, because a schedule may
// publish at any time, and needs the restored configurations, accounts and policies for that.
func (r *restore) writeRequests() error {
	if !slices.ContainsFunc(r.requests, (*step).changes) {
		return nil
	}
	last := uint64(0)
	for _, s := range r.requests {
		last = max(last, s.row.(RequestRow).Request.ID)
	}
	if err := r.start(); err != nil {
		return err
	}
	if err := r.cfg.Requests.Reserve(r.ctx, last); err != nil { // a request that needs a new number must not take that of a later one
		return err
	}
	renumbered, next := make(map[file][2]uint64), 0
	now := func(k config.Key, gray string, archived uint64) uint64 {
		if pair := renumbered[file{k, gray}]; pair[0] == archived {
			return pair[1]
		}
		return archived
	}
	return r.eachRow(func(c journal.Change) error {
		switch c := c.(type) {
		case config.EntryChange:
			if e, ok := r.existing(newStep(c)).(config.EntryChange); ok && e.After.MD5 == c.After.MD5 {
				renumbered[file{c.After.Key, ""}] = [2]uint64{c.After.Revision, e.After.Revision}
			}
		case config.GrayChange:
			if g, ok := r.existing(newStep(c)).(config.GrayChange); ok && g.After.MD5 == c.After.MD5 {
				renumbered[file{c.After.Key, c.After.Name}] = [2]uint64{c.After.Revision, g.After.Revision}
			}
		case RequestRow:
			if next++; r.requests[next-1].changes() {
				return r.writeRequest(c, now)
			}
		}
		return nil
	})
}

func (r *restore) writeRequest(row RequestRow, now Revisions) error {
	digest, q := DigestOf(row, Seconds), row.Request
	contents, err := r.renumber(&q, row.Contents, now)
	if err != nil {
		return err
	}
	for _, as := range []*review.Authority{q.AuthorAs, q.ReviewerAs, q.SchedulerAs} {
		r.moveAuthority(as)
	}
	if err := r.cfg.Requests.Adopt(r.ctx, review.Actor{User: r.by.User, IP: r.by.IP}, q, contents); err != nil {
		return err
	}
	k := r.report.kind(Requests)
	if k.Archive = k.Archive.plus(digest); r.cfg.Requests.Find(&q) != nil {
		k.Server = k.Server.plus(digest)
	}
	return nil
}

// moveAuthority gives an authority to the restored account of its user, whose time of creation may differ on this server. That
// of a user who was deleted before the backup stays invalid, also if another user has the name.
func (r *restore) moveAuthority(as *review.Authority) {
	if as == nil {
		return
	}
	createdMs, isArchived := r.upload.unpacked.userCreatedMs[as.User]
	if u := r.cfg.Users.User(as.User); u != nil && isArchived && createdMs == as.CreatedMs {
		as.CreatedMs = u.CreatedMs
	} else {
		as.CreatedMs = -1
	}
}
