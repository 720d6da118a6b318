package rpc

import (
	"context"
	"maps"
	"slices"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/domain/naming"
)

// monitor checks all connections regularly until ctx ends. It expires unanswered questions and closes the
// connections of clients that don't respond or never complete their setup.
func (s *Server) monitor(ctx context.Context) {
	last, resumeAt := s.mono(), int64(0)
	var links []*link
	for {
		select {
		case <-ctx.Done():
			return
		case <-clock.NextTick(tick):
		}
		now := s.mono()
		if now-last > int64(tick+stallThreshold) {
			// This process stalled. Handle the answers that arrived in the meantime before checking clients.
			resumeAt = now + int64(stallThreshold)
		}
		if last = now; now < resumeAt {
			continue
		}
		links = s.appendLinks(links[:0])
		s.checkLinks(links, now)
		clear(links)
	}
}

// appendLinks appends all open connections to dst.
func (s *Server) appendLinks(dst []*link) []*link {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.AppendSeq(slices.Grow(dst, len(s.links)), maps.Keys(s.links))
}

// checkLinks expires questions, sends a detection request to silent clients, and closes the connections of those
// that don't respond.
func (s *Server) checkLinks(links []*link, now int64) {
	ahead := now - s.mono() // about 0, except in tests
	for _, l := range links {
		if c := l.registered.Load(); c != nil {
			c.expireQuestions(now) // may end or replace the client
		}
		c := l.registered.Load()
		quiet := now - l.active.Load()
		if stalled := l.conn.StalledFor(); stalled > 0 && int64(stalled)+ahead >= int64(messageStallTimeout) {
			l.conn.HangUp()
			continue
		}
		if c == nil {
			if quiet >= int64(setupTimeout) {
				l.conn.HangUp()
			}
			continue
		}
		if s.loginEnded(c) {
			s.drop(c, "user deleted, password changed or API token revoked")
			continue
		}
		if since := c.unreadSince(); since != 0 && now-since >= int64(unreadTimeout) {
			s.drop(c, "client did not read its messages for 5 minutes")
			continue
		}
		c.sendReminders(now)
		allowed := ownerSilenceTimeout
		if c.hyperf {
			allowed = silenceTimeout
		}
		if c.naming != nil {
			c.naming.SetSilent(quiet >= int64(allowed+detectTimeout-naming.SilenceNotice))
		}
		if quiet < int64(allowed) || quiet < int64(silenceTimeout) && !c.ownsInstances() || c.detecting.Swap(true) {
			continue
		}
		id := s.nextID()
		since := l.active.Load()
		onAnswer := func(ok bool) {
			c.detecting.Store(false)
			// A request also fails if the connection is ending, for example because the client was sent away. That is no silence.
			if !ok && c.link.active.Load() == since && !c.stream.Ended() {
				c.timedOut.Store(c.Open())
				s.drop(c, "keepalive timeout")
			}
		}
		if !c.ask(id, detectionRequest(id), detectTimeout, onAnswer) {
			// The request can't be sent until the client has read earlier messages. If the client answers
			// one of those messages within detectTimeout, it counts as active.
			c.detecting.Store(false)
			if quiet >= int64(ownerSilenceTimeout+detectTimeout) {
				onAnswer(false)
			}
		}
	}
}

// ownsInstances reports whether the client has registered instances that are removed with its connection.
func (c *Conn) ownsInstances() bool { return c.naming != nil && c.naming.Publishes() }

func (s *Server) drop(c *Conn, reason string) {
	if !c.Open() {
		return
	}
	s.timedOut.Add(1)
	s.cfg.Log.Info("gRPC client disconnected by the server", "client", c.Client.ID, "app", c.Client.App, "why", reason)
	c.end()
	c.close()
}
