package backup

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/secret"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
	"github.com/nacre-server/nacre/server/domain/namespace"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/domain/rootkey"
	"github.com/nacre-server/nacre/server/domain/schema"
)

// Kind is the type of a row.
type Kind string

// The kinds, in display order.
const (
	Configs     Kind = "config"
	Grays       Kind = "gray"
	History     Kind = "history"
	Limits      Kind = "quota"
	Namespaces  Kind = "namespace"
	Rules       Kind = "rule"
	Users       Kind = "user"
	Permissions Kind = "permission"
	Instances   Kind = "instance"
	Services    Kind = "service"
	Clusters    Kind = "cluster"
	Overrides   Kind = "override"
	Switches    Kind = "switch"
	// RootKeys are the keys that decrypt the archive's contents if the source server has a master key. They are
	// themselves encrypted with the master key.
	RootKeys Kind = "rootKey"
	// Approvals are the namespaces that require an approval.
	Approvals Kind = "approval"
	Targets   Kind = "notification"
	Tokens    Kind = "apiToken"
	Factors   Kind = "twoFactor"
	// FactorPolicies is the two-factor policy, which says which users must have a second factor.
	FactorPolicies Kind = "twoFactorPolicy"
	// Production says which namespaces are marked as production or not.
	Production Kind = "production"
	// RolloutDefaults are the namespaces in which guarded rollouts are the default.
	RolloutDefaults Kind = "rolloutDefault"
	// Access says what applications may do in namespaces.
	Access Kind = "access"
	// Stages is the order of namespaces, as far as administrators have set it.
	Stages Kind = "stage"
	// KeptValues are the differences between stages that users have silenced.
	KeptValues Kind = "keptValue"
	// Requests are the open requests for approval and the schedules.
	Requests Kind = "request"
)

// Kinds contains all kinds, in display order.
var Kinds = []Kind{
	Configs, Grays, History, Limits, Namespaces, Rules, Users, Permissions, Instances, Services, Clusters, Overrides, Switches, RootKeys,
	Approvals, Targets, Tokens, Factors, FactorPolicies, Production, RolloutDefaults, Access, Stages, KeptValues, Requests,
}

// UserRow is the change that creates a user.
type UserRow = auth.UserChange

// PermissionRow is the change that creates a permission.
type PermissionRow = auth.PermissionChange

// blob is the content of a configuration. In JSON it is written as text, unless it is invalid UTF-8 or base64 is
// shorter; then it is written as base64.
type blob []byte

// MarshalJSON implements json.Marshaler.
func (b blob) MarshalJSON() ([]byte, error) {
	if utf8.Valid(b) {
		if text, err := marshal(string(b)); err != nil || len(text) <= 16+len(b)*4/3 {
			return text, err
		}
	}
	return json.Marshal(struct {
		Base64 []byte `json:"base64"`
	}{b})
}

// UnmarshalJSON implements json.Unmarshaler.
func (b *blob) UnmarshalJSON(text []byte) error {
	if len(text) > 0 && text[0] == '"' {
		var s string
		err := json.Unmarshal(text, &s)
		*b = blob(s)
		return err
	}
	var coded struct {
		Base64 *string `json:"base64"`
	}
	if err := strict(text, &coded); err != nil {
		return err
	}
	if coded.Base64 == nil {
		return fmt.Errorf("content is neither text nor base64")
	}
	raw, err := base64.StdEncoding.DecodeString(*coded.Base64)
	*b = raw
	return err
}

