// Package settings defines all settings of a server and tracks the source of each value.
//
// The name of a setting is also its flag and its key in the configuration file. Its environment variable is
// the name in capitals with the prefix NACRE_. Flags override the environment, the environment overrides the
// file, and the file overrides the defaults.
package settings

import (
	"log/slog"
	"net"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/nacre-server/nacre/server/base/bounded"
)

// Values of Settings.Mode.
const (
	ModeStandalone = "standalone"
	ModeCluster    = "cluster"
)

// Values of Settings.Storage.
const (
	StorageSQLite   = "sqlite"
	StorageMySQL    = "mysql"
	StoragePostgres = "postgres"
)

// Values of Settings.LogFormat.
const (
	LogText = "text"
	LogJSON = "json"
)

// Values of Settings.AccessLog.
const (
	AccessOn      = "on"
	AccessOff     = "off"
	AccessSampled = "sampled"
)

// Values of Settings.UDPPush.
const (
	UDPSource  = "source"
	UDPClaimed = "claimed"
	UDPOff     = "off"
)

// Settings holds the configuration of a server. Create it with Default or Load. A server doesn't validate it
// again, so call Validate after changing a field.
type Settings struct {
	// Mode is ModeStandalone or ModeCluster.
	Mode string
	// DataDir is the folder for all persistent data.
	DataDir string
	// BackupDir is the setting as it was given; BackupFolder resolves it. BackupInterval is the time between scheduled backups.
	BackupDir      string
	BackupInterval time.Duration
	// HTTPAddr is the host:port of HTTP and the console. Port 0 selects a free port.
	HTTPAddr string
	// GRPCAddr is the host:port of gRPC for clients, "" for the default that ClientGRPCAddr derives.
	GRPCAddr string
	// DNSAddr is the host:port of the DNS server, "" for none.
	DNSAddr string
	// UDPPush selects where UDP pushes to Nacos 1.x clients go: UDPSource (the source address of the client's
	// request), UDPClaimed (the address that the client specifies) or UDPOff.
	UDPPush string
	// InstanceHold is how long instances are kept at most if their clients are out of sight, 0 for not at all.
	InstanceHold time.Duration
	// TLSCertFile and TLSKeyFile are the paths of the server's certificate and its key, "" for no TLS.
	TLSCertFile, TLSKeyFile string
	// TLSOnly rejects connections without TLS.
	TLSOnly bool
	// AdvertiseAddr is the host that other nodes and clients use to reach this node, "" to detect it.
	AdvertiseAddr string
	// NodeName identifies the node instead of its address, if it is not empty.
	NodeName string
	// PeerAddr, RaftAddr and GossipAddr are the host:port for the traffic between nodes, "" for the defaults
	// derived from HTTPAddr.
	PeerAddr, RaftAddr, GossipAddr string
	// ClusterConf is the path of a member list in the format of Nacos' cluster.conf, "" for none.
	ClusterConf string
	// Members are the addresses of the cluster members.
	Members []string
	// AddressServer is the URL of an address server, "" for none.
	AddressServer string
	// ClusterSize is the minimum number of members to bootstrap a new cluster. 0 means the default of 2. All
	// listed members must be up in any case.
	ClusterSize int
	// ClusterKeyFile is the path of the key that all nodes share, "" for none. ClusterKey is the key itself,
	// from the environment.
	ClusterKeyFile, ClusterKey string
	// NacosEnv derives settings from the environment variables of the Nacos container image.
	NacosEnv bool
	// Storage is StorageSQLite, StorageMySQL or StoragePostgres.
	Storage string
	// MasterKeyFile and MasterKeyCommand are the sources of the master key, which encrypts stored contents. MasterKey is
	// the key itself, from the environment. See MasterKeys.
	MasterKeyFile, MasterKeyCommand, MasterKey string
	// MySQLDSN is the data source name of the MySQL database. It contains a password.
	MySQLDSN string
	// MySQLDSNFile is the file from which MySQLDSN was read, "" for none.
	MySQLDSNFile string
	// PostgresURL and PostgresURLFile are the same for PostgreSQL.
	PostgresURL, PostgresURLFile string
	// ConsoleAddr is the host:port of a separate listener for the console, "" if HTTPAddr serves it.
	ConsoleAddr string
	// ConsoleShared reports whether HTTPAddr serves the console in addition to ConsoleAddr.
	ConsoleShared bool
	// PathPrefix is the path under which a reverse proxy exposes the server, "" for the root.
	PathPrefix string
	// ContextPath is the context path of the Nacos APIs, in addition to /nacos; "/" for none.
	ContextPath string
	// Auth reports whether clients must log in.
	Auth bool
	// TwoFactor says which users must use two-factor login in the console: off, admins or all.
	TwoFactor string
	// OIDCIssuer is the URL of an OpenID Connect provider for single sign-on to the console, "" for none.
	// OIDCClientID and OIDCClientSecret are this server's credentials there.
	OIDCIssuer, OIDCClientID, OIDCClientSecret string
	// OIDCNameClaim and OIDCGroupsClaim are the claims with the user name and groups.
	OIDCNameClaim, OIDCGroupsClaim string
	// OIDCRoles maps groups to roles, each entry as group=role.
	OIDCRoles []string
	// OIDCScopes are the scopes to request besides openid, nil to choose them from the provider's list.
	OIDCScopes []string
	// LDAPURL lists the servers of the LDAP directory used for logins; empty for none. The LDAP method returns the
	// complete directory configuration.
	LDAPURL []string
	// LDAPBaseDN is the base DN for user searches, and LDAPUserFilter is the search filter.
	LDAPBaseDN, LDAPUserFilter string
	// LDAPBindDN is the account used for searches, "" for anonymous searches. Its password is LDAPBindPassword or
	// the content of LDAPBindPasswordFile.
	LDAPBindDN, LDAPBindPassword, LDAPBindPasswordFile string
	// LDAPStartTLS encrypts connections to ldap:// servers. LDAPCAFile is the path of the CA certificates, "" for those of
	// the system.
	LDAPStartTLS bool
	LDAPCAFile   string
	// LDAPRoles maps groups to roles, each entry as group=role. LDAPGroupBaseDN and LDAPGroupFilter find the groups.
	LDAPRoles                        []string
	LDAPGroupBaseDN, LDAPGroupFilter string
	// LDAPTimeout is the timeout of a login.
	LDAPTimeout time.Duration
	// ConsoleURL is the URL of the console for links in notifications and logs, "" to derive it.
	ConsoleURL string
	// SMTPAddr is the host:port of the SMTP server for notifications, "" for none. SMTPTLS is starttls, on or off.
	SMTPAddr, SMTPFrom, SMTPTLS, SMTPUsername, SMTPPassword string
	// NacosTokenKey is the Base64 key with which a former Nacos server signed access tokens, "" for none. See
	// NacosKey.
	NacosTokenKey string
	// Insecure permits settings that would let anyone on the network change configurations. Such settings are
	// otherwise rejected.
	Insecure bool

	// LogFormat is LogText or LogJSON.
	LogFormat string
	// LogLevel is the minimum log level.
	LogLevel slog.Level
	// AccessLog is AccessOn (a line for each request), AccessSampled or AccessOff.
	AccessLog string
	// AccessLogRate is the maximum number of requests per second that AccessSampled logs, including failed
	// ones.
	AccessLogRate int
	// Metrics reports whether /metrics is served.
	Metrics bool

	// MaxConfigSize is the maximum size of a configuration's content in bytes.
	MaxConfigSize int64
	// SecretKeys are the keys whose values are masked in addition to the built-in names, separated by commas.
	SecretKeys string
	// HistoryRetention is the retention of the configuration history in days.
	HistoryRetention int
	// HistoryVersions is how many versions of each configuration outlive that retention.
	HistoryVersions int
	// Audit reports whether the node keeps an audit log. AuditRetention is the retention of this log in days.
	// AuditMaxSize is its maximum size in bytes.
	Audit          bool
	AuditRetention int
	AuditMaxSize   int64
	// CapacityCheck reports whether quotas are enforced. Usage is always counted.
	CapacityCheck bool
	// QuotaCluster is the maximum number of configurations in total if CapacityCheck is on.
	QuotaCluster int
	// QuotaGroup is the default maximum number of configurations in a group of the default namespace.
	QuotaGroup int
	// QuotaNamespace is the default maximum number of configurations in a namespace.
	QuotaNamespace int
	// QuotaMaxSize is the default maximum size of a content in bytes if CapacityCheck is on. A namespace or
	// group can have its own limit.
	QuotaMaxSize int64
	// MaxNamespaces is the maximum number of created namespaces.
	MaxNamespaces int
	// Limits of the service registry: instances (in total and per service), services (in total and per registering
	// client), and subscriptions (in total and per client).
	MaxInstances, MaxInstancesPerService, MaxServices, MaxServicesPerClient int
	MaxSubscriptions, MaxSubscriptionsPerClient                             int
	// MaxMetadata is the maximum number of characters in the metadata of an instance or a service, keys and
	// values together.
	MaxMetadata int

	// APICompatClient reports whether the v1 and v2 client API is served; if off, it returns 410.
	APICompatClient bool
	// APICompatAdmin reports whether the v1 and v2 admin API is served; if off, it returns 410.
	APICompatAdmin bool
	// APICompatConsole reports whether the v1 and v2 API of the old Nacos console is served; if off, it
	// returns 410.
	APICompatConsole bool

	// ProbeNetworks are the addresses and networks allowed for health checks and notifications; empty for all.
	ProbeNetworks []string
	// HealthRequests allows requests to the health endpoints of applications. HealthQuery is a further check, which the
	// Prometheus server at HealthQueryURL evaluates.
	HealthRequests              bool
	HealthQuery, HealthQueryURL string
	// TrustedProxies are the addresses and networks of proxies whose X-Forwarded-For and X-Forwarded-Prefix
	// are trusted.
	TrustedProxies []string
	// NetworkUsers has entries such as 10.1.0.0/16=legacy, which lets applications in that network act as the user
	// "legacy" without a login. UsersByNetwork parses the entries.
	NetworkUsers []string
	// HTTPIdleTimeout is the idle timeout of HTTP connections.
	HTTPIdleTimeout time.Duration
	// LongPollMaxWaiting is the maximum number of concurrent long polls. Further ones are rejected.
	LongPollMaxWaiting int
	// GRPCMaxMessage is the maximum size in bytes of a message from a gRPC client.
	GRPCMaxMessage int64
	// GRPCMaxConnections is the maximum number of open gRPC client connections.
	GRPCMaxConnections int
	// GRPCMaxConnectionsPerIP is the maximum number of open gRPC connections per client address, 0 for no
	// limit.
	GRPCMaxConnectionsPerIP int
	// GRPCMaxRate is the maximum number of requests per second on one gRPC connection, 0 for no limit.
	GRPCMaxRate int
	// ImportMaxZip is the maximum size in bytes of an imported ZIP file.
	ImportMaxZip int64
	// ImportMaxUnpacked is the maximum unpacked size in bytes of an imported ZIP file.
	ImportMaxUnpacked int64
	// RebalanceSkew is the percentage by which a node's client count may exceed the cluster average before the
	// excess is redirected to other nodes. 0 disables rebalancing.
	RebalanceSkew int
	// ConsoleSessionIdle is the idle timeout of console sessions.
	ConsoleSessionIdle time.Duration
	// AnnouncementFile has a text for all console pages, "" for none.
	AnnouncementFile string
	// ConsoleGallery reports whether the console serves the page that shows all its components.
	ConsoleGallery bool
	// DrainTimeout is how long requests in flight may take after a SIGTERM.
	DrainTimeout time.Duration
	// ShutdownDelay is how long the server keeps serving before it drains.
	ShutdownDelay time.Duration

	// Config is the path of the configuration file that was read, "" for none.
	Config string
	// AtTerminal means that a person reads the log in a terminal. It is no setting: nacre serve sets it.
	AtTerminal bool

	from     map[string]Source
	takeover Takeover
	origin   *origin // nil if no settings file was loaded
}

