package cli_test

import (
	"bytes"
	"context"
	"net"
	"strconv"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/cli"
	"github.com/nacre-server/nacre/cli/internal/clitest"
	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/domain/naming"
)

func TestLastKnownInstanceIsShownAndCanBeTakenOffline(t *testing.T) {
	t.Parallel()
	provider, err := net.Listen("tcp", "127.0.0.1:0") // the instance stays while it accepts connections
	if err != nil {
		t.Fatal(err)
	}
	defer provider.Close()
	port := provider.Addr().(*net.TCPAddr).Port
	server := servertest.Start(t)
	k := naming.Key{Namespace: "public", Group: "DEFAULT_GROUP", Name: "orders"}
	known := &naming.Instance{IP: "127.0.0.1", Port: port, Cluster: "east", Weight: 1, Healthy: true, Enabled: true, Ephemeral: true}
	server.Naming().Remember([]naming.ServiceInstances{{Key: k, Instances: []*naming.Instance{known}}})

	s := clitest.NewShell(t, server.URL)
	address := "127.0.0.1:" + strconv.Itoa(port)
	s.Want(0, clitest.Words("services"), "orders", "1 without contact")
	s.Want(0, clitest.Words("services -o json"), `"instances": 1`, `"absent": 1`)
	s.Want(0, clitest.Words("services orders"), address, "no contact for ")
	s.Want(0, clitest.Words("services orders -o json"), `"noContactMs"`)
	s.Want(0, clitest.Words("host online 127.0.0.1"), "no contact", "has 1 instance: without contact.")
	for _, step := range []struct {
		command string
		listed  int
	}{
		{"instance offline --caller-cache 0s orders " + address, 0},
		{"instance online orders " + address, 1},
		{"host offline 127.0.0.1 --force --caller-cache 0s", 0},
		{"host online 127.0.0.1", 1},
	} {
		s.Want(0, clitest.Words(step.command))
		await.True(t, "consumers get "+strconv.Itoa(step.listed)+" instances after "+step.command, func() bool {
			return len(server.Naming().Lookup(k, naming.Query{}).Hosts) == step.listed
		})
	}
}

// duringWait is the error output of a command that takes instances offline. It calls `do` when the command starts to wait.
type duringWait struct {
	bytes.Buffer
	do func()
}

func (w *duringWait) Write(p []byte) (int, error) {
	if bytes.Contains(p, []byte("Waiting")) {
		w.do()
	}
	return w.Buffer.Write(p)
}

func TestOfflineSucceedsOnlyAfterTheLastCall(t *testing.T) {
	t.Parallel()
	server := servertest.Start(t)
	k := naming.Key{Namespace: "public", Group: "shop", Name: "api/orders"}
	instance := naming.Instance{IP: "127.0.0.7", Port: 80, Weight: 1, Healthy: true, Enabled: true}
	if err := server.Naming().Open(naming.Client{ID: "1"}, nil).Register(k, instance); err != nil {
		t.Fatal(err)
	}
	s := clitest.NewShell(t, server.URL)
	const offline, hostOffline = "instance offline -g shop api/orders 127.0.0.7", "host offline 127.0.0.7 --force"
	bringOnline := func() { s.Want(0, clitest.Words("instance online -g shop api/orders 127.0.0.7")) }
	for _, c := range []struct {
		name, command, want string
		isInterrupted       bool
	}{
		{name: "instance, interrupted", command: offline, want: "Waiting 35s", isInterrupted: true},
		{name: "host, interrupted", command: hostOffline, want: "Waiting 35s", isInterrupted: true},
		{name: "instance, brought back", command: offline + " --caller-cache 1ms", want: "is online again"},
		{name: "host, brought back", command: hostOffline + " --caller-cache 1ms", want: "is online on port 80"},
	} {
		t.Run(c.name, func(t *testing.T) {
			bringOnline() // an instance that is offline already has a shorter wait
			ctx, interrupt := context.WithCancel(t.Context())
			defer interrupt()
			out := &duringWait{do: bringOnline}
			if c.isInterrupted {
				out.do = interrupt
			}
			code := cli.Main(ctx, clitest.Words(c.command), cli.Env{Stdout: out, Stderr: out, Environ: s.Environ, HintTimeout: await.Limit})
			if code == 0 || !strings.Contains(out.String(), c.want) {
				t.Errorf("exit code %d with %q, want a failure with %q", code, out, c.want)
			}
		})
	}
}
