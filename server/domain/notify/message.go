package notify

import "github.com/nacre-server/nacre/server/base/finding"

// Type is the type of a notification. Users select which types a target receives.
type Type string

// The types of notifications.
const (
	ConfigChanged       Type = "config.changed"
	ApprovalRequested   Type = "approval.requested"
	ApprovalDecided     Type = "approval.decided"
	ClientStale         Type = "client.stale"
	InstanceUnhealthy   Type = "instance.unhealthy"
	NodeDown            Type = "node.down"
	CertificateExpiring Type = "certificate.expiring"
	RolloutPaused       Type = "rollout.paused"
	RolloutEnded        Type = "rollout.ended"
	// InstanceCrashed means that an instance failed without a clean shutdown, and wasn't replaced. It has no phases.
	InstanceCrashed Type = "instance.crashed"
	// ServerFinding means that a check of the server found a problem. It is selected by NodeDown.
	ServerFinding Type = "server.finding"
	// InstanceHeld means that a node keeps silent instances after a mass failure. See SelectedBy.
	InstanceHeld Type = "instance.held"
	// ServiceIncident means that a service lost at least half of its healthy instances. See SelectedBy.
	ServiceIncident Type = "service.incident"
	// Outage means that the cluster refuses writes, for lack of a quorum, its database or its disks. See SelectedBy.
	Outage Type = "cluster.outage"
	// TestMessage is sent on request. It can't be selected.
	TestMessage Type = "test"
)

// Types has all types that a target can select.
var Types = []Type{ConfigChanged, ApprovalRequested, ApprovalDecided, RolloutPaused, RolloutEnded, ClientStale, InstanceCrashed, InstanceUnhealthy, NodeDown, CertificateExpiring}

// SelectedBy returns the type that a target must select to receive this type. A hold keeps instances from becoming
// unhealthy, so the targets that would have been notified of them are notified of the hold. So they are of
// incidents, in which instances often vanish without becoming unhealthy.
func (t Type) SelectedBy() Type {
	if t == ServerFinding || t == Outage {
		return NodeDown
	}
	if t == InstanceHeld || t == ServiceIncident {
		return InstanceUnhealthy
	}
	return t
}

// hasOwner reports whether messages of this type are about configurations, which can have an owner.
func (t Type) hasOwner() bool {
	return t == ConfigChanged || t == ApprovalRequested || t == ApprovalDecided || t == ClientStale || t.IsOfRollout()
}

// IsOfRollout reports whether messages of this type are about guarded rollouts.
func (t Type) IsOfRollout() bool { return t == RolloutPaused || t == RolloutEnded }

// isOfServer reports whether messages of this type are about the server, not about a namespace.
func (t Type) isOfServer() bool {
	return t.SelectedBy() == NodeDown || t == CertificateExpiring || t == InstanceHeld || t == TestMessage
}

// Phases of a Message about a condition.
const (
	Started = "started"
	Ended   = "ended"
)

// Actions of an Item.
const (
	ActionPublished     = "published"
	ActionDeleted       = "deleted"
	ActionCanaryStarted = "canaryStarted"
	ActionCanaryChanged = "canaryChanged"
	ActionCanaryEnded   = "canaryEnded"
	ActionRequested     = "requested"
	ActionApproved      = "approved"
	ActionRejected      = "rejected"
	ActionSkipped       = "skipped"
	ActionWithdrawn     = "withdrawn"
	ActionFailed        = "failed"
	ActionRecovered     = "recovered"
	ActionExpired       = "expired"
	ActionDismissed     = "dismissed"
	// ActionStillFailing reports that the clients of a rollout have not recovered after its rollback.
	ActionStillFailing = "stillFailing"
)

// Advice says what a person should do about a rollout.
type Advice string

// The kinds of Advice.
const (
	RestartFailing Advice = "restartFailing"
	RestartCanary  Advice = "restartCanary"
	RestartOne     Advice = "restartOne"
	UpdateRollout  Advice = "update"
	RemoveCause    Advice = "removeCause"
	Decide         Advice = "decide"
)

// CauseIsolated is the cause of an Outage whose node can't tell whether the rest of the cluster works.
const CauseIsolated = "isolated"

// MaxItems is the maximum number of items in a message. Message.Total also counts the omitted ones.
const MaxItems = 50

// Message is a notification for one target. It never contains configuration content.
type Message struct {
	Type Type `json:"type"`
	// Phase is Started or Ended for a condition, and "" for an event.
	Phase string `json:"phase,omitempty"`
	AtMs  int64  `json:"atMs"`
	// Total is the number of changes, instances, clients or nodes. Items lists at most MaxItems of them.
	Total int    `json:"total,omitempty"`
	Items []Item `json:"items,omitempty"`
	// AfterMs is the threshold of a ClientStale message: its clients have been out of date for at least this long.
	AfterMs int64 `json:"afterMs,omitempty"`
}

