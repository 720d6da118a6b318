package users

import (
	"strings"

	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	views "github.com/nacre-server/nacre/views/users"
)

// reach counts the namespaces in which a user may do something, at least in a part.
type reach struct {
	namespaces, onlyPartly int
	hasProduction          bool
}

// reachOf counts the rows of a table that have any of the actions.
func reachOf(table *views.Access, actions string) (n reach) {
	for i := range table.Rows {
		r := &table.Rows[i]
		whole, some := strings.ContainsAny(r.Level, actions), false
		for _, p := range r.Parts {
			isAboutSecrets := actions == auth.Read
			some = some || strings.ContainsAny(p.Actions, actions) && !(isAboutSecrets && p.HasNoSecrets)
		}
		if !whole && !some {
			continue
		}
		n.namespaces++
		n.hasProduction = n.hasProduction || r.Protected
		if !whole {
			n.onlyPartly++
		}
	}
	return n
}

// accessSentence sums up a table.
func (v *view) accessSentence(table *views.Access) []components.State {
	w, total := table.Texts, len(table.Rows)
	edits, sees := reachOf(table, auth.Write), reachOf(table, auth.ReadWrite+auth.View)
	main, lead := edits, i18n.Fill(w.EditsSome, v.Count(edits.namespaces), v.Count(total))
	switch {
	case edits.namespaces == 0:
		main, lead = sees, i18n.Fill(w.ViewsSome, v.Count(sees.namespaces), v.Count(total))
	case edits.namespaces == total && total > 1:
		lead = i18n.Fill(w.EditsAll, v.Count(total))
	}
	switch {
	case main.namespaces == 0:
		lead = w.NoNamespace
	case main.hasProduction:
		lead = i18n.Fill(w.WithProduction, lead)
	case table.HasProduction():
		lead = i18n.Fill(w.WithoutProduction, lead)
	default:
		lead = i18n.Fill(w.End, lead)
	}
	sentence := []components.State{{Kind: "good", Text: lead}}
	add := func(text string, n int) {
		if n > 0 {
			sentence = append(sentence, components.State{Text: i18n.Fill(text, v.Count(n))})
		}
	}
	add(w.Partly, main.onlyPartly)
	add(w.ViewsMore, sees.namespaces-main.namespaces)
	if table.ReadsAll {
		return append(sentence, components.State{Kind: "wait", Text: w.ReadsAllSentence})
	}
	add(w.ReadsSecrets, reachOf(table, auth.Read).namespaces)
	return sentence
}
