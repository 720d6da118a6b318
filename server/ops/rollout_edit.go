package ops

// Where rollouts are required, an edit of a rollout's change returns the rollout to its first step. Otherwise its last
// step would give all clients a content that no step has tested.

import (
	"slices"

	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
	"github.com/nacre-server/nacre/server/domain/rollout"
)

// prepareEdit gives a change the clients of the first step if it edits a required rollout. It must name the percentage of
// a step so far, because any other makes it a manual canary.
func (o Rollouts) prepareEdit(by *authority, ch *candidate) {
	if !o.d.accessOf(ch.Key.Namespace).RequireRollout {
		return
	}
	r := o.active(ch.Key, ch.gray())
	getsRecord := ch.single || by.mode == modeStore || by.mode == modeRequest || by.assumes.has(ruleRequiredRollout)
	if r == nil || !o.owns(r, ch.Key) || !getsRecord {
		return
	}
	if !slices.ContainsFunc(r.Events, func(e rollout.Event) bool { return ch.Gray.Rule == canary.PercentRule(e.Percent) }) {
		return
	}
	ch.Gray = &config.GrayTarget{Name: r.Name, Rule: canary.PercentRule(r.Events[0].Percent)}
	ch.ofRollout = r.ID
	ch.restarts = true
}

// narrowedFiles returns the changes that give the other files of a rollout the clients of an edit that restarts it, so that
// each client still has all files or none. Like stopping a canary, that needs no approval.
func (o Rollouts) narrowedFiles(r *rollout.Record, edit *candidate) (changes []candidate) {
	if !edit.restarts {
		return nil
	}
	for _, k := range r.Keys() {
		it := o.d.Configs.Item(k)
		g := it.Gray(r.Name)
		if k == edit.Key || g == nil || g.Rule == edit.Gray.Rule {
			continue
		}
		ch := o.again(it, g)
		ch.kind = kindEditCanary
		ch.Gray = edit.Gray
		ch.Note = config.Note{Comment: "Rollout returned to its first step, because another file was edited.", Request: edit.Note.Request}
		changes = append(changes, candidate{Change: ch})
	}
	return changes
}
