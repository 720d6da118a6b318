package storage

import (
	"fmt"
	"reflect"
	"slices"

	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/auth/apitoken"
	"github.com/nacre-server/nacre/server/domain/auth/twofactor"
	"github.com/nacre-server/nacre/server/domain/bridge"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/draft"
	"github.com/nacre-server/nacre/server/domain/lock"
	"github.com/nacre-server/nacre/server/domain/namespace"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/domain/notify"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/domain/rollout"
	"github.com/nacre-server/nacre/server/domain/rootkey"
	"github.com/nacre-server/nacre/server/domain/schema"
	"github.com/nacre-server/nacre/server/domain/timeline"
)

// Domain registers a domain with the journal and both databases.
type Domain struct {
	// New returns an empty state that only decides commands.
	New func() journal.Domain
	// Tables are the domain's tables in the order of loading. SQLite has its own code for the domains without any.
	Tables []*Table[AnyRow]
	// Touches returns the keys of the rows that MySQL must load to decide a command. If it is nil, all rows are loaded.
	// It works for one table with one key column; package mysql has its own code for other domains.
	Touches func(journal.Command) ([]string, error)
	// Backup lists the kinds of rows that package backup has for the domain. NotBackedUp says what backups omit. At
	// least one of them is required.
	Backup      []string
	NotBackedUp string
}

// Domains lists all domains in the order in which they are loaded, locked and written. Root keys come first, because
// other rows are encrypted with them.
var Domains = []Domain{
	{New: func() journal.Domain { return rootkey.NewState(nil) }, Tables: tables(RootKeyTable), Backup: []string{"rootKey"}},
	{New: func() journal.Domain { return config.NewPartialState() }, Backup: []string{"config", "gray", "history", "quota"}},
	{New: state(namespace.NewState), Tables: tables(NamespaceTable), Backup: []string{"namespace"}},
	{
		New: state(auth.NewState), Tables: slices.Concat(tables(UserTable), tables(SessionTable), tables(PermissionTable)),
		Backup: []string{"user", "permission"}, NotBackedUp: "sessions",
	},
	{New: state(draft.NewState), NotBackedUp: "drafts"},
	{New: state(naming.NewState), Tables: tables(RegistryTable), Backup: []string{"instance", "service", "cluster", "override", "switch"}},
	{New: state(notify.NewState), Tables: tables(notifyTable), Touches: notify.Touches, Backup: []string{"notification"}, NotBackedUp: "deliveries"},
	{New: state(lock.NewState), Tables: tables(lockTable), Touches: lock.Touches, NotBackedUp: "locks"},
	{New: state(schema.NewState), Tables: tables(ruleTable), Touches: schema.Touches, Backup: []string{"rule"}},
	{New: state(apitoken.NewState), Tables: tables(tokenTable), Touches: apitoken.Touches, Backup: []string{"apiToken"}},
	{New: state(twofactor.NewState), Tables: tables(factorTable), Touches: twofactor.Touches, Backup: []string{"twoFactor", "twoFactorPolicy"}},
	{
		New: state(review.NewState), Tables: tables(ReviewTable), Touches: review.Touches,
		Backup: []string{"approval", "production", "access", "stage", "keptValue", "request"}, NotBackedUp: "closed requests",
	},
	{New: state(timeline.NewState), Tables: tables(timelineTable), Touches: timeline.Touches, NotBackedUp: "incidents, events and readers"},
	{New: state(rollout.NewStore), Tables: tables(rolloutTable), Touches: rollout.Touches, Backup: []string{"rolloutDefault"}, NotBackedUp: "rollouts"},
	{New: state(bridge.NewState), Tables: tables(bridgeTable), Touches: bridge.Touches, NotBackedUp: "the state of bridges"},
}

// InOrder returns a server's states in the order of Domains. It panics unless there is exactly one of each domain.
func InOrder(states ...journal.Domain) (all journal.Domains) {
	for _, d := range Domains {
		want := reflect.TypeOf(d.New())
		i := slices.IndexFunc(states, func(s journal.Domain) bool { return reflect.TypeOf(s) == want })
		if i < 0 || len(states) != len(Domains) {
			panic(fmt.Sprintf("%d states for %d registered domains; %v is at index %d", len(states), len(Domains), want, i))
		}
		all = append(all, states[i])
	}
	return all
}

func state[S journal.Domain](create func() S) func() journal.Domain {
	return func() journal.Domain { return create() }
}

// AnyRow is a row of any table. It lets tables with different types of rows be in one list.
type AnyRow struct{ row any }

// tables returns a list with the table t, which must not use Stored, Content or Hashed.
func tables[T any](t Table[T]) []*Table[AnyRow] {
	wrap := func(row *T) *AnyRow {
		if row == nil {
			return nil
		}
		return &AnyRow{row}
	}
	unwrap := func(r *AnyRow) *T {
		if r == nil {
			return nil
		}
		if r.row == nil {
			r.row = new(T)
		}
		return r.row.(*T)
	}
	columns := func(list func(*T, Column)) func(*AnyRow, Column) {
		if list == nil {
			return nil
		}
		return func(r *AnyRow, column Column) { list(unwrap(r), column) }
	}
	return []*Table[AnyRow]{{
		Name: t.Name, Key: t.Key, Order: t.Order, Columns: columns(t.Columns), Rest: columns(t.Rest), Hashes: columns(t.Hashes),
		Rows: func(c journal.Change) (*AnyRow, *AnyRow, bool) {
			before, after, ok := t.Rows(c)
			return wrap(before), wrap(after), ok
		},
		Change: func(before, after *AnyRow) journal.Change { return t.Change(unwrap(before), unwrap(after)) },
		Log:    func(r *AnyRow) LogKey { return t.Log(unwrap(r)) },
		Logged: func(k LogKey) (*AnyRow, bool) {
			row, ok := t.Logged(k)
			return wrap(row), ok
		},
	}}
}
