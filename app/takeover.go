package app

import (
	"errors"
	"strings"

	"github.com/nacre-server/nacre/app/datadir"
	"github.com/nacre-server/nacre/server/base/finding"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/storage/sqldb"
)

// CheckStorage reports a malformed DSN, and conflicts in the settings of Nacos if the data folder is new. It doesn't
// connect. The summary is nil unless there is a valid DSN.
func CheckStorage(set settings.Settings) (*settings.DatabaseSummary, error) {
	dsn, _ := set.DSN()
	if dsn == "" {
		return nil, refuseConflicts(set)
	}
	summary, err := sqldb.Describe(dsn, set.Takeover())
	if err != nil {
		return nil, dsnError(set, err)
	}
	return &summary, refuseConflicts(set)
}

// refuseConflicts returns the conflicts in the settings of Nacos as errors, unless a server has used the data folder.
func refuseConflicts(set settings.Settings) error {
	conflicts := set.Takeover().Conflicts
	if len(conflicts) == 0 || datadir.WasUsed(set.DataDir, set.Storage) {
		return nil
	}
	errs := make([]error, len(conflicts))
	for i, conflict := range conflicts {
		errs[i] = &settings.Error{Setting: "storage", Value: set.Storage, Want: "a first start is refused, because " + conflict}
	}
	return errors.Join(errs...)
}

// checkFirstStart refuses a first start with embedded storage if Nacos had other data. With an external database, a new
// data folder doesn't mean a first start, so package sqldb decides.
func (s *environment) checkFirstStart() error {
	if !s.settings.External() {
		if err := refuseConflicts(s.settings); err != nil {
			return err
		}
	}
	for _, conflict := range s.settings.Takeover().Conflicts {
		s.log.Warn("takeover needs attention", "note", conflict)
	}
	return nil
}

// checkTakeover returns findings for what would have stopped a first start.
func (s *store) checkTakeover() (found []finding.Finding) {
	if conflicts := s.settings.Takeover().Conflicts; len(conflicts) > 0 {
		found = append(found, finding.TakeoverConflict.New("", strings.Join(conflicts, "; ")))
	}
	b, ok := s.backend.(*sqlBackend)
	if !ok {
		return found
	}
	problems := b.TakeoverProblems()
	if problems.Zone != "" {
		found = append(found, finding.DatabaseTimeZone.New("", problems.Zone))
	}
	if problems.TLS != "" {
		found = append(found, finding.DatabaseUnencrypted.New("", problems.TLS))
	}
	return found
}
