//go:build !linux || race

package transport

import "syscall"

var sysRead, sysWrite = syscall.Read, syscall.Write

// transfer reads or writes a non-blocking socket. Unlike a raw system call, it is visible to the race detector.
func transfer(call func(int, []byte) (int, error), fd uintptr, p []byte) (int, error) {
	for {
		if n, err := call(int(fd), p); err != syscall.EINTR {
			return max(n, 0), err
		}
	}
}
