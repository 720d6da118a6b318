package configs

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/nacre-server/nacre/cli/internal/client"
	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/cli/internal/output"
	"github.com/nacre-server/nacre/server/base/apitypes"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/content/diff"
	"github.com/nacre-server/nacre/server/content/format"
	"github.com/nacre-server/nacre/server/content/mask"
	"github.com/nacre-server/nacre/server/domain/config/importexport"
)

// changeFlags are the flags of commands that change configurations.
type changeFlags struct {
	Comment string        `short:"m" placeholder:"TEXT" empty:"allowed" help:"Reason, for the history."`
	Wait    time.Duration `placeholder:"DURATION" help:"Wait until all subscribed clients have fetched the change (up to 60s), or its rollout has completed; fail otherwise, or if clients have disconnected. Nacre can't see whether they applied it."`
	client.EmergencyFlags
}

// publication is a configuration to publish.
type publication struct {
	key        resource.ConfigKey
	content    string
	before     *client.Config // nil if the configuration doesn't exist
	attributes apitypes.GivenAttributes
	// Preconditions of the publish. A zero value means no precondition.
	ifRevision uint64
	ifMD5      string
	// isEdit means that ifRevision is only the version that the editor opened.
	isEdit bool
	create bool
	// keepFaults makes the syntax errors that the published content already has warnings.
	keepFaults bool
	// same is the server's answer that nothing would change. unsure means that it can't say whether the content does.
	same, unsure bool
	// differs is the server's list of what would change, nil if it gave none.
	differs []string
	// preview replaces the contents in the summary, unless it is nil.
	preview *preview
	// plan makes the publish a guarded rollout.
	plan *apitypes.RolloutPlan
	// request opens a request for approval instead.
	request bool
	changeFlags
}

// storedType returns the type attribute after the change.
func (p *publication) storedType() string {
	if t := p.attributes.Type; t != nil {
		return *t
	}
	if p.before != nil {
		return p.before.Type
	}
	return string(format.Text)
}

// contentType returns the format in which the new content is read.
func (p *publication) contentType() format.Type {
	return format.TypeOf(p.storedType(), p.key.DataID, []byte(p.content))
}

// tags returns the tags of the configuration after the change.
func (p *publication) tags() []string {
	if p.attributes.Tags != nil || p.before == nil {
		return p.attributes.Tags
	}
	return p.before.Tags
}

// keepSecret returns tags with the tag secret if `current` has it.
func keepSecret(tags, current []string) []string {
	isSecret := func(tag string) bool { return strings.EqualFold(strings.TrimSpace(tag), tagSecret) }
	if i := slices.IndexFunc(current, isSecret); i >= 0 && !slices.ContainsFunc(tags, isSecret) {
		return append(slices.Clone(tags), current[i])
	}
	return tags
}

// unsureText is the summary of a change that only has secrets where the server has hidden ones.
const unsureText = "secrets can't be compared without the permission r, so they may be unchanged"

// checkSize returns an error if a new content is too large for the server.
func (p *publication) checkSize(env *command.Env, server *client.Client, name string) error {
	if p.before != nil && p.before.Content == p.content {
		return nil
	}
	return server.CheckSize(env.Context(), name, len(p.content))
}

// validate returns an error that lists the syntax errors of the content. Warnings are printed to w.
func (p *publication) validate(w io.Writer) error {
	if importexport.IsEncrypted(p.key.DataID) || p.before != nil && p.before.Content == p.content {
		return nil
	}
	var wrong []string
	problems := p.problems()
	if v := p.preview; v != nil {
		v.rules.HideProblems(mask.VersionOf(p.key, "", 0, p.storedType(), []byte(p.content)), v.isWhole, problems)
	}
	for _, problem := range problems {
		line := fmt.Sprintf("line %d: %s", problem.Line, problem.Text)
		if problem.Severity == format.Error && p.keepFaults && p.wasPublished(problem) {
			fmt.Fprintf(w, "nacre: warning: %s: %s\nnacre: The published content has this error, too. The lines after it can't be checked reliably.\n", p.key, output.Printable(line))
			for _, later := range p.newLaterErrors() {
				fmt.Fprintf(w, "nacre: warning: %s: line %d may have a new error: %s\n", p.key, later.Line, output.Printable(later.Text))
			}
		} else if problem.Severity == format.Error {
			wrong = append(wrong, line)
		} else {
			fmt.Fprintf(w, "nacre: warning: %s: %s\n", p.key, output.Printable(line))
		}
	}
	if len(wrong) == 0 {
		return nil
	}
	return fmt.Errorf("%s is not valid %s\n%s", p.key, p.contentType(), printableLines(wrong))
}

