package backup

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/platform"
	"github.com/nacre-server/nacre/server/base/secret"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/auth/apitoken"
	"github.com/nacre-server/nacre/server/domain/auth/twofactor"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/namespace"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/domain/notify"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/domain/rollout"
	"github.com/nacre-server/nacre/server/domain/rootkey"
	"github.com/nacre-server/nacre/server/domain/schema"
	"github.com/nacre-server/nacre/server/domain/timeline/facts"
)

// Config configures a Service.
type Config struct {
	Configs    *config.Service
	Namespaces *namespace.Service
	Rules      *schema.Service
	Users      *auth.Service
	Naming     *naming.Registry
	Requests   *review.Service
	Rollouts   *rollout.Service
	Notify     *notify.Service
	Keyring    *secret.Keyring // decrypts archives of servers with the same master key
	Clock      clock.Clock
	// ID returns the ID of the cluster, or of the server if it has no cluster.
	ID func() string
	// Read calls visit for all data, as of a single revision, and returns that revision. Configurations come
	// before their history.
	Read func(ctx context.Context, visit func(journal.Change)) (uint64, error)
	// ReadLocal is like Read for the data that this node has during an outage. It may lack the history.
	ReadLocal func(ctx context.Context, visit func(journal.Change)) (uint64, error)
	// LearnRoot, if set, replaces Keyring.Learn for the root keys of an archive.
	LearnRoot func(context.Context, *secret.Root) error
	// OtherMaster, if set, returns the ID of the master key in use, unless that is the given one or has replaced it in a rotation.
	OtherMaster func(id string) string
	// Storable, if set, returns a fault if the storage can't keep a row.
	Storable func(journal.Change) error
	// Version is the version of this server. Dir is the folder for temporary archives.
	Version, Dir string
	// Folder is backup-dir. Restored is called after each restore. Tests of archives may leave out these and Guard.
	Folder   *Folder
	Restored func()
	Guard    Guard
	// The remaining fields are needed only for restores. Node returns the ID of this node.
	Facts facts.Store
	Node  func() string
	// Revision returns the revision that a backup would have now, or a higher one.
	Revision func(context.Context) (uint64, error)
	// HasLost reports whether the server has recorded that it lacks changes which the backup with this header and revision has.
	HasLost func(h Header, revision uint64) bool
}

// Service exports and imports archives. It is safe for concurrent use.
type Service struct {
	cfg      Config
	createMu sync.Mutex
	// importMu keeps other imports from writing between the plan and the writes of one. History rows have no key, so
	// both would add them. An interrupted import's last request may still run when the import is repeated.
	importMu sync.Mutex
	// restoresBegun and restoresEnded differ while a restore runs on this node.
	restoresBegun, restoresEnded atomic.Int64

	mu      sync.Mutex
	tickets map[string]*ticket
}

type ticket struct {
	user       string
	by         *auth.User // user as of login; nil if the setup link was used
	made, used time.Time
	// imported is the hash that an import gives to the ticket's own user, "" for none. Service.mu guards it.
	imported string
	upload   atomic.Pointer[upload]
	progress atomic.Pointer[RestoreProgress] // nil unless a restore runs
}

const (
	// ticketLife is how long an unused ticket remains valid.
	ticketLife = 10 * time.Minute
	// setupTicketLife is the maximum lifetime of a ticket obtained with the setup link, even if it is in use. Such
	// a ticket has no user whose permissions could be revoked.
	setupTicketLife = 12 * time.Hour
	// maxTickets is how many tickets can exist at the same time.
	maxTickets = 32
)

func (t *ticket) expired(now time.Time) bool {
	life := ticketLife
	if t.upload.Load() != nil {
		life = uploadLife
	}
	return now.Sub(t.used) > life || t.by == nil && now.Sub(t.made) > setupTicketLife
}

// New creates a Service.
func New(c Config) *Service { return &Service{cfg: c, tickets: make(map[string]*ticket)} }

// ID returns the ID of the source of archives, which is the same for all nodes of a cluster.
func (s *Service) ID() string { return s.cfg.ID() }

// Credentials are a name with a password, an API or access token, or the token of the setup link.
type Credentials struct{ User, Password, Token, SetUp string }

