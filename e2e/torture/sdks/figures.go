package sdks

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
)

// clockFormat makes the times of events and gaps easy to find in the logs.
const clockFormat = "15:04:05.000"

// period is the time from `from` until just before `until`.
type period struct{ from, until time.Time }

func (p period) length() time.Duration { return max(p.until.Sub(p.from), 0) }

// after returns the part of the period from t on.
func (p period) after(t time.Time) period {
	if t.After(p.from) {
		p.from = t
	}
	return p
}

// before returns the part of the period before t. The zero time means never.
func (p period) before(t time.Time) period {
	if !t.IsZero() && t.Before(p.until) {
		p.until = t
	}
	return p
}

// periods may overlap.
type periods []period

func (ps periods) with(p period) periods {
	if p.length() == 0 {
		return ps
	}
	return append(ps, p)
}

// merged returns the same times in order, without overlaps.
func (ps periods) merged() (out periods) {
	byStart := func(a, b period) int { return a.from.Compare(b.from) }
	for _, p := range slices.SortedFunc(slices.Values(ps), byStart) {
		last := len(out) - 1
		switch {
		case last < 0 || p.from.After(out[last].until):
			out = append(out, p)
		case p.until.After(out[last].until):
			out[last].until = p.until
		}
	}
	return out
}

func (ps periods) total() (sum time.Duration) {
	for _, p := range ps.merged() {
		sum += p.length()
	}
	return sum
}

// view is what was wrong in the lists of one consumer.
type view struct {
	consumer *member
	// missing has the times in which a list lacked an instance of a live provider.
	missing map[*member]periods
	// dead has the times in which a list had an instance of a killed provider.
	dead       map[*member]periods
	emptyLists int
}

// observe judges each list that a consumer held during a period.
func observe(consumer *member, providers []*member, during period) view {
	v := view{consumer: consumer, missing: map[*member]periods{}, dead: map[*member]periods{}}
	during = during.before(consumer.killed)
	for _, service := range services {
		lists := consumer.listsOf(service)
		wasEmpty := false
		for i, l := range lists {
			held := during.after(l.since)
			if i+1 < len(lists) {
				held = held.before(lists[i+1].since)
			}
			if held.length() == 0 {
				continue
			}
			isEmpty := len(l.addresses) == 0
			if isEmpty && !wasEmpty {
				v.emptyLists++
			}
			wasEmpty = isEmpty
			for _, provider := range providers {
				v.add(provider, l, held)
			}
		}
	}
	return v
}

func (v *view) add(provider *member, l list, held period) {
	for _, address := range provider.addressesIn(l.service) {
		if !slices.Contains(l.addresses, address) {
			v.missing[provider] = v.missing[provider].with(held.after(provider.registered).before(provider.killed))
		} else if !provider.isAlive() {
			v.dead[provider] = v.dead[provider].with(held.after(provider.killed))
		}
	}
}

func anyProvider(byProvider map[*member]periods) (all periods) {
	for _, ps := range byProvider {
		all = append(all, ps...)
	}
	return all
}

// figures are the views of all consumers during a scene.
type figures struct {
	during  period
	members []*member
	views   []view
}

func measure(members []*member, during period) figures {
	f := figures{during: during, members: members}
	for _, consumer := range members {
		f.views = append(f.views, observe(consumer, members, during))
	}
	return f
}

// summary returns the figures of the worst consumers.
func (f figures) summary() string {
	var missing, dead time.Duration
	empty := 0
	for _, v := range f.views {
		missing = max(missing, anyProvider(v.missing).total())
		dead = max(dead, anyProvider(v.dead).total())
		empty += v.emptyLists
	}
	return fmt.Sprintf("live provider missing %.2f s, dead one listed %.1f s, %d empty lists", missing.Seconds(), dead.Seconds(), empty)
}

// details returns a line for each consumer, and for each provider that was missing or killed.
func (f figures) details() string {
	var out strings.Builder
	for _, v := range f.views {
		fmt.Fprintf(&out, "       consumer %-20s live provider missing %6.2f s, dead one listed %5.1f s, %d empty lists\n",
			v.consumer.name, anyProvider(v.missing).total().Seconds(), anyProvider(v.dead).total().Seconds(), v.emptyLists)
	}
	for _, provider := range f.members {
		var missing, dead periods
		for _, v := range f.views {
			missing = append(missing, v.missing[provider]...)
			dead = append(dead, v.dead[provider]...)
		}
		for _, gap := range missing.merged() {
			lengths := f.lengthsOf(gap, provider)
			fmt.Fprintf(&out, "       provider %-20s (%s) missing from %s for %d consumers, %.2f to %.2f s\n",
				provider.name, provider.ip, gap.from.Format(clockFormat), len(lengths), slices.Min(lengths).Seconds(), slices.Max(lengths).Seconds())
		}
		if !provider.isAlive() {
			fmt.Fprintf(&out, "       provider %-20s (%s) listed %.1f s after it was killed\n", provider.name, provider.ip, dead.total().Seconds())
		}
	}
	return out.String()
}

// lengthsOf returns how long a gap lasted for each consumer that had it.
func (f figures) lengthsOf(gap period, provider *member) (lengths []time.Duration) {
	for _, v := range f.views {
		var within periods
		for _, p := range v.missing[provider] {
			within = within.with(p.after(gap.from).before(gap.until))
		}
		if len(within) > 0 {
			lengths = append(lengths, within.total())
		}
	}
	return lengths
}

// checkNoneMissing fails if any list lacked a live provider.
func (f figures) checkNoneMissing() error {
	var names []string
	for _, provider := range f.members {
		if slices.ContainsFunc(f.views, func(v view) bool { return len(v.missing[provider]) > 0 }) {
			names = append(names, provider.name)
		}
	}
	if len(names) > 0 {
		return fmt.Errorf("every list must have all live providers, but some lacked %s", strings.Join(names, ", "))
	}
	return nil
}

// checkDeadRemoved fails if a consumer listed a killed provider for longer than the limit.
func (f figures) checkDeadRemoved(limit func(provider, consumer *member) time.Duration) (err error) {
	for _, provider := range f.members {
		for _, v := range f.views {
			listed := v.dead[provider].merged()
			if len(listed) == 0 {
				continue
			}
			got, want := listed[len(listed)-1].until.Sub(provider.killed), limit(provider, v.consumer)
			if got > want {
				err = errors.Join(err, fmt.Errorf("%s listed %s %.1f s after it was killed, the limit is %v", v.consumer.name, provider.name, got.Seconds(), want))
				break // the details have the other consumers
			}
		}
	}
	return err
}
