//go:build !failpoint

package failpoint

// Inject does nothing in this build.
func Inject(string) error { return nil }
