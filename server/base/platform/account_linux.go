package platform

import (
	"errors"
	"io/fs"
	"os"
	"runtime"
	"syscall"

	"golang.org/x/sys/unix"
)

// OwnerOf returns the user and group that own a file. It returns false on other systems than Linux.
func OwnerOf(info fs.FileInfo) (Account, bool) {
	st, ok := info.Sys().(*syscall.Stat_t)
	if !ok {
		return Account{}, false
	}
	return Account{UID: int(st.Uid), GID: int(st.Gid)}, true
}

// Denies reports whether the system is known to deny the account an access to a path. The kernel decides, so parent folders and
// ACLs count. Only root can find this out for another user.
func (a Account) Denies(path string, access Access) bool {
	if a.UID == os.Getuid() {
		return isDenied(path, access)
	}
	denied := make(chan bool)
	go func() {
		// These system calls change only the calling thread. It is never unlocked, so it ends with the goroutine.
		runtime.LockOSThread()
		uid, gid := uintptr(a.UID), uintptr(a.GID)
		if unix.Setgroups(a.Groups) != nil {
			denied <- false
			return
		}
		_, _, errGroup := unix.RawSyscall(unix.SYS_SETRESGID, gid, gid, gid)
		_, _, errUser := unix.RawSyscall(unix.SYS_SETRESUID, uid, uid, uid)
		denied <- errGroup == 0 && errUser == 0 && isDenied(path, access)
	}()
	return <-denied
}

func isDenied(path string, access Access) bool {
	err := unix.Access(path, uint32(access))
	return errors.Is(err, unix.EACCES) || errors.Is(err, unix.EROFS)
}
