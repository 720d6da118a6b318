package ops

import (
	"bytes"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/content/diff"
	"github.com/nacre-server/nacre/server/content/format"
	"github.com/nacre-server/nacre/server/content/mask"
	"github.com/nacre-server/nacre/server/domain/config"
)

// CodeMerge is the code of a Conflict fault: two changes can't be merged without a user.
const CodeMerge fault.Code = "merge"

// keyType returns the type with which the keys of a content are read.
func (c Content) keyType() format.Type { return format.TypeOf(c.v.typ, c.v.key.DataID, c.v.text) }

// settings returns the keys of a content with its secrets hidden, nil if it has none or can't be parsed.
func (c Content) settings() []format.Setting {
	if c.v == nil || c.v.whole {
		return nil
	}
	all, err := c.v.parsed.Of(c.keyType(), c.Masked()).Settings()
	if err != nil {
		return nil
	}
	return all
}

// merge applies the change from base to mine to a later version of the same configuration. It works on the stored texts,
// so the caller needn't read secrets. ok is false after a conflict.
func merge(base, mine Body, now *Config) (merged Body, ok bool) {
	var conflicts config.Fields
	merged.Attributes, conflicts = MergeAttributes(base.Attributes, mine.Attributes, now.Attributes)
	v := *now.Content.v
	v.revision = 0
	v.md5 = ""
	v.whole = v.whole || mine.Content.IsSecret()
	if v.gray == "" {
		v.typ = merged.Type
	}
	merged.Content = Content{&v}
	switch {
	case conflicts != 0:
		return merged, false
	case bytes.Equal(base.Content.clear(), v.text) && v.typ == mine.Content.v.typ:
		v.text = mine.Content.clear()
		merged.EncryptedDataKey = mine.EncryptedDataKey
		return merged, true
	case now.Opaque:
		return merged, bytes.Equal(base.Content.clear(), mine.Content.clear())
	}
	return merged, mergeInto(&v, base.Content, mine.Content, now.Content)
}

// mergeInto gives `into` the text of theirs with the change from base to mine. It returns false after a conflict, or if
// that would reveal a secret or bring back one that theirs has retired.
func mergeInto(into *stored, base, mine, theirs Content) bool {
	sides := []Content{base, mine, theirs}
	t := theirs.keyType()
	wholeLists := slices.ContainsFunc(sides, Content.hasSecretInList) // otherwise a secret could end up in another item
	result := diff.MergeKeys(t, base.clear(), mine.clear(), theirs.clear(), wholeLists)
	into.text = result.Text
	merged := Content{into}
	if len(result.Conflicts) > 0 || merged.hasRetiredSecret(base, theirs) {
		return false
	}
	if into.whole || !slices.ContainsFunc(sides, Content.HasSecrets) {
		return true
	}
	// Each secret must still be hidden, so the result must look like the merge of what viewers see.
	shown := func(of Content) []byte { return mask.Plain(into.secrets.Rules().Hide(of.version().Type, of.clear())) }
	seen := diff.MergeKeys(t, shown(base), shown(mine), shown(theirs), false)
	return bytes.Equal(seen.Text, shown(merged))
}

func (c Content) hasSecretInList() bool {
	return mask.Has(c.Masked()) && slices.ContainsFunc(c.settings(), func(s format.Setting) bool {
		return strings.Contains(s.Name, "[") && mask.Has([]byte(s.Value))
	})
}

// hasRetiredSecret reports whether c has a secret, under any key, that `before` had and `after` no longer has. Commenting
// a secret out retires it, too.
func (c Content) hasRetiredSecret(before, after Content) bool {
	rules := c.v.secrets.Rules()
	had := rules.Values(before.version())
	if len(had) == 0 {
		return false
	}
	has := rules.Values(after.version())
	for value, presence := range rules.Values(c.version()) {
		retired := has[value] < had[value]
		if retired && presence > has[value] {
			return true
		}
	}
	return false
}

// MergeAttributes applies the change from base to mine to theirs. Tags add up. Other attributes that both have changed
// differently are conflicts, and get the value of mine. The data key stays, as it belongs to the content.
func MergeAttributes(base, mine, theirs config.Attributes) (_ config.Attributes, conflicts config.Fields) {
	changed := mine.Differ(&base) &^ (config.FieldDataKey | config.FieldTags)
	conflicts = changed & theirs.Differ(&base) & theirs.Differ(&mine)
	theirs.Copy(changed, &mine)
	theirs.Tags = slices.DeleteFunc(slices.Clone(theirs.Tags), func(tag string) bool {
		return slices.Contains(base.Tags, tag) && !slices.Contains(mine.Tags, tag)
	})
	for _, tag := range mine.Tags {
		if !slices.Contains(base.Tags, tag) && !slices.Contains(theirs.Tags, tag) {
			theirs.Tags = append(theirs.Tags, tag)
		}
	}
	return theirs, conflicts
}
