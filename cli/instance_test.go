package cli_test

import (
	"net"
	"strconv"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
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
	for _, step := range []struct {
		command string
		listed  int
	}{
		{"instance offline orders " + address, 0},
		{"instance online orders " + address, 1},
		{"host offline 127.0.0.1 --force", 0},
		{"host online 127.0.0.1", 1},
	} {
		s.Want(0, clitest.Words(step.command))
		await.True(t, "consumers get "+strconv.Itoa(step.listed)+" instances after "+step.command, func() bool {
			return len(server.Naming().Lookup(k, naming.Query{}).Hosts) == step.listed
		})
	}
}
