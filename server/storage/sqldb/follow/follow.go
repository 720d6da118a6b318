// Package follow runs a node that stores its durable state in an external database, which other nodes may share.
//
// The node serves from memory, which it loads at startup. Each group of commands is one transaction, which is
// applied to memory before the caller gets an answer. Twice a second, the node reads the database's revision
// and, if it has changed, applies the changes of other nodes.
package follow

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/nacre-server/nacre/server/base/atomicfile"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/failpoint"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/storage"
	"github.com/nacre-server/nacre/server/storage/sqldb"
)

// Memory is the in-memory state from which a node serves.
type Memory interface {
	// Load reads the whole database and blocks until it is done. It returns the position that was read and a
	// non-blocking function, `take`, which swaps in the loaded state and notifies subscribers of the differences.
	Load(ctx context.Context, db *sqldb.DB) (take func(), at sqldb.Place, err error)
	// ApplyExternal applies changes that were made in the database. It does not block.
	ApplyExternal(changes ...journal.Change)
	// Reach is called when exactly the changes up to and including `revision` have been applied.
	Reach(revision uint64)
}

// Config configures a Node. Dir, Node, DSN, Memory and Save are required.
type Config struct {
	// Dir is the data folder, where the id of the database is stored. The caller holds its lock.
	Dir string
	// Node is the id of this node.
	Node   string
	DSN    string
	Memory Memory
	Clock  clock.Clock  // default: clock.System
	Log    *slog.Logger // default: slog.Default
	// Save writes the node's in-memory data as a backup. It is called when the database may have lost some of that data.
	Save func(context.Context, io.Writer) error
	// CurrentDSN is sqldb.Options.CurrentDSN.
	CurrentDSN func() string
	// Takeover is sqldb.Options.Takeover.
	Takeover settings.Takeover
	// Held gives access to the in-memory state, which is compared with the database to find changes by other
	// programs. The node sets Held.Revision itself.
	Held sqldb.Held
	// Duties reports whether this node runs the cluster's singleton tasks. Other nodes scan for external changes
	// half as often (see ReconcileEvery). Default: always true.
	Duties func() bool
	// ReconcileEvery is the interval of scans for changes by programs that don't increment the database's
	// revision, such as Nacos. Default 15 s.
	ReconcileEvery time.Duration
	// Timeout, if not 0, replaces the limits for a transaction and for reading the revision. Only tests set it.
	Timeout time.Duration
	// OnCommit, if set, is called with the duration of each transaction.
	OnCommit func(time.Duration)
}

// Node is a journal.Committer that writes to a database and applies the changes of other nodes from there. It
// is safe for concurrent use.
type Node struct {
	cfg   Config
	known string // id of the data folder's database, "" before first start

	db      atomic.Pointer[sqldb.DB]       // nil until the first connection
	queries atomic.Pointer[config.Queries] // nil until the first connection
	ready   chan struct{}                  // closed once memory is loaded
	done    chan struct{}                  // closed when Run ends
	loaded  atomic.Bool
	silence *silence
	saver   saver
	digests digests

	peers   Peers // nil for a single node
	others  func() []string
	changed chan struct{} // wakes notify() after each commit
	wake    chan struct{} // wakes tail() when another node has committed

	// following is a semaphore held while changes are read from the database and applied to memory.
	following chan struct{}

	mu        sync.Mutex  // guards the fields below, and calls of Memory
	position  sqldb.Place // the position in the database that memory reflects
	newest    uint64      // revision of this node's last commit, which memory may not have reached yet
	loads     int         // how often memory was replaced
	isPartial bool        // some rows in memory are newer than `position`
	state     State
	health    health
}

// State is the state of the database connection.
type State struct {
	// Name is the database's name and address, without user and password; "" before the first connection.
	Name string
	// ID is the database's id.
	ID string
	// Revision is the revision that memory reflects.
	Revision uint64
	// Why is the reason that the database can't be used, "" if it can. Since is when it last became usable or
	// unusable.
	Why   string
	Since time.Time
	// Commits is the number of committed transactions, and Time their total duration.
	Commits uint64
	Time    time.Duration
	// Seen is when the database's revision was last read.
	Seen time.Time
}

