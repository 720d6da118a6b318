package load

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/nacre-server/nacre/e2e/torture/history"
	"github.com/nacre-server/nacre/server/edge/rpc/rpctest"
)

// dial connects to the i-th node in the client's order of preference. SDKs also try a cluster's addresses one after
// another.
func (c *client) dial(ctx context.Context, i int, o rpctest.Options) (*rpctest.Client, int, error) {
	node := c.nth(i)
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	o.DisconnectOnReset = true
	conn, err := rpctest.Dial(ctx, c.w.lab.GRPC(node), o)
	return conn, node, err
}

const (
	// callTimeout is the timeout for the gRPC requests of the clients that generate the test's load.
	callTimeout = 2 * time.Second
	// sdkTimeout is how long Nacos' SDKs wait for the answer to a gRPC request.
	sdkTimeout = 3 * time.Second
)

func call(ctx context.Context, conn *rpctest.Client, typ string, body any) (rpctest.Message, error) {
	return callWithin(ctx, conn, callTimeout, typ, body)
}

func callWithin(ctx context.Context, conn *rpctest.Client, timeout time.Duration, typ string, body any) (rpctest.Message, error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	m, err := conn.Call(ctx, typ, body)
	if err == nil && (m.Type == "ErrorResponse" || m.Int("resultCode") != 200 && m.Int("errorCode") != 300) {
		err = errors.New(m.String())
	}
	return m, err
}

// sessionsOf runs one session after another until ctx ends. Each uses the next node.
func (c *client) sessionsOf(ctx context.Context, session func(ctx context.Context, i int) error) {
	backoff := 100 * time.Millisecond
	if c.w.cfg.SafetyOnly {
		backoff = pace
	}
	for i := 0; ctx.Err() == nil; i++ {
		if err := session(ctx, i); err != nil {
			pause(ctx, backoff)
		}
	}
}

// watchedKeys returns the keys that a listener listens to: all keys that rarely change, plus two hot keys. With
// more hot keys, the machine would spend most of its time on notifications.
func (c *client) watchedKeys() []string {
	keys := c.w.cfg.Keys
	return append([]string{keys[c.home%Hot], keys[(c.home+Hot/2)%Hot]}, keys[Hot:]...)
}

// noValues returns the initial values of a listener, which are empty for all watched keys. It also records them in the
// history, so that the checks notice a listener that never receives any value for a key.
func (c *client) noValues() map[string]string {
	values := map[string]string{}
	for _, key := range c.watchedKeys() {
		c.learn(c.nth(0), key, "", values)
	}
	return values
}

// notified holds the keys that a listener was notified about but hasn't fetched yet.
type notified struct {
	mu   sync.Mutex
	keys map[string]bool
	wake chan struct{}
}

func (n *notified) onPush(m rpctest.Message) bool {
	if m.Type == "ConfigChangeNotifyRequest" {
		n.add(m.Text("dataId"))
	}
	return true
}

func (n *notified) add(key string) {
	n.mu.Lock()
	n.keys[key] = true
	n.mu.Unlock()
	select {
	case n.wake <- struct{}{}:
	default:
	}
}

func (n *notified) take() []string {
	n.mu.Lock()
	defer n.mu.Unlock()
	keys := slices.Sorted(maps.Keys(n.keys))
	clear(n.keys)
	return keys
}

// runListener behaves like an SDK: it listens with the MD5s of its values, is notified of changes, fetches the new
// values, and listens to these keys again. It fetches only keys that it was notified about, so that a lost push is
// detected.
//
// Half of the clients stay connected until their stream ends, even if the node fails health checks. Only these
// clients are still connected when a partitioned node catches up and delivers the changes that it missed.
func (c *client) runListener(ctx context.Context) {
	values := c.noValues()
	sticky := c.home%2 == 0
	c.sessionsOf(ctx, func(ctx context.Context, i int) error {
		pending := &notified{keys: map[string]bool{}, wake: make(chan struct{}, 1)}
		conn, node, err := c.dial(ctx, i, rpctest.Options{Push: pending.onPush})
		if err != nil {
			return err
		}
		defer conn.Close()
		c.sessions[0]++
		if err := c.listen(ctx, conn, node, values, c.watchedKeys()); err != nil {
			return err
		}
		for {
			select {
			case <-ctx.Done():
				return nil
			case <-conn.Ended():
				return errors.New("the stream ended")
			case <-pending.wake:
				err = c.listen(ctx, conn, node, values, pending.take())
			case <-time.After(2 * time.Second):
				if _, err = call(ctx, conn, "HealthCheckRequest", struct{}{}); sticky {
					err = nil
				}
			}
			if err != nil {
				return err
			}
		}
	})
}

