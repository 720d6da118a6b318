//go:build race

package rpc

// racing reports whether the race detector is on, which increases memory use.
const racing = true
