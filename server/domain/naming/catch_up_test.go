package naming

import (
	"testing"

	"github.com/nacre-server/nacre/server/base/fault"
)

func TestChangesFindRegistrationsBeforeReplication(t *testing.T) {
	x := newTestCluster(t, 3)
	a, b, c := x.nodes[0], x.nodes[1], x.nodes[2]
	offline := false

	b.must(b.HTTP.Register(alice, key("beats"), at(1)))
	c.must(c.Overrides.Set(t.Context(), alice, key("beats"), InstanceID{IP: "10.0.0.1", Port: 1}, Patch{Enabled: &offline}))
	c.expect(key("beats"), Query{Disabled: true}, "1x ")

	client, _ := a.connect("c1")
	a.must(client.Register(key("grpc"), at(2)))
	if err := b.CheckDeregistered(t.Context(), key("grpc"), "10.0.0.1", 2, nil); fault.KindOf(err) != fault.Invalid {
		t.Errorf("deregistering the instance of a connection: %v", err)
	}
	if err := c.Commands.RemoveService(t.Context(), alice, key("grpc")); fault.CodeOf(err) != CodeServiceNotEmpty {
		t.Errorf("removing its service: %v", err)
	}
}
