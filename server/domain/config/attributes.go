package config

import (
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/base/secret"
	"github.com/nacre-server/nacre/server/domain/config/configpb"
)

// Attributes are the properties of a configuration other than its content. They are copied as a whole
// wherever a configuration is published, cached, stored, archived or returned. RECIPES.md lists the
// steps for adding one.
//
// The JSON form is used in backups. A nil pointer is NULL in the database, which Nacos distinguishes from an
// empty text.
type Attributes struct {
	Type    string `json:"type"`
	AppName string `json:"appName"`
	// Tags are unique.
	Tags   []string `json:"tags,omitempty"`
	Desc   *string  `json:"desc"`
	Use    *string  `json:"use"`
	Effect *string  `json:"effect"`
	Schema *string  `json:"schema"`
	// EncryptedDataKey is the key for content that the client encrypted. The key is encrypted, too. Every
	// publish replaces it, so a publish without a key clears it.
	EncryptedDataKey string `json:"encryptedDataKey,omitempty"`
	// Owner is the team that is responsible, nil for none.
	Owner *string `json:"owner,omitempty"`
}

// Fields is a set of attributes.
type Fields uint16

// Each constant is the bit of one attribute in a Fields set. The log contains such sets, so append new
// constants at the end.
const (
	FieldType Fields = 1 << iota
	FieldAppName
	FieldTags
	FieldDesc
	FieldUse
	FieldEffect
	FieldSchema
	FieldDataKey
	FieldOwner
)

// AllFields are the attributes that a publish can leave unchanged: all except the data key.
const AllFields = ^FieldDataKey

// Field describes one attribute.
type Field struct {
	ID Fields
	// Name is the attribute's name in JSON, in exports and as a parameter of the Nacos API.
	Name string
	// Column is the column in the table config_info. Tags have their own table.
	Column string
	// Max is the maximum length in characters.
	Max int
	// Operator is the search operator for a partial match on the attribute. It is empty if searches don't support
	// the attribute or compare it differently.
	Operator string
	// Later marks an attribute that was added after row checksums were introduced. Checksums include it only
	// in rows that have it.
	Later bool
}

// AttributeFields lists the attributes in the order in which row checksums include them. Append new ones at
// the end.
var AttributeFields = []Field{
	{ID: FieldAppName, Name: "appName", Column: "app_name", Max: MaxAppName, Operator: "app"},
	{ID: FieldDesc, Name: "desc", Column: "c_desc", Max: MaxDesc},
	{ID: FieldUse, Name: "use", Column: "c_use", Max: 32},
	{ID: FieldEffect, Name: "effect", Column: "effect", Max: 32},
	{ID: FieldType, Name: "type", Column: "type", Max: 32},
	{ID: FieldSchema, Name: "schema", Column: "c_schema", Max: 32768},
	{ID: FieldDataKey, Name: "encryptedDataKey", Column: "encrypted_data_key", Max: 1024},
	{ID: FieldTags, Name: "configTags"},
	{ID: FieldOwner, Name: "owner", Column: "owner", Max: 128, Operator: "owner", Later: true},
}

// At returns a pointer to the value of one attribute. It sets the result `null` for a nullable attribute, and the
// result `text` for all others. At panics for tags.
func (a *Attributes) At(f Fields) (text *string, null **string) {
	switch f {
	case FieldType:
		return &a.Type, nil
	case FieldAppName:
		return &a.AppName, nil
	case FieldDesc:
		return nil, &a.Desc
	case FieldUse:
		return nil, &a.Use
	case FieldEffect:
		return nil, &a.Effect
	case FieldSchema:
		return nil, &a.Schema
	case FieldDataKey:
		return &a.EncryptedDataKey, nil
	case FieldOwner:
		return nil, &a.Owner
	}
	panic("config: not one attribute with a text")
}

// pb converts the attributes to the log format. It omits AppName, Tags and Owner if they are in `keep`, so that the
// publish leaves them unchanged.
func (a *Attributes) pb(keep Fields) *configpb.Attributes {
	return &configpb.Attributes{
		Type: a.Type, AppName: given(a.AppName, keep&FieldAppName == 0), TagsGiven: keep&FieldTags == 0, Tags: a.Tags,
		Desc: a.Desc, Use: a.Use, Effect: a.Effect, Schema: a.Schema, EncryptedDataKey: a.EncryptedDataKey,
		Owner: given(text(a.Owner), keep&FieldOwner == 0),
	}
}

