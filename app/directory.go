package app

import (
	"context"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/ldap"
	"github.com/nacre-server/nacre/server/base/settings"
)

// newDirectory returns the configured LDAP directory, or nil if there is none.
func newDirectory(set settings.Settings, c clock.Clock) (*ldap.Directory, error) {
	if len(set.LDAPURL) == 0 {
		return nil, nil
	}
	cfg, err := set.LDAP()
	if err != nil {
		return nil, err
	}
	return ldap.New(cfg, c), nil
}

// logDirectoryProblems logs a problem at startup if searching for users in the LDAP directory fails.
func (s *domains) logDirectoryProblems(ctx context.Context) error {
	if s.directory == nil {
		return nil
	}
	for _, f := range s.directory.Check(ctx, "", "") {
		if !f.OK {
			s.log.Warn("LDAP directory check failed, see nacre user ldap-test", "step", f.Step, "error", f.Text)
		}
	}
	return nil
}
