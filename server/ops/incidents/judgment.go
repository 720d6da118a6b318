package incidents

import (
	"slices"
	"time"

	"github.com/nacre-server/nacre/server/base/health"
)

// This file decides which changes are blamed for a failure. Its functions depend only on their arguments.

const (
	// promptTime is how soon after a change a running instance must fail for the timing to count as evidence that the
	// change caused the failure. Also, services that fail within promptTime of each other count as failing together.
	promptTime = health.FailAfter
	// suspectTime is the longest time between a change and the failure of a running instance for which the change can be
	// suspected as the cause.
	suspectTime = 10 * time.Minute
	// applyTime is how long an instance may need to apply a change. A health check that passes sooner after the change doesn't show that
	// the change is harmless.
	applyTime = 5 * time.Second
)

// failure is what is known about the failing instances of one service.
type failure struct {
	startMs   int64
	instances []endedRun
	// cannotStart means that new processes exit, or that none of the failing instances ever started successfully.
	cannotStart bool
	// hasSurvivors means that other instances of the service have stayed healthy.
	hasSurvivors bool
	// goodStartMs is the time of the last successful start of an instance before the failure, or 0 if none is known.
	goodStartMs int64
	// suspects has the changes that could have caused the failure, newest first; see isSuspect.
	suspects []health.Blame
	// undos has the suspected changes that only reverted another recent change. They are never the likely cause.
	undos []health.Blame
	// missed has the suspects that some failing instance never received, because they are canaries for other clients.
	missed []health.Blame
	// storedCause is set if the failure is an open incident that already has a likely cause. That cause isn't reconsidered here, but counts
	// as evidence for other failures.
	storedCause *health.Blame
}

// isSuspect reports whether a change that reached the instances can explain their failure.
func (f *failure) isSuspect(change health.Blame) bool {
	switch {
	case f.followsPromptly(change):
		return true
	case change.AtMs <= f.goodStartMs:
		return false
	case f.cannotStart: // Even a change from days ago can be the cause, if its value is read only at startup.
		return true
	}
	return slices.ContainsFunc(f.instances, func(r endedRun) bool { return !r.passedLastCheck && r.endedWithin(suspectTime, change.AtMs) })
}

// followsPromptly reports whether an instance that was running when `change` was made failed within promptTime after it.
func (f *failure) followsPromptly(change health.Blame) bool {
	return slices.ContainsFunc(f.instances, func(r endedRun) bool {
		// If the instance shut down cleanly and new ones can't start, it was presumably restarted on purpose. The time of
		// its shutdown is then no evidence against the change.
		wasRestarted := r.deregistered && f.cannotStart
		return !wasRestarted && r.endedWithin(promptTime, change.AtMs)
	})
}

// failedWithout reports whether an instance failed shortly before `change` was made, or never received it because it was a
// canary for other clients. Either suggests another cause.
func (f *failure) failedWithout(change health.Blame) bool {
	failedJustBefore := func(r endedRun) bool {
		return !r.deregistered && r.endedMs < change.AtMs && change.AtMs-r.endedMs <= promptTime.Milliseconds()
	}
	return slices.Contains(f.missed, change) || slices.ContainsFunc(f.instances, failedJustBefore)
}

// reportedDown reports whether an instance answered a health check with a failure, which a killed process can't do.
func (f *failure) reportedDown() bool {
	return slices.ContainsFunc(f.instances, func(r endedRun) bool { return r.reportedDown })
}

// hasUnknownStart reports whether the failure began before this node became the leader. Its start time is then unknown, and may be earlier
// than the suspected changes.
func (f *failure) hasUnknownStart() bool {
	return slices.ContainsFunc(f.instances, func(r endedRun) bool { return r.wasFoundFailing })
}

// workedWith reports whether some instance is known to have worked with `change`. That is so if a failed instance still passed
// a health check at least applyTime after the change, or if the change went to all clients and some instances have stayed
// healthy.
func (f *failure) workedWith(change health.Blame) bool {
	passedCheck := func(r endedRun) bool { return r.checkPassedMs >= change.AtMs+applyTime.Milliseconds() }
	return f.hasSurvivors && change.Canary == "" || slices.ContainsFunc(f.instances, passedCheck)
}

// sharesAddressWith reports whether two failures have instances with the same IP address, and so may concern one application that provides
// several services.
func (f *failure) sharesAddressWith(other *failure) bool {
	return slices.ContainsFunc(f.instances, func(r endedRun) bool {
		return slices.ContainsFunc(other.instances, func(x endedRun) bool { return x.ip == r.ip })
	})
}

