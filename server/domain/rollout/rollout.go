// Package rollout keeps a record of each canary: the revision that it is based on, and which clients it reached. A guarded
// rollout is a canary with a plan, which the leader widens, pauses or stops. Package ops changes the canaries.
package rollout

import (
	"slices"
	"time"

	"github.com/nacre-server/nacre/server/base/health"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/base/steps"
)

// Plan is the course of a guarded rollout.
type Plan struct {
	// Steps are ascending percentages of the clients, the last of which is 100.
	Steps  []int `json:"steps"`
	StepMs int64 `json:"stepMs"`
	// AwaitStart extends the last step until a process has started with the canary.
	AwaitStart bool `json:"awaitStart,omitzero"`
}

// DefaultStep is the default duration of a step. With a shorter step, all waits shrink in proportion.
const DefaultStep = steps.DefaultDuration

// DefaultPlan returns the plan that applies unless a user chooses another.
func DefaultPlan() *Plan { return new(Plan).WithDefaults() }

// WithDefaults returns a copy of the plan in which missing values have their defaults. It returns nil for nil.
func (p *Plan) WithDefaults() *Plan {
	if p == nil {
		return nil
	}
	plan := *p
	plan.Steps, plan.StepMs = steps.WithDefaults(p.Steps, p.StepMs)
	return &plan
}

// Check returns an Invalid fault if the plan can't be followed.
func (p *Plan) Check() error { return steps.Check(p.Steps, p.StepMs) }

// Step returns the duration of a step.
func (p *Plan) Step() time.Duration { return time.Duration(p.StepMs) * time.Millisecond }

// scaled returns a wait that is given for the default step.
func (p *Plan) scaled(wait time.Duration) time.Duration {
	return time.Duration(float64(wait) * min(1, float64(p.Step())/float64(DefaultStep)))
}

// allowed is scaled for what an application must do, which is no faster in short steps: confirm a change, start or stop.
func (p *Plan) allowed(wait time.Duration) time.Duration {
	return max(p.scaled(wait), health.FailAfter)
}

// Interval returns the time between two checks of the clients.
func (p *Plan) Interval() time.Duration { return p.scaled(health.CheckInterval) }

// RecoveryTime returns how long clients get to recover after a rollback, and the time between two checks of that.
func (p *Plan) RecoveryTime() time.Duration {
	return max(p.scaled(health.FailAfter), health.CheckInterval)
}

// State is the state of a guarded rollout.
type State string

// The states. The last three are final.
const (
	Running    State = "running"
	Paused     State = "paused"
	Completed  State = "completed"
	RolledBack State = "rolledBack"
	Stopped    State = "stopped"
)

// States lists all states.
var States = []State{Running, Paused, Completed, RolledBack, Stopped}

// WentBack reports whether the clients have returned to the published version. Users read "rolled back" for both states.
func (s State) WentBack() bool { return s == RolledBack || s == Stopped }

// Cause is why a rollout entered a state or step.
type Cause string

// The causes. Event.Reason explains them.
const (
	Started     Cause = "started"
	Passed      Cause = "passed"
	Failures    Cause = "failures"
	ByUser      Cause = "user"
	Merged      Cause = "merged"
	Published   Cause = "published"
	Edited      Cause = "edited"
	Deleted     Cause = "deleted"
	Unreachable Cause = "unreachable"
	Refused     Cause = "refused"

	FailedStarts Cause = "failedStarts"
	NoAnswer     Cause = "noAnswer"
	QueryFailed  Cause = "queryFailed"
	NoClients    Cause = "noClients"
	OtherCanary  Cause = "otherCanary"
	Regrouped    Cause = "regrouped"
	Recovered    Cause = "recovered"

	Moved    Cause = "moved"
	NoStart  Cause = "noStart"
	Untested Cause = "untested"
	Doubtful Cause = "doubtful"
)

// IsFailure reports whether the cause of an event is that clients have failed or may have failed.
func (c Cause) IsFailure() bool {
	return slices.Contains([]Cause{Failures, FailedStarts, Moved, Doubtful}, c)
}

// isWait reports whether a rollout is paused only for lack of evidence: nothing has failed, but no process has started with the change yet,
// or the change is untested.
func (c Cause) isWait() bool { return c == NoStart || c == Untested }

// Tally is the number of failed clients in a group, and the size of the group.
type Tally struct {
	Failed int `json:"failed"`
	Of     int `json:"of"`
}

// Tallies compares the clients of a canary with the others.
type Tallies struct {
	Canary  Tally `json:"canary"`
	Control Tally `json:"control"`
}

