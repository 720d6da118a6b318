package storetest

import (
	"bytes"
	"context"
	"errors"
	"net"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/storage/dbtest"
	"github.com/nacre-server/nacre/server/storage/sqldb"
)

// dbProxy is a TCP proxy for a database. If `cut` is set, it drops the connection at the next COMMIT, before or
// after the database receives it.
type dbProxy struct {
	listener net.Listener
	to       string
	cut      atomic.Int32
	// stops is called with each statement. If it returns true, the proxy drops the connection. Set it before the
	// first connection.
	stops func(statement string) bool
	// garbles is the start of the statements that become syntax errors. Set it before the first connection.
	garbles string
	// `statements` counts the executed statements, except those that set up a connection. `sent` counts the bytes
	// from the database.
	statements, sent atomic.Int64
	running          sync.WaitGroup
	ended            chan struct{}
}

const (
	cutBefore = 1
	cutAfter  = 2
	cutSilent = 3 // stop forwarding, but keep the database connection open
)

// The bytes of COM_QUERY and COM_STMT_EXECUTE, which follow the four-byte packet header.
const queryCommand, executeCommand = 3, 0x17

var setsUpConnection = regexp.MustCompile(`^(SET SESSION |SET NAMES |SELECT @@max_allowed_packet)`)

var commitPacket = append([]byte{7, 0, 0, 0, queryCommand}, "COMMIT"...)

// postgresCommit is the part of a Parse message with the statement COMMIT.
var postgresCommit = []byte("\x00COMMIT\x00")

func newDBProxy(t *testing.T, dsn string) (*dbProxy, string) {
	t.Helper()
	addr := regexp.MustCompile(`127\.0\.0\.1:\d+`).FindString(dsn)
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	c := &dbProxy{listener: l, to: addr, ended: make(chan struct{})}
	c.running.Go(c.serve)
	t.Cleanup(func() { l.Close(); close(c.ended); c.running.Wait() })
	through := strings.Replace(dsn, addr, l.Addr().String(), 1)
	if strings.Contains(dsn, "@tcp(") { // MySQL offers TLS, which would hide the statements
		separator := "?"
		if strings.Contains(dsn, "?") {
			separator = "&"
		}
		through += separator + "tls=false"
	}
	return c, through
}

func (c *dbProxy) serve() {
	for {
		client, err := c.listener.Accept()
		if err != nil {
			return
		}
		server, err := net.Dial("tcp", c.to)
		if err != nil {
			client.Close()
			return
		}
		var deaf atomic.Bool // drop all further responses
		c.running.Go(func() {
			defer client.Close()
			b := make([]byte, 1<<16)
			for {
				n, err := server.Read(b)
				if deaf.Load() || err != nil {
					return
				}
				c.sent.Add(int64(n))
				if _, err := client.Write(b[:n]); err != nil {
					return
				}
			}
		})
		c.running.Go(func() {
			defer server.Close()
			b := make([]byte, 1<<16)
			for {
				n, err := client.Read(b)
				if err != nil {
					return
				}
				if c.stops != nil && n > 4 && b[4] == queryCommand && c.stops(string(b[5:n])) {
					return
				}
				if n > 4 && (b[4] == queryCommand || b[4] == executeCommand) && !setsUpConnection.Match(b[5:n]) {
					c.statements.Add(1)
				}
				if c.garbles != "" && n > 5 && bytes.HasPrefix(b[5:n], []byte(c.garbles)) {
					b[5] = '_'
				}
				if bytes.Equal(b[:n], commitPacket) || bytes.Contains(b[:n], postgresCommit) {
					switch c.cut.Swap(0) {
					case cutBefore:
						return
					case cutAfter:
						deaf.Store(true)
					case cutSilent:
						<-c.ended
						return
					}
				}
				if _, err := server.Write(b[:n]); err != nil {
					return
				}
			}
		})
	}
}

func TestUnconfirmedCommitIsWrittenExactlyOnce(t *testing.T) {
	t.Parallel()
	dsn := dbtest.Shared(t).Database(t)
	c, through := newDBProxy(t, dsn)
	var heard []uint64
	m := open(t, through, sqldb.Options{Committed: func(_, after sqldb.Place, _ []journal.Change) { heard = append(heard, after.Revision) }})
	for _, tt := range []struct {
		name string
		cut  int32
	}{
		{"cut before the database saw it", cutBefore},
		{"cut after the database did it", cutAfter},
	} {
		k := public(strings.ReplaceAll(tt.name, " ", "-"))
		c.cut.Store(tt.cut)
		at, err := m.Place(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		before := at.Revision
		heard = nil
		out := mustCommit(t, m, publish(t, k, "x", ""))
		if c.cut.Load() != 0 {
			t.Fatalf("%s: no COMMIT was seen", tt.name)
		}
		configs, _ := load(t, m)
		if it := configs.Get(k); it == nil || it.Formal.Revision != before+1 || out[0].Revision != before+1 || out[0].ID != it.Formal.ID || len(heard) != 1 || heard[0] != before+1 {
			t.Errorf("%s: it is there as %+v after revision %d, was answered as %+v and told as %v", tt.name, it, before, out[0], heard)
		}
		if h, err := m.Queries().History(t.Context(), k, "", 1, 10); err != nil || h.Total != 1 {
			t.Errorf("%s: it was written %d times, %v", tt.name, h.Total, err)
		}
	}
}

// A node that loses its network during a transaction still holds the lock on the revision counter. It must
// not block the other nodes for hours.
func TestAbandonedTransactionBlocksOtherNodesOnlyBriefly(t *testing.T) {
	t.Parallel()
	dsn := dbtest.Shared(t).Database(t)
	c, through := newDBProxy(t, dsn)
	silent := open(t, through, sqldb.Options{})
	other := open(t, dsn, sqldb.Options{})
	c.cut.Store(cutSilent)
	ctx, giveUp := context.WithCancel(t.Context())
	defer giveUp()
	ended := make(chan error, 1)
	go func() {
		_, err := silent.Commit(ctx, []journal.Command{publish(t, public("a"), "silent", "")})
		ended <- err
	}()
	await.Until(t, func() error {
		if c.cut.Load() != 0 {
			return errors.New("no COMMIT was seen")
		}
		return nil
	})
	giveUp()
	if err := <-ended; err == nil {
		t.Fatal("it was not cut off")
	}
	// The proxy keeps the transaction open until the test ends, so only the server's timeout can release the lock.
	mustCommit(t, other, publish(t, public("a"), "other", ""))
	if configs, _ := load(t, other); string(configs.Get(public("a")).Formal.Content) != "other" {
		t.Error("what was not committed is there")
	}
}
