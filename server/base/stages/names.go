package stages

import (
	"cmp"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/base/resource"
)

// stageWords has one line for each stage, with the words that teams use for it in names.
var stageWords = [][]string{
	{"dev", "develop", "development", "daily", "local", "开发"},
	{"test", "testing", "tst", "qa", "sit", "fat", "fws", "ci", "int", "integration", "测试"},
	{"uat", "acc", "acceptance", "验收"},
	{"perf", "lpt", "stress", "压测"},
	{"stage", "staging", "stg", "stag", "pre", "preprod", "pre-prod", "pre_prod", "pre-production", "prepub", "prerelease", "pre-release", "preview", "预发", "预生产"},
	{"gray", "grey", "canary", "alpha", "beta", "灰度"},
	{"demo", "sandbox", "演示", "沙箱"},
	wordsOfProduction(anywhere, alone, never),
}

// allWords lists every word that is recognized as the name of a stage, such as "dev" or "prod".
var allWords = slices.Concat(stageWords...)

// rankOf returns the position of a stage's name in the usual order of stages, as an index into stageWords. It ignores case
// and trailing digits, so "TEST2" ranks like "test". It returns -1 for an unknown word.
func rankOf(word string) int {
	word = strings.TrimRight(lowerASCII(word), "0123456789")
	return slices.IndexFunc(stageWords, func(words []string) bool { return slices.Contains(words, word) })
}

// Split removes a trailing stage name, written like a Spring profile, from a data ID: orders-test.yml yields orders.yml and
// "test". Any other data ID is returned unchanged, with an empty word.
func Split(dataID string) (stem, word string) {
	name, extension := cutExtension(dataID)
	last := strings.LastIndexByte(name, '-')
	if last <= 0 {
		return dataID, ""
	}
	// The second-to-last dash is tried first, because a stage's name can contain a dash, as in orders-pre-prod.yml.
	for _, dash := range []int{strings.LastIndexByte(name[:last], '-'), last} {
		if dash > 0 && rankOf(name[dash+1:]) >= 0 {
			return name[:dash] + extension, lowerASCII(name[dash+1:])
		}
	}
	return dataID, ""
}

func cutExtension(dataID string) (name, extension string) {
	if dot := strings.LastIndexByte(dataID, '.'); dot >= 0 {
		return dataID[:dot], dataID[dot:]
	}
	return dataID, ""
}

// inheriting lists the profile names for which a file such as app-dev.yml is taken to inherit from app.yml. Don't add
// names: doing so would change the results of existing validation rules.
var inheriting = strings.Fields("dev develop development local test testing ci int integration sit qa uat stage staging pre preprod " +
	"prod prd production live demo")

// BaseOf returns the configuration that Spring loads before a profile's file, such as app.yml for app-dev.yml. Only the
// names in `inheriting` and the ID of the file's namespace count as profiles.
func BaseOf(k resource.ConfigKey) (base resource.ConfigKey, ok bool) {
	name, extension := cutExtension(k.DataID)
	for _, word := range append([]string{k.Namespace}, inheriting...) {
		dash := len(name) - len(word) - 1
		if dash > 0 && name[dash] == '-' && strings.EqualFold(name[dash+1:], word) {
			k.DataID = name[:dash] + extension
			return k, word != ""
		}
	}
	return k, false
}

// vocabulary finds the stage in the names of one namespace. Its words are in lower case.
type vocabulary struct {
	// own has the ID and name of the namespace, and the words for a stage in these. related adds their synonyms.
	own, related []string
	all          []string
}

func vocabularyOf(id, name string) vocabulary {
	names := []string{lowerASCII(id), lowerASCII(name)}
	s := vocabulary{own: slices.Clone(names), related: slices.Clone(names), all: allWords}
	text := strings.Join(names, " ")
	for _, words := range stageWords {
		for _, word := range words {
			isChinese := word[0] >= 0x80 // which has no separators
			if isChinese && strings.Contains(text, word) || findWord(text, []string{word}).word != "" {
				s.own = append(s.own, word)
				s.related = append(s.related, words...)
			}
		}
	}
	return s
}

// lowerASCII keeps the length of a text, unlike strings.ToLower.
func lowerASCII(text string) string {
	b := []byte(text)
	for i, c := range b {
		if 'A' <= c && c <= 'Z' {
			b[i] = c + 'a' - 'A'
		}
	}
	return string(b)
}

