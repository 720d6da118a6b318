// Package config manages configurations: their data model, the validation of each change, and the content
// that each client receives. Package delivery tracks listeners.
//
// State keeps all configurations in memory and executes commands; API handlers call Service. Storage, Raft
// and wire formats are in other packages.
package config

import (
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/config/canary"
)

// Key identifies a configuration.
type Key = resource.ConfigKey

// Entry is the formal content of a configuration with its attributes. Clients receive it unless they match a
// canary. It is immutable.
type Entry struct {
	Key Key
	// ID is the row ID that the Nacos API shows. It is unique and never reused in a cluster.
	ID int64
	// Revision is the revision of the last change of this content. Revisions increase with each change of any
	// configuration.
	Revision uint64
	Content  []byte
	// MD5 is the lower-case hex digest of Content's exact bytes.
	MD5 string
	Attributes
	Sealing    Sealing
	SrcUser    string
	SrcIP      string
	CreatedMs  int64
	ModifiedMs int64
}

// Gray is a canary: alternative content for the clients that match its rule. It is immutable.
type Gray struct {
	Key              Key
	ID               int64
	Revision         uint64
	Name             string
	Rule             canary.Rule
	Content          []byte
	MD5              string
	AppName          string
	EncryptedDataKey string
	Sealing          Sealing
	SrcUser          string
	SrcIP            string
	CreatedMs        int64
	ModifiedMs       int64
}

// Item is the formal content and the canaries of one key. It is immutable: every change creates a new one.
type Item struct {
	// Formal is nil if only canaries were published.
	Formal *Entry
	// Grays are ordered by descending priority, then by name.
	Grays []*Gray
}

// Match returns the canary that c receives, nil if c receives the formal content.
func (i *Item) Match(c canary.Client) *Gray {
	for _, g := range i.Grays {
		if g.Rule.Matches(c) {
			return g
		}
	}
	return nil
}

// WithRule returns a copy of the item in which the canary with this name has the rule r. It is used to
// preview which clients would receive the canary. If the canary is new, it has no content. i may be nil.
func (i *Item) WithRule(name string, r canary.Rule) *Item {
	g := Gray{Name: name}
	if now := i.Gray(name); now != nil {
		g = *now
	}
	g.Rule = r
	return withGray(i, &g)
}

// MD5For returns the MD5 of the content that c receives, "" if there is none. i may be nil.
func (i *Item) MD5For(c canary.Client) string {
	if i == nil {
		return ""
	}
	if len(i.Grays) > 0 {
		if g := i.Match(c); g != nil {
			return g.MD5
		}
	}
	if i.Formal == nil {
		return ""
	}
	return i.Formal.MD5
}

// Gray returns the canary with this name, nil if there is none. i may be nil.
func (i *Item) Gray(name string) *Gray {
	if i == nil {
		return nil
	}
	for _, g := range i.Grays {
		if g.Name == name {
			return g
		}
	}
	return nil
}

// Fault codes that have their own entry in the error table of Nacos.
const (
	CodeCAS            fault.Code = fault.CodeCAS    // Nacos code 20005: the given MD5 is not the stored one
	CodeGrayTooMany    fault.Code = "grayTooMany"    // Nacos code 20010
	CodeQuotaCluster   fault.Code = "quotaCluster"   // Nacos code 5031
	CodeQuotaGroup     fault.Code = "quotaGroup"     // Nacos code 5032
	CodeQuotaNamespace fault.Code = "quotaNamespace" // Nacos code 5033
	CodeMaxSize        fault.Code = "maxSize"        // Nacos code 5034
	CodeTooLarge       fault.Code = "tooLarge"       // content above the server's own limit
)

// Fault codes for a configuration that doesn't exist, and for a revision that its history doesn't have.
const (
	CodeAbsent         fault.Code = fault.CodeConfigAbsent
	CodeRevisionAbsent fault.Code = "revisionAbsent"
)

// NotFound returns the fault for a configuration that doesn't exist.
func NotFound(k Key) error {
	return fault.New(fault.NotFound, "configuration %s not found", k).WithCode(CodeAbsent)
}

// History operations, as Nacos writes them in op_type.
const (
	OpInsert = "I"
	OpUpdate = "U"
	OpDelete = "D"
)

// Publish types, as Nacos writes them in publish_type.
const (
	PublishFormal = "formal"
	PublishGray   = "gray"
)

// History is one history row. An insert stores the new content; an update or delete stores the previous
// content.
type History struct {
	// NID is the row ID. It increases with each row.
	NID int64
	// ConfigID is the ID of the configuration, or 0 for inserts, as in Nacos.
	ConfigID         int64
	Key              Key
	Revision         uint64
	Content          []byte
	MD5              string
	AppName          string
	EncryptedDataKey string
	Sealing          Sealing
	SrcUser          string
	SrcIP            string
	Op               string
	PublishType      string
	GrayName         string
	ExtInfo          string
	CreatedMs        int64
	ModifiedMs       int64
	// Shared means that another change of the same configuration has the same revision, because one of them was
	// imported from another server. Displaced means that a lookup by this revision returns that other change
	// instead of this row. Neither field is stored; queries for a single configuration set them.
	Shared, Displaced bool
}

// Capacity is the quota row of a namespace or, in the default namespace, of a group. A limit of 0 means the
// default.
type Capacity struct {
	ID           int64
	Namespace    string // "" if the row belongs to a group or to the cluster
	Group        string // "" if the row belongs to a namespace or to the cluster
	Quota        int64
	MaxSize      int64
	MaxAggrCount int64
	MaxAggrSize  int64
	CreatedMs    int64
	ModifiedMs   int64
}

// Outcome is the result of a command. It implements journal.Outcome.
type Outcome struct {
	// Fault is the reason why the command was refused, nil if it was accepted. A refused command changes
	// nothing.
	Fault *fault.Error
	// Revision is the revision of the change, 0 if nothing changed.
	Revision uint64
	ID       int64
	MD5      string
	// Existed reports whether the configuration, canary or quota row existed before.
	Existed bool
	// Skipped means that a batch publish left this configuration unchanged because of its IfPresent policy.
	Skipped bool
	// Items has one outcome for each item of a batch command, in order.
	Items []Outcome
	// Set is the ID of the change set that the change belongs to, "" for none.
	Set string
	// Capacity is the quota row after a SetCapacity command.
	Capacity *Capacity
	// Adopted has one result for each imported row, in order.
	Adopted []journal.Adopted
	// NotRestored lists the canaries that RestoreDeleted did not restore.
	NotRestored []NotRestored
}

// NotRestored is a canary that was not restored with its configuration.
type NotRestored struct {
	Gray   string `json:"gray" doc:"canary name"`
	Reason string `json:"reason"`
}

// Err implements journal.Outcome.
func (o Outcome) Err() error { return journal.ErrOf(o.Fault) }

// ChangedMs returns when a configuration or one of its canaries was published last, 0 for nil.
func (i *Item) ChangedMs() (ms int64) {
	if i == nil {
		return 0
	}
	if i.Formal != nil {
		ms = i.Formal.ModifiedMs
	}
	for _, g := range i.Grays {
		ms = max(ms, g.ModifiedMs)
	}
	return ms
}
