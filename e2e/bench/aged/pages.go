package aged

import (
	"cmp"
	"crypto/tls"
	"encoding/json"
	"fmt"
	"html"
	"io"
	"maps"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"time"
)

// Browser is signed in to the console and the APIs of a server.
type Browser struct {
	client      *http.Client
	base, token string
}

// SignIn signs in at a base URL. The caller must close the result.
func SignIn(base, user, password string, trust *tls.Config) (*Browser, error) {
	jar, _ := cookiejar.New(nil) // never fails
	b := &Browser{base: base, client: &http.Client{Jar: jar, Transport: &http.Transport{TLSClientConfig: trust, DisableCompression: true}}}
	page, err := b.Get("/console/login")
	if err != nil {
		return nil, err
	}
	form := url.Values{"username": {user}, "password": {password}, "back": {"/console/account"}}
	if m := regexp.MustCompile(`name="entry" value="([^"]+)"`).FindStringSubmatch(page); m != nil {
		form.Set("entry", html.UnescapeString(m[1]))
	}
	if _, err := textOf(b.client.PostForm(base+"/console/login", form)); err != nil {
		return nil, err
	}
	answer, err := textOf(b.client.PostForm(base+"/nacos/v1/auth/login", form))
	if err != nil {
		return nil, err
	}
	var login struct{ AccessToken string }
	err = json.Unmarshal([]byte(answer), &login)
	b.token = login.AccessToken
	b.client.Jar = frozenJar{jar}
	return b, err
}

// frozenJar keeps a page from depending on the pages before it, which select a namespace.
type frozenJar struct{ http.CookieJar }

func (frozenJar) SetCookies(*url.URL, []*http.Cookie) {}

// Token returns the access token.
func (b *Browser) Token() string { return b.token }

// Close closes the connections.
func (b *Browser) Close() { b.client.CloseIdleConnections() }

// refusal is a response with a status of 4xx.
type refusal struct{ error }

func textOf(res *http.Response, err error) (string, error) {
	if err != nil {
		return "", err
	}
	defer res.Body.Close()
	if strings.HasPrefix(res.Header.Get("Content-Type"), "text/event-stream") {
		return "", refusal{fmt.Errorf("%s is a stream", res.Request.URL)}
	}
	body, err := io.ReadAll(res.Body)
	// The status 204 is no error: the console sends it when a self-refreshing part of a page hasn't changed.
	if res.StatusCode/100 != 2 {
		err = fmt.Errorf("%s: %s: %.200s", res.Request.URL, res.Status, body)
	}
	if res.StatusCode/100 == 4 {
		err = refusal{err}
	}
	return string(body), err
}

// Get returns the body of a page.
func (b *Browser) Get(address string) (string, error) { return b.Send(http.MethodGet, address, "", "") }

// Send sends a request, follows its redirects, and returns the body of the response. A status other than success is an error.
func (b *Browser) Send(method, address, contentType, body string) (string, error) {
	req, err := http.NewRequest(method, b.base+address, strings.NewReader(body))
	if err != nil {
		return "", err
	}
	if contentType != "" {
		req.Header.Set("Content-Type", contentType)
	}
	if strings.HasPrefix(address, "/nac") {
		req.Header.Set("Authorization", "Bearer "+b.token)
	}
	return textOf(b.client.Do(req))
}

var (
	links   = regexp.MustCompile(`="(/console/[^"#]*)`)
	numbers = regexp.MustCompile(`/\d+`)
	// notPages change the session, or return all data.
	notPages = regexp.MustCompile(`/(login|logout|prefs|static|assets|manual|docs|export|archive|download|cluster/backup|feed)\b`)
)

// maxVariants limits the combinations of parameters for one path.
const maxVariants = 3

