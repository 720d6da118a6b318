package rehearsal

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"html"
	"io"
	"net"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"regexp"
	"strings"

	"github.com/nacre-server/nacre/internal/testutil/await"
)

type object = map[string]any

func (s *site) tlsConfig() *tls.Config {
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM([]byte(readFile(s.t, s.workstation.home+"/ca.pem")))
	return &tls.Config{RootCAs: roots}
}

func (s *site) newClient() *http.Client {
	transport := &http.Transport{
		TLSClientConfig:   s.tlsConfig(),
		DisableKeepAlives: true,
		DialContext: func(ctx context.Context, network, addr string) (net.Conn, error) {
			return new(net.Dialer).DialContext(ctx, network, strings.Replace(addr, "nacre.example.com", proxyIP, 1))
		},
	}
	return &http.Client{Transport: transport, Timeout: await.Limit}
}

// bodyOf returns the body of a successful response.
func bodyOf(res *http.Response, err error) ([]byte, error) {
	if err != nil {
		return nil, err
	}
	defer res.Body.Close()
	body, err := io.ReadAll(res.Body)
	if res.StatusCode >= 300 {
		return nil, fmt.Errorf("%s %s: %s: %.600s", res.Request.Method, res.Request.URL, res.Status, body)
	}
	return body, err
}

// getJSON sends a request without a login. result may be nil.
func (s *site) getJSON(url string, result any) error {
	body, err := bodyOf(s.client.Get(url))
	if err != nil || result == nil {
		return err
	}
	return json.Unmarshal(body, result)
}

// tryAPI sends a request such as "GET /nacre/v1/cluster" through the proxy, unless it has a whole URL. body and result may be nil.
func (s *site) tryAPI(user, request string, body, result any) error {
	method, target, _ := strings.Cut(request, " ")
	if strings.HasPrefix(target, "/") {
		target = publicURL + target
	}
	var content bytes.Buffer
	if body != nil {
		if err := json.NewEncoder(&content).Encode(body); err != nil {
			return err
		}
	}
	req, err := http.NewRequestWithContext(s.t.Context(), method, target, &content)
	if err != nil {
		return err
	}
	req.SetBasicAuth(user, password)
	req.Header.Set("Content-Type", "application/json")
	answer, err := bodyOf(s.client.Do(req))
	if err != nil || result == nil {
		return err
	}
	return json.Unmarshal(answer, result)
}

func (s *site) api(user, request string, body, result any) {
	s.t.Helper()
	noError(s.t, s.tryAPI(user, request, body, result))
}

// tryChange has a change requested, approved and published. rollout is nil, or has the fields steps and stepMs.
func (s *site) tryChange(dataID, content string, rollout object) error {
	change := object{"group": "DEFAULT_GROUP", "dataId": dataID, "content": content, "type": "yaml"}
	if rollout != nil {
		change["rollout"] = rollout
		delete(change, "type")
	}
	var request struct{ ID int64 }
	err := s.tryAPI(author, "POST /nacre/v1/requests?comment=rehearsal&namespace="+namespace, object{"changes": []object{change}}, &request)
	if err != nil {
		return err
	}
	action := fmt.Sprintf("POST /nacre/v1/requests/%d?action=", request.ID)
	if err := s.tryAPI(reviewer, action+"approve", nil, nil); err != nil {
		return err
	}
	return s.tryAPI(author, action+"publish", nil, nil)
}

func (s *site) publish(dataID, content string) {
	s.t.Helper()
	noError(s.t, s.tryChange(dataID, content, nil))
}

// browser uses the console without scripts.
type browser struct{ http.Client }

func (s *site) newBrowser() *browser {
	b := &browser{*s.client}
	b.Jar, _ = cookiejar.New(nil) // never fails
	return b
}

var (
	inputTag  = regexp.MustCompile(`<input [^>]*>`)
	attribute = regexp.MustCompile(`(\w+)="([^"]*)"`)
)

// submit fills in the form of a page with the administrator's name and password.
func (b *browser) submit(address string) error {
	page, err := bodyOf(b.Get(address))
	if err != nil {
		return err
	}
	form := url.Values{}
	for _, tag := range inputTag.FindAllString(string(page), -1) {
		input := map[string]string{}
		for _, match := range attribute.FindAllStringSubmatch(tag, -1) {
			input[match[1]] = html.UnescapeString(match[2])
		}
		if input["type"] == "password" {
			input["value"] = password
		}
		form.Set(input["name"], input["value"])
	}
	form.Set("username", admin)
	_, err = bodyOf(b.PostForm(address, form))
	return err
}

// useConsole signs in through the proxy, and opens the pages that an operator needs in an outage.
func (s *site) useConsole() error {
	b := s.newBrowser()
	if err := b.submit(publicURL + "/console/login"); err != nil {
		return err
	}
	for path, want := range map[string]string{
		"":                  "Overview",
		"/cluster":          "10.0.0.3:8848",
		"/services?ns=prod": "orders",
		"/configs?ns=prod":  "orders.yml",
		"/config?ns=prod&group=DEFAULT_GROUP&dataId=orders.yml": "page-size",
	} {
		page, err := bodyOf(b.Get(publicURL + "/console" + path))
		if err != nil {
			return err
		}
		if !strings.Contains(string(page), want) {
			return fmt.Errorf("/console%s lacks %q", path, want)
		}
	}
	return nil
}

func (s *site) expectConsole() {
	s.t.Helper()
	if err := s.useConsole(); err != nil {
		s.t.Error(err)
	}
}
