package cli

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/nacre-server/nacre/cli/internal/client"
	"github.com/nacre-server/nacre/cli/internal/command"
)

// Advice that several flags share.
const (
	useServer       = "use --server http://HOST:PORT"
	useHTTPAddr     = "use --http-addr HOST:PORT, such as 127.0.0.1:8848"
	useToken        = "set NACRE_TOKEN, or log in with --token first"
	useCACert       = "use --ca-cert FILE"
	useLogin        = "set NACRE_TOKEN to an API token, because Nacre has no client certificates"
	useRevision     = "use --if-revision N, with the revision that {history NAME} lists, or --create if the configuration must not exist"
	useLocks        = "use /nacre/v1/locks of the HTTP API, because locks are separate from configurations"
	useDeletionsAPI = "send DELETE /nacre/v1/config with If-Match, because this command has no condition"
)

// connectionFlags maps the flags with which consul kv and nacos-cli reach a server to what nacre has instead.
var connectionFlags = map[string]string{
	"http-addr":       useServer,
	"host":            useServer,
	"port":            useServer,
	"datacenter":      "use --server with the address or context of that cluster",
	"partition":       "use --namespace ID",
	"stale":           "leave it out, because reads also work without a leader, with a warning",
	"token":           useToken,
	"token-file":      useToken,
	"username":        "use --user NAME",
	"password":        "set NACRE_PASSWORD, or log in first",
	"ca-file":         useCACert,
	"ca-path":         useCACert,
	"client-cert":     useLogin,
	"client-key":      useLogin,
	"tls-server-name": "use --server with a host name that the certificate has",
}

// foreignFlags is like connectionFlags, for the flags of single commands. Braces enclose a command to suggest.
var foreignFlags = map[string]map[string]string{
	"serve": {"host": useHTTPAddr, "port": useHTTPAddr},
	"get": {
		"recurse":   "run {ls GROUP/} to list a group, or {export --group GROUP --out DIR/} to save its contents",
		"keys":      "run {ls -q GROUP/}",
		"separator": "run {ls -q}, which prints each name as NAMESPACE/GROUP/DATAID",
		"detailed":  "use -o json",
		"base64":    "pipe the output to base64",
	},
	"put": {
		"cas":          useRevision,
		"modify-index": useRevision,
		"flags":        "use --tag TAG or --desc TEXT",
		"base64":       "pipe the output of base64 -d to this command; the content must be text",
		"acquire":      useLocks,
		"release":      useLocks,
		"session":      useLocks,
	},
	"rm": {
		"recurse":      "list the names with {ls -q GROUP/}, and pass them to {rm NAME}",
		"cas":          useDeletionsAPI,
		"modify-index": useDeletionsAPI,
	},
	"import": {"prefix": "use --namespace ID, and for the files in the root of a folder --root-group GROUP"},
}

// adviceFor returns what to type instead of a flag that the command doesn't have in this spelling, or "".
func (l commandLine) adviceFor(f givenFlag) string {
	name := f.name()
	switch {
	case l.knows(name) && f.hasOneDash():
		return "use --" + name
	case l.knows(name):
		return ""
	case foreignFlags[l.command.Name][name] != "":
		return foreignFlags[l.command.Name][name]
	case l.knows("server"):
		return connectionFlags[name]
	}
	return ""
}

// isLongWithOneDash reports whether f is a long flag in the style of Consul, such as -recurse.
func (l commandLine) isLongWithOneDash(f givenFlag) bool {
	return f.hasOneDash() && l.adviceFor(f) != ""
}

// checkDashes refuses long flags with one dash. The parser would read them as short flags, and take -modify-index=3 for
// the comment -m "odify-index=3" of a write without a condition.
func (l commandLine) checkDashes() error {
	for _, f := range l.flags {
		if l.isLongWithOneDash(f) {
			return fmt.Errorf("unknown flag %s", f.spelling())
		}
	}
	return nil
}

var suggestedCommand = regexp.MustCompile(`\{.*?\}`)

// foreignFlagHints returns a line of advice for each flag of another tool.
func (l commandLine) foreignFlagHints(env *Env) (hints string) {
	flags := client.ServerFlags{Server: l.value("server", ""), User: l.value("user", ""), CACert: l.value("ca-cert", "")}
	for _, f := range l.flags {
		advice := suggestedCommand.ReplaceAllStringFunc(l.adviceFor(f), func(braced string) string {
			args := strings.Fields(strings.Trim(braced, "{}"))
			if namespace := l.value("namespace", "n"); namespace != "" {
				args = append(args, "-n", namespace)
			}
			return "`" + flags.Target(env).Command(args...) + "`"
		})
		if advice != "" {
			hints += fmt.Sprintf("\nInstead of %s: %s.", f.spelling(), advice)
		}
	}
	return hints
}

// withFormatHint adds advice to a usage error of kv export or kv import. `typed` are the arguments before normalize.
func withFormatHint(typed []string, err error) error {
	if err == nil || command.ExitCode(err) != command.ExitUsage {
		return err
	}
	switch strings.Join(typed[:min(2, len(typed))], " ") {
	case "kv export":
		return fmt.Errorf("%w\nAn export is a ZIP file or a folder, not Consul's JSON. Instead of a prefix, use --group GROUP.", err)
	case "kv import":
		return fmt.Errorf("%w\nAn import reads a ZIP file or a folder, not Consul's JSON. Pass its path without @.", err)
	}
	return err
}
