package editor

import (
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/edit"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page"
)

const pathName = page.PathEdit + "/name"

// isTaken reports whether the form would create a configuration that exists. A request or an undo is merged instead,
// because its name is fixed.
func (v *view) isTaken(wk *form) bool {
	return wk.isNew() && wk.request.id == 0 && wk.undo == 0 && v.publishedOf(wk.key, "") != nil
}

// takenName returns the refusal of a new configuration's name, with a link to the one that has it. It is zero for a free name.
func (v *view) takenName(wk *form) (m edit.TakenName) {
	if v.isTaken(wk) {
		w := edit.TextsIn(v.Words)
		m.Text = w.NameTaken
		m.Link = components.Tab{Href: page.ConfigURL(wk.key, page.TabContent), Text: i18n.Fill(w.OpenTaken, wk.key.DataID)}
	}
	return m
}

// checkName answers the editor while the user types a name.
func (v *view) checkName() error {
	return v.Render(edit.NameRefusal(v.takenName(&form{key: v.typedKey()})))
}

// copyOf fills a new form from the configuration that the request names as its original, if any. Secrets stay placeholders,
// which the editor marks as missing.
func (v *view) copyOf(wk *form) error {
	from := config.Key{Namespace: v.Ctx.Query("fromNs"), Group: v.Ctx.Query("fromGroup"), DataID: v.Ctx.Query("fromDataId")}
	if from.DataID == "" {
		return nil
	}
	h := v.publishedOf(from, "")
	if h == nil {
		return config.NotFound(from)
	}
	if e := v.notEditable(h.content); e != nil {
		return fault.New(fault.Invalid, "%s", e.Text)
	}
	*wk = formOf(wk.key, "", h)
	wk.base = 0
	wk.Tags = resource.CopiedTags(wk.Tags, nil)
	return nil
}
