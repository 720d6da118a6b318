//go:build !race

package transport

import (
	"syscall"
	"unsafe"
)

const sysRead, sysWrite = syscall.SYS_READ, syscall.SYS_WRITE

// transfer reads or writes a non-blocking socket without notifying the scheduler. On an idle server, the
// notification wakes the runtime's monitor thread, which costs more than the rest of a heartbeat.
func transfer(call, fd uintptr, p []byte) (int, error) {
	for {
		n, _, errno := syscall.RawSyscall(call, fd, uintptr(unsafe.Pointer(unsafe.SliceData(p))), uintptr(len(p)))
		switch errno {
		case 0:
			return int(n), nil
		case syscall.EINTR:
		default:
			return 0, errno
		}
	}
}
