package delivery

import (
	"hash/maphash"
	"slices"
	"strings"
	"sync"

	"github.com/nacre-server/nacre/server/base/recent"
	"github.com/nacre-server/nacre/server/content/format"
	"github.com/nacre-server/nacre/server/domain/config"
)

// The Java SDK calls a listener only for a content that differs from the last one that the listener accepted. After a
// refresh has failed, a rollback therefore never reaches the application. So a Java client that returns to an earlier
// content first gets an interim text, which only has one more line break. It then reports the MD5 of that text, is found
// to be out of date, and fetches the real one.

// earlierContent is what is known of the interim text of a content to which clients may return.
type earlierContent struct {
	known, parsed bool
	// interimMD5 is "" if the content has no interim text.
	interimMD5 string
}

// earlierContents has the contents that were replaced last, by Ledger.contentID. Its lock comes after all others.
type earlierContents struct {
	mu       sync.Mutex
	contents recent.Map[uint64, earlierContent]
}

func (c *earlierContents) get(id uint64) earlierContent {
	c.mu.Lock()
	defer c.mu.Unlock()
	return recent.Get(&c.contents, id)
}

func (c *earlierContents) put(id uint64, e earlierContent) {
	c.mu.Lock()
	defer c.mu.Unlock()
	recent.Put(&c.contents, id, e)
}

func (l *Ledger) contentID(keyHash uint64, md5 string) uint64 {
	return keyHash ^ maphash.String(l.seed, md5)
}

// noteEarlier remembers the contents that clients leave with a change, or have left for a canary.
func (l *Ledger) noteEarlier(keyHash uint64, before, after *config.Item) {
	if before == nil {
		return
	}
	remains := func(md5 string) bool {
		if after == nil {
			return false
		}
		isSame := func(g *config.Gray) bool { return g.MD5 == md5 }
		return after.Formal != nil && after.Formal.MD5 == md5 || slices.ContainsFunc(after.Grays, isSame)
	}
	if e := before.Formal; e != nil && (len(before.Grays) > 0 || !remains(e.MD5)) {
		l.earlier.put(l.contentID(keyHash, e.MD5), earlierContent{known: true})
	}
	for _, g := range before.Grays {
		if !remains(g.MD5) {
			l.earlier.put(l.contentID(keyHash, g.MD5), earlierContent{known: true})
		}
	}
}

// Interim returns the text that the client must get before a content, and its MD5. The text is nil if the client can
// get the content itself. typ is the stored type of the configuration.
func (s *Session) Interim(k config.Key, typ string, content []byte, md5 string) (text []byte, textMD5 string) {
	if !strings.HasPrefix(s.client.SDK, "Nacos-Java-Client") {
		return nil, ""
	}
	has, changing := s.pendingChange(k)
	if !changing {
		return nil, ""
	}
	l := s.ledger
	_, hash := l.shard(k)
	id := l.contentID(hash, md5)
	earlier := l.earlier.get(id)
	t, _ := format.Named(typ, k.DataID)
	if earlier.known && !earlier.parsed {
		earlier.parsed = true
		if format.HasSettings(t, content) {
			earlier.interimMD5 = config.MD5(format.WithBlankLine(t, content))
		}
		l.earlier.put(id, earlier)
	}
	if earlier.interimMD5 == "" || earlier.interimMD5 == has {
		return nil, ""
	}
	return format.WithBlankLine(t, content), earlier.interimMD5
}

// pendingChange reports whether the client must replace a content that it already has, and returns the MD5 of that.
func (s *Session) pendingChange(k config.Key) (md5 string, pending bool) {
	e := s.lockAndFind(k)
	defer s.mu.Unlock()
	if e == nil {
		return "", false
	}
	hadContent := e.md5 != "" || e.flags&wasInSync != 0
	return e.md5, hadContent && e.Pending()
}
