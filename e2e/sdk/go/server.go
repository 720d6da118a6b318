package main

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/nacos-group/nacos-sdk-go/v2/common/constant"
)

// user is the name of the administrator that each server creates at its first start.
const user = "nacos"

var password = os.Getenv("NACRE_ADMIN_PASSWORD")

// server is a Nacre process that a check may stop, kill and start again.
type server struct {
	host string // 127.0.0.1, except for the nodes of a cluster
	port int
	// `others` holds the hosts of the other nodes in the same cluster. All nodes use the same port.
	others []string
	dir    string
	args   []string // additional arguments
	log    *os.File // nil for standard error
	cmd    *exec.Cmd
}

// newServer starts a server on a free pair of ports P and P+1000.
func newServer() (*server, error) {
	s, err := reserve(1000)
	if err != nil {
		return nil, err
	}
	return s, s.start()
}

// reserve creates a server's data folder and picks a free port. The ports at the offsets in `steps` must be free,
// too.
func reserve(steps ...int) (*server, error) {
	dir, err := os.MkdirTemp("", "nacre-sdk-go")
	if err != nil {
		return nil, err
	}
	s := &server{dir: dir, host: "127.0.0.1"}
	for range 50 {
		// Use a port below the ephemeral port range. Otherwise, an outgoing connection could take the port while
		// the server is stopped.
		s.port = 10000 + rand.IntN(21000)
		if free(s.port) && !slices.ContainsFunc(steps, func(step int) bool { return !free(s.port + step) }) {
			return s, nil
		}
	}
	return nil, fmt.Errorf("no free ports")
}

func free(port int) bool {
	ln, err := net.Listen("tcp", fmt.Sprintf("127.0.0.1:%d", port))
	if err != nil {
		return false
	}
	return ln.Close() == nil
}

func (s *server) url() string { return "http://" + s.address() }

// known returns the addresses of all nodes of the server's cluster, for the configuration of clients.
func (s *server) known() (list []constant.ServerConfig) {
	for _, host := range append([]string{s.host}, s.others...) {
		list = append(list, constant.ServerConfig{IpAddr: host, Port: uint64(s.port)})
	}
	return list
}

func (s *server) address() string { return fmt.Sprintf("%s:%d", s.host, s.port) }

func (s *server) start() error {
	if err := s.launch(); err != nil {
		return err
	}
	return s.ready()
}

func (s *server) launch() error {
	s.cmd = exec.Command(os.Getenv("NACRE"), append([]string{"serve", "--data-dir", s.dir, "--http-addr", s.address(), "--auth", "on", "--access-log", "off", "--log-level", "warn"}, s.args...)...)
	s.cmd.Stderr = cmp.Or(s.log, os.Stderr)
	return s.cmd.Start()
}

// ready waits until the server is ready.
func (s *server) ready() error {
	return poll(patience, func() error {
		res, err := http.Get(s.url() + "/readyz")
		if err != nil {
			return err
		}
		res.Body.Close()
		if res.StatusCode != http.StatusOK {
			return fmt.Errorf("the server at %s is not ready", s.url())
		}
		return nil
	})
}

// restart ends the server with a signal and starts it again.
func (s *server) restart(sig syscall.Signal) error {
	s.end(sig)
	time.Sleep(500 * time.Millisecond) // not a wait: downtime, in which clients fail to reconnect
	return s.start()
}

// end sends sig to the server and waits until the process has exited.
func (s *server) end(sig syscall.Signal) {
	_ = s.cmd.Process.Signal(sig)
	_ = s.cmd.Wait()
}

func (s *server) close() {
	if s.cmd != nil {
		s.end(syscall.SIGKILL)
	}
	if s.log != nil {
		_ = s.log.Close()
	}
	_ = os.RemoveAll(s.dir)
}

// ask sends a request as the administrator and returns the response with its body. If form isn't nil, it is
// sent as the request body. headers contains pairs of names and values.
func (s *server) ask(method, path string, form url.Values, headers ...string) (*http.Response, []byte, error) {
	req, err := http.NewRequest(method, s.url()+path, strings.NewReader(form.Encode()))
	if err != nil {
		return nil, nil, err
	}
	req.SetBasicAuth(user, password)
	if form != nil {
		req.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	}
	for i := 0; i < len(headers); i += 2 {
		req.Header.Set(headers[i], headers[i+1])
	}
	res, err := http.DefaultClient.Do(req)
	if err != nil {
		return nil, nil, err
	}
	defer res.Body.Close()
	body, err := io.ReadAll(res.Body)
	return res, body, err
}

// get returns the response body for a path.
func (s *server) get(path string) ([]byte, error) {
	res, body, err := s.ask(http.MethodGet, path, nil)
	if err == nil && res.StatusCode != http.StatusOK {
		err = fmt.Errorf("%s answered %d %s", path, res.StatusCode, body)
	}
	return body, err
}

// publish publishes a configuration over HTTP. headers contains pairs of names and values.
func (s *server) publish(form url.Values, headers ...string) error {
	res, body, err := s.ask(http.MethodPost, "/nacos/v1/cs/configs", form, headers...)
	if err == nil && string(body) != "true" {
		err = fmt.Errorf("publishing answered %d %s", res.StatusCode, body)
	}
	return err
}

// header reads a configuration over HTTP and returns one header of the response.
func (s *server) header(dataID, group, name string) (string, error) {
	res, _, err := s.ask(http.MethodGet, "/nacos/v1/cs/configs?"+form("dataId", dataID, "group", group).Encode(), nil)
	if err != nil {
		return "", err
	}
	return res.Header.Get(name), nil
}

// isListenedFor reports whether the server knows a client that listens to a configuration.
func (s *server) isListenedFor(dataID, group string) (bool, error) {
	body, err := s.get("/nacos/v1/cs/configs/listener?" + form("dataId", dataID, "group", group).Encode())
	if err != nil {
		return false, err
	}
	var who struct {
		Status map[string]string `json:"lisentersGroupkeyStatus"`
	}
	err = json.Unmarshal(body, &who)
	if err == nil && who.Status == nil {
		err = fmt.Errorf("who listens is answered with %s", body)
	}
	return len(who.Status) > 0, err
}

func form(pairs ...string) url.Values {
	v := url.Values{}
	for i := 0; i < len(pairs); i += 2 {
		v.Set(pairs[i], pairs[i+1])
	}
	return v
}
