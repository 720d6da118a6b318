// Package race tells tests whether they run with the race detector.
package race

// T is the part of testing.TB that this package uses.
type T interface {
	Name() string
	Logf(format string, args ...any)
	Skip(args ...any)
}

// Enabled reports whether the race detector is on. It makes code about ten times slower and changes its allocations,
// so a test may then use less data or skip itself. No check is lost by that: scripts/test.sh finds the line that
// Enabled logs, and runs the test again without the detector.
func Enabled(t T) bool {
	if enabled {
		t.Logf("reduced for the race detector: %s", t.Name())
	}
	return enabled
}

// SkipSequential skips a slow test while the race detector is on. Use it for tests that do one thing at a time, in which
// the detector has nothing new to find. As with Enabled, the test runs again without it.
func SkipSequential(t T) {
	if Enabled(t) {
		t.Skip("slow with the race detector, and sequential")
	}
}
