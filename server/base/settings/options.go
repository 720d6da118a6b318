package settings

import (
	"log/slog"
	"strconv"
	"strings"
	"time"
)

// option defines one setting: its name, help text, parser and formatter.
type option struct {
	name   string
	help   string // a sentence that explains the effect
	values string // allowed values, for help and messages
	def    string
	secret bool
	flag   bool // can be used without a value, which means on
	set    func(*Settings, string) error
	get    func(*Settings) string
}

const onOff = "on|off"

// options lists all settings in display order.
var options = []option{
	text("mode", "standalone|cluster", "standalone", "Run a standalone server or a cluster node.",
		func(s *Settings) *string { return &s.Mode }),
	text("data-dir", "DIR", "./data", "Folder for all persistent data.",
		func(s *Settings) *string { return &s.DataDir }),
	text("backup-dir", "DIR", "", "Folder for scheduled backups, or off. Default: backups in data-dir, or off with an external database.",
		func(s *Settings) *string { return &s.BackupDir }),
	duration("backup-interval", "1h0m0s", "Time between scheduled backups.",
		func(s *Settings) *time.Duration { return &s.BackupInterval }),
	text("http-addr", "HOST:PORT", "127.0.0.1:8848", "Listen address for HTTP and the console.",
		func(s *Settings) *string { return &s.HTTPAddr }),
	text("grpc-addr", "HOST:PORT", "", "Listen address for gRPC clients. Default: host of http-addr, port + 1000, as SDKs expect.",
		func(s *Settings) *string { return &s.GRPCAddr }),
	text("dns-addr", "HOST:PORT", "", "Listen address (UDP and TCP) of a DNS server for service.group.namespace.nacre. Disabled by default.",
		func(s *Settings) *string { return &s.DNSAddr }),
	text("udp-push", "source|claimed|off", "source", "UDP push for Nacos 1.x clients: source sends to the address of the request, claimed to the address that the client specifies, which may belong to someone else.",
		func(s *Settings) *string { return &s.UDPPush }),
	text("tls-cert-file", "FILE", "", "PEM file with the TLS certificate chain. Enables TLS on http-addr and grpc-addr. Changed files are reloaded automatically.",
		func(s *Settings) *string { return &s.TLSCertFile }),
	text("tls-key-file", "FILE", "", "PEM file with the private key of the TLS certificate.",
		func(s *Settings) *string { return &s.TLSKeyFile }),
	bare(boolean("tls-only", "off", "Reject connections without TLS, except for /livez and /readyz.",
		func(s *Settings) *bool { return &s.TLSOnly })),
	text("advertise-addr", "HOST", "", "Host that other nodes and clients use to reach this node. Default: host of http-addr, or the first address of the machine.",
		func(s *Settings) *string { return &s.AdvertiseAddr }),
	text("node-name", "NAME", "", "Name that identifies this node when its address changes, such as that of a pod. A new node with the same name replaces it.",
		func(s *Settings) *string { return &s.NodeName }),
	text("peer-addr", "HOST:PORT", "", "Listen address for requests between nodes. Default: host of http-addr, port + 1001.",
		func(s *Settings) *string { return &s.PeerAddr }),
	text("raft-addr", "HOST:PORT", "", "Listen address for Raft replication. Default: host of http-addr, port - 1000.",
		func(s *Settings) *string { return &s.RaftAddr }),
	text("gossip-addr", "HOST:PORT", "", "Listen address (UDP and TCP) for failure detection between nodes. Default: host of http-addr, port - 999.",
		func(s *Settings) *string { return &s.GossipAddr }),
	text("cluster-conf", "FILE", "", "Member list in the format of cluster.conf in Nacos. Changes are detected automatically; the file may be created later.",
		func(s *Settings) *string { return &s.ClusterConf }),
	list("members", "HOST:PORT,…", "Addresses of the cluster members. A host name that resolves to several addresses counts as several members.",
		func(s *Settings) *[]string { return &s.Members }),
	text("address-server", "URL", "", "URL that returns the member list, one member per line, as for Nacos.",
		func(s *Settings) *string { return &s.AddressServer }),
	number("cluster-size", "0", "Minimum number of members to bootstrap a new cluster: 0 means two, 1 allows a single node. All listed members must be up in any case.",
		func(s *Settings) *int { return &s.ClusterSize }),
	text("cluster-key-file", "FILE", "", "File with the key shared by all cluster nodes; create one with `nacre cluster new-key`. Alternatively, set the key in NACRE_CLUSTER_KEY.",
		func(s *Settings) *string { return &s.ClusterKeyFile }),
	storageOption("Store data in the data folder (sqlite, also called embedded), in MySQL or in PostgreSQL."),
	secret(text("mysql-dsn", "DSN", "", "MySQL data source name: user:password@tcp(host:3306)/database.",
		func(s *Settings) *string { return &s.MySQLDSN })),
	text("mysql-dsn-file", "FILE", "", "File with the MySQL data source name. A new user or password in it takes effect without a restart.",
		func(s *Settings) *string { return &s.MySQLDSNFile }),
	secret(text("postgres-url", "URL", "", "PostgreSQL URL: postgres://user:password@host:5432/database. Variables such as PGHOST and PGPASSWORD supply what it lacks.",
		func(s *Settings) *string { return &s.PostgresURL })),
	text("postgres-url-file", "FILE", "", "File with the PostgreSQL URL. A new user or password in it takes effect without a restart.",
		func(s *Settings) *string { return &s.PostgresURLFile }),
	text("master-key-file", "FILE", "", "File with the master key, which encrypts stored configurations; create one with `nacre secrets new-key`. Alternatively, set the key in NACRE_MASTER_KEY.",
		func(s *Settings) *string { return &s.MasterKeyFile }),
	secret(text("master-key-command", "COMMAND", "", "Command that prints the master key, for example from a key management service. It needs a shell only for pipes, variables and the like.",
		func(s *Settings) *string { return &s.MasterKeyCommand })),
	text("console-addr", "HOST:PORT", "", "Separate listen address for the console. http-addr then no longer serves it.",
		func(s *Settings) *string { return &s.ConsoleAddr }),
	path("path-prefix", "", "Path prefix under which a reverse proxy exposes this server, such as /nacre. The proxy may strip it.",
		func(s *Settings) *string { return &s.PathPrefix }),
	path("context-path", "/nacos", "Context path configured in clients (Nacos: nacos.server.contextPath), / for none. /nacos always works, too.",
		func(s *Settings) *string { return &s.ContextPath }),
	boolean("auth", "on", "Require applications to log in. Off is for this machine: it needs loopback addresses, "+
		"and HTTP requests without a login must be for localhost or a loopback address.",
		func(s *Settings) *bool { return &s.Auth }),
	list("network-users", "NETWORK=USER,…", "Let applications in these networks act as a user if they send no login, such as 10.1.0.0/16=legacy. The user must not be an administrator. Requires auth.",
		func(s *Settings) *[]string { return &s.NetworkUsers }),
	text("two-factor", "off|admins|all", "off", "Require two-factor login to the console for administrators or for all users with a password. Administrators can also require it in the console.",
		func(s *Settings) *string { return &s.TwoFactor }),
	text("oidc-issuer", "URL", "", "Issuer URL of an OpenID Connect provider for single sign-on to the console, in addition to local passwords.",
		func(s *Settings) *string { return &s.OIDCIssuer }),
	text("oidc-client-id", "ID", "", "OpenID Connect client ID. The redirect URI is /console/login/sso/return.",
		func(s *Settings) *string { return &s.OIDCClientID }),
	secret(text("oidc-client-secret", "SECRET", "", "OpenID Connect client secret; empty for public clients.",
		func(s *Settings) *string { return &s.OIDCClientSecret })),
	list("oidc-roles", "GROUP=ROLE,…", "Mapping of provider groups to roles, such as admins=ROLE_ADMIN. Users without a role have no access.",
		func(s *Settings) *[]string { return &s.OIDCRoles }),
	list("oidc-scopes", "SCOPE,…", "OpenID Connect scopes to request besides openid. By default: profile, email and, if the provider grants it, groups.",
		func(s *Settings) *[]string { return &s.OIDCScopes }),
	text("oidc-name-claim", "CLAIM", "preferred_username", "OpenID Connect claim with the user name.",
		func(s *Settings) *string { return &s.OIDCNameClaim }),
	text("oidc-groups-claim", "CLAIM", "groups", "OpenID Connect claim with the groups of the user, or a path such as realm_access.roles.",
		func(s *Settings) *string { return &s.OIDCGroupsClaim }),
	list("ldap-url", "ldap://HOST:PORT,…", "LDAP servers (OpenLDAP, Active Directory …) whose users can log in to the console and from applications, in addition to local users. ldaps:// for TLS.",
		func(s *Settings) *[]string { return &s.LDAPURL }),
	text("ldap-base-dn", "DN", "", "Base DN of the search for users, such as dc=example,dc=com.",
		func(s *Settings) *string { return &s.LDAPBaseDN }),
	text("ldap-bind-dn", "DN", "", "DN of the account that searches for users and groups; empty for anonymous searches.",
		func(s *Settings) *string { return &s.LDAPBindDN }),
	secret(text("ldap-bind-password", "PASSWORD", "", "Password of ldap-bind-dn.",
		func(s *Settings) *string { return &s.LDAPBindPassword })),
	text("ldap-bind-password-file", "FILE", "", "File with the password of ldap-bind-dn.",
		func(s *Settings) *string { return &s.LDAPBindPasswordFile }),
	text("ldap-user-filter", "FILTER", "(|(uid={name})(sAMAccountName={name}))", "LDAP filter that finds a user by name.",
		func(s *Settings) *string { return &s.LDAPUserFilter }),
	bare(boolean("ldap-start-tls", "off", "Encrypt connections to ldap:// servers with StartTLS.",
		func(s *Settings) *bool { return &s.LDAPStartTLS })),
	text("ldap-ca-file", "FILE", "", "PEM file with the CA certificates of the LDAP servers. Default: those of the system.",
		func(s *Settings) *string { return &s.LDAPCAFile }),
	list("ldap-roles", "GROUP=ROLE,…", "Mapping of LDAP groups to roles, such as admins=ROLE_ADMIN. Includes nested groups.",
		func(s *Settings) *[]string { return &s.LDAPRoles }),
	text("ldap-group-base-dn", "DN", "", "Base DN of the groups; others are ignored. Default: ldap-base-dn.",
		func(s *Settings) *string { return &s.LDAPGroupBaseDN }),
	text("ldap-group-filter", "FILTER", "(|(member={dn})(uniqueMember={dn})(memberUid={name}))", "LDAP filter that finds the groups of a user, in addition to the attribute memberOf.",
		func(s *Settings) *string { return &s.LDAPGroupFilter }),
	duration("ldap-timeout", "5s", "Timeout of LDAP logins.",
		func(s *Settings) *time.Duration { return &s.LDAPTimeout }),
	secret(text("nacos-token-key", "KEY", "", "Secret key of a former Nacos server (nacos.core.auth.plugin.nacos.token.secret.key), so that applications can keep the login tokens it issued.",
		func(s *Settings) *string { return &s.NacosTokenKey })),
	text("console-url", "URL", "", "URL under which users reach the console, for links in notifications and logs. Default: derived from the listen address.",
		func(s *Settings) *string { return &s.ConsoleURL }),
	text("announcement-file", "FILE", "", "Text file that every console page shows, also before the login. It can be created, changed and deleted while the server runs.",
		func(s *Settings) *string { return &s.AnnouncementFile }),
	text("smtp-addr", "HOST:PORT", "", "SMTP server for notifications by mail. It must be in probe-networks.",
		func(s *Settings) *string { return &s.SMTPAddr }),
	text("smtp-from", "ADDRESS", "", "Sender address of notifications by mail.",
		func(s *Settings) *string { return &s.SMTPFrom }),
	text("smtp-tls", "starttls|on|off", "starttls", "Encryption of the connection to the SMTP server: upgraded with STARTTLS, from the start (the default for port 465), or none.",
		func(s *Settings) *string { return &s.SMTPTLS }),
	text("smtp-username", "NAME", "", "User name for the SMTP server; empty for no login.",
		func(s *Settings) *string { return &s.SMTPUsername }),
	secret(text("smtp-password", "PASSWORD", "", "Password for the SMTP server.",
		func(s *Settings) *string { return &s.SMTPPassword })),
	bare(boolean("insecure", "off", "Turn auth off for all addresses and host names, and allow nodes to join without a key. "+
		"Anyone who can reach the server can read and change everything.",
		func(s *Settings) *bool { return &s.Insecure })),

	text("log-format", "text|json", "text", "Log format (standard error).",
		func(s *Settings) *string { return &s.LogFormat }),
	{name: "log-level", values: "debug|info|warn|error", def: "info", help: "Minimum log level.",
		set: setLevel, get: func(s *Settings) string { return strings.ToLower(s.LogLevel.String()) }},
	text("access-log", "on|sampled|off", "sampled", "Access log: all requests, up to access-log-rate per second, or none.",
		func(s *Settings) *string { return &s.AccessLog }),
	number("access-log-rate", "10", "Maximum number of requests logged per second with access-log=sampled.",
		func(s *Settings) *int { return &s.AccessLogRate }),
	boolean("metrics", "on", "Serve Prometheus metrics at /metrics.",
		func(s *Settings) *bool { return &s.Metrics }),

	size("max-config-size", "10MiB", "Maximum size of a configuration; larger ones are rejected with 413.",
		func(s *Settings) *int64 { return &s.MaxConfigSize }),
	text("secret-keys", "KEY,…", "", "Keys with secret values, in addition to the built-in names; see Secrets in docs/security.md. Use the same list on all nodes.",
		func(s *Settings) *string { return &s.SecretKeys }),
	number("history-retention", "30", "Retention of the configuration history in days (Nacos: nacos.config.retention.days).",
		func(s *Settings) *int { return &s.HistoryRetention }),
	number("history-versions", "10", "Versions of each configuration that outlive history-retention.",
		func(s *Settings) *int { return &s.HistoryVersions }),
	boolean("audit", "on", "Record changes and denied access on this node in an audit log.",
		func(s *Settings) *bool { return &s.Audit }),
	number("audit-retention", "365", "Retention of the audit log in days.",
		func(s *Settings) *int { return &s.AuditRetention }),
	size("audit-max-size", "256MiB", "Maximum size of the audit log per node; the oldest entries are deleted first.",
		func(s *Settings) *int64 { return &s.AuditMaxSize }),
	boolean("capacity-check", "off", "Enforce quotas (Nacos: isCapacityLimitCheck).",
		func(s *Settings) *bool { return &s.CapacityCheck }),
	number("quota-cluster", "100000", "Maximum number of configurations in total, with capacity-check on.",
		func(s *Settings) *int { return &s.QuotaCluster }),
	number("quota-group", "200", "Default maximum number of configurations per group, with capacity-check on.",
		func(s *Settings) *int { return &s.QuotaGroup }),
	number("quota-namespace", "200", "Default maximum number of configurations per namespace, with capacity-check on.",
		func(s *Settings) *int { return &s.QuotaNamespace }),
	size("quota-max-size", "102400", "Default maximum size of a configuration, with capacity-check on.",
		func(s *Settings) *int64 { return &s.QuotaMaxSize }),
	number("max-namespaces", "100000", "Maximum number of namespaces.",
		func(s *Settings) *int { return &s.MaxNamespaces }),
	number("max-instances", "1000000", "Maximum number of service instances in total.",
		func(s *Settings) *int { return &s.MaxInstances }),
	number("max-instances-per-service", "100000", "Maximum number of instances per service.",
		func(s *Settings) *int { return &s.MaxInstancesPerService }),
	number("max-metadata", "65536", "Maximum metadata size per instance or service, in characters. Nacos allows 1024, which large Dubbo interfaces exceed.",
		func(s *Settings) *int { return &s.MaxMetadata }),
	number("max-services", "200000", "Maximum number of services.",
		func(s *Settings) *int { return &s.MaxServices }),
	number("max-services-per-client", "10000", "Maximum number of services in which one client can register instances.",
		func(s *Settings) *int { return &s.MaxServicesPerClient }),
	number("max-subscriptions", "5000000", "Maximum number of service subscriptions in total.",
		func(s *Settings) *int { return &s.MaxSubscriptions }),
	number("max-subscriptions-per-client", "10000", "Maximum number of service subscriptions per client.",
		func(s *Settings) *int { return &s.MaxSubscriptionsPerClient }),

	boolean("api-compat-client", "on", "Serve the Nacos v1 and v2 client API; if off, it returns 410.",
		func(s *Settings) *bool { return &s.APICompatClient }),
	boolean("api-compat-admin", "on", "Serve the Nacos v1 and v2 admin API; if off, it returns 410.",
		func(s *Settings) *bool { return &s.APICompatAdmin }),
	boolean("api-compat-console", "on", "Serve the API of the Nacos v1 and v2 console; if off, it returns 410.",
		func(s *Settings) *bool { return &s.APICompatConsole }),

	list("trusted-proxies", "IP|NETWORK,…", "Proxies to trust for X-Forwarded-For (client address) and X-Forwarded-Prefix (path-prefix).",
		func(s *Settings) *[]string { return &s.TrustedProxies }),
	duration("http-idle-timeout", "15m0s", "Idle timeout of HTTP connections. Set it higher than the idle timeout of load balancers to avoid occasional 502 responses.",
		func(s *Settings) *time.Duration { return &s.HTTPIdleTimeout }),
	list("probe-networks", "IP|NETWORK,…", "Networks allowed for health checks and notifications; default: all. Link-local and cloud metadata addresses are never allowed.",
		func(s *Settings) *[]string { return &s.ProbeNetworks }),
	boolean("health-requests", "on", "Ask the health endpoints of applications, such as /actuator/health, for rollouts and incidents.",
		func(s *Settings) *bool { return &s.HealthRequests }),
	text("health-query", "PROMQL", "", "Prometheus query for rollouts and incidents, with one series per instance. A value above 0 means that the instance is failing.",
		func(s *Settings) *string { return &s.HealthQuery }),
	secret(text("health-query-url", "URL", "", "Prometheus server that evaluates health-query, such as http://user:password@prometheus:9090.",
		func(s *Settings) *string { return &s.HealthQueryURL })),
	duration("instance-hold", "5m0s", "How long instances stay listed at most if they accept connections while a node is silent, or if many fall silent at once; 0s turns this protection off.",
		func(s *Settings) *time.Duration { return &s.InstanceHold }),
	number("long-poll-max-waiting", "100000", "Maximum number of concurrent long polls; each uses a few KiB of memory.",
		func(s *Settings) *int { return &s.LongPollMaxWaiting }),
	size("grpc-max-message", "10MiB", "Maximum size of a message from a gRPC client (Nacos: nacos.remote.server.grpc.sdk.max-inbound-message-size).",
		func(s *Settings) *int64 { return &s.GRPCMaxMessage }),
	number("grpc-max-connections", "200000", "Maximum number of gRPC client connections; further ones are rejected.",
		func(s *Settings) *int { return &s.GRPCMaxConnections }),
	number("grpc-max-connections-per-ip", "0", "Maximum number of gRPC connections per client IP address, 0 for unlimited.",
		func(s *Settings) *int { return &s.GRPCMaxConnectionsPerIP }),
	number("grpc-max-rate", "0", "Maximum number of requests per second and gRPC connection, 0 for unlimited; excess requests return 503 after a second.",
		func(s *Settings) *int { return &s.GRPCMaxRate }),
	number("rebalance-skew", "50", "How far the gRPC clients of a node may exceed the cluster average, in percent, before the excess (at least 20) is redirected to other nodes; 0 disables rebalancing.",
		func(s *Settings) *int { return &s.RebalanceSkew }),
	size("import-max-zip", "32MiB", "Maximum size of an imported ZIP file.",
		func(s *Settings) *int64 { return &s.ImportMaxZip }),
	size("import-max-unpacked", "256MiB", "Maximum unpacked size of an imported ZIP file.",
		func(s *Settings) *int64 { return &s.ImportMaxUnpacked }),
	duration("console-session-idle", "12h0m0s", "Idle timeout of console sessions. Active sessions expire after 7 days.",
		func(s *Settings) *time.Duration { return &s.ConsoleSessionIdle }),
	boolean("console-gallery", "off", "Serve /console/gallery, an overview of all console components for developers.",
		func(s *Settings) *bool { return &s.ConsoleGallery }),
	duration("shutdown-delay", "0s", "Time to keep serving after SIGTERM while /readyz fails, so that load balancers can remove the node first.",
		func(s *Settings) *time.Duration { return &s.ShutdownDelay }),
	duration("drain-timeout", "10s", "Time for in-flight requests to complete after SIGTERM; 0s stops immediately.",
		func(s *Settings) *time.Duration { return &s.DrainTimeout }),
	boolean("nacos-env", "off", "Derive settings from the environment variables of the image nacos/nacos-server, such as MODE and NACOS_SERVERS. Settings of Nacre take precedence.",
		func(s *Settings) *bool { return &s.NacosEnv }),
	text("config", "FILE", "", "YAML file with settings, one `name: value` per line.",
		func(s *Settings) *string { return &s.Config }),
}

