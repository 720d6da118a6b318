package app

import (
	"context"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/nacre-server/nacre/app/adminsetup"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/fuzzy"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/ldap"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/content/mask"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/auth/apitoken"
	"github.com/nacre-server/nacre/server/domain/auth/tokenkeys"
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
)

// domains has the services that own the server's data. They are empty, and can't write, until openStore has loaded and
// connected them.
type domains struct {
	*environment
	keys   *keys
	states *domainStates
	feed   *feed.Feed
	events *events.Publisher

	*configDomain
	*registryDomain
	*userDomain
	namespaces *namespace.Service
	drafts     *draft.Service
	requests   *review.Service
	rollouts   *rollout.Service
	locks      *lock.Service
	notify     *notify.Service
	timeline   *timeline.Service
	bridges    *bridge.Service
	roots      *rootkey.State
}

// domainInputs is what the domains of a running server get from files and settings. A command on a stopped node needs none of it.
type domainInputs struct {
	tokenKeys func() [][]byte
	directory *ldap.Directory // nil if there is none
	networks  probe.Networks
}

// newDomains creates the domains of a server. The key of its access tokens may be a file in the folder.
func newDomains(folder *lockedFolder, keys *keys, later *callbacks) (_ *domains, err error) {
	set := folder.settings
	var in domainInputs
	if in.tokenKeys, err = tokenkeys.New(set, later.tokenKey); err != nil {
		return nil, err
	}
	if in.directory, err = newDirectory(set, folder.clock); err != nil {
		return nil, err
	}
	if in.networks, err = probe.ParseNetworks(set.ProbeNetworks); err != nil {
		return nil, err
	}
	d := buildDomains(keys, in, later)
	return d, d.times.Load()
}

// newStoppedDomains creates the domains for a command on a stopped node.
func newStoppedDomains(env *environment) *domains {
	return buildDomains(&keys{environment: env}, domainInputs{}, new(callbacks))
}

// buildDomains creates the service and the state of each domain.
func buildDomains(keys *keys, in domainInputs, later *callbacks) *domains {
	set, now := keys.settings, keys.clock
	changes := feed.New(now, feed.DefaultEvents)
	publisher := events.NewPublisher(changes, later.nodeName)

	registry := newRegistryDomain(keys.environment, in.networks, publisher, later)
	configs := newConfigDomain(keys, registry.naming, changes, publisher, later)
	namespaces, namespaceState := namespace.New(now, namespace.Options{
		MaxCount: int64(set.MaxNamespaces), OnEvent: publisher.NamespaceChanged,
		Used: func() []string {
			return append(configs.configState.Namespaces(), registry.naming.Queries.Namespaces()...)
		},
	})
	drafts, draftState := draft.New(now, draft.Options{Keyring: keys.keyring, MaxContent: int(set.MaxConfigSize)})
	users := newUserDomain(keys, in, drafts, later)
	requests, requestState := review.New(now, review.Options{Keys: keys.keyring, OnEvent: publisher.RequestChanged})
	rollouts := &rollout.Service{Store: rollout.NewStore(), Retention: time.Duration(set.HistoryRetention) * 24 * time.Hour}
	locks, lockState := lock.New(now, lock.Options{Leads: later.leads, OnEvent: publisher.LockChanged, Strong: later.strong})
	notifications, notificationState := notify.New(now)
	activity, bridges, roots := timeline.New(), bridge.New(), rootkey.NewState(keys.keyring)

	states := &domainStates{
		Domains: storage.InOrder(
			bridges.State, activity.State, roots, rollouts.Store, configs.configState, namespaceState, users.userState, draftState,
			registry.namingState, notificationState, lockState, configs.ruleState, users.tokenState, users.factorState, requestState,
		),
		configs: configs.configState, namespaces: namespaceState, users: users.userState, keyring: keys.keyring,
	}
	return &domains{
		environment: keys.environment, keys: keys, states: states, feed: changes, events: publisher,
		configDomain: configs, registryDomain: registry, userDomain: users,
		namespaces: namespaces, drafts: drafts, requests: requests, rollouts: rollouts, locks: locks,
		notify: notifications, timeline: activity, bridges: bridges, roots: roots,
	}
}

