package demo

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	mathrand "math/rand/v2"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"go.yaml.in/yaml/v4"

	"github.com/nacre-server/nacre/cli/internal/client"
	"github.com/nacre-server/nacre/server/base/platform"
	"github.com/nacre-server/nacre/server/base/settings"
)

const (
	// host is the only loopback address that macOS has.
	host       = "127.0.0.1"
	grpcOffset = 1000
	adminUser  = "nacos"
)

func loopback(port int) string { return net.JoinHostPort(host, strconv.Itoa(port)) }

// cluster has the three nodes.
type cluster struct {
	dir     string
	environ []string
	// password is that of all users.
	password  string
	transport *http.Transport
	nodes     []*node
	// console serves the visitor. It starts as a follower, so that the tour can kill the leader.
	console *node
}

func newCluster(dir string, environ []string) *cluster {
	c := &cluster{dir: dir, password: rand.Text(), transport: &http.Transport{ResponseHeaderTimeout: waitLimit}}
	c.environ = append(slices.DeleteFunc(slices.Clone(environ), configuresServer),
		"NACRE_ADMIN_PASSWORD="+c.password,
		"NACRE_CLUSTER_KEY="+rand.Text()+rand.Text(),
		platform.TempVariable+"="+dir,
		"GOGC=50", "GOMAXPROCS=2", // the same small memory on every machine
	)
	return c
}

// configuresServer reports whether an environment variable would change what a node does.
func configuresServer(variable string) bool {
	name, _, _ := strings.Cut(strings.ToUpper(variable), "=")
	return strings.HasPrefix(name, settings.EnvPrefix) || strings.HasSuffix(name, "_PROXY") || name == "NOTIFY_SOCKET"
}

func (c *cluster) announcementFile() string { return filepath.Join(c.dir, "announcement.txt") }

// as returns a client of the console's node.
func (c *cluster) as(user string) *client.Client {
	return &client.Client{URL: c.console.url(), Transport: c.transport, User: user, Password: c.password}
}

// anonymous returns a client that reads without a login, as all programs on this machine can.
func (c *cluster) anonymous(n *node) *client.Client {
	return &client.Client{URL: n.url(), Transport: c.transport}
}

// start starts the demo's nodes, and returns when all are ready. Their clocks run behind the machine's clock by `ago`.
func (c *cluster) start(ctx context.Context, ago time.Duration) error {
	first, err := freePorts()
	if err != nil {
		return err
	}
	var members []string
	for i := range nodeCount {
		n := &node{number: i + 1, port: first + i*portsApart}
		c.nodes = append(c.nodes, n)
		members = append(members, n.address())
	}
	for _, n := range c.nodes {
		if err := c.writeSettings(n, members); err != nil {
			return err
		}
		if err := n.start(c.dir, c.environ, ago); err != nil {
			return err
		}
	}
	return c.chooseConsole(ctx)
}

// chooseConsole waits until all nodes are ready, and lets a follower serve the visitor.
func (c *cluster) chooseConsole(ctx context.Context) error {
	c.console = c.nodes[0]
	leader, err := c.awaitHealthy(ctx)
	if leader == c.console {
		c.console = c.nodes[1]
	}
	return err
}

// running returns the nodes whose processes haven't ended.
func (c *cluster) running() []*node {
	return slices.DeleteFunc(slices.Clone(c.nodes), func(n *node) bool { return n.failure() != nil })
}

func (c *cluster) writeSettings(n *node, members []string) error {
	text, err := yaml.Marshal(map[string]any{
		"mode":       "cluster",
		"members":    members,
		"http-addr":  n.address(),
		"auth":       "off",
		"data-dir":   n.path(c.dir, "data"),
		"backup-dir": n.path(c.dir, "backups"),
		// The backup interval spans the demo's whole simulated history. With a shorter interval, the nodes would report
		// missed backups.
		"backup-interval":   shopAge.String(),
		"announcement-file": c.announcementFile(),
		"probe-networks":    "127.0.0.0/8",
		"udp-push":          "off",
		"access-log":        "off",
		"drain-timeout":     "0s",
	})
	if err != nil {
		return err
	}
	return os.WriteFile(n.settingsFile(c.dir), text, 0o600)
}

func (c *cluster) kill() {
	for _, n := range c.nodes {
		n.kill()
	}
	c.transport.CloseIdleConnections()
}

// revive starts the nodes that have exited, and returns the leader once all are ready.
func (c *cluster) revive(ctx context.Context) (*node, error) {
	for _, n := range c.nodes {
		if n.failure() == nil {
			continue
		}
		if err := n.start(c.dir, c.environ, 0); err != nil {
			return nil, err
		}
	}
	return c.awaitHealthy(ctx)
}

// awaitHealthy returns the leader once all nodes are ready and see each other. It fails at once if a node exits.
func (c *cluster) awaitHealthy(ctx context.Context) (leader *node, err error) {
	ctx, giveUp := context.WithCancel(ctx)
	defer giveUp()
	err = retry(ctx, func(ctx context.Context) (err error) {
		for _, n := range c.nodes {
			if err := n.failure(); err != nil {
				giveUp()
				return err
			}
		}
		for _, n := range c.nodes {
			if leader, err = c.leaderOf(ctx, n, nil); err != nil {
				return err
			}
		}
		return nil
	})
	return leader, err
}

// leaderOf returns the leader that a node knows. It fails unless the node is ready, and sees exactly `down` as down.
func (c *cluster) leaderOf(ctx context.Context, asked, down *node) (leader *node, _ error) {
	server := c.anonymous(asked)
	status, text, err := server.Probe(ctx, "/readyz")
	if err != nil {
		return nil, err
	}
	if status != http.StatusOK {
		return nil, fmt.Errorf("node %d is not ready: %s", asked.number, text)
	}
	type member struct{ Address, State, Role string }
	var state struct{ Members []member }
	if err := server.Get(ctx, "/cluster", nil, &state); err != nil {
		return nil, err
	}
	for _, n := range c.nodes {
		want := "UP"
		if n == down {
			want = "DOWN"
		}
		i := slices.IndexFunc(state.Members, func(m member) bool { return m.Address == n.address() })
		if i < 0 || state.Members[i].State != want {
			return nil, fmt.Errorf("node %d is not %s", n.number, strings.ToLower(want))
		}
		if state.Members[i].Role == "leader" && n != down {
			leader = n
		}
	}
	if leader == nil {
		return nil, errors.New("the cluster has no leader")
	}
	return leader, nil
}

// The HTTP ports are far above the defaults, and below those that operating systems assign to connections.
const (
	nodeCount  = 3
	portsApart = 2
	minPort    = 21000
	maxPort    = 31000
)

// freePorts returns the HTTP port of the first node. All ports that the nodes derive from it are free.
func freePorts() (first int, err error) {
	for range 100 {
		first = minPort + mathrand.IntN(maxPort-minPort)
		err = nil
		for port := first; port < first+nodeCount*portsApart; port++ {
			err = errors.Join(err, checkFree(port), checkFree(port+grpcOffset), checkFree(port-grpcOffset))
		}
		if err == nil {
			return first, nil
		}
	}
	cause, _, _ := strings.Cut(err.Error(), "\n")
	return 0, fmt.Errorf("find free ports: %s", cause)
}

func checkFree(port int) error {
	tcp, err := net.Listen("tcp", loopback(port))
	if err != nil {
		return err
	}
	defer tcp.Close()
	udp, err := net.ListenPacket("udp", loopback(port))
	if err != nil {
		return err
	}
	return udp.Close()
}
