package ops

import (
	"slices"
	"testing"

	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
	"github.com/nacre-server/nacre/server/domain/rollout"
)

func TestKindOfChange(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	k := keyIn("dev", "app.yaml")
	with := func(ch Change, edit func(*Change)) Change {
		edit(&ch)
		return ch
	}
	undo := config.Note{Kind: config.NoteUndo}
	content := put(k, "a: 1")
	running := with(content, func(ch *Change) { ch.Gray = &config.GrayTarget{Name: canary.GrayPercent, Rule: canary.PercentRule(10)} })
	r.must(r.writeAs("rw", content))
	r.must(r.writeAs("rw", running))
	for _, tc := range []struct {
		name   string
		change Change
		want   writeKind
	}{
		{name: "publish", change: content, want: kindPublish},
		{name: "delete", change: Removal(k, "", config.Note{}), want: kindDelete},
		{name: "undo", change: with(content, func(ch *Change) { ch.Note = undo }), want: kindRevert},
		{name: "undo of a creation", change: Removal(k, "", undo), want: kindRevertCreation},
		{name: "stored undo of a creation", change: Change{Remove: true, kind: kindRevert}, want: kindRevertCreation},
		{name: "undo as a rollout", change: with(content, func(ch *Change) { ch.Note, ch.Rollout = undo, &rollout.Plan{} }), want: kindStartRollout},
		{name: "undo of a canary's edit", change: with(running, func(ch *Change) { ch.Note = undo }), want: kindEditCanary},
		{name: "removal by a restore", change: Change{Remove: true, kind: kindRestore}, want: kindRestore},
		{name: "new canary", change: with(content, func(ch *Change) { ch.Gray = &config.GrayTarget{Name: "beta"} }), want: kindStartCanary},
		{name: "running canary", change: running, want: kindEditCanary},
		{name: "promotion", change: canaryPromotion(k, canary.GrayPercent, undo), want: kindPromoteCanary},
		{name: "stop", change: Removal(k, canary.GrayPercent, undo), want: kindStopCanary},
		{name: "resumed rollout", change: with(running, func(ch *Change) { ch.kind = kindResumeRollout }), want: kindResumeRollout},
	} {
		t.Run(tc.name, func(t *testing.T) {
			if got := r.Configs.kindOf(&tc.change); got != tc.want {
				t.Errorf("kind %d, want %d", got, tc.want)
			}
		})
	}
}

func TestWriteRulesHoldForAllKindsAndModes(t *testing.T) {
	t.Parallel()
	used := make([]bool, len(writeRules))
	for kind := range kindUpdateRollout + 1 {
		for mode := range modeRollout + 1 {
			ch := &candidate{Change: Change{kind: kind}}
			by := authority{mode: mode}
			has := func(rule writeRule) bool { return by.applies(rule, ch) }
			isStored := mode == modeRequest || mode == modeRollout
			removes := kind == kindDelete || kind == kindRevertCreation || kind == kindStopCanary
			goesBack := kind == kindRevert || kind == kindRevertCreation || kind == kindStopCanary || kind == kindRestore
			isTested := kind == kindStartRollout || kind == kindResumeRollout || kind == kindUpdateRollout || mode == modeRollout
			for promise, holds := range map[string]bool{
				"a caller needs the permission":                has(rulePermission) == !isStored,
				"only a restore needs no approval":             has(ruleApproval) == (!isStored && kind != kindRestore),
				"each content but a backup's is validated":     (has(ruleValidation) || has(ruleRevalidation)) == (!removes && kind != kindRestore),
				"a stored change is validated without secrets": !isStored || !has(ruleValidation),
				"a stored or restored content is literal":      !has(ruleFill) || !isStored && kind != kindRestore,
				"only what is new and untested needs a rollout": (has(ruleRequiredRollout) || has(ruleRecheckedRollout)) ==
					(!goesBack && !isTested),
				"a rollout's own step doesn't restart it": !isTested || !has(ruleFirstStep),
			} {
				if !holds {
					t.Errorf("kind %d in mode %d breaks: %s", kind, mode, promise)
				}
			}
			for rule := range writeRule(len(writeRules)) {
				used[rule] = used[rule] || has(rule)
				commits, assumes := authority{mode: modeCommit}, authority{mode: mode, assumes: only(ruleApproval)}
				if !isStored && has(rule) != commits.applies(rule, ch) {
					t.Errorf("kind %d: rule %d differs between mode %d and a commit", kind, rule, mode)
				}
				if assumes.applies(rule, ch) != (has(rule) && rule != ruleApproval) {
					t.Errorf("kind %d in mode %d: an assumed approval changes rule %d", kind, mode, rule)
				}
			}
		}
	}
	if rule := slices.Index(used, false); rule >= 0 {
		t.Errorf("rule %d never applies", rule)
	}
}
