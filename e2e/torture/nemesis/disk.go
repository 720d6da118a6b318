package nemesis

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/nacre-server/nacre/e2e/torture/history"
	"github.com/nacre-server/nacre/e2e/torture/lab"
	"github.com/nacre-server/nacre/e2e/torture/load"
)

// The Raft log and the SQLite database in a node's data folder.
const (
	logFile   = "raft.db"
	imageFile = "nacre.db"
)

// trace attaches strace to a node and alters the results of its fsync calls as specified by `inject`. Call the
// returned function to detach.
func trace(node *lab.Node, inject string) (detach func(), err error) {
	pid := strconv.Itoa(node.PID())
	cmd := exec.Command("strace", "-f", "-qq", "-o", "/dev/null", "-p", pid, "-e", "trace=fdatasync,fsync", "-e", "inject=fdatasync,fsync:"+inject)
	if err := cmd.Start(); err != nil {
		return nil, err
	}
	detach = func() {
		_ = cmd.Process.Signal(os.Interrupt)
		_ = cmd.Wait()
	}
	if err := eventually(load.Hang, func(context.Context) error { return traced(pid) }); err != nil {
		detach()
		return nil, err
	}
	return detach, nil
}

// traced returns nil if strace has attached to all threads of a process, or the process has ended.
func traced(pid string) error {
	threads, _ := filepath.Glob("/proc/" + pid + "/task/*/status") // fails only for a bad pattern
	for _, path := range threads {
		if status, err := os.ReadFile(path); err == nil && strings.Contains(string(status), "TracerPid:\t0\n") {
			return errors.New("strace can't attach to the node")
		}
	}
	return nil
}

// fsyncError makes fsync fail on a node. The node must then exit.
func (n *Nemesis) fsyncError(f *history.Fault) error {
	node := n.pick(f)
	if _, err := exec.LookPath("strace"); err != nil {
		f.Text = "by a failpoint, because strace is not installed"
		node.Kill()
		if err := node.Start(fmt.Sprintf("replica/before-log-write=error@%d", n.writes(50+n.choose(f, 150)))); err != nil {
			return err
		}
	} else {
		f.Text = "EIO"
		detach, err := trace(node, fmt.Sprintf("error=EIO:when=%d+", n.writes(1+n.choose(f, 50))))
		if err != nil {
			return err
		}
		defer detach()
	}
	if err := ended(node, n.Limit(20*time.Second)); err != nil {
		return fmt.Errorf("node %d after a failed fsync: %w", node.ID, err)
	}
	return node.Start()
}

// fsyncSlow delays fsync on a majority of the nodes.
func (n *Nemesis) fsyncSlow(f *history.Fault) error {
	delay := time.Duration(100+n.choose(f, 200)) * time.Millisecond
	ids := n.Lab.IDs()
	for majority := len(ids)/2 + 1; len(ids) > majority; {
		at := n.choose(f, len(ids))
		ids = slices.Delete(ids, at, at+1)
	}
	f.Nodes, f.Text = ids, fmt.Sprintf("%v each", delay)
	for _, id := range f.Nodes {
		detach, err := trace(n.Lab.Node(id), fmt.Sprintf("delay_enter=%d", delay.Microseconds()))
		if err != nil {
			return err
		}
		defer detach()
	}
	// If a thread is in a system call when strace attaches, only its next call is delayed. So wait until
	// all threads are affected.
	sleep(time.Second)
	f.CutFrom, f.Delay = n.Rec.Now(), int64(delay)
	sleep(n.seconds(f, 3, 5))
	f.CutUntil = n.Rec.Now()
	return nil
}

// diskFull fills the file system of a node's data for some seconds.
func (n *Nemesis) diskFull(f *history.Fault) error {
	node := n.pick(f)
	d := n.seconds(f, 2, 5)
	f.Text, f.Full = fmt.Sprintf("for %.1f s", d.Seconds()), true
	free, err := fill(node.Dir)
	if err != nil {
		return err
	}
	sleep(d)
	if err := free(); err != nil {
		return err
	}
	if !node.Running() {
		return errors.Join(fmt.Errorf("node %d exited because its disk was full: %s", node.ID, node.Tail(1)), node.Start())
	}
	return nil
}

// fill fills the file system of a folder until free is called.
func fill(dir string) (free func() error, err error) {
	file, err := os.Create(filepath.Join(dir, "filler"))
	if err != nil {
		return nil, err
	}
	defer file.Close()
	for block := make([]byte, 1<<20); len(block) > 0; {
		if _, err := file.Write(block); errors.Is(err, syscall.ENOSPC) {
			block = block[:len(block)/2]
		} else if err != nil {
			return nil, err
		}
	}
	return func() error { return os.Remove(file.Name()) }, nil
}

// tornTail removes the last bytes of the database's write-ahead log, as if the machine had stopped during a
// write. The node can restore them from its Raft log.
func (n *Nemesis) tornTail(f *history.Fault) error {
	node := n.pick(f)
	node.Kill()
	if err := node.Save(); err != nil {
		return err
	}
	name := filepath.Join(node.Dir, imageFile+"-wal")
	info, err := os.Stat(name)
	if err != nil {
		return err
	}
	by := min(int64(1+n.choose(f, 20_000)), info.Size())
	f.Text = fmt.Sprintf("%d bytes of %s-wal", by, imageFile)
	if err := os.Truncate(name, info.Size()-by); err != nil {
		return err
	}
	return n.startOrRefuse(f, node)
}

