package cluster

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"log/slog"
	"net"
	"os"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/hashicorp/memberlist"

	"github.com/nacre-server/nacre/server/cluster/link"
)

const (
	// probeInterval is how often this node probes another node. It probes the nodes in rotation.
	probeInterval = 500 * time.Millisecond
	// probeTimeout is how long a probe may take before other nodes are asked to probe.
	probeTimeout = 300 * time.Millisecond
	// unconfirmedFactor is how many times longer a silent node is given if no other node confirms the silence. Memberlist also
	// expects confirmations from processes that ended in the last 30 seconds. With its default of 6, a failure soon after
	// a restart would be declared almost four seconds later.
	unconfirmedFactor = 2
	// leaveTimeout limits leaving the gossip group and announcing changes.
	leaveTimeout = time.Second
)

// gossip connects Members to memberlist. memberlist calls the methods of gossip while holding its own locks,
// and these methods acquire the lock of Members. So never call memberlist while holding the lock of Members.
type gossip struct {
	m    *Members
	list *memberlist.Memberlist
	meta atomic.Pointer[[]byte]
	// closed is set after this node has left the gossip group.
	closed atomic.Bool
}

// gossipName identifies a process of a node. A restarted node has a new name, so its new address causes no
// conflict.
func gossipName(id, run string) string { return id + "." + run }

func newGossip(m *Members) (*gossip, error) {
	host, portText, err := net.SplitHostPort(m.cfg.Gossip)
	if err != nil {
		return nil, err
	}
	port, err := strconv.Atoi(portText)
	if err != nil {
		return nil, err
	}
	bind, err := resolve(host)
	if err != nil {
		return nil, err
	}
	g := &gossip{m: m}
	logger := log.New(logWriter{m.cfg.Log}, "", 0)
	transport, err := memberlist.NewNetTransport(&memberlist.NetTransportConfig{BindAddrs: []string{bind}, BindPort: port, Logger: logger})
	for range 10 {
		if err == nil || port != 0 {
			break // retry only for port 0: the chosen port may be taken for UDP
		}
		transport, err = memberlist.NewNetTransport(&memberlist.NetTransportConfig{BindAddrs: []string{bind}, Logger: logger})
	}
	if err != nil {
		return nil, fmt.Errorf("listen for gossip on %s: %w; change gossip-addr", m.cfg.Gossip, err)
	}
	m.self.GossipPort = transport.GetAutoBindPort()
	advertise, err := resolve(m.self.Host)
	if err != nil {
		return nil, errors.Join(err, transport.Shutdown())
	}
	c := memberlist.DefaultLANConfig()
	c.Name = gossipName(m.self.ID, m.self.Run)
	c.Transport, c.BindAddr, c.BindPort = transport, bind, m.self.GossipPort
	c.AdvertiseAddr, c.AdvertisePort = advertise, m.self.GossipPort
	c.ProbeInterval, c.ProbeTimeout = probeInterval, probeTimeout
	c.SuspicionMult = max(c.SuspicionMult, int(m.cfg.MinSilence/probeInterval)) // memberlist counts in probe intervals
	c.SuspicionMaxTimeoutMult = unconfirmedFactor
	c.TCPTimeout = 3 * time.Second
	c.GossipInterval = 100 * time.Millisecond
	c.PushPullInterval = 10 * time.Second
	c.EnableCompression = false // it would allocate 64 KiB for each ping
	c.Delegate, c.Events, c.Alive, c.Ping = g, g, g, g
	c.Logger = logger
	c.DNSConfigPath = os.DevNull // addresses are already resolved
	if m.cfg.Key != nil {
		if c.SecretKey, err = link.Derive(m.cfg.Key, "gossip 1"); err != nil {
			return nil, errors.Join(err, transport.Shutdown())
		}
	}
	if err := g.set(m.self.wire()); err != nil {
		return nil, errors.Join(err, transport.Shutdown())
	}
	if g.list, err = memberlist.Create(c); err != nil {
		return nil, errors.Join(err, transport.Shutdown())
	}
	return g, nil
}

// resolve returns an IP address of host, or the wildcard address if host is empty.
func resolve(host string) (string, error) {
	if host == "" {
		return "0.0.0.0", nil
	}
	if ip := net.ParseIP(host); ip != nil {
		return host, nil
	}
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	addrs, err := net.DefaultResolver.LookupHost(ctx, host)
	if err != nil {
		return "", fmt.Errorf("resolve %q: %w", host, err)
	}
	return addrs[0], nil
}

