package client

import (
	"cmp"
	"net/url"
	"runtime"
	"slices"
	"strings"
	"unicode"

	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/server/base/advice"
	"github.com/nacre-server/nacre/server/base/apitypes"
)

// Target has the flags with which another command reaches the same server as the same user. Empty ones aren't needed.
type Target struct{ server, user, caCert string }

// Target returns the target of the call, without connecting. It names the server even if NACRE_SERVER or the current one
// of several contexts has selected it, because both may have changed when the user follows the advice.
func (f *ServerFlags) Target(env *command.Env) Target {
	server, login := splitLogin(cmp.Or(f.Server, env.Getenv("NACRE_SERVER")))
	t := Target{server: server, caCert: f.CACert}
	if user := cmp.Or(login.Username(), f.User); user != DefaultUser {
		t.user = user
	}
	all, err := ReadContexts(env)
	if err == nil && len(all.Servers) > 1 {
		t.server = cmp.Or(t.server, all.Current)
	}
	return t
}

// Command returns a command line that acts on the target, quoted for the shell. All advice must come from here. Name a
// configuration by its whole key, and pass -n and -g otherwise, because a context can have another default namespace.
func (t Target) Command(args ...string) string {
	end := slices.Index(args, "--")
	if end < 0 {
		end = len(args)
	}
	words := append([]string{"nacre"}, WithoutServerLogins(args[:end])...)
	for _, flag := range []struct{ name, value string }{{"--server", t.server}, {"--user", t.user}, {"--ca-cert", t.caCert}} {
		isGiven := slices.ContainsFunc(words, func(word string) bool { return strings.HasPrefix(word+"=", flag.name+"=") })
		if flag.value != "" && !isGiven {
			words = append(words, flag.name, flag.value)
		}
	}
	words = append(words, args[end:]...)
	for i, word := range words {
		words[i] = quote(word, runtime.GOOS)
	}
	return strings.Join(words, " ")
}

// quote returns a word as the shells of an operating system need it.
func quote(word, system string) string {
	plain := "-_./:=,@+%"
	if system == "windows" {
		plain = `-_./:=\~`
	}
	isSpecial := func(r rune) bool {
		return !unicode.IsLetter(r) && !unicode.IsDigit(r) && !strings.ContainsRune(plain, r)
	}
	switch {
	case word != "" && !strings.ContainsFunc(word, isSpecial):
		return word
	case system == "windows":
		return `"` + strings.ReplaceAll(word, `"`, `""`) + `"`
	}
	return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
}

// LoginCommand returns the command line that logs in to this client's server, and doesn't change the default server.
func (c *Client) LoginCommand() string {
	args := []string{"login", cmp.Or(c.savedAs, strings.Join(c.Nodes, ","))}
	if c.savedAPIToken { // a password could give more permissions than the token had
		args = append(args, "--token")
	}
	if c.server != "" {
		args = append(args, "--keep-current")
	}
	return Target{user: c.user, caCert: c.caCert}.Command(args...)
}

// HasSavedAPIToken reports whether the user has logged in to the server with an API token.
func (c *Client) HasSavedAPIToken() bool { return c.savedAPIToken }

// FindingText returns a finding as one line, with commands that act on the target.
func (t Target) FindingText(f apitypes.Finding) string {
	return advice.Replace(f.String(), f.Advice, t.Command)
}

// Label returns the text that identifies the server for a person. `name` is that of its context, or "".
func (c *Client) Label(name string) string {
	address, err := url.Parse(c.URL)
	if err != nil {
		return name
	}
	if name == "" || name == address.Host {
		return c.URL
	}
	return name + " (" + c.URL + ")"
}
