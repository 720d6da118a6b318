// Package link creates the connections between the nodes of a cluster. Both sides prove that they have the
// cluster key and identify themselves in a handshake. If one node refuses the other, both log the reason.
//
// All nodes derive the same certificate authority from the key, and each node issues itself an in-memory
// certificate at start. Connections use TLS 1.3 with verification on both sides. Without a key (--insecure),
// the same handshake runs over plain TCP.
package link

import (
	"context"
	"crypto/rand"
	"crypto/tls"
	"encoding/hex"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"sync"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/rawio"
)

const (
	// helloTimeout limits the TLS handshake and the exchange of hello messages.
	helloTimeout = 5 * time.Second
	// maxHandshakes is how many handshakes may run concurrently. Further connections wait in the kernel.
	maxHandshakes = 128
	// maxHandshakesPerAddress is how many concurrent handshakes one address may have. Further connections from it are
	// closed immediately.
	maxHandshakesPerAddress = 32
	// repeatLogInterval is the minimum interval between identical log messages about a node.
	repeatLogInterval = 30 * time.Second
)

// Identity identifies a node.
type Identity struct {
	// Node is the node's ID.
	Node string
	// Cluster is the ID of its cluster, or "" if it has none.
	Cluster string
	ClusterStatus
}

// ClusterStatus is what a node reports about its cluster when it connects to another node. If the two nodes belong to
// different clusters, they use it to decide which cluster may serve clients.
type ClusterStatus struct {
	Voters int `json:"voters,omitempty"`
	// Waiting means that the node doesn't serve, because of another cluster or before it has looked for one.
	Waiting bool `json:"waiting,omitempty"`
	// Replaces is the ID of the cluster from which the node's cluster was recovered.
	Replaces string `json:"replaces,omitempty"`
}

// Config configures a Link. Self is required.
type Config struct {
	// Key is the cluster key. If nil, connections use plain TCP.
	Key []byte
	// Self returns the current identity of this node.
	Self func() Identity
	// Level is this node's journal level. Nodes below Oldest are refused.
	Level, Oldest int
	// ConfirmLevel, if not nil, is called with the ID of each node whose handshake states no level, and which may thus be
	// below Oldest. An error refuses that node.
	ConfirmLevel func(ctx context.Context, node string) error
	// CheckCaller is like ConfirmLevel, but only for incoming connections.
	CheckCaller func(node string) error
	// Met, if not nil, is called with each node that answers Dial, even if it is refused. It must not block.
	Met   func(addr string, peer Identity)
	Log   *slog.Logger // default: slog.Default
	Clock clock.Clock  // default: clock.System
}

// Link connects this node with others. It is safe for concurrent use.
type Link struct {
	cfg            Config
	run            string // distinguishes this process from others with a copy of the same data
	client, server *tls.Config
	helloTimeout   time.Duration

	mu         sync.Mutex
	lastLogged map[string]time.Time // when each message was last logged
}

// New creates a Link. It fails if the key is too short.
func New(cfg Config) (*Link, error) {
	if cfg.Log == nil {
		cfg.Log = slog.Default()
	}
	if cfg.Clock == nil {
		cfg.Clock = clock.System{}
	}
	var raw [8]byte
	_, _ = rand.Read(raw[:]) // never fails
	l := &Link{cfg: cfg, helloTimeout: helloTimeout, run: hex.EncodeToString(raw[:]), lastLogged: make(map[string]time.Time)}
	if cfg.Key == nil {
		return l, nil
	}
	var err error
	l.client, l.server, err = tlsConfigs(cfg.Key)
	return l, err
}

// Codes of the Denied faults of Dial.
const (
	CodeOtherKey     fault.Code = "other-cluster-key"
	CodeOtherCluster fault.Code = "other-cluster"
	CodeTooOld       fault.Code = "too-old"
)

// ErrSelf is returned by Dial for an address of this process.
var ErrSelf = errors.New("address of this node")

// Conn is a connection to a node that was accepted in the handshake.
type Conn struct {
	net.Conn
	peer Identity
}

// Peer returns the other node's ID.
func (c *Conn) Peer() string { return c.peer.Node }

