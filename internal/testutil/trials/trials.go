// Package trials gives seeds and counts to tests that draw random inputs without package rapid.
package trials

import (
	"math/rand/v2"
	"os"
	"strconv"
	"testing"

	"github.com/nacre-server/nacre/internal/testutil/race"
)

// Seed returns RAPID_SEED, or 1 if that isn't set. For 0, it draws a seed as rapid does, and logs it.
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

// Count returns n, or an eighth of it with -short or the race detector.
func Count(t testing.TB, n int) int {
	if race.Enabled(t) || testing.Short() {
		return max(n/8, 1)
	}
	return n
}
