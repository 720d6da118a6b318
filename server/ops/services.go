package ops

import (
	"context"
	"iter"
	"slices"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/domain/naming/switches"
	"github.com/nacre-server/nacre/server/ops/clusterquery"
)

// Switches returns the switches of the registry.
func (s Services) Switches() *switches.Values { return s.d.Naming.Switches() }

// MaxMetadata returns the size limit of metadata.
func (s Services) MaxMetadata() int { return s.d.Naming.MaxMetadata() }

// Stats returns the totals of the registry. Nacos' API shows them without a login.
func (s Services) Stats() naming.Stats { return s.d.Naming.Stats() }

// SetSwitch sets a switch of the registry, on all nodes or only on this one.
func (s Services) SetSwitch(ctx context.Context, c Caller, entry, value string, hereOnly bool) error {
	if err := c.allowOperator(); err != nil {
		return err
	}
	err := s.d.Naming.SetSwitch(ctx, naming.Actor{User: c.actor().User, IP: c.from.IP}, entry, value, hereOnly)
	if hereOnly && (err == nil || fault.KindOf(err) != fault.Invalid) { // the journal records all other changes
		c.audit(journal.AuditRecord{Action: "naming.switch", Name: entry}, err)
	}
	return err
}

// Hold counts the instances that stay listed because many fell silent at once. The result is zero for callers who
// may read no service.
func (s Services) Hold(ctx context.Context, c Caller) (naming.HoldState, []clusterquery.MissingNode) {
	if !c.MaySome(auth.Read, auth.All(auth.Services)) {
		return naming.HoldState{}, nil
	}
	return s.d.Nodes.Hold(ctx)
}

// EndHold lets the held instances expire on all nodes, and returns their number.
func (s Services) EndHold(ctx context.Context, c Caller) (expired int, err error) {
	if err = c.allowOperator(); err == nil {
		expired, err = s.d.Nodes.EndHold(ctx)
		c.audit(journal.AuditRecord{Action: "instance.endHold"}, err)
	}
	return expired, err
}

// AllowCreate returns a Denied fault unless the caller may create some service in a namespace.
func (s Services) AllowCreate(c Caller, namespace string) error {
	return c.allowSome(auth.Write, auth.Resource{Namespace: namespace, Kind: auth.Services})
}

// Names returns the sorted names of the services in a group that the caller may read: up to `size` of them from
// page `page`, and their total number. With `whole`, the caller must be able to read the whole group.
func (s Services) Names(c Caller, namespace, group string, whole bool, page, size int) (names []string, total int, err error) {
	all := auth.Resource{Namespace: namespace, Group: group, Kind: auth.Services}
	if c.May(auth.Read, all) {
		names, total = s.d.Naming.Services(namespace, group, page, size)
		return names, total, nil
	}
	if whole || !c.MaySome(auth.Read, all) {
		return nil, 0, c.allow(auth.Read, all)
	}
	inGroup := naming.Filter{Namespace: namespace, Remembered: true, Keep: func(k naming.Key) bool { return k.Group == group }}
	found, total := s.Visible(c).Catalog(inGroup, page, size)
	for i := range found {
		names = append(names, found[i].Key.Name)
	}
	return names, total, nil
}

// ServiceList lists services and their clients. It leaves out the services that its caller may not read, and the
// clients that use no others.
type ServiceList struct {
	d *Deps
	c Caller
}

// Visible returns the list of a caller, which may be empty.
func (s Services) Visible(c Caller) ServiceList { return ServiceList{s.d, c} }

// List is like Visible, but returns a Denied fault if the caller may read no service of a namespace or, for "", none
// at all.
func (s Services) List(c Caller, namespace string) (ServiceList, error) {
	return s.Visible(c), c.allowSome(auth.Read, auth.Resource{Namespace: namespace, Kind: auth.Services})
}

// readable returns a filter for the services that the caller may read and that `also` keeps, if that isn't nil. The
// filter is nil if these are all of the namespace or, for "", of all namespaces.
func (l ServiceList) readable(namespace string, also func(naming.Key) bool) func(naming.Key) bool {
	a, ok := l.c.access(auth.Read)
	if !ok {
		return func(naming.Key) bool { return false }
	}
	switch may := a.ReadableServices(namespace); {
	case may == nil:
		return also
	case also == nil:
		return may
	default:
		return func(k naming.Key) bool { return also(k) && may(k) }
	}
}

// Service returns one service, which need not exist. The result is false if the caller may not read it.
func (l ServiceList) Service(k naming.Key) (Service, bool) {
	s := Service{d: l.d, key: k, caller: l.c, showsSecrets: l.c.getsMetadata(k)}
	if !s.showsSecrets && !l.c.May(auth.Read, auth.OfService(k)) {
		return Service{}, false
	}
	return s, true
}

// All returns the services with instances in all namespaces, sorted by key.
func (l ServiceList) All() iter.Seq[Service] {
	return func(yield func(Service) bool) {
		keep := l.readable("", nil)
		l.d.Naming.Queries.Each(func(k naming.Key) bool { return keep != nil && !keep(k) || yield(Service{d: l.d, key: k, caller: l.c}) })
	}
}

// Catalog returns a page of the services that f selects, and their total number.
func (l ServiceList) Catalog(f naming.Filter, page, size int) ([]naming.Summary, int) {
	if f.AllNamespaces {
		f.Namespace = ""
	}
	f.Keep = l.readable(f.Namespace, f.Keep)
	return l.d.Naming.Queries.Catalog(f, page, size)
}

// CountSubscribers adds the subscribers on other nodes to summaries. It returns the nodes that did not respond.
func (l ServiceList) CountSubscribers(ctx context.Context, found []naming.Summary) []clusterquery.MissingNode {
	list := make([]*naming.Summary, len(found))
	for i := range found {
		list[i] = &found[i]
	}
	if keep := l.readable("", nil); keep != nil {
		list = slices.DeleteFunc(list, func(s *naming.Summary) bool { return !keep(s.Key) })
	}
	return l.d.Nodes.CountSubscribers(ctx, list...)
}

// Owners returns the owners of the services in a namespace or, for "", in all namespaces.
func (l ServiceList) Owners(namespace string) []string {
	return l.d.Naming.State().Owners(l.readable(namespace, func(k naming.Key) bool { return namespace == "" || k.Namespace == namespace }))
}

// Clients returns the clients that f selects and their total number. It skips `from` and returns at most `limit`.
func (l ServiceList) Clients(f naming.ClientFilter, from, limit int) ([]naming.ClientSummary, int) {
	f.Readable = l.readable("", f.Readable)
	return l.d.Naming.Queries.Select(f, from, limit)
}

// ClientSummary returns what this node knows of a client, or false if it is not in the list.
func (l ServiceList) ClientSummary(id string) (naming.ClientSummary, bool) {
	keep := l.readable("", nil)
	if c, ok := l.d.Naming.Queries.SummaryOf(id, keep); keep == nil || c.Published+c.Subscribed > 0 {
		return c, ok
	}
	return naming.ClientSummary{}, false
}

// Client returns a client of any node with its instances and subscriptions, or false if it is not in the list. It also
// returns the nodes that may know more about the client, but did not respond.
func (l ServiceList) Client(ctx context.Context, id string) (naming.ClientState, bool, []clusterquery.MissingNode) {
	c, known, missing := l.d.Nodes.ServicesOf(ctx, id)
	if c, visible := c.Only(l.readable("", nil)); known && visible {
		return c, true, missing
	}
	return naming.ClientState{}, false, missing
}
