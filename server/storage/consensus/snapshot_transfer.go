package consensus

import (
	"bytes"
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
)

// A snapshot is sent to another node in chunks, by calls that can be retried. The receiver passes it to raft
// only when it is complete. Raft's own transfer is not used, because a sender that stalls would block the
// receiver's main loop, and with it the receiver's votes.
const (
	chunkSize    = 512 << 10
	chunkTimeout = 5 * time.Second
	// maxChunkAttempts is the maximum number of attempts to send a chunk, with pauses of chunkRetryInterval
	// in between. After that, raft starts a new transfer.
	maxChunkAttempts   = 10
	chunkRetryInterval = 500 * time.Millisecond
	// restoreTimeout is how long a node may take to load the received snapshot.
	restoreTimeout = 5 * time.Minute
	// transferIdleTimeout is how long a transfer must be idle before a sender other than the known leader may
	// replace it with a new one.
	transferIdleTimeout = 15 * time.Second
	// transferDataTTL is how long the data of an idle transfer is kept.
	transferDataTTL = 2 * time.Minute
	// minFreeSpace is the disk space that must remain free after a snapshot, because the log grows meanwhile.
	minFreeSpace = 64 << 20
)

// A chunk consists of its type u8, the transfer number u64, an offset u64, and data.
const (
	chunkBegin  = 1 // the data is raft's request
	chunkData   = 2 // data of the snapshot at the offset
	chunkFinish = 3 // the offset is the total size
	chunkHead   = 17
)

func encodeChunk(kind byte, transfer, offset uint64, data []byte) []byte {
	b := append(make([]byte, 0, chunkHead+len(data)), kind)
	b = binary.LittleEndian.AppendUint64(b, transfer)
	b = binary.LittleEndian.AppendUint64(b, offset)
	return append(b, data...)
}

// InstallSnapshot implements raft.Transport.
func (t *transport) InstallSnapshot(id raft.ServerID, _ raft.ServerAddress, args *raft.InstallSnapshotRequest,
	resp *raft.InstallSnapshotResponse, data io.Reader) error {
	from, ok := data.(*reader)
	if !ok {
		return fmt.Errorf("unsupported snapshot source %T", data)
	}
	if t.isUnreachable(id) {
		// Raft has already opened the snapshot, which may copy the database. Wait until the node answers, so
		// that raft doesn't copy the database again and again.
		_ = from.Close()
		t.awaitAnswer(id, args.Term)
		return errReconnected
	}
	err := t.sendSnapshot(id, args, resp, from)
	kind := fault.KindOf(err)
	if err == nil || kind == fault.Invalid {
		t.node.snaps.copies.drop(from.copy)
	}
	if err == nil {
		t.snapshotAccepted(id)
	}
	if err == nil || kind == fault.Conflict { // Conflict: the node accepts no snapshot now
		return err
	}
	_ = from.Close()
	t.waitToOffer(id, args.Term, from.copy)
	return err
}

// declinedOffer is the last copy that a node did not accept.
type declinedOffer struct {
	copy  string
	at    time.Time     // when the node first refused it
	pause time.Duration // how long to wait after that before another copy is made for the node
}

func (t *transport) snapshotAccepted(id raft.ServerID) {
	t.mu.Lock()
	defer t.mu.Unlock()
	delete(t.declined, id)
}

// waitToOffer blocks until a snapshot can be offered again to a node that did not accept a copy. An existing
// copy is offered again soon. A new copy costs as much as the whole database, so it is made with increasing
// pauses. Other nodes are not delayed.
func (t *transport) waitToOffer(id raft.ServerID, term uint64, dir string) {
	t.mu.Lock()
	o := t.declined[id]
	if o.copy != dir {
		o = declinedOffer{copy: dir, at: clock.Mono(), pause: nextPause(o.pause)}
		t.declined[id] = o
	}
	t.mu.Unlock()
	t.await(id, term, func() bool {
		m := t.node.snaps.mark()
		return elapsed(o.at) < o.pause && m != nil && !t.node.snaps.copies.covers(m.DatabaseIndex)
	})
}

// errReconnected is returned when an unreachable node answers again. It makes raft start over with a current
// snapshot.
var errReconnected = errors.New("node not responding, snapshot postponed")

