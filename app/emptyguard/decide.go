package emptyguard

import "github.com/nacre-server/nacre/server/domain/timeline/facts"

// Phase says what a node serves.
type Phase uint8

// The phases of a node.
const (
	// Waiting nodes refuse all clients.
	Waiting Phase = iota
	// Looking nodes serve everything, and keep looking for backups, because they have never had data.
	Looking
	// Doubting nodes serve, but never say that a configuration doesn't exist.
	Doubting
	// Settled nodes have had data, or know of a restore or the decision to start empty.
	Settled
)

// Cause is the reason why a node waits or doubts.
type Cause uint8

// The causes of a Verdict.
const (
	// NoCause means that nothing suggests a loss.
	NoCause Cause = iota
	// EarlierBackup means that a backup may have data that the server lacks.
	EarlierBackup
	// UnreadableFolder means that backup-dir can't be read.
	UnreadableFolder
	// SilentMember means that a member hasn't reported whether it has backups, or that its data hasn't arrived.
	SilentMember
)

// Facts is what a node knows.
type Facts struct {
	Node
	Shared
	Survey
}

// Node has what a node knows of itself.
type Node struct {
	// HasBackupDir is set if the node has a backup folder that can outlast its data folder, which the default one can't.
	// Clustered is set unless it is a standalone server.
	HasBackupDir, Clustered bool
	// WasReady is set if an earlier process has served clients from this data folder.
	WasReady bool
	// HasWaited and HasSettled are what the data folder records.
	HasWaited, HasSettled bool
	// Serves is set once this process has admitted clients.
	Serves bool
	// SawBackup is set once this process has waited for a restore. A mount or a peer may be away for a moment, so only a
	// restart notices that the backups were removed.
	SawBackup bool
	// FoundLate is set if a node that has had data has found the backup of a predecessor; see lateLook.
	FoundLate bool
}

// Shared has what the data of the server or cluster shows.
type Shared struct {
	// HasData is set unless a backup would be empty. HadClients is set if clients have used it, if only for discovery.
	HasData, HadClients bool
	// These are set if the facts.Fact of the same name is stored.
	Waited, Started, HadData, Doubted, Opened bool
}

// Survey has what a look into the backup folders has found.
type Survey struct {
	// Backup is set if a backup may have data. Predates is set if it can't be one that this server took itself.
	Backup, Predates bool
	// Unreadable is set if a backup folder can't be read. A folder that doesn't exist is merely empty.
	Unreadable bool
	// MemberIsSilent is set if a report is missing, and PeerIsSettled if another node is Settled.
	MemberIsSilent, PeerIsSettled bool
	// CaughtUp is set if, after that look, this node had every change that any node has acknowledged.
	CaughtUp bool
}

// Verdict says what a node does.
type Verdict struct {
	Phase Phase
	Cause Cause
	// Share is the fact that the node must store for its restarts and its peers, or "".
	Share facts.Fact
}

// Decide returns the verdict for a node with these facts.
func Decide(f Facts) Verdict {
	if f.mayWait() && !f.isDecided() && !f.followsPeer() {
		if cause := f.causeToWait(); cause != NoCause {
			return Verdict{Phase: Waiting, Cause: cause, Share: facts.Waited}
		}
	}
	switch {
	case f.Doubted && !f.Opened:
		return Verdict{Phase: Doubting, Cause: EarlierBackup}
	case f.FoundLate && !f.Opened:
		return Verdict{Phase: Doubting, Cause: EarlierBackup, Share: facts.Doubted}
	case f.isDecided():
		return Verdict{Phase: Settled, Share: f.hadData()}
	case f.followsPeer():
		return Verdict{Phase: Settled, Share: f.start()}
	case f.Backup && (!f.HasData || f.Predates):
		// A node that lags may see the first backup of its own cluster, so its doubt ends when it has caught up.
		return Verdict{Phase: Doubting, Cause: EarlierBackup, Share: factIf(f.CaughtUp, facts.Doubted)}
	case f.Unreadable && !f.HasData && !f.HadClients:
		return Verdict{Phase: Doubting, Cause: UnreadableFolder}
	case f.Unreadable:
		return Verdict{Phase: Looking, Cause: UnreadableFolder, Share: f.start()}
	case f.HasData && !f.isInterrupted():
		return Verdict{Phase: Settled, Share: f.hadData()}
	}
	return Verdict{Phase: Looking, Share: f.start()}
}

// isDecided reports whether the verdict needs no Survey, so that a server in use depends on neither its peers nor a mount.
// A node that gets its first data while it serves looks once more, because backups may have arrived just before.
func (f Facts) isDecided() bool {
	return f.Opened || f.Doubted || f.HadData || f.HasSettled || f.HasData && !f.Serves && !f.isInterrupted()
}

// isInterrupted reports whether a wait has begun and not ended, so that any data may be from an incomplete restore.
func (f Facts) isInterrupted() bool { return (f.HasWaited || f.Waited) && !f.Started }

// followsPeer reports whether another node has decided for this one. A restore through it must have arrived in full.
func (f Facts) followsPeer() bool { return f.PeerIsSettled && (f.CaughtUp || !f.isInterrupted()) }

// mayWait reports whether refusing clients stops nothing that worked.
func (f Facts) mayWait() bool {
	return !f.Serves && !f.Started && (f.isInterrupted() || !f.HadClients)
}

func (f Facts) causeToWait() Cause {
	switch {
	case f.Backup || f.SawBackup:
		return EarlierBackup
	case f.Unreadable:
		return UnreadableFolder
	case f.MemberIsSilent && f.needsAllReports(), f.PeerIsSettled:
		return SilentMember
	}
	return NoCause
}

// needsAllReports reports whether a silent member keeps this node from serving. It never stops a cluster that is in
// use, or one that takes no backups.
func (f Facts) needsAllReports() bool {
	if f.WasReady {
		return f.HasWaited
	}
	return f.isInterrupted() || f.HasBackupDir
}

// start returns facts.Started if this node ends a wait, or decides for its cluster, whose nodes restart at different times.
// A node without backup-dir may serve without all reports, so it only ends a wait that it took part in.
func (f Facts) start() facts.Fact {
	endsWait := f.isInterrupted() && (f.HasBackupDir || !f.Serves)
	return factIf(endsWait || f.Clustered && f.HasBackupDir, facts.Started)
}

// hadData returns facts.HadData if the cluster must remember its data. Nodes on a database may all lose their own records.
func (f Facts) hadData() facts.Fact {
	return factIf(f.HasData && !f.isInterrupted() && !f.Opened && f.Clustered && f.HasBackupDir, facts.HadData)
}

func factIf(condition bool, f facts.Fact) facts.Fact {
	if condition {
		return f
	}
	return ""
}
