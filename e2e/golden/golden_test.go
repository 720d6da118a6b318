// Package golden replays HTTP exchanges and gRPC traffic recorded with a real Nacos server, from SDKs and from
// raw calls, against Nacre and compares the responses and pushes.
package golden

import (
	"bytes"
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/domain/auth"
)

func now() time.Time                      { return clock.System{}.Now() }
func since(t time.Time) time.Duration     { return clock.Since(clock.System{}, t) }
func deadline(in time.Duration) time.Time { return now().Add(in) }

// replay is a server under test and the values captured from its responses.
type replay struct {
	t        *testing.T
	host     string
	captured map[string]string
	polls    sync.WaitGroup
	tally    *tally
	users    *auth.Service // nil if authentication is off
}

// tally counts rows by how they were compared.
type tally struct {
	mu                                  sync.Mutex
	same, different, excepted, excluded int
	excludedBy                          map[string]int
	usedDifference                      map[string]int
	usedException                       map[string]bool
}

func newTally() *tally {
	return &tally{excludedBy: map[string]int{}, usedDifference: map[string]int{}, usedException: map[string]bool{}}
}

func start(t *testing.T, tl *tally, change func(*settings.Settings)) *replay {
	srv := servertest.Start(t, servertest.With(func(s *settings.Settings) {
		s.TrustedProxies = []string{"127.0.0.1"}
		s.MaxMetadata = 1024 // as in Nacos
		if change != nil {
			change(s)
		}
	}))
	return &replay{t: t, host: strings.TrimPrefix(srv.URL, "http://"), captured: map[string]string{}, tally: tl}
}

// TestRecordedExchanges replays all recordings, except for the APIs that Nacre doesn't implement.
//
//nacre:test mysql
//nacre:test nopostgres // runs on MariaDB instead
func TestRecordedExchanges(t *testing.T) {
	tl := newTally()
	t.Cleanup(func() { tl.report(t) }) // after the parallel subtests
	run := func(name string, replay func(t *testing.T)) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			replay(t)
		})
	}
	run("long polls", func(t *testing.T) { start(t, tl, nil).listener() })
	run("one server", func(t *testing.T) {
		r := start(t, tl, nil)
		for _, f := range []string{
			"config-v1", "config-search", "config-history", "config-gray", "config-export-import-clone", "namespaces",
			"errors", "v2", "v3-client-admin-console", "operator-core-console",
		} {
			r.file(f)
		}
	})
	run("sdks", func(t *testing.T) {
		for _, f := range []string{"sdk-java1", "sdk-node", "sdk-python01"} {
			start(t, tl, nil).file(f)
		}
	})
	run("old paths switched off", func(t *testing.T) {
		start(t, tl, func(s *settings.Settings) { s.APICompatAdmin, s.APICompatConsole = false, false }).file("old-apis-off")
	})
	run("registry", func(t *testing.T) {
		for _, f := range []string{"naming-instance-v1", "naming-service-catalog-v1"} {
			start(t, tl, nil).file(f)
		}
	})
	run("logins", func(t *testing.T) { startWithAuth(t, tl).file("auth") })
}

// missedBeats names the row that was recorded after a heartbeat timeout.
const missedBeats = "unhealthy after missing beats"

func (r *replay) file(name string) {
	var in *replay
	for _, row := range load(r.t, name) {
		if !strings.Contains(row.Name, withLogin) {
			r.row(&row)
			continue
		}
		if in == nil {
			in = r.loggedIn()
		}
		in.row(row.asking("<token>", "<"+ownToken+">"))
	}
}

// row replays one row and compares the response, unless the row is out of scope.
func (r *replay) row(w *row) {
	if by := outOfScope(w); by != "" {
		r.tally.exclude(by)
		return
	}
	r.t.Run(w.file+"/"+w.Name, func(t *testing.T) {
		var got answer
		await.True(t, "the instance is unhealthy", func() bool {
			var err error
			if got, err = w.send(t, r.host, r.captured); err != nil {
				t.Fatalf("%s %s: %v", w.method(), w.path(), err)
			}
			return w.Name != missedBeats || !bytes.Contains(got.body, []byte(`"healthy":true`))
		})
		r.compare(t, w, got)
	})
}

// loginAdvice matches what Nacre adds to Nacos' message for a request without a login.
var loginAdvice = regexp.MustCompile(`(password is right!\.) Login required: [^"]+`)

// compare checks a response against the row's exception if it has one, and otherwise against the recording
// with the documented differences applied.
func (r *replay) compare(t *testing.T, w *row, got answer) {
	t.Helper()
	m := &matcher{captured: r.captured, anyOrder: anyOrder(w)}
	got.body = loginAdvice.ReplaceAll(got.body, []byte("$1"))
	x := exceptionFor(w)
	if x == nil && w.Fault != "" {
		t.Fatalf("this row records a fault of Nacos (%s) and has no exception that says what is right", w.Fault)
	}
	want := w.Answer
	if x != nil {
		r.tally.except(x)
		want = x.answer(t, want)
	} else if used := applyDifferences(w, &want); len(used) > 0 {
		r.tally.differ(used)
	} else {
		r.tally.count()
	}
	if got.status != want.Status {
		m.say("status", "is %d, want %d (body %q)", got.status, want.Status, short(string(got.body)))
	}
	for _, h := range pairs(t, want.Headers) {
		if x == nil || h[0] != "Content-Type" || x.edit != nil {
			m.header(h[0], h[1], got.headers)
		}
	}
	switch {
	case want.Zip != nil:
		m.zip(want.Zip, got.body)
	case isNamespaceList(w):
		m.namespaces(want.Body, got.body)
	default:
		m.body(want.Body, got.body)
	}
	if want.HeldSeconds > 5 && got.held.Seconds() < want.HeldSeconds-0.6 {
		m.say("held", "%v, want at least %v s", got.held, want.HeldSeconds)
	}
	for _, f := range m.found {
		t.Errorf("%s %s: %s", w.method(), w.path(), f)
	}
	r.capture(t, w, got)
}

