package cluster

import (
	"testing"

	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page"
)

func TestHeadline(t *testing.T) {
	findings := []string{"low disk space"}
	for want, c := range map[string]page.Condition{
		"good The server is healthy. It is a single node. If it fails, changes stop until it is back.":      {Members: 1, Up: 1},
		"wait The server needs attention. It is a single node. If it fails, changes stop until it is back.": {Members: 1, Up: 1, Problems: findings},
		"good The cluster is healthy. 3 of 3 nodes are up. Writes continue if one fails.":                   {Members: 3, Up: 3},
		"good The cluster is healthy. 5 of 5 nodes are up. Writes continue if 2 fail.":                      {Members: 5, Up: 5},
		"wait The cluster needs attention. 2 of 2 nodes are up. Writes stop if one fails.":                  {Members: 2, Up: 2, Problems: findings},
		"wait The cluster is degraded. 2 of 3 nodes are up. One more failure stops writes.":                 {Members: 3, Up: 2},
		"wait The cluster is degraded. 4 of 5 nodes are up. Writes continue if one fails.":                  {Members: 5, Up: 4},
		"wait The cluster is degraded. 1 of 3 nodes is up.":                                                 {Members: 3, Up: 1},
		"wait The cluster is degraded. 1 of 2 nodes is up. One more failure stops writes.":                  {Members: 2, Up: 1, Database: "db"},
		"wait This node has no leader. 3 of 3 nodes are up. Reads continue. Writes wait for a new leader.":  {Members: 3, Up: 3, Leaderless: true},
		"bad This node is not ready. Loading.":                                                              {Members: 3, Up: 2, NotReady: "loading"},

		"good The cluster is healthy. 2 of 2 nodes are up. Writes continue while one of them reaches the database.": {
			Members: 2, Up: 2, Database: "db",
		},
		"bad This node is not ready. A member rejects it.": {
			Members: 3, Up: 1, Leaderless: true, NotReady: "a member rejects it", ReadOnly: true, RefusesReads: true,
		},
		"bad This node is read-only. The disk is full. Discovery and reads still work. Data may be out of date.": {
			Members: 1, NotReady: "the disk is full", ReadOnly: true,
		},
		"bad No node reaches the database. The database db is down. Discovery and reads still work. Data may be out of date.": {
			Members: 3, Database: "db", DatabaseLost: true, NotReady: "the database db is down", ReadOnly: true,
		},
		"bad This node is read-only. The database db is down. Discovery and reads still work. Data may be out of date.": {
			Members: 3, Up: 2, Database: "db", NotReady: "the database db is down", ReadOnly: true,
		},
		"bad This node has no quorum. 1 of 3 nodes is up. Writes need 2. Discovery and reads still work. Data may be out of date.": {
			Members: 3, Up: 1, Leaderless: true, NotReady: "no quorum", ReadOnly: true,
		},
	} {
		h := headline(&page.Format{Words: i18n.All[0]}, c)
		if got := h.Kind + " " + h.Title + " " + h.Text; got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}
