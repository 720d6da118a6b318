//go:build !race

package rawio

import (
	"syscall"
	"unsafe"
)

const sysRead, sysWrite = syscall.SYS_READ, syscall.SYS_WRITE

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
