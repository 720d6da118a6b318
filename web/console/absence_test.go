package console_test

import (
	"net"
	"net/http"
	"testing"

	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/web/console/page"
)

func TestPagesShowAbsentInstances(t *testing.T) {
	t.Parallel()
	s, reader, _, _ := members(t)
	sidecar, err := net.Listen("tcp", "127.0.0.1:0") // the instances stay while it accepts connections
	if err != nil {
		t.Fatal(err)
	}
	defer sidecar.Close()
	i := naming.Instance{
		IP: "127.0.0.1", Port: sidecar.Addr().(*net.TCPAddr).Port, Cluster: "DEFAULT", Weight: 1, Healthy: true, Enabled: true, Ephemeral: true,
	}
	moved, lastKnown := naming.Key{Namespace: "dev", Group: "g", Name: "orders"}, naming.Key{Namespace: "dev", Group: "g", Name: "stock"}
	client := s.Naming().Open(naming.Client{ID: "c1", IP: "127.0.0.2"}, nil)
	if err := client.Register(moved, i); err != nil {
		t.Fatal(err)
	}
	reader.get(page.ServiceURL(page.PathService, moved)).is(http.StatusOK).hides("without contact", "No contact")

	client.MarkMoving()
	s.Naming().Remember([]naming.ServiceInstances{{Key: lastKnown, Instances: []*naming.Instance{&i}}})
	reader.get("/console/services?ns=dev").is(http.StatusOK, "orders", "stock", "1 without contact")
	for _, k := range []naming.Key{moved, lastKnown} {
		reader.get(page.ServiceURL(page.PathService, k)).is(http.StatusOK, "1 instance without contact", "No contact for ")
		reader.get(page.InstanceURL(k, i.Of())).is(http.StatusOK, "No contact for ")
	}
}
