package ops

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/nacre-server/nacre/server/base/apprecords"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
)

// CodeHistory is the code of an Invalid fault: the history doesn't reach back far enough.
const CodeHistory fault.Code = "history"

// planBefore returns the configuration of a history row, or its namespace, to the state just before that change.
func (o Configs) planBefore(ctx context.Context, c Caller, nid int64, wholeNamespace bool) (*Reversal, error) {
	of, err := o.editableRow(ctx, c, nid)
	if err != nil {
		return nil, err
	}
	all, err := o.rowsOfCommand(ctx, of)
	if err != nil {
		return nil, err
	}
	k := of.Key
	if wholeNamespace {
		k = config.Key{Namespace: k.Namespace}
		if err := c.allowReversal(auth.Resource{Namespace: k.Namespace, Kind: auth.Configs}); err != nil {
			return nil, err
		}
	}
	return o.rollBack(ctx, c, summaryOf(c, &of), k, func(h *config.History) bool { return h.NID >= all[0].NID })
}

// planTime previews returning a namespace to its state at a time. That stops the canaries of the configurations
// that have changed since. It refuses if history is missing (CodeHistory) or the changes don't fit into one set.
func (o Configs) planTime(ctx context.Context, c Caller, namespace string, atMs int64) (*Reversal, error) {
	k := config.Key{Namespace: namespace}
	older, _, err := o.d.Configs.Queries.HistoryUntil(ctx, atMs)
	switch start := o.d.Configs.HistoryStartMs(); {
	case err != nil:
		return nil, err
	case atMs > clock.Millis(o.d.Clock):
		return nil, fault.New(fault.Invalid, "%s is in the future", utcTime(atMs))
	case atMs < start && older == 0:
		return nil, beforeHistory(start)
	}
	var unclear error
	r, err := o.rollBack(ctx, c, Version{Key: k, AtMs: atMs}, k, func(h *config.History) bool {
		sameSecond := o.d.WholeSeconds && h.ModifiedMs/1000 == atMs/1000
		if sameSecond && atMs%1000 != 0 {
			unclear = fault.New(fault.Invalid, "%s was changed in the same second, and the database records no fractions; choose a whole second: %s includes that change in the rollback", h.Key, utcTime(atMs))
		}
		return sameSecond || h.ModifiedMs > atMs
	})
	if err != nil {
		return nil, err
	}
	r.Summary = fmt.Sprintf("Roll back %s to %s", namespace, utcTime(atMs))
	return r, unclear
}

// HistoryStartMs returns the time since which the history is complete.
func (o Configs) HistoryStartMs() int64 { return o.d.Configs.HistoryStartMs() }

func beforeHistory(startMs int64) error {
	return fault.New(fault.Invalid, "history starts at %s; choose a later time", utcTime(startMs)).WithCode(CodeHistory)
}

// requireAllChanges refuses a time since which some changes have expired, even if files have kept versions from then.
func (o Configs) requireAllChanges(ctx context.Context, sinceMs int64) error {
	expiry, err := o.d.Configs.Queries.HistoryExpiry(ctx)
	if err == nil && sinceMs < expiry.BeforeMs {
		return beforeHistory(max(expiry.BeforeMs, o.HistoryStartMs()))
	}
	return err
}

func utcTime(ms int64) string { return time.UnixMilli(ms).UTC().Format(time.RFC3339) }

// clockSkew is how much earlier than an older change a change may be dated, because another node made it.
const clockSkew = time.Minute

