package incidents

import (
	"context"
	"testing"

	"github.com/nacre-server/nacre/server/base/health"
)

// blame names the last change of orders.yml if it is within the evidence.
func (s *shop) blame(_ context.Context, failures []Evidence) (list []*health.Blame, _ error) {
	for _, e := range failures {
		var found *health.Blame
		if it := s.items[ordersFile]; it != nil && it.Formal != nil {
			atMs := it.Formal.ModifiedMs
			isCovered := atMs > e.RunningMs || e.GoodStartMs != 0 && atMs > e.GoodStartMs
			if isCovered && atMs <= e.FailedMs {
				found = &health.Blame{Change: atMs, Key: ordersFile, AtMs: atMs}
			}
		}
		list = append(list, found)
	}
	return list, nil
}

func TestEvidence(t *testing.T) {
	const up, down = health.Up, health.Down
	leads := func(s *shop, leads bool) *shop {
		s.recorder.cfg.Leads = func() bool { return leads }
		return s
	}
	for name, c := range map[string]struct {
		play   func(*shop)
		blamed bool
	}{
		"exit":             {func(s *shop) { s.publish().kill(4).wait(40, "lost 4/4") }, true},
		"failing checks":   {func(s *shop) { s.publish().answer(down).wait(40, "failedChecks 4/4") }, true},
		"crash much later": {func(s *shop) { s.publish().wait(620).kill(4).wait(40, "lost 4/4") }, false},
		"started with it and passed": {func(s *shop) {
			s.publish().stop(4).start(4).wait(60).kill(2).wait(40, "lost 2/4")
		}, false},
		"deployment without deregistering": {func(s *shop) {
			s.publish().start(4).wait(10).kill(4).wait(60).kill(4).wait(40, "lost 4/4")
		}, false},
		"started with it, then checks fail": {func(s *shop) {
			s.publish().stop(4).start(4).wait(130).answer(down).wait(40, "failedChecks 4/4")
		}, false},
		"scaled up, then all exit": {func(s *shop) { s.publish().start(1).wait(40).kill(5).wait(40, "lost 4/4") }, true},
		"exit soon after a start, hours later": {func(s *shop) {
			s.publish().wait(7200).stop(4).start(4).wait(10).kill(4).wait(40, "lost 4/4")
		}, true},
		"never passed a check": {func(s *shop) {
			s.publish().stop(4).answer(down).start(4).wait(160, "failedChecks 4/4").answer(up)
		}, true},
		"can't start hours later": {func(s *shop) {
			s.publish().wait(7200).stop(4).wait(10).visit().wait(10).visit().wait(20, "failedStarts 4/4")
		}, true},
		"can't start after a good start": {func(s *shop) {
			s.publish().stop(1).start(1).wait(60).stop(4).wait(10).visit().wait(10).visit().wait(20, "failedStarts 4/4")
		}, false},
		"a follower takes over": {func(s *shop) {
			leads(s, false).publish().wait(20).kill(4).wait(10)
			leads(s, true).wait(30, "lost 4/4")
		}, true},
		"a follower saw them start with it": {func(s *shop) {
			leads(s, false).publish().stop(4).start(4).wait(60).kill(4).wait(10)
			leads(s, true).wait(30, "lost 4/4")
		}, false},
		"a restarted server doesn't know their start": {func(s *shop) {
			s.publish().recorder = NewRecorder(s.recorder.cfg)
			s.wait(70).kill(4).wait(40, "lost 4/4")
		}, false},
	} {
		t.Run(name, func(t *testing.T) {
			s := newShop(t).start(4).wait(180)
			c.play(s)
			list := s.recorder.cfg.Timeline.Incidents()
			if len(list) != 1 || (list[0].Blame != nil) != c.blamed {
				t.Errorf("want blamed=%v: %+v", c.blamed, list[0])
			}
		})
	}
}
