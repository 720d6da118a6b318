package app

import (
	"context"
	"encoding/json"
	"slices"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
)

// methodHadLeader is the call that asks another node whether it serves, and was recently confirmed to be up to date.
// The request says how far to look back.
const methodHadLeader = "election/had-leader"

// isElecting reports whether the cluster is in an election: this node reaches a quorum, and no node that answers has had a working
// leader since `since`, a time of clock.Mono.
func (s *node) isElecting(ctx context.Context, since time.Time) bool {
	if s.backend.Database() != nil || s.backend.Removed() {
		return false
	}
	question, _ := json.Marshal(clock.Mono().Sub(since)) // encoding a number can't fail
	answers := s.callPeers(ctx, methodHadLeader, question)
	for _, answer := range answers {
		var hadLeader bool
		if json.Unmarshal(answer, &hadLeader) != nil || hadLeader {
			return false
		}
	}
	_, needed := s.size()
	return needed > 1 && 1+len(answers) >= needed
}

// isPeerConfirmed implements serving.Config.PeerConfirmed.
func (s *store) isPeerConfirmed(ctx context.Context, since time.Time) bool {
	ctx, cancel := context.WithTimeout(ctx, broadcastTimeout)
	defer cancel()
	question, _ := json.Marshal(clock.Mono().Sub(since)) // encoding a number can't fail
	return slices.ContainsFunc(s.callPeers(ctx, methodHadLeader, question), func(answer []byte) bool {
		var isConfirmed bool
		return json.Unmarshal(answer, &isConfirmed) == nil && isConfirmed
	})
}

func (s *node) handleHadLeader(_ context.Context, _ string, question []byte) ([]byte, error) {
	var within time.Duration
	if err := json.Unmarshal(question, &within); err != nil {
		return nil, err
	}
	return json.Marshal(s.checkOpen() == nil && s.confirmer.IsConfirmedSince(clock.Mono().Add(-within)))
}
