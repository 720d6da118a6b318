// Package udp notifies Nacos 1.x clients about service changes. These clients poll a service's instances over HTTP.
// Each poll includes a UDP port where the client receives changes between polls.
//
// Datagrams are sent to the source address of the client's request. Otherwise clients could direct them to other
// hosts. Set Config.Claimed to use the client-reported address instead. Lost datagrams do no harm, because clients
// also poll every ten seconds.
package udp

import (
	"compress/gzip"
	"container/list"
	"context"
	"errors"
	"log/slog"
	"net"
	"net/netip"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/web/api/nacos"
)

const (
	// maxClients is the maximum number of subscribed addresses. Further clients are not rejected, but have to
	// rely on polling.
	maxClients = 100_000
	// minPort is the lowest port to which datagrams are sent. Lower ports belong to system services, not to
	// clients.
	minPort = 1024
	// sweepInterval is the interval for removing clients that stopped polling.
	sweepInterval = time.Second
	// batchSize is the maximum number of views taken from a client's session at a time.
	batchSize = 16
	// pause is the delay after a failed receive.
	pause = 100 * time.Millisecond
)

// Config configures a Pusher.
type Config struct {
	Services ops.Services
	Log      *slog.Logger
	// Claimed reports whether datagrams are sent to the address that a client reports, instead of the
	// address that its request came from.
	Claimed bool
}

// Pusher notifies clients over UDP. Its methods are safe for concurrent use.
//
// Don't lock mu while holding a registry lock.
type Pusher struct {
	services ops.Services
	log      *slog.Logger
	claimed  bool
	epoch    time.Time
	now      func() time.Time
	wake     chan struct{}

	mu         sync.Mutex
	clients    map[netip.AddrPort]*client
	byLastPoll list.List // of *subscription, least recently polled first
	pending    []*client // clients with pending notifications, without duplicates

	// The fields below are used only by the sending goroutine.
	pushes []naming.Push
	zip    *gzip.Writer
}

// client is a subscribed address. It is guarded by its Pusher's mu.
type client struct {
	pusher        *Pusher
	at            netip.AddrPort
	session       ops.ServiceSession
	caller        atomic.Pointer[ops.Caller] // who polled last
	maxDatagram   int                        // maximum size in bytes of a datagram that the client supports
	subscriptions map[naming.Key]*subscription
	unacked       map[uint64]*subscription // sent and unacknowledged, by datagram number
	pending       bool                     // the client is in Pusher.pending
}

// subscription is a service that a client polls.
type subscription struct {
	client  *client
	key     naming.Key
	polled  time.Duration // time of the last poll, relative to the Pusher's epoch
	element *list.Element
	view    *naming.View // last unacknowledged view, sent in datagram `number`
	number  uint64
}

// New returns a Pusher, which sends nothing before Serve is called.
func New(c Config) *Pusher {
	return &Pusher{
		services: c.Services, log: c.Log, claimed: c.Claimed, epoch: clock.Mono(), now: clock.Mono, wake: make(chan struct{}, 1),
		clients: make(map[netip.AddrPort]*client),
	}
}

// Listen returns a socket on a free UDP port of the address that the server listens on.
func Listen(server *net.TCPAddr) (*net.UDPConn, error) {
	return net.ListenUDP("udp", &net.UDPAddr{IP: server.IP, Zone: server.Zone})
}

