package manual

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/nacre-server/nacre/internal/testutil/await"
)

// roundRobin returns a proxy that takes turns among servers. It answers 502 for one that is down.
func roundRobin(servers ...string) http.Handler {
	var turn atomic.Int64
	return &httputil.ReverseProxy{
		Rewrite: func(r *httputil.ProxyRequest) {
			r.Out.URL.Scheme = "http"
			r.Out.URL.Host = strings.TrimPrefix(servers[int(turn.Add(1))%len(servers)], "http://")
		},
		ErrorHandler: func(w http.ResponseWriter, _ *http.Request, _ error) { w.WriteHeader(http.StatusBadGateway) },
		ErrorLog:     log.New(io.Discard, "", 0),
	}
}

// serve serves a handler until the test ends, and returns its address.
func serve(t *testing.T, h http.Handler) string {
	s := httptest.NewServer(h)
	t.Cleanup(s.Close)
	return s.URL
}

// callAPI sends a request under /nacre/v1 as the administrator. body may be nil.
func callAPI(server, method, path string, body any) error {
	var content []byte
	if body != nil {
		content, _ = json.Marshal(body) // has only texts
	}
	req, err := http.NewRequest(method, server+"/nacre/v1"+path, bytes.NewReader(content))
	if err != nil {
		return err
	}
	req.SetBasicAuth("nacos", password)
	req.Header.Set("Content-Type", "application/json")
	res, err := http.DefaultClient.Do(req)
	if err != nil {
		return err
	}
	defer res.Body.Close()
	if answer, _ := io.ReadAll(res.Body); res.StatusCode != http.StatusOK {
		return fmt.Errorf("%s %s: status %d: %s", method, path, res.StatusCode, answer)
	}
	return nil
}

// mustCall repeats callAPI until it succeeds, for example after an election.
func mustCall(t *testing.T, server, method, path string, body any) {
	t.Helper()
	await.Until(t, func() error { return callAPI(server, method, path, body) })
}

// configPath returns the API path of a configuration in the namespace accounting. name is GROUP/DATA_ID.
func configPath(name string) string {
	group, dataID, _ := strings.Cut(name, "/")
	return "/config?" + url.Values{"namespace": {"accounting"}, "group": {group}, "dataId": {dataID}}.Encode()
}

// program is a script that runs until the test ends.
type program struct {
	// dir is its working directory. Its output goes to the files stdout and stderr there.
	dir string
}

// startProgram starts a script in dir. Its command nacre runs as the administrator.
func startProgram(t *testing.T, dir, server, script string) program {
	t.Helper()
	prelude := fmt.Sprintf("exec >stdout 2>stderr\nnacre() { HOME=$PWD NACRE_SERVER=%s NACRE_PASSWORD='%s' '%s' \"$@\"; }\n", server, password, binary)
	cmd := exec.Command("sh", "-ec", prelude+script)
	cmd.Dir = dir
	cmd.Env = append(os.Environ(), "no_proxy=*")
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	p := program{dir}
	t.Cleanup(func() {
		_ = syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL)
		_ = cmd.Wait() // reports the signal
		if t.Failed() {
			t.Logf("the program's standard error:\n%s", p.read("stderr"))
		}
	})
	return p
}

// read returns the content of a file in the program's directory, or "" if it doesn't exist yet.
func (p program) read(name string) string {
	content, _ := os.ReadFile(filepath.Join(p.dir, name))
	return string(content)
}