func (c *client) listen(ctx context.Context, conn *rpctest.Client, node int, values map[string]string, keys []string) error {
	return listen(ctx, conn, callTimeout, values, keys, func(key, value string) { c.learn(node, key, value, values) })
}

// listen asks the node over gRPC which of the keys have a different value than in the map `values`. It passes each new
// value to `receive`, which must store it in `values`. It repeats these steps until no key differs.
func listen(ctx context.Context, conn *rpctest.Client, timeout time.Duration, values map[string]string, keys []string, receive func(key, value string)) error {
	for len(keys) > 0 {
		contexts := make([]map[string]any, 0, len(keys))
		for _, k := range keys {
			contexts = append(contexts, map[string]any{"dataId": k, "group": Group, "tenant": "", "md5": history.MD5(values[k])})
		}
		m, err := callWithin(ctx, conn, timeout, "ConfigBatchListenRequest", map[string]any{"listen": true, "configListenContexts": contexts})
		if err != nil {
			return err
		}
		changed, _ := m.Field("changedConfigs").([]any)
		if len(changed) == 0 {
			return nil
		}
		for _, x := range changed {
			key, _ := x.(map[string]any)["dataId"].(string)
			value, err := query(ctx, conn, key)
			if err != nil {
				return err
			}
			receive(key, value)
		}
	}
	return nil
}

func query(ctx context.Context, conn *rpctest.Client, key string) (string, error) {
	m, err := call(ctx, conn, "ConfigQueryRequest", map[string]any{"dataId": key, "group": Group, "tenant": ""})
	if err != nil {
		return "", err
	}
	return m.Text("content"), nil
}

func (c *client) learn(node int, key, value string, values map[string]string) {
	values[key] = value
	c.w.lastReceived.Store(subscriberID{c.id, false, key}, history.MD5(value))
	c.w.rec.Record(history.Entry{Notification: &history.Notification{Listener: c.id, Session: c.sessions[0], Node: node, Key: key, Value: value, At: c.w.rec.Now()}})
}

// runPoller behaves like a 1.x SDK: it sends long polls and fetches the keys listed in the responses.
func (c *client) runPoller(ctx context.Context) {
	values := c.noValues()
	c.sessionsOf(ctx, func(ctx context.Context, i int) error {
		c.sessions[0]++
		for node := c.nth(i); ctx.Err() == nil; {
			if err := c.poll(ctx, node, values); err != nil {
				return err
			}
		}
		return nil
	})
}

// poll sends one long poll, and returns the keys that have changed.
func (a *api) poll(ctx context.Context, keys []string, values map[string]string) ([]string, error) {
	const wait = 4 * time.Second // less than the request timeout, `patience`
	var list strings.Builder
	for _, k := range keys {
		list.WriteString(k + "\x02" + Group + "\x02" + history.MD5(values[k]) + "\x01")
	}
	h := formHeader()
	h.Set("Long-Pulling-Timeout", fmt.Sprint(wait.Milliseconds()))
	r := a.do(ctx, http.MethodPost, "/nacos/v1/cs/configs/listener", nil, h, url.Values{"Listening-Configs": {list.String()}}.Encode())
	if r.err != nil || r.status != http.StatusOK {
		return nil, errors.Join(r.err, fmt.Errorf("%d %s", r.status, r.body))
	}
	text, err := url.QueryUnescape(strings.TrimSpace(string(r.body)))
	if err != nil {
		return nil, err
	}
	var changed []string
	for line := range strings.SplitSeq(text, "\x01") {
		if key, _, _ := strings.Cut(line, "\x02"); key != "" {
			changed = append(changed, key)
		}
	}
	return changed, nil
}

// poll sends one long poll, and reads the changed keys from the same process. A node that has restarted in between
// doesn't know what the client has, and may return older values.
func (c *client) poll(ctx context.Context, node int, values map[string]string) error {
	n := c.w.lab.Node(node)
	if n == nil {
		return errors.New("the node was removed")
	}
	start := n.Starts()
	changed, err := c.api(node).poll(ctx, c.watchedKeys(), values)
	if err != nil {
		return err
	}
	for _, key := range changed {
		value, err := c.api(node).get(ctx, key)
		if err != nil {
			return err
		}
		if n.Starts() != start {
			return errors.New("the node has restarted")
		}
		c.learn(node, key, value, values)
	}
	return nil
}
