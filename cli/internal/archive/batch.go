package archive

import (
	"github.com/nacre-server/nacre/server/ops/backup"
)

// Maximum number of rows and bytes in a request.
const (
	maxRequestRows  = 2000
	maxRequestBytes = 2 << 20
)

// Batch collects rows and sends them in requests of limited size. All rows of a request have the same kind.
type Batch struct {
	m      *Importer
	dry    bool
	sent   func(n int) // may be nil
	lines  []backup.Line
	size   int
	second int64 // time of the last history row, in seconds
}

// Add adds a row. For history rows, `second` is the row's timestamp in seconds.
func (b *Batch) Add(l backup.Line, second int64) error {
	n := len(l.Row)
	// Keep history rows with the same timestamp in one request if possible. The server detects rows that it already
	// has by counting identical rows, and it counts per request.
	full := (len(b.lines) >= maxRequestRows || b.size+n > maxRequestBytes) &&
		(l.Kind != backup.History || second != b.second || len(b.lines) >= 2*maxRequestRows || b.size+n > 2*maxRequestBytes)
	if len(b.lines) > 0 && (full || b.lines[0].Kind != l.Kind) {
		if err := b.Flush(); err != nil {
			return err
		}
	}
	b.lines, b.size, b.second = append(b.lines, l), b.size+n, second
	return nil
}

// Flush sends the collected rows.
func (b *Batch) Flush() error {
	if len(b.lines) == 0 {
		return nil
	}
	err := b.m.send(b.lines, b.dry)
	if b.sent != nil {
		b.sent(len(b.lines))
	}
	b.lines, b.size = b.lines[:0], 0
	return err
}
