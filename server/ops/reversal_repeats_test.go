package ops

import (
	"errors"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/content/format"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/review"
)

// newQuietPair is a pair whose rollout was stopped, and whose files were then both changed from "111" to "112".
func newQuietPair(t *testing.T) pair {
	p := newPair(t)
	p.must(errors.Join(p.act("w", ActStop), p.write("rw", "112", nil), p.other.write("rw", "112", nil)))
	return p
}

func (p pair) undoLast() error { return p.goBack("rw", Target{Kind: LastChange, Key: p.k}) }

func (p pair) undoChange(nid int64) error { return p.goBack("rw", Target{Kind: OneChange, NID: nid}) }

func (p pair) restore(revision uint64) error {
	return p.goBack("rw", Target{Kind: ToRevision, Key: p.k, Revision: revision})
}

func TestSecondRollbackNeverBringsTheMistakeBack(t *testing.T) {
	const refusal = "would undo an undo"
	tests := []struct {
		name string
		// first makes a mistake, and goes back.
		first func(p pair) error
		want  string
		// refusal is "" if the repeat succeeds.
		refusal string
	}{
		{name: "publish", want: "112 112", first: func(p pair) error { return errors.Join(p.write("rw", "912", nil), p.undoLast()) }},
		{name: "identical publish after the undo", want: "112 112", first: func(p pair) error {
			return errors.Join(p.write("rw", "912", nil), p.undoLast(), p.write("rw", "112", nil))
		}},
		{name: "deletion", want: "112 112", first: func(p pair) error {
			return errors.Join(p.writeAs("rw", Removal(p.k, "", config.Note{})), p.undoLast())
		}},
		{name: "deletion with a canary", want: "112/312 112", first: func(p pair) error {
			return errors.Join(p.write("rw", "312", percentCanary(10)), p.writeAs("rw", Removal(p.k, "", config.Note{})), p.undoLast())
		}},
		{name: "running rollout", want: "112 112", first: func(p pair) error {
			return errors.Join(p.apply("912", "912", Options{}), p.undoLast())
		}},
		{name: "completed rollout", want: "112 112", first: func(p pair) error {
			return errors.Join(p.apply("912", "912", Options{}), p.act("rw", ActPromote), p.undoLast())
		}},
		{name: "hot fix during a rollout", want: "112/312 112/312", first: func(p pair) error {
			return errors.Join(p.apply("312", "312", Options{}), p.write("rw", "119", nil), p.undoLast())
		}},
		{name: "canary", want: "112 112", first: func(p pair) error {
			return errors.Join(p.write("rw", "912", percentCanary(10)), p.undoLast())
		}},
		{name: "edit of a canary", want: "112/312 112", first: func(p pair) error {
			return errors.Join(p.write("rw", "312", percentCanary(10)), p.write("rw", "912", percentCanary(10)), p.undoLast())
		}},
		{name: "change set", want: "112 112", first: func(p pair) error {
			set := []Change{put(p.k, threeKeys("912")), put(p.other.k, threeKeys("912"))}
			_, err := p.Configs.Apply(p.t.Context(), p.as("rw"), set, Options{Atomic: true}, "")
			return errors.Join(err, p.undoChange(p.lastChange(p.k)))
		}},
		{name: "approved request", want: "112 112", first: func(p pair) error {
			ctx := p.t.Context()
			p.must(p.write("rw", "912", nil))
			done, err := p.Configs.GoBack(ctx, p.as("rw"), RollbackOrder{Target: Target{Kind: LastChange, Key: p.k}, Request: true})
			p.must(err)
			_, approval := p.Requests.Act(ctx, p.as("rwe"), done.Opened.ID, review.Action{Name: review.ActApprove})
			_, err = p.Requests.Act(ctx, p.as("rw"), done.Opened.ID, review.Action{Name: ActPublish})
			return errors.Join(approval, err)
		}},
		{name: "restore of an older version", want: "112 112", refusal: refusal, first: func(p pair) error {
			good := p.Configs.formal(p.k).Revision
			return errors.Join(p.write("rw", "812", nil), p.write("rw", "912", nil), p.restore(good))
		}},
		{name: "undo of an undo", want: "312 112", refusal: refusal, first: func(p pair) error {
			return errors.Join(p.write("rw", "312", nil), p.undoLast(), p.undoChange(p.lastChange(p.k)))
		}},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			p := newQuietPair(t)
			p.must(tt.first(p))
			p.holds(tt.want)
			p.restart()
			err := p.undoLast()
			p.holds(tt.want)
			if (err == nil) != (tt.refusal == "") || err != nil && !strings.Contains(fault.TextOf(err), tt.refusal) {
				t.Errorf("the second rollback returned %v, want the refusal %q", err, tt.refusal)
			}
		})
	}
}

func TestGoingBackStopsTheRollout(t *testing.T) {
	type past struct {
		good          uint64
		mistake, atMs int64
	}
	ways := map[string]func(pair, past) Target{
		"restore":   func(p pair, was past) Target { return Target{Kind: ToRevision, Key: p.k, Revision: was.good} },
		"republish": func(p pair, was past) Target { return Target{Kind: Republish, Key: p.k, Revision: was.good} },
		"time":      func(p pair, was past) Target { return atTime(p.k.Namespace, was.atMs) },
		"change":    func(p pair, was past) Target { return Target{Kind: OneChange, NID: was.mistake} },
	}
	for way, target := range ways {
		for state, published := range map[string]string{"the target is published": "112", "another version is published": "113"} {
			t.Run(way+" while "+state, func(t *testing.T) {
				p := newQuietPair(t)
				was := past{good: p.Configs.formal(p.k).Revision, atMs: p.now.Now().UnixMilli()}
				p.must(p.write("rw", "912", nil))
				was.mistake = p.lastChange(p.k)
				p.must(p.write("rw", published, nil))
				p.must(p.apply("9"+published[1:], "912", Options{}))
				want := "112 112"
				if way == "change" { // it keeps later changes
					want = published + " 112"
				}
				for range 2 {
					p.must(p.goBack("vw", target(p, was)))
					p.holds(want)
				}
				if p.latest().IsActive() {
					t.Error("the rollout is still active")
				}
			})
		}
	}
}

func TestUndoLeavesAnUnrelatedRollout(t *testing.T) {
	p := newQuietPair(t)
	p.must(p.write("rw", "912", nil))
	mistake := p.lastChange(p.k)
	p.must(errors.Join(p.undoLast(), p.apply("132", "132", Options{}), p.undoChange(mistake)))
	p.holds("112/132 112/132")
}

func TestSettingThePublishedValueDuringARollout(t *testing.T) {
	p := newPair(t)
	set := func(path, value string) error {
		edits := []format.Edit{{Key: format.Key{Path: path}, Value: value}}
		_, err := p.Configs.EditKeys(t.Context(), p.as("rw"), KeyChange{Key: p.k, Edits: edits})
		return err
	}
	p.wantCode(set("a", "1"), CodeOtherCanary)
	p.must(errors.Join(set("b", "1"), set("c", "3"), set("c", "3"))) // an unchanged key, and a hot fix twice
	p.holds("113/213 111/211")
	p.wantCode(set("a", "1"), CodeOtherCanary)
	p.must(errors.Join(set("a", "4"), set("a", "4"))) // it conflicts, so the rollout pauses
	p.holds("413/213 111/211")
}
