// Package manual renders the manual for the console. The manual consists of the Markdown files in the folder docs.
package manual

import (
	"io/fs"
	"slices"
	"strings"
	"sync"

	"github.com/nacre-server/nacre/docs"
)

// Path is the URL path below which the console serves the manual.
const Path = "/console/docs"

// parts is the table of contents. The READMEs list the same pages in the same parts.
var parts = [...][]string{
	{"tutorial", "concepts", "install", "connect", "single-server", "migrate-from-nacos", "takeover"},
	{"console", "changes", "environments", "validation", "import", "services", "health", "ai", "cli", "api"},
	{
		"server", "clustering", "production", "kubernetes", "database", "backup", "upgrade",
		"monitoring", "notifications", "users", "login", "security", "encryption", "runbooks",
	},
	{"troubleshooting", "comparison", "compatibility", "performance"},
	{
		"reference/settings", "reference/commands", "reference/metrics", "reference/changes", "reference/rollouts",
		"reference/promotion", "reference/console", "reference/services", "reference/clusters", "reference/database",
		"reference/backup", "reference/users", "reference/api", "reference/nacos",
	},
}

// chinese is the folder with the Chinese translations of some pages. A translation has the URL and the heading IDs of
// its original, so that each link works in both languages.
const chinese = "zh/"

// Page is a page of the manual. Name is the path of its file without extension.
type Page struct {
	Name, Title string
	// Lang is the language tag of its text.
	Lang string
	// Part is the number of its part in the table of contents, from 0.
	Part     int
	Sections []Section

	translation *Page
}

// In returns the translation of the page for a language tag, or the page itself if there is none.
func (p Page) In(lang string) Page {
	if p.translation != nil && p.translation.Lang == lang {
		return *p.translation
	}
	return p
}

// Section is a heading below the title of a page. Level is 2 for main sections.
type Section struct {
	ID, Title string
	Level     int
}

// Pages returns all pages in the order of the table of contents.
var Pages = sync.OnceValue(func() (all []Page) {
	for part, names := range parts {
		for _, name := range names {
			if exists(name + ".md") {
				all = append(all, outline(name, part))
			}
		}
	}
	return all
})

// outline returns a page with its headings.
func outline(name string, part int) Page {
	p := Page{Name: name, Lang: "en", Part: part}
	if exists(chinese + name + ".md") {
		p.translation = new(outline(chinese+name, part))
		p.translation.Lang = "zh-CN"
	}
	source, root := parse(name)
	for _, h := range headings(root) {
		if h.Level == 1 && p.Title == "" {
			p.Title = plainText(h, source)
		} else {
			p.Sections = append(p.Sections, Section{idOf(h), plainText(h, source), h.Level})
		}
	}
	return p
}

// URL converts a link between Markdown files, such as security.md#tls, to a URL in the console. It returns "" if the
// manual doesn't have the page.
func URL(link string) string {
	file, id, _ := strings.Cut(link, "#")
	name, ok := strings.CutSuffix(file, ".md")
	if !ok || !exists(file) {
		return ""
	}
	if id != "" {
		id = "#" + originalID(name, id)
	}
	return Path + "/" + strings.TrimPrefix(name, chinese) + id
}

func exists(file string) bool {
	info, err := fs.Stat(docs.Files, file)
	return err == nil && !info.IsDir()
}

// Match is a page or section found by Search. For a section, Page is the title of the page that contains it.
type Match struct{ Title, Page, Href string }

// Search returns up to `limit` pages and sections whose titles contain all words of `text`, in English or in the language
// `lang`. Pages come first.
func Search(text, lang string, limit int) (found []Match) {
	words := strings.Fields(strings.ToLower(text))
	matches := func(title string) bool {
		title = strings.ToLower(title)
		return !slices.ContainsFunc(words, func(w string) bool { return !strings.Contains(title, w) })
	}
	var sections []Match
	for _, p := range Pages() {
		shown := p.In(lang)
		if matches(p.Title + " " + shown.Title) {
			found = append(found, Match{Title: shown.Title, Href: Path + "/" + p.Name})
		}
		for i, s := range shown.Sections {
			if matches(p.Sections[i].Title + " " + s.Title) {
				sections = append(sections, Match{s.Title, shown.Title, Path + "/" + p.Name + "#" + s.ID})
			}
		}
	}
	found = append(found, sections...)
	return found[:min(len(found), limit)]
}
