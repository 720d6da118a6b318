//go:build !failpoint

package failpoint

// Inject does nothing in this build.
func Inject(string) error { return nil }

// CanTrace guards the calls of Trace, so that they compile to nothing in this build.
const CanTrace = false

// Trace does nothing in this build.
func Trace(int64, ...any) {}
