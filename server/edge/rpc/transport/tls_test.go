package transport

import (
	"io"
	"testing"

	"github.com/nacre-server/nacre/internal/testutil/await"
)

func TestEncryptedFlushNeedsNoGoroutine(t *testing.T) {
	t.Parallel()
	_, h := startServer(t, true).connect()
	h.conn.mu.Lock()
	defer h.conn.mu.Unlock()
	h.conn.writeReset(1, 0)
	if h.conn.flush(); h.conn.flushing || h.conn.out != nil {
		t.Error("the frame was not written when flush returned")
	}
}

func TestEncryptedHangUpEndsTheStream(t *testing.T) {
	t.Parallel()
	c := startServer(t, true).dial()
	c.server.conn.HangUp()
	// The server lingers for longer than the client's deadline, so only TLS can have ended the stream.
	if _, err := io.Copy(io.Discard, renewingReader{c.socket}); err != nil {
		t.Errorf("no end within %s: %v", await.Limit, err)
	}
}

// A client can make crypto/tls write by asking for key updates.
func TestUnreadRecordsAreLimited(t *testing.T) {
	t.Parallel()
	q := &recordQueue{started: true}
	record := make([]byte, maxFrameSize)
	for range maxUnsentRecords/len(record) + 1 {
		if _, err := q.Write(record); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := q.Write(record); err == nil {
		t.Errorf("%d bytes are queued", q.records.len())
	}
}
