package cli_test

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/cli"
	"github.com/nacre-server/nacre/cli/internal/clitest"
	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/domain/naming"
)

// registerProvider registers services at one address, as Dubbo 3.3 does for its interfaces. Each name has the form GROUP/SERVICE.
func registerProvider(t *testing.T, server *servertest.Server, ip string, port int, services ...string) {
	t.Helper()
	session := server.Naming().Open(naming.Client{ID: fmt.Sprint(ip, ":", port)}, nil)
	for _, service := range services {
		group, name, _ := strings.Cut(service, "/")
		instance := naming.Instance{IP: ip, Port: port, Weight: 1, Healthy: true, Enabled: true}
		if err := session.Register(naming.Key{Namespace: "public", Group: group, Name: name}, instance); err != nil {
			t.Fatal(err)
		}
	}
}

// listedIn returns those of the services of the group g in which consumers get an instance at 127.0.0.7:80.
func listedIn(server *servertest.Server, services ...string) []string {
	return slices.DeleteFunc(services, func(name string) bool {
		hosts := server.Naming().Lookup(naming.Key{Namespace: "public", Group: "g", Name: name}, naming.Query{}).Hosts
		return !slices.ContainsFunc(hosts, func(i *naming.Instance) bool { return i.IP == "127.0.0.7" && i.Port == 80 })
	})
}

// printed is like Shell.Want, but also returns the error output.
func printed(s *clitest.Shell, wantCode int, line string, has ...string) string {
	s.T.Helper()
	code, out, errOut := s.Run(clitest.Words(line)...)
	out += errOut
	if code != wantCode || slices.ContainsFunc(has, func(text string) bool { return !strings.Contains(out, text) }) {
		s.T.Errorf("nacre %s: exit code %d with %q, want %d with %q", line, code, out, wantCode, has)
	}
	return out
}

// sendJSON sends a request that must succeed, and returns the body and the warnings of the response.
func sendJSON(t *testing.T, method, target, content string) (body, warnings string) {
	t.Helper()
	request, err := http.NewRequestWithContext(t.Context(), method, target, strings.NewReader(content))
	if err != nil {
		t.Fatal(err)
	}
	request.Header.Set("Content-Type", "application/json")
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	answer, err := io.ReadAll(response.Body)
	if err != nil || response.StatusCode != http.StatusOK {
		t.Fatalf("%s %s: status %d with %s and the error %v, want 200", method, target, response.StatusCode, answer, err)
	}
	return string(answer), strings.Join(response.Header.Values("Nacre-Warning"), "\n")
}

func TestInstanceCommandNamesOtherServicesAndItsAdviceCoversThem(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name string
		// otherIP and otherPort are the address of a second provider.
		otherIP    string
		otherPort  int
		wantAdvice string
	}{
		{name: "alone on its host", otherIP: "127.0.0.8", otherPort: 80, wantAdvice: "nacre host "},
		{name: "beside another instance", otherIP: "127.0.0.7", otherPort: 81, wantAdvice: "nacre instance "},
	} {
		t.Run(c.name, func(t *testing.T) {
			server := servertest.Start(t)
			registerProvider(t, server, "127.0.0.7", 80, "g/a", "g/b", "g/c")
			registerProvider(t, server, c.otherIP, c.otherPort, "g/a", "g/b", "g/c")
			s := clitest.NewShell(t, server.URL)
			awaitListed := func(after string, want ...string) {
				t.Helper()
				await.True(t, fmt.Sprint("listed in ", want, " after ", after), func() bool {
					return slices.Equal(listedIn(server, "a", "b", "c"), want)
				})
			}
			follow := func(out string) {
				t.Helper()
				for _, m := range regexp.MustCompile(`(?m)^  nacre (.*)$`).FindAllStringSubmatch(out, -1) {
					s.Want(0, clitest.Words(m[1]))
				}
			}

			const offline = "instance offline g/a 127.0.0.7:80 --caller-cache 0s"
			out := printed(s, 0, offline, "127.0.0.7:80 still gets calls through g/b, g/c", c.wantAdvice+"offline")
			awaitListed("the command", "b", "c")
			s.Want(0, clitest.Words("services"), "1 partly offline")
			s.Want(0, clitest.Words("services g/a"), "offline in this service")
			s.Want(0, clitest.Words("services g/b -o json"), `"instanceState": "partlyOffline"`, `"enabled": true`)
			follow(out)
			awaitListed("the advice")
			if out := printed(s, 0, offline); strings.Contains(out, "warning") || strings.Contains(out, "run:") {
				t.Errorf("with all services offline, the command printed %q, want no warning and no advice", out)
			}

			out = printed(s, 0, "instance online g/a 127.0.0.7:80", "offline or draining in g/b, g/c", c.wantAdvice+"online")
			awaitListed("the command", "a")
			follow(out)
			awaitListed("the advice", "a", "b", "c")
		})
	}
}

