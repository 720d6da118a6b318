package naming

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"
)

func TestHoldNeedsEvidenceOfNetworkFault(t *testing.T) {
	const silent = 12
	for name, c := range map[string]struct {
		client         string
		refuses        bool
		forThisMachine bool
		// others are the instances of another service, which stay.
		others, held int
	}{
		"no answer":                  {client: "192.0.2.1", held: silent},
		"a whole service of a third": {client: "192.0.2.1", others: 24, held: silent},
		"the processes have ended":   {client: "192.0.2.1", refuses: true},
		"a test run on this machine": {client: "127.0.0.1", forThisMachine: true},
		"a proxy on this machine":    {client: "127.0.0.1", held: silent},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				answer := NoAnswer
				if c.refuses {
					answer = Refuses
				}
				w := newTestRegistry(t, Config{Hold: testHold, Probe: always(answer), ForThisMachine: c.forThisMachine})
				t.Cleanup(w.run())
				for n := range c.others {
					session, _ := w.connect(fmt.Sprint(n))
					w.must(session.Register(key("others"), at(100+n)))
				}
				for n := range silent {
					i := at(1)
					i.IP = fmt.Sprint("127.0.1.", n+1)
					w.must(w.HTTP.Register(Actor{IP: c.client}, heldKey, i))
				}
				time.Sleep(32 * time.Second)
				if listed := len(w.Instances(heldKey, "")); listed != c.held {
					t.Errorf("%d instances are listed, want %d", listed, c.held)
				}
			})
		})
	}
}
