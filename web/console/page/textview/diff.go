// Package textview compares and validates content for display in the console.
package textview

import (
	"bytes"
	"cmp"
	"slices"
	"strconv"
	"unicode/utf8"

	"github.com/nacre-server/nacre/server/content/diff"
	"github.com/nacre-server/nacre/server/content/format"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/history"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page"
)

// Limits for diffs.
const (
	MaxDiffRows = 4000 // rows per diff
	minFoldRows = 2    // longest run of unchanged lines that isn't folded
	MaxFoldRows = 400  // lines per folded section
)

// MaxCompared is the maximum number of lines in a comparison, counted over both texts. A comparison needs
// about 100 bytes of memory per line.
const MaxCompared = 1_000_000

var LineEnd = []byte("\n")

// Side is one of the two texts in a comparison. Package ops must have hidden its secrets.
type Side struct {
	Name    string
	Content []byte
}

// Fill sets the texts of two sides to stored contents, as the user may see them.
func Fill(r *page.Request, left, right *Side, before, after ops.Content) {
	left.Content, right.Content = r.Ops.Configs.Sides(r.Caller(), r.Lens, before, after)
}

// Difference compares two texts by line. The query parameter view=split shows them side by side, space=ignore
// ignores whitespace.
func Difference(r *page.Request, a, b Side) components.Diff {
	d, _ := DifferenceOf(r, a, b, Options{})
	return d
}

// Options describe a comparison on a page.
type Options struct {
	// Type is the type of the contents, "" if it is unknown.
	Type string
	// Start is the zero-based line of the comparison where the diff starts.
	Start int
	// Files describes the downloads that are offered if the page can't show the whole diff. If Files.Address is
	// empty, none are offered.
	Files Files
	// Parsed, if set, has the contents that other parts of the page read, too.
	Parsed *format.Contents
}

// DifferenceOf is like Difference, with options. If the diff is truncated, `next` is the line where it continues,
// otherwise 0.
func DifferenceOf(r *page.Request, a, b Side, o Options) (d components.Diff, next int) {
	w := &r.Words.Parts
	d = components.Diff{Left: a.Name, Right: b.Name, Split: r.Value("view") == "split"}
	start, long := o.Start, bytes.Count(a.Content, LineEnd)+bytes.Count(b.Content, LineEnd) > MaxCompared && !bytes.Equal(a.Content, b.Content)
	if long && o.Files.requested(r) == "" {
		d.Message = i18n.Fill(w.DiffLong, r.Words.Number(MaxCompared))
		o.Files.Offer(r, &d, !long)
		return d, 0
	}
	left, right := a.Content, b.Content
	if o.Files.send(r, left, right, !long) {
		return d, 0
	}
	defer func() {
		if d.Truncated != "" {
			o.Files.Offer(r, &d, true)
		}
	}()
	c := diff.Lines(left, right, diff.Options{IgnoreSpace: r.Value("space") == "ignore"})
	if len(c.Hunks) == 0 {
		d.Message = w.NoDifference
		return d, 0
	}
	hideSameEnd(c.Lines)
	if d.Added, d.Removed = w.LineAdded, w.LineRemoved; c.Added != 1 {
		d.Added = i18n.Fill(w.LinesAdded, r.Count(c.Added))
	}
	if c.Removed != 1 {
		d.Removed = i18n.Fill(w.LinesRemoved, r.Count(c.Removed))
	}
	d.Counts = i18n.Fill(history.TextsIn(r.Words).LinesPlusMinus, r.Count(c.Added), r.Count(c.Removed))
	rest, at := MaxDiffRows, start
	for _, h := range c.Hunks {
		if d.Truncated != w.DiffChangesCut {
			d.Truncated = cmp.Or(shortening(w, c.Lines[h.From:h.To]), d.Truncated)
		}
		if h.To <= start {
			continue
		}
		h.From = max(h.From, start)
		if rest <= 0 {
			d.Truncated = w.DiffCut
			return d, h.From
		}
		fold(r, &d, c, at, h.From)
		rows := diffRows(r, c, h.From, min(h.To, h.From+rest), d.Split)
		d.Sections = append(d.Sections, components.DiffSection{Rows: rows})
		if h.To > h.From+rest {
			d.Truncated = w.DiffCut
			return d, h.From + rest
		}
		rest -= len(rows)
		at = h.To
	}
	fold(r, &d, c, at, len(c.Lines))
	return d, 0
}

// hideSameEnd drops the note about a missing line break at the end if both texts lack one, and it explains no difference.
func hideSameEnd(lines []diff.Line) {
	removed := slices.IndexFunc(lines, func(l diff.Line) bool { return l.NoBreak && l.Op == '-' })
	added := slices.IndexFunc(lines, func(l diff.Line) bool { return l.NoBreak && l.Op == '+' })
	if removed < 0 || added < 0 {
		return
	}
	onlyBreakDiffers := slices.ContainsFunc(lines, func(l diff.Line) bool {
		return l.Op == '+' && l.Text == lines[removed].Text || l.Op == '-' && l.Text == lines[added].Text
	})
	if !onlyBreakDiffers {
		lines[removed].NoBreak, lines[added].NoBreak = false, false
	}
}

