package page

import (
	"bytes"
	"maps"
	"slices"
	"strings"

	"golang.org/x/net/html"

	"github.com/nacre-server/nacre/views/components"
)

// refill puts what the user has entered back into the refused form of a rendered page. A form is that one if it has the same action
// and hidden fields. So if a colleague has changed the form's object, the page shows their values, and no older ones overwrite them.
func (f *refusal) refill(page *bytes.Buffer) error {
	root, err := html.Parse(bytes.NewReader(page.Bytes()))
	if err != nil {
		return err
	}
	for _, elements := range formsOf(root) {
		if slices.ContainsFunc(elements, f.sendsToAction) && !slices.ContainsFunc(elements, f.isOtherHiddenField) {
			f.fill(elements)
		}
	}
	page.Reset()
	return html.Render(page, root)
}

// formsOf returns the elements of each form: the form itself, those within it, and those that name it in their attribute "form".
func formsOf(root *html.Node) (forms [][]*html.Node) {
	outside := make(map[string][]*html.Node)
	for n := range root.Descendants() {
		if id := attribute(n, "form"); id != "" {
			outside[id] = append(outside[id], n)
		}
	}
	for form := range root.Descendants() {
		if form.Type != html.ElementNode || form.Data != "form" {
			continue
		}
		elements := []*html.Node{form}
		for n := range form.Descendants() {
			if n.Type == html.ElementNode && !hasAttribute(n, "form") {
				elements = append(elements, n)
			}
		}
		forms = append(forms, append(elements, outside[attribute(form, "id")]...))
	}
	return forms
}

func (f *refusal) sendsToAction(n *html.Node) bool {
	action, _, _ := strings.Cut(attribute(n, "action")+attribute(n, "formaction"), "#")
	return action == f.action
}

func (f *refusal) isOtherHiddenField(n *html.Node) bool {
	name := attribute(n, "name")
	isOfAllForms := name == "csrf" || name == components.FieldFormPage
	return attribute(n, "type") == "hidden" && !isOfAllForms && !f.has(name, attribute(n, "value"))
}

// has reports whether a value was sent. Browsers send all line breaks as CR LF.
func (f *refusal) has(name, value string) bool {
	return slices.ContainsFunc(f.fields[name], func(sent string) bool {
		return strings.ReplaceAll(sent, "\r\n", "\n") == value
	})
}

// fill sets the fields of one form. Passwords and confirmations must be typed again.
func (f *refusal) fill(elements []*html.Node) {
	texts := maps.Clone(f.fields) // what is left for further fields of the same name
	for _, n := range elements {
		name, kind := attribute(n, "name"), attribute(n, "type")
		isTypedAgain := kind == "password" || kind == "file" || name == "typed"
		if name == "" || isTypedAgain || hasAttribute(n, "disabled") {
			continue
		}
		switch {
		case kind == "checkbox", kind == "radio":
			value := "on"
			if hasAttribute(n, "value") {
				value = attribute(n, "value")
			}
			setFlag(n, "checked", f.has(name, value))
		case len(texts[name]) == 0:
		case n.Data == "select":
			for option := range n.Descendants() {
				if option.Type == html.ElementNode && option.Data == "option" {
					setFlag(option, "selected", f.has(name, attribute(option, "value")))
				}
			}
		case n.Data == "input", n.Data == "textarea":
			if kind != "hidden" && setText(n, strings.ReplaceAll(texts[name][0], "\r\n", "\n")) {
				unfold(n)
			}
			texts[name] = texts[name][1:]
		}
	}
}

// setText gives a field a text, and reports whether it had another one.
func setText(n *html.Node, text string) (isChanged bool) {
	if n.Data == "input" {
		isChanged = attribute(n, "value") != text
		setFlag(n, "value", false)
		n.Attr = append(n.Attr, html.Attribute{Key: "value", Val: text})
		return isChanged
	}
	if n.FirstChild == nil {
		n.AppendChild(&html.Node{Type: html.TextNode})
	}
	isChanged = n.FirstChild.Data != text
	n.FirstChild.Data = text
	return isChanged
}

// unfold opens the folds around a field. A dialog stays closed, because it would cover the reason.
func unfold(field *html.Node) {
	for n := range field.Ancestors() {
		switch n.Data {
		case "dialog":
			return
		case "details":
			setFlag(n, "open", true)
		}
	}
}

func attribute(n *html.Node, name string) string {
	for _, a := range n.Attr {
		if a.Key == name {
			return a.Val
		}
	}
	return ""
}

func hasAttribute(n *html.Node, name string) bool {
	return slices.ContainsFunc(n.Attr, func(a html.Attribute) bool { return a.Key == name })
}

func setFlag(n *html.Node, name string, isSet bool) {
	n.Attr = slices.DeleteFunc(n.Attr, func(a html.Attribute) bool { return a.Key == name })
	if isSet {
		n.Attr = append(n.Attr, html.Attribute{Key: name})
	}
}