// attributesOf converts attributes from the log format. `keep` is the set of attributes that the publish leaves
// unchanged.
func attributesOf(p *configpb.Attributes) (a Attributes, keep Fields) {
	if p == nil {
		return a, FieldAppName | FieldTags | FieldOwner
	}
	a = Attributes{
		Type: p.Type, AppName: p.GetAppName(), Tags: p.Tags, Desc: p.Desc, Use: p.Use, Effect: p.Effect, Schema: p.Schema,
		EncryptedDataKey: p.EncryptedDataKey, Owner: filled(p.GetOwner()),
	}
	if p.Owner == nil {
		keep |= FieldOwner
	}
	if p.AppName == nil {
		keep |= FieldAppName
	}
	if !p.TagsGiven {
		keep |= FieldTags
	}
	return a, keep | Fields(p.Kept)&inKept
}

// inKept are the attributes that a command leaves unchanged through its field Kept. It ignores their values then. The
// other attributes stay unchanged if they are absent.
const inKept = FieldType | FieldDesc | FieldUse | FieldEffect | FieldSchema

// extInfo is the ext_info column of a history row, in the format of Nacos. Nacre adds the note and the field `Was`,
// which is the revision of the replaced content.
type extInfo struct {
	Type    string `json:"type,omitempty"`
	Tags    string `json:"config_tags,omitempty"`
	Effect  string `json:"effect,omitempty"`
	SrcUser string `json:"src_user,omitempty"`
	Desc    string `json:"c_desc,omitempty"`
	Use     string `json:"c_use,omitempty"`
	Schema  string `json:"c_schema,omitempty"`
	Owner   string `json:"owner,omitempty"`
	Was     uint64 `json:"was,omitempty"`
	noteJSON
}

func (a *Attributes) extInfo() extInfo {
	return extInfo{
		Type: a.Type, Tags: JoinTags(a.Tags), Effect: text(a.Effect), Desc: text(a.Desc), Use: text(a.Use), Schema: text(a.Schema),
		Owner: text(a.Owner),
	}
}

// read sets the attributes from x. If x has no description, use, effect or schema, that attribute becomes
// NULL.
func (a *Attributes) read(x *extInfo) {
	if x.Type != "" {
		a.Type = x.Type
	}
	if x.Tags != "" {
		a.Tags = strings.Split(x.Tags, ",")
	}
	a.Desc, a.Use, a.Effect, a.Schema, a.Owner = filled(x.Desc), filled(x.Use), filled(x.Effect), filled(x.Schema), filled(x.Owner)
}

// Get returns the text of one attribute, "" for NULL. Tags are joined by commas.
func (a *Attributes) Get(f Fields) string {
	if f == FieldTags {
		return JoinTags(a.Tags)
	}
	s, null := a.At(f)
	if s != nil {
		return *s
	}
	return text(*null)
}

// Set sets one attribute. value has the format that Get returns. An empty value is stored as an empty text,
// not as NULL.
func (a *Attributes) Set(f Fields, value string) {
	if f == FieldTags {
		a.Tags = resource.SplitList(value)
		return
	}
	s, null := a.At(f)
	if s != nil {
		*s = value
		return
	}
	own := value
	*null = &own
}

// Has reports whether an attribute is set. An attribute that can be NULL is set unless it is NULL. Any other
// attribute is set unless it is empty.
func (a *Attributes) Has(f Fields) bool {
	if f == FieldTags {
		return len(a.Tags) > 0
	}
	s, null := a.At(f)
	return s != nil && *s != "" || null != nil && *null != nil
}

// Copy copies the given attributes from another configuration.
func (a *Attributes) Copy(fields Fields, from *Attributes) {
	if fields == 0 {
		return
	}
	for i := range AttributeFields {
		f := AttributeFields[i].ID
		switch {
		case fields&f == 0:
		case f == FieldTags:
			a.Tags = from.Tags
		default:
			s, null := a.At(f)
			if fromText, fromNull := from.At(f); s != nil {
				*s = *fromText
			} else {
				*null = *fromNull
			}
		}
	}
}

// Differ returns the attributes whose texts differ between a and b. It treats NULL like an empty text.
func (a *Attributes) Differ(b *Attributes) (fields Fields) {
	for i := range AttributeFields {
		if f := AttributeFields[i].ID; a.Get(f) != b.Get(f) {
			fields |= f
		}
	}
	return fields
}

