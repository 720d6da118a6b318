package app

import (
	"crypto/tls"
	"log/slog"
	"strings"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/base/tlsconf"
)

// certificate is the server certificate for client connections. Its methods accept nil, which means no TLS.
type certificate struct{ *tlsconf.Certificate }

// loadCertificate loads the server certificate. It returns nil if none is configured.
func loadCertificate(set settings.Settings, c clock.Clock, log *slog.Logger) (*certificate, error) {
	if set.TLSCertFile == "" {
		return nil, nil
	}
	cert, err := tlsconf.Load(set.TLSCertFile, set.TLSKeyFile)
	if err != nil {
		return nil, &settings.Error{Setting: "tls-cert-file", Value: set.TLSCertFile, Want: fault.TextOf(err)}
	}
	if cert.Due(c) {
		log.Warn("TLS certificate expires soon or has expired, replace it", "until", cert.Leaf().NotAfter)
	}
	return &certificate{cert}, nil
}

// reload reloads the certificate files, and logs the result.
func (c *certificate) reload(log *slog.Logger) {
	if c != nil {
		c.Reload(log)
		if problem := c.Problem(); problem != "" {
			log.Warn("reload refused, keeping the old certificate", "error", problem)
			return
		}
	}
	log.Info("certificate files reloaded, other settings require a restart", "tls", c != nil)
}

// tlsConfig returns the TLS configuration for client connections, or nil without TLS.
func (c *certificate) tlsConfig() *tls.Config {
	if c == nil {
		return nil
	}
	return c.Config()
}

// scheme returns the scheme for URLs in log messages.
func (c *certificate) scheme() string {
	if c == nil {
		return "http://"
	}
	return "https://"
}

// hostName returns a host name that the certificate is valid for, because browsers reject others. It returns
// "" if there is none.
func (c *certificate) hostName() string {
	if c == nil {
		return ""
	}
	leaf := c.Leaf()
	for _, name := range leaf.DNSNames {
		if !strings.Contains(name, "*") {
			return name
		}
	}
	for _, ip := range leaf.IPAddresses {
		if !ip.IsUnspecified() && !ip.IsLoopback() {
			return ip.String()
		}
	}
	return ""
}