// problems returns the syntax errors and warnings of the content.
func (p *publication) problems() []format.Problem {
	published := ""
	if p.before != nil {
		published = p.before.Content
	}
	if published == mask.Placeholder { // the whole content is hidden, so it can't be compared
		return format.CheckConfig(p.storedType(), p.key.DataID, []byte(p.content))
	}
	return format.CheckChange(p.storedType(), p.key.DataID, []byte(published), []byte(p.content))
}

func printableLines(lines []string) string {
	for i := range lines {
		lines[i] = output.Printable(lines[i])
	}
	return strings.Join(lines, "\n")
}

// Results of a change.
const (
	resultCreated   = "created"
	resultUpdated   = "updated"
	resultUnchanged = "unchanged"
	resultDeleted   = "deleted"
	resultStarted   = "started"
	resultStopped   = "stopped"
	resultRequested = "requested"
)

// changeResult is the result of a change.
type changeResult struct {
	Result    string `json:"result"`
	Namespace string `json:"namespace"`
	Group     string `json:"group"`
	DataID    string `json:"dataId"`
	MD5       string `json:"md5"`
	Revision  uint64 `json:"revision"`
	// Canary is the canary that was stopped instead of deleting the configuration, "" for none.
	Canary string `json:"canary,omitempty"`
	// Changes summarizes what changed.
	Changes []string `json:"changes"`
	// Rollout is the ID of the guarded rollout, "" for none. Revision is then that of its canary.
	Rollout string `json:"rollout,omitempty"`
	// Joined means that the rollout already had the change.
	Joined bool `json:"joined,omitempty"`
	// Request is the number of the request that was opened instead of publishing. Existing is its status if it already had the change.
	Request  uint64                 `json:"request,omitempty"`
	Existing string                 `json:"existing,omitempty"`
	Disturbs []apitypes.Disturbance `json:"disturbs,omitempty"`
	apitypes.SyncAnswer
}

func (c *changeResult) key() resource.ConfigKey {
	return resource.ConfigKey{Namespace: c.Namespace, Group: c.Group, DataID: c.DataID}
}

// publish publishes the configuration unless it is unchanged.
func (p *publication) publish(env *command.Env, server *client.Client) (*changeResult, error) {
	if hasPlaceholders(p.content) && p.before != nil && !hasPlaceholders(p.before.Content) { // the server keeps these secrets
		p.preview = p.hideSecrets(env.Context(), server, mask.Default())
	}
	done := &changeResult{Namespace: p.key.Namespace, Group: p.key.Group, DataID: p.key.DataID, Changes: p.changes()}
	if p.before != nil && len(done.Changes) == 0 && p.conditionsHold() {
		done.Result, done.MD5, done.Revision = resultUnchanged, p.before.MD5, p.before.Revision
		if p.Wait > 0 && p.plan == nil && !p.request {
			return done, done.awaitClients(env.Context(), server, p.Wait)
		}
		return done, nil
	}
	if p.request {
		return p.ask(env, server, done)
	}
	query, conditions := p.query(p.key, env), http.Header{}
	if p.ifRevision > 0 {
		query.Set("ifRevision", strconv.FormatUint(p.ifRevision, 10))
	}
	if p.ifMD5 != "" {
		conditions.Set("If-Match", `"`+p.ifMD5+`"`)
	}
	if p.create {
		conditions.Set("If-None-Match", "*")
	}
	body := apitypes.PublishBody{Content: p.content, GivenAttributes: p.attributes, Rollout: p.plan}
	if p.plan != nil {
		query.Del("wait")
		query.Del("timeout")
	}
	var resp apitypes.PublishAnswer
	err := server.CallWith(env.Context(), conditions, http.MethodPut, "/config", query, body, &resp)
	// A condition is also a claim to be the only writer, which an equal content doesn't prove.
	if client.IsUnknown(err) && len(conditions) == 0 && p.ifRevision == 0 && p.plan == nil {
		return p.findOut(env, server, done, err)
	}
	if err != nil {
		return nil, client.AsConflict(err)
	}
	if done.Result = resultUpdated; resp.Created {
		done.Result = resultCreated
	}
	if p.plan != nil {
		done.Result = resultStarted
	}
	done.take(&resp)
	return done, nil
}

func (c *changeResult) take(a *apitypes.PublishAnswer) {
	c.MD5 = a.MD5
	c.Revision = a.Revision
	c.Rollout = a.Rollout
	c.Joined = a.Joined
	c.Disturbs = a.Disturbs
	c.SyncAnswer = a.SyncAnswer
}

// conditionsHold reports whether the existing configuration meets the preconditions.
func (p *publication) conditionsHold() bool {
	md5 := p.ifMD5 == "" || strings.EqualFold(p.ifMD5, p.before.MD5)
	revision := p.ifRevision == 0 || p.ifRevision == p.before.Revision
	return !p.create && md5 && revision
}

