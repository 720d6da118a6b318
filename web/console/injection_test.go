package console_test

import (
	"fmt"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/internal/testutil/race"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
	"github.com/nacre-server/nacre/server/domain/config/delivery"

	"github.com/nacre-server/nacre/web/console/page"
)

// markupPayloads are payloads that inject markup into a page that doesn't escape them.
var markupPayloads = []string{
	`<img src=x onerror=alert(1)>`, `"><svg/onload=alert(1)>`, `'><script>alert(1)</script>`, `</textarea><script>alert(1)</script>`, `</title><script>alert(1)</script>`,
	`javascript:alert(1)`, `" autofocus onfocus=alert(1) x="`, `{{constructor.constructor('alert(1)')()}}`, `<!--`, `]]><script>alert(1)</script>`, "\u202e<b>right to left", "\x00\xff<i>",
}

// injectedFragments are fragments that indicate an unescaped payload or an attribute that runs a script.
var injectedFragments = []string{
	"<img src=x", "<svg/onload", "<script>", "<b>right", "<i>", "<!--", `" autofocus onfocus`, ` href="javascript:`, ` src="javascript:`, `action="javascript:`, `hx-get="javascript:`, ` href="data:`, `" onerror=`, `" onload=`, `" onclick=`, `" hx-on`,
}

// lowerCase is the bit that turns an ASCII letter into lower case.
const lowerCase = 0x20

// fragmentStarts marks the first two bytes of each of injectedFragments, so that one pass over a page finds them all.
var fragmentStarts = func() (starts [256][256]bool) {
	for _, s := range injectedFragments {
		starts[s[0]|lowerCase][s[1]|lowerCase] = true
	}
	return starts
}()

// wantNoInjection fails the test if the response is a server error or contains injected markup.
func (a answer) wantNoInjection() {
	a.t.Helper()
	if a.StatusCode >= 500 {
		a.t.Errorf("%s %s: %d %s", a.Request.Method, a.Request.URL, a.StatusCode, text(a.body))
	}
	if !strings.HasPrefix(a.Header.Get("Content-Type"), "text/html") {
		return
	}
	page := a.body
	for at := range len(page) - 1 {
		if !fragmentStarts[page[at]|lowerCase][page[at+1]|lowerCase] {
			continue
		}
		if page[at] == '"' && strings.HasSuffix(page[:at], " value=") {
			continue // this quote opens a value, which may start like the rest of a payload
		}
		for _, s := range injectedFragments {
			if end := at + len(s); end <= len(page) && strings.EqualFold(page[at:end], s) {
				a.t.Errorf("%s %s has %q", a.Request.Method, a.Request.URL, page[max(at-60, 0):min(at+60, len(page))])
				return
			}
		}
	}
}

// keyNames are the parameters that select the page. An invalid one would mask the effect of the other
// parameters.
var keyNames = []string{"ns", "group", "dataId", "id", "v", "from", "gray", "row", "base"}

// supportPath is the download of the support bundle. It has no parameters of its own, and each request is expensive.
const supportPath = "/console/cluster/support"

// eachHostileQuery calls `use` with hostile parameters. First, it sets one parameter at a time to each of the worst
// values. Then, for every value, it sets all of `names` at once, and all of keyNames at once. If `brief` is set, it
// only does the second part, and only with the worst values.
func eachHostileQuery(names []string, brief bool, with func() url.Values, use func(name, value string, q url.Values)) {
	worst := []string{markupPayloads[0], "\x00\xff<i>"}
	values := append([]string{"-1", "18446744073709551615", "9223372036854775807", "184467440737095518", "1e9", "%", strings.Repeat("x", 5000), "\r\nSet-Cookie: a=b"}, markupPayloads...)
	if brief {
		worst, values = nil, worst
	}
	for _, value := range worst {
		for _, name := range append(keyNames, names...) {
			q := with()
			q.Set(name, value)
			use(name, value, q)
		}
	}
	for _, value := range values {
		q := with()
		for _, name := range names {
			q.Set(name, value)
		}
		use("all", value, q)
		q = with()
		for _, name := range keyNames {
			q.Set(name, value)
		}
		use("the key", value, q)
	}
}

func TestHostileParametersCauseNoInjectionOrServerError(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	k := config.Key{Namespace: "public", Group: "g", DataID: "a.yaml"}
	first := s.publish(k.Namespace, k.Group, k.DataID, "a: 1", admin)
	s.publish(k.Namespace, k.Group, k.DataID, "a: 2", admin)
	names := []string{"q", "page", "all", "to", "before", "published", "state", "text", "transport", "range", "kinds", "back", "view", "space", "lang", "theme", "col", "left", "get", "typed", "comment", "type", "auto"}
	with := func() url.Values {
		q := configParams(k)
		q.Del("row")
		q.Set("v", fmt.Sprint(first))
		q.Set("from", fmt.Sprint(first))
		return q
	}
	inside := regexp.MustCompile(`^/($|[a-z])`)
	brief := race.Enabled(t) || testing.Short()
	for _, path := range routes(t, "GET") {
		t.Run(path, func(t *testing.T) {
			eachHostileQuery(names, brief || path == supportPath, with, func(name, value string, q url.Values) {
				a := s.get(path + "?" + q.Encode())
				a.wantNoInjection()
				if to := a.Header.Get("Location"); to != "" && !inside.MatchString(to) {
					t.Errorf("%s=%q leads to %s", name, value, to)
				}
				for _, k := range a.Cookies() {
					if k.Name == "a" {
						t.Errorf("%s=%q is a header: %v", name, value, a.Header)
					}
				}
			})
		})
	}
}

