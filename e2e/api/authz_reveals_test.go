package api

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
	"github.com/nacre-server/nacre/server/domain/naming"
)

// audited returns the action, name and part of the entries that a query selects.
func audited(t *testing.T, s *servertest.Server, query string) (list []string) {
	t.Helper()
	status, body := send(t, s, adminLogin, http.MethodGet, "/nacre/v1/audit?format=jsonl&"+query, "")
	for line := range strings.Lines(body) {
		var e struct{ Action, Name, Part string }
		if err := json.Unmarshal([]byte(line), &e); err != nil || status != http.StatusOK {
			t.Fatalf("reading the audit log with %s: %d %s", query, status, body)
		}
		list = append(list, strings.TrimSpace(e.Action+" "+e.Name+" "+e.Part))
	}
	return list
}

func TestReadingASecretIsAudited(t *testing.T) {
	t.Parallel()
	s, _, _ := startWithDevUser(t)
	const hidden, own, old, v3 = "Tulip4711", "?namespace=dev&group=g&dataId=NAME", "?tenant=dev&group=g&dataId=NAME", "?namespaceId=dev&groupName=g&dataId=NAME"
	for n, c := range []struct {
		target  string
		reveals int
	}{
		{"/nacre/v1/config" + own, 1}, {"/nacre/v1/version" + own + "&revision=REV", 1}, {"/nacre/v1/history/NID", 1},
		{"/nacre/v1/export" + own, 1}, {"/nacre/v1/config/keys" + own + "&key=password", 1}, {"/nacre/v1/search?q=NAME+key:password", 1},
		{"/nacos/v1/cs/configs" + old + "&show=all", 1}, {"/nacos/v1/cs/configs" + old + "&beta=true", 1},
		{"/nacos/v1/cs/configs" + old + "&search=accurate&pageNo=1&pageSize=9", 1}, {"/nacos/v1/cs/configs" + old + "&exportV2=true", 1},
		{"/nacos/v1/cs/history" + old + "&nid=NID", 1}, {"/nacos/v3/admin/cs/config" + v3, 1}, {"/nacos/v3/admin/cs/config/beta" + v3, 1},
		{"/nacre/v1/config/keys" + own + "&key=port", 0}, {"/nacre/v1/search?q=NAME+key:port", 0}, {"/nacre/v1/configs" + own + "&content=port", 0},
		{"/nacos/v1/cs/configs" + old, 0}, {"/nacos/v3/client/cs/config" + v3, 0},
	} {
		k := config.Key{Namespace: "dev", Group: "g", DataID: fmt.Sprintf("file%02d.yml", n)}
		r := config.PublishRequest{Key: k, Content: []byte("port: 1\npassword: " + hidden + "\n")}
		for _, gray := range []*config.GrayTarget{nil, {Name: canary.GrayBeta, Rule: canary.BetaRule("10.9.9.9")}} {
			r.Gray = gray
			if _, err := s.Configs().Publish(t.Context(), journal.Actor{}, r); err != nil {
				t.Fatal(err)
			}
		}
		rows, err := s.Configs().Queries.History(t.Context(), k, "", 1, 9)
		if err != nil {
			t.Fatal(err)
		}
		revision := wireID(int64(s.Configs().Item(k).Formal.Revision))
		target := strings.NewReplacer("NAME", k.DataID, "REV", revision, "NID", wireID(rows.Items[0].NID)).Replace(c.target)
		for range 2 {
			if status, body := send(t, s, devLogin, http.MethodGet, target, ""); status != http.StatusOK {
				t.Errorf("%s answers %d %.300s", target, status, body)
			}
		}
		if got := audited(t, s, "action=config.reveal&actor=dev&text="+k.DataID); len(got) != c.reveals {
			t.Errorf("two reads of %s are recorded as %q, want %d entries", target, got, c.reveals)
		}
	}
	send(t, s, devLogin, http.MethodGet, "/nacre/v1/export?namespace=dev", "")
	if got := audited(t, s, "action=config.export&text=file00.yml"); len(got) != 1 {
		t.Errorf("an export of several files is found under one of them as %q, want one entry", got)
	}
}

