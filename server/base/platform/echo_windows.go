package platform

import "golang.org/x/sys/windows"

// DisableEcho stops a console from showing what is typed. The caller restores the console's state.
func DisableEcho(fd int) error {
	var mode uint32
	if err := windows.GetConsoleMode(windows.Handle(fd), &mode); err != nil {
		return err
	}
	return windows.SetConsoleMode(windows.Handle(fd), mode&^windows.ENABLE_ECHO_INPUT)
}
