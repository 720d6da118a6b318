package ops

import (
	"iter"
	"slices"

	"github.com/nacre-server/nacre/server/base/apprecords"
	"github.com/nacre-server/nacre/server/base/stages"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
)

// wordsWithin returns the words of the stages that share a namespace, as far as the caller may view their files.
func (o Stages) wordsWithin(c Caller, namespace string) []string {
	all := cached(o.d.stageWords, o.d.Search.Generation(), func() []string { return stages.Within(o.keysIn(namespace)) }, namespace)
	keep := c.configs(auth.View, namespace)
	if len(all) == 0 || keep == nil {
		return all
	}
	return stages.Within(slices.DeleteFunc(o.keysIn(namespace), func(k config.Key) bool { return !keep(k) }))
}

// irregularNames has the files of two stages that are not simply one name in two namespaces.
type irregularNames struct {
	// pairs has those of the source. Their targets have no namespace.
	pairs        map[config.Key]stages.Pair
	onlyInTarget []config.Key
}

func (o Stages) irregularNames(from, to stages.Stage) *irregularNames {
	source, target := o.named(from), o.named(to)
	return cached(o.d.stagePairs, o.d.Search.Generation(), func() *irregularNames {
		names := &irregularNames{pairs: make(map[config.Key]stages.Pair)}
		for _, p := range stages.Pairs(source, target, o.keysIn(from.Namespace), o.keysIn(to.Namespace)) {
			isRegular := !p.Missing && from.Word+to.Word == "" && p.Source.Group == p.Target.Group && p.Source.DataID == p.Target.DataID
			if p.Source.DataID == "" {
				names.onlyInTarget = append(names.onlyInTarget, p.Target)
			} else if !isRegular {
				p.Target.Namespace = "" // this text may belong to a request
				names.pairs[p.Source] = p
			}
		}
		return names
	}, source, target)
}

// entryPair is a pair of names with their files. The target is nil if it doesn't exist.
type entryPair struct {
	stages.Pair
	source, target *config.Entry
}

// pairNames pairs files of the source with those of the target. It needn't look at others if the target has the same names.
func (o Stages) pairNames(from, to stages.Stage, files iter.Seq[config.Key]) iter.Seq[entryPair] {
	return func(yield func(entryPair) bool) {
		var irregular *irregularNames
		for k := range files {
			p := entryPair{source: Configs(o).formal(k)}
			if p.source == nil || apprecords.Is(k) {
				continue
			}
			p.Pair = stages.Pair{Source: k, Target: config.Key{Namespace: to.Namespace, Group: k.Group, DataID: k.DataID}}
			p.target = Configs(o).formal(p.Target)
			if from.Word+to.Word != "" || p.target == nil {
				if irregular == nil {
					irregular = o.irregularNames(from, to)
				}
				p.Pair = irregular.pairs[k]
				p.Target.Namespace = to.Namespace
				p.target = Configs(o).formal(p.Target)
			}
			isTaken := p.Missing && p.target != nil // its name belongs to a file of another stage
			if p.Source == k && !isTaken && !yield(p) {
				return
			}
		}
	}
}

// OnlyInTarget returns the files of a stage that the caller may view, and that have no counterpart in the source.
func (o Stages) OnlyInTarget(c Caller, from, to stages.Stage) []config.Key {
	return withoutAny(o.irregularNames(from, to).onlyInTarget, func(k config.Key) bool { return !c.views(k) })
}