// change returns the publish as one of a list of changes.
func (p *publication) change() apitypes.ChangeBody {
	return apitypes.ChangeBody{
		Group: p.key.Group, DataID: p.key.DataID, Content: p.content, GivenAttributes: p.attributes,
		IfMD5: p.ifMD5, IfRevision: p.ifRevision, IfAbsent: p.create, Rollout: p.plan,
	}
}

// ask opens a request for the publish, or finds an open one with the same change.
func (p *publication) ask(env *command.Env, server *client.Client, done *changeResult) (*changeResult, error) {
	opened, err := p.openRequest(env, server, p.key.Namespace, p.isEdit, p.change())
	if err != nil {
		return nil, err
	}
	done.Result = resultRequested
	done.Request = opened.ID
	done.Existing = opened.Existing
	return done, nil
}

// openRequest returns a new request for the changes, or an open one that has the same. `merge` says that the user typed none of their
// conditions.
func (f *changeFlags) openRequest(
	env *command.Env, server *client.Client, namespace string, merge bool, changes ...apitypes.ChangeBody,
) (opened apitypes.ApprovalBody, _ error) {
	query := url.Values{"namespace": {namespace}, "comment": {f.Comment}, "reuse": {"true"}} // no warning, as the result names an existing one
	if merge {
		query.Set("merge", "true")
	}
	err := server.Call(env.Context(), http.MethodPost, "/requests", query, apitypes.ChangesBody{Changes: changes}, &opened)
	return opened, client.AsConflict(err)
}

// findOutTimeout limits how long a command tries to find out the result of an unconfirmed publish.
const findOutTimeout = 10 * time.Second

// findOut completes done if the server now has what was published. Otherwise it returns the error `unknown`: the
// change may have been replaced already, or may still arrive.
func (p *publication) findOut(env *command.Env, server *client.Client, done *changeResult, unknown error) (*changeResult, error) {
	ctx, cancel := context.WithTimeout(env.Context(), cmp.Or(env.HintTimeout, findOutTimeout))
	defer cancel()
	query, now := client.KeyQuery(p.key), *p
	query.Set("consistency", "strong")
	now.before, now.differs = &client.Config{}, nil
	if server.Get(ctx, "/config", query, now.before) != nil || !now.before.Published || len(now.changes()) > 0 {
		return nil, unknown
	}
	if p.Wait > 0 {
		return nil, fmt.Errorf("%s is published, but the answer was lost: it is unknown whether the subscribed clients have the change", p.key)
	}
	if done.Result = resultUpdated; p.before == nil {
		done.Result = resultCreated
	}
	done.MD5, done.Revision = now.before.MD5, now.before.Revision
	return done, nil
}

// query returns the parameters that all changes of a configuration have in common.
func (f *changeFlags) query(k resource.ConfigKey, env *command.Env) url.Values {
	query := client.KeyQuery(k)
	f.addTo(query, env)
	return query
}

func (f *changeFlags) addTo(query url.Values, env *command.Env) {
	query.Set("operator", env.Getenv("USER"))
	if f.Comment != "" {
		query.Set("comment", f.Comment)
	}
	if f.Wait > 0 {
		query.Set("wait", "sync")
		query.Set("timeout", f.Wait.String())
	}
}

// changes summarizes how the configuration differs from the one on the server. It contains no values, which may
// be secret.
func (p *publication) changes() []string {
	all := []string{}
	if p.same {
		return all
	}
	before := cmp.Or(p.before, &client.Config{})
	sameContent := before.Content == p.content || p.differs != nil && !slices.Contains(p.differs, "content")
	switch v := p.preview; {
	case p.unsure:
		all = append(all, unsureText)
	case sameContent:
	case v == nil:
		all = append(all, summarize(p.contentType(), before.Content, p.content, false))
	case v.isWhole:
		all = append(all, "secret content")
	default:
		all = append(all, summarize(p.contentType(), v.before, v.after, v.isCompared))
	}
	differs := p.differs
	if differs == nil && p.before != nil {
		differs = p.differingAttributes()
	}
	for _, name := range differs {
		if name != "content" {
			all = append(all, cmp.Or(attributeLabels[name], name)+" changed")
		}
	}
	return all
}

// attributeLabels has the attributes whose names in the API are not plain words.
var attributeLabels = map[string]string{"desc": "description", "appName": "application", "encryptedDataKey": "data key"}

// differingAttributes compares the attributes if the server didn't: after a lost answer, or a refused dry run.
func (p *publication) differingAttributes() (names []string) {
	before, given := p.before, p.attributes
	for _, a := range []struct {
		name, old string
		given     *string
	}{
		{"type", before.Type, given.Type}, {"desc", before.Desc, given.Desc}, {"owner", before.Owner, given.Owner},
		{"appName", before.AppName, given.AppName}, {"tags", fmt.Sprint(before.Tags), new(fmt.Sprint(p.tags()))},
		{"encryptedDataKey", before.EncryptedDataKey, new(cmp.Or(given.EncryptedDataKey, before.EncryptedDataKey))},
		{"use", before.Use, given.Use}, {"effect", before.Effect, given.Effect}, {"schema", before.Schema, given.Schema},
	} {
		if a.given != nil && *a.given != a.old {
			names = append(names, a.name)
		}
	}
	return names
}

