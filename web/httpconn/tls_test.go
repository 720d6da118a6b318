package httpconn

import (
	"crypto/tls"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/nacre-server/nacre/server/base/tlsconf"
	"github.com/nacre-server/nacre/server/base/tlsconf/securetest"
)

// overTLS makes start and dial use TLS if it is not nil.
var overTLS *tlsConfigs

type tlsConfigs struct{ server, client *tls.Config }

func (e *tlsConfigs) forServer() *tls.Config {
	if e == nil {
		return nil
	}
	return e.server
}

// useTLS sets overTLS until the test ends.
func useTLS(t *testing.T) {
	files := securetest.Files(t, time.Hour)
	c, err := tlsconf.Load(files.Cert, files.Key)
	if err != nil {
		t.Fatal(err)
	}
	overTLS = &tlsConfigs{c.Config(), files.Client(t)}
	t.Cleanup(func() { overTLS = nil })
}

// TestServerOverTLS reruns the package's tests over TLS: waiting, hijacking and detaching must also work on
// encrypted connections. Only its subtests are parallel, because it sets overTLS.
func TestServerOverTLS(t *testing.T) {
	useTLS(t)
	for name, test := range map[string]func(*testing.T){
		"heads":           TestHeadersOfAnySizeAndFragmentationAreServed,
		"a large head":    TestLargeHeaderWorksBeforeAndAfterBody,
		"too large":       TestOversizedHeaderReturns431,
		"a large body":    TestOversizedBodyIsRejectedWhileClientKeepsSending,
		"HTTP/2":          TestHTTP2IsRejectedOrHandedOverWithPreface,
		"idle":            TestIdleConnectionIsReleasedReusedAndClosed,
		"shutdown":        TestShutdownFinishesActiveRequestAndClosesIdleConnections,
		"cut off":         TestShutdownAbortsStuckRequests,
		"dribbles":        TestSlowHeaderReturns408,
		"hijacked":        TestHijackedConnectionClosesOnHandlerReturnOrShutdown,
		"detached":        TestDetachedConnectionIsAnsweredByOwnerAndReused,
		"many":            TestManyConcurrentConnections,
		"a large answer":  testALargeAnswer,
		"without it, too": testPlainBesideTLS,
	} {
		t.Run(name, test)
	}
}

func testALargeAnswer(t *testing.T) {
	const size = 3 << 20
	s := start(t, func(c *Config) {
		c.Handler = func(ctx *fasthttp.RequestCtx) { ctx.SetBodyString(strings.Repeat("x", size)) }
	})
	c, r := dial(t, s.addr)
	for range 3 {
		_, _ = io.WriteString(c, "GET / HTTP/1.1\r\nHost: h\r\n\r\n")
		if _, body := readResponse(t, r); len(body) != size {
			t.Fatalf("%d bytes came of %d", len(body), size)
		}
	}
}

func testPlainBesideTLS(t *testing.T) {
	s := start(t, func(c *Config) {
		c.Handler = func(ctx *fasthttp.RequestCtx) {
			if on, _ := Of(ctx); on.Secure() {
				ctx.SetStatusCode(http.StatusTeapot)
			}
		}
	})
	for url, want := range map[string]int{"http://": http.StatusOK, "https://": http.StatusTeapot} {
		client := &http.Client{Transport: &http.Transport{TLSClientConfig: overTLS.client, ForceAttemptHTTP2: true}}
		res, err := client.Get(url + s.addr)
		if err != nil {
			t.Fatal(err)
		}
		res.Body.Close()
		client.CloseIdleConnections()
		if res.StatusCode != want || res.ProtoMajor != 1 {
			t.Errorf("%s answers %d with %s, want %d with HTTP/1.1", url, res.StatusCode, res.Proto, want)
		}
	}
}
