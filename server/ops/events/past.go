package events

import (
	"context"
	"time"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/telemetry/feed"
)

// PastConfig has the dependencies of a Past. All fields are required.
type PastConfig struct {
	Feed     *feed.Feed
	Versions *config.Versions
	// ServerID identifies the cluster or the standalone server. It is "" until the node has joined a cluster.
	ServerID func() string
	// Confirm waits until this node has every change that was acknowledged before the call.
	Confirm func(context.Context) error
}

// Past reads from the history what the feed's ring doesn't have. It is safe for concurrent use.
type Past struct {
	cfg PastConfig
	// turn is held during a read of the history. Each query of SQLite ends a batch of writes, so readers take turns.
	turn chan struct{}
}

// NewPast returns a Past.
func NewPast(c PastConfig) *Past { return &Past{cfg: c, turn: make(chan struct{}, 1)} }

// turnTimeout is how long a reader waits for its turn. Meanwhile, it gets no heartbeats.
const turnTimeout = 10 * time.Second

func (p *Past) inTurn(ctx context.Context, read func(context.Context) error) error {
	wait, cancel := context.WithTimeout(ctx, turnTimeout)
	defer cancel()
	select {
	case p.turn <- struct{}{}:
		defer func() { <-p.turn }()
		return read(ctx)
	case <-wait.Done():
		return fault.Wrap(fault.Unavailable, wait.Err(), "timed out waiting to read the history")
	}
}

// Head is like feed.Feed.Head, but reads the position from the history if the feed doesn't know it.
func (p *Past) Head(ctx context.Context) (feed.Head, error) {
	for {
		if head := p.cfg.Feed.Head(); head.Position != "" {
			return head, nil
		}
		if err := p.inTurn(ctx, p.readPosition); err != nil {
			return feed.Head{}, err
		}
	}
}

var errNoCluster = fault.New(fault.Unavailable, "this node has not joined a cluster yet")

func (p *Past) readPosition(ctx context.Context) error {
	head, serverID := p.cfg.Feed.Head(), p.cfg.ServerID()
	switch {
	case head.Position != "": // another reader was faster
		return nil
	case serverID == "":
		return errNoCluster
	}
	newest, err := p.cfg.Versions.Newest(ctx, serverID, head.Unrecorded)
	if err == nil {
		p.cfg.Feed.SetPosition(head, newest.String())
	}
	return err
}

// A stream waits this long for rows that memory already has, and asks again after each pause.
const writeTimeout, writePause = 5 * time.Second, 20 * time.Millisecond

// next is like config.Replay.Next, but waits until there are changes, unless it has reached the end.
func (p *Past) next(ctx context.Context, r *config.Replay) (changes []config.Event, isLast bool, err error) {
	wait, cancel := context.WithTimeout(ctx, writeTimeout)
	defer cancel()
	for {
		err = p.inTurn(ctx, func(ctx context.Context) (err error) {
			changes, isLast, err = r.Next(ctx)
			return err
		})
		if err != nil || isLast || len(changes) > 0 {
			return changes, isLast, err
		}
		select {
		case <-time.After(writePause):
		case <-wait.Done():
			return nil, false, fault.New(fault.Unavailable, "the history lacks the newest change of this node")
		}
	}
}
