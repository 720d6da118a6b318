package ops

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/nacre-server/nacre/server/content/diff"
	"github.com/nacre-server/nacre/server/content/mask"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/rollout"
)

// This file recognizes changes that have done harm before.

// Limits of the search for repeated values: rollouts, and the versions of a configuration.
const (
	maxRepeatsTried = 5
	maxRepeatRows   = 100
)

const (
	// maxRecalled is the longest list of changes whose preview searches the history of each.
	maxRecalled = 20
	// recallTimeout limits that search, because the rest of a preview needs no database.
	recallTimeout = 2 * time.Second
)

// recall finds in the history what harm a complete change has done before, unless `known` already says so. A preview goes
// without the warning if the history can't be read.
func (o Configs) recall(ctx context.Context, by *authority, ch *candidate, known []Disturbance) []Disturbance {
	c := by.caller
	if !by.applies(ruleRepeatedHarm, ch) || Repeats(known) || !c.May(auth.View, auth.OfConfig(ch.Key)) {
		return known
	}
	ctx, cancel := context.WithTimeout(ctx, max(recallTimeout, o.d.MinTimeout))
	defer cancel()
	found := Rollouts(o).repeatedValues(ctx, c, ch)
	if found == nil {
		found = o.repeatedIncident(ctx, c, ch)
	}
	return append(known, found...)
}

// repeatedIncident finds the last version that had the content of a change, or whose values were undone, if it was the
// likely cause of an incident.
func (o Configs) repeatedIncident(ctx context.Context, c Caller, ch *candidate) []Disturbance {
	now := o.current(ch.Key, "")
	md5 := config.MD5(ch.Content)
	if o.d.Timeline == nil || now.v == nil || o.typedSecrets(c, ch) != "" || now.v.md5 == md5 {
		return nil
	}
	all, _ := o.d.Configs.Versions.List(ctx, ch.Key, 0, maxRepeatRows)
	published := slices.DeleteFunc(slices.Clone(all), func(v config.Version) bool { return v.GrayName != "" })
	undone := 0
	for i := 1; i < len(published); i++ {
		v := &published[i]
		next := &published[i-1]
		var keys []string
		if v.MD5 != md5 {
			wasUndone := next.Kind == config.NoteUndo || next.Kind == config.NoteRestore
			if !wasUndone || i+1 == len(published) || undone == maxRepeatsTried {
				continue
			}
			undone++
			tried := setValues(o.contentAt(ctx, v.Key, "", published[i+1].Revision), o.contentAt(ctx, v.Key, "", v.Revision))
			if len(tried) == 0 || !containsAll(setValues(now, o.proposed(&ch.PublishRequest)), tried) {
				continue
			}
			keys = slices.Sorted(maps.Keys(tried))
		}
		causes, _ := Outcomes(o).blamedIn(ctx, c, v.AtMs, next.AtMs+1)
		isCause := func(x config.Version) bool { return x.MD5 == v.MD5 && causes[x.NID] } // or one of its canaries
		if !slices.ContainsFunc(all, isCause) {
			return nil
		}
		return []Disturbance{{Key: ch.Key, Kind: OfIncident, Effect: Repeated, EndedMs: v.AtMs, Keys: keys}}
	}
	return nil
}

// rolledBack returns the rollout whose clients failed with the content of a change, nil if there is none or a later one has
// completed. It looks at the configurations of this name in all namespaces.
func (o Rollouts) rolledBack(c Caller, ch *candidate) *rollout.Record {
	if o.d.Rollouts == nil || ch.Digest != nil {
		return nil
	}
	var md5 string
	for _, r := range o.d.Rollouts.Ended(ch.Key.DataID) {
		facts := r.Last().Facts()
		i := slices.IndexFunc(r.Keys(), func(k config.Key) bool { return k.Group == ch.Key.Group && k.DataID == ch.Key.DataID })
		if i < 0 || i >= len(facts.Digests) || !c.seesRollout(r) {
			continue
		}
		if md5 == "" {
			md5 = config.MD5(ch.Content)
		}
		if facts.Digests[i] != md5 {
			continue
		}
		published := Configs(o).formal(ch.Key)
		confirmsGuess := !c.reads(r.Keys()[i]) && Configs(o).typedSecrets(c, ch) != ""
		isPublished := published != nil && published.Digest() == md5
		if r.Last().State == rollout.Completed || confirmsGuess || isPublished {
			return nil
		}
		return r
	}
	return nil
}

