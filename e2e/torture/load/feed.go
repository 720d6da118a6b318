package load

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"time"

	"github.com/nacre-server/nacre/e2e/torture/history"
)

// readerRole describes how a reader follows the feed.
type readerRole struct {
	// stay is the average number of changes after which the reader moves to a random node. With 0, it stays until its
	// stream ends.
	stay    int
	mirrors bool
	// joins makes the reader start with after=now under load. The others start before the first change.
	joins bool
	// late makes the reader connect only after the last fault, so that it needs the whole history.
	late bool
}

var readerRoles = [...]readerRole{
	{},
	{stay: 20, mirrors: true},
	{mirrors: true, joins: true},
	{stay: 200, late: true},
}

// Readers is the number of readers of the feed.
const Readers = len(readerRoles)

// joinDelay is how long the load runs before a reader joins.
const joinDelay = 2 * time.Second

// reader is a client that follows the feed, and records what it receives.
type reader struct {
	*client
	readerRole
	number   int
	position string
	mirror   *mirror // nil unless it mirrors

	reached atomic.Uint64 // the highest revision that it has received
	ended   atomic.Bool
}

// StartReaders starts the readers of the feed. `first` is the position of the cluster before any change.
func (w *World) StartReaders(first string) {
	for i, role := range readerRoles {
		r := &reader{client: w.client(), readerRole: role, number: i + 1, position: first}
		if role.joins {
			r.position = now
		}
		if role.mirrors {
			r.mirror = newMirror(r.client)
		}
		w.readers = append(w.readers, r)
		if !role.late {
			w.watching.Go(func() { r.run(w.life) })
		}
	}
}

func (r *reader) run(ctx context.Context) {
	defer r.ended.Store(true)
	if r.joins {
		pause(ctx, joinDelay)
	}
	for ctx.Err() == nil {
		node := r.randomNode()
		end, err := r.follow(ctx, node)
		switch {
		case end > 0:
			r.finish(ctx, end)
			return
		case errors.Is(err, errProtocol):
			what := fmt.Sprintf("reader %d on node %d: %v", r.number, node, err)
			r.w.rec.Record(history.Entry{Broken: &history.Broken{What: what, At: r.w.rec.Now()}})
			return
		case err != nil:
			pause(ctx, retryPause)
		}
	}
}

// follow handles the messages of one stream. It returns the revision of the end marker if it has reached one.
func (r *reader) follow(ctx context.Context, node int) (end uint64, _ error) {
	opened := r.w.rec.Now()
	visit, cancel := r.visit(ctx)
	defer cancel()
	s, err := openStream(visit, r.w.lab.URL(node), r.position, r.rnd.IntN(2) == 0)
	if err != nil {
		return 0, err
	}
	defer s.Close()
	for {
		m, err := s.next()
		if err != nil {
			return 0, err
		}
		if r.position == now {
			m.Kind = history.Joined
		}
		r.position = m.position
		if m.Kind == "" {
			continue
		}
		r.handle(ctx, &history.Received{Change: m.Change, Reader: r.number, Node: node, Opened: opened, At: r.w.rec.Now(), Position: m.position})
		if strings.HasPrefix(m.File, fileName(Group, history.EndPrefix)) {
			return m.Revision, nil
		}
		if r.leavesAfter(m) {
			return 0, nil
		}
	}
}

// visit returns the context of one stream. A reader that moves also leaves a node that sends too little.
func (r *reader) visit(ctx context.Context) (context.Context, context.CancelFunc) {
	if r.stay == 0 {
		return context.WithCancel(ctx)
	}
	return context.WithTimeout(ctx, patience)
}

// leavesAfter decides whether the reader moves to another node. It prefers the files whose changes share revisions, so
// that it also resumes within a revision.
func (r *reader) leavesAfter(m message) bool {
	switch {
	case r.stay == 0:
		return false
	case strings.HasPrefix(m.File, otherGroup+"/"):
		return r.rnd.IntN(3) == 0
	}
	return r.rnd.IntN(r.stay) == 0
}

func (r *reader) handle(ctx context.Context, got *history.Received) {
	if got.Kind == history.Joined || got.Kind == history.Gap {
		got.Listed = r.listAgain(ctx)
	} else {
		r.reached.Store(max(r.reached.Load(), got.Revision))
		if r.mirrors {
			r.mirror.update(ctx, got.Change)
		}
	}
	r.w.rec.Record(history.Entry{Received: got})
}

// listAgain lists the files until that succeeds, and returns the revision of the list.
func (r *reader) listAgain(ctx context.Context) uint64 {
	for ; ctx.Err() == nil; pause(ctx, retryPause) {
		list, err := r.api(r.randomNode()).listFiles(ctx)
		if err != nil {
			continue
		}
		if r.mirrors {
			r.mirror.files = r.w.mirrored(list)
		}
		return list.revision
	}
	return 0
}

func (r *reader) finish(ctx context.Context, revision uint64) {
	end := &history.ReaderEnd{Reader: r.number, Revision: revision}
	if r.mirrors {
		for !r.mirror.readPending(ctx) && ctx.Err() == nil {
			pause(ctx, retryPause)
		}
		end.Mirror = r.mirror.files
	}
	if ctx.Err() == nil {
		r.w.rec.Record(history.Entry{ReaderEnd: end})
	}
}

// ReaderHas reports whether some reader of the feed has received the change that a node serves for a key.
func (w *World) ReaderHas(ctx context.Context, node int, key string) bool {
	revision := w.servedRevision(ctx, node, key)
	for _, r := range w.readers {
		if revision > 0 && r.reached.Load() >= revision {
			return true
		}
	}
	return false
}

// EndReaders lets the readers and the webhook reach the end of the feed, and records what the server has. All writers must have stopped.
// It gives up on the readers if none of them gets further within `limit`.
func (w *World) EndReaders(ctx context.Context, limit time.Duration) error {
	scanned := w.awaitScans(ctx, limit)
	for _, r := range w.readers {
		if r.late {
			w.watching.Go(func() { r.run(w.life) })
		}
	}
	progress, deadline := uint64(0), time.Now().Add(limit)
	for time.Now().Before(deadline) {
		sum, ended := w.readerProgress()
		if ended {
			break
		}
		if sum > progress {
			progress, deadline = sum, time.Now().Add(limit)
		}
		// A reader that joins or gets a gap only now needs a later marker, which also repeats a failed one.
		_ = w.addKey(ctx, w.client().randomNode(), history.EndPrefix)
		pause(ctx, pace)
	}
	return errors.Join(scanned, w.Insist(func() error { return w.recordStored(ctx) }))
}

// readerProgress returns a number that grows while the readers or the webhook get further, and whether all have ended.
func (w *World) readerProgress() (sum uint64, ended bool) {
	sum, ended = w.receiver.items.Load(), w.receiver.ended.Load()
	for _, r := range w.readers {
		sum += r.reached.Load()
		ended = ended && r.ended.Load()
	}
	return sum, ended
}
