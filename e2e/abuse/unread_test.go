package abuse

import (
	"encoding/json"
	"fmt"
	"html"
	"io"
	"net"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"regexp"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/internal/testutil/race"
)

// signIn returns a client that is signed in to the console.
func (a *target) signIn(password string) *http.Client {
	a.t.Helper()
	jar, _ := cookiejar.New(nil) // never fails
	client := &http.Client{Jar: jar, Timeout: await.Limit, Transport: &http.Transport{DisableKeepAlives: true}}
	_, page, err := exchange(client, a.form("GET", "/console/login", nil))
	entry := regexp.MustCompile(`name="entry" value="([^"]+)"`).FindStringSubmatch(page)
	if err != nil || entry == nil {
		a.t.Fatalf("login page: %.200q %v", page, err)
	}
	form := url.Values{"username": {"nacos"}, "password": {password}, "entry": {html.UnescapeString(entry[1])}, "back": {"/console/account"}}
	if status, _, err := exchange(client, a.form("POST", "/console/login", form)); err != nil || status != 200 {
		a.t.Fatalf("login: %d %v", status, err)
	}
	return client
}

// firstRow returns the ID of a history row.
func (a *target) firstRow(key string) int64 {
	a.t.Helper()
	var history struct{ Rows []struct{ NID int64 } }
	_, body := a.do(a.form("GET", "/nacre/v1/history?"+key, nil))
	if err := json.Unmarshal([]byte(body), &history); err != nil || len(history.Rows) == 0 {
		a.t.Fatalf("history: %.200q %v", body, err)
	}
	return history.Rows[0].NID
}

// readAtOnce requests all paths concurrently, and fails the test unless each response has at least `size` bytes.
func (a *target) readAtOnce(client *http.Client, paths []string, size int) {
	var readers sync.WaitGroup
	for _, path := range paths {
		readers.Go(func() {
			res, err := client.Get(a.URL + path)
			if err != nil {
				a.t.Errorf("%s: %v", path, err)
				return
			}
			defer res.Body.Close()
			if n, err := io.Copy(io.Discard, res.Body); err != nil || n < int64(size) {
				a.t.Errorf("%s: %s, %d bytes, %v", path, res.Status, n, err)
			}
		})
	}
	readers.Wait()
}

func TestUnreadLargeResponsesStayWithinTheMemoryLimit(t *testing.T) {
	if race.Enabled(t) {
		t.Skip("measures memory")
	}
	const limit, size, password = 256 << 20, 8_000_000, "gravel-otter-42"
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(limit))
	a := startTarget(t, limit, servertest.AdminPassword(password))
	content := strings.Repeat(strings.Repeat("text ", 199)+"ends\n", size/1000)
	if status, body := a.do(a.publish("form", "large.txt", []byte(content))); status != 200 {
		t.Fatalf("publish: %d %.200q", status, body)
	}
	const key = "dataId=large.txt&group=DEFAULT_GROUP&groupName=DEFAULT_GROUP"
	const ownKey = "dataId=large.txt&group=DEFAULT_GROUP"
	row := a.firstRow(ownKey)
	paths := []string{
		"/nacos/v1/cs/configs?" + key,
		"/nacos/v1/cs/configs?show=all&" + key,
		"/nacos/v1/cs/configs?search=accurate&pageNo=1&pageSize=10&" + key,
		fmt.Sprintf("/nacos/v1/cs/history?nid=%d&%s", row, key),
		"/nacos/v2/cs/config?" + key,
		"/nacos/v3/client/cs/config?" + key,
		"/nacos/v3/admin/cs/config?" + key,
		"/nacre/v1/config?" + ownKey,
		fmt.Sprintf("/nacre/v1/history/%d", row),
		"/console/config/edit?" + ownKey,
	}
	client := a.signIn(password)

	var stalled []*net.TCPConn
	for i := range 200 {
		req := a.form("GET", paths[i%len(paths)], nil)
		for _, cookie := range client.Jar.Cookies(req.URL) {
			req.AddCookie(cookie)
		}
		conn := a.dial()
		stalled = append(stalled, conn)
		if err := req.Write(conn); err != nil {
			t.Fatal(err)
		}
	}
	a.readAtOnce(client, paths, size)
	for _, conn := range stalled {
		conn.Close()
	}
	// Together, these need more than the limit for responses, so they must take turns.
	a.readAtOnce(client, slices.Repeat(paths, 3), size)
}