// Event is a step or a change of state.
type Event struct {
	AtMs  int64 `json:"atMs"`
	State State `json:"state"`
	Cause Cause `json:"cause"`
	// Step is an index in Plan.Steps. Percent is that of the canary's rule, which may differ to reach enough clients.
	Step    int `json:"step"`
	Percent int `json:"percent"`
	// Tallies are the failures that caused the event. For Started, ByUser and Merged, they are the sizes of new groups.
	Tallies Tallies `json:"tallies,omitzero"`
	// User is the user who caused the event, or "" if the server did. Detail is a text that depends on Cause. It may be
	// the number of a revision that was published during the rollout, the names of unresponsive nodes or clients, the
	// error that keeps the rollout from continuing, or the comment of the user who paused it.
	User   string `json:"user,omitzero"`
	Detail string `json:"detail,omitzero"`
	// Checked is the number of canary clients with a working health check.
	Checked int `json:"checked,omitzero"`
	// Failed has the first canary clients that failed. After a rollback they are Rechecked, and Broken has those that
	// haven't recovered.
	Failed    []Member `json:"failed,omitzero"`
	Rechecked bool     `json:"rechecked,omitzero"`
	Broken    []Member `json:"broken,omitzero"`
	// Evidence is nil for events of users, and for stored events of formats 3 and 4.
	Evidence *Evidence `json:"evidence,omitzero"`
}

// EndsByItself reports whether the event is a pause that ends when the clients or nodes recover.
func (e *Event) EndsByItself() bool {
	return e.State == Paused && slices.Contains([]Cause{Failures, FailedStarts, NoAnswer, QueryFailed, NoClients, Unreachable, OtherCanary, NoStart, Untested}, e.Cause)
}

// Authority is what permits the steps of a rollout.
type Authority struct {
	// User is the author of the steps. AccountMs and Token identify the account and API token, if there was a login.
	User      string `json:"user,omitzero"`
	IP        string `json:"ip,omitzero"`
	AccountMs int64  `json:"accountMs,omitzero"`
	Token     string `json:"token,omitzero"`
	// Request is the number of the approved request, 0 for none. Emergency means that the user skipped the approval.
	Request   uint64 `json:"request,omitzero"`
	Emergency bool   `json:"emergency,omitzero"`
	Comment   string `json:"comment,omitzero"`
}

// Record describes a canary and, if it has a plan, its guarded rollout. It is immutable.
//
// Don't delete a field of Record or of its parts, even if nothing uses it. A row's checksum is recomputed from memory, so a stored row
// that has the field would no longer match.
type Record struct {
	ID string `json:"id"`
	// Version increases with each change of the record.
	Version uint64             `json:"version"`
	Key     resource.ConfigKey `json:"key"`
	// Name is the name of the canary. The record describes it only while it has the revision Revision.
	Name     string `json:"name"`
	Revision uint64 `json:"revision"`
	// Base is the revision of the configuration that the canary includes, 0 for none.
	Base   uint64 `json:"base"`
	Groups Groups `json:"groups,omitzero"`

	// Plan is nil for a manual canary, which has none of the following fields.
	Plan      *Plan     `json:"plan,omitzero"`
	Authority Authority `json:"authority,omitzero"`
	// Others are the further configurations of a rollout of several. All canaries have the same name and rule.
	Others []File `json:"others,omitzero"`
	// Events has the first event and the latest ones.
	Events []Event `json:"events,omitzero"`
}

// maxEvents limits Record.Events.
const maxEvents = 100

// Last returns the event that describes the current state of a guarded rollout.
func (r *Record) Last() *Event { return &r.Events[len(r.Events)-1] }

// IsActive reports whether r is a guarded rollout that is running or paused. r may be nil.
func (r *Record) IsActive() bool {
	return r != nil && r.Plan != nil && (r.Last().State == Running || r.Last().State == Paused)
}

// After returns the record after an event. Unless the event starts a step, the step stays the same.
func (r *Record) After(e Event) *Record {
	next := *r
	if e.State != Running {
		e.Step, e.Percent = r.Last().Step, r.Last().Percent
	}
	next.Events = append(slices.Clip(r.Events), e)
	if len(next.Events) > maxEvents {
		next.Events = slices.Delete(next.Events, 1, 2)
	}
	if !next.IsActive() {
		next.Groups = Groups{}
	}
	return &next
}

// BackAtFirstStep is like After for a pause that also returns the rollout to its first step.
func (r *Record) BackAtFirstStep(pause Event) *Record {
	next := r.After(pause)
	next.Last().Step = 0
	next.Last().Percent = r.Events[0].Percent
	return next
}
