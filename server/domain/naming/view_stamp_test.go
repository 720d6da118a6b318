package naming

import (
	"testing"
	"testing/synctest"
	"time"
)

// SDKs discard a list unless its stamp is higher than that of their cache, which may come from a node that was cut off.
func TestNewSubscriberGetsAStampAboveThatOfItsPreviousNode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		healthy, isolated := newTestRegistry(t, Config{}), newTestRegistry(t, Config{})
		defer healthy.run()()
		k := key("orders")
		provider, _ := healthy.connect("provider")
		healthy.must(provider.Register(k, at(1)))
		resident, _ := healthy.connect("resident")
		_, err := resident.Subscribe(k, "")
		healthy.must(err)
		before, _ := healthy.Queries.Summary(k)
		time.Sleep(time.Minute)
		cached := isolated.Lookup(k, Query{})

		first, _ := healthy.connect("first")
		second, _ := healthy.connect("second")
		answer, err := first.Subscribe(k, "")
		healthy.must(err)
		if answer.LastRefMs <= cached.LastRefMs || portsText(answer) != "1 " {
			t.Errorf("the answer is %q at %d, want the provider after %d", portsText(answer), answer.LastRefMs, cached.LastRefMs)
		}
		if next, _ := second.Subscribe(k, ""); next != answer {
			t.Error("clients that reconnect together don't share one view, so each would need its own encoding")
		}
		first.PushCurrent(k)
		time.Sleep(time.Second)
		if pushes := first.TakePending(nil, 9); len(pushes) != 1 || pushes[0].View != answer {
			t.Errorf("the repeated answer is %+v, want the same view", pushes)
		}
		if pushes := resident.TakePending(nil, 9); len(pushes) != 0 {
			t.Errorf("an earlier subscriber got %d pushes, although nothing has changed", len(pushes))
		}
		if after, _ := healthy.Queries.Summary(k); after.ChangedMs != before.ChangedMs {
			t.Errorf("the time of the last change moved from %d to %d", before.ChangedMs, after.ChangedMs)
		}
	})
}

func TestChangeAfterASubscriptionHasAHigherStamp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newTestRegistry(t, Config{})
		k := key("orders")
		provider, _ := w.connect("provider")
		w.must(provider.Register(k, at(1)))
		aheadMs := w.wall() + time.Minute.Milliseconds()
		w.Copies().MarkAlive("n9", 1, aheadMs) // a node whose clock is ahead
		consumer, _ := w.connect("consumer")
		answer, err := consumer.Subscribe(k, "")
		w.must(err)
		w.must(provider.Register(k, at(2)))
		if next := w.Lookup(k, Query{}); answer.LastRefMs <= aheadMs || next.LastRefMs <= answer.LastRefMs {
			t.Errorf("the stamps are %d, %d and %d, want them to rise", aheadMs, answer.LastRefMs, next.LastRefMs)
		}
	})
}