// Open returns a ticket for an export or import. It requires an administrator's password or token or, if there are no
// users yet, the token of the setup link. The ticket is valid only on this node, is lost on restart, and expires when
// unused. Open returns a Denied fault if the user is not an administrator, a Limited fault if there are too many
// tickets, or the fault of a failed login.
func (s *Service) Open(ctx context.Context, c Credentials, ip string) (_ string, err error) {
	var u *auth.User
	switch {
	case c.SetUp != "":
		if err := s.cfg.Users.Setup.CheckToken(c.SetUp); err != nil {
			return "", err
		}
		return s.issue("set-up", nil)
	case c.Token != "":
		u, err = s.cfg.Users.AccessTokens.Check(ctx, c.Token, auth.Miss{})
	default:
		u, err = s.cfg.Users.Logins.Check(ctx, c.User, c.Password, ip)
	}
	if err != nil {
		return "", err
	}
	// The user may have just become an administrator on another node, so wait for the cluster's latest changes and check
	// the token again. A login with a password has already waited for them.
	if !u.HasRole(auth.RoleAdmin) && c.Token != "" {
		if err := s.cfg.Users.CatchUp(ctx, auth.Miss{}); err != nil {
			return "", err
		}
		if u, err = s.cfg.Users.AccessTokens.Verify(c.Token); err != nil {
			return "", err
		}
	}
	if u.HasRole(auth.RoleAdmin) {
		return s.issue(u.Name, u)
	}
	const onlyAdmins = "permission denied for user %q: only administrators can export or import everything"
	err = fault.New(fault.Denied, onlyAdmins, u.Name).WithCode(auth.CodeMayNot)
	if u.Token != nil { // this fault names the token and its scope
		err = s.cfg.Users.RequireAdmin(u)
	}
	s.cfg.Users.Log.RecordDenial(ctx, auth.Attempt{Name: u.Name, IP: ip, Request: "backup or restore"}, err)
	return "", err
}

func (s *Service) issue(user string, by *auth.User) (string, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	now := s.cfg.Clock.Now()
	for text, t := range s.tickets {
		if t.expired(now) {
			delete(s.tickets, text)
		}
	}
	if len(s.tickets) >= maxTickets {
		return "", fault.New(fault.Limited, "limit of %d concurrent exports and imports reached; try again later", len(s.tickets))
	}
	text := rand.Text()
	s.tickets[text] = &ticket{user: user, by: by, made: now, used: now}
	return text, nil
}

// Holder returns the user of a ticket, and the name of the API token that opened it, if any. It extends the ticket's life. It returns a
// Denied fault if the ticket is unknown or has expired, or if its user is no longer an administrator.
func (s *Service) Holder(text string) (user, token string, _ error) {
	t, err := s.use(text)
	if err != nil {
		return "", "", err
	}
	if t.by != nil {
		token = t.by.CredentialName()
	}
	return t.user, token, nil
}

func (s *Service) use(text string) (*ticket, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	t, now := s.tickets[text], s.cfg.Clock.Now()
	if t == nil || t.expired(now) || t.by != nil && !s.administers(t) {
		return nil, fault.New(fault.Denied, "invalid or expired ticket; start again, and send all requests to the same node")
	}
	if u := t.upload.Load(); u != nil {
		u.idle.Reset(uploadLife)
	}
	t.used = now
	return t, nil
}

// administers reports whether the ticket's user is still an administrator, and whether the credentials that opened the
// ticket are still valid. An import can replace the user who started it, which must not stop that import.
func (s *Service) administers(t *ticket) bool {
	users := s.cfg.Users
	now := users.User(t.user)
	if now == nil || now.Disabled() || !now.HasRole(auth.RoleAdmin) || !users.AccessTokens.StillValid(t.by) {
		return false
	}
	return t.by.Token != nil || users.Current(t.by) != nil || t.imported != "" && (now.Hash == t.imported || now.Hash == t.by.Hash)
}

// importUsers imports users. The valid tickets of the importing administrator survive it.
func (s *Service) importUsers(ctx context.Context, by auth.Actor, users []*auth.User, replace bool) ([]journal.Adopted, error) {
	s.mu.Lock()
	for _, u := range users {
		for _, t := range s.tickets {
			if replace && u.Name == by.User && t.user == by.User && t.by != nil && s.administers(t) {
				t.imported = u.Hash
			}
		}
	}
	s.mu.Unlock()
	return s.cfg.Users.Accounts.ImportUsers(ctx, by, users, replace)
}

