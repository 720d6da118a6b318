package cli_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/cli/internal/clitest"
	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
)

// withEmpty splits a command line at blanks, and reads two single quotes as an empty argument.
func withEmpty(line string) []string {
	args := clitest.Words(line)
	for i := range args {
		args[i] = strings.TrimSuffix(args[i], "''")
	}
	return args
}

func TestEmptySelectorsAreRefused(t *testing.T) {
	t.Parallel()
	s := serve(t, func(w http.ResponseWriter, r *http.Request) {
		t.Errorf("a refused command sent %s %s", r.Method, r.URL)
		w.WriteHeader(http.StatusBadRequest)
	})
	for line, want := range map[string]string{
		"rm a --canary ''":                  "--canary is empty",
		"put a --content 1 -n ''":           "--namespace is empty",
		"put a --content 1 -g ''":           "--group is empty",
		"put a --content 1 --server ''":     "--server is empty",
		"put a ''":                          "<file> is empty",
		"put /g/a --content 1":              "is not the name of a configuration",
		"token create ci --owner ''":        "--owner is empty",
		"export -n ''":                      "--namespace is empty",
		"rm a --canary=":                    "--canary is empty",
		"rollback a --at ''":                "--at is empty",
		"rollback '' --at 20m":              "<name> is empty",
		"rollback --at 20m --group ''":      "--group is empty",
		"rollback --change 7 -g ''":         "--group is empty",
		"rollback a --to 0":                 "--to is 0",
		"rollback a --change 0":             "--change is 0",
		"set a k=v --if-revision 0":         "--if-revision is 0",
		"import dump.sql -n ''":             "--namespace is empty",
		"promote --from test --to ''":       "--to is empty",
		"promote --to prod --app ''":        "--app is empty",
		"promote --to prod a.yml ''":        "<file> is empty",
		"namespaces create ''":              "<id> is empty",
		"user reset-password ''":            "<name> is empty",
		"cluster transfer-leader ''":        "<to> is empty",
		"put a --content 1 --wait=-1s":      "must be a positive duration",
		"import --everything all.gz -m why": "cannot be combined with --comment",
		"export --root-group g --out a.zip": "--root-group requires a folder",
	} {
		s.Want(2, withEmpty(line), want)
	}
}

func TestHarmlessEmptyOptionsAreAccepted(t *testing.T) {
	t.Parallel()
	s := clitest.NewShell(t, servertest.Start(t).URL)
	s.Want(0, withEmpty("put a.yml --content 1 -m '' --type '' --desc '' --tag ''"), "Created public/DEFAULT_GROUP/a.yml")
	s.Want(0, withEmpty("put a.yml --content 1 --type ''"), "Unchanged")
	s.Want(0, clitest.Words("put a.yml --content 2"))
	s.Want(0, withEmpty("rollback a.yml -m '' --yes"), "restored from revision 1")
	s.Want(0, withEmpty("ls -g '' -q"), "a.yml")
	for i, absent := range []string{"--if-md5 ''", "--if-revision 0"} {
		s.Want(0, withEmpty(fmt.Sprintf("put new%d --content 1 %s", i, absent)), "Created")
		s.Want(5, withEmpty(fmt.Sprintf("put new%d --content 1 %s", i, absent)), "already exists")
	}
}

func TestEmptyServerVariableStopsOnlyWrites(t *testing.T) {
	t.Parallel()
	url := servertest.Start(t).URL
	s := clitest.NewShell(t, "")
	s.Want(0, clitest.Words("login "+url))
	s.Want(2, clitest.Words("put a.yml --content 1"), "NACRE_SERVER is empty")
	s.Want(0, clitest.Words("put a.yml --content 1 --server "+url), "Created")
	s.Want(0, clitest.Words("get a.yml"), "1")
}

