package stages

import (
	"cmp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/nacre-server/nacre/server/base/resource"
)

type key = resource.ConfigKey

// Pair is one file in two stages. Source is zero if only the target has it.
type Pair struct {
	Source, Target key
	// Missing means that Target doesn't exist, and is the name that it should get.
	Missing bool
}

func (p *Pair) onlyInTarget() bool { return p.Source == key{} }

// Pairs pairs the configurations of two stages whose names are equal or differ only in the stage. `sources` and
// `targets` are all configurations of their namespaces. The result has the order of `sources`, followed by the rest.
func Pairs(from, to Named, sources, targets []key) []Pair {
	sources = from.filter(sources)
	targets = to.filter(targets)
	unpaired := make(map[key]bool, len(targets))
	for _, k := range targets {
		unpaired[k] = true
	}
	list := make([]Pair, 0, len(sources))
	for _, k := range sources {
		same := key{Namespace: to.Namespace, Group: k.Group, DataID: k.DataID}
		list = append(list, Pair{Source: k, Target: same, Missing: !unpaired[same]})
		delete(unpaired, same)
	}
	for _, k := range targets {
		if unpaired[k] {
			list = append(list, Pair{Target: k})
		}
	}
	p := pairing{source: from.vocabulary(), target: to.vocabulary()}
	list = p.match(list)
	p.suggestNames(list, from, to)
	return list
}

// filter returns the configurations of a namespace that belong to the stage.
func (n Named) filter(keys []key) []key {
	if n.Word == "" {
		return keys
	}
	common := commonVocabulary()
	return slices.DeleteFunc(slices.Clone(keys), func(k key) bool {
		word, _ := common.locate(k)
		return word != n.Word
	})
}

// pairing pairs configurations whose names or groups differ only in the stage.
type pairing struct{ source, target vocabulary }

// match pairs the unpaired configurations of a list. It tries the surest reading first, and leaves ambiguous names alone.
func (p *pairing) match(list []Pair) []Pair {
	for _, acrossGroups := range []bool{false, true} {
		sources := make(map[key]candidate)
		targets := make(map[key]candidate)
		for i := range list {
			if list[i].Missing {
				p.source.addCandidate(sources, list[i].Source, i, acrossGroups)
			} else if list[i].onlyInTarget() {
				p.target.addCandidate(targets, list[i].Target, i, acrossGroups)
			}
		}
		for stem, source := range sources {
			if target, ok := targets[stem]; ok && !source.ambiguous && !target.ambiguous {
				list[source.index].Target = list[target.index].Target
				list[source.index].Missing = false
				list[target.index] = Pair{}
			}
		}
		list = slices.DeleteFunc(list, func(c Pair) bool { return c == Pair{} })
	}
	return list
}

// candidate is the configuration with the surest stage among those with one stem.
type candidate struct {
	index     int
	level     certainty
	ambiguous bool
}

func (s *vocabulary) addCandidate(found map[key]candidate, k key, index int, acrossGroups bool) {
	dataID, level := s.stemOf(k.DataID)
	stem := key{Group: k.Group, DataID: dataID}
	if acrossGroups {
		group, groupLevel := s.stemOf(k.Group)
		stem.Group = group
		level += groupLevel
	}
	switch other, exists := found[stem]; {
	case !exists || level < other.level:
		found[stem] = candidate{index: index, level: level}
	case level == other.level:
		found[stem] = candidate{level: level, ambiguous: true}
	}
}

// stemOf returns what a name has in all stages. A name with a stage never gets the stem of one without.
func (s *vocabulary) stemOf(name string) (string, certainty) {
	n, level := s.surest(name)
	if n.word != "" {
		return "*" + n.stem(), level
	}
	return n.stem(), level
}

// suggestNames proposes a name for each configuration that the target lacks, following the files that both stages have: if
// order-test.yml is paired with order-prod.yml, pay-test.yml becomes pay-prod.yml. Without such an example, the name of
// the source stage is replaced with the name of the target stage.
func (p *pairing) suggestNames(list []Pair, source, target Named) {
	if !slices.ContainsFunc(list, func(c Pair) bool { return c.Missing }) {
		return
	}
	becomes := make(map[string]string) // "" if the pairs disagree
	stays := make(map[string]bool)     // words such as "test" in names that both stages share unchanged
	learn := func(source, target string) {
		if source == target {
			n, _ := p.source.surest(source)
			stays[n.word] = true
			return
		}
		inSource, _ := p.source.surest(source)
		inTarget, _ := p.target.surest(target)
		if known, ok := becomes[inSource.word]; ok && known != inTarget.word {
			inTarget.word = ""
		}
		becomes[inSource.word] = inTarget.word
	}
	sourceRank, targetWord := source.position().rank, p.wordFor(target, list)
	rename := func(name string) string {
		n, _ := p.source.surest(name)
		if n.word == "" {
			return name
		}
		fallback := target.Word
		isSourceStage := sourceRank >= 0 && rankOf(n.word) == sourceRank
		if isSourceStage && rankOf(targetWord) != sourceRank && !stays[n.word] {
			fallback = cmp.Or(fallback, targetWord)
		}
		// The second condition keeps a Chinese word, which has no case, from counting as upper case.
		isUpper := n.word == strings.ToUpper(n.word) && n.word != lowerASCII(n.word)
		if isUpper {
			fallback = strings.ToUpper(fallback)
		}
		return n.before + cmp.Or(becomes[n.word], fallback, n.word) + n.after
	}
	taken := make(map[key]bool)
	for _, c := range list {
		if !c.Missing && !c.onlyInTarget() {
			learn(c.Source.DataID, c.Target.DataID)
			learn(c.Source.Group, c.Target.Group)
		}
		taken[c.Target] = true
	}
	for i := range list {
		c := &list[i]
		if !c.Missing {
			continue
		}
		name := key{Namespace: c.Target.Namespace, Group: rename(c.Source.Group), DataID: rename(c.Source.DataID)}
		if !taken[name] {
			c.Target = name
			taken[name] = true
		}
	}
}

// wordFor returns the word, such as "prod" or "prd", that stands for the target stage in file names. It prefers the word
// in the target's existing files, then the word in the namespace's ID or name, and then the usual word for that stage. It
// returns "" if the target's name doesn't indicate a stage.
func (p *pairing) wordFor(target Named, list []Pair) string {
	rank := target.position().rank
	if rank < 0 {
		return ""
	}
	for _, c := range list {
		if _, word := Split(c.Target.DataID); !c.Missing && rankOf(word) == rank {
			return word
		}
	}
	if n := findWord(target.Namespace, stageWords[rank]); n.word != "" && n.word[0] < utf8.RuneSelf {
		return lowerASCII(n.word)
	}
	if name := lowerASCII(target.Name); target.Name == name && rankOf(name) == rank && name[0] < utf8.RuneSelf {
		return name
	}
	return stageWords[rank][0]
}
