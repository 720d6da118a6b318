// Package lab runs the nodes under test and the network between them.
//
// Each node has its own network namespace with two links: one to the other nodes, which faults can cut, and
// one to the harness, which always works, so that every node can be observed at any time. The harness itself
// runs in its own namespaces, too. So nothing remains on the machine after it ends, even if it crashes.
package lab

import (
	"errors"
	"fmt"
	"net/netip"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"strconv"
	"syscall"
)

// insideEnv is the environment variable that tells this program that it already runs in its own namespaces.
const insideEnv = "NACRE_TORTURE_INSIDE"

// holdArg is the argument that makes this program keep a node's network namespace alive while the node is
// down.
const holdArg = "hold-namespace"

// Enter re-executes this program in its own namespaces and returns the exit code of that child process. In the
// child, Enter returns immediately with `inner` set to true. If the namespaces can't be created, `inner` is also
// true, and `reason` explains why.
func Enter() (code int, inner bool, reason string) {
	if len(os.Args) > 1 && os.Args[1] == holdArg {
		_, _ = os.Stdin.Read(make([]byte, 1)) // blocks until the harness ends
		return 0, false, ""
	}
	switch os.Getenv(insideEnv) {
	case "spaces":
		return 0, true, ""
	case "none":
		return 0, true, "it was asked for"
	}
	for _, program := range []string{"ip", "nsenter"} {
		if _, err := exec.LookPath(program); err != nil {
			return 0, true, program + " is not installed"
		}
	}
	attr := &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWNET, Unshareflags: syscall.CLONE_NEWNS, Pdeathsig: syscall.SIGKILL}
	if os.Getuid() != 0 {
		attr.Cloneflags |= syscall.CLONE_NEWUSER
		attr.UidMappings = []syscall.SysProcIDMap{{ContainerID: 0, HostID: os.Getuid(), Size: 1}}
		attr.GidMappings = []syscall.SysProcIDMap{{ContainerID: 0, HostID: os.Getgid(), Size: 1}}
	}
	cmd := exec.Command("/proc/self/exe", os.Args[1:]...)
	cmd.Env = append(os.Environ(), insideEnv+"=spaces")
	cmd.Stdin, cmd.Stdout, cmd.Stderr = os.Stdin, os.Stdout, os.Stderr
	cmd.SysProcAttr = attr
	// An interrupt also reaches the child process, which then exits. Catch the signal here, so that this process
	// waits for the child. Ignoring the signal won't work, because the child would then ignore it, too.
	interrupted := make(chan os.Signal, 1)
	signal.Notify(interrupted, os.Interrupt)
	defer signal.Stop(interrupted)
	if err := cmd.Start(); err != nil {
		return 0, true, err.Error()
	}
	err := cmd.Wait()
	var exit *exec.ExitError
	switch {
	case errors.As(err, &exit):
		return max(exit.ExitCode(), 1), false, ""
	case err != nil:
		fmt.Fprintln(os.Stderr, err)
		return 1, false, ""
	}
	return 0, false, ""
}

// AwaitLoopback waits for a file lock that reserves the loopback addresses for this test run until `release` is called.
// Runs without Linux network namespaces need the lock, because they all use the same addresses.
func AwaitLoopback() (release func() error, err error) {
	path := filepath.Join(os.TempDir(), fmt.Sprintf("nacre-torture-%d.lock", os.Getuid()))
	file, err := os.OpenFile(path, os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return nil, err
	}
	if err := syscall.Flock(int(file.Fd()), syscall.LOCK_EX); err != nil {
		return nil, errors.Join(err, file.Close())
	}
	return file.Close, nil
}

// run runs a program. If it fails, the error contains its output.
func run(name string, args ...string) error {
	if out, err := exec.Command(name, args...).CombinedOutput(); err != nil {
		return fmt.Errorf("%s %v: %w: %s", name, args, err, out)
	}
	return nil
}

// ip runs the ip command from iproute2.
func ip(args ...string) error { return run("ip", args...) }

// Networks are the address ranges of all hosts, if they have namespaces.
const Networks = "10.77.0.0/24,10.78.0.0/24"

// Network is the network between the nodes, whose IDs start at 1.
type Network struct {
	namespaces bool
	port       int
	nodes      map[int]*place
}

// place holds a node's network namespace and address.
type place struct {
	holder *exec.Cmd
	hold   *os.File // closing it makes the `holder` process exit
	host   byte     // last byte of its address
}

