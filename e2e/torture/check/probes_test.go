package check

import (
	"testing"

	"github.com/nacre-server/nacre/e2e/torture/history"
)

// lockedTable returns a history in which all writes of node 1 fail from 10 s to 60 s, which it reports from 20 s on.
func lockedTable() *history.History {
	h := &history.History{
		Run:    history.Run{Nodes: 3},
		Faults: []*history.Fault{{Name: "db-lock", Begin: 10 * second, End: 62 * second, Unwritable: true}},
	}
	for i := range int64(90) {
		o := write(history.Add, 1, i*second, "v", 0)
		o.Node = 1
		if i >= 10 && i < 60 {
			o.Outcome = history.Refused
		}
		p := &history.Probe{Call: i * second, Return: i*second + 1, Ready: []int{1, 2, 3}, Readable: []int{1, 2, 3}}
		if i >= 20 && i < 60 {
			p.Ready = nil
		}
		h.Ops, h.Probes = append(h.Ops, o), append(h.Probes, p)
	}
	return h
}

func TestProbesAreChecked(t *testing.T) {
	ready := func(h *history.History, from, to int) {
		for _, p := range h.Probes[from:to] {
			p.Ready = []int{1}
		}
	}
	readable := func(h *history.History, from, to int, nodes ...int) {
		for _, p := range h.Probes[from:to] {
			p.Readable = nodes
		}
	}
	for name, c := range map[string]struct {
		change            func(*history.History)
		unreadable, green bool
	}{
		"truthful":                {change: func(*history.History) {}},
		"one node serves reads":   {change: func(h *history.History) { readable(h, 20, 60, 2) }},
		"none serves for a while": {change: func(h *history.History) { readable(h, 20, 23) }, unreadable: true},
		"none serves once":        {change: func(h *history.History) { readable(h, 20, 21) }},
		"all were killed": {change: func(h *history.History) {
			readable(h, 20, 30)
			h.Faults[0].AllDown = true
		}},
		"reported after 25 s": {change: func(h *history.History) { ready(h, 20, 35) }},
		"never reported":      {change: func(h *history.History) { ready(h, 20, 60) }, green: true},
		"reported only once":  {change: func(h *history.History) { ready(h, 21, 60) }, green: true},
		"some writes succeed": {change: func(h *history.History) {
			ready(h, 20, 60)
			h.Ops[35].Outcome = history.OK
		}},
	} {
		h := lockedTable()
		c.change(h)
		b := newBook(h, limits())
		unreadable, green := noReadableNode(b), greenWithoutWrites(b)
		if (len(unreadable) > 0) != c.unreadable || (len(green) > 0) != c.green {
			t.Errorf("%s: unreadable %q, green %q", name, unreadable, green)
		}
	}
}
