package watch

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"io"
	"strings"
)

// maxSSE is the maximum size in bytes of a line, and of all data lines of one event.
const maxSSE = 1 << 20

// sseEvent is one event of a stream of server-sent events.
type sseEvent struct {
	// ID is the last event ID of the stream. It can come from an earlier event.
	ID   string
	Name string
	Data string
}

// closedError means that the server has ended the stream, and said why.
type closedError struct{ reason string }

// Error implements error.
func (e *closedError) Error() string { return e.reason }

// sseReader reads a stream of server-sent events.
type sseReader struct {
	lines *bufio.Scanner
	id    string
	// reason is why the server has ended the stream, "" if it hasn't said so.
	reason string
	// alive is called for each received line, including comments.
	alive func()
}

func newSSEReader(in io.Reader, alive func()) *sseReader {
	lines := bufio.NewScanner(in)
	lines.Buffer(nil, maxSSE)
	return &sseReader{lines: lines, alive: alive}
}

// next returns the next event. Data is empty if the event only sets a new ID. If reading from the stream
// fails, next drops the incomplete event and returns the error.
func (r *sseReader) next() (sseEvent, error) {
	e := sseEvent{}
	var data []string
	size, hasData := 0, false
	for r.lines.Scan() {
		line := r.lines.Text()
		r.alive()
		if line == "" {
			if hasData {
				e.ID, e.Data = r.id, strings.Join(data, "\n")
				return e, nil
			}
			continue
		}
		field, value, _ := strings.Cut(line, ":")
		value = strings.TrimPrefix(value, " ")
		switch field {
		case "": // a comment
			if reason, ok := strings.CutPrefix(value, "closing: "); ok {
				r.reason = reason
			}
		case "id":
			if !strings.Contains(value, "\x00") {
				r.id, hasData = value, true
			}
		case "event":
			e.Name, hasData = value, true
		case "data":
			if size += len(value) + 1; size > maxSSE {
				return sseEvent{}, fmt.Errorf("event exceeds %d bytes", maxSSE)
			}
			data, hasData = append(data, value), true
		}
	}
	if errors.Is(r.lines.Err(), bufio.ErrTooLong) {
		return sseEvent{}, fmt.Errorf("line exceeds %d bytes", maxSSE)
	}
	if r.reason != "" {
		return sseEvent{}, &closedError{r.reason}
	}
	return sseEvent{}, cmp.Or(r.lines.Err(), io.EOF)
}