// Item is what a message is about. Fields that don't apply are empty.
type Item struct {
	Action string `json:"action,omitempty" doc:"published, deleted, canaryStarted, canaryChanged, canaryEnded, requested, approved, rejected, skipped, withdrawn, failed, recovered or dismissed; for a rollout: paused, completed, rolledBack, stopped or stillFailing"`

	Namespace     string `json:"namespace,omitempty" doc:"ID of the namespace"`
	NamespaceName string `json:"namespaceName,omitempty"`
	Production    bool   `json:"production,omitempty" doc:"whether this is a production namespace"`
	Group         string `json:"group,omitempty"`
	DataID        string `json:"dataId,omitempty"`
	Canary        string `json:"canary,omitempty"`
	Revision      uint64 `json:"revision,omitempty"`
	Position      string `json:"position,omitempty" doc:"place of a change of a configuration in the feed; a repeated item has the same one"`
	Owner         string `json:"owner,omitempty" doc:"owner of the configuration"`
	Request       uint64 `json:"request,omitempty" doc:"number of the request for approval, of which the item names one configuration"`

	Rollout string `json:"rollout,omitempty" doc:"ID of the guarded rollout"`
	Reason  string `json:"reason,omitempty" doc:"why the rollout paused or ended, why writes are refused, or why a running node is not up"`
	Advice  Advice `json:"advice,omitempty" doc:"what to do about the rollout: restartFailing, restartCanary, restartOne, update, removeCause or decide"`

	Service   string    `json:"service,omitempty"`
	Instance  string    `json:"instance,omitempty" doc:"IP:port"`
	Instances int       `json:"instances,omitempty" doc:"number of instances that the node held when the hold was noticed, or that were healthy before an incident"`
	Lost      int       `json:"lost,omitempty" doc:"number of healthy instances that the service lost in an incident"`
	Related   []Related `json:"related,omitempty" doc:"changes that may be related to an incident, newest first"`

	LikelyCause *Related  `json:"likelyCause,omitempty" doc:"the change after which the healthy instances of an incident failed"`
	Suspects    []Related `json:"suspects,omitempty" doc:"the changes that can explain an incident without a likely cause, newest first"`
	// Cause is failedChecks or failedStarts for an incident whose instances did not just vanish, or CauseIsolated.
	Cause string `json:"cause,omitempty"`

	Client   string `json:"client,omitempty" doc:"ID of the client"`
	ClientIP string `json:"clientIp,omitempty"`
	App      string `json:"app,omitempty"`

	Node string `json:"node,omitempty" doc:"address of the node"`

	Finding *FailedCheck `json:"finding,omitempty"`

	User    string `json:"user,omitempty" doc:"user who made the change"`
	Comment string `json:"comment,omitempty"`

	Emergency bool `json:"emergency,omitempty" doc:"whether the change skipped a required approval or rollout; comment is the reason"`

	SinceMs int64 `json:"sinceMs,omitempty" doc:"start of the condition, in ms since 1970"`
	UntilMs int64 `json:"untilMs,omitempty" doc:"expiry of the certificate, latest end of the hold, or end of the incident or outage, in ms since 1970"`
}

// FailedCheck is a problem that a check of the server found.
type FailedCheck struct {
	ID       string       `json:"id" doc:"kind of the problem"`
	Check    string       `json:"check"`
	Severity string       `json:"severity" doc:"warning or error"`
	EN       finding.Text `json:"en"`
	ZH       finding.Text `json:"zh"`
}

// Related is a change in the namespace of an incident.
type Related struct {
	Group    string `json:"group"`
	DataID   string `json:"dataId"`
	Revision uint64 `json:"revision"`
	User     string `json:"user,omitempty"`
	AtMs     int64  `json:"atMs"`
	Change   int64  `json:"change,omitempty" doc:"only in likelyCause; the same for all incidents that one change caused"`

	UndoneInVain bool `json:"undoneInVain,omitempty" doc:"whether the instances kept failing after they had received the undo of this change"`
}

// Condition is an ongoing problem, such as an unhealthy instance. Targets get one message when it begins and one
// when it ends.
type Condition struct {
	Type Type `json:"type"`
	// ID is unique among conditions with the same type and AfterMs.
	ID      string `json:"id"`
	AfterMs int64  `json:"afterMs,omitempty"`
	Item    Item   `json:"item"`
}

// Progress records which events have already been turned into messages. A new leader resumes from there.
type Progress struct {
	// Version increases with each change, so that writes from a former leader are rejected.
	Version uint64 `json:"version"`
	// Cursor is the place after the last stored event that was processed. Stored progress can lack it, and then resumes
	// from Revision, the last change of a configuration that was processed. Revision is only read, and never advances.
	Cursor   *Cursor `json:"cursor,omitempty"`
	Revision uint64  `json:"revision"`
	// FeedMs is the time up to which transient events were processed.
	FeedMs int64 `json:"feedMs,omitempty"`
	// Deferred has the cursors of the targets that lag behind Cursor because their queues were full, by name.
	Deferred map[string]Cursor `json:"deferred,omitempty"`
}

// Cursor is a place in the changes of configurations and in the steps of requests.
type Cursor struct {
	// Position is a position of the feed. A stored cursor can lack it, and then resumes from HistoryNID, the highest ID of
	// a history row that was processed. HistoryNID doesn't advance with Position.
	Position    string `json:"position,omitempty"`
	HistoryNID  int64  `json:"historyNid"`
	RequestStep uint64 `json:"requestStep"`
	// Sent is where a cursor without a position stopped. The changes that it includes are skipped, even if they follow Position.
	Sent LastRow `json:"sent,omitzero"`
}

// LastRow is the highest ID of a history row at some time. The zero value includes no row.
type LastRow struct {
	NID  int64 `json:"nid"`
	AtMs int64 `json:"atMs"`
}

// Includes reports whether a row is from before r. The time counts, because IDs start again if the history is emptied.
func (r LastRow) Includes(nid, modifiedMs int64) bool { return nid <= r.NID && modifiedMs <= r.AtMs }

// Start is where and when a target was created or enabled. It gets no earlier events.
type Start struct {
	Cursor
	AtMs int64 `json:"atMs"`
}
