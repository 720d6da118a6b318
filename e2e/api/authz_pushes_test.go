package api

import (
	"encoding/base64"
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
	"github.com/nacre-server/nacre/server/domain/naming"
)

var adminLogin, devLogin = loginOf("nacos"), loginOf("dev")

func loginOf(user string) string {
	return "Basic " + base64.StdEncoding.EncodeToString([]byte(user+":"+password))
}

// restrictToOpenGroup restricts the user created by startWithDevUser to the group "open" in the namespace dev.
func restrictToOpenGroup(t *testing.T, s *servertest.Server) {
	t.Helper()
	by := auth.Actor{User: "nacos"}
	if _, err := s.Users().Accounts.Permit(t.Context(), by, false, auth.Permission{Role: "devs", Resource: "dev:open:*", Action: auth.ReadWrite}); err != nil {
		t.Fatal(err)
	}
	if _, err := s.Users().Accounts.Permit(t.Context(), by, true, auth.Permission{Role: "devs", Resource: "dev:*:*", Action: auth.ReadWrite}); err != nil {
		t.Fatal(err)
	}
}

func TestLongPollHidesUnreadableChanges(t *testing.T) {
	t.Parallel()
	s, _, _ := startWithDevUser(t)
	for _, take := range []bool{false, true} {
		form := url.Values{"Listening-Configs": {"a\x02g\x02\x02dev\x01b\x02open\x02\x02dev\x01"}}
		req, err := http.NewRequestWithContext(t.Context(), http.MethodPost, s.URL+"/nacos/v1/cs/configs/listener", strings.NewReader(form.Encode()))
		if err != nil {
			t.Fatal(err)
		}
		req.Header = http.Header{"Authorization": {devLogin}, "Content-Type": {"application/x-www-form-urlencoded"}, "Long-Pulling-Timeout": {"60000"}}
		answer := make(chan string, 1)
		go func() {
			res, err := http.DefaultTransport.RoundTrip(req)
			if err != nil {
				answer <- err.Error()
				return
			}
			defer res.Body.Close()
			body, _ := io.ReadAll(res.Body)
			answer <- strconv.Itoa(res.StatusCode) + string(body)
		}()
		await.True(t, "the poll waits", func() bool {
			_, body := requestAs(t, s, adminLogin, http.MethodGet, "/nacre/v1/status", nil)
			return strings.Contains(body, `"waitingClients":1`)
		})
		want := "200a%02g%02dev%01\n"
		if take {
			restrictToOpenGroup(t, s)
			want = "200"
		}
		k := config.Key{Namespace: "dev", Group: "g", DataID: "a"}
		if _, err := s.Configs().Publish(t.Context(), journal.Actor{}, config.PublishRequest{Key: k, Content: []byte("x")}); err != nil {
			t.Fatal(err)
		}
		if got := <-answer; got != want {
			t.Errorf("with the permission taken away %t: %q, want %q", take, got, want)
		}
		if _, err := s.Configs().Remove(t.Context(), journal.Actor{}, k, "", config.Note{}); err != nil {
			t.Fatal(err)
		}
	}
}

func TestUDPPushStopsWhenPermissionIsRevoked(t *testing.T) {
	t.Parallel()
	s, _, _ := startWithDevUser(t)
	conn, err := net.ListenPacket("udp4", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	keys := []naming.Key{{Namespace: "dev", Group: "g", Name: "hidden"}, {Namespace: "dev", Group: "open", Name: "shown"}}
	for _, k := range keys {
		req, err := http.NewRequestWithContext(t.Context(), http.MethodGet, s.URL+"/nacos/v1/ns/instance/list?"+url.Values{
			"namespaceId": {k.Namespace}, "groupName": {k.Group}, "serviceName": {k.Name}, "udpPort": {strconv.Itoa(conn.LocalAddr().(*net.UDPAddr).Port)},
		}.Encode(), nil)
		if err != nil {
			t.Fatal(err)
		}
		req.Header = http.Header{"Authorization": {devLogin}, "User-Agent": {"Nacos-Java-Client:v1.4.8"}}
		res, err := http.DefaultTransport.RoundTrip(req)
		if err != nil || res.StatusCode != http.StatusOK {
			t.Fatal(res, err)
		}
		res.Body.Close()
		if len(s.Naming().Queries.Subscribers(k)) != 1 {
			t.Fatalf("nobody subscribes to %s", k)
		}
	}
	restrictToOpenGroup(t, s)
	for _, k := range keys {
		if err := s.Naming().HTTP.Register(naming.Actor{}, k, naming.Instance{IP: "10.0.0.1", Port: 80, Weight: 1, Healthy: true, Enabled: true}); err != nil {
			t.Fatal(err)
		}
	}
	b := make([]byte, 64<<10)
	if err := conn.SetReadDeadline(time.Now().Add(await.Limit)); err != nil {
		t.Fatal(err)
	}
	if n, _, err := conn.ReadFrom(b); err != nil || !strings.Contains(string(b[:n]), "shown") {
		t.Errorf("%v %s", err, b[:n])
	}
}

func wireID(id int64) string { return strconv.FormatInt(id, 10) }

// send sends body unchanged, as JSON if it looks like JSON and as a form otherwise.
func send(t *testing.T, s *servertest.Server, login, method, target, body string) (int, string) {
	t.Helper()
	req, err := http.NewRequestWithContext(t.Context(), method, s.URL+target, strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	req.Header = http.Header{"Authorization": {login}, "Content-Type": {"application/x-www-form-urlencoded"}}
	if strings.HasPrefix(body, "{") || strings.HasPrefix(body, "[") {
		req.Header.Set("Content-Type", "application/json")
	}
	res, err := http.DefaultTransport.RoundTrip(req)
	if err != nil {
		t.Fatalf("%s %s: %v", method, target, err)
	}
	defer res.Body.Close()
	text, err := io.ReadAll(res.Body)
	if err != nil {
		t.Error(err)
	}
	return res.StatusCode, string(text)
}
