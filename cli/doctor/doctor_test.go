//nacre:test norace

package doctor_test

import (
	"cmp"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/nacre-server/nacre/cli/internal/clitest"
	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/internal/testutil/porttest"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/settings"
)

// fakeServer simulates a server with configurable problems.
type fakeServer struct {
	ahead    time.Duration
	findings string
	cluster  string // cluster status to report
	notReady string
	ldap     string // result of the LDAP check, or "denied"
}

// serve starts a server on an address that other tests don't use, because doctor also tries the gRPC port next to it.
func serve(t *testing.T, h http.Handler) *httptest.Server {
	t.Helper()
	ln, err := net.Listen("tcp", "127.0.0.3:0")
	if err != nil {
		t.Fatal(err)
	}
	srv := &httptest.Server{Listener: ln, Config: &http.Server{Handler: h}}
	srv.Start()
	t.Cleanup(srv.Close)
	return srv
}

// startSecure serves TLS only, with HTTP/2 on the port where SDKs expect gRPC.
func (p *fakeServer) startSecure(t *testing.T, host string) *httptest.Server {
	t.Helper()
	for range 100 {
		srv, grpc := httptest.NewUnstartedServer(p), httptest.NewUnstartedServer(p)
		listen := func(s *httptest.Server, port int) bool {
			ln, err := net.Listen("tcp", net.JoinHostPort(host, strconv.Itoa(port)))
			if err == nil {
				s.Listener.Close()
				s.Listener = ln
			}
			return err == nil
		}
		if !listen(srv, 0) || !listen(grpc, srv.Listener.Addr().(*net.TCPAddr).Port+settings.GRPCOffset) {
			srv.Listener.Close()
			grpc.Listener.Close()
			continue
		}
		grpc.EnableHTTP2 = true
		for _, s := range []*httptest.Server{srv, grpc} {
			s.StartTLS()
			t.Cleanup(s.Close)
		}
		return srv
	}
	t.Fatal("no two ports are free")
	return nil
}

func (p *fakeServer) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	switch r.URL.Path {
	case "/livez":
	case "/readyz":
		if p.notReady != "" {
			w.WriteHeader(http.StatusServiceUnavailable)
			fmt.Fprintf(w, "not ready\n- %s\n", p.notReady)
		}
	case "/nacre/v1/status":
		fmt.Fprintf(w, `{"nowMs":%d}`, clock.System{}.Now().Add(p.ahead).UnixMilli())
	case "/nacre/v1/ldap":
		if p.ldap == "denied" {
			w.WriteHeader(http.StatusForbidden)
			fmt.Fprint(w, `{"error":{"kind":"denied","message":"permission denied"}}`)
			return
		}
		fmt.Fprint(w, cmp.Or(p.ldap, `{"configured":false,"checks":[]}`))
	case "/nacre/v1/findings":
		fmt.Fprint(w, cmp.Or(p.findings, "{}"))
	case "/nacre/v1/cluster":
		fmt.Fprint(w, p.cluster)
	default:
		w.WriteHeader(http.StatusNotFound)
	}
}

