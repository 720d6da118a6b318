package memory

import "testing"

func TestGCPercent(t *testing.T) {
	for _, tt := range []struct {
		live uint64
		want int
	}{{0, 250}, {4 << 20, 250}, {16 << 20, 125}, {20 << 20, 100}, {64 << 20, 30}, {1 << 30, 20}} {
		if got := gcPercent(tt.live); got != tt.want {
			t.Errorf("with %d bytes alive: %d %%, want %d", tt.live, got, tt.want)
		}
	}
}
