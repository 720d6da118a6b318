package namespaces

import (
	"cmp"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/domain/namespace"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	views "github.com/nacre-server/nacre/views/namespaces"
	"github.com/nacre-server/nacre/web/console/page"
)

// The values of the field "previous" that name no namespace. No ID has an asterisk.
const (
	followNames = "*names"
	firstStage  = "*first"
)

// storedPrevious returns the value of the field "previous" for a namespace.
func (v *view) storedPrevious(id string) string {
	for _, s := range v.Ops.Stages.List(v.Caller()) {
		if s.Namespace == id && s.Stored {
			return cmp.Or(s.Previous.Namespace, firstStage)
		}
	}
	return followNames
}

// stageChoice returns the selection of the stage that a namespace comes after.
func (v *view) stageChoice(id, selected string) (m views.StageChoice) {
	w := views.TextsIn(v.Words)
	var own ops.StageInfo
	for _, s := range v.Ops.Stages.List(v.Caller()) {
		if s.Namespace == id {
			own = s
		}
		if s.Previous.Namespace == id {
			m.Steps = append(m.Steps, components.Tab{Text: v.NamespaceName(id) + " → " + s.Name, Href: page.PendingURL(s.Previous, s.Stage)})
		}
	}
	detected := w.NothingDetected
	if own.Previous.Namespace != "" {
		previous := v.Ops.Stages.Name(own.Previous)
		detected = i18n.Fill(w.Detected, previous)
		m.Steps = append([]components.Tab{{Text: previous + " → " + own.Name, Href: page.PendingURL(own.Previous, own.Stage)}}, m.Steps...)
	}
	if own.Stored {
		detected = w.Detect
	}
	m.Options = page.Select(selected, components.Option{Value: followNames, Text: detected}, components.Option{Value: firstStage, Text: w.FirstStage})
	for _, n := range v.FindNamespaces("") {
		if n.ID != id {
			m.Namespaces = append(m.Namespaces, components.Option{Value: n.ID, Text: cmp.Or(n.Name, n.ID), Selected: n.ID == selected})
		}
	}
	isOffered := func(o components.Option) bool { return o.Selected }
	if !slices.ContainsFunc(slices.Concat(m.Options, m.Namespaces), isOffered) { // otherwise saving any setting would change it
		m.Namespaces = append(m.Namespaces, components.Option{Value: selected, Text: selected, Selected: true})
	}
	return m
}

// stageOrderOf returns the order that a value of the field "previous" selects, nil for an empty value.
func stageOrderOf(value string) *ops.StageOrder {
	switch value {
	case "":
		return nil
	case followNames:
		return &ops.StageOrder{}
	case firstStage:
		return &ops.StageOrder{Previous: new("")}
	}
	return &ops.StageOrder{Previous: &value}
}

// sortByStage puts the namespaces that are stages first, each after its predecessor.
func sortByStage(list []*namespace.Namespace, chains []ops.StageInfo) {
	position := make(map[string]int, len(chains))
	for i, s := range chains {
		// The positions of stages are negative, so that they sort before all other namespaces, for which the map returns 0.
		position[s.Namespace] = i - len(chains)
	}
	slices.SortStableFunc(list, func(a, b *namespace.Namespace) int { return position[a.ID] - position[b.ID] })
}

// previousStage returns a link, named after the stage that precedes the namespace `id`, to the changes that await promotion
// from that stage. It returns the zero value if no stage precedes the namespace.
func (v *view) previousStage(id string, chains []ops.StageInfo) components.Tab {
	for _, s := range chains {
		if s.Namespace == id && s.Previous.Namespace != "" {
			return components.Tab{Text: v.Ops.Stages.Name(s.Previous), Href: page.PendingURL(s.Previous, s.Stage)}
		}
	}
	return components.Tab{}
}

// answer returns the summary above the list of namespaces: their number and, if the stages form one chain without
// branches, their order, such as "dev → test → prod".
func (v *view) answer(chains []ops.StageInfo) []components.State {
	w := views.TextsIn(v.Words)
	answer := []components.State{{Kind: "good", Text: i18n.Fill(w.Total, v.Count(len(v.FindNamespaces(""))))}}
	if v.IsAdmin() {
		answer = append(answer, components.State{Text: w.AdminsWrite})
	}
	var names []string
	for i, s := range chains {
		if i > 0 && s.Previous != chains[i-1].Stage {
			return answer
		}
		names = append(names, s.Name)
	}
	if len(names) > 1 {
		answer = append(answer, components.State{Text: i18n.Fill(w.Order, strings.Join(names, " → "))})
	}
	return answer
}
