//nacre:test first
//nacre:test norace // hundreds of whole servers take four times as long with the detector
//nacre:test race-extended

package console_test

import (
	"bytes"
	"context"
	"html"
	"io"
	"log/slog"
	"mime/multipart"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/config"
)

func TestMain(m *testing.M) {
	goleak.VerifyTestMain(m, goleak.IgnoreAnyFunction("github.com/valyala/fasthttp.(*workerPool).Start.func2"),
		goleak.IgnoreAnyFunction("github.com/valyala/fasthttp.updateServerDate.func1"),
		// memberlist doesn't cancel a probe when it shuts down. The probe ends with its timeout, up to 4 seconds later.
		goleak.IgnoreTopFunction("github.com/hashicorp/memberlist.(*Memberlist).probeNode"),
		goleak.IgnoreTopFunction("github.com/hashicorp/raft.(*deferError).Error")) // raft never answers what was pending when it shut down
}

// admin and password are the administrator's credentials on every site.
const admin, password = "nacos", "correct horse battery"

// testClock is a system clock that tests can advance and stop.
type testClock struct {
	clock.System
	by    atomic.Int64
	still atomic.Pointer[time.Time] // the time at which it was stopped
}

func (c *testClock) Now() time.Time {
	now := c.System.Now()
	if at := c.still.Load(); at != nil {
		now = *at
	}
	return now.Add(time.Duration(c.by.Load()))
}

// stop freezes the clock, so that only the test advances it.
func (c *testClock) stop() {
	now := c.System.Now()
	c.still.Store(&now)
}

// site is a running server with a browser.
type site struct {
	*servertest.Server
	*browser
	clock *testClock
	log   *logRecorder
}

// newSite starts a server with an administrator. Its browser is not signed in yet.
func newSite(t *testing.T, opts ...servertest.Option) *site {
	t.Helper()
	return newSiteWith(t, append([]servertest.Option{servertest.AdminPassword(password)}, opts...)...)
}

func newSiteWith(t *testing.T, opts ...servertest.Option) *site {
	t.Helper()
	s := &site{clock: &testClock{}, log: &logRecorder{}}
	s.Server = servertest.Start(t, append([]servertest.Option{servertest.OnClock(s.clock), servertest.LogTo(s.log)}, opts...)...)
	s.log.wait(t, regexp.MustCompile(`^(serving) `)) // the administrator exists from this point
	s.browser = s.newBrowser(t)
	return s
}

// signedIn starts a server and signs its browser in as the administrator.
func signedIn(t *testing.T, opts ...servertest.Option) *site {
	t.Helper()
	s := newSite(t, opts...)
	s.login()
	return s
}

// atEnd is t.Cleanup for a function that refers to a part of a server. Package testing keeps the cleanups of a parallel
// test until all tests have ended, but sync.OnceFunc lets go of its function after the call.
func atEnd(t *testing.T, f func()) { t.Cleanup(sync.OnceFunc(f)) }

// newBrowser returns a new browser with its own cookies.
func (s *site) newBrowser(t *testing.T) *browser {
	jar, err := cookiejar.New(nil)
	if err != nil {
		t.Fatal(err)
	}
	transport := &http.Transport{DisableCompression: true} // it is slow, and has a test of its own
	t.Cleanup(transport.CloseIdleConnections)
	return &browser{t: t, url: s.URL, client: &http.Client{
		Jar: jar, Transport: transport, Timeout: await.Limit,
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}}
}

// later advances the server's clock.
func (s *site) later(d time.Duration) { s.clock.by.Add(int64(d)) }

// publish publishes directly, bypassing the console, and returns the revision.
func (s *site) publish(ns, group, dataID, content, user string) uint64 {
	s.t.Helper()
	return s.publishAs(user, config.PublishRequest{Key: config.Key{Namespace: ns, Group: group, DataID: dataID}, Content: []byte(content)})
}

func (s *site) publishAs(user string, d config.PublishRequest) uint64 {
	s.t.Helper()
	done, err := s.Configs().Publish(s.t.Context(), journal.Actor{User: user, IP: "10.0.0.9"}, d)
	if err != nil {
		s.t.Fatal(err)
	}
	return done.Revision
}

// namespace creates a namespace.
func (s *site) namespace(id, name string) {
	s.t.Helper()
	res, err := s.client.PostForm(s.url+"/nacos/v1/console/namespaces", url.Values{"customNamespaceId": {id}, "namespaceName": {name}})
	if err != nil {
		s.t.Fatal(err)
	}
	defer res.Body.Close()
	if b, _ := io.ReadAll(res.Body); string(b) != "true" {
		s.t.Fatalf("creating namespace %s: %s", id, b)
	}
}

// browser keeps cookies and follows only the redirect to the address of a review.
type browser struct {
	t      *testing.T
	url    string
	client *http.Client
	csrf   string
	// host overrides the Host header if it is not empty.
	host string
}

// answer is a response with its body.
type answer struct {
	*http.Response
	// body omits the values of a page's random tokens, which can contain any short text that a test searches for.
	body string
	// raw is the body as it was sent. Use it to submit a form with its tokens.
	raw string
	t   *testing.T
}

