package nacos

import (
	"context"
	"log/slog"
	"strconv"
	"time"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/server/telemetry/metrics/machine"
	"github.com/nacre-server/nacre/web/localhost"
)

// Services implements the operations on services and instances that the API versions share.
type Services struct{ *Deps }

// Deps are the dependencies of the API handlers.
type Deps struct {
	Cluster  Cluster
	Machine  *machine.Meter
	Ops      *ops.Ops
	Clock    clock.Clock
	Log      *slog.Logger
	Switches Switches
	// ClientIP returns the client's address, taking the headers of trusted proxies into account.
	ClientIP func(*fiber.Ctx) string
	// Ready returns nil if the server is ready, otherwise the reason why it is not.
	Ready func() error
	// CheckOpen returns nil while reads and discovery work, even if writes don't. It may be nil.
	CheckOpen func() error
	Info      ServerInfo
	// Strong blocks until this node has applied all writes that any node acknowledged before the call. It
	// returns an Unavailable fault if this fails.
	Strong func(context.Context) error
	// Staleness returns the time since this node was last known to be in sync with the cluster. The result is
	// negative if the node hasn't been in sync since it started. Staleness is nil on a standalone server.
	Staleness func() time.Duration
	// Reads counts reads of single configurations through this API version. It may be nil.
	Reads interface{ Inc() }
	// Subscribed, if not nil, is called each time a client queries a service and asks for UDP notifications
	// of changes. Clients renew the subscription with every query. The strings are valid only during the
	// call.
	Subscribed func(from UDPClient, k naming.Key, clusters string)
}

// UDPClient is a client that subscribes to UDP notifications.
type UDPClient struct {
	// Source is the address the request came from, ReportedIP the address the client reports for itself ("" for
	// none), and Port the UDP port it listens on.
	Source, ReportedIP string
	Port               int
	// Agent is the client library and its version. App is the application name that the client has sent, or "".
	Agent, App string
	// Caller is the sender of the request. It may be kept.
	Caller ops.Caller
}

// Fresh sets the response header that tells how stale this node's configurations may be. If `strong` is set, it
// first waits until the node is up to date, and returns an Unavailable fault if this fails.
func (d *Deps) Fresh(c *fiber.Ctx, strong bool) error {
	if strong && d.Strong != nil {
		if err := d.Strong(c.UserContext()); err != nil {
			return err
		}
	}
	setStaleness(c, d.Staleness)
	return nil
}

func setStaleness(c *fiber.Ctx, staleness func() time.Duration) {
	if staleness == nil {
		return
	}
	text := "unknown"
	if d := staleness(); d >= 0 {
		text = strconv.FormatInt(d.Milliseconds(), 10)
	}
	c.Response().Header.Set(HeaderStaleness, text)
}

// CountRead counts a read of a single configuration.
func (d *Deps) CountRead() {
	if d.Reads != nil {
		d.Reads.Inc()
	}
}

// Context returns the context that a handler should pass to other calls. It is not fasthttp's context, which is
// reused for the next request as soon as the handler returns.
func Context(c *fiber.Ctx) context.Context { return c.UserContext() }

// ServerInfo is the data that Nacos' state endpoints report about this server.
type ServerInfo struct {
	Version  string
	Cluster  bool
	Port     int
	GRPCPort int
	// Address is the host:port of the HTTP listener as other nodes and operators reach it.
	Address        string
	AuthEnabled    bool
	Platform       string // Nacos' name of the external database, "" for none
	RetentionDays  int
	CapacityCheck  bool
	QuotaCluster   int
	QuotaGroup     int
	QuotaNamespace int
	QuotaMaxSize   int64
	MaxContent     int64

	AnnouncementFile string
}

// Limits of aggregated configurations. Nacre doesn't support these, but Nacos' responses contain the limits.
const (
	MaxAggrCount = 10000
	MaxAggrSize  = 1024
)

// State returns the server state in Nacos' format, where all values are strings or null. Logins count as on if this
// request needs one because of its host name.
func (i ServerInfo) State(c *fiber.Ctx) map[string]any {
	i.AuthEnabled = i.AuthEnabled || localhost.IsOtherHost(c)
	mode := "standalone"
	if i.Cluster {
		mode = "cluster"
	}
	return map[string]any{
		"version": i.Version, "startup_mode": mode, "function_mode": nil, "server_port": strconv.Itoa(i.Port),
		"auth_enabled": strconv.FormatBool(i.AuthEnabled), "login_page_enabled": strconv.FormatBool(i.AuthEnabled),
		"auth_system_type": "nacos", "auth_admin_request": "false", "console_ui_enabled": "true",
		"datasource_platform": i.Platform, "plugin_datasource_log_enabled": "false",
		"config_retention_days": strconv.Itoa(i.RetentionDays), "maxContent": strconv.FormatInt(i.MaxContent, 10),
		"isManageCapacity": "true", "isCapacityLimitCheck": strconv.FormatBool(i.CapacityCheck),
		"defaultClusterQuota": strconv.Itoa(i.QuotaCluster), "defaultGroupQuota": strconv.Itoa(i.QuotaGroup),
		"defaultMaxSize": strconv.FormatInt(i.QuotaMaxSize, 10), "defaultMaxAggrCount": strconv.Itoa(MaxAggrCount),
		"defaultMaxAggrSize": strconv.Itoa(MaxAggrSize), "isHealthCheck": "true", "maxHealthCheckFailCount": "12",
		"notifyConnectTimeout": "100", "notifySocketTimeout": "200",
	}
}
