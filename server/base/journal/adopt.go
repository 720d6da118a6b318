package journal

// Adopted is the result of importing a row from another server.
type Adopted uint8

// The possible results of an import.
const (
	// AdoptedNew: the row did not exist and was created.
	AdoptedNew Adopted = iota
	// AdoptedSame: an identical row already exists.
	AdoptedSame
	// AdoptedReplaced: a different row existed and was replaced.
	AdoptedReplaced
	// AdoptedConflict: a different row exists and was kept.
	AdoptedConflict
)

// DecideAdoption returns the result of importing a row. `exists` is true if a row with its key exists, `same` if
// that row is identical, and `replace` if a differing row must be replaced.
func DecideAdoption(exists, same, replace bool) Adopted {
	switch {
	case !exists:
		return AdoptedNew
	case same:
		return AdoptedSame
	case replace:
		return AdoptedReplaced
	}
	return AdoptedConflict
}
