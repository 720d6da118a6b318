package netx

import (
	"fmt"
	"syscall"
)

// spareFiles is the number of files that the process needs besides connections.
const spareFiles = 256

// CheckFileLimit returns an error if the process can't open this number of connections. The Go runtime has
// already raised the limit of open files to the hard limit.
func CheckFileLimit(connections int) error {
	var limit syscall.Rlimit
	if err := syscall.Getrlimit(syscall.RLIMIT_NOFILE, &limit); err != nil {
		return err
	}
	if need := uint64(connections + spareFiles); limit.Cur < need {
		return fmt.Errorf("%d connections need %d open files, the limit is %d", connections, need, limit.Cur)
	}
	return nil
}