// stagedName is a name that is split around its stage. Without one, all of it is in `before`.
type stagedName struct{ before, word, after string }

const separators = "-_.: "

// findWord splits a name at the last of these words, preferring the longest. A number may follow it, as in test2.
func findWord(name string, words []string) stagedName {
	lower := lowerASCII(name)
	isBoundary := func(i int) bool { return i < 0 || i == len(name) || strings.IndexByte(separators, name[i]) >= 0 }
	found := stagedName{before: name}
	foundEnd := 0
	for start := range len(name) {
		if !isBoundary(start - 1) {
			continue
		}
		for _, word := range words {
			rest, ok := strings.CutPrefix(lower[start:], word)
			if !ok || word == "" {
				continue
			}
			end := len(name) - len(strings.TrimLeft(rest, "0123456789"))
			if isBoundary(end) && end > foundEnd {
				found = stagedName{name[:start], name[start:end], name[end:]}
				foundEnd = end
			}
		}
	}
	return found
}

// stem returns what is the same in all stages.
func (n stagedName) stem() string {
	stem := n.before + n.after
	if n.word != "" {
		stem = strings.TrimLeft(strings.TrimRight(n.before, separators)+n.after, separators)
	}
	if rest, ok := strings.CutSuffix(stem, ".yaml"); ok {
		return rest + ".yml"
	}
	return stem
}

// certainty says which words count as a stage. Higher values accept more.
type certainty int

const (
	ownStage     certainty = iota // the namespace is named after it
	relatedStage                  // a synonym of that
	anyStage
)

// plainStages mean a stage wherever they are in a name. Other words also begin ordinary names, as in pre-order.yml.
var plainStages = []string{"dev", "test", "qa", "sit", "uat", "staging", "prod", "prd"}

func (s *vocabulary) split(name string, level certainty) stagedName {
	if level == ownStage {
		n := findWord(name, s.own)
		if findWord(n.after, plainStages).word != "" { // as in shop-prod.yml in the namespace shop
			return stagedName{before: name}
		}
		return n
	}
	words := s.related
	if level == anyStage {
		words = s.all
	}
	n := findWord(name, words)
	isLast := n.after == "" || strings.LastIndexAny(n.after, separators) == 0 && n.after[0] == '.'
	if isLast || slices.Contains(plainStages, lowerASCII(n.word)) {
		return n
	}
	if level == anyStage {
		return findWord(name, plainStages)
	}
	return stagedName{before: name}
}

// surest splits a name at its most certain stage.
func (s *vocabulary) surest(name string) (stagedName, certainty) {
	for level := ownStage; level <= anyStage; level++ {
		if n := s.split(name, level); n.word != "" {
			return n, level
		}
	}
	return stagedName{before: name}, anyStage
}

// commonVocabulary knows only the usual words, since the name of a shared namespace is no stage.
func commonVocabulary() vocabulary { return vocabulary{all: allWords} }

// locate returns the stage of a configuration in lower case, "" for none, and its key without the stage.
func (s *vocabulary) locate(k resource.ConfigKey) (word string, stem resource.ConfigKey) {
	name, _ := s.surest(k.DataID)
	group, _ := s.surest(k.Group)
	return lowerASCII(cmp.Or(name.word, group.word)), resource.ConfigKey{Group: group.stem(), DataID: name.stem()}
}

// WordOf returns the stage that the data ID or group of a configuration names, in lower case. It is "" for none.
func WordOf(k resource.ConfigKey) string {
	common := commonVocabulary()
	word, _ := common.locate(k)
	return word
}

// Renamed returns the names that a configuration with a stage in its name may have in other stages of its namespace. It
// returns nil for other configurations.
func Renamed(k resource.ConfigKey) (keys []resource.ConfigKey) {
	common := commonVocabulary()
	name, _ := common.surest(k.DataID)
	group, _ := common.surest(k.Group)
	if name.word+group.word == "" {
		return nil
	}
	for _, word := range common.all {
		other := resource.ConfigKey{Namespace: k.Namespace, Group: group.with(word), DataID: name.with(word)}
		if other != k {
			keys = append(keys, other)
		}
	}
	return keys
}

// with returns the name with another stage, in the same case.
func (n stagedName) with(word string) string {
	switch n.word {
	case "":
		return n.before
	case strings.ToUpper(n.word):
		word = strings.ToUpper(word)
	}
	return n.before + word + n.after
}
