package outcomeview

import (
	"regexp"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/base/stages"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/views/i18n"
	views "github.com/nacre-server/nacre/views/outcome"
	"github.com/nacre-server/nacre/views/publish"
	"github.com/nacre-server/nacre/web/console/page"
)

// Vocabulary has the words that some texts can consist of, in lower case. A search uses it to skip texts that are slow to build.
type Vocabulary string

// NewVocabulary returns the vocabulary of texts whose placeholders stand for counts, or for the names of namespaces that the user
// may view.
func NewVocabulary(r *page.Request, texts ...string) Vocabulary {
	all := []string{r.NamespaceName(resource.DefaultNamespace)}
	for _, text := range texts {
		for _, count := range []any{"1", "2"} { // singular and plural
			all = append(all, i18n.Fill(text, slices.Repeat([]any{count}, strings.Count(text, "%s"))...))
		}
	}
	for _, ns := range r.Ops.Namespaces.List(r.Caller()) {
		all = append(all, r.NamespaceName(ns.ID))
	}
	return Vocabulary(strings.ToLower(strings.Join(all, " ")))
}

// UsualWords returns the vocabulary of the line and the details of an outcome, unless ops.Outcomes.MayHaveTrouble selects its change.
func UsualWords(r *page.Request) Vocabulary {
	w := views.TextsIn(r.Words)
	return NewVocabulary(r, publish.ProgressTextsIn(r.Words).Stages.Published,
		w.Unknown, w.Superseded, w.Undone, w.Received, w.NoClients, w.OnCanary, w.Left, w.Checking, w.NotChecked, w.PromotedTo)
}

// partOfCount matches any part of a count such as 1,200/1,350+.
var partOfCount = regexp.MustCompile(`^[0-9]{0,3}([,/+][0-9]{0,3})*$`)

// MayHave reports whether a word or a phrase can be a part of one of the texts.
func (v Vocabulary) MayHave(phrase string) bool {
	for word := range strings.FieldsSeq(strings.ToLower(phrase)) {
		word = strings.Trim(word, ",·")
		if !strings.Contains(string(v), word) && !partOfCount.MatchString(word) {
			return false
		}
	}
	return true
}

// MayHaveFor reports whether one of the phrases can be in the outcome of a file because of the names that the file has in other stages,
// as in "Promoted to shop-prod.yml".
func (v Vocabulary) MayHaveFor(k config.Key, phrases []string) bool {
	others := stages.Renamed(k)
	if others == nil {
		return false
	}
	names := []string{string(v)}
	for _, other := range others {
		names = append(names, strings.ToLower(other.DataID))
	}
	return slices.ContainsFunc(phrases, Vocabulary(strings.Join(names, " ")).MayHave)
}
