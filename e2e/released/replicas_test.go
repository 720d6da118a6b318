package released

import (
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
// and misbehaves as that says: "health: down" fails its check, and "status: 500" or "status: 403" half of its requests.
type replica struct {
	admin           client
	service, dataID string
	http            *http.Client

	mu      sync.Mutex
	content string
	// responses counts by status.
	responses map[int]int
}

// startReplicas runs a service at the addresses 127.0.NETWORK.1 and up, until the test ends.
func startReplicas(admin client, network byte, service, dataID string) {
	for i := range byte(replicas) {
		r := &replica{admin: admin, service: service, dataID: dataID, responses: make(map[int]int)}
		r.start(admin.t, net.IPv4(127, 0, network, i+1))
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
		if strings.Contains(r.content, "health: down") {
			status = "DOWN"
		}
		fmt.Fprintf(w, `{"status":%q}`, status)
	case "/actuator/prometheus":
		status := http.StatusOK
		if _, value, ok := strings.Cut(r.content, "status: "); ok {
			_, _ = fmt.Sscan(value, &status) // the test writes a number
		}
		r.responses[http.StatusOK] += 100
		r.responses[status] += 100
		for status, n := range r.responses {
			fmt.Fprintf(w, "http_server_requests_seconds_count{status=\"%d\",uri=\"/\"} %d\n", status, n)
			fmt.Fprintf(w, "http_server_requests_seconds_sum{status=\"%d\",uri=\"/\"} %d\n", status, n/100)
		}
	default:
		http.NotFound(w, req)
	}
}
