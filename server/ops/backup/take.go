package backup

import (
	"cmp"
	"context"
	"math"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/namespace"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/domain/rootkey"
	"github.com/nacre-server/nacre/server/domain/schema"
)

// The possible results of importing a row. In a dry run, they are the expected results.
const (
	StateNew      = "new"      // the row did not exist
	StateSame     = "same"     // an identical row already exists
	StateReplaced = "replaced" // the row replaced a different one
	StateConflict = "conflict" // a different row exists and was kept
	StateRefused  = "refused"  // the row can't be imported; see Reason
)

// Row is the result of importing a row.
type Row struct {
	State string `json:"state"`
	// Name identifies the row. Reason is set if the row was rejected. Both are empty for new and identical
	// rows.
	Name   string `json:"name,omitempty"`
	Reason string `json:"reason,omitempty"`
	// Policies lists the policies of the row that differ from the server's.
	Policies []PolicyDifference `json:"policies,omitempty"`
}

// ImportResult is the result of importing rows.
type ImportResult struct {
	Rows []Row `json:"rows"` // in the order of the input
	// Existing counts the server's current rows that have the same names as the imported rows.
	Existing Counts `json:"held"`
	// SkipsApproval has the namespaces that were changed without the approval that they require, possibly several times.
	SkipsApproval []string `json:"-"`
}

// ImportOptions are the options of an import.
type ImportOptions struct {
	Write   bool // false for a dry run
	Replace bool // replace rows that differ
	By      journal.Actor
	record  bool // see Service.recordsNewFiles
}

func (o ImportOptions) account() auth.Actor { return auth.Actor{User: o.By.User, IP: o.By.IP} }

// Size limits for one command: the number of rows and the content size in bytes.
const (
	commandRows  = 500
	commandBytes = 1 << 20
)

// commandSize estimates the bytes of a row in a command.
func commandSize(c journal.Change) int { return 512 + c.Size() }

// Import imports rows, or in a dry run returns what would happen. Rows that already exist identically are
// skipped, so Import can be repeated with the same rows. History rows must be in order. The rows of one call
// should be of one kind and not exceed a few MiB. If writing is not possible now, Import returns an
// Unavailable fault; some of the rows may already be imported.
func (s *Service) Import(ctx context.Context, o ImportOptions, lines []Line) (*ImportResult, error) {
	t := s.newRun(ctx, o, len(lines))
	for i, l := range lines {
		c, err := Decode(l.Kind, l.Row)
		if l.Kind == Requests {
			err = errNotImported
		}
		t.load(i, c, err)
	}
	if o.Write {
		s.importMu.Lock()
		defer s.importMu.Unlock()
	}
	t.refuseRolloutCanaries()
	differences := t.mergeImportedPolicies()
	if err := t.plan(); err != nil {
		return nil, err
	}
	if o.Write {
		var err error
		if t.options.record, err = s.recordsNewFiles(ctx); err != nil {
			return nil, err
		}
		if err := t.markRenamedProduction(); err != nil {
			return nil, err
		}
		if err := t.write(); err != nil {
			return nil, err
		}
		if err := t.adoptExpiry(); err != nil {
			return nil, err
		}
	}
	t.namePolicies(differences)
	return t.out, t.count()
}

// recordsNewFiles reports whether the configurations that an import or restore creates get a history row, so that the feed
// and notifications report them. A new server instead gets exactly the history of the source.
func (s *Service) recordsNewFiles(ctx context.Context) (bool, error) {
	_, newest, err := s.cfg.Configs.Queries.HistoryAge(ctx)
	return newest > 0 || len(s.cfg.Notify.Targets()) > 0, err
}

