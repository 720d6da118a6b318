package naming

import "time"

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
	absent := s.absent()
	add := func(x Listing) {
		if ip != "" && x.IP != ip {
			return
		}
		if len(s.overrides)+len(absent) > 0 {
			x.Override, x.NoContact = s.overrides[x.Of()], absent[x.Of()]
		}
		list = append(list, x)
	}
	for e := range s.shownEntries {
		add(Listing{Instance: e.shown, Client: e.pub.session.Client(), SinceMs: e.pub.sinceMs})
	}
	for _, x := range s.remembered {
		add(Listing{Instance: s.withOverride(x.Instance)})
	}
	return list
}
