package nacre

import (
	"time"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/apitypes"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/server/ops/clusterquery"
	"github.com/nacre-server/nacre/web/api/nacos"
)

// clientBody is a client that is subscribed to configurations.
type clientBody struct {
	ID          string            `json:"id" doc:"connection ID, or an ID assigned by the node for long-polling clients"`
	Transport   string            `json:"transport" enum:"grpc,http" doc:"http for long-polling clients"`
	IP          string            `json:"ip" doc:"IP address reported by the client; canaries match this address"`
	Remote      string            `json:"remote" doc:"remote address (host:port), for long-polling clients of the last request"`
	AppName     string            `json:"appName"`
	SDK         string            `json:"sdk" doc:"SDK name and version"`
	Tag         string            `json:"tag" doc:"labels that canaries can match"`
	Tenant      string            `json:"tenant" doc:"namespace as reported by the client"`
	Labels      map[string]string `json:"labels"`
	ConnectedMs int64             `json:"connectedMs"`
	Node        string            `json:"node" doc:"node to which the client is connected"`
}

// listeningBody is a client's subscription to a configuration.
type listeningBody struct {
	Namespace  string `json:"namespace"`
	Group      string `json:"group"`
	DataID     string `json:"dataId"`
	State      string `json:"state" enum:"inSync,behind,looping,neverAcked" doc:"behind: has not confirmed the latest revision; looping: polls repeatedly with an outdated MD5; neverAcked: notified repeatedly without an acknowledgment"`
	Connected  bool   `json:"connected" doc:"false for long-polling clients between two polls"`
	MD5        string `json:"md5" doc:"MD5 reported by the client, empty for none; users who may not read secrets get a checksum, and only for a current version"`
	WantMD5    string `json:"wantMd5" doc:"expected MD5, empty for none"`
	Gray       string `json:"gray" doc:"canary that applies to the client, empty for none"`
	Revision   uint64 `json:"revision" doc:"revision of the last change delivered or pending, 0 if nothing changed since the client connected"`
	BehindMs   int64  `json:"behindMs" doc:"time since the client is out of date, 0 if in sync"`
	PushedMs   int64  `json:"pushedMs" doc:"time of the last notification, 0 for never; long-polling clients are notified by the response to their poll"`
	AckedMs    int64  `json:"ackedMs" doc:"time of the last acknowledgment, 0 for never"`
	ListenedMs int64  `json:"listenedMs" doc:"time of the last MD5 report"`
	Attempts   int    `json:"attempts" doc:"number of notifications for this revision"`
}

type deliveryRow struct {
	Client clientBody `json:"client"`
	listeningBody
}

// standing is the number of a configuration's listeners by state.
type standing struct {
	Listeners  int `json:"listeners"`
	InSync     int `json:"inSync"`
	Behind     int `json:"behind" doc:"all clients that are not in sync"`
	Looping    int `json:"looping" doc:"included in behind"`
	NeverAcked int `json:"neverAcked" doc:"included in behind"`
}

type deliveryIn struct {
	keyIn
	State string `query:"state" enum:"inSync,behind,looping,neverAcked" doc:"only clients in this state"`
	pageIn
}

type deliveryPage struct {
	Namespace string `json:"namespace"`
	Group     string `json:"group"`
	DataID    string `json:"dataId"`
	MD5       string `json:"md5" doc:"MD5 of the configuration, empty if it does not exist"`
	Revision  uint64 `json:"revision" doc:"revision of the configuration, 0 if it does not exist"`
	standing
	Total     int                      `json:"total" doc:"number of rows in the given state"`
	Page      int                      `json:"page"`
	Pages     int                      `json:"pages"`
	Rows      []deliveryRow            `json:"rows"`
	Unreached []apitypes.UnreachedNode `json:"unreached" doc:"nodes that did not respond; their clients are not counted"`
}

func unreached(list []clusterquery.MissingNode) []apitypes.UnreachedNode {
	out := make([]apitypes.UnreachedNode, len(list))
	for i, x := range list {
		out[i] = apitypes.UnreachedNode{Node: x.ID, Address: x.Name, Reason: x.Why}
	}
	return out
}