// Equal reports whether all attributes of a and b are equal. Unlike Differ, it distinguishes NULL from an
// empty text.
func (a *Attributes) Equal(b *Attributes) bool {
	return a.Differ(b) == 0 && slices.Equal(a.Tags, b.Tags) &&
		!slices.ContainsFunc(AttributeFields, func(f Field) bool { return a.Has(f.ID) != b.Has(f.ID) })
}

// FieldNamed returns the attribute with this name in JSON, exports and the Nacos API; nil if there is none.
func FieldNamed(name string) *Field {
	for i := range AttributeFields {
		if AttributeFields[i].Name == name {
			return &AttributeFields[i]
		}
	}
	return nil
}

// Give sets an attribute and removes it from r.Keep, so that the publish changes it.
func (r *PublishRequest) Give(f Fields, value string) {
	r.Set(f, value)
	r.Keep &^= f
}

// log returns the request's attributes in the log format.
func (r *PublishRequest) log() *configpb.Attributes {
	a := r.Attributes
	a.Type, a.Tags = KnownType(a.Type), distinct(a.Tags)
	p := a.pb(r.Keep)
	if r.Gray == nil {
		p.Kept = uint32(r.Keep & inKept)
	}
	return p
}

// decide returns the attributes after a publish. `before` is the existing entry, or nil for a new configuration.
// Unchanged attributes are copied from that entry.
func decide(p *configpb.Attributes, before *Entry) Attributes {
	a, keep := attributesOf(p)
	current := Attributes{Type: TypeText}
	if before != nil {
		current = before.Attributes
		current.Type = KnownType(current.Type) // a publish stores only known types, also if it keeps the type
	}
	a.Copy(keep, &current)
	if p.GetKeepSecret() && current.IsSecret() && !a.IsSecret() {
		a.Tags = append(slices.Clip(a.Tags), TagSecret)
	}
	return a
}

func (r *PublishRequest) checkAttributes() error {
	if err := r.checkTags(); err != nil {
		return err
	}
	for i := range AttributeFields {
		f := &AttributeFields[i]
		if f.ID == FieldTags {
			continue
		}
		most, value := f.Max, r.Get(f.ID)
		if f.ID == FieldDataKey && secret.IsSealed(value) {
			return attributeFault("%s can't begin with %q, which marks contents that the server encrypted", f.Name, secret.Prefix)
		}
		if f.ID == FieldDataKey && r.Gray != nil {
			most = maxGrayDataKey
		}
		if len(value) <= most {
			continue
		}
		if n := utf8.RuneCountInString(value); n > most {
			return attributeFault("%s has %d characters, at most %d are allowed", f.Name, n, most)
		}
	}
	return nil
}

func attributeFault(format string, args ...any) error {
	return fault.New(fault.Invalid, format, args...).WithCode(CodeAttribute)
}

// checkTags returns a fault if there are too many tags, or if a tag is too long or contains a comma (the tag
// separator in Nacos). Restored and cloned configurations may have any number of tags, and tags with commas:
// existing tags can contain commas, and the history splits such a tag into several.
func (r *PublishRequest) checkTags() error {
	if len(r.Tags) > MaxTags && !r.Note.isCopy() {
		return attributeFault("there are %d config_tags, at most %d are allowed", len(r.Tags), MaxTags)
	}
	for _, t := range r.Tags {
		if n := utf8.RuneCountInString(t); n > MaxTagLength {
			return attributeFault("a config tag has %d characters, at most %d are allowed", n, MaxTagLength)
		}
		if strings.Contains(t, ",") && !r.Note.isCopy() {
			return attributeFault("the config tag %.64q contains a comma; use separate tags", t)
		}
	}
	return nil
}

func distinct(tags []string) []string {
	for i, t := range tags {
		if slices.Contains(tags[:i], t) {
			out := slices.Clone(tags[:i])
			for _, t := range tags[i+1:] {
				if !slices.Contains(out, t) {
					out = append(out, t)
				}
			}
			return out
		}
	}
	return tags
}

func given(s string, is bool) *string {
	if !is {
		return nil
	}
	own := s // a copy, so that only this path allocates memory for s
	return &own
}

func text(s *string) string {
	if s == nil {
		return ""
	}
	return *s
}

// filled returns nil for an empty text, because ext_info doesn't distinguish empty from missing.
func filled(s string) *string { return given(s, s != "") }