// Cluster returns the ID of the other node's cluster when it connected, or "" if it had none.
func (c *Conn) Cluster() string { return c.peer.Cluster }

// Dial connects to the node at addr. If one of the nodes refuses the other, it returns a Denied fault and
// logs the reason. If the node can't be reached, it returns an Unavailable fault. The error wraps ErrSelf if
// addr belongs to this process.
func (l *Link) Dial(ctx context.Context, addr string) (*Conn, error) {
	ctx, cancel := context.WithTimeout(ctx, l.helloTimeout)
	defer cancel()
	nc, err := new(net.Dialer).DialContext(ctx, "tcp", addr)
	if err != nil {
		return nil, fault.Wrap(fault.Unavailable, err, "no node reachable at %s", addr)
	}
	c, err := l.handshake(ctx, addr, nc)
	if err != nil {
		_ = nc.Close()
		return nil, l.refused(addr, err)
	}
	return c, nil
}

// refused converts a handshake error to a fault and logs the reason if there is one.
func (l *Link) refused(addr string, err error) error {
	reason := l.explain(err)
	if reason == "" {
		return fault.Wrap(fault.Unavailable, err, "node at %s does not respond", addr)
	}
	if !errors.Is(err, ErrSelf) {
		l.warnLimited("connection to node failed", addr, reason)
	}
	return fault.Wrap(fault.Denied, err, "node at %s: %s", addr, reason).WithCode(codeOf(err))
}

// handshake runs the handshake on the dialing side.
func (l *Link) handshake(ctx context.Context, addr string, nc net.Conn) (*Conn, error) {
	raw := nc // nc is replaced below
	stop := context.AfterFunc(ctx, func() { _ = raw.SetDeadline(clock.Mono()) })
	defer stop()
	limitUnsent(nc)
	nc = rawio.Wrap(nc)
	if l.client != nil {
		t := tls.Client(nc, l.client)
		if err := t.HandshakeContext(ctx); err != nil {
			return nil, err
		}
		nc = t
	}
	me := l.cfg.Self()
	if err := writeHello(nc, hello{Version: version, Node: me.Node, Cluster: me.Cluster, Run: l.run, Level: l.cfg.Level}); err != nil {
		return nil, err
	}
	h, err := readHello(nc)
	if err != nil {
		return nil, err
	}
	if l.cfg.Met != nil {
		l.cfg.Met(addr, Identity{Node: h.Node, Cluster: h.Cluster, ClusterStatus: h.ClusterStatus})
	}
	if h.Refused != "" {
		reason := &refusal{text: h.Refused, self: h.Run == l.run}
		if h.isOtherCluster(me) {
			reason.code = CodeOtherCluster
		}
		return nil, reason
	}
	if reason := l.checkHello(ctx, h); reason != nil {
		return nil, reason
	}
	if !stop() {
		return nil, ctx.Err()
	}
	return &Conn{Conn: nc, peer: Identity{Node: h.Node, Cluster: h.Cluster}}, nil
}

// accept runs the handshake on the accepting side.
func (l *Link) accept(nc net.Conn) (*Conn, error) {
	ctx, cancel := context.WithTimeout(context.Background(), l.helloTimeout)
	defer cancel()
	_ = nc.SetDeadline(clock.Mono().Add(l.helloTimeout))
	limitUnsent(nc)
	nc = rawio.Wrap(nc)
	me := l.cfg.Self()
	answer := hello{Version: version, Node: me.Node, Cluster: me.Cluster, Run: l.run, Level: l.cfg.Level, ClusterStatus: me.ClusterStatus}
	if l.server != nil {
		t := tls.Server(nc, l.server)
		if err := t.Handshake(); err != nil {
			var record tls.RecordHeaderError
			if errors.As(err, &record) && record.Conn != nil {
				answer.Refused = "the other node has a cluster key, this node has none"
				_ = writeHello(nc, answer) // in plain text, so that the other side can read it
			}
			return nil, err
		}
		nc = t
	}
	h, err := readHello(nc)
	if errors.Is(err, errNoHello) {
		answer.Refused = "invalid handshake"
		_ = writeHello(nc, answer) // so that a TLS client notices the mismatch
	}
	if err != nil {
		return nil, err
	}
	reason := l.checkHello(ctx, h)
	if reason == nil && h.Level == 0 && l.cfg.CheckCaller != nil {
		reason = refusalFor(l.cfg.CheckCaller(h.Node))
	}
	if reason != nil {
		answer.Refused = reason.text
	}
	if err := writeHello(nc, answer); err != nil {
		return nil, err
	}
	if reason != nil {
		return nil, reason
	}
	if err := nc.SetDeadline(time.Time{}); err != nil {
		return nil, err
	}
	return &Conn{Conn: nc, peer: Identity{Node: h.Node, Cluster: h.Cluster}}, nil
}