func text(name, values, def, help string, at func(*Settings) *string) option {
	return option{name: name, values: values, def: def, help: help,
		set: func(s *Settings, v string) error { *at(s) = choice(values, v); return nil },
		get: func(s *Settings) string { return *at(s) }}
}

// path returns an option for a URL path prefix. It adds a leading slash and removes trailing ones.
func path(name, def, help string, at func(*Settings) *string) option {
	o := text(name, "PATH", def, help, at)
	o.set = func(s *Settings, v string) error {
		if v = strings.TrimSpace(v); v != "" {
			v = "/" + strings.Trim(v, "/")
		}
		*at(s) = v
		return nil
	}
	return o
}

func list(name, values, help string, at func(*Settings) *[]string) option {
	return option{name: name, values: values, help: help,
		set: func(s *Settings, v string) error {
			*at(s) = nil
			for item := range strings.SplitSeq(v, ",") {
				if item = strings.TrimSpace(item); item != "" {
					*at(s) = append(*at(s), item)
				}
			}
			return nil
		},
		get: func(s *Settings) string { return strings.Join(*at(s), ",") }}
}

func number(name, def, help string, at func(*Settings) *int) option {
	return option{name: name, values: "NUMBER", def: def, help: help,
		set: func(s *Settings, v string) error {
			n, err := strconv.Atoi(v)
			if err != nil {
				return wrong(name, v, "must be a whole number such as %s", def)
			}
			*at(s) = n
			return nil
		},
		get: func(s *Settings) string { return strconv.Itoa(*at(s)) }}
}

