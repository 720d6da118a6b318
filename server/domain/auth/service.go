package auth

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"log/slog"
	"net/netip"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/ldap"
	"github.com/nacre-server/nacre/server/base/secret"
	"github.com/nacre-server/nacre/server/domain/auth/apitoken"
	"github.com/nacre-server/nacre/server/domain/auth/authpb"
	"github.com/nacre-server/nacre/server/domain/auth/passwords"
	"github.com/nacre-server/nacre/server/domain/auth/twofactor"
)

// maxBatch is the maximum number of sessions or API tokens that one maintenance command changes.
const maxBatch = 1000

// Options are the settings of a Service. Zero values mean the defaults.
type Options struct {
	// SessionIdle is the time after which an unused session expires. Default 12 h, at most 7 days.
	SessionIdle time.Duration
	// SubmitTimeout is the timeout of a write. Default 10 s.
	SubmitTimeout time.Duration
	// TokenKeys returns the signing keys of access tokens, or none while they are unknown. The first key
	// signs new tokens, and tokens signed with any of the keys are accepted. Nodes that accept each other's
	// tokens need the same keys. Default: one random key.
	TokenKeys func() [][]byte
	// NacosKey is the signing key of a former Nacos server, nil for none. TokenKeys must include it.
	NacosKey []byte
	// TwoFactor is the weakest two-factor policy that administrators can select: TwoFactorOptional, which is
	// the default, TwoFactorForAdmins or TwoFactorForAll.
	TwoFactor string
	// Directory is the LDAP directory whose users can log in, nil for none.
	Directory *ldap.Directory
	// NetworkUsers maps IP ranges to user names. An application that sends no login acts as the user of its IP range.
	NetworkUsers map[netip.Prefix]string
	// SuggestAuthOff makes refusals for a missing login say how to turn logins off.
	SuggestAuthOff bool
	// Log receives rejected logins and changes by administrators. Default: nothing is logged.
	Log *slog.Logger
	// Refused, if not nil, is called with the reason for each rejected client.
	Refused func(fault.Code)
	// Denied, if not nil, records a rejected login or request in the audit log. It is not called for rejected
	// commands, which the journal records. via is the interface that the request used.
	Denied func(via string, d journal.AuditRecord, err error)
	// DropDrafts, if not nil, deletes the drafts of a user. It is called after a user was deleted and before
	// a user is created, so that a new user doesn't get the drafts of an earlier user with the same name.
	DropDrafts func(ctx context.Context, user string) error
	// AuditTrail, if not nil, returns what the audit log has about a user since a time: the successful actions, the newest first.
	AuditTrail func(ctx context.Context, user string, sinceMs int64) []journal.AuditRecord
	// CatchUp waits briefly until this node has the changes that other nodes had acknowledged at the time `since`, which comes from
	// clock.Mono. It returns an error if it can't get them. It must limit its own work, because every request with wrong credentials causes
	// a call. It is nil if only this node writes.
	CatchUp func(ctx context.Context, since time.Time) error
	// SetUpKey, if not nil, returns a secret key that all nodes of the cluster share, or nil if there is none. With
	// this key, the setup link of one node works on all nodes.
	SetUpKey func() []byte
	// Tokens and Factors hold the API tokens and the second factors of users. The caller must connect them to the
	// journal. Default: empty states.
	Tokens  *apitoken.State
	Factors *twofactor.State
	// Keyring encrypts the secrets of authenticator apps. Default: they are stored unencrypted.
	Keyring *secret.Keyring
	// PasswordCost is the bcrypt cost of new hashes. Only tests lower it. Default: the same as in Nacos.
	PasswordCost int
}

// Service authenticates requests and checks permissions. Its fields manage accounts and credentials. All of
// them are safe for concurrent use.
type Service struct {
	Accounts     *Accounts
	Setup        *Setup
	Logins       *Logins
	Sessions     *Sessions
	Clients      *Clients
	AccessTokens *AccessTokens
	APITokens    *APITokens
	TwoFactor    *TwoFactor
	Directory    *Directory
	Networks     *Networks
	DefaultUser  *DefaultUser
	Outage       *Outage
	Log          *SecurityLog

	*store
	onRejected     func(fault.Code)
	suggestAuthOff bool
}