// refusal is the reason why one side rejected the handshake.
type refusal struct {
	text string
	self bool
	code fault.Code
}

func (r *refusal) Error() string { return r.text }

// Is makes errors.Is(err, ErrSelf) report connections of this process to itself.
func (r *refusal) Is(err error) bool { return r.self && err == ErrSelf }

// checkHello returns the reason for refusing the node that sent h, or nil if the node is accepted.
func (l *Link) checkHello(ctx context.Context, h hello) *refusal {
	me := l.cfg.Self()
	switch {
	case h.Version != version:
		return &refusal{text: fmt.Sprintf("incompatible protocol versions: node %s uses %d, node %s uses %d", h.Node, h.Version, me.Node, version)}
	case h.Run == l.run:
		return &refusal{text: ErrSelf.Error(), self: true}
	case h.Node == me.Node:
		return &refusal{text: fmt.Sprintf("duplicate node ID %s: a data folder was copied; start one of the nodes with an empty folder", h.Node)}
	case h.isOtherCluster(me):
		text := fmt.Sprintf("node %s belongs to cluster %s, node %s to cluster %s", h.Node, h.Cluster, me.Node, me.Cluster)
		return &refusal{code: CodeOtherCluster, text: text}
	}
	return l.checkLevel(ctx, h, me)
}

func (h hello) isOtherCluster(me Identity) bool {
	return h.Cluster != "" && me.Cluster != "" && h.Cluster != me.Cluster
}

// codeOf returns the code for a failed handshake, or "" if it has another cause.
func codeOf(err error) fault.Code {
	if reason, ok := errors.AsType[*refusal](err); ok {
		return reason.code
	}
	if isForeignCertificate(err) || isRejectedCertificate(err) {
		return CodeOtherKey
	}
	return ""
}

func isForeignCertificate(err error) bool {
	var verify *tls.CertificateVerificationError
	return errors.As(err, &verify) || errors.Is(err, errForeign)
}

func isRejectedCertificate(err error) bool {
	var alert tls.AlertError
	var remote *net.OpError
	return errors.As(err, &alert) || errors.As(err, &remote) && remote.Op == "remote error"
}

// explain describes why a handshake failed. It returns "" if the connection was merely lost.
func (l *Link) explain(err error) string {
	var reason *refusal
	var record tls.RecordHeaderError
	switch {
	case errors.As(err, &reason):
		return reason.text
	case isForeignCertificate(err):
		return "different cluster key"
	case isRejectedCertificate(err):
		return "certificate rejected: the cluster keys differ"
	case errors.As(err, &record):
		return "no TLS: the other node has no cluster key, or is not a Nacre node"
	case errors.Is(err, errNoHello):
		return "no handshake: the other node has a cluster key and this node has none, or it is not a Nacre node"
	}
	return ""
}

// warnLimited logs a warning. Identical warnings about the same host are logged at most once per repeatLogInterval.
func (l *Link) warnLimited(message, addr, reason string) {
	host, _, err := net.SplitHostPort(addr)
	if err != nil {
		host = addr
	}
	now := clock.Mono()
	l.mu.Lock()
	last, ok := l.lastLogged[message+host+reason]
	skip := ok && now.Sub(last) < repeatLogInterval
	if !skip {
		if len(l.lastLogged) >= 1000 { // limits memory, because anyone can connect
			clear(l.lastLogged)
		}
		l.lastLogged[message+host+reason] = now
	}
	l.mu.Unlock()
	if !skip {
		l.cfg.Log.Warn(message, "addr", addr, "why", reason)
	}
}