func (a *api) delivery(c *fiber.Ctx, in *deliveryIn) (*deliveryPage, error) {
	k := in.key()
	x, err := a.Ops.Clients.Listeners(nacos.Context(c), a.Caller(c), k, delivery.ListenerFilter{State: delivery.State(in.State)}, in.Page, in.Size)
	if err != nil {
		return nil, err
	}
	rows, total := x.Rows, x.Total
	out := &deliveryPage{
		Namespace: k.Namespace, Group: k.Group, DataID: k.DataID, standing: standing(x.All), Unreached: unreached(x.Missing),
		Total: total, Page: in.Page, Pages: in.pageCount(total), Rows: make([]deliveryRow, len(rows)),
	}
	if e := a.Ops.Configs.Find(a.Caller(c), k).Published(); e != nil {
		out.MD5, out.Revision = e.MD5, e.Revision
	}
	now := a.Clock.Now().UnixMilli()
	for i := range rows {
		out.Rows[i] = deliveryRow{clientOf(&rows[i].Client, rows[i].Node.ID), listeningOf(&rows[i].Listening, now)}
	}
	return out, nil
}

func clientOf(c *delivery.Client, node string) clientBody {
	b := clientBody{
		ID: c.ID, Transport: c.Transport, IP: c.IP, Remote: c.Remote, AppName: c.App, SDK: c.SDK, Tag: c.Tag, Tenant: c.Tenant,
		Labels: c.Labels, ConnectedMs: c.ConnectedMs, Node: node,
	}
	if b.Labels == nil {
		b.Labels = map[string]string{}
	}
	return b
}

func listeningOf(x *delivery.Listening, nowMs int64) listeningBody {
	b := listeningBody{
		Namespace: x.Key.Namespace, Group: x.Key.Group, DataID: x.Key.DataID, State: string(x.State), Connected: x.Connected,
		MD5: x.MD5, WantMD5: x.WantMD5, Gray: x.Gray, Revision: x.Revision, PushedMs: x.PushedMs, AckedMs: x.AckedMs,
		ListenedMs: x.ListenedMs, Attempts: x.Attempts,
	}
	if x.SinceMs > 0 {
		b.BehindMs = max(nowMs-x.SinceMs, 0)
	}
	return b
}

type clientsIn struct {
	Text      string `query:"text" doc:"part of the ID, address, application, SDK or namespace, ignoring case" example:"shop"`
	Transport string `query:"transport" enum:"grpc,http" doc:"only clients with this transport"`
	Behind    bool   `query:"behind" doc:"only clients that are not in sync"`
	pageIn
}

// clientRow is a client with the number of its subscriptions.
type clientRow struct {
	clientBody
	Connected  bool `json:"connected" doc:"false for long-polling clients between two polls"`
	Listenings int  `json:"listenings" doc:"number of subscribed configurations"`
	Behind     int  `json:"behind" doc:"subscribed configurations that are not in sync"`
}

type clientPage struct {
	Total     int                      `json:"total"`
	Page      int                      `json:"page"`
	Pages     int                      `json:"pages"`
	Clients   []clientRow              `json:"clients"`
	Unreached []apitypes.UnreachedNode `json:"unreached" doc:"nodes that did not respond; their clients are missing"`
}

func (a *api) clients(c *fiber.Ctx, in *clientsIn) (*clientPage, error) {
	visible, err := a.Ops.Clients.Browse(a.Caller(c))
	if err != nil {
		return nil, err
	}
	list, total, gone := visible.Clients(nacos.Context(c), delivery.ClientFilter{Text: in.Text, Transport: in.Transport, Behind: in.Behind}, in.Page, in.Size)
	out := &clientPage{Total: total, Page: in.Page, Pages: in.pageCount(total), Clients: make([]clientRow, len(list)), Unreached: unreached(gone)}
	for i := range list {
		out.Clients[i] = clientRowOf(&list[i].ClientState, list[i].Node.ID)
	}
	return out, nil
}

func clientRowOf(c *delivery.ClientState, node string) clientRow {
	return clientRow{clientOf(&c.Client, node), c.Connected, c.Listenings, c.Behind}
}

type clientIn struct {
	ID   string `path:"id" doc:"client ID" example:"1720000000000_10.0.0.7_51234"`
	Node string `query:"node" doc:"ID of the node to which the client is connected; IDs of long-polling clients are unique per node only"`
	pageIn
}

type clientDetail struct {
	clientRow
	Page  int             `json:"page"`
	Pages int             `json:"pages"`
	Rows  []listeningBody `json:"rows" doc:"page of subscribed configurations, by name"`
}

func (a *api) client(ctx *fiber.Ctx, in *clientIn) (*clientDetail, error) {
	visible, err := a.Ops.Clients.Browse(a.Caller(ctx))
	if err != nil {
		return nil, err
	}
	c, ok, missing := visible.Client(nacos.Context(ctx), in.Node, in.ID)
	nacos.WarnOfMissing(ctx, missing)
	if !ok {
		return nil, noClient(in.ID, missing)
	}
	list := c.Keys
	rows := nacos.PageOfList(list, in.Page, in.Size)
	out := &clientDetail{clientRow: clientRowOf(&c.ClientState, c.Node.ID), Page: in.Page, Pages: in.pageCount(len(list)), Rows: make([]listeningBody, len(rows))}
	now := a.Clock.Now().UnixMilli()
	for i := range rows {
		out.Rows[i] = listeningOf(&rows[i], now)
	}
	return out, nil
}