// Pages returns an address for each kind of page, by a name that is the same on all servers. It follows the links of
// the console, and reads the description of Nacre's API, so it also finds new pages. It loads them with `get`, which
// must call Get.
func (b *Browser) Pages(h History, get func(address string) (string, error)) (map[string]string, error) {
	queue, err := b.apiLists(h)
	if err != nil {
		return nil, err
	}
	pages := make(map[string]string)
	const busy = "dataId=rules.yml&group=g"
	for name, address := range h.entrances(busy) {
		if _, err := get(address); err != nil {
			return nil, err
		}
		pages[name] = address
	}
	seen := make(map[string]bool)
	variants := make(map[string]int)
	for queue = append(queue, "/console/config?"+busy, "/"); len(queue) > 0; queue = queue[1:] {
		u, err := url.Parse(queue[0])
		if err != nil {
			return nil, err
		}
		query := u.Query()
		query.Del("ns")
		name := numbers.ReplaceAllString(u.Path, "/N") + "?" + strings.Join(slices.Sorted(maps.Keys(query)), "&")
		otherFile := cmp.Or(query.Get("dataId"), Busy.DataID) != Busy.DataID
		if seen[name] || otherFile || variants[u.Path] == maxVariants || notPages.MatchString(u.Path) {
			continue
		}
		seen[name] = true
		variants[u.Path]++
		body, err := get(queue[0])
		if _, refused := err.(refusal); refused { // such as the action of a form
			continue
		}
		if err != nil {
			return nil, err
		}
		pages[name] = queue[0]
		for _, m := range links.FindAllStringSubmatch(body, -1) {
			queue = append(queue, html.UnescapeString(m[1]))
		}
	}
	return pages, nil
}

// entrances returns the pages to which no short path of links leads: searches, old rows, and Nacos' APIs.
func (h History) entrances(busy string) map[string]string {
	const skipped = 2000 // the row after these is one of Busy, shortly after a canary
	nid := h.Expired + skipped + 1
	at := h.End.Add(-time.Duration(h.Rows-skipped) * Interval)
	return map[string]string{
		"old activity":     fmt.Sprintf("/console/activity?from=%d&to=%d", at.Add(-time.Hour).UnixMilli(), at.UnixMilli()),
		"old history":      fmt.Sprintf("/console/config/history?%s&before=%d", busy, nid+1),
		"old version":      fmt.Sprintf("/console/config/version?%s&v=%d", busy, nid+1),
		"old undo":         fmt.Sprintf("/console/config/undo?nid=%d", nid),
		"deleted":          "/console/configs?deleted=1",
		"quiet history":    "/console/config/history?dataId=rules.yml&group=quiet",
		"search for text":  "/console/activity?last=720h&q=nothing",
		"search for user":  "/console/activity?last=720h&q=user:nobody",
		"Nacos 1: history": "/nacos/v1/cs/history?search=accurate&" + busy,
		"Nacos 2: history": "/nacos/v2/cs/history/list?" + busy,
		"Nacos 3: history": "/nacos/v3/admin/cs/history/list?pageNo=1&pageSize=100&groupName=g&" + busy,
		"Nacos 1: list":    "/nacos/v1/cs/configs?search=blur&dataId=&group=&pageNo=1&pageSize=10",
	}
}

// apiLists returns each GET request of Nacre's API twice: without parameters, and about Busy.
func (b *Browser) apiLists(h History) (all []string, _ error) {
	text, err := b.Get("/nacre/openapi.json")
	if err != nil {
		return nil, err
	}
	var api struct {
		Paths map[string]struct {
			Get *struct{ Parameters []struct{ Name string } }
		}
	}
	if err := json.Unmarshal([]byte(text), &api); err != nil {
		return nil, err
	}
	newest := h.Expired + h.Rows - h.BusyEvery + 1
	values := map[string]string{"dataId": Busy.DataID, "group": Busy.Group, "revision": fmt.Sprint(newest + 1)}
	inPath := strings.NewReplacer("{nid}", fmt.Sprint(newest), "{id}", "1")
	for path, methods := range api.Paths {
		if methods.Get == nil {
			continue
		}
		query := url.Values{}
		for _, p := range methods.Get.Parameters {
			if value, ok := values[p.Name]; ok {
				query.Set(p.Name, value)
			}
		}
		all = append(all, inPath.Replace(path), inPath.Replace(path)+"?"+query.Encode())
	}
	return all, nil
}
