// Package manual implements the console pages of the manual.
package manual

import (
	"path"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/docs"
	"github.com/nacre-server/nacre/server/base/fault"
	views "github.com/nacre-server/nacre/views/manual"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/manual"
)

// Section contains the pages of the manual. It isn't in the navigation: the account menu and each page link to it.
var Section = page.Section{Path: manual.Path, Access: page.Members, Routes: routes}

func routes(r *page.Router) {
	on := page.With(func(r *page.Request) *view { return &view{r} })
	r.Get(manual.Path, on(func(v *view) error { return v.Redirect(manual.Path + "/" + manual.Pages()[0].Name) }))
	r.Get(manual.Path+"/:page", on(func(v *view) error { return v.show(v.Ctx.Params("page")) }))
	r.Get(manual.Path+"/reference/:page", on(func(v *view) error { return v.show("reference/" + v.Ctx.Params("page")) }))
	r.Get(manual.Path+"/console/:picture", on((*view).picture))
}

type view struct{ *page.Request }

func (v *view) show(name string) error {
	w := views.TextsIn(v.Words)
	m := views.Model{Texts: w}
	for _, p := range manual.Pages() {
		link := views.Link{Href: manual.Path + "/" + p.Name, Current: p.Name == name}
		p = p.In(v.Words.Tag)
		link.Text, link.Lang = p.Title, p.Lang
		if link.Current {
			m.HTML, _ = manual.HTML(p.Name, v.Words.Parts.Copy) // the page exists
			m.TextLang = p.Lang
			m.Page = v.Frame(p.Title, manual.Path)
			for _, s := range p.Sections {
				if s.Level == 2 {
					link.Sections = append(link.Sections, views.Link{Href: "#" + s.ID, Text: s.Title})
				}
			}
		}
		m.Parts[p.Part] = append(m.Parts[p.Part], link)
	}
	if m.HTML == "" {
		return fault.New(fault.NotFound, "%s", w.NotFound)
	}
	return v.Render(views.Page(m))
}

func (v *view) picture() error {
	b, err := docs.Files.ReadFile(path.Join("console", path.Base(v.Ctx.Params("picture"))))
	if err != nil {
		return fault.New(fault.NotFound, "%s", views.TextsIn(v.Words).NotFound)
	}
	v.Ctx.Type("png")
	return v.Ctx.Status(fiber.StatusOK).Send(b)
}
