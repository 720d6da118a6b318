package ops

import (
	"cmp"
	"context"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/server/ops/events"
	"github.com/nacre-server/nacre/server/telemetry/feed"
)

// Subscription reads the events of the live feed that a caller may view. It can outlive its request. A copy reads on
// independently.
type Subscription struct {
	feedPositions
	c      Caller
	stream events.Stream
	// rights are those of the caller at the last read of a stream by positions.
	rights auth.ConfigRights
	// cutOffSince is when a read first found the node cut off, zero if the last one didn't.
	cutOffSince time.Time
}

// feedPositions has the methods of the feed that return no events.
type feedPositions interface {
	Epoch() uint64
	First() uint64
	Last() uint64
	Wait(ctx context.Context, after uint64) error
	Enter() (leave func(), err error)
	Full() bool
	CutOff()
}

// Subscribe needs the permission to view anything.
func (o Feed) Subscribe(c Caller) (*Subscription, error) {
	if !c.MaySome(auth.View, auth.Resource{}) {
		return nil, c.allow(auth.Read, auth.Resource{})
	}
	return &Subscription{feedPositions: o.d.Feed, c: c.Lasting()}, nil
}

// OfClient returns up to `most` events of a client that match f and that the caller may view, newest first.
func (o Feed) OfClient(c Caller, id string, f feed.Filter, most int) []feed.Event {
	f.Show = c.seesEvent
	return o.d.Feed.OfClient(id, &f, most)
}

// Open sets where the subscription begins. Call it before Read. It returns an Unavailable fault if this node can't deliver.
func (s *Subscription) Open(ctx context.Context, start events.Start) (err error) {
	d := s.c.d
	if err := d.trust().Reads; err != nil {
		return err
	}
	s.rights = s.c.configRights()
	s.stream, err = events.OpenStream(ctx, d.Feed, d.FeedPast, start)
	return err
}

// Read is like events.Stream.Read. It returns a Denied fault once the caller's session or token has ended, or the caller
// may view nothing. If the node refuses reads or is cut off, it returns the remaining events, which have the reason, and
// then an Unavailable fault. A stream by positions also gets a gap if the caller has gained access within the filter.
func (s *Subscription) Read(ctx context.Context, f feed.Filter, most int) (events.Batch, error) {
	s.c.followSession()
	c := s.c
	if c.loginEnded() || !c.MaySome(auth.View, auth.Resource{}) {
		return events.Batch{}, fault.New(fault.Denied, "the session has expired or its user has no read access")
	}
	if s.hasGainedAccess(&f) {
		return events.Batch{Missed: 1}, nil
	}
	f.Show = c.seesEvent
	b, err := s.stream.Read(ctx, &f, most)
	if err == nil && b.IsLast {
		err = cmp.Or(c.d.trust().Reads, s.checkContact())
	}
	return b, err
}

// hasGainedAccess reports whether the reader needs configurations that were hidden from it at the last call.
func (s *Subscription) hasGainedAccess(f *feed.Filter) bool {
	if s.Position() == "" {
		return false
	}
	earlier := s.rights
	s.rights = s.c.configRights()
	return f.SelectsChanges() && s.rights.Exceeds(earlier, f.Namespace)
}

func (c Caller) configRights() auth.ConfigRights {
	a, ok := c.access(auth.View)
	if !ok {
		return auth.ConfigRights{}
	}
	return a.ConfigRights()
}

// cutOffGrace is how long a stream stays on a node that is cut off. It outlasts an election, and limits how often readers
// reconnect in a full outage. It is shorter than a heartbeat, so that the next heartbeat ends a quiet stream.
const cutOffGrace = 10 * time.Second

var errCutOff = fault.New(fault.Unavailable, "this node is disconnected from the cluster and may miss changes; try another node")

// checkContact returns an error if the node has been cut off for too long during this subscription.
func (s *Subscription) checkContact() error {
	isCutOff := s.c.d.IsCutOff
	switch now := clock.Mono(); {
	case isCutOff == nil || !isCutOff():
		s.cutOffSince = time.Time{}
	case s.cutOffSince.IsZero():
		s.cutOffSince = now
	case now.Sub(s.cutOffSince) >= cutOffGrace:
		return errCutOff
	}
	return nil
}

// Seq is events.Stream.Seq.
func (s *Subscription) Seq() uint64 { return s.stream.Seq() }

// Position is events.Stream.Position.
func (s *Subscription) Position() string { return s.stream.Position() }

// seesEvent reports whether the caller may view an event, and removes the token of another user's lock from it.
func (c Caller) seesEvent(e *feed.Event) bool {
	namespace := cmp.Or(e.Namespace, resource.DefaultNamespace)
	switch {
	case c.mode != signedIn:
		return c.mode != nobody
	case e.Lock != "":
		if e.User == c.user.Name {
			return true
		}
		e.Token = 0
		return c.May(auth.View, auth.OfLock(e.Lock))
	case e.Service != "":
		return c.May(auth.View, auth.OfService(resource.ServiceKey{Namespace: namespace, Group: e.Group, Name: e.Service}))
	case e.DataID != "":
		return c.May(auth.View, auth.OfConfig(resource.ConfigKey{Namespace: namespace, Group: e.Group, DataID: e.DataID}))
	case e.Kind == feed.ServerState:
		return true
	case delivery.IsPollClient(e.ClientID): // polling clients have no known namespace
		return c.May(auth.View, auth.All(auth.Configs))
	case e.ClientID != "": // a client can use any configuration or service of its namespace
		return c.May(auth.View, auth.Resource{Namespace: namespace, Kind: auth.Configs}) || c.May(auth.View, auth.Resource{Namespace: namespace, Kind: auth.Services})
	}
	return c.SeesNamespace(namespace)
}

// followSession keeps a caller valid whose console session has changed the user's password, and so was the one to survive.
func (c *Caller) followSession() {
	if c.user == nil || c.from.Session == "" {
		return
	}
	if now := c.d.Users.User(c.user.Name); now != nil && now.CreatedMs == c.user.CreatedMs && c.d.Users.Sessions.Admits(c.from.Session) {
		c.user = now
	}
}

// loginEnded reports whether the caller's token, account or session is no longer valid.
func (c Caller) loginEnded() bool {
	if c.user == nil {
		return false
	}
	users := c.d.Users
	signedOut := c.from.Session != "" && !users.Sessions.Admits(c.from.Session)
	return signedOut || !users.AccessTokens.StillValid(c.user) || users.Current(c.user) == nil
}