// connect lets the domains write. Both journals lead to the same log; the one for configurations also measures how long
// their changes take.
func (s *domains) connect(ofConfigs, ofOthers journal.Journal, contents backend) {
	s.configs.Use(ofConfigs, contents.Queries())
	s.namespaces.Use(ofOthers)
	s.notify.Use(ofOthers, s.keys.keyring)
	s.naming.Use(ofOthers)
	s.users.Use(ofOthers)
	s.drafts.Use(ofOthers, contents)
	s.locks.Use(ofOthers)
	s.rules.Use(ofOthers)
	s.bridges.Use(ofOthers)
	s.rollouts.Use(ofOthers)
	s.requests.Use(ofOthers, contents)
	s.timeline.Use(ofOthers, contents)
}

// configDomain has the configurations, and what follows their changes.
type configDomain struct {
	configs     *config.Service
	configState *config.State
	rules       *schema.Service
	ruleState   *schema.State

	ledger        *delivery.Ledger
	configIndex   fuzzy.Index[config.Key]
	search        *search.Index
	catalog       *ai.Catalog
	rewrites      config.Rewrites
	configChanges atomic.Int64 // since the start
}

func newConfigDomain(keys *keys, registry *naming.Registry, changes *feed.Feed, publisher *events.Publisher, later *callbacks) *configDomain {
	set := keys.settings
	// configState reports each change to the ledger and the indexes, which in turn read it. It is created after them, so they
	// reach it through `d`.
	d := &configDomain{configIndex: fuzzy.NewIndex[config.Key](fuzzy.Options{})}
	stored := search.Source{
		Get:  func(k config.Key) *config.Item { return d.configState.Get(k) },
		Each: func(f func(config.Key, *config.Item) bool) { d.configState.Each(f) },
	}
	d.ledger = delivery.New(delivery.Config{
		Clock: keys.clock, Item: stored.Get, Revision: func() uint64 { return d.configState.Revision() },
		Events: publisher.DeliveryChanged, Acked: keys.observePush, Stopped: registry.Queries.Stopped,
		IsConfirmedSince: later.isConfirmedSince, ComparePolls: later.comparePolls,
	})
	d.search, d.catalog = search.New(stored), ai.NewCatalog(stored.Get, stored.Each)
	d.rules, d.ruleState = schema.New(keys.clock, schema.Options{
		Contents: func(f func(*schema.Content) bool) { eachContent(d.configState, f) },
		Content:  func(k config.Key) *schema.Content { return formalContent(d.configState, k) },
	})
	d.configs, d.configState = config.New(keys.clock, config.Options{
		Keyring: keys.keyring, MaxContent: int(set.MaxConfigSize),
		Retention: time.Duration(set.HistoryRetention) * 24 * time.Hour, KeptVersions: set.HistoryVersions,
		Quota: config.Quota{
			Check: set.CapacityCheck, Cluster: int64(set.QuotaCluster), Group: int64(set.QuotaGroup),
			Namespace: int64(set.QuotaNamespace), MaxSize: set.QuotaMaxSize,
		},
		Secrets: secretRules(set.SecretKeys, keys.log),
		Changed: []func(config.Key, *config.Item, *config.Item){d.ledger.Changed, config.OnExistenceChange(d.configIndex.Changed)},
		Stored: func(k config.Key, before, after *config.Item) {
			d.search.Changed(k, before, after)
			d.catalog.Changed(k)
			d.rewrites.Changed(k, before, after)
			d.configChanges.Add(1)
		},
		OnEvent: publisher.ConfigChanged, OnUnrecorded: changes.AppendUnrecorded, OnReplace: changes.Reset,
	})
	return d
}

// registryDomain has the services and their instances, and the checks of their health.
type registryDomain struct {
	naming      *naming.Registry
	namingState *naming.State
	times       *reftime.File
	networks    probe.Networks
	probes      *probe.Runner
	// Rollouts and incidents ask applications separately, so that neither can delay the other.
	rolloutChecks, incidentChecks *probe.Apps
}

