package sdks

import (
	"fmt"
	"io"
	"net"
	"strconv"
	"strings"
	"sync"

	"github.com/nacre-server/nacre/e2e/torture/lab"
)

const (
	httpPort = 8848
	grpcPort = httpPort + 1000
)

// proxy forwards the TCP connections of one application, and counts its requests. It has an address for each node.
type proxy struct {
	lab      *lab.Lab
	number   int
	source   string // the address that nodes see
	requests counter
	running  sync.WaitGroup

	mu        sync.Mutex
	pinned    int                    // the node that gets all new connections, or 0
	listeners map[int][]net.Listener // by node
	conns     map[net.Conn]bool
}

func newProxy(l *lab.Lab, number int) (*proxy, error) {
	source, err := l.AddClient(number)
	if err != nil {
		return nil, err
	}
	return &proxy{lab: l, number: number, source: source, listeners: map[int][]net.Listener{}, conns: map[net.Conn]bool{}}, nil
}

func (p *proxy) address(node, port int) string {
	return fmt.Sprintf("127.2.%d.%d:%d", p.number, node, port)
}

// serverList returns the addresses to configure in the SDK.
func (p *proxy) serverList() string {
	var list []string
	for _, node := range p.lab.IDs() {
		list = append(list, p.address(node, httpPort))
	}
	return strings.Join(list, ",")
}

// syncPorts opens the ports of running nodes, and closes those of the others. SDKs treat a refused connection
// differently from one that is accepted and closed.
func (p *proxy) syncPorts() error {
	for _, node := range p.lab.IDs() {
		if !p.lab.Node(node).Running() {
			p.closePorts(node)
		} else if err := p.openPorts(node); err != nil {
			return err
		}
	}
	return nil
}

func (p *proxy) openPorts(node int) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.listeners[node] != nil {
		return nil
	}
	for _, port := range []int{httpPort, grpcPort} {
		listener, err := net.Listen("tcp", p.address(node, port))
		if err != nil {
			return err
		}
		p.listeners[node] = append(p.listeners[node], listener)
		p.running.Go(func() {
			for {
				client, err := listener.Accept()
				if err != nil {
					return
				}
				p.running.Go(func() { p.forward(client, node, port) })
			}
		})
	}
	return nil
}

func (p *proxy) closePorts(node int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, listener := range p.listeners[node] {
		_ = listener.Close()
	}
	delete(p.listeners, node)
}

func (p *proxy) forward(client net.Conn, node, port int) {
	node = p.track(client, node)
	defer p.release(client)
	dialer := net.Dialer{LocalAddr: &net.TCPAddr{IP: net.ParseIP(p.source)}, Timeout: patience}
	server, err := dialer.Dial("tcp", net.JoinHostPort(p.lab.Control(node), strconv.Itoa(port)))
	if err != nil {
		return
	}
	defer server.Close()
	p.running.Go(func() {
		_, _ = io.Copy(client, server)
		_ = client.Close()
	})
	sent := io.TeeReader(client, server)
	if port == grpcPort {
		p.requests.readGRPC(sent)
	} else {
		p.requests.readHTTP(sent)
	}
}

// track records a connection to the address of a node, and returns the node that gets it.
func (p *proxy) track(client net.Conn, node int) int {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.conns[client] = true
	if p.pinned != 0 {
		return p.pinned
	}
	return node
}

func (p *proxy) release(client net.Conn) {
	p.mu.Lock()
	defer p.mu.Unlock()
	_ = client.Close()
	delete(p.conns, client)
}

// pin closes all connections, and sends new ones to one node, whichever address the SDK uses.
func (p *proxy) pin(node int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.pinned = node
	for client := range p.conns {
		_ = client.Close()
	}
}

// unpin lets the SDK choose the node of its next connections.
func (p *proxy) unpin() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.pinned = 0
}

// close waits until all connections have ended, so the application must have exited.
func (p *proxy) close() {
	for _, node := range p.lab.IDs() {
		p.closePorts(node)
	}
	p.running.Wait()
}
