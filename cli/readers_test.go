package cli_test

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/cli/internal/clitest"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/edge/rpc/rpctest"
)

func TestCleaningUpKeepsWhatIsRead(t *testing.T) {
	t.Parallel()
	now := clock.NewFixed(time.Date(2026, 1, 3, 12, 0, 0, 0, time.UTC))
	server := servertest.Start(t, servertest.AdminPassword(password), servertest.OnClock(now))
	with := func(variable string) *clitest.Shell {
		return &clitest.Shell{T: t, Environ: []string{"NACRE_SERVER=" + server.URL, variable}}
	}
	person := with("NACRE_PASSWORD=" + password)
	script := with("NACRE_TOKEN=" + person.Want(0, clitest.Words("token create ci --access admin")))
	for _, name := range []string{"shared.yml", "job.yml", "idle.yml"} {
		script.Want(0, []string{"put", "g/" + name, "--content", "a: 1"})
	}
	script.Want(0, clitest.Words("get g/job.yml"))
	script.Want(0, clitest.Words("set g/idle.yml a=2"))
	person.Want(0, clitest.Words("get g/idle.yml"))

	// Like Spring Cloud Alibaba, the application reports no name, reads a file, and then registers an instance.
	for _, step := range []struct{ module, request, body string }{
		{"config", "ConfigQueryRequest", `{"dataId":"shared.yml","group":"g","tenant":""}`},
		{"naming", "InstanceRequest", `{"namespace":"public","serviceName":"billing","groupName":"g","type":"registerInstance",` +
			`"instance":{"ip":"127.0.0.1","port":9,"ephemeral":true}}`},
	} {
		setup := rpctest.JavaSetup("")
		setup["labels"] = map[string]string{"source": "sdk", "module": step.module, "AppName": "unknown"}
		client, err := rpctest.Dial(t.Context(), server.GRPC, rpctest.Options{Setup: setup})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(client.Close)
		if m, err := client.Call(t.Context(), step.request, json.RawMessage(step.body)); err != nil || m.Int("resultCode") != 200 {
			t.Fatalf("%s is answered with %s, %v", step.request, m, err)
		}
	}
	if err := server.ReadRecorder().Store(t.Context(), 0); err != nil {
		t.Fatal(err)
	}
	wantFound := func(query, want, warning string) {
		t.Helper()
		_, stdout, stderr := person.Run("search", query)
		var got []string
		for _, name := range []string{"idle.yml", "job.yml", "new.yml", "shared.yml"} {
			if strings.Contains(stdout, name) {
				got = append(got, name)
			}
		}
		if strings.Join(got, " ") != want || !strings.Contains(stderr, warning) {
			t.Errorf("search %s finds %v and prints %q, want %q and %q", query, got, stderr, want, warning)
		}
	}
	wantFound("read:<1d", "job.yml shared.yml", "")
	now.Add(29 * 24 * time.Hour)
	wantFound("read:>30d", "", "recorded only since 2026-01-03")
	person.Want(0, []string{"put", "g/new.yml", "--content", "a: 1"})
	now.Add(25 * time.Hour)
	wantFound("read:>30d", "idle.yml", "") // job.yml may have been read again until the end of its day
	now.Add(24 * time.Hour)
	wantFound("read:>30d", "idle.yml job.yml", "")

	terminal := person.InTerminal("rm", "g/shared.yml")
	terminal.Await("shared.yml was read in the last 30 days by billing", "")
	terminal.Await("Delete public/g/shared.yml?", "n\n")
	terminal.Exit(1)
	code, _, stderr := person.Run("rm", "g/shared.yml", "g/job.yml")
	if code != 0 || !strings.Contains(stderr, "by billing") || strings.Contains(stderr, "job.yml was read") {
		t.Errorf("rm in a script exits with %d and prints %q, want 0 and a warning only about billing", code, stderr)
	}
}
