//nacre:test system

// Package kubernetes runs the rendered Helm chart without a kubelet: each pod is a process in a network namespace, with
// a new address at each start. The tests follow the steps in docs/kubernetes.md.
package kubernetes

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"

	"go.yaml.in/yaml/v4"

	"github.com/nacre-server/nacre/e2e/process"
	"github.com/nacre-server/nacre/internal/testutil/await"
)

const (
	root = "../.."
	// secret is the value of all Secrets.
	secret = "mother of pearl 42, long enough for a key"
	// isolated is an environment variable that marks a test process with its own network namespace.
	isolated = "NACRE_TEST_OWN_NETWORK"
)

var binary string

func TestMain(m *testing.M) { os.Exit(process.Main(m, &binary)) }

// object has the fields of StatefulSets and Services that the tests act on.
type object struct {
	Kind     string
	Metadata struct{ Name string }
	Spec     struct {
		Replicas    int
		ServiceName string `yaml:"serviceName"`
		Template    template
		Selector    map[string]any
		Ports       []struct {
			Name        string
			Port        int
			AppProtocol string `yaml:"appProtocol"`
		}
	}
}

type template struct {
	Metadata struct{ Labels, Annotations map[string]string }
	Spec     struct {
		Containers []struct {
			Image string
			Args  []string
			Env   []struct {
				Name, Value string
				ValueFrom   map[string]map[string]string `yaml:"valueFrom"`
			}
			Liveness  probe `yaml:"livenessProbe"`
			Readiness probe `yaml:"readinessProbe"`
		}
	}
}

type probe struct {
	HTTPGet struct{ Path string } `yaml:"httpGet"`
}

type pod struct {
	ip       string
	template template
	env      []string
	process  *exec.Cmd
}

func (p *pod) addr(port string) string { return net.JoinHostPort(p.ip, port) }

// cluster plays the parts of Kubernetes that a StatefulSet needs.
type cluster struct {
	t            *testing.T
	dir, helm    string
	network      string // prefix of all addresses
	hosts        int    // number of addresses in use
	values       []string
	set, service object
	stdin        string // of kubectl exec

	mu   sync.Mutex // guards `pods` and `service` against clients; only the test's goroutine writes
	pods map[int]*pod
}

// run calls f with an installed chart, in a process with its own network.
func run(t *testing.T, network string, values []string, f func(*cluster)) {
	t.Parallel()
	helm, err := exec.LookPath(root + "/.cache/kubernetes/bin/helm")
	if err != nil {
		if helm, err = exec.LookPath("helm"); err != nil {
			t.Skip("helm is not installed; run scripts/setup.sh test-chart")
		}
	}
	if os.Getenv(isolated) == "" {
		if out, err := exec.CommandContext(t.Context(), "unshare", "-rn", "ip", "link", "add", "pods", "type", "bridge").CombinedOutput(); err != nil {
			t.Skipf("create a network namespace: %v %s", err, out)
		}
		cmd := exec.CommandContext(t.Context(), "unshare", "-rn", os.Args[0], "-test.run=^"+t.Name()+"$", "-test.timeout=7m")
		cmd.Env = append(os.Environ(), isolated+"=1", "NACRE_TEST_BINARY="+binary)
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
		return
	}
	c := &cluster{t: t, dir: t.TempDir(), helm: helm, network: network, pods: make(map[int]*pod)}
	c.values = append(values, "admin.existingSecret=admin", "cluster.existingSecret=key", "settings.access-log=off")
	c.must(exec.Command("sh", "-ec", "ip link set lo up; ip link add pods type bridge; ip link set pods address 02:00:00:00:00:01 up; "+
		addAddress(c.newIP(), "pods")+"; echo nameserver 127.0.0.1 >"+c.dir+"/resolv.conf"))
	t.Cleanup(func() {
		for _, p := range c.pods {
			_ = p.process.Process.Kill() // it may have exited
			_ = p.process.Wait()
		}
		if t.Failed() {
			t.Log(c.must(exec.Command("sh", "-c", "tail -n 30 "+c.dir+"/*.log")))
		}
	})
	c.follow("Kubernetes")
	c.publish("kept")
	f(c)
}

func (c *cluster) must(cmd *exec.Cmd) string {
	c.t.Helper()
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		c.t.Fatalf("%v: %v\n%s%s", cmd.Args, err, out, &stderr)
	}
	return string(out)
}

func (c *cluster) newIP() string {
	c.hosts++
	return c.network + strconv.Itoa(c.hosts)
}

