package cli

import (
	"cmp"
	"context"
	"embed"
	"fmt"
	"io"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/alecthomas/kong"

	"github.com/nacre-server/nacre/cli/internal/client"
	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/cli/internal/output"
	"github.com/nacre-server/nacre/server/base/apitypes"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/content/format"
)

//go:embed completion
var completionScripts embed.FS

// CompletionCmd prints a completion script.
type CompletionCmd struct {
	Shell string `arg:"" enum:"bash,zsh,fish" help:"bash, zsh or fish."`
}

// Help implements kong.HelpProvider.
func (*CompletionCmd) Help() string {
	return `Completes commands and flags, and asks the server for the names of namespaces, stages, groups, configurations, keys and services.

  bash  source <(nacre completion bash)          in ~/.bashrc
  zsh   source <(nacre completion zsh)           in ~/.zshrc, after compinit
  fish  nacre completion fish | source           in ~/.config/fish/config.fish`
}

// Run implements the command.
func (c *CompletionCmd) Run(env *command.Env) error {
	script, err := completionScripts.ReadFile("completion/nacre." + c.Shell)
	if err == nil {
		_, err = env.Stdout.Write(script)
	}
	return err
}

// completeCommand is the hidden command that the scripts call. Its arguments are the words after nacre up to the
// cursor. It prints one candidate per line: the word, a tab and a description. The line completeFiles tells the script
// to complete file names instead.
const (
	completeCommand = "__complete"
	completeFiles   = ":files"
)

// flagNames maps each flag to the kind of name to suggest as its value, such as a namespace. Positional arguments
// and the flags of single commands declare their kind in the struct tag "complete".
var flagNames = map[string]string{"server": "context", "namespace": "namespace", "with": "namespace", "group": "group"}

// completionTimeout limits how long a completion waits for the server.
const completionTimeout = time.Second

// completion finds the candidates for the last word of a command line.
type completion struct {
	env *command.Env
	// flags holds the values of the flags that precede the last word.
	flags map[string]string
	// args holds the positional arguments that precede the last word.
	args []string
	out  []string
}

// complete prints the candidates for the last of the words. After an error, it prints none.
func complete(env *command.Env, commands *kong.Node, words []string) {
	if len(words) == 0 {
		words = []string{""}
	}
	last := len(words) - 1
	quiet := *env
	quiet.Stderr = io.Discard
	c := &completion{env: &quiet, flags: make(map[string]string)}
	before := words[:last]
	// Aliases aren't resolved for `nacre set`: until its first key has been typed, the command would be mistaken for an
	// alias of `nacre put`.
	if words[0] != "set" {
		before = normalize(before)
	}
	c.find(commands, before, words[last])
	for _, line := range c.out {
		fmt.Fprintln(env.Stdout, line)
	}
}

func (c *completion) add(word, current, help string) {
	if strings.HasPrefix(word, current) {
		help, _, _ = strings.Cut(output.Printable(help), ". ")
		c.out = append(c.out, strings.TrimRight(word+"\t"+strings.TrimSuffix(help, "."), "\t"))
	}
}

// find walks the command tree along words, and adds the candidates for the current word.
func (c *completion) find(node *kong.Node, words []string, current string) {
	var open *kong.Flag // the flag that expects the next word as its value
	onlyArgs := false
	for _, w := range words {
		switch {
		case open != nil:
			c.flags[open.Name], open = w, nil
		case onlyArgs:
			c.args = append(c.args, w)
		case w == "--":
			onlyArgs = true
		case strings.HasPrefix(w, "-") && w != "-":
			open = c.flag(node, w)
		default:
			child := childOf(node, w)
			switch {
			case child != nil:
				node, c.args = child, nil
			case len(node.Children) > 0:
				return // an unknown command
			default:
				c.args = append(c.args, w)
			}
		}
	}
	name, value, hasValue := strings.Cut(current, "=")
	switch {
	case open != nil:
		c.value(open.Value, open.PlaceHolder, "", current)
	case onlyArgs:
		c.argument(node, len(c.args), current)
	case strings.HasPrefix(current, "--") && hasValue:
		if f := c.flag(node, name); f != nil {
			c.value(f.Value, f.PlaceHolder, name+"=", value)
		}
	case strings.HasPrefix(current, "-"):
		for _, f := range flagsOf(node) {
			if !f.Hidden {
				c.add("--"+f.Name, current, f.Help)
			}
		}
	case len(node.Children) > 0:
		for _, child := range node.Children {
			if !child.Hidden {
				c.add(child.Name, current, child.Help)
			}
		}
	default:
		c.argument(node, len(c.args), current)
	}
}

