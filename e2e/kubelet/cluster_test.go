//go:build kubelet

// Package kubelet follows docs/kubernetes.md in a real cluster, at a person's pace. README.md says what it needs.
package kubelet

import (
	"bufio"
	"bytes"
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/nacre-server/nacre/internal/testutil/await"
)

const (
	chart = "packaging/helm/nacre"
	// readingTime is how long nothing must change before the next command is typed.
	readingTime = 10 * time.Second
	// limit only detects a hang. It allows for pulling images and for DNS caches.
	limit = 5 * time.Minute
)

// cluster is a namespace of its own, and an operator's shell whose commands act only there.
type cluster struct {
	t                   *testing.T
	dir, root, password string
	env                 []string
	image               string
}

func required(t *testing.T, variable string) string {
	t.Helper()
	value := os.Getenv(variable)
	if value == "" {
		t.Fatalf("set %s: see e2e/kubelet/README.md", variable)
	}
	return value
}

func newCluster(t *testing.T) *cluster {
	t.Parallel()
	required(t, "NACRE_TEST_KUBE_CONTEXT")
	root, err := filepath.Abs("../..")
	if err != nil {
		t.Fatal(err)
	}
	c := &cluster{t: t, dir: t.TempDir(), root: root, password: rand.Text(), image: required(t, "NACRE_TEST_IMAGE")}
	// These variables could send a command to another cluster or server.
	c.env = slices.DeleteFunc(os.Environ(), func(v string) bool {
		isSetting := strings.HasPrefix(v, "NACRE_") && !strings.HasPrefix(v, "NACRE_TEST_")
		return isSetting || strings.HasPrefix(v, "HELM_KUBE") || strings.HasPrefix(v, "HELM_NAMESPACE=")
	})
	c.must(`umask 077; kubectl config view --minify --flatten --context "$NACRE_TEST_KUBE_CONTEXT" >kubeconfig`)
	c.env = append(c.env, "KUBECONFIG="+c.dir+"/kubeconfig", "XDG_CONFIG_HOME="+c.dir, "SOURCE="+root)
	namespace := "nacre-test-" + strings.ToLower(rand.Text()[:8])
	c.must("kubectl config set-context --current --namespace " + namespace + "; kubectl create namespace " + namespace)
	t.Cleanup(func() {
		if t.Failed() {
			t.Log(c.try("kubectl get pods,pvc -o wide; for pod in $(kubectl get pods -o name); do kubectl logs --prefix $pod | grep -v msg=request | tail -n 30; done"))
		}
		c.must("kubectl delete namespace --wait=false " + namespace)
	})
	c.must("kubectl label namespace " + namespace + " pod-security.kubernetes.io/enforce=restricted")
	c.must(`ln -s "$SOURCE/packaging" .; kubectl create secret generic admin --from-literal "password=$NACRE_PASSWORD"`)
	return c
}

func (c *cluster) command(ctx context.Context, script string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, "bash", "-e", "-o", "pipefail", "-c", script)
	cmd.Dir = c.dir
	cmd.Env = append(slices.Clip(c.env), "NACRE_PASSWORD="+c.password)
	cmd.WaitDelay = time.Second
	return cmd
}

// try runs a script, and types the password if a command asks for one.
func (c *cluster) try(script string) (string, error) {
	ctx, cancel := context.WithTimeout(context.Background(), limit)
	defer cancel()
	var stderr bytes.Buffer
	cmd := c.command(ctx, script)
	cmd.Stdin = strings.NewReader(c.password + "\n")
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		err = fmt.Errorf("%s: %w\n%s%s", script, err, out, &stderr)
	}
	return strings.TrimSpace(string(out)), err
}

func (c *cluster) must(script string) string {
	c.t.Helper()
	out, err := c.try(script)
	if err != nil {
		c.t.Fatal(err)
	}
	return out
}

// until is like await.Until, with a longer limit and fewer requests to the API server.
func (c *cluster) until(check func() error) {
	c.t.Helper()
	deadline, tick := time.After(limit), time.Tick(2*time.Second)
	for err := check(); err != nil; err = check() {
		select {
		case <-deadline:
			c.t.Fatalf("after %v: %v", limit, err)
		case <-tick:
		}
	}
}

// awaitOutput repeats a script until it succeeds and prints a text.
func (c *cluster) awaitOutput(script, text string) {
	c.t.Helper()
	c.until(func() error {
		out, err := c.try(script)
		if err == nil && !strings.Contains(out, text) {
			return fmt.Errorf("%s doesn't print %q:\n%s", script, text, out)
		}
		return err
	})
}

