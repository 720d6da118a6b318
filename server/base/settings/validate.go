package settings

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Validate returns nil if a server can run with s. Otherwise it joins one *Error for each invalid setting.
func (s Settings) Validate() error {
	var errs []error
	add := func(e *Error) {
		if e != nil {
			errs = append(errs, s.sourced(e))
		}
	}
	add(oneOf("mode", s.Mode, ModeStandalone, ModeCluster))
	s.checkCluster(add)
	s.checkStorage(add)
	// This check is needed only in insecure mode. Otherwise, a cluster always requires a key anyway.
	if s.Auth && s.Insecure && s.Mode == ModeCluster && s.ClusterKey == "" && s.ClusterKeyFile == "" {
		add(wrong("auth", "on", "requires a cluster key to sign access tokens: create one with `nacre cluster new-key`"))
	}
	switch {
	case s.TLSCertFile != "" && s.TLSKeyFile == "":
		add(wrong("tls-key-file", "", "is required with tls-cert-file: set the private key of the certificate"))
	case s.TLSKeyFile != "" && s.TLSCertFile == "":
		add(wrong("tls-cert-file", "", "is required with tls-key-file: set the certificate of the key"))
	case s.TLSOnly && s.TLSCertFile == "":
		add(wrong("tls-only", "on", "requires a certificate: set tls-cert-file and tls-key-file"))
	}
	s.checkMasterKey(add)
	s.checkProvider(add)
	s.checkDirectory(add)
	s.checkMail(add)
	add(s.checkNetworkUsers())
	if _, err := s.NacosKey(); err != nil {
		add(wrong("nacos-token-key", masked, "%s", err))
	}
	if s.BackupInterval < time.Second {
		add(wrong("backup-interval", s.BackupInterval.String(), "must be at least 1s; to turn backups off, set backup-dir to off"))
	}
	if on, isSwitch := ParseSwitch(s.BackupDir); on && isSwitch {
		add(wrong("backup-dir", s.BackupDir, "must be a folder, such as /var/backups/nacre, or off"))
	}
	if strings.TrimSpace(s.DataDir) == "" {
		add(wrong("data-dir", s.DataDir, "must be a folder, such as ./data"))
	}
	const everything = "read and change all configurations"
	add(s.checkAddr("http-addr", s.HTTPAddr, "127.0.0.1:8848", s.Auth, "auth is off, so anyone who can reach this address could "+everything))
	if s.GRPCAddr != "" {
		add(s.checkAddr("grpc-addr", s.GRPCAddr, "127.0.0.1:9848", s.Auth, "auth is off, so anyone who can reach this address could "+everything))
	} else if _, port, err := net.SplitHostPort(s.HTTPAddr); err == nil {
		if n, err := strconv.Atoi(port); err == nil && n <= 65535 && n+GRPCOffset > 65535 {
			add(wrong("http-addr", s.HTTPAddr, "leaves no port for gRPC, which SDKs expect at port + %d; use a port up to %d, or set grpc-addr", GRPCOffset, 65535-GRPCOffset))
		}
	}
	if s.DNSAddr != "" {
		// DNS can't have a login, and resolvers usually run on other machines. See dnsWarnings.
		add(s.checkAddr("dns-addr", s.DNSAddr, "127.0.0.1:8853", true, ""))
	}
	if s.ConsoleAddr != "" {
		// The console always requires a login, so any address is allowed.
		add(s.checkAddr("console-addr", s.ConsoleAddr, "127.0.0.1:8080", true, ""))
		if s.ConsoleAddr == s.HTTPAddr && !strings.HasSuffix(s.HTTPAddr, ":0") {
			add(wrong("console-addr", s.ConsoleAddr, "is the same as http-addr, which already serves the console; use another port, or remove this setting"))
		}
	}
	add(checkPath("path-prefix", s.PathPrefix))
	add(checkPath("context-path", s.ContextPath))
	add(oneOf("two-factor", s.TwoFactor, "off", "admins", "all"))
	add(oneOf("udp-push", s.UDPPush, UDPSource, UDPClaimed, UDPOff))
	add(oneOf("log-format", s.LogFormat, LogText, LogJSON))
	add(s.checkSecretKeys())
	add(oneOf("access-log", s.AccessLog, AccessOn, AccessSampled, AccessOff))
	for _, r := range ranges {
		if n := r.get(&s); n < r.min || n > r.max {
			add(wrong(r.name, find(r.name).get(&s), "must be between %s and %s", r.show(r.min), r.show(r.max)))
		}
	}
	if s.ImportMaxUnpacked < s.MaxConfigSize {
		add(wrong("import-max-unpacked", FormatSize(s.ImportMaxUnpacked), "must be at least max-config-size, which is %s", FormatSize(s.MaxConfigSize)))
	}
	if s.ShutdownDelay < 0 || s.ShutdownDelay > 10*time.Minute {
		add(wrong("shutdown-delay", s.ShutdownDelay.String(), "must be between 0s and 10m"))
	}
	if s.DrainTimeout < 0 || s.DrainTimeout > 10*time.Minute {
		add(wrong("drain-timeout", s.DrainTimeout.String(), "must be between 0s and 10m"))
	}
	errs = append(errs, s.checkHealthQuery())
	if s.InstanceHold < 0 || s.InstanceHold > 24*time.Hour {
		add(wrong("instance-hold", s.InstanceHold.String(), "must be between 0s and 24h"))
	}
	if s.HTTPIdleTimeout < time.Second || s.HTTPIdleTimeout > 24*time.Hour {
		add(wrong("http-idle-timeout", s.HTTPIdleTimeout.String(), "must be between 1s and 24h"))
	}
	if s.ConsoleSessionIdle < time.Minute || s.ConsoleSessionIdle > 7*24*time.Hour {
		add(wrong("console-session-idle", s.ConsoleSessionIdle.String(), "must be between 1m and 168h"))
	}
	for name, list := range map[string][]string{"trusted-proxies": s.TrustedProxies, "probe-networks": s.ProbeNetworks} {
		for _, p := range list {
			if _, err := netip.ParseAddr(p); err == nil {
				continue
			}
			if _, err := netip.ParsePrefix(p); err != nil {
				add(wrong(name, p, "must be addresses or networks such as 10.0.0.7 or 10.0.0.0/8"))
			}
		}
	}
	return errors.Join(errs...)
}

