package naming

import (
	"slices"
	"strings"
	"time"
)

// Listing is an instance in the list of one service.
type Listing struct {
	// Instance has its Override applied. Override is nil if there is none.
	*Instance
	Override *Override
	// Client has registered the instance at SinceMs. It is nil for an instance that is remembered from before a restart.
	Client  *Client
	SinceMs int64
	// NoContact is how long no node has been in contact with the client. It is 0 if one is.
	NoContact time.Duration
}

// AppendListings appends the instances of a service to a list, including those that are offline or remembered from before a restart.
// Unless ip is "", it appends only those with that IP address.
func (q *Queries) AppendListings(list []Listing, k Key, ip string) []Listing {
	s := q.r.lock(&k)
	if s == nil {
		return list
	}
	defer s.mu.Unlock()
	entries, now := s.sorted, s.registry.mono()
	if ip != "" {
		entries = s.entriesAt(ip)
	}
	list = slices.Grow(list, len(entries))
	add := func(x Listing) {
		if len(s.overrides) > 0 {
			x.Override = s.overrides[x.Of()]
		}
		list = append(list, x)
	}
	for n, e := range entries {
		if !isShown(entries, n) {
			continue
		}
		x := Listing{Instance: e.shown, Client: e.pub.session.Client(), SinceMs: e.pub.sinceMs}
		if since := e.pub.noContactSince(); since != 0 {
			x.NoContact = time.Duration(now - since)
		}
		add(x)
	}
	for id, x := range s.remembered {
		if ip == "" || id.IP == ip {
			add(Listing{Instance: s.withOverride(x.Instance), NoContact: time.Duration(now - x.client.absence.since.Load())})
		}
	}
	return list
}

// entriesAt returns the registrations with an IP address. The result is a part of s.sorted, and valid only until that list changes.
func (s *service) entriesAt(ip string) []*entry {
	from, _ := slices.BinarySearchFunc(s.sorted, ip, func(e *entry, ip string) int { return strings.Compare(e.registered.IP, ip) })
	to := from
	for to < len(s.sorted) && s.sorted[to].registered.IP == ip {
		to++
	}
	return s.sorted[from:to]
}
