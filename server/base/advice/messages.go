// Package advice defines the server's messages that advise a command. The server doesn't know how it was addressed, so
// the command line takes these commands apart, and prints them with the target of its call.
package advice

// Formats of errors and warnings. Command lines of other versions recognize them, so their wording is an interface.
const (
	// UndoesUndo takes a revision and a key.
	UndoesUndo = "this undoes an undo: revision %d of %s was itself a rollback or restore, so the version that it replaced comes back; " +
		"to go back further, name a revision from nacre history with --to"
	// ChangedTogether takes a data ID, a namespace and the number of a change.
	ChangedTogether = "%s was changed together with other configurations, which stay as they are; nacre rollback -n %s --change %d undoes all"
	// Recreated takes a revision and a key.
	Recreated = "this would undo an undo: revision %d brought %s back after its deletion; nacre rm %[2]s deletes it again; " +
		"to go back further, name a revision from nacre history with --to"
	// Created takes a key.
	Created = "%s did not exist on this server just before its last change, which created it; nacre rm %[1]s deletes it"
)