func addAddress(ip, device string) string {
	if strings.Contains(ip, ":") {
		return "ip addr add " + ip + "/64 nodad dev " + device
	}
	return "ip addr add " + ip + "/24 dev " + device
}

// upgrade renders the chart with further values, and creates or deletes pods.
func (c *cluster) upgrade(values ...string) {
	c.t.Helper()
	c.values = append(c.values, values...)
	text := c.must(exec.Command(c.helm, "template", "nacre", root+"/packaging/helm/nacre", "-n", "apps", "--set", strings.Join(c.values, ",")))
	for in := yaml.NewDecoder(strings.NewReader(text)); ; {
		var o object
		switch err := in.Decode(&o); {
		case errors.Is(err, io.EOF):
			c.reconcile()
			return
		case err != nil:
			c.t.Fatal(err)
		case o.Kind == "StatefulSet":
			c.set = o
		case o.Kind == "Service" && o.Metadata.Name == "nacre":
			c.mu.Lock()
			c.service = o
			c.mu.Unlock()
		}
	}
}

// reconcile deletes surplus pods and starts missing ones, all at once.
func (c *cluster) reconcile() {
	c.t.Helper()
	c.stop(syscall.SIGTERM, slices.DeleteFunc(slices.Sorted(maps.Keys(c.pods)), func(n int) bool { return n < c.set.Spec.Replicas })...)
	for n := range c.set.Spec.Replicas {
		if c.pods[n] == nil {
			c.start(n)
		}
	}
}

func (c *cluster) volume(n int) string { return filepath.Join(c.dir, fmt.Sprint("nacre-", n)) }

func (c *cluster) start(n int) {
	c.t.Helper()
	p := &pod{ip: c.newIP(), template: c.set.Spec.Template, env: []string{"GODEBUG=netdns=go"}}
	container := p.template.Spec.Containers[0]
	fields := map[string]string{"metadata.name": filepath.Base(c.volume(n)), "status.podIP": p.ip}
	for _, e := range container.Env {
		switch {
		case e.ValueFrom["secretKeyRef"] != nil:
			e.Value = secret
		case e.ValueFrom != nil:
			e.Value = fields[e.ValueFrom["fieldRef"]["fieldPath"]]
		case e.Value == "/dev/shm": // a real pod has its own
			e.Value = c.dir
		case strings.HasPrefix(e.Value, "/data"):
			e.Value = c.volume(n) + strings.TrimPrefix(e.Value, "/data")
		}
		p.env = append(p.env, e.Name+"="+e.Value)
	}
	// Without PATH, the server finds no shell or other program, as in the image.
	script := fmt.Sprintf(`exec >>%[1]s.log 2>&1; mkdir -p %[1]s/lost+found
		mount --bind %[2]s/hosts /etc/hosts; mount --bind %[2]s/resolv.conf /etc/resolv.conf
		ip link add eth0 type veth peer name pod%[3]d netns %[4]d; nsenter -n -t %[4]d ip link set pod%[3]d master pods up
		ip link set lo up; %[5]s; ip link set eth0 up; exec env -i "$@"`, c.volume(n), c.dir, c.hosts, os.Getpid(), addAddress(p.ip, "eth0"))
	p.process = exec.Command("unshare", slices.Concat([]string{"-nm", "sh", "-ec", script, "sh"}, p.env, []string{binary}, container.Args)...)
	c.setPod(n, p)
	if err := p.process.Start(); err != nil {
		c.t.Fatal(err)
	}
}

// setPod adds a pod or, for nil, deletes it, and updates the addresses of the headless Service.
func (c *cluster) setPod(n int, p *pod) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.pods[n] = p
	if p == nil {
		delete(c.pods, n)
	}
	var hosts []byte
	for _, p := range c.pods {
		hosts = fmt.Appendf(hosts, "%s %s\n", p.ip, c.set.Spec.ServiceName)
	}
	if err := os.WriteFile(c.dir+"/hosts", hosts, 0o600); err != nil {
		c.t.Fatal(err)
	}
}

func (c *cluster) stop(signal syscall.Signal, numbers ...int) {
	c.t.Helper()
	for _, n := range numbers {
		_ = c.pods[n].process.Process.Signal(signal) // Wait reports an earlier exit
	}
	for _, n := range numbers {
		if err := c.pods[n].process.Wait(); err != nil && signal == syscall.SIGTERM {
			c.t.Errorf("pod %d: %v", n, err)
		}
		c.setPod(n, nil)
	}
}

