package signin

import (
	"cmp"
	"encoding/json"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/base/excerpt"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/login"
	"github.com/nacre-server/nacre/web/console/page"
)

// If a form is submitted after the session has expired, the console shows the input again after the login. On that page,
// maxLabels limits the number of field labels taken from the form, and maxTextShown the bytes of each label and value.
const (
	maxLabels    = 50
	maxTextShown = 400
)

// wording has the title, button text and labels that a form showed when it was submitted, so that the input can be shown
// again after an expired session. static/src/wording.ts sends these texts with each form.
type wording struct {
	Title, Button string
	// Fields has the fields that the user has changed.
	Fields []fieldLabel
}

type fieldLabel struct {
	Name, Label string
	// Choice is the state of a checkbox or the text of a selected option. It is "" for a text field.
	Choice string
}

// wording returns the title, button text and labels that the browser sent with the form. They are empty if JavaScript is disabled.
func (f *keptForm) wording() (own wording) {
	if json.Unmarshal([]byte(f.value(page.FieldWording)), &own) != nil {
		return wording{}
	}
	own.Fields = own.Fields[:min(len(own.Fields), maxLabels)]
	return own
}

// commonLabels returns the labels of fields that many forms have, such as the namespace, the data ID and the content.
// When a form's input is shown again after an expired session, these fields appear if they have a value, even if they
// were hidden or unchanged in the form.
func (v *view) commonLabels() []fieldLabel {
	p, w := &v.Words.Parts, login.TextsIn(v.Words)
	return []fieldLabel{
		{Name: "ns", Label: p.Namespace}, {Name: "group", Label: p.Group}, {Name: "dataId", Label: p.DataID},
		{Name: "user", Label: w.User}, {Name: "name", Label: w.ResubmitName}, {Name: "desc", Label: p.Desc},
		{Name: "content", Label: p.Content}, {Name: "comment", Label: w.ResubmitComment},
	}
}

// describe returns the values of a submitted form, each with its label, for the user to check before resubmitting. Fields
// without a label, such as revisions, are left out.
func (v *view) describe(f *keptForm, own []fieldLabel) (facts []components.Fact) {
	common := slices.DeleteFunc(v.commonLabels(), func(l fieldLabel) bool {
		return f.value(l.Name) == "" || slices.ContainsFunc(own, func(x fieldLabel) bool { return x.Name == l.Name })
	})
	// Secrets in the submitted content are hidden again, because the user may have revealed them in the editor.
	k := config.Key{Namespace: f.value("ns"), Group: f.value("group"), DataID: f.value("dataId")}
	shown := map[string]string{"ns": v.NamespaceName(k.Namespace)}
	if content := f.value("content"); content != "" {
		shown["content"] = v.Ops.Configs.AsContent(k, f.value("type"), []byte(content)).String()
	}
	for _, l := range append(common, own...) {
		if !f.omits(l.Name) {
			value := cmp.Or(l.Choice, shown[l.Name], f.value(l.Name), v.Words.Parts.None)
			facts = append(facts, components.Fact{Name: shorten(l.Label), Value: shorten(value), Mono: l.Name == "content"})
		}
	}
	return facts
}

func shorten(text string) string {
	if len(text) > maxTextShown {
		return excerpt.LimitBytes(text, maxTextShown) + "…"
	}
	return strings.ToValidUTF8(text, "")
}
