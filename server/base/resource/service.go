package resource

import (
	"cmp"
	"strings"
	"unicode/utf8"
)

// ServiceKey identifies a service. Namespace is canonical: never empty.
type ServiceKey struct {
	Namespace string
	Group     string
	Name      string
}

// String returns the key for logs and messages: namespace/group/name.
func (k ServiceKey) String() string { return k.Namespace + "/" + k.Group + "/" + k.Name }

// Grouped returns group@@name, the format in most of Nacos' responses.
func (k ServiceKey) Grouped() string { return k.Group + GroupSeparator + k.Name }

// Parts returns the components of the key.
func (k ServiceKey) Parts() (namespace, group, name string) { return k.Namespace, k.Group, k.Name }

// Compare orders keys by namespace, group and name.
func (k ServiceKey) Compare(o ServiceKey) int {
	return cmp.Or(strings.Compare(k.Namespace, o.Namespace), strings.Compare(k.Group, o.Group), strings.Compare(k.Name, o.Name))
}

// Clone returns a copy that shares no memory with the strings of k.
func (k ServiceKey) Clone() ServiceKey {
	return ServiceKey{Namespace: strings.Clone(k.Namespace), Group: strings.Clone(k.Group), Name: strings.Clone(k.Name)}
}

// GroupSeparator separates group and name in the combined name of a service.
const GroupSeparator = "@@"

// DefaultCluster is the cluster of an instance that specifies none.
const DefaultCluster = "DEFAULT"

// Maximum lengths of the names of services and instances in characters.
const (
	MaxServiceName = 512
	MaxCluster     = 64
	MaxIP          = 128
)

// Fields of services and instances, with the spelling of Nacos' messages.
const (
	FieldService Field = "serviceName"
	FieldCluster Field = "cluster"
	FieldIP      Field = "ip"
)

// CheckServiceKey returns a *Violation if the name or group is blank or invalid, or if the namespace is
// invalid.
func CheckServiceKey(k ServiceKey) error {
	switch {
	case strings.TrimSpace(k.Name) == "":
		return &Violation{Field: FieldService, Missing: true}
	case strings.TrimSpace(k.Group) == "":
		return &Violation{Field: FieldGroup, Missing: true}
	}
	if err := CheckNamespace(k.Namespace); err != nil {
		return err
	}
	if err := CheckServiceName(k.Name); err != nil {
		return err
	}
	return CheckServiceGroup(k.Group)
}

// CheckServiceGroup returns a *Violation if name isn't a valid group of services. "" is valid.
func CheckServiceGroup(name string) error { return check(FieldGroup, name, MaxGroup, isNameByte) }

// CheckServiceName returns a *Violation if name isn't a valid service name. It must not contain white space,
// CJK or control characters or the group separator @@, and must not start with @. "" is valid.
func CheckServiceName(name string) error {
	if err := checkText(FieldService, name, MaxServiceName); err != nil {
		return err
	}
	if strings.HasPrefix(name, "@") || strings.Contains(name, GroupSeparator) {
		return &Violation{Field: FieldService, Value: name}
	}
	return nil
}

// CheckCluster returns a *Violation if name isn't a valid cluster name. "" is valid, because it means the
// default cluster. Underscores are valid here, as in Nacos' parameter check, but registering an instance
// rejects them.
func CheckCluster(name string) error { return check(FieldCluster, name, MaxCluster, isNamespaceByte) }

// CheckIP returns a *Violation if ip isn't a valid instance address. Host names are allowed, so any text
// without white space, CJK and control characters is valid.
func CheckIP(ip string) error { return checkText(FieldIP, ip, MaxIP) }

// checkText returns a *Violation if value is too long or contains white space, CJK or control characters.
func checkText(f Field, value string, most int) error {
	if len(value) > most && utf8.RuneCountInString(value) > most {
		return &Violation{Field: f, Value: value, Max: most}
	}
	for _, c := range value {
		if c <= ' ' || c == 0x7f || c >= 0x4e00 && c <= 0x9fa5 || c == utf8.RuneError {
			return &Violation{Field: f, Value: value}
		}
	}
	return nil
}
