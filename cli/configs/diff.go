package configs

import (
	"context"
	"crypto/md5"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/nacre-server/nacre/cli/internal/client"
	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/cli/internal/output"
	"github.com/nacre-server/nacre/cli/internal/source"
	"github.com/nacre-server/nacre/server/base/charset"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/content/diff"
)

// DiffCmd compares configurations.
type DiffCmd struct {
	Name     string           `arg:"" optional:"" complete:"config" help:"Configuration: DATAID, GROUP/DATAID or NAMESPACE/GROUP/DATAID. Without it, --with compares all configurations of two namespaces."`
	File     string           `arg:"" optional:"" help:"Compare with this file; - for standard input."`
	Encoding charset.Encoding `placeholder:"NAME" help:"Encoding of the file, such as gbk (default: UTF-8). A byte order mark takes precedence."`
	With     string           `placeholder:"ID" help:"Compare with the same configuration in another namespace. As in a promotion, app-test.yml matches app-prod.yml."`
	Revision uint64           `placeholder:"N" help:"Compare this revision with the current content."`
	To       uint64           `placeholder:"N" help:"Compare --revision with this revision instead."`
	output.Flags
	client.ConfigFlags
	differences []difference // for JSON and YAML
}

// difference is the difference between two contents as JSON. Diff is a unified diff.
type difference struct {
	From string `json:"from"`
	To   string `json:"to"`
	Diff string `json:"diff"`
	// Unsure means that at most hidden secrets differ. Diff is then empty.
	Unsure bool `json:"unsure,omitempty"`
}

// Help implements kong.HelpProvider.
func (*DiffCmd) Help() string {
	return `Prints a unified diff, which patch can apply. -o json prints one object per configuration that differs.

Contents with secrets that you may not read count as different, because they can't be compared.

Exit codes: 0 no differences, 4 differences, 3 not found, 1 failed, 2 invalid usage.`
}

// diffSide is one of two contents to compare.
type diffSide struct {
	name, content string
	// hidden is the server's checksum if it has replaced secrets with placeholders, otherwise "".
	hidden string
}

// storedSide returns the side for a content and the MD5 that the server sent with it.
func storedSide(name, content, checksum string) diffSide {
	if !hasPlaceholders(content) || checksum == fmt.Sprintf("%x", md5.Sum([]byte(content))) {
		checksum = ""
	}
	return diffSide{name, content, checksum}
}

// Run implements the command.
func (c *DiffCmd) Run(env *command.Env, server *client.Client) error {
	server.NeedsLatest = true
	c.differences = []difference{}
	if err := c.compare(env, server); err != nil {
		return err
	}
	err := c.PrintData(env.Stdout, c.differences)
	if len(c.differences) > 0 {
		return errors.Join(err, command.Exit(command.ExitDiffers, nil))
	}
	return err
}

// compare shows the differences that the arguments select.
func (c *DiffCmd) compare(env *command.Env, server *client.Client) error {
	modes := 0
	for _, set := range []bool{c.File != "", c.With != "", c.Revision > 0} {
		if set {
			modes++
		}
	}
	switch {
	case modes > 1:
		return command.Usage("use only one of FILE, --with and --revision")
	case c.Encoding != charset.Default && c.File == "":
		return command.Usage("--encoding requires a file")
	case c.To > 0 && c.Revision == 0:
		return command.Usage("--to requires --revision")
	case c.Name == "" && c.With == "":
		return command.Usage("name a configuration, or another namespace with --with")
	case c.Name == "":
		return c.namespaces(env, server)
	}
	k, err := c.Key(env.Context(), server, c.Name)
	if err != nil {
		return err
	}
	var a, b diffSide
	switch {
	case c.File != "":
		a, b, err = c.withFile(env, server, k)
	case c.With != "":
		a, b, err = c.withCounterpart(env.Context(), server, k)
	default:
		a, b, err = c.revisions(env.Context(), server, k)
	}
	if err != nil {
		return err
	}
	return c.show(env, a, b)
}

