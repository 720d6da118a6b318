package app

import (
	"context"
	"log/slog"
	"testing"
	"testing/synctest"

	"github.com/nacre-server/nacre/app/adminsetup"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/journal/journaltest"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/auth/passwords"
)

func TestFirstAdministratorIsCreatedAfterAnElection(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		users, state := auth.New(clock.System{}, auth.Options{PasswordCost: passwords.MinCost})
		log, attempts := journaltest.New(state), 0
		users.Use(journaltest.Func(func(ctx context.Context, cmd journal.Command) (journal.Result, error) {
			attempts++
			if attempts < 3 {
				return journal.Result{}, fault.New(fault.Unavailable, "no quorum")
			}
			return log.Submit(ctx, cmd)
		}))
		adminsetup.New(adminsetup.Config{
			DataDir: t.TempDir(), Users: users, Log: slog.New(slog.DiscardHandler), NeedsQuorum: true,
			URL: func(token string) string { return token },
		}).Run(t.Context(), "seventeen quiet lighthouses")
		if users.Setup.Needed() {
			t.Error("there is no administrator")
		}
	})
}
