package configs

import (
	"context"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/nacre-server/nacre/cli/internal/client"
	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/cli/internal/output"
	"github.com/nacre-server/nacre/cli/internal/source"
	"github.com/nacre-server/nacre/server/base/apitypes"
	"github.com/nacre-server/nacre/server/base/charset"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/content/format"
)

const keysPath = "/config/keys"

// keyFlags are the flags of the commands that change single keys.
type keyFlags struct {
	Document   int    `placeholder:"N" help:"Document of YAML or properties, from 1 (default: the one that has the key)."`
	IfRevision uint64 `placeholder:"N" help:"Publish only if the configuration has this revision."`
	Request    bool   `help:"Request an approval instead of publishing; another user must approve it."`
	rolloutFlags
	changeFlags
	output.Flags
	client.ConfigFlags
}

const keysHelp = `Works for YAML, properties, JSON and TOML. All other bytes stay, with comments and line ends. All keys change together or none, and concurrent commands don't overwrite each other.

` + client.NameHelp + `

Exit codes: 0 done, 3 not found, 5 --if-revision failed, the rollout can't start, or another is replacing the value, 1 failed or ambiguous key, 2 invalid usage.`

// SetCmd sets keys in a configuration.
type SetCmd struct {
	Name     string           `arg:"" complete:"config" help:"Configuration: DATAID, GROUP/DATAID or NAMESPACE/GROUP/DATAID."`
	Pairs    []string         `arg:"" optional:"" name:"key=value" complete:"key=value" sep:"none" help:"Keys with their values, such as pool.size=20 or servers[0].host=db."`
	FromFile []string         `placeholder:"KEY=FILE" sep:"none" help:"Read a value from a file, or from standard input with -. A single line loses its line break."`
	Encoding charset.Encoding `placeholder:"NAME" help:"Encoding of the files of --from-file, such as gbk (default: UTF-8). A byte order mark takes precedence."`
	As       string           `placeholder:"TYPE" help:"string, number or boolean (default: the value keeps its type; for a new key, 20 is a number and true a boolean)."`
	keyFlags
}

// Help implements kong.HelpProvider.
func (*SetCmd) Help() string {
	return "Adds missing keys, and quotes and escapes values as needed. A value of another type than the old one is refused, unless you pass --as or it is a placeholder that the application replaces. If nothing would change, nothing is written.\n\n" + keysHelp
}

// Run implements the command.
func (c *SetCmd) Run(env *command.Env, server *client.Client) error {
	server.SendReason(c.Emergency)
	switch c.As {
	case "", "string", "number", "boolean":
	default:
		return command.Usage("--as must be string, number or boolean, not %q", c.As)
	}
	if c.Encoding != charset.Default && len(c.FromFile) == 0 {
		return command.Usage("--encoding requires --from-file")
	}
	var edits []apitypes.KeyEdit
	readStdin := false
	for i, pair := range append(c.Pairs, c.FromFile...) {
		key, value, ok := cutPair(pair)
		if !ok { // the argument may be a password
			return command.Usage("argument %d after the name is not KEY=VALUE, such as pool.size=20; to publish a file, use the command put instead of set", i+1)
		}
		if i >= len(c.Pairs) {
			if value == "-" && readStdin {
				return command.Usage("only one value can come from standard input")
			}
			readStdin = readStdin || value == "-"
			var err error
			if value, err = readValue(env, server, value, c.Encoding); err != nil {
				return err
			}
		}
		if !utf8.ValidString(key + value) {
			return command.Usage("the key %q or its value is not valid UTF-8", key)
		}
		edits = append(edits, apitypes.KeyEdit{Key: key, Value: &value, Type: c.As, Document: c.Document})
	}
	if len(edits) == 0 {
		return command.Usage("missing KEY=VALUE, such as pool.size=20")
	}
	return c.edit(env, server, c.Name, edits)
}

// cutPair splits KEY=VALUE at the first equals sign that is not in a quoted name.
func cutPair(pair string) (key, value string, ok bool) {
	quoted := false
	for i := 0; i < len(pair); i++ {
		switch c := pair[i]; {
		case c == '\\' && quoted:
			i++
		case c == '"':
			quoted = !quoted
		case c == '=' && !quoted:
			return pair[:i], pair[i+1:], i > 0
		}
	}
	return "", "", false
}

