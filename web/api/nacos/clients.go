package nacos

import (
	"context"
	"encoding/json"
	"net"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
)

// Clients gives access to the clients connected over gRPC.
type Clients interface {
	// Connected returns all connected clients, in no particular order.
	Connected() []Connected
	// LimitClients asks SDK clients to reconnect to another server until only `keep` clients remain. The target is
	// the server with the main port ip:port, or any other server if ip is empty.
	LimitClients(keep int, ip, port string)
	// Redirect asks one client to reconnect to another server. It returns false if the ID is unknown.
	Redirect(id, ip, port string) bool
	// QueryCache asks a client for its cached state of a configuration and returns the client's metrics, a JSON
	// object. It blocks for up to 3 s.
	QueryCache(ctx context.Context, id string, k config.Key) (json.RawMessage, error)
}

// Connected is a client with an open connection.
type Connected struct {
	delivery.Client
	// SDK reports whether the client identifies itself as an SDK. Other clients are servers and tools.
	SDK bool
	// LastActiveMs is the Unix time in milliseconds of the client's last activity.
	LastActiveMs int64
}

// Connection is a client in the responses of Nacos' loader API.
type Connection struct {
	Traced    bool              `json:"traced"`
	Connected bool              `json:"connected"`
	Meta      connectionMeta    `json:"metaInfo"`
	Labels    map[string]string `json:"labels"`
}

type connectionMeta struct {
	ConnectType    string            `json:"connectType"`
	ClientIP       string            `json:"clientIp"`
	RemoteIP       string            `json:"remoteIp"`
	RemotePort     int               `json:"remotePort"`
	LocalPort      int               `json:"localPort"`
	Version        string            `json:"version"`
	ConnectionID   string            `json:"connectionId"`
	CreateTime     int64             `json:"createTime"`
	LastActiveTime int64             `json:"lastActiveTime"`
	AppName        string            `json:"appName"`
	NamespaceID    string            `json:"namespaceId"`
	Labels         map[string]string `json:"labels"`
	SDKSource      bool              `json:"sdkSource"`
}

// Connections returns all connected clients by connection ID.
func (d *Deps) Connections() map[string]Connection {
	out := make(map[string]Connection)
	for _, c := range d.Clients.Connected() {
		ip, port, err := net.SplitHostPort(c.Remote)
		if err != nil {
			ip = c.Remote
		}
		n, _ := strconv.Atoi(port) // 0 if there is no port
		out[c.ID] = Connection{Connected: true, Labels: c.Labels, Meta: connectionMeta{
			ConnectType: "GRPC", ClientIP: c.IP, RemoteIP: ip, RemotePort: n, LocalPort: d.Info.GRPCPort,
			Version: c.Client.SDK, ConnectionID: c.ID, CreateTime: c.ConnectedMs, LastActiveTime: c.LastActiveMs, AppName: c.App,
			NamespaceID: c.Tenant, Labels: c.Labels, SDKSource: c.SDK,
		}}
	}
	return out
}

// Reload asks clients to reconnect to another server. The `count` parameter is the number of clients that may stay,
// and `redirectAddress` is the address of the other server.
func (d *Deps) Reload(p *Params) error {
	keep, err := strconv.Atoi(strings.TrimSpace(p.Text("count")))
	if err != nil || keep < 0 {
		return Refuse(fiber.StatusBadRequest, ParameterInvalid, "Parameter 'count' is \""+p.Text("count")+"\", it must be how many clients are to stay")
	}
	ip, port, err := p.redirect()
	if err == nil {
		d.Clients.LimitClients(keep, ip, port)
	}
	return err
}

// ReloadClient asks one client to reconnect to the server in the parameter redirectAddress. An unknown ID is
// not an error, as in Nacos: the client is no longer connected to this node.
func (d *Deps) ReloadClient(p *Params, id string) error {
	ip, port, err := p.redirect()
	if err == nil {
		d.Clients.Redirect(id, ip, port)
	}
	return err
}

// redirect parses the optional parameter redirectAddress, ip:port.
func (p *Params) redirect() (ip, port string, err error) {
	text := p.Text("redirectAddress")
	if Blank(text) {
		return "", "", nil
	}
	i := strings.LastIndexByte(text, ':')
	if i <= 0 || i == len(text)-1 {
		return "", "", Refuse(fiber.StatusBadRequest, ParameterInvalid, "Parameter 'redirectAddress' is \""+text+"\", it must be ip:port")
	}
	return text[:i], text[i+1:], nil
}

const (
	// maxConcurrentQueries is the number of clients that ClientMetrics queries concurrently.
	maxConcurrentQueries = 64
	// cacheQueryTimeout is the timeout for the queries to all clients together.
	cacheQueryTimeout = 4 * time.Second
	// maxCacheBytes limits the total size of all answers in bytes.
	maxCacheBytes = 16 << 20
)

// ClientMetrics asks the clients at an IP address for their cached state of a configuration and merges the
// answers. Clients that don't answer are left out; only Java SDKs support this request. It blocks for up to 4
// s.
func (d *Deps) ClientMetrics(ctx context.Context, ip string, k config.Key) map[string]any {
	ctx, cancel := context.WithTimeout(ctx, cacheQueryTimeout)
	defer cancel()
	out := make(map[string]any)
	size := 0
	var mu sync.Mutex
	var all sync.WaitGroup
	slots := make(chan struct{}, maxConcurrentQueries)
	ask := func(c *Connected) {
		text, err := d.Clients.QueryCache(ctx, c.ID, k)
		if err != nil {
			d.Log.Debug("a client did not say what it holds", "client", c.ID, "why", fault.TextOf(err))
			return
		}
		var metrics map[string]json.RawMessage
		if json.Unmarshal(text, &metrics) != nil {
			return
		}
		mu.Lock()
		defer mu.Unlock()
		if size += len(text); size > maxCacheBytes {
			d.Log.Warn("client metrics truncated", "ip", ip, "bytes", maxCacheBytes)
			cancel()
			return
		}
		for name, value := range metrics {
			out[name] = value
		}
	}
	for _, c := range d.Clients.Connected() {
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
	return out
}