// Subscribed records that a client has polled a service. The client is notified of changes from now on, as
// long as it continues to poll. Subscribed doesn't retain the strings in its arguments.
func (p *Pusher) Subscribed(from nacos.UDPClient, k naming.Key, clusters string) {
	at, ok := p.target(&from)
	if !ok {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	c := p.clients[at]
	if c == nil {
		if len(p.clients) >= maxClients {
			return
		}
		c = p.open(at, &from)
	}
	s := c.subscriptions[k]
	if s == nil || !c.session.Subscribes(k, clusters) {
		// Clients without permission, like those beyond maxClients, have to rely on polling.
		if v, err := c.subscribe(from.Caller, k.Clone(), clusters); err != nil {
			p.log.Debug("UDP subscription failed", "client", c.at, "service", k, "why", err)
			if s == nil {
				c.closeIfIdle()
			} else {
				s.drop()
			}
			return
		} else if s == nil {
			s = &subscription{client: c, key: v.Key}
			s.element = p.byLastPoll.PushBack(s)
			c.subscriptions[s.key] = s
		}
	}
	if *c.caller.Load() != from.Caller {
		c.caller.Store(new(from.Caller))
	}
	c.session.RecordActivity()
	s.polled = p.now().Sub(p.epoch)
	p.byLastPoll.MoveToBack(s.element)
}

func (c *client) subscribe(by ops.Caller, k naming.Key, clusters string) (*naming.View, error) {
	s, err := c.pusher.services.Read(by, k)
	if err != nil {
		return nil, err
	}
	return s.Subscribe(c.session, clusters)
}

// target returns the address to which a client's datagrams are sent, or false if it is not allowed.
func (p *Pusher) target(from *nacos.UDPClient) (netip.AddrPort, bool) {
	text := from.Source
	if p.claimed && from.ReportedIP != "" {
		text = from.ReportedIP
	}
	ip, err := netip.ParseAddr(text)
	if err != nil || from.Port < minPort || from.Port > 65535 || ip.IsUnspecified() || ip.IsMulticast() || ip == broadcast {
		return netip.AddrPort{}, false
	}
	return netip.AddrPortFrom(ip.Unmap(), uint16(from.Port)), true
}

var broadcast = netip.AddrFrom4([4]byte{255, 255, 255, 255})

// open creates a client. The caller must hold p.mu.
func (p *Pusher) open(at netip.AddrPort, from *nacos.UDPClient) *client {
	c := &client{pusher: p, at: at, maxDatagram: maxDatagram, subscriptions: make(map[naming.Key]*subscription), unacked: make(map[uint64]*subscription)}
	if strings.HasPrefix(from.Agent, "Nacos-Go-Client") {
		c.maxDatagram = maxDatagramOfGo
	}
	claimed := from.ReportedIP
	// If the client reports no address or a loopback address, the request's source address is used. The Java SDK reports a
	// loopback address if its host name resolves to loopback, as is usual on Debian.
	if ip, _ := netip.ParseAddr(claimed); claimed == "" || ip.IsLoopback() {
		claimed = from.Source
	}
	c.caller.Store(new(from.Caller))
	c.session = p.services.Open(naming.Client{
		ID: at.String() + "#udp", Kind: naming.UDPClient, IP: strings.Clone(claimed), Port: int(at.Port()), Remote: at.String(),
		App: strings.Clone(from.App), SDK: strings.Clone(from.Agent),
	}, c)
	p.clients[at] = c
	return c
}

// Reader implements ops.Recipient.
func (c *client) Reader() ops.Caller { return *c.caller.Load() }

// Notify implements naming.Notifier.
func (c *client) Notify() {
	p := c.pusher
	p.mu.Lock()
	defer p.mu.Unlock()
	if c.pending {
		return
	}
	c.pending = true
	p.pending = append(p.pending, c)
	select {
	case p.wake <- struct{}{}:
	default:
	}
}

// drop removes a subscription. It also removes the client if it has no other subscriptions. The caller must hold
// p.mu.
func (s *subscription) drop() {
	c := s.client
	c.pusher.byLastPoll.Remove(s.element)
	delete(c.subscriptions, s.key)
	delete(c.unacked, s.number)
	c.session.Unsubscribe(s.key)
	c.closeIfIdle()
}

// closeIfIdle removes a client without subscriptions. The caller must hold p.mu.
func (c *client) closeIfIdle() {
	if len(c.subscriptions) == 0 {
		delete(c.pusher.clients, c.at)
		c.session.Close("the client stopped polling")
	}
}

// Serve sends notifications through conn until ctx ends. It closes conn.
func (p *Pusher) Serve(ctx context.Context, conn *net.UDPConn) error {
	run, ctx := errgroup.WithContext(ctx)
	run.Go(func() error {
		<-ctx.Done()
		return conn.Close()
	})
	run.Go(func() error {
		p.receive(ctx, conn)
		return nil
	})
	run.Go(func() error {
		p.sendPending(ctx, conn)
		return nil
	})
	return run.Wait()
}

// sendPending sends pending notifications, and removes clients that stopped polling.
func (p *Pusher) sendPending(ctx context.Context, conn *net.UDPConn) {
	sweep := clock.NextTick(sweepInterval)
	for {
		select {
		case <-ctx.Done():
			return
		case <-sweep:
			sweep = clock.NextTick(sweepInterval)
			p.sweep()
		case <-p.wake:
		}
		p.mu.Lock()
		pending := p.pending
		p.pending = nil
		for _, c := range pending {
			c.pending = false
		}
		p.mu.Unlock()
		for _, c := range pending {
			if ctx.Err() != nil {
				return
			}
			p.send(conn, c)
		}
	}
}

// sweep removes subscriptions that were not polled for two polling intervals.
func (p *Pusher) sweep() {
	round := time.Duration(p.services.Switches().DefaultPushCacheMs) * time.Millisecond
	p.mu.Lock()
	defer p.mu.Unlock()
	before := p.now().Sub(p.epoch) - 2*round
	for e := p.byLastPoll.Front(); e != nil; e = p.byLastPoll.Front() {
		s := e.Value.(*subscription)
		if s.polled >= before {
			return
		}
		s.drop()
	}
}

// send sends all pending notifications of a client.
func (p *Pusher) send(conn *net.UDPConn, c *client) {
	for {
		p.pushes = c.session.TakePending(p.pushes[:0], batchSize)
		for i := range p.pushes {
			v := p.pushes[i].View
			number, packet := p.datagram(v)
			switch {
			case len(packet) == 0 || len(packet) > c.maxDatagram:
				p.log.Debug("service too large for a UDP datagram", "client", c.at, "service", v.Key, "instances", len(v.Hosts))
				c.session.DropPending(v)
			case p.trackAck(c, v, number):
				if _, err := conn.WriteToUDPAddrPort(packet, c.at); err != nil && !errors.Is(err, net.ErrClosed) {
					// The datagram is retried like one that was lost.
					p.log.Debug("UDP send failed", "client", c.at, "error", err)
				}
			}
			p.pushes[i] = naming.Push{}
		}
		if len(p.pushes) < batchSize {
			return
		}
	}
}

// trackAck records the number of a datagram that is about to be sent, so that the client's acknowledgment is
// recognized. It returns false if the client is no longer subscribed.
func (p *Pusher) trackAck(c *client, v *naming.View, number uint64) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	s := c.subscriptions[v.Key]
	if s == nil {
		return false
	}
	delete(c.unacked, s.number)
	s.view, s.number = v, number
	c.unacked[number] = s
	return true
}

