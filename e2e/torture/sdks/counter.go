package sdks

import (
	"bufio"
	"io"
	"net/http"
	"regexp"
	"sync"
	"time"
)

// An application is in a tight loop if it sends more than loopLimit requests of one kind within loopWindow. A slow
// machine can only lower that number.
const (
	loopLimit  = 50
	loopWindow = 5 * time.Second
)

// counter records when an application sends requests.
type counter struct {
	mu    sync.Mutex
	times map[string][]time.Time // by HTTP method and path, or by gRPC request type
}

func (c *counter) add(kind string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.times == nil {
		c.times = map[string][]time.Time{}
	}
	c.times[kind] = append(c.times[kind], time.Now())
}

// hasAny reports whether a request of one of these kinds was sent since the last call of take.
func (c *counter) hasAny(kinds ...string) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, kind := range kinds {
		if len(c.times[kind]) > 0 {
			return true
		}
	}
	return false
}

// take resets the counter. It returns the number of all requests, and the highest number of one kind within loopWindow.
func (c *counter) take() (total, peak int, peakKind string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for kind, times := range c.times {
		total += len(times)
		first := 0
		for last, t := range times {
			for t.Sub(times[first]) > loopWindow {
				first++
			}
			if n := last - first + 1; n > peak {
				peak, peakKind = n, kind
			}
		}
	}
	clear(c.times)
	return total, peak, peakKind
}

// readHTTP counts the requests of an HTTP/1 connection until it ends.
func (c *counter) readHTTP(sent io.Reader) {
	for r := bufio.NewReader(sent); ; {
		req, err := http.ReadRequest(r)
		if err != nil {
			return
		}
		c.add(req.Method + " " + req.URL.Path)
		_, _ = io.Copy(io.Discard, req.Body)
	}
}

// requestType matches the protobuf field with the type of a request: its tag, its length and its text.
var requestType = regexp.MustCompile(`(?s)\x1a.([A-Z][A-Za-z]+Request)`)

// readGRPC counts the requests in the frames of an HTTP/2 connection until it ends.
func (c *counter) readGRPC(sent io.Reader) {
	const prefaceSize, headerSize = 24, 9
	r := bufio.NewReader(sent)
	if _, err := r.Discard(prefaceSize); err != nil {
		return
	}
	for {
		var header [headerSize]byte
		if _, err := io.ReadFull(r, header[:]); err != nil {
			return
		}
		payload := make([]byte, int(header[0])<<16|int(header[1])<<8|int(header[2]))
		if _, err := io.ReadFull(r, payload); err != nil {
			return
		}
		if match := requestType.FindSubmatch(payload); match != nil {
			c.add(string(match[1]))
		}
	}
}