// Default returns the default settings.
func Default() Settings {
	var s Settings
	for _, o := range options {
		if o.def == "" {
			continue
		}
		if err := o.set(&s, o.def); err != nil {
			panic("default of " + o.name + ": " + err.Error())
		}
	}
	return s
}

// GRPCOffset is the offset that SDKs add to the server port to get the gRPC port.
const GRPCOffset = 1000

// Offsets from the HTTP port to the ports for the traffic between nodes.
const (
	PeerOffset   = 1001
	RaftOffset   = -1000
	GossipOffset = -999
)

// ClientGRPCAddr returns the host:port on which gRPC for clients listens if HTTP listens on httpPort. It is
// GRPCAddr if set, else the port that SDKs expect. If HTTPAddr has port 0, gRPC uses a free port, too.
func (s Settings) ClientGRPCAddr(httpPort int) string {
	return s.beside(s.GRPCAddr, httpPort, GRPCOffset)
}

// NodeAddrs returns the listen addresses (host:port) of peer RPC, raft and gossip, given the HTTP port. An address
// that isn't configured uses its default offset from httpPort. If HTTPAddr has port 0, they use free ports, too.
func (s Settings) NodeAddrs(httpPort int) (peer, raft, gossip string) {
	return s.beside(s.PeerAddr, httpPort, PeerOffset), s.beside(s.RaftAddr, httpPort, RaftOffset), s.beside(s.GossipAddr, httpPort, GossipOffset)
}

