package client

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/server/base/fault"
)

// probeTimeout limits the wait for a node of a list that doesn't respond.
const probeTimeout = 2 * time.Second

const defaultPort = "8848"

// parseNodes returns the addresses in a comma-separated list. One without a scheme has that of the previous one.
// If the first has none, the list is read as SDKs do: with HTTP, and by default with the port 8848.
// `from` names the flag or variable that supplied the list. With onlyTLS, all addresses get HTTPS, also those with http://.
func parseNodes(from, list string, onlyTLS bool) (nodes []string, _ error) {
	scheme := "http"
	first, _, _ := strings.Cut(list, ",")
	isBare := !strings.Contains(first, "://")
	for address := range strings.SplitSeq(list, ",") {
		address = strings.TrimSpace(address)
		if address == "" && len(nodes) > 0 {
			continue
		}
		hasScheme := strings.Contains(address, "://")
		if !hasScheme {
			address = scheme + "://" + address
		}
		u, err := url.Parse(address)
		if err != nil || !slices.Contains([]string{"http", "https"}, u.Scheme) || u.Host == "" {
			return nil, command.Usage("%s is %q, must be a server address such as %s, or several separated by commas", from, list, DefaultServer)
		}
		if isBare && !hasScheme && u.Port() == "" {
			u.Host = net.JoinHostPort(u.Hostname(), defaultPort)
		}
		if onlyTLS {
			u.Scheme = "https"
		}
		scheme = u.Scheme
		u.Path = strings.TrimRight(u.Path, "/")
		u.RawQuery = ""
		u.Fragment = ""
		nodes = append(nodes, u.String())
	}
	return nodes, nil
}

// CompleteAddresses adds the default scheme and port to a list of addresses. It returns an invalid list unchanged.
func CompleteAddresses(list string) string {
	nodes, err := parseNodes("", list, false)
	if err != nil {
		return list
	}
	return strings.Join(nodes, ",")
}

// fitness is how much a node can do. Higher is better.
type fitness int

const (
	unreachable fitness = iota
	responds
	servesReads
	servesWrites
)

// NodesError means that no node of a list responds. It has the reason for each.
type NodesError []string

// Error implements error.
func (e NodesError) Error() string {
	return fmt.Sprintf("none of the %d nodes can be reached:\n  %s", len(e), strings.Join(e, "\n  "))
}

// Class implements command.Classified.
func (NodesError) Class() (string, fault.Code) {
	return fault.Unavailable.String(), command.CodeUnreachable
}

// chooseNode returns the first of the nodes that can do the most, or an error if none responds.
func (c *Client) chooseNode(ctx context.Context) (string, error) {
	type result struct {
		fitness fitness
		err     error
	}
	probes, cancel := context.WithTimeout(ctx, max(probeTimeout, c.hintTimeout))
	defer cancel()
	results := make([]chan result, len(c.Nodes))
	for i, node := range c.Nodes {
		results[i] = make(chan result, 1)
		go func() { // ends with the context
			f, err := (&Client{URL: node, Transport: c.Transport.Clone()}).fitness(probes)
			results[i] <- result{f, err}
		}()
	}
	chosen, best := "", unreachable
	var failures []string
	for i, node := range c.Nodes {
		switch r := <-results[i]; {
		case r.fitness == servesWrites:
			return node, nil
		case r.fitness > best:
			chosen, best = node, r.fitness
		case r.err != nil:
			reason, _, _ := strings.Cut((&Client{URL: node}).ConnectionError(ctx, r.err).Error(), "\n")
			failures = append(failures, reason)
		}
	}
	if chosen == "" {
		return "", NodesError(failures)
	}
	return chosen, nil
}

func (c *Client) fitness(ctx context.Context) (fitness, error) {
	defer c.Transport.CloseIdleConnections()
	status, _, err := c.Probe(ctx, "/readyz")
	if err != nil {
		return unreachable, err
	}
	if status == http.StatusOK {
		return servesWrites, nil
	}
	if status, _, _ := c.Probe(ctx, "/readyz?for=reads"); status == http.StatusOK {
		return servesReads, nil
	}
	return responds, nil
}

// do sends a request for c.URL. If no connection can be made, so that nothing was sent, this and later requests go to
// another node. A ticket is valid on one node only.
func (c *Client) do(req *http.Request) (*http.Response, error) {
	if c.URL != c.chosen {
		return c.roundTrip(req)
	}
	node := c.Node()
	resp, err := c.sendTo(node, req)
	if failed, ok := errors.AsType[*net.OpError](err); !ok || failed.Op != "dial" || c.ticket != "" {
		return resp, err
	}
	next, none := c.chooseNode(req.Context())
	if none != nil || next == node {
		return nil, err
	}
	c.current.Store(&next)
	c.Warn(fmt.Sprintf("cannot connect to %s, continuing with %s", node, next))
	return c.sendTo(next, req)
}

// sendTo sends a copy of a request for c.URL to a node.
func (c *Client) sendTo(node string, req *http.Request) (_ *http.Response, err error) {
	req = req.Clone(req.Context())
	req.Host = ""
	if req.URL, err = url.Parse(node + strings.TrimPrefix(req.URL.String(), c.URL)); err != nil {
		return nil, err
	}
	if req.GetBody != nil {
		if req.Body, err = req.GetBody(); err != nil {
			return nil, err
		}
	}
	return c.roundTrip(req)
}

// Node returns the address of the node that gets the requests. It differs from URL after a failover.
func (c *Client) Node() string {
	if c.URL != c.chosen {
		return c.URL
	}
	return *c.current.Load()
}

// OnNode returns a copy of c that sends all requests to one of the nodes, and doesn't fail over.
func (c *Client) OnNode(node string) *Client {
	other := *c
	other.URL = node
	other.chosen = ""
	return &other
}
