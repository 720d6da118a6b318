package incidents

import (
	"testing"

	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/server/domain/naming"
)

func TestCensusIsRepeatedOnlyIfClientsChange(t *testing.T) {
	t.Parallel()
	other := naming.Key{Namespace: "public", Group: "g", Name: "payments"}
	instance := naming.Instance{IP: "127.0.1.1", Port: 81, Weight: 1, Healthy: true, Enabled: true}
	for name, change := range map[string]func(*shop){
		"a client starts":     func(s *shop) { s.start(1) },
		"a listener leaves":   func(s *shop) { s.pods[0].listener.Close() },
		"a provider leaves":   func(s *shop) { s.pods[0].provider.Close("disconnected") },
		"a further service":   func(s *shop) { s.must(s.pods[0].provider.Register(other, instance)) },
		"another application": func(s *shop) { s.ledger.Open(delivery.Client{IP: "127.0.1.1", App: "batch"}, s) },
		"a further subscription": func(s *shop) {
			_, err := s.pods[0].listener.Listen([]delivery.Watch{{Key: config.Key{Namespace: "public", Group: "g", DataID: "db.yml"}}})
			s.must(err)
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newShop(t).start(3).wait(10)
			first := s.recorder.apps.census
			if s.wait(10); first == nil || s.recorder.apps.census != first {
				t.Fatal("unchanged clients were grouped again, want the last census")
			}
			change(s)
			if s.store(); s.recorder.apps.census == first {
				t.Error("the census from before the change was used, want a new one")
			}
		})
	}
}
