// Package serving decides what a node serves. A node asks a listener to replace a content only after it has confirmed
// that it is up to date, and it keeps answering reads unless it knows a better node.
//
// Storage and cluster supply Facts, a Confirmer adds how recent the node's data is, and Decide turns them into a
// Verdict. app/DESIGN.md has the rule as a table.
package serving

import (
	"cmp"

	"github.com/nacre-server/nacre/server/base/fault"
)

// State says how far a node can trust its data.
type State uint8

// The states of a node. The first one that matches applies.
const (
	// Closed means that the node has no data, or must not use it.
	Closed State = iota
	// Current means that the node was recently confirmed to be up to date, or is a single server.
	Current
	// Behind means that the node can't get a confirmation, although another node can.
	Behind
	// Unverified means that the node has had no confirmation since its start, so its data may be very old.
	Unverified
	// Outage means that the node has had no recent confirmation, and knows no better node.
	Outage
)

// Facts is what a node knows about itself. An error is nil unless its condition holds, and then describes it.
type Facts struct {
	Data
	Confirmation
	Health
}

// Data has the facts that say whether a node may use its data at all.
type Data struct {
	// Starting is set until the node accepts requests.
	Starting bool
	// Excluded means that the node was removed, or that its data conflicts with that of other nodes.
	Excluded error
	// Loading means that the node's memory doesn't have the stored data or the clients of the other nodes yet.
	Loading error
	// ShutOut means that the node hasn't joined since its start, and that it is rejected or can't look up its members.
	// It is also set while most members serve with another cluster key.
	ShutOut error
	// Restore means that the node is empty, and may have to wait for a restore.
	Restore error
	// Single is set for a server that is not part of a cluster.
	Single bool
}

// Confirmation has the results of a node's checks that it is up to date.
type Confirmation struct {
	// Ever is set if a check has succeeded since the start, and Recent if such a check began in the last five seconds.
	Ever, Recent bool
	// Failure is the error of the last check.
	Failure error
	// PeerIsCurrent is set if another node was confirmed after a check had failed here, and a later check has failed, too.
	PeerIsCurrent bool
}

// Health has the facts that have no effect on the state or on reads. Callers that need only those may leave it empty.
type Health struct {
	// Stopping is set while the node still serves, but wants no new clients.
	Stopping bool
	// Folder means that the data folder is lost or full.
	Folder error
	// Storage means that the raft group or the database accepts no writes from this node.
	Storage error
	// Pending means that the node waits for its vote, or for the first administrator.
	Pending error
	// Unwritable is any other reason for which writes fail.
	Unwritable error
	// UsesRaft is set for embedded storage.
	UsesRaft bool
	// OthersWork is set if the rest of the cluster is known to accept writes without this node.
	OthersWork bool
	// Unchanged is set if the node was ready with the same version and settings before it started.
	Unchanged bool
}

// Verdict says what a node serves. Each error is nil if the node serves that kind of request, and otherwise the reason.
type Verdict struct {
	State State
	// Clients applies to all requests that need data. It is the only condition of requests for service discovery.
	Clients error
	// Reads applies to reads of configurations, listen requests and notifications, and to the admission of gRPC clients.
	Reads error
	// Missing applies to the answer that a configuration doesn't exist, which applications take for a deletion.
	Missing error
	// Writes is set if a write must not wait for the storage, because its sender has a better chance on another node.
	Writes error
	// Ready is the result of /readyz, which the dashboard and doctor show, too.
	Ready error
	// ReadyForReads is the result of /readyz?for=reads. It is either nil or equal to Ready.
	ReadyForReads error
	// Redirect is set if connected clients may miss changes here, or can only write elsewhere, and should try other nodes.
	Redirect bool
}

// ErrStarting is the reason of a node whose ports are open, but which doesn't accept requests yet.
var ErrStarting error = fault.New(fault.Unavailable, "the server is starting; try again in a moment, or use another node")

var (
	errStopping   error = fault.New(fault.Unavailable, "the server is stopping")
	errBehind     error = fault.New(fault.Unavailable, "this node may be out of date, and another node is up to date; use another node")
	errUnverified error = fault.New(fault.Unavailable, "this node has not caught up since its start, and may be out of date; try again or use another node")
)

// Decide returns what a node with these facts serves. It doesn't allocate for a healthy node.
func Decide(f Facts) Verdict {
	v := Verdict{Clients: cmp.Or(f.Excluded, f.Loading, f.ShutOut, f.Restore, when(f.Starting, ErrStarting))}
	switch {
	case v.Clients != nil:
		v.State = Closed
		v.Reads = v.Clients
		v.Missing = v.Clients
	case f.Single || f.Recent:
		v.State = Current
	case f.PeerIsCurrent:
		v.State = Behind
		v.Reads = errBehind
		v.Missing = errBehind
		v.Writes = f.Storage
	case !f.Ever:
		v.State = Unverified
		v.Missing = errUnverified
		v.Writes = f.Storage
	default:
		v.State = Outage
	}
	v.Ready = whyNotReady(&f, &v)
	if !wantsReaders(&f, v.State) {
		v.ReadyForReads = v.Ready
	}
	// A node without a leader can't know whether the others have one. Nodes on a database usually lose it together.
	hasNoLeader := f.UsesRaft && f.Storage != nil
	v.Redirect = f.PeerIsCurrent || hasNoLeader || f.ShutOut != nil || f.OthersWork
	return v
}

// whyNotReady returns the reason that an operator must deal with first.
func whyNotReady(f *Facts, v *Verdict) error {
	if f.Stopping {
		return errStopping
	}
	// A node whose checks are only slow has no failure, and stays ready.
	failure := when(v.State == Outage || v.State == Behind, f.Failure)
	cause := cmp.Or(f.Folder, f.Excluded, f.Loading, f.ShutOut, f.Storage, f.Pending, f.Restore, f.Unwritable, failure)
	switch {
	case cause == nil:
		return v.Missing
	case v.State == Behind:
		return fault.Wrap(fault.Unavailable, cause, "%s; another node is up to date, so this one serves no configurations", fault.TextOf(cause))
	case f.OthersWork && f.Storage != nil:
		return fault.Wrap(fault.Unavailable, cause, "%s; the other nodes accept writes", fault.TextOf(cause))
	}
	return cause
}

// wantsReaders reports whether a load balancer should send clients to the node, even if it refuses writes.
func wantsReaders(f *Facts, s State) bool {
	switch {
	case f.Stopping || s == Closed || s == Behind:
		return false
	case f.Pending != nil && f.Storage == nil: // in an outage, the node would wait in vain
		return false
	case s == Unverified: // otherwise, a rolling update would go on to stop the next node
		return f.Unchanged
	}
	return true
}

func when(condition bool, err error) error {
	if condition {
		return err
	}
	return nil
}