// NewNetwork creates a network without nodes. If namespaces is false, nodes get loopback addresses instead of
// their own namespaces.
func NewNetwork(namespaces bool, port int) (*Network, error) {
	n := &Network{namespaces: namespaces, port: port, nodes: map[int]*place{}}
	if !namespaces {
		return n, nil
	}
	return n, errors.Join(
		ip("link", "set", "lo", "up"),
		ip("link", "add", "name", "peers", "type", "bridge"), ip("link", "set", "peers", "up"),
		ip("link", "add", "name", "control", "type", "bridge"), ip("link", "set", "control", "up"),
		ip("addr", "add", "10.78.0.254/24", "dev", "control"),
	)
}

// HasNamespaces reports whether nodes have their own namespaces, so that their links can be cut.
func (n *Network) HasNamespaces() bool { return n.namespaces }

// Add sets up networking for a node.
func (n *Network) Add(node int) error {
	p := &place{host: byte(node)}
	n.nodes[node] = p
	if !n.namespaces {
		return nil
	}
	r, w, err := os.Pipe()
	if err != nil {
		return err
	}
	defer r.Close()
	p.hold = w
	p.holder = exec.Command("/proc/self/exe", holdArg)
	p.holder.Stdin = r
	p.holder.SysProcAttr = &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWNET}
	if err := p.holder.Start(); err != nil {
		return err
	}
	pid, id := strconv.Itoa(p.holder.Process.Pid), strconv.Itoa(node)
	return errors.Join(
		ip("link", "add", "name", "p"+id, "type", "veth", "peer", "name", "peers", "netns", pid),
		ip("link", "add", "name", "c"+id, "type", "veth", "peer", "name", "control", "netns", pid),
		ip("link", "set", "p"+id, "master", "peers", "up"), ip("link", "set", "c"+id, "master", "control", "up"),
		n.inside(node, "link", "set", "lo", "up"), n.inside(node, "link", "set", "peers", "up"), n.inside(node, "link", "set", "control", "up"),
		n.inside(node, "addr", "add", n.Peer(node)+"/24", "dev", "peers"), n.inside(node, "addr", "add", "10.78.0."+id+"/24", "dev", "control"),
	)
}

// Close removes everything that NewNetwork and Add created.
func (n *Network) Close() {
	if n.namespaces {
		defer func() { _ = errors.Join(ip("link", "del", "peers"), ip("link", "del", "control")) }()
	}
	for id, p := range n.nodes {
		if p.holder != nil {
			// Delete the links explicitly. The kernel deletes a namespace's links only some time after the
			// namespace is gone.
			_ = errors.Join(ip("link", "del", fmt.Sprint("p", id)), ip("link", "del", fmt.Sprint("c", id)))
			_ = p.hold.Close()
			_ = p.holder.Wait()
		}
	}
}

// inside runs the ip command in a node's namespace.
func (n *Network) inside(node int, args ...string) error {
	c := n.Command(node, "ip", args...)
	if out, err := c.CombinedOutput(); err != nil {
		return fmt.Errorf("node %d: ip %v: %w: %s", node, args, err, out)
	}
	return nil
}

// Command returns a command that runs in the node's network namespace. The command's process ID is that of the
// program itself, not of a wrapper.
func (n *Network) Command(node int, name string, args ...string) *exec.Cmd {
	if !n.namespaces {
		return exec.Command(name, args...)
	}
	space := fmt.Sprintf("--net=/proc/%d/ns/net", n.nodes[node].holder.Process.Pid)
	return exec.Command("nsenter", append([]string{space, "--", name}, args...)...)
}

// loopbackOffset is added to the last byte of addresses without namespaces.
const loopbackOffset = 10

// Peer returns the address at which other nodes reach the node.
func (n *Network) Peer(node int) string {
	if !n.namespaces {
		return fmt.Sprintf("127.0.0.%d", loopbackOffset+n.nodes[node].host)
	}
	return fmt.Sprintf("10.77.0.%d", n.nodes[node].host)
}

// Control returns the address at which the harness and the clients reach the node.
func (n *Network) Control(node int) string {
	if !n.namespaces {
		return n.Peer(node)
	}
	return fmt.Sprintf("10.78.0.%d", node)
}

// Listen returns the address that the node listens on.
func (n *Network) Listen(node int) string {
	if !n.namespaces {
		return n.Peer(node)
	}
	return "0.0.0.0"
}