var (
	cleanPath = regexp.MustCompile(`^(/[A-Za-z0-9_~-][A-Za-z0-9._~-]*)*$`)
	// ownPaths are path prefixes of this server outside the Nacos APIs.
	ownPaths = []string{"/console", "/static", "/ws", "/nacre", "/livez", "/readyz", "/metrics"}
)

// checkPath validates a URL path prefix.
func checkPath(name, path string) *Error {
	if path != "/" && !cleanPath.MatchString(path) {
		return wrong(name, path, "must be a path of letters, digits, - _ . and ~, such as /nacos")
	}
	if name == "context-path" && slices.Contains(ownPaths, path) {
		return wrong(name, path, "is reserved by the server; use another path")
	}
	return nil
}

// checkProvider validates the settings of the OpenID Connect provider.
func (s Settings) checkProvider(add func(*Error)) {
	if s.OIDCIssuer == "" {
		for _, name := range []string{"oidc-client-id", "oidc-client-secret", "oidc-roles", "oidc-scopes"} {
			if v := find(name).get(&s); v != "" {
				add(wrong(name, v, "is only used with oidc-issuer; set that, or remove this setting"))
			}
		}
		return
	}
	if u, err := url.Parse(s.OIDCIssuer); err != nil || u.Host == "" || u.Scheme != "https" && (u.Scheme != "http" || !loopback(u.Hostname())) {
		add(wrong("oidc-issuer", s.OIDCIssuer, "must be the https:// URL of the provider, such as https://login.example.com/realms/main"))
	}
	if s.OIDCClientID == "" {
		add(wrong("oidc-client-id", "", "is required with oidc-issuer: set the client ID registered with the provider"))
	}
	for _, pair := range s.OIDCRoles {
		if _, role, ok := strings.Cut(pair, "="); !ok || role == "" {
			add(wrong("oidc-roles", pair, "must be group=role, such as admins=ROLE_ADMIN"))
		}
	}
}

// forClusters are settings that only apply to clusters.
var forClusters = []string{"peer-addr", "raft-addr", "gossip-addr", "cluster-conf", "members", "address-server", "cluster-key-file"}

