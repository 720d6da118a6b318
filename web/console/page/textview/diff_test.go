//nacre:test norace // no concurrency

package textview

import (
	"strings"
	"testing"

	"github.com/gofiber/fiber/v2"
	"github.com/valyala/fasthttp"
	"pgregory.net/rapid"

	"github.com/nacre-server/nacre/server/content/diff"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/history"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page"
)

func newRequest(query string) *page.Request {
	ctx := fiber.New().AcquireCtx(&fasthttp.RequestCtx{})
	ctx.Request().SetRequestURI("/?" + query)
	return &page.Request{Ctx: ctx, Format: page.Format{Words: i18n.All[0]}}
}

// sideLines returns the lines on one side of a diff and checks their line numbers.
func sideLines(t *rapid.T, d components.Diff, left bool) []string {
	var lines []string
	for _, p := range d.Sections {
		for _, row := range p.Rows {
			no, text := row.LeftNo, row.Left
			if !left {
				no, text = row.RightNo, row.Right
			}
			if !d.Split && row.Op == "same" {
				text = row.Left
			}
			if no == "" {
				continue
			}
			var b strings.Builder
			for _, s := range text {
				if !s.Annotation {
					b.WriteString(s.Text)
				}
			}
			lines = append(lines, b.String())
			if want := LineNo(len(lines)); no != want {
				t.Fatalf("line %s stands where %s should", no, want)
			}
		}
	}
	return lines
}

// linesOf splits a text into the lines that a page shows.
func linesOf(s string) []string {
	if s == "" {
		return nil
	}
	lines := strings.Split(strings.TrimSuffix(s, "\n"), "\n")
	for i := range lines {
		lines[i] = strings.TrimSuffix(lines[i], "\r")
	}
	return lines
}

func TestDiffShowsBothTexts(t *testing.T) {
	line := rapid.SampledFrom([]string{"", "a", "b", "key: value", "key: other", "\tx", "键: 值", "é🚀", "a\r", "  spaced  ", "}", "x=1", "x=2"})
	text := rapid.Custom(func(t *rapid.T) string {
		s := strings.Join(rapid.SliceOfN(line, 0, 40).Draw(t, "lines"), "\n")
		if rapid.Bool().Draw(t, "break") {
			s += "\n"
		}
		return s
	})
	for _, query := range []string{"", "view=split"} {
		r := newRequest(query)
		rapid.Check(t, func(t *rapid.T) {
			a, b := text.Draw(t, "a"), text.Draw(t, "b")
			if rapid.Bool().Draw(t, "alike") { // b is a with a few lines changed
				lines := strings.Split(a, "\n")
				for range rapid.IntRange(0, 3).Draw(t, "changes") {
					lines[rapid.IntRange(0, len(lines)-1).Draw(t, "at")] = line.Draw(t, "new")
				}
				b = strings.Join(lines, "\n")
			}
			d := Difference(r, Side{"left", []byte(a)}, Side{"right", []byte(b)})
			if d.Message != "" {
				if a != b {
					t.Fatalf("%q and %q are said to be the same", a, b)
				}
				return
			}
			for _, s := range []struct {
				text string
				left bool
			}{{a, true}, {b, false}} {
				if got, want := sideLines(t, d, s.left), linesOf(s.text); strings.Join(got, "\n") != strings.Join(want, "\n") || len(got) != len(want) {
					t.Fatalf("of %q the page shows %q", s.text, got)
				}
			}
		})
	}
}

func TestDiffMarksInvisibleChanges(t *testing.T) {
	r := newRequest("")
	for _, tc := range []struct{ name, a, b, left, right string }{
		{"a line break at the end", "x", "x\n", r.Words.Parts.NoLineBreak, ""},
		{"carriage returns", "x\r\ny\n", "x\ny\n", "CR", ""},
		{"both", "x\n", "x\r", "", "CR" + r.Words.Parts.NoLineBreak},
	} {
		d := Difference(r, Side{Content: []byte(tc.a)}, Side{Content: []byte(tc.b)})
		said := map[string]string{}
		for _, p := range d.Sections {
			for _, row := range p.Rows {
				for _, s := range append(row.Left, row.Right...) {
					if s.Annotation {
						said[row.Op] += s.Text
					}
				}
			}
		}
		if said["del"] != tc.left || said["add"] != tc.right || said["same"] != "" {
			t.Errorf("%s: %q", tc.name, said)
		}
	}
}

func TestLargeDiffIsTruncated(t *testing.T) {
	r := newRequest("")
	d := Difference(r, Side{Content: []byte(strings.Repeat("a\n", 3*MaxDiffRows))}, Side{Content: []byte(strings.Repeat("b\n", 3*MaxDiffRows))})
	rows := 0
	for _, p := range d.Sections {
		rows += len(p.Rows)
	}
	if d.Truncated == "" || rows > MaxDiffRows {
		t.Errorf("%d rows, %q", rows, d.Truncated)
	}
	all := 0
	for start, again := 0, true; again; again = start > 0 {
		var m history.Difference
		start = ComparePart(r, &m, Side{Content: []byte(strings.Repeat("a\n", 3*MaxDiffRows))}, Side{Content: []byte(strings.Repeat("b\n", 3*MaxDiffRows))}, Options{Type: "text", Start: start})
		for _, p := range m.Diff.Sections {
			all += len(p.Rows)
		}
	}
	if all != 6*MaxDiffRows {
		t.Errorf("the parts have %d rows, want %d", all, 6*MaxDiffRows)
	}
	end := diff.Lines([]byte(strings.Repeat("a, ", maxDiffLine)+"port 80"), []byte(strings.Repeat("a, ", maxDiffLine)+"port 90"), diff.Options{})
	var shown strings.Builder
	for _, s := range Spans(r, &end.Lines[len(end.Lines)-1]) {
		shown.WriteString(s.Text)
	}
	if text := shown.String(); !strings.HasPrefix(text, " … ") || !strings.Contains(text, "90") || len(text) > 300 {
		t.Errorf("a change at the end of a long line is shown as %.100q", text)
	}
	long := Spans(r, &diff.Line{Op: '+', Text: strings.Repeat("键", maxChangedLine)})
	if text := long[0].Text; len(text) > maxChangedLine+3 || !strings.HasSuffix(text, "键…") {
		t.Errorf("a long line has %d bytes and ends in %q", len(text), text[len(text)-9:])
	}
}
