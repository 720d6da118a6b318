// Package failpoint injects faults into a node at named points, for tests.
//
// Without the build tag "failpoint" Inject compiles to nothing. With it, the environment variable
// NACRE_FAILPOINTS defines the action of each point:
//
//	NACRE_FAILPOINTS="replica/after-log-write=exit@17,replica/before-image-write=sleep:100ms"
//
// Actions are exit (kills the process immediately, like SIGKILL), panic, error (Inject returns an error) and
// sleep:DURATION. The suffix @N limits the action to the N-th call, %N to every N-th call.
//
// Points with the prefix "bug/" are deliberate bugs, with which e2e/torture verifies that it detects them.
//
// With the same tag, NACRE_TEST_TRACE=1 makes a node write down what it observes of applications. e2e/rehearsal/trace.sh
// turns that into the traces that server/ops/incidents replays.
package failpoint
