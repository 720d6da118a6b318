package backup

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/timeline/facts"
)

// AccountRule says whether a restore gives the server the accounts of the backup, and why.
type AccountRule string

// The values of AccountRule. With all but AccountsKept, the server gets the accounts of the backup.
const (
	AccountsKept      AccountRule = "kept"
	AccountsRequested AccountRule = "requested"
	AccountsOntoEmpty AccountRule = "emptyServer"
	AccountsOntoOlder AccountRule = "olderServer"
)

// IsAccount reports whether rows of the kind let someone in. Roles are a part of their users.
func (k Kind) IsAccount() bool { return k == Users || k == Permissions || k == Tokens || k == Factors }

// IsLeftAlone reports whether the row is an account that differs from the backup, and that the restore doesn't change.
func (row RestoreRow) IsLeftAlone() bool {
	return row.Kind.IsAccount() && (row.State == StateKept || row.State == StateSkipped)
}

// decideAccounts completes report.Accounts. A revocation leaves no row behind, so a backup can't be merged with the
// server's accounts. They are replaced only on request, or if a fact shows that the server has lost them.
func (r *restore) decideAccounts() (err error) {
	if r.report.Namespace != "" {
		r.report.Accounts = AccountsKept
		return nil
	}
	if r.accountsByFact == "" {
		if r.accountsByFact, err = r.findLossOfAccounts(); err != nil {
			return err
		}
	}
	r.report.Accounts = cmp.Or(r.accountsByFact, AccountsKept)
	if r.Accounts {
		r.report.Accounts = AccountsRequested
	}
	return nil
}

// findLossOfAccounts returns AccountsOntoEmpty or AccountsOntoOlder if the server lacks the accounts that the backup has, or "".
func (r *restore) findLossOfAccounts() (AccountRule, error) {
	if isEmpty, err := r.hasNoAccountsOfItsOwn(); err != nil || isEmpty {
		return AccountsOntoEmpty, err
	}
	if isOlder, err := r.isOlderThanBackup(); err != nil || isOlder {
		return AccountsOntoOlder, err
	}
	return "", nil
}

// hasNoAccountsOfItsOwn reports whether the server is new. One whose configurations were all deleted isn't: it has a history,
// has written the backup itself, or has been restored before.
func (r *restore) hasNoAccountsOfItsOwn() (bool, error) {
	users := r.cfg.Users.Accounts.Users()
	switch {
	case r.report.Waiting || len(users) == 0:
		return true, nil
	case len(users) > 1 || !r.ontoEmpty || r.isOwnBackup() || r.isInBackup(users[0]) || r.accountsRestoredMs() > 0:
		return false, nil
	case r.report.Doubting: // applications may have written to it since it lost its data
		return true, nil
	}
	_, newest, err := r.cfg.Configs.Queries.HistoryAge(r.ctx)
	return newest == 0, err
}

// isOlderThanBackup reports whether the backup has changes that the server has lost, and that no restore has brought back.
func (r *restore) isOlderThanBackup() (bool, error) {
	u := r.upload.unpacked
	switch {
	case r.accountsRestoredMs() >= u.header.MadeMs:
		return false, nil
	case r.cfg.HasLost(u.header, u.revision):
		return true, nil
	case !r.isOwnBackup() || u.header.Stale: // a node that has diverged counts revisions of its own
		return false, nil
	}
	revision, err := r.cfg.Revision(r.ctx)
	return revision < u.revision, err
}

func (r *restore) isOwnBackup() bool { return r.upload.unpacked.header.Source == r.ID() }

// isInBackup reports whether the backup has this very user, and not just one with the same name. It identifies the server
// in a backup without Header.Source.
func (r *restore) isInBackup(u *auth.User) bool {
	createdMs, hasName := r.upload.unpacked.userCreatedMs[u.Name]
	return hasName && createdMs == u.CreatedMs
}

// accountsRestoredMs returns the time of the newest backup whose accounts the server has got, 0 for none.
func (s *Service) accountsRestoredMs() (newest int64) {
	for _, f := range s.cfg.Facts.WithPrefix(facts.AccountsRestored) {
		madeMs, _ := strconv.ParseInt(string(f[len(facts.AccountsRestored):]), 10, 64)
		newest = max(newest, madeMs)
	}
	return newest
}

// recordAccounts records that the server has got the accounts of the backup, so that a second restore of the same file
// leaves alone what is revoked from now on.
func (r *restore) recordAccounts() error {
	if r.report.Accounts == AccountsKept || r.accountsRestoredMs() >= r.report.MadeMs {
		return nil
	}
	earlier := r.cfg.Facts.WithPrefix(facts.AccountsRestored)
	if err := r.cfg.Facts.Add(r.ctx, facts.AccountsRestored+facts.Fact(strconv.FormatInt(r.report.MadeMs, 10))); err != nil {
		return err
	}
	for _, f := range earlier {
		if err := r.cfg.Facts.Delete(r.ctx, f); err != nil {
			return err
		}
	}
	return nil
}

func (r *restore) keepsAccount(s *step) bool {
	return s.Kind.IsAccount() && r.report.Accounts == AccountsKept
}

const onlyOnServer = "only on the server"

// describeKeptAccount returns the state of an account of the backup that differs from the server's, and the difference.
func (r *restore) describeKeptAccount(s *step) (state, reason string) {
	switch now := r.existing(s).(type) {
	case nil:
		return StateSkipped, "only in the backup"
	case UserRow:
		return StateKept, compareUsers(now.After, s.row.(UserRow).After)
	}
	return StateKept, "different in the backup"
}

func compareUsers(server, archived *auth.User) string {
	var differences []string
	switch {
	case auth.WithoutRoleRecord(server.Hash) == auth.WithoutRoleRecord(archived.Hash):
	case server.Foreign() || archived.Foreign():
		differences = append(differences, "another login in the backup")
	default:
		differences = append(differences, "another password in the backup")
	}
	if now, then := sorted(server.Roles), sorted(archived.Roles); !slices.Equal(now, then) {
		list := func(roles []string) string { return cmp.Or(strings.Join(roles, ", "), "none") }
		differences = append(differences, fmt.Sprintf("roles on the server: %s; in the backup: %s", list(now), list(then)))
	}
	return cmp.Or(strings.Join(differences, "; "), "different in the backup")
}
