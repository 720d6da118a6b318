package protocols

import (
	"fmt"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/server/edge/rpc/rpctest"
)

// serviceWatcher returns a naming client and its pushes. Each value sent on the `lose` channel drops one push
// without acknowledging it.
func serviceWatcher(t *testing.T, addr string) (c *rpctest.Client, pushes chan rpctest.Message, lose chan struct{}) {
	t.Helper()
	pushes, lose = make(chan rpctest.Message, 100), make(chan struct{}, 1)
	return dial(t, addr, rpctest.Options{Setup: rpctest.NamingSetup, Push: func(m rpctest.Message) bool {
		select {
		case <-lose:
			return false
		default:
			pushes <- m
			return true
		}
	}}), pushes, lose
}

func mustCall(t *testing.T, c *rpctest.Client, typ string, body fields) rpctest.Message {
	t.Helper()
	m := call(t, c, typ, body)
	if m.Int("resultCode") != 200 {
		t.Fatalf("%s: %s", typ, m)
	}
	return m
}

func registerService(t *testing.T, c *rpctest.Client, name string) {
	t.Helper()
	mustCall(t, c, "InstanceRequest", service(name, fields{"type": "registerInstance", "instance": instanceAt(80, nil)}))
}

func deregisterService(t *testing.T, c *rpctest.Client, name string) {
	t.Helper()
	mustCall(t, c, "InstanceRequest", service(name, fields{"type": "deregisterInstance", "instance": instanceAt(80, nil)}))
}

// contexts adds the changes in a sync request to the map `told`, by service key, and returns the map.
func contexts(m rpctest.Message, told map[string]string) map[string]string {
	for _, x := range m.Field("contexts").([]any) {
		told[x.(fields)["serviceKey"].(string)] = x.(fields)["changedType"].(string)
	}
	return told
}

const (
	serviceSync   = "NamingFuzzyWatchSyncRequest"
	serviceChange = "NamingFuzzyWatchChangeNotifyRequest"
)

func TestServiceFuzzyWatchSyncsAndPushesChanges(t *testing.T) {
	t.Parallel()
	s := servertest.Start(t)
	c, pushes, lose := serviceWatcher(t, s.GRPC)
	pub, _ := namingClient(t, s.GRPC, true)
	for i := range 25 {
		registerService(t, pub, fmt.Sprintf("f.%02d", i))
	}
	registerService(t, pub, "other")
	watch := fields{"namespace": "public", "groupKeyPattern": "public>>g>>f.*", "watchType": "WATCH", "initializing": true,
		"receivedGroupKeys": []string{"public@@g@@f.00", "public@@g@@f.gone", "no key"}}
	if m := mustCall(t, c, "NamingFuzzyWatchRequest", watch); m.Type != "NamingFuzzyWatchResponse" {
		t.Fatal(m)
	}
	told := map[string]string{}
	for batch := 1; batch <= 2; batch++ {
		m := next(t, pushes, serviceSync)
		if m.Text("syncType") != "FUZZY_WATCH_INIT_NOTIFY" || m.Int("totalBatch") != 2 || m.Int("currentBatch") != batch || m.Text("module") != "naming" {
			t.Fatal(m)
		}
		contexts(m, told)
	}
	if len(told) != 25 || told["public@@g@@f.24"] != "ADD_SERVICE" || told["public@@g@@f.gone"] != "DELETE_SERVICE" || told["public@@g@@f.00"] != "" {
		t.Errorf("told of %v", told)
	}
	// Unlike for configurations, the finish message counts as one batch and has an empty list.
	if m := next(t, pushes, serviceSync); m.Text("syncType") != "FINISH_FUZZY_WATCH_INIT_NOTIFY" || m.Int("totalBatch") != 1 || m.Int("currentBatch") != 1 || len(contexts(m, told)) != 25 {
		t.Error(m)
	}
	changed := func(key, how string) {
		t.Helper()
		if m := next(t, pushes, serviceChange); m.Text("serviceKey") != key || m.Text("changedType") != how || m.Text("syncType") != "FUZZY_WATCH_RESOURCE_CHANGED" {
			t.Errorf("want %s of %s: %s", how, key, m)
		}
	}
	changed("public@@g@@f.gone", "DELETE_SERVICE") // sent again, because the Java SDK ignores removals in the initial sync
	registerService(t, pub, "f.new")
	changed("public@@g@@f.new", "ADD_SERVICE")
	registerService(t, pub, "f.new")                                                         // an instance change causes no fuzzy watch push
	mustCall(t, c, "SubscribeServiceRequest", service("f.asked", fields{"subscribe": true})) // nor does a service without instances
	lose <- struct{}{}
	deregisterService(t, pub, "f.new") // pushed as soon as the last instance is removed; the first push is lost and resent
	changed("public@@g@@f.new", "DELETE_SERVICE")
	// Persistent instances count too, and closing a connection removes its instances.
	mustCall(t, pub, "PersistentInstanceRequest", service("f.p", fields{"type": "registerInstance", "instance": instanceAt(80, nil)}))
	changed("public@@g@@f.p", "ADD_SERVICE")
	other, _ := namingClient(t, s.GRPC, true)
	registerService(t, other, "f.short")
	changed("public@@g@@f.short", "ADD_SERVICE")
	other.Close()
	changed("public@@g@@f.short", "DELETE_SERVICE")

	mustCall(t, c, "NamingFuzzyWatchRequest", fields{"groupKeyPattern": "public>>g>>f.*", "watchType": "CANCEL_WATCH"})
	registerService(t, pub, "f.later")
	mustCall(t, c, "NamingFuzzyWatchRequest", fields{"groupKeyPattern": "public>>g>>other", "watchType": "WATCH", "receivedGroupKeys": []string{}})
	if m := next(t, pushes, serviceSync); m.Text("syncType") != "FUZZY_WATCH_DIFF_SYNC_NOTIFY" || m.Text("groupKeyPattern") != "public>>g>>other" {
		t.Errorf("after the first watch was cancelled: %s", m)
	}
}

