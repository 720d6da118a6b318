package audit

import (
	"testing"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/journal"
)

func TestClockChangesDeleteNoLines(t *testing.T) {
	now := clock.NewFixed(time.Unix(1e9, 0))
	const day = 24 * time.Hour
	ran := clock.NewFixed(now.Now())
	dir := t.TempDir()
	run := func(clockBy time.Duration, days int) Report {
		t.Helper()
		now.Add(clockBy)
		l := open(t, Options{Dir: dir, Clock: now, mono: ran.Now, Keep: 10 * day})
		stop := startLog(t, l)
		for range days {
			now.Add(day)
			ran.Add(day)
			l.Note("", journal.AuditRecord{Action: "login"}, nil)
			l.Written(t.Context())
		}
		stop()
		return mustVerify(t, dir)
	}
	for i, clockBy := range []time.Duration{0, 31 * day, -31 * day, 31 * day, -20 * 365 * day, 20 * 365 * day} {
		if r := run(clockBy, 1); r.First != 1 {
			t.Fatalf("after start %d lines before %d are gone", i, r.First)
		}
	}
	if r := run(0, 12); r.First == 1 || r.Lines < 20 {
		t.Errorf("after running for long enough, %d lines from %d on are left", r.Lines, r.First)
	}
}
