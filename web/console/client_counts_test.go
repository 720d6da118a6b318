package console_test

import (
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/web/console/page"
)

func TestCopiesOnOneHostCountAlikeOnAllPages(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.publish("public", "g", "app.yaml", "a: 1", "alice")
	for i := range 3 {
		s.subscriber(fmt.Sprint("copy-", i), "127.0.1.1", "cart", "a: 1")
	}
	s.get(listenersOf).is(200, "All 3 received")
	s.get(page.PathClients).is(200, "3 clients connected.", "cart 3 clients")

	for i := range 2 {
		s.provider(fmt.Sprint("provider-", i), "127.0.1.2", "orders", ordersKey, 80+i)
	}
	s.get(page.PathClients+"?app=orders").is(200, "2 clients connected.")

	// One program has a connection for its configurations, and another for its services.
	s.provider("services", "127.0.1.3", "pay", ordersKey, 80)
	s.subscriber("configs", "127.0.1.3", "pay", "a: 1")
	s.get(page.PathClients+"?app=pay").is(200, "1 client connected.")
	s.get(page.PathClients).is(200, "6 clients connected.")
}

func TestClientsTabSaysThatPollerHasStopped(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.clock.stop()
	tab := page.ConfigURL(config.Key{Namespace: "public", Group: "g", DataID: "a"}, page.TabClients)
	s.publish("public", "g", "a", "1", "alice")
	var poll sync.WaitGroup
	poll.Go(func() { s.longPoll(t, "1") })
	await.True(t, "the poll waits", func() bool { waiting, _ := s.Delivery().WaitingPolls(); return waiting == 1 })
	s.publish("public", "g", "a", "2", "alice")
	poll.Wait()
	s.get(tab).is(200, "Fetches changes with its next poll.").hides("stopped polling")
	s.later(30 * time.Second)
	s.get(tab).is(200, "It has stopped polling.").hides("next poll")
}

func TestClientsTabKeepsAddressOfDisconnectedClient(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.publish("public", "g", "app.yaml", "a: 1", "alice")
	l := s.subscriber("leaves", "127.0.1.7", "cart", "a: 1")
	s.publish("public", "g", "app.yaml", "a: 2", "alice")
	l.awaitPush(false)
	l.Close()
	s.get(listenersOf).is(200, "Disconnected since the change 1 127.0.1.7 cart")
	s.subscriber("returns", "127.0.1.7", "cart", "a: 2")
	s.get(listenersOf).is(200).hides("Disconnected since the change")
}
