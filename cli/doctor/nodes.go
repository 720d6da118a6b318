package doctor

import (
	"cmp"
	"crypto/tls"
	"errors"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/nacre-server/nacre/cli/internal/client"
	"github.com/nacre-server/nacre/server/base/clock"
	checks "github.com/nacre-server/nacre/server/base/finding"
)

// node is a server to check.
type node struct {
	name   string
	client *client.Client
}

// members returns the available nodes, each with a client for its own address.
func (e *checker) members(s *client.ClusterState) (list []node) {
	for _, m := range s.Members {
		if m.State != "DOWN" && m.State != "ISOLATION" && m.Address != "" {
			c := *e.server
			scheme, _, _ := strings.Cut(c.URL, "://")
			c.URL = scheme + "://" + m.Address
			list = append(list, node{name: cmp.Or(m.Name, m.Address), client: &c})
		}
	}
	return list
}

// checkNodes checks each node from this machine: its ports, its certificate and its LDAP directory.
func (e *checker) checkNodes(nodes []node) {
	var reached []node
	var hidden, untrusted []string
	for _, n := range nodes {
		_, err := e.status(n.client)
		if request, ok := errors.AsType[*url.Error](err); ok {
			err = request.Err
		}
		_, isUntrusted := errors.AsType[*tls.CertificateVerificationError](err)
		switch {
		case err == nil:
			reached = append(reached, n)
		case isUntrusted:
			untrusted = append(untrusted, n.name+" ("+err.Error()+")")
		case e.down[n.name]:
		case e.isUnready(n):
			e.add(stateWarning, "nodes", "%s was not checked, because it is not ready", n.name)
		default:
			hidden = append(hidden, n.name+" ("+firstLine(err)+")")
		}
	}
	for _, n := range reached {
		// These checks are skipped for the node at the address that the user has passed, because that address has already
		// been checked.
		if !e.isGiven(n.client.URL) {
			e.gRPC(hostOf(n.client.URL), portOf(n.client.URL))
			e.certificateName(n)
		}
	}
	if len(hidden) > 0 {
		e.add(stateWarning, "nodes", "cannot connect to %s from here. SDKs connect to these addresses, so applications must be able to reach all of them", strings.Join(hidden, ", "))
	}
	state := stateError
	// If no node can be reached directly, untrusted certificates are only a warning: the nodes may use a private CA, and
	// be meant to be reached only through a proxy.
	if len(reached) == 0 {
		state = stateWarning
		reached = []node{{name: hostOf(e.server.URL), client: e.server}}
	}
	if len(untrusted) > 0 {
		e.add(state, checks.CheckCertificate, "rejected at %s: replace it, or give its CA to the clients and the proxy", strings.Join(untrusted, ", "))
	}
	e.ldap(reached)
}

func (e *checker) isUnready(n node) bool {
	status, _, _ := e.get(n.client, "/readyz")
	return status == http.StatusServiceUnavailable
}

// isGiven reports whether a URL has the address that the command was given.
func (e *checker) isGiven(base string) bool {
	return hostOf(base) == hostOf(e.server.URL) && portOf(base) == portOf(e.server.URL)
}

// clock compares the server's clock with this machine's clock. Differences between the nodes are checked by the nodes themselves.
func (e *checker) clock() {
	if e.hasProblem(checks.CheckClocks) {
		return
	}
	sent := clock.System{}.Now()
	s, err := e.status(e.server)
	at := time.UnixMilli(s.NowMs)
	ahead, behind := at.Sub(clock.System{}.Now()), sent.Sub(at)
	const fix = "synchronize all machines with the same time server"
	switch {
	case err != nil:
		e.add(stateWarning, checks.CheckClocks, "not compared with this machine: %s", firstLine(err))
	case ahead >= maxClockSkew:
		e.add(stateWarning, checks.CheckClocks, "the server's clock is %s ahead of this machine: %s", ahead.Round(time.Second), fix)
	case behind >= maxClockSkew:
		e.add(stateWarning, checks.CheckClocks, "the server's clock is %s behind this machine: %s", behind.Round(time.Second), fix)
	default:
		e.add(stateOK, checks.CheckClocks, "this machine is in sync with the server")
	}
}
