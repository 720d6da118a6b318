package released

import (
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/internal/testutil/await"
)

// These are two notification targets, and their settings with a placeholder for the URL.
const (
	pager         = "/nacre/v1/notifications/pager"
	pagerSettings = `{"kind":"webhook","events":["rollout.paused","rollout.ended","instance.unhealthy"],"url":%q}`
	chat          = "/nacre/v1/notifications/chat"
	chatSettings  = `{"kind":"slack","events":["config.changed"],"namespaces":["public"],"groups":["chat"],"url":%q,"disabled":%t}`
)

// storeVersion7 stores the kinds of data that format version 7 added, and returns the paths that show them. It takes
// about three minutes, because the server must watch the applications fail.
func storeVersion7(admin client, f *facts) []string {
	for i, app := range []struct{ name, content string }{
		{"cart", "pool: 1\n"}, {"login", "status: 200\nwarnings: 0\nhanging: 0\n"}, {"ads", "failures: 50\n"},
		{"coupons", "health: up\n"}, {"billing", "health: up\n"}, {"stock", "health: up\n"},
	} {
		publishYAML(admin, "public", app.name+".yml", app.content)
		startReplicas(admin, byte(20+i), app.name, app.name+".yml")
	}
	// The receiver refuses all messages, so that a later version can be asked to send them again.
	admin.ok("PUT "+pager, fmt.Sprintf(pagerSettings, startReceiver(admin.t, func(string) int { return http.StatusGone })))

	storeStageMarks(admin)
	paths := storeSeparatedMessages(admin)
	paths = append(paths, storeEvidence(admin, f)...)
	storeSuspects(admin)
	awaitText(admin, "/nacre/v1/rollouts/"+f.StuckRollout, `"summary":"Restart the clients that still fail`)
	awaitText(admin, pager+"/deliveries", `"phase":"ended"`)

	// The timeline has the weights and settings that operators change.
	admin.ok("PATCH /nacre/v1/naming/override?service=queue&ip=192.0.2.40&port=5672", `{"weight":2.5}`)
	admin.ok("POST /nacre/v1/namespaces", `{"id":"archive","name":"Archive"}`)
	return paths
}

func publishYAML(c client, namespace, dataID, content string) {
	c.t.Helper()
	c.ok("PUT /nacre/v1/config?namespace="+namespace+"&dataId="+dataID, fmt.Sprintf(`{"content":%q,"type":"yaml"}`, content))
}

// startReceiver returns the URL of a receiver of notifications, which responds with the status that statusOf returns.
func startReceiver(t *testing.T, statusOf func(body string) int) string {
	ln, err := net.Listen("tcp", recordingIP+":0")
	if err != nil {
		t.Fatal(err)
	}
	s := &httptest.Server{Listener: ln, Config: &http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body) // fails only if the sender has disconnected
		w.WriteHeader(statusOf(string(body)))
	})}}
	s.Start()
	t.Cleanup(s.Close)
	return s.URL
}

// storeStageMarks stores two kinds of digests: of kept values that format version 6 read differently, and of a file that
// the latest import lacks.
func storeStageMarks(admin client) {
	for _, id := range []string{"upstream", "downstream"} {
		admin.ok("POST /nacre/v1/namespaces", `{"id":"`+id+`","name":"`+id+`"}`)
		publishYAML(admin, id, "limits.yml", "at: 21:00\nmost: 2_000\ntenants:\n  '[1001]': 1\n")
	}
	admin.ok("PUT /nacre/v1/stages?namespace=downstream", `{"previous":"upstream"}`)
	publishYAML(admin, "upstream", "limits.yml", "at: 22:00\nmost: 3_000\ntenants:\n  '[1001]': 2\n")
	admin.ok("POST /nacre/v1/promotions/keep?to=downstream", `{"choices":[{"key":"at"},{"key":"most"},{"key":"tenants[1001]"}]}`, `"keys":3`)

	const imports = "POST /nacre/v1/imports?namespace=upstream&repeats=true"
	admin.ok(imports, `{"configs":[{"group":"DEFAULT_GROUP","dataId":"withdrawn.yml","content":"a: 1\n"}]}`)
	admin.ok(imports, `{"configs":[],"archive":["DEFAULT_GROUP/limits.yml"]}`, `"absent":["DEFAULT_GROUP/withdrawn.yml"]`)
}

// storeSeparatedMessages leaves two pending messages that must be sent one by one, because a chat has refused them in
// combination. It disables the target, so that the messages stay pending.
func storeSeparatedMessages(admin client) []string {
	address := startReceiver(admin.t, func(body string) int {
		if strings.Contains(body, "first.txt") && strings.Contains(body, "second.txt") {
			return http.StatusBadRequest
		}
		return http.StatusServiceUnavailable
	})
	admin.ok("PUT "+chat, fmt.Sprintf(chatSettings, address, false))
	admin.ok("PUT /nacre/v1/config?group=chat&dataId=first.txt", `{"content":"1"}`)
	awaitText(admin, chat+"/deliveries", `"code":503`)
	admin.ok("PUT /nacre/v1/config?group=chat&dataId=second.txt", `{"content":"2"}`)
	awaitText(admin, chat+"/deliveries", `"code":400`)
	admin.ok("PUT "+chat, fmt.Sprintf(chatSettings, address, true))
	return []string{chat, chat + "/deliveries"}
}

