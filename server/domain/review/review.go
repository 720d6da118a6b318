// Package review stores approval requests with their changes, comments, decisions and schedules. It also stores
// which namespaces require approval. Package ops publishes the requests.
package review

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/resource"
)

const firstKind journal.Kind = 900

// Command kinds of this package. Numbers must not be reused.
const (
	KindOpen    = firstKind + 0
	KindAct     = firstKind + 1
	KindPolicy  = firstKind + 2
	KindSweep   = firstKind + 3
	KindSeal    = firstKind + 4
	KindReserve = firstKind + 5
	KindUpdate  = firstKind + 6
	KindAdopt   = firstKind + 7
)

// Status is the state of a request.
type Status string

// The states of a request. A request is closed unless it is open, approved or scheduled.
const (
	Open      Status = "open"
	Approved  Status = "approved"
	Scheduled Status = "scheduled"
	Published Status = "published"
	Rejected  Status = "rejected"
	Withdrawn Status = "withdrawn"
	// Stale means that the request still needed an update when it was due, or that another program changed its base in the database.
	Stale Status = "stale"
	// Failed means that the server refused to publish the request.
	Failed Status = "failed"
)

// IsClosed reports whether the state is final.
func (s Status) IsClosed() bool { return s != Open && s != Approved && s != Scheduled }

// Request asks for changes of one or more configurations of a namespace. It is immutable.
type Request struct {
	ID        uint64 `json:"id"`
	Namespace string `json:"namespace"`
	// FormerID is the number that a restored request had in its backup, if another request had taken it.
	FormerID uint64 `json:"formerId,omitzero"`
	// Follows is the number of the closed request whose changes this one takes up, 0 for none.
	Follows uint64 `json:"follows,omitzero"`
	// DismissedBy is the user who has acknowledged that the schedule didn't go out.
	DismissedBy string `json:"dismissedBy,omitzero"`
	// Title is the reason for the changes.
	Title     string `json:"title,omitzero"`
	Author    string `json:"author"`
	AuthorIP  string `json:"authorIp,omitzero"`
	CreatedMs int64  `json:"createdMs"`
	Status    Status `json:"status"`
	Items     []Item `json:"items"`
	// Updates counts how often the stored changes were replaced.
	Updates uint32 `json:"updates,omitzero"`
	// PublishMs is when to publish the changes, 0 for no fixed time.
	PublishMs int64 `json:"publishMs,omitzero"`
	// MissedMs is the PublishMs that had passed when the request was restored. The server publishes nothing at that time.
	MissedMs int64 `json:"missedMs,omitzero"`
	// Direct means that the author scheduled the changes without an approval. Emergency means that the author did
	// so in a namespace that requires one.
	Direct    bool `json:"direct,omitzero"`
	Emergency bool `json:"emergency,omitzero"`
	// Reviewer approved or rejected the request.
	Reviewer   string `json:"reviewer,omitzero"`
	ReviewedMs int64  `json:"reviewedMs,omitzero"`
	// ClosedBy and ClosedMs say who closed the request, and when. ClosedBy is "" for the server.
	ClosedBy string `json:"closedBy,omitzero"`
	ClosedMs int64  `json:"closedMs,omitzero"`
	// Reason says why the request was rejected or failed.
	Reason string `json:"reason,omitzero"`
	// AuthorAs, ReviewerAs and SchedulerAs are the authorities on which the request rests. They are nil if there is
	// none, and in stored requests that were written without them.
	AuthorAs    *Authority `json:"authorAs,omitzero"`
	ReviewerAs  *Authority `json:"reviewerAs,omitzero"`
	SchedulerAs *Authority `json:"schedulerAs,omitzero"`
	// Canary is the name of the canary that the request has published, and CanaryRevision that of its last change. The
	// approval covers the canary only while it has this revision.
	Canary         string `json:"canary,omitzero"`
	CanaryRevision uint64 `json:"canaryRevision,omitzero"`
	// Set is the ID of the published change set.
	Set      string    `json:"set,omitzero"`
	Comments []Comment `json:"comments,omitzero"`
	Steps    []Step    `json:"steps,omitzero"`
}

// CoversRollout reports whether approving a request for a canary also permits widening and promoting it.
func (r *Request) CoversRollout() bool { return !r.Direct && r.Items[0].Gray != "" }

