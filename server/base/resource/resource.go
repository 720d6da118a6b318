// Package resource defines the names of configurations and services and the rules for them.
//
// The limits and allowed characters are those that Nacos checks. Groups and data IDs of configurations may also have
// letters and digits of other scripts, such as Chinese, because Nacos stored such names up to version 2.2. Each API has its own error messages.
package resource

import (
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"
)

// DefaultNamespace is the internal id of the default namespace. Clients also send "" for it, which the APIs
// convert.
const DefaultNamespace = "public"

// MeansDefaultNamespace reports whether v1 and v2 of Nacos' API take an ID for the default namespace, as Nacos 2.5 does.
func MeansDefaultNamespace(id string) bool {
	return id == "" || strings.EqualFold(id, DefaultNamespace) || strings.EqualFold(id, "null")
}

// DefaultGroup is the group if a client sends none.
const DefaultGroup = "DEFAULT_GROUP"

// ConfigKey identifies a configuration. Namespace is canonical: never empty.
type ConfigKey struct {
	Namespace string
	Group     string
	DataID    string
}

// String returns the key for logs and messages: namespace/group/dataId.
func (k ConfigKey) String() string { return k.Namespace + "/" + k.Group + "/" + k.DataID }

// Parts returns the components of the key.
func (k ConfigKey) Parts() (namespace, group, dataID string) { return k.Namespace, k.Group, k.DataID }

// Less reports whether k comes before o, ordered by namespace, group and dataId. Row locks are acquired in
// this order.
func (k ConfigKey) Less(o ConfigKey) bool {
	if k.Namespace != o.Namespace {
		return k.Namespace < o.Namespace
	}
	if k.Group != o.Group {
		return k.Group < o.Group
	}
	return k.DataID < o.DataID
}

// Maximum lengths of names in characters.
const (
	MaxNamespace = 64
	MaxGroup     = 128
	MaxDataID    = 256
	MaxTag       = 16
)

// Field is the name of a checked field.
type Field string

// Fields of configurations, with the spelling of Nacos' messages.
const (
	FieldNamespace Field = "namespaceId/tenant"
	FieldGroup     Field = "group"
	FieldDataID    Field = "dataId"
)

// Violation is an invalid name. APIs convert it to the message of their protocol.
type Violation struct {
	Field Field
	Value string
	// Max is the exceeded maximum length in characters, 0 if the name contains an invalid character instead.
	Max int
	// Missing means that a required value is blank.
	Missing bool
}

// Error returns the message for logs and for APIs without their own wording.
func (v *Violation) Error() string {
	switch {
	case v.Missing:
		return fmt.Sprintf("%s is required", v.Field)
	case v.Max == 0 && (v.Field == FieldService || v.Field == FieldIP):
		return fmt.Sprintf("%s %.100q must not contain blanks, Chinese or control characters, or the separator @@", v.Field, v.Value)
	case v.Max > 0:
		return fmt.Sprintf("%s has %d characters, at most %d are allowed", v.Field, utf8.RuneCountInString(v.Value), v.Max)
	default:
		return fmt.Sprintf("%s %q contains an invalid character; allowed are letters, digits, '_', '-'%s", v.Field, v.Value, extra(v.Field))
	}
}

func extra(f Field) string {
	if f == FieldNamespace || f == FieldCluster {
		return ""
	}
	return ", '.' and ':'"
}

// CheckNamespace returns a *Violation if id isn't a valid namespace id. "" is valid, because it means the
// default namespace.
func CheckNamespace(id string) error {
	return check(FieldNamespace, id, MaxNamespace, isNamespaceByte)
}

// CheckKey returns a *Violation if the group or dataId is blank or invalid, or if the namespace is invalid.
func CheckKey(k ConfigKey) error {
	switch {
	case strings.TrimSpace(k.DataID) == "":
		return &Violation{Field: FieldDataID, Missing: true}
	case strings.TrimSpace(k.Group) == "":
		return &Violation{Field: FieldGroup, Missing: true}
	}
	if err := CheckNamespace(k.Namespace); err != nil {
		return err
	}
	if err := CheckName(FieldDataID, k.DataID); err != nil {
		return err
	}
	return CheckName(FieldGroup, k.Group)
}

// CheckName returns a *Violation if value isn't a valid group (FieldGroup) or dataId (FieldDataID). "" is
// valid.
func CheckName(f Field, value string) error {
	most := MaxDataID
	if f == FieldGroup {
		most = MaxGroup
	}
	if len(value) > most && utf8.RuneCountInString(value) > most {
		return &Violation{Field: f, Value: value, Max: most}
	}
	for _, r := range value {
		if !IsNameRune(r) {
			return &Violation{Field: f, Value: value}
		}
	}
	return nil
}

// IsNameRune reports whether the group and the data ID of a configuration may contain r.
func IsNameRune(r rune) bool {
	if r < utf8.RuneSelf {
		return isNameByte(byte(r))
	}
	return r <= 0xffff && (unicode.IsLetter(r) || unicode.IsDigit(r)) // Nacos' tables can't store higher ones
}

func check(f Field, value string, most int, ok func(byte) bool) error {
	if len(value) > most {
		return &Violation{Field: f, Value: value, Max: most}
	}
	for i := 0; i < len(value); i++ {
		if !ok(value[i]) {
			return &Violation{Field: f, Value: value}
		}
	}
	return nil
}

func isNamespaceByte(c byte) bool {
	return c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' || c >= '0' && c <= '9' || c == '_' || c == '-'
}

func isNameByte(c byte) bool { return isNamespaceByte(c) || c == '.' || c == ':' }