// header compares one header, whose value may have placeholders.
func (m *matcher) header(name, want string, got http.Header) {
	have, ok := got[http.CanonicalHeaderKey(name)]
	if !ok {
		m.say("header "+name, "is missing, want %q", want)
		return
	}
	value := strings.Join(have, ", ")
	if name == "Allow" {
		if !sameSet(value, want) {
			m.say("header "+name, "is %q, want %q", value, want)
		}
		return
	}
	if !m.sameText(want, value) {
		m.say("header "+name, "is %q, want %q", value, want)
	}
}

func sameSet(a, b string) bool {
	set := func(s string) map[string]bool {
		out := map[string]bool{}
		for one := range strings.SplitSeq(s, ",") {
			out[strings.TrimSpace(one)] = true
		}
		return out
	}
	return fmt.Sprint(set(a)) == fmt.Sprint(set(b))
}

// namespaces checks that a namespace list contains all recorded namespaces, except the one with a random ID.
func (m *matcher) namespaces(want any, got []byte) {
	v, err := decode(got)
	if err != nil {
		m.say("body", "%v", err)
		return
	}
	items := func(v any) []any {
		o, _ := v.(map[string]any)
		list, _ := o["data"].([]any)
		return list
	}
	for _, w := range items(want) {
		if w.(map[string]any)["namespaceShowName"] == "rnd" {
			continue
		}
		ok := false
		for _, g := range items(v) {
			ok = ok || m.fits(w, g)
		}
		if !ok {
			m.say("body.data", "no item like %s in %s", short(w), short(items(v)))
		}
	}
}

func (r *replay) capture(t *testing.T, w *row, got answer) {
	t.Helper()
	names := w.Capture
	if x := exceptionFor(w); x != nil && x.capture != nil {
		names = x.capture
	}
	for name, path := range names {
		v, err := decode(got.body)
		if err != nil {
			t.Errorf("capture %s: %v", name, err)
			return
		}
		for step := range strings.SplitSeq(path, ".") {
			switch in := v.(type) {
			case map[string]any:
				v = in[step]
			case []any:
				var i int
				if _, err := fmt.Sscan(step, &i); err != nil || i >= len(in) {
					t.Errorf("capture %s: no item %s", name, step)
					return
				}
				v = in[i]
			}
		}
		r.captured[name] = fmt.Sprint(v)
	}
}

// listener replays the recorded long polls. It first starts all polls that Nacos held open, because they were
// waiting while the other rows were sent.
func (r *replay) listener() {
	rows := load(r.t, "config-listener")
	prepared := 0
	for ; rows[prepared].Request.Method == "POST" && rows[prepared].Answer.HeldSeconds == 0; prepared++ {
		r.row(&rows[prepared])
	}
	waiting := 0
	type result struct {
		row *row
		got answer
		err error
	}
	results := make(chan result)
	for i := range rows[prepared:] {
		w := &rows[prepared+i]
		if w.Answer.HeldSeconds < 1 {
			continue
		}
		shortenHold(w)
		waiting++
		go func() {
			got, err := w.send(r.t, r.host, nil)
			results <- result{w, got, err}
		}()
	}
	r.awaitPolls(waiting)
	for i := range rows[prepared:] {
		if w := &rows[prepared+i]; w.Answer.HeldSeconds < 1 {
			r.row(w)
		}
	}
	for range waiting {
		res := <-results
		r.t.Run("config-listener/"+res.row.Name, func(t *testing.T) {
			if res.err != nil {
				t.Fatal(res.err)
			}
			r.compare(t, res.row, res.got)
		})
	}
}

// shortenHold makes a poll that Nacos held for 29.5 s ask for 12 s. That is still longer than the minimum of 10 s, so
// the row shows that the server follows the header. TestHoldTime in web/api/v1 checks the exact durations.
func shortenHold(w *row) {
	if w.Answer.HeldSeconds == 29.5 {
		w.Request.Headers = bytes.Replace(w.Request.Headers, []byte(`"30000"`), []byte(`"12000"`), 1)
		w.Answer.HeldSeconds = 11.5
	}
}

// awaitPolls blocks until exactly this many long polls are waiting.
func (r *replay) awaitPolls(polls int) {
	r.t.Helper()
	await.Until(r.t, func() error {
		if n, seen := waitingPolls(r.host); n != polls {
			return fmt.Errorf("want %d waiting polls: %s", polls, seen)
		}
		return nil
	})
}
