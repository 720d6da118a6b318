package api

import (
	"bufio"
	"context"
	"encoding/json"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/lock"
	"github.com/nacre-server/nacre/server/telemetry/feed"
)

// readFeed returns the events that a user receives, from the start of the feed to the event for the
// configuration "last".
func readFeed(t *testing.T, s *servertest.Server, login string) (all []feed.Event) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), await.Limit)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, s.URL+"/nacre/v1/feed?since=0", nil)
	if err != nil {
		t.Fatal(err)
	}
	req.Header.Set("Authorization", login)
	res, err := http.DefaultTransport.RoundTrip(req)
	if err != nil {
		t.Fatal(err)
	}
	defer res.Body.Close()
	lines := bufio.NewScanner(res.Body)
	for lines.Scan() {
		data, ok := strings.CutPrefix(lines.Text(), "data: ")
		if !ok {
			continue
		}
		var e feed.Event
		if err := json.Unmarshal([]byte(data), &e); err != nil {
			t.Fatal(err)
		}
		if all = append(all, e); e.DataID == "last" {
			return all
		}
	}
	t.Fatalf("the feed ends with %d after %d events: %v", res.StatusCode, len(all), lines.Err())
	return nil
}

func TestFeedShowsOnlyReadableEvents(t *testing.T) {
	t.Parallel()
	s, _, _ := startWithDevUser(t)
	locks := map[string]uint64{}
	for key, user := range map[string]string{"of dev": "dev", "of nacos": "nacos"} {
		l, err := s.Locks().Acquire(t.Context(), journal.Actor{User: user}, lock.Request{Key: key, Owner: "w1", Lease: time.Minute})
		if err != nil {
			t.Fatal(err)
		}
		locks[key] = l.Token
	}
	for _, id := range []string{"first", "last"} {
		if _, err := s.Configs().Publish(t.Context(), journal.Actor{}, config.PublishRequest{Key: config.Key{Namespace: "dev", Group: "g", DataID: id}, Content: []byte("x")}); err != nil {
			t.Fatal(err)
		}
	}
	for login, sees := range map[string]map[string]bool{
		devLogin:   {"config dev": true, "lock of dev": true},
		adminLogin: {"config dev": true, "config prod": true, "config public": true, "service prod": true, "service public": true, "lock of dev": true, "lock of nacos": true},
	} {
		seen := map[string]bool{}
		for _, e := range readFeed(t, s, login) {
			switch {
			case e.Lock != "":
				seen["lock "+e.Lock] = true
				if own := login == devLogin == (e.Lock == "of dev"); own != (e.Token == locks[e.Lock]) || !own && e.Token != 0 {
					t.Errorf("the lock %s is shown with the token %d", e.Lock, e.Token)
				}
			case e.Service != "":
				seen["service "+e.Namespace] = true
			case e.DataID != "":
				seen["config "+e.Namespace] = true
			case e.Kind != feed.ServerState:
				t.Errorf("shows %+v", e)
			}
		}
		for what := range seen {
			if !sees[what] {
				t.Errorf("shows the %s", what)
			}
		}
		if len(seen) < len(sees) {
			t.Errorf("shows only %v of %v", seen, sees)
		}
	}
	if err := s.Users().Accounts.AddUser(t.Context(), auth.Actor{User: "nacos"}, "guest", password); err != nil {
		t.Fatal(err)
	}
	if status, body := send(t, s, loginOf("guest"), http.MethodGet, "/nacre/v1/feed", ""); status != http.StatusForbidden {
		t.Errorf("a user without permissions is answered %d %s", status, body)
	}
}

func TestFeedEndsWhenUserIsDeleted(t *testing.T) {
	t.Parallel()
	s, prod, _ := startWithDevUser(t)
	ctx, cancel := context.WithTimeout(t.Context(), await.Limit)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, s.URL+"/nacre/v1/feed", nil)
	if err != nil {
		t.Fatal(err)
	}
	req.Header.Set("Authorization", devLogin)
	res, err := http.DefaultTransport.RoundTrip(req)
	if err != nil {
		t.Fatal(err)
	}
	defer res.Body.Close()
	by := auth.Actor{User: "nacos"}
	if err := s.Users().Accounts.RemoveUser(ctx, by, "dev"); err != nil {
		t.Fatal(err)
	}
	if err := s.Users().Accounts.AddUser(ctx, by, "dev", password, "devs"); err != nil { // a new user with the same name
		t.Fatal(err)
	}
	if _, err := s.Configs().Publish(ctx, journal.Actor{}, config.PublishRequest{Key: prod, Content: []byte("x")}); err != nil { // wakes the reader
		t.Fatal(err)
	}
	if _, err := io.Copy(io.Discard, res.Body); err != nil {
		t.Errorf("the feed goes on: %v", err)
	}
}
