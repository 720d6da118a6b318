package output

import (
	"cmp"
	"fmt"
	"io"
	"strings"
	"text/tabwriter"
	"time"
)

// OrDash returns text, or "-" for an empty table cell.
func OrDash(text string) string { return cmp.Or(text, "-") }

// ZonedTime is the layout of a time that a user must not mistake for one in another zone.
const ZonedTime = "2006-01-02 15:04:05 UTC-07:00"

// LocalTime formats a time for tables.
func LocalTime(ms int64) string {
	if ms == 0 {
		return "-"
	}
	return time.UnixMilli(ms).Format("2006-01-02 15:04")
}

// MaxShown is the maximum number of entries listed per state without --verbose.
const MaxShown = 20

// Table writes rows with aligned columns, indented by two spaces.
type Table struct{ w *tabwriter.Writer }

// NewTable returns an empty table.
func NewTable(out io.Writer) *Table { return &Table{tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)} }

// Row adds a row without its trailing empty cells.
func (t *Table) Row(cells ...any) {
	for len(cells) > 0 && cells[len(cells)-1] == "" {
		cells = cells[:len(cells)-1]
	}
	fmt.Fprint(t.w, EscapeControl(fmt.Sprintf(strings.Repeat("\t%v", len(cells))+"\n", cells...)))
}

// Flush writes the rows. Later rows are aligned separately.
func (t *Table) Flush() { t.w.Flush() }

// Columns is a table with a header line.
type Columns struct {
	out     io.Writer
	aligned strings.Builder
	w       *tabwriter.Writer
}

// NewColumns returns a table with these headers.
func NewColumns(out io.Writer, headers ...any) *Columns {
	c := &Columns{out: out}
	c.w = tabwriter.NewWriter(&c.aligned, 0, 0, 2, ' ', 0)
	c.Row(headers...)
	return c
}

// Row adds a row, which must have a cell for each header. Control characters in its texts are replaced.
func (c *Columns) Row(cells ...any) {
	for i, cell := range cells {
		if i > 0 {
			fmt.Fprint(c.w, "\t")
		}
		fmt.Fprint(c.w, Printable(fmt.Sprint(cell)))
	}
	fmt.Fprintln(c.w)
}

// Flush writes the rows, without the blanks of empty cells at their ends. Row must keep those cells, because tabwriter would
// align the rows above and below a shorter one separately.
func (c *Columns) Flush() error {
	if err := c.w.Flush(); err != nil {
		return err
	}
	var b strings.Builder
	for line := range strings.Lines(c.aligned.String()) {
		b.WriteString(strings.TrimRight(line, " \n") + "\n")
	}
	c.aligned.Reset()
	_, err := io.WriteString(c.out, b.String())
	return err
}
