//go:build kubelet

package kubelet

import (
	"html"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/e2e/process"
)

func wantTexts(t *testing.T, got string, texts ...string) {
	t.Helper()
	for _, text := range texts {
		if !strings.Contains(got, text) {
			t.Errorf("missing %q in:\n%s", text, got)
		}
	}
	if strings.Contains(got, "[::]") {
		t.Errorf("a node has no name in:\n%s", got)
	}
}

func TestFirstSteps(t *testing.T) {
	c := newCluster(t)
	notes := c.follow("Kubernetes", chart, chart+" --set replicas=1")
	steps := regexp.MustCompile(`kubectl .*`).FindAllString(notes, -1)
	if len(steps) != 3 {
		t.Fatalf("unknown steps in:\n%s", notes)
	}
	c.must(steps[0])
	local := "http://" + c.forward(steps[1])
	link, isLocal := strings.CutPrefix(c.must(steps[2]), "http://127.0.0.1:8848")
	if !isLocal {
		t.Fatalf("the setup link is %q", link)
	}
	browser := *direct
	browser.Jar, _ = cookiejar.New(nil) // never fails
	open := func(path, token string, form url.Values) string {
		t.Helper()
		page, err := send(t.Context(), &browser, local+path, token, form)
		if err != nil {
			t.Fatal(path, err)
		}
		return page
	}
	form := url.Values{}
	for _, input := range regexp.MustCompile(`<input [^>]*`).FindAllString(open(link, "", nil), -1) {
		form.Set(attribute(input, "name"), attribute(input, "value"))
		if attribute(input, "type") == "password" {
			form.Set(attribute(input, "name"), c.password)
		}
	}
	open(link, "", form)
	wantTexts(t, open("/console/cluster", "", nil), ">nacre-0<")

	c.must("nacre put g/kept --content kept --server " + local)
	wantTexts(t, c.follow("Run commands"), "nacre-0 ", "share the data's file system")
	if probes := regexp.MustCompile(`path=/(live|ready)z status=200`).FindAllString(c.must("kubectl logs nacre-0"), -1); probes != nil {
		t.Errorf("successful probes are logged: %q", probes)
	}

	// The cluster may have no Prometheus Operator, so the test scrapes with the PodMonitor's Secret itself.
	rendered := c.follow("Monitor", "helm upgrade", "helm template", "--reuse-values", "--set cluster.existingSecret=nacre-key")
	wantTexts(t, rendered, `{name: "nacre-metrics", key: token}`, "NacreDown")
	token := c.must("kubectl get secret nacre-metrics -o go-template='{{.data.token | base64decode}}'")
	browser.Jar = nil
	wantTexts(t, open("/metrics", token, nil), "nacre_ready 1")
	if _, err := send(t.Context(), direct, local+"/metrics", "", nil); !hasStatus(err, http.StatusUnauthorized) {
		t.Errorf("metrics without a token: %v", err)
	}
}

func attribute(tag, name string) string {
	_, value, _ := strings.Cut(tag, " "+name+`="`)
	value, _, _ = strings.Cut(value, `"`)
	return html.UnescapeString(value)
}

func TestUpdateFromLastRelease(t *testing.T) {
	c := newCluster(t)
	current := c.image
	c.image = required(t, "NACRE_TEST_RELEASED_IMAGE")
	c.must(`mkdir released; git -C "$SOURCE" archive ` + process.PreviousRelease + " " + chart + " | tar -x -C released")
	c.follow("Kubernetes", chart, "released/"+chart+testValues)
	clients := c.startClients()
	c.image = current
	c.follow("Update")
	clients.verify(3, free)
}

func TestPipeline(t *testing.T) {
	c := newCluster(t)
	args := []string{chart, chart + testValues + " --namespace elsewhere"}
	c.follow("Pipelines and GitOps", args...)
	clients := c.startClients()
	c.must(c.commands("Pipelines and GitOps", args...)[1])
	c.must("kubectl rollout restart statefulset/nacre; kubectl rollout status statefulset/nacre")
	clients.verify(3, free)
}

func TestScale(t *testing.T) {
	c, clients := install(t, "")
	c.follow("Scale")
	clients.verify(5, free)
	c.follow("Scale", "replicas=5", "replicas=3")
	clients.verify(3, free)
	c.must("nacre cluster remove nacre-2 --server http://" + c.forward("kubectl port-forward nacre-0 8848"))
	c.settle()
	c.must("nacre cluster remove nacre-1 --server http://" + c.forward("kubectl port-forward nacre-0 8848"))
	c.settle()
	c.follow("Scale", "replicas=5", "replicas=1 --set cluster.shrunkTo=1")
	clients.verify(1, outage)
}

func TestReplaceVolume(t *testing.T) {
	c, clients := install(t, "")
	c.follow("Replace a volume")
	clients.verify(3, free)
}

func TestEnlargeVolume(t *testing.T) {
	c, clients := install(t, "")
	c.follow("Enlarge a volume")
	wantTexts(t, c.must("kubectl get pvc,statefulset -o jsonpath={..requests.storage}"), "20Gi 20Gi 20Gi 20Gi")
	clients.verify(3, free)
}

func TestChangeClusterKey(t *testing.T) {
	c, clients := install(t, "")
	const readKey = "kubectl get secret nacre-key -o jsonpath={.data.key}"
	before := c.must(readKey)
	c.follow("Change the cluster key")
	clients.verify(3, outage)
	changed := c.must(readKey)
	c.follow("Update")
	if changed == before || c.must(readKey) != changed {
		t.Error("the key must change, and then survive an update")
	}
}

func TestKeyChangedByAccident(t *testing.T) {
	c, clients := install(t, "")
	steps := c.commands("Change the cluster key")
	c.must(steps[0] + "; kubectl delete pod nacre-2")
	c.awaitOutput("kubectl logs nacre-2", "delete all pods at once")
	c.awaitOutput("kubectl logs nacre-2", "msg=serving")
	c.settle()
	c.awaitReady("nacre-0 nacre-1")
	clients.judge(free)

	c.must("kubectl delete pod nacre-1")
	c.awaitReady("nacre-1 nacre-2")
	c.awaitOutput("kubectl logs nacre-0", "delete all pods at once")
	c.follow("Change the cluster key", steps[0], "true")
	clients.verify(3, outage)
}

func TestLostQuorum(t *testing.T) {
	c, clients := install(t, "")
	c.must("kubectl delete pvc/data-nacre-1 pod/nacre-1 pvc/data-nacre-2 pod/nacre-2")
	c.settle()
	c.awaitReady("nacre-0")
	c.awaitOutput("! kubectl exec nacre-0 -- nacre health 2>&1", "no quorum")
	c.follow("Lost quorum")
	clients.verify(3, outage)
}

func TestLostPassword(t *testing.T) {
	c, clients := install(t, "")
	c.password += " and more"
	c.follow("Lost password")
	clients.verify(3, free)
}

func TestRestoreFromFile(t *testing.T) {
	c, clients := install(t, "")
	c.follow("Back up and restore")
	clients.verify(3, restore)
}

func TestRestoreFromBackupVolume(t *testing.T) {
	c, clients := install(t, "")
	c.follow("Backup volume")
	clients.verify(3, free)
	const list = "kubectl exec nacre-0 -- nacre backups /backups"
	c.awaitOutput(list, " ok ")
	file := regexp.MustCompile(`nacre-\S+\.gz`).FindString(c.must(list))
	c.follow("Restore from the backup volume", "nacre-20260703T090000Z-e9e92145.gz", file)
	clients.verify(3, restore)
}
