package httpconn

import (
	"fmt"
	"io"
	"net"
	"testing"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/internal/testutil/timing"
)

func TestSlowBodyIsAcceptedButStalledBodyTimesOut(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		name   string
		stall  time.Duration
		chunks int
		end    string
		code   int
	}{
		{"slower in all than it may stand still", timing.Limit(2 * time.Second), 50, "0\r\n\r\n", 200},
		{"then nothing", 2 * time.Second, 3, "", 408},
	} {
		s := start(t, func(c *Config) {
			c.Stall, c.Grace = tt.stall, time.Hour
			c.HeaderReceived = func(*fasthttp.RequestHeader) fasthttp.RequestConfig {
				return fasthttp.RequestConfig{ReadTimeout: 2 * time.Hour}
			}
		})
		c, r := dial(t, s.addr)
		go func() {
			_, _ = io.WriteString(c, "POST / HTTP/1.1\r\nHost: h\r\nTransfer-Encoding: chunked\r\n\r\n")
			for range tt.chunks {
				if _, err := io.WriteString(c, "1\r\nx\r\n"); err != nil {
					return
				}
				time.Sleep(50 * time.Millisecond) // not a wait: a slow client
			}
			_, _ = io.WriteString(c, tt.end)
		}()
		if code, _ := readResponse(t, r); code != tt.code {
			t.Errorf("%s: %d, want %d", tt.name, code, tt.code)
		}
	}
}

func TestTricklingBodyTimesOut(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		name  string
		grace time.Duration
		step  int
		code  int
	}{
		{"twice as fast as it must be", timing.Limit(2 * time.Second), 100, 200},
		{"a byte at a time", 2 * time.Second, 1, 408},
	} {
		s := start(t, func(c *Config) {
			c.Stall, c.Grace, c.Pace = time.Hour, tt.grace, 1000
			c.HeaderReceived = func(*fasthttp.RequestHeader) fasthttp.RequestConfig {
				return fasthttp.RequestConfig{ReadTimeout: 2 * time.Hour}
			}
		})
		c, r := dial(t, s.addr)
		go func() {
			_, _ = fmt.Fprintf(c, "POST / HTTP/1.1\r\nHost: h\r\nContent-Length: %d\r\n\r\n", tt.step*80)
			for range 80 {
				if _, err := c.Write(make([]byte, tt.step)); err != nil {
					return
				}
				time.Sleep(50 * time.Millisecond) // not a wait: a slow client
			}
		}()
		if code, _ := readResponse(t, r); code != tt.code {
			t.Errorf("%s: %d, want %d", tt.name, code, tt.code)
		}
	}
}

func TestHijackedConnectionHasNoBodyTimeout(t *testing.T) {
	t.Parallel()
	s := start(t, func(c *Config) {
		c.Stall = 2 * time.Second
		c.Handler = func(ctx *fasthttp.RequestCtx) {
			ctx.Hijack(func(c net.Conn) {
				b := make([]byte, 1)
				_ = c.SetReadDeadline(time.Now().Add(await.Limit))
				if _, err := c.Read(b); err == nil {
					_, _ = c.Write(b)
				}
			})
		}
	})
	c, r := dial(t, s.addr)
	_, _ = io.WriteString(c, "GET / HTTP/1.1\r\nHost: h\r\n\r\n")
	if code, _ := readResponse(t, r); code != 200 {
		t.Fatalf("got %d", code)
	}
	time.Sleep(3 * time.Second) // not a wait: a client that is silent for longer than Stall
	_, _ = io.WriteString(c, "x")
	if b, err := r.ReadByte(); b != 'x' || err != nil {
		t.Fatalf("%q, %v: the connection did not live through the silence", b, err)
	}
}

func TestTricklingChunkedBodyTimesOut(t *testing.T) {
	t.Parallel()
	s := start(t, func(c *Config) {
		// Only the minimum rate can end the request before the client gives up.
		c.Stall, c.Grace = time.Hour, 200*time.Millisecond
		c.HeaderReceived = func(*fasthttp.RequestHeader) fasthttp.RequestConfig {
			return fasthttp.RequestConfig{ReadTimeout: 2 * time.Hour}
		}
	})
	c, r := dial(t, s.addr)
	go func() {
		_, err := io.WriteString(c, "POST / HTTP/1.1\r\nHost: h\r\nTransfer-Encoding: chunked\r\n\r\n")
		for ; err == nil; time.Sleep(20 * time.Millisecond) { // not a wait: a slow client
			_, err = io.WriteString(c, "1\r\nx\r\n")
		}
	}()
	if code, _ := readResponse(t, r); code != 408 {
		t.Errorf("got %d, want 408", code)
	}
}