// Revoke revokes a ticket and discards its upload.
func (s *Service) Revoke(text string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if t := s.tickets[text]; t != nil {
		t.upload.Swap(nil).discard()
	}
	delete(s.tickets, text)
}

// tempArchive is an archive in a temporary file, which the system deletes when it is closed.
type tempArchive struct{ *os.File }

// CreateOptions say which archive to create.
type CreateOptions struct {
	// Stale makes it work during an outage: see Header.Stale.
	Stale bool
	// ClearRows encrypts only what the server stores encrypted, for a program that reads users and services from it.
	ClearRows bool
	// rescue, if set, supplies the rows of the archive instead of Config.ReadLocal; see WriteRescue.
	rescue func(context.Context, func(journal.Change)) (uint64, error)
}

// Create creates an archive and returns it with its size in bytes. The caller must close it. Create writes it
// to a temporary file first, so that slow clients don't block the database. If Config.Dir is full or gone, it uses
// the system's temporary folder, and as a last resort memory. It returns a Limited fault while another archive is
// being written, and an Unavailable fault if the database can't be read.
func (s *Service) Create(ctx context.Context, o CreateOptions) (_ io.ReadCloser, size int64, err error) {
	if !s.createMu.TryLock() {
		return nil, 0, fault.New(fault.Limited, "another full export is in progress; try again when it has finished")
	}
	defer s.createMu.Unlock()
	for _, dir := range []string{s.cfg.Dir, os.TempDir()} {
		f, size, err := s.createIn(ctx, dir, o)
		if _, ofFile := errors.AsType[*fs.PathError](err); !ofFile {
			return f, size, err
		}
	}
	var b bytes.Buffer
	if err := s.write(ctx, &b, o); err != nil {
		return nil, 0, err
	}
	return io.NopCloser(&b), int64(b.Len()), nil
}

// createIn creates an archive in a temporary file in dir.
func (s *Service) createIn(ctx context.Context, dir string, o CreateOptions) (_ io.ReadCloser, size int64, err error) {
	f, err := platform.CreateScratch(dir, ".nacre-export-")
	if err != nil {
		return nil, 0, err
	}
	defer func() {
		if err != nil {
			_ = f.Close()
		}
	}()
	if err := s.write(ctx, f, o); err != nil {
		return nil, 0, err
	}
	if size, err = f.Seek(0, io.SeekEnd); err == nil {
		_, err = f.Seek(0, io.SeekStart)
	}
	if err != nil {
		return nil, 0, err
	}
	return tempArchive{f}, size, nil
}

// expiredMs returns Header.ExpiredMs. During an outage, it assumes that everything older than the retention has expired.
func (s *Service) expiredMs(ctx context.Context, o CreateOptions) int64 {
	if !o.Stale {
		if expiry, err := s.cfg.Configs.Queries.HistoryExpiry(ctx); err == nil {
			return expiry.BeforeMs
		}
	}
	return s.cfg.Configs.HistoryStartMs()
}

