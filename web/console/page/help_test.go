package page

import (
	"io/fs"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/docs"
	"github.com/nacre-server/nacre/web/console/page/manual"
)

// TestHelpLinksResolve checks the links from the console to the manual, and the links within the manual.
func TestHelpLinksResolve(t *testing.T) {
	known := map[string]bool{}
	for _, p := range manual.Pages() {
		known[manual.Path+"/"+p.Name] = true
		for _, s := range p.Sections {
			known[manual.Path+"/"+p.Name+"#"+s.ID] = true
		}
	}
	files, _ := fs.Glob(docs.Files, "*.md") // the patterns are valid
	reference, _ := fs.Glob(docs.Files, "reference/*.md")
	for _, file := range append(files, reference...) {
		if !known[manual.URL(file)] {
			t.Errorf("%s is not in the table of contents", file)
		}
	}
	for _, link := range []string{HelpMove, HelpTLS, HelpHistory, HelpBackup, HelpSupport, HelpEncryption, HelpApproval, HelpTwoFactor, HelpLoginsOn} {
		if !known[manual.URL(link)] {
			t.Errorf("%s doesn't exist", link)
		}
	}
	for path, link := range helpPages {
		if !known[manual.URL(link)] {
			t.Errorf("the help of %s is %s, which doesn't exist", path, link)
		}
	}
	links := regexp.MustCompile(`href="(` + manual.Path + `/[^"]+|#[^"]+)"`)
	pages := slices.Clone(manual.Pages())
	for _, p := range manual.Pages() {
		if translated := p.In("zh-CN"); translated.Name != p.Name {
			pages = append(pages, translated)
		}
	}
	for _, p := range pages {
		html, ok := manual.HTML(p.Name, "Copy")
		if !ok || p.Title == "" || !strings.Contains(html, "<h1") {
			t.Fatalf("page %s can't be shown", p.Name)
		}
		title := regexp.MustCompile(`<h1 id="([^"]*)"`).FindStringSubmatch(html)[1]
		for _, m := range links.FindAllStringSubmatch(html, -1) {
			to := m[1]
			if strings.HasPrefix(to, "#") {
				to = manual.URL(p.Name + ".md" + to)
			}
			if !known[to] && to != manual.URL(p.Name+".md#"+title) {
				t.Errorf("%s links to %s, which doesn't exist", p.Name, m[1])
			}
		}
		if i := strings.Index(html, "raw HTML omitted"); i >= 0 {
			t.Errorf("%s contains raw HTML: %s", p.Name, html[max(0, i-80):i])
		}
		if strings.Contains(html, "style=") {
			t.Errorf("%s has inline styles, which browsers ignore here", p.Name)
		}
	}
}
