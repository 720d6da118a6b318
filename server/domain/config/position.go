package config

import (
	"encoding/binary"
	"encoding/hex"
	"regexp"
	"strconv"

	"github.com/cespare/xxhash/v2"

	"github.com/nacre-server/nacre/server/base/fault"
)

// Position is a place in the order of changes, which is the same on all nodes. A change is a history row that has a
// revision and wasn't imported. Changes are ordered by revision, and then by NID.
//
// A position usually names the row of a change. A bare position follows all changes up to its revision, and is used
// where there is no such row: on a new server, or if the last change has expired or was not recorded.
type Position struct {
	Revision uint64
	// index counts the earlier rows of the same revision. In a bare position, it is the highest NID that was in use.
	index uint64
	// contents is the number of configurations and canaries at a bare position.
	contents uint64
	// digest identifies the row. In a bare position, it identifies the server.
	digest uint32
	isBare bool
}

// String returns the text that readers of the feed get, such as 1842.0-9f3c1a2b.
func (p Position) String() string {
	b := strconv.AppendUint(make([]byte, 0, 80), p.Revision, 10)
	b = strconv.AppendUint(append(b, '.'), p.index, 10)
	if p.isBare {
		b = strconv.AppendUint(append(b, '.'), p.contents, 10)
	}
	var digest [4]byte
	binary.BigEndian.PutUint32(digest[:], p.digest)
	return string(hex.AppendEncode(append(b, '-'), digest[:]))
}

var positionPattern = regexp.MustCompile(`^([0-9]{1,18})\.([0-9]{1,18})(?:\.([0-9]{1,18}))?-([0-9a-f]{8})$`)

// ParsePosition is the inverse of Position.String. It returns an Invalid fault for any other text.
func ParsePosition(text string) (Position, error) {
	parts := positionPattern.FindStringSubmatch(text)
	if parts == nil {
		return Position{}, fault.New(fault.Invalid, "%.60q is no position of the feed, such as 1842.0-9f3c1a2b", text)
	}
	number := func(text string, base int) uint64 {
		n, _ := strconv.ParseUint(text, base, 64) // the pattern admits only numbers that fit, and "" is 0
		return n
	}
	return Position{
		Revision: number(parts[1], 10), index: number(parts[2], 10), contents: number(parts[3], 10),
		digest: uint32(number(parts[4], 16)), isBare: parts[3] != "",
	}, nil
}

// Follows reports whether there can be changes after q that p includes.
func (p Position) Follows(q Position) bool {
	switch {
	case p.Revision != q.Revision:
		return p.Revision > q.Revision
	case p.isBare || q.isBare:
		return !q.isBare
	}
	return p.index > q.index
}

// next returns the position of a change that directly follows p.
func (p Position) next(h *History) Position {
	n := Position{Revision: h.Revision, digest: h.digest()}
	if p.Revision == h.Revision {
		n.index = p.index + 1
	}
	return n
}

// zoneStepMs divides the offsets of all time zones.
const zoneStepMs = 15 * 60 * 1000

// differByZone reports whether two times can be the same reading of a clock, in the same or in different time zones.
func differByZone(a, b int64) bool {
	const maxOffsetSeconds = 26 * 60 * 60
	seconds := a/1000 - b/1000
	return seconds%(zoneStepMs/1000) == 0 && max(seconds, -seconds) <= maxOffsetSeconds
}

// digest tells a change from another one with the same revision, in another cluster or after a loss of writes. All readers
// see it, so it omits the content, its MD5 and ExtInfo, which can name a hidden namespace. It also omits what an external
// database doesn't return as it was written: the NID, and the hour if the clocks go back.
// Of ExtInfo, it includes only the mark of a scan.
func (h *History) digest() uint32 {
	b := binary.AppendVarint(make([]byte, 0, 512), h.ModifiedMs%zoneStepMs)
	for _, text := range [...]string{h.Key.Namespace, h.Key.Group, h.Key.DataID, h.GrayName, h.Op, h.SrcUser, h.SrcIP} {
		b = append(append(b, text...), 0)
	}
	return uint32(xxhash.Sum64(append(b, h.scanMark()...)))
}

func serverDigest(serverID string) uint32 { return uint32(xxhash.Sum64String(serverID)) }