// The rows of configurations, namespaces and users. For the service registry, the domain's own structs are
// used, as in the database.
type (
	keyRow struct {
		Namespace string `json:"namespace"`
		Group     string `json:"group"`
		DataID    string `json:"dataId"`
	}
	configRow struct {
		keyRow
		Content blob   `json:"content"`
		MD5     string `json:"md5"`
		config.Attributes
		SrcUser    string `json:"srcUser"`
		SrcIP      string `json:"srcIp"`
		CreatedMs  int64  `json:"createdMs"`
		ModifiedMs int64  `json:"modifiedMs"`
		Revision   uint64 `json:"revision"`
	}
	grayRow struct {
		keyRow
		Name             string      `json:"name"`
		Rule             canary.Rule `json:"rule"`
		Content          blob        `json:"content"`
		MD5              string      `json:"md5"`
		AppName          string      `json:"appName"`
		EncryptedDataKey string      `json:"encryptedDataKey,omitempty"`
		SrcUser          string      `json:"srcUser"`
		SrcIP            string      `json:"srcIp"`
		CreatedMs        int64       `json:"createdMs"`
		ModifiedMs       int64       `json:"modifiedMs"`
		Revision         uint64      `json:"revision"`
	}
	historyRow struct {
		keyRow
		// Held is set if the row belongs to the existing configuration, not to a deleted one that had the same key.
		Held             bool   `json:"held,omitempty"`
		Revision         uint64 `json:"revision"`
		Content          blob   `json:"content"`
		MD5              string `json:"md5"`
		AppName          string `json:"appName"`
		EncryptedDataKey string `json:"encryptedDataKey,omitempty"`
		SrcUser          string `json:"srcUser"`
		SrcIP            string `json:"srcIp"`
		Op               string `json:"op"`
		PublishType      string `json:"publishType"`
		GrayName         string `json:"grayName,omitempty"`
		ExtInfo          string `json:"extInfo,omitempty"`
		CreatedMs        int64  `json:"createdMs"`
		ModifiedMs       int64  `json:"modifiedMs"`
	}
	quotaRow struct {
		Namespace    string `json:"namespace,omitempty"`
		Group        string `json:"group,omitempty"`
		Quota        int64  `json:"quota"`
		MaxSize      int64  `json:"maxSize"`
		MaxAggrCount int64  `json:"maxAggrCount"`
		MaxAggrSize  int64  `json:"maxAggrSize"`
		CreatedMs    int64  `json:"createdMs"`
		ModifiedMs   int64  `json:"modifiedMs"`
	}
	namespaceRow struct {
		ID         string `json:"id"`
		Name       string `json:"name"`
		Desc       string `json:"desc"`
		CreatedMs  int64  `json:"createdMs"`
		ModifiedMs int64  `json:"modifiedMs"`
	}
	// ruleRow is a validation rule. It omits the author and the time, which the import sets.
	ruleRow struct {
		Name       string   `json:"name"`
		Desc       string   `json:"desc"`
		Namespaces []string `json:"namespaces"`
		Group      string   `json:"group"`
		DataID     string   `json:"dataId"`
		Schema     string   `json:"schema"`
		OwnSchema  bool     `json:"ownSchema"`
		Enforced   bool     `json:"enforced"`
	}
	userRow struct {
		Name       string   `json:"name"`
		Hash       string   `json:"hash"`
		Roles      []string `json:"roles"`
		CreatedMs  int64    `json:"createdMs"`
		ModifiedMs int64    `json:"modifiedMs"`
	}
	rootKeyRow struct {
		ID        string `json:"id"`
		Master    string `json:"master"`
		Wrapped   string `json:"wrapped"`
		CreatedMs int64  `json:"createdMs"`
	}
	permissionRow struct {
		Role     string `json:"role"`
		Resource string `json:"resource"`
		Action   string `json:"action"`
	}
)

func keyOf(k config.Key) keyRow { return keyRow{k.Namespace, k.Group, k.DataID} }

func (k keyRow) key() config.Key {
	return config.Key{Namespace: k.Namespace, Group: k.Group, DataID: k.DataID}
}

