package released

import (
	"cmp"
	"encoding/json"
	"html"
	"io"
	"net"
	"net/http"
	"net/http/cookiejar"
	"net/http/httptest"
	"net/url"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/pquerna/otp/totp"
)

// client calls the APIs with a token, or the console with its cookies.
type client struct {
	t           *testing.T
	base, token string
	jar         http.CookieJar
	// reason is why the client skips an approval, "" if it doesn't.
	reason string
}

func clientOf(t *testing.T, base, user string) client {
	t.Helper()
	return client{t: t, base: base, token: login(t, base, user, passwordOf(user))}
}

func passwordOf(user string) string {
	return cmp.Or(map[string]string{"nacos": password, "reader": "reader of dev 55"}[user], "the password of "+user)
}

// expect sends a request, and returns the body of the response, which must have this status and contain the given
// texts. Status 200 stands for any success. A request body that doesn't start with { is a form.
func (c client) expect(status int, request, body string, texts ...string) string {
	c.t.Helper()
	method, path, _ := strings.Cut(request, " ")
	req, err := http.NewRequestWithContext(c.t.Context(), method, c.base+path, strings.NewReader(body))
	if err != nil {
		c.t.Fatal(err)
	}
	if c.token != "" {
		req.Header.Set("accessToken", c.token)
	}
	if c.reason != "" {
		req.Header.Set("Nacre-Reason", c.reason)
	}
	if strings.HasPrefix(body, "{") {
		req.Header.Set("Content-Type", "application/json")
	} else if body != "" {
		req.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	}
	res, err := (&http.Client{Jar: c.jar}).Do(req)
	if err != nil {
		c.t.Fatal(err)
	}
	defer res.Body.Close()
	text, err := io.ReadAll(res.Body)
	if err != nil || res.StatusCode != status && (status != http.StatusOK || res.StatusCode/100 != 2) {
		c.t.Errorf("%s: status %d, want %d: %.2000s %v", request, res.StatusCode, status, text, err)
	}
	for _, want := range texts {
		if !strings.Contains(string(text), want) {
			c.t.Errorf("%s: %q is missing in %.2000s", request, want, text)
		}
	}
	return string(text)
}

// ok is like expect, for a request that must succeed.
func (c client) ok(request, body string, texts ...string) string {
	c.t.Helper()
	return c.expect(http.StatusOK, request, body, texts...)
}

// find returns the first group of a pattern in a response.
func (c client) find(text, pattern string) string {
	c.t.Helper()
	m := regexp.MustCompile(pattern).FindStringSubmatch(text)
	if m == nil {
		c.t.Fatalf("%s is missing in %.2000s", pattern, text)
	}
	return html.UnescapeString(m[1])
}

// hidden returns a hidden field of a page, as part of a form.
func (c client) hidden(page, name string) string {
	c.t.Helper()
	return name + "=" + url.QueryEscape(c.find(page, `name="`+name+`" value="([^"]+)"`))
}

// signIn logs in to the console, with a second factor unless code is "". It returns the page that follows.
func signIn(t *testing.T, base, user, code string) (client, string) {
	t.Helper()
	jar, _ := cookiejar.New(nil) // never fails
	c := client{t: t, base: base, jar: jar}
	page := c.ok("POST /console/login", c.hidden(c.ok("GET /console/login", ""), "entry")+"&username="+user+"&password="+url.QueryEscape(passwordOf(user)))
	if code != "" {
		page = c.ok("POST /console/login/code", c.hidden(page, "entry")+"&"+c.hidden(page, "challenge")+"&code="+code)
	}
	return c, page
}

// appSecret is the secret in the authenticator app of the user carla.
const appSecret = "JBSWY3DPEHPK3PXPJBSWY3DPEHPK3PXP"

func appCode(t *testing.T, at time.Time) string {
	t.Helper()
	code, err := totp.GenerateCode(appSecret, at)
	if err != nil {
		t.Fatal(err)
	}
	return code
}

// notification is a request to a webhook.
type notification struct {
	header http.Header
	body   []byte
}

// startWebhook returns the URL of a receiver at an IP address, and the first 100 notifications that it gets.
func startWebhook(t *testing.T, ip string) (string, <-chan notification) {
	t.Helper()
	ln, err := net.Listen("tcp", ip+":0")
	if err != nil {
		t.Fatal(err)
	}
	received := make(chan notification, 100)
	s := &httptest.Server{Listener: ln, Config: &http.Server{Handler: http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body) // an incomplete body has a wrong signature
		select {
		case received <- notification{r.Header, body}:
		default:
		}
	})}}
	s.Start()
	t.Cleanup(s.Close)
	return s.URL + "/hook", received
}

func jsonOf(t *testing.T, v any) []byte {
	t.Helper()
	text, err := json.MarshalIndent(v, "", " ")
	if err != nil {
		t.Fatal(err)
	}
	return append(text, '\n')
}
