package load

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/nacre-server/nacre/e2e/torture/history"
	"github.com/nacre-server/nacre/server/edge/rpc/rpctest"
)

var namingSetup = map[string]any{
	"clientVersion": "Nacos-Java-Client:v3.1.1", "tenant": "", "abilityTable": map[string]any{},
	"labels": map[string]any{"source": "sdk", "module": "naming", "AppName": "torture"},
}

// newAddress returns an address that no instance had before. Nothing listens at this address. When a node
// dies, other nodes probe the addresses of its clients, and conclude that these clients are dead, too.
func (w *World) newAddress() (ip string, port int) {
	n := w.address.Add(1)
	return fmt.Sprintf("127.1.%d.%d", n/250, 1+n%250), int(1000 + n)
}

func (c *client) recordLife(event, service, ip string, port, node int) {
	c.w.recordLife(&history.Life{Instance: fmt.Sprintf("%s:%d", ip, port), Service: service, Client: c.id, Node: node, What: event})
}

// recordLife adds an event of an instance, such as its registration, to the history, and notes whether the instance is
// alive. An event without a time gets the current time.
func (w *World) recordLife(l *history.Life) {
	w.observing.Lock()
	defer w.observing.Unlock()
	l.At = cmp.Or(l.At, w.rec.Now())
	w.alive[instanceID{l.Service, l.Instance}] = l.What == history.Up || l.What == history.Heard
	w.rec.Record(history.Entry{Life: l})
}

// runPublisher registers an instance and keeps it alive, switching to another node if a connection fails. Until the
// `churn` context ends, it occasionally deregisters the instance, closes the connection, or stops sending. Each
// time, it then registers a new instance.
func (c *client) runPublisher(ctx, churn context.Context, service string) {
	ip, port := c.w.newAddress()
	c.sessionsOf(ctx, func(ctx context.Context, i int) error {
		line := &silenceableConn{}
		defer line.release()
		conn, node, err := c.dial(ctx, i, rpctest.Options{Setup: namingSetup, Dial: line.dial})
		if err != nil {
			return err
		}
		defer conn.Close()
		body := map[string]any{
			"namespace": "public", "serviceName": service, "groupName": Group, "type": "registerInstance",
			"instance": map[string]any{"ip": ip, "port": port, "weight": 1, "healthy": true, "enabled": true, "ephemeral": true, "clusterName": "DEFAULT", "metadata": map[string]string{}},
		}
		if _, err := call(ctx, conn, "InstanceRequest", body); err != nil {
			return err
		}
		c.recordLife(history.Up, service, ip, port, node)
		recordEnd := func(event string) {
			c.recordLife(event, service, ip, port, node)
			ip, port = c.w.newAddress()
		}
		for {
			select {
			case <-ctx.Done():
				return nil
			case <-conn.Ended():
				return errors.New("the stream ended")
			case <-time.After(time.Second):
			}
			if _, err := call(ctx, conn, "HealthCheckRequest", struct{}{}); err != nil {
				return err
			}
			if churn.Err() != nil || c.rnd.IntN(20) > 0 {
				continue
			}
			switch c.rnd.IntN(4) {
			case 0:
				body["type"] = "deregisterInstance"
				if _, err := call(ctx, conn, "InstanceRequest", body); err != nil {
					// The node may or may not have received the request. The next session registers the
					// instance again.
					return err
				}
				recordEnd(history.Left)
			case 1:
				line.silence()
				recordEnd(history.Silent)
				line.keep() // the node doesn't notice that the client is gone
				c.w.silent.Store(line, true)
			default:
				recordEnd(history.Crash)
			}
			return nil
		}
	})
}

// silenceableConn is a connection that can stop sending while staying open, so that the server sees no disconnect.
type silenceableConn struct {
	mu     sync.Mutex
	conn   net.Conn
	silent atomic.Bool
	kept   atomic.Bool
	done   chan struct{}
}

type lineConn struct {
	net.Conn
	l *silenceableConn
}

