// Package openapi is a client of the Nacos HTTP API. It uses the API version that the server supports, and checks all
// responses.
package openapi

import (
	"context"
	"fmt"
	"net"
	"sync"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/nacre-server/nacre/e2e/bench/jsoncache"
	"github.com/nacre-server/nacre/e2e/bench/netx"
)

const (
	// idleLimit is below the idle timeout of all servers, so that no request is sent on a closing connection.
	idleLimit     = 2 * time.Second
	answerTimeout = 20 * time.Second
	maxQuoted     = 200 // bytes of an unexpected body in an error
)

// Client sends requests to one server. It is safe for concurrent use.
type Client struct {
	addr   string
	prefix string
	http   *fasthttp.HostClient
	dialer *netx.Dialer
	token  string

	configs jsoncache.Cache[envelope[configData]]
	beats   jsoncache.Cache[beatResponse]

	mu   sync.Mutex
	apis apis
}

// New returns a client for the server at addr (host:port) with this context path, such as /nacos.
func New(addr, contextPath string, connections int) *Client {
	dialer := netx.NewDialer(connections)
	return &Client{
		addr:   addr,
		prefix: contextPath,
		dialer: dialer,
		http: &fasthttp.HostClient{
			Addr:                      addr,
			Name:                      "nacre-bench",
			MaxConns:                  connections,
			MaxIdleConnDuration:       idleLimit,
			MaxIdemponentCallAttempts: 1,
			ReadTimeout:               answerTimeout,
			WriteTimeout:              answerTimeout,
			Dial: func(addr string) (net.Conn, error) {
				return dialer.Dial(context.Background(), addr)
			},
		},
	}
}

// Token returns the access token, "" without a login.
func (c *Client) Token() string { return c.token }

// Dialer returns the dialer for other connections to the server.
func (c *Client) Dialer() *netx.Dialer { return c.dialer }

// Close closes idle connections.
func (c *Client) Close() { c.http.CloseIdleConnections() }

// endpoint is a method and a path without the context path.
type endpoint struct{ method, path string }

// do sends a request with the arguments in a form (POST) or in the query, and passes the response to `check`.
func (c *Client) do(to endpoint, fill func(*fasthttp.Args), check func(status int, body []byte) error) error {
	req, resp, args := fasthttp.AcquireRequest(), fasthttp.AcquireResponse(), fasthttp.AcquireArgs()
	defer fasthttp.ReleaseRequest(req)
	defer fasthttp.ReleaseResponse(resp)
	defer fasthttp.ReleaseArgs(args)

	fill(args)
	if c.token != "" {
		args.Set("accessToken", c.token)
	}
	req.Header.SetMethod(to.method)
	uri := "http://" + c.addr + c.prefix + to.path
	if to.method == fasthttp.MethodPost {
		req.Header.SetContentType("application/x-www-form-urlencoded")
		req.SetBody(args.QueryString())
	} else {
		uri += "?" + string(args.QueryString())
	}
	req.SetRequestURI(uri)
	if err := c.http.Do(req, resp); err != nil {
		return fmt.Errorf("%s %s: %w", to.method, to.path, err)
	}
	if err := check(resp.StatusCode(), resp.Body()); err != nil {
		return fmt.Errorf("%s %s: %w", to.method, to.path, err)
	}
	return nil
}

// StatusError is an unexpected response.
type StatusError struct {
	Status int
	Body   string
}

func (e *StatusError) Error() string { return fmt.Sprintf("HTTP %d %q", e.Status, e.Body) }

func unexpected(status int, body []byte) error {
	return &StatusError{Status: status, Body: string(body[:min(len(body), maxQuoted)])}
}
