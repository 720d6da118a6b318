//nacre:test system

// Package abuse tests real servers with truncated, oversized and malformed requests, and with clients that
// disconnect or never read. The server must return clear errors, leave its data unchanged, keep its memory
// bounded and continue to serve a well-behaved client.
package abuse

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"runtime"
	"runtime/metrics"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/internal/testutil/await"
)

// target is the server under test, with a well-behaved client and a memory monitor running beside it.
type target struct {
	*servertest.Server
	t    *testing.T
	addr string
	calm func() // stops the well-behaved client and the memory monitor
}

// startTarget starts a server and a client that publishes and reads until the test ends. The test fails if one
// of these requests fails, or if the process (server and test together) ever uses more than maxMemory bytes.
// Parallel tests would therefore count each other's memory.
func startTarget(t *testing.T, maxMemory uint64, opts ...servertest.Option) *target {
	t.Helper()
	s := servertest.Start(t, opts...)
	a := &target{Server: s, t: t, addr: strings.TrimPrefix(s.URL, "http://")}
	ctx, stop := context.WithCancel(context.Background())
	var group sync.WaitGroup
	var served atomic.Int64
	group.Go(func() { a.neighbour(ctx, &served) })
	runtime.GC()
	group.Go(func() { a.watchMemory(ctx, maxMemory) })
	a.calm = sync.OnceFunc(func() {
		before := served.Load()
		err := await.Poll(func() error { // the client must still be served after the test
			if served.Load() < before+2 && ctx.Err() == nil && !t.Failed() {
				return errors.New("the well-behaved client is not served any more")
			}
			return nil
		})
		stop()
		group.Wait()
		if err != nil {
			t.Error(err)
		}
		t.Logf("the well-behaved client was served %d times", served.Load())
	})
	t.Cleanup(a.calm)
	await.True(t, "the well-behaved client is served", func() bool { return served.Load() > 0 || t.Failed() })
	return a
}

// restarted stops the server and starts a new one on the same data folder.
func (a *target) restarted(maxMemory uint64) *target {
	a.t.Helper()
	a.calm()
	if err := a.Stop(); err != nil {
		a.t.Fatal(err)
	}
	return startTarget(a.t, maxMemory, servertest.InDir(a.Dir))
}

// neighbour publishes and reads until ctx ends.
func (a *target) neighbour(ctx context.Context, served *atomic.Int64) {
	client := &http.Client{Timeout: await.Limit, Transport: &http.Transport{}}
	defer client.CloseIdleConnections()
	tick := time.NewTicker(20 * time.Millisecond)
	defer tick.Stop()
	for n := 0; ; n++ {
		want := fmt.Sprintf("value: %d", n)
		status, body, err := exchange(client, a.form("POST", "/nacos/v1/cs/configs", url.Values{"dataId": {"good"}, "group": {"neighbour"}, "content": {want}}))
		if err != nil || status != 200 || body != "true" {
			a.t.Errorf("the well-behaved client's publish: %d %.200q %v", status, body, err)
			return
		}
		status, body, err = exchange(client, a.form("GET", "/nacos/v1/cs/configs?dataId=good&group=neighbour", nil))
		if err != nil || status != 200 || body != want {
			a.t.Errorf("the well-behaved client's read: %d %.200q %v, want %q", status, body, err, want)
			return
		}
		served.Add(1)
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
	}
}

func (a *target) watchMemory(ctx context.Context, most uint64) {
	tick := time.NewTicker(25 * time.Millisecond)
	defer tick.Stop()
	// Unlike runtime.ReadMemStats, this doesn't stop all threads, which takes long on a busy machine.
	inUse := []metrics.Sample{
		{Name: "/memory/classes/heap/objects:bytes"}, {Name: "/memory/classes/heap/unused:bytes"}, {Name: "/memory/classes/heap/stacks:bytes"},
	}
	var peak uint64
	for {
		metrics.Read(inUse)
		peak = max(peak, inUse[0].Value.Uint64()+inUse[1].Value.Uint64()+inUse[2].Value.Uint64())
		select {
		case <-ctx.Done():
			a.t.Logf("peak of heap and stacks: %d MiB", peak>>20)
			if peak > most {
				a.t.Errorf("memory grew to %d MiB, at most %d are allowed", peak>>20, most>>20)
			}
			return
		case <-tick.C:
		}
	}
}

