package stages

import (
	"regexp"
	"slices"
	"strings"
)

// wordUse says when a word for the last stage marks a namespace as production.
type wordUse int

const (
	// anywhere is for words that mark a namespace even within a longer name, as in shop-prod.
	anywhere wordUse = iota
	// alone is for words that are also part of ordinary names, as in online-shop.
	alone
	// never is for words that only put a stage last.
	never
)

// productionWords has all words for the last stage. Most marks of production aren't stored but follow from this list, and notifications
// and validation rules depend on them. So don't remove a word or narrow its use.
var productionWords = []struct {
	word string
	use  wordUse
}{
	{"prod", anywhere}, {"prd", anywhere}, {"pro", alone}, {"production", anywhere}, {"live", alone}, {"online", alone},
	{"release", never}, {"生产", anywhere}, {"线上", alone}, {"正式", alone},
}

// wordsOfProduction returns the productionWords that have one of these uses.
func wordsOfProduction(uses ...wordUse) (words []string) {
	for _, w := range productionWords {
		if slices.Contains(uses, w.use) {
			words = append(words, w.word)
		}
	}
	return words
}

var (
	productionName = compileProductionName()
	// notProduction matches names such as pre-prod and 非生产.
	notProduction = regexp.MustCompile(`(?i)((^|[^a-z])(pre|non|not|no)[-_. ]*|[预非准])(` + strings.Join(wordsOfProduction(anywhere), "|") + `)`)
)

func compileProductionName() *regexp.Regexp {
	patterns := []string{`^\s*(` + strings.Join(wordsOfProduction(alone), "|") + `)(环境)?\s*$`}
	for _, word := range wordsOfProduction(anywhere) {
		if isChinese := word[0] >= 0x80; !isChinese { // Chinese has no separators
			word = `(^|[^a-z])` + word + `([^a-z]|$)`
		}
		patterns = append(patterns, word)
	}
	return regexp.MustCompile(`(?i)` + strings.Join(patterns, "|"))
}

// IsProduction reports whether a namespace without a stored mark counts as production because of its ID or its name.
// That includes pre-prod, so that a namespace of that name keeps the protection that it has; see SuggestsProduction.
func IsProduction(id, name string) bool {
	return productionName.MatchString(id) || productionName.MatchString(name)
}

// SuggestsProduction reports whether a new namespace gets the mark of production. It is like IsProduction, but false for names such
// as pre-prod and non-prod.
func SuggestsProduction(id, name string) bool {
	return IsProduction(notProduction.ReplaceAllString(id, "-"), notProduction.ReplaceAllString(name, "-"))
}
