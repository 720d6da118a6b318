package app

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"os"
	"strings"

	"github.com/nacre-server/nacre/app/serving"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/cluster"
	"github.com/nacre-server/nacre/server/edge/dns"
	"github.com/nacre-server/nacre/web"
	"github.com/nacre-server/nacre/web/udp"
)

// ports has the sockets of a node.
type ports struct {
	*environment
	tls       clientTLS
	listener  net.Listener
	port      int          // of the listener
	console   net.Listener // nil if the console has no address of its own
	grpc      net.Listener
	dnsAddr   string        // "" if DNS is disabled
	udpConn   *net.UDPConn  // nil if UDP push is disabled
	nodePorts *clusterPorts // nil for a standalone server
	// stopRefusing hands the ports over to the edges; see web.RefuseWhileStarting.
	stopRefusing func()
}

// openPorts opens all ports. Clients are refused until the server has started.
func openPorts(env *environment, keys *keys) (_ *ports, err error) {
	set := env.settings
	p := &ports{environment: env, tls: keys.tls}
	if p.listener, err = env.listen(set.HTTPAddr); err != nil {
		return nil, fmt.Errorf("%w; if Nacre is already running there, use it or stop it. To run beside another server, such as Nacos, "+
			"change http-addr, for example with --http-addr 127.0.0.1:18848", err)
	}
	p.port = portOf(p.listener)
	if set.ConsoleAddr != "" {
		if p.console, err = env.listen(set.ConsoleAddr); err != nil {
			return nil, fmt.Errorf("%w; change console-addr", err)
		}
	}
	if p.grpc, err = env.listen(set.ClientGRPCAddr(p.port)); err != nil {
		return nil, withPortAdvice(err, "grpc-addr", set.GRPCAddr)
	}
	cfg := web.Config{Settings: set, Clock: env.clock, Log: env.log, TLS: p.tls.config(), Storage: env.storage()}
	refused := web.Ports{HTTP: p.listener, Console: p.console, GRPC: p.grpc}
	if p.stopRefusing, err = web.RefuseWhileStarting(cfg, refused, serving.ErrStarting, env.tuning.Timeouts.HandOver); err != nil {
		return nil, err
	}
	env.onClose(func() error {
		p.stopRefusing()
		return nil
	})
	if set.DNSAddr != "" {
		if p.dnsAddr, err = dns.Reserve(set.DNSAddr); err != nil { // the DNS server listens later
			return nil, fmt.Errorf("%w; change dns-addr", err)
		}
	}
	if set.UDPPush != settings.UDPOff {
		if p.udpConn, err = udp.Listen(p.listener.Addr().(*net.TCPAddr)); err != nil {
			env.log.Warn("UDP push is unavailable, Nacos 1.x clients get changes by polling", "err", err)
		} else {
			env.onClose(func() error { return ignoreClosed(p.udpConn.Close()) })
		}
	}
	if set.Mode == settings.ModeCluster {
		if p.nodePorts, err = openClusterPorts(env, p.port); err != nil {
			return nil, err
		}
	}
	return p, nil
}

// clusterPorts has the sockets for other nodes, and what a node needs to find and to trust them.
type clusterPorts struct {
	key          []byte
	lookup       *cluster.Lookup
	peerListener net.Listener
	raftListener net.Listener // nil with an external database, which doesn't use raft
	gossipAddr   string
}

// openClusterPorts opens the ports for other nodes. httpPort is the port at which they look for this node.
func openClusterPorts(env *environment, httpPort int) (*clusterPorts, error) {
	set := env.settings
	key, err := set.Key()
	if err != nil {
		return nil, err
	}
	if key == nil {
		env.log.Warn("no cluster key set (--insecure): anyone who can reach the cluster ports can join")
	}
	list := cluster.LookupConfig{File: set.ClusterConf, URL: set.AddressServer, Port: httpPort}
	if list.List, err = cluster.ParseMembers(set.Members, httpPort); err != nil {
		return nil, &settings.Error{Setting: "members", Value: strings.Join(set.Members, ","), Want: err.Error()}
	}
	peerAddr, raftAddr, gossipAddr := set.NodeAddrs(httpPort)
	p := &clusterPorts{key: key, lookup: cluster.NewLookup(list), gossipAddr: gossipAddr}
	if p.peerListener, err = env.listen(peerAddr); err != nil {
		return nil, withPortAdvice(err, "peer-addr", set.PeerAddr)
	}
	if !set.External() {
		if p.raftListener, err = env.listen(raftAddr); err != nil {
			return nil, withPortAdvice(err, "raft-addr", set.RaftAddr)
		}
	}
	return p, nil
}

// listen opens a TCP port, which is closed with the server.
func (s *environment) listen(addr string) (net.Listener, error) {
	ln, err := web.Listen(addr)
	if err != nil {
		return nil, err
	}
	s.onClose(func() error { return ignoreClosed(ln.Close()) })
	return ln, nil
}

func portOf(ln net.Listener) int { return ln.Addr().(*net.TCPAddr).Port }

func ignoreClosed(err error) error {
	if errors.Is(err, net.ErrClosed) {
		return nil
	}
	return err
}

// withPortAdvice adds the fix to the error of opening the port of a setting. If the setting has no value, the port is at
// the offset from the HTTP port where SDKs or other nodes expect it, so the advice is to move all ports together.
func withPortAdvice(err error, setting, value string) error {
	if value != "" {
		return fmt.Errorf("%w; change %s", err, setting)
	}
	return fmt.Errorf("%w; the port of %s follows from the HTTP port, so change http-addr; "+
		"nodes on one machine need HTTP ports at least 2 apart, such as 8850, 8860 and 8870", err, setting)
}

// Addr returns the server's HTTP address.
func (s *ports) Addr() string { return s.listener.Addr().String() }

// withHost names this machine in an address that stands for all interfaces, such as [::]:8848.
func (s *environment) withHost(addr string) string {
	host, port, _ := net.SplitHostPort(addr)
	if !net.ParseIP(host).IsUnspecified() {
		return addr
	}
	name, _ := os.Hostname() // "" if it is unknown
	return net.JoinHostPort(cmp.Or(s.settings.AdvertiseAddr, name, "localhost"), port)
}

// ConsoleAddr returns the address of the console.
func (s *ports) ConsoleAddr() string {
	if s.console == nil || s.settings.ConsoleShared { // containers may not publish the second port
		return s.Addr()
	}
	return s.console.Addr().String()
}

// GRPCAddr returns the server's gRPC address.
func (s *ports) GRPCAddr() string { return s.grpc.Addr().String() }

// DNSAddr returns the server's DNS address, or "" if DNS is disabled.
func (s *ports) DNSAddr() string { return s.dnsAddr }

// consoleURL returns the URL of the console without a final slash: the setting console-url, or else one with a host name
// that is reachable from other machines if possible.
func (s *ports) consoleURL() string {
	if given := s.settings.ConsoleURL; given != "" {
		return strings.TrimSuffix(given, "/")
	}
	host, port, _ := net.SplitHostPort(s.ConsoleAddr())
	if ip := net.ParseIP(host); ip == nil || ip.IsUnspecified() {
		host = cmp.Or(s.tls.hostName(), s.settings.AdvertiseAddr, cluster.LocalHost())
	}
	return s.tls.scheme() + net.JoinHostPort(host, port) + s.settings.PathPrefix
}
