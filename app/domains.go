package app

import (
	"context"
	"log/slog"
	"time"

	"github.com/nacre-server/nacre/app/adminsetup"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/fuzzy"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/process"
	"github.com/nacre-server/nacre/server/base/secret"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/content/mask"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/auth/apitoken"
	"github.com/nacre-server/nacre/server/domain/auth/twofactor"
	"github.com/nacre-server/nacre/server/domain/bridge"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/server/domain/config/search"
	"github.com/nacre-server/nacre/server/domain/draft"
	"github.com/nacre-server/nacre/server/domain/lock"
	"github.com/nacre-server/nacre/server/domain/namespace"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/domain/naming/reftime"
	"github.com/nacre-server/nacre/server/domain/notify"
	"github.com/nacre-server/nacre/server/domain/probe"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/domain/rollout"
	"github.com/nacre-server/nacre/server/domain/rootkey"
	"github.com/nacre-server/nacre/server/domain/schema"
	"github.com/nacre-server/nacre/server/domain/timeline"
	"github.com/nacre-server/nacre/server/ops/ai"
	"github.com/nacre-server/nacre/server/ops/events"
	"github.com/nacre-server/nacre/server/storage"
	"github.com/nacre-server/nacre/server/telemetry/feed"
	"github.com/nacre-server/nacre/server/telemetry/metrics/machine"
	"github.com/nacre-server/nacre/web/console/signin"
)

// domainStates holds the state of all domains, with direct access to those that other parts read.
type domainStates struct {
	journal.Domains
	configs    *config.State
	namespaces *namespace.State
	users      *auth.State
	naming     *naming.State
	keyring    *secret.Keyring // nil for a server that isn't running
}

// loader loads state from storage: *sqlite.DB or *sqldb.DB.
type loader interface {
	Load(ctx context.Context, visit func(journal.Change)) (storage.Loaded, error)
}

// reload replaces the state with the current contents of the database and notifies listeners of every changed
// key.
func (m *domainStates) reload(ctx context.Context, from loader) error {
	fresh := m.Empty()
	_, err := from.Load(ctx, fresh.Load)
	if err == nil {
		err = m.checkKeys(fresh)
	}
	if err == nil {
		m.Replace(fresh)
	}
	return err
}

// checkKeys returns an error if this node lacks the keys needed to decrypt the contents of a loaded state.
func (m *domainStates) checkKeys(loaded journal.Domains) error {
	if err := m.keyring.Err(); err != nil {
		return err
	}
	for _, d := range loaded {
		if configs, ok := d.(*config.State); ok {
			return configs.CheckKeys()
		}
	}
	return nil
}

