package ops

import (
	"context"
	"io"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/secret"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/ops/backup"
)

// Encryption gives access to the keys that encrypt stored contents.
type Encryption interface {
	// Status returns the state of the encryption. It doesn't block.
	Status() secret.Status
	// Rotate reads the master key again on all nodes and retires the former one. It returns a Conflict fault if
	// no master key or a retired one is configured, and an Unavailable fault if a node doesn't have the new key.
	Rotate(ctx context.Context, by journal.Actor) (secret.Status, error)
}

// KeyStatus returns the state of the encryption. It needs the permission to view everything.
func (o Backups) KeyStatus(c Caller) (secret.Status, error) {
	if err := c.allow(auth.View, auth.All("")); err != nil {
		return secret.Status{}, err
	}
	return o.d.Encryption.Status(), nil
}

// RotateKey is Encryption.Rotate for operators.
func (o Backups) RotateKey(ctx context.Context, c Caller) (secret.Status, error) {
	if err := c.allowOperator(); err != nil {
		return secret.Status{}, err
	}
	return o.d.Encryption.Rotate(ctx, c.actor())
}

// Create returns a backup and its size to an administrator, who must close it.
func (o Backups) Create(ctx context.Context, c Caller, opts backup.CreateOptions) (io.ReadCloser, int64, error) {
	if err := c.allowAdmin(); err != nil {
		return nil, 0, err
	}
	record := journal.AuditRecord{Action: "server.backup"}
	if opts.Stale {
		record.Part = "possibly out of date"
	}
	f, size, err := o.d.Backups.Create(ctx, opts)
	c.audit(record, err)
	return f, size, err
}

// List returns the backups in this node's backup-dir to an administrator.
func (o Backups) List(ctx context.Context, c Caller) (*backup.Listing, error) {
	if err := c.allowAdmin(); err != nil {
		return nil, err
	}
	return o.d.Backups.List(ctx)
}

// ListFor is List for the holder of a ticket.
func (o Backups) ListFor(ctx context.Context, c Caller, ticket string) (*backup.Listing, error) {
	ctx, c, err := o.holder(ctx, c, ticket)
	if err != nil {
		return nil, err
	}
	return o.List(ctx, c)
}

// Doubt returns the reason while the server may have lost its data. Everybody who reads a missing configuration gets it, too.
func (o Backups) Doubt() error { return o.d.doubt() }

// StartEmpty ends the wait for a restore for the holder of a ticket, and reports whether there was one.
func (o Backups) StartEmpty(ctx context.Context, c Caller, ticket string) (waited bool, err error) {
	ctx, c, err = o.holder(ctx, c, ticket)
	if err != nil {
		return false, err
	}
	waited, err = o.d.Backups.StartEmpty(ctx)
	if waited {
		c.audit(journal.AuditRecord{Action: "server.restore", Part: "started empty"}, err)
	}
	return waited, err
}

// OpenTicket returns a ticket for the credentials of an administrator, and the server's ID; see backup.Service.Open.
func (o Backups) OpenTicket(ctx context.Context, c Caller, login backup.Credentials) (ticket, server string, err error) {
	ticket, err = o.d.Backups.Open(ctx, login, c.from.IP)
	return ticket, o.d.Backups.ID(), err
}

// CloseTicket ends a ticket, and reports whether it was valid.
func (o Backups) CloseTicket(ticket string) bool {
	defer o.d.Backups.Revoke(ticket)
	_, _, err := o.d.Backups.Holder(ticket)
	return err == nil
}

// holder returns c with the name and the rights of a ticket. Both results name the API token that opened the ticket.
func (o Backups) holder(ctx context.Context, c Caller, ticket string) (context.Context, Caller, error) {
	user, token, err := o.d.Backups.Holder(ticket)
	if err != nil {
		return ctx, Caller{}, err
	}
	c.from.Operator, c.from.Via = user, journal.ByOwnAPI
	return journal.WithToken(ctx, token), Caller{d: o.d, mode: system, from: c.from, ticketToken: token}, nil
}

// Export is Create for the holder of a ticket. It writes a stale archive only if a current one is impossible.
func (o Backups) Export(ctx context.Context, c Caller, ticket string, opts backup.CreateOptions) (io.ReadCloser, int64, error) {
	ctx, c, err := o.holder(ctx, c, ticket)
	if err != nil {
		return nil, 0, err
	}
	f, size, err := o.Create(ctx, c, backup.CreateOptions{ClearRows: opts.ClearRows})
	if opts.Stale && fault.KindOf(err) == fault.Unavailable {
		return o.Create(ctx, c, opts)
	}
	return f, size, err
}

