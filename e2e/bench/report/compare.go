package report

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
)

// omittedFigures are prefixes of figures that comparison tables omit.
var omittedFigures = []string{"rate_at_"}

// Comparison compares the results of a scenario on several servers.
type Comparison struct {
	Scenario string        `json:"scenario"`
	Servers  []string      `json:"servers"`
	Errors   []int64       `json:"errors"`
	Skipped  []string      `json:"skipped"`
	Load     float64       `json:"median_load_average"`
	Rows     []ComparedRow `json:"figures"`
}

// ComparedRow has the medians of a figure on each server, and the ratios of the first server to the others.
type ComparedRow struct {
	Name    string     `json:"name"`
	Good    Direction  `json:"-"`
	Medians []*float64 `json:"medians"` // nil if the server has no such figure
	Ratios  []*float64 `json:"ratios"`  // nil if a median is missing or not positive
}

// Compare compares the results of all rounds of a scenario. servers is the order of the servers in the comparison.
func Compare(scenario string, servers []string, results []Result) Comparison {
	c := Comparison{
		Scenario: scenario,
		Servers:  servers,
		Errors:   make([]int64, len(servers)),
		Skipped:  make([]string, len(servers)),
	}
	var loads []float64
	for _, res := range results {
		s := slices.Index(servers, res.Server)
		c.Errors[s] += res.Errors
		c.Skipped[s] = cmp.Or(c.Skipped[s], res.Skipped)
		loads = append(loads, res.LoadAverage)
	}
	c.Load, _ = median(loads)
	for _, figure := range figuresOf(results) {
		c.Rows = append(c.Rows, compareFigure(figure, servers, results))
	}
	return c
}

func figuresOf(results []Result) Figures {
	var all Figures
	for _, res := range results {
		for _, f := range res.Figures {
			if _, known := all.Get(f.Name); !known {
				all = append(all, f)
			}
		}
	}
	return all
}

func compareFigure(figure Figure, servers []string, results []Result) ComparedRow {
	row := ComparedRow{Name: figure.Name, Good: figure.Good}
	for _, server := range servers {
		var values []float64
		for _, res := range results {
			if v, ok := res.Figures.Get(figure.Name); ok && res.Server == server {
				values = append(values, v)
			}
		}
		if m, ok := median(values); ok {
			row.Medians = append(row.Medians, &m)
		} else {
			row.Medians = append(row.Medians, nil)
		}
	}
	for _, other := range row.Medians[1:] {
		row.Ratios = append(row.Ratios, ratio(row.Medians[0], other))
	}
	return row
}

func ratio(a, b *float64) *float64 {
	if a == nil || b == nil || *a <= 0 || *b <= 0 {
		return nil
	}
	r := *a / *b
	return &r
}

func median(values []float64) (float64, bool) {
	if len(values) == 0 {
		return 0, false
	}
	sorted := slices.Sorted(slices.Values(values))
	middle := len(sorted) / 2
	if len(sorted)%2 == 1 {
		return sorted[middle], true
	}
	return (sorted[middle-1] + sorted[middle]) / 2, true
}

// WriteMarkdown writes the comparisons as a table.
func WriteMarkdown(w io.Writer, comparisons []Comparison) {
	if len(comparisons) == 0 {
		return
	}
	servers := comparisons[0].Servers
	header := []string{"scenario", "figure"}
	header = append(header, servers...)
	for _, other := range servers[1:] {
		header = append(header, servers[0]+" / "+other, "better")
	}
	writeRow(w, header)
	writeRow(w, slices.Repeat([]string{"---"}, len(header)))
	for _, c := range comparisons {
		writeComparison(w, c, len(header))
	}
}

func writeComparison(w io.Writer, c Comparison, columns int) {
	title := c.Scenario
	line := func(figure string, cells []string) {
		row := append([]string{title, figure}, cells...)
		writeRow(w, append(row, slices.Repeat([]string{""}, columns-len(row))...))
		title = ""
	}
	if slices.ContainsFunc(c.Errors, func(n int64) bool { return n > 0 }) {
		var cells []string
		for _, n := range c.Errors {
			cells = append(cells, fmt.Sprintf("**%d**", n))
		}
		line("**ERRORS**", cells)
	}
	if slices.ContainsFunc(c.Skipped, func(s string) bool { return s != "" }) {
		var cells []string
		for _, s := range c.Skipped {
			if s != "" {
				s = "not supported"
			}
			cells = append(cells, s)
		}
		line("skipped", cells)
	}
	for _, row := range c.Rows {
		if isOmitted(row.Name) {
			continue
		}
		var cells []string
		for _, m := range row.Medians {
			cells = append(cells, optional(m))
		}
		for i, r := range row.Ratios {
			cells = append(cells, optional(r), better(row.Good, r, c.Servers[0], c.Servers[i+1]))
		}
		line(row.Name, cells)
	}
}

func isOmitted(name string) bool {
	return slices.ContainsFunc(omittedFigures, func(prefix string) bool { return strings.HasPrefix(name, prefix) })
}

// equalWithin is the tolerance for ties: if a ratio is this close to 1, neither server counts as better.
const equalWithin = 0.05

func better(good Direction, ratio *float64, first, other string) string {
	if ratio == nil || good == Neutral || (*ratio > 1-equalWithin && *ratio < 1+equalWithin) {
		return ""
	}
	if (*ratio > 1) == (good == Higher) {
		return first
	}
	return other
}

func optional(v *float64) string {
	if v == nil {
		return "–"
	}
	return Number(*v)
}

func writeRow(w io.Writer, cells []string) { fmt.Fprintf(w, "| %s |\n", strings.Join(cells, " | ")) }
