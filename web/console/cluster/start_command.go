package cluster

import (
	"net"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/cluster"
	clusterviews "github.com/nacre-server/nacre/views/cluster"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/config"
	"github.com/nacre-server/nacre/views/i18n"
)

// defaultKeyFile is the cluster key file used in commands if the settings don't name one.
const defaultKeyFile = "cluster.key"

type setting struct{ name, value string }

// derivedSettings aren't copied to the new node, because settingsFor sets or replaces them, or because they only apply to this
// node's first start.
var derivedSettings = []string{
	"mode", "data-dir", "http-addr", "advertise-addr", "cluster-conf", "members", "address-server", "cluster-size", "cluster-key-file",
	"storage", "mysql-dsn", "postgres-url", "insecure", "config",
}

// nodeSettings aren't copied to the new node, because each node needs its own value.
var nodeSettings = []string{"node-name", "grpc-addr", "dns-addr", "console-addr", "peer-addr", "raft-addr", "gossip-addr"}

// keptSettings are the nodeSettings that this server keeps when it restarts as a cluster member.
var keptSettings = []string{"node-name", "grpc-addr", "dns-addr", "console-addr"}

// isCopied reports whether all nodes have the same value of a setting, so that a new node gets this node's.
func isCopied(name string) bool {
	return !slices.Contains(derivedSettings, name) && !slices.Contains(nodeSettings, name)
}

// changedSettings returns the settings of this server that don't have their default value.
func (v *view) changedSettings() []settings.Line {
	return slices.DeleteFunc(v.Settings.Describe(), func(l settings.Line) bool {
		return l.From == settings.FromDefault || l.Value == l.Default
	})
}

// settingsFor returns the settings for a node at the given address. It copies the settings that all nodes share, except for
// secrets. `own` lists the nodeSettings to copy anyway, for the command that restarts this server.
func (v *view) settingsFor(at cluster.Entry, dir string, list []string, own ...string) []setting {
	s := &v.Settings
	all := []setting{{"mode", settings.ModeCluster}, {"http-addr", at.Addr()}}
	host, _, _ := net.SplitHostPort(s.HTTPAddr)
	if ip := net.ParseIP(host); !isLoopback(at.Host) && (host == "" || ip != nil && ip.IsUnspecified()) {
		every := cluster.Entry{Host: "0.0.0.0", Port: at.Port}
		all[1].value = every.Addr()
		all = append(all, setting{"advertise-addr", at.Host})
	}
	all = append(all, setting{"members", strings.Join(list, ",")}, setting{"data-dir", dir})
	switch {
	case s.ClusterKeyFile != "":
		all = append(all, setting{"cluster-key-file", s.ClusterKeyFile})
	case s.ClusterKey == "" && s.Mode != settings.ModeCluster:
		all = append(all, setting{"cluster-key-file", defaultKeyFile})
	}
	if s.External() {
		all = append(all, setting{"storage", s.Storage})
	}
	if s.Insecure {
		all = append(all, setting{"insecure", "on"})
	}
	for _, l := range v.changedSettings() {
		if l.Name == "auth" && s.OpenToLocalhost() && !isLoopback(at.Host) {
			continue // such a node would not start with auth off
		}
		if isCopied(l.Name) && !l.IsMasked() || slices.Contains(own, l.Name) {
			all = append(all, setting{l.Name, l.Value})
		}
	}
	return all
}

func isLoopback(host string) bool {
	ip := net.ParseIP(host)
	return host == "localhost" || ip != nil && ip.IsLoopback()
}

// secretVariables returns the names of the secret environment variables that the new node needs. Their values are
// never shown.
func (v *view) secretVariables() (names []string) {
	if v.Settings.ClusterKey != "" && v.Settings.ClusterKeyFile == "" {
		names = append(names, settings.Env("cluster-key"))
	}
	if dsn, file := v.Settings.DSN(); dsn != "" && file == "" {
		names = append(names, settings.Env(v.Settings.Database().Setting))
	}
	if v.Settings.MasterKey != "" {
		names = append(names, settings.Env("master-key"))
	}
	for _, l := range v.changedSettings() {
		if l.IsMasked() && isCopied(l.Name) {
			names = append(names, l.Env)
		}
	}
	return names
}

