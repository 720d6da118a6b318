package consensus

import (
	"sync"

	"github.com/hashicorp/raft"
)

// recentBytes limits the size of a cluster node's cache of the newest log entries. The cache avoids disk reads for
// entries that are being sent to other nodes or waiting to be applied.
const recentBytes = 8 << 20

// recent is a cache of the newest log entries, without gaps. The zero value caches nothing.
type recent struct {
	mu    sync.RWMutex
	limit int
	logs  []*raft.Log
	bytes int
}

func sizeOf(l *raft.Log) int { return len(l.Data) + len(l.Extensions) }

// add caches entries that have been stored. It keeps references to their data.
func (r *recent) add(logs []*raft.Log) {
	if r.limit == 0 {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if n := len(r.logs); n > 0 && r.logs[n-1].Index+1 != logs[0].Index {
		r.logs, r.bytes = nil, 0
	}
	for _, l := range logs {
		entry := *l
		r.logs = append(r.logs, &entry)
		r.bytes += sizeOf(l)
	}
	for len(r.logs) > 0 && r.bytes > r.limit {
		r.bytes -= sizeOf(r.logs[0])
		r.logs[0] = nil
		r.logs = r.logs[1:]
	}
}

// get copies an entry into l and reports whether it was cached.
func (r *recent) get(index uint64, l *raft.Log) bool {
	r.mu.RLock()
	defer r.mu.RUnlock()
	if len(r.logs) == 0 || index < r.logs[0].Index || index-r.logs[0].Index >= uint64(len(r.logs)) {
		return false
	}
	*l = *r.logs[index-r.logs[0].Index]
	return true
}

// forget clears the cache.
func (r *recent) forget() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.logs, r.bytes = nil, 0
}
