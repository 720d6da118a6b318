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

// clientTLS says how connections of clients are encrypted. The zero value means no TLS.
type clientTLS struct{ certificate *tlsconf.Certificate }

func (c clientTLS) isOn() bool { return c.certificate != nil }

// loadCertificate loads the server certificate, if one is configured.
func loadCertificate(set settings.Settings, c clock.Clock, log *slog.Logger) (clientTLS, error) {
	if set.TLSCertFile == "" {
		return clientTLS{}, nil
	}
	cert, err := tlsconf.Load(set.TLSCertFile, set.TLSKeyFile)
	if err != nil {
		return clientTLS{}, &settings.Error{Setting: "tls-cert-file", Value: set.TLSCertFile, Want: fault.TextOf(err)}
	}
	if cert.Due(c) {
		log.Warn("TLS certificate expires soon or has expired, replace it", "until", cert.Leaf().NotAfter)
	}
	return clientTLS{cert}, nil
}

// reload reloads the certificate files, and logs the result.
func (c clientTLS) reload(log *slog.Logger) {
	if c.isOn() {
		c.certificate.Reload(log)
		if problem := c.certificate.Problem(); problem != "" {
			log.Warn("reload refused, keeping the old certificate", "error", problem)
			return
		}
	}
	log.Info("certificate files reloaded, other settings require a restart", "tls", c.isOn())
}

// config returns the TLS configuration for client connections, or nil without TLS.
func (c clientTLS) config() *tls.Config {
	if !c.isOn() {
		return nil
	}
	return c.certificate.Config()
}

// scheme returns the scheme for URLs in log messages.
func (c clientTLS) scheme() string {
	if !c.isOn() {
		return "http://"
	}
	return "https://"
}

// hostName returns a host name that the certificate is valid for, because browsers reject others. It returns
// "" if there is none.
func (c clientTLS) hostName() string {
	if !c.isOn() {
		return ""
	}
	leaf := c.certificate.Leaf()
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
