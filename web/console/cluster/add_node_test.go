package cluster

import (
	"testing"

	"github.com/nacre-server/nacre/server/ops/clusterquery"
)

func TestProposedAddressIsNotGuessedFromID(t *testing.T) {
	for name, want := range map[string]string{"10.0.0.1:8848": "10.0.0.1:8848", "0f3a": ""} {
		j := &addition{gone: true, old: &clusterquery.Answer[clusterquery.Node]{Member: clusterquery.Member{ID: "0f3a", Name: name}}}
		if got := j.proposedAddress(); got != want {
			t.Errorf("in the place of %s, %q is proposed, not %q", name, got, want)
		}
	}
}
