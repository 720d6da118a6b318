package configdetail

import (
	"bytes"
	"strconv"
	"unicode/utf8"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/components"
	views "github.com/nacre-server/nacre/views/config"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/configview"
	"github.com/nacre-server/nacre/web/console/page/snippets"
)

const (
	pathRaw       = page.PathConfig + "/raw"
	maxShownBytes = 1 << 20   // maximum size in bytes of the content shown on a page
	maxLines      = 20_000    // maximum number of lines shown on a page
	maxChecked    = 256 << 10 // maximum size in bytes of content that is validated
	maxMistakes   = 5         // maximum number of syntax errors listed
)

func (v *view) content() error {
	k := v.key
	if v.Ctx.Query("status") != "" {
		return v.refresh()
	}
	return v.showContent(fiber.StatusOK, k, "", nil)
}

func (v *view) showContent(status int, k config.Key, problem string, open *widening) error {
	item := v.Item(k)
	if item == nil {
		return v.missing(k, page.TabContent)
	}
	m := views.Content{Head: v.head(k, item, page.TabContent), Problem: problem, Variants: v.variants(item, open)}
	if open == nil && v.Ctx.Query("widen") == "" { // an open form must stay
		follow(&m.Head, item)
	}
	if e := item.Formal; e != nil {
		text, secrets := v.Lens.Secrets(e.Content)
		v.showEntry(&m, e, text)
		v.addReveal(&m, e, secrets)
	}
	return v.RenderStatus(status, views.ContentPage(m))
}

func (v *view) showEntry(m *views.Content, e *ops.Config, text []byte) {
	w, md5 := v.Words, e.MD5
	m.Lines, m.CanCopy = splitLines(text)
	m.Language = e.Type
	switch {
	case !utf8.Valid(text):
		m.Lines, m.CanCopy, m.Note = nil, false, views.TextsIn(w).NotText
	case !m.CanCopy:
		m.Note = i18n.Fill(views.TextsIn(w).Truncated, w.Number(int64(len(m.Lines))), w.Size(int64(len(text))))
	}
	v.addContentNotices(&m.Head, e, text)
	if e.Desc != nil {
		m.Desc = *e.Desc
	}
	for _, t := range e.Tags {
		m.Tags = append(m.Tags, views.Link{Text: t, Href: page.ListURL(e.Key.Namespace, "tag:"+page.QuoteSearch(t), false)})
	}
	created := v.Moment(e.CreatedMs)
	m.Facts = []components.Fact{
		{Name: w.Parts.Revision, Value: strconv.FormatUint(e.Revision, 10)},
		{Name: w.Parts.Type, Value: e.Type},
		{Name: w.Parts.Size, Value: w.Size(int64(len(text))), Title: i18n.Fill(w.Parts.BytesUnit, w.Number(int64(len(text))))},
		{Name: w.Parts.MD5, Value: md5, Mono: true, CopyText: md5},
	}
	if created.Absolute != "" {
		m.Facts = append(m.Facts, components.Fact{Name: views.TextsIn(w).Created, Value: created.Relative, Title: created.Local})
	}
	shown := config.FieldType | config.FieldDesc | config.FieldTags | config.FieldDataKey | config.FieldOwner
	for _, f := range config.AttributeFields {
		if value := e.Get(f.ID); value != "" && shown&f.ID == 0 {
			m.Facts = append(m.Facts, components.Fact{Name: configview.Label(w, &f), Value: value})
		}
	}
	if e.Opaque {
		m.Facts = append(m.Facts, components.Fact{Name: views.TextsIn(w).Encrypted, Value: views.TextsIn(w).EncryptedText})
	}
}

// splitLines splits content into lines, including their line endings. `all` is false if the content was truncated.
func splitLines(content []byte) (lines []string, all bool) {
	all = true
	if len(content) > maxShownBytes {
		content, all = content[:maxShownBytes], false
		for len(content) > 0 && !utf8.RuneStart(content[len(content)-1]) {
			content = content[:len(content)-1]
		}
		if n := len(content); content[n-1] >= utf8.RuneSelf {
			content = content[:n-1] // drop the first byte of a truncated character
		}
	}
	for line := range bytes.Lines(content) {
		if len(lines) == maxLines {
			return lines, false
		}
		lines = append(lines, string(line))
	}
	return lines, all
}

// missing responds with status 404, offers to create the configuration and links to its history.
func (v *view) missing(k config.Key, tab string) error {
	w := views.TextsIn(v.Words)
	m := views.NotFound{Head: v.head(k, nil, tab), HistoryHref: page.ConfigURL(k, page.TabHistory)}
	m.Head.EditHref = ""
	follow(&m.Head, nil)
	m.Empty = components.Empty{Icon: "config", Title: w.NotFoundTitle, Text: i18n.Fill(w.NotFoundText, k.DataID, k.Group, v.NamespaceName(k.Namespace))}
	if v.canWrite() {
		m.Empty.Href, m.Empty.Action = page.PathNew+page.KeyQuery(k), w.Create
	}
	return v.RenderStatus(fiber.StatusNotFound, views.NotFoundPage(m))
}

// raw sends the published content as plain text. The query parameter "gray" selects a canary, and "get" makes
// the response a download.
func (v *view) raw() error {
	k := v.key
	body, revision := configview.CurrentBody(v.Item(k), v.Ctx.Query("gray"))
	if revision == 0 {
		return v.missing(k, page.TabContent)
	}
	content := v.Lens.Text(body.Content)
	page.SetSecurityHeaders(v.Ctx, "")
	v.Ctx.Set(fiber.HeaderContentSecurityPolicy, "default-src 'none'; sandbox; frame-ancestors 'none'")
	v.Ctx.Set(fiber.HeaderCacheControl, "no-store")
	v.Ctx.Set(fiber.HeaderContentType, "text/plain; charset=utf-8")
	if v.Ctx.Query("get") != "" || !utf8.Valid(content) {
		return v.SendFile(&page.File{Name: k.DataID, Content: content})
	}
	return page.Send(v.Ctx, content)
}

func (v *view) snippetsPage() error {
	k := v.key
	item := v.Item(k)
	if item == nil {
		return v.missing(k, page.TabSnippets)
	}
	m := views.Snippets{Head: v.head(k, item, page.TabSnippets), Snippets: snippets.All(v.Request, k, v.GRPCPort)}
	m.Ports, m.PortWarning = snippets.Ports(v.Request)
	return v.Render(views.SnippetsPage(m))
}
