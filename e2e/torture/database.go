package main

import "github.com/nacre-server/nacre/server/base/settings"

// databaseBugs are the bugs to test with nodes that share a database.
var databaseBugs = []bug{
	{"bug/deaf-to-others", "a node does not read the writes of other nodes", "error", 3, random("pause"), 0, []string{"I1", "I2", "I3", "I4", "I7"}},
	{"bug/deaf-after-outage", "a node does not catch up with other nodes after a database outage", "error", 3, random("db-lost", "db-refused"), 0, []string{"I1", "I2", "I3", "I4", "I7"}},
	{"bug/commit-in-doubt", "a COMMIT without a response is treated as failed", "error", 3, random("db-pause", "db-kill", "db-pause", "db-kill", "db-pause"), 0, []string{"I1", "I2", "I8"}},
	{"bug/stale-strong-read", "strong reads return the local in-memory state", "error", 3, random("db-lost", "pause"), 0, []string{"I2 linearizable", "I9"}},
}

// applicableBugs returns the bugs to test with the selected storage.
func (o *options) applicableBugs() []bug {
	if settings.IsExternal(o.storage) {
		return databaseBugs
	}
	return bugs
}
