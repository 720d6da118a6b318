package cli

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"

	"github.com/alecthomas/kong"

	"github.com/nacre-server/nacre/cli/internal/client"
	"github.com/nacre-server/nacre/server/base/suggest"
)

// aliases maps the command names of other tools to those of nacre. The help doesn't list them.
var aliases = map[string]string{
	"cat": "get", "publish": "put", "list": "ls", "delete": "rm", "del": "rm", "remove": "rm", "find": "search", "grep": "search",
	"log": "history", "undo": "rollback", "revert": "rollback", "namespace": "namespaces", "ns": "namespaces", "service": "services",
	"contexts": "context", "config-list": "ls",
}

// normalize rewrites arguments written in the style of other tools: --version, help COMMAND, consul's kv COMMAND,
// and nacos-cli's config-get DATAID GROUP.
func normalize(args []string) []string {
	if len(args) == 0 {
		return args
	}
	rest := args[1:]
	switch first := args[0]; {
	case len(args) == 1 && first == "--version":
		return []string{"version"}
	case first == "help":
		return append(slices.Clone(rest), "--help")
	case first == "kv" && len(rest) > 0:
		return normalize(rest)
	case first == "config" && len(rest) > 0 && slices.Contains([]string{"get", "set", "put", "list", "ls"}, rest[0]):
		return normalize(rest)
	case first == "config-get" || first == "config-set":
		command := map[string]string{"config-get": "get", "config-set": "put"}[first]
		if len(rest) > 1 && !strings.HasPrefix(rest[0], "-") && !strings.HasPrefix(rest[1], "-") {
			return append([]string{command, rest[0], "--group", rest[1]}, rest[2:]...)
		}
		return append([]string{command}, rest...)
	case first == "set" && setsContent(rest):
		return append([]string{"put"}, rest...)
	case aliases[first] != "":
		return append([]string{aliases[first]}, rest...)
	}
	return args
}

// setsContent reports whether the arguments of nacre set are those of nacre put, for which set is an alias: a name, and at
// most a file.
func setsContent(args []string) bool {
	switches := []string{"--", "--create", "--no-validate", "--request"}
	var positional []string
	for i := 0; i < len(args); i++ {
		arg := args[i]
		flag, _, hasValue := strings.Cut(arg, "=")
		switch {
		case arg == "-" || !strings.HasPrefix(arg, "-"):
			positional = append(positional, arg)
		case slices.Contains([]string{"--from-file", "--help", "-h"}, flag):
			return false
		case hasValue, slices.Contains(switches, flag):
		case strings.HasPrefix(arg, "--"), len(arg) == len("-n"):
			i++ // its value
		}
	}
	if len(positional) != 2 {
		return len(positional) == 1
	}
	file := positional[1]
	_, err := os.Stat(strings.TrimPrefix(file, "@"))
	return err == nil || file == "-"
}

// flagOrderHint returns advice if args have flags in front of the command, otherwise "". kong parses them as
// flags of the default command, serve.
func flagOrderHint(commands *kong.Node, args []string) string {
	for i, arg := range args {
		if childOf(commands, arg) != nil && i > 0 && strings.HasPrefix(args[0], "-") {
			return fmt.Sprintf("\nFlags follow the command: move %s to the end.", strings.Join(args[:i], " "))
		}
	}
	return ""
}

// subcommandHint returns advice if the second argument looks like a misspelled subcommand, otherwise "". kong
// parses it as an argument of the default subcommand.
func subcommandHint(commands *kong.Node, args []string) string {
	if len(args) < 2 || strings.HasPrefix(args[1], "-") {
		return ""
	}
	parent := childOf(commands, args[0])
	if parent == nil || parent.DefaultCmd == nil || childOf(parent, args[1]) != nil {
		return ""
	}
	var names []string
	for _, c := range parent.Children {
		names = append(names, c.Name)
	}
	if suggestion := suggest.Nearest(args[1], slices.Values(names)); suggestion != "" {
		return fmt.Sprintf(", did you mean %q?", "nacre "+args[0]+" "+suggestion)
	}
	return ""
}

// clarifyError replaces kong's confusing error messages with clearer ones.
func clarifyError(err error) error {
	text := err.Error()
	if flag, ok := strings.CutSuffix(text, `: expected string value but got "EOL" (<EOL>)`); ok {
		return fmt.Errorf("%s needs a value", flag)
	}
	if rest, ok := strings.CutPrefix(text, `expected one of "`); ok {
		return fmt.Errorf(`missing command, one of "%s`, rest)
	}
	if name, ok := strings.CutPrefix(text, `expected "`); ok {
		return fmt.Errorf("missing %s", strings.TrimSuffix(name, `"`))
	}
	return err
}

// usageHint returns a hint on how to get help for the command in args.
func usageHint(commands *kong.Node, args []string) string {
	node, path := commands, "nacre"
	for _, arg := range args {
		if node = childOf(node, arg); node == nil {
			break
		}
		path += " " + arg
	}
	if path == "nacre" {
		return "Run `nacre --help` for a list of commands, or `nacre COMMAND --help` for the usage of one."
	}
	return "Run `" + path + " --help` for the usage."
}

// checkCommand returns an error if args start with an unknown command. Otherwise kong would treat the name as an
// argument of the default command, serve, which takes no arguments.
func checkCommand(commands *kong.Node, args []string) error {
	if len(args) == 0 || strings.HasPrefix(args[0], "-") {
		return nil
	}
	names := slices.Sorted(maps.Keys(aliases))
	for _, c := range commands.Children {
		if c.Name == args[0] {
			return nil
		}
		names = append(names, c.Name)
	}
	text := fmt.Sprintf("unknown command %q", args[0])
	if suggestion := suggest.Nearest(args[0], slices.Values(names)); suggestion != "" {
		text += fmt.Sprintf(", did you mean %q?", suggestion)
	}
	return errors.New(text)
}

// withoutLogins removes the users and passwords of the addresses in args from a message that repeats some arguments.
func withoutLogins(message string, args []string) string {
	for i, cleaned := range client.WithoutServerLogins(args) {
		if strings.HasPrefix(cleaned, "http://") || strings.HasPrefix(cleaned, "https://") {
			cleaned = client.WithoutLogin(cleaned)
		}
		message = strings.ReplaceAll(message, args[i], cleaned)
	}
	return message
}
