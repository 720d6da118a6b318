package timeline

import (
	"context"
	"math"
	"slices"

	"github.com/nacre-server/nacre/server/base/resource"
)

// sameFailureMs is how far apart the times may be at which two nodes last saw a third one.
const sameFailureMs = 5000

// DownEvent returns the event for the failure of a node that is down.
func (n Node) DownEvent() Event {
	return Event{Kind: NodeDown, AtMs: n.DownMs, Key: resource.ServiceKey{Name: n.Name}}
}

// AddNodeDown stores that a node went down, unless another node has. Any node may call it. It fails like Record.
func (s *Service) AddNodeDown(ctx context.Context, n Node) error {
	head, e := s.Head(), n.DownEvent()
	pages := slices.DeleteFunc(s.Pages(e.AtMs-sameFailureMs-MinuteMs, math.MaxInt64), func(p *Page) bool { return !p.MayHave(n.Name) })
	minutes, err := s.Minutes(ctx, pages, false)
	if err != nil {
		return err
	}
	isSame := func(x Event) bool { return x.Kind == e.Kind && x.Key == e.Key && x.AtMs >= e.AtMs-sameFailureMs }
	if slices.ContainsFunc(minutes, func(m *Minute) bool { return slices.ContainsFunc(m.Events, isSame) }) {
		return nil
	}
	return s.changeMinute(ctx, head, e.AtMs, func(m *Minute) { m.Add([]Event{e}) })
}
