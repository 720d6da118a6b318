package naming

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"
)

func TestOnlyLargeServicesPauseBetweenPushes(t *testing.T) {
	for _, tt := range []struct {
		instances, subscribers int
		second                 time.Duration // from the second change to its push
	}{
		{14, 1000, 100 * time.Millisecond},
		{198, 500, 600 * time.Millisecond},
		{2000, 1000, time.Second},
	} {
		synctest.Test(t, func(t *testing.T) {
			w := newTestRegistry(t, Config{})
			defer w.run()()
			k := key("orders")
			register := func(port int) {
				c, _ := w.connect(fmt.Sprint("provider", port))
				w.must(c.Register(k, at(port)))
			}
			for port := range tt.instances {
				register(port)
			}
			var sub *Session
			for i := range tt.subscribers {
				sub, _ = w.connect(fmt.Sprint("consumer", i))
				_, err := sub.Subscribe(k, "")
				w.must(err)
			}
			for i, delay := range []time.Duration{100 * time.Millisecond, tt.second} {
				register(tt.instances + i)
				time.Sleep(delay - time.Millisecond)
				early := sub.TakePending(nil, 1)
				time.Sleep(time.Millisecond)
				synctest.Wait()
				due := sub.TakePending(nil, 1)
				if len(early) != 0 || len(due) != 1 {
					t.Fatalf("%+v, change %d: %d pushes before %s, %d at that time", tt, i, len(early), delay, len(due))
				}
				sub.Acked(due[0].View)
			}
		})
	}
}