func TestDoctorReportsProblemsOfEachNode(t *testing.T) {
	second := &fakeServer{
		ldap: `{"configured":true,"checks":[{"step":"connection","ok":true,"text":"ldap://10.0.0.9"},{"step":"search account","ok":false,"text":"invalid credentials"}]}`}
	name := strings.TrimPrefix(serve(t, second).URL, "http://")
	behindProxy := strings.TrimPrefix(serve(t, &fakeServer{ldap: "denied"}).URL, "http://")
	first := &fakeServer{ahead: 90*time.Minute + 30*time.Second, notReady: "it loads", cluster: `{"self":"a","leader":"a","voters":3,"reached":2,"needed":2,"members":[
		{"id":"a","address":"` + behindProxy + `","state":"UP","version":"1.0"},{"id":"b","address":"` + name + `","state":"UP","version":"1.1"},
		{"id":"c","address":"10.0.0.3:8848","state":"DOWN","why":"it does not answer","version":"1.1"}]}`}
	first.findings = `{"passed":[{"check":"instances","text":"no mass failure"},{"check":"keys","text":"fine (not checked on n3)"}],
		"findings":[{"check":"disk","severity":"error","node":"10.0.0.1:8848","problem":"Low disk space.","fix":"Free up space."}]}`
	code, out, stderr := clitest.Run(t, nil, "doctor", "--server", serve(t, first).URL)
	if code != command.ExitFail || !strings.Contains(stderr, "errors found") {
		t.Errorf("exit %d: %s", code, stderr)
	}
	out = regexp.MustCompile(`1h30m[\d.]+s`).ReplaceAllString(out, "1h30m") // the seconds depend on the latency
	var lines []string
	for line := range strings.Lines(out) {
		lines = append(lines, strings.Join(strings.Fields(line), " "))
	}
	for _, want := range []string{
		"error ready not accepting requests: it loads",
		"ok instances no mass failure",
		"ok keys fine",
		"warning server checks some or all results leave out n3",
		"warning clocks the server's clock is 1h30m ahead of this machine",
		"error disk 10.0.0.1:8848: Low disk space. Free up space.",
		"error LDAP " + name + ": search account invalid credentials; " + behindProxy + ": not checked: permission denied",
	} {
		found := false
		for _, line := range lines {
			found = found || strings.HasPrefix(line, want)
		}
		if !found {
			t.Errorf("no line begins with %q:\n%s", want, out)
		}
	}
	anonymous := serve(t, http.NotFoundHandler())
	code, out, _ = clitest.Run(t, nil, "doctor", "--server", anonymous.URL)
	if code != command.ExitFail || !strings.Contains(out, "is not Nacre") {
		t.Errorf("exit %d:\n%s", code, out)
	}
	rude := serve(t, http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/readyz" {
			panic(http.ErrAbortHandler) // close the connection
		}
	}))
	code, out, _ = clitest.Run(t, nil, "doctor", "--server", rude.URL)
	if code != command.ExitFail || !strings.Contains(out, "/readyz did not respond: ") || !strings.Contains(out, "EOF") {
		t.Errorf("exit %d:\n%s", code, out)
	}
}

func TestDoctorPrintsEachProblemOnceAndTheWorstFirst(t *testing.T) {
	t.Parallel()
	server := &fakeServer{cluster: "{}", findings: `{
		"passed":[{"check":"keys","text":"fine (not checked on n3)"},{"check":"consistency","text":"same (not checked on n2, n3)"}],
		"findings":[
			{"id":"disk-low","check":"disk","severity":"warning","node":"n1","problem":"Low.","fix":"Free."},
			{"id":"disk-low","check":"disk","severity":"warning","node":"n2","problem":"Low.","fix":"Free."},
			{"id":"node-unreachable","check":"cluster","severity":"warning","node":"n3","problem":"Down.","fix":"Start."}]}`}
	at := server.startSecure(t, "127.0.0.1")
	code, out, _ := clitest.Run(t, nil, "doctor", "--server", at.URL, "--ca-cert", rootsOf(t, at.Certificate().Raw))
	want := `(?s)^  error +cluster +n3: Down. Start.\n  warning .*disk +n1, n2: Low. Free.\n  warning +server checks +some or all results leave out n2, n3\n  ok `
	if code != command.ExitFail || !regexp.MustCompile(want).MatchString(out) || strings.Contains(out, "not checked") || !strings.Contains(out, "valid until 20") {
		t.Errorf("exit %d:\n%s", code, out)
	}
}

