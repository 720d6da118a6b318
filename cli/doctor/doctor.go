// Package doctor has the command that checks a server and its cluster.
package doctor

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/nacre-server/nacre/cli/internal/client"
	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/cli/internal/output"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/ops/backup"
)

// Results of a check.
const (
	stateOK      = "ok"
	stateWarning = "warning"
	stateError   = "error"
)

const (
	// requestTimeout is the timeout of one request to a server.
	requestTimeout = 5 * time.Second
	// maxClockSkew is the clock difference that triggers a warning.
	maxClockSkew = 2 * time.Second
	// If less than lowDisk bytes of disk space are free, the command reports a warning. If less than
	// criticalDisk bytes are free, it reports an error.
	lowDisk, criticalDisk = 1 << 30, 100 << 20
	// criticalInodes is the number of free inodes that a server needs to start.
	criticalInodes = 4
)

// Cmd checks a server and its cluster for problems.
type Cmd struct {
	DataDir string `name:"data-dir" placeholder:"DIR" help:"Also check this local data folder. The command only reads it, and a server may be running."`
	output.Flags
	client.ServerFlags
}

// Help implements kong.HelpProvider.
func (*Cmd) Help() string {
	return `Prints one line per check, the worst first: error, warning or ok, with a suggested fix. A node that is down or not ready is an error. It changes nothing. It checks the given address, which may be a proxy. In a cluster it also checks every node at its advertised address, as SDKs do, so run it where your applications run.

If the server requires a login, run nacre login, set NACRE_TOKEN, or set --user and the password in NACRE_PASSWORD. The user needs read access to everything.

Exit codes: 0 no errors, 1 errors found, 2 invalid usage.`
}

// Run implements the command.
func (c *Cmd) Run(env *command.Env, server *client.Client) error {
	// The nodes are contacted at their own addresses, but their certificates may contain only this server's
	// name. So verify all certificates against this name.
	if strings.HasPrefix(server.URL, "https:") && server.Transport.TLSClientConfig.ServerName == "" {
		server.Transport.TLSClientConfig.ServerName = hostOf(server.URL)
	}
	e := &checker{ctx: env.Context(), server: server, timeout: max(requestTimeout, env.HintTimeout), down: make(map[string]bool)}
	if c.DataDir != "" {
		e.folder(c.DataDir)
	}
	e.checkAll()
	e.findings = worstFirst(e.findings)
	wrong := 0
	for _, f := range e.findings {
		if f.State == stateError {
			wrong++
		}
	}
	err := c.Print(env.Stdout, doctorReport{wrong == 0, e.findings}, func() error {
		t := output.NewTable(env.Stdout)
		for _, f := range e.findings {
			t.Row(f.State, f.Check, output.Printable(f.Text))
		}
		t.Flush()
		return nil
	})
	if err != nil {
		return err
	}
	if env.Context().Err() != nil {
		return errors.New("interrupted")
	}
	if wrong > 0 {
		return fmt.Errorf("%s found", output.Plural(wrong, "error", "errors"))
	}
	return nil
}

// doctorReport is the result of nacre doctor as JSON.
type doctorReport struct {
	OK     bool      `json:"ok"` // no errors; there may be warnings
	Checks []finding `json:"checks"`
}

// finding is the result of a check. State is ok, warning or error.
type finding struct {
	State string `json:"state"`
	Check string `json:"check"`
	Text  string `json:"text"`
}

// worstFirst sorts findings: errors, then warnings, then passed checks. It drops duplicates, and the "ok" line of any
// check that has also found a problem.
func worstFirst(all []finding) (sorted []finding) {
	failed := make(map[string]bool)
	for _, state := range []string{stateError, stateWarning, stateOK} {
		for _, f := range all {
			contradicts := state == stateOK && failed[f.Check]
			if f.State == state && !contradicts && !slices.Contains(sorted, f) {
				sorted = append(sorted, f)
				failed[f.Check] = state != stateOK
			}
		}
	}
	return sorted
}

// checker is one run of the checks.
type checker struct {
	ctx      context.Context
	server   *client.Client
	timeout  time.Duration // of one request
	findings []finding
	// down has the nodes that the server reports as down or not ready.
	down map[string]bool
}

func (e *checker) add(state, check, format string, args ...any) {
	e.findings = append(e.findings, finding{state, check, fmt.Sprintf(format, args...)})
}

