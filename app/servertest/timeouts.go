package servertest

import (
	"time"

	"github.com/nacre-server/nacre/app"
	"github.com/nacre-server/nacre/internal/testutil/await"
)

// Hasty gives a server the real timeouts of writes, reads and pages. Pass it if a test takes away the quorum or the database,
// because only these timeouts end a request then.
func Hasty() Option {
	return func(o *options) { o.isHasty = true }
}

// timeouts returns the timeouts of every test server. They are long, so that a test gives the same answer on a busy machine.
// That costs no time: a stopped node says that it leaves, and its ports refuse calls at once.
func timeouts(o *options) app.Timeouts {
	// A test that waits for a timeout to end gives up after await.Limit, and so does Stop, which waits for unfinished writes.
	const outlasted = await.Limit / 3
	t := app.Timeouts{
		Write:     outlasted,
		Part:      outlasted,
		Call:      await.Limit,
		Election:  3 * time.Second, // rare under load, yet several fit into Write
		Silence:   outlasted,
		Stall:     await.Limit,
		HandOver:  outlasted,
		BeatGrace: time.Hour, // tests send no heartbeats
	}
	switch {
	case o.isHasty:
		t.Write, t.Part = 0, 0
	case o.settings.External(): // all tests of a package share one database server
		t.Write = await.Limit
	}
	return t
}
