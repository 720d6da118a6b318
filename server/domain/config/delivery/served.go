package delivery

import (
	"strings"

	"github.com/nacre-server/nacre/server/domain/config"
)

// Served records that the client has read the content with this MD5, which is "" for a missing configuration.
//
// Some clients, such as Nacos' module for nginx, read after each push and never listen again. A read of the expected
// content confirms a change for them. A later listen request with another MD5 makes the change pending again.
func (s *Session) Served(k config.Key, md5 string) {
	if s.client.confirmsByListening() {
		return
	}
	// Most reads confirm nothing, and need not lock the shard.
	mayConfirm := s.lockAndFind(k).acceptsRead()
	s.mu.Unlock()
	if mayConfirm {
		s.confirmByRead(k, md5)
		s.ledger.events.flush(s.ledger)
	}
}

func (s *Session) confirmByRead(k config.Key, md5 string) {
	sh, hash := s.ledger.shard(k)
	sh.mu.Lock()
	defer sh.mu.Unlock()
	s.mu.Lock()
	defer s.mu.Unlock()
	e, _ := s.entries.Find(sh.find(hash, k))
	if s.closed || !e.acceptsRead() {
		return
	}
	if want := e.topic.item.MD5For(s.ruleClient()); md5 == want {
		s.trace("has", k.DataID, shortMD5(md5))
		s.recordListen(e, md5, want)
	}
}

// confirmsByListening reports whether the client's SDK is known to listen again after each change. Its reads prove nothing:
// such an SDK can drop pushes while the application itself reads on the same connection.
func (c *Client) confirmsByListening() bool {
	name, _, _ := strings.Cut(c.SDK, ":")
	return name == "Nacos-Java-Client" || name == "Nacos-Go-Client" || name == "Nacos-Python-Client"
}

// acceptsRead reports whether a read can confirm the pending change. The push must have been repeated, so that a client that
// lost the first push, or mixed up the responses to two reads, still gets the change. e may be nil.
func (e *entry) acceptsRead() bool {
	if e == nil || !e.Pending() {
		return false
	}
	wasPushedAgain := e.Attempts > 1 && e.flags&notified != 0
	repeatsWrongMD5 := e.loops > 1
	return wasPushedAgain && !repeatsWrongMD5
}
