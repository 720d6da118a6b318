package released

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/internal/testutil/await"
)

// use checks that stored data still has its effect. `whole` is false for a backup, which lacks work in progress.
func (r release) use(t *testing.T, base string, rec recording, whole bool) {
	t.Helper()
	if got := clientOf(t, base, "reader").ok("GET /nacos/v1/cs/configs?tenant=dev&dataId=odd.name.xml&group=DEFAULT_GROUP", ""); got != "<a/>" {
		t.Errorf("the user with a permission reads %v", got)
	}
	if r.format >= 2 {
		useVersion2(t, base, rec)
		if whole {
			continueWork(t, base, rec)
		}
	}
	if r.format >= 3 {
		useVersion3(t, base, rec, whole)
	}
	if r.format >= 4 {
		useVersion4(t, base)
	}
	if r.format >= 5 {
		useVersion5(t, base, whole)
	}
	if r.format >= 6 {
		useVersion6(t, base, rec, whole)
	}
	if r.format >= 7 {
		useVersion7(t, base, rec, whole)
	}
	if r.format >= 8 {
		useVersion8(t, base, rec)
	}
	if r.format >= 9 {
		useVersion9(t, base, rec, whole)
	}
	if r.format >= 10 {
		useVersion10(t, base, rec, whole)
	}
}

func useVersion2(t *testing.T, base string, rec recording) {
	admin, anna := clientOf(t, base, "nacos"), clientOf(t, base, "anna")

	// API tokens
	const inDev = "/nacre/v1/config?namespace=dev&dataId=odd.name.xml"
	script := client{t: t, base: base, token: rec.Token}
	script.ok("GET "+inDev, "")
	script.expect(http.StatusForbidden, "PUT "+inDev, `{"content":"<b/>"}`)
	script.expect(http.StatusForbidden, "GET /nacre/v1/config?group=shop&dataId=app.yml", "")
	client{t: t, base: base, token: rec.RevokedToken}.expect(http.StatusUnauthorized, "GET "+inDev, "")

	// Two-factor login, which administrators must set up
	client{t: t, base: base}.expect(http.StatusForbidden, "POST /nacos/v1/auth/login", "username=carla&password="+url.QueryEscape(passwordOf("carla")), "API token")
	for _, code := range []string{appCode(t, rec.now()), rec.RecoveryCode} {
		carla, _ := signIn(t, base, "carla", code)
		carla.ok("GET /console/account/two-factor", "", "/two-factor/off")
	}
	if _, page := signIn(t, base, "nacos", ""); !strings.Contains(page, `name="secret"`) {
		t.Error("the administrator needn't set up a second factor")
	}

	// Validation rules and approvals
	anna.expect(http.StatusBadRequest, "PUT /nacre/v1/config?group=shop&dataId=app.yml", `{"content":"port: 80800"}`, "validation rule ports")
	anna.expect(http.StatusForbidden, "PUT /nacre/v1/config?namespace=prod&dataId=direct.txt", `{"content":"x"}`, "approv")

	// Notifications: the target keeps its key.
	address, received := startWebhook(t, receiverIP)
	admin.ok("PUT /nacre/v1/notifications/hook", `{"kind":"webhook","events":["node.down"],"url":"`+address+`"}`)
	admin.ok("POST /nacre/v1/notifications/hook/test", "")
	n := await.Receive(t, "the notification", received)
	key, err := base64.StdEncoding.DecodeString(strings.TrimPrefix(rec.WebhookKey, "whsec_"))
	mac := hmac.New(sha256.New, key)
	fmt.Fprintf(mac, "%s.%s.%s", n.header.Get("webhook-id"), n.header.Get("webhook-timestamp"), n.body)
	if want := "v1," + base64.StdEncoding.EncodeToString(mac.Sum(nil)); err != nil || n.header.Get("webhook-signature") != want {
		t.Errorf("the signature is %q, want %q; %v", n.header.Get("webhook-signature"), want, err)
	}

	// Encryption
	admin.ok("POST /nacre/v1/secrets/keys/rotate", "")
	admin.ok("GET /nacos/v1/cs/configs?group=shop&dataId=app.yml", "", "port: 8083")
}

// continueWork finishes what users had begun on the release. For the numbers of requests, see storeVersion2.
func continueWork(t *testing.T, base string, rec recording) {
	anna, bob := clientOf(t, base, "anna"), clientOf(t, base, "bob")
	const inProd = "GET /nacos/v1/cs/configs?tenant=prod&group=DEFAULT_GROUP&dataId="
	anna.expect(http.StatusForbidden, "POST /nacre/v1/requests/2?action=approve", "")
	bob.ok("POST /nacre/v1/requests/2?action=approve", "")
	for id, name := range map[int]string{2: "open", 3: "approved", 5: "scheduled"} {
		anna.expect(http.StatusNotFound, inProd+name, "")
		anna.ok(fmt.Sprintf("POST /nacre/v1/requests/%d?action=publish", id), "")
		anna.ok(inProd+name, "", "content of "+name)
	}
	anna.ok("POST /nacre/v1/requests?namespace=prod", `{"changes":[{"group":"DEFAULT_GROUP","dataId":"next","content":"x"}]}`, `"id":6`)

	anna.ok("POST /nacre/v1/changes/revert?set="+rec.ChangeSet, "")
	anna.ok("GET /nacos/v1/cs/configs?group=set&dataId=changed", "", "before the set")
	anna.expect(http.StatusNotFound, "GET /nacos/v1/cs/configs?group=set&dataId=added", "")

	console, _ := signIn(t, base, "anna", "")
	console.ok("GET /console/config/edit?ns=public&group=shop&dataId=app.yml", "", "unfinished draft", "team-draft")
}