// settle waits until all pods run, and none has changed for readingTime.
func (c *cluster) settle() {
	c.t.Helper()
	last, since := "", time.Now()
	c.until(func() error {
		state := c.must(`kubectl get pods -o jsonpath='{range .items[*]}{.metadata.uid} {.metadata.deletionTimestamp} {.status.phase} {..ready}{"\n"}{end}'`)
		if state != last || strings.Contains(state, "Pending") {
			last, since = state, time.Now()
		}
		if time.Since(since) < readingTime {
			return fmt.Errorf("the pods have not settled:\n%s", state)
		}
		return nil
	})
}

// awaitReady waits until exactly these pods are in the Service.
func (c *cluster) awaitReady(names string) {
	c.t.Helper()
	c.awaitOutput(`kubectl get pods -o jsonpath='<{.items[?(@.status.containerStatuses[0].ready==true)].metadata.name}>'`, "<"+names+">")
}

// commands returns the commands in a section of the manual, after replacing texts as strings.NewReplacer does.
func (c *cluster) commands(heading string, replacements ...string) (lines []string) {
	c.t.Helper()
	page, err := os.ReadFile(c.root + "/docs/kubernetes.md")
	_, section, _ := strings.Cut(string(page), "# "+heading+"\n")
	section, _, _ = strings.Cut(section, "\n#")
	at := strings.LastIndex(c.image, ":")
	if at < 0 {
		c.t.Fatalf("the image %s has no tag", c.image)
	}
	image := "image.repository=" + c.image[:at] + " --set image.tag=" + c.image[at+1:]
	replacements = append(replacements, "image.repository=registry.example.com/nacre --set image.tag=1", image, "image.tag=2", image)
	for _, block := range strings.Split(section, "```sh kubernetes\n")[1:] {
		block, _, _ = strings.Cut(block, "```")
		for line := range strings.Lines(strings.TrimSpace(block)) {
			lines = append(lines, strings.NewReplacer(replacements...).Replace(strings.TrimSpace(line)))
		}
	}
	if len(lines) == 0 {
		c.t.Fatalf("no commands under %q: %v", heading, err)
	}
	return lines
}

// follow runs the commands of a section, lets the cluster settle after each, and returns their output.
func (c *cluster) follow(heading string, replacements ...string) (output string) {
	c.t.Helper()
	for _, line := range c.commands(heading, replacements...) {
		c.t.Log(time.Now().Format(time.TimeOnly), line)
		if strings.HasPrefix(line, "nacre ") {
			line = "export NACRE_SERVER=http://" + c.forward("kubectl port-forward nacre-0 8848") + "; " + line
		}
		output += c.must(line) + "\n"
		if !strings.HasPrefix(line, "kubectl rollout status") { // it changes nothing
			c.settle()
		}
	}
	return output
}

// forward runs a port-forward command with a free local port instead of 8848, and returns the local address.
func (c *cluster) forward(line string) (addr string) {
	c.t.Helper()
	cmd := c.command(c.t.Context(), "exec "+strings.Replace(line, " 8848", " :8848", 1))
	out, err := cmd.StdoutPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		c.t.Fatal(err)
	}
	c.t.Cleanup(func() { _ = cmd.Wait() }) // the end of the test kills it
	first := make(chan string, 1)
	go func() {
		text, _ := bufio.NewReader(out).ReadString('\n') // Sscanf reports a missing line
		first <- text
		_, _ = io.Copy(io.Discard, out)
	}()
	if _, err := fmt.Sscanf(await.Receive(c.t, "the forwarded port", first), "Forwarding from %s", &addr); err != nil {
		c.t.Fatalf("%s: %v", line, err)
	}
	return addr
}

// testValues lets several installations fit on one small machine.
const testValues = " --set admin.existingSecret=admin --set resources.requests.cpu=20m"

// install follows the manual with further arguments for Helm, and starts the clients.
func install(t *testing.T, args string) (*cluster, *clients) {
	c := newCluster(t)
	c.follow("Kubernetes", chart, chart+testValues+" "+args)
	return c, c.startClients()
}

func (c *cluster) serviceURL() string {
	ip := c.must("kubectl get service nacre -o jsonpath={.spec.clusterIP}")
	if strings.Contains(ip, ":") {
		ip = "[" + ip + "]"
	}
	return "http://" + ip + ":8848"
}

// awaitMembers waits until the cluster has n members, which all vote and have the names of pods.
func (c *cluster) awaitMembers(n int) {
	c.t.Helper()
	script := "nacre cluster members -o json --server " + c.serviceURL()
	c.until(func() error {
		var state struct {
			Reached int
			Members []struct{}
		}
		out, err := c.try(script)
		if err != nil {
			return err
		}
		err = json.Unmarshal([]byte(out), &state)
		if state.Reached != n || len(state.Members) != n || strings.Count(out, `"nacre-`) != n {
			return fmt.Errorf("want %d members: %s", n, out)
		}
		return err
	})
}