func TestAuditOfANamespaceShowsChangesOfAccess(t *testing.T) {
	t.Parallel()
	s, _, _ := startWithDevUser(t)
	accounts, by := s.Users().Accounts, auth.Actor{User: "nacos"}
	for _, take := range []bool{false, true} {
		if _, err := accounts.Permit(t.Context(), by, take, auth.Permission{Role: "devs", Resource: "pro*:*:*", Action: auth.Read}); err != nil {
			t.Fatal(err)
		}
	}
	if status, body := send(t, s, adminLogin, http.MethodPost, "/nacos/v1/auth/roles", "role=devs&username=nacos"); status != http.StatusOK {
		t.Fatalf("assigning a role: %d %s", status, body)
	}
	for query, want := range map[string]string{
		"namespace=dev&action=permission":  "permission.give devs dev:*:* rw",
		"namespace=prod&action=permission": "permission.take devs pro*:*:* r; permission.give devs pro*:*:* r",
		"namespace=dev&action=role":        "role.give nacos devs",
		"namespace=prod&action=role":       "role.give nacos devs",
		"namespace=public&action=role":     "",
	} {
		if got := strings.Join(audited(t, s, query), "; "); got != want {
			t.Errorf("%s selects %q, want %q", query, got, want)
		}
	}
}

