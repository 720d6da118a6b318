package app

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"

	"github.com/nacre-server/nacre/app/adminsetup"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/auth/apitoken"
	"github.com/nacre-server/nacre/server/storage/consensus"
	"github.com/nacre-server/nacre/server/storage/sqldb/follow"
)

// ResetPassword sets a user's password and returns a message that describes the result. With an external database, the
// password takes effect immediately, and otherwise at the next start. No other process may be using the data
// folder. For `name`, `admin` and `password`, see auth.Accounts.PlanRecovery. `removeTwoFactor` disables the user's
// two-factor login.
func ResetPassword(ctx context.Context, set settings.Settings, log *slog.Logger, name string, admin, removeTwoFactor bool, password func(name string) (string, error)) (done string, err error) {
	reset := func(s *domains, apply func(auth.Recovery) error) error {
		r, created, err := s.users.Accounts.PlanRecovery(ctx, name, admin, password)
		if err != nil {
			return err
		}
		done = fmt.Sprintf("Set the password of %s and ended all sessions.", r.Name)
		if created {
			done = fmt.Sprintf("Created the administrator %s.", r.Name)
		}
		switch r.RemoveTwoFactor = removeTwoFactor; {
		case removeTwoFactor:
			done += " Two-factor login is off."
		case s.users.TwoFactor.Enabled(r.Name):
			done += " Two-factor login stays on; if the device is lost, run the command again with --remove-two-factor."
		}
		tokens, _ := apitoken.HeldBy(s.users.APITokens.List(""), r.Name)
		if err := apply(r); err != nil {
			return err
		}
		if !created {
			done += fmt.Sprintf("\nApplications that log in as %s need the new password: their access tokens end.", r.Name)
		}
		if len(tokens) > 0 {
			done += "\nThese API tokens are revoked; replace them with nacre token create:\n  " + strings.Join(apitoken.Labels(tokens), "\n  ")
		}
		return nil
	}
	if set.External() {
		err = resetInDatabase(ctx, set, log, reset)
		return done, err
	}
	if follow.UsesDatabase(set.DataDir) {
		return "", &settings.Error{Setting: "storage", Value: set.Storage, Want: "must be mysql, with mysql-dsn, or postgres, with postgres-url: the node in " + set.DataDir + " stores its data in an external database"}
	}
	err = withStoppedNode(ctx, set, log, func(s *domains, _ consensus.Config) error {
		return reset(s, func(r auth.Recovery) error {
			trail, err := openAudit(s)
			if err != nil {
				return err
			}
			err = adminsetup.ResetAtStart(set.DataDir, r)
			trail.record(journal.ByCommand, journal.AuditRecord{Action: "user.password", Name: r.Name, Part: "at the next start"}, err)
			done += " This takes effect when the server starts."
			return err
		})
	})
	return done, err
}

// resetInDatabase calls `reset` with a function that writes to the database. Other nodes may be running, and will load
// the change from the database.
func resetInDatabase(
	ctx context.Context, set settings.Settings, log *slog.Logger, reset func(*domains, func(auth.Recovery) error) error,
) (err error) {
	if plan, err := PlanDatabase(ctx, set); err != nil {
		return err
	} else if len(plan) > 0 {
		return errors.New("the tables of the database are not up to date; start the server once, then run this command again")
	}
	env := newEnvironment(set, Options{Log: log, Clock: clock.FromEnv()})
	defer func() { err = errors.Join(err, env.close()) }()
	if _, err = env.lockDataDir(); err != nil {
		return err
	}
	s := newStoppedDomains(env)
	trail, err := openAudit(s)
	if err != nil {
		return err
	}
	database, err := openDatabase(ctx, s, nil, new(callbacks))
	if err != nil {
		return err
	}
	if err := database.Ready(); err != nil {
		return err
	}
	j := trail.around(directJournal{database})
	s.connect(j, j, database)
	return reset(s, func(r auth.Recovery) error {
		return s.users.Accounts.Recover(journal.WithSource(ctx, journal.ByCommand), r)
	})
}

// directJournal commits each command on its own, for a process that serves no clients.
type directJournal struct{ journal.Committer }

// Submit implements journal.Journal.
func (d directJournal) Submit(ctx context.Context, cmd journal.Command) (journal.Result, error) {
	results, err := d.Commit(ctx, []journal.Command{cmd})
	if err != nil {
		return journal.Result{}, err
	}
	return results[0], nil
}