func (c *cluster) deleteVolumes(numbers ...int) {
	for _, n := range numbers {
		if err := os.RemoveAll(c.volume(n)); err != nil {
			c.t.Fatal(err)
		}
	}
}

func (p *pod) live() error {
	_, err := p.request(p.template.Spec.Containers[0].Liveness.HTTPGet.Path, nil)
	return err
}

func (p *pod) ready() error {
	_, err := p.request(p.template.Spec.Containers[0].Readiness.HTTPGet.Path, nil)
	return err
}

// rollOut restarts the outdated pods from the last to the first, each as soon as all are ready.
func (c *cluster) rollOut() {
	c.t.Helper()
	for n := c.set.Spec.Replicas - 1; ; n-- {
		for _, p := range c.pods {
			await.Until(c.t, p.ready)
		}
		if n < 0 {
			return
		}
		if fmt.Sprint(c.pods[n].template) != fmt.Sprint(c.set.Spec.Template) {
			c.stop(syscall.SIGTERM, n)
			c.start(n)
		}
	}
}

// commands returns the commands in a section of the manual.
func (c *cluster) commands(heading string) (lines []string) {
	c.t.Helper()
	page, err := os.ReadFile(root + "/docs/kubernetes.md")
	_, section, _ := strings.Cut(string(page), "# "+heading+"\n")
	section, _, _ = strings.Cut(section, "\n#")
	for _, block := range strings.Split(section, "```sh kubernetes\n")[1:] {
		block, _, _ = strings.Cut(block, "```")
		lines = append(lines, strings.Split(strings.TrimSpace(block), "\n")...)
	}
	if len(lines) == 0 {
		c.t.Fatalf("no commands under %q: %v", heading, err)
	}
	return lines
}

// follow runs the commands of a section, after replacing texts as strings.NewReplacer does.
func (c *cluster) follow(heading string, replacements ...string) {
	c.t.Helper()
	for _, line := range c.commands(heading) {
		c.execute(strings.NewReplacer(replacements...).Replace(line))
		c.settle()
	}
}

// settle waits for what the pods do by themselves while a person reads the next step: they start and, unless one is in
// maintenance, they join and vote.
func (c *cluster) settle() {
	c.t.Helper()
	inMaintenance, _ := filepath.Glob(c.dir + "/nacre-*/maintenance") // the pattern is valid
	for _, p := range c.pods {
		await.Until(c.t, p.live)
		if len(inMaintenance) == 0 {
			await.Until(c.t, p.ready)
		}
	}
}

// numbers returns the numbers in the words that consist of a prefix and a number.
func numbers(words []string, prefix string) (list []int) {
	for _, w := range words {
		if n, err := strconv.Atoi(strings.TrimPrefix(w, prefix)); err == nil {
			list = append(list, n)
		}
	}
	return list
}

// execute stands in for helm and kubectl, and runs nacre with a forwarded port.
func (c *cluster) execute(line string) {
	c.t.Helper()
	words := strings.Fields(line)
	switch words[0] + " " + words[1] {
	case "helm install", "helm upgrade":
		c.upgrade(strings.Split(line, " --set ")[1:]...)
	case "kubectl rollout":
		c.rollOut()
	case "kubectl scale":
		c.set.Spec.Replicas = numbers(words, "--replicas=")[0]
		c.reconcile()
	case "kubectl delete":
		c.stop(syscall.SIGTERM, numbers(words, "pod/nacre-")...)
		c.deleteVolumes(numbers(words, "pvc/data-nacre-")...)
		c.reconcile()
	case "kubectl exec":
		p := c.pods[numbers(words, "nacre-")[0]]
		_, args, _ := strings.Cut(line, " -- nacre ")
		await.Until(c.t, p.live)
		cmd := exec.Command("nsenter", append([]string{"-n", "-t", strconv.Itoa(p.process.Process.Pid), binary}, strings.Fields(args)...)...)
		cmd.Env = p.env
		cmd.Stdin = strings.NewReader(c.stdin)
		c.must(cmd)
	case "nacre backup", "nacre restore", "nacre cluster":
		c.must(c.cli(secret, words[1:]...))
	default:
		c.t.Fatalf("unknown command %q", line)
	}
}

func (c *cluster) cli(password string, args ...string) *exec.Cmd {
	cmd := exec.Command(binary, args...)
	cmd.Dir = c.dir
	cmd.Env = []string{"NACRE_SERVER=http://" + c.pods[0].addr("8848"), "NACRE_PASSWORD=" + password}
	return cmd
}