// summarize lists the added, changed and removed keys or, if the contents have no keys, counts the changed lines. `isCompared`
// means that a placeholder differs only if its secret does.
func summarize(t format.Type, before, after string, isCompared bool) string {
	if keys, err := diff.Keys(t, []byte(before), []byte(after)); err == nil && !keys.Empty() && before != "" {
		var parts []string
		var changed, hidden []diff.KeyChange
		for _, k := range keys.Changed {
			if hasPlaceholders(k.Before) && !isCompared {
				hidden = append(hidden, k)
			} else {
				changed = append(changed, k)
			}
		}
		for _, one := range []struct {
			name string
			keys []diff.KeyChange
		}{{"added", keys.Added}, {"changed", changed}, {"removed", keys.Removed}, {"can't compare the secret", hidden}} {
			const most = 5
			var names []string
			for _, k := range one.keys[:min(most, len(one.keys))] {
				names = append(names, k.Key)
			}
			if more := len(one.keys) - most; more > 0 {
				names = append(names, fmt.Sprintf("%d more", more))
			}
			if len(names) > 0 {
				parts = append(parts, one.name+" "+strings.Join(names, ", "))
			}
		}
		return strings.Join(parts, "; ")
	}
	added, removed, note := 0, 0, ""
	for _, l := range diff.Lines([]byte(before), []byte(after), diff.Options{}).Lines {
		switch l.Op {
		case '+':
			added++
		case '-':
			if removed++; hasPlaceholders(l.Text) && !isCompared {
				note = "; secrets can't be compared"
			}
		}
	}
	if before == "" {
		return output.Plural(added, "line", "lines")
	}
	return fmt.Sprintf("%s added, %d removed%s", output.Plural(added, "line", "lines"), removed, note)
}

// report prints the result, and returns an error if clients are not in sync yet.
func (c *changeResult) report(env *command.Env, format *output.Flags) error {
	return cmp.Or(format.Print(env.Stdout, c, func() error { return c.writeText(env.Stdout) }), c.syncError())
}

// writeText prints the result as human-readable text.
func (c *changeResult) writeText(w io.Writer) error {
	if c.Result == resultRequested {
		_, err := fmt.Fprintln(w, requestText(c.Request, c.Existing, c.key().String()))
		return err
	}
	if c.Joined {
		_, err := fmt.Fprintf(w, "Rollout %s already has this content of %s.\n", c.Rollout, c.key())
		return err
	}
	var b strings.Builder
	switch verb := strings.ToUpper(c.Result[:1]) + c.Result[1:]; {
	case c.Canary != "":
		fmt.Fprintf(&b, "Stopped the canary %s of ", output.Printable(c.Canary))
	case c.Result == resultStopped:
		b.WriteString("Stopped the canary or rollout of ")
	case c.Rollout != "":
		b.WriteString(verb + " a guarded rollout of ")
	default:
		b.WriteString(verb + " ")
	}
	b.WriteString(c.key().String())
	if c.Result != resultUnchanged {
		fmt.Fprintf(&b, ", revision %d", c.Revision)
	}
	if len(c.Changes) > 0 {
		fmt.Fprintf(&b, ": %s", output.Printable(strings.Join(c.Changes, "; ")))
	}
	b.WriteByte('\n')
	if c.Listeners != nil && (*c.Listeners > 0 || len(c.Unreached) == 0) {
		fmt.Fprintf(&b, "%d of %s in sync (fetched; Nacre can't see whether they applied it)\n", *c.InSync, output.Plural(*c.Listeners, "subscribed client", "subscribed clients"))
	}
	if len(c.Unreached) > 0 {
		fmt.Fprintln(&b, describeUncounted(c.Unreached))
	}
	if c.OnCanary > 0 {
		fmt.Fprintf(&b, "%s a canary instead of this version\n", output.Plural(c.OnCanary, "client keeps", "clients keep"))
	}
	if c.Lost > 0 {
		fmt.Fprintf(&b, "%s disconnected since the change\n", output.Plural(c.Lost, "client", "clients"))
	}
	_, err := io.WriteString(w, b.String())
	return err
}

// tagSecret marks a configuration whose whole content is secret.
const tagSecret = "secret"

// hasPlaceholders reports whether the server has hidden secrets in a text.
func hasPlaceholders(text string) bool { return strings.Contains(text, "((hidden") }
