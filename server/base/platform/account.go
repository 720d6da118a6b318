package platform

// Account is a user of the system with its groups.
type Account struct {
	UID, GID int
	// Groups are the supplementary groups.
	Groups []int
}

// Access is a set of permissions for a file or folder.
type Access uint32

// The permissions have the values of access(2). Listing a folder needs MayRead and MayEnter.
const (
	MayEnter Access = 1 << iota
	MayWrite
	MayRead
)