// New returns a service and its state. The state is empty: the caller loads it, passes committed commands to
// it, and calls Use before the first write.
func New(c clock.Clock, o Options) (*Service, *State) {
	o.setDefaults()
	st := &store{state: NewState(), clock: c, submitTimeout: o.SubmitTimeout, catchUp: o.CatchUp}
	st.state.clock, st.state.newPasswords, st.state.woken = c, make(map[string]passwordChange), make(chan struct{}, 1)
	log := &SecurityLog{clock: c, logger: o.Log, audit: o.Denied}
	hasher := passwords.NewHasher(maxHashing, maxHashWaiting)
	hasher.Cost = cmp.Or(o.PasswordCost, hasher.Cost)

	s := &Service{store: st, Log: log, onRejected: o.Refused, suggestAuthOff: o.SuggestAuthOff}
	s.Networks = newNetworks(st, log, o.NetworkUsers)
	s.DefaultUser = &DefaultUser{store: st}
	s.APITokens = &APITokens{store: st, log: log, tokens: o.Tokens, expired: make(clock.Durations[string])}
	s.AccessTokens = &AccessTokens{store: st, apiTokens: s.APITokens, keys: o.TokenKeys, nacosKey: o.NacosKey}
	s.TwoFactor = &TwoFactor{
		store: st, log: log, factors: o.Factors, keyring: o.Keyring, minPolicy: o.TwoFactor,
	}
	s.Outage = &Outage{store: st, log: log, twoFactor: s.TwoFactor}
	st.outage = s.Outage
	s.Sessions = &Sessions{store: st, twoFactor: s.TwoFactor, idleTimeout: o.SessionIdle}
	s.Accounts = &Accounts{
		store: st, log: log, hasher: hasher, apiTokens: s.APITokens, twoFactor: s.TwoFactor,
		deleteDrafts: o.DropDrafts, markLife: markLife,
	}
	if o.NacosKey != nil {
		s.Accounts.markLife = nacosMarkLife
	}
	s.AccessTokens.sessions = s.Sessions
	s.Setup = &Setup{
		store: st, hasher: hasher, accounts: s.Accounts, sessions: s.Sessions,
		localToken: rand.Text(), sharedKey: o.SetUpKey,
	}
	s.Directory = &Directory{store: st, log: log, hasher: hasher, accounts: s.Accounts, ldap: o.Directory}
	brake := newBrake()
	attempts := newAttemptLimiter(s.Directory, brake, maxPersonFailures)
	s.TwoFactor.attempts = attempts
	s.Clients = newClients(st, log, s.AccessTokens, s.TwoFactor, newAttemptLimiter(s.Directory, brake, maxGuesses))
	s.Logins = &Logins{
		store: st, log: log, hasher: hasher, attempts: attempts, accounts: s.Accounts, sessions: s.Sessions,
		twoFactor: s.TwoFactor, directory: s.Directory, clients: s.Clients, auditTrail: o.AuditTrail,
	}
	return s, st.state
}

func (o *Options) setDefaults() {
	if o.SessionIdle <= 0 {
		o.SessionIdle = 12 * time.Hour
	}
	o.SessionIdle = min(o.SessionIdle, maxSessionLifetime)
	if o.SubmitTimeout <= 0 {
		o.SubmitTimeout = 10 * time.Second
	}
	if o.TokenKeys == nil {
		keys := [][]byte{[]byte(rand.Text())}
		o.TokenKeys = func() [][]byte { return keys }
	}
	if o.Log == nil {
		o.Log = slog.New(slog.DiscardHandler)
	}
	o.Tokens, o.Factors = cmp.Or(o.Tokens, apitoken.NewState()), cmp.Or(o.Factors, twofactor.NewState())
}

// Use sets the journal that receives the commands. Call it once, before serving.
func (s *Service) Use(j journal.Journal) { s.journal = j }

// User returns the user with this name, or nil if there is none.
func (s *Service) User(name string) *User { return s.state.User(name) }

// Run extends sessions in use and deletes the sessions and API tokens that have ended, until ctx ends. It reports write
// errors to the callback `failed` and retries the write later.
func (s *Service) Run(ctx context.Context, failed func(error)) error {
	t := time.NewTicker(min(time.Minute, s.Sessions.extendInterval()))
	defer t.Stop()
	for {
		var err error
		select {
		case <-ctx.Done():
			return nil
		case <-s.state.woken:
		case <-t.C:
			err = errors.Join(s.Sessions.maintain(ctx), s.APITokens.maintain(ctx))
		}
		err = errors.Join(err, s.Accounts.storePasswordChanges(ctx), s.APITokens.revokeOrphans(ctx))
		if err != nil && ctx.Err() == nil {
			failed(err)
		}
	}
}

// store reads the state and submits commands. The parts of a Service share one.
type store struct {
	state         *State
	clock         clock.Clock
	journal       journal.Journal
	submitTimeout time.Duration
	catchUp       func(context.Context, time.Time) error
	outage        *Outage
}

func (s *store) submit(ctx context.Context, kind journal.Kind, m proto.Message) (Outcome, error) {
	return journal.SubmitMessage[Outcome](ctx, s.journal, s.submitTimeout, kind, m)
}

func (s *store) isAdmin(by Actor) bool {
	u := s.state.User(by.User)
	return u != nil && u.HasRole(RoleAdmin)
}

func actorPB(by Actor) *authpb.Actor { return &authpb.Actor{User: by.User, Ip: by.IP} }