// adoptExpiry treats imported history that Nacre wrote before the retention as expired, because it may have only the last
// versions of each file. Unlike a restore, an import doesn't get the header of its archive.
func (t *importRun) adoptExpiry() error {
	startMs := t.cfg.Configs.HistoryStartMs()
	mayBeKeptVersion := func(c journal.Change) bool {
		h, ok := c.(config.HistoryAdded)
		return ok && h.Row.Revision != 0 && h.Row.ModifiedMs < startMs
	}
	if !slices.ContainsFunc(t.rows, mayBeKeptVersion) {
		return nil
	}
	return t.cfg.Configs.AdoptExpiry(t.ctx, startMs)
}

type importRun struct {
	*Service
	ctx     context.Context
	options ImportOptions
	rows    []journal.Change // nil for rejected rows
	out     *ImportResult
	// sent has the rows as they were before they were decrypted, their MD5 was derived and they got the tag secret.
	sent []journal.Change
	// untagged has the indexes of the rows that got the tag secret.
	untagged []int
}

func (s *Service) newRun(ctx context.Context, o ImportOptions, rows int) *importRun {
	return &importRun{Service: s, ctx: ctx, options: o, out: &ImportResult{Rows: make([]Row, rows), Existing: Counts{}}, rows: make([]journal.Change, rows), sent: make([]journal.Change, rows)}
}

// load decrypts and checks row i. err is the error of decoding it.
func (t *importRun) load(i int, c journal.Change, err error) {
	t.sent[i] = c
	if err == nil {
		c, err = t.open(c)
	}
	if t.rows[i] = c; err != nil {
		t.refuse(i, c, err)
	}
}

// open returns a row as it would be imported, or why it can't be.
func (t *importRun) open(c journal.Change) (journal.Change, error) {
	c, err := t.unseal(c)
	if err != nil {
		return c, err
	}
	c, err = t.cfg.Configs.OpenRow(c)
	if err != nil {
		return c, err
	}
	if err := t.check(c); err != nil || t.cfg.Storable == nil {
		return c, err
	}
	return c, t.cfg.Storable(c)
}

// keepSecretTags adds the tag secret to the configurations that have it on the server, or had it when they were deleted.
func (t *importRun) keepSecretTags() error {
	secrets := &t.cfg.Configs.Secrets
	for i, c := range t.rows {
		row, ok := c.(config.EntryChange)
		if !ok || row.After.IsSecret() || !secrets.IsSecret(row.After.Key) && !secrets.MayHaveBeenSecret(row.After.Key) {
			continue
		}
		if tagged, err := secrets.HidesVersions(t.ctx, row.After.Key); err != nil {
			return err
		} else if tagged {
			e := *row.After
			e.Tags = append(slices.Clip(e.Tags), config.TagSecret)
			t.rows[i] = config.EntryChange{After: &e}
			t.untagged = append(t.untagged, i)
		}
	}
	return nil
}

func (t *importRun) refuse(i int, c journal.Change, err error) {
	t.rows[i] = nil
	t.out.Rows[i] = Row{State: StateRefused, Reason: reasonOf(err)}
	if c != nil {
		t.out.Rows[i].Name = nameOf(c)
	}
}

func (t *importRun) check(c journal.Change) error {
	switch c := c.(type) {
	case setting:
		return c.check(t)
	case rootkey.Change:
		// Imported rows are encrypted with new data keys, so the archive's root key is needed only during the
		// import.
		if t.cfg.LearnRoot != nil {
			return t.cfg.LearnRoot(t.ctx, c.After.Root())
		}
		return t.cfg.Keyring.Learn(c.After.Root())
	case config.EntryChange, config.GrayChange, config.HistoryAdded, config.CapacityChange:
		return t.cfg.Configs.CheckRow(c)
	case namespace.Change:
		return t.cfg.Namespaces.CheckRow(c.After)
	case schema.Change:
		return c.After.Check()
	case UserRow:
		return t.cfg.Users.Accounts.CheckUserRow(c.After)
	case PermissionRow:
		return t.cfg.Users.Accounts.CheckPermissionRow(c.Permission)
	}
	return t.cfg.Naming.Commands.CheckRow(c)
}