// Nacos fails on a watch without receivedGroupKeys.
func TestServiceFuzzyWatchWorksWithoutReceivedKeys(t *testing.T) {
	t.Parallel()
	s := servertest.Start(t)
	c, pushes, _ := serviceWatcher(t, s.GRPC)
	registerService(t, c, "a")
	mustCall(t, c, "NamingFuzzyWatchRequest", fields{"namespace": "public", "groupKeyPattern": "public>>*>>*", "watchType": "WATCH", "initializing": true})
	if m := next(t, pushes, serviceSync); contexts(m, map[string]string{})["public@@g@@a"] != "ADD_SERVICE" {
		t.Error(m)
	}
	if m := next(t, pushes, serviceSync); m.Text("syncType") != "FINISH_FUZZY_WATCH_INIT_NOTIFY" {
		t.Error(m)
	}
}

func TestServiceFuzzyWatchLimitsMatchNacos(t *testing.T) {
	t.Parallel()
	s := servertest.Start(t)
	c, _, _ := serviceWatcher(t, s.GRPC)
	watch := func(pattern, kind string) rpctest.Message {
		return call(t, c, "NamingFuzzyWatchRequest", fields{"groupKeyPattern": pattern, "watchType": kind})
	}
	for i := range 20 {
		if m := watch(fmt.Sprintf("public>>g>>p%d*", i), "WATCH"); m.Int("resultCode") != 200 {
			t.Fatal(m)
		}
	}
	if m := watch("public>>g>>one more", "WATCH"); m.Type != "NamingFuzzyWatchResponse" || m.Int("errorCode") != 50310 || m.Int("resultCode") != 500 {
		t.Error(m)
	}
	if m := call(t, c, "ConfigFuzzyWatchRequest", fields{"groupKeyPattern": "public>>g>>p*", "watchType": "WATCH"}); m.Int("resultCode") != 200 {
		t.Errorf("configurations are counted apart: %s", m)
	}
	if m := watch("public>>g>>p3*", "WATCH"); m.Int("resultCode") != 200 {
		t.Errorf("the same pattern again: %s", m)
	}
	if m := watch("no pattern", "WATCH"); m.Int("errorCode") != 400 {
		t.Error(m)
	}
	if m := watch("public>>g>>raw*", "FOO"); m.Type != "ErrorResponse" || m.Int("errorCode") != 400 || m.Int("resultCode") != 400 {
		t.Errorf("a kind that is none: %s", m)
	}
	pub, _ := namingClient(t, s.GRPC, true)
	for i := range 501 {
		registerService(t, pub, fmt.Sprintf("many.%d", i))
	}
	if m := call(t, pub, "NamingFuzzyWatchRequest", fields{"groupKeyPattern": "public>>g>>many*", "watchType": "WATCH", "initializing": true}); m.Int("errorCode") != 50311 || m.Int("resultCode") != 500 {
		t.Errorf("more than 500 match: %s", m)
	}
}