var _ journal.Committer = (*Node)(nil)

const (
	// tailEvery is the interval at which the database's revision is read. If a node dies before it has
	// notified the others of a change, they see the change after at most this time.
	tailEvery = 500 * time.Millisecond
	// askTimeout is how long reading the database's revision may take before the database counts as down.
	askTimeout = 2 * time.Second
	// commitTimeout limits a transaction with all its attempts.
	commitTimeout = 2800 * time.Millisecond
	// loadTimeout limits a complete load.
	loadTimeout = 5 * time.Minute
	// tailRows is how many changed rows are read at a time. It is small enough for a slow database to answer
	// before the timeout.
	tailRows = 1 << 12
)

// databaseFile is the file in the data folder with the id of the database.
const databaseFile = "database"

// New reads the data folder, connects to the database, brings its tables up to date and loads memory. An
// unreachable database is not an error, because Run keeps retrying. New returns an Invalid fault if the DSN
// is unusable or if the data folder belongs to another database. If a later version wrote the schema, the
// error is a *storage.NewerError.
func New(ctx context.Context, cfg Config) (*Node, error) {
	if cfg.Clock == nil {
		cfg.Clock = clock.System{}
	}
	if cfg.Log == nil {
		cfg.Log = slog.Default()
	}
	if cfg.ReconcileEvery <= 0 {
		cfg.ReconcileEvery = 15 * time.Second
	}
	if cfg.Duties == nil {
		cfg.Duties = func() bool { return true }
	}
	n := &Node{cfg: cfg, ready: make(chan struct{}), done: make(chan struct{}), following: make(chan struct{}, 1),
		changed: make(chan struct{}, 1), wake: make(chan struct{}, 1), silence: newSilence()}
	n.cfg.Held.Revision = func() uint64 { return n.State().Revision }
	n.health.reading = fault.New(fault.Unavailable, "it is not loaded yet")
	n.state.Since, n.state.Why = cfg.Clock.Now(), n.health.why(false)
	b, err := os.ReadFile(filepath.Join(cfg.Dir, databaseFile))
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return nil, err
	}
	n.known = strings.TrimSpace(string(b))
	n.state.ID = n.known
	if err := n.begin(ctx); refused(err) {
		return nil, errors.Join(err, n.Close())
	}
	return n, nil
}

// refused reports whether an error is permanent, so that retrying is useless.
func refused(err error) bool {
	var newer *storage.NewerError
	return err != nil && (errors.As(err, &newer) || fault.KindOf(err) != fault.Unavailable)
}

// begin opens the database and loads memory.
func (n *Node) begin(ctx context.Context) error {
	err := n.open(ctx)
	if err == nil {
		err = n.db.Load().StartFault(n.reload(ctx))
	}
	if isLost(err) {
		return fault.New(fault.Invalid, "%s", fault.TextOf(err))
	}
	if err == nil {
		n.probe(ctx)
		if n.lastHealth().writes.probeErr != nil {
			n.probe(ctx)
		}
		n.loaded.Store(true)
		n.setHealth(&n.health.reading, nil)
		close(n.ready)
		return nil
	}
	if !refused(err) {
		n.setHealth(&n.health.reading, err)
	}
	return err
}

func (n *Node) open(ctx context.Context) error {
	if n.db.Load() != nil {
		return nil
	}
	db, err := sqldb.Open(ctx, n.cfg.DSN, sqldb.Options{
		Node: n.cfg.Node, Database: n.known, WriteTimeout: n.limit(commitTimeout), Committed: n.committed, Clock: n.cfg.Clock, Log: n.cfg.Log,
		Held: n.cfg.Held, CurrentDSN: n.cfg.CurrentDSN, SettleTime: n.cfg.ReconcileEvery, Takeover: n.cfg.Takeover,
	})
	if err != nil {
		return err
	}
	if n.known == "" {
		if err := atomicfile.Write(filepath.Join(n.cfg.Dir, databaseFile), []byte(db.ID()+"\n")); err != nil {
			return errors.Join(err, db.Close())
		}
		n.known = db.ID()
	}
	n.mu.Lock()
	n.state.Name, n.state.ID = db.Name(), db.ID()
	n.mu.Unlock()
	all := db.Queries()
	n.queries.Store(&all)
	n.db.Store(db)
	return nil
}

