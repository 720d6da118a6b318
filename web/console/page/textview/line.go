package textview

import (
	"strings"
	"unicode/utf8"

	"github.com/nacre-server/nacre/server/content/diff"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page"
)

// Limits for one line of a diff, in bytes.
const (
	// maxDiffLine is the length above which unchanged text is left out.
	maxDiffLine = 4000
	// lineContext is the unchanged text that then stays on each side of a change.
	lineContext = 40
	// maxChangedLine is the most that is shown of a changed line.
	maxChangedLine = 64_000
)

// Spans splits a line into changed and unchanged parts. In changed lines it also marks invisible differences: a carriage
// return, or a missing line break at the end of the text. If a line has too many changes, a note at its end says so.
func Spans(r *page.Request, l *diff.Line) []components.Span {
	list, isCut := shownParts(l)
	if l.Op == ' ' {
		return list
	}
	if isCut {
		list = append(list, components.Span{Text: r.Words.Parts.LineCut, Annotation: true})
	}
	if strings.HasSuffix(l.Text, "\r") {
		list = append(list, components.Span{Text: "CR", Annotation: true})
	}
	if l.NoBreak {
		list = append(list, components.Span{Text: r.Words.Parts.NoLineBreak, Annotation: true})
	}
	return list
}

// shownParts returns the text of a line as the page shows it. isCut means that changes are missing from it.
func shownParts(l *diff.Line) (list []components.Span, isCut bool) {
	text := strings.TrimSuffix(l.Text, "\r")
	left := maxChangedLine
	if l.Op == ' ' {
		left = maxDiffLine
	}
	add := func(part string, isChanged bool) {
		if part == "" || isCut {
			return
		}
		shown, end := truncate(part, left)
		list = append(list, components.Span{Text: shown + end, Highlighted: isChanged})
		left -= len(shown)
		isCut = end != ""
	}
	at := 0
	for i, s := range l.Spans {
		from, to := min(s.From, len(text)), min(s.To, len(text))
		same := text[at:from]
		if len(text) > maxDiffLine {
			same = elide(same, i > 0, true)
		}
		add(same, false)
		add(text[from:to], true)
		at = to
	}
	if len(text) > maxDiffLine && len(l.Spans) > 0 {
		add(elide(text[at:], true, false), false)
	} else {
		add(text[at:], false)
	}
	return list, isCut && l.Op != ' '
}

// elide shortens unchanged text to the ends that follow or precede a change.
func elide(text string, follows, precedes bool) string {
	if len(text) <= 3*lineContext {
		return text
	}
	head, tail := "", ""
	if follows {
		head, _ = truncate(text, lineContext)
	}
	if precedes {
		from := len(text) - lineContext
		for from < len(text) && !utf8.RuneStart(text[from]) {
			from++
		}
		tail = text[from:]
	}
	return head + " … " + tail
}

// shortening returns the notice for a diff with these lines, "" if they are shown in full.
func shortening(w *i18n.Parts, lines []diff.Line) (notice string) {
	for i := range lines {
		l := &lines[i]
		if len(l.Text) <= maxDiffLine {
			continue
		}
		if _, isCut := shownParts(l); isCut {
			return w.DiffChangesCut
		}
		if l.Op == ' ' || len(l.Spans) > 0 {
			notice = w.DiffLines
		}
	}
	return notice
}
