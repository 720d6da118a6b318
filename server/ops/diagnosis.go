package ops

import (
	"cmp"
	"context"
	"maps"
	"net/netip"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/process"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/ops/diagnosis"
)

func (c Caller) client() diagnosis.Client {
	client := diagnosis.Client{IP: c.from.IP, App: c.from.App, SDK: c.from.SDK}
	if c.user != nil {
		client.User = c.user.Name
	}
	return client
}

// noteAccess remembers the result of an application's permission check.
func (c Caller) noteAccess(action string, r auth.Resource, denial error) {
	switch {
	case c.user == nil, r.Kind == "", c.from.Via == journal.ByConsole, c.from.Via == journal.ByOwnAPI:
	case denial == nil:
		c.d.Diagnosis.Accepted(c.client(), action, r)
	case fault.KindOf(denial) == fault.Denied:
		c.d.Diagnosis.Denied(c.client(), action, r, fault.TextOf(denial))
	}
}

// NoteLogin remembers the result of an application's login for Diagnose. The namespace is "" if it is unknown.
func (o Clients) NoteLogin(client diagnosis.Client, namespace string, err error) {
	switch {
	case err == nil:
		o.d.Diagnosis.Accepted(client, "", auth.Resource{})
	case fault.KindOf(err) == fault.Denied, fault.CodeOf(err) == auth.CodeLocked:
		o.d.Diagnosis.LoginRefused(client, namespace, fault.TextOf(err))
	}
}

// NoteTokenRequest calls NoteLogin for a request that exchanges a password for a token. It ignores a failure if the client's IP
// address was recently admitted without a login, because the SDK then keeps working without a token.
func (o Clients) NoteTokenRequest(client diagnosis.Client, err error) {
	if err == nil || !o.d.Users.Networks.AdmittedRecently(client.IP) {
		o.NoteLogin(client, "", err)
	}
}

// NoteInvalidRegistration records that an instance's registration in the service k failed the Nacos-compatible validation
// of request parameters, so that Diagnose can report it. `message` is the validation's error text.
func (o Clients) NoteInvalidRegistration(c Caller, k resource.ServiceKey, message string) {
	if err := resource.CheckServiceKey(k); err != nil {
		// Prefer Nacre's own error text, because it also says which characters are allowed.
		message = err.Error()
	}
	o.d.Diagnosis.RegistrationRefused(c.client(), k, message)
}

// noteRegistration records for Diagnose that a registration succeeded, or that it was refused as invalid or over a limit. It
// ignores other errors, and all errors of registrations from the console. It returns err unchanged.
func (w ServiceWriter) noteRegistration(err error) error {
	switch {
	case err == nil:
		w.d.Diagnosis.Registered(w.sender, w.key)
	case w.byConsole:
	case fault.KindOf(err) == fault.Invalid, fault.CodeOf(err) == naming.CodeLimit:
		w.d.Diagnosis.RegistrationRefused(w.sender, w.key, fault.TextOf(err))
	}
	return err
}

// NoteRead remembers for Diagnose that an SDK was permitted to read a configuration.
func (o Clients) NoteRead(c Caller, k config.Key) {
	if c.from.SDK {
		o.d.Diagnosis.Read(c.client(), k)
	}
}

// ProblemKind is the kind of a Problem.
type ProblemKind int

// The kinds of problems, most important first.
const (
	RefusedLogin ProblemKind = iota
	MissingPermission
	// RefusedRegistration means that the server refused to register an instance in Problem.Service.Wanted, because of an invalid
	// name or value, or a limit.
	RefusedRegistration
	// NearMatch means that a configuration doesn't exist, but one with another extension, group or namespace does.
	NearMatch
	// NoProvider means that a subscribed service has no usable instances. Problem.Service may suggest what was meant, such as
	// another cluster or Dubbo version.
	NoProvider
	// OutsideNetworks means that a namespace refused an instance because of the address Problem.IP.
	OutsideNetworks
	// PublishedElsewhere is a near match for a configuration that may be optional.
	PublishedElsewhere
)

