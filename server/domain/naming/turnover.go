package naming

import "github.com/nacre-server/nacre/server/base/health"

// TurnoverTracker finds the instances that have started or stopped serving between two calls of Changes. An instance
// serves if it is healthy and neither offline nor draining. The zero value is ready to use, and at first reports all
// serving instances as new. It is not safe for concurrent use.
type TurnoverTracker struct {
	seen  map[Key]*counted
	round uint64
}

type counted struct {
	service         *service
	revision, round uint64
	serving         []*Instance // sorted
}

// Turnover is the change of the serving instances of a service. Withdrawn has those that left in order,
// and Lost all others that stopped serving.
type Turnover struct {
	Key                     Key
	Before, After           int
	Gained, Lost, Withdrawn []*Instance
}

func (t *Turnover) stopped(i *Instance, r health.Registration) {
	if health.Judge(health.Signals{Registration: r}) == health.Left {
		t.Withdrawn = append(t.Withdrawn, i)
	} else {
		t.Lost = append(t.Lost, i)
	}
}

// Changes returns how the serving instances of each service have changed since the last call, and omits unchanged
// services. It locks every service once, but reads the instances only of services that were modified.
func (c *TurnoverTracker) Changes(q *Queries) (changes []Turnover) {
	if c.round++; c.seen == nil {
		c.seen = make(map[Key]*counted)
	}
	for _, k := range q.keys() {
		s := q.r.lock(&k)
		if s == nil {
			continue
		}
		x := c.seen[k]
		if x == nil {
			x = &counted{}
			c.seen[k] = x
		}
		if x.round = c.round; x.service != s || x.revision != s.revision {
			if t := x.recount(s); len(t.Gained)+len(t.Lost)+len(t.Withdrawn) > 0 {
				changes = append(changes, t)
			}
		}
		s.mu.Unlock()
	}
	for k, x := range c.seen {
		if x.round == c.round {
			continue
		}
		if delete(c.seen, k); len(x.serving) > 0 {
			t := Turnover{Key: k, Before: len(x.serving)}
			for _, i := range x.serving {
				t.stopped(i, q.r.removal(k, i))
			}
			changes = append(changes, t)
		}
	}
	return changes
}

// recount compares the instances of s with those seen last. The caller holds s.mu.
func (x *counted) recount(s *service) Turnover {
	t, rest := Turnover{Key: s.key, Before: len(x.serving)}, x.serving
	serving := make([]*Instance, 0, len(s.sorted))
	for n, e := range s.sorted {
		i := e.shown
		if n > 0 && compareIDs(s.sorted[n-1].shown, i) == 0 {
			continue // another registration of the same instance, which is not shown
		}
		for ; len(rest) > 0 && rest[0] != i && compareIDs(rest[0], i) < 0; rest = rest[1:] {
			t.stopped(rest[0], s.registry.removal(s.key, rest[0]))
		}
		served, serves := len(rest) > 0 && compareIDs(rest[0], i) == 0, s.registration(i) == health.Serving
		if served {
			rest = rest[1:]
		}
		if serves {
			serving = append(serving, i)
		}
		if serves && !served {
			t.Gained = append(t.Gained, i)
		} else if served && !serves {
			t.stopped(i, s.registration(i))
		}
	}
	for _, i := range rest {
		t.stopped(i, s.registry.removal(s.key, i))
	}
	x.service, x.revision, x.serving, t.After = s, s.revision, serving, len(serving)
	return t
}

// Serving returns the number of the serving instances of a service; see TurnoverTracker.
func (q *Queries) Serving(k Key) int {
	s := q.r.lock(&k)
	if s == nil {
		return 0
	}
	defer s.mu.Unlock()
	return new(counted).recount(s).After
}

// EachPublisher calls f for each client of any node that has registered instances. f must not keep the list.
func (q *Queries) EachPublisher(f func(c *Client, services []Key)) {
	var services []Key
	for _, c := range q.selected(ClientFilter{}) {
		c.mu.Lock()
		services = services[:0]
		for _, p := range c.pubs.Items() {
			services = append(services, p.service.key)
		}
		c.mu.Unlock()
		if len(services) > 0 {
			f(c.Client(), services)
		}
	}
}
