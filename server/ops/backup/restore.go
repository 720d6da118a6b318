package backup

import (
	"cmp"
	"context"
	"slices"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/domain/schema"
)

// RestoreOptions say what a restore does.
type RestoreOptions struct {
	// Namespace is the ID or name of the only namespace to restore, "" for all data.
	Namespace string
	// Seen is the ID of a preview that the restore must keep to, "" for none.
	Seen   string
	DryRun bool
	// KeepWaiting lets a server that waits for a restore wait for another one.
	KeepWaiting bool
	// Policies gives all policies the values of the backup. Without it, a restore only turns on the protections that are off.
	Policies bool
	// Accounts gives the server the users, permissions, API tokens and second factors of the backup; see decideAccounts.
	Accounts bool
}

// Planner publishes or removes configurations and canaries as recorded changes or, unless `write` is set, only checks
// them. It returns the refusal of each row, nil for none.
type Planner func(rows []journal.Change, remove, write bool) ([]*fault.Error, error)

type restore struct {
	*Service
	RestoreOptions
	ctx        context.Context
	ticket     *ticket
	ticketText string
	upload     *upload
	by         auth.Actor
	planner    Planner
	renumber   Renumberer
	// steps are the backup's rows in their order, except for the history. extras are all other rows of the report.
	steps, extras []*step
	// requests are the backup's requests, without their contents. steps doesn't have them.
	requests []*step
	// skipped has the numbers of the rows to skip, and leftOut the keys of those that are canaries of rollouts; see findSkipped.
	skipped map[int]bool
	leftOut []config.Key
	// names has the namespaces that the backup has rows of, with their names. A name is "" if the backup doesn't create the namespace.
	names map[string]string
	// ontoEmpty means that the restore fills an empty server; see findEarlierAttempts.
	ontoEmpty bool
	// accountsByFact is the reason why the server gets the accounts without being asked, "" for none.
	accountsByFact AccountRule
	// missing marks the rows of each batch of the history that the server lacked when plannedNID was its newest row.
	missing     [][commandRows]bool
	plannedNID  int64
	report      RestoreReport
	started     bool // something may have been written
	done, total int
	record      bool // new configurations get a history row
	written     bool // the ticket is no longer checked, because the restore may have revoked it
}

var errImporting = fault.New(fault.Limited, "another restore or import is in progress; try again when it has finished")