// Close closes the connections. Run must have returned, or never been called.
func (n *Node) Close() error {
	if db := n.db.Load(); db != nil {
		return db.Close()
	}
	return nil
}

// TokenKey returns the key that signs access tokens, nil before the first connection.
func (n *Node) TokenKey() []byte {
	if db := n.db.Load(); db != nil {
		return db.TokenKey()
	}
	return nil
}

// TakeoverProblems is sqldb.DB.TakeoverProblems. Before the first connection, there are none.
func (n *Node) TakeoverProblems() sqldb.TakeoverProblems {
	if db := n.db.Load(); db != nil {
		return db.TakeoverProblems()
	}
	return sqldb.TakeoverProblems{}
}

// Storable is sqldb.DB.Storable. Before the first connection, it returns the fault of Ready.
func (n *Node) Storable(c journal.Change, encrypted bool) error {
	if db := n.db.Load(); db != nil {
		return db.Storable(c, encrypted)
	}
	return n.Ready()
}

// ID returns the node's id.
func (n *Node) ID() string { return n.cfg.Node }

// State returns the state of the database connection. It does not block.
func (n *Node) State() State {
	n.mu.Lock()
	defer n.mu.Unlock()
	s := n.state
	s.Revision = n.position.Revision
	return s
}

// Ready returns nil if memory is loaded and the database is usable. Otherwise, it returns an Unavailable
// fault with the reason.
func (n *Node) Ready() error {
	if why := n.State().Why; why != "" {
		return fault.New(fault.Unavailable, "%s", why)
	}
	return nil
}

// Loaded reports whether memory is loaded. Reads can then be answered even without the database.
func (n *Node) Loaded() bool { return n.loaded.Load() }

// WaitReady blocks until memory is loaded. It returns an Unavailable fault if ctx ends or Run returns first.
func (n *Node) WaitReady(ctx context.Context) error {
	select {
	case <-n.ready:
		return nil
	case <-n.done:
		return fault.New(fault.Unavailable, "the server is stopping")
	case <-ctx.Done():
		return fault.Wrap(fault.Unavailable, ctx.Err(), "%s", n.State().Why)
	}
}

// Commit implements journal.Committer. It writes a group of commands in one transaction, and returns when the in-memory
// state includes them. If the commit fails, Commit returns an Unavailable fault, with fault.CodeUnconfirmed if the group
// may have taken effect. While the node can't read the database, or the database has lost data, Commit fails immediately.
// Failures of earlier writes or of test writes never keep Commit from trying.
func (n *Node) Commit(ctx context.Context, group []journal.Command) ([]journal.Result, error) {
	if h := n.lastHealth(); h.refusal() != nil {
		return nil, fault.New(fault.Unavailable, "%s"+sqldb.NothingWritten, strings.TrimSuffix(h.why(n.Loaded()), "."))
	}
	ctx, cancel := context.WithTimeout(ctx, n.limit(commitTimeout))
	defer cancel()
	ctx, release := n.silence.limit(ctx)
	defer release()
	begun := clock.Mono()
	results, err := n.db.Load().Commit(ctx, group)
	if err != nil {
		n.noteWrites(func(w *writes, now time.Time) { w.failed(now, group, err) })
		return nil, err
	}
	took := clock.Mono().Sub(begun)
	if n.cfg.OnCommit != nil {
		n.cfg.OnCommit(took)
	}
	reached := uint64(0)
	for _, r := range results {
		reached = max(reached, r.Index)
		if r.Index == 0 && sqldb.IsLockedRow(r.Outcome.Err()) {
			n.noteWrites(func(w *writes, now time.Time) { w.refused.add(now, r.Outcome.Err()) })
		}
	}
	n.mu.Lock()
	n.state.Commits++
	n.state.Time += took
	behind := n.position.Revision < reached
	n.mu.Unlock()
	if behind {
		if err := n.follow(ctx, sqldb.Place{Revision: reached}); err != nil {
			return nil, fault.Wrap(fault.Unavailable, err, "the write took effect, but this node failed to read earlier changes: %s; "+
				"check before retrying", fault.TextOf(err)).WithCode(fault.CodeUnconfirmed)
		}
	}
	return results, nil
}

