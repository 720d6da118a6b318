//go:build unix

package platform

import "golang.org/x/sys/unix"

// DisableEcho stops a terminal from showing what is typed. The caller restores the terminal's state.
func DisableEcho(fd int) error {
	state, err := unix.IoctlGetTermios(fd, getTermios)
	if err != nil {
		return err
	}
	state.Lflag &^= unix.ECHO
	return unix.IoctlSetTermios(fd, setTermios, state)
}