// bitFlip changes one bit of a node's Raft log.
func (n *Nemesis) bitFlip(f *history.Fault) error {
	node := n.pick(f)
	node.Kill()
	if err := node.Save(); err != nil {
		return err
	}
	file, err := os.OpenFile(filepath.Join(node.Dir, logFile), os.O_RDWR, 0)
	if err != nil {
		return err
	}
	defer file.Close()
	info, err := file.Stat()
	if err != nil {
		return err
	}
	// Most of the file is unused. So prefer a byte that isn't zero.
	rnd := rand.New(rand.NewPCG(uint64(n.choose(f, 1<<30)), 0))
	b := make([]byte, 1)
	for {
		at := rnd.Int64N(info.Size())
		if _, err := file.ReadAt(b, at); err != nil {
			return err
		}
		if b[0] == 0 && rnd.IntN(200) > 0 {
			continue
		}
		b[0] ^= 1 << rnd.IntN(8)
		if _, err := file.WriteAt(b, at); err != nil {
			return err
		}
		f.Text = fmt.Sprintf("byte %d of %s", at, logFile)
		return n.startOrRefuse(f, node)
	}
}

// oldCopy replaces files with copies that are a few seconds old. In a cluster, it replaces all of a node's data. On
// a single node, it replaces only the Raft log.
func (n *Nemesis) oldCopy(f *history.Fault) error {
	node := n.pick(f)
	node.Kill()
	if err := node.Save(); err != nil {
		return err
	}
	if err := node.Start(); err != nil {
		return err
	}
	ctx, cancel := within(n.Limit(recovery))
	err := node.WaitReady(ctx)
	cancel()
	if err != nil {
		return err
	}
	sleep(n.seconds(f, 2, 4))
	node.Kill()
	if len(n.Lab.IDs()) > 1 {
		f.Text = "all files"
		if err := node.Restore(); err != nil {
			return err
		}
		return n.startOrRefuse(f, node)
	}
	f.Text = logFile
	newer := node.Dir + ".newer"
	if err := os.RemoveAll(newer); err != nil {
		return err
	}
	if err := os.CopyFS(newer, os.DirFS(node.Dir)); err != nil {
		return err
	}
	if err := node.Restore(logFile); err != nil {
		return err
	}
	if refused, err := n.refuses(node); err != nil || !refused {
		return errors.Join(err, fmt.Errorf("node %d started with an older %s than its %s", node.ID, logFile, imageFile))
	}
	f.Text += ", refused"
	if err := node.Wipe(); err != nil {
		return err
	}
	if err := os.CopyFS(node.Dir, os.DirFS(newer)); err != nil {
		return err
	}
	return node.Start()
}

// refuses starts a node and reports whether it exits because of damaged data. Its log must say so.
func (n *Nemesis) refuses(node *lab.Node) (bool, error) {
	if err := node.Start(); err != nil {
		return false, err
	}
	ctx, cancel := within(n.Limit(recovery))
	defer cancel()
	err := node.WaitReady(ctx)
	switch {
	case err == nil:
		return false, nil
	case !errors.Is(err, lab.ErrEnded):
		return false, err
	}
	if text := node.Tail(5); !strings.Contains(text, "is damaged") && !strings.Contains(text, "are inconsistent") {
		return false, fmt.Errorf("node %d exited without naming the damaged data: %s", node.ID, text)
	}
	return true, nil
}

// startOrRefuse starts a node whose data was changed. The node may recover the data or refuse to start. If it
// refuses, startOrRefuse starts it again: with an empty folder in a cluster, or with its original data if it
// is the only node.
func (n *Nemesis) startOrRefuse(f *history.Fault, node *lab.Node) error {
	refused, err := n.refuses(node)
	if err != nil || !refused {
		if err == nil {
			f.Text += ", recovered"
		}
		return err
	}
	f.Text += ", refused"
	changed := n.supervise(node)
	node.Kill()
	if len(n.Lab.IDs()) > 1 {
		err = node.Wipe()
	} else {
		err = node.Restore()
	}
	return errors.Join(changed, err, node.Start())
}

// supervise restarts a node that has refused its data, as systemd does. Each start must refuse, and change no file.
func (n *Nemesis) supervise(node *lab.Node) error {
	const restarts = 3
	before, err := node.Checksums()
	if err != nil {
		return err
	}
	for i := range restarts {
		if refused, err := n.refuses(node); !refused {
			return errors.Join(err, fmt.Errorf("node %d no longer refuses its data after %d restarts", node.ID, i+1))
		}
	}
	after, err := node.Checksums()
	for _, name := range slices.Sorted(maps.Keys(after)) {
		if sum, ok := before[name]; !ok || sum != after[name] {
			err = errors.Join(err, fmt.Errorf("node %d refused its data, but wrote %s", node.ID, name))
		}
	}
	return err
}
