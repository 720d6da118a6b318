package delivery

import (
	"github.com/nacre-server/nacre/server/base/process"
	"github.com/nacre-server/nacre/server/domain/config"
	"slices"
)

// Usage lists the clients of a node with their subscriptions, in a compact form.
type Usage struct {
	Keys    []config.Key `json:"keys"`
	Clients []UsedBy     `json:"clients"`
}

// UsedBy is a client with the indexes of its subscriptions in Usage.Keys.
type UsedBy struct {
	IP     string  `json:"i"`
	App    string  `json:"a,omitempty"`
	Tenant string  `json:"t,omitempty"`
	Keys   []int32 `json:"k,omitempty"`
	// Language is that of the client's library; see process.LanguageOf.
	Language string `json:"l,omitempty"`
}

// Usage returns all clients with their subscriptions.
func (l *Ledger) Usage() (u Usage) {
	index := make(map[*topic]int32)
	sessions := l.sessions.snapshot()
	u.Clients = slices.Grow(u.Clients, len(sessions))
	for _, s := range sessions {
		s.mu.Lock()
		c := UsedBy{IP: s.ip, App: s.client.App, Tenant: s.client.Tenant, Keys: make([]int32, 0, s.entries.Len())}
		c.Language = process.LanguageOf(s.client.SDK)
		for _, e := range s.entries.Items() {
			i, known := index[e.topic]
			if !known {
				i = int32(len(u.Keys))
				index[e.topic], u.Keys = i, append(u.Keys, e.topic.key)
			}
			c.Keys = append(c.Keys, i)
		}
		if !s.closed {
			u.Clients = append(u.Clients, c)
		}
		s.mu.Unlock()
	}
	return u
}