func size(name, def, help string, at func(*Settings) *int64) option {
	return option{name: name, values: "SIZE", def: def, help: help,
		set: func(s *Settings, v string) error {
			n, ok := parseSize(v)
			if !ok {
				return wrong(name, v, "must be a size in bytes, or with a unit (KiB, MiB, GiB, KB, MB, GB), such as %s", FormatSize(10<<20))
			}
			*at(s) = n
			return nil
		},
		get: func(s *Settings) string { return FormatSize(*at(s)) }}
}

func duration(name, def, help string, at func(*Settings) *time.Duration) option {
	return option{name: name, values: "DURATION", def: def, help: help,
		set: func(s *Settings, v string) error {
			d, err := time.ParseDuration(v)
			if err != nil {
				return wrong(name, v, "must be a duration with a unit, such as 10s or 1m")
			}
			*at(s) = d
			return nil
		},
		get: func(s *Settings) string { return at(s).String() }}
}

func boolean(name, def, help string, at func(*Settings) *bool) option {
	return option{name: name, values: onOff, def: def, help: help,
		set: func(s *Settings, v string) error {
			on, ok := ParseSwitch(v)
			if !ok {
				return wrong(name, v, "must be on or off")
			}
			*at(s) = on
			return nil
		},
		get: func(s *Settings) string {
			if *at(s) {
				return "on"
			}
			return "off"
		}}
}