// existing returns the server's current row with the same name, or nil. It doesn't support history rows.
func (t *importRun) existing(c journal.Change) journal.Change {
	switch c := c.(type) {
	case setting:
		if o, ok := c.(owned); ok {
			if name, _ := o.owner(); t.cfg.Users.User(name) == nil {
				return nil // importing the user drops what is left of a deleted one
			}
		}
		return c.existing(t)
	case rootkey.Change:
		return c
	case config.EntryChange:
		if it := t.cfg.Configs.Item(c.After.Key); it != nil && it.Formal != nil {
			return config.EntryChange{After: it.Formal}
		}
		return nil
	case config.GrayChange:
		if g := t.cfg.Configs.Item(c.After.Key).Gray(c.After.Name); g != nil {
			return config.GrayChange{After: g}
		}
		return nil
	case config.CapacityChange:
		if q := t.cfg.Configs.Limits(c.After.Namespace, c.After.Group); q != nil {
			return config.CapacityChange{After: q}
		}
		return nil
	case namespace.Change:
		if n := t.cfg.Namespaces.Row(c.After.ID); n != nil {
			return namespace.Change{After: n}
		}
		return nil
	case schema.Change:
		if r := t.cfg.Rules.Get(c.After.Name); r != nil {
			return schema.Change{After: r}
		}
		return nil
	case UserRow:
		if u := t.cfg.Users.User(c.After.Name); u != nil {
			return UserRow{After: u}
		}
		return nil
	case PermissionRow:
		if t.cfg.Users.Accounts.HasPermission(c.Permission) {
			return c
		}
		return nil
	}
	return t.cfg.Naming.Commands.ExistingRow(c)
}

// plan determines the expected result of each row.
func (t *importRun) plan() error {
	past, err := t.history()
	if err = cmp.Or(err, t.keepSecretTags()); err != nil {
		return err
	}
	for i, c := range t.rows {
		switch c.(type) {
		case nil:
		case config.HistoryAdded:
			t.recordResult(i, journal.DecideAdoption(past.remove(t.sent[i]) || past.remove(c), true, false))
		default:
			existing := asSent(t.existing(c), c)
			same := existing != nil && (DigestOf(existing, Seconds) == DigestOf(c, Seconds) || hasEnded(c, existing))
			if target, ok := c.(TargetRow); ok && same {
				same = target.sameSecrets(t, existing)
			}
			result := journal.DecideAdoption(existing != nil, same, t.options.Replace)
			if result == journal.AdoptedNew && !t.options.Replace && t.ownerDiffers(c) {
				result = journal.AdoptedConflict
			}
			t.recordResult(i, result)
		}
	}
	return nil
}

func (t *importRun) recordResult(i int, a journal.Adopted) {
	row := Row{State: [...]string{StateNew, StateSame, StateReplaced, StateConflict}[a]}
	if row.State == StateReplaced || row.State == StateConflict {
		row.Name = nameOf(t.rows[i])
	}
	t.out.Rows[i] = row
}

// write submits the new and changed rows in as few commands as possible.
func (t *importRun) write() error {
	var part []int
	size := 0
	flush := func() error {
		err := t.submit(part)
		part, size = nil, 0
		return err
	}
	for i, c := range t.rows {
		if c == nil || t.out.Rows[i].State == StateSame || t.out.Rows[i].State == StateConflict {
			continue
		}
		n := commandSize(c)
		if len(part) > 0 && (groupOf(c) == alone || len(part) == commandRows || size+n > commandBytes || groupOf(t.rows[part[0]]) != groupOf(c)) {
			if err := flush(); err != nil {
				return err
			}
		}
		part, size = append(part, i), size+n
	}
	return flush()
}

// group says which rows can share a command.
type group int

const (
	ofConfigs group = iota
	ofHistory       // must be written after the configurations
	ofNamespaces
	ofUsers
	ofPermissions
	ofServices
	alone // rules and settings are written one by one
)