// fold adds unchanged lines to the diff. It folds them if there are more than minFoldRows.
func fold(r *page.Request, d *components.Diff, c *diff.Comparison, from, to int) {
	if to-from <= minFoldRows {
		if from < to {
			d.Sections = append(d.Sections, components.DiffSection{Rows: diffRows(r, c, from, to, d.Split)})
		}
		return
	}
	p := components.DiffSection{FoldLabel: i18n.Fill(r.Words.Parts.Unchanged, r.Count(to-from))}
	if to-from <= MaxFoldRows {
		p.Rows = diffRows(r, c, from, to, d.Split)
	}
	d.Sections = append(d.Sections, p)
}

func diffRows(r *page.Request, c *diff.Comparison, from, to int, split bool) []components.DiffRow {
	if split {
		var rows []components.DiffRow
		for _, x := range c.Rows(from, to) {
			row := components.DiffRow{Op: "same"}
			if x.Left != nil {
				row.LeftNo, row.Left = LineNo(x.Left.A), Spans(r, x.Left)
			}
			if x.Right != nil {
				row.RightNo, row.Right = LineNo(x.Right.B), Spans(r, x.Right)
			}
			switch {
			case x.Left == nil:
				row.Op = "add"
			case x.Right == nil:
				row.Op = "del"
			case x.Left.Op != ' ':
				row.Op = "pair"
			}
			rows = append(rows, row)
		}
		return rows
	}
	rows := make([]components.DiffRow, 0, to-from)
	for i := from; i < to; i++ {
		l := &c.Lines[i]
		row := components.DiffRow{Op: "same", LeftNo: LineNo(l.A), RightNo: LineNo(l.B)}
		switch l.Op {
		case '+':
			row.Op, row.Right = "add", Spans(r, l)
		case '-':
			row.Op, row.Left = "del", Spans(r, l)
		default:
			row.Left = Spans(r, l)
		}
		rows = append(rows, row)
	}
	return rows
}

// LineNo formats a line number, "" for 0.
func LineNo(n int) string {
	if n == 0 {
		return ""
	}
	return strconv.Itoa(n)
}

// maxKeyValue is the maximum length of displayed values in bytes.
const maxKeyValue = 400

// truncate shortens s to a maximum length in bytes without splitting a character. `end` is "…" if s was truncated,
// otherwise "".
func truncate(s string, most int) (text, end string) {
	if len(s) <= most {
		return s, ""
	}
	for most > 0 && !utf8.RuneStart(s[most]) {
		most--
	}
	return s[:most], "…"
}

// Short shortens a value for display in a table cell.
func Short(s string) string {
	text, end := truncate(s, maxKeyValue)
	return text + end
}

// Compare adds the line diff and the changed keys to m, along with links to the other diff views. `address` is the
// URL of the page.
func Compare(r *page.Request, m *history.Difference, left, right Side, address, typ string) {
	ComparePart(r, m, left, right, Options{Type: typ, Files: Files{Address: address, Name: cmp.Or(r.Value("dataId"), "content")}})
	m.Views = ViewTabs(r, address)
}

// ComparePart is like Compare, but adds no links to other views. If the diff is truncated, it returns the line at which it
// continues, otherwise 0.
func ComparePart(r *page.Request, m *history.Difference, left, right Side, o Options) (next int) {
	if m.Diff, next = DifferenceOf(r, left, right, o); r.File != nil {
		return 0
	}
	if t := format.Type(o.Type); m.Diff.Message == "" {
		m.Keys = KeyDifferenceOf(r, o.Parsed.Of(t, left.Content), o.Parsed.Of(t, right.Content))
	}
	return next
}

// ViewTabs returns links to the other views of the diff.
func ViewTabs(r *page.Request, address string) []components.Tab {
	w := &r.Words.Parts
	split, ignore := r.Value("view") == "split", r.Value("space") == "ignore"
	with := func(split, ignore bool) string {
		to := address
		if split {
			to += "&view=split"
		}
		if ignore {
			to += "&space=ignore"
		}
		return to
	}
	return []components.Tab{
		{Text: w.Unified, Href: with(false, ignore), Current: !split},
		{Text: w.SideBySide, Href: with(true, ignore), Current: split},
		{Text: w.IgnoreSpace, Href: with(split, !ignore), Current: ignore, Option: true},
	}
}

// Limit is for pages with several diffs. It drops the folded lines of d, and subtracts the number of remaining
// lines from `left`, the page's line budget.
func Limit(d *components.Diff, left *int) {
	for i := range d.Sections {
		if s := &d.Sections[i]; s.FoldLabel != "" {
			s.Rows = nil
		}
		*left -= len(d.Sections[i].Rows)
	}
}
