package migrate

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"

	"github.com/nacre-server/nacre/cli/internal/client"
	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/cli/internal/output"
	"github.com/nacre-server/nacre/server/base/resource"
)

// StatusCmd checks whether applications can switch to Nacre, and whether Nacos can be switched off.
type StatusCmd struct {
	SourceFlags
	BeforeSwitch bool     `help:"Let the exit code say whether applications can switch."`
	Ignore       []string `enum:"logins,ai,reach" placeholder:"CHECK" help:"Skip checks that you have made yourself: logins, ai, reach."`
	Verbose      bool     `short:"v" help:"List all changes and differences."`
	output.Flags
	client.ServerFlags
}

// Help implements kong.HelpProvider.
func (*StatusCmd) Help() string {
	return `Answers two questions, and changes neither server.

Applications can switch if Nacre has all changes of Nacos, listens on an address that they can reach, will accept their logins, and lacks no skills, prompts, agents or MCP servers.

Nacos can be switched off if, in addition, it has no providers, subscribers, listeners or connections. Scripts that only send single HTTP requests are not found.

The exit code is 0 if Nacos can be switched off, 4 if not, and 1 if that is unknown.`
}

// application is an application that uses Nacos. Its name is "" if unknown; it then has one address.
type application struct {
	Name       string   `json:"name"`
	Addresses  []string `json:"addresses"`
	Provides   []string `json:"provides"`
	Subscribes []string `json:"subscribes"`
	Listens    []string `json:"listens"`
}

// use is one piece of evidence that an application uses Nacos, such as a registration or a subscription. All string fields
// except ip may be empty.
type use struct {
	ip, name, provides, subscribes, listens string
	// isGRPC means that the evidence is a gRPC connection. isPersistent means that it is a persistent instance, which
	// stays registered without a client.
	isGRPC, isPersistent bool
}

// survey collects the uses of Nacos, and fills a report.
type survey struct {
	*bridge
	link     *link
	follower *follower // makes dry runs
	report   *statusReport
	configs  []resource.ConfigKey // at Nacos

	mu                 sync.Mutex
	uses               []use
	originals, mirrors [2]int
	// movedProviders counts the ephemeral instances that are registered at Nacre. Persistent ones may be copies.
	movedProviders int
	// orphans describes the instances at Nacos that may or may not be mirrors.
	orphans []string
}

// Run implements the command.
func (c *StatusCmd) Run(env *command.Env) error {
	ctx := env.Context()
	l, err := c.open(env, &c.ServerFlags, true)
	if err != nil {
		return err
	}
	b, err := newBridge(ctx, l)
	if err != nil {
		return err
	}
	if err := b.list(ctx); err != nil {
		return err
	}
	report := &statusReport{
		Source: l.source.base, Server: l.server.URL, notCopied: l.notCopied(),
		Unknown: []string{}, Pending: []string{}, Logins: []string{}, LeftBehind: []string{}, Detached: []string{},
		Unreachable: []string{},
		Refused:     []string{}, Bridge: []string{},
	}
	s := &survey{bridge: b, link: l, follower: newFollower(&FollowCmd{DryRun: true}, env, l), report: report}
	if err := s.run(ctx, c.Ignore); err != nil {
		return err
	}
	if err := c.Print(env.Stdout, report, func() error { return report.show(env.Stdout, l, c.Verbose) }); err != nil {
		return err
	}
	if c.BeforeSwitch {
		return report.toSwitch().err()
	}
	return report.toSwitchOff().err()
}

