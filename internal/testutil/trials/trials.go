// Package trials provides the random seed and the number of iterations for randomized tests that don't use the
// property-testing library rapid.
package trials

import (
	"math/rand/v2"
	"os"
	"strconv"
	"testing"

	"github.com/nacre-server/nacre/internal/testutil/race"
)

// Seed returns the random seed in the environment variable RAPID_SEED, or 1 if the variable isn't set. If the variable
// is 0, Seed picks a seed at random and logs it, so that the run can be repeated.
func Seed(t testing.TB) uint64 {
	t.Helper()
	text := os.Getenv("RAPID_SEED")
	if text == "" {
		return 1
	}
	seed, err := strconv.ParseUint(text, 0, 64)
	if err != nil {
		t.Fatalf("read RAPID_SEED: %v", err)
	}
	if seed == 0 {
		seed = uint64(rand.Uint32()) + 1
		t.Logf("repeat this run with RAPID_SEED=%d", seed)
	}
	return seed
}

// Count returns how many random inputs a test should try: normally n, but n/8 (at least 1) with -short or the race
// detector.
func Count(t testing.TB, n int) int {
	if race.Enabled(t) || testing.Short() {
		return max(n/8, 1)
	}
	return n
}

// LeavesOut reports whether a test with many costly cases skips case number i. With -short, it plays every third case.
func LeavesOut(i int) bool { return testing.Short() && i%3 != 0 }
