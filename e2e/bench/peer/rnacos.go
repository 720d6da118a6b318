package peer

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"syscall"
	"time"

	"github.com/nacre-server/nacre/e2e/bench/openapi"
)

const (
	// rnacosAttempts is the maximum number of attempts to start r-nacos. With an empty data folder, it sometimes starts in
	// a state in which it acknowledges publishes but loses them.
	rnacosAttempts = 8
	startTimeout   = 15 * time.Second
)

func startRNacos(ctx context.Context, binary, dir string, opts Options) (*Server, error) {
	switch {
	case opts.TLS:
		return nil, fmt.Errorf("TLS: %w", openapi.ErrUnsupported)
	case opts.Files > 0 || opts.MemoryMiB > 0:
		return nil, fmt.Errorf("limits: %w", openapi.ErrUnsupported)
	case opts.Cluster && !opts.AllowUnsynced:
		return nil, fmt.Errorf("writes that a quorum has synced: %w", openapi.ErrUnsupported)
	}
	try := tryRNacosAlone
	if opts.Cluster {
		try = tryRNacosCluster
	}
	var err error
	for range rnacosAttempts {
		var s *Server
		if s, err = try(ctx, binary, dir, opts); err == nil {
			return s, nil
		}
		if ctx.Err() != nil {
			return nil, ctx.Err()
		}
		if err := os.RemoveAll(dir); err != nil {
			return nil, err
		}
		if err := os.Mkdir(dir, 0o700); err != nil {
			return nil, err
		}
	}
	return nil, err
}

// tryRNacosCluster starts a leader, and then the nodes that join it.
func tryRNacosCluster(ctx context.Context, binary, dir string, opts Options) (*Server, error) {
	var nodes []Node
	var stops []func()
	stop := func() {
		for _, stop := range stops {
			stop()
		}
	}
	for id := 1; id <= clusterSize; id++ {
		env := []string{fmt.Sprint("RNACOS_RAFT_NODE_ID=", id)}
		if id > 1 {
			env = append(env, "RNACOS_RAFT_JOIN_ADDR="+nodes[0].GRPCAddr)
		}
		s, node, err := tryRNacos(ctx, binary, filepath.Join(dir, strconv.Itoa(id)), opts, env...)
		if err != nil {
			stop()
			return nil, err
		}
		nodes, stops = append(nodes, node), append(stops, s.Stop)
	}
	return &Server{Addr: nodes[0].Addr, PID: nodes[0].PID, Nodes: nodes, Stop: stop}, nil
}

func tryRNacosAlone(ctx context.Context, binary, dir string, opts Options) (*Server, error) {
	s, _, err := tryRNacos(ctx, binary, dir, opts)
	return s, err
}

// tryRNacos starts one process with further environment variables.
func tryRNacos(ctx context.Context, binary, dir string, opts Options, env ...string) (*Server, Node, error) {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, Node{}, err
	}
	port, err := freePorts()
	if err != nil {
		return nil, Node{}, err
	}
	env = append(os.Environ(), env...)
	env = append(env, "RNACOS_HTTP_PORT="+strconv.Itoa(port), "RNACOS_SDK_HOST=127.0.0.1", "RNACOS_DATA_DIR="+dir, "RUST_LOG=error")
	if opts.Production {
		env = append(env, "RNACOS_ENABLE_OPEN_API_AUTH=true", "RNACOS_INIT_ADMIN_USERNAME="+Admin, "RNACOS_INIT_ADMIN_PASSWORD="+Password,
			"RNACOS_API_LOGIN_ONE_MINUTE_LIMIT=1000000") // the default of 100 would refuse a fleet
	}
	s := &Server{Addr: loopback(port)}
	var cmd *exec.Cmd
	stop := func(signal os.Signal) {
		if process := cmd.Process; process != nil {
			_ = process.Signal(signal)
			limit := time.AfterFunc(startTimeout, func() { _ = process.Kill() })
			defer limit.Stop()
			_ = cmd.Wait()
		}
	}
	start := func() error {
		cmd = exec.Command(binary)
		cmd.Dir, cmd.Env = dir, env
		if err := cmd.Start(); err != nil {
			return err
		}
		s.PID = cmd.Process.Pid
		return waitUsable(ctx, s.Addr, opts.Production)
	}
	s.Stop = func() { stop(os.Kill) }
	s.Restart = func() error {
		stop(syscall.SIGTERM)
		return start()
	}
	if err := start(); err != nil {
		s.Stop()
		return nil, Node{}, fmt.Errorf("%s is not usable: %w", binary, err)
	}
	return s, Node{Addr: s.Addr, GRPCAddr: loopback(port + grpcOffset), PID: s.PID}, nil
}

// waitUsable waits until the server responds, and checks that it returns a published configuration.
func waitUsable(ctx context.Context, addr string, login bool) error {
	ctx, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	for {
		req, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+addr+"/", nil)
		if err != nil {
			return err
		}
		res, err := http.DefaultClient.Do(req)
		if err == nil {
			res.Body.Close()
			break
		}
		select {
		case <-ctx.Done():
			return err
		case <-time.After(20 * time.Millisecond):
		}
	}
	client := openapi.New(addr, "/nacos", 1)
	defer client.Close()
	for login { // r-nacos loads its users after it has opened its ports
		err := client.Login(Admin, Password)
		if err == nil {
			break
		}
		select {
		case <-ctx.Done():
			return err
		case <-time.After(200 * time.Millisecond):
		}
	}
	_, err := client.GetVersion(openapi.V1)
	return err
}
