package servertest

import (
	"testing"

	"github.com/nacre-server/nacre/server/base/settings"
)

func TestDoctorHintsAtBackupsOnTheDataVolume(t *testing.T) {
	t.Parallel()
	s := Start(t, AdminPassword(loginPassword), With(func(s *settings.Settings) { s.BackupDir = t.TempDir() }))
	awaitPrinted(t, s, "share the data's volume", "doctor")
}