// committed applies this node's commit to memory, unless another node has committed in between. In that case,
// n.follow reads both changes from the database.
func (n *Node) committed(before, after sqldb.Place, changes []journal.Change) {
	_ = failpoint.Inject("external/after-commit") // tests can kill the process before others are notified
	n.mu.Lock()
	defer n.mu.Unlock()
	defer ring(n.changed)
	n.health.writes.committed(clock.Mono(), changes)
	n.updateStateLocked()
	n.newest = max(n.newest, after.Revision)
	if n.position != before {
		return
	}
	n.cfg.Memory.ApplyExternal(changes...)
	n.cfg.Memory.Reach(after.Revision)
	n.position = after
}

// at returns the position in the database that memory reflects.
func (n *Node) at() sqldb.Place {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.position
}

// follow applies changes from the change log until memory has reached a position.
func (n *Node) follow(ctx context.Context, until sqldb.Place) error {
	select {
	case n.following <- struct{}{}:
		defer func() { <-n.following }()
	case <-ctx.Done():
		return fault.Wrap(fault.Unavailable, ctx.Err(), "timed out waiting for the database to respond")
	}
	for at := n.at(); !at.Reaches(until); at = n.at() {
		part, err := n.db.Load().Tail(ctx, at, tailRows)
		if errors.Is(err, sqldb.ErrTrimmed) {
			if err = n.saveBeforeReload(ctx); err == nil {
				err = n.reload(ctx)
			}
			if err == nil {
				continue
			}
		}
		if err != nil {
			return err
		}
		for _, h := range part.History {
			part.Changes = append(part.Changes, config.HistoryAdded{Row: h})
		}
		n.mu.Lock()
		// If this node has committed meanwhile, these rows may be older than those in memory.
		if n.position == at {
			n.cfg.Memory.ApplyExternal(part.Changes...)
			n.position, n.isPartial = part.At, !part.Last
			if part.Last {
				n.cfg.Memory.Reach(part.At.Revision)
			}
		}
		n.mu.Unlock()
		if part.At == at {
			return nil
		}
	}
	return nil
}

// reload replaces memory with a complete load. The caller must hold n.following. n.begin is exempt, because nothing
// else follows the database at that point.
func (n *Node) reload(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, loadTimeout)
	defer cancel()
	for {
		take, at, err := n.cfg.Memory.Load(ctx, n.db.Load())
		if err != nil {
			return err
		}
		n.mu.Lock()
		if n.position.Revision <= at.Revision {
			take()
			n.position, n.isPartial = at, false
			n.loads++
			n.mu.Unlock()
			return nil
		}
		n.mu.Unlock() // this node has committed meanwhile, so load again
	}
}

// Strong blocks until memory reflects everything that was committed before the call.
func (n *Node) Strong(ctx context.Context) error {
	if !n.loaded.Load() {
		return n.Ready()
	}
	if failpoint.Inject("bug/stale-strong-read") != nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, n.limit(commitTimeout))
	defer cancel()
	return n.silence.read(ctx, n.look)
}

// look reads the database's revision and, if memory has not reached it, applies the missing changes.
func (n *Node) look(ctx context.Context) error {
	is, err := n.ask(ctx)
	if err != nil {
		return err
	}
	switch {
	case n.at().Reaches(is), failpoint.Inject("bug/deaf-to-others") != nil:
		return nil
	case n.Ready() != nil && failpoint.Inject("bug/deaf-after-outage") != nil:
		n.mu.Lock()
		defer n.mu.Unlock()
		n.position = is
		return nil
	}
	return n.whileAnswering(ctx, func(ctx context.Context) error { return n.follow(ctx, is) })
}

