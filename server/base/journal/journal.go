// Package journal commits all changes of durable state in a single order.
//
// Every change that must not be lost is a Command. Submit returns when the command is durable and applied on
// this node. Commands that arrive while a group is being committed are combined into the next group, which is
// one raft entry with embedded storage or one transaction with MySQL.
package journal

import "context"

// Kind identifies the type of a command. Each domain has its own range, which starts at its constant
// firstKind. Kinds are stored in the log, so their numbers must not change or be reused.
type Kind uint16

// Command is a requested change: its kind and protobuf-encoded body. The submitter has already chosen times,
// IDs and digests, so that applying it is deterministic.
type Command struct {
	Kind Kind
	Body []byte
}

// Result is the result of a command.
type Result struct {
	// Index is the journal position of the command's group: a raft index, or with MySQL the revision after
	// the change.
	Index uint64
	// Outcome is the response of the command's domain. It also reports failed compare-and-set operations.
	Outcome Outcome
}

// Outcome is a domain's response to a command. Err returns a *fault.Error if the command was rejected. A
// rejection is a decision that is the same on every node, not a failure to apply the command.
type Outcome interface {
	Err() error
}

// Change is a change of one row of durable state. Each domain has its own types; the table descriptions in
// server/storage define the corresponding rows.
type Change interface {
	// Size returns the size of the row's content in bytes, or 0 if it has none.
	Size() int
}

// Journal makes commands durable.
type Journal interface {
	// Submit returns the result of cmd when it is durable and applied on this node. After a fault with
	// fault.CodeUnconfirmed, for example because ctx ended first, the command may have taken effect or may still
	// do so. After any other Unavailable fault (no leader) or a Limited fault (full queue), it has no effect.
	Submit(ctx context.Context, cmd Command) (Result, error)
}

// Applier keeps the state in memory and applies commands to it. It is deterministic: the same commands at the
// same indexes produce the same state, results and changes on every node. Calls are serialized.
//
// Applier doesn't create snapshots. Snapshots are copies of the database, which also contains data that is
// not in memory (history). At start, memory is loaded from the database.
type Applier interface {
	// Apply applies the commands of one group and returns the results and changes in the same order. An error
	// means that a command can't be decoded. The node must then stop, because its state is no longer
	// reliable.
	Apply(index uint64, group []Command) ([]Result, []Change, error)
}
