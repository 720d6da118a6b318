package console_test

import (
	"fmt"
	"net/http"
	"net/netip"
	"net/url"
	"strconv"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/internal/testutil/porttest"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/server/domain/naming"
)

// wantOrder fails the test unless the page shows the texts in this order.
func (a answer) wantOrder(texts ...string) {
	a.t.Helper()
	rest := text(a.body)
	for _, want := range texts {
		_, after, found := strings.Cut(rest, want)
		if !found {
			a.t.Errorf("%s: %q does not follow in %s", a.Request.URL, want, text(a.body))
			return
		}
		rest = after
	}
}

func TestServicesAreCountedInAllNamespaces(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.namespace("dev", "Development")
	s.register("well", "10.0.0.1", 80)
	s.register("ill", "10.0.0.2", 80, "healthy", "false")
	s.register("ill", "10.0.0.3", 80, "healthy", "false")
	s.register("worse", "10.0.0.4", 80, "namespaceId", "dev", "healthy", "false")
	s.register("away", "10.0.0.5", 80, "namespaceId", "dev", "healthy", "false", "enabled", "false")
	s.get("/console/services?ns=public").is(http.StatusOK, "1 application is failing.", "ill 0/2 2 failing", "well 1/1").hides("worse", "Development")
	s.get("/console/services?ns=public&all=1").is(http.StatusOK, "worse 0/1", "away 0/0 1 offline")
	s.get("/console/services?all=1&show=unhealthy").is(http.StatusOK, "2 applications are failing.", "ill", "worse").hides("well", "away")
}

func TestServiceListsAreSorted(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	for i, name := range []string{"a", "b", "b", "c", "c", "c"} {
		s.register(name+"-service", fmt.Sprintf("10.0.0.%d", i), 80, "weight", fmt.Sprint(10-i))
	}
	s.get("/console/services?sort=-instances").wantOrder("c-service", "b-service", "a-service")
	s.get("/console/services?sort=instances").wantOrder("a-service", "b-service", "c-service")
	s.get("/console/services?sort=nothing").is(http.StatusOK).wantOrder("a-service", "b-service", "c-service")
	if a := s.get("/console/services?sort=-name"); !strings.Contains(a.body, `aria-sort="descending"`) || !strings.Contains(a.body, `sort=name`) {
		t.Error("the heading does not say how the list is sorted, or does not reverse it")
	}
	k := ordersKey
	k.Name = "c-service"
	s.get(pageOf("/console/service", serviceParams(k, "sort", "weight"))).wantOrder("10.0.0.5", "10.0.0.4", "10.0.0.3")
	s.get(pageOf("/console/service", serviceParams(k, "sort", "-weight"))).wantOrder("10.0.0.3", "10.0.0.4", "10.0.0.5")
}

func TestUnhealthyInstanceShowsItsReasonFirst(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	addr := netip.MustParseAddrPort(porttest.Refusing(t))
	ip, port := addr.Addr().String(), int(addr.Port())
	s.register("db", ip, port, "ephemeral", "false")
	k := ordersKey
	k.Name = "db"
	const reason = "TCP: connection refused"
	s.shows(pageOf("/console/service", serviceParams(k)), fmt.Sprint(ip, ":", port, " Unhealthy · ", reason))
	s.get(pageOf("/console/instance", serviceParams(k, "ip", ip, "port", strconv.Itoa(port)))).wantOrder("Unhealthy", reason, "Weight")
}

func TestOfflineInstanceIsOnlyOffline(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.register("orders", "10.0.0.1", 80)
	s.register("orders", "10.0.0.2", 80)
	s.post("/console/service/instances", serviceParams(ordersKey, "row", rowOfInstance("10.0.0.1", 80, "DEFAULT"), "do", "offline")).is(http.StatusSeeOther)
	s.get(pageOf("/console/service", serviceParams(ordersKey))).is(http.StatusOK, "1 instance online, 1 offline.", "10.0.0.1:80 Offline · nacos", "10.0.0.2:80 Online")
	s.get(pageOf("/console/service", serviceParams(ordersKey, "state", "healthy"))).is(http.StatusOK, "10.0.0.2:80").hides("10.0.0.1:80")
	s.get(pageOf("/console/instance", serviceParams(ordersKey, "ip", "10.0.0.1", "port", "80"))).is(http.StatusOK, "Offline · nacos", "1 other instance keeps serving.").hides("Online,")
}

func TestClientsHaveNameAndRealNamespace(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.namespace("dev", "Development")
	k := config.Key{Namespace: "dev", Group: "g", DataID: "app.yaml"}
	s.publish("dev", "g", "app.yaml", "x", admin)
	s.connectListener(delivery.Client{ID: "labeled", IP: "10.0.0.1", Remote: "10.0.0.1:5001", App: "till"}).listen(k, "x")
	s.connectListener(delivery.Client{ID: "seller", IP: "10.0.0.2", Remote: "10.0.0.2:5001", App: "unknown"})
	s.connection("seller", naming.Key{Namespace: "dev", Group: "g", Name: "sales"}, "10.0.0.2")
	s.connectListener(delivery.Client{ID: "nameless", IP: "10.0.0.3", Remote: "10.0.0.3:5001"})
	a := s.get("/console/applications/clients").is(http.StatusOK, "till 10.0.0.1:5001", "sales 10.0.0.2:5001", "10.0.0.3:5001", "Development Received", "Development Connected")
	a.hides("public", "Unnamed", "10.0.0.3:5001 10.0.0.3:5001")
	s.get("/console/client?id=seller").to("/console/instance?cluster=DEFAULT&group=g&ip=10.0.0.2&name=sales&ns=dev&port=80")
	s.get("/console/client?"+url.Values{"id": {"labeled"}}.Encode()).is(http.StatusOK, "till", "Namespace Development")
}

func TestInstancesAreSortedByAddress(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	for _, ip := range []string{"10.0.0.10", "10.0.0.9", "10.0.0.100"} {
		s.register(ordersKey.Name, ip, 80)
	}
	s.get(pageOf("/console/service", serviceParams(ordersKey))).wantOrder("10.0.0.9:", "10.0.0.10:", "10.0.0.100:")
	s.get(pageOf("/console/service", serviceParams(ordersKey, "sort", "-name"))).wantOrder("10.0.0.100:", "10.0.0.10:", "10.0.0.9:")
}
