package released

import (
	"cmp"
	"context"
	"crypto/md5" //nolint:gosec // part of the protocol
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"sync"
	"testing"
	"time"
)

// replicas is the number of processes of each service.
const replicas = 4

// replica imitates a Spring application with an actuator. It registers an instance, subscribes to one configuration,
// and misbehaves as that says:
//
//   - "health: down" fails its health check. After "health: stuck", the check keeps failing with any later content.
//   - "status: 403" gives half of its responses that status.
//   - "failures: 50", "warnings: 50" and "hanging: 50" add that many responses with status 500, logged warnings and open
//     requests to each reading of its counters. Without "hanging", it doesn't report open requests.
type replica struct {
	admin           client
	service, dataID string
	http            *http.Client

	mu      sync.Mutex
	content string
	isStuck bool
	// responses counts by status.
	responses      map[int]int
	warnings, open int
}

// startReplicas runs a service at the addresses 127.1.NETWORK.1 and up, until the test ends.
func startReplicas(admin client, network byte, service, dataID string) {
	for i := range byte(replicas) {
		r := &replica{admin: admin, service: service, dataID: dataID, responses: make(map[int]int)}
		r.start(admin.t, net.IPv4(127, 1, network, i+1))
	}
}

func (r *replica) start(t *testing.T, ip net.IP) {
	ln, err := net.Listen("tcp", ip.String()+":0")
	if err != nil {
		t.Fatal(err)
	}
	actuator := &httptest.Server{Listener: ln, Config: &http.Server{Handler: r}}
	actuator.Start()
	t.Cleanup(actuator.Close)

	dialer := net.Dialer{LocalAddr: &net.TCPAddr{IP: ip}}
	r.http = &http.Client{Transport: &http.Transport{DialContext: dialer.DialContext}}
	instance := url.Values{
		"serviceName": {r.service}, "app": {r.service}, "ip": {ip.String()}, "port": {fmt.Sprint(ln.Addr().(*net.TCPAddr).Port)},
		"metadata": {`{"preserved.register.source":"SPRING_CLOUD"}`},
	}
	ctx := t.Context()
	var running sync.WaitGroup
	t.Cleanup(running.Wait)
	running.Go(func() {
		r.call(ctx, "POST /nacos/v1/ns/instance", instance)
		for ; ctx.Err() == nil; time.Sleep(time.Second) { // not a wait: the interval of heartbeats
			r.call(ctx, "PUT /nacos/v1/ns/instance/beat", instance)
		}
	})
	running.Go(func() {
		for ; ctx.Err() == nil; time.Sleep(100 * time.Millisecond) { // not a wait: the pause between two polls
			content := r.call(ctx, "GET /nacos/v1/cs/configs?group=DEFAULT_GROUP&dataId="+r.dataID, nil)
			r.mu.Lock()
			r.content = content
			r.isStuck = r.isStuck || strings.Contains(content, "health: stuck")
			r.mu.Unlock()
			listening := fmt.Sprintf("%s\x02DEFAULT_GROUP\x02%x\x01", r.dataID, md5.Sum([]byte(content)))
			r.call(ctx, "POST /nacos/v1/cs/configs/listener", url.Values{"Listening-Configs": {listening}})
		}
	})
}

// call returns the body of the response, or "" after an error, because the server stops before its clients.
func (r *replica) call(ctx context.Context, request string, form url.Values) string {
	method, path, _ := strings.Cut(request, " ")
	req, err := http.NewRequestWithContext(ctx, method, r.admin.base+path, strings.NewReader(form.Encode()))
	if err != nil {
		return ""
	}
	req.Header.Set("accessToken", r.admin.token)
	req.Header.Set("Client-AppName", r.service)
	req.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	req.Header.Set("Long-Pulling-Timeout", "30000")
	res, err := r.http.Do(req)
	if err != nil {
		return ""
	}
	defer res.Body.Close()
	body, _ := io.ReadAll(res.Body)
	return string(body)
}

// ServeHTTP is the actuator. Each reading of the counters adds 200 requests.
func (r *replica) ServeHTTP(w http.ResponseWriter, req *http.Request) {
	r.mu.Lock()
	defer r.mu.Unlock()
	switch req.URL.Path {
	case "/actuator":
		fmt.Fprint(w, `{"_links":{"prometheus":{}}}`)
	case "/actuator/health":
		status := "UP"
		if r.isStuck || strings.Contains(r.content, "health: down") {
			status = "DOWN"
		}
		fmt.Fprintf(w, `{"status":%q}`, status)
	case "/actuator/prometheus":
		r.responses[http.StatusOK] += 100
		r.responses[cmp.Or(r.number("status"), http.StatusOK)] += 100
		r.responses[http.StatusInternalServerError] += r.number("failures")
		r.warnings += r.number("warnings")
		r.open += r.number("hanging")
		fmt.Fprintf(w, "logback_events_total{level=\"warn\"} %d\n", r.warnings)
		if strings.Contains(r.content, "hanging: ") {
			fmt.Fprintf(w, "http_server_requests_active_seconds_count{uri=\"UNKNOWN\"} %d\n", r.open)
		}
		for status, n := range r.responses {
			fmt.Fprintf(w, "http_server_requests_seconds_count{status=\"%d\",uri=\"/\"} %d\n", status, n)
			fmt.Fprintf(w, "http_server_requests_seconds_sum{status=\"%d\",uri=\"/\"} %d\n", status, n/100)
		}
	default:
		http.NotFound(w, req)
	}
}

// number returns the value of a key in the configuration, or 0 if the key is missing. The caller must hold r.mu.
func (r *replica) number(key string) (n int) {
	if _, value, ok := strings.Cut(r.content, key+": "); ok {
		_, _ = fmt.Sscan(value, &n) // the test writes a number
	}
	return n
}