// likelyCauses returns the change that likely caused each failure, or nil for a failure without such a change. The change must fit the
// failure better than all other suspects. There must also be evidence against a coincidence, from this or another failure: for example, an
// instance reported itself as down right after the change.
func likelyCauses(failures []*failure) []*health.Blame {
	isLikely := make(map[int64]bool)
	var unexplained []int64 // the times at which services lost instances without any suspected change
	for _, f := range failures {
		if f.storedCause != nil {
			isLikely[f.storedCause.Change] = true
		}
		if len(f.suspects) == 0 && !f.reportedDown() {
			unexplained = append(unexplained, f.startMs)
		}
	}
	slices.Sort(unexplained)

	causes := bestSuspects(failures)
	firstFailedStart := make(map[int64]*failure)
	for n, f := range failures {
		c := causes[n]
		if c == nil || isLikely[c.Change] || f.failedWithout(*c) || f.hasUnknownStart() {
			continue
		}
		mayBeKilled := f.workedWith(*c) || countNear(unexplained, f.startMs, health.CheckInterval) > 0
		switch first := firstFailedStart[c.Change]; {
		case f.followsPromptly(*c) && (f.reportedDown() || !mayBeKilled):
			isLikely[c.Change] = true
		case f.cannotStart && first == nil:
			firstFailedStart[c.Change] = f
		case f.cannotStart:
			// A second service can't start after the same change. Blame the change, unless the two services share an IP
			// address: they may then be one application, whose build could be broken.
			isLikely[c.Change] = !f.sharesAddressWith(first)
		}
	}
	for n, c := range causes {
		if c != nil && !isLikely[c.Change] {
			causes[n] = nil
		}
	}
	return causes
}

// countNear counts the sorted times that are at most d away from atMs.
func countNear(times []int64, atMs int64, d time.Duration) int {
	from, _ := slices.BinarySearch(times, atMs-d.Milliseconds())
	to, _ := slices.BinarySearch(times, atMs+d.Milliseconds()+1)
	return to - from
}

// bestSuspects returns, for each failure, the suspected change that fits it best, or nil if no change stands out.
func bestSuspects(failures []*failure) []*health.Blame {
	starts := make(map[int64][]int64) // for each suspected change, the sorted start times of its failures
	for _, f := range failures {
		for _, s := range f.suspects {
			starts[s.Change] = append(starts[s.Change], f.startMs)
		}
	}
	for _, list := range starts {
		slices.Sort(list)
	}
	best := make([]*health.Blame, len(failures))
	for n, f := range failures {
		best[n] = f.bestSuspect(func(s health.Blame) int { return countNear(starts[s.Change], f.startMs, promptTime) })
	}
	return best
}

// bestSuspect returns the suspected change that fits the failure best, or nil if none stands out. The candidates are the
// suspects, other than undos, that would explain the most failing services; `explains` returns that number for a change. A
// candidate wins if it is the only one made right before an instance failed. If instances can't start, a sole candidate
// wins no matter how long before the failure it was made.
func (f *failure) bestSuspect(explains func(health.Blame) int) *health.Blame {
	best := slices.DeleteFunc(slices.Clone(f.suspects), func(s health.Blame) bool { return slices.Contains(f.undos, s) })
	most := 0
	for _, s := range best {
		most = max(most, explains(s))
	}
	best = slices.DeleteFunc(best, func(s health.Blame) bool { return explains(s) < most })
	prompt := slices.DeleteFunc(slices.Clone(best), func(s health.Blame) bool { return !f.followsPromptly(s) })
	switch {
	case len(prompt) == 1:
		return &prompt[0]
	case len(best) == 1 && f.cannotStart && best[0].AtMs <= f.startMs:
		return &best[0]
	}
	return nil
}

// withoutCleared returns the changes that are still suspected after an instance has started successfully with the changes in startedWith.
// Earlier changes of the same files are ruled out, too, because a file's content includes them.
func withoutCleared(suspects, startedWith []health.Blame) (rest []health.Blame) {
	for _, s := range suspects {
		if !slices.ContainsFunc(startedWith, func(good health.Blame) bool { return good.Key == s.Key && good.NID >= s.NID }) {
			rest = append(rest, s)
		}
	}
	return rest
}
