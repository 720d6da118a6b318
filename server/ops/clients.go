package ops

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/server/ops/clusterquery"
)

// AllListeners is the size of a page with all listeners of a configuration.
const AllListeners = 1<<31 - 1

// Listeners returns a page of the listeners of k on all nodes. It needs the permission to view k.
func (o Clients) Listeners(ctx context.Context, c Caller, k config.Key, f delivery.ListenerFilter, page, size int) (clusterquery.Listeners, error) {
	if r := auth.OfConfig(k); !c.May(auth.View, r) {
		return clusterquery.Listeners{}, c.allow(auth.Read, r)
	}
	x := o.d.Nodes.Listeners(ctx, k, f, page, size)
	x.Listeners.Rows = nil // x.Rows has copies
	for i := range x.Rows {
		c.hideMD5s(&x.Rows[i].Listening)
	}
	return x, nil
}

// hideMD5s replaces the MD5s of a listener with checksums unless the caller may read secrets. The MD5 of a version
// that isn't current becomes "", because its revision is unknown.
func (c Caller) hideMD5s(l *delivery.Listening) {
	if c.reads(l.Key) {
		return
	}
	it := c.d.Configs.Item(l.Key)
	hide := func(md5 string) string {
		if g := it.Gray(l.Gray); g != nil && g.MD5 == md5 {
			return checksum(l.Key, g.Name, g.Revision)
		}
		if it != nil && it.Formal != nil && it.Formal.MD5 == md5 {
			return checksum(l.Key, "", it.Formal.Revision)
		}
		return ""
	}
	l.MD5 = hide(l.MD5)
	l.WantMD5 = hide(l.WantMD5)
}

// seesDelivery reports whether the caller may know whom a change of k reaches.
func (c Caller) seesDelivery(k config.Key) bool {
	return c.May(auth.View, auth.OfConfig(k)) || c.May(auth.Write, auth.OfConfig(k))
}

// Affected returns all listeners of k and the nodes that did not respond, or nothing if the caller may neither view nor change k.
func (o Clients) Affected(ctx context.Context, c Caller, k config.Key) ([]delivery.Listening, []clusterquery.MissingNode) {
	if !c.seesDelivery(k) {
		return nil, nil
	}
	rows, missing := o.d.Nodes.OfConfig(ctx, k)
	for i := range rows {
		c.hideMD5s(&rows[i])
	}
	return rows, missing
}

// Delivery counts the listeners of k by version. It counts none if the caller may neither view nor change k.
func (o Clients) Delivery(ctx context.Context, c Caller, k config.Key) clusterquery.Delivery {
	if !c.seesDelivery(k) {
		return clusterquery.Delivery{}
	}
	return o.d.Nodes.Delivery(ctx, k)
}

// WaitSync waits until all listeners of k have a revision. It counts none if the caller may neither view nor change k.
func (o Clients) WaitSync(ctx context.Context, c Caller, k config.Key, revision uint64, wait time.Duration) clusterquery.Sync {
	if !c.seesDelivery(k) {
		return clusterquery.Sync{}
	}
	return o.d.Nodes.WaitSync(ctx, k, revision, wait)
}

// Listened is like clusterquery.Nodes.Listened for the configurations that the caller may view.
func (o Clients) Listened(ctx context.Context, c Caller, behindOnly bool) (func(config.Key) bool, []clusterquery.MissingNode) {
	has, missing := o.d.Nodes.Listened(ctx, behindOnly)
	keep := c.configs(auth.View, "")
	return func(k config.Key) bool { return has(k) && (keep == nil || keep(k)) }, missing
}

// StaleConfig is a configuration with clients that are out of date, the first of them for BehindMs.
type StaleConfig struct {
	Key      config.Key
	Clients  int
	BehindMs int64
}

// StaleConfigs has the configurations with the most clients first. Missing names the nodes that did not respond, and
// Truncated means that a node has more than it reports.
type StaleConfigs struct {
	Configs   []StaleConfig
	Missing   []string
	Truncated bool
}

