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
	"time"

	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/storage/mariadbtest"
	"github.com/nacre-server/nacre/server/storage/mysql"
)

// dbProxy is a TCP proxy for a database. If `cut` is set, it drops the connection at the next COMMIT, before or
// after the database receives it.
type dbProxy struct {
	listener net.Listener
	to       string
	cut      atomic.Int32
	// stops is called with each statement. If it returns true, the proxy drops the connection. Set it before the
	// first connection.
	stops   func(statement string) bool
	running sync.WaitGroup
	ended   chan struct{}
}

const (
	cutBefore = 1
	cutAfter  = 2
	cutSilent = 3 // stop forwarding, but keep the database connection open
)

// queryCommand is the COM_QUERY byte that follows the four-byte packet header.
const queryCommand = 3

var commitPacket = append([]byte{7, 0, 0, 0, queryCommand}, "COMMIT"...)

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
	return c, strings.Replace(dsn, addr, l.Addr().String(), 1)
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
				if bytes.Equal(b[:n], commitPacket) {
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
	dsn := mariadbtest.Shared(t).Database(t)
	c, through := newDBProxy(t, dsn)
	var heard []uint64
	m := open(t, through, mysql.Options{WriteTimeout: 10 * time.Second, Committed: func(_, after mysql.Place, _ []journal.Change) { heard = append(heard, after.Revision) }})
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
	dsn := mariadbtest.Shared(t).Database(t)
	c, through := newDBProxy(t, dsn)
	silent := open(t, through, mysql.Options{WriteTimeout: 20 * time.Second})
	other := open(t, dsn, mysql.Options{WriteTimeout: 20 * time.Second})
	c.cut.Store(cutSilent)
	ctx, giveUp := context.WithCancel(t.Context())
	defer giveUp()
	ended := make(chan error, 1)
	go func() {
		_, err := silent.Commit(ctx, []journal.Command{publish(t, public("a"), "silent", "")})
		ended <- err
	}()
	eventually(t, func() error {
		if c.cut.Load() != 0 {
			return errors.New("no COMMIT was seen")
		}
		return nil
	})
	giveUp()
	if err := <-ended; err == nil {
		t.Fatal("it was not cut off")
	}
	begun := time.Now()
	mustCommit(t, other, publish(t, public("a"), "other", ""))
	if took := time.Since(begun); took > 15*time.Second {
		t.Errorf("the other node waited for %v", took)
	}
	if configs, _ := load(t, other); string(configs.Get(public("a")).Formal.Content) != "other" {
		t.Error("what was not committed is there")
	}
}