// Restore returns the server to the state of the archive that was uploaded with a ticket. It writes nothing unless all
// of the archive is valid, and returns a Conflict fault if the changes differ from RestoreOptions.Seen. A restore that
// stopped midway returns fault.CodeUnconfirmed and can be repeated.
func (s *Service) Restore(ctx context.Context, ticket, ip string, o RestoreOptions, p Planner, n Renumberer) (*RestoreReport, error) {
	t, err := s.use(ticket)
	if err != nil {
		return nil, err
	}
	if o.Accounts && o.Namespace != "" {
		return nil, fault.New(fault.Invalid, "accounts belong to no namespace: restore either one namespace, or the whole backup with accounts")
	}
	r := &restore{Service: s, RestoreOptions: o, ctx: ctx, ticket: t, ticketText: ticket, upload: t.upload.Load(), by: auth.Actor{User: t.user, IP: ip}, planner: p}
	r.renumber = n
	if r.report.Rows, r.report.Kinds = []RestoreRow{}, []KindReport{}; r.upload == nil {
		return nil, errNoUpload
	}
	r.upload.mu.Lock()
	defer r.upload.mu.Unlock()
	if !o.DryRun {
		if !s.importMu.TryLock() {
			return nil, errImporting
		}
		defer s.importMu.Unlock()
		s.restoresBegun.Add(1)
		defer s.restoresEnded.Add(1)
		defer s.cfg.Configs.HoldHistory()() // the final comparison would miss rows that expire meanwhile
	}
	defer t.progress.Store(nil)
	r.report.Waiting = s.cfg.Guard != nil && s.cfg.Guard.IsWaiting()
	r.report.Doubting = s.cfg.Guard != nil && s.cfg.Guard.Doubt() != nil
	if err := r.unpack(); err != nil {
		return nil, err
	}
	u := r.upload.unpacked
	r.report.MadeMs, r.report.Revision, r.report.Stale = u.header.MadeMs, u.revision, u.header.Stale
	r.findSkipped()
	if o.Namespace != "" {
		if r.report.Namespace, err = r.findNamespace(o.Namespace); err != nil {
			return nil, err
		}
	}
	r.findEarlierAttempts()
	if err := r.decideAccounts(); err != nil {
		return nil, err
	}
	if err := r.plan(); err != nil || o.DryRun {
		return &r.report, err
	}
	if i := slices.IndexFunc(r.report.Rows, func(row RestoreRow) bool { return row.State == StateRefused }); i >= 0 {
		row := r.report.Rows[i]
		return nil, fault.New(fault.Invalid, "nothing was changed: %s %s: %s", row.Kind, row.Name, row.Reason)
	}
	if o.Seen != "" && o.Seen != r.report.ID {
		return nil, fault.New(fault.Conflict, "nothing was changed: the server's data has changed since the preview")
	}
	if err = r.write(); err != nil && r.started {
		err = fault.Wrap(fault.Unavailable, err, "the restore stopped after at least %d of %d changes: %s; "+
			"it is only partly done, so run it again to finish it", r.done, r.total, fault.TextOf(err)).WithCode(fault.CodeUnconfirmed)
	} else if err == nil {
		if err = r.verify(); err != nil {
			err = fault.Wrap(fault.Unavailable, err, "all rows were written, but the comparison failed: %s", fault.TextOf(err)).WithCode(fault.CodeUnconfirmed)
		} else if err = r.writeRequests(); err != nil {
			err = fault.Wrap(fault.Unavailable, err, "the restore stopped at its requests: %s; run it again to finish it",
				fault.TextOf(err)).WithCode(fault.CodeUnconfirmed)
		} else {
			err = r.finish()
		}
	}
	return &r.report, err
}

func (r *restore) covers(s *step) bool {
	return r.report.Namespace == "" || s.namespace == r.report.Namespace || s.Kind == RootKeys
}

// scan reads the backup and calls do for each batch of the rows to restore, except for the history and the requests.
func (r *restore) scan(phase string, do func([]*step) error) error {
	u := r.upload.unpacked
	var list []*step
	listSize := 0
	flush := func(done int) error {
		if err := r.advance(phase, done, u.rows); err != nil {
			return err
		}
		batch := list
		list, listSize = nil, 0
		return do(batch)
	}
	err := u.rest.each(func(number, size int, c journal.Change) error {
		if listSize > commandBytes {
			if err := flush(number); err != nil {
				return err
			}
		}
		if s := newStep(c); r.covers(s) && s.Kind != Requests && !r.skipped[number] {
			list = append(list, s)
			listSize += size
		}
		return nil
	})
	if err != nil {
		return err
	}
	return flush(u.rest.count)
}

// existing returns the server's row with the name of s, nil if there is none.
func (r *restore) existing(s *step) journal.Change {
	if s.Kind == Requests {
		return nil
	}
	return (&importRun{Service: r.Service}).existing(s.row)
}

func (r *restore) digest(s *step) Digest {
	if now := r.existing(s); now != nil {
		return DigestOf(now, Milliseconds)
	}
	return Digest{}
}

