package series

import (
	"slices"
	"time"
)

// maxPoints is about as many values as a small chart can show.
const maxPoints = 300

// Axis is the common time axis of several nodes, which take their samples at different moments. It has one slot per
// sample. Several slots make a point of a chart.
type Axis struct {
	Period
	slotMs        int64
	slotsPerPoint int
}

// NewAxis returns an axis that covers a period. Its points are at multiples of their distance, so that they keep their
// values as time passes.
func NewAxis(p Period, nowMs int64) Axis {
	a := Axis{slotMs: step.Milliseconds()}
	if nowMs-p.FromMs > time.Hour.Milliseconds() {
		a.slotMs = time.Minute.Milliseconds()
	}
	a.slotsPerPoint = max(int((p.ToMs-p.FromMs)/a.slotMs+maxPoints-1)/maxPoints, 1)
	a.Period = Period{p.FromMs - p.FromMs%a.StepMs(), p.ToMs}
	return a
}

// StepMs returns the distance of the points. The first is at FromMs.
func (a Axis) StepMs() int64 { return a.slotMs * int64(a.slotsPerPoint) }

func (a Axis) table(h *History) *Table {
	if a.slotMs == step.Milliseconds() {
		return &h.Hour
	}
	return &h.Day
}

// slotsUntil returns the number of slots up to and including that of a time.
func (a Axis) slotsUntil(ms int64) int {
	if ms < a.FromMs {
		return 0
	}
	return int((min(ms, a.ToMs)-a.FromMs)/a.slotMs) + 1
}

// Empty returns slots without values.
func (a Axis) Empty() Values { return slices.Repeat(Values{None()}, a.slotsUntil(a.ToMs)) }

// Slots returns a node's values of a metric. With `peaks`, a slot of a minute has its maximum instead of its mean.
func (a Axis) Slots(h *History, name string, peaks bool) Values {
	t := a.table(h)
	line := t.Line(name)
	if peaks && len(line.Max) > 0 {
		line.Values = line.Max
	}
	slots := a.Empty()
	for i, v := range line.Values {
		ms := t.StartMs + int64(i)*t.StepMs
		if n := a.slotsUntil(ms); n > 0 && ms < a.ToMs+a.slotMs {
			slots[n-1] = v
		}
	}
	return slots
}

// CutAfter empties the slots after the last sample of a history, if it has any.
func (a Axis) CutAfter(slots Values, h *History) {
	if endMs := a.table(h).EndMs(); endMs != 0 {
		copy(slots[a.slotsUntil(endMs):], a.Empty())
	}
}

// Count returns the number of events, given their rates per second.
func (a Axis) Count(slots Values) Value { return slots.Sum() * Value(a.slotMs) / 1000 }

// Points combines the slots of each point.
func (a Axis) Points(slots Values, combine func(Values) Value) Values {
	points := make(Values, 0, len(slots)/a.slotsPerPoint+1)
	for part := range slices.Chunk(slots, a.slotsPerPoint) {
		points = append(points, combine(part))
	}
	return points
}

// Values is a list whose methods skip missing values. Their result is missing if all values are.
type Values []Value

func (list Values) fold(combine func(a, b Value) Value) (result Value, count int) {
	result = None()
	for _, v := range list {
		if v.Missing() {
			continue
		}
		if count > 0 {
			v = combine(result, v)
		}
		result = v
		count++
	}
	return result, count
}

func plus(a, b Value) Value { return a + b }

// Sum returns the sum.
func (list Values) Sum() Value {
	total, _ := list.fold(plus)
	return total
}

// Mean returns the mean.
func (list Values) Mean() Value {
	total, count := list.fold(plus)
	return total / Value(count)
}

// Max returns the highest value.
func (list Values) Max() Value {
	highest, _ := list.fold(func(a, b Value) Value { return max(a, b) })
	return highest
}

// Min returns the lowest value.
func (list Values) Min() Value {
	lowest, _ := list.fold(func(a, b Value) Value { return min(a, b) })
	return lowest
}
