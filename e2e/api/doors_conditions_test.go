package api

import (
	"slices"
	"strings"
)

// conditionFields lists, by the path of a form, the hidden fields that say what its page showed. A form that is missing here is
// still checked by withoutHiddenFields.
func conditionFields() map[string][]string {
	return map[string][]string{
		"/console/config/canary/promote":         {"revision"},
		"/console/config/canary/widen":           {"revision"},
		"/console/draft/drop":                    {"version"},
		"/console/requests/request":              {"updates"},
		"/console/instance":                      {"shown", "edit"},
		"/console/instance/reset":                {"shown"},
		"/console/instance/remove":               {"shown"},
		"/console/instance/undo":                 {"shown"},
		"/console/service/delete":                {"shown"},
		"/console/service/cluster":               {"shown"},
		"/console/service/settings":              {"shown"},
		"/console/services/locks/release":        {"token"},
		"/console/settings/namespaces/edit":      {"stored"},
		"/console/settings/namespaces/remove":    {"preview"},
		"/console/settings/notifications/target": {"stored"},
		"/console/settings/notifications/remove": {"modified"},
		"/console/settings/rules/edit":           {"version"},
		"/console/settings/rules/remove":         {"version", "modified"},
		"/console/settings/users/access":         {"shown"},
		"/console/settings/users/remove":         {"shown"},
		"/console/settings/users/role/access":    {"shown", "members"},
		"/console/settings/users/role/remove":    {"shown"},
	}
}

// conditionsOf returns the conditions that a form sends and needs.
func conditionsOf(f *form) []string {
	values, names := f.values(), conditionFields()[f.address.Path]
	switch isRollout := values.Has("rollout"); {
	case f.address.Path == "/console/config/canary/steer" && values.Get("do") != "update":
		names = []string{"events"}
	case f.address.Path == "/console/config/canary/steer", f.address.Path == "/console/config/canary/stop" && !isRollout:
		names = []string{"revision"}
	case values.Get("do") == "comment":
		return nil
	}
	return slices.DeleteFunc(names, func(name string) bool { return !values.Has(name) })
}

// without returns a copy of a form that lacks a hidden field.
func (f *form) without(name string) *form {
	other := *f
	other.controls = slices.DeleteFunc(slices.Clone(f.controls), func(c *control) bool { return c.name == name && !c.isEditable })
	return &other
}

// withoutCondition checks that a form is refused, and stores nothing, if its condition is missing or malformed.
func (p *play) withoutCondition() {
	d, isForm := p.entrance.(formDoor)
	if !isForm {
		return
	}
	w := p.untouched()
	b, forms, _ := d.walk(w)
	if len(forms) > 1 { // an earlier step may have left a draft
		p.spare = nil
	}
	last, before := forms[len(forms)-1], w.stored()
	for _, name := range conditionsOf(last) {
		malformed := last.without(name)
		malformed.controls = append(malformed.controls, &control{name: name, value: "%", isSelected: true})
		for state, f := range map[string]*form{"missing": last.without(name), "malformed": malformed} {
			shown := b.submit(f)
			if after := w.stored(); !shown.failed() || after != before {
				p.spare = nil
				p.t.Fatalf("with the field %s %s, want a refusal that stores nothing, got %s\n%s", name, state, shown, difference(before, after))
			}
		}
	}
}

// withoutHiddenFields is like besideColleague, but leaves out each hidden field in turn. So it finds any condition that is optional.
func (p *play) withoutHiddenFields() {
	a := p.action
	d, isForm := p.entrance.(formDoor)
	if !isForm || d.unguarded != "" || a.meanwhile == nil {
		return
	}
	w := p.untouched()
	p.spare = nil
	b, forms, _ := d.walk(w)
	a.meanwhile(w)
	last, theirs := forms[len(forms)-1], w.stored()
	tried := map[string]bool{"csrf": true}
	for _, c := range last.controls {
		if c.isEditable || tried[c.name] {
			continue
		}
		tried[c.name] = true
		shown := b.submit(last.without(c.name))
		after := w.stored()
		keepsTheirs := after == theirs || a.survives != "" && strings.Contains(after, a.survives)
		if !keepsTheirs {
			p.t.Fatalf("without the field %s, want the colleague's write to stay, got %s\n%s", c.name, shown, difference(theirs, after))
		}
	}
}
