package main

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"time"
)

// cost is what the server and its database have used.
type cost struct {
	cpu     time.Duration
	queries int
}

// result has the costs of a row: that of the first call and, if the row was repeated, that of the cheapest repetition.
type result struct {
	name  string
	costs []cost
}

func milliseconds(c cost) string { return fmt.Sprint(c.cpu.Round(time.Millisecond).Milliseconds()) }

func queries(c cost) string { return fmt.Sprint(c.queries) }

func (r result) cell(format func(cost) string) string {
	var texts []string
	for _, c := range r.costs {
		texts = append(texts, format(c))
	}
	return strings.Join(texts, " / ")
}

// ratio returns the CPU times of r divided by those of `earlier`, which may have none.
func (r result) ratio(earlier result) string {
	var texts []string
	for i, c := range earlier.costs {
		texts = append(texts, fmt.Sprintf("%.2f", float64(r.costs[i].cpu)/float64(c.cpu)))
	}
	return strings.Join(texts, " / ")
}

// writeTable prints the results as Markdown, with the pages that exceed their limit in bold. `before` may be empty.
func writeTable(w io.Writer, o options, now, before []result) {
	line := func(cells ...string) { fmt.Fprintf(w, "| %s |\n", strings.Join(cells, " | ")) }
	figures := func(cpu, queries string) []string {
		if o.mysql {
			return []string{cpu, queries}
		}
		return []string{cpu}
	}
	head := append([]string{"First / repeated call"}, figures("CPU, ms", "Queries")...)
	if len(before) > 0 {
		head = slices.Concat(head, figures("Earlier: CPU, ms", "Earlier: queries"), []string{"CPU ÷ earlier"})
	}
	line(head...)
	line(slices.Repeat([]string{"---"}, len(head))...)

	pageLimit := time.Duration(o.scale) * 100 * time.Millisecond
	for _, r := range now {
		cells := append([]string{r.name}, figures(r.cell(milliseconds), r.cell(queries))...)
		if strings.HasPrefix(r.name, pagePrefix) && r.costs[0].cpu > pageLimit {
			cells[0] = "**" + r.name + "**"
		}
		if len(before) > 0 {
			var earlier result
			if i := slices.IndexFunc(before, func(b result) bool { return b.name == r.name }); i >= 0 {
				earlier = before[i]
			}
			cells = slices.Concat(cells, figures(earlier.cell(milliseconds), earlier.cell(queries)), []string{r.ratio(earlier)})
		}
		line(cells...)
	}
}
