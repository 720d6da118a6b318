package rpc

import (
	"context"
	"strconv"
	"sync"
	"time"

	"github.com/nacre-server/nacre/server/base/fastjson"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/fuzzy"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/edge/rpc/payload"
	"github.com/nacre-server/nacre/server/ops"
)

// Error codes of rejected fuzzy watches.
const (
	codeTooManyPatterns = 50310
	codeTooManyMatches  = 50311
)

const (
	// maxPatterns is the maximum number of patterns of one kind per client, as in Nacos.
	maxPatterns = 20
	// Notifications that a client doesn't acknowledge are retried.
	fuzzyTimeout  = 3 * time.Second  // deadline for a client to acknowledge a notification
	fuzzyRetry    = time.Second      // initial retry delay, doubled after each failure
	fuzzyRetryMax = 30 * time.Second // maximum retry delay
)

// Watch types of fuzzy watch requests.
const (
	watchStart  = "WATCH"
	watchCancel = "CANCEL_WATCH"
)

// fuzzyHandler contains the parts of fuzzy watch handling that differ between configurations and services.
type fuzzyHandler[K fuzzy.Name] struct {
	request string // type of the handled requests
	kind    auth.Kind
	watched reply // the success response to a request
	// strict reports whether unknown watch types are rejected. Nacos rejects them for services only.
	strict     bool
	patternsOf func(*Conn) *patterns[K]
	watch      func(by ops.Caller, p fuzzy.Pattern, known []K, initial bool, notify func()) (fuzzy.Watch[K], bool, error)
	parse      func(text string) (K, bool)
	encode     func(id uint64, pattern string, m fuzzy.Message[K]) []byte
}

// registerFuzzy adds the handlers of fuzzy watches, which SDKs of version 3 use.
func registerFuzzy(s *Server) {
	s.configFuzzy, s.serviceFuzzy = newConfigFuzzyHandler(s), newServiceFuzzyHandler(s)
	s.handlers[s.configFuzzy.request] = fuzzyWatch(s, s.configFuzzy)
	s.handlers[s.serviceFuzzy.request] = fuzzyWatch(s, s.serviceFuzzy)
}

// patterns holds a connection's fuzzy watches of one kind.
type patterns[K fuzzy.Name] struct {
	mu      sync.Mutex
	watches map[string]*patternWatch[K]
	ended   bool
}

// patternWatch is one fuzzy watch of a connection.
type patternWatch[K fuzzy.Name] struct {
	fuzzy.Watch[K]
	unacknowledged int  // consecutive notifications that were not acknowledged; guarded by patterns.mu
	retryPending   bool // waiting for the retry delay; guarded by patterns.mu
}

// watchRequest is a decoded fuzzy watch request.
type watchRequest[K fuzzy.Name] struct {
	pattern, kind string
	initial       bool
	known         []K
}

func (k *fuzzyHandler[K]) readRequest(body []byte) (r watchRequest[K], err error) {
	err = fastjson.Fields(body, func(field string, v fastjson.Value) error {
		switch field {
		case "groupKeyPattern":
			return v.Text(&r.pattern, nil)
		case "watchType":
			return v.Text(&r.kind, nil)
		case "initializing":
			return v.Bool(&r.initial)
		case "receivedGroupKeys":
			return v.Items(func(v fastjson.Value) error {
				var one string
				if err := v.Text(&one, nil); err != nil || len(r.known) == 2*fuzzy.MaxMatches {
					return err
				}
				if key, ok := k.parse(one); ok {
					r.known = append(r.known, key)
				}
				return nil
			})
		}
		return nil
	})
	return r, err
}

// fuzzyWatch returns the handler of fuzzy watch requests of one kind.
func fuzzyWatch[K fuzzy.Name](s *Server, k *fuzzyHandler[K]) handler {
	return func(ctx context.Context, c *Conn, m *payload.Message) reply {
		r, err := k.readRequest(m.Body)
		if err != nil {
			return s.fail(unparsable(err))
		}
		switch {
		case r.kind == watchStart:
			p, err := fuzzy.Parse(r.pattern)
			if err != nil {
				return s.fault(k.request, err)
			}
			return k.startWatch(s, c, c.sender(ctx, m, k.request), p, &r)
		case r.kind == watchCancel:
			k.patternsOf(c).cancel(r.pattern)
		case k.strict:
			return s.fail(handlerFailure(codeInvalid, "Unsupported watch type "+r.kind))
		}
		return k.watched
	}
}

func (k *fuzzyHandler[K]) startWatch(s *Server, c *Conn, by ops.Caller, p fuzzy.Pattern, r *watchRequest[K]) reply {
	watches := k.patternsOf(c)
	watches.cancel(p.String()) // a repeated watch request replaces the existing watch
	if !watches.hasRoom() {
		return s.fail(typedFailure(k.request, codeTooManyPatterns, "fuzzy watch pattern over limit: a client may watch "+strconv.Itoa(maxPatterns)))
	}
	w, over, err := k.watch(by, p, r.known, r.initial, func() { s.pushes.add(c) })
	if kind := fault.KindOf(err); kind == fault.Denied || kind == fault.Unavailable {
		return s.fault(k.request, err)
	}
	if err != nil {
		return s.fail(typedFailure(k.request, codeTooManyPatterns, err.Error()))
	}
	if !watches.add(w) {
		w.Cancel()
		return s.refuse(codeUnknown, "Connection is unregistered.")
	}
	s.pushes.add(c)
	if over {
		return s.fail(typedFailure(k.request, codeTooManyMatches, "fuzzy watch pattern matched count over limit: of more than "+strconv.Itoa(fuzzy.MaxMatches)+
			" the others are not told, nor removals"))
	}
	return k.watched
}