// Unplug cuts the node's link to all other nodes. Plug restores it.
func (n *Network) Unplug(node int) error { return ip("link", "set", fmt.Sprint("p", node), "down") }

// Plug restores the link that Unplug cut.
func (n *Network) Plug(node int) error { return ip("link", "set", fmt.Sprint("p", node), "up") }

// unknownMAC is a MAC address that no network interface has.
const unknownMAC = "02:00:00:00:00:99"

// DropPackets silently drops everything that one node sends to another. StopDropping ends this.
func (n *Network) DropPackets(from, to int) error {
	return n.inside(from, "neigh", "replace", n.Peer(to), "lladdr", unknownMAC, "dev", "peers", "nud", "permanent")
}

// StopDropping undoes DropPackets.
func (n *Network) StopDropping(from, to int) error {
	return n.inside(from, "neigh", "del", n.Peer(to), "dev", "peers")
}

// RejectPackets makes everything that one node sends to another fail immediately. StopRejecting ends this.
func (n *Network) RejectPackets(from, to int) error {
	return n.inside(from, "route", "add", "blackhole", n.Peer(to)+"/32")
}

// StopRejecting undoes RejectPackets.
func (n *Network) StopRejecting(from, to int) error {
	return n.inside(from, "route", "del", "blackhole", n.Peer(to)+"/32")
}

// peerPortOffset is the distance from a node's HTTP port to the port for other nodes.
const peerPortOffset = 1001

// DropPeerPort silently drops what one node sends to the peer port of another, as a firewall does. Connections in the
// opposite direction still work. StopDroppingPeerPort ends this.
func (n *Network) DropPeerPort(from, to int) error {
	return n.DropPorts(from, to, n.port+peerPortOffset, n.port+peerPortOffset)
}

// StopDroppingPeerPort undoes DropPeerPort.
func (n *Network) StopDroppingPeerPort(from, to int) error {
	return n.StopDroppingPorts(from, to, n.port+peerPortOffset, n.port+peerPortOffset)
}

// DropPorts silently drops what one host sends to a range of TCP ports of another. StopDroppingPorts ends this.
func (n *Network) DropPorts(from, to, first, last int) error {
	const deadGateway = "10.77.0.250"
	return errors.Join(
		n.inside(from, "neigh", "replace", deadGateway, "lladdr", unknownMAC, "dev", "peers", "nud", "permanent"),
		n.inside(from, "route", "replace", "default", "via", deadGateway, "table", deadTable),
		n.portRule("add", from, to, first, last),
	)
}

// StopDroppingPorts undoes DropPorts.
func (n *Network) StopDroppingPorts(from, to, first, last int) error {
	return n.portRule("del", from, to, first, last)
}

// deadTable is a routing table that leads nowhere.
const deadTable = "100"

func (n *Network) portRule(verb string, from, to, first, last int) error {
	return n.inside(from, "rule", verb, "to", n.Peer(to), "ipproto", "tcp", "dport", fmt.Sprintf("%d-%d", first, last), "table", deadTable)
}

// moveBy is what Move adds to the last byte of an address. It exceeds all IDs of nodes.
const moveBy = 20

// NodeAt returns the node that has or had a host:port as its address, or 0 if it is no address.
func (n *Network) NodeAt(address string) int {
	at, err := netip.ParseAddrPort(address)
	if err != nil {
		return 0
	}
	host := int(at.Addr().As16()[15])
	if !n.namespaces {
		host -= loopbackOffset
	}
	return host % moveBy
}

// Harness returns the address at which nodes reach this program.
func (n *Network) Harness() string {
	if !n.namespaces {
		return "127.0.0.1"
	}
	return "10.78.0.254"
}

// AddClient gives this program a further address, from which a client can connect to the nodes. It needs namespaces,
// and a number below 100.
func (n *Network) AddClient(number int) (address string, err error) {
	address = fmt.Sprint("10.78.0.", 100+number)
	return address, ip("addr", "add", address+"/24", "dev", "control")
}

// Move changes the address at which other nodes reach the node.
func (n *Network) Move(node int) error {
	p := n.nodes[node]
	old := n.Peer(node)
	p.host += moveBy
	if !n.namespaces {
		return nil
	}
	return errors.Join(n.inside(node, "addr", "del", old+"/24", "dev", "peers"), n.inside(node, "addr", "add", n.Peer(node)+"/24", "dev", "peers"))
}