// flag records the value of a flag such as --group=a. If the value is the next word, it returns the flag, otherwise nil.
func (c *completion) flag(node *kong.Node, word string) *kong.Flag {
	name, value, hasValue := strings.Cut(strings.TrimLeft(word, "-"), "=")
	for _, f := range flagsOf(node) {
		long := strings.HasPrefix(word, "--")
		if long && f.Name != name || !long && (f.Short == 0 || !strings.HasSuffix(name, string(f.Short))) {
			continue
		}
		if hasValue {
			c.flags[f.Name] = value
		} else if !f.IsBool() {
			return f
		}
		return nil
	}
	return nil
}

func flagsOf(node *kong.Node) []*kong.Flag {
	if node.DefaultCmd != nil {
		node = node.DefaultCmd
	}
	return slices.Concat(node.AllFlags(true)...)
}

func childOf(node *kong.Node, name string) *kong.Node {
	i := slices.IndexFunc(node.Children, func(n *kong.Node) bool { return n.Name == name })
	if i < 0 {
		return nil
	}
	return node.Children[i]
}

func (c *completion) argument(node *kong.Node, position int, current string) {
	if n := len(node.Positional); n > 0 && (position < n || node.Positional[n-1].IsCumulative()) {
		c.value(node.Positional[min(position, n-1)], "", "", current)
	}
}

// value adds the candidates for an argument or the value of a flag. prefix is the part of the word before the value.
func (c *completion) value(v *kong.Value, placeholder, prefix, current string) {
	var words []string
	kind := v.Tag.Get("complete")
	if v.Flag != nil {
		kind = cmp.Or(kind, flagNames[v.Name])
	}
	// In a list such as --to a,b, only the last item is completed.
	if v.Flag != nil && v.IsSlice() && v.Tag.Sep == ',' {
		start := strings.LastIndexByte(current, ',') + 1
		prefix, current = prefix+current[:start], current[start:]
	}
	switch {
	case kind != "":
		words = c.names(kind, current)
	case v.Enum != "":
		words = v.EnumSlice()
	case strings.Contains(placeholder, "|") && !strings.ContainsAny(placeholder, " <…"):
		words = strings.Split(placeholder, "|")
	case slices.Contains([]string{"FILE", "DIR", "PATH"}, placeholder) || slices.Contains([]string{"file", "dir", "path"}, v.Name):
		c.out = append(c.out, completeFiles)
	}
	for _, w := range words {
		c.add(prefix+w, prefix+current, "")
	}
}

// names returns the existing names of the given kind, such as "context" or "group". It returns none on error.
func (c *completion) names(kind, current string) []string {
	if kind == "context" {
		all, err := client.ReadContexts(c.env)
		if err != nil {
			return nil
		}
		return all.Names()
	}
	flags := client.ServerFlags{Server: c.flags["server"], User: cmp.Or(c.flags["user"], client.DefaultUser), CACert: c.flags["ca-cert"]}
	server, err := flags.ProvideClient(c.env)
	if err != nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(c.env.Context(), cmp.Or(c.env.HintTimeout, completionTimeout))
	defer cancel()
	switch kind {
	case "key":
		return c.keyNames(ctx, server, "")
	case "key=value":
		return c.keyNames(ctx, server, "=")
	case "differing-key":
		return c.differingKeys(ctx, server, current, "")
	case "differing-key=value":
		if strings.Contains(current, "=") {
			return nil // The value may be a secret, so it must not be sent as the name of a file.
		}
		return c.differingKeys(ctx, server, current, "=")
	case "stage":
		if shared, _, ok := strings.Cut(current, "/"); ok {
			return stagesIn(ctx, server, shared)
		}
		kind = "namespace"
	}
	namespace := ""
	if kind != "namespace" {
		if namespace, err = server.FindNamespace(ctx, c.flags["namespace"]); err != nil {
			return nil
		}
	}
	switch kind {
	case "namespace":
		all, _ := server.Namespaces(ctx)
		return namesOf(all, func(n *client.NamespaceRow) string { return n.ID })
	case "group":
		return groupNames(ctx, server, namespace, current)
	case "service":
		type service struct{ Service string }
		query := url.Values{"namespace": {namespace}, "group": {c.flags["group"]}, "size": {strconv.Itoa(client.MaxPageSize)}}
		all, _, _ := client.OnePage[service](ctx, server, "/naming/services", query, "services")
		return namesOf(all, func(s *service) string { return s.Service })
	}
	return configNames(ctx, server, namespace, c.flags["group"], current)
}

// plainKey matches the configuration keys that need no quotes in a shell. Only such keys are suggested, because Bash
// inserts a suggestion into the command line without quoting it.
var plainKey = regexp.MustCompile(`^[\pL\pN_][\pL\pN_./@:-]*$`)

