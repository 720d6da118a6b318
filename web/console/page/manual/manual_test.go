package manual

import (
	"io/fs"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/docs"
)

func TestContentsListEveryPage(t *testing.T) {
	listed := slices.Concat(parts[:]...)
	for _, name := range listed {
		if !exists(name + ".md") {
			t.Errorf("the table of contents lists %s, want a file docs/%[1]s.md", name)
		}
	}
	for _, pattern := range []string{"*.md", "reference/*.md"} {
		files, _ := fs.Glob(docs.Files, pattern) // the pattern is valid
		for _, file := range files {
			if !slices.Contains(listed, strings.TrimSuffix(file, ".md")) {
				t.Errorf("docs/%s exists, want it in the table of contents", file)
			}
		}
	}
}

var readmeLink = regexp.MustCompile(`\[([^]]+)\]\(docs/([^)]+)\.md\)`)

// TestReadmesGroupPagesLikeConsole checks the order and the parts of the READMEs' tables of contents, and that they call
// each page by its title.
func TestReadmesGroupPagesLikeConsole(t *testing.T) {
	for _, readme := range []struct{ file, heading, lang string }{
		{"README.md", "## Documentation", "en"},
		{"README.zh.md", "## 文档", "zh-CN"},
	} {
		text, err := os.ReadFile("../../../../" + readme.file)
		if err != nil {
			t.Fatal(err)
		}
		_, contents, _ := strings.Cut(string(text), readme.heading+"\n")
		rows := slices.DeleteFunc(strings.Split(contents, "\n"), func(line string) bool { return !readmeLink.MatchString(line) })
		pages := Pages()
		for part, row := range rows {
			for _, link := range readmeLink.FindAllStringSubmatch(row, -1) {
				title, name := link[1], link[2]
				if len(pages) == 0 {
					t.Fatalf("%s lists %s, want no further page", readme.file, name)
				}
				want := pages[0].In(readme.lang)
				pages = pages[1:]
				if name != want.Name || part != want.Part {
					t.Fatalf("%s lists %s in part %d, want %s in part %d", readme.file, name, part, want.Name, want.Part)
				}
				if want.Lang == readme.lang && title != want.Title {
					t.Errorf("%s calls %s %q, want its title %q", readme.file, name, title, want.Title)
				}
			}
		}
		if len(pages) > 0 {
			t.Errorf("%s ends its list too early, want %s next", readme.file, pages[0].Name)
		}
	}
}
