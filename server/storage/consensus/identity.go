package consensus

import (
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"hash/crc32"
	"os"
	"path/filepath"
	"strings"

	"github.com/nacre-server/nacre/server/base/atomicfile"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/platform"
)

const (
	lockFile = "nacre.lock"
	nodeFile = "node"
)

// Lock prevents other processes from using a data folder.
type Lock struct{ f *os.File }

// LockDir locks the data folder dir, creating it if necessary. The lock is released by Unlock or when the process
// exits. If another process holds the lock, LockDir returns an Unavailable fault that names the folder and the
// process.
func LockDir(dir string) (*Lock, error) {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, err
	}
	f, err := os.OpenFile(filepath.Join(dir, lockFile), os.O_RDWR|os.O_CREATE, 0o600)
	if err != nil {
		return nil, err
	}
	if err := platform.TryLock(f); err != nil {
		defer f.Close()
		if !errors.Is(err, platform.ErrLocked) {
			return nil, fmt.Errorf("lock %s: %w", f.Name(), err)
		}
		return nil, fault.Wrap(fault.Unavailable, err,
			"the data folder %s is in use by another process%s; stop that process, or set another data-dir. In a container, nacre maintenance on stops the server", dir, holder(f))
	}
	if err := errors.Join(f.Truncate(0), writeAt(f, fmt.Sprintln(os.Getpid()))); err != nil && !platform.IsFull(err) { // the number is only for messages
		f.Close()
		return nil, err
	}
	return &Lock{f}, nil
}

// Unlock releases the folder.
func (l *Lock) Unlock() error {
	// A failure to clear the lock file is harmless, because the process ID in it is only used in error messages.
	_ = l.f.Truncate(0)
	return platform.Unlock(l.f)
}

func writeAt(f *os.File, text string) error {
	_, err := f.WriteAt([]byte(text), 0)
	return err
}

func holder(f *os.File) string {
	b := make([]byte, 32)
	n, _ := f.ReadAt(b, 0)
	if pid := strings.TrimSpace(string(b[:n])); pid != "" {
		return " (number " + pid + ")"
	}
	return ""
}

// nodeID returns the node ID of the data folder. It is stored both in the file "node" and in the log. If only
// one of them contains the ID, because the first start was interrupted or the file was deleted, the ID is
// copied to the other. If neither does, a new ID is created.
func nodeID(dir string, log *logStore) (id string, err error) {
	path := filepath.Join(dir, nodeFile)
	stored, err := log.Get(keyNodeID)
	if err != nil {
		return "", err
	}
	b, err := os.ReadFile(path)
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return "", err
	}
	switch exists := err == nil; {
	case exists:
		if id, err = parseNode(path, b); err != nil {
			return "", err
		}
		if len(stored) > 0 && string(stored) != id {
			return "", &StateError{Dir: dir, Detail: fmt.Sprintf("node ID mismatch: %s contains %s, and %s contains %s", nodeFile, id, logFile, stored)}
		}
	case len(stored) > 0:
		id = string(stored)
	default:
		id = newNodeID()
	}
	if b == nil {
		if err := writeNode(path, id); err != nil {
			return "", err
		}
	}
	if len(stored) == 0 {
		return id, log.Set(keyNodeID, []byte(id))
	}
	return id, nil
}

// NodeID returns the node ID of a data folder that has no log, and creates the ID if there is none. The caller must
// hold the folder's lock.
func NodeID(dir string) (string, error) {
	path := filepath.Join(dir, nodeFile)
	b, err := os.ReadFile(path)
	switch {
	case err == nil:
		return parseNode(path, b)
	case !errors.Is(err, os.ErrNotExist):
		return "", err
	}
	id := newNodeID()
	return id, writeNode(path, id)
}

func newNodeID() string {
	var raw [16]byte
	_, _ = rand.Read(raw[:]) // never fails
	return hex.EncodeToString(raw[:])
}

func nodeSum(id string) string {
	return fmt.Sprintf("%08x", crc32.Checksum([]byte(id), castagnoli))
}

// parseNode parses a node file: "nacre-node 1", the ID and its CRC32C, separated by spaces.
func parseNode(path string, b []byte) (string, error) {
	f := strings.Fields(string(b))
	if len(f) != 4 || f[0] != "nacre-node" || f[1] != "1" || f[3] != nodeSum(f[2]) {
		return "", &CorruptError{File: path, Offset: 0, Detail: "invalid node ID or checksum"}
	}
	return f[2], nil
}

func writeNode(path, id string) error {
	return atomicfile.Write(path, fmt.Appendf(nil, "nacre-node 1 %s %s\n", id, nodeSum(id)))
}