// checkCluster validates the cluster settings.
func (s Settings) checkCluster(add func(*Error)) {
	if len(s.NodeName) > 63 {
		add(wrong("node-name", s.NodeName, "must have at most 63 bytes"))
	}
	if strings.ContainsAny(s.AdvertiseAddr, " /:,") && net.ParseIP(s.AdvertiseAddr) == nil || len(s.AdvertiseAddr) > 200 {
		add(wrong("advertise-addr", s.AdvertiseAddr, "must be a host without a port, such as 10.0.0.1"))
	}
	if s.Mode != ModeCluster {
		for _, name := range forClusters {
			if v := find(name).get(&s); v != "" {
				add(wrong(name, v, "is only used with mode %s; change the mode, or remove this setting", ModeCluster))
			}
		}
		return
	}
	for _, m := range s.Members {
		addr, _, _ := strings.Cut(m, "?")
		if _, port, err := net.SplitHostPort(addr); err == nil {
			if n, err := strconv.Atoi(port); err != nil || n < 1 || n > 65535 {
				add(wrong("members", m, "must be host or host:port with a port up to 65535"))
			}
		}
	}
	if s.ClusterConf == "" && len(s.Members) == 0 && s.AddressServer == "" {
		add(wrong("mode", s.Mode, "requires a member list: set members, cluster-conf or address-server"))
	}
	if u, err := url.Parse(s.AddressServer); s.AddressServer != "" && (err != nil || u.Host == "" || u.Scheme != "http" && u.Scheme != "https") {
		add(wrong("address-server", s.AddressServer, "must be a URL, such as http://10.0.0.1:8080/nacos/serverlist"))
	}
	if key, err := s.Key(); err != nil {
		var e *Error
		errors.As(err, &e)
		add(e)
	} else if key == nil && !s.Insecure {
		add(wrong("cluster-key-file", "", "is required in a cluster: create a key with `nacre cluster new-key`, and set it on all nodes "+
			"with cluster-key-file or %s; or set --insecure to allow anyone who can reach the ports to join", keyEnv))
	}
	_, port, _ := net.SplitHostPort(s.HTTPAddr)
	p, _ := strconv.Atoi(port)
	for _, a := range []struct {
		name, addr string
		offset     int
	}{{"peer-addr", s.PeerAddr, PeerOffset}, {"raft-addr", s.RaftAddr, RaftOffset}, {"gossip-addr", s.GossipAddr, GossipOffset}} {
		if a.addr != "" {
			host, port, err := net.SplitHostPort(a.addr)
			n, bad := strconv.Atoi(port)
			if err != nil || bad != nil || n < 0 || n > 65535 || strings.ContainsAny(host, " /,") {
				add(wrong(a.name, a.addr, "must be host:port, such as 10.0.0.1:%d", 8848+a.offset))
			}
		} else if a.name == "raft-addr" && s.External() {
			continue // not used with an external database
		} else if p != 0 && (p+a.offset < 1 || p+a.offset > 65535) {
			add(wrong("http-addr", s.HTTPAddr, "leaves no port for other nodes at port %+d; use another port, or set %s", a.offset, a.name))
		}
	}
}

// checkAddr validates a listen address. `guarded` is true if clients must log in at this address. If the address is
// unguarded and other machines can reach it, the error includes `why`, which explains the risk.
func (s Settings) checkAddr(name, addr, example string, guarded bool, why string) *Error {
	must := "must be host:port, such as " + example
	host, port, err := net.SplitHostPort(addr)
	if err != nil {
		return wrong(name, addr, "%s", must)
	}
	if n, err := strconv.Atoi(port); err != nil || n < 0 || n > 65535 {
		return wrong(name, addr, "%s, with a port up to 65535", must)
	}
	if !s.Insecure && !guarded && !loopback(host) {
		return wrong(name, addr, "%s; set auth to on, use a loopback address such as 127.0.0.1:%s, or set --insecure to accept the risk",
			why, port)
	}
	return nil
}

// HasPublicDNS reports whether other machines can query services by DNS.
func (s Settings) HasPublicDNS() bool {
	host, _, err := net.SplitHostPort(s.DNSAddr)
	return err == nil && !loopback(host)
}

func (s Settings) dnsWarnings() []string {
	if !s.HasPublicDNS() {
		return nil
	}
	return []string{fmt.Sprintf("DNS needs no login: whoever reaches dns-addr %s can query the addresses of all services, so open it only to your resolvers", s.DNSAddr)}
}

func loopback(host string) bool {
	if host == "localhost" {
		return true
	}
	ip, err := netip.ParseAddr(host)
	return err == nil && ip.Unmap().IsLoopback()
}

func oneOf(name, value string, allowed ...string) *Error {
	if slices.Contains(allowed, value) {
		return nil
	}
	last := len(allowed) - 1
	return wrong(name, value, "must be %s or %s", strings.Join(allowed[:last], ", "), allowed[last])
}

