package servertest

// The model of TestWaitingChanges. It knows only keys and values, and never asks the server.

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/domain/review"
)

// waitingStep is one thing that happens to a file.
type waitingStep string

const (
	stepRequest     waitingStep = "request"  // of the key a, for the next due time; it edits the canary if one runs
	stepSchedule    waitingStep = "schedule" // of the key b, without an approval
	stepEdit        waitingStep = "edit"     // of the newest waiting change
	stepApprove     waitingStep = "approve"  // all open requests; one whose time has passed is published at once
	stepSameKey     waitingStep = "same-key" // as the newest waiting change
	stepOtherKey    waitingStep = "other-key"
	stepStartCanary waitingStep = "start-canary"
	stepStopCanary  waitingStep = "stop-canary"
	stepDue         waitingStep = "due"
	stepNone        waitingStep = "" // a short sequence waits for the others
)

var waitingSteps = []waitingStep{
	stepRequest, stepSchedule, stepEdit, stepApprove, stepSameKey, stepOtherKey, stepStartCanary, stepStopCanary, stepDue,
}

// keyValues is a file. The key "#" is its comment.
type keyValues map[string]string

func (v keyValues) text() string {
	return fmt.Sprintf("a: %s\nb: %s\nc: %s\nd: %s\n# %s\n", v["a"], v["b"], v["c"], v["d"], v["#"])
}

func (v keyValues) with(changes keyValues) keyValues {
	next := maps.Clone(v)
	maps.Copy(next, changes)
	return next
}

// changesTo returns the values in which `next` differs.
func (v keyValues) changesTo(next keyValues) keyValues {
	changes := maps.Clone(next)
	maps.DeleteFunc(changes, func(key, value string) bool { return v[key] == value })
	return changes
}

// waitingChange is a request or a schedule.
type waitingChange struct {
	id         uint64
	key        string
	base, want keyValues
	// forCanary means that it publishes a canary, and replaces the one with the number `canary`, 0 for none.
	forCanary bool
	canary    int
	dueRound  int
	isDirect  bool
	status    review.Status
	// wasInTrouble means that the server has had a reason to comment.
	wasInTrouble bool
}

// waitingFile is a file with all that waits for it.
type waitingFile struct {
	published, canary keyValues
	description       string
	// canaryNumber is different for each content of the canary, and 0 while there is none.
	canaryNumber int
	changes      []*waitingChange
	serial       int
}

func newWaitingFile() *waitingFile {
	return &waitingFile{published: keyValues{"a": "v0", "b": "v0", "c": "v0", "d": "v0", "#": "v0"}}
}

func (f *waitingFile) clone() *waitingFile {
	other := *f
	other.changes = nil
	for _, c := range f.changes {
		other.changes = append(other.changes, new(*c))
	}
	return &other
}

func (f *waitingFile) newValue() string {
	f.serial++
	return fmt.Sprint("v", f.serial)
}

func (f *waitingFile) waiting() []*waitingChange {
	return slices.DeleteFunc(slices.Clone(f.changes), func(c *waitingChange) bool { return c.status.IsClosed() })
}

func (f *waitingFile) newest() *waitingChange {
	all := f.waiting()
	return all[len(all)-1]
}

func (f *waitingFile) isStale(c *waitingChange) bool {
	for key := range c.base.changesTo(c.want) {
		if f.published[key] != c.base[key] {
			return true
		}
	}
	return c.forCanary && c.canary != f.canaryNumber
}

func (f *waitingFile) allows(step waitingStep) bool {
	switch step {
	case stepEdit, stepSameKey, stepDue:
		return len(f.waiting()) > 0
	case stepApprove:
		return slices.ContainsFunc(f.changes, func(c *waitingChange) bool { return c.status == review.Open })
	case stepStartCanary, stepStopCanary:
		return (f.canary == nil) == (step == stepStartCanary)
	case stepOtherKey:
		return len(f.changes) > 0 || f.canary != nil
	}
	return true
}

