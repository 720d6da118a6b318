package watch

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/nacre-server/nacre/cli/internal/client"
	"github.com/nacre-server/nacre/server/base/apitypes"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/telemetry/feed"
)

const (
	// kindOutcome is the kind of the lines that --outcomes adds. They are no events, and have no number.
	kindOutcome feed.Kind = "change.outcome"
	// maxFollowed is the number of changes that one request can ask for.
	maxFollowed = 100
	// outcomePause is the time between two requests.
	outcomePause = 2 * time.Second
	// followTime is how long a change is followed after its outcome last changed, unless its failure lasts.
	followTime = 10 * time.Minute
)

// followed has the latest changes, whose outcomes are printed whenever they differ.
type followed struct {
	mu      sync.Mutex
	changes []*followedChange
}

// followedChange belongs to the goroutine that asks for outcomes, once it is listed.
type followedChange struct {
	key      resource.ConfigKey
	gray     string
	revision uint64
	// nid is its history row, 0 until that is looked up.
	nid int64
	// name is the configuration and revision, and text the outcome, as last printed.
	name, text string
	changed    time.Time
	ended      bool
}

func (f *followed) add(e *feed.Event) {
	k := resource.ConfigKey{Namespace: e.Namespace, Group: e.Group, DataID: e.DataID}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.changes = append(f.changes, &followedChange{key: k, gray: e.Gray, revision: e.Revision, changed: clock.Mono()})
	f.changes = f.changes[max(len(f.changes)-maxFollowed, 0):]
}

func (f *followed) list() []*followedChange {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.changes = slices.DeleteFunc(f.changes, func(c *followedChange) bool { return c.ended })
	return slices.Clone(f.changes)
}

// followOutcomes prints outcomes until ctx ends, or until asking again can't help.
func (w *watcher) followOutcomes(ctx context.Context) error {
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(outcomePause):
		}
		err := w.printOutcomes(ctx)
		if err != nil && ctx.Err() == nil && isPermanent(err) {
			return err
		}
	}
}

// findRows looks up the history rows of new changes, with one request per configuration. It ends those that have none.
func (w *watcher) findRows(ctx context.Context, changes []*followedChange) error {
	versions := make(map[resource.ConfigKey][]client.VersionRow)
	for _, c := range changes {
		if c.nid != 0 {
			continue
		}
		rows, known := versions[c.key]
		if !known {
			var err error
			rows, err = w.server.Load().Versions(ctx, c.key, 0, maxFollowed)
			if err != nil {
				return err
			}
			versions[c.key] = rows
		}
		for _, v := range rows {
			if v.Revision == c.revision && v.GrayName == c.gray {
				c.nid = v.Change
			}
		}
		c.ended = c.nid == 0
	}
	return nil
}

func (w *watcher) printOutcomes(ctx context.Context) error {
	changes := w.followed.list()
	if err := w.findRows(ctx, changes); err != nil {
		return err
	}
	changes = slices.DeleteFunc(changes, func(c *followedChange) bool { return c.ended })
	if len(changes) == 0 {
		return nil
	}
	query := url.Values{}
	for _, c := range changes {
		query.Add("change", strconv.FormatInt(c.nid, 10))
	}
	var answer apitypes.Outcomes
	if err := w.server.Load().Get(ctx, "/outcomes", query, &answer); err != nil {
		return err
	}
	seen := make(map[string]bool)
	for i, x := range answer.Outcomes[:min(len(answer.Outcomes), len(changes))] {
		c := changes[i]
		name, text := fmt.Sprint(x.Namespace, "/", x.Group, "/", x.DataID, " ", x.Revision), describeOutcome(&x)
		isFailing := x.Failure != nil && x.Failure.EndMs == 0
		isStep := seen[name] // a rollout is followed by its first row
		seen[name] = true
		c.ended = isStep || x.Stage == "unknown" || !isFailing && clock.Mono().Sub(c.changed) > followTime
		if c.ended || name == c.name && text == c.text {
			continue
		}
		c.name, c.text, c.changed = name, text, clock.Mono()
		if err := w.line(w.outcomeLine(&x, text)); err != nil {
			return err
		}
	}
	return nil
}