// Problem is a reason why an application doesn't get what it asks for.
type Problem struct {
	Kind ProblemKind
	// User, Reason, IP and AtMs describe the latest refusal.
	User, Reason, IP string
	AtMs             int64
	// Namespace is the one that refused an instance.
	Namespace string
	// Wanted is the missing configuration, and Found its near match.
	Wanted, Found config.Key
	// Service is set for NoProvider and RefusedRegistration.
	Service ServiceMatch
}

// ServiceMatch pairs Wanted, a service without usable providers, with Found, the service that the consumer probably means. Found
// is zero if there is no suggestion.
type ServiceMatch struct {
	Wanted, Found naming.Key
	// WantedClusters has the clusters that the consumer subscribes to, and FoundClusters has those in which the providers
	// run, both comma-separated. They are set only if the consumer asks for the right service in the wrong cluster.
	WantedClusters, FoundClusters string
	// Unusable means that Wanted has instances, but that all are offline, unhealthy or have the weight 0.
	Unusable bool
}

// AppUsage has an application's clients, the configurations that they subscribe to, and the subscribed services that
// have no usable provider.
type AppUsage struct {
	Name    string
	Clients []*Process
	Files   []config.Key
	// WithoutProvider has the services that the application subscribes to, but that have no usable provider.
	WithoutProvider []ServiceMatch
}

// maxProblems limits the problems of an application.
const maxProblems = 10

// diagnoser is one run of Diagnose.
type diagnoser struct {
	Clients
	caller    Caller
	namespace string
	apps      []AppUsage
	// byAddress caches appOf. It is nil until an unnamed client needs it.
	byAddress map[string]string
	wants     map[process.ID]*diagnosis.Wants
	problems  map[string][]Problem
}

// Diagnose returns the problems in a namespace ("" for all) that the caller may view, up to maxProblems for each application.
// `apps` has the clients from Processes, grouped by application, and `wanted` selects applications by name. The result also
// covers applications that exited in the last ten minutes or never got a connection.
func (o Clients) Diagnose(ctx context.Context, c Caller, namespace string, apps []AppUsage, wanted func(string) bool) map[string][]Problem {
	d := diagnoser{Clients: o, caller: c, namespace: namespace, apps: apps, wants: map[process.ID]*diagnosis.Wants{}, problems: map[string][]Problem{}}
	for _, a := range apps {
		if !wanted(a.Name) {
			continue
		}
		d.addApplication(a)
		for _, m := range a.WithoutProvider {
			d.problems[a.Name] = append(d.problems[a.Name], Problem{Kind: NoProvider, Service: m})
		}
	}
	recent := o.d.Nodes.RecentRequests(ctx)
	for _, r := range recent.Readers {
		for _, k := range r.Keys {
			if c.May(auth.View, auth.OfConfig(k)) || d.existsUnderName(k) {
				d.wantsOf(r.ID).Add(k, o.d.Configs.Item(k) != nil)
			}
		}
	}
	for i := range recent.Refusals {
		d.addRefusal(&recent.Refusals[i])
	}
	for i := range recent.Registrations {
		d.addRegistration(&recent.Registrations[i])
	}
	for i := range recent.Outsiders {
		d.addOutsider(&recent.Outsiders[i])
	}
	maps.DeleteFunc(d.wants, func(id process.ID, _ *diagnosis.Wants) bool { return !wanted(id.App) })
	maps.DeleteFunc(d.problems, func(app string, _ []Problem) bool { return !wanted(app) })
	d.addNearMatches()
	for app, list := range d.problems {
		slices.SortFunc(list, func(a, b Problem) int { return cmp.Or(compareProblems(a, b), cmp.Compare(b.AtMs, a.AtMs)) })
		list = slices.CompactFunc(list, func(a, b Problem) bool { return compareProblems(a, b) == 0 })
		d.problems[app] = list[:min(len(list), maxProblems)]
	}
	return d.problems
}