func TestSecretsInMetadataNeedThePermissionToRead(t *testing.T) {
	t.Parallel()
	s, _, _ := startWithDevUser(t)
	ctx, by, viewer := t.Context(), auth.Actor{User: "nacos"}, loginOf("viewer")
	if err := s.Users().Accounts.AddUser(ctx, by, "viewer", password, "viewers"); err != nil {
		t.Fatal(err)
	}
	if _, err := s.Users().Accounts.Permit(ctx, by, false, auth.Permission{Role: "viewers", Resource: "dev:*:*", Action: auth.ViewWrite}); err != nil {
		t.Fatal(err)
	}
	const (
		hidden  = "Tulip4711"
		service = "?namespaceId=dev&groupName=g&serviceName=a&pageNo=1&pageSize=9&clusterName=DEFAULT"
		one     = service + "&ip=127.0.0.8&port=80"
		own     = "?namespace=dev&group=g&service=a"
		ownOne  = own + "&ip=127.0.0.8&port=80"
	)
	write := func(login, method, target, body string, want int) {
		t.Helper()
		if status, answer := send(t, s, login, method, target, body); status != want || login == viewer && strings.Contains(answer, hidden) {
			t.Fatalf("%s %s answers %d %s, want %d and no secret for a viewer", method, target, status, answer, want)
		}
	}
	metadata := func(text string) string {
		return "metadata=" + url.QueryEscape(`{"preserved.ip.delete.timeout":"900000","preserved.heart.beat.timeout":"900000",`+text+`}`)
	}
	write(devLogin, http.MethodPost, "/nacos/v1/ns/instance"+one, metadata(`"user.password":"old-`+hidden+`"`), 200)
	write(devLogin, http.MethodPost, "/nacos/v1/ns/instance"+one, metadata(`"user.password":"`+hidden+`"`), 200)
	write(devLogin, http.MethodPatch, "/nacre/v1/naming/override"+ownOne, `{"metadata":{"db":"mysql://u:`+hidden+`@a/"}}`, 200)
	write(devLogin, http.MethodPut, "/nacos/v1/ns/service"+service, "protectThreshold=0&"+metadata(`"token":"`+hidden+`"`), 200)

	check := func(targets ...string) {
		t.Helper()
		for _, target := range targets {
			if _, body := send(t, s, viewer, http.MethodGet, target, ""); strings.Contains(body, hidden) || !strings.Contains(body, "((hidden))") {
				t.Errorf("a viewer gets from %s: %.900s", target, body)
			}
			if _, body := send(t, s, devLogin, http.MethodGet, target, ""); !strings.Contains(body, hidden) {
				t.Errorf("a reader gets no secret from %s: %.900s", target, body)
			}
		}
	}
	check("/nacos/v1/ns/instance/list"+service, "/nacos/v2/ns/instance/list"+service, "/nacos/v3/client/ns/instance/list"+service,
		"/nacos/v1/ns/instance"+one, "/nacos/v2/ns/instance"+one, "/nacos/prometheus", "/nacre/v1/sd/prometheus")
	if got := audited(t, s, "action=service.reveal"); len(got) != 1 { // the answer to the change of the override
		t.Errorf("the reads are recorded as %q, want one entry", got)
	}
	check("/nacos/v1/ns/catalog/instances"+service, "/nacos/v2/ns/catalog/instances"+service, "/nacos/v1/ns/catalog/service"+service,
		"/nacos/v1/ns/catalog/services?namespaceId=dev&withInstances=true&pageNo=1&pageSize=9", "/nacos/v1/ns/service"+service,
		"/nacos/v2/ns/service"+service, "/nacos/v3/admin/ns/service"+service, "/nacos/v3/admin/ns/instance"+one,
		"/nacos/v3/admin/ns/instance/list"+service, "/nacos/v3/admin/ns/service/list?namespaceId=dev&withInstances=true&pageNo=1&pageSize=9",
		"/nacre/v1/naming/service"+own, "/nacre/v1/naming/instances"+own, "/nacre/v1/naming/instances/events"+ownOne,
		"/nacre/v1/naming/overrides"+own, "/nacre/v1/naming/clients/127.0.0.8:80%23true")
	if _, body := send(t, s, viewer, http.MethodGet, "/nacre/v1/sd/prometheus?metadata=user.password="+hidden, ""); body != "[]" {
		t.Errorf("a viewer's filter confirms a guess: %s", body)
	}

	conn, err := net.ListenPacket("udp4", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	port := strconv.Itoa(conn.LocalAddr().(*net.UDPAddr).Port)
	req, _ := http.NewRequestWithContext(ctx, http.MethodGet, s.URL+"/nacos/v1/ns/instance/list"+service+"&udpPort="+port, nil)
	req.Header = http.Header{"Authorization": {viewer}, "User-Agent": {"Nacos-Java-Client:v1.4.8"}}
	res, err := http.DefaultTransport.RoundTrip(req)
	if err != nil {
		t.Fatal(err)
	}
	res.Body.Close()

	// A writer sends back what they got, with one change.
	k, id := naming.Key{Namespace: "dev", Group: "g", Name: "a"}, naming.InstanceID{IP: "127.0.0.8", Port: 80, Cluster: "DEFAULT"}
	write(viewer, http.MethodPut, "/nacos/v1/ns/instance"+one, metadata(`"user.password":"((hidden))","db":"mysql://u:((hidden))@b/"`), 200)
	write(viewer, http.MethodPost, "/nacos/v1/ns/instance"+one, metadata(`"user.password":"((hidden))","zone":"b"`), 200)
	write(viewer, http.MethodPut, "/nacos/v1/ns/service"+service, "protectThreshold=0&"+metadata(`"token":"((hidden))","zone":"b"`), 200)
	write(viewer, http.MethodPatch, "/nacre/v1/naming/override"+ownOne, `{"metadata":{"note":"((hidden))"}}`, 400)
	got := s.Naming().Instance(k, id).Metadata.Map()
	token, _ := s.Naming().State().Service(k).Metadata.Get("token")
	if got["user.password"] != hidden || got["db"] != "mysql://u:"+hidden+"@b/" || got["zone"] != "b" || token != hidden {
		t.Errorf("after the edits, the instance has %v and the service the token %q; want the secrets kept", got, token)
	}
	if _, isCopied := s.Naming().State().Override(k, id).Metadata.Get("user.password"); isCopied {
		t.Error("the override has a copy of the registered password")
	}

	packet := make([]byte, 64<<10)
	if err := conn.SetReadDeadline(time.Now().Add(await.Limit)); err != nil {
		t.Fatal(err)
	}
	n, _, err := conn.ReadFrom(packet)
	if err != nil {
		t.Fatal(err)
	}
	if push := unzipped(packet[:n]); strings.Contains(push, hidden) || !strings.Contains(push, "((hidden))") {
		t.Errorf("a viewer gets the push %s", push)
	}
}

func unzipped(packet []byte) string {
	if z, err := gzip.NewReader(bytes.NewReader(packet)); err == nil {
		packet, _ = io.ReadAll(z)
	}
	return string(packet)
}
