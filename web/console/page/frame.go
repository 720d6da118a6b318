package page

import (
	"fmt"
	"strconv"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/static"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/layout"
)

// Frame returns the layout around a page: navigation, preferences and notices. `section` is the path of the current
// section, "" for none.
func (r *Request) Frame(title, section string) layout.Page {
	w, f := r.Words, &r.Words.Frame
	p := layout.Page{
		Words: w, Title: title, Version: r.Version, Theme: theme(r.Ctx), Nonce: r.nonce, ServerMs: strconv.FormatInt(clock.Millis(r.Clock), 10),
		CSS: static.URL("console.css"), JS: static.URL("console.js"), Icon: static.URL("icon.svg"), Font: static.URL("inter.woff2"),
		CurrentURL: r.Here(), AnswersForm: r.IsWrite() || r.refusal() != nil,
	}
	if refused := r.refusal(); refused != nil {
		p.Refusal = refused.reason
	}
	for _, other := range i18n.All {
		p.Languages = append(p.Languages, layout.Choice{Tag: other.Tag, Name: other.Name, Href: r.preferenceURL("lang", other.Tag), Current: other == w})
	}
	for _, t := range []layout.Choice{{Tag: "auto", Name: f.ThemeAuto}, {Tag: "light", Name: f.ThemeLight}, {Tag: "dark", Name: f.ThemeDark}} {
		t.Href, t.Current = r.preferenceURL("theme", t.Tag), t.Tag == p.Theme
		p.Themes = append(p.Themes, t)
	}
	if r.Settings.Insecure && !r.Settings.Auth {
		p.Insecure = fmt.Sprintf(f.InsecureText, r.Settings.HTTPAddr)
	}
	p.Announces = r.Settings.AnnouncementFile != ""
	p.Announcement = r.announcement()
	if r.User == nil {
		return p
	}
	p.CSRF, p.Toast = r.CSRF(), r.toast()
	p.InputKey = mask(Derive(r.inputKey(), "browser"))
	if !r.IsMember(r.User) {
		return p // users without permissions must not see the names of namespaces
	}
	if p.User, p.NotReady = r.User.ShortName(), r.notReady(); r.NeedsTwoFactor() {
		return p
	}
	p.Namespaces, p.Namespace = r.NamespaceMenu(section)
	r.addIncidentCounts(p.Namespaces)
	r.addAllNamespaces(&p, r.section(section))
	p.UnknownNamespace = r.unknownNamespace
	r.addMenu(&p, r.section(section))
	r.addNamespaceLinks(&p)
	_, offset := r.Local(r.Now.UnixMilli()).Zone()
	if p.Zone = offsetName(offset); !p.AnswersForm {
		p.ZoneOffset = strconv.Itoa(offset / 60)
	}
	p.Help = helpURL(r.Ctx.Path(), section)
	r.Ops.Configs.PrepareSearch() // each page has the command palette
	return p
}
