package ops

import (
	"context"
	"slices"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/search"
)

// Limits of a selection. Each namespace also has that of a change set.
const (
	maxSelectedConfigs = 5 * maxSet
	maxSelectedMatches = 50_000
)

// MaxChangedTogether is the number of configurations of one namespace that one change can have.
const MaxChangedTogether = maxSet

// Selection is a part of the result of a search.
type Selection struct {
	Query search.Query
	// All selects the whole result except for the Picks. Otherwise, only the Picks are selected.
	All   bool
	Picks []Pick
}

// Pick is a configuration, or some of its matches.
type Pick struct {
	Key config.Key
	// First and Last are numbers of matches in the version with Revision. All three are 0 for the whole configuration.
	First, Last int
	Revision    uint64
}

func (p Pick) isWhole() bool { return p.First == 0 }

// Selected is a configuration with its selected matches.
type Selected struct {
	Key config.Key
	// Revision is that of the published version, 0 if there is none.
	Revision uint64
	Hits     []search.Hit
	// IsStale means that the configuration has changed since its matches were picked, so that these are unknown.
	IsStale bool
}

// SelectedKeys returns the configurations of a selection, in the order of the picks or of the result.
func (o Configs) SelectedKeys(ctx context.Context, c Caller, s Selection) (keys []config.Key, _ error) {
	isDone := make(map[config.Key]bool)
	if !s.All {
		for _, p := range s.Picks {
			if !isDone[p.Key] {
				keys = append(keys, p.Key)
			}
			isDone[p.Key] = true
		}
		return keys, checkSelected(keys)
	}
	o.confine(c, &s.Query)
	found, err := o.d.Search.FindAll(ctx, s.Query, maxSelectedConfigs+1)
	if err != nil {
		return nil, err
	}
	if found.More && len(found.Items) <= maxSelectedConfigs {
		return nil, fault.New(fault.Unavailable, "the search timed out; narrow it down with ns:, group: or type:")
	}
	for _, p := range s.Picks {
		isDone[p.Key] = isDone[p.Key] || p.isWhole()
	}
	for _, row := range found.Items {
		if !isDone[row.Key] {
			keys = append(keys, row.Key)
		}
	}
	if len(found.Items) > maxSelectedConfigs {
		return nil, errTooManySelected
	}
	return keys, checkSelected(keys)
}

var errTooManySelected = fault.New(fault.Invalid,
	"too many configurations selected: the limit is %d per namespace, and %d in all; narrow the search down", maxSet, maxSelectedConfigs)

func checkSelected(keys []config.Key) error {
	counts := make(map[string]int)
	for _, k := range keys {
		if counts[k.Namespace]++; counts[k.Namespace] > maxSet || len(keys) > maxSelectedConfigs {
			return errTooManySelected
		}
	}
	return nil
}

// SelectedMatches returns the selected matches, without searching secrets. It leaves out the configurations that have none, and those
// that the caller may not view. It returns a Denied fault if the caller may edit none of the configurations.
func (o Configs) SelectedMatches(ctx context.Context, c Caller, s Selection) (list []Selected, _ error) {
	keys, err := o.SelectedKeys(ctx, c, s)
	if err != nil {
		return nil, err
	}
	if len(keys) > 0 && !slices.ContainsFunc(keys, c.viewsAndWrites) {
		if err := o.AllowEdit(c, keys[0]); err != nil {
			return nil, err
		}
	}
	picks := make(map[config.Key][]Pick)
	for _, p := range s.Picks {
		if !p.isWhole() {
			picks[p.Key] = append(picks[p.Key], p)
		}
	}
	total := 0
	for _, k := range keys {
		if !c.views(k) {
			continue
		}
		one, count := o.matchesOf(s.Query, k)
		if total += count; total > maxSelectedMatches {
			return nil, fault.New(fault.Invalid, "the selection has more than %d matches; narrow the search down", maxSelectedMatches)
		}
		if own := picks[k]; own != nil {
			one.narrow(own, s.All)
		}
		if len(one.Hits) > 0 || one.IsStale {
			list = append(list, one)
		}
	}
	return list, nil
}

// matchesOf returns the matches in a configuration, and their number. Their offsets refer to Content.Masked.
func (o Configs) matchesOf(q search.Query, k config.Key) (s Selected, count int) {
	s.Key = k
	it := o.d.Configs.Item(k)
	if it == nil {
		return s, 0
	}
	masked := *o.d.Configs.Secrets.HideItem(it)
	if it.Formal != nil {
		editable := *it.Formal
		editable.Content = o.formalContent(it.Formal).Masked()
		masked.Formal, s.Revision = &editable, editable.Revision
	}
	s.Hits, count = search.MatchesIn(q, k, &masked)
	return s, count
}

// narrow keeps the picked matches or, for `excludes`, the others.
func (s *Selected) narrow(picks []Pick, excludes bool) {
	if s.IsStale = slices.ContainsFunc(picks, func(p Pick) bool { return p.Revision != s.Revision }); s.IsStale {
		s.Hits = nil
		return
	}
	s.Hits = slices.DeleteFunc(s.Hits, func(h search.Hit) bool {
		return excludes == slices.ContainsFunc(picks, func(p Pick) bool { return p.First <= h.Number && h.Number <= p.Last })
	})
}
