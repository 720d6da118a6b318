// Package logbuffer keeps the last lines of a server's log in memory, for users without access to its output.
package logbuffer

import (
	"context"
	"log/slog"
	"strings"
	"sync"
)

const (
	// MaxLines and MaxBytes are the maximum number of lines and bytes in a Buffer.
	MaxLines = 2000
	MaxBytes = 512 << 10
	// maxLine is the size in bytes to which a line is truncated.
	maxLine = 16 << 10
)

// Buffer is a ring buffer of log lines. The zero value is ready to use. It is safe for concurrent use.
type Buffer struct {
	mu    sync.Mutex
	lines [MaxLines]string // a ring
	// `first` is the index of the oldest line, `count` is the number of lines, and `size` is their total size in
	// bytes.
	first, count, size int
}

// Tee returns a handler that stores records in b and passes them on to the handler `next`, which determines the
// minimum level.
func (b *Buffer) Tee(next slog.Handler) slog.Handler {
	return teeHandler{next, slog.NewTextHandler(b, &slog.HandlerOptions{Level: slog.Level(-1 << 10)})}
}

// Write stores one complete line including its line end, which is how slog handlers write.
func (b *Buffer) Write(line []byte) (int, error) {
	text := string(line[:min(len(line), maxLine)])
	if len(line) > maxLine {
		text = strings.ToValidUTF8(text, "") + "…\n"
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	for b.count == MaxLines || b.count > 0 && b.size+len(text) > MaxBytes {
		b.size -= len(b.lines[b.first])
		b.lines[b.first] = ""
		b.first = (b.first + 1) % MaxLines
		b.count--
	}
	b.lines[(b.first+b.count)%MaxLines] = text
	b.count++
	b.size += len(text)
	return len(line), nil
}

// String returns all stored lines, the oldest first.
func (b *Buffer) String() string {
	b.mu.Lock()
	defer b.mu.Unlock()
	var all strings.Builder
	all.Grow(b.size)
	for i := range b.count {
		all.WriteString(b.lines[(b.first+i)%MaxLines])
	}
	return all.String()
}

// teeHandler passes each record to two handlers. `next` determines the enabled levels.
type teeHandler struct{ next, buffer slog.Handler }

func (h teeHandler) Enabled(ctx context.Context, l slog.Level) bool { return h.next.Enabled(ctx, l) }

func (h teeHandler) Handle(ctx context.Context, r slog.Record) error {
	_ = h.buffer.Handle(ctx, r) // writing to a Buffer never fails
	return h.next.Handle(ctx, r)
}

func (h teeHandler) WithAttrs(list []slog.Attr) slog.Handler {
	return teeHandler{h.next.WithAttrs(list), h.buffer.WithAttrs(list)}
}

func (h teeHandler) WithGroup(name string) slog.Handler {
	return teeHandler{h.next.WithGroup(name), h.buffer.WithGroup(name)}
}