// receive processes acknowledgments.
func (p *Pusher) receive(ctx context.Context, conn *net.UDPConn) {
	buf := make([]byte, 64<<10)
	for {
		n, from, err := conn.ReadFromUDPAddrPort(buf)
		if err == nil {
			p.handleAck(from, buf[:n])
			continue
		}
		if ctx.Err() != nil || errors.Is(err, net.ErrClosed) {
			return
		}
		p.log.Debug("UDP receive failed", "error", err)
		select {
		case <-ctx.Done():
			return
		case <-time.After(pause):
		}
	}
}

// handleAck handles a datagram received from an address. It ignores everything except acknowledgments of
// datagrams that were sent to this address.
func (p *Pusher) handleAck(from netip.AddrPort, b []byte) {
	p.mu.Lock()
	c := p.clients[netip.AddrPortFrom(from.Addr().Unmap(), from.Port())]
	p.mu.Unlock()
	if c == nil { // unknown sender; don't even parse it
		return
	}
	number, ok := readAck(b)
	if !ok {
		return
	}
	p.mu.Lock()
	s := c.unacked[number]
	var v *naming.View
	if s != nil {
		v, s.view, s.number = s.view, nil, 0
		delete(c.unacked, number)
	}
	p.mu.Unlock()
	if v != nil {
		c.session.Acked(v)
	}
}