// set sets the metadata of this node. It fails if w exceeds memberlist's size limit.
func (g *gossip) set(w wireMember) error {
	b, err := json.Marshal(w)
	if err == nil && len(b) > memberlist.MetaMaxSize {
		err = fmt.Errorf("gossip metadata has %d bytes, the limit is %d", len(b), memberlist.MetaMaxSize)
	}
	if err == nil {
		g.meta.Store(&b)
	}
	return err
}

// announce sends this node's metadata to the other nodes if it has changed.
func (g *gossip) announce(w wireMember) {
	before := *g.meta.Load()
	if err := g.set(w); err != nil {
		g.m.cfg.Log.Error("gossip broadcast failed", "error", err)
		return
	}
	if string(before) == string(*g.meta.Load()) {
		return
	}
	if err := g.list.UpdateNode(leaveTimeout); err != nil {
		g.m.cfg.Log.Debug("gossip broadcast is slow", "error", err)
	}
}

// join joins the gossip group of the node at addr.
func (g *gossip) join(addr string) error {
	_, err := g.list.Join([]string{addr})
	return err
}

// leave announces to the other nodes that this one is leaving, and stops gossip.
func (g *gossip) leave() error {
	if g.closed.Load() {
		return nil
	}
	if err := g.list.Leave(leaveTimeout); err != nil {
		g.m.cfg.Log.Debug("leaving the gossip group failed", "error", err)
	}
	return g.close()
}

func (g *gossip) close() error {
	g.closed.Store(true)
	return g.list.Shutdown()
}

// silenceTimeout is how long a member may be silent before it becomes suspicious.
func (m *Members) silenceTimeout() time.Duration {
	return max(1500*time.Millisecond, time.Duration(3*len(m.alive))*probeInterval, m.cfg.MinSilence)
}

var (
	_ memberlist.Delegate      = (*gossip)(nil)
	_ memberlist.EventDelegate = (*gossip)(nil)
	_ memberlist.AliveDelegate = (*gossip)(nil)
	_ memberlist.PingDelegate  = (*gossip)(nil)
)

// NodeMeta implements memberlist.Delegate.
func (g *gossip) NodeMeta(int) []byte { return *g.meta.Load() }

// NotifyMsg implements memberlist.Delegate. There are no custom messages.
func (g *gossip) NotifyMsg([]byte) {}

// GetBroadcasts implements memberlist.Delegate.
func (g *gossip) GetBroadcasts(int, int) [][]byte { return nil }

// LocalState implements memberlist.Delegate.
func (g *gossip) LocalState(bool) []byte { return nil }

// MergeRemoteState implements memberlist.Delegate.
func (g *gossip) MergeRemoteState([]byte, bool) {}

// NotifyAlive implements memberlist.AliveDelegate. It rejects nodes that are too old, and those of other clusters.
func (g *gossip) NotifyAlive(n *memberlist.Node) error {
	w, err := parseMember(n.Meta)
	if err != nil {
		return err
	}
	if err := g.m.checkLevel(w); err != nil {
		return err
	}
	g.m.mu.Lock()
	defer g.m.mu.Unlock()
	if !g.m.sameCluster(w) {
		return errors.New("belongs to another cluster")
	}
	return nil
}

// NotifyJoin implements memberlist.EventDelegate.
func (g *gossip) NotifyJoin(n *memberlist.Node) {
	if w, err := parseMember(n.Meta); err == nil {
		g.m.nodeAlive(n.Name, w)
		g.m.triggerRefresh()
	}
}

// NotifyUpdate implements memberlist.EventDelegate.
func (g *gossip) NotifyUpdate(n *memberlist.Node) { g.NotifyJoin(n) }

// NotifyLeave implements memberlist.EventDelegate.
func (g *gossip) NotifyLeave(n *memberlist.Node) {
	g.m.processEnded(n.Name)
	g.m.triggerRefresh()
}

// AckPayload implements memberlist.PingDelegate.
func (g *gossip) AckPayload() []byte { return nil }

// NotifyPingComplete implements memberlist.PingDelegate.
func (g *gossip) NotifyPingComplete(n *memberlist.Node, _ time.Duration, _ []byte) {
	g.m.probeAnswered(n.Name)
}

// logWriter writes memberlist's log at debug level, because Members logs everything relevant itself.
type logWriter struct{ to *slog.Logger }

// Write implements io.Writer.
func (w logWriter) Write(p []byte) (int, error) {
	w.to.Debug(strings.TrimSpace(string(p)))
	return len(p), nil
}
