package serve

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"time"

	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/cli/internal/output"
	"github.com/nacre-server/nacre/server/base/settings"
)

// healthTimeout limits how long HealthCmd waits for the server.
const healthTimeout = 4 * time.Second

// HealthCmd checks whether the server on this machine accepts requests.
type HealthCmd struct {
	Reads bool `help:"Also succeed while the server only serves reads and discovery, as without a quorum."`
	settingFlags
}

// Help implements kong.HelpProvider.
func (*HealthCmd) Help() string {
	return "For health checks of containers. It reads the same settings as the server, and needs no login. Exit codes: 0 ready, 1 not ready, 2 invalid settings."
}

// Run implements the command.
func (c *HealthCmd) Run(env *command.Env) error {
	s, _, err := c.load(env.Environ)
	if err != nil {
		return err
	}
	path := "/readyz"
	if c.Reads {
		path += "?for=reads"
	}
	ready, text, err := askLocalServer(env.Context(), s, path)
	if err != nil {
		return err
	}
	if !ready {
		reasons := strings.TrimPrefix(strings.TrimSpace(text), "not ready\n- ")
		oneLine := strings.NewReplacer("\n- ", "; ", "\n", "; ").Replace(reasons)
		return fmt.Errorf("not ready: %s", output.Printable(oneLine))
	}
	_, err = fmt.Fprintln(env.Stdout, "ready")
	return err
}

// askLocalServer requests a health check, which the server on this machine answers without TLS, too.
func askLocalServer(ctx context.Context, s settings.Settings, path string) (ok bool, text string, _ error) {
	host, port, err := net.SplitHostPort(s.HTTPAddr)
	if err != nil {
		return false, "", err
	}
	if ip := net.ParseIP(host); host == "" || ip != nil && ip.IsUnspecified() {
		host = "127.0.0.1"
	}
	ctx, cancel := context.WithTimeout(ctx, healthTimeout)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+net.JoinHostPort(host, port)+path, nil)
	if err != nil {
		return false, "", err
	}
	client := &http.Client{Transport: &http.Transport{DisableKeepAlives: true}} // ignores proxies of the environment
	res, err := client.Do(req)
	if err != nil {
		return false, "", fmt.Errorf("the server doesn't answer: %w", err)
	}
	defer res.Body.Close()
	if res.StatusCode != http.StatusOK && res.StatusCode != http.StatusServiceUnavailable {
		return false, "", fmt.Errorf("the server at %s is not Nacre: GET %s returned status %d", req.URL.Host, path, res.StatusCode)
	}
	body, err := io.ReadAll(io.LimitReader(res.Body, 4<<10))
	return res.StatusCode == http.StatusOK, string(body), err
}