// Authority is the account with which a user acted, and the ID of the API token, if any.
type Authority struct {
	User      string `json:"user"`
	CreatedMs int64  `json:"createdMs,omitzero"`
	Token     string `json:"token,omitzero"`
}

// Item is one of the configurations that a request changes.
type Item struct {
	Group  string `json:"group"`
	DataID string `json:"dataId"`
	// Remove means that the request deletes the configuration.
	Remove bool `json:"remove,omitzero"`
	// Base is the revision of the content that the request replaces, 0 if there is none.
	Base uint64 `json:"base,omitzero"`
	// MD5 and Size describe the new content.
	MD5  string `json:"md5,omitzero"`
	Size int64  `json:"size,omitzero"`
	// Gray is the name of the canary to publish, "" for the formal content.
	Gray string `json:"gray,omitzero"`
}

// Key returns the key of an item's configuration.
func (r *Request) Key(i *Item) resource.ConfigKey {
	return resource.ConfigKey{Namespace: r.Namespace, Group: i.Group, DataID: i.DataID}
}

// Sides of a Comment.
const (
	SideOld = "old"
	SideNew = "new"
)

// Comment is a comment on a request, or on a line of one of its configurations.
type Comment struct {
	User string `json:"user"`
	AtMs int64  `json:"atMs"`
	Text string `json:"text"`
	// Item is the 1-based number of the configuration, or 0 for the whole request. Line is the 1-based line in its
	// old or new content, or 0 for the whole configuration.
	Item int    `json:"item,omitzero"`
	Side string `json:"side,omitzero"`
	Line int    `json:"line,omitzero"`
	// Earlier replaces Item, Side and Line after an update, which may have moved the line.
	Earlier Place `json:"earlier,omitzero"`
}

// Place is where a comment was typed: its Item, Side and Line, in the request as it was after a number of updates.
type Place struct {
	Item    int    `json:"item"`
	Side    string `json:"side,omitzero"`
	Line    int    `json:"line,omitzero"`
	Updates uint32 `json:"updates,omitzero"`
}

// PlaceOf returns the place of a comment on r. It is zero for a comment on the whole request.
func (r *Request) PlaceOf(c Comment) Place {
	if c.Item == 0 {
		return c.Earlier
	}
	return Place{Item: c.Item, Side: c.Side, Line: c.Line, Updates: r.Updates}
}

// IsAuthor reports whether user is the author of the request. It ignores case, because LDAP directories do. It also
// treats a local user and the LDAP user with the same name as one person.
func (r *Request) IsAuthor(user string) bool {
	return strings.EqualFold(withoutLDAP(r.Author), withoutLDAP(user))
}

// ldapPrefix is the prefix of the names of users who log in through the LDAP directory.
const ldapPrefix = "LDAP_"

func withoutLDAP(user string) string {
	if len(user) > len(ldapPrefix) && strings.EqualFold(user[:len(ldapPrefix)], ldapPrefix) {
		return user[len(ldapPrefix):]
	}
	return user
}

// Row is a row of the table: a request, its contents, the policy of a namespace, or the last number of a
// request or step. It is immutable.
type Row struct {
	Name string `json:"-"`
	// Exactly one of the following is set.
	Request *Request `json:"request,omitzero"`
	Content *Content `json:"content,omitzero"`
	Policy  *Policy  `json:"policy,omitzero"`
	Last    uint64   `json:"last,omitzero"`
	// Production is the mark of a namespace.
	Production *bool   `json:"production,omitzero"`
	Access     *Access `json:"access,omitzero"`
	// Previous is the stage before a namespace, "" for none.
	Previous *string `json:"previous,omitzero"`
	Kept     *Kept   `json:"kept,omitzero"`
}

// PolicyNamespace returns the namespace of a policy row. ok is false for other rows.
func (r *Row) PolicyNamespace() (namespace string, ok bool) {
	return strings.TrimPrefix(r.Name, rowPolicy), r.Policy != nil
}

// Content describes the new contents of a request, which are only in the database.
type Content struct {
	Size   int64  `json:"size"`
	Digest string `json:"digest"`
	// Key is the name of the key with which the contents are encrypted, "" for none.
	Key string `json:"key,omitzero"`
}

// Policy says that changes in a namespace require an approval.
type Policy struct {
	User string `json:"user,omitzero"`
	AtMs int64  `json:"atMs"`
	// Reason is an option of earlier releases, and has no effect here: every caller must give a reason to skip the approval.
	// Stored commands, archives and nodes of the previous release set it, and all nodes must derive the same rows from them.
	Reason bool `json:"reason,omitzero"`
}