func newRegistryDomain(env *environment, networks probe.Networks, publisher *events.Publisher, later *callbacks) *registryDomain {
	set := env.settings
	// The registry tells the probes what to check, and they report to it. So they are created last, and reached through `d`.
	d := &registryDomain{networks: networks}
	d.naming, d.namingState = naming.New(naming.Config{
		MaxInstances: int64(set.MaxInstances), MaxPerService: int64(set.MaxInstancesPerService), MaxServices: int64(set.MaxServices),
		MaxPublished: set.MaxServicesPerClient, MaxSubscriptions: int64(set.MaxSubscriptions), MaxSubscribed: set.MaxSubscriptionsPerClient,
		MaxMetadata: set.MaxMetadata, Clock: env.clock, Log: env.log, Events: publisher.NamingChanged,
		Secrets: secretRules(set.SecretKeys, env.log),
		Hold:    set.InstanceHold, Probe: d.probeInstance, BeatGrace: env.tuning.Timeouts.BeatGrace, MinCallTimeout: env.tuning.Timeouts.Call,
		AdmitsClients: later.admitsClients, IsMemberSilent: later.isMemberSilent, OtherNodes: later.otherSilences,
		Strong: later.strong, IsCurrent: later.appliesPromptly, ForThisMachine: set.OpenToLocalhost(),
		PersistentChanged: func(before, after *naming.Persistent) { d.probes.Changed(before, after) },
		ClusterChanged:    func(k naming.Key, cluster string) { d.probes.ClusterChanged(k, cluster) },
	})
	d.times = reftime.New(set.DataDir, d.naming, env.log)
	checks := probe.AppsConfig{
		Networks: networks, Endpoints: set.HealthRequests, QueryURL: set.HealthQueryURL, Query: set.HealthQuery,
		Known: new(probe.Endpoints), Clock: env.clock,
	}
	d.rolloutChecks, d.incidentChecks = probe.NewApps(checks), probe.NewApps(checks)
	d.probes = probe.NewRunner(d.naming, d.namingState.Cluster, later.ownsProbe, networks)
	return d
}

// userDomain has the users, and their ways to log in.
type userDomain struct {
	users       *auth.Service
	userState   *auth.State
	tokenState  *apitoken.State
	factorState *twofactor.State
	directory   *ldap.Directory // nil if there is none
}

func newUserDomain(keys *keys, in domainInputs, drafts *draft.Service, later *callbacks) *userDomain {
	set := keys.settings
	nacosKey, _ := set.NacosKey() // tokenkeys.New already reported any error
	tokens, factors := apitoken.NewState(), twofactor.NewState()
	options := auth.Options{
		SessionIdle: set.ConsoleSessionIdle, TwoFactor: set.TwoFactor, NetworkUsers: set.UsersByNetwork(),
		TokenKeys: in.tokenKeys, NacosKey: nacosKey, Directory: in.directory, SetUpKey: adminsetup.LinkKey(set, later.clusterID),
		Tokens: tokens, Factors: factors, Keyring: keys.keyring, PasswordCost: keys.tuning.PasswordCost, Log: keys.log,
		Refused: func(code fault.Code) { keys.metrics.Refused(string(code)).Inc() },
		Denied:  later.recordAction, DropDrafts: drafts.DropAll, SuggestAuthOff: set.SuggestsAuthOff(),
		AuditTrail: later.auditTrailOf,
	}
	if set.Mode == settings.ModeCluster || set.External() { // a single server with embedded storage always has the latest users
		options.CatchUp = later.awaitConfirmation
	}
	users, state := auth.New(loginClock{keys.clock, later}, options)
	return &userDomain{users: users, userState: state, tokenState: tokens, factorState: factors, directory: in.directory}
}

// probeInstance tests whether an instance accepts connections.
func (d *registryDomain) probeInstance(ctx context.Context, address string) naming.Answer {
	switch answers, known, refused := d.networks.Reaches(ctx, address); {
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