func compareProblems(a, b Problem) int {
	return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.User, b.User), cmp.Compare(a.Reason, b.Reason),
		cmp.Compare(a.Namespace, b.Namespace), compareNames(a.Wanted, b.Wanted), a.Service.Wanted.Compare(b.Service.Wanted))
}

func compareNames(a, b config.Key) int {
	return cmp.Or(cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Group, b.Group), cmp.Compare(a.DataID, b.DataID))
}

// addApplication adds what its connected clients subscribe to.
func (d *diagnoser) addApplication(a AppUsage) {
	add := func(id process.ID, k config.Key) { d.wantsOf(id).Add(k, d.d.Configs.Item(k) != nil) }
	if a.Name != "" && len(a.Clients) > 0 {
		for _, k := range a.Files {
			add(process.ID{App: a.Name}, k)
		}
		return
	}
	for _, p := range a.Clients {
		for _, u := range p.Configs {
			add(p.ID, u.Key)
		}
	}
}

// appOf returns a reported name or, without one, the only application at an address. It is "" if there are several.
func (d *diagnoser) appOf(reported, ip string) string {
	if reported != "" {
		return reported
	}
	if d.byAddress == nil {
		d.byAddress = make(map[string]string)
		for _, a := range d.apps {
			for _, p := range a.Clients {
				if _, shared := d.byAddress[p.IP]; shared {
					d.byAddress[p.IP] = ""
				} else {
					d.byAddress[p.IP] = p.App
				}
			}
		}
	}
	return d.byAddress[ip]
}

// wantsOf returns what the application of a client asks for. Unnamed applications are told apart by their addresses.
func (d *diagnoser) wantsOf(id process.ID) *diagnosis.Wants {
	if app := d.appOf(id.App, id.IP); app != "" {
		id = process.ID{App: app}
	}
	if d.wants[id] == nil {
		d.wants[id] = new(diagnosis.Wants)
	}
	return d.wants[id]
}

// covers reports whether a namespace is in the scope. One that is unknown or doesn't exist is in all.
func (d *diagnoser) covers(namespace string) bool {
	return d.namespace == "" || d.namespace == namespace || !d.d.Namespaces.Exists(namespace)
}

func (d *diagnoser) addRefusal(r *diagnosis.Refusal) {
	app := r.App
	if r.SDK {
		app = d.appOf(app, r.IP)
	} else if !r.KeepsRetrying() {
		return
	}
	add := func(kind ProblemKind, on auth.Resource, reason string, atMs int64) {
		if d.covers(on.Namespace) && d.caller.May(auth.View, on) {
			d.problems[app] = append(d.problems[app], Problem{Kind: kind, User: r.User, Reason: reason, IP: r.IP, AtMs: atMs})
		}
	}
	if r.Login != "" && (r.ServedMs == 0 || r.KeepsRetrying()) {
		add(RefusedLogin, auth.Resource{Namespace: r.Namespace, Kind: auth.Configs}, r.Login, r.LastMs)
	}
	getsAny := d.wantsOf(process.ID{IP: r.IP, App: app}).GetsAny()
	for _, denial := range r.Denials {
		on := denial.Resource
		readsConfig := on.Kind == auth.Configs && denial.Action == auth.Read
		k := config.Key{Namespace: on.Namespace, Group: on.Group, DataID: on.Name}
		if readsConfig && d.existsUnderName(k) { // a permission wouldn't help
			d.wantsOf(process.ID{IP: r.IP, App: app}).Add(k, false)
			continue
		}
		optional := getsAny && readsConfig && d.d.Configs.Item(k) == nil
		if !optional {
			add(MissingPermission, on, denial.Reason, denial.AtMs)
		}
	}
}

