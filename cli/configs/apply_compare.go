package configs

import (
	"fmt"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/cli/internal/output"
	"github.com/nacre-server/nacre/cli/internal/source"
	"github.com/nacre-server/nacre/server/base/apitypes"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/content/mask"
)

// stateSame is the state of a planned change that would change nothing.
const stateSame = "same"

// compareAll asks the server which files differ, by their MD5s, and plans a change for each of those.
func (r *applier) compareAll() error {
	digests := make([]apitypes.ChangeBody, len(r.src.Items))
	for i := range digests {
		it := &r.src.Items[i]
		digests[i] = apitypes.ChangeBody{Group: it.Group, DataID: it.DataID, MD5: it.MD5, GivenAttributes: r.attributes(it), Rollout: r.rollout}
	}
	var rows []apitypes.ChangeRow
	for part := range slices.Chunk(digests, stepChanges) {
		found, err := planChanges(r.env, r.server, r.query(), part, nil)
		if err != nil && r.Diff { // without the server's secret keys, the diff could show their values
			return err
		}
		if err != nil { // sending the contents gives the answer, or the error
			found.Changes = make([]apitypes.ChangeRow, len(part))
		}
		rows = append(rows, found.Changes...)
		if r.secrets, err = mask.ParseRules(found.SecretKeys); err != nil {
			return err
		}
	}
	for i, row := range rows {
		if r.isUnchanged(&row) {
			continue
		}
		if err := r.addChange(i, digests[i].GivenAttributes, &row); err != nil {
			return err
		}
	}
	return nil
}

// isUnchanged reports whether the server has nothing to do for a file, and counts it if so.
func (r *applier) isUnchanged(row *apitypes.ChangeRow) bool {
	if row.State != stateSame || row.Disturbs != nil {
		return false
	}
	if row.Rollout == "" {
		r.countUnchanged(row.Group, row.DataID)
		return true
	}
	r.report.Unchanged++
	if !slices.Contains(r.report.Continues, row.Rollout) {
		r.report.Continues = append(r.report.Continues, row.Rollout)
	}
	return true
}

// attributes returns the attributes of a file, with the tags that the configuration must have.
func (r *applier) attributes(it *source.Item) apitypes.GivenAttributes {
	a := it.Given()
	var tags []string
	if current := r.existing[it.Name]; current != nil {
		tags = current.Tags
	} else {
		a.Type = &it.Type // the syntax is checked here, before the server could choose the type
	}
	if a.Tags != nil {
		if len(keepSecret(a.Tags, tags)) > len(a.Tags) {
			r.server.Warn(r.keyOf(it).String() + " keeps the tag secret, which the metadata lacks; remove it in the console or with the API")
		}
		a.Tags = r.withMark(a.Tags, tags)
		tags = a.Tags
	}
	if !r.Prune || r.rollout != nil && slices.Contains(tags, r.Name) { // a rollout can't add the declaration of a mark
		return a
	}
	if marked := r.marked(it, tags); len(marked) > len(tags) {
		a.Tags = marked
	}
	return a
}

// marked returns tags with the mark for --prune. Another name than the default needs a second tag that declares it as a
// mark, so that the server can leave it out of copies.
func (r *applier) marked(it *source.Item, tags []string) []string {
	tags = withTags(tags, r.Name)
	if slices.Contains(resource.ApplyMarks(tags), r.Name) {
		return tags
	}
	declaration := resource.MarkDeclaration(r.Name)
	if len(tags) >= resource.MaxConfigTags || len(declaration) > resource.MaxConfigTagLength {
		r.server.Warn(fmt.Sprintf("%s has no room for the tag %s, so copies of it stop --prune", r.keyOf(it), declaration))
		return tags
	}
	return withTags(tags, declaration)
}

func (r *applier) keyOf(it *source.Item) resource.ConfigKey {
	return resource.ConfigKey{Namespace: r.namespace, Group: it.Group, DataID: it.DataID}
}

// withMark returns the tags from the metadata, with secret and the marks for --prune as the configuration has them. If
// the result differs from the current tags only in order, it returns the current tags.
func (r *applier) withMark(tags, current []string) []string {
	tags = keepSecret(resource.CopiedTags(tags, current), current)
	if slices.Contains(current, r.Name) {
		tags = withTags(tags, r.Name)
	}
	if slices.Equal(slices.Sorted(slices.Values(tags)), slices.Sorted(slices.Values(current))) {
		return current
	}
	return tags
}

// addChange plans the change for a file, with the summary and the diff to print. `row` is the server's plan for its MD5.
func (r *applier) addChange(i int, attributes apitypes.GivenAttributes, row *apitypes.ChangeRow) error {
	it := &r.src.Items[i]
	content, err := r.src.Content(i)
	if err != nil {
		return fmt.Errorf("%s: %w", output.Printable(it.Path), err)
	}
	p := &publication{key: r.keyOf(it), content: string(content), attributes: attributes, plan: r.rollout, create: r.existing[it.Name] == nil}
	c := &plannedChange{Action: actionCreate, Group: it.Group, DataID: it.DataID, Path: it.Path, size: len(content)}
	if !p.create {
		p.before, err = r.server.ExistingConfig(r.env.Context(), p.key)
		if err != nil {
			return err
		}
		p.ifRevision = p.before.Revision
		p.differs = row.Differs
		c.Action = actionUpdate
		if p.before.Content == p.content {
			p.attributes.EncryptedDataKey = p.before.EncryptedDataKey
		}
		if p.before.EncryptedDataKey != "" && p.attributes.EncryptedDataKey == "" {
			r.refuse(it.Path, "encrypted", "%s is encrypted: applications cannot decrypt new content without its key; publish it with `%s`",
				p.key, r.server.Command("put", p.key.String(), "FILE", "--data-key", "KEY"))
			return nil
		}
	}
	if err := p.checkSize(r.env, r.server, "the content"); err != nil {
		r.refuse(it.Path, source.KindTooLarge, "%v", err)
		return nil
	}
	p.preview = p.hideSecrets(r.env.Context(), r.server, r.secrets)
	c.diff = [2]diffSide{{name: p.key.String(), content: p.preview.before}, {name: it.Path, content: p.preview.after}}
	changes := p.changes()
	// The server refuses the dry run of a login that may only read. Without this comparison, such a login would see every
	// file as changed.
	compared := row.State != "" && row.Refused == ""
	if !compared && len(changes) == 0 {
		r.report.Unchanged++
		return nil
	}
	c.Changes = strings.Join(changes, ", ")
	marks := r.Prune && !p.create && len(attributes.Tags) > len(p.before.Tags) &&
		slices.Equal(attributes.Tags, r.marked(it, p.before.Tags))
	if marks && len(changes) == 1 {
		c.Action = actionMark
		c.Changes = ""
		c.onlyDeclares = slices.Contains(p.before.Tags, r.Name)
	}
	if c.onlyDeclares && r.Request && row.Disturbs == nil {
		r.countUnchanged(it.Group, it.DataID)
		return nil
	}
	c.Disturbs = row.Disturbs
	if row.State == stateSame {
		c.onlyStop()
	}
	if !r.NoValidate {
		if err := p.validate(r.env.Stderr); err != nil {
			r.refuse(it.Path, kindSyntax, "%v", err)
		}
	}
	if r.Prune && len(attributes.Tags) > resource.MaxConfigTags {
		r.refuse(it.Path, "too many tags", "%s has %d tags, so there is no room for the tag %s that --prune needs", p.key, len(attributes.Tags)-1, r.Name)
		return nil
	}
	c.body = p.change()
	r.report.Changes = append(r.report.Changes, c)
	return nil
}
