// Package steps has the defaults, limits and text of the steps of a guarded rollout, which the server and the command line share.
package steps

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/nacre-server/nacre/server/base/fault"
)

// DefaultDuration is how long a step takes unless a user chooses another time.
const DefaultDuration = 5 * time.Minute

// WithDefaults replaces nil percentages and a stepMs of 0 with their defaults.
func WithDefaults(percents []int, stepMs int64) ([]int, int64) {
	if percents == nil {
		percents = []int{10, 50, 100}
	}
	return percents, cmp.Or(stepMs, DefaultDuration.Milliseconds())
}

// Check returns an Invalid fault unless a rollout can follow these percentages, for stepMs each.
func Check(percents []int, stepMs int64) error {
	n := len(percents)
	switch {
	case n < 2 || n > 10 || percents[0] < 1 || percents[n-1] != 100 || !slices.IsSorted(percents) || len(slices.Compact(slices.Clone(percents))) < n:
		return fault.New(fault.Invalid, "the steps of a rollout must be 2 to 10 ascending percentages that end with 100, such as 10,50,100")
	case stepMs == 0:
		return fault.New(fault.Invalid, "a step of a rollout must take from 1 second to 24 hours; enter a time such as 90s or 5m")
	case stepMs < 1000 || stepMs > (24*time.Hour).Milliseconds():
		return fault.New(fault.Invalid, "a step of a rollout takes %d ms, must take from 1 second to 24 hours", stepMs)
	}
	return nil
}

// Join returns the percentages as text, each followed by the unit.
func Join(percents []int, unit, separator string) string {
	texts := make([]string, len(percents))
	for i, percent := range percents {
		texts[i] = strconv.Itoa(percent) + unit
	}
	return strings.Join(texts, separator)
}