func (w *watcher) outcomeLine(x *apitypes.Outcome, text string) string {
	if w.JSON {
		line, _ := json.Marshal(struct { // has only numbers and texts
			Kind feed.Kind `json:"kind"`
			*apitypes.Outcome
		}{kindOutcome, x})
		return string(line)
	}
	return describeEvent(&feed.Event{
		AtMs: clock.Millis(clock.System{}), Kind: kindOutcome, Namespace: x.Namespace, Group: x.Group, DataID: x.DataID, Revision: x.Revision, Text: text,
	})
}

// describeOutcome formats an outcome as the console does.
func describeOutcome(x *apitypes.Outcome) string {
	var parts []string
	add := func(show bool, format string, args ...any) {
		if show {
			parts = append(parts, fmt.Sprintf(format, args...))
		}
	}
	words := map[string]string{
		"rollingOut": "rolling out", "rolledBack": "rolled back", "notChecked": "not checked", "unknown": "health unknown", "degraded": "service failing",
	}
	stage := cmp.Or(words[x.Stage], x.Stage)
	if x.Undo != nil && x.Undo.Operator != "" {
		stage += " by " + x.Undo.Operator
	}
	isCurrent := x.Undo == nil && x.Stage != "superseded"
	add(x.Stage != "published", "%s", stage)
	add(isCurrent && x.Incomplete, "delivery unknown")
	add(isCurrent && len(x.Unreached) > 0, "no response from %s", apitypes.NamesOf(x.Unreached))
	hasNoKnownClients := isCurrent && !x.Incomplete && x.Clients+len(x.Readers) == 0
	add(hasNoKnownClients && x.MayHaveReaders, "clients unknown")
	add(hasNoKnownClients && !x.MayHaveReaders, "no clients")
	for _, name := range x.Readers {
		add(isCurrent, "%s reads it without subscribing", cmp.Or(name, "an unnamed client"))
	}
	add(isCurrent && !x.Incomplete && x.Clients > 0, "%d of %d received", x.Received, x.Clients)
	add(x.Lost > 0, "%d lost", x.Lost)
	health := cmp.Or(words[x.Health], x.Health)
	if f := sumFailures(x); f != nil && f.Recovered {
		health = fmt.Sprintf("%s recovered after %s", f.Service, (time.Duration(f.EndMs-f.StartMs) * time.Millisecond).Round(time.Second))
	} else if f != nil {
		health += fmt.Sprintf(": %d of %d instances of %s", f.Failed, f.Instances, f.Service)
	}
	add(health != "", "%s", health)
	for _, p := range x.Promoted {
		add(true, "promoted to %s", p.Namespace)
	}
	return strings.Join(parts, ", ")
}

// sumFailures describes as one failure the services that have not recovered or, once all have, all of them. It is nil for none.
func sumFailures(x *apitypes.Outcome) *apitypes.Failure {
	const mostNamed = 5
	if x.Failure == nil || x.Failures == nil {
		return x.Failure
	}
	list := slices.DeleteFunc(slices.Clone(x.Failures), func(f apitypes.Failure) bool { return f.Recovered })
	sum := apitypes.Failure{StartMs: x.Failure.StartMs, Recovered: len(list) == 0}
	if sum.Recovered {
		list = x.Failures
	}
	var names []string
	for _, f := range list {
		names = append(names, f.Service)
		sum.StartMs = min(sum.StartMs, f.StartMs)
		sum.EndMs = max(sum.EndMs, f.EndMs)
		sum.Instances += f.Instances
		sum.Failed += f.Failed
	}
	sum.Service = strings.Join(names, ", ")
	if len(names) > mostNamed {
		sum.Service = fmt.Sprint(len(names), " services")
	}
	return &sum
}