// write gives a change a new value, in the version that its author would open now.
func (f *waitingFile) write(c *waitingChange) {
	opened := f.published
	if c.forCanary && f.canary != nil {
		opened = f.canary
	}
	c.base, c.want, c.canary = f.published, opened.with(keyValues{c.key: f.newValue()}), f.canaryNumber
	c.status = review.Open
	if c.isDirect {
		c.status = review.Scheduled
	}
}

func (f *waitingFile) setCanary(v keyValues) {
	f.serial++
	f.canary, f.canaryNumber = v, f.serial
}

func (f *waitingFile) publish(c *waitingChange) {
	result := f.published.with(c.base.changesTo(c.want))
	c.status = review.Published
	if c.forCanary {
		f.setCanary(result)
	} else {
		f.published = result
	}
}

// take makes a step in a round. A new change is due in dueRound.
func (f *waitingFile) take(step waitingStep, round, dueRound int) {
	switch step {
	case stepRequest, stepSchedule:
		c := &waitingChange{key: "b", isDirect: true, dueRound: dueRound}
		if step == stepRequest {
			c.key, c.isDirect, c.forCanary = "a", false, f.canary != nil
		}
		f.write(c)
		f.changes = append(f.changes, c)
	case stepEdit:
		f.write(f.newest())
	case stepApprove:
		for _, c := range f.changes {
			f.approve(c, round)
		}
	case stepSameKey:
		f.published = f.published.with(keyValues{f.newest().key: f.newValue()})
	case stepOtherKey:
		f.description = f.newValue()
		f.published = f.published.with(keyValues{"c": f.description, "#": f.description})
	case stepStartCanary:
		f.setCanary(f.published.with(keyValues{"d": f.newValue()}))
	case stepStopCanary:
		f.canary, f.canaryNumber = nil, 0
	}
	f.noteTrouble()
}

func (f *waitingFile) approve(c *waitingChange, round int) {
	switch {
	case c.status != review.Open, f.isStale(c):
	case c.dueRound < round:
		f.publish(c)
	default:
		c.status = review.Scheduled
	}
}

// endRound publishes the schedules that are due, or closes them.
func (f *waitingFile) endRound(round int) {
	all := f.waiting()
	slices.SortStableFunc(all, func(a, b *waitingChange) int { return cmp.Compare(a.dueRound, b.dueRound) })
	for _, c := range all {
		switch {
		case c.status != review.Scheduled || c.dueRound > round:
		case f.isStale(c):
			c.status = review.Stale
		default:
			f.publish(c)
		}
	}
}

// inTrouble reports whether change i is stale, or is a schedule that won't go out if nothing else happens.
func (f *waitingFile) inTrouble(i int) bool {
	c := f.changes[i]
	future := f.clone()
	future.endRound(c.dueRound)
	return !c.status.IsClosed() && (f.isStale(c) || future.changes[i].status == review.Stale)
}

func (f *waitingFile) noteTrouble() {
	for i, c := range f.changes {
		c.wasInTrouble = c.wasInTrouble || f.inTrouble(i)
	}
}

// waitingSequences returns all sequences of up to `length` steps that have a request or a schedule, and no step without an object.
func waitingSequences(length int) (all [][]waitingStep) {
	var extend func(steps []waitingStep, f *waitingFile)
	extend = func(steps []waitingStep, f *waitingFile) {
		if len(f.changes) > 0 {
			all = append(all, steps)
		}
		for _, step := range waitingSteps {
			if len(steps) == length || !f.allows(step) {
				continue
			}
			next := f.clone()
			next.take(step, len(steps), length)
			if step == stepDue {
				for _, c := range next.changes {
					c.dueRound = min(c.dueRound, len(steps))
				}
				next.endRound(len(steps))
			}
			extend(append(slices.Clip(steps), step), next)
		}
	}
	extend(nil, newWaitingFile())
	return all
}

func nameOfSequence(steps []waitingStep) string {
	var name strings.Builder
	for _, step := range steps {
		name.WriteString(string(step) + ".")
	}
	return name.String() + "yaml"
}