func secret(o option) option { o.secret = true; return o }

func bare(o option) option { o.flag = true; return o }

func setLevel(s *Settings, v string) error {
	switch strings.ToLower(v) {
	case "debug":
		s.LogLevel = slog.LevelDebug
	case "info":
		s.LogLevel = slog.LevelInfo
	case "warn":
		s.LogLevel = slog.LevelWarn
	case "error":
		s.LogLevel = slog.LevelError
	default:
		return wrong("log-level", v, "must be debug, info, warn or error")
	}
	return nil
}

var sizeUnits = []struct {
	suffix string
	bytes  int64
}{
	{"gib", 1 << 30}, {"mib", 1 << 20}, {"kib", 1 << 10},
	{"gb", 1e9}, {"mb", 1e6}, {"kb", 1e3}, {"b", 1}, {"", 1},
}

func parseSize(text string) (int64, bool) {
	low := strings.ToLower(strings.TrimSpace(text))
	for _, u := range sizeUnits {
		digits, ok := strings.CutSuffix(low, u.suffix)
		if !ok {
			continue
		}
		n, err := strconv.ParseInt(strings.TrimSpace(digits), 10, 64)
		if err != nil || n < 0 || n > (1<<62)/u.bytes {
			return 0, false
		}
		return n * u.bytes, true
	}
	return 0, false
}

// FormatSize formats a size for display, such as 10MiB, or as a plain number if it isn't a multiple of a
// unit.
func FormatSize(n int64) string {
	for _, u := range sizeUnits[:3] {
		if n >= u.bytes && n%u.bytes == 0 {
			return strconv.FormatInt(n/u.bytes, 10) + strings.ToUpper(u.suffix[:1]) + "iB"
		}
	}
	return strconv.FormatInt(n, 10)
}
