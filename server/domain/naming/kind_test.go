package naming

import "testing"

func TestServiceWithoutInstancesChangesItsKindAtOnce(t *testing.T) {
	for name, isCreated := range map[string]bool{"implicit service": false, "created service": true} {
		t.Run(name, func(t *testing.T) {
			w := newTestRegistry(t, Config{})
			k := key("orders")
			if isCreated {
				w.must(w.Commands.CreateService(t.Context(), alice, Service{Key: k, Ephemeral: true}))
			}
			expectEphemeral := func(want bool) {
				t.Helper()
				if s, _ := w.Queries.Summary(k); s.Ephemeral != want || s.Instances != 1 {
					t.Errorf("ephemeral = %t with %d instances, want %t with 1", s.Ephemeral, s.Instances, want)
				}
			}
			c, _ := w.connect("provider")
			for range 2 {
				w.must(c.Register(k, at(1)))
				expectEphemeral(true)
				c.Deregister(k)
				w.must(w.RegisterPersistent(t.Context(), alice, k, at(1)))
				expectEphemeral(false)
				w.mustRemove(w.DeregisterPersistent(t.Context(), alice, k, "10.0.0.1", 1))
			}
			w.must(w.HTTP.Register(alice, k, at(1)))
			expectEphemeral(true)
		})
	}
}