// Stale returns the configurations of a namespace ("" for all) that the caller may view, and whose clients have been out
// of date for at least d.
func (o Clients) Stale(ctx context.Context, c Caller, namespace string, d time.Duration) (out StaleConfigs) {
	keep := c.configs(auth.View, "")
	at := map[config.Key]int{}
	seen := map[clusterquery.StaleListener]bool{}
	for _, a := range o.d.Nodes.Stale(ctx, d.Milliseconds()) {
		if a.Err != nil {
			out.Missing = append(out.Missing, a.DisplayName())
		}
		out.Truncated = out.Truncated || len(a.Value) >= clusterquery.MaxStale
		for _, l := range a.Value {
			if l.Key.Namespace != cmp.Or(namespace, l.Key.Namespace) || keep != nil && !keep(l.Key) {
				continue
			}
			if _, known := at[l.Key]; !known {
				at[l.Key] = len(out.Configs)
				out.Configs = append(out.Configs, StaleConfig{Key: l.Key})
			}
			s := &out.Configs[at[l.Key]]
			process := clusterquery.StaleListener{Key: l.Key, IP: l.IP, App: l.App}
			s.BehindMs = max(s.BehindMs, l.BehindMs)
			if !seen[process] {
				s.Clients = s.Clients + 1
				seen[process] = true
			}
		}
	}
	slices.SortFunc(out.Configs, func(a, b StaleConfig) int {
		return cmp.Or(b.Clients-a.Clients, cmp.Compare(a.Key.String(), b.Key.String()))
	})
	return out
}

// Renotify notifies the listeners of k that are out of date, or only the one with this ID, and returns their number
// and the nodes that did not respond. It needs the permission to change k.
func (o Clients) Renotify(ctx context.Context, c Caller, k config.Key, id string) (int, []clusterquery.MissingNode, error) {
	if err := c.allow(auth.Write, auth.OfConfig(k)); err != nil {
		return 0, nil, err
	}
	notified, missing := o.d.Nodes.Renotify(ctx, k, id)
	return notified, missing, nil
}

// AtAddress returns the subscriptions of the clients at an IP address to configurations that the caller may view,
// and the nodes that did not respond.
func (o Clients) AtAddress(ctx context.Context, c Caller, ip string) (list []delivery.Listening, _ []clusterquery.MissingNode, _ error) {
	if _, err := o.Browse(c); err != nil {
		return nil, nil, err
	}
	keep := c.configs(auth.View, "")
	all, missing := o.d.Nodes.SubscriptionsByIP(ctx, ip)
	for _, l := range all {
		if keep == nil || keep(l.Key) {
			c.hideMD5s(&l)
			list = append(list, l)
		}
	}
	return list, missing, nil
}

// VisibleClients has the connected and polling clients that a caller may view; see clusterquery.View. ServiceList has
// the clients of the registry.
type VisibleClients struct {
	view clusterquery.View
	c    Caller
}

// Visible returns the clients that the caller may see, which may be none.
func (o Clients) Visible(c Caller) VisibleClients {
	access, ok := c.access(auth.View)
	if !ok {
		access = o.d.Users.AccessOf(nil)
	}
	return VisibleClients{o.d.Nodes.For(access), c}
}

// Browse is like Visible, but refuses callers who may view no configuration.
func (o Clients) Browse(c Caller) (VisibleClients, error) {
	if all := auth.All(auth.Configs); !c.MaySome(auth.View, all) {
		return VisibleClients{}, c.allow(auth.Read, all)
	}
	return o.Visible(c), nil
}

// Clients returns a page of the clients that f selects, their total number, and the nodes that did not respond.
func (v VisibleClients) Clients(ctx context.Context, f delivery.ClientFilter, page, size int) ([]clusterquery.Client, int, []clusterquery.MissingNode) {
	return v.view.Clients(ctx, f, page, size)
}

// Client returns a client with its subscriptions; see clusterquery.Nodes.Client.
func (v VisibleClients) Client(ctx context.Context, node, id string) (_ clusterquery.ClientDetails, found bool, missing []clusterquery.MissingNode) {
	x, found, missing := v.view.Client(ctx, node, id)
	if !found {
		return clusterquery.ClientDetails{}, false, missing
	}
	for i := range x.Keys {
		v.c.hideMD5s(&x.Keys[i])
	}
	return x, true, missing
}