// noClient is the error for a client that none of the responding nodes has.
func noClient(id string, missing []clusterquery.MissingNode) error {
	if len(missing) > 0 {
		return fault.New(fault.NotFound, "client %s not found; it may be connected to %s, which did not respond",
			id, clusterquery.NamesOf(missing))
	}
	return fault.New(fault.NotFound, "client %s not found", id)
}

type deliverySummaryIn struct{}

type deliverySummary struct {
	Node        string                   `json:"node" doc:"node that answered; all other values cover all nodes"`
	GRPCClients int                      `json:"grpcClients"`
	HTTPClients int                      `json:"httpClients" doc:"long-polling clients"`
	Listenings  int                      `json:"listenings" doc:"configuration subscriptions"`
	InSync      int                      `json:"inSync"`
	Behind      int                      `json:"behind" doc:"subscriptions that are not in sync"`
	Looping     int                      `json:"looping" doc:"included in behind"`
	NeverAcked  int                      `json:"neverAcked" doc:"included in behind"`
	Pushes      uint64                   `json:"pushes" doc:"pushes since the start, including retries"`
	Acks        uint64                   `json:"acks"`
	Resent      uint64                   `json:"resent" doc:"retried pushes"`
	Unreached   []apitypes.UnreachedNode `json:"unreached" doc:"nodes that did not respond; their clients are not counted"`
}

func (a *api) deliverySummary(c *fiber.Ctx, _ *deliverySummaryIn) (*deliverySummary, error) {
	nodes, err := a.Ops.Nodes.Inspect(a.Caller(c))
	if err != nil {
		return nil, err
	}
	x, missing := nodes.Summary(nacos.Context(c))
	return &deliverySummary{
		Node: a.Node().Name, GRPCClients: x.GRPCClients, HTTPClients: x.HTTPClients, Listenings: x.Listenings,
		InSync: max(x.Listenings-x.Behind, 0), Behind: x.Behind, Looping: x.Looping, NeverAcked: x.NeverAcked,
		Pushes: x.Pushes, Acks: x.Acks, Resent: x.Resent, Unreached: unreached(missing),
	}, nil
}

// maxSyncWait is the maximum time that a request may wait for clients to be in sync.
const maxSyncWait = time.Minute

// waitIn contains the parameters for waiting until all subscribed clients are in sync with a change.
type waitIn struct {
	Wait    string `query:"wait" enum:"sync" doc:"sync: respond when all subscribed clients are in sync, or after the timeout. The change is durable in either case"`
	Timeout string `query:"timeout" empty:"allowed" default:"5s" doc:"maximum wait time, up to 60s" example:"5s"`
}

// timeout returns how long to wait until clients are in sync, or 0 if the request doesn't ask to wait.
func (in *waitIn) timeout() (time.Duration, error) {
	if in.Wait == "" {
		return 0, nil
	}
	d, ok := clock.ParseDuration(in.Timeout)
	if !ok || d == 0 || d > maxSyncWait {
		return 0, fault.New(fault.Invalid, `parameter "timeout" is %q, must be a duration up to 60s, such as 5s or 1500ms`, in.Timeout)
	}
	return d, nil
}

// sync blocks until all subscribers of k are in sync with a revision, for at most `wait`. If `wait` is 0, it
// returns immediately.
func (a *api) sync(c *fiber.Ctx, k config.Key, revision uint64, wait time.Duration) apitypes.SyncAnswer {
	if wait <= 0 {
		return apitypes.SyncAnswer{}
	}
	x := a.Ops.Clients.WaitSync(c.UserContext(), a.Caller(c), k, revision, wait)
	now := a.Ops.Clients.Delivery(c.UserContext(), a.Caller(c), k)
	out := apitypes.SyncAnswer{InSync: &x.InSync, Listeners: new(x.Listeners + now.Lost), Lost: now.Lost, Unreached: unreached(x.Missing)}
	if len(now.Missing) == 0 { // the same moment as Lost
		x.InSync, *out.Listeners = now.Total().InSync, now.Total().Listeners+now.Lost
		out.OnCanary = now.Total().Listeners - now.Versions[""].Listeners
	}
	return out
}