// run makes all checks but the ignored ones, and completes the report.
func (s *survey) run(ctx context.Context, ignored []string) error {
	r := s.report
	for _, step := range []struct {
		name         string
		find         func(context.Context) error
		beforeSwitch bool
	}{
		{"providers", s.findProviders, false},
		{"subscribers", s.findSubscribers, false},
		{"listeners", s.findListeners, false},
		{"connections", s.findConnections, false},
		{"data", s.findPending, true},
		{"names", s.findInvalidNames, true},
		{"canaries", s.findCanaries, true},
		{"bridge", s.findStoppedBridge, true},
		{"refusals", s.findRefused, true},
		{"reach", s.findUnreachable, true},
		{"logins", s.findLogins, true},
		{"ai", s.findLeftBehind, true},
	} {
		if slices.Contains(ignored, step.name) {
			continue
		}
		if err := step.find(ctx); isRefusal(err) {
			r.Unknown = append(r.Unknown, step.name+": "+err.Error())
			r.switchIsUnknown = r.switchIsUnknown || step.beforeSwitch
		} else if err != nil {
			return err
		}
	}
	slices.Sort(r.Pending)
	slices.Sort(s.orphans)
	r.Unknown = append(r.Unknown, s.orphans...)
	r.Instances = instanceCounts{s.originals[atNacos], s.originals[atNacre], s.mirrors[atNacre], s.mirrors[atNacos]}
	r.Applications = applicationsOf(s.uses)
	r.CanSwitch = r.toSwitch().isYes()
	r.CanSwitchOff = r.toSwitchOff().isYes()
	return nil
}

func (s *survey) add(u use) {
	if u.name == "unknown" || u.name == "-" { // what SDKs send without a name
		u.name = ""
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.uses = append(s.uses, u)
}

// findPending lists what a dry run would copy, and what it can't.
func (s *survey) findPending(ctx context.Context) error {
	r := s.report
	result, err := s.follower.pass(ctx)
	if err != nil {
		return err
	}
	s.configs = slices.Collect(maps.Keys(s.follower.compared))
	for _, c := range result.Changes {
		r.Pending = append(r.Pending, fmt.Sprintf("%s: %s at Nacos", c.name(), c.Result))
	}
	for _, d := range result.Differences {
		switch {
		case d.Reason == notCompared:
			r.Unknown = append(r.Unknown, d.name()+": "+d.Reason)
			r.switchIsUnknown = true
		case d.local:
			r.Detached = append(r.Detached, d.name()+": "+d.Reason)
		default:
			r.Pending = append(r.Pending, d.name()+": "+d.Reason)
		}
	}
	return nil
}

// findProviders finds the instances at Nacos, and counts those of both servers.
func (s *survey) findProviders(ctx context.Context) error {
	if err := inParallel(ctx, slices.Collect(maps.Values(s.services)), s.findInstances); err != nil {
		return err
	}
	for _, refusal := range s.namespaces {
		if refusal != nil {
			return refusal
		}
	}
	return nil
}

// findInstances is findProviders for one service. A persistent instance that was copied doesn't depend on Nacos.
func (s *survey) findInstances(ctx context.Context, v *bridgedService) error {
	if _, err := s.read(ctx, v, true); err != nil {
		return err
	}
	for at := range v.at {
		if err := s.findInherited(ctx, v, at); err != nil {
			return err
		}
	}
	nacos, nacre := &v.at[atNacos], &v.at[atNacre]
	persistent := make(map[string]bool)
	for _, i := range nacre.content.all() {
		persistent[i.address()] = nacre.isOriginal(&i) && !i.Ephemeral
	}
	for _, i := range nacos.content.all() {
		isCopied := !i.Ephemeral && (persistent[i.address()] || v.copied[i.address()])
		if nacos.isOriginal(&i) && !isCopied {
			// Dubbo names its services after interfaces, so the application's name in the metadata is preferred.
			s.add(use{ip: i.IP, name: cmp.Or(i.Metadata["application"], v.key.Name), provides: v.key.String(), isPersistent: !i.Ephemeral})
		}
	}
	s.count(v)
	return nil
}

func (s *survey) count(v *bridgedService) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for at := range v.at {
		for _, i := range v.at[at].content.all() {
			if v.at[at].isOriginal(&i) {
				s.originals[at]++
			} else {
				s.mirrors[at]++
			}
		}
	}
	for _, i := range v.at[atNacre].content.all() {
		if i.Ephemeral && v.at[atNacre].isOriginal(&i) {
			s.movedProviders++
		}
	}
	for _, i := range v.orphans(s.registries[atNacos], atNacos) {
		if address := i.address(); !v.at[atNacos].inherited[address] && !v.at[atNacre].inherited[address] {
			s.orphans = append(s.orphans, fmt.Sprintf("%s %s: marked as a mirror, but it has no original on Nacre; it may be a provider", v.key, address))
		}
	}
}