// rowOf converts a change with only After set to an archive row, and returns the row's kind and the row.
func rowOf(c journal.Change) (Kind, any) {
	switch c := c.(type) {
	case setting:
		return c.row()
	case sealedRow:
		return c.kind, &c
	case config.EntryChange:
		e := c.After
		return Configs, &configRow{
			keyOf(e.Key), e.Content, e.MD5, e.Attributes, e.SrcUser, e.SrcIP, e.CreatedMs, e.ModifiedMs, e.Revision,
		}
	case config.GrayChange:
		g := c.After
		return Grays, &grayRow{
			keyOf(g.Key), g.Name, g.Rule, g.Content, g.MD5, g.AppName, g.EncryptedDataKey, g.SrcUser, g.SrcIP, g.CreatedMs, g.ModifiedMs, g.Revision,
		}
	case config.HistoryAdded:
		h := c.Row
		return History, &historyRow{
			keyOf(h.Key), h.ConfigID != 0, h.Revision, h.Content, h.MD5, h.AppName, h.EncryptedDataKey, h.SrcUser, h.SrcIP, h.Op, h.PublishType, h.GrayName,
			h.Info(), h.CreatedMs, h.ModifiedMs,
		}
	case config.CapacityChange:
		q := c.After
		return Limits, &quotaRow{q.Namespace, q.Group, q.Quota, q.MaxSize, q.MaxAggrCount, q.MaxAggrSize, q.CreatedMs, q.ModifiedMs}
	case namespace.Change:
		n := c.After
		return Namespaces, &namespaceRow{n.ID, n.Name, n.Desc, n.CreatedMs, n.ModifiedMs}
	case schema.Change:
		r := c.After
		return Rules, &ruleRow{r.Name, r.Desc, r.Namespaces, r.Group, r.DataID, r.Schema, r.OwnSchema, r.Enforced}
	case UserRow:
		u := c.After
		return Users, &userRow{u.Name, u.Hash, u.Roles, u.CreatedMs, u.ModifiedMs}
	case PermissionRow:
		return Permissions, &permissionRow{c.Role, c.Resource, c.Action}
	case rootkey.Change:
		return RootKeys, &rootKeyRow{c.After.ID, c.After.Master, c.After.Wrapped, c.After.CreatedMs}
	case naming.InstanceChange:
		return Instances, c.After
	case naming.ServiceChange:
		return Services, c.After
	case naming.ClusterChange:
		return Clusters, c.After
	case naming.OverrideChange:
		return Overrides, c.After
	case naming.SwitchChange:
		return Switches, c.After
	}
	return "", nil
}

// Decode decodes a row to a change with only After set. The error describes what is wrong with the row.
func Decode(k Kind, text []byte) (journal.Change, error) {
	if c := decodeSealed(k, text); c != nil && slices.Contains(Kinds, k) {
		return c, nil
	}
	return decodeClear(k, text)
}

func decodeClear(k Kind, text []byte) (journal.Change, error) {
	switch k {
	case Configs:
		return read(text, (*configRow).change)
	case Grays:
		return read(text, func(r *grayRow) journal.Change {
			return config.GrayChange{After: &config.Gray{
				Key: r.key(), Name: r.Name, Rule: r.Rule, Content: r.Content, MD5: r.MD5, AppName: r.AppName, EncryptedDataKey: r.EncryptedDataKey,
				SrcUser: r.SrcUser, SrcIP: r.SrcIP, CreatedMs: r.CreatedMs, ModifiedMs: r.ModifiedMs, Revision: r.Revision,
			}}
		})
	case History:
		return read(text, (*historyRow).change)
	case Limits:
		return read(text, func(r *quotaRow) journal.Change {
			return config.CapacityChange{After: &config.Capacity{
				Namespace: r.Namespace, Group: r.Group, Quota: r.Quota, MaxSize: r.MaxSize, MaxAggrCount: r.MaxAggrCount, MaxAggrSize: r.MaxAggrSize,
				CreatedMs: r.CreatedMs, ModifiedMs: r.ModifiedMs,
			}}
		})
	case Namespaces:
		return read(text, func(r *namespaceRow) journal.Change { return namespace.Change{After: (*namespace.Namespace)(r)} })
	case Rules:
		return read(text, func(r *ruleRow) journal.Change {
			return schema.Change{After: &schema.Rule{
				Name: r.Name, Desc: r.Desc, Namespaces: r.Namespaces, Group: r.Group, DataID: r.DataID, Schema: r.Schema, OwnSchema: r.OwnSchema, Enforced: r.Enforced,
			}}
		})
	case Users:
		return read(text, func(r *userRow) journal.Change {
			return UserRow{After: &auth.User{Name: r.Name, Hash: r.Hash, Roles: r.Roles, CreatedMs: r.CreatedMs, ModifiedMs: r.ModifiedMs}}
		})
	case Permissions:
		return read(text, func(r *permissionRow) journal.Change { return PermissionRow{Permission: auth.Permission(*r)} })
	case RootKeys:
		return read(text, func(r *rootKeyRow) journal.Change {
			return rootkey.Change{After: &rootkey.Row{ID: r.ID, Master: r.Master, Wrapped: r.Wrapped, CreatedMs: r.CreatedMs}}
		})
	case Instances:
		return read(text, func(r *naming.Persistent) journal.Change { return naming.InstanceChange{After: r} })
	case Services:
		return read(text, func(r *naming.Service) journal.Change { return naming.ServiceChange{After: r} })
	case Clusters:
		return read(text, func(r *naming.Cluster) journal.Change { return naming.ClusterChange{After: r} })
	case Overrides:
		return read(text, func(r *naming.Override) journal.Change { return naming.OverrideChange{After: r} })
	case Switches:
		return read(text, func(r *naming.Switch) journal.Change { return naming.SwitchChange{After: r} })
	}
	if c, err := decodeSetting(k, text); c != nil || err != nil {
		return c, err
	}
	return nil, fault.New(fault.Invalid, "the archive has rows of the kind %.40q, written by a newer version of Nacre; upgrade", k).WithCode(codeNewer)
}

