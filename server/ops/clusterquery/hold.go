package clusterquery

import (
	"context"
	"strings"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/naming"
)

// holdQuestions are the requests about instances that are held after a mass failure; see naming.Hold.
type holdQuestions struct {
	silence Question[empty, naming.Silence]
	state   Question[empty, naming.HoldState]
	end     Question[empty, naming.HoldState]
}

func newHoldQuestions(r *naming.Registry) holdQuestions {
	return holdQuestions{
		Question[empty, naming.Silence]{"hold/silence", func(context.Context, empty) (naming.Silence, error) { return r.Hold.Silence(), nil }},
		Question[empty, naming.HoldState]{"hold/state", func(context.Context, empty) (naming.HoldState, error) { return r.Hold.State(), nil }},
		Question[empty, naming.HoldState]{"hold/end", func(context.Context, empty) (naming.HoldState, error) { return r.Hold.End(), nil }},
	}
}

// OtherSilences returns the silent clients of each other node that responds.
func (n *Nodes) OtherSilences(ctx context.Context) (list []naming.Silence) {
	othersOnly := Question[empty, naming.Silence]{n.hold.silence.Method, func(context.Context, empty) (naming.Silence, error) { return naming.Silence{}, nil }}
	for _, a := range Ask(ctx, &n.Fanout, &othersOnly, empty{}) {
		if a.Err == nil && !a.Local {
			list = append(list, a.Value)
		}
	}
	return list
}

// Hold returns the instances that all nodes hold, and the nodes that did not respond.
func (n *Nodes) Hold(ctx context.Context) (all naming.HoldState, missing []MissingNode) {
	answers := Ask(ctx, &n.Fanout, &n.hold.state, empty{})
	for _, a := range answers {
		all = all.Merge(a.Value)
	}
	return all, absent(answers)
}

// EndHold ends the hold on all nodes, and returns the number of instances that expire. It returns an Unavailable
// fault if a node does not respond. The hold has then ended on all others.
func (n *Nodes) EndHold(ctx context.Context) (expired int, err error) {
	var all naming.HoldState
	var missing []string
	for _, a := range AskWithin(ctx, &n.Fanout, &n.hold.end, empty{}, responseTimeout) {
		if all = all.Merge(a.Value); a.Err != nil {
			missing = append(missing, a.Name)
		}
	}
	if len(missing) > 0 {
		err = fault.New(fault.Unavailable, "the hold may continue on %s, which did not respond; it has ended on all other nodes", strings.Join(missing, ", "))
	}
	return all.Instances, err
}
