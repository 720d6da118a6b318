package console_test

import (
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/web/console/page"
)

func TestPagesAgreeOnWhetherCallersReachAService(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	usable, offline := naming.Instance{Weight: 1, Healthy: true, Enabled: true}, naming.Instance{Weight: 1, Healthy: true}
	weightless, unhealthy := naming.Instance{Healthy: true, Enabled: true}, naming.Instance{Weight: 1, Enabled: true}
	for n, c := range []struct {
		namespace, caller string
		instances         []naming.Instance
		wantAlarm         bool
	}{
		{"offline", "shop", []naming.Instance{offline}, true},
		{"weightless", "shop", []naming.Instance{weightless}, true},
		{"mixed", "shop", []naming.Instance{offline, weightless, unhealthy}, true},
		{"protected", "shop", []naming.Instance{offline, weightless, unhealthy}, false},
		{"one-left", "shop", []naming.Instance{offline, weightless, usable}, false},
		{"only-itself", "stock", []naming.Instance{offline, weightless}, false},
		{"not-called", "", []naming.Instance{offline, weightless}, false},
	} {
		s.namespace(c.namespace, c.namespace)
		k := naming.Key{Namespace: c.namespace, Group: "g", Name: "stock"}
		connect := func(app, ip string) *naming.Session {
			s.connectListener(delivery.Client{ID: ip, IP: ip, App: app})
			return s.Naming().Open(naming.Client{ID: ip, IP: ip, App: app}, &watcher{owed: make(chan struct{}, 1)})
		}
		if c.namespace == "protected" {
			if err := s.Naming().Commands.CreateService(t.Context(), naming.Actor{}, naming.Service{Key: k, Ephemeral: true, ProtectThreshold: 0.6}); err != nil {
				t.Fatal(err)
			}
		}
		for at, i := range c.instances {
			i.IP, i.Port = fmt.Sprintf("127.0.%d.%d", n, at+1), 80
			if err := connect("stock", i.IP).Register(k, i); err != nil {
				t.Fatal(err)
			}
		}
		if c.caller != "" {
			if _, err := connect(c.caller, fmt.Sprintf("127.0.%d.9", n)).Subscribe(k, ""); err != nil {
				t.Fatal(err)
			}
		}
		for path, alarm := range map[string]string{
			"/?ns=" + c.namespace:                        "shop: stock has no usable instance",
			"/console/applications?ns=" + c.namespace:    "No usable instance",
			"/console/activity?wall=1&ns=" + c.namespace: "Callers find no usable instance of stock.",
			page.ServiceURL(page.PathService, k):         "No usable instance.",
			page.ApplicationIn(c.namespace, "shop"):      "stock has no usable instance",
		} {
			if c.wantAlarm {
				s.get(path).is(200, alarm).hides("No known failures", "are online")
			} else {
				s.get(path).is(200).hides("usable instance", "No provider")
			}
		}
	}
}

func TestPagesJoinAnApplicationWithTheServiceOfItsName(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.publish("public", "g", "a.yml", "a: 1", "alice")
	s.connectListener(delivery.Client{ID: "c", IP: "127.0.0.2", App: "cart"}).listen(config.Key{Namespace: "public", Group: "g", DataID: "a.yml"}, "a: 1")
	k := naming.Key{Namespace: "public", Group: "g", Name: "cart"}
	endpoint := httptest.NewServer(http.NotFoundHandler())
	defer endpoint.Close()
	address := endpoint.Listener.Addr().(*net.TCPAddr)
	if err := s.Naming().RegisterPersistent(t.Context(), naming.Actor{}, k, naming.Instance{IP: address.IP.String(), Port: address.Port, Weight: 1, Healthy: true}); err != nil {
		t.Fatal(err)
	}
	for _, path := range []string{"/?ns=public", "/console/applications?ns=public"} {
		if a := s.get(path).is(200, "cart").hides("cart 1 client"); strings.Contains(a.body, page.PathService+"?") {
			t.Errorf("%s lists the service apart from its application: %s", path, text(a.body))
		}
	}
	s.get(page.ApplicationIn("public", "cart")).is(200, address.String(), "a.yml")
}