// ask reads the position of the database's last change.
func (n *Node) ask(ctx context.Context) (is sqldb.Place, err error) {
	ask, cancel := context.WithTimeout(ctx, n.limit(askTimeout))
	defer cancel()
	is, err = n.db.Load().Place(ask)
	if err == nil {
		n.silence.end()
	} else if ask.Err() != nil && ctx.Err() == nil {
		err = fault.Wrap(fault.Unavailable, errSilent, "the database %s did not respond within %s%s",
			n.db.Load().Name(), n.limit(askTimeout), sqldb.WaitOf(err))
	}
	return is, err
}

// Run loads the data into memory if New couldn't, and then applies the database's changes until ctx ends. Before it
// returns, it saves the in-memory data to a file if the database may lack some of it; see saveBeforeStop.
func (n *Node) Run(ctx context.Context) error {
	defer close(n.done)
	all, ctx := errgroup.WithContext(ctx)
	all.Go(func() error { return n.watchWrites(ctx) })
	all.Go(func() error { return n.tail(ctx) })
	all.Go(func() error { return n.reconcile(ctx) })
	all.Go(func() error { return n.watch(ctx) })
	all.Go(func() error { return n.notify(ctx) })
	err := all.Wait()
	if n.loaded.Load() {
		n.saveBeforeStop(ctx)
	}
	return err
}

// elsewhereEvery is the number of intervals between scans for external changes when Config.Duties returns false.
// Such nodes must still scan: if the main scanning node has already loaded a change, it sees no difference and
// never records the change for the other nodes.
const elsewhereEvery = 2

// reconcile periodically looks for changes by other programs, until ctx ends. It records them in the change log,
// and n.tail then applies them to memory.
func (n *Node) reconcile(ctx context.Context) error {
	if n.WaitReady(ctx) != nil {
		return nil
	}
	tick := time.NewTicker(n.cfg.ReconcileEvery)
	defer tick.Stop()
	for turn := 0; ; turn++ { // the first scan records what changed while no node was running
		if n.Ready() == nil && (turn%elsewhereEvery == 0 || n.cfg.Duties()) {
			n.scan(ctx, n.peers != nil && turn <= elsewhereEvery) // by then, each other node has scanned
			tick.Reset(n.cfg.ReconcileEvery)                      // two scans without a pause would take a half-loaded table for complete
		}
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
		}
	}
}

func (n *Node) scan(ctx context.Context, isNew bool) {
	held := n.cfg.Held
	held.IsNew = isNew
	found, err := n.db.Load().Reconcile(ctx, held)
	if err == nil && !n.isVerified() {
		err = n.verify(ctx, isNew)
	}
	if err == nil {
		n.storeDigest(ctx)
	}
	switch {
	case ctx.Err() != nil:
	case err != nil:
		n.cfg.Log.Warn("scan for external changes failed, retrying", "error", err)
	case found > 0:
		n.cfg.Log.Info("external changes loaded", "rows", found)
	}
}

// tail follows the database until ctx ends.
func (n *Node) tail(ctx context.Context) error {
	tick := time.NewTicker(tailEvery)
	defer tick.Stop()
	for {
		if !n.loaded.Load() {
			if err := n.begin(ctx); refused(err) && ctx.Err() == nil {
				return fmt.Errorf("open database: %w", err)
			}
		} else if err := n.look(ctx); ctx.Err() == nil {
			n.setHealth(&n.health.reading, n.saveIfLost(ctx, err))
			if errors.Is(err, errSilent) {
				n.silence.begin(n.Ready())
			}
		}
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
		case <-n.wake:
		}
	}
}

// UsesDatabase reports whether the node of a data folder stores its data in an external database.
func UsesDatabase(dir string) bool {
	_, err := os.Stat(filepath.Join(dir, databaseFile))
	return err == nil
}

// limit returns Config.Timeout if it is set, otherwise d.
func (n *Node) limit(d time.Duration) time.Duration { return cmp.Or(n.cfg.Timeout, d) }