func (s *survey) findSubscribers(ctx context.Context) error {
	nacos := s.registries[atNacos]
	return inParallel(ctx, slices.Collect(maps.Keys(s.services)), func(ctx context.Context, k resource.ServiceKey) error {
		type subscriber struct{ IP, App, AppName, ServiceName string }
		var page struct{ Subscribers, PageItems []subscriber }
		query := nacos.ofService(k)
		query.Set("pageNo", "1")
		query.Set("pageSize", "100000")
		if nacos.rnacos {
			query.Set("serviceName", k.Name)
		}
		_, err := nacos.get(ctx, nacos.path("/v1/ns/service/subscribers", "/v3/admin/ns/service/subscribers"), query, &page)
		for _, x := range append(page.Subscribers, page.PageItems...) {
			if x.ServiceName == k.Name || x.ServiceName == k.Group+"@@"+k.Name { // v1 also returns those of similar names
				s.add(use{ip: x.IP, name: cmp.Or(x.AppName, x.App), subscribes: k.String()})
			}
		}
		return unlessMissing(err)
	})
}

func (s *survey) findListeners(ctx context.Context) error {
	nacos := s.registries[atNacos]
	namespaces := maps.Clone(s.namespaces)
	found, err := nacos.searchAllNamespaces(ctx, searchResult{})
	if err != nil && !isRefusal(err) {
		return err
	}
	for id := range found.namespaces {
		namespaces[id] = nil
	}
	var keys []resource.ConfigKey
	for namespace := range namespaces {
		list, err := nacos.list(ctx, namespace)
		if err != nil {
			return err
		}
		keys = slices.AppendSeq(keys, maps.Keys(list))
	}
	if nacos.rnacos && len(keys) > 0 {
		return &sourceError{http.StatusNotFound, "r-nacos lists the listeners of configurations only in its console"}
	}
	return inParallel(ctx, keys, func(ctx context.Context, k resource.ConfigKey) error {
		var listeners struct {
			ListenersStatus map[string]string
			V1              map[string]string `json:"lisentersGroupkeyStatus"`
		}
		_, err := nacos.get(ctx, nacos.path("/v1/cs/configs/listener", "/v3/admin/cs/config/listener"), nacos.ofConfig(k), &listeners)
		if hasStatus(err, http.StatusBadRequest) && resource.CheckKey(k) != nil {
			return nil // Nacos refuses this name to listeners, too
		}
		for _, byIP := range []map[string]string{listeners.ListenersStatus, listeners.V1} {
			for ip := range byIP {
				s.add(use{ip: ip, listens: k.String()})
			}
		}
		return err
	})
}

// findConnections finds the names of applications, and those that only wait for something that doesn't exist.
func (s *survey) findConnections(ctx context.Context) error {
	list, err := s.registries[atNacos].connections(ctx)
	for _, c := range list {
		s.add(use{ip: c.ClientIP, name: c.AppName, isGRPC: true})
	}
	return err
}

// applicationsOf groups uses by the name of their application. A use without one belongs to the application at its
// address, if there is exactly one.
func applicationsOf(uses []use) []*application {
	names := make(map[string]string) // by IP address, "" if there are several
	for _, u := range uses {
		if name, seen := names[u.ip]; u.name != "" && !seen {
			names[u.ip] = u.name
		} else if u.name != "" && u.name != name {
			names[u.ip] = ""
		}
	}
	all, byKey := []*application{}, make(map[use]*application)
	for _, u := range uses {
		key := use{name: cmp.Or(u.name, names[u.ip])}
		if key.name == "" {
			key.ip = u.ip
		}
		a := byKey[key]
		if a == nil {
			a = &application{Name: key.name}
			all = append(all, a)
			byKey[key] = a
		}
		a.Addresses = append(a.Addresses, u.ip)
		a.Provides = append(a.Provides, u.provides)
		a.Subscribes = append(a.Subscribes, u.subscribes)
		a.Listens = append(a.Listens, u.listens)
	}
	for _, a := range all {
		for _, list := range []*[]string{&a.Addresses, &a.Provides, &a.Subscribes, &a.Listens} {
			slices.Sort(*list)
			*list = slices.DeleteFunc(slices.Compact(*list), func(text string) bool { return text == "" })
		}
	}
	slices.SortFunc(all, func(a, b *application) int {
		return cmp.Or(strings.Compare(a.Name, b.Name), slices.Compare(a.Addresses, b.Addresses))
	})
	return all
}
