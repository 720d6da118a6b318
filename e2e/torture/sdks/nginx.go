package sdks

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"

	"github.com/nacre-server/nacre/e2e/torture/lab"
)

const (
	// nginxID is the proxy's ID in the network.
	nginxID = 100
	// nginxRoot is where scripts/setup.sh unpacks nginx.
	nginxRoot    = ".cache/nginx"
	nginxBinary  = nginxRoot + "/usr/sbin/nginx"
	streamModule = nginxRoot + "/usr/lib/nginx/modules/ngx_stream_module.so"
	shippedFile  = "packaging/production/nginx.conf"
)

// nginx is the proxy of the manual, on its own host. It runs without TLS, as the lab's nodes do.
type nginx struct {
	lab *lab.Lab
	dir string
	cmd *exec.Cmd
}

func startNginx(l *lab.Lab, dir string) (*nginx, error) {
	n := &nginx{lab: l, dir: filepath.Join(dir, "nginx")}
	if err := os.Mkdir(n.dir, 0o755); err != nil {
		return nil, err
	}
	if err := n.writeConfig(0); err != nil {
		return nil, err
	}
	n.cmd = l.Command(nginxID, nginxBinary, "-p", n.dir, "-c", "nginx.conf", "-e", "error.log", "-g", "daemon off;")
	n.cmd.Stderr = os.Stderr
	n.cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGTERM}
	if err := n.cmd.Start(); err != nil {
		return nil, err
	}
	if err := eventually(func() error { return n.checkLogged("start worker processes", 1) }); err != nil {
		n.stop()
		return nil, err
	}
	return n, nil
}

// writeConfig adapts the shipped file to the lab. Unless onlyNode is 0, that node gets all gRPC connections.
func (n *nginx) writeConfig(onlyNode int) error {
	content, err := os.ReadFile(shippedFile)
	if err != nil {
		return err
	}
	module, err := filepath.Abs(streamModule)
	if err != nil {
		return err
	}
	tempPaths := ""
	for _, name := range []string{"client_body", "proxy", "fastcgi", "uwsgi", "scgi"} {
		tempPaths += fmt.Sprintf("\n    %s_temp_path %s;", name, name)
	}
	edits := [][2]string{
		{`user www-data;`, "user root;"},
		{`/run/nginx.pid`, "nginx.pid"},
		{`/var/log/nginx/error.log`, "error.log notice"},
		{`include /etc/nginx/modules-enabled/.*`, "load_module " + module + ";"},
		{`(?m)^http \{`, "http {\n    access_log off;" + tempPaths},
		{`listen 8848 ssl`, "listen 8848"},
		{`(?m)^ *(proxy_)?ssl_.*\n`, ""},
		{`https://`, "http://"},
	}
	if onlyNode != 0 {
		edits = append(edits, [2]string{`10\.0\.0\.\d:9848`, n.lab.Peer(onlyNode) + ":9848"})
	}
	for _, id := range n.lab.IDs() {
		edits = append(edits, [2]string{fmt.Sprintf(`10\.0\.0\.%d:`, id), n.lab.Peer(id) + ":"})
	}
	for _, edit := range edits {
		pattern := regexp.MustCompile(edit[0])
		if !pattern.Match(content) {
			return fmt.Errorf("%s has no match for %s", shippedFile, pattern)
		}
		content = pattern.ReplaceAllLiteral(content, []byte(edit[1]))
	}
	return os.WriteFile(filepath.Join(n.dir, "nginx.conf"), content, 0o644)
}

// confine sends new gRPC connections to one node, or with 0 to all nodes again. Open connections stay.
func (n *nginx) confine(node int) error {
	const stoppedAccepting = "gracefully shutting down"
	if err := n.writeConfig(node); err != nil {
		return err
	}
	workers := n.countLogged("start worker process ")
	if err := n.cmd.Process.Signal(syscall.SIGHUP); err != nil {
		return err
	}
	return eventually(func() error { return n.checkLogged(stoppedAccepting, workers) })
}

func (n *nginx) countLogged(message string) int {
	log, _ := os.ReadFile(filepath.Join(n.dir, "error.log")) // missing until nginx has started
	return strings.Count(string(log), message)
}

func (n *nginx) checkLogged(message string, want int) error {
	if got := n.countLogged(message); got < want {
		return fmt.Errorf("nginx has logged %q %d times, want %d", message, got, want)
	}
	return nil
}

func (n *nginx) stop() {
	_ = n.cmd.Process.Signal(syscall.SIGTERM)
	_ = n.cmd.Wait()
}