func (p *patterns[K]) hasRoom() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return len(p.watches) < maxPatterns
}

func (p *patterns[K]) add(w fuzzy.Watch[K]) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.ended {
		return false
	}
	if p.watches == nil {
		p.watches = make(map[string]*patternWatch[K])
	}
	// A concurrent request has started a watch for the same pattern.
	if before := p.watches[w.Pattern().String()]; before != nil {
		before.Cancel()
	}
	p.watches[w.Pattern().String()] = &patternWatch[K]{Watch: w}
	return true
}

func (p *patterns[K]) cancel(text string) {
	p.mu.Lock()
	w := p.watches[text]
	delete(p.watches, text)
	p.mu.Unlock()
	if w != nil {
		w.Cancel()
	}
}

// end cancels all watches and rejects new ones.
func (p *patterns[K]) end() {
	p.mu.Lock()
	all := p.watches
	p.watches, p.ended = nil, true
	p.mu.Unlock()
	for _, w := range all {
		w.Cancel()
	}
}

// due returns the watches that can send a notification now. Watches waiting for a retry are excluded.
func (p *patterns[K]) due() []*patternWatch[K] {
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(p.watches) == 0 {
		return nil
	}
	out := make([]*patternWatch[K], 0, len(p.watches))
	for _, w := range p.watches {
		if !w.retryPending {
			out = append(out, w)
		}
	}
	return out
}

// recordAnswer records whether the client acknowledged a notification of w. If it didn't, recordAnswer
// returns the delay before the retry, otherwise 0.
func (p *patterns[K]) recordAnswer(w *patternWatch[K], ok bool) time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	if ok {
		w.unacknowledged = 0
		return 0
	}
	w.unacknowledged++
	w.retryPending = true
	return min(fuzzyRetry<<min(w.unacknowledged-1, 10), fuzzyRetryMax)
}

func (p *patterns[K]) endRetryDelay(w *patternWatch[K]) {
	p.mu.Lock()
	defer p.mu.Unlock()
	w.retryPending = false
}

// push sends the pending notifications of c's fuzzy watches, one message per watch at a time.
func (k *fuzzyHandler[K]) push(s *Server, c *Conn) {
	watches := k.patternsOf(c)
	for _, w := range watches.due() {
		m, ok := w.Next()
		if !ok {
			continue
		}
		id := s.nextID()
		complete := func(ok bool) {
			wait := watches.recordAnswer(w, ok)
			w.Done(ok)
			if wait == 0 {
				s.pushes.add(c)
				return
			}
			time.AfterFunc(wait, func() { // does nothing if the watch was cancelled
				watches.endRetryDelay(w)
				s.pushes.add(c)
			})
		}
		if s.cfg.Ops.CheckPush(c.latestCaller(), k.kind, *w.Pattern()) != nil {
			complete(false) // not permitted now; retried in case the permission is granted again
			continue
		}
		if !c.ask(id, k.encode(id, w.Pattern().String(), m), fuzzyTimeout, complete) {
			complete(false)
		}
	}
}

// changeFields are the JSON field names and values that report added and removed names. They differ between
// configurations and services.
type changeFields[K fuzzy.Name] struct {
	keyField, added, removed string
	appendKey                func(b []byte, k K) []byte
}

// contexts appends the JSON array of the names in one message of the initial sync.
func (w *changeFields[K]) contexts(b []byte, changes []fuzzy.Change[K]) []byte {
	b = append(b, `,"contexts":[`...)
	for i, c := range changes {
		if i > 0 {
			b = append(b, ',')
		}
		b = append(w.change(append(b, '{'), c, "changedType"), '}')
	}
	return append(b, ']')
}

// change appends the fields that describe the change of one name.
func (w *changeFields[K]) change(b []byte, c fuzzy.Change[K], field string) []byte {
	word := w.removed
	if c.Exists {
		word = w.added
	}
	b = append(append(append(b, '"'), w.keyField...), `":`...)
	b = append(append(w.appendKey(b, c.Key), `,"`...), field...)
	return append(append(append(b, `":"`...), word...), '"')
}

// appendBatch appends the fields that all messages of the initial sync have.
func appendBatch(b []byte, kind fuzzy.Sync, pattern string, batch, batches int) []byte {
	b = fastjson.AppendString(append(b, `,"groupKeyPattern":`...), pattern)
	b = append(append(append(b, `,"syncType":"`...), kind...), `","totalBatch":`...)
	b = appendNumber(b, int64(batches))
	return appendNumber(append(b, `,"currentBatch":`...), int64(batch))
}