func (r *configRow) change() journal.Change {
	return config.EntryChange{After: &config.Entry{
		Key: r.key(), Content: r.Content, MD5: r.MD5, Attributes: r.Attributes, SrcUser: r.SrcUser, SrcIP: r.SrcIP,
		CreatedMs: r.CreatedMs, ModifiedMs: r.ModifiedMs, Revision: r.Revision,
	}}
}

func (r *historyRow) change() journal.Change {
	h := &config.History{
		Key: r.key(), Revision: r.Revision, Content: r.Content, MD5: r.MD5, AppName: r.AppName, EncryptedDataKey: r.EncryptedDataKey,
		SrcUser: r.SrcUser, SrcIP: r.SrcIP, Op: r.Op, PublishType: r.PublishType, GrayName: r.GrayName, ExtInfo: r.ExtInfo,
		CreatedMs: r.CreatedMs, ModifiedMs: r.ModifiedMs,
	}
	if r.Held {
		h.ConfigID = 1 // the actual ID is only known when the row is imported
	}
	return config.HistoryAdded{Row: h}
}

// codeNewer is the fault code for rows written by a newer version of Nacre.
const codeNewer fault.Code = "newerRow"

func isNewer(err error) bool { return fault.CodeOf(err) == codeNewer }

func read[T any](text []byte, change func(*T) journal.Change) (journal.Change, error) {
	v := new(T)
	if err := strict(text, v); err != nil {
		return nil, err
	}
	return change(v), nil
}

// strict decodes JSON and rejects unknown fields, because their data would be lost.
func strict(text []byte, v any) error {
	d := json.NewDecoder(bytes.NewReader(text))
	d.DisallowUnknownFields()
	if err := d.Decode(v); err != nil {
		return err
	}
	if d.More() {
		return fmt.Errorf("unexpected data after the value")
	}
	return nil
}

// marshal encodes v as one line of JSON without HTML escaping.
func marshal(v any) ([]byte, error) {
	var b bytes.Buffer
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	if err := e.Encode(v); err != nil {
		return nil, err
	}
	return bytes.TrimSuffix(b.Bytes(), []byte("\n")), nil
}

// Digest is the sum of a hash of each row, so it doesn't depend on the order of the rows. It is used to
// compare the data of two servers.
type Digest [2]uint64

// Add returns the sum of both digests.
func (d Digest) Add(o Digest) Digest { return Digest{d[0] + o[0], d[1] + o[1]} }

