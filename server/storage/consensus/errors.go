package consensus

import "fmt"

// recoveryHint explains to operators how to fix damaged or inconsistent storage.
const recoveryHint = "nothing was changed; restore the data folder from a backup or, in a cluster that has a quorum, " +
	"move the data folder aside and let this node rejoin"

// CorruptError reports a damaged file. The node must not start or continue with it, because acknowledged
// writes may be missing.
type CorruptError struct {
	// File is the path of the damaged file.
	File string
	// Offset is the position of the damaged record or page, in bytes.
	Offset int64
	// Detail describes the damage, for the error message.
	Detail string
}

// Error returns a sentence with the file, the offset and what to do.
func (e *CorruptError) Error() string {
	return fmt.Sprintf("%s is damaged at byte %d: %s; %s", e.File, e.Offset, e.Detail, recoveryHint)
}

// StateError reports that the files of a data folder are intact but inconsistent: one of them was lost or
// replaced by an older copy.
type StateError struct {
	// Dir is the data folder.
	Dir string
	// Detail describes the inconsistency, for the error message.
	Detail string
}

// Error returns a sentence with the folder and what to do.
func (e *StateError) Error() string {
	return fmt.Sprintf("the files in %s are inconsistent: %s; %s", e.Dir, e.Detail, recoveryHint)
}
