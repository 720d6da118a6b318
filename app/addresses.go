package app

import (
	"cmp"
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

// listen opens all ports. Clients are refused until the server has started.
func (s *Server) listen() (err error) {
	if s.listener, err = web.Listen(s.settings.HTTPAddr); err != nil {
		return fmt.Errorf("%w; if Nacre is already running there, use it or stop it. To run beside another server, such as Nacos, "+
			"change http-addr, for example with --http-addr 127.0.0.1:18848", err)
	}
	s.port = s.listener.Addr().(*net.TCPAddr).Port
	if s.settings.ConsoleAddr != "" {
		if s.console, err = web.Listen(s.settings.ConsoleAddr); err != nil {
			return fmt.Errorf("%w; change console-addr", err)
		}
	}
	if s.grpc, err = web.Listen(s.settings.ClientGRPCAddr(s.port)); err != nil {
		return withPortAdvice(err, "grpc-addr", s.settings.GRPCAddr)
	}
	cfg := web.Config{Settings: s.settings, Clock: s.opts.Clock, Log: s.opts.Log, TLS: s.certificate.tlsConfig(), Storage: s.storage()}
	ports := web.Ports{HTTP: s.listener, Console: s.console, GRPC: s.grpc}
	if s.stopRefusing, err = web.RefuseWhileStarting(cfg, ports, serving.ErrStarting); err != nil {
		return err
	}
	if s.settings.DNSAddr != "" {
		if s.dnsAddr, err = dns.Reserve(s.settings.DNSAddr); err != nil { // the DNS server listens later
			return fmt.Errorf("%w; change dns-addr", err)
		}
	}
	if s.settings.UDPPush != settings.UDPOff {
		if s.udpConn, err = udp.Listen(s.listener.Addr().(*net.TCPAddr)); err != nil {
			s.opts.Log.Warn("UDP push is unavailable, Nacos 1.x clients get changes by polling", "err", err)
		}
	}
	if s.settings.Mode != settings.ModeCluster {
		return nil
	}
	s.cluster = &clusterNode{settings: s.settings, clock: s.opts.Clock, log: s.opts.Log}
	return s.cluster.listen(s.port)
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
func (s *Server) Addr() string { return s.listener.Addr().String() }

// withHost names this machine in an address that stands for all interfaces, such as [::]:8848.
func (s *Server) withHost(addr string) string {
	host, port, _ := net.SplitHostPort(addr)
	if !net.ParseIP(host).IsUnspecified() {
		return addr
	}
	name, _ := os.Hostname() // "" if it is unknown
	return net.JoinHostPort(cmp.Or(s.settings.AdvertiseAddr, name, "localhost"), port)
}

// ConsoleAddr returns the address of the console.
func (s *Server) ConsoleAddr() string {
	if s.console == nil || s.settings.ConsoleShared { // containers may not publish the second port
		return s.Addr()
	}
	return s.console.Addr().String()
}

// GRPCAddr returns the server's gRPC address.
func (s *Server) GRPCAddr() string { return s.grpc.Addr().String() }

// DNSAddr returns the server's DNS address, or "" if DNS is disabled.
func (s *Server) DNSAddr() string { return s.dnsAddr }

// Members returns the members of the cluster, or nil for a standalone server.
func (s *Server) Members() *cluster.Members {
	if s.cluster == nil {
		return nil
	}
	return s.cluster.members
}

// Entry returns this node's entry for a member list.
func (s *Server) Entry() string {
	self := s.cluster.members.Self()
	return fmt.Sprintf("%s?peer_port=%d", self.Addr(), self.PeerPort)
}

// consoleURL returns the URL of the console without a final slash: the setting console-url, or else one with a host name
// that is reachable from other machines if possible.
func (s *Server) consoleURL() string {
	if given := s.settings.ConsoleURL; given != "" {
		return strings.TrimSuffix(given, "/")
	}
	host, port, _ := net.SplitHostPort(s.ConsoleAddr())
	if ip := net.ParseIP(host); ip == nil || ip.IsUnspecified() {
		host = cmp.Or(s.certificate.hostName(), s.settings.AdvertiseAddr, cluster.LocalHost())
	}
	return s.certificate.scheme() + net.JoinHostPort(host, port) + s.settings.PathPrefix
}
