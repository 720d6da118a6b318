package ops

import (
	"context"
	"encoding/json"
	"sync"
	"time"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
)

// ClientConnections gives access to the clients connected over gRPC.
type ClientConnections interface {
	// Connected returns all connected clients, in no particular order.
	Connected() []ConnectedClient
	// LimitClients asks SDK clients to reconnect to another server until only `keep` clients remain. The target is
	// the server with the main port ip:port, or any other server if ip is empty.
	LimitClients(keep int, ip, port string)
	// Redirect asks one client to reconnect to another server. It returns false if the ID is unknown.
	Redirect(id, ip, port string) bool
	// QueryCache asks a client for its cached state of a configuration and returns the client's metrics, a JSON
	// object. It blocks for up to 3 s.
	QueryCache(ctx context.Context, id string, k config.Key) (json.RawMessage, error)
}

// ConnectedClient is a client with an open connection.
type ConnectedClient struct {
	delivery.Client
	// SDK reports whether the client identifies itself as an SDK. Other clients are servers and tools.
	SDK bool
	// LastActiveMs is the Unix time in milliseconds of the client's last activity.
	LastActiveMs int64
}

const (
	// maxCacheQueries is the number of clients that Caches queries concurrently.
	maxCacheQueries = 64
	// cacheQueryTimeout is the timeout for the queries to all clients together.
	cacheQueryTimeout = 4 * time.Second
	// maxCacheBytes limits the total size of all answers in bytes.
	maxCacheBytes = 16 << 20
)

// Caches asks the clients at an IP address for their cached state of a configuration and merges the
// answers. Clients that don't answer are left out; only Java SDKs support this request. It blocks for up to 4
// s. The answers contain secrets, so it needs the permission to read.
func (o Clients) Caches(ctx context.Context, by Caller, ip string, k config.Key) (map[string]any, error) {
	if err := by.allow(auth.Read, auth.OfConfig(k)); err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, cacheQueryTimeout)
	defer cancel()
	out := make(map[string]any)
	size := 0
	var mu sync.Mutex
	var all sync.WaitGroup
	slots := make(chan struct{}, maxCacheQueries)
	ask := func(c *ConnectedClient) {
		text, err := o.d.Connections.QueryCache(ctx, c.ID, k)
		if err != nil {
			o.d.Log.Debug("a client did not say what it holds", "client", c.ID, "why", fault.TextOf(err))
			return
		}
		var metrics map[string]json.RawMessage
		if json.Unmarshal(text, &metrics) != nil {
			return
		}
		mu.Lock()
		defer mu.Unlock()
		size += len(text)
		if size > maxCacheBytes {
			o.d.Log.Warn("client metrics truncated", "ip", ip, "bytes", maxCacheBytes)
			cancel()
			return
		}
		for name, value := range metrics {
			out[name] = value
		}
	}
	for _, c := range o.d.Connections.Connected() {
		if c.IP != ip {
			continue
		}
		if ctx.Err() != nil {
			break
		}
		select {
		case slots <- struct{}{}:
			all.Go(func() {
				defer func() { <-slots }()
				ask(&c)
			})
		case <-ctx.Done():
		}
	}
	all.Wait()
	by.reveal(revealRecord(k), func() bool { return len(out) > 0 && Configs(o).current(k, "").HasSecrets() })
	return out, nil
}