func (t *transport) sendSnapshot(id raft.ServerID, args *raft.InstallSnapshotRequest, resp *raft.InstallSnapshotResponse, data io.Reader) error {
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	stopped := context.AfterFunc(t.node.snaps.ctx, cancel)
	defer stopped()
	request, err := json.Marshal(args)
	if err != nil {
		return err
	}
	transfer := t.node.pendingGroups.run + t.node.sent.Add(1)
	begin, size := clock.Mono(), uint64(0)
	if _, err := t.send(ctx, id, encodeChunk(chunkBegin, transfer, 0, request), chunkTimeout); err != nil {
		return err
	}
	for buf := make([]byte, chunkSize); ; {
		k, err := io.ReadFull(data, buf)
		if k > 0 {
			if _, err := t.send(ctx, id, encodeChunk(chunkData, transfer, size, buf[:k]), chunkTimeout); err != nil {
				return err
			}
			size += uint64(k)
		}
		if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
			break
		} else if err != nil {
			return err
		}
	}
	b, err := t.send(ctx, id, encodeChunk(chunkFinish, transfer, size, nil), restoreTimeout)
	if fault.KindOf(err) == fault.Invalid {
		t.node.verifyDatabase(ctx, string(id), err)
	}
	if err != nil {
		return err
	}
	t.node.cfg.Logger.Info("snapshot sent", "to", string(id), "index", args.LastLogIndex, "bytes", size, "took", elapsed(begin).Round(time.Millisecond))
	return json.Unmarshal(b, resp)
}

// verifyDatabase verifies the local database after another node has found damage in a copy of it, because the
// copy may have inherited the damage.
func (n *Node) verifyDatabase(ctx context.Context, receiver string, refusal error) {
	log := n.cfg.Logger.With("receiver", receiver, "refusal", refusal)
	log.Warn("snapshot rejected by a node, verifying the local database")
	err := n.cfg.Database.VerifyHistory(ctx)
	switch {
	case ctx.Err() != nil:
	case err != nil:
		log.Error("the database of this node is damaged and cannot be sent to other nodes; transfer leadership to another node, then "+
			"remove this node (nacre cluster remove), move its data folder aside, and let it rejoin", "error", err)
	default:
		log.Info("local database verified")
	}
}

// send sends a chunk and retries until it gets a response, at most maxChunkAttempts times.
func (t *transport) send(ctx context.Context, id raft.ServerID, chunk []byte, limit time.Duration) ([]byte, error) {
	for try := 1; ; try++ {
		b, err := func() ([]byte, error) {
			ctx, cancel := context.WithTimeout(ctx, limit)
			defer cancel()
			return t.node.cfg.Cluster.Peers.Call(ctx, string(id), methodSnapshot, chunk)
		}()
		switch kind := fault.KindOf(err); {
		case err == nil, try == maxChunkAttempts, kind == fault.Conflict, kind == fault.Invalid, kind == fault.Limited:
			return b, err
		}
		wait := time.NewTimer(chunkRetryInterval)
		select {
		case <-wait.C:
		case <-ctx.Done():
			wait.Stop()
			return nil, err
		}
	}
}

// incoming is the snapshot that this node is receiving. There is at most one.
type incoming struct {
	node *Node

	mu       sync.Mutex // held while a chunk is processed
	from     string
	transfer uint64
	request  *raft.InstallSnapshotRequest
	file     *os.File // nil if no transfer is in progress
	size     uint64
	at       time.Time // time of the last chunk
	answer   []byte    // raft's response, once raft has the snapshot
	ends     *time.Timer
}

// abandoned discards a transfer after its sender has stopped sending, because its file may be as large as the
// database.
func (in *incoming) abandoned() {
	in.mu.Lock()
	defer in.mu.Unlock()
	if left := transferDataTTL - elapsed(in.at); left > 0 && in.request != nil {
		in.ends.Reset(left)
		return
	}
	in.drop()
}

// drop discards the received data. The caller must hold mu.
func (in *incoming) drop() {
	if in.ends != nil {
		in.ends.Stop()
	}
	if in.file != nil {
		_ = in.file.Close()
		_ = os.Remove(in.file.Name())
	}
	in.file, in.request, in.answer = nil, nil, nil
}

var errOtherTransfer = fault.New(fault.Conflict, "another snapshot transfer is in progress")