func TestInstanceCommandDoesNotNameUnreadableServices(t *testing.T) {
	t.Parallel()
	server, run := startWithLogins(t)
	registerProvider(t, server, "127.0.0.7", 80, "g/a", "secret/ledger")
	run(0, "user add anna public:g:naming/*=rw")
	shell := clitest.NewShell(t, server.URL)
	shell.Environ = append(shell.Environ, "NACRE_PASSWORD=seven green teapots 41")
	out := printed(shell, 0, "instance offline g/a 127.0.0.7:80 --caller-cache 0s --user anna", "services that you may not read")
	if strings.Contains(out, "secret") || strings.Contains(out, "ledger") {
		t.Errorf("the command printed %q, want no name of a service that the user may not read", out)
	}
}

func TestInstanceCommandNamesTheSecondPortOfAProcess(t *testing.T) {
	t.Parallel()
	server := servertest.Start(t)
	dubbo := naming.Instance{IP: "127.0.0.7", Port: 80, Weight: 1, Healthy: true, Enabled: true}
	triple := dubbo
	triple.Port = 81
	k := naming.Key{Namespace: "public", Group: "g", Name: "a"}
	if err := server.Naming().Open(naming.Client{ID: "1"}, nil).RegisterBatch(k, []naming.Instance{dubbo, triple}); err != nil {
		t.Fatal(err)
	}
	s := clitest.NewShell(t, server.URL)
	printed(s, 0, "instance offline g/a 127.0.0.7:80 --caller-cache 0s", "also gets calls at port 81")
	if out := printed(s, 0, "instance offline g/a 127.0.0.7 --caller-cache 0s"); strings.Contains(out, "gets calls") {
		t.Errorf("the command for both ports printed %q, want no warning about calls", out)
	}
}

func TestOverrideAndDrainAnswersNameOtherServices(t *testing.T) {
	t.Parallel()
	server := servertest.Start(t)
	registerProvider(t, server, "127.0.0.7", 80, "g/a", "g/b")
	registerProvider(t, server, "127.0.0.8", 80, "g/a", "g/b")
	for _, step := range []struct{ name, request, service, body, warning, inBody string }{
		{name: "metadata", request: "PATCH override?", service: "a", body: `{"metadata":{"k":"v"}}`},
		{
			name: "one weight", request: "PATCH override?", service: "a", body: `{"weight":5}`,
			warning: "keeps another weight in g/b", inBody: `"service":"b","cluster":"DEFAULT","enabled":true,"draining":false,"weight":1`,
		},
		{name: "both weights", request: "PATCH override?", service: "b", body: `{"weight":5}`},
		{name: "one override removed", request: "DELETE override?", service: "a", warning: "keeps another weight in g/b"},
		{
			name: "one drained", request: "POST drain?over=1h&", service: "a",
			warning: "still gets calls through g/b", inBody: "nacre instance offline g/b 127.0.0.7:80 -n public --drain 1h0m0s",
		},
		{name: "its status", request: "GET drain?", service: "a", warning: "still gets calls through g/b", inBody: `"service":"b"`},
		{name: "the other is faster", request: "POST drain?over=0s&wait=0s&", service: "b", warning: "through g/a", inBody: `"advice":[]`},
		{name: "one drain stopped", request: "DELETE drain?", service: "a", warning: "still offline or draining in g/b"},
		{name: "both drains stopped", request: "DELETE drain?", service: "b"},
	} {
		method, path, _ := strings.Cut(step.request, " ")
		target := server.URL + "/nacre/v1/naming/" + path + "group=g&ip=127.0.0.7&port=80&service=" + step.service
		body, warning := sendJSON(t, method, target, step.body)
		if !strings.Contains(body, step.inBody) {
			t.Errorf("%s: the answer is %s, want %q in it", step.name, body, step.inBody)
		}
		if !strings.Contains(warning, step.warning) || step.warning == "" && warning != "" {
			t.Errorf("%s: warning %q, want %q", step.name, warning, step.warning)
		}
	}
}