// rootsOf returns the path of a file with a certificate.
func rootsOf(t *testing.T, der []byte) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "roots.pem")
	if err := os.WriteFile(path, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestDoctorUsesTLSForAllNodes(t *testing.T) {
	second := (&fakeServer{}).startSecure(t, "127.0.0.2") // the certificate doesn't cover this address
	first := &fakeServer{}
	at := first.startSecure(t, "127.0.0.1")
	first.cluster = `{"self":"a","leader":"a","voters":2,"reached":2,"needed":2,"members":[{"id":"a","address":"` + at.Listener.Addr().String() + `","state":"UP"},{"id":"b","address":"` +
		second.Listener.Addr().String() + `","state":"UP"}]}`
	code, out, stderr := clitest.Run(t, nil, "doctor", "--server", at.URL, "--ca-cert", rootsOf(t, at.Certificate().Raw))
	if code != command.ExitOK || strings.Count(out, "reachable at ") != 2 || strings.Contains(out, "cannot connect") {
		t.Errorf("exit %d:\n%s%s", code, out, stderr)
	}
	for _, want := range []string{"doesn't name 127.0.0.2", "accepted no client"} {
		if !strings.Contains(out, want) {
			t.Errorf("missing %q in:\n%s", want, out)
		}
	}
}

func TestDoctorChecksTheProxy(t *testing.T) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	now := clock.System{}.Now()
	template := &x509.Certificate{
		Subject: pkix.Name{CommonName: "proxy"}, IPAddresses: []net.IP{net.IPv4(127, 0, 0, 3)},
		NotBefore: now.AddDate(0, 0, -88), NotAfter: now.AddDate(0, 0, 2),
	}
	der, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	if err != nil {
		t.Fatal(err)
	}
	roots := rootsOf(t, der)
	ln, err := net.Listen("tcp", "127.0.0.3:0")
	if err != nil {
		t.Fatal(err)
	}
	proxy := &httptest.Server{Listener: ln, Config: &http.Server{Handler: &fakeServer{cluster: "{}"}}}
	proxy.TLS = &tls.Config{Certificates: []tls.Certificate{{Certificate: [][]byte{der}, PrivateKey: key}}}
	proxy.StartTLS()
	defer proxy.Close()
	if _, out, _ := clitest.Run(t, nil, "doctor", "--server", proxy.URL, "--ca-cert", roots); !regexp.MustCompile(`warning +certificate .*"CN=proxy", which expires`).MatchString(out) {
		t.Error(out)
	}

	first := &fakeServer{}
	trusted := first.startSecure(t, "127.0.0.1")
	first.cluster = fmt.Sprintf(`{"members":[{"address":%q,"state":"UP"},{"address":%q,"state":"UP"}]}`, trusted.Listener.Addr(), ln.Addr())
	code, out, _ := clitest.Run(t, nil, "doctor", "--server", trusted.URL, "--ca-cert", rootsOf(t, trusted.Certificate().Raw))
	if code != command.ExitFail || !regexp.MustCompile(`^  error +certificate +rejected at `+ln.Addr().String()+` \(tls: .*x509: `).MatchString(out) {
		t.Errorf("a node with another certificate: exit %d:\n%s", code, out)
	}

	alone := serve(t, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusBadGateway) }))
	if code, out, _ := clitest.Run(t, nil, "doctor", "--server", alone.URL); code != command.ExitFail || !strings.Contains(out, "reaches no node") {
		t.Errorf("exit %d:\n%s", code, out)
	}
}

func TestDoctorDoesNotReportUnreadableFilesAsMissing(t *testing.T) {
	dir := t.TempDir()
	for _, name := range []string{"node", "nacre.db"} {
		if err := os.WriteFile(filepath.Join(dir, name), nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.Symlink("raft.db", filepath.Join(dir, "raft.db")); err != nil { // a symlink loop
		t.Fatal(err)
	}
	looked := func() string {
		_, out, _ := clitest.Run(t, nil, "doctor", "--server", "http://"+porttest.Refusing(t), "--data-dir", dir)
		return out
	}
	if out := looked(); !strings.Contains(out, "too many levels of symbolic links") || strings.Contains(out, "restore a backup") {
		t.Error(out)
	}
	if os.Geteuid() == 0 {
		return // root ignores file permissions
	}
	if err := os.Chmod(dir, 0); err != nil {
		t.Fatal(err)
	}
	defer os.Chmod(dir, 0o700)
	if out := looked(); !strings.Contains(out, "permission denied: run this command as the user of the server") {
		t.Error(out)
	}
}

func TestDoctorDoesNotBlameThePasswordForAnUnavailableLogin(t *testing.T) {
	server := serve(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case strings.HasSuffix(r.URL.Path, "/login"):
			w.WriteHeader(http.StatusServiceUnavailable)
		case r.URL.Path == "/nacre/v1/status":
			w.WriteHeader(http.StatusUnauthorized)
		}
	}))
	code, out, _ := clitest.Run(t, []string{"NACRE_PASSWORD=correct"}, "doctor", "--server", server.URL)
	if code != command.ExitFail || !strings.Contains(out, "can't check logins") || strings.Contains(out, "NACRE_PASSWORD") {
		t.Errorf("exit %d: %s", code, out)
	}
}

func TestDoctorSaysHowToStartAStoppedServer(t *testing.T) {
	t.Parallel()
	_, out, _ := clitest.Run(t, nil, "doctor", "--server", "http://"+porttest.Refusing(t))
	if want := "Start your server again"; !strings.Contains(out, want) {
		t.Errorf("doctor printed %q, want the advice %q", out, want)
	}
}
