package memory

import "testing"

func TestGCPercent(t *testing.T) {
	for _, tt := range []struct {
		live uint64
		want int
	}{{0, 250}, {4 << 20, 250}, {16 << 20, 125}, {20 << 20, 100}, {64 << 20, 30}, {1 << 30, 20}} {
		if got := gcPercent(tt.live, 0); got != tt.want {
			t.Errorf("with %d bytes alive: %d %%, want %d", tt.live, got, tt.want)
		}
	}
}

func TestHeapWithPointersGetsMoreRoom(t *testing.T) {
	const live = 200 << 20
	for scannable, want := range map[uint64]int{live / 10: 20, live: 50, 10 * live: 100} {
		if got := gcPercent(live, scannable); got != want {
			t.Errorf("%d MiB scannable: %d%%, want %d%%", scannable>>20, got, want)
		}
	}
}
