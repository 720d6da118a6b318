package serve

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/url"
	"strings"
	"sync"

	"github.com/nacre-server/nacre/server/base/settings"
)

// The log messages of a start that a greeting replaces.
const (
	msgStarting = "starting"
	msgLogReady = "raft log ready"
	msgServing  = "serving"
	msgSetup    = "no administrator yet, open this one-time link to set a password"

	msgLoginsOn  = "applications must log in; for a local server without logins, set auth: off"
	msgLoginsOff = "logins are off: every user and program on this machine can read and change all configurations"
)

// greetingHandler is the log of a server in a terminal. It prints a few plain lines in place of the messages of an ordinary
// start, and passes all others on.
type greetingHandler struct {
	slog.Handler
	*greeting
}

// greeting collects what a person needs after a start. It is safe for concurrent use.
type greeting struct {
	to            io.Writer
	version, data string
	logins        string

	mu        sync.Mutex
	isServing bool
	setupURL  string // a link that was logged before the server was serving
}

// withGreeting returns a logger that greets on a terminal.
func withGreeting(log *slog.Logger, terminal io.Writer, version, dataDir string, s settings.Settings) *slog.Logger {
	g := &greeting{to: terminal, version: version, data: dataDir, logins: describeLogins(s)}
	if name, isExternal := map[string]string{settings.StorageMySQL: "MySQL", settings.StoragePostgres: "PostgreSQL"}[s.Storage]; isExternal {
		g.data = "in " + name + ", and this node's own files in " + dataDir
	}
	return slog.New(greetingHandler{log.Handler(), g})
}

// describeLogins says whether applications must log in.
func describeLogins(s settings.Settings) string {
	switch {
	case s.SuggestsAuthOff():
		return "required; for a local server without logins, set auth: off (--auth off)"
	case s.Auth:
		return "required"
	case s.OpenToLocalhost():
		return "off for every user and program on this machine"
	}
	return "off for everyone who can reach this server"
}

// WithAttrs implements slog.Handler.
func (h greetingHandler) WithAttrs(attrs []slog.Attr) slog.Handler {
	return greetingHandler{h.Handler.WithAttrs(attrs), h.greeting}
}

// WithGroup implements slog.Handler.
func (h greetingHandler) WithGroup(name string) slog.Handler {
	return greetingHandler{h.Handler.WithGroup(name), h.greeting}
}

// Handle implements slog.Handler.
func (h greetingHandler) Handle(ctx context.Context, r slog.Record) error {
	switch r.Message {
	case msgStarting, msgLogReady, msgLoginsOn, msgLoginsOff:
		return nil
	case msgServing:
		return h.greet(attrOf(r, "console"), attrOf(r, "url"))
	case msgSetup:
		return h.offerSetup(attrOf(r, "url"))
	}
	return h.Handler.Handle(ctx, r)
}

func attrOf(r slog.Record, key string) (value string) {
	r.Attrs(func(a slog.Attr) bool {
		if a.Key == key {
			value = a.Value.String()
		}
		return value == ""
	})
	return value
}

func (g *greeting) greet(consoleURL, serverURL string) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.isServing = true
	var b strings.Builder
	fmt.Fprintf(&b, "Nacre %s is running. Stop it with Ctrl+C.\n\n", g.version)
	fmt.Fprintf(&b, "  Console:      %s\n", consoleURL)
	fmt.Fprintf(&b, "  SDK address:  %s\n", sdkAddress(serverURL))
	fmt.Fprintf(&b, "  Logins:       %s\n", g.logins)
	fmt.Fprintf(&b, "  Data:         %s\n\n", g.data)
	if g.setupURL != "" {
		b.WriteString(setupText(g.setupURL))
		g.setupURL = ""
	}
	_, err := io.WriteString(g.to, b.String())
	return err
}

// offerSetup prints the link for the first password after the greeting. A node of a cluster gets it only later.
func (g *greeting) offerSetup(link string) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	if !g.isServing {
		g.setupURL = link
		return nil
	}
	_, err := io.WriteString(g.to, setupText(link))
	return err
}

func setupText(link string) string {
	return "Open this one-time link to set the administrator's password:\n\n  " + link + "\n\n"
}

// sdkAddress returns what SDKs need as their server address.
func sdkAddress(serverURL string) string {
	u, err := url.Parse(serverURL)
	if err != nil {
		return serverURL
	}
	address := u.Host
	if net.ParseIP(u.Hostname()).IsUnspecified() {
		address = "any address of this machine, port " + u.Port()
	}
	if u.Scheme == "https" {
		address += " (TLS)"
	}
	return address
}
