//nacre:test system

// Package packaging checks the files in the packaging folder: the settings, paths, ports and metrics that they
// mention must exist.
package packaging

import (
	"bytes"
	"encoding/json"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"go.yaml.in/yaml/v4"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/cli"
	"github.com/nacre-server/nacre/internal/testutil/porttest"
	"github.com/nacre-server/nacre/server/base/settings"
)

const folder = "../../packaging/"

func read(t *testing.T, name string) string {
	t.Helper()
	b, err := os.ReadFile(folder + name)
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}

func parse(t *testing.T, name string, out any) {
	t.Helper()
	if err := yaml.Unmarshal([]byte(read(t, name)), out); err != nil {
		t.Fatalf("%s: %v", name, err)
	}
}

// image is the configuration of the container image.
type image struct {
	Env                   []string
	ExposedPorts, Volumes map[string]struct{}
	Healthcheck           struct{ Test []string }
}

func readImage(t *testing.T) (config image) {
	t.Helper()
	if err := json.Unmarshal([]byte(read(t, "image.json")), &config); err != nil {
		t.Fatal(err)
	}
	return config
}

func TestComposeFilesHaveValidSettings(t *testing.T) {
	key := regexp.MustCompile(`\$\{NACRE_CLUSTER_KEY:[^}]*\}`)
	for name, mode := range map[string]string{"compose/standalone.yml": settings.ModeStandalone, "compose/cluster.yml": settings.ModeCluster} {
		var file struct {
			Services map[string]struct {
				Environment map[string]string
				Ports       []string
			}
		}
		parse(t, name, &file)
		if len(file.Services) == 0 {
			t.Errorf("%s has no services", name)
		}
		for service, c := range file.Services {
			env := readImage(t).Env
			for variable, value := range c.Environment {
				env = append(env, variable+"="+key.ReplaceAllString(value, "a key for this test only"))
			}
			s, notes, err := settings.Load(settings.Input{Environ: env})
			if err != nil || s.Mode != mode || !s.Auth || slices.ContainsFunc(notes, func(n string) bool { return strings.Contains(n, "unknown") }) {
				t.Errorf("%s %s: mode %s, auth %v, %v, %v", name, service, s.Mode, s.Auth, notes, err)
			}
			for _, p := range c.Ports {
				if _, inside, _ := strings.Cut(p, ":"); !slices.Contains(ports(t, s), inside) {
					t.Errorf("%s %s publishes port %s, on which nothing listens", name, service, inside)
				}
			}
		}
	}
}

// ports returns the ports on which a server with these settings listens.
func ports(t *testing.T, s settings.Settings) (list []string) {
	t.Helper()
	_, port, err := net.SplitHostPort(s.HTTPAddr)
	if err != nil {
		t.Fatal(err)
	}
	n, _ := strconv.Atoi(port)
	peer, raft, gossip := s.NodeAddrs(n)
	for _, addr := range []string{s.HTTPAddr, s.ClientGRPCAddr(n), peer, raft, gossip, s.ConsoleAddr} {
		if _, port, err := net.SplitHostPort(addr); err == nil {
			list = append(list, port)
		}
	}
	return list
}

func TestImageExposesItsPorts(t *testing.T) {
	config := readImage(t)
	s, _, err := settings.Load(settings.Input{Environ: config.Env})
	if err != nil {
		t.Fatal(err)
	}
	for _, port := range ports(t, s) {
		if _, exposed := config.ExposedPorts[port+"/tcp"]; !exposed {
			t.Errorf("port %s isn't exposed", port)
		}
	}
	if _, isVolume := config.Volumes[s.DataDir]; !isVolume {
		t.Errorf("%s is no volume", s.DataDir)
	}
}