// serveSnapshot receives a chunk. The same chunk may arrive twice.
func (in *incoming) serveSnapshot(_ context.Context, from string, body []byte) ([]byte, error) {
	if len(body) < chunkHead {
		return nil, fault.New(fault.Invalid, "truncated snapshot chunk")
	}
	kind, transfer, offset := body[0], binary.LittleEndian.Uint64(body[1:]), binary.LittleEndian.Uint64(body[9:])
	data := body[chunkHead:]
	in.mu.Lock()
	defer in.mu.Unlock()
	same := in.request != nil && in.from == from && in.transfer == transfer
	switch {
	case kind == chunkBegin && !same:
		if in.request != nil && in.from != from && in.answer == nil && elapsed(in.at) < transferIdleTimeout && from != in.node.Leader() {
			return nil, errOtherTransfer
		}
		if err := in.begin(from, transfer, data); err != nil {
			return nil, err
		}
	case !same:
		return nil, errOtherTransfer
	case kind == chunkData:
		if offset != in.size && offset+uint64(len(data)) != in.size {
			return nil, fault.New(fault.Conflict, "snapshot chunk at byte %d, expected byte %d", offset, in.size)
		}
		if offset == in.size {
			if in.file == nil || offset+uint64(len(data)) > uint64(in.request.Size) {
				return nil, fault.New(fault.Conflict, "the snapshot exceeds its announced size")
			}
			if _, err := in.file.WriteAt(data, int64(offset)); err != nil {
				in.drop()
				return nil, fault.Wrap(fault.Limited, err, "write snapshot: %v", err)
			}
			in.size += uint64(len(data))
		}
	case kind == chunkFinish:
		if offset != in.size {
			return nil, fault.New(fault.Conflict, "the snapshot of %d bytes has only %d", offset, in.size)
		}
		if in.answer == nil {
			if err := in.finish(); err != nil {
				in.drop()
				return nil, err
			}
			in.at = clock.Mono() // this may have taken long, and the sender may ask for the response again
		}
		return bytes.Clone(in.answer), nil
	}
	in.at = clock.Mono()
	return nil, nil
}

func (in *incoming) begin(from string, transfer uint64, request []byte) error {
	in.drop()
	in.request = &raft.InstallSnapshotRequest{}
	err := json.Unmarshal(request, in.request)
	if err == nil && string(in.request.ID) != from {
		err = fmt.Errorf("node %s sent a snapshot with the sender ID %s", from, in.request.ID)
	}
	if err != nil {
		in.drop()
		return fault.Wrap(fault.Invalid, err, "invalid snapshot header: %v", err)
	}
	if free, err := in.node.snaps.free(in.node.snaps.dir); err == nil && free < uint64(in.request.Size)+minFreeSpace {
		need := in.request.Size
		in.drop()
		return fault.New(fault.Limited, "not enough disk space for a snapshot of %d bytes: %d available, %d reserved for the log", need, free, minFreeSpace)
	}
	if in.file, err = os.CreateTemp(in.node.snaps.dir, "incoming-"); err != nil {
		in.drop()
		return fault.Wrap(fault.Limited, err, "write snapshot: %v", err)
	}
	in.from, in.transfer, in.size, in.at = from, transfer, 0, clock.Mono()
	in.ends = time.AfterFunc(transferDataTTL, in.abandoned)
	in.node.cfg.Logger.Info("receiving snapshot", "from", from, "index", in.request.LastLogIndex, "bytes", in.request.Size)
	return nil
}

// finish verifies the received snapshot, passes it to raft and waits until it is loaded. If the
// sender times out in the meantime, the sender requests the response again.
func (in *incoming) finish() error {
	arrival, err := in.node.snaps.verifyReceived(in.file, int64(in.size))
	if in.node.snaps.ctx.Err() != nil {
		return raft.ErrRaftShutdown
	}
	if err != nil {
		in.node.cfg.Logger.Warn("snapshot rejected, keeping the current data", "from", in.from, "error", err)
		return fault.Wrap(fault.Invalid, err, "snapshot rejected: %v", err)
	}
	content, err := json.Marshal(arrival)
	if err != nil {
		return err
	}
	request := *in.request
	request.Size = int64(len(content))
	answer := make(chan raft.RPCResponse, 1)
	if err := in.node.net.deliver(in.node.snaps.ctx, raft.RPC{Command: &request, Reader: bytes.NewReader(content), RespChan: answer}); err != nil {
		return err
	}
	var r raft.RPCResponse
	select {
	case r = <-answer:
	case <-in.node.done:
		return raft.ErrRaftShutdown
	}
	if r.Error != nil {
		return fault.Wrap(fault.Unavailable, r.Error, "snapshot install failed: %v", r.Error)
	}
	if in.answer, err = json.Marshal(r.Response); err != nil {
		return err
	}
	_ = os.Remove(in.file.Name()) // still exists if raft did not need the snapshot
	in.file = nil
	return nil
}
