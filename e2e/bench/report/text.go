package report

import (
	"encoding/json"
	"fmt"
	"io"
	"strconv"
	"strings"
	"text/tabwriter"
)

// WriteJSON writes a result as a line of JSON.
func WriteJSON(w io.Writer, res Result) error { return json.NewEncoder(w).Encode(res) }

// WriteText writes a result as text.
func WriteText(w io.Writer, res Result) {
	fmt.Fprintf(w, "\n%s   server %s (%s)   concurrency %d", res.Scenario, res.Server, res.Addr, res.Concurrency)
	if res.Round > 0 {
		fmt.Fprintf(w, "   round %d", res.Round)
	}
	if res.TLS {
		fmt.Fprint(w, "   TLS")
	}
	if res.API != "" {
		fmt.Fprintf(w, "   API %s", res.API)
	}
	fmt.Fprintf(w, "   machine load %.1f\n", res.LoadAverage)
	if res.Skipped != "" {
		fmt.Fprintf(w, "  skipped: %s\n", res.Skipped)
		return
	}
	table := tabwriter.NewWriter(w, 0, 0, 2, ' ', tabwriter.AlignRight)
	fmt.Fprintf(table, "  ops\t%d\t\n", res.Ops)
	for _, f := range res.Figures {
		fmt.Fprintf(table, "  %s\t%s\t\n", f.Name, Number(f.Value))
	}
	_ = table.Flush()
	for _, note := range res.Notes {
		fmt.Fprintf(w, "  note: %s\n", note)
	}
	writeErrors(w, res)
}

func writeErrors(w io.Writer, res Result) {
	if res.Errors == 0 {
		return
	}
	fmt.Fprintf(w, "  %s\n  !!! %d ERRORS\n", strings.Repeat("!", 60), res.Errors)
	for _, sample := range res.ErrorSamples {
		fmt.Fprintf(w, "  !!! %s\n", sample)
	}
	fmt.Fprintf(w, "  %s\n", strings.Repeat("!", 60))
}

// Number formats a number without an exponent. It rounds decimals to about three significant digits.
func Number(v float64) string {
	switch abs := max(v, -v); {
	case abs >= 100 || v == float64(int64(v)):
		return strconv.FormatFloat(v, 'f', 0, 64)
	case abs >= 10:
		return strconv.FormatFloat(v, 'f', 1, 64)
	case abs >= 1:
		return strconv.FormatFloat(v, 'f', 2, 64)
	case abs >= 0.1:
		return strconv.FormatFloat(v, 'f', 3, 64)
	default:
		return strconv.FormatFloat(v, 'f', 5, 64)
	}
}