func TestHostileFormFieldsCauseNoInjectionOrServerError(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	k := config.Key{Namespace: "public", Group: "g", DataID: "a.yaml"}
	revision := s.publish(k.Namespace, k.Group, k.DataID, "a: 1", admin)
	names := []string{"content", "type", "desc", "tags", "app", "comment", "typed", "others", "ip", "by", "percent", "other-apps", "other-labels", "draft", "version", "eol", "do", "for", "canary", "now", "revision", "target", "step", "back", "name", "policy", "client", "old", "new", "again"}
	with := func() url.Values {
		f := configParams(k)
		f.Set("content", "a: 1")
		f.Set("typed", "no") // fail confirmations, so nothing that later forms need is deleted
		f.Set("base", fmt.Sprint(revision))
		return f
	}
	brief := race.Enabled(t) || testing.Short()
	for _, path := range routes(t, "POST") {
		if path == "/console/logout" || path == "/console/account/end" || path == "/console/login" {
			continue
		}
		t.Run(path, func(t *testing.T) {
			eachHostileQuery(names, brief, with, func(_, _ string, f url.Values) { s.post(path, f).wantNoInjection() })
		})
		if it := s.Configs().Item(k); it == nil || it.Formal == nil {
			revision = s.publish(k.Namespace, k.Group, k.DataID, "a: 1", admin)
		}
	}
}

func TestHTMLInStoredFieldsStaysText(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	paths, payloads := append(routes(t, "GET"), "/"), markupPayloads
	if race.Enabled(t) || testing.Short() {
		payloads = payloads[:1]
	}
	for i, trick := range payloads {
		trick = strings.ToValidUTF8(strings.ReplaceAll(trick, "\x00", ""), "")
		id := fmt.Sprintf("trick-%d", i)
		s.namespace(id, fmt.Sprintf("n%d", i))
		s.saveSettings(id, "name", trick, "desc", trick)
		k := config.Key{Namespace: id, Group: "g", DataID: "a.txt"}
		desc := trick
		d := config.PublishRequest{Key: k, Content: []byte(trick + "\n" + trick), Attributes: config.Attributes{Type: "text", Desc: &desc, AppName: desc, Tags: []string{strings.ReplaceAll(trick, ",", "")}}, Note: config.Note{Comment: trick}}
		revision := s.publishAs(trick, d)
		d.Content, d.Gray = []byte("gray "+trick), &config.GrayTarget{Name: canary.GrayBeta, Rule: canary.BetaRule("10.0.0.9")}
		s.publishAs(trick, d)
		l := s.connectListener(delivery.Client{ID: "id " + trick, IP: "10.0.0.9", Remote: trick, App: trick, SDK: trick, Tag: trick, Labels: map[string]string{"l": trick, trick: "x"}})
		l.listen(k, "old")
		s.publishAs(trick, config.PublishRequest{Key: config.Key{Namespace: id, Group: "g", DataID: "gone"}, Content: []byte(trick), Attributes: config.Attributes{Desc: &desc, AppName: desc}})
		if _, err := s.Configs().Remove(t.Context(), journal.Actor{User: trick, IP: trick}, config.Key{Namespace: id, Group: "g", DataID: "gone"}, "", config.Note{Comment: trick}); err != nil {
			t.Fatal(err)
		}
		s.post("/console/draft", url.Values{"ns": {id}, "group": {"g"}, "dataId": {"a.txt"}, "content": {trick + "draft"}, "desc": {trick}, "tags": {trick}, "app": {trick}, "base": {fmt.Sprint(revision)}, "version": {"0"}}, "Accept", "application/json").is(200)
		q := configParams(k)
		q.Del("row")
		q.Set("v", fmt.Sprint(revision))
		q.Set("from", fmt.Sprint(revision))
		q.Set("id", "id "+trick)
		q.Set("q", "draft")
		for _, path := range paths {
			s.get(path + "?" + q.Encode()).wantNoInjection()
			q.Del("q")
		}
		s.get("/console/settings/namespaces/edit?id=" + id).wantNoInjection()
		s.get("/console/configs?all=1&q=" + url.QueryEscape(trick)).wantNoInjection()
		raw := s.get("/console/config/raw?" + q.Encode()).is(200)
		if kind := raw.Header.Get("Content-Type"); kind != "text/plain; charset=utf-8" || !strings.Contains(raw.Header.Get("Content-Security-Policy"), "sandbox") {
			t.Errorf("a raw content is %s, %v", kind, raw.Header)
		}
	}
	// The User-Agent is shown on the sessions page.
	b := s.newBrowser(t)
	entry := b.get("/console/login").entryToken()
	b.post("/console/login", url.Values{"username": {admin}, "password": {password}, "entry": {entry}}, "User-Agent", markupPayloads[0]).is(303)
	s.get("/console/account").is(200, markupPayloads[0]).wantNoInjection()
}

func TestNamespaceParameterCannotInjectIntoCommands(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	for _, ns := range []string{"'; rm -rf ~; '", "$(id)", "`id`", "a b", "a\nb", "a%0ab", "a&b", "\xff", strings.Repeat("n", 300)} {
		for _, path := range []string{"/console/configs", "/console/connect", "/console/transfer", "/console/configs?deleted=1", "/console/activity", "/console/config/new"} {
			s.get(page.AddQuery(path, "ns="+url.QueryEscape(ns))).is(400).hides("curl")
		}
	}
	s.get("/console/configs?ns=not-created").is(200, "curl", "tenant=not-created")
}