func groupOf(c journal.Change) group {
	switch c.(type) {
	case config.EntryChange, config.GrayChange, config.CapacityChange:
		return ofConfigs
	case config.HistoryAdded:
		return ofHistory
	case namespace.Change:
		return ofNamespaces
	case UserRow:
		return ofUsers
	case PermissionRow:
		return ofPermissions
	case schema.Change, setting:
		return alone
	}
	return ofServices
}

// submit writes rows of one domain as a command. If the storage rejects the command, submit bisects the rows until
// it finds the rejected ones.
func (t *importRun) submit(part []int) error {
	if len(part) == 0 {
		return nil
	}
	results, err := t.adopt(part)
	if err == nil && len(results) != len(part) {
		err = fault.New(fault.Internal, "%d of %d rows processed", len(results), len(part))
	}
	switch kind := fault.KindOf(err); {
	case err == nil:
		for j, i := range part {
			t.recordResult(i, results[j])
		}
		return nil
	case kind == fault.Unavailable || kind == fault.Limited || t.ctx.Err() != nil:
		return err
	case len(part) == 1:
		t.refuse(part[0], t.rows[part[0]], err)
		return nil
	}
	if err := t.submit(part[:len(part)/2]); err != nil {
		return err
	}
	return t.submit(part[len(part)/2:])
}

func (t *importRun) adopt(part []int) ([]journal.Adopted, error) {
	o, rows := t.options, make([]journal.Change, len(part))
	for j, i := range part {
		rows[j] = t.rows[i]
	}
	switch groupOf(rows[0]) {
	case ofConfigs, ofHistory:
		// Reserve the request numbers before writing the rows. A retry skips existing rows, so it would never
		// repeat a reservation that failed after the write.
		if err := t.reserveRequests(rows); err != nil {
			return nil, err
		}
		unapproved := t.unapproved(rows)
		t.out.SkipsApproval = append(t.out.SkipsApproval, unapproved...)
		if o.record {
			return t.cfg.Configs.Record(t.ctx, o.By, rows, o.Replace, unapproved...)
		}
		return t.cfg.Configs.Adopt(t.ctx, o.By, rows, o.Replace, unapproved...)
	case ofNamespaces:
		return t.cfg.Namespaces.Adopt(t.ctx, o.By, values(rows, func(c namespace.Change) *namespace.Namespace { return c.After }), o.Replace)
	case ofUsers:
		return t.importUsers(t.ctx, o.account(), values(rows, func(c UserRow) *auth.User { return c.After }), o.Replace)
	case ofPermissions:
		return t.cfg.Users.Accounts.ImportPermissions(t.ctx, o.account(), values(rows, func(c PermissionRow) auth.Permission { return c.Permission }))
	case ofServices:
		return t.cfg.Naming.Commands.Adopt(t.ctx, naming.Actor{User: o.By.User, IP: o.By.IP}, rows, o.Replace)
	}
	if c, ok := rows[0].(schema.Change); ok {
		result, err := t.cfg.Rules.Adopt(t.ctx, o.By, *c.After, o.Replace)
		return []journal.Adopted{result}, err
	}
	result := journal.DecideAdoption(t.out.Rows[part[0]].State == StateReplaced, false, true)
	return []journal.Adopted{result}, rows[0].(setting).adopt(t)
}

// unapproved returns the namespaces that require an approval, among those of configurations and canaries.
func (s *Service) unapproved(rows []journal.Change) (namespaces []string) {
	for _, c := range rows {
		if groupOf(c) == ofHistory {
			continue
		}
		if x := newStep(c); x.isConfig() && s.cfg.Requests.Protects(x.namespace) && !slices.Contains(namespaces, x.namespace) {
			namespaces = append(namespaces, x.namespace)
		}
	}
	return namespaces
}

// values converts rows that all have the type C.
func values[C journal.Change, T any](rows []journal.Change, of func(C) T) (all []T) {
	for _, c := range rows {
		all = append(all, of(c.(C)))
	}
	return all
}

