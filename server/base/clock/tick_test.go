package clock

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestTicksOfLoopsThatStartApartCoincide(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		begin := time.Now()
		first := NextTick(time.Second)
		<-time.After(700 * time.Millisecond)
		second, faster := NextTick(time.Second), NextTick(500*time.Millisecond)
		for i, tick := range []<-chan time.Time{first, second, faster} {
			if after := (<-tick).Sub(begin); after != time.Second {
				t.Errorf("loop %d ticks after %s, want 1s", i, after)
			}
		}
		if after := (<-NextTick(time.Second)).Sub(begin); after != 2*time.Second {
			t.Errorf("the following tick comes after %s, want 2s", after)
		}
	})
}
