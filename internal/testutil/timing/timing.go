// Package timing lets a test check elapsed time only where the machine is known to be idle.
//
// A slow or busy machine must not fail a test whose result is right. If elapsed time is the promise under test, the
// test therefore checks it only in "make test-extended", which sets Env. The rest of the test always runs.
package timing

import (
	"os"
	"time"

	"github.com/nacre-server/nacre/internal/testutil/await"
)

// Env is the environment variable that turns on checks of elapsed time if it is 1.
const Env = "NACRE_TEST_TIMING"

// Enabled reports whether tests check elapsed time.
func Enabled() bool { return os.Getenv(Env) == "1" }

// Limit returns d if tests check elapsed time. Otherwise, it returns a limit that only detects a hang.
func Limit(d time.Duration) time.Duration {
	if Enabled() {
		return d
	}
	return max(d, await.Limit)
}