// buildDomains creates the services of all domains and returns their states.
func (s *Server) buildDomains() *domainStates {
	set := s.settings
	m := &domainStates{keyring: s.encryption.ring()}
	s.configIndex, s.machine = fuzzy.NewIndex[config.Key](fuzzy.Options{}), new(machine.Meter)
	s.feed = feed.New(s.opts.Clock, feed.DefaultEvents)
	s.events = events.NewPublisher(s.feed, s.nodeName)
	s.ledger = delivery.New(delivery.Config{
		Clock:    s.opts.Clock,
		Item:     func(k config.Key) *config.Item { return m.configs.Get(k) },
		Revision: func() uint64 { return m.configs.Revision() },
		Events:   s.events.DeliveryChanged,
		Acked:    s.observePush,
		Stopped: func(silent []process.ID, within time.Duration) map[process.ID]bool {
			return s.naming.Queries.Stopped(silent, within)
		},
		IsConfirmedSince: func(t time.Time) bool { return s.confirmer.IsConfirmedSince(t) },
		ComparePolls:     func(ctx context.Context) { s.nodes.ComparePolls(ctx) },
	})
	stored := search.Source{
		Get:  func(k config.Key) *config.Item { return m.configs.Get(k) },
		Each: func(f func(config.Key, *config.Item) bool) { m.configs.Each(f) },
	}
	s.search, s.catalog = search.New(stored), ai.NewCatalog(stored.Get, stored.Each)
	var rules *schema.State
	s.rules, rules = schema.New(s.opts.Clock, schema.Options{
		Contents: func(f func(*schema.Content) bool) { eachContent(m.configs, f) },
		Content:  func(k config.Key) *schema.Content { return formalContent(m.configs, k) },
	})
	s.configs, m.configs = config.New(s.opts.Clock, config.Options{
		Keyring:    s.encryption.ring(),
		MaxContent: int(set.MaxConfigSize), Retention: time.Duration(set.HistoryRetention) * 24 * time.Hour, KeptVersions: set.HistoryVersions,
		Quota: config.Quota{
			Check: set.CapacityCheck, Cluster: int64(set.QuotaCluster), Group: int64(set.QuotaGroup),
			Namespace: int64(set.QuotaNamespace), MaxSize: set.QuotaMaxSize,
		},
		Secrets: secretRules(set.SecretKeys, s.opts.Log),
		Changed: []func(config.Key, *config.Item, *config.Item){s.ledger.Changed, config.OnExistenceChange(s.configIndex.Changed)},
		Stored: func(k config.Key, before, after *config.Item) {
			s.search.Changed(k, before, after)
			s.catalog.Changed(k)
			s.rewrites.Changed(k, before, after)
			s.configChanges.Add(1)
		},
		OnEvent: s.events.ConfigChanged, OnUnrecorded: s.feed.AppendUnrecorded, OnReplace: s.feed.Reset,
	})
	s.namespaces, m.namespaces = namespace.New(s.opts.Clock, namespace.Options{
		MaxCount: int64(set.MaxNamespaces), OnEvent: s.events.NamespaceChanged,
		Used: func() []string { return append(m.configs.Namespaces(), s.naming.Queries.Namespaces()...) },
	})
	s.naming, m.naming = naming.New(naming.Config{
		MaxInstances: int64(set.MaxInstances), MaxPerService: int64(set.MaxInstancesPerService), MaxServices: int64(set.MaxServices),
		MaxPublished: set.MaxServicesPerClient, MaxSubscriptions: int64(set.MaxSubscriptions), MaxSubscribed: set.MaxSubscriptionsPerClient,
		MaxMetadata: set.MaxMetadata, Clock: s.opts.Clock, Events: s.events.NamingChanged,
		Hold: set.InstanceHold, Log: s.opts.Log, BeatGrace: s.opts.BeatGrace,
		Probe:             s.probeInstance,
		AdmitsClients:     s.admitsClients,
		IsMemberSilent:    s.isMemberSilent,
		OtherNodes:        func(ctx context.Context) []naming.Silence { return s.nodes.OtherSilences(ctx) },
		Strong:            func(ctx context.Context) error { return s.confirmer.Strong(ctx) },
		IsCurrent:         func() bool { return s.backend != nil && s.backend.AppliesPromptly() },
		PersistentChanged: func(before, after *naming.Persistent) { s.probes.Changed(before, after) },
		ClusterChanged:    func(k naming.Key, cluster string) { s.probes.ClusterChanged(k, cluster) },
	})
	s.times = reftime.New(set.DataDir, s.naming, s.opts.Log)
	checks := probe.AppsConfig{Networks: s.networks, Endpoints: set.HealthRequests, QueryURL: set.HealthQueryURL, Query: set.HealthQuery}
	checks.Known = new(probe.Endpoints)
	checks.Clock = s.opts.Clock
	s.rolloutChecks = probe.NewApps(checks)
	s.incidentChecks = probe.NewApps(checks)
	s.probes = probe.NewRunner(s.naming, m.naming.Cluster, s.cluster.ownsProbe, s.networks)
	nacosKey, _ := set.NacosKey() // tokenkeys.New already reported any error
	tokens, factors := apitoken.NewState(), twofactor.NewState()
	s.users, m.users = auth.New(loginClock{s}, auth.Options{
		SessionIdle: set.ConsoleSessionIdle, TwoFactor: set.TwoFactor, TokenKeys: s.tokenKeys, NacosKey: nacosKey, Directory: s.directory, Log: s.opts.Log,
		Refused:      func(code fault.Code) { s.metrics.Refused(string(code)).Inc() },
		Denied:       s.recordAction,
		NetworkUsers: set.UsersByNetwork(),
		CatchUp:      s.catchUpForLogins(),
		DropDrafts:   func(ctx context.Context, user string) error { return s.drafts.DropAll(ctx, user) },
		Tokens:       tokens, Factors: factors, Keyring: s.encryption.ring(), PasswordCost: s.opts.PasswordCost,
		SetUpKey: adminsetup.LinkKey(set, func() string {
			if s.backend == nil {
				return ""
			}
			return s.backend.ClusterID()
		}),
	})
	s.admin = adminsetup.New(adminsetup.Config{
		Password: s.opts.AdminPassword, DataDir: set.DataDir, Users: s.users, Log: s.opts.Log,
		NeedsQuorum: set.Mode == settings.ModeCluster && !set.External(),
		URL:         func(token string) string { return s.consoleURL() + signin.SetUpPath(token) },
		Address:     s.Addr,
	})
	s.nodes = s.clusterQueries()
	var drafts *draft.State
	s.drafts, drafts = draft.New(s.opts.Clock, draft.Options{Keyring: s.encryption.ring(), MaxContent: int(set.MaxConfigSize)})
	var locks *lock.State
	s.locks, locks = lock.New(s.opts.Clock, lock.Options{Leads: s.Leads, OnEvent: s.events.LockChanged, Strong: func(ctx context.Context) error { return s.confirmer.Strong(ctx) }})
	roots := rootkey.NewState(s.encryption.ring())
	if s.encryption != nil {
		s.encryption.roots = roots
	}
	var notifications *notify.State
	s.notify, notifications = notify.New(s.opts.Clock)
	var requests *review.State
	s.requests, requests = review.New(s.opts.Clock, review.Options{Keys: m.keyring, OnEvent: s.events.RequestChanged})
	s.rollouts = &rollout.Service{Store: rollout.NewStore(), Retention: time.Duration(set.HistoryRetention) * 24 * time.Hour}
	s.timeline = timeline.New()
	s.bridges = bridge.New()
	m.Domains = storage.InOrder(s.bridges.State, s.timeline.State, roots, s.rollouts.Store, m.configs, m.namespaces, m.users, drafts, m.naming, notifications, locks, rules, tokens, factors, requests)
	s.state = m.Domains
	return m
}

// probeInstance tests whether an instance accepts connections.
func (s *Server) probeInstance(ctx context.Context, address string) naming.Answer {
	switch answers, known, refused := s.networks.Reaches(ctx, address); {
	case answers:
		return naming.Accepts
	case refused:
		return naming.Refuses
	case known:
		return naming.NoAnswer
	}
	return naming.Unprobeable
}

// secretRules parses the secret-keys setting, which was already validated at startup.
func secretRules(keys string, log *slog.Logger) *mask.Rules {
	rules, err := mask.ParseRules(keys)
	if err != nil {
		log.Error("setting secret-keys is invalid, using the default", "error", err)
		return mask.Default()
	}
	return rules
}