// compare compares rows of the backup with the server and, if `write` is set, writes those that differ. A whole backup
// is imported with its authors, times and history. The configurations of a single namespace go through the planner.
func (r *restore) compare(list []*step, write bool) ([]Row, error) {
	t := r.newRun(r.ctx, ImportOptions{Replace: true, record: r.record, By: journal.Actor{User: r.by.User, IP: r.by.IP}}, len(list))
	for i, s := range list {
		if g, ok := s.row.(config.GrayChange); ok && write && r.cfg.Requests.Len() > 0 && g.After.Revision <= r.cfg.Configs.Revision() {
			g.After.Revision = 0 // with its old revision, a stopped canary would match its used approval again
		}
		t.load(i, s.row, nil)
	}
	if err := t.plan(); err != nil {
		return nil, err
	}
	for _, i := range t.untagged {
		list[i].keepsTag = true
	}
	var rows []journal.Change
	var places []int
	for i, c := range t.rows {
		if c == nil || r.report.Namespace == "" || !list[i].isConfig() {
			continue
		}
		if t.rows[i] = nil; sameContent(c, r.existing(list[i])) {
			t.out.Rows[i].State = StateSame
		} else if !r.isPublishable(c) {
			t.rows[i] = c // imported as it is
		} else {
			rows, places = append(rows, c), append(places, i)
		}
	}
	if write {
		if err := t.write(); err != nil {
			return nil, err
		}
	}
	refusals, err := r.planner(rows, false, write)
	for j, f := range refusals {
		if f != nil {
			t.refuse(places[j], rows[j], f)
		}
	}
	return t.out.Rows, err
}

// sameContent reports whether two configurations or canaries differ at most in their authors and times.
func sameContent(c, now journal.Change) bool {
	switch now := now.(type) {
	case config.EntryChange:
		a, b := *c.(config.EntryChange).After, now.After
		a.SrcUser, a.SrcIP, a.CreatedMs, a.ModifiedMs = b.SrcUser, b.SrcIP, b.CreatedMs, b.ModifiedMs
		c = config.EntryChange{After: &a}
	case config.GrayChange:
		a, b := *c.(config.GrayChange).After, now.After
		a.SrcUser, a.SrcIP, a.CreatedMs, a.ModifiedMs = b.SrcUser, b.SrcIP, b.CreatedMs, b.ModifiedMs
		c = config.GrayChange{After: &a}
	}
	return now != nil && DigestOf(c, Seconds) == DigestOf(now, Seconds)
}

// isLast reports whether a row is written last. An account may end the rights of the restoring administrator, and a
// required approval would mark the restore's own changes as emergencies.
func (s *step) isLast() bool {
	return s.Kind == Users || s.Kind == Tokens || s.Kind == Factors || s.Kind == Approvals
}

// write carries out the plan: it adds and replaces data, then deletes, and then writes accounts and required approvals.
func (r *restore) write() (err error) {
	if r.record, err = r.recordsNewFiles(r.ctx); err != nil {
		return err
	}
	if err := r.deleteExtras(true); err != nil {
		return err
	}
	next, last := 0, []*step(nil)
	err = r.scan(PhaseWriting, func(read []*step) error {
		var list []*step
		for _, s := range read {
			s.State, s.before = r.steps[next].State, r.steps[next].before
			s.row = cmp.Or(r.steps[next].merged, s.row)
			next++
			switch {
			case !s.changes():
			case s.isLast():
				last = append(last, s)
			default:
				list = append(list, s)
			}
		}
		return r.put(list)
	})
	if err != nil {
		return err
	}
	if err := r.writeHistory(); err != nil {
		return err
	}
	if err := r.adoptExpiry(); err != nil {
		return err
	}
	if err := r.deleteExtras(false); err != nil {
		return err
	}
	return r.put(last)
}

