package client

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/cli/internal/output"
	"github.com/nacre-server/nacre/server/base/bounded"
	"github.com/nacre-server/nacre/server/base/charset"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/base/settings"
)

// ServerFlags select the server that a command connects to.
type ServerFlags struct {
	Server string `placeholder:"URL" help:"Server address, several separated by commas, or a context; also set by NACRE_SERVER (default: the current context, or http://127.0.0.1:8848)."`
	User   string `default:"nacos" placeholder:"NAME" help:"User name, if you are not logged in; set the password in NACRE_PASSWORD."`
	CACert string `name:"ca-cert" placeholder:"FILE" help:"PEM file with additional CA certificates to trust; implies HTTPS."`
}

// DefaultUser is the default of --user, the name of the first administrator.
const DefaultUser = "nacos"

// DefaultServer is the address of a server on this machine with default settings.
const DefaultServer = "http://127.0.0.1:8848"

// ProvideClient returns a client for the server, with the credentials of the flags, the environment or the saved
// context. kong calls it for commands whose Run method has a *Client parameter.
func (f *ServerFlags) ProvideClient(env *command.Env) (*Client, error) {
	from, server := "--server", f.Server
	if server == "" {
		from, server = "NACRE_SERVER", env.Getenv("NACRE_SERVER")
	}
	if env.Writes && server == "" && slices.Contains(env.Environ, "NACRE_SERVER=") {
		return nil, command.Usage("NACRE_SERVER is empty; give it a value, or unset it to use the default server")
	}
	server, login := splitLogin(server)
	name, found, err := findContext(env, from, server)
	if err != nil {
		return nil, err
	}
	trust := ServerFlags{CACert: cmp.Or(f.CACert, found.CACert)}
	c, err := trust.Connect(env, from, found.URL)
	if err != nil {
		return nil, err
	}
	if server == "" && name == "" {
		c.useLocalTLS(settings.ServiceFile)
	}
	c.Target, c.savedAs = f.Target(env), name
	c.NeedsLatest = env.Writes
	isSavedUser := f.User == DefaultUser || f.User == found.User
	c.savedAPIToken = isSavedUser && strings.HasPrefix(found.Token, apiTokenPrefix)
	c.Namespace = cmp.Or(found.Namespace, resource.DefaultNamespace)
	c.User, c.Password = f.User, env.Getenv("NACRE_PASSWORD")
	switch {
	case c.Password != "":
	case env.Getenv("NACRE_TOKEN") != "":
		c.Token = strings.TrimSpace(env.Getenv("NACRE_TOKEN")) // secrets from files often end with a newline
	case found.LoginOptional && found.ExpiresMs != 0 && found.ExpiresMs <= clock.Millis(clock.System{}):
		// The expired token is left out, so that commands that need no login keep working.
	case name != "" && isSavedUser:
		c.context, c.User, c.Token = name, found.User, found.Token
	}
	if login != nil && c.Password == "" && c.Token == "" {
		c.User = login.Username()
		c.Password, c.loginFromAddress = login.Password()
	}
	c.nameServer(env, found.Token != "")
	return c, nil
}

// nameServer names the server for a user who has several. If a variable overrides the stored login, it also says so.
func (c *Client) nameServer(env *command.Env, hasSavedLogin bool) {
	label := c.Label(c.savedAs)
	all, err := ReadContexts(env)
	switch {
	case hasSavedLogin && env.Getenv("NACRE_PASSWORD") != "":
		env.NameServer(label + ", as " + c.User + " with NACRE_PASSWORD")
	case hasSavedLogin && c.UsesEnvToken():
		env.NameServer(label + ", " + c.describeEnvToken(env))
	case err == nil && len(all.Servers) > 1:
		env.NameServer(label)
	}
}

// describeEnvToken names the owner of the token in NACRE_TOKEN if the command writes, and the server can tell.
func (c *Client) describeEnvToken(env *command.Env) string {
	if env.Writes {
		if owner := c.CollectWarnings(new([]string)).tokenOwner(env.Context()); owner != "" {
			return "as " + owner + " with NACRE_TOKEN"
		}
	}
	return "with NACRE_TOKEN"
}

