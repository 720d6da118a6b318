package api

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/lock"
	"github.com/nacre-server/nacre/web/api/apitest"
)

func TestLocks(t *testing.T) {
	t.Parallel()
	s := servertest.Start(t)
	const at = "/nacre/v1/locks"
	existing := func(key, token string, more string) string {
		return `{"key":"` + key + `","token":` + token + `,"owner":"w1","client":"","user":"alice","from":"127.0.0.1","sinceMs":<*>,` + more + `}`
	}
	apitest.Run(t, s.URL, s.Configs(), []apitest.Scenario{
		{Name: "none is held", Method: "GET", Path: at, Want: `{"total":0,"page":1,"pages":0,"locks":[]}`},
		{Name: "a free lock is acquired for half a minute", Method: "POST", Path: at + "?operator=alice", Body: `{"key":"jobs/night","owner":"w1"}`,
			Want: existing("jobs/night", "<*>", `"leaseMs":30000,"leftMs":30000,"renewals":0`)},
		{Name: "nobody else gets it", Method: "POST", Path: at, Body: `{"key":"jobs/night","owner":"w2"}`, Status: 409, Has: []string{`"kind":"conflict"`, "is held by w1"}},
		{Name: "nor its owner again", Method: "POST", Path: at, Body: `{"key":"jobs/night","owner":"w1"}`, Status: 409},
		{Name: "it tells who holds it", Method: "GET", Path: at + "/jobs%2Fnight", Want: existing("jobs/night", "<*>", `"leaseMs":30000,"leftMs":<*>,"renewals":0`)},
		{Name: "it is found by its owner", Method: "GET", Path: at + "?text=W1", Has: []string{`"total":1`, `"key":"jobs/night"`}},
		{Name: "and not by what it has not", Method: "GET", Path: at + "?text=w2", Has: []string{`"total":0`}},
		{Name: "a free lock is not found", Method: "GET", Path: at + "/free", Status: 404, Want: `{"error":{"kind":"notFound","message":"lock free not found","code":"notFound"}}`},
		{Name: "with another token it can't be renewed", Method: "PUT", Path: at + "/jobs%2Fnight", Body: `{"token":1}`, Status: 409, Has: []string{"is no longer held with token 1: it has a new holder"}},
		{Name: "nor a free one", Method: "PUT", Path: at + "/free", Body: `{"token":1}`, Status: 409, Has: []string{"it is free"}},
		{Name: "nor released", Method: "DELETE", Path: at + "/jobs%2Fnight?token=1", Want: `{"released":false}`},
		{Name: "a token is needed", Method: "DELETE", Path: at + "/jobs%2Fnight", Status: 400, Has: []string{`parameter \"token\" is required`}},
		{Name: "0 is none", Method: "DELETE", Path: at + "/jobs%2Fnight?token=0", Status: 400, Has: []string{"use the token returned"}},
		{Name: "an owner is needed", Method: "POST", Path: at, Body: `{"key":"a","owner":" "}`, Status: 400, Has: []string{"the owner is required"}},
		{Name: "a key is needed", Method: "POST", Path: at, Body: `{"key":"","owner":"w1"}`, Status: 400, Has: []string{"the lock key is required"}},
		{Name: "a lease has an end", Method: "POST", Path: at, Body: `{"key":"a","owner":"w1","leaseMs":1800001}`, Status: 400, Has: []string{"a lease must last from 1 ms to 30m0s, not 30m0.001s"}},
		{Name: "however long it is to be", Method: "POST", Path: at, Body: `{"key":"a","owner":"w1","leaseMs":9223372036854775807}`, Status: 400, Has: []string{"a lease must last"}},
		{Name: "waiting has an end, too", Method: "POST", Path: at, Body: `{"key":"a","owner":"w1","waitMs":60001}`, Status: 400, Has: []string{"maximum wait time for a lock is 1m0s"}},
	})

	// The remaining scenarios need the lock's token.
	l, _ := s.Locks().Get("jobs/night")
	token := fmt.Sprint(l.Token)
	apitest.Run(t, s.URL, s.Configs(), []apitest.Scenario{
		{Name: "a holder renews", Method: "PUT", Path: at + "/jobs%2Fnight", Body: `{"token":` + token + `,"leaseMs":60000}`, Want: existing("jobs/night", token, `"leaseMs":60000,"leftMs":60000,"renewals":1`)},
		{Name: "a holder releases", Method: "DELETE", Path: at + "/jobs%2Fnight?token=" + token, Want: `{"released":true}`},
		{Name: "once", Method: "DELETE", Path: at + "/jobs%2Fnight?token=" + token, Want: `{"released":false}`},
	})
	if s.Locks().Len() != 0 {
		t.Errorf("%d locks are held", s.Locks().Len())
	}
}

// acquire requests a lock and returns the status and, on success, the token.
func acquire(url, body string) (status int, token uint64, err error) {
	res, err := http.Post(url+"/nacre/v1/locks", "application/json", strings.NewReader(body))
	if err != nil {
		return 0, 0, err
	}
	defer res.Body.Close()
	b, err := io.ReadAll(res.Body)
	if err != nil {
		return 0, 0, err
	}
	var l struct{ Token uint64 }
	return res.StatusCode, l.Token, json.Unmarshal(b, &l)
}

func TestAcquireWaitsForHeldLock(t *testing.T) {
	t.Parallel()
	s := servertest.Start(t)
	by := journal.Actor{IP: "10.0.0.1"}
	first, err := s.Locks().Acquire(t.Context(), by, lock.Request{Key: "a", Owner: "first", Lease: time.Minute})
	if err != nil {
		t.Fatal(err)
	}
	start := time.Now()
	if status, _, err := acquire(s.URL, `{"key":"a","owner":"impatient","waitMs":50}`); status != 409 || err != nil || time.Since(start) < 50*time.Millisecond {
		t.Errorf("answered %d, %v after %v", status, err, time.Since(start))
	}
	type answer struct {
		status int
		token  uint64
		err    error
	}
	got := make(chan answer, 1)
	ask := func(owner string) {
		go func() {
			var a answer
			a.status, a.token, a.err = acquire(s.URL, `{"key":"a","owner":"`+owner+`","waitMs":60000}`)
			got <- a
		}()
		await.True(t, "the request waits", func() bool { return s.Locks().Waiting() > 0 })
	}
	ask("second")
	if ok, err := s.Locks().Release(t.Context(), by, "a", first.Token); !ok || err != nil {
		t.Fatal(ok, err)
	}
	if a := <-got; a.status != 200 || a.err != nil || a.token <= first.Token {
		t.Errorf("who waited is answered %+v; the token before was %d", a, first.Token)
	}
	ask("third")
	if err := s.Stop(); err != nil {
		t.Error(err)
	}
	if a := <-got; a.status != 503 || a.err != nil {
		t.Errorf("when the server stops, who waits is answered %+v", a)
	}
}
