package series

import (
	"iter"
	"math"
	"slices"
	"time"
)

// Missing reports whether there is no value.
func (v Value) Missing() bool { return math.IsNaN(float64(v)) }

// None returns the missing value.
func None() Value { return Value(math.NaN()) }

// Cursor marks the end of a Table.
type Cursor struct {
	// Run identifies the process, and Count is the number of values that it has recorded.
	Run   uint64
	Count int
}

// Line returns the line of a metric. It is empty if the table has none.
func (t *Table) Line(name string) Line {
	for _, l := range t.Lines {
		if l.Name == name {
			return l
		}
	}
	return Line{}
}

// EndMs returns the time of the last values, 0 if there are none.
func (t *Table) EndMs() int64 {
	if len(t.Lines) == 0 || len(t.Lines[0].Values) == 0 {
		return 0
	}
	return t.StartMs + int64(len(t.Lines[0].Values)-1)*t.StepMs
}

// Shift moves all times of the table.
func (t *Table) Shift(ms int64) {
	t.StartMs += ms
	for i := range t.RestartsMs {
		t.RestartsMs[i] += ms
	}
}

// Extended returns the whole table, given the result of ReadAfter for the cursor of t. It doesn't change t.
func (t *Table) Extended(next Table) Table {
	for i := range next.Lines {
		l := &next.Lines[i]
		known := t.Line(l.Name)
		l.Values = slices.Concat(known.Values[max(len(known.Values)-next.Omitted, 0):], l.Values)
		l.Max = slices.Concat(known.Max[max(len(known.Max)-next.Omitted, 0):], l.Max)
	}
	next.Omitted = 0
	return next
}

// History has all that a node has recorded. Its slices are shared, and must not be changed.
type History struct{ Hour, Day Table }

// presence is a metric that every version records in each sample.
const presence = "goroutines"

// sample is a value for the period that ends at atMs.
type sample struct {
	atMs, stepMs int64
	value        Value
}

// samples returns the values of a metric, oldest first: the maximum of each minute, then each sample of the last hour.
func (h *History) samples(name string) iter.Seq[sample] {
	return func(yield func(sample) bool) {
		for i, v := range h.Day.Line(name).Max {
			atMs := h.Day.StartMs + int64(i)*h.Day.StepMs
			if atMs < h.Hour.StartMs && !yield(sample{atMs, h.Day.StepMs, v}) {
				return
			}
		}
		for i, v := range h.Hour.Line(name).Values {
			if !yield(sample{h.Hour.StartMs + int64(i)*h.Hour.StepMs, h.Hour.StepMs, v}) {
				return
			}
		}
	}
}

// Period is a span of time in ms since 1970.
type Period struct {
	FromMs int64 `json:"fromMs"`
	ToMs   int64 `json:"toMs"`
}

func (h *History) periods(name string, match func(Value) bool) (list []Period) {
	open := false
	for s := range h.samples(name) {
		switch {
		case !match(s.value):
			open = false
		case open:
			list[len(list)-1].ToMs = s.atMs
		default:
			list = append(list, Period{s.atMs - s.stepMs, s.atMs})
			open = true
		}
	}
	return list
}

// Positive returns the periods in which a metric was above 0, oldest first.
func (h *History) Positive(name string) []Period {
	return h.periods(name, func(v Value) bool { return v > 0 })
}

// Zero returns the periods in which a metric was 0.
func (h *History) Zero(name string) []Period {
	return h.periods(name, func(v Value) bool { return v == 0 })
}

// Running returns the periods in which the node took samples.
func (h *History) Running() []Period { return h.Positive(presence) }

// RestartsMs returns the times of the node's restarts.
func (h *History) RestartsMs() []int64 {
	earlier := slices.DeleteFunc(slices.Clone(h.Day.RestartsMs), func(ms int64) bool { return ms >= h.Hour.StartMs })
	return append(earlier, h.Hour.RestartsMs...)
}

// Gaps returns the periods in which the node was down, in no order. They can overlap. A restart is one, even if it
// was too quick to miss a sample.
func (h *History) Gaps() []Period {
	list := h.periods(presence, Value.Missing)
	for _, ms := range h.RestartsMs() {
		list = append(list, Period{ms - step.Milliseconds(), ms})
	}
	return list
}

// RoseMs returns when a metric last rose to its latest value, or the start of the history if it was never lower. It
// returns 0 if the latest value is 0 or missing.
func (h *History) RoseMs(name string) int64 {
	latest := h.Latest(name, step)
	if latest.Missing() || latest == 0 {
		return 0
	}
	periods := h.periods(name, func(v Value) bool { return v >= latest })
	return periods[len(periods)-1].FromMs
}

// Recent returns the values that a metric has in the last d of the history, oldest first.
func (h *History) Recent(name string, d time.Duration) []Value {
	values := h.Hour.Line(name).Values
	values = values[max(len(values)-int(d/step), 0):]
	return slices.DeleteFunc(slices.Clone(values), Value.Missing)
}

// Latest returns the last value of Recent, or None.
func (h *History) Latest(name string, d time.Duration) Value {
	values := h.Recent(name, d)
	if len(values) == 0 {
		return None()
	}
	return values[len(values)-1]
}