func TestHelmChartUsesExistingSettingsAndProbes(t *testing.T) {
	t.Parallel()
	templates, err := filepath.Glob(folder + "helm/nacre/templates/*.yaml")
	if err != nil || len(templates) < 5 {
		t.Fatalf("%v %v", templates, err)
	}
	known := []string{"NACRE_CLUSTER_KEY", "NACRE_ADMIN_PASSWORD"}
	for _, l := range settings.Default().Describe() {
		known = append(known, l.Env)
	}
	s := servertest.Start(t)
	variables, probes := 0, 0
	for _, file := range templates {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range regexp.MustCompile(`name: (NACRE_[A-Z_]+)\b[^{]`).FindAllSubmatch(text, -1) {
			if variables++; !slices.Contains(known, string(m[1])) {
				t.Errorf("%s: unknown variable %s", file, m[1])
			}
		}
		for _, m := range regexp.MustCompile(`httpGet:\s+\{?path: ([^,\s]+)`).FindAllSubmatch(text, -1) {
			probes++
			res, err := http.Get(s.URL + string(m[1]))
			if err != nil {
				t.Fatal(err)
			}
			res.Body.Close()
			if res.StatusCode != http.StatusOK {
				t.Errorf("%s: %s answers %s", file, m[1], res.Status)
			}
		}
	}
	if variables < 8 || probes != 3 {
		t.Errorf("only %d variables and %d probes were found", variables, probes)
	}
}

func TestRulesAndDashboardUseExistingMetrics(t *testing.T) {
	sources, err := filepath.Glob("../../server/telemetry/metrics/*.go")
	if err != nil {
		t.Fatal(err)
	}
	name := regexp.MustCompile(`\b(nacre|process)_[a-z_]+`)
	known := []string{"process_open_fds", "process_max_fds", "process_cpu_seconds_total", "process_resident_memory_bytes"} // from the Prometheus library
	for _, file := range sources {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		known = append(known, name.FindAllString(string(text), -1)...)
	}
	var rules struct {
		Groups []struct {
			Rules []struct{ Alert, Expr string }
		}
	}
	parse(t, "prometheus/alerts.yml", &rules)
	queries := make(map[string]string)
	for _, r := range rules.Groups[0].Rules {
		queries["alert "+r.Alert] = r.Expr
	}
	var dashboard struct {
		Panels []struct {
			Title   string
			Targets []struct{ Expr string }
		}
	}
	if err := json.Unmarshal([]byte(read(t, "grafana/dashboard.json")), &dashboard); err != nil {
		t.Fatal(err)
	}
	for _, p := range dashboard.Panels {
		for _, q := range p.Targets {
			queries["panel "+p.Title] += q.Expr + " "
		}
	}
	if len(queries) < 20 {
		t.Errorf("only %d queries were found", len(queries))
	}
	for at, query := range queries {
		for _, metric := range name.FindAllString(query, -1) {
			if !slices.Contains(known, metric) && !slices.Contains(known, strings.TrimSuffix(metric, "_bucket")) {
				t.Errorf("%s: unknown metric %s", at, metric)
			}
		}
	}
}

func TestImageHealthCheck(t *testing.T) {
	t.Parallel()
	if !slices.Equal(readImage(t).Healthcheck.Test, []string{"CMD", "nacre", "health", "--reads"}) {
		t.Fatal("the image has another health check")
	}
	s := servertest.Start(t)
	health := func(addr string) (int, string) {
		var out bytes.Buffer
		code := cli.Main(t.Context(), []string{"health", "--reads"}, cli.Env{Stdout: &out, Stderr: &out, Environ: []string{"NACRE_HTTP_ADDR=" + addr}})
		return code, out.String()
	}
	_, port, _ := net.SplitHostPort(strings.TrimPrefix(s.URL, "http://"))
	for _, host := range []string{"127.0.0.1", "0.0.0.0"} {
		if code, out := health(host + ":" + port); code != cli.ExitOK || out != "ready\n" {
			t.Errorf("%s: %d %s", host, code, out)
		}
	}
	unready := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		http.Error(w, "not ready\n- no quorum\n- disk full\nstorage: embedded", http.StatusServiceUnavailable)
	}))
	defer unready.Close()
	if code, out := health(unready.Listener.Addr().String()); code != cli.ExitFail || !strings.Contains(out, "not ready: no quorum; disk full; storage") {
		t.Errorf("with reasons: %d %s", code, out)
	}
	if code, out := health(porttest.Refusing(t)); code != cli.ExitFail || !strings.Contains(out, "doesn't answer") {
		t.Errorf("without a server: %d %s", code, out)
	}
}