// Connect returns a client without credentials. `from` names the flag or variable that supplied the address.
func (f *ServerFlags) Connect(env *command.Env, from, server string) (*Client, error) {
	nodes, err := parseNodes(from, server, f.CACert != "")
	if err != nil {
		return nil, err
	}
	trusted, err := f.rootCAs(env)
	if err != nil {
		return nil, err
	}
	t := &http.Transport{
		Proxy:                 http.ProxyFromEnvironment,
		TLSClientConfig:       &tls.Config{RootCAs: trusted},
		DialContext:           (&net.Dialer{Timeout: 5 * time.Second}).DialContext,
		TLSHandshakeTimeout:   10 * time.Second,
		ResponseHeaderTimeout: 2 * time.Minute,
		MaxIdleConnsPerHost:   4,
	}
	env.OnClose(t.CloseIdleConnections)
	c := &Client{URL: nodes[0], Nodes: nodes, Transport: t, warnings: env.Stderr, warned: &sync.Map{}, hintTimeout: env.HintTimeout}
	c.isSupported = new(atomic.Bool)
	c.Target = Target{server: server, caCert: f.CACert}
	if len(nodes) == 1 {
		return c, nil
	}
	node, err := c.chooseNode(env.Context())
	if err != nil {
		return nil, err
	}
	c.URL = node
	c.chosen = node
	c.current = new(atomic.Pointer[string])
	c.current.Store(&node)
	return c, nil
}

// rootCAs returns the CA certificates to trust. nil means the certificates of the system.
func (f *ServerFlags) rootCAs(env *command.Env) (*x509.CertPool, error) {
	if f.CACert == "" {
		return nil, nil
	}
	var pem []byte
	var err error
	if f.CACert == "-" && env.Stdin != nil && !output.IsTerminal(env.Stdin) {
		pem, err = bounded.ReadAll(env.Stdin)
	} else {
		pem, err = bounded.ReadFile(f.CACert)
	}
	if err != nil {
		return nil, command.Usage("cannot read --ca-cert %s: %v", f.CACert, command.Cause(err))
	}
	pool := systemRoots()
	if !pool.AppendCertsFromPEM(charset.Default.Convert(pem)) {
		return nil, command.Usage("--ca-cert %s contains no PEM certificate (-----BEGIN CERTIFICATE-----)", f.CACert)
	}
	return pool, nil
}

// ConfigFlags select a server, and the namespace and group of a configuration.
type ConfigFlags struct {
	Namespace string `short:"n" placeholder:"ID" help:"Namespace ID or name (default: that of the context, or public)."`
	Group     string `short:"g" placeholder:"GROUP" help:"Group (default: DEFAULT_GROUP)."`
	ServerFlags
}

// NameHelp is the help text about the names that ConfigFlags.Key accepts.
const NameHelp = `NAME is a data ID, with --namespace and --group if needed, or the long form GROUP/DATAID or NAMESPACE/GROUP/DATAID, as other commands print it.`

// Key returns the key of a configuration: a data ID, group/dataId or namespace/group/dataId. It looks up the
// namespace with Client.FindNamespace.
func (f *ConfigFlags) Key(ctx context.Context, c *Client, name string) (resource.ConfigKey, error) {
	k := resource.ConfigKey{Namespace: f.Namespace, Group: f.Group}
	parts := strings.Split(name, "/")
	if len(parts) > 3 || len(parts) > 1 && slices.Contains(parts, "") { // "$NAMESPACE/$GROUP/app.yaml" with an empty variable
		return k, command.Usage("%q is not the name of a configuration: use DATAID, GROUP/DATAID or NAMESPACE/GROUP/DATAID", name)
	}
	k.DataID = parts[len(parts)-1]
	for i, to := range []*string{&k.Group, &k.Namespace}[:len(parts)-1] {
		part, flag := parts[len(parts)-2-i], []string{"--group", "--namespace"}[i]
		if *to != "" && *to != part && (i == 0 || !c.sameNamespace(ctx, *to, part)) {
			return k, command.Usage("%q contradicts %s=%s", name, flag, *to)
		}
		*to = part
	}
	k.Group = cmp.Or(k.Group, resource.DefaultGroup)
	err := resource.CheckKey(resource.ConfigKey{Group: k.Group, DataID: k.DataID})
	if err != nil {
		return k, command.Usage("%v", err)
	}
	k.Namespace, err = c.permittedNamespace(ctx, k.Namespace)
	return k, err
}