func TestOnlyApplicationsCreateANamespaceByUsingIt(t *testing.T) {
	t.Parallel()
	s := clitest.NewShell(t, servertest.Start(t).URL)
	s.Want(0, clitest.Words("namespaces create prod"))
	folder := t.TempDir()
	if err := os.WriteFile(filepath.Join(folder, "a.yml"), []byte("a: 1"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, line := range []string{"put a.yml --content 1", "put a.yml --content 1 --request", "edit a.yml", "apply --yes " + folder} {
		s.Want(1, clitest.Words(line+" -n prdo"), "namespace prdo not found, did you mean prod?", "nacre namespaces create prdo")
	}
	s.Want(3, clitest.Words("ls -n prdo"), "not found")

	publishAsApplication(s, "used/DEFAULT_GROUP/a.yml")
	s.Want(0, clitest.Words("put a.yml --content 2 -n used"), "Updated")
	s.Want(0, clitest.Words("rm a.yml -n used"))
	s.Want(0, clitest.Words("rollback a.yml -n used --yes"), "restored")
}

func TestChecksFailWithoutQuorum(t *testing.T) {
	t.Parallel()
	c := servertest.Cluster(t, 3, servertest.Hasty())
	s := clitest.NewShell(t, c.Nodes[2].URL)
	for _, namespace := range []string{"test", "prod"} {
		publishAsApplication(s, namespace+"/DEFAULT_GROUP/a.txt")
	}
	checks := []string{
		"promote --from test --to prod --check", "diff -n test --with prod", "diff a.txt -n test --with prod", "put a.txt -n test --content 1",
	}
	for _, line := range checks {
		s.Want(0, clitest.Words(line))
	}
	if err := errors.Join(c.Nodes[0].Stop(), c.Nodes[1].Stop()); err != nil {
		t.Fatal(err)
	}
	var all sync.WaitGroup
	for _, line := range checks {
		all.Go(func() { s.Want(1, clitest.Words(line)) })
	}
	all.Go(func() { s.Want(0, clitest.Words("namespaces ls"), "cannot confirm", "prod") })
	all.Go(func() { s.Want(0, clitest.Words("get a.txt -n test"), "cannot confirm") })
	all.Wait()
}

// publishAsApplication publishes the content 1 as NAMESPACE/GROUP/DATAID through Nacos' API, which needs no existing namespace.
func publishAsApplication(s *clitest.Shell, name string) {
	s.T.Helper()
	env := command.Env{Environ: s.Environ}
	address, err := url.Parse(env.Getenv("NACRE_SERVER") + "/nacos/v1/cs/configs")
	if err != nil {
		s.T.Fatal(err)
	}
	parts := strings.Split(name, "/")
	query := url.Values{"tenant": {parts[0]}, "group": {parts[1]}, "dataId": {parts[2]}, "content": {"1"}}
	if password := env.Getenv("NACRE_PASSWORD"); password != "" {
		address.User = url.UserPassword("nacos", password)
	}
	address.RawQuery = query.Encode()
	callAPI(s.T, http.MethodPost, address.String(), "")
}

// callAPI sends a request to a server that needs no login.
func callAPI(t *testing.T, method, address, body string) {
	t.Helper()
	req, _ := http.NewRequestWithContext(t.Context(), method, address, strings.NewReader(body))
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		t.Fatal(err)
	}
	if resp.Body.Close(); resp.StatusCode != http.StatusOK {
		t.Fatalf("%s %s: status %d, want 200", method, address, resp.StatusCode)
	}
}

func TestRmDeletesOnlyWhatItAskedAbout(t *testing.T) {
	t.Parallel()
	server := servertest.Start(t)
	s := clitest.NewShell(t, server.URL)
	startCanary := func(content string) {
		callAPI(t, http.MethodPut, server.URL+"/nacre/v1/config?dataId=b", `{"content":"`+content+`","gray":{"percent":10}}`)
	}
	s.Want(0, clitest.Words("put a --content 1"))
	s.Want(0, clitest.Words("put b --content 1"))
	for _, c := range []struct {
		command   string
		meanwhile func()
	}{
		{command: "rm a b", meanwhile: func() { s.Want(0, clitest.Words("put b --content 2")) }},
		{command: "rm a c", meanwhile: func() { s.Want(0, clitest.Words("put c --content 1")) }},
		{command: "rm a b", meanwhile: func() { startCanary("3") }},
		{command: "rm b --canary percent", meanwhile: func() { startCanary("4") }},
	} {
		x := s.InTerminal(clitest.Words(c.command)...)
		x.Await("?", "")
		c.meanwhile()
		x.Await("[y/N]", "y")
		x.Await("has changed since the question", "")
		x.Exit(5)
	}
	s.Want(0, clitest.Words("rm b --canary percent"), "Stopped the canary percent of public/DEFAULT_GROUP/b")
	s.Want(3, clitest.Words("rm b --canary percent"), "canary percent of public/DEFAULT_GROUP/b not found")

	x := s.InTerminal("rm", "a", "missing", "b", "a")
	x.Await("[y/N]", "y")
	x.Await("Deleted public/DEFAULT_GROUP/a, revision", "")
	x.Await("Deleted public/DEFAULT_GROUP/b, revision", "")
	x.Await("missing not found", "")
	x.Exit(3)
	s.Want(0, clitest.Words("rollback a --yes"), "Created public/DEFAULT_GROUP/a")
	s.Want(3, clitest.Words("get b"))
}

// stuckClient never fetches a change.
type stuckClient struct{}

func (stuckClient) Notify() {}

func TestRepeatedWaitStillWaits(t *testing.T) {
	t.Parallel()
	server := servertest.Start(t)
	s := clitest.NewShell(t, server.URL)
	for _, name := range []string{"to", "change", "rm"} {
		dir := t.TempDir()
		write(t, dir, map[string]string{name + "/a": "good", name + "/b": "good"})
		s.Want(0, []string{"apply", dir})
		write(t, dir, map[string]string{name + "/a": "bad", name + "/b": "bad"})
		s.Want(0, []string{"apply", dir})
		k := config.Key{Namespace: "public", Group: name, DataID: "b"}
		bad, _ := server.Configs().Read(k, canary.Client{})
		session := server.Delivery().Open(delivery.Client{ID: name, IP: "127.0.1.1"}, stuckClient{})
		if _, err := session.Listen([]delivery.Watch{{Key: k, MD5: bad.MD5}}); err != nil {
			t.Fatal(err)
		}
	}
	history := func(name string) (rows []struct{ Change, Revision int64 }) {
		if err := json.Unmarshal([]byte(s.Want(0, []string{"history", name, "-o", "json"})), &rows); err != nil {
			t.Fatal(err)
		}
		return rows
	}
	for _, command := range []string{
		fmt.Sprint("rollback to/b --to ", history("to/b")[1].Revision),
		fmt.Sprint("rollback --change ", history("change/a")[0].Change),
		"rm rm/a rm/b --force",
	} {
		for range 2 {
			s.Want(1, clitest.Words(command+" --yes --wait 1ms"), "not all subscribed clients have the change")
		}
	}
}

func TestPruneDeletesOnlyWhatItPublished(t *testing.T) {
	t.Parallel()
	s := clitest.NewShell(t, servertest.Start(t).URL)
	for _, mark := range []string{"apply", "git"} {
		from, to, dir, zip := mark+"-from", mark+"-to", t.TempDir(), filepath.Join(t.TempDir(), "all.zip")
		apply := func(namespace string, has ...string) {
			t.Helper()
			s.Want(0, []string{"apply", dir, "-n", namespace, "--name", mark, "--prune", "--force"}, has...)
		}
		s.Want(0, []string{"namespaces", "create", from})
		write(t, dir, map[string]string{"a": "1", "b": "1", "c": "1"})
		apply(from, "Applied 3 changes.")
		s.Want(0, []string{"export", "-n", from, "--out", zip})
		s.Want(0, []string{"import", zip, "-n", to, "--create-namespace"})
		s.Want(0, []string{"import", zip, "-n", from, "--policy", "overwrite"})
		s.Want(0, []string{"put", "b", "-n", from, "--content", "1", "--tag", "web"}, "b keeps the tag "+mark)
		s.Want(0, []string{"put", "stored", "-n", from, "--content", "1", "--tag", mark}) // a stored mark without its declaration

		write(t, dir, map[string]string{"b": "", "c": ""})
		apply(to, "mark  DEFAULT_GROUP/a", "Applied 1 change.")
		apply(from, "delete  DEFAULT_GROUP/b", "delete  DEFAULT_GROUP/c", "delete  DEFAULT_GROUP/stored", "Applied 3 changes.")
	}
}

func TestInterruptedRestoreSaysHowFarItGot(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "backup.gz")
	if err := os.WriteFile(file, []byte("backup"), 0o600); err != nil {
		t.Fatal(err)
	}
	polls := make(chan struct{})
	s := serve(t, func(w http.ResponseWriter, r *http.Request) {
		switch {
		case !strings.HasSuffix(r.URL.Path, "/restore"):
			answer(200, `{"ticket":"t"}`)(w, r)
		case r.URL.Query().Has("dryRun"):
			answer(200, `{"namespace":"dev","rows":[{"state":"new"}]}`)(w, r)
		case r.Method == http.MethodGet:
			select {
			case polls <- struct{}{}:
			case <-r.Context().Done():
			}
			answer(200, `{"phase":"writing","percent":40}`)(w, r)
		default:
			<-polls
			<-polls // the command has read the first answer
			panic(http.ErrAbortHandler)
		}
	})
	s.Environ = append(s.Environ, "NACRE_PASSWORD=password")
	code, _, text := s.Run("restore", file, "--yes")
	const want = "The restore had written at least 40% of the backup. Run the command again to finish it."
	if code != 1 || !strings.Contains(text, want) || strings.Contains(text, "Check before") {
		t.Errorf("restore exits with %d and says %q, want 1 and only the advice %q", code, text, want)
	}
}
