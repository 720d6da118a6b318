package backups

import (
	"fmt"
	"io"
	"slices"

	"github.com/nacre-server/nacre/cli/internal/output"
	"github.com/nacre-server/nacre/server/ops/backup"
)

// accountsLeftAlone returns the accounts that differ, unless the restore takes those of the backup.
func accountsLeftAlone(report *backup.RestoreReport) []backup.RestoreRow {
	if report.Accounts != backup.AccountsKept {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(report.Rows), func(row backup.RestoreRow) bool { return !row.IsLeftAlone() })
}

// replacesAccountsUnasked reports whether a restore would change accounts without a rule for that, as the previous release does.
func replacesAccountsUnasked(report *backup.RestoreReport) bool {
	changesAccount := func(row backup.RestoreRow) bool { return row.Kind.IsAccount() && !row.IsLeftAlone() }
	return report.Accounts == "" && slices.ContainsFunc(report.Rows, changesAccount)
}

// showAccounts lists the accounts that a restore leaves alone, or says why it restores them without being asked.
func showAccounts(w io.Writer, report *backup.RestoreReport) {
	switch left := accountsLeftAlone(report); {
	case report.Accounts == backup.AccountsOntoEmpty:
		fmt.Fprintln(w, "\nThe server is new, so it gets the accounts of the backup.")
	case report.Accounts == backup.AccountsOntoOlder:
		fmt.Fprintln(w, "\nThe server's data is older than the backup, so it gets the accounts of the backup.")
	case len(left) > 0:
		fmt.Fprintf(w, "\naccounts that differ and stay as they are (%d)\n", len(left))
		t := output.NewTable(w)
		for _, row := range left {
			t.Row(row.Kind, output.Printable(row.Name), output.Printable(row.Reason))
		}
		t.Flush()
		fmt.Fprintln(w, "To restore them, too, add --accounts. That makes revoked passwords, roles and tokens valid again.")
	}
}
