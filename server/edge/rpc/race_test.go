//go:build race

package rpc

// raceEnabled reports whether the race detector is on, which increases memory use.
const raceEnabled = true