// show records the diff of two contents in the result. It also prints the diff, unless the output format is JSON or
// YAML.
func (c *DiffCmd) show(env *command.Env, a, b diffSide) error {
	text := unified(a, b)
	if text == "" {
		if a.hidden == b.hidden || c.File != "" { // placeholders in a file stand for the server's values
			return nil
		}
		fmt.Fprintf(env.Stderr, "nacre: warning: %s and %s: %s\n", output.Printable(a.name), output.Printable(b.name), unsureText)
	}
	c.differences = append(c.differences, difference{a.name, b.name, text, text == ""})
	if !c.IsText() {
		return nil
	}
	return writeDiff(env, env.Stdout, text)
}

// unified returns the unified diff of two contents, or "" if they are equal.
func unified(a, b diffSide) string {
	return diff.Unified([]byte(a.content), []byte(b.content), a.name, b.name)
}

// currentSide returns the current content of a configuration.
func currentSide(ctx context.Context, server *client.Client, k resource.ConfigKey) (diffSide, error) {
	s, err := server.ExistingConfig(ctx, k)
	if err != nil {
		return diffSide{}, err
	}
	return storedSide(k.String(), s.Content, s.MD5), nil
}

func (c *DiffCmd) withFile(env *command.Env, server *client.Client, k resource.ConfigKey) (a, b diffSide, err error) {
	name := c.File
	if name == "-" {
		name = "standard input"
	}
	text, err := source.ReadFile(env, server, c.File, c.Encoding)
	if err != nil {
		return a, b, source.ReadError(env, server, name, err, "")
	}
	if a, err = currentSide(env.Context(), server, k); err != nil {
		return a, b, err
	}
	b = diffSide{name: c.File, content: string(text)}
	if b.content == a.content && c.Encoding.Of(text).IsUTF8() { // an exported file may have a byte order mark or NUL
		return a, b, nil
	}
	if b.content, err = source.Decode(name, text, c.Encoding); err != nil {
		return a, b, err
	}
	return a, b, server.CheckSize(env.Context(), name, len(b.content))
}

// revisions returns the contents of --revision and --to or, without them, of the last two that differ.
func (c *DiffCmd) revisions(ctx context.Context, server *client.Client, k resource.ConfigKey) (a, b diffSide, err error) {
	from, to := c.Revision, c.To
	if from == 0 {
		list, err := server.Versions(ctx, k, 0, client.MaxPageSize)
		if err != nil {
			return a, b, err
		}
		var newest *client.VersionRow
		for i, v := range list {
			switch {
			case v.GrayName != "" || from != 0:
			case to == 0:
				to, newest = v.Revision, &list[i]
			case newest != nil && newest.MD5 != "" && v.MD5 == newest.MD5: // the same content was published again
			default:
				from = v.Revision
			}
		}
		if to == 0 {
			return a, b, server.NotFoundError(ctx, k)
		}
	}
	at := func(revision uint64) (diffSide, error) {
		var v struct {
			client.VersionRow
			Content string
		}
		if revision == 0 { // before the configuration was created
			return diffSide{name: "/dev/null"}, nil
		}
		err := server.Version(ctx, k, revision, &v)
		if err == nil && v.Op != "D" {
			err = v.CheckContent(k)
		}
		return storedSide(fmt.Sprintf("%s@%d", k, revision), v.Content, v.MD5), err
	}
	if a, err = at(from); err != nil {
		return a, b, err
	}
	if to == 0 {
		b, err = currentSide(ctx, server, k)
	} else {
		b, err = at(to)
	}
	return a, b, err
}

// writeDiff writes a unified diff, in colors if out is a terminal. NO_COLOR turns them off.
func writeDiff(env *command.Env, out io.Writer, text string) error {
	if text == "" {
		return nil
	}
	if !output.IsTerminal(out) || env.Getenv("NO_COLOR") != "" || env.Getenv("TERM") == "dumb" {
		return output.WriteContent(out, text)
	}
	var b strings.Builder
	names := 2 // the two header lines, which have no color
	for line := range strings.Lines(output.EscapeControl(text)) {
		color := map[byte]string{'+': "32", '-': "31", '@': "36"}[line[0]]
		if names--; names >= 0 || color == "" {
			b.WriteString(line)
			continue
		}
		fmt.Fprintf(&b, "\x1b[%sm%s\x1b[m\n", color, strings.TrimRight(line, "\r\n"))
	}
	_, err := io.WriteString(output.Unguarded(out), b.String())
	return err
}
