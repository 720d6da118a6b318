package backups

import (
	"io"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/nacre-server/nacre/server/ops/backup"
)

func TestProgressPrintsChangesUntilAnError(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		reading := backup.RestoreProgress{Phase: backup.PhaseReading, Percent: 7}
		writing := backup.RestoreProgress{Phase: backup.PhaseWriting, Percent: 7}
		latest := backup.RestoreProgress{Phase: backup.PhaseWriting, Percent: 9}
		var answers []backup.RestoreProgress
		for _, p := range []backup.RestoreProgress{{Phase: backup.PhaseIdle}, reading, reading, writing} {
			answers = append(answers, slices.Repeat([]backup.RestoreProgress{p}, pollsPerPrint)...)
		}
		answers = append(answers, latest)
		var out strings.Builder
		last := followProgress(t.Context(), &out, func(p *backup.RestoreProgress) error {
			if len(answers) == 0 {
				return io.EOF
			}
			*p = answers[0]
			answers = answers[1:]
			return nil
		})
		if want := "reading: 7%\nwriting: 7%\n"; out.String() != want || last != latest {
			t.Errorf("printed %q and returned %v, want %q and %v", out.String(), last, want, latest)
		}
	})
}
