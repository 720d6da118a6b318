package app_test

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/miekg/dns"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/internal/testutil/porttest"
	"github.com/nacre-server/nacre/server/base/settings"
)

func TestServerServesDNSOnlyIfConfigured(t *testing.T) {
	t.Parallel()
	port, err := porttest.Free()
	if err != nil {
		t.Fatal(err)
	}
	s := servertest.Start(t, servertest.With(func(s *settings.Settings) { s.DNSAddr = fmt.Sprint("127.0.0.1:", port) }))
	res, err := http.Post(s.URL+"/nacos/v1/ns/instance?serviceName=orders&ip=10.0.0.7&port=8080&weight=3", "", nil)
	if err != nil || res.StatusCode != http.StatusOK {
		t.Fatal(res, err)
	}
	res.Body.Close()
	http.DefaultClient.CloseIdleConnections()
	for _, network := range []string{"udp", "tcp"} {
		var m *dns.Msg
		await.Until(t, func() (err error) { // DNS starts to listen when it sees that the server is ready
			m, _, err = (&dns.Client{Net: network, Timeout: await.Limit}).Exchange(new(dns.Msg).SetQuestion("orders.DEFAULT_GROUP.public.nacre.", dns.TypeSRV), s.DNS)
			return err
		})
		if len(m.Answer) != 1 {
			t.Fatalf("over %s: %v", network, m)
		}
		if srv := m.Answer[0].(*dns.SRV); srv.Port != 8080 || srv.Weight != 300 || srv.Target != "10-0-0-7.ip.nacre." {
			t.Errorf("over %s: %s", network, srv)
		}
	}
	if other := servertest.Start(t); other.DNS != "" {
		t.Errorf("a server that was told nothing answers DNS at %s", other.DNS)
	}
}