// verify reads the restored rows back, and adds their checksums to the report. The policies that the restore keeps count as
// equal, and the accounts that it leaves alone aren't compared.
func (r *restore) verify() error {
	next := 0
	r.written = true
	err := r.scan(PhaseVerifying, func(list []*step) error {
		archived := make([]Digest, len(list))
		for i, s := range list {
			archived[i] = DigestOf(s.row, Seconds)
			s.row = cmp.Or(r.steps[next+i].merged, s.row)
		}
		results, err := r.compare(list, false)
		for i, result := range results {
			s := list[i]
			if r.steps[next].IsLeftAlone() {
				next++
				continue
			}
			k, d, now := r.report.kind(s.Kind), archived[i], r.existing(s)
			isKeptPolicy := r.steps[next].State == StateKept && isPolicy(s.row)
			same := result.State == StateSame || isKeptPolicy || hasEnded(s.row, now)
			next++
			k.Archive = k.Archive.plus(d)
			if same && contentMatchesMD5(now) {
				k.Server = k.Server.plus(d)
			} else if !same && now != nil {
				k.Server = k.Server.plus(DigestOf(now, Seconds))
			}
		}
		return err
	})
	if err != nil {
		return err
	}
	return r.verifyHistory()
}

// begin returns a fault if a restore with a preview would overwrite a change that was made since. No restore overwrites a
// policy that has changed since its plan.
func (r *restore) begin(list []*step) error {
	for _, s := range list {
		if now := r.digest(s); (r.Seen != "" || isPolicy(s.row)) && now != s.before && now != (Digest{}) {
			return fault.New(fault.Conflict, "%s %s has changed since the preview", s.Kind, s.Name)
		}
	}
	if len(list) > 0 {
		return r.start()
	}
	return nil
}

// put adds and replaces rows.
func (r *restore) put(list []*step) error {
	if err := r.begin(list); err != nil {
		return err
	}
	results, err := r.compare(list, true)
	for i, result := range results {
		switch s := list[i]; {
		case result.State == StateRefused || result.State == StateConflict:
			err = cmp.Or[error](err, fault.New(fault.Invalid, "%s %s: %s", s.Kind, s.Name, cmp.Or(result.Reason, "it conflicts with other data of its service")))
		case err == nil:
			r.done++
		}
	}
	return err
}

// deleteExtras deletes the rows that must go first, or all others.
func (r *restore) deleteExtras(first bool) error {
	for list := range slices.Chunk(slices.DeleteFunc(slices.Clone(r.extras), func(s *step) bool { return !s.changes() || s.first != first }), commandRows) {
		if _, err := r.use(r.ticketText); err != nil {
			return err
		}
		if err := r.begin(list); err != nil {
			return err
		}
		var rows []journal.Change
		for _, s := range list {
			if s.isConfig() {
				rows = append(rows, s.row)
			} else if err := r.remove(s); err != nil {
				return err
			}
		}
		refusals, err := r.planner(rows, true, true)
		if err != nil {
			return err
		}
		if f := cmp.Or(refusals...); f != nil {
			return f
		}
		r.done += len(list)
	}
	return nil
}

func (r *restore) remove(s *step) (err error) {
	if isPolicy(s.row) {
		return r.writeExtraPolicy(s)
	}
	switch c := s.row.(type) {
	case RequestRow:
		withdraw := review.Action{Name: review.ActWithdraw, Text: "not in the backup that was restored"}
		_, err = r.cfg.Requests.Act(r.ctx, review.Actor{User: r.by.User, IP: r.by.IP}, c.Request.ID, withdraw)
	case schema.Change:
		_, err = r.cfg.Rules.Delete(r.ctx, journal.Actor{User: r.by.User, IP: r.by.IP}, s.Name, 0)
	case TokenRow:
		_, err = r.cfg.Users.APITokens.Revoke(r.ctx, r.by, c.After.ID)
	case PermissionRow:
		_, err = r.cfg.Users.Accounts.Permit(r.ctx, r.by, true, c.Permission)
	case UserRow:
		if _, err = r.cfg.Users.Accounts.SetRole(r.ctx, r.by, auth.RoleAdmin, true, s.Name); err == nil {
			err = r.cfg.Users.Accounts.RemoveUser(r.ctx, r.by, s.Name)
		}
	}
	return err
}