func (l *silenceableConn) dial(ctx context.Context, addr string) (net.Conn, error) {
	c, err := new(net.Dialer).DialContext(ctx, "tcp", addr)
	if err != nil {
		return nil, err
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.conn = c
	return &lineConn{c, l}, nil
}

// silence discards everything that is written from now on.
func (l *silenceableConn) silence() { l.silent.Store(true) }

// keep keeps the connection open after the client is closed.
func (l *silenceableConn) keep() { l.kept.Store(true) }

// release closes the connection unless keep was called. World.End closes the connections that were kept.
// Until then, World.silent must refer to them, because the garbage collector closes unreferenced connections.
func (l *silenceableConn) release() {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.conn != nil && !l.kept.Load() {
		_ = l.conn.Close()
	}
}

func (c *lineConn) Write(p []byte) (int, error) {
	if c.l.silent.Load() {
		return len(p), nil
	}
	return c.Conn.Write(p)
}

func (c *lineConn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	if err == nil && c.l.silent.Load() {
		return 0, net.ErrClosed
	}
	return n, err
}

func (c *lineConn) Close() error {
	if c.l.silent.Load() {
		return c.Conn.SetReadDeadline(time.Unix(1, 0)) // wakes the goroutine that reads from the connection
	}
	return c.Conn.Close()
}

// heartbeatTimes holds a client's heartbeat interval, and the timeouts after which its instance is marked unhealthy
// and then removed.
type heartbeatTimes struct{ interval, unhealthy, gone time.Duration }

var (
	// `slow` uses the SDKs' default timeouts.
	slow = heartbeatTimes{2 * time.Second, 15 * time.Second, 30 * time.Second}
	// `quick` requests shorter timeouts in the instance's metadata, so that a node that receives no heartbeats
	// removes the instance before the fault is over.
	quick = heartbeatTimes{time.Second, 4 * time.Second, 5 * time.Second}
)

func (r heartbeatTimes) metadata() string {
	b, _ := json.Marshal(map[string]string{
		"preserved.heart.beat.interval": fmt.Sprint(r.interval.Milliseconds()),
		"preserved.heart.beat.timeout":  fmt.Sprint(r.unhealthy.Milliseconds()),
		"preserved.ip.delete.timeout":   fmt.Sprint(r.gone.Milliseconds()),
	})
	return string(b)
}

// runHeartbeats registers an instance and keeps it alive with HTTP heartbeats, switching to another node if a
// request fails. If `stops` is set, the heartbeats stop after a few seconds.
func (c *client) runHeartbeats(ctx context.Context, service string, r heartbeatTimes, stops bool) {
	ip, port := c.w.newAddress()
	registered, start := false, c.w.rec.Now()
	record := func(event string, node int, at int64) {
		c.w.recordLife(&history.Life{Instance: fmt.Sprintf("%s:%d", ip, port), Service: service, Client: c.id, Node: node, Patience: int64(r.unhealthy), What: event, At: at})
	}
	for i := 0; ctx.Err() == nil; {
		node := c.nth(i)
		form := url.Values{"serviceName": {service}, "groupName": {Group}, "ip": {ip}, "port": {strconv.Itoa(port)}, "ephemeral": {"true"}, "metadata": {r.metadata()}}
		method, path := http.MethodPost, "/nacos/v1/ns/instance"
		if registered {
			beat, _ := json.Marshal(map[string]any{"serviceName": Group + "@@" + service, "ip": ip, "port": port, "cluster": "DEFAULT", "weight": 1, "scheduled": true, "metadata": json.RawMessage(r.metadata())})
			method, path = http.MethodPut, "/nacos/v1/ns/instance/beat"
			form = url.Values{"serviceName": {Group + "@@" + service}, "ip": {ip}, "port": {strconv.Itoa(port)}, "beat": {string(beat)}}
		}
		sent := c.w.rec.Now()
		within, cancel := context.WithTimeout(ctx, max(r.interval, 2*time.Second))
		a := c.api(node).do(within, method, path, nil, formHeader(), form.Encode())
		cancel()
		switch {
		case a.err != nil || a.status != http.StatusOK:
			i++ // try another node
			pause(ctx, 200*time.Millisecond)
			continue
		case registered && strings.Contains(string(a.body), "20404"):
			registered = false // the node doesn't know the instance, so register it again
			continue
		case !registered:
			registered = true
			record(history.Up, node, 0)
		}
		record(history.Heard, node, sent)
		if stops && sent-start > int64(3*time.Second) {
			record(history.Silent, node, 0)
			return
		}
		pause(ctx, r.interval)
	}
}

// runSubscriber subscribes to all services and records the instances that it accepts. Like the SDKs for Go
// and Python, it discards a list whose lastRefTime is not higher than that of its cached one, also from another node.
func (c *client) runSubscriber(ctx context.Context, number int) {
	stamps := map[string]int64{} // of the cached lists, by service; guarded by c.w.observing
	c.sessionsOf(ctx, func(ctx context.Context, i int) error {
		node := c.nth(i)
		start := 0
		if n := c.w.lab.Node(node); n != nil {
			start = n.Starts()
		}
		note := func(service string, info []byte) {
			present, err := hosts(info)
			var list struct{ LastRefTime int64 }
			if err != nil || json.Unmarshal(info, &list) != nil {
				return
			}
			c.w.observing.Lock()
			defer c.w.observing.Unlock()
			if cached, ok := stamps[service]; ok && list.LastRefTime <= cached {
				return
			}
			stamps[service] = list.LastRefTime
			now := c.w.rec.Now()
			c.w.lastReceived.Store(subscriberID{c.id, true, service}, present)
			c.w.rec.Record(history.Entry{Sample: &history.Sample{Node: node, Start: start, Service: service, Call: now, Return: now, Present: present, Subscriber: number}})
		}
		conn, _, err := c.dial(ctx, i, rpctest.Options{Setup: namingSetup, Push: func(m rpctest.Message) bool {
			if m.Type == "NotifySubscriberRequest" {
				var body struct {
					ServiceInfo json.RawMessage
				}
				var name struct{ Name string }
				if json.Unmarshal(m.Body, &body) == nil && json.Unmarshal(body.ServiceInfo, &name) == nil {
					note(name.Name, body.ServiceInfo)
				}
			}
			return true
		}})
		if err != nil {
			return err
		}
		defer conn.Close()
		for _, s := range c.w.cfg.Services {
			m, err := call(ctx, conn, "SubscribeServiceRequest", map[string]any{"namespace": "public", "serviceName": s, "groupName": Group, "subscribe": true, "clusters": ""})
			if err != nil {
				return err
			}
			var body struct{ ServiceInfo json.RawMessage }
			if err := json.Unmarshal(m.Body, &body); err != nil {
				return err
			}
			note(s, body.ServiceInfo)
		}
		for {
			select {
			case <-ctx.Done():
				return nil
			case <-conn.Ended():
				return errors.New("the stream ended")
			case <-time.After(2 * time.Second):
			}
			if _, err := call(ctx, conn, "HealthCheckRequest", struct{}{}); err != nil {
				return err
			}
		}
	})
}

// runSampler repeatedly queries the instances of all services from one node, while this node reports that it is
// ready.
func (c *client) runSampler(ctx context.Context) {
	ids := c.nodes()
	id := ids[c.home%len(ids)]
	for ctx.Err() == nil {
		pause(ctx, 250*time.Millisecond)
		n := c.w.lab.Node(id)
		if n == nil {
			return // the node was removed
		}
		start := n.Starts()
		if n.Ready(ctx) != nil {
			continue
		}
		for _, s := range c.w.cfg.Services {
			begin := c.w.rec.Now()
			present, err := c.api(id).instances(ctx, s)
			if err != nil || n.Starts() != start {
				break
			}
			c.w.rec.Record(history.Entry{Sample: &history.Sample{Node: id, Start: start, Service: s, Call: begin, Return: c.w.rec.Now(), Present: present}})
		}
	}
}