var (
	keptForm   = regexp.MustCompile(`[?&]form=`)
	entryField = regexp.MustCompile(`name="entry" value="([^"]+)"`)
	csrfField  = regexp.MustCompile(`name="csrf" (?:value|content)="([^"]+)"`)
	// randomToken matches only the exact formats of the nonce, the login token and the CSRF token, so that tests still
	// find any other text in these fields.
	randomToken = regexp.MustCompile(`name="((?:csp-nonce|entry|csrf|input-key)" (?:value|content))="(?:[A-Z2-7]{26}|[\w-]{43}|[\w-]{115}(?:\.[\w-]{43})?)"`)
)

func (a answer) csrfToken() string  { return first(csrfField, a.raw) }
func (a answer) entryToken() string { return first(entryField, a.raw) }

func first(re *regexp.Regexp, s string) string {
	if m := re.FindStringSubmatch(s); m != nil {
		return html.UnescapeString(m[1])
	}
	return ""
}

// tryLogin loads and submits the login form.
func (b *browser) tryLogin(user, pw string) answer {
	b.t.Helper()
	entry := b.get("/console/login").entryToken()
	return b.send("POST", "/console/login", "application/x-www-form-urlencoded", strings.NewReader(url.Values{"username": {user}, "password": {pw}, "entry": {entry}, "back": {"/"}}.Encode()))
}

// login signs the administrator in.
func (b *browser) login() {
	b.t.Helper()
	if a := b.tryLogin(admin, password); a.StatusCode != http.StatusSeeOther {
		b.t.Fatalf("login: %d %s", a.StatusCode, text(a.body))
	}
	if b.csrf = b.get("/console/account").csrfToken(); b.csrf == "" {
		b.t.Fatal("the page has no CSRF token")
	}
}

// cookies returns the browser's Cookie header.
func (b *browser) cookies() string {
	u, err := url.Parse(b.url)
	if err != nil {
		b.t.Fatal(err)
	}
	var all []string
	for _, k := range b.client.Jar.Cookies(u) {
		all = append(all, k.Name+"="+k.Value)
	}
	return strings.Join(all, "; ")
}

// get requests a page. header holds name-value pairs.
func (b *browser) get(path string, header ...string) answer {
	b.t.Helper()
	return b.send("GET", path, "", nil, header...)
}

// post sends a form with the session's CSRF token.
func (b *browser) post(path string, form url.Values, header ...string) answer {
	b.t.Helper()
	sent := url.Values{"csrf": {b.csrf}}
	for k, v := range form {
		sent[k] = v
	}
	return b.send("POST", path, "application/x-www-form-urlencoded", strings.NewReader(sent.Encode()), header...)
}

// postParts sends a form as multipart/form-data. files maps field names to file contents.
func (b *browser) postParts(path string, form url.Values, files map[string][]byte, header ...string) answer {
	b.t.Helper()
	var body bytes.Buffer
	w := multipart.NewWriter(&body)
	write := func(part io.Writer, err error, content []byte) {
		if err == nil {
			_, err = part.Write(content)
		}
		if err != nil {
			b.t.Fatal(err)
		}
	}
	fields := url.Values{"csrf": {b.csrf}}
	for k, v := range form {
		fields[k] = v
	}
	for k, vs := range fields {
		for _, v := range vs {
			part, err := w.CreateFormField(k)
			write(part, err, []byte(v))
		}
	}
	for name, content := range files {
		part, err := w.CreateFormFile(name, name)
		write(part, err, content)
	}
	if err := w.Close(); err != nil {
		b.t.Fatal(err)
	}
	return b.send("POST", path, w.FormDataContentType(), &body, header...)
}

func (b *browser) send(method, path, contentType string, body io.Reader, header ...string) answer {
	b.t.Helper()
	req, err := http.NewRequestWithContext(b.t.Context(), method, b.url+path, body)
	if err != nil {
		b.t.Fatal(err)
	}
	if contentType != "" {
		req.Header.Set("Content-Type", contentType)
	}
	if method == "POST" && strings.HasPrefix(path, "/console/config") {
		req.Header.Set("Accept", "text/html,application/xhtml+xml")
	}
	req.Host = b.host
	for i := 0; i+1 < len(header); i += 2 {
		req.Header.Set(header[i], header[i+1])
	}
	res, err := b.client.Do(req)
	if err != nil {
		b.t.Fatal(err)
	}
	defer res.Body.Close()
	var content strings.Builder
	content.Grow(int(max(res.ContentLength, 0)))
	if _, err := io.CopyBuffer(&content, res.Body, make([]byte, 8<<10)); err != nil {
		b.t.Fatal(err)
	}
	if to := res.Header.Get("Location"); method == "POST" && keptForm.MatchString(to) {
		return b.get(to, header...)
	}
	a := answer{Response: res, body: content.String(), raw: content.String(), t: b.t}
	if strings.HasPrefix(res.Header.Get("Content-Type"), "text/html") {
		a.body = randomToken.ReplaceAllString(a.raw, `name="$1=""`)
	}
	return a
}