// form builds a request with a URL-encoded body.
func (a *target) form(method, path string, form url.Values) *http.Request {
	var body io.Reader
	if form != nil {
		body = strings.NewReader(form.Encode())
	}
	return a.request(method, path, "application/x-www-form-urlencoded", body)
}

func (a *target) request(method, path, kind string, body io.Reader) *http.Request {
	req, err := http.NewRequest(method, a.URL+path, body)
	if err != nil {
		panic(err)
	}
	req.Header.Set("Content-Type", kind)
	return req
}

// do sends a request and returns the status and body of the response.
func (a *target) do(req *http.Request) (int, string) {
	a.t.Helper()
	client := &http.Client{Timeout: await.Limit, Transport: &http.Transport{DisableKeepAlives: true}}
	status, body, err := exchange(client, req)
	if err != nil {
		a.t.Fatalf("%s %.100s: %v", req.Method, req.URL.Path, err)
	}
	return status, body
}

func exchange(client *http.Client, req *http.Request) (int, string, error) {
	res, err := client.Do(req)
	if err != nil {
		return 0, "", err
	}
	defer res.Body.Close()
	b, err := io.ReadAll(res.Body)
	return res.StatusCode, string(b), err
}

// get reads a configuration in the default group. ok is false if it doesn't exist.
func (a *target) get(dataID string) (content string, ok bool) {
	a.t.Helper()
	status, body := a.do(a.form("GET", "/nacos/v1/cs/configs?group=DEFAULT_GROUP&dataId="+url.QueryEscape(dataID), nil))
	if status != 200 && status != 404 {
		a.t.Fatalf("reading %s: %d %.200q", dataID, status, body)
	}
	return body, status == 200
}

// serverStatus is the part of /nacre/v1/status that the tests use.
type serverStatus struct {
	Revision uint64
	Counts   struct{ Configs, Namespaces, WaitingClients, WaitingKeys int64 }
}

func (a *target) figures() (f serverStatus) {
	a.t.Helper()
	status, body := a.do(a.form("GET", "/nacre/v1/status", nil))
	if err := json.Unmarshal([]byte(body), &f); status != 200 || err != nil {
		a.t.Fatalf("status: %d %.200q %v", status, body, err)
	}
	return f
}

// configs returns the number of configurations, including the one of the well-behaved client.
func (a *target) configs() int64 {
	a.t.Helper()
	return a.figures().Counts.Configs
}

// dial opens a connection that is closed when the test ends.
func (a *target) dial() *net.TCPConn {
	a.t.Helper()
	c, err := net.Dial("tcp", a.addr)
	if err != nil {
		a.t.Fatal(err)
	}
	a.t.Cleanup(func() { c.Close() })
	_ = c.SetDeadline(time.Now().Add(await.Limit))
	return c.(*net.TCPConn)
}

// readResponse reads one HTTP response.
func readResponse(r *bufio.Reader) (int, string, error) {
	res, err := http.ReadResponse(r, nil)
	if err != nil {
		return 0, "", err
	}
	defer res.Body.Close()
	b, err := io.ReadAll(res.Body)
	return res.StatusCode, string(b), err
}

// raw sends bytes on a new connection and returns the first response.
func (a *target) raw(text []byte) (int, string, error) {
	a.t.Helper()
	c := a.dial()
	defer c.Close()
	go func() { _, _ = io.Copy(c, bytes.NewReader(text)) }() // the server may stop reading early
	return readResponse(bufio.NewReader(c))
}
