// Package tlsconf provides TLS for client connections. It reloads the certificate when its files change, and
// detects TLS handshakes so that one port can serve both TLS and plaintext clients.
//
// Traffic between nodes is encrypted with the cluster key instead; see package link.
package tlsconf

import (
	"bytes"
	"context"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"log/slog"
	"os"
	"slices"
	"sync/atomic"
	"time"

	"github.com/nacre-server/nacre/server/base/charset"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
)

// lookEvery is the polling interval for changed files. Polling works no matter how a tool replaces the files.
const lookEvery = 10 * time.Second

// Certificate is the server certificate for client connections.
type Certificate struct {
	certFile, keyFile string
	held              atomic.Pointer[held]
	problem           atomic.Pointer[string]
}

type held struct {
	pair tls.Certificate
	sum  [sha256.Size]byte // checksum of the files
	// truncated means that the chain ends within a certificate, as in a file that is still being written.
	truncated bool
}

// Load reads a certificate chain and its key from PEM files. It returns an Invalid fault if the files can't
// be read or don't contain a matching pair.
func Load(certFile, keyFile string) (*Certificate, error) {
	c := &Certificate{certFile: certFile, keyFile: keyFile}
	h, err := c.read()
	if err != nil {
		return nil, err
	}
	c.held.Store(h)
	return c, nil
}

func (c *Certificate) read() (*held, error) {
	cert, err := os.ReadFile(c.certFile)
	if err != nil {
		return nil, fault.Wrap(fault.Invalid, err, "read certificate: %s", err)
	}
	key, err := os.ReadFile(c.keyFile)
	if err != nil {
		return nil, fault.Wrap(fault.Invalid, err, "read certificate key: %s", err)
	}
	cert, key = charset.Default.Convert(cert), charset.Default.Convert(key)
	h := &held{sum: sha256.Sum256(append(append(cert[:len(cert):len(cert)], 0), key...))}
	if h.pair, err = tls.X509KeyPair(cert, key); err != nil {
		return nil, fault.Wrap(fault.Invalid, err, "%s and %s must be a matching certificate and key in PEM format: %s", c.certFile, c.keyFile, err)
	}
	h.truncated = bytes.Count(cert, []byte("-----BEGIN")) > bytes.Count(cert, []byte("-----END"))
	return h, nil
}

// Run reloads changed files until ctx ends. If the certificate and key don't match, for example because only one of
// them has been replaced so far, the old pair stays in use.
func (c *Certificate) Run(ctx context.Context, log *slog.Logger) error {
	tick := time.NewTicker(lookEvery)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
			c.Reload(log)
		}
	}
}

// Reload reloads the certificate files. If clients would refuse them, the current certificate stays in use.
func (c *Certificate) Reload(log *slog.Logger) {
	h, err := c.read()
	if err == nil && h.sum != c.held.Load().sum {
		err = c.checkReplacement(h)
	}
	before := c.Problem()
	if err != nil {
		text := fault.TextOf(err)
		c.problem.Store(&text)
		if text != before {
			log.Error("loading the new certificate failed, keeping the old one", "error", text, "until", c.Leaf().NotAfter)
		}
		return
	}
	c.problem.Store(nil)
	if h.sum != c.held.Load().sum {
		c.held.Store(h)
		log.Info("new certificate loaded", "names", h.pair.Leaf.DNSNames, "until", h.pair.Leaf.NotAfter)
	}
}

// checkReplacement returns an Invalid fault if clients that accept the current certificate would refuse the next one.
func (c *Certificate) checkReplacement(next *held) error {
	now, current, leaf := clock.System{}.Now(), c.Leaf(), next.pair.Leaf
	var why string
	switch {
	case now.After(current.NotAfter), now.Before(current.NotBefore):
		return nil
	case now.After(leaf.NotAfter):
		why = "expired on " + leaf.NotAfter.Format(time.RFC3339)
	case now.Before(leaf.NotBefore):
		why = "is not valid before " + leaf.NotBefore.Format(time.RFC3339)
	case next.truncated:
		why = "is truncated"
	case !isForServers(leaf):
		why = "is not a server certificate"
	case !keepsAName(current, leaf):
		why = "has none of the names of the certificate in use; if that is intended, restart the server"
	default:
		return nil
	}
	return fault.New(fault.Invalid, "%s %s", c.certFile, why)
}

func isForServers(c *x509.Certificate) bool {
	uses := c.ExtKeyUsage
	return len(uses) == 0 || slices.Contains(uses, x509.ExtKeyUsageServerAuth) || slices.Contains(uses, x509.ExtKeyUsageAny)
}

// keepsAName reports whether some host matches both certificates, or the current one names none.
func keepsAName(current, next *x509.Certificate) bool {
	names := slices.Clone(current.DNSNames)
	for _, ip := range current.IPAddresses {
		names = append(names, ip.String())
	}
	return len(names) == 0 || slices.ContainsFunc(append(names, next.DNSNames...), func(name string) bool {
		return current.VerifyHostname(name) == nil && next.VerifyHostname(name) == nil
	})
}

// Leaf returns the server certificate without its chain.
func (c *Certificate) Leaf() *x509.Certificate { return c.held.Load().pair.Leaf }

// Problem returns why the current files are invalid, or "" if they are in use.
func (c *Certificate) Problem() string {
	if p := c.problem.Load(); p != nil {
		return *p
	}
	return ""
}

// lateRenewal is how long before its expiry a certificate should have been renewed. For short-lived certificates,
// the last quarter of their lifetime applies instead.
const lateRenewal = 21 * 24 * time.Hour

// Due reports whether the renewal of the certificate is overdue.
func (c *Certificate) Due(now clock.Clock) bool { return IsDue(c.Leaf(), now) }

// IsDue is Certificate.Due for any certificate.
func IsDue(c *x509.Certificate, now clock.Clock) bool {
	return c.NotAfter.Sub(now.Now()) < min(lateRenewal, c.NotAfter.Sub(c.NotBefore)/4)
}

// Config returns the TLS configuration of the server: TLS 1.2 or later. It prefers HTTP/1.1, because HTTP/2
// is only served to gRPC clients, which offer nothing else.
func (c *Certificate) Config() *tls.Config {
	return &tls.Config{
		MinVersion:                  tls.VersionTLS12,
		NextProtos:                  []string{"http/1.1", "h2"},
		DynamicRecordSizingDisabled: true, // small initial records would cost a system call each
		GetCertificate: func(*tls.ClientHelloInfo) (*tls.Certificate, error) {
			return &c.held.Load().pair, nil
		},
	}
}
