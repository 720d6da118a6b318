package client

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"go.yaml.in/yaml/v4"

	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/server/base/atomicfile"
	"github.com/nacre-server/nacre/server/base/platform"
)

// Context is a server that the user logged in to. Commands use it by name.
type Context struct {
	URL  string `yaml:"url"`
	User string `yaml:"user,omitempty"`
	// Token is an access token, which the server issued for the password. It is empty without a login.
	Token string `yaml:"token,omitempty"`
	// LoginOptional means that the server requires a login only for administration and approvals.
	LoginOptional bool `yaml:"login-optional,omitempty"`
	// ExpiresMs is the time at which the token expires, or 0 if unknown.
	ExpiresMs int64  `yaml:"expires-ms,omitempty"`
	CACert    string `yaml:"ca-cert,omitempty"`
	// Namespace is the default of --namespace.
	Namespace string `yaml:"namespace,omitempty"`
}

// Contexts is the file with all contexts of a user.
type Contexts struct {
	// Current is the name of the context for commands without --server.
	Current string             `yaml:"current,omitempty"`
	Servers map[string]Context `yaml:"contexts"`
}

// Names returns the sorted names of the contexts.
func (all *Contexts) Names() []string {
	return slices.Sorted(maps.Keys(all.Servers))
}

// FindURL returns the name of a context that has all nodes in `url`, or "" if there is none. It prefers the current
// context.
func (all *Contexts) FindURL(url string) string {
	for _, name := range append([]string{all.Current}, all.Names()...) {
		c := all.Servers[name]
		wanted, err := parseNodes("", url, c.CACert != "")
		if err != nil {
			return ""
		}
		saved, _ := parseNodes("", c.URL, c.CACert != "") // an invalid address matches nothing
		if !slices.ContainsFunc(wanted, func(node string) bool { return !slices.Contains(saved, node) }) {
			return name
		}
	}
	return ""
}

// contextsPath returns the path of the file with the contexts, or "" if the user has no home folder.
func contextsPath(env *command.Env) string {
	if dir := env.Getenv("XDG_CONFIG_HOME"); filepath.IsAbs(dir) { // relative paths are invalid and ignored
		return filepath.Join(dir, "nacre", "contexts.yml")
	}
	if home := env.Getenv(platform.ConfigVariable); home != "" {
		return filepath.Join(home, platform.ConfigFolder, "nacre", "contexts.yml")
	}
	return ""
}

// ReadContexts returns the contexts of the user. Without a file, there are none.
func ReadContexts(env *command.Env) (*Contexts, error) {
	all := &Contexts{}
	path := contextsPath(env)
	if path == "" {
		return all, nil
	}
	text, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ENOTDIR) {
		return all, nil
	}
	if err == nil {
		err = yaml.Unmarshal(text, all)
	}
	if err != nil {
		return nil, fmt.Errorf("read contexts from %s: %w\nFix or delete this file.", path, command.Cause(err))
	}
	return all, nil
}

// UpdateContexts modifies the contexts file, which only its owner can read. Concurrent updates are serialized.
func UpdateContexts(env *command.Env, change func(*Contexts) error) error {
	path := contextsPath(env)
	if path == "" {
		return fmt.Errorf("no folder for contexts: set %s or XDG_CONFIG_HOME", platform.ConfigVariable)
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return err
	}
	lock, err := platform.LockFolder(filepath.Dir(path))
	if err != nil {
		return fmt.Errorf("lock %s: %w", filepath.Dir(path), err)
	}
	defer lock.Close()
	all, err := ReadContexts(env)
	if err != nil {
		return err
	}
	if all.Servers == nil {
		all.Servers = make(map[string]Context)
	}
	if err := change(all); err != nil {
		return err
	}
	text, err := yaml.Dump(all)
	if err != nil {
		return err
	}
	return atomicfile.Write(path, text)
}

// findContext resolves the value of --server or NACRE_SERVER: an address, a context name, or "" for the current
// context. If no context matches, the returned name is "" and c contains only the address.
func findContext(env *command.Env, from, server string) (name string, c Context, err error) {
	all, err := ReadContexts(env)
	hasScheme := strings.Contains(server, "://")
	switch {
	case err != nil && hasScheme:
		return "", Context{URL: server}, nil // the file isn't needed
	case err != nil:
		return "", Context{}, err
	case server == "":
		if c, ok := all.Servers[all.Current]; ok {
			return all.Current, c, nil
		}
		server = DefaultServer
	case !hasScheme:
		if c, ok := all.Servers[server]; ok {
			return server, c, nil
		}
		// A single word is more likely a mistyped context than a host.
		if !strings.ContainsAny(server, ".:") && server != "localhost" {
			return "", Context{}, command.Usage("%s is %q, must be a server address such as %s, or the name of a context%s", from, server, DefaultServer, all.NamesHint())
		}
	}
	if name := all.FindURL(server); name != "" {
		c = all.Servers[name]
		c.URL = server // possibly only some of its nodes
		return name, c, nil
	}
	return "", Context{URL: server}, nil
}

// NamesHint lists the names of the contexts, as a suffix for error messages.
func (all *Contexts) NamesHint() string {
	if len(all.Servers) == 0 {
		return ""
	}
	return "; your contexts are " + strings.Join(all.Names(), ", ")
}

// NotFoundError returns the error for an unknown name.
func (all *Contexts) NotFoundError(name string) error {
	return command.Usage("context %q not found%s", name, all.NamesHint())
}