func (s Settings) beside(set string, httpPort, offset int) string {
	if set != "" {
		return set
	}
	host, port, err := net.SplitHostPort(s.HTTPAddr)
	if err != nil || port == "0" {
		return net.JoinHostPort(host, "0")
	}
	return net.JoinHostPort(host, strconv.Itoa(httpPort+offset))
}

// Key returns the cluster key without surrounding white space, or nil if none is set.
//
// An example key of Nacos is never returned: a single server then uses its own key, and a cluster gets an error.
func (s Settings) Key() ([]byte, error) {
	text := s.ClusterKey
	if s.ClusterKeyFile != "" {
		b, err := bounded.ReadFile(s.ClusterKeyFile)
		if err != nil {
			return nil, s.sourced(wrong("cluster-key-file", s.ClusterKeyFile, "must be a readable file: %s", whyUnreadable(err)))
		}
		text = string(b)
	}
	key := []byte(strings.TrimSpace(text))
	switch {
	case len(key) == 0 && s.ClusterKeyFile == "":
		return nil, nil
	case isKnownNacosKey(string(key)) && s.Mode != ModeCluster:
		return nil, nil
	case isKnownNacosKey(string(key)) && s.ClusterKeyFile != "":
		return nil, s.sourced(wrong("cluster-key-file", s.ClusterKeyFile, "contains "+exampleKey))
	case isKnownNacosKey(string(key)):
		return nil, wrong(keyEnv, masked, "is "+exampleKey)
	case len(key) < minKey && s.ClusterKeyFile != "":
		return nil, s.sourced(wrong("cluster-key-file", s.ClusterKeyFile, "must contain a key of at least %d characters; create one with `nacre cluster new-key`", minKey))
	case len(key) < minKey:
		return nil, wrong(keyEnv, masked, "must be a key of at least %d characters; create one with `nacre cluster new-key`", minKey)
	}
	return key, nil
}

