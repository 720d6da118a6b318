//go:build unix

package platform

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

const (
	// ErrRefused and ErrUnreachable are errors of connection attempts.
	ErrRefused, ErrUnreachable = syscall.ECONNREFUSED, syscall.EHOSTUNREACH
	// TempVariable is the environment variable that names the temporary folder.
	TempVariable = "TMPDIR"
	// ConfigVariable is the environment variable that names the parent of ConfigFolder, which has the settings of a
	// user's programs.
	ConfigVariable, ConfigFolder = "HOME", ".config"
	// DefaultEditor is the editor for users who have not chosen one.
	DefaultEditor = "vi"
	// MapGrowsFile is true if a file must be as large as its memory map.
	MapGrowsFile = false
)

// DiskOf describes the file system of a folder.
func DiskOf(dir string) (Disk, error) {
	var st unix.Statfs_t
	if err := unix.Statfs(dir, &st); err != nil {
		return Disk{}, err
	}
	block := uint64(st.Bsize)
	d := Disk{Total: st.Blocks * block, Free: st.Bavail * block, Inodes: st.Files, FreeInodes: st.Ffree, Network: networkName(&st)}
	if d.Usable = d.Free; os.Geteuid() == 0 {
		d.Usable = st.Bfree * block
	}
	return d, nil
}

// SameVolume reports whether two folders are known to be on the same file system.
func SameVolume(a, b string) bool {
	var first, second unix.Stat_t
	return unix.Stat(a, &first) == nil && unix.Stat(b, &second) == nil && first.Dev == second.Dev
}

// IsFull reports whether a write failed because the disk or quota is full.
func IsFull(err error) bool { return errors.Is(err, syscall.ENOSPC) || errors.Is(err, syscall.EDQUOT) }

// TryLock locks f until it is closed or the process exits. It returns ErrLocked instead of waiting.
func TryLock(f *os.File) error {
	err := unix.Flock(int(f.Fd()), unix.LOCK_EX|unix.LOCK_NB)
	if errors.Is(err, unix.EWOULDBLOCK) {
		return ErrLocked
	}
	return err
}

// Unlock releases the lock of TryLock and closes f. Closing alone leaves the lock to a child process that is
// just starting, because that shares all open files until it runs its program.
func Unlock(f *os.File) error {
	return errors.Join(unix.Flock(int(f.Fd()), unix.LOCK_UN), f.Close())
}

// LockFolder waits for the lock of a folder. Closing the result releases it.
func LockFolder(dir string) (io.Closer, error) {
	f, err := os.Open(dir)
	if err != nil {
		return nil, err
	}
	if err := unix.Flock(int(f.Fd()), unix.LOCK_EX); err != nil {
		return nil, errors.Join(err, f.Close())
	}
	return f, nil
}

// SyncDir syncs a folder, which makes new, renamed and deleted files in it durable.
func SyncDir(dir string) error {
	d, err := os.Open(dir)
	if err != nil {
		return err
	}
	return errors.Join(d.Sync(), d.Close())
}

// CreateScratch creates a private file in dir that disappears when it is closed or the process exits.
func CreateScratch(dir, prefix string) (*os.File, error) {
	f, err := os.CreateTemp(dir, prefix)
	if err != nil {
		return nil, err
	}
	if err := os.Remove(f.Name()); err != nil {
		return nil, errors.Join(err, f.Close())
	}
	return f, nil
}

// CanName reports whether a file or folder can have exactly this name.
func CanName(name string) bool { return filepath.IsLocal(name) }

// ReleasePages removes mapped pages of a file from the memory of this process.
func ReleasePages(mapped []byte) error { return unix.Madvise(mapped, unix.MADV_DONTNEED) }

// CPUTime returns the user and system time of the process.
func CPUTime() time.Duration {
	var u syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &u) // fails only for invalid arguments
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

// ActAsOwner switches a process that runs as root to the owner of a data folder. Otherwise it would create files
// there that the server can't open.
func ActAsOwner(dir string) error {
	info, err := os.Stat(dir)
	if os.Geteuid() != 0 || err != nil {
		return nil // if the folder can't be read, the command reports it
	}
	owner, ok := info.Sys().(*syscall.Stat_t)
	if !ok || owner.Uid == 0 {
		return nil
	}
	gid := int(owner.Gid)
	if err := errors.Join(syscall.Setgroups([]int{gid}), syscall.Setgid(gid), syscall.Setuid(int(owner.Uid))); err != nil {
		return fmt.Errorf("continue as the owner of %s: %w", dir, err)
	}
	return nil
}

// Shell returns a command that runs a command line. On a system without a shell, such as the container image, the line
// can only be a program with arguments, which may be quoted.
func Shell(ctx context.Context, line string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, "sh", "-c", line)
	if cmd.Err == nil {
		return cmd
	}
	words := shellWord.FindAllString(line, -1)
	if len(words) == 0 || strings.TrimSpace(shellWord.ReplaceAllString(line, "")) != "" {
		cmd.Err = errors.New("this system has no shell (sh): use a program with arguments, without pipes, variables or redirections")
		return cmd
	}
	for i, word := range words {
		words[i] = shellQuotes.ReplaceAllString(word, "$1$2")
	}
	return exec.CommandContext(ctx, words[0], words[1:]...)
}

var (
	// shellWord matches a word in which a shell would only remove quotes.
	shellWord   = regexp.MustCompile(`(?:'[^']*'|"[^"$\\\x60]*"|[^\s'"$\\\x60|&;<>()*~#])+`)
	shellQuotes = regexp.MustCompile(`'([^']*)'|"([^"]*)"`)
)

// Editor returns a command that opens a file. The editor is a command line, so it may have arguments.
func Editor(editor, path string) *exec.Cmd {
	// The trap keeps Ctrl+C in the editor from killing the shell.
	return exec.Command("sh", "-c", "trap : INT; "+editor+` "$@"`, "sh", path)
}

// EnableEscapes makes the terminal of f, if it has one, interpret escape sequences such as colors.
func EnableEscapes(*os.File) {}

// Detach keeps the signals of this process's terminal and process group away from a command.
func Detach(cmd *exec.Cmd) { cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} }

// HasNoReader reports whether f is a pipe or terminal whose other end was closed.
func HasNoReader(f *os.File) bool {
	state := []unix.PollFd{{Fd: int32(f.Fd()), Events: unix.POLLOUT}}
	_, err := unix.Poll(state, 0)
	return err == nil && state[0].Revents&(unix.POLLERR|unix.POLLHUP) != 0
}
