package configs

import (
	"cmp"
	"fmt"
	"net/url"
	"os"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/cli/internal/client"
	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/cli/internal/output"
	"github.com/nacre-server/nacre/cli/internal/source"
	"github.com/nacre-server/nacre/server/base/apitypes"
	"github.com/nacre-server/nacre/server/base/charset"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/content/format"
	"github.com/nacre-server/nacre/server/domain/config/importexport"
)

// PutCmd publishes a configuration.
type PutCmd struct {
	Name       string           `arg:"" complete:"config" help:"Configuration: DATAID, GROUP/DATAID or NAMESPACE/GROUP/DATAID."`
	Path       string           `arg:"" optional:"" name:"file" help:"File with the content; - or nothing for standard input."`
	File       string           `short:"f" hidden:""` // as in nacos-cli
	Content    *string          `placeholder:"TEXT" empty:"allowed" help:"Content, instead of a file."`
	Encoding   charset.Encoding `placeholder:"NAME" help:"Encoding of the file, such as gbk (default: UTF-8). A byte order mark takes precedence."`
	Type       *string          `placeholder:"TYPE" empty:"allowed" help:"text, yaml, properties, json, toml, xml or html (default for a new configuration: from the extension)."`
	Desc       *string          `aliases:"description" placeholder:"TEXT" empty:"allowed" help:"Description."`
	Owner      *string          `placeholder:"TEAM" empty:"allowed" help:"Responsible team."`
	App        *string          `placeholder:"NAME" empty:"allowed" help:"Application."`
	Tag        []string         `placeholder:"TAG" empty:"allowed" help:"Tags; replace the existing ones, except for secret and the marks of apply --prune."`
	DataKey    string           `placeholder:"KEY" help:"Data key of content that was encrypted by a Nacos client plugin."`
	IfMD5      *string          `name:"if-md5" placeholder:"MD5" empty:"allowed" help:"Publish only if the current content has this MD5. Empty: only if the configuration does not exist."`
	IfRevision *uint64          `placeholder:"N" empty:"allowed" help:"Publish only if the configuration has this revision. 0: only if it does not exist."`
	Create     bool             `help:"Publish only if the configuration does not exist."`
	NoValidate bool             `help:"Also publish content with syntax errors."`
	Request    bool             `help:"Request an approval instead of publishing; another user must approve it."`
	rolloutFlags
	changeFlags
	output.Flags
	client.ConfigFlags
}

// Help implements kong.HelpProvider.
func (*PutCmd) Help() string {
	return `Publishes the text of the file as UTF-8, without a byte order mark, and with its line ends. Attributes that you don't set keep their values. If nothing would change, nothing is written, not even to the history.

With --rollout, --wait has no limit of 60s: it waits while the rollout runs, and fails unless it completes.

` + client.NameHelp + `

Exit codes: 0 published or unchanged, 5 a condition (--if-md5, --if-revision, --create) failed, the rollout can't start, or another is replacing this content, 1 failed or invalid content, 2 invalid usage.`
}

// Run implements the command.
func (c *PutCmd) Run(env *command.Env, server *client.Client) error {
	server.SendReason(c.Emergency)
	if c.Request && c.Wait != 0 {
		return command.Usage("--wait cannot be combined with --request")
	}
	if c.Tag != nil {
		c.Tag = append([]string{}, resource.CleanList(c.Tag)...) // not nil, which would keep all tags
	}
	k, err := c.Key(env.Context(), server, c.Name)
	if err != nil {
		return err
	}
	content, err := c.read(env, server)
	if err != nil {
		return err
	}
	before, err := server.ConfigToWrite(env.Context(), k)
	if err != nil {
		return err
	}
	if before == nil {
		if err := checkGroup(env, server, c.ConfigFlags, c.Name, k); err != nil {
			return err
		}
	}
	p := &publication{key: k, content: content, before: before, attributes: c.attributes(k, before), request: c.Request, changeFlags: c.changeFlags}
	c.setConditions(p)
	if p.create && (p.ifMD5 != "" || p.ifRevision != 0) {
		return command.Usage("the conditions contradict each other: one needs the configuration to be absent, and another needs it to exist")
	}
	if p.plan, err = c.rolloutPlan(); err != nil {
		return err
	}
	if before != nil && before.EncryptedDataKey != "" && c.DataKey == "" {
		if before.Content != content {
			return fmt.Errorf("%s is encrypted: applications cannot decrypt new content without its key; set --data-key", k)
		}
		p.attributes.EncryptedDataKey = before.EncryptedDataKey
	}
	if err := p.checkSize(env, server, "the content"); err != nil {
		return err
	}
	if !c.NoValidate {
		switch err := p.validate(env.Stderr); {
		case err != nil && p.plan != nil:
			// The error doesn't suggest --no-validate, because a rollout always requires valid syntax.
			return fmt.Errorf("%w\nNothing was published.", err)
		case err != nil:
			return fmt.Errorf("%w\nNothing was published. --no-validate publishes it anyway.", err)
		}
	}
	for _, tag := range p.attributes.Tags[len(c.Tag):] {
		server.Warn(k.DataID + " keeps the tag " + tag + "; remove it in the console or with the API")
	}
	if before != nil {
		body := apitypes.ChangeBody{Group: k.Group, DataID: k.DataID, Content: content, GivenAttributes: p.attributes}
		answer, err := planChanges(env, server, url.Values{"namespace": {k.Namespace}, "approved": {"true"}}, []apitypes.ChangeBody{body}, nil)
		if err == nil { // publishing reports the errors
			p.same = answer.Changes[0].State == stateSame
			p.unsure = answer.Changes[0].Unsure
			p.differs = answer.Changes[0].Differs
		}
	}
	done, err := p.publish(env, server)
	if err != nil {
		return err
	}
	if done.Result == resultUnchanged && len(before.Grays) > 0 {
		if err := checkNotReplaced(env, server, k); err != nil {
			return err
		}
	}
	if err := done.report(env, &c.Flags); err != nil || done.Rollout == "" || c.Wait <= 0 {
		return err
	}
	_, err = awaitRollout(env, server, done.Rollout, c.Wait, progressTo(env, &c.Flags))
	return err
}