// WarningsOf returns the warnings for the review of a publish, such as that the same value was rolled back before. It needs
// only the permission to view.
func (o Rollouts) WarningsOf(ctx context.Context, c Caller, want Change) (warnings []string) {
	configs, ch := Configs(o), &candidate{Change: want}
	ch.kind, ch.Parsed = configs.kindOf(&want), want.ParsedForStep()
	by := &authority{caller: c, mode: modePreview}
	if !c.May(auth.View, auth.OfConfig(ch.Key)) || configs.fill(ctx, c, ch) != nil {
		return nil
	}
	for _, warning := range ch.warnings {
		warnings = append(warnings, ch.Key.DataID+" "+warning)
	}
	for _, d := range configs.recall(ctx, by, ch, configs.previewDisturbances(ctx, by, ch)) {
		text := d.String()
		if d.Kind == OfRollout { // The effect depends on how the change is published, which a review may not know.
			text = ch.Key.DataID + ": a rollout of this file is still in progress"
		}
		warnings = append(warnings, text)
	}
	return warnings
}

// repeatOf describes the repeat of a rollout that was rolled back. `keys` is nil if the whole content is the same.
func repeatOf(k config.Key, r *rollout.Record, keys []string) Disturbance {
	d := Disturbance{Key: k, Kind: OfRollback, Effect: Repeated, EndedMs: r.Last().AtMs, Namespace: r.Key.Namespace, Keys: keys}
	for _, e := range slices.Backward(r.Events) {
		if e.Cause.IsFailure() {
			d.Failed = e.Tallies.Canary
			break
		}
	}
	return d
}

// repeatedValues finds a rollout that was rolled back, and of which a change sets all values again.
func (o Rollouts) repeatedValues(ctx context.Context, c Caller, ch *candidate) []Disturbance {
	if o.d.Rollouts == nil {
		return nil
	}
	ended := o.d.Rollouts.Ended(ch.Key.DataID)
	if ended == nil {
		return nil
	}
	wanted := setValues(Configs(o).current(ch.Key, ""), Configs(o).proposed(&ch.PublishRequest))
	for _, r := range ended[:min(len(ended), maxRepeatsTried)] {
		k := config.Key{Namespace: r.Key.Namespace, Group: ch.Key.Group, DataID: ch.Key.DataID}
		if len(wanted) == 0 || !r.Has(k) || !c.May(auth.View, auth.OfConfig(k)) || !c.seesRollout(r) {
			continue
		}
		tried := o.triedValues(ctx, r, k)
		if len(tried) == 0 || !containsAll(wanted, tried) {
			continue
		}
		if r.Last().State == rollout.Completed {
			return nil
		}
		return []Disturbance{repeatOf(ch.Key, r, slices.Sorted(maps.Keys(tried)))}
	}
	return nil
}

// triedValues returns the values that an ended rollout set in one of its files.
func (o Rollouts) triedValues(ctx context.Context, r *rollout.Record, k config.Key) map[string]string {
	f, _ := r.File(k)
	rows, _ := o.d.Configs.Versions.List(ctx, k, 0, maxRepeatRows)
	isCanary := func(v config.Version) bool {
		return v.GrayName == r.Name && v.Op != config.OpDelete && v.Revision > f.Base && v.Revision < f.Revision
	}
	i := slices.IndexFunc(rows, isCanary)
	if i < 0 {
		return nil
	}
	return setValues(Configs(o).contentAt(ctx, k, "", f.Base), Configs(o).contentAt(ctx, k, r.Name, rows[i].Revision))
}

// contentAt returns the content of a version, which is zero if it can't be read.
func (o Configs) contentAt(ctx context.Context, k config.Key, gray string, revision uint64) Content {
	v, _ := o.d.Configs.Versions.At(ctx, k, gray, revision)
	if v == nil || v.After == nil {
		return Content{}
	}
	content, _ := o.pastContent(ctx, k, gray, revision, v.After) // all of it is hidden after an error
	return content
}

// setValues returns the keys that a change adds or changes, with their values. Secrets don't count, so that a warning
// confirms no guess.
func setValues(before, after Content) map[string]string {
	if before.v == nil || after.v == nil {
		return nil
	}
	keys, _ := diff.Keys(after.keyType(), mask.Plain(before.Masked()), mask.Plain(after.Masked())) // none after an error
	values := make(map[string]string)
	for _, k := range slices.Concat(keys.Added, keys.Changed) {
		if !HasPlaceholders([]byte(k.After)) {
			values[k.Key] = k.After
		}
	}
	return values
}

func containsAll(all, some map[string]string) bool {
	for key, value := range some {
		if other, ok := all[key]; !ok || other != value {
			return false
		}
	}
	return true
}