// addResult adds one finding with all errors and warnings of a check. If there are none, the finding has the
// state ok and the given success text.
func (e *checker) addResult(check string, failures, warnings []string, success string) {
	switch {
	case len(failures) > 0:
		e.add(stateError, check, "%s", strings.Join(append(failures, warnings...), "; "))
	case len(warnings) > 0:
		e.add(stateWarning, check, "%s", strings.Join(warnings, "; "))
	default:
		e.add(stateOK, check, "%s", success)
	}
}

// nodeStatus is a server's status response.
type nodeStatus struct{ NowMs int64 }

func (e *checker) checkAll() {
	if !e.reachable() || e.rejectsRequests() {
		return
	}
	e.certificate()
	e.gRPC(hostOf(e.server.URL), portOf(e.server.URL))
	if !e.login() {
		return
	}
	nodes := []node{{name: hostOf(e.server.URL), client: e.server}}
	ctx, cancel := context.WithTimeout(e.ctx, e.timeout)
	defer cancel()
	var s client.ClusterState
	switch err := e.server.Get(ctx, "/cluster", nil, &s); {
	case client.HasKind(err, fault.Conflict): // a standalone server
	case err != nil:
		e.add(stateError, "cluster", "%s", firstLine(err))
	default:
		nodes = e.members(&s)
	}
	e.serverChecks()
	e.checkNodes(nodes)
	e.clock()
}

// reachable checks whether the server responds and is ready. It returns false if the other checks can't
// succeed.
func (e *checker) reachable() bool {
	begin := clock.Mono()
	switch status, _, err := e.get(e.server, "/livez"); {
	case err != nil:
		withFix := strings.ReplaceAll(e.server.ConnectionError(e.ctx, err).Error(), "\n", ". ")
		e.add(stateError, "reachable", "%s", withFix)
		return false
	case status >= http.StatusInternalServerError:
		e.add(stateError, "reachable", "the proxy at %s reaches no node (status %d): see its log, or set --server to a node", e.server.URL, status)
		return false
	}
	e.add(stateOK, "reachable", "%s responded within %d ms", e.server.URL, clock.Mono().Sub(begin).Milliseconds()+1)
	status, text, err := e.get(e.server, "/readyz")
	switch {
	case err != nil:
		e.add(stateError, "ready", "/readyz did not respond: %v", err)
		return false
	case status == http.StatusOK:
		e.add(stateOK, "ready", "accepting requests")
		return true
	case status != http.StatusServiceUnavailable:
		e.add(stateError, "ready", "the server is not Nacre: /readyz returned status %d%s", status, strings.ReplaceAll(e.server.PathHint(), "\n", ". "))
		return false
	}
	var reasons []string
	for line := range strings.Lines(text) {
		if reason, ok := strings.CutPrefix(strings.TrimSpace(line), "- "); ok {
			reasons = append(reasons, reason)
		}
	}
	e.add(stateError, "ready", "not accepting requests: %s", strings.Join(reasons, "; "))
	return true
}

// rejectsRequests reports whether the server rejects API requests before it handles them, for example because it
// requires TLS. If so, it adds a finding.
func (e *checker) rejectsRequests() bool {
	ctx, cancel := context.WithTimeout(e.ctx, e.timeout)
	defer cancel()
	body, err := e.server.Anonymous().Open(ctx, "/status", nil)
	if err == nil {
		body.Close()
	}
	if client.StatusCode(err) != http.StatusBadRequest && client.CodeOf(err) != fault.CodeConsoleOnly {
		return false
	}
	e.add(stateError, "requests", "%s rejected the request: %s", e.server.URL, strings.ReplaceAll(err.Error(), "\n", ". "))
	return true
}

// get requests a path relative to the root of a server, with the client's login if it has one.
func (e *checker) get(c *client.Client, path string) (status int, text string, err error) {
	ctx, cancel := context.WithTimeout(e.ctx, e.timeout)
	defer cancel()
	return c.Probe(ctx, path)
}

const loginUnavailable = "this node can't check logins until it has its data; the remaining checks were skipped. " +
	"In a cluster whose other nodes have the data, select one with --server"

