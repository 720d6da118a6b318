// Package machine measures the load of the host.
package machine

import (
	"os"
	"strconv"
	"strings"
	"sync"
)

// Meter measures the load of the host since its last call.
type Meter struct {
	mu          sync.Mutex
	busy, total uint64
	cpu         string // result of the last call
}

// Load returns the load average of the last minute, and the fraction of CPU time used since the last call or,
// at the first call, since boot. Both are "-1" on systems that don't provide them.
func (m *Meter) Load() (load, cpu string) {
	load, cpu = "-1", "-1"
	if b, err := os.ReadFile("/proc/loadavg"); err == nil {
		if f := strings.Fields(string(b)); len(f) > 0 {
			load = f[0]
		}
	}
	b, err := os.ReadFile("/proc/stat")
	if err != nil {
		return load, cpu
	}
	line, _, _ := strings.Cut(string(b), "\n")
	var busy, total uint64
	for i, f := range strings.Fields(line) {
		n, err := strconv.ParseUint(f, 10, 64)
		if i == 0 || err != nil {
			continue
		}
		total += n
		if i != 4 && i != 5 { // all states except idle and iowait
			busy += n
		}
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if total > m.total {
		m.cpu = strconv.FormatFloat(float64(busy-min(m.busy, busy))/float64(total-m.total), 'f', 4, 64)
		m.busy, m.total = busy, total
	}
	if m.cpu != "" { // calls within one clock tick return the same value
		cpu = m.cpu
	}
	return load, cpu
}