// write writes an archive to f.
func (s *Service) write(ctx context.Context, f io.Writer, o CreateOptions) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	if !o.Stale {
		// An empty server has no root key yet, but its archive must be encrypted, too.
		if _, err := s.cfg.Keyring.NewDataKey(ctx); err != nil {
			return err
		}
	}
	header := Header{MadeMs: clock.Millis(s.cfg.Clock), Server: s.cfg.Version, Stale: o.Stale, ExpiredMs: s.expiredMs(ctx, o)}
	header.Source, header.RolloutFiles = s.ID(), s.rolloutFiles()
	if s.cfg.Keyring.Active() && !o.ClearRows {
		header.Version = Version
	}
	w, err := NewWriter(f, header)
	if err != nil {
		return fault.Wrap(fault.Unavailable, err, "write export: %v", err)
	}
	var failed error
	refused := refusals{run: s.newRun(ctx, ImportOptions{}, 0)}
	rekey := rekeyer{keys: s.cfg.Keyring}
	add := func(c journal.Change) {
		if failed != nil {
			return
		}
		c = rekey.row(c)
		refused.check(c)
		if !o.ClearRows {
			c, failed = rekey.seal(c)
		}
		if failed == nil {
			failed = w.Add(c)
		}
		if failed != nil {
			cancel()
		}
	}
	type id struct {
		gray bool
		id   int64
	}
	held := make(map[id]struct{})
	var users, credentials []journal.Change
	var requests []RequestRow
	hashes, owners := make(map[string]string), make(map[string]*auth.User)
	read := s.cfg.Read
	if o.Stale {
		read = s.cfg.ReadLocal
	}
	if o.rescue != nil {
		read = o.rescue
	}
	w.Revision, err = read(ctx, func(c journal.Change) {
		switch c := c.(type) {
		case config.EntryChange:
			held[id{false, c.After.ID}] = struct{}{}
		case config.GrayChange:
			if s.isOfRollout(c) {
				return
			}
			held[id{true, c.After.ID}] = struct{}{}
		case config.HistoryAdded:
			if _, ok := held[id{c.Row.PublishType == config.PublishGray, c.Row.ConfigID}]; !ok {
				c.Row.ConfigID = 0
			}
		case UserRow:
			// Write users last, because importing them may revoke the permissions of the user running the import.
			users = append(users, c)
			hashes[c.After.Name], owners[c.After.Name] = c.After.Hash, c.After
			return
		case apitoken.Change, twofactor.Change:
			credentials = append(credentials, c) // after their users
			return
		}
		c = cmp.Or(settingOf(c, nil), c)
		if request, ok := c.(RequestRow); ok {
			requests = append(requests, request) // their contents need queries of their own
			return
		}
		add(c)
	})
	if err == nil && !o.ClearRows { // their contents may be stored encrypted
		err = s.addRequests(ctx, requests, o.Stale, add)
	}
	for _, u := range users {
		add(u)
	}
	for _, c := range credentials {
		if !isLeftover(c, owners) {
			add(settingOf(c, hashes))
		}
	}
	if failed == nil && err != nil {
		return err
	}
	if err := refused.err(); err != nil && o.rescue == nil {
		return err
	}
	if failed == nil {
		failed = w.Close()
	}
	if failed != nil {
		return fault.Wrap(fault.Unavailable, failed, "write export: %v", failed)
	}
	return nil
}

// WriteArchive writes an archive to a local file. Unlike Create, it reads the database for as long as w takes.
func (s *Service) WriteArchive(ctx context.Context, w io.Writer) error {
	return s.write(ctx, w, CreateOptions{})
}

// WriteRescue writes the rows that `read` supplies to an archive that is marked as stale. The rows may be the last copy of the data, so the
// archive even includes rows that a restore would refuse.
func (s *Service) WriteRescue(ctx context.Context, w io.Writer, read func(context.Context, func(journal.Change)) (uint64, error)) error {
	return s.write(ctx, w, CreateOptions{Stale: true, rescue: read})
}

// isLeftover reports whether a credential belongs to a deleted user and is therefore useless. With MySQL, other
// programs can delete a user and create another one with the same name. The map contains all existing users by
// name.
func isLeftover(c journal.Change, users map[string]*auth.User) bool {
	switch c := c.(type) {
	case apitoken.Change:
		u := users[c.After.Owner]
		return u == nil || u.CreatedMs != c.After.OwnerMs
	case twofactor.Change:
		return c.After.Required == "" && users[c.After.User] == nil
	}
	return false
}

// nameOf returns a name for the row of a change, for messages.
func nameOf(c journal.Change) string {
	switch c := c.(type) {
	case setting:
		return c.name()
	case sealedRow:
		return "(encrypted)"
	case config.EntryChange:
		return c.After.Key.String()
	case config.GrayChange:
		return c.After.Key.String() + " " + c.After.Name
	case config.HistoryAdded:
		return fmt.Sprintf("%s revision %d", c.Row.Key, c.Row.Revision)
	case config.CapacityChange:
		if c.After.Namespace == "" {
			return "group " + c.After.Group
		}
		return c.After.Namespace
	case namespace.Change:
		return c.After.ID
	case schema.Change:
		return c.After.Name
	case UserRow:
		return c.After.Name
	case PermissionRow:
		return c.Role + " " + c.Resource + " " + c.Action
	case rootkey.Change:
		return c.After.ID
	case naming.InstanceChange:
		return fmt.Sprintf("%s %s:%d", c.After.Key, c.After.Instance.IP, c.After.Instance.Port)
	case naming.ServiceChange:
		return c.After.Key.String()
	case naming.ClusterChange:
		return c.After.Key.String() + " " + c.After.Name
	case naming.OverrideChange:
		return fmt.Sprintf("%s %s:%d", c.After.Key, c.After.Of.IP, c.After.Of.Port)
	case naming.SwitchChange:
		return c.After.Entry
	}
	return ""
}
