package migrate

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net/http"
	"slices"

	"github.com/nacre-server/nacre/server/base/apitypes"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/ops/backup"
)

// sourceNamespaces returns the namespaces of the source, including those that only its configurations name.
func (f *follower) sourceNamespaces(ctx context.Context) ([]sourceNamespace, error) {
	all, err := f.source.namespaces(ctx)
	if err != nil {
		return nil, err
	}
	all = slices.DeleteFunc(all, func(n sourceNamespace) bool { return n.ID == apitypes.ProbeNamespace })
	if !f.lastSearch.refused {
		found, err := f.source.searchAllNamespaces(ctx, f.lastSearch)
		switch {
		case err == nil:
			f.lastSearch = found
		case isRefusal(err) && !hasStatus(err, http.StatusOK) && f.lastSearch.namespaces == nil:
			// Nacos has refused the search across all namespaces. Continue without it, so that a user who may read only
			// some namespaces can still copy those namespaces.
			f.lastSearch.refused = true
			f.warn("warning: only the namespaces that Nacos lists are compared: %s", err)
		default:
			return nil, err
		}
	}
	for _, id := range slices.Sorted(maps.Keys(f.lastSearch.namespaces)) {
		if !hasNamespace(all, id) {
			all = append(all, sourceNamespace{ID: id})
		}
	}
	return all, nil
}

func hasNamespace(list []sourceNamespace, id string) bool {
	return slices.ContainsFunc(list, func(n sourceNamespace) bool { return n.ID == id })
}

func namespaceBase(name, desc string) base { return base{MD5: md5Of(name + "\x00" + desc)} }

// followNamespaces creates and renames namespaces, and returns the IDs of all that this server has or can have. The
// others are reported as differences.
func (f *follower) followNamespaces(ctx context.Context, namespaces []sourceNamespace) ([]string, error) {
	list, err := f.server.Namespaces(ctx)
	if err != nil {
		return nil, err
	}
	own := make(map[string]base)
	for _, n := range list {
		own[n.ID] = namespaceBase(n.Name, n.Desc)
	}
	ids := slices.Collect(maps.Keys(own))
	for _, n := range namespaces {
		refused := resource.CheckNamespace(n.ID)
		if refused == nil {
			refused = f.copyNamespace(ctx, n, own[n.ID])
			if refused != nil && !isRejection(refused) {
				return nil, fmt.Errorf("copy namespace %s: %w", n.ID, refused)
			}
		}
		if refused != nil {
			f.differs(resource.ConfigKey{Namespace: n.ID, Group: "*", DataID: "*"}, "the namespace can't be copied: "+refused.Error())
			continue
		}
		ids = append(ids, n.ID)
	}
	slices.Sort(ids)
	return slices.Compact(ids), nil
}

// copyNamespace creates or renames a namespace, unless it was changed or deleted on this server. `here` is zero if this
// server doesn't have it.
func (f *follower) copyNamespace(ctx context.Context, n sourceNamespace, here base) (err error) {
	if f.DryRun || n.ID == resource.DefaultNamespace {
		return nil
	}
	name := cmp.Or(n.Name, n.ID)
	there := namespaceBase(name, n.Desc)
	exists := here != base{}
	restores := f.Overwrite && !exists
	switch {
	case here == there, exists && n.Name == "":
		return nil
	case here != f.bases.get(namespaceCopy(n.ID)) && !restores:
		return nil
	}
	if err := f.verified(ctx); err != nil {
		return err
	}
	if exists {
		err = f.server.Call(ctx, http.MethodPut, "/namespaces/"+n.ID, nil, map[string]string{"name": name, "desc": n.Desc}, &struct{}{})
	} else {
		err = f.server.CreateNamespace(ctx, n.ID, name, n.Desc)
	}
	if err == nil {
		f.bases.set(namespaceCopy(n.ID), there)
	}
	return err
}

// deleteNamespaces deletes the copied namespaces that the source no longer has, if they are empty and unchanged.
func (f *follower) deleteNamespaces(ctx context.Context, namespaces []sourceNamespace) error {
	own, err := f.server.Namespaces(ctx)
	if err != nil {
		return err
	}
	kept := make(map[string]bool)
	for _, n := range own {
		isCopy := f.bases.get(namespaceCopy(n.ID)) == namespaceBase(n.Name, n.Desc)
		kept[n.ID] = true
		if !isCopy || n.Configs > 0 || hasNamespace(namespaces, n.ID) {
			continue
		}
		err := f.verified(ctx)
		if err == nil && !f.DryRun {
			err = f.server.Call(ctx, http.MethodDelete, "/namespaces/"+n.ID, nil, nil, &struct{}{})
		}
		switch {
		case isRejection(err):
			f.addDifference(followDifference{subject: subjectOfNamespace(n.ID), Reason: "deleted at Nacos: " + err.Error()})
		case err != nil:
			return err
		default:
			f.addChange(followChange{"deleted", subjectOfNamespace(n.ID)})
			kept[n.ID] = false
		}
	}
	f.bases.dropIf(backup.Namespaces, func(k apitypes.CopyKey) bool { return !kept[k.Namespace] && !hasNamespace(namespaces, k.Namespace) })
	return nil
}
