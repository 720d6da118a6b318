package nacos

import (
	"net"
	"slices"
	"strconv"
	"strings"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/server/ops/clusterquery"
)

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
func (d *Deps) Connections(by *fiber.Ctx) (map[string]Connection, error) {
	node, err := d.Ops.Nodes.Inspect(d.Caller(by))
	if err != nil {
		return nil, err
	}
	out := make(map[string]Connection)
	for _, c := range node.Connected() {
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
	return out, nil
}

// Reload asks clients to reconnect to another server. The `count` parameter is the number of clients that may stay,
// and `redirectAddress` is the address of the other server.
func (d *Deps) Reload(c *fiber.Ctx, p *Params) error {
	keep, err := strconv.Atoi(strings.TrimSpace(p.Text("count")))
	if err != nil || keep < 0 {
		return Refuse(fiber.StatusBadRequest, ParameterInvalid, "Parameter 'count' is \""+p.Text("count")+"\", it must be how many clients are to stay")
	}
	ip, port, err := p.redirect()
	if err != nil {
		return err
	}
	op, err := d.Ops.Nodes.Operate(d.Caller(c))
	if err == nil {
		op.LimitClients(keep, ip, port)
	}
	return err
}

// ReloadClient asks one client to reconnect to the server in the parameter redirectAddress. An unknown ID is
// not an error, as in Nacos: the client is no longer connected to this node.
func (d *Deps) ReloadClient(c *fiber.Ctx, p *Params, id string) error {
	ip, port, err := p.redirect()
	if err != nil {
		return err
	}
	op, err := d.Ops.Nodes.Operate(d.Caller(c))
	if err == nil {
		op.Redirect(id, ip, port)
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

// Subscribe returns the live feed for the sender of a request.
func (d *Deps) Subscribe(c *fiber.Ctx) (*ops.Subscription, error) {
	return d.Ops.Feed.Subscribe(d.Caller(c))
}

// WarnOfMissing adds a HeaderWarning if nodes did not respond to a query for clients. Nacos answers such a query with success and the
// clients of the other nodes, and its response bodies have no field for what they lack.
func WarnOfMissing(c *fiber.Ctx, missing []clusterquery.MissingNode) {
	if len(missing) > 0 {
		Exchange{c}.Warn("the clients in this response are incomplete: " + clusterquery.NamesOf(missing) + " did not respond")
	}
}

// ListenerMD5s returns the MD5 that each connected listener of k has, by IP address. If several clients share an
// address, one that is out of date counts.
func (d *Deps) ListenerMD5s(c *fiber.Ctx, k config.Key) (map[string]string, error) {
	x, err := d.Ops.Clients.Listeners(c.UserContext(), d.Caller(c), k, delivery.ListenerFilter{}, 1, ops.AllListeners)
	WarnOfMissing(c, x.Missing)
	out := map[string]string{}
	for _, l := range slices.Backward(x.Rows) {
		if l.Connected {
			out[l.Client.IP] = l.MD5
		}
	}
	return out, err
}
