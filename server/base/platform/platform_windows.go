package platform

// platform_unix.go has the contracts of these declarations.

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/windows"
)

// The constants of Windows.
const (
	ErrRefused, ErrUnreachable   = windows.WSAECONNREFUSED, windows.WSAEHOSTUNREACH
	TempVariable                 = "TMP"
	ConfigVariable, ConfigFolder = "APPDATA", ""
	DefaultEditor                = "notepad"
	MapGrowsFile                 = true
)

// DiskOf describes the volume of a folder, within the user's quota.
func DiskOf(dir string) (d Disk, err error) {
	if dir, err = filepath.Abs(dir); err != nil {
		return d, err
	}
	path, err := windows.UTF16PtrFromString(strings.TrimSuffix(dir, `\`) + `\`) // the name of a share must end like this
	if err != nil {
		return d, err
	}
	if root, err := windows.UTF16PtrFromString(filepath.VolumeName(dir) + `\`); err == nil && windows.GetDriveType(root) == windows.DRIVE_REMOTE {
		d.Network = "a network drive"
	}
	err = windows.GetDiskFreeSpaceEx(path, &d.Free, &d.Total, nil)
	d.Usable = d.Free
	return d, err
}

// SameVolume reports whether two folders are known to be on the same drive.
func SameVolume(a, b string) bool {
	a, errA := filepath.Abs(a)
	b, errB := filepath.Abs(b)
	return errA == nil && errB == nil && strings.EqualFold(filepath.VolumeName(a), filepath.VolumeName(b))
}

// IsFull reports whether a write failed because the disk or quota is full.
func IsFull(err error) bool {
	return errors.Is(err, windows.ERROR_DISK_FULL) || errors.Is(err, windows.ERROR_HANDLE_DISK_FULL) || errors.Is(err, windows.ERROR_DISK_QUOTA_EXCEEDED)
}

// lock locks one byte far beyond the end of f, because other processes can't read locked bytes.
func lock(f *os.File, flags uint32) error {
	err := windows.LockFileEx(windows.Handle(f.Fd()), flags, 0, 1, 0, &windows.Overlapped{OffsetHigh: 1})
	if errors.Is(err, windows.ERROR_LOCK_VIOLATION) {
		return ErrLocked
	}
	return err
}

// TryLock locks f, or returns ErrLocked.
func TryLock(f *os.File) error {
	return lock(f, windows.LOCKFILE_EXCLUSIVE_LOCK|windows.LOCKFILE_FAIL_IMMEDIATELY)
}

// Unlock releases the lock of TryLock and closes f.
func Unlock(f *os.File) error { return f.Close() }

// IsLocked reports whether a process has locked a file. Windows can't be asked, so IsLocked briefly takes the lock.
func IsLocked(path string) bool {
	f, err := os.Open(path)
	if err != nil {
		return false
	}
	defer f.Close()
	return errors.Is(lock(f, windows.LOCKFILE_FAIL_IMMEDIATELY), ErrLocked)
}

// LockFolder locks a file in the folder, because Windows has no locks for folders.
func LockFolder(dir string) (io.Closer, error) {
	f, err := os.OpenFile(filepath.Join(dir, ".lock"), os.O_RDWR|os.O_CREATE, 0o600)
	if err != nil {
		return nil, err
	}
	if err := lock(f, windows.LOCKFILE_EXCLUSIVE_LOCK); err != nil {
		return nil, errors.Join(err, f.Close())
	}
	return f, nil
}

// SyncDir flushes a folder where the file system allows it, as NTFS does. FlushFileBuffers is only documented for
// files and volumes, so a refusal is not an error.
func SyncDir(dir string) error {
	if d, err := os.OpenFile(dir, os.O_WRONLY|windows.FILE_FLAG_BACKUP_SEMANTICS, 0); err == nil {
		_ = d.Sync()
		return d.Close()
	}
	return nil
}

// CreateScratch creates a file that Windows deletes when it is closed.
func CreateScratch(dir, prefix string) (*os.File, error) {
	path := filepath.Join(cmp.Or(dir, os.TempDir()), prefix+rand.Text())
	return os.OpenFile(path, os.O_RDWR|os.O_CREATE|os.O_EXCL|windows.FILE_FLAG_DELETE_ON_CLOSE, 0o600)
}

// CanName rejects devices such as NUL, colons, which select a stream of another file, and endings that Windows removes.
func CanName(name string) bool {
	return filepath.IsLocal(name) && !strings.ContainsAny(name, "\\:*?\"<>|") && strings.TrimRight(name, ". ") == name
}

// ReleasePages does nothing.
func ReleasePages([]byte) error { return nil }

// CPUTime returns the user and system time of the process.
func CPUTime() time.Duration {
	var start, end, system, user windows.Filetime
	_ = windows.GetProcessTimes(windows.CurrentProcess(), &start, &end, &system, &user) // fails only for invalid arguments
	ticks := func(t windows.Filetime) int64 { return int64(t.HighDateTime)<<32 | int64(t.LowDateTime) }
	return time.Duration(ticks(system)+ticks(user)) * 100
}

// ActAsOwner does nothing, because new files inherit the permissions of their folder.
func ActAsOwner(string) error { return nil }

// Shell runs a command line in cmd.exe, which doesn't understand the quoting of package exec.
func Shell(ctx context.Context, line string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, cmp.Or(os.Getenv("ComSpec"), "cmd.exe"))
	cmd.SysProcAttr = &syscall.SysProcAttr{CmdLine: `cmd.exe /d /s /c "` + line + `"`}
	return cmd
}

// Editor returns a command that opens a file.
func Editor(editor, path string) *exec.Cmd { return Shell(context.Background(), editor+` "`+path+`"`) }

// EnableEscapes turns on escape sequences, which the classic console prints as text.
func EnableEscapes(f *os.File) {
	var mode uint32
	if h := windows.Handle(f.Fd()); windows.GetConsoleMode(h, &mode) == nil {
		_ = windows.SetConsoleMode(h, mode|windows.ENABLE_VIRTUAL_TERMINAL_PROCESSING)
	}
}

// Detach starts a command without a console.
func Detach(cmd *exec.Cmd) {
	cmd.SysProcAttr = &syscall.SysProcAttr{CreationFlags: windows.DETACHED_PROCESS | windows.CREATE_NEW_PROCESS_GROUP}
}

// HasNoReader returns false. Only a write shows that a pipe was closed.
func HasNoReader(*os.File) bool { return false }
