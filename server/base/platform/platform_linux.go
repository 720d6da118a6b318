package platform

import (
	"fmt"
	"os"
	"strings"

	"golang.org/x/sys/unix"
)

// These requests of ioctl read and change the state of a terminal.
const (
	getTermios = unix.TCGETS
	setTermios = unix.TCSETS
)

// networkFileSystems maps the magic numbers of network file systems to their names.
var networkFileSystems = map[uint32]string{0x6969: "NFS", 0xff534d42: "CIFS", 0xfe534d42: "SMB", 0x517b: "SMB"}

func networkName(st *unix.Statfs_t) string { return networkFileSystems[uint32(st.Type)] }

// IsLocked reports whether a process has locked a file with TryLock. It doesn't try to lock the file, because that
// could prevent a server from starting.
func IsLocked(path string) bool {
	var st unix.Stat_t
	if unix.Stat(path, &st) != nil {
		return false
	}
	locks, err := os.ReadFile("/proc/locks")
	return err == nil && strings.Contains(string(locks), fmt.Sprintf(":%d 0 EOF", st.Ino))
}