// String returns the digest as 32 hex digits.
func (d Digest) String() string { return fmt.Sprintf("%016x%016x", d[0], d[1]) }

// MarshalText implements encoding.TextMarshaler.
func (d Digest) MarshalText() ([]byte, error) { return []byte(d.String()), nil }

// UnmarshalText implements encoding.TextUnmarshaler.
func (d *Digest) UnmarshalText(text []byte) error {
	if len(text) != 32 {
		return fmt.Errorf("a row digest must have 32 hex digits")
	}
	_, err := fmt.Sscanf(string(text), "%016x%016x", &d[0], &d[1])
	return err
}

// The precision of compared times, in ms. MySQL stores most times in seconds, because Nacos's tables do.
const (
	Milliseconds = 1
	Seconds      = 1000
)

// DigestOf returns the digest of a row, which is the same for encrypted and unencrypted contents. Contents are
// represented by their MD5, and times are rounded down to a multiple of `unit`. Server-specific numbers and the
// health of instances are excluded. The unit Seconds is used to compare two servers. With that unit, a
// configuration without a type counts as text, because it is imported as text.
func DigestOf(c journal.Change, unit int64) Digest {
	k, row := rowOf(c)
	cut := func(times ...*int64) {
		for _, t := range times {
			*t -= *t % unit
		}
	}
	if part := comparableRow(row); part != nil {
		row = part
	}
	switch r := row.(type) {
	case *configRow:
		r.Content, r.Revision, r.EncryptedDataKey = nil, 0, clientKey(r.EncryptedDataKey)
		if unit == Seconds {
			r.Type = cmp.Or(r.Type, config.TypeText)
		}
		cut(&r.CreatedMs, &r.ModifiedMs)
	case *grayRow:
		r.Content, r.Revision, r.EncryptedDataKey = nil, 0, clientKey(r.EncryptedDataKey)
		cut(&r.CreatedMs, &r.ModifiedMs)
	case *historyRow:
		r.Content, r.Held, r.EncryptedDataKey = nil, false, clientKey(r.EncryptedDataKey)
		cut(&r.CreatedMs, &r.ModifiedMs)
	case *quotaRow:
		cut(&r.CreatedMs, &r.ModifiedMs)
	case *userRow:
		row = &userRow{Name: r.Name, Hash: r.Hash, Roles: sorted(r.Roles)}
	case *naming.Persistent:
		p := *r
		p.Instance.Healthy = false
		p.Instance.Metadata = empty(p.Instance.Metadata)
		row = &p
	case *naming.Service:
		s := *r
		s.Metadata = empty(s.Metadata)
		row = &s
	case *naming.Cluster:
		s := *r
		s.Metadata = empty(s.Metadata)
		row = &s
	case *naming.Override:
		o := *r
		o.Metadata = empty(o.Metadata)
		row = &o
	}
	text, err := json.Marshal(row)
	if err != nil {
		return Digest{} // can't happen for a decoded row
	}
	if bytes.Contains(text, []byte(replacedByte)) { // hash the text as it is read back
		text = []byte(strings.NewReplacer(`\\`, `\\`, replacedByte, "\ufffd").Replace(string(text)))
	}
	h := sha256.New()
	h.Write([]byte(k))
	h.Write(text)
	sum := h.Sum(nil)
	return Digest{binary.BigEndian.Uint64(sum), binary.BigEndian.Uint64(sum[8:])}
}

// replacedByte is how JSON encodes a byte that isn't UTF-8, which MySQL allows in some cases.
const replacedByte = `\ufffd`

func clientKey(column string) string {
	_, key := secret.Split(column)
	return key
}

func empty(m naming.Metadata) naming.Metadata {
	if len(m) == 0 {
		return nil
	}
	return m
}

// SecondOf returns the time of a history row in seconds since 1970, or 0 for other rows.
func SecondOf(c journal.Change) int64 {
	if h, ok := c.(config.HistoryAdded); ok {
		return h.Row.ModifiedMs / 1000
	}
	return 0
}
