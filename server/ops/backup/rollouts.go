package backup

import (
	"fmt"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
	"github.com/nacre-server/nacre/server/domain/rollout"
)

// Archives have no rollouts. Without its rollout, a canary would be served with nothing to watch it, even if it has been
// rolled back since. So archives leave these canaries out, and restores and imports skip those in stored archives.

const unwatchedCanary = "it is the canary of a rollout, which can't be restored; start a new one"

// maxRolloutFiles limits Header.RolloutFiles, because the header must fit into the first part of an upload.
const maxRolloutFiles = 1000

// maxClockSkewMs is how much later than the last event of a rollout its canary may seem to have been published.
const maxClockSkewMs = 60_000

// rolloutFiles returns the configurations whose rollouts are running or paused.
func (s *Service) rolloutFiles() (files []keyRow) {
	if s.cfg.Rollouts == nil {
		return nil
	}
	for _, r := range s.cfg.Rollouts.Rollouts() {
		if !r.IsActive() {
			continue
		}
		for _, k := range r.Keys() {
			files = append(files, keyOf(k))
		}
	}
	return files[:min(len(files), maxRolloutFiles)]
}

// isOfRollout reports whether a row is a canary that a rollout of this server has published.
func (s *Service) isOfRollout(c journal.Change) bool {
	row, ok := c.(config.GrayChange)
	if !ok || row.After.Name != canary.GrayPercent || s.cfg.Rollouts == nil {
		return false
	}
	g := row.After
	publishedMs := g.ModifiedMs
	if publishedMs%Seconds == 0 { // some databases have only seconds
		publishedMs += Seconds - 1
	}
	hasPublished := func(r *rollout.Record) bool {
		f, ok := r.File(g.Key)
		if !ok || r.Plan == nil || publishedMs < r.Events[0].AtMs {
			return false
		}
		return r.IsActive() || g.Revision <= f.Revision && g.ModifiedMs <= r.Last().AtMs+maxClockSkewMs
	}
	return len(s.cfg.Rollouts.Select(hasPublished)) > 0
}

// version identifies a version of a configuration or canary.
type version struct {
	key      config.Key
	revision uint64
}

// isRolloutStep reports whether a rollout wrote a history row, by the comments that its steps have in stored archives. The
// first step has the comment of its author.
func isRolloutStep(h *config.History) bool {
	if h.GrayName != canary.GrayPercent {
		return false
	}
	comment := h.Note().Comment
	return strings.HasPrefix(comment, "Rollout widened to ") || strings.HasPrefix(comment, "Rollout continued at ")
}

// leavesOut reports whether a canary of the backup is that of a rollout, according to the server or the backup's history.
func (r *restore) leavesOut(g *config.Gray) bool {
	return r.upload.unpacked.rolloutSteps[version{g.Key, g.Revision}] || r.isOfRollout(config.GrayChange{After: g})
}

// reportLeftOut lists the canaries that the backup or the restore leaves out.
func (r *restore) reportLeftOut() {
	keys := slices.Clone(r.leftOut)
	for _, k := range r.upload.unpacked.header.RolloutFiles {
		if !slices.Contains(keys, k.key()) {
			keys = append(keys, k.key())
		}
	}
	for _, k := range keys {
		if r.report.Namespace != "" && k.Namespace != r.report.Namespace {
			continue
		}
		name := fmt.Sprintf("%s (%s)", k, canary.GrayPercent)
		r.report.Rows = append(r.report.Rows, RestoreRow{State: StateSkipped, Kind: Grays, Name: name, Reason: unwatchedCanary})
	}
}

// refuseRolloutCanaries refuses the canaries of rollouts that an import would write.
func (t *importRun) refuseRolloutCanaries() {
	for i, c := range t.rows {
		if t.isOfRollout(c) && !sameContent(c, t.existing(c)) {
			t.refuse(i, c, fault.New(fault.Invalid, unwatchedCanary))
		}
	}
}