// login checks whether the server requires a login and, if so, whether the user can log in and read
// everything. It returns false if the remaining checks are impossible.
func (e *checker) login() bool {
	anonymous := e.server.Anonymous()
	status, _, err := e.get(anonymous, "/nacre/v1/status")
	switch open := err == nil && status == http.StatusOK; {
	case open && e.server.Password != "":
		e.add(stateOK, "login", "not required, so NACRE_PASSWORD is not used")
		return true
	case open:
		e.add(stateOK, "login", "not required")
		return true
	case status == http.StatusServiceUnavailable:
		e.add(stateError, "login", loginUnavailable)
		return false
	case e.lacksAdministrator():
		e.add(stateError, "login", "the server has no administrator yet: open the setup link in its log, or restore a backup; "+
			"the remaining checks were skipped")
		return false
	case e.server.Token != "":
		return e.canReadAll()
	case e.server.Password == "" && e.waitsForRestore():
		e.add(stateError, "login", "logins are refused until the restore; the remaining checks were skipped")
		return false
	case e.server.Password == "":
		e.add(stateError, "login", "login required: run `%s`, or set --user and the password in NACRE_PASSWORD, or NACRE_TOKEN; the remaining checks were skipped", e.server.LoginCommand())
		return false
	}
	ctx, cancel := context.WithTimeout(e.ctx, e.timeout)
	defer cancel()
	resp, err := e.server.SendLogin(ctx, e.server.User, e.server.Password, "")
	if err != nil {
		e.add(stateError, "login", "%s", firstLine(e.server.ConnectionError(e.ctx, err)))
		return false
	}
	resp.Body.Close()
	switch resp.StatusCode {
	case http.StatusOK:
		return e.canReadAll()
	case http.StatusServiceUnavailable:
		e.add(stateError, "login", loginUnavailable)
	default:
		e.add(stateError, "login", "login of %s failed (status %d): check NACRE_PASSWORD; repeated failures lock the user for some minutes", e.server.User, resp.StatusCode)
	}
	return false
}

func (e *checker) lacksAdministrator() bool {
	ctx, cancel := context.WithTimeout(e.ctx, e.timeout)
	defer cancel()
	return e.server.LacksAdministrator(ctx)
}

func (e *checker) waitsForRestore() bool {
	ctx, cancel := context.WithTimeout(e.ctx, e.timeout)
	defer cancel()
	err := e.server.Anonymous().CallOnce(ctx, nil, http.MethodGet, "/namespaces", nil, nil, new(struct{}))
	return client.CodeOf(err) == backup.CodeAwaited
}

// canReadAll checks whether the login is valid and allows the remaining checks.
func (e *checker) canReadAll() bool {
	status, _, err := e.get(e.server, "/nacre/v1/status")
	who, rejected := e.server.User, "login expired: run `"+e.server.LoginCommand()+"`"
	if e.server.UsesEnvToken() {
		who, rejected = "the user of NACRE_TOKEN", "the token in NACRE_TOKEN is invalid, expired or revoked"
	} else if e.server.HasSavedAPIToken() {
		rejected = "the API token is no longer valid: run `" + e.server.LoginCommand() + "` with a new one"
	}
	switch {
	case err != nil:
		e.add(stateError, "login", "%s", firstLine(e.server.ConnectionError(e.ctx, err)))
	case status == http.StatusUnauthorized:
		e.add(stateError, "login", "%s; the remaining checks were skipped", rejected)
	case status != http.StatusOK:
		e.add(stateError, "login", "%s lacks read access to everything; the remaining checks were skipped. Use an administrator or a role with the permission *:*:*, and give a token the namespace '*'", who)
	default:
		e.add(stateOK, "login", "logged in as %s", who)
		return true
	}
	return false
}

// status requests a server's status.
func (e *checker) status(c *client.Client) (s nodeStatus, err error) {
	status, text, err := e.get(c, "/nacre/v1/status")
	if err != nil {
		return s, err
	}
	if status != http.StatusOK {
		return s, fmt.Errorf("status %d", status)
	}
	err = json.Unmarshal([]byte(text), &s)
	return s, err
}

// firstLine returns the first line of an error message, without the advice in the following lines.
func firstLine(err error) string {
	text, _, _ := strings.Cut(err.Error(), "\n")
	return text
}

func hostOf(base string) string {
	u, err := url.Parse(base)
	if err != nil {
		return base
	}
	return u.Hostname()
}

// portOf returns the port of a URL, or the default port of its scheme.
func portOf(base string) int {
	u, err := url.Parse(base)
	if err != nil {
		return 0
	}
	if n, err := strconv.Atoi(u.Port()); err == nil {
		return n
	}
	if u.Scheme == "https" {
		return 443
	}
	return 80
}
