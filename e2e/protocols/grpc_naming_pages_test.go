package protocols

import (
	"fmt"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/server/domain/naming"
)

// To list all services, clients request page 0 or 1 with a page size of 2³¹−1.
func TestServiceListReturnsAllNamesOnOnePage(t *testing.T) {
	t.Parallel()
	s := servertest.Start(t)
	const n = 10_001
	for i := range n {
		k := naming.Key{Namespace: "public", Group: "g", Name: fmt.Sprint("s", i)}
		if err := s.Naming().HTTP.Register(naming.Actor{}, k, naming.Instance{IP: "10.0.0.1", Port: 1 + i, Healthy: true, Enabled: true, Weight: 1}); err != nil {
			t.Fatal(err)
		}
	}
	c, _ := namingClient(t, s.GRPC, true)
	for page := range 2 {
		m := call(t, c, "ServiceListRequest", fields{"namespace": "public", "groupName": "g", "pageNo": page, "pageSize": 1<<31 - 1})
		if names, _ := m.Field("serviceNames").([]any); len(names) != n || m.Int("count") != n {
			t.Errorf("page %d has %d names, counted %d, want %d", page, len(names), m.Int("count"), n)
		}
	}
}