func TestHostCountsAnAddressOnce(t *testing.T) {
	t.Parallel()
	server := servertest.Start(t)
	registerProvider(t, server, "127.0.0.7", 80, "g/a", "g/b", "g/c")
	s := clitest.NewShell(t, server.URL)
	s.Want(0, clitest.Words("host offline 127.0.0.7 --force --caller-cache 0s"), "127.0.0.7 has 1 instance: offline.")
	registerProvider(t, server, "127.0.0.7", 81, "g/a", "g/b")
	s.Want(0, clitest.Words("instance offline g/a 127.0.0.7:81 --caller-cache 0s"))
	s.Want(0, clitest.Words("host online 127.0.0.7"), "127.0.0.7 has 2 instances: 1 online, 1 partly offline.")

	_, out, _ := s.Run(clitest.Words("host online 127.0.0.7 -o json")...)
	var rows []struct{ State, InstanceState string }
	if err := json.Unmarshal([]byte(out), &rows); err != nil {
		t.Fatal(err)
	}
	const want = "[{online online} {offline partlyOffline} {online online} {online partlyOffline} {online online}]"
	if got := fmt.Sprint(rows); got != want {
		t.Errorf("the states of the rows are %s, want %s", got, want)
	}
}

func TestRepeatedOfflineWaitsOnlyForWhatIsLeft(t *testing.T) {
	t.Parallel()
	now := clock.NewFixed(time.Now())
	server := servertest.Start(t, servertest.OnClock(now))
	registerProvider(t, server, "127.0.0.7", 80, "g/a", "g/b")
	registerProvider(t, server, "127.0.0.8", 80, "g/a")
	s := clitest.NewShell(t, server.URL)
	const instance = "instance offline g/a 127.0.0.7:80"
	for _, step := range []struct {
		name    string
		after   time.Duration
		command string
		// wait is "" if the command returns at once.
		wait string
	}{
		{name: "instance", command: instance, wait: "35s"},
		{name: "instance again", after: 20 * time.Second, command: instance, wait: "15s"},
		{name: "instance after the wait", after: 15 * time.Second, command: instance},
		{name: "longer cache", command: instance + " --caller-cache 1m", wait: "25s"},
		{name: "another service", command: "instance offline g/b 127.0.0.7:80", wait: "35s"},
		{name: "the first service waits for the other", after: 5 * time.Second, command: instance, wait: "30s"},
	} {
		now.Add(step.after)
		ctx, interrupt := context.WithCancel(t.Context())
		out := &duringWait{do: interrupt}
		code := cli.Main(ctx, clitest.Words(step.command), cli.Env{Stdout: out, Stderr: out, Environ: s.Environ, HintTimeout: await.Limit})
		interrupt()
		isRight := code == 0
		if step.wait != "" {
			isRight = strings.Contains(out.String(), "Waiting "+step.wait)
		}
		if !isRight {
			t.Errorf("%s: exit code %d with %q, want the wait %q", step.name, code, out, step.wait)
		}
	}

	// A host is drained, and drains follow the monotonic clock, which a test can't advance. So the first command has to wait.
	printed(s, 0, "host offline 127.0.0.8 --force --caller-cache 1.1s", "Waiting 1.1s")
	for _, command := range []string{"host offline 127.0.0.8", "instance offline g/a 127.0.0.8:80"} {
		if out := printed(s, 0, command+" --caller-cache 1s"); strings.Contains(out, "Waiting") {
			t.Errorf("after the host's drain, nacre %s printed %q, want no wait", command, out)
		}
	}
}

func TestRefusalForTheLastInstanceNamesForceOnce(t *testing.T) {
	t.Parallel()
	server := servertest.Start(t)
	k := naming.Key{Namespace: "prod", Group: "g", Name: "a"}
	instance := naming.Instance{IP: "127.0.0.7", Port: 80, Weight: 1, Healthy: true, Enabled: true}
	if err := server.Naming().Open(naming.Client{ID: "1"}, nil).Register(k, instance); err != nil {
		t.Fatal(err)
	}
	s := clitest.NewShell(t, server.URL)
	for _, command := range []string{"instance offline g/a 127.0.0.7:80 -n prod", "host offline 127.0.0.7"} {
		if out := printed(s, cli.ExitConflict, command, "add --force"); strings.Count(out, "force") != 1 {
			t.Errorf("nacre %s printed %q, want the word force once", command, out)
		}
	}
}
