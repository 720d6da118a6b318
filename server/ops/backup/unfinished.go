package backup

import (
	"cmp"
	"fmt"
	"hash/crc32"
	"slices"
	"strings"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/finding"
	"github.com/nacre-server/nacre/server/domain/timeline/facts"
)

// attempt is a restore that has begun to write and hasn't finished. It is stored as a fact, so that it outlasts a crash.
type attempt struct {
	// node and namespace are short hashes of their IDs, because a fact has only a short name. A whole restore has the namespace "".
	node, namespace uint32
	// madeMs identifies the backup. startedS is in seconds since 1970.
	madeMs, startedS int64
	ontoEmpty        bool
	// accounts is restore.accountsByFact.
	accounts AccountRule
}

const attemptFormat = string(facts.Restoring) + "%x/%x/%x/%x/%t"

// accountSuffixes end the fact of an attempt that gets the accounts without being asked.
var accountSuffixes = map[AccountRule]string{AccountsOntoEmpty: "/e", AccountsOntoOlder: "/o"}

// interruptionReported is how long an interrupted restore is a finding. An operator may have decided not to finish it.
const interruptionReported = 7 * 24 * time.Hour

func shortHash(id string) uint32 { return crc32.ChecksumIEEE([]byte(id)) }

func (a attempt) fact() facts.Fact {
	return facts.Fact(fmt.Sprintf(attemptFormat, a.node, a.namespace, a.madeMs, a.startedS, a.ontoEmpty) + accountSuffixes[a.accounts])
}

// attempts returns the restores that are running or were interrupted.
func (s *Service) attempts() (all []attempt) {
	for _, f := range s.cfg.Facts.WithPrefix(facts.Restoring) {
		var a attempt
		for rule, suffix := range accountSuffixes {
			if strings.HasSuffix(string(f), suffix) {
				a.accounts = rule
			}
		}
		if _, err := fmt.Sscanf(string(f), attemptFormat, &a.node, &a.namespace, &a.madeMs, &a.startedS, &a.ontoEmpty); err == nil {
			all = append(all, a)
		}
	}
	return all
}

// finishes reports whether the restore covers all that an earlier one may have left half done.
func (r *restore) finishes(a attempt) bool {
	return r.report.Namespace == "" || a.namespace == shortHash(r.report.Namespace)
}

// findEarlierAttempts decides whether the restore finishes an earlier one, and whether it fills an empty server. A server counts
// as empty if it has no configuration or namespace that a policy could protect, or had none when this restore was first tried.
// So does one that has probably lost its data, although applications may have written to it since.
func (r *restore) findEarlierAttempts() {
	r.ontoEmpty = r.report.Doubting || r.cfg.Configs.Stats().Configs == 0 && r.cfg.Namespaces.Len() == 0
	for _, a := range r.attempts() {
		r.report.Unfinished = r.report.Unfinished || r.finishes(a)
		if a.madeMs == r.upload.unpacked.header.MadeMs {
			r.ontoEmpty = r.ontoEmpty || a.ontoEmpty
			r.accountsByFact = cmp.Or(r.accountsByFact, a.accounts)
		}
	}
}

// start records that the restore is about to write.
func (r *restore) start() error {
	if r.started {
		return nil
	}
	a := attempt{
		node: shortHash(r.cfg.Node()), namespace: shortHash(r.report.Namespace),
		madeMs: r.report.MadeMs, startedS: r.cfg.Clock.Now().Unix(), ontoEmpty: r.ontoEmpty, accounts: r.accountsByFact,
	}
	err := r.cfg.Facts.Add(r.ctx, a.fact())
	r.started = err == nil
	return err
}

// forgetAttempts records that the restore has finished, and with it the earlier ones that it covers.
func (r *restore) forgetAttempts() error {
	for _, a := range r.attempts() {
		if !r.finishes(a) {
			continue
		}
		if err := r.cfg.Facts.Delete(r.ctx, a.fact()); err != nil {
			return err
		}
	}
	return nil
}

// Findings reports a restore that was interrupted. `peers` has the IDs of the other nodes that are up: each of them knows
// best whether its own restore still runs. Findings doesn't block.
func (s *Service) Findings(peers []string) []finding.Finding {
	ended := s.restoresEnded.Load()
	var last attempt
	for _, a := range s.attempts() {
		isOfPeer := slices.ContainsFunc(peers, func(id string) bool { return shortHash(id) == a.node })
		if !isOfPeer && a.startedS > last.startedS {
			last = a
		}
	}
	started := time.Unix(last.startedS, 0)
	mayHaveRun := s.restoresBegun.Load() != ended
	if mayHaveRun || clock.Since(s.cfg.Clock, started) > interruptionReported {
		return nil
	}
	return []finding.Finding{finding.RestoreInterrupted.New("", started.UTC(), time.UnixMilli(last.madeMs).UTC())}
}