// follow follows a redirect.
func (b *browser) follow(a answer) answer {
	b.t.Helper()
	if a.StatusCode != http.StatusSeeOther {
		b.t.Fatalf("%s %s: %d instead of a redirect: %s", a.Request.Method, a.Request.URL, a.StatusCode, text(a.body))
	}
	return b.get(a.Header.Get("Location"))
}

// to fails the test unless the response redirects to path.
func (a answer) to(path string) answer {
	a.t.Helper()
	if got := a.Header.Get("Location"); a.StatusCode != http.StatusSeeOther || got != path {
		a.t.Errorf("%s %s: %d to %q, want %q", a.Request.Method, a.Request.URL, a.StatusCode, got, path)
	}
	return a
}

// is fails the test unless the response has this status and contains all texts, ignoring markup.
func (a answer) is(status int, texts ...string) answer {
	a.t.Helper()
	if a.StatusCode != status {
		a.t.Errorf("%s %s: %d, want %d: %s", a.Request.Method, a.Request.URL, a.StatusCode, status, text(a.body))
	}
	shown := text(a.body)
	for _, want := range texts {
		if !strings.Contains(shown, want) {
			a.t.Errorf("%s %s does not show %q: %s", a.Request.Method, a.Request.URL, want, shown)
		}
	}
	return a
}

// hides fails the test if the response shows any of the texts.
func (a answer) hides(texts ...string) answer {
	a.t.Helper()
	shown := text(a.body)
	for _, unwanted := range texts {
		if strings.Contains(shown, unwanted) {
			a.t.Errorf("%s %s shows %q", a.Request.Method, a.Request.URL, unwanted)
		}
	}
	return a
}

// text returns the text of a page's main element, without markup and with whitespace collapsed. It avoids regular
// expressions, which would take longer than rendering the page.
func text(page string) string {
	if from, to := strings.Index(page, "<main"), strings.LastIndex(page, "</main>"); from >= 0 && to > from {
		page = page[from : to+len("</main>")]
	}
	for _, withinWord := range []string{"<mark>", "</mark>", "<wbr>", `<b class="leaf">`} {
		page = strings.ReplaceAll(page, withinWord, "")
	}
	words := strings.FieldsFunc(html.UnescapeString(replaceMarkup(page, " ")), func(r rune) bool {
		return r == ' ' || r == '\t' || r == '\n' || r == '\f' || r == '\r' // other spaces are visible
	})
	return strings.TrimSpace(strings.Join(words, " "))
}

// replaceMarkup replaces each tag, script and style sheet with sep.
func replaceMarkup(page, sep string) string {
	var b strings.Builder
	for {
		before, tag, _ := strings.Cut(page, "<")
		end := ">"
		for _, name := range []string{"script", "style"} {
			if strings.HasPrefix(tag, name) && strings.Contains(tag, "</"+name+">") {
				end = "</" + name + ">"
			}
		}
		_, after, ok := strings.Cut(tag, end)
		if !ok {
			return b.String() + page
		}
		b.WriteString(before)
		b.WriteString(sep)
		page = after
	}
}

// logRecorder collects the server's log lines.
type logRecorder struct {
	mu   sync.Mutex
	held []string
}

func (l *logRecorder) Enabled(_ context.Context, level slog.Level) bool {
	return level >= slog.LevelInfo
}
func (l *logRecorder) WithAttrs([]slog.Attr) slog.Handler { return l }
func (l *logRecorder) WithGroup(string) slog.Handler      { return l }

func (l *logRecorder) Handle(_ context.Context, r slog.Record) error {
	line := r.Message
	r.Attrs(func(a slog.Attr) bool {
		line += " " + a.String()
		return true
	})
	l.mu.Lock()
	l.held = append(l.held, line)
	l.mu.Unlock()
	return nil
}

// wait waits for a log line that matches re and returns the first capture group.
func (l *logRecorder) wait(t *testing.T, re *regexp.Regexp) (found string) {
	t.Helper()
	await.True(t, "a log line matches "+re.String(), func() bool {
		l.mu.Lock()
		defer l.mu.Unlock()
		for _, line := range l.held {
			if found = first(re, line); found != "" {
				return true
			}
		}
		return false
	})
	return found
}

// If this test fails, randomToken misses a value, and searches in pages can match it by chance.
func TestAnswerBodyOmitsRandomTokens(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	token := regexp.MustCompile(`[A-Z2-7]{26}|[\w-]{43}`)
	login := s.newBrowser(t).post("/console/settings/namespaces", url.Values{"csrf": {s.csrf}, "id": {"a"}}, "Origin", s.url).is(401)
	for _, a := range []answer{s.get("/console/nothing"), login} {
		if left := token.FindString(a.body); left != "" || !token.MatchString(a.raw) {
			t.Errorf("%s: want tokens only in the raw body, but the body has %q", a.Request.URL, left)
		}
	}
}
