// Package peer starts the servers to compare. Each one gets free ports and an empty data folder.
package peer

import (
	"context"
	"crypto/tls"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/nacre-server/nacre/e2e/bench/openapi"
	"github.com/nacre-server/nacre/e2e/process"
	"github.com/nacre-server/nacre/internal/testutil/await"
)

// Server names that make Start run Nacos, r-nacos, etcd or the program in package bare. Any other name runs Nacre.
const (
	Nacos  = "nacos"
	RNacos = "r-nacos"
	Etcd   = "etcd"
	Bare   = "bare"
)

const (
	clusterSize    = 3
	clusterTimeout = time.Minute // for the start of all nodes
)

// Options select how a server is started.
type Options struct {
	TLS     bool // accept TLS, with a new self-signed certificate
	Cluster bool // start three nodes
	// AllowUnsynced accepts a cluster that acknowledges writes before a quorum has synced them.
	AllowUnsynced bool
	// Production requires logins, keeps the default limits and rebalancing, and with TLS also encrypts the stored data.
	Production bool
	// Files and MemoryMiB limit each process of Nacre, unless they are 0.
	Files, MemoryMiB int
}

// The administrator of a server with Options.Production.
const (
	Admin    = "nacos"
	Password = "pearls of a benchmark 42"
)

// Node is a member of a cluster.
type Node struct {
	Addr     string // host:port of the HTTP API; "" for etcd
	GRPCAddr string
	PID      int
	Process  *process.Process // only for Nacre
}

// Server is a running server or cluster. Addr and PID of a cluster are those of its leader.
type Server struct {
	Addr  string // host:port of the HTTP API
	PID   int
	TLS   *tls.Config // trusts the certificate of the server; nil without Options.TLS
	Nodes []Node      // the leader first; nil without Options.Cluster
	Stop  func()      // kills the server and deletes its data
	// CertFile is the path of the server's certificate, which the client configuration in the field TLS trusts.
	CertFile string
	// Restart stops a single server with SIGTERM, starts it with the same data and ports, and updates PID.
	Restart func() error
	// ReadyAfter is how long a single Nacre or Nacos took to report that it is ready. It is 0 for other servers.
	ReadyAfter time.Duration
}

// Start runs the server program at the path `binary`, and waits until the server is ready. For Nacos, `binary` is the
// folder of an installation. If the server can't run with these options, Start starts nothing and returns an error that
// wraps openapi.ErrUnsupported.
func Start(ctx context.Context, name, binary string, opts Options) (*Server, error) {
	dir, err := os.MkdirTemp("", "nacre-bench")
	if err != nil {
		return nil, err
	}
	start := startNacre
	switch name {
	case Nacos:
		start = startNacos
	case RNacos:
		start = startRNacos
	case Etcd:
		start = startEtcd
	case Bare:
		start = startBare
	}
	s, err := start(ctx, binary, dir, opts)
	if err != nil {
		_ = os.RemoveAll(dir)
		return nil, err
	}
	kill := s.Stop
	s.Stop = func() {
		kill()
		_ = os.RemoveAll(dir)
	}
	return s, nil
}

func startNacre(ctx context.Context, binary, dir string, opts Options) (s *Server, err error) {
	s = &Server{}
	config := process.Config{Binary: binary, Dir: dir, Files: opts.Files}
	if opts.Production {
		config.Args = []string{"--auth=on"}
		config.Env = []string{"NACRE_ADMIN_PASSWORD=" + Password}
	} else {
		// The scenario chooses the node of each client.
		config.Args = []string{"--grpc-max-connections", "10000000", "--rebalance-skew", "0"}
	}
	if opts.MemoryMiB > 0 {
		config.Env = append(config.Env, fmt.Sprintf("GOMEMLIMIT=%dMiB", opts.MemoryMiB))
	}
	if opts.Production && opts.TLS {
		key, err := exec.CommandContext(ctx, binary, "secrets", "new-key").Output()
		if err != nil {
			return nil, fmt.Errorf("create master key: %w", err)
		}
		config.Env = append(config.Env, "NACRE_MASTER_KEY="+strings.TrimSpace(string(key)))
	}
	if opts.TLS {
		file := filepath.Join(dir, "tls.pem")
		if s.TLS, err = WriteCertificate(file); err != nil {
			return nil, fmt.Errorf("create certificate: %w", err)
		}
		s.CertFile = file
		config.Args = append(config.Args, "--tls-cert-file", file, "--tls-key-file", file)
	}
	if opts.Cluster {
		return s, startNacreCluster(ctx, config, opts, s)
	}
	config.Dir = filepath.Join(dir, "data")
	began := time.Now()
	p, err := process.Try(config)
	if err != nil {
		return nil, err
	}
	s.ReadyAfter = time.Since(began)
	s.Addr, s.PID = strings.TrimPrefix(p.URL, "http://"), p.PID()
	s.Stop = func() { p.Kill() }
	config.HTTP, config.GRPC = s.Addr, p.GRPC
	s.Restart = func() error {
		if err := p.Stop(); err != nil {
			return fmt.Errorf("stop server: %w\n%s", err, p.Log())
		}
		next, err := process.Try(config)
		if err != nil {
			return err
		}
		p, s.PID = next, next.PID()
		return nil
	}
	return s, nil
}

// startNacreCluster starts the nodes and adds them to s.
func startNacreCluster(ctx context.Context, config process.Config, opts Options, s *Server) error {
	cluster, err := process.TryCluster(clusterSize, config)
	if err != nil {
		return err
	}
	if opts.Production {
		if err := logInToNodes(cluster); err != nil {
			cluster.Kill()
			return err
		}
	}
	leader, err := cluster.TryLeader(ctx)
	if err != nil {
		cluster.Kill()
		return err
	}
	for i := range clusterSize {
		p := cluster.Node((leader + i) % clusterSize)
		s.Nodes = append(s.Nodes, Node{Addr: strings.TrimPrefix(p.URL, "http://"), GRPCAddr: p.GRPC, PID: p.PID(), Process: p})
	}
	s.Addr, s.PID, s.Stop = s.Nodes[0].Addr, s.Nodes[0].PID, cluster.Kill
	return nil
}

func logInToNodes(cluster *process.Cluster) error {
	for i := range cluster.Len() {
		client := openapi.New(strings.TrimPrefix(cluster.URL(i), "http://"), "/nacos", 1)
		defer client.Close()
		// The leader creates the administrator just after the start.
		if err := await.Poll(func() error { return client.Login(Admin, Password) }); err != nil {
			return err
		}
		cluster.Node(i).Token = client.Token()
	}
	return nil
}
