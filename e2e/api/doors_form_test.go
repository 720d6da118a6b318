package api

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// step is a form that the user fills in and submits. The fields that it doesn't name keep their rendered values.
type step struct {
	// form is the path to which the form is sent.
	form string
	// with selects one of several such forms on the page, by a field that it has: "name=value".
	with string
	// set has the values that the user enters. For checkboxes, it lists those to tick, separated by commas, or is "*" for all.
	set map[string]string
	// upload has a file for a field, as its name and content.
	upload map[string][2]string
	// press names the button by its text or "name=value". Without it, the row is played with Enter, and with the filled button.
	press string
}

// formDoor is a way through the console, without scripts.
type formDoor struct {
	*door
	pressesFilled bool
}

func (d formDoor) String() string {
	name := "form" + strings.ReplaceAll(strings.TrimPrefix(d.steps[len(d.steps)-1].form, "/console"), "/", " ")
	if d.pressesFilled {
		return name + " by the filled button"
	}
	return name
}

func (d formDoor) names() (list []string) {
	for _, s := range d.steps {
		list = append(list, "form "+variable.ReplaceAllStringFunc(s.form, func(name string) string { return ":" + strings.Trim(name, "{}") }))
	}
	return list
}

// walk submits all steps but the last, and returns the forms of all steps as they were filled in. It stops early if a
// page lacks the next form, and then returns that page.
func (d formDoor) walk(w *world, extra ...input) (b *browser, forms []*form, last *document) {
	b = w.signIn(w.expand(cmp.Or(d.as, operator)))
	last = b.get(w.expand(d.page))
	for i, s := range d.steps {
		f := last.findForm(w.expand(s.form), w.expand(s.with), s.press, d.pressesFilled)
		if f == nil && len(extra) > 0 {
			return b, forms, last
		}
		if f == nil {
			w.t.Fatalf("want a form for %s %s %s, got these: %v\non the page %s", s.form, s.with, s.press, last.formActions(), last)
		}
		for name, value := range s.set {
			if err := f.enter(w.expand(name), w.expand(value)); err != nil && len(extra) == 0 {
				w.t.Fatalf("form %s: %v", s.form, err)
			}
		}
		for _, in := range extra {
			if in.place != placeOfStep(i) {
				continue
			}
			if err := f.enter(w.expand(in.name), w.expand(in.value)); err != nil {
				w.t.Fatalf("form %s, sample %v: %v", s.form, in, err)
			}
		}
		f.uploads = s.upload
		forms = append(forms, f)
		if i < len(d.steps)-1 {
			last = b.submit(f)
		}
	}
	return b, forms, last
}

func placeOfStep(i int) string { return "step " + strconv.Itoa(i+1) }

// repeatsEnter reports whether the filled buttons send the same as Enter, so that they need no play of their own.
func (d formDoor) repeatsEnter(w *world) bool {
	if !d.pressesFilled {
		return false
	}
	_, forms, _ := d.walk(w)
	return !slices.ContainsFunc(forms, func(f *form) bool { return f.differsFromEnter })
}

func (d formDoor) further(w *world) (list []input) {
	_, forms, _ := d.walk(w)
	for i, f := range forms {
		seen := map[string]bool{}
		for name := range d.steps[i].set {
			seen[w.expand(name)] = true
		}
		for _, c := range f.controls {
			if seen[c.name] || !c.isEditable {
				continue
			}
			seen[c.name] = true
			in := input{name: strings.ReplaceAll(withoutDigest(c.name), w.ns, "{ns}"), place: placeOfStep(i)}
			in.value, in.hasDefault = f.otherChoice(withoutDigest(c.name))
			in.value = strings.ReplaceAll(in.value, w.ns, "{ns}")
			list = append(list, in)
		}
	}
	return list
}

func (d formDoor) open(w *world, extra ...input) func() reply {
	b, forms, last := d.walk(w, extra...)
	return func() reply {
		if len(forms) < len(d.steps) {
			return reply{text: fmt.Sprintf("the way ended at %s", last)}
		}
		shown := b.submit(forms[len(forms)-1])
		return reply{failed: shown.failed(), text: shown.String()}
	}
}
