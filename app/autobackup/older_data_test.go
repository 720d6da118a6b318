package autobackup

import (
	"errors"
	"os"
	"strings"
	"testing"
	"time"
)

// restartAt writes backups at the revisions 10 and 20, and restarts the server at a revision.
func restartAt(t *testing.T, revision uint64) (r *rig, newest string) {
	r = newRig(t)
	for _, r.revision = range []uint64{10, 20} {
		r.pass(1, time.Hour)
	}
	r.revision = revision
	r.Schedule = New(r.cfg)
	return r, r.files()[1]
}

func (r *rig) restart() {
	r.Schedule = New(r.cfg)
	r.pass(1, time.Second)
}

func TestOlderDataIsReportedUntilRestore(t *testing.T) {
	r, newest := restartAt(t, 5)
	r.NoteLoaded(t.Context())
	r.revision = 30 // clients write before the first look
	r.pass(1, time.Second)
	r.want(2, olderThanBackup.ID)
	if problem := r.Findings()[0].EN.Problem; !strings.Contains(problem, "revision 5, but its backup "+newest+" has revision 20") {
		t.Error(problem)
	}
	r.pass(2*keepDays, 24*time.Hour)
	r.restart()
	r.want(keepLatest+1, olderThanBackup.ID) // retention has spared the backup
	made := r.newer.At
	if named, later := r.HasLost(made, 20), r.HasLost(made.Add(time.Hour), 20); !named || later {
		t.Errorf("HasLost is %t for the named backup and %t for a later one, want true and false", named, later)
	}
	r.Request()
	r.pass(1, time.Second)
	r.restart()
	r.want(keepLatest)
	if r.HasLost(made, 20) {
		t.Error("HasLost is true after the restore, want false")
	}
}

func TestOlderDataIsKeptByMovingTheBackup(t *testing.T) {
	r, newest := restartAt(t, 5)
	r.pass(1, time.Second)
	if err := os.Remove(newest); err != nil {
		t.Fatal(err)
	}
	r.now.Add(-time.Minute) // no backup is due
	r.restart()
	r.want(1)
}

func TestDataThatIsNotOlderIsNotReported(t *testing.T) {
	for name, c := range map[string]struct {
		revision uint64
		prepare  func(*rig)
	}{
		"same revision":  {20, func(*rig) {}},
		"later revision": {21, func(*rig) {}},
		"another server": {0, func(r *rig) { r.id, r.empty = "new", true }},
		"catching up": {5, func(r *rig) {
			r.lagging = errors.New("no leader")
			r.pass(1, time.Second)
			r.revision, r.lagging = 20, nil
		}},
		"restored while this node was off": {5, func(r *rig) { r.peerRestores = []time.Time{r.now.Now().Add(time.Second)} }},
		"empty on purpose":                 {0, func(r *rig) { r.AcceptData() }},
	} {
		t.Run(name, func(t *testing.T) {
			r, _ := restartAt(t, c.revision)
			c.prepare(r)
			r.pass(1, time.Second)
			r.want(2)
			r.restart()
			r.want(2)
		})
	}
}

func TestLaterBackupOfAnotherNodeIsNotReported(t *testing.T) {
	r, _ := restartAt(t, 20)
	r.NoteLoaded(t.Context())
	r.revision = 30
	r.now.Add(time.Hour)
	New(r.cfg).step(t.Context(), true) // it shares the folder
	r.pass(1, time.Second)
	r.want(3)
}

func TestRestoreThroughAnotherNodeEndsTheFinding(t *testing.T) {
	r, _ := restartAt(t, 5)
	other := newRig(t)
	other.Request() // before the backup
	r.peerRestores = []time.Time{{}, other.LastRestore()}
	r.pass(1, time.Second)
	r.want(2, olderThanBackup.ID)

	other.now.Add(3 * time.Hour)
	other.Request()
	other.pass(1, time.Second)
	other.restart()
	r.peerRestores[1] = other.LastRestore()
	r.pass(1, time.Second)
	r.peerRestores = nil
	r.restart()
	r.want(2)
}

func TestRecoveredClusterIsComparedWithItsFormerBackups(t *testing.T) {
	for revision, want := range map[uint64][]string{5: {olderThanBackup.ID}, 20: nil} {
		r, _ := restartAt(t, revision)
		r.cfg.FormerID, r.id = r.id, "recovered"
		for range 2 { // at the second start, it has a backup of its own
			r.restart()
			r.want(3, want...)
		}
	}
}