// keyNames returns the keys of the configuration that the first argument names, each followed by the suffix.
func (c *completion) keyNames(ctx context.Context, server *client.Client, suffix string) []string {
	flags := client.ConfigFlags{Namespace: c.flags["namespace"], Group: c.flags["group"]}
	k, err := flags.Key(ctx, server, c.args[0])
	if err != nil {
		return nil
	}
	found, err := server.Config(ctx, k)
	if err != nil || found == nil {
		return nil
	}
	content := []byte(found.Content)
	fields, err := format.ReadFields(format.TypeOf(found.Type, k.DataID, content), content)
	if err != nil {
		return nil
	}
	var keys []string
	for _, f := range fields.All {
		if plainKey.MatchString(f.Key) {
			keys = append(keys, f.Key+suffix)
		}
	}
	slices.Sort(keys)
	return slices.Compact(keys)
}

// differingKeys returns the keys that differ between the stages of a promotion. If the current word starts with "FILE:", it
// returns only the keys of that file, with the same prefix. Each key is followed by the suffix.
func (c *completion) differingKeys(ctx context.Context, server *client.Client, current, suffix string) []string {
	query := url.Values{"all": {"true"}, "file": c.args}
	for _, name := range []string{"from", "app", "change"} {
		if value := c.flags[name]; value != "" {
			query.Set(name, value)
		}
	}
	if targets := c.flags["to"]; targets != "" {
		query["to"] = strings.Split(targets, ",")
	}
	prefix := current[:strings.LastIndexByte(current, ':')+1]
	if file := strings.TrimSuffix(prefix, ":"); file != "" {
		query.Set("file", file)
	}
	var preview apitypes.PromotionAnswer
	if err := server.Get(ctx, "/promotions", query, &preview); err != nil {
		return nil
	}
	var keys []apitypes.StageKey
	for _, target := range preview.Targets {
		for _, file := range target.Files {
			keys = append(keys, file.Keys...)
		}
	}
	// Keys that contain a colon aren't suggested, because `nacre promote` would read them as FILE:KEY.
	keys = slices.DeleteFunc(keys, func(k apitypes.StageKey) bool { return !plainKey.MatchString(k.Key) || strings.Contains(k.Key, ":") })
	return namesOf(keys, func(k *apitypes.StageKey) string { return prefix + k.Key + suffix })
}

// stagesIn returns the IDs of the stages inside one namespace. They have the form NAMESPACE/WORD, such as shop/prod.
func stagesIn(ctx context.Context, c *client.Client, namespace string) []string {
	var list apitypes.StageList
	if err := c.Get(ctx, "/stages", url.Values{"namespace": {namespace}}, &list); err != nil {
		return nil
	}
	return namesOf(list.Stages, func(s *apitypes.Stage) string { return s.ID })
}

func namesOf[T any](rows []T, name func(*T) string) []string {
	var all []string
	for i := range rows {
		all = append(all, name(&rows[i]))
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// groupNames returns the groups with a prefix.
func groupNames(ctx context.Context, c *client.Client, namespace, prefix string) []string {
	query := url.Values{"namespace": {namespace}, "group": {prefix + "*"}, "size": {strconv.Itoa(client.MaxPageSize)}}
	all, _, _ := client.OnePage[client.ConfigRow](ctx, c, "/configs", query, "configs")
	return namesOf(all, func(l *client.ConfigRow) string { return l.Group })
}

// configNames returns the configuration names that start with `current`. If no group is given, it returns the data
// IDs of the default group, plus the other groups as "GROUP/". If `current` contains "GROUP/", it returns the data
// IDs of that group.
func configNames(ctx context.Context, c *client.Client, namespace, group, current string) []string {
	prefix := ""
	if i := strings.LastIndexByte(current, '/'); i >= 0 {
		prefix, current = current[:i+1], current[i+1:]
		parts := strings.Split(strings.TrimSuffix(prefix, "/"), "/")
		if group = parts[len(parts)-1]; len(parts) > 1 {
			namespace = parts[0]
		}
	}
	query := url.Values{"namespace": {namespace}, "group": {cmp.Or(group, resource.DefaultGroup)}, "dataId": {current + "*"}, "size": {strconv.Itoa(client.MaxPageSize)}}
	all, _, err := client.OnePage[client.ConfigRow](ctx, c, "/configs", query, "configs")
	names := namesOf(all, func(l *client.ConfigRow) string { return prefix + l.DataID })
	if group == "" && err == nil {
		for _, g := range groupNames(ctx, c, namespace, current) {
			if g != resource.DefaultGroup {
				names = append(names, g+"/")
			}
		}
	}
	return names
}
