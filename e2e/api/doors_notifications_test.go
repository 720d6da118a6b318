package api

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/domain/notify"
)

// The notification target of a world has the name {ns}, and sends to {receiver}.
const (
	targetForms = "/console/settings/notifications"
	targetPage  = targetForms + "/target?name={ns}"
	// signingKey is a valid key for a webhook.
	signingKey = "whsec_MDEyMzQ1Njc4OTAxMjM0NTY3ODkwMTIz"
)

// givenReceiver sets {receiver} to a server that refuses the first message to its path /flaky, and accepts all others.
func givenReceiver(w *world) {
	var hasRefused atomic.Bool
	receiver := httptest.NewServer(http.HandlerFunc(func(res http.ResponseWriter, req *http.Request) {
		if req.URL.Path == "/flaky" && !hasRefused.Swap(true) {
			res.WriteHeader(http.StatusGone)
		}
	}))
	w.t.Cleanup(receiver.Close)
	w.set("receiver", receiver.URL)
}

func givenTarget(path string) func(*world) {
	return func(w *world) {
		givenReceiver(w)
		w.call("PUT /notifications/{ns}", `{"kind":"webhook","events":["node.down"],"url":"{receiver}`+path+`"}`)
	}
}

// storedTarget also describes the URL and the key, which the API doesn't return.
func storedTarget(w *world) string {
	t := w.Notify().Target(w.ns)
	if t == nil {
		return "no target"
	}
	secrets, err := w.Notify().Secrets(t)
	if err != nil {
		w.t.Fatal(err)
	}
	return fmt.Sprintf("%surl %s, own key %t, stale after %d, saved again %t", w.get("/notifications/{ns}").line("host"),
		strings.TrimPrefix(secrets.URL, w.vars["receiver"]), secrets.Key == signingKey, t.StaleMs, t.ModifiedMs != t.CreatedMs)
}

// storedDeliveries waits until no delivery is pending, and returns their states.
func storedDeliveries(w *world) (states string) {
	await.True(w.t, "no delivery is pending", func() bool {
		states = ""
		for _, d := range w.Notify().Deliveries(w.ns) {
			states += fmt.Sprintln(d.Message.Type, d.Status)
		}
		return !strings.Contains(states, string(notify.Pending))
	})
	return states + "end"
}

func targetSamples() sampleSet {
	return sampleSet{
		"url": {value: "{receiver}/other"}, "key": {value: signingKey}, "recipients": {value: "ops@example.com"},
		"namespaces": {value: "public"}, "groups": {value: "shop"}, "staleMs": {value: "120000"}, "stale": {value: "2"},
		"language": {value: "zh"}, "events": {value: "client.stale"},
	}
}

func colleagueEditsTarget(w *world) {
	w.callAs(colleague, "PUT /notifications/{ns}", `{"kind":"webhook","events":["node.down"],"url":"{receiver}/theirs","disabled":true}`)
}

func createTargetAction() action {
	return action{
		name: "create a notification target", given: givenReceiver, stored: storedTarget, meanwhile: colleagueEditsTarget,
		want:   []string{`"events":["node.down"]`, `"signed":true`, "url /hook", "stale after 300000", "saved again false"},
		inputs: targetSamples(),
		doors: []door{
			{route: "PUT /notifications/{ns}", body: `{"kind":"webhook","events":["node.down"],"url":"{receiver}/hook"}`},
			{page: targetForms + "/new", steps: []step{
				{form: targetForms + "/new", set: map[string]string{"name": "{ns}", "url": "{receiver}/hook", "events": "node.down"}},
			}},
		},
	}
}

func editTargetAction() action {
	return action{
		name: "edit a notification target", given: givenTarget("/hook"), stored: storedTarget,
		meanwhile: colleagueEditsTarget, survives: `"disabled":true`,
		want: []string{`"owner":"team-b"`, "url /hook"}, inputs: targetSamples(),
		doors: []door{
			{route: "PUT /notifications/{ns}", body: `{"kind":"webhook","events":["node.down"],"owner":"team-b"}`},
			{page: targetPage, steps: []step{{form: targetForms + "/target", set: map[string]string{"owner": "team-b"}}}},
		},
	}
}

func deleteTargetAction() action {
	return action{
		name: "delete a notification target", given: givenTarget("/hook"), stored: storedTarget, meanwhile: colleagueEditsTarget,
		want: []string{"no target"},
		doors: []door{
			{route: "DELETE /notifications/{ns}"},
			{page: targetPage, steps: []step{{form: targetForms + "/remove"}}},
		},
	}
}

func testTargetAction() action {
	return action{
		name: "send a test message", given: givenTarget("/hook"), stored: storedDeliveries, want: []string{"delivered"},
		relative: "each call sends a message", unguarded: "it tests the target as it is now, and changes no setting",
		doors: []door{
			{route: "POST /notifications/{ns}/test"},
			{page: targetPage, steps: []step{{form: targetForms + "/test"}}},
		},
	}
}

func retryDeliveryAction() action {
	return action{
		name: "retry a delivery", stored: storedDeliveries, want: []string{"delivered"}, gone: []string{"failed"},
		given: func(w *world) {
			givenTarget("/flaky")(w)
			w.set("delivery", w.call("POST /notifications/{ns}/test", "").at("id"))
			storedDeliveries(w)
		},
		meanwhile: func(w *world) { w.callAs(colleague, "POST /notifications/{ns}/retry?id={delivery}", "") },
		doors: []door{
			{route: "POST /notifications/{ns}/retry?id={delivery}"},
			{page: targetPage, steps: []step{{form: targetForms + "/retry"}}},
		},
	}
}