// reserveRequests makes sure that new approval requests get higher numbers than those in the imported history.
func (t *importRun) reserveRequests(rows []journal.Change) error {
	last := uint64(0)
	for _, c := range rows {
		if h, ok := c.(config.HistoryAdded); ok && strings.Contains(h.Row.ExtInfo, `"request"`) {
			last = max(last, h.Row.Note().Request)
		}
	}
	if last == 0 {
		return nil
	}
	return t.cfg.Requests.Reserve(t.ctx, last)
}

// pastRows counts the history rows of the server by digest.
type pastRows map[Digest]int

// remove removes one matching row and reports whether there was one.
func (p pastRows) remove(c journal.Change) bool { return p.take(DigestOf(c, Seconds)) }

func (p pastRows) take(d Digest) bool {
	if p[d] == 0 {
		return false
	}
	p[d]--
	return true
}

// history returns the server's history rows from the time range of the imported rows.
func (t *importRun) history() (pastRows, error) {
	p := make(pastRows)
	from, until := int64(math.MaxInt64), int64(math.MinInt64)
	for _, c := range t.rows {
		if h, ok := c.(config.HistoryAdded); ok {
			second := h.Row.ModifiedMs - h.Row.ModifiedMs%Seconds
			from, until = min(from, second), max(until, second+Seconds-1)
		}
	}
	if from > until {
		return p, nil
	}
	err := t.cfg.Configs.Queries.HistoryBetween(t.ctx, from, until, func(h *config.History) {
		p[DigestOf(config.HistoryAdded{Row: h}, Seconds)]++
	})
	return p, err
}

// count counts the server's current rows that correspond to the imported ones.
func (t *importRun) count() error {
	past, err := t.history()
	if err != nil {
		return err
	}
	for i, c := range t.rows {
		switch c := c.(type) {
		case nil:
		case config.HistoryAdded:
			if past.remove(t.sent[i]) || past.remove(c) {
				t.out.Existing.Add(History, DigestOf(t.sent[i], Seconds))
			}
		default:
			kind, _ := rowOf(c)
			existing := t.existing(c)
			if hasEnded(c, existing) {
				t.out.Existing.Add(kind, DigestOf(t.sent[i], Seconds))
			} else if existing != nil && contentMatchesMD5(existing) {
				d := DigestOf(asSent(existing, c), Seconds)
				if d == DigestOf(c, Seconds) {
					d = DigestOf(t.sent[i], Seconds) // a kept tag or protection, or a corrected MD5, is no failure of the import
				}
				t.out.Existing.Add(kind, d)
			}
		}
	}
	return nil
}

// hasEnded reports whether `existing`, which may be nil, is what the server leaves of an imported override that ends by itself.
// That can happen right after the write, before the row is read back.
func hasEnded(imported, existing journal.Change) bool {
	override, ok := imported.(naming.OverrideChange)
	if !ok || !override.After.EndsWithInstance() {
		return false
	}
	rest := override.After.Remainder()
	if rest == nil || existing == nil {
		return rest == nil && existing == nil
	}
	return DigestOf(naming.OverrideChange{After: rest}, Seconds) == DigestOf(existing, Seconds)
}

// contentMatchesMD5 reports whether a configuration's content matches its MD5.
func contentMatchesMD5(c journal.Change) bool {
	switch c := c.(type) {
	case config.EntryChange:
		return config.MD5(c.After.Sealing.Delivered(c.After.EncryptedDataKey, c.After.Content)) == c.After.MD5
	case config.GrayChange:
		return config.MD5(c.After.Sealing.Delivered(c.After.EncryptedDataKey, c.After.Content)) == c.After.MD5
	}
	return true
}

// asSent returns an existing row without what the sent one can't know: Nacos doesn't say who registered an instance, or when.
func asSent(existing, sent journal.Change) journal.Change {
	now, ok := existing.(naming.InstanceChange)
	c, _ := sent.(naming.InstanceChange)
	if !ok || c.After.ModifiedMs != 0 {
		return existing
	}
	row := *c.After
	row.Instance = now.After.Instance
	return naming.InstanceChange{After: &row}
}
