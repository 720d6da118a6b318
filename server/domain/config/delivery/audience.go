package delivery

import "github.com/nacre-server/nacre/server/domain/config"

// FileVersion names a canary of a configuration or, if Canary is "", its published version.
type FileVersion struct {
	Key    config.Key
	Canary string `json:",omitzero"`
}

// Audience has the numbers of clients that listen to a set of FileVersions. A client counts once, even if it listens to
// several of the files.
type Audience struct {
	// Clients is the number of clients that should get at least one of the file versions. Received is the number of these
	// clients that have received every one of the versions that they should get.
	Clients, Received int
	// OnCanary is the number of clients that get a canary release instead of the published version, for at least one file
	// whose published version is being counted.
	OnCanary int
}

// Audience counts this node's clients that should get the given file versions, and how many have received them.
func (l *Ledger) Audience(versions []FileVersion) Audience {
	served, stale, onCanary := make(map[*Session]bool), make(map[*Session]bool), make(map[*Session]bool)
	for _, v := range versions {
		l.visitListeners(v.Key, func(s *Session, canary string, state State) {
			switch {
			case canary == v.Canary && state == InSync:
				served[s] = true
			case canary == v.Canary:
				served[s], stale[s] = true, true
			case v.Canary == "":
				onCanary[s] = true
			}
		})
	}
	return Audience{Clients: len(served), Received: len(served) - len(stale), OnCanary: len(onCanary)}
}

// visitListeners calls visit for each listener of the configuration k, with the name of the canary that selects the
// listener, or "" if none does. The lock of k's shard is held during the calls.
func (l *Ledger) visitListeners(k config.Key, visit func(s *Session, canary string, state State)) {
	now := l.wall()
	sh, hash := l.shard(k)
	sh.mu.Lock()
	defer sh.mu.Unlock()
	t := sh.find(hash, k)
	if t == nil {
		return
	}
	for _, e := range t.entries {
		e.session.mu.Lock()
		client, state := e.session.ruleClient(), e.state(now)
		counts := !e.isSuperseded()
		e.session.mu.Unlock()
		if counts {
			visit(e.session, canaryOf(t.item, client), state)
		}
	}
}
