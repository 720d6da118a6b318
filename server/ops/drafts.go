package ops

import (
	"bytes"
	"context"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/content/diff"
	"github.com/nacre-server/nacre/server/content/format"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/draft"
)

// DraftFields are the attributes that a draft has.
const DraftFields = config.FieldType | config.FieldDesc | config.FieldTags | config.FieldAppName | config.FieldOwner

// DraftInfo describes a draft.
type DraftInfo struct {
	Key  config.Key
	User string
	// Version increases with each save. Base is the revision that the user started from, 0 for a new configuration.
	Version, Base uint64
	SavedMs       int64
}

// Draft is a draft of the caller.
type Draft struct {
	DraftInfo
	config.Attributes
	// Broken means that the text is empty, or has syntax errors or unresolved conflicts.
	Broken bool

	content Content
	guarded bool // the text may have stored secrets
}

func draftInfos(list []draft.Info) (out []DraftInfo) {
	for _, d := range list {
		out = append(out, DraftInfo{d.Key, d.User, d.Version, d.BaseRevision, d.SavedMs})
	}
	return out
}

// All returns the caller's drafts, the last saved first. Drafts stay with their user if permissions are revoked.
func (o Drafts) All(c Caller) []DraftInfo {
	if c.user == nil {
		return nil
	}
	return draftInfos(o.d.Drafts.Of(c.user.Name))
}

// Editing returns the caller's draft of a configuration, nil for none, and those of other users if the caller may view it.
func (o Drafts) Editing(c Caller, k config.Key) (own *DraftInfo, others []DraftInfo) {
	for _, d := range draftInfos(o.d.Drafts.Editing(k)) {
		if c.user != nil && d.User == c.user.Name {
			own = &d
		} else if c.May(auth.View, auth.OfConfig(k)) {
			others = append(others, d)
		}
	}
	return own, others
}

// Get returns the caller's draft of a configuration, nil if there is none.
func (o Drafts) Get(ctx context.Context, c Caller, k config.Key) (*Draft, error) {
	if own, _ := o.Editing(c, k); own == nil {
		return nil, nil
	}
	d, err := o.d.Drafts.Get(ctx, c.user.Name, k)
	if d == nil || err != nil {
		return nil, err
	}
	out := &Draft{DraftInfo: DraftInfo{k, d.User, d.Version, d.BaseRevision, d.SavedMs}, content: Configs(o).AsContent(k, d.Type, d.Content)}
	out.Type = d.Type
	out.AppName = d.AppName
	out.Tags = strings.FieldsFunc(d.Tags, func(r rune) bool { return r == ',' })
	for field, text := range map[config.Fields]string{config.FieldDesc: d.Desc, config.FieldOwner: d.Owner} {
		if text != "" {
			out.Set(field, text)
		}
	}
	mayHaveCopied := c.reads(k) && Configs(o).current(k, "").HasSecrets()
	out.guarded = out.content.HasSecrets() && (out.content.IsSecret() || mayHaveCopied)
	if IsPlaceholder(d.Content) {
		return out, nil
	}
	blank := len(bytes.TrimSpace(d.Content)) == 0
	unmerged := bytes.Contains(d.Content, []byte(diff.MarkMine+"\n"))
	isError := func(p format.Problem) bool { return p.Severity == format.Error }
	out.Broken = blank || unmerged || slices.ContainsFunc(format.CheckConfig(out.typeOrDetected(), k.DataID, d.Content), isError)
	return out, nil
}

func (d *Draft) typeOrDetected() string {
	if d.Type == "" {
		return string(format.Detect(d.Key.DataID, d.content.clear()))
	}
	return d.Type
}

// Text returns the text for an editor. It returns false if that may have secrets from an earlier reveal, and the lens
// doesn't show them.
func (d *Draft) Text(l Lens) ([]byte, bool) {
	if d.guarded && (!l.ShowsAll() || !l.covers(d.content)) {
		return nil, false
	}
	return l.open(d.content), true
}

// Change returns the change that publishes the draft with the line endings of `now`, the published version or nil.
func (d *Draft) Change(now *Config) Change {
	ch := Change{PublishRequest: config.PublishRequest{Key: d.Key, IfRevision: d.Base}, IfAbsent: d.Base == 0}
	text := d.content.clear()
	if now != nil {
		ch.Attributes = now.Attributes
		ch.Unhide = !slices.Equal(now.Tags, d.Tags)
		if _, crlf := UnixLines(now.Content.Masked()); crlf {
			text = bytes.ReplaceAll(text, []byte("\n"), []byte("\r\n"))
		}
	}
	ch.Copy(DraftFields, &d.Attributes)
	ch.Type = d.typeOrDetected()
	ch.Load = func() ([]byte, error) { return text, nil }
	return ch
}

func draftOf(c Caller, ch *Change) draft.Draft {
	return draft.Draft{
		User: c.Name(), Key: ch.Key, Content: ch.Content, BaseRevision: ch.IfRevision,
		Type: ch.Type, Desc: ch.Get(config.FieldDesc), AppName: ch.AppName, Tags: config.JoinTags(ch.Tags), Owner: ch.Get(config.FieldOwner),
	}
}

// Holds reports whether the caller's draft has the text and attributes of a change.
func (o Drafts) Holds(c Caller, ch Change) bool {
	d := draftOf(c, &ch)
	return c.user != nil && slices.ContainsFunc(o.d.Drafts.Editing(ch.Key), func(i draft.Info) bool { return i.User == d.User && i.Digest == d.Digest() })
}

// Save stores an editor's state as the caller's draft; see draft.Service.Save. A new draft needs the permissions to view
// and change the configuration.
func (o Drafts) Save(ctx context.Context, c Caller, ch Change, ifVersion uint64) (uint64, error) {
	if c.user == nil {
		return 0, errLogin
	}
	if own, _ := o.Editing(c, ch.Key); own == nil {
		if err := Configs(o).AllowEdit(c, ch.Key); err != nil {
			return 0, err
		}
	}
	d := draftOf(c, &ch)
	if e := Configs(o).formal(ch.Key); e != nil && e.Revision == ch.IfRevision {
		d.BaseMD5 = e.MD5
	}
	return o.d.Drafts.Save(ctx, d, ifVersion)
}

// Drop deletes the caller's draft of a configuration. A missing draft is not an error.
func (o Drafts) Drop(ctx context.Context, c Caller, k config.Key) error {
	if c.user == nil {
		return errLogin
	}
	return o.d.Drafts.Drop(ctx, c.user.Name, k)
}
