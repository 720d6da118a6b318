package consensus

import (
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/nacre-server/nacre/server/base/atomicfile"
	"github.com/nacre-server/nacre/server/base/clock"
)

const (
	// writesFile stores how many durable log writes each other member has made, so that a member that starts from an
	// outdated copy is recognized. The counts aren't kept in the raft log: saving them there would raise this node's own
	// count, which the other members would then have to save, without end.
	writesFile = "writes.json"
	// writesInterval is how often writesFile is saved while the counts change.
	writesInterval = time.Second
	// keySeen, followed by a node ID, is a key in the log store of data folders of format 6, and is only read. It holds
	// the write count seen from a node that was refused because its log was outdated.
	keySeen = "nacre/seen/"
)

// loadWriteCounts loads the other members' counts of durable writes that this node saved before its restart.
func (m *memberManager) loadWriteCounts() {
	m.peers.seen = map[string]uint64{}
	for key, value := range m.node.log.values.Range {
		if id, ok := strings.CutPrefix(key.(string), keySeen); ok {
			m.peers.seen[id] = binary.BigEndian.Uint64(value.([]byte))
		}
	}
	var saved map[string]uint64
	b, err := os.ReadFile(filepath.Join(m.node.cfg.Dir, writesFile))
	if err == nil {
		err = json.Unmarshal(b, &saved)
	}
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		m.node.cfg.Logger.Warn("reading the write counts of other nodes failed", "file", writesFile, "error", err)
		return
	}
	m.peers.merge(saved)
}

// keepWriteCounts saves the other members' counts of durable writes to writesFile regularly, and once more when ctx ends.
// It skips saving while the counts are unchanged, or while this node isn't admitted to raft.
func (m *memberManager) keepWriteCounts(ctx context.Context) {
	var saved map[string]uint64
	for failing, stopping := false, false; !stopping; {
		select {
		case <-ctx.Done():
			stopping = true
		case <-clock.NextTick(writesInterval):
		}
		counts := m.writeCounts()
		if !m.node.isAdmitted() || maps.Equal(counts, saved) {
			continue
		}
		err := m.saveWriteCounts(counts)
		if err == nil {
			saved = counts
		} else if !failing {
			m.node.cfg.Logger.Warn("saving the write counts of other nodes failed, retrying", "error", err)
		}
		failing = err != nil
	}
}

func (m *memberManager) writeCounts() map[string]uint64 {
	counts := map[string]uint64{}
	for _, s := range m.node.configuration() {
		if id := string(s.ID); id != m.node.id {
			counts[id] = m.peers.seenOf(id)
		}
	}
	return counts
}

func (m *memberManager) saveWriteCounts(counts map[string]uint64) error {
	if lost := m.node.cfg.Cluster.Lost; lost != nil && lost() != nil {
		return errLost
	}
	b, err := json.Marshal(counts)
	if err != nil {
		return err
	}
	return atomicfile.Write(filepath.Join(m.node.cfg.Dir, writesFile), b)
}

func (p *peers) seenOf(id string) uint64 {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.seen[id]
}