// storeEvidence runs rollouts whose records have the new counters, the gaps of a comparison, the errors from before a
// change, and the symptoms of failed clients. The reasons in the responses are made from these fields.
func storeEvidence(admin client, f *facts) []string {
	const rollouts, half = "/nacre/v1/rollouts/", `{"steps":[50,100]}`
	start := func(dataID, content, plan string) string {
		awaitText(admin, "/nacre/v1/delivery?dataId="+dataID, fmt.Sprintf(`"total":%d`, replicas))
		change := fmt.Sprintf(`{"content":%q,"rollout":%s}`, content, plan)
		return admin.find(admin.ok("PUT /nacre/v1/config?dataId="+dataID, change), `"rollout":"([^"]+)"`)
	}
	f.StuckRollout = start("coupons.yml", "health: stuck\n", half)
	redirecting := rollouts + start("login.yml", "status: 302\nwarnings: 100\nhanging: 20\n", half)
	failing := rollouts + start("ads.yml", "failures: 200\n", half)
	passing := rollouts + start("cart.yml", "pool: 2\n", `{"steps":[50,100],"stepMs":20000}`)

	awaitText(admin, redirecting, `"cause":"doubtful"`)
	admin.ok("GET "+redirecting, "", ", redirects ", ", logged warnings ", ", open requests ")
	awaitText(admin, failing, "already had errors")
	awaitText(admin, passing, `"state":"completed"`)
	admin.ok("GET "+passing, "", "Hanging requests untested")

	// The file changes again before the server has decided that the clients don't recover.
	awaitText(admin, rollouts+f.StuckRollout, "Check again in a minute")
	publishYAML(admin, "public", "coupons.yml", "health: up\npool: 2\n")
	awaitText(admin, rollouts+f.StuckRollout, "changed again since the rollback")
	// StuckRollout is left out, because a server keeps checking its clients and may update the record.
	return []string{redirecting, failing, passing}
}

// storeSuspects causes two incidents that have suspects instead of a likely cause. The incident of billing stays open
// after an undo that doesn't help. The incident of stock follows two changes, and ends.
func storeSuspects(admin client) {
	const incidents = "/nacre/v1/incidents"
	publishYAML(admin, "public", "billing.yml", "health: stuck\n")
	publishYAML(admin, "public", "stock.yml", "health: up\npool: 2\n")
	publishYAML(admin, "public", "stock.yml", "health: down\npool: 2\n")
	awaitText(admin, incidents, `"service":"billing"`)
	awaitText(admin, incidents, `"service":"stock"`)
	publishYAML(admin, "public", "billing.yml", "health: up\n")
	anna, _ := signIn(admin.t, admin.base, "anna", "")
	awaitText(anna, "/?ns=public", "Undoing billing.yml didn")
	admin.ok("DELETE "+incidents+"/"+admin.find(admin.ok("GET "+incidents, ""), `"id":"([^"]+)"[^{]+"service":"stock"`), "")
}

func useVersion7(t *testing.T, base string, rec recording, whole bool) {
	admin := clientOf(t, base, "nacos")
	const promotion = "GET /nacre/v1/promotions?to=downstream"
	if differences := admin.ok(promotion+"&all=true", ""); strings.Count(differences, `"state":"kept"`) != 3 {
		t.Errorf("want 3 kept values in %s", differences)
	}
	if !whole {
		return // a backup has no rollouts, deliveries or timeline, and a restore adds to the history
	}
	admin.ok(promotion, "", "withdrawn.yml", `"caution":"notImported"`)

	admin.ok("GET /nacre/v1/rollouts/"+rec.StuckRollout, "", "2 failed the health check", "changed again since the rollback")

	anna, _ := signIn(t, base, "anna", "")
	anna.ok("GET /?ns=public", "", "Undoing billing.yml didn")
	anna.ok("GET /console/activity?ns=public&kind=incident&q=service:stock", "", "Suspected: stock.yml")
	anna.ok("GET /console/activity?ns=public&kind=instances", "", "Weight 1 → 2.5")
	anna.ok("GET /console/activity?ns=archive", "", "Created a namespace")

	address, received := startWebhook(t, receiverIP)
	admin.ok("PUT "+chat, fmt.Sprintf(chatSettings, address, false))
	if body := string(await.Receive(t, "the chat message", received).body); !strings.Contains(body, "first.txt") || strings.Contains(body, "second.txt") {
		t.Errorf("want a message about first.txt alone, got %s", body)
	}

	messages := resendRefused(admin)
	for _, want := range []string{`"advice":"decide"`, `"action":"stillFailing"`, `"advice":"restartFailing"`, `"suspects":[{"group":"DEFAULT_GROUP","dataId":"stock.yml"`} {
		if !strings.Contains(messages, want) {
			t.Errorf("%q is missing in the notifications %s", want, messages)
		}
	}
}

// resendRefused retries the messages that the pager refused during the recording, and returns their bodies.
func resendRefused(admin client) (bodies string) {
	var list struct {
		Deliveries []struct {
			ID   string
			Code int
		}
	}
	if err := json.Unmarshal([]byte(admin.ok("GET "+pager+"/deliveries", "")), &list); err != nil {
		admin.t.Fatal(err)
	}
	address, received := startWebhook(admin.t, receiverIP)
	admin.ok("PUT "+pager, fmt.Sprintf(pagerSettings, address))
	for _, d := range list.Deliveries {
		if d.Code == http.StatusGone {
			admin.ok("POST "+pager+"/retry?id="+d.ID, "")
			var n notification
			for n.header.Get("webhook-id") != d.ID { // the server may also send new messages
				n = await.Receive(admin.t, "the retried notification", received)
			}
			bodies += string(n.body)
		}
	}
	return bodies
}
