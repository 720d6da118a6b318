package upgrade

import (
	"bufio"
	"io"
	"net"
	"net/http"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/nacre-server/nacre/e2e/process"
	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/edge/rpc/rpctest"
)

// TestStoppingNodeListsItsInstances completes requests after the node has disconnected a client. That client is alive
// and about to register on another node, so its instance must still be listed.
func TestStoppingNodeListsItsInstances(t *testing.T) {
	t.Parallel()
	p := process.Start(t, process.Config{Binary: binary, Dir: t.TempDir(), Args: []string{"--drain-timeout", await.Limit.String()}})
	c, err := rpctest.Dial(t.Context(), p.GRPC, rpctest.Options{Setup: setup})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	instance := startInstance(t)
	if _, err := c.CallWith(t.Context(), "InstanceRequest", nil, registration(instance)); err != nil {
		t.Fatal(err)
	}
	lists := func(r *bufio.Reader) {
		t.Helper()
		res, err := http.ReadResponse(r, nil)
		if err != nil {
			t.Fatal(err)
		}
		defer res.Body.Close()
		if body, err := io.ReadAll(res.Body); err != nil || !strings.Contains(string(body), `"ip":"127.0.0.1"`) {
			t.Fatalf("the instance is not listed: %d %s %v", res.StatusCode, body, err)
		}
	}
	send := func(conn net.Conn, text string) {
		t.Helper()
		if _, err := io.WriteString(conn, text); err != nil {
			t.Fatal(err)
		}
	}
	// The second request on each connection lacks its last line. There are several, because nothing shows when the node
	// has finished with the client.
	const unfinished = "GET " + instancesPath + " HTTP/1.1\r\nHost: localhost\r\n"
	conns := make(map[net.Conn]*bufio.Reader)
	for range 20 {
		conn, err := net.Dial("tcp", strings.TrimPrefix(p.URL, "http://"))
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close()
		_ = conn.SetDeadline(time.Now().Add(await.Limit)) // fails only for a closed connection
		send(conn, unfinished+"\r\n"+unfinished)
		conns[conn] = bufio.NewReader(conn)
		lists(conns[conn])
	}
	if err := p.Signal(syscall.SIGTERM); err != nil {
		t.Fatal(err)
	}
	await.Receive(t, "the end of the client's connection", c.Ended())
	for conn, r := range conns {
		send(conn, "\r\n")
		lists(r)
	}
	if err := p.Wait(t, await.Limit); err != nil {
		t.Error(err)
	}
}