// Names of rows.
const (
	rowLast    = "last"
	rowStep    = "step"
	rowRequest = "request "
	rowContent = "content "
	rowPolicy  = "policy "
)

func requestRow(id uint64) string { return rowRequest + strconv.FormatUint(id, 10) }
func contentRow(id uint64) string { return rowContent + strconv.FormatUint(id, 10) }

// Change is a change of a row. Before is nil for a new row, and After is nil for a deleted one. Stored is the
// content to write if the new row has a Content.
type Change struct {
	Before, After *Row
	Stored        []byte
}

// Size implements journal.Change.
func (c Change) Size() int { return len(c.Stored) }

// Event is a committed change of a request.
type Event struct {
	// Action is one of the constants below.
	Action  string
	Request *Request
	// User and IP identify who made the change. Text is a comment or a reason.
	User, IP, Text string
	// Step is the number of the step, 0 for none. AtMs is set in events that are read from steps.
	Step uint64
	AtMs int64
}

// Actions, as used by Event and by Service.Act.
const (
	ActOpen      = "open"
	ActUpdate    = "update"
	ActComment   = "comment"
	ActApprove   = "approve"
	ActReject    = "reject"
	ActWithdraw  = "withdraw"
	ActSchedule  = "schedule"
	ActCancel    = "cancel" // cancels the scheduled publish; the approval stays valid
	ActPublished = "published"
	ActBlocked   = "blocked" // the server comments that a schedule can't run as it is
	ActStale     = "stale"
	ActFailed    = "failed"
)

// Outcome is the result of a command. It implements journal.Outcome.
type Outcome struct {
	// Fault is the reason why the command was rejected, nil if it wasn't.
	Fault *fault.Error
	// Request is the request after the command.
	Request *Request
}

// Err implements journal.Outcome.
func (o Outcome) Err() error { return journal.ErrOf(o.Fault) }

// State holds all requests and policies in memory, without contents. Only one goroutine may write; reads are safe at any
// time.
type State struct {
	*journal.RecordMap[Row]
	onEvent func(Event)
	pending pendingIndex
}

// NewState returns an empty state.
func NewState() *State {
	s := &State{pending: pendingIndex{byName: make(map[string]*Request), byKey: make(map[resource.ConfigKey][]*Request)}}
	s.RecordMap = journal.NewRecords(func(r *Row) string { return r.Name }, s.pending.update)
	return s
}

// row returns the row with this name, or nil.
func (s *State) row(name string) *Row { return s.RecordMap.Get(name) }

// Rows returns all rows, sorted by name.
func (s *State) Rows() []*Row { return s.RecordMap.All() }

// Get returns the request with this number, or nil.
func (s *State) Get(id uint64) *Request {
	if row := s.row(requestRow(id)); row != nil {
		return row.Request
	}
	return nil
}

// All returns all requests, newest first.
func (s *State) All() []*Request {
	var list []*Request
	for row := range s.Each {
		if row.Request != nil {
			list = append(list, row.Request)
		}
	}
	slices.SortFunc(list, func(a, b *Request) int { return cmp.Compare(b.ID, a.ID) })
	return list
}

// Requires reports whether changes in a namespace require an approval.
func (s *State) Requires(namespace string) bool { return s.row(rowPolicy+namespace) != nil }

// HasReasonOption reports whether the policy of a namespace has Policy.Reason.
func (s *State) HasReasonOption(namespace string) bool {
	row := s.row(rowPolicy + namespace)
	return row != nil && row.Policy != nil && row.Policy.Reason
}

// Policies returns the namespaces that require an approval, sorted.
func (s *State) Policies() (namespaces []string) {
	for _, row := range s.Rows() {
		if row.Policy != nil {
			namespaces = append(namespaces, strings.TrimPrefix(row.Name, rowPolicy))
		}
	}
	return namespaces
}

// put stores or deletes a row. It returns the row that it replaced.
func (s *State) put(name string, after *Row) (before *Row) { return s.Put(name, after).Before }

// stored returns the total size of all contents.
func (s *State) stored() (size int64) {
	for row := range s.Each {
		if row.Content != nil {
			size += row.Content.Size
		}
	}
	return size
}
