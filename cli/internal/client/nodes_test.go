package client

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/internal/testutil/porttest"
)

func TestParseNodes(t *testing.T) {
	for list, want := range map[string][]string{
		"http://a:1/":                      {"http://a:1"},
		"https://a:1, b:2,http://[::1]:3,": {"https://a:1", "https://b:2", "http://[::1]:3"},
		"a:1,b,https://c":                  {"http://a:1", "http://b:8848", "https://c"},
		"http://a:1,ftp://b":               nil,
		",":                                nil,
	} {
		if got, err := parseNodes("--server", list, false); !slices.Equal(got, want) || (err == nil) != (want != nil) {
			t.Errorf("%q: %q, %v", list, got, err)
		}
	}
}

func TestCACertMeansHTTPS(t *testing.T) {
	want := []string{"https://a:8848", "https://b:2", "https://c:3"}
	if got, err := parseNodes("--server", "a,b:2,http://c:3", true); !slices.Equal(got, want) {
		t.Errorf("the addresses with a CA are %q, %v, want %q", got, err, want)
	}
	all := &Contexts{Servers: map[string]Context{"prod": {URL: "https://a:8848", CACert: "ca.pem"}, "public": {URL: "https://b:8848"}}}
	for list, want := range map[string]string{"a": "prod", "http://a:8848": "prod", "b": ""} {
		if got := all.FindURL(list); got != want {
			t.Errorf("%s has the context %q, want %q", list, got, want)
		}
	}
}

func TestLoginIsSentOnlyToItsOwnNodes(t *testing.T) {
	all := &Contexts{Servers: map[string]Context{"prod": {URL: "http://a,http://b"}}}
	for list, want := range map[string]string{"http://b/": "prod", "http://b,a": "prod", "http://a,c": ""} {
		if got := all.FindURL(list); got != want {
			t.Errorf("%s has the context %q", list, got)
		}
	}
}

// serveOnReservedPort starts a server whose port no other test takes after it is closed.
func serveOnReservedPort(t *testing.T, h http.Handler) *httptest.Server {
	t.Helper()
	port, err := porttest.Free()
	if err != nil {
		t.Fatal(err)
	}
	ln, err := net.Listen("tcp", fmt.Sprint("127.0.0.1:", port))
	if err != nil {
		t.Fatal(err)
	}
	s := &httptest.Server{Listener: ln, Config: &http.Server{Handler: h}}
	s.Start()
	return s
}

func TestRequestsGoToTheFittestNode(t *testing.T) {
	c := &Client{Transport: &http.Transport{DisableKeepAlives: true}, hintTimeout: await.Limit, current: new(atomic.Pointer[string])}
	var servers []*httptest.Server
	for _, f := range []fitness{responds, servesReads, servesWrites} {
		s := serveOnReservedPort(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if f < map[string]fitness{"/readyz": servesWrites, "/readyz?for=reads": servesReads}[r.RequestURI] {
				w.WriteHeader(http.StatusServiceUnavailable)
			}
			body, _ := io.ReadAll(r.Body)
			fmt.Fprintf(w, "[%d, %s]", f, body)
		}))
		defer s.Close()
		servers = append(servers, s)
		c.Nodes = append(c.Nodes, s.URL)
	}
	node, err := c.chooseNode(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	c.URL, c.chosen = node, node
	c.current.Store(&node)
	for i, s := range slices.Backward(servers) {
		var got []int
		if err := c.Call(t.Context(), http.MethodPut, "/config", nil, 7, &got); !slices.Equal(got, []int{i + 1, 7}) {
			t.Errorf("with %d nodes: %v, %v", i+1, got, err)
		}
		s.Close()
	}
	if _, err := c.chooseNode(t.Context()); err == nil || strings.Count(err.Error(), "cannot connect") != 3 {
		t.Errorf("without a node: %v", err)
	}
}
