package ops

import (
	"cmp"
	"context"
	"slices"
	"strconv"

	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/naming"
)

// Update changes the settings. `edit` gets a copy of the current ones with secrets hidden, and is called again if another write comes
// in between. So the settings that it leaves alone keep their newest values. The console stores nothing if nothing differs,
// while Nacos' APIs record every call.
func (w ServiceWriter) Update(ctx context.Context, edit func(*naming.Service) error) error {
	return w.d.untilCurrent(ctx, naming.CodeOutdated, func() error {
		before := w.Settings()
		x := *cmp.Or(before, &naming.Service{})
		if err := w.editHidden(&x.Metadata, func() error { return edit(&x) }); err != nil {
			return err
		}
		isSame := before != nil && x.ProtectThreshold == before.ProtectThreshold && x.Selector == before.Selector
		if w.byConsole && isSame && slices.Equal(x.Metadata, before.Metadata) {
			return nil
		}
		x.Key = w.key
		return w.d.Naming.Commands.UpdateService(ctx, w.by, x, naming.Condition{naming.SeenService(w.key, before)})
	})
}

// editHidden calls `edit` while the secrets in m are hidden, and then puts back those whose placeholders are left.
func (w ServiceWriter) editHidden(m *naming.Metadata, edit func() error) (err error) {
	stored := *m
	*m, _ = w.d.hideMetadata(stored)
	if err = edit(); err == nil {
		*m, err = w.d.fillMetadata(*m, stored)
	}
	return err
}

// UpdateCluster is like Update for the settings of a cluster. `edit` gets them with the password hidden.
func (w ServiceWriter) UpdateCluster(ctx context.Context, name string, edit func(*naming.Cluster) error) error {
	name = cmp.Or(name, resource.DefaultCluster)
	return w.d.untilCurrent(ctx, naming.CodeOutdated, func() error {
		before := w.d.Naming.State().Cluster(w.key, name)
		x := withoutPassword(*before)
		if err := w.editHidden(&x.Metadata, func() error { return edit(&x) }); err != nil {
			return err
		}
		if x.Checker.Password == hiddenPassword {
			x.Checker.Password = before.Checker.Password
		}
		isStored := slices.Contains(w.d.Naming.State().Clusters(w.key), before)
		hasSameCheck := x.Checker == before.Checker && x.CheckPort == before.CheckPort && x.UseInstancePort == before.UseInstancePort
		if w.byConsole && isStored && hasSameCheck && slices.Equal(x.Metadata, before.Metadata) {
			return nil
		}
		x.Key, x.Name = w.key, name
		return w.d.Naming.Commands.SetCluster(ctx, w.by, x, naming.Condition{naming.SeenCluster(before)})
	})
}

// SetCluster replaces the settings of a cluster. The key in x is ignored.
func (w ServiceWriter) SetCluster(ctx context.Context, x naming.Cluster) error {
	return w.UpdateCluster(ctx, x.Name, func(to *naming.Cluster) error {
		*to = x
		return nil
	})
}

// Version identifies what Remove deletes: the settings, clusters and overrides of the service.
func (s Service) Version() string {
	return strconv.FormatUint(naming.Hash(s.Settings(), s.Clusters(), s.Overrides()), 36)
}

// Remove removes the service if it has no instances.
func (w ServiceWriter) Remove(ctx context.Context) error {
	return w.d.Naming.Commands.RemoveService(ctx, w.by, w.key)
}

// RemoveAsShown is like Remove, but returns a Conflict fault with CodeNotAsShown if the service exists with another Version than
// `shown`. "" means no condition.
func (w ServiceWriter) RemoveAsShown(ctx context.Context, shown string) error {
	if err := w.d.Strong(ctx); err != nil {
		return err
	}
	if shown != "" && w.Exists() && shown != w.Version() {
		return notAsShown("the service")
	}
	return w.Remove(ctx)
}
