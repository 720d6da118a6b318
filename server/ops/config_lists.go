package ops

import (
	"cmp"
	"context"
	"slices"
	"unsafe"

	"github.com/nacre-server/nacre/server/base/apprecords"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/search"
	"github.com/nacre-server/nacre/server/ops/clusterquery"
)

// The `action` of the operations in this file is auth.View, or auth.Read for the routes that Nacos' clients expect to
// be complete.

// RequireSome returns a Denied fault unless the caller may do an action on some configurations of a namespace or, for
// "", of any. APIs send it instead of a result from which an operation would leave out everything.
func (o Configs) RequireSome(c Caller, action, namespace string) error {
	return c.allowSome(action, auth.Resource{Namespace: namespace, Kind: auth.Configs})
}

// Read is like Get, but needs the permission to read.
func (o Configs) Read(c Caller, k config.Key) (*Item, error) {
	if err := c.allow(auth.Read, auth.OfConfig(k)); err != nil {
		return nil, err
	}
	return o.itemOf(c, o.d.Configs.Item(k)), nil
}

// Clear returns a content with its secrets, for APIs whose clients know no placeholders. It needs the permission to
// read, and is a reveal.
func (o Configs) Clear(c Caller, of Content) (string, error) {
	if of.v == nil {
		return "", nil
	}
	if err := c.allow(auth.Read, auth.OfConfig(of.v.key)); err != nil {
		return "", err
	}
	c.revealed(of)
	return unsafe.String(unsafe.SliceData(of.v.text), len(of.v.text)), nil // stored texts are immutable
}

// List returns a page of the configurations that match f and on which the caller may do an action, ordered by ID.
// f.Content matches inside secrets only for callers who may read them, and never with a console login.
func (o Configs) List(ctx context.Context, c Caller, action string, f config.Filter) (config.Page[*Config], error) {
	namespace := f.Namespace
	if f.NamespacePattern {
		namespace = ""
	}
	if err := o.RequireSome(c, action, namespace); err != nil {
		return config.Page[*Config]{}, err
	}
	query := f
	allowed := c.configs(action, namespace)
	pattern := ""
	lacksSecrets := action != auth.Read && c.configs(auth.Read, namespace) != nil
	if f.Content != "" && (c.from.Session != "" || lacksSecrets) {
		query.Content, pattern = "", f.Content
	}
	filtered := allowed != nil || pattern != ""
	if filtered {
		query.PageNo = 1
		query.PageSize = 0
		query.WithContent = false
	}
	page, err := o.d.Configs.List(ctx, query)
	if filtered {
		var all []*config.Entry
		for _, e := range page.Items {
			e = o.formal(e.Key)
			if e == nil || allowed != nil && !allowed(e.Key) {
				continue
			}
			if pattern == "" || resource.MatchPattern(pattern, c.workingText(o.formalContent(e))) {
				all = append(all, e)
			}
		}
		page = config.Page[*config.Entry]{Total: len(all), Number: max(f.PageNo, 1), Size: f.PageSize, Items: all}
		if f.PageSize > 0 {
			from := min(min(page.Number-1, len(all))*f.PageSize, len(all))
			page.Items = all[from:min(from+f.PageSize, len(all))]
		}
	}
	return mapPage(c, page, func(c Caller, e *config.Entry) *Config {
		out := o.configOf(c, e)
		if !f.WithContent {
			out.Content = Content{}
		}
		return out
	}), err
}

// InNamespace returns the configurations of a namespace on which the caller may do an action, ordered by ID. It reads
// from memory only.
func (o Configs) InNamespace(c Caller, action, namespace string) (list []*Config, _ error) {
	if err := o.RequireSome(c, action, namespace); err != nil {
		return nil, err
	}
	var all []*config.Entry
	selection := apprecords.Selection{Namespace: namespace, Records: true}
	allowed := c.configs(action, namespace)
	o.d.Configs.Each(func(k config.Key, it *config.Item) bool {
		published := selection.Has(k) && it.Formal != nil
		if published && (allowed == nil || allowed(k)) {
			all = append(all, it.Formal)
		}
		return true
	})
	slices.SortFunc(all, func(x, y *config.Entry) int { return cmp.Compare(x.ID, y.ID) })
	for _, e := range all {
		list = append(list, o.configOf(c, e))
	}
	return list, nil
}

// SearchText is like Search for the text of a query, in one namespace or, for "", in all. It also returns the nodes
// whose listeners are unknown.
func (o Configs) SearchText(ctx context.Context, c Caller, text, namespace string, page, size int) (_ Found, missing []clusterquery.MissingNode, _ error) {
	if err := o.RequireSome(c, auth.View, namespace); err != nil {
		return Found{}, nil, err
	}
	q, err := search.Parse(text, clock.Millis(o.d.Clock))
	if err != nil {
		return Found{}, nil, err
	}
	q.NameNamespaces(func(name string) []string { return Namespaces(o).Named(c, name) })
	q.Within = namespace
	if q.Listener != "" {
		q.HasListener, missing = Clients(o).Listened(ctx, c, q.Listener == search.ListenerBehind)
	}
	gap := o.SelectByReads(ctx, c, &q)
	c.warnOfGap(gap)
	missing = clusterquery.JoinMissing(missing, gap.Missing)
	unsearched, err := o.Unsearched(ctx, c, q)
	if err != nil {
		return Found{}, nil, err
	}
	found, err := o.Search(ctx, c, q, page, size)
	found.Unsearched = unsearched
	return found, missing, err
}

// Totals are the figures of all configurations on this node.
type Totals struct {
	config.Stats
	Writes                    config.WriteStats
	WaitingPolls, WaitingKeys int64
}

// Totals needs the permission to view all configurations.
func (o Configs) Totals(c Caller) (Totals, error) {
	if err := c.allow(auth.View, auth.All(auth.Configs)); err != nil {
		return Totals{}, err
	}
	polls, keys := o.d.Delivery.WaitingPolls()
	return Totals{o.d.Configs.Stats(), o.d.Configs.WriteStats(), polls, keys}, nil
}

// Capacity returns the quota of a namespace or, for "", of a group of the default namespace, with its usage.
func (o Configs) Capacity(ctx context.Context, c Caller, namespace, group string) (config.CapacityUse, error) {
	r := auth.Resource{Namespace: namespace, Kind: auth.Configs}
	if namespace == "" {
		r.Namespace, r.Group = resource.DefaultNamespace, group
	}
	if err := c.allow(auth.Read, r); err != nil {
		return config.CapacityUse{}, err
	}
	return o.d.Configs.Capacity(ctx, c.actor(), namespace, group)
}

// SetCapacity changes the quota that Capacity returns. It is for administrators.
func (o Configs) SetCapacity(ctx context.Context, c Caller, namespace, group string, l config.CapacityLimits) error {
	if err := c.allowOperator(); err != nil {
		return err
	}
	return o.d.Configs.SetCapacity(ctx, c.actor(), namespace, group, l)
}