func (d *diagnoser) addRegistration(r *diagnosis.RefusedRegistration) {
	isProgram := r.SDK || r.KeepsRetrying()
	if !isProgram || !d.covers(r.Service.Namespace) || !d.caller.May(auth.View, auth.OfService(r.Service)) {
		return
	}
	// If the client sent no application name, list the problem under the service's name, which Nacre would have given the
	// application after a successful registration.
	app := cmp.Or(r.App, r.Service.Name)
	p := Problem{Kind: RefusedRegistration, Reason: r.Reason, IP: r.IP, AtMs: r.LastMs, Service: ServiceMatch{Wanted: r.Service}}
	d.problems[app] = append(d.problems[app], p)
}

// addOutsider adds a refused registration, unless its network has been added since.
func (d *diagnoser) addOutsider(o *diagnosis.Outsider) {
	namespace := o.Service.Namespace
	if !d.covers(namespace) || !d.caller.May(auth.View, auth.OfService(o.Service)) {
		return
	}
	access := d.d.accessOf(namespace)
	address, _ := netip.ParseAddr(o.Address)
	if len(access.Networks) == 0 || access.Contains(address) {
		return
	}
	app := cmp.Or(d.appOf(o.App, o.IP), o.Service.Name)
	d.problems[app] = append(d.problems[app], Problem{Kind: OutsideNetworks, Namespace: namespace, IP: o.Address, AtMs: o.AtMs})
}

// existsUnderName reports whether k has the name of a namespace in place of its ID, and means a configuration that the
// caller may view.
func (d *diagnoser) existsUnderName(k config.Key) bool {
	if d.d.Namespaces.Exists(k.Namespace) {
		return false
	}
	for _, n := range d.d.Namespaces.All() {
		meant := config.Key{Namespace: n.ID, Group: k.Group, DataID: k.DataID}
		if strings.EqualFold(n.Name, k.Namespace) && d.d.Configs.Item(meant) != nil && d.caller.May(auth.View, auth.OfConfig(meant)) {
			return true
		}
	}
	return false
}

// addNearMatches looks for the missing configurations of all applications in one pass over the names.
func (d *diagnoser) addNearMatches() {
	byStem := make(map[string][]config.Key)
	for _, wants := range d.wants {
		wants.Missing = slices.DeleteFunc(wants.Missing, wants.IsAlternative)
		for _, k := range wants.Missing {
			byStem[diagnosis.Stem(k.DataID)] = nil
		}
	}
	if len(byStem) == 0 {
		return
	}
	d.d.Configs.EachName(func(k config.Key) bool {
		stem := diagnosis.Stem(k.DataID)
		if list, wanted := byStem[stem]; wanted && d.caller.May(auth.View, auth.OfConfig(k)) {
			byStem[stem] = append(list, k)
		}
		return true
	})
	for _, list := range byStem {
		slices.SortFunc(list, compareNames)
	}
	for id, wants := range d.wants {
		for _, k := range wants.Missing {
			m, found := wants.Nearest(k, d.preferNamed(k.Namespace, byStem[diagnosis.Stem(k.DataID)]))
			switch {
			case !found:
			case m.Likely && (d.covers(k.Namespace) || d.covers(m.Key.Namespace)): // users look where they expect the application
				d.problems[id.App] = append(d.problems[id.App], Problem{Kind: NearMatch, Wanted: k, Found: m.Key})
			case d.covers(k.Namespace):
				d.problems[id.App] = append(d.problems[id.App], Problem{Kind: PublishedElsewhere, Wanted: k, Found: m.Key})
			}
		}
	}
}

// preferNamed puts the candidates first whose namespace has the name that a client sent in place of the ID.
func (d *diagnoser) preferNamed(sent string, candidates []config.Key) []config.Key {
	if d.d.Namespaces.Exists(sent) {
		return candidates
	}
	named := slices.DeleteFunc(slices.Clone(candidates), func(k config.Key) bool { return !strings.EqualFold(d.d.Namespaces.NameOf(k.Namespace), sent) })
	return append(named, candidates...)
}