func plain(n int64) string { return strconv.FormatInt(n, 10) }

var ranges = []struct {
	name     string
	get      func(*Settings) int64
	min, max int64
	show     func(int64) string
}{
	{"access-log-rate", func(s *Settings) int64 { return int64(s.AccessLogRate) }, 1, 1e6, plain},
	{"max-config-size", func(s *Settings) int64 { return s.MaxConfigSize }, 1 << 10, 64 << 20, FormatSize},
	{"cluster-size", func(s *Settings) int64 { return int64(s.ClusterSize) }, 0, 1000, plain},
	{"history-retention", func(s *Settings) int64 { return int64(s.HistoryRetention) }, 1, 36500, plain},
	{"history-versions", func(s *Settings) int64 { return int64(s.HistoryVersions) }, 0, 100, plain},
	{"audit-retention", func(s *Settings) int64 { return int64(s.AuditRetention) }, 1, 36500, plain},
	{"audit-max-size", func(s *Settings) int64 { return s.AuditMaxSize }, 1 << 20, 1 << 40, FormatSize},
	{"quota-cluster", func(s *Settings) int64 { return int64(s.QuotaCluster) }, 1, 1e9, plain},
	{"quota-group", func(s *Settings) int64 { return int64(s.QuotaGroup) }, 1, 1e9, plain},
	{"quota-namespace", func(s *Settings) int64 { return int64(s.QuotaNamespace) }, 1, 1e9, plain},
	{"quota-max-size", func(s *Settings) int64 { return s.QuotaMaxSize }, 1, 1 << 30, FormatSize},
	{"max-namespaces", func(s *Settings) int64 { return int64(s.MaxNamespaces) }, 1, 1e6, plain},
	{"max-instances", func(s *Settings) int64 { return int64(s.MaxInstances) }, 1, 1e8, plain},
	{"max-instances-per-service", func(s *Settings) int64 { return int64(s.MaxInstancesPerService) }, 1, 1e7, plain},
	{"max-metadata", func(s *Settings) int64 { return int64(s.MaxMetadata) }, 1024, 1 << 20, plain},
	{"max-services", func(s *Settings) int64 { return int64(s.MaxServices) }, 1, 1e7, plain},
	{"max-services-per-client", func(s *Settings) int64 { return int64(s.MaxServicesPerClient) }, 1, 1e6, plain},
	{"max-subscriptions", func(s *Settings) int64 { return int64(s.MaxSubscriptions) }, 1, 1e9, plain},
	{"max-subscriptions-per-client", func(s *Settings) int64 { return int64(s.MaxSubscriptionsPerClient) }, 1, 1e6, plain},
	{"long-poll-max-waiting", func(s *Settings) int64 { return int64(s.LongPollMaxWaiting) }, 1, 1e7, plain},
	{"grpc-max-message", func(s *Settings) int64 { return s.GRPCMaxMessage }, 64 << 10, 256 << 20, FormatSize},
	{"grpc-max-connections", func(s *Settings) int64 { return int64(s.GRPCMaxConnections) }, 1, 1e7, plain},
	{"grpc-max-connections-per-ip", func(s *Settings) int64 { return int64(s.GRPCMaxConnectionsPerIP) }, 0, 1e7, plain},
	{"grpc-max-rate", func(s *Settings) int64 { return int64(s.GRPCMaxRate) }, 0, 1e7, plain},
	{"rebalance-skew", func(s *Settings) int64 { return int64(s.RebalanceSkew) }, 0, 1e4, plain},
	{"import-max-zip", func(s *Settings) int64 { return s.ImportMaxZip }, 1 << 10, 1 << 30, FormatSize},
	{"import-max-unpacked", func(s *Settings) int64 { return s.ImportMaxUnpacked }, 1 << 10, 1 << 40, FormatSize},
}

func (s *Settings) checkHealthQuery() error {
	if (s.HealthQuery == "") != (s.HealthQueryURL == "") {
		return errors.New("health-query and health-query-url must be set together")
	}
	u, err := url.Parse(s.HealthQueryURL)
	isHTTP := err == nil && u.Host != "" && (u.Scheme == "http" || u.Scheme == "https")
	if s.HealthQueryURL != "" && !isHTTP {
		return errors.New("health-query-url must be a URL such as http://prometheus:9090") // the value may have a password
	}
	return nil
}
