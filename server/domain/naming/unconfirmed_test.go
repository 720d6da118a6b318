package naming

import (
	"testing"
	"testing/synctest"
)

func TestInstanceIsUnconfirmedUntilItsClientIsBack(t *testing.T) {
	for name, loseContact := range map[string]func(client *Session, observer *testRegistry){
		"its node is down": func(_ *Session, observer *testRegistry) { observer.Copies().MarkDown("n1") },
		"it is held": func(client *Session, _ *testRegistry) {
			held := client.newAbsence(timedOut, -1)
			held.heldAt.Store(-1)
			client.announce(held)
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				x := newTestCluster(t, 2)
				owner, observer := x.nodes[0], x.nodes[1]
				k := key("orders")
				expect := func(want int) {
					t.Helper()
					confirmed, unconfirmed := observer.Queries.Confirmed(k)
					if confirmed != want || len(unconfirmed) != 1-want {
						t.Errorf("%d confirmed and %d unconfirmed, want %d of 1 confirmed", confirmed, len(unconfirmed), want)
					}
					observer.expect(k, Query{}, "1 ")
				}
				before, _ := owner.connect("before")
				owner.must(before.Register(k, at(1)))
				x.replicate()
				expect(1)

				loseContact(before, observer)
				x.replicate()
				expect(0)

				after, _ := observer.connect("after")
				observer.must(after.Register(k, at(1)))
				expect(1)
			})
		})
	}
}