// Secrets returns the secret values in the settings, such as passwords and the cluster key, so that they can be
// redacted from shared output. It omits values shorter than minSecret, because redacting every occurrence of a
// short string would reveal it.
func (s Settings) Secrets() []string {
	var list []string
	add := func(text string) {
		if len(text) >= minSecret {
			list = append(list, text)
		}
	}
	for _, text := range s.databaseSecrets() {
		add(text)
	}
	add(s.OIDCClientSecret)
	add(s.NacosTokenKey)
	if password, err := s.ldapPassword(); err == nil {
		add(password)
	}
	add(s.SMTPPassword)
	if u, err := url.Parse(s.AddressServer); err == nil && u.User != nil {
		password, _ := u.User.Password()
		add(password)
		add(u.User.String())
	}
	if key, err := s.Key(); err == nil {
		add(string(key))
	}
	for line := range strings.Lines(s.MasterKey) {
		add(strings.TrimSpace(line))
	}
	return list
}

const (
	// minSecret is the minimum size in bytes of a secret that is redacted.
	minSecret = 4
	// minKey is the minimum size in bytes of a cluster key.
	minKey = 16
	// keyEnv is the environment variable with the cluster key.
	keyEnv = EnvPrefix + "CLUSTER_KEY"
)

// BodyLimit returns the maximum size in bytes of a valid request body: the largest content with every byte
// percent-encoded, or the largest ZIP file, plus 1 MiB for other parameters.
func (s Settings) BodyLimit() int {
	return int(max(3*s.MaxConfigSize, s.ImportMaxZip) + 1<<20)
}