// otherSettings lists the settings that the commands can't provide: files that the new machine needs, and values that differ
// between nodes.
func (v *view) otherSettings() (facts []components.Fact) {
	w := clusterviews.AddTextsIn(v.Words)
	var files, own []string
	for _, l := range v.changedSettings() {
		switch isCertificate := strings.HasPrefix(l.Name, "tls-"); {
		case slices.Contains(nodeSettings, l.Name):
			own = append(own, l.Name)
		case l.Values == "FILE" && isCopied(l.Name) && !isCertificate:
			files = append(files, l.Value)
		}
	}
	if len(files) > 0 {
		facts = append(facts, components.Fact{Name: w.Files, Value: i18n.Fill(w.FilesText, strings.Join(files, ", "))})
	}
	if len(own) > 0 {
		facts = append(facts, components.Fact{Name: w.Own, Value: i18n.Fill(w.OwnText, strings.Join(own, ", "))})
	}
	return facts
}

// withSecretsNote prefixes `text` with one comment for each secret that the user must set.
func (v *view) withSecretsNote(text string) string {
	for _, name := range slices.Backward(v.secretVariables()) {
		text = "# " + i18n.Fill(clusterviews.AddTextsIn(v.Words).Same, name) + "\n" + text
	}
	return text
}

// command returns the shell command that starts a node.
func (v *view) command(id, title string, list []setting) config.Snippet {
	var b strings.Builder
	b.WriteString("nacre serve")
	for _, s := range list {
		before := " "
		if slices.ContainsFunc(v.Settings.Describe(), func(l settings.Line) bool { return l.Name == s.name && l.Bare }) {
			before = "=" // "=" is required for flags whose value is optional
		}
		b.WriteString(" \\\n  --" + s.name + before + quote(s.value, `'\''`))
	}
	return config.Snippet{ID: id, Title: title, Code: v.withSecretsNote(b.String())}
}

// startSnippets returns the settings as a command, as environment variables and as a file.
func (v *view) startSnippets(list []setting) []config.Snippet {
	w := clusterviews.AddTextsIn(v.Words)
	var env, file strings.Builder
	for _, s := range list {
		env.WriteString(settings.Env(s.name) + "=" + s.value + "\n")
		file.WriteString(s.name + ": " + quote(s.value, "''") + "\n")
	}
	return []config.Snippet{
		v.command("command", w.Command, list),
		{ID: "environment", Title: w.Environment, Note: w.EnvNote, Code: v.withSecretsNote(env.String())},
		{ID: "file", Title: w.File, Note: w.FileNote, Code: v.withSecretsNote(file.String())},
	}
}

var plainValue = regexp.MustCompile(`^[A-Za-z0-9_./][A-Za-z0-9_./,:%@+-]*$`)

// quote quotes a value for a shell or for YAML. `mark` is the escaped form of a single quote, which differs between
// shells and YAML.
func quote(value, mark string) string {
	if plainValue.MatchString(value) {
		return value
	}
	return "'" + strings.ReplaceAll(value, "'", mark) + "'"
}

// defaultPorts returns a member whose other ports are derived from its HTTP port.
func (v *view) defaultPorts(at cluster.Entry) cluster.Member {
	m := cluster.Member{Host: at.Host, Port: at.Port, GRPCPort: at.Port + settings.GRPCOffset, PeerPort: at.PeerPort,
		GossipPort: at.Port + settings.GossipOffset}
	if !v.Settings.External() {
		m.RaftPort = at.Port + settings.RaftOffset
	}
	return m
}

// memberEntry formats a member for the member list.
func memberEntry(m cluster.Member) string {
	if m.PeerPort != m.Port+settings.PeerOffset {
		return m.Addr() + "?peer_port=" + strconv.Itoa(m.PeerPort)
	}
	return m.Addr()
}
