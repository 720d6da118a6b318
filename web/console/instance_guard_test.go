package console_test

import (
	"testing"

	"github.com/nacre-server/nacre/server/base/apitypes"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/features/applications"
)

// productionPair returns a site with a service in production that has the instances 127.0.0.1:80 and 127.0.0.2:80.
func productionPair(t *testing.T) (_ *site, _ naming.Key, press func(do, ip string, more ...string) answer) {
	s := signedIn(t)
	s.namespace("prod", "production")
	k := naming.Key{Namespace: "prod", Group: "DEFAULT_GROUP", Name: "orders"}
	s.offer(k, "127.0.0.1")
	s.offer(k, "127.0.0.2")
	return s, k, func(do, ip string, more ...string) answer {
		fields := append([]string{"row", rowOfInstance(ip, 80, "DEFAULT"), "do", do}, more...)
		return s.post("/console/service/instances", serviceParams(k, fields...))
	}
}

func TestUndoAsksBeforeItTakesTheLastInstanceOffline(t *testing.T) {
	t.Parallel()
	s, k, press := productionPair(t)
	press("offline", "127.0.0.1").is(303)
	online := s.follow(press("online", "127.0.0.1"))
	press("offline", "127.0.0.2").is(303)
	s.post(s.undoForm(online)).is(200, "Undo this change?", "No other instance is serving.", "Undo in production")
	if s.visibleInstance(k, "127.0.0.1") == nil {
		t.Error("the instance is offline before the user has confirmed")
	}
}

func TestUndoKeepsADrainWithItsHost(t *testing.T) {
	t.Parallel()
	s, k, press := productionPair(t)
	s.post("/console/services/host", fields("ip", "127.0.0.1", "do", "drain", "over", "0", "wait", "0")).is(303)
	s.undo(s.follow(press("online", "127.0.0.1")))
	s.post("/console/services/host", fields("ip", "127.0.0.1", "do", "undrain")).is(303)
	if s.visibleInstance(k, "127.0.0.1") == nil {
		t.Error("the instance is offline after its host was brought online")
	}
}

func TestDrainingInstanceDoesNotServe(t *testing.T) {
	t.Parallel()
	s, k, press := productionPair(t)
	press("drain", "127.0.0.1", "over", "3600").is(303)
	asked := press("drain", "127.0.0.2", "over", "3600").is(200, "No other instance is serving.")
	press("drain", "127.0.0.2", "over", "3600", "sure", "1").is(400, "The form is incomplete")
	press("drain", "127.0.0.2", "over", "3600", "sure", "1", "shown", asked.hiddenValue("shown")).is(303)
	press("drain", "127.0.0.2", "over", "3600").is(303) // a repeat changes nothing, so it needs no confirmation
	service, err := s.Ops().Services.Read(s.Ops().System(), k)
	if err != nil || applications.IsReachable(service, "") {
		t.Errorf("a service whose instances are all draining is reachable, or can't be read: %v", err)
	}
}

func TestSavingAClusterKeepsManualHealth(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.register("orders", "127.0.0.1", 30899, "ephemeral", "false")
	s.editSettings(ordersKey, "cluster.DEFAULT.checker", "NONE").is(303)
	row := rowOfInstance("127.0.0.1", 30899, "DEFAULT")
	s.post("/console/service/instances", serviceParams(ordersKey, "row", row, "do", "unhealthy")).is(303)
	s.editSettings(ordersKey, "cluster.DEFAULT.metadata", `{"zone":"a"}`).is(303)
	if s.Naming().State().Persistent(ordersKey, "127.0.0.1", 30899).Instance.Healthy {
		t.Error("editing the cluster's metadata has marked the instance as healthy")
	}
}

func TestSettingsFormShowsAConflictInTheSameField(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.offer(ordersKey, "127.0.0.1")
	const path = "/console/service/settings"
	mine := serviceParams(ordersKey, "threshold", "0.3", "selector", "none")
	mine.Set("shown", shownIn(s.get(pageOf(path, serviceParams(ordersKey)))))
	s.editSettings(ordersKey, "threshold", "0.5").is(303)
	conflict := s.post(path, mine).is(409, `Protection threshold: "0.5"`, "Save again to overwrite")
	mine.Set("shown", shownIn(conflict))
	s.post(path, mine).is(303)
	if got := s.Naming().State().Service(ordersKey).ProtectThreshold; got != 0.3 {
		t.Errorf("after saving again, the threshold is %v, want 0.3", got)
	}
}

func TestUnhealthyLastInstanceGoesOfflineWithoutAQuestion(t *testing.T) {
	t.Parallel()
	s, k, press := productionPair(t)
	press("offline", "127.0.0.1").is(303)
	failing := naming.Instance{IP: "127.0.0.2", Port: 80, Weight: 1, Enabled: true}
	if err := s.Naming().Open(naming.Client{ID: "failing"}, nil).Register(k, failing); err != nil {
		t.Fatal(err)
	}
	press("offline", "127.0.0.2").is(303)
}

func TestProcessCanBeStoppedOnlyAfterTheLastCall(t *testing.T) {
	t.Parallel()
	s, k, press := productionPair(t)
	s.clock.stop()
	const canStop, continues = "can be stopped", "Calls end in 3"
	instance := pageOf("/console/instance", serviceParams(k, "ip", "127.0.0.1", "port", "80"))
	host := "/console/services/host?ip=127.0.0.1"
	s.follow(press("offline", "127.0.0.1")).is(200, continues)
	for _, path := range []string{instance, host} {
		s.get(path).is(200, continues).hides(canStop)
	}
	s.clock.by.Add(int64(apitypes.CallerCache))
	for _, path := range []string{instance, host} {
		s.get(path).is(200, canStop).hides("Calls end in")
	}
	s.offer(naming.Key{Namespace: "prod", Group: "DEFAULT_GROUP", Name: "stock"}, "127.0.0.1")
	for _, path := range []string{instance, host} {
		s.get(path).is(200).hides(canStop)
	}
}