// maxRows is the maximum number of rows of one import.
const maxRows = 5000

// Import imports rows of an archive for the holder of a ticket; see backup.Service.Import.
func (o Backups) Import(ctx context.Context, c Caller, ticket string, write, replace bool, rows []backup.Line) (*backup.ImportResult, error) {
	ctx, c, err := o.holder(ctx, c, ticket)
	if err != nil {
		return nil, err
	}
	if n := len(rows); n == 0 || n > maxRows {
		return nil, fault.New(fault.Invalid, "the list has %d rows, must have 1 to %d", n, maxRows)
	}
	result, err := o.d.Backups.Import(ctx, backup.ImportOptions{Write: write, Replace: replace, By: c.actor()}, rows)
	if err != nil {
		return nil, err
	}
	for _, namespace := range result.SkipsApproval {
		Requests(o).warnOfSkip(c, namespace)
	}
	return result, nil
}

// Upload adds a part to the backup that a ticket will restore; see backup.Service.Upload.
func (o Backups) Upload(ticket string, offset int64, part []byte) error {
	return o.d.Backups.Upload(ticket, offset, part)
}

// Restore restores the backup that was uploaded with a ticket; see backup.Service.Restore.
func (o Backups) Restore(ctx context.Context, c Caller, ticket string, opts backup.RestoreOptions) (*backup.RestoreReport, error) {
	ctx, c, err := o.holder(ctx, c, ticket)
	if err != nil {
		return nil, err
	}
	if err := o.d.Strong(ctx); err != nil {
		return nil, err
	}
	planner := func(rows []journal.Change, remove, write bool) ([]*fault.Error, error) {
		return Configs(o).restoreRows(ctx, c, rows, remove, write)
	}
	report, err := o.d.Backups.Restore(ctx, ticket, c.from.IP, opts, planner, renumberRequest)
	if !opts.DryRun {
		record := journal.AuditRecord{Action: "server.restore", Name: opts.Namespace}
		switch hasAccounts := opts.Accounts || report != nil && report.Accounts != backup.AccountsKept; {
		case opts.Policies && hasAccounts:
			record.Part = "with policies and accounts"
		case opts.Policies:
			record.Part = "with policies"
		case hasAccounts:
			record.Part = "with accounts"
		}
		c.audit(record, err)
	}
	return report, err
}

// RestoreProgress returns how far the restore of a ticket is.
func (o Backups) RestoreProgress(ticket string) (*backup.RestoreProgress, error) {
	return o.d.Backups.Progress(ticket)
}

// restoreRows implements backup.Planner.
func (o Configs) restoreRows(ctx context.Context, c Caller, rows []journal.Change, remove, write bool) (refusals []*fault.Error, err error) {
	if len(rows) == 0 {
		return nil, nil
	}
	want := make([]Change, len(rows))
	for i, row := range rows {
		r := config.PublishRequest{Note: config.Note{Kind: config.NoteRestore, Comment: "restored from a backup"}, Unlimited: true}
		switch row := row.(type) {
		case config.EntryChange:
			r.Key = row.After.Key
			r.Content = row.After.Content
			r.Attributes = row.After.Attributes
		case config.GrayChange:
			g := row.After
			r.Key = g.Key
			r.Content = g.Content
			r.AppName = g.AppName
			r.EncryptedDataKey = g.EncryptedDataKey
			r.Gray = &config.GrayTarget{Name: g.Name, Rule: g.Rule}
		}
		want[i].PublishRequest = r
		if remove {
			want[i] = Removal(r.Key, want[i].gray(), config.Note{Comment: "not in the backup that was restored"})
		}
		want[i].kind = kindRestore
	}
	var plan *Plan
	if write {
		plan, err = o.Apply(ctx, c, want, Options{Each: true}, "")
	} else {
		plan, err = o.Plan(ctx, c, want, Options{Each: true})
	}
	if err != nil {
		return nil, err
	}
	for i := range plan.Rows {
		refusals = append(refusals, plan.Rows[i].Fault)
	}
	return refusals, nil
}

// renumberRequest implements backup.Renumberer.
func renumberRequest(r *review.Request, contents []byte, now backup.Revisions) ([]byte, error) {
	items, err := decodeItems(r, contents)
	if err != nil {
		return nil, err
	}
	for i := range items {
		it, k := &items[i], r.Key(&r.Items[i])
		r.Items[i].Base = now(k, "", r.Items[i].Base)
		it.CanaryBase = now(k, "", it.CanaryBase)
		it.GrayBase = now(k, it.Gray, it.GrayBase)
	}
	forgetEarlier(items) // they name revisions of the other server
	return encodeItems(items)
}