// readValue reads a value from a file. An empty one is refused, because it is what a failed command leaves in a pipe.
func readValue(env *command.Env, server *client.Client, file string, e charset.Encoding) (string, error) {
	b, err := source.ReadFile(env, server, file, e)
	if file == "-" {
		file = "standard input"
	}
	if err != nil {
		return "", source.ReadError(env, server, file, err, "")
	}
	value, err := source.Decode(file, b, e)
	if err == nil {
		err = server.CheckSize(env.Context(), file, len(value))
	}
	if err != nil {
		return "", err
	}
	if line, rest, _ := strings.Cut(value, "\n"); rest == "" {
		value = strings.TrimSuffix(line, "\r")
	}
	if value == "" {
		return "", command.Usage("%s is empty; to set an empty value, pass KEY=", file)
	}
	return value, nil
}

// UnsetCmd removes keys from a configuration.
type UnsetCmd struct {
	Name string   `arg:"" complete:"config" help:"Configuration: DATAID, GROUP/DATAID or NAMESPACE/GROUP/DATAID."`
	Keys []string `arg:"" name:"key" complete:"key" sep:"none" help:"Keys, sections or list items, such as pool.size or servers[0]."`
	keyFlags
}

// Help implements kong.HelpProvider.
func (*UnsetCmd) Help() string {
	return "Removes the keys in order, so name later list items first. A missing key is an error. Repeating the command for servers[0] removes the next item, so scripts should add --if-revision.\n\n" + keysHelp
}

// Run implements the command.
func (c *UnsetCmd) Run(env *command.Env, server *client.Client) error {
	server.SendReason(c.Emergency)
	var edits []apitypes.KeyEdit
	for _, key := range c.Keys {
		edits = append(edits, apitypes.KeyEdit{Key: key, Delete: true, Document: c.Document})
	}
	return c.edit(env, server, c.Name, edits)
}

// edit sends the edits of a configuration, and prints the result.
func (f *keyFlags) edit(env *command.Env, server *client.Client, name string, edits []apitypes.KeyEdit) error {
	if f.Request && f.Wait != 0 {
		return command.Usage("--wait cannot be combined with --request")
	}
	ctx := env.Context()
	k, err := f.Key(ctx, server, name)
	if err != nil {
		return err
	}
	plan, err := f.rolloutPlan()
	if err != nil {
		return err
	}
	query := f.query(k, env)
	query.Set("request", strconv.FormatBool(f.Request))
	if f.IfRevision > 0 {
		query.Set("ifRevision", strconv.FormatUint(f.IfRevision, 10))
	}
	if plan != nil {
		query.Del("wait")
		query.Del("timeout")
	}
	var a apitypes.KeysAnswer
	if err := server.Call(ctx, http.MethodPatch, keysPath, query, apitypes.KeysBody{Keys: edits, Rollout: plan}, &a); err != nil {
		return keyError(ctx, server, k, err)
	}
	done := &changeResult{
		Result: a.Result, Namespace: k.Namespace, Group: k.Group, DataID: k.DataID, MD5: a.MD5, Revision: a.Revision,
		Changes: []string{}, Rollout: a.Rollout, Request: a.Request, Disturbs: a.Disturbs, SyncAnswer: a.SyncAnswer,
		Joined: a.Joined, Existing: a.Existing,
	}
	for _, key := range a.Keys {
		if key.Effect != resultUnchanged {
			done.Changes = append(done.Changes, key.Effect+" "+key.Key)
		}
	}
	if err := done.report(env, &f.Flags); err != nil {
		return err
	}
	if done.Rollout != "" && f.Wait > 0 {
		_, err = awaitRollout(env, server, done.Rollout, f.Wait, progressTo(env, &f.Flags))
	}
	return err
}

// printKey prints the value of one key.
func (c *GetCmd) printKey(env *command.Env, server *client.Client, k resource.ConfigKey) error {
	if c.Revision != 0 {
		return command.Usage("--revision cannot be combined with a key")
	}
	query := client.KeyQuery(k)
	query.Set("key", *c.Path)
	if c.Document != 0 {
		query.Set("document", strconv.Itoa(c.Document))
	}
	var a apitypes.KeyAnswer
	if err := server.ReadLatest(env.Context(), keysPath, query, &a); err != nil {
		return keyError(env.Context(), server, k, err)
	}
	if a.Hidden {
		server.Warn(a.Key + " has a secret, which is hidden without the permission r")
	}
	return c.Print(env.Stdout, a, func() error { return output.WriteContent(env.Stdout, a.Value+"\n") })
}

// keyError adds advice and the exit code to an error about keys.
func keyError(ctx context.Context, server *client.Client, k resource.ConfigKey, err error) error {
	switch client.CodeOf(err) {
	case format.CodeAmbiguousDocument:
		return fmt.Errorf("%w with --document", err)
	case format.CodeOtherType:
		return fmt.Errorf("%w with --as", err)
	case fault.CodeConfigAbsent:
		return server.NotFoundError(ctx, k)
	}
	return client.AsConflict(client.AsNotFound(err))
}
