package client

import (
	"crypto/tls"
	"crypto/x509"
	"net"
	"strings"

	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/server/base/settings"
)

// LocalSettings returns the settings that a server on this machine may have: those of the command's environment, as in a container,
// and those of the packages' service. They can be incomplete, because invalid settings and unreadable files are ignored.
func LocalSettings(env *command.Env) []settings.Settings {
	own, _, _ := settings.Load(settings.Input{Environ: env.Environ, Service: true})
	return []settings.Settings{own, serviceSettings(settings.ServiceFile)}
}

func serviceSettings(file string) settings.Settings {
	// Other settings may be invalid while the service still runs.
	s, _, _ := settings.Load(settings.Input{Flags: map[string]string{"config": file}, Service: true})
	return s
}

// useLocalTLS connects to this machine's service with TLS if its settings require that. It trusts the service's own
// certificate, which rarely names 127.0.0.1. For users who can't read these files, it changes nothing.
func (c *Client) useLocalTLS(settingsFile string) {
	s := serviceSettings(settingsFile)
	host, port, err := net.SplitHostPort(s.HTTPAddr)
	if err != nil || !s.TLSOnly {
		return
	}
	pair, err := tls.LoadX509KeyPair(s.TLSCertFile, s.TLSKeyFile)
	if err != nil {
		return
	}
	if host == "" || net.ParseIP(host).IsUnspecified() {
		host = "127.0.0.1"
	}
	c.URL = "https://" + net.JoinHostPort(host, port)
	c.Nodes = []string{c.URL}
	config := c.Transport.TLSClientConfig
	if config.RootCAs == nil {
		config.RootCAs = systemRoots()
	}
	config.RootCAs.AddCert(pair.Leaf)
	switch {
	case len(pair.Leaf.DNSNames) > 0:
		config.ServerName = strings.Replace(pair.Leaf.DNSNames[0], "*", "nacre", 1)
	case len(pair.Leaf.IPAddresses) > 0:
		config.ServerName = pair.Leaf.IPAddresses[0].String()
	}
}

func systemRoots() *x509.CertPool {
	pool, err := x509.SystemCertPool()
	if err != nil {
		return x509.NewCertPool()
	}
	return pool
}