// checkGroup refuses the name of a new configuration, such as prod/app.yaml, that may be meant to begin with its namespace.
// It doesn't if the user has named the namespace or the group explicitly, or if the group has other configurations.
func checkGroup(env *command.Env, server *client.Client, flags client.ConfigFlags, name string, k resource.ConfigKey) error {
	if strings.Count(name, "/") != 1 || flags.Namespace != "" || flags.Group != "" {
		return nil
	}
	var found apitypes.NamespaceBody
	if server.CollectWarnings(new([]string)).Get(env.Context(), "/namespaces/"+url.PathEscape(k.Group), nil, &found) != nil {
		return nil
	}
	query := url.Values{"namespace": {k.Namespace}, "group": {k.Group}, "size": {"1"}}
	rows, _, err := client.OnePage[client.ConfigRow](env.Context(), server, "/configs", query, "configs")
	if err != nil || len(rows) > 0 {
		return err
	}
	meant := resource.ConfigKey{Namespace: found.ID, Group: resource.DefaultGroup, DataID: k.DataID}
	return command.Usage("%s is ambiguous: write %s for the namespace %s, or %s for a new group", name, meant, k.Group, k)
}

// setConditions gives p the conditions of the flags. An empty MD5 and the revision 0 are those of a configuration that
// doesn't exist.
func (c *PutCmd) setConditions(p *publication) {
	p.create = c.Create
	if c.IfMD5 != nil {
		p.ifMD5 = *c.IfMD5
		p.create = p.create || p.ifMD5 == ""
	}
	if c.IfRevision != nil {
		p.ifRevision = *c.IfRevision
		p.create = p.create || p.ifRevision == 0
	}
}

// read returns the content to publish.
func (c *PutCmd) read(env *command.Env, server *client.Client) (string, error) {
	var b []byte
	var err error
	if c.Path != "" && c.File != "" {
		return "", command.Usage("name one file, not %s and %s", c.Path, c.File)
	}
	c.File = cmp.Or(c.Path, c.File)
	if _, err := os.Lstat(c.File); err != nil && len(c.File) > 1 {
		c.File = strings.TrimPrefix(c.File, "@") // as in consul kv put
	}
	switch {
	case c.Content != nil && c.File != "":
		return "", command.Usage("--content cannot be combined with a file")
	case c.Content != nil:
		b = []byte(*c.Content)
	case c.File != "" && c.File != "-":
		if b, err = source.ReadFile(env, server, c.File, c.Encoding); err != nil {
			return "", source.ReadError(env, server, c.File, err, "\nTo publish a text, use --content or standard input.")
		}
	case env.Stdin == nil || output.IsTerminal(env.Stdin):
		if info, err := os.Stat(c.Name); err == nil && info.Mode().IsRegular() {
			// All flags are repeated: without --request or --rollout, the command would publish to all clients at once.
			again := c.Target(env).Command(append(slices.Clone(env.Args), c.Name)...)
			return "", command.Usage("no content: to publish the file %s, run `%s`", c.Name, again)
		}
		return "", command.Usage("no content: pass a file, --content or standard input")
	default:
		if b, err = source.ReadFile(env, server, "-", c.Encoding); err != nil {
			return "", source.ReadError(env, server, "standard input", err, "")
		}
	}
	name := cmp.Or(strings.Trim(c.File, "-"), "the content")
	text, err := source.Decode(name, b, c.Encoding)
	if err == nil && importexport.IsBlank([]byte(text)) {
		err = fmt.Errorf("%s: %s", name, importexport.BlankText)
	}
	return text, err
}

// attributes returns the attributes to publish.
func (c *PutCmd) attributes(k resource.ConfigKey, before *client.Config) apitypes.GivenAttributes {
	given := apitypes.GivenAttributes{Type: c.Type, Desc: c.Desc, Owner: c.Owner, AppName: c.App, EncryptedDataKey: c.DataKey, Tags: c.Tag}
	switch {
	case c.Type != nil && *c.Type != "":
		if known, ok := format.Named(*c.Type, ""); ok {
			given.Type = new(string(known)) // for example yml
		}
	case before == nil:
		given.Type = new(typeOf(k.DataID, c.File)) // the server doesn't know the file
	default:
		given.Type = nil
	}
	if c.Tag != nil && before != nil {
		given.Tags = keepSecret(withTags(c.Tag, resource.ApplyMarks(before.Tags)...), before.Tags)
	}
	return given
}

// withTags returns tags with those of `more` appended that it lacks.
func withTags(tags []string, more ...string) []string {
	for _, tag := range more {
		if !slices.Contains(tags, tag) {
			tags = append(slices.Clip(tags), tag)
		}
	}
	return tags
}

// typeOf infers the type from the extension of the data ID. If that gives plain text, it uses the extension of the
// file.
func typeOf(dataID, file string) string {
	if t := format.ByExtension(dataID); t != string(format.Text) {
		return t
	}
	return format.ByExtension(file)
}
