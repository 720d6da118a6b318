//nacre:test norace

package trials

import "testing"

func TestSeedIsDrawnOnlyForZero(t *testing.T) {
	for text, want := range map[string]uint64{"": 1, "1": 1, "77": 77} {
		t.Setenv("RAPID_SEED", text)
		if got := Seed(t); got != want {
			t.Errorf("RAPID_SEED=%s: got %d, want %d", text, got, want)
		}
	}
	t.Setenv("RAPID_SEED", "0")
	if a, b, c := Seed(t), Seed(t), Seed(t); a == b && b == c {
		t.Errorf("RAPID_SEED=0: got %d three times", a)
	}
}