// rollBack reverts the changes that `later` selects: those of k or, if k has no data ID, of the files in its namespace.
func (o Configs) rollBack(ctx context.Context, c Caller, of Version, k config.Key, later func(*config.History) bool) (*Reversal, error) {
	selects := func(x config.Key) bool { return x == k }
	if k.DataID == "" {
		selects = apprecords.Selection{Namespace: k.Namespace}.Has
	}
	var current []*config.Entry
	o.d.Configs.Each(func(key config.Key, it *config.Item) bool {
		if selects(key) && it.Formal != nil && it.Formal.ModifiedMs > of.AtMs {
			current = append(current, it.Formal)
		}
		return true
	})
	changes := make(map[config.Key][]Version)
	var deletedMappings []config.Key
	recorded := make(map[config.Key]bool)
	err := o.d.Configs.Queries.HistoryBetween(ctx, of.AtMs-clockSkew.Milliseconds(), o.d.Clock.Now().AddDate(1, 0, 0).UnixMilli(), func(h *config.History) {
		if !selects(h.Key) {
			isMapping := k.DataID == "" && h.Key.Namespace == k.Namespace && apprecords.KindOf(h.Key) == apprecords.Mapping
			if isMapping && h.Op == config.OpDelete && h.ModifiedMs >= of.AtMs {
				deletedMappings = append(deletedMappings, h.Key)
			}
			return
		}
		recorded[h.Key] = recorded[h.Key] || h.GrayName == ""
		if later(h) {
			v := h.Version()
			changes[h.Key] = append(changes[h.Key], summaryOf(c, &v))
		}
	})
	if err == nil && k.DataID == "" {
		err = o.requireAllChanges(ctx, of.AtMs)
	}
	if err != nil {
		return nil, err
	}
	if err := o.requireRecorded(ctx, slices.DeleteFunc(current, func(e *config.Entry) bool { return recorded[e.Key] })); err != nil {
		return nil, err
	}
	if i := slices.IndexFunc(deletedMappings, func(x config.Key) bool { return o.formal(x) == nil }); i >= 0 {
		c.warn("records of Dubbo were deleted, such as %s, and are not rolled back; restart the providers, which write them again", deletedMappings[i])
	}
	r := &Reversal{Of: of}
	size := 0
	for _, key := range slices.SortedFunc(maps.Keys(changes), func(a, b config.Key) int {
		return cmp.Or(cmp.Compare(a.DataID, b.DataID), cmp.Compare(a.Group, b.Group))
	}) {
		s, err := o.rollBackStep(ctx, c, key, changes[key])
		if err != nil {
			return nil, err
		}
		hasLaterCanary := slices.ContainsFunc(s.Later, func(v Version) bool { return o.d.Configs.Item(key).Gray(v.GrayName) != nil })
		if s.changesNothing() && !hasLaterCanary {
			continue
		}
		s.CreatedLater = s.Change.Remove && k.DataID == ""
		r.Steps = append(r.Steps, s)
		size = size + s.Change.From.Size()
		if len(r.Steps) > maxSet || len(r.Steps) > 1 && size > maxSetBytes {
			return nil, fault.New(fault.Invalid, "a rollback can change at most %d configurations with %d MiB, and more have changed since then; choose a later time", maxSet, maxSetBytes>>20)
		}
	}
	return r, nil
}

// requireRecorded refuses a rollback if the history lacks the last change of one of these configurations.
func (o Configs) requireRecorded(ctx context.Context, changed []*config.Entry) error {
	for _, e := range changed {
		if has, err := o.d.Configs.Versions.HasChange(ctx, e); err != nil {
			return err
		} else if !has {
			return fault.New(fault.Invalid, "%s was changed at %s, but the history lacks that change; choose a later time",
				e.Key, utcTime(e.ModifiedMs))
		}
	}
	return nil
}

// rollBackStep returns the step that reverts these changes of a configuration and its canaries.
func (o Configs) rollBackStep(ctx context.Context, c Caller, k config.Key, later []Version) (Reverse, error) {
	slices.SortFunc(later, func(a, b Version) int { return cmp.Compare(a.NID, b.NID) })
	to, err := o.publishedBefore(ctx, c, k, later)
	if err != nil {
		return Reverse{}, err
	}
	s := o.stepTo(c, k, "", to, config.NoteRestore)
	s.Change.stopCanaries = to != nil
	if it := o.Find(c, k); it != nil {
		s.Stops = it.Grays
	}
	s.Later = later
	return s, nil
}

// publishedBefore returns the version that was published before some changes, nil if there was none.
func (o Configs) publishedBefore(ctx context.Context, c Caller, k config.Key, later []Version) (*Version, error) {
	i := slices.IndexFunc(later, func(v Version) bool { return v.GrayName == "" })
	if i < 0 { // only canaries have changed
		now := o.Find(c, k).Published()
		if now == nil {
			return nil, nil
		}
		return &Version{Revision: now.Revision, After: &Body{Content: now.Content, Attributes: now.Attributes}}, nil
	}
	row, err := o.historyRow(ctx, later[i].NID) // by its ID, because imported rows can have the same revision
	if err != nil {
		return nil, err
	}
	return o.versionBefore(ctx, c, new(row.Version()))
}
