package ops

import (
	"context"
	"crypto/rand"
	"slices"

	"github.com/nacre-server/nacre/server/base/apitypes"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/ops/backup"
)

// Bridges keeps the state of `nacre migrate follow`. A bridge may run with the permissions for a single namespace, so
// every user who may change something can report one.
type Bridges struct{ d *Deps }

// List returns all bridges, with the samples that the caller may view.
func (o Bridges) List(c Caller) ([]apitypes.Bridge, error) {
	if err := c.allowSome(auth.View, auth.Resource{}); err != nil {
		return nil, err
	}
	all := o.d.Bridges.Bridges()
	for i := range all {
		source := &all[i].Source
		source.Samples = slices.DeleteFunc(slices.Clone(source.Samples), func(s apitypes.BridgeSample) bool {
			return !c.May(auth.View, auth.OfConfig(config.Key{Namespace: s.Namespace, Group: s.Group, DataID: s.DataID}))
		})
	}
	return all, nil
}

// Save creates or updates a bridge. A change of its addresses is audited.
func (o Bridges) Save(ctx context.Context, c Caller, id string, source apitypes.BridgeSource) error {
	if err := c.allowSome(auth.Write, auth.Resource{}); err != nil {
		return err
	}
	isKnown := slices.ContainsFunc(o.d.Bridges.Bridges(), func(b apitypes.Bridge) bool {
		return b.ID == id && slices.Equal(b.Source.Addresses, source.Addresses)
	})
	if err := o.d.Bridges.Save(ctx, id, source); err != nil || isKnown {
		return err
	}
	c.audit(journal.AuditRecord{Action: "server.follow", Name: source.Addresses[len(source.Addresses)-1], Part: id}, nil)
	return nil
}

// allowChange returns a fault unless a bridge exists and the caller may change its records.
func (o Bridges) allowChange(ctx context.Context, c Caller, id string) error {
	if err := c.allowSome(auth.Write, auth.Resource{}); err != nil {
		return err
	}
	if err := o.d.Strong(ctx); err != nil {
		return err
	}
	return o.d.Bridges.Check(id)
}

// Report stores the state of a running command.
func (o Bridges) Report(ctx context.Context, c Caller, id string, run apitypes.BridgeRun) error {
	if err := o.allowChange(ctx, c, id); err != nil {
		return err
	}
	return o.d.Bridges.Report(ctx, id, run, clock.Millis(o.d.Clock))
}

// Forget deletes the records of a bridge. What it has copied stays.
func (o Bridges) Forget(ctx context.Context, c Caller, id string) error {
	if err := c.allowOperator(); err != nil {
		return err
	}
	if err := o.allowChange(ctx, c, id); err != nil {
		return err
	}
	err := o.d.Bridges.Forget(ctx, id)
	c.audit(journal.AuditRecord{Action: "server.forget", Part: id}, err)
	return err
}

// StartProbe creates apitypes.ProbeNamespace unless it exists, and returns its random name. A Nacos server that lists
// it uses this server's database.
func (o Bridges) StartProbe(ctx context.Context, c Caller) (string, error) {
	if err := c.allowSome(auth.Write, auth.Resource{}); err != nil {
		return "", err
	}
	if n := o.d.Namespaces.Row(apitypes.ProbeNamespace); n != nil {
		return n.Name, nil
	}
	name := rand.Text()
	return name, o.d.Namespaces.Create(ctx, c.actor(), apitypes.ProbeNamespace, name, "Temporary: nacre migrate checks whether Nacos uses this database.")
}

// EndProbe deletes apitypes.ProbeNamespace, and returns the name that it had.
func (o Bridges) EndProbe(ctx context.Context, c Caller) (string, error) {
	if err := c.allowSome(auth.Write, auth.Resource{}); err != nil {
		return "", err
	}
	if err := o.d.Strong(ctx); err != nil {
		return "", err
	}
	n := o.d.Namespaces.Row(apitypes.ProbeNamespace)
	if n == nil {
		return "", nil
	}
	_, err := o.d.Namespaces.Remove(ctx, c.actor(), n.ID)
	return n.Name, err
}

func configOfCopy(k apitypes.CopyKey) auth.Resource {
	return auth.OfConfig(config.Key{Namespace: k.Namespace, Group: k.Group, DataID: k.Name})
}

func (c Caller) seesCopy(k apitypes.CopyKey) bool {
	switch backup.Kind(k.Kind) {
	case backup.Configs, backup.Grays:
		return c.May(auth.Read, configOfCopy(k))
	case backup.Namespaces:
		return c.SeesNamespace(k.Namespace)
	case backup.Instances, backup.Services, backup.Clusters:
		return c.May(auth.View, auth.OfService(naming.Key{Namespace: k.Namespace, Group: k.Group, Name: k.Name}))
	}
	return c.IsAdmin()
}

// Copies returns the copies of these kinds that the caller may see. If name is not "", it returns only those with it.
func (o Bridges) Copies(c Caller, id string, kinds []string, name string) ([]apitypes.Copy, error) {
	if err := c.allowSome(auth.View, auth.Resource{}); err != nil {
		return nil, err
	}
	all := o.d.Bridges.Copies(id, func(k apitypes.CopyKey) bool {
		return slices.Contains(kinds, k.Kind) && (name == "" || k.Name == name)
	})
	return slices.DeleteFunc(all, func(x apitypes.Copy) bool { return !c.seesCopy(x.Key) }), nil
}

// SaveCopies records copies of configurations and namespaces that the caller may change. Follow records all others.
func (o Bridges) SaveCopies(ctx context.Context, c Caller, id string, copies []apitypes.Copy) error {
	if err := o.allowChange(ctx, c, id); err != nil {
		return err
	}
	for _, x := range copies {
		if err := c.allowCopy(x.Key); err != nil {
			return err
		}
	}
	return o.d.Bridges.SaveCopies(ctx, id, copies)
}

func (c Caller) allowCopy(k apitypes.CopyKey) error {
	switch backup.Kind(k.Kind) {
	case backup.Configs:
		return c.allow(auth.Write, configOfCopy(k))
	case backup.Namespaces:
		return c.allowOperator()
	}
	return fault.New(fault.Invalid, "the kind is %.20q, must be config or namespace", k.Kind)
}

// Follow applies the state that rows have at Nacos, for an administrator; see backup.Service.Follow.
func (o Bridges) Follow(ctx context.Context, c Caller, id string, write, replace bool, rows []apitypes.FollowedRow) ([]apitypes.FollowResult, error) {
	if err := c.allowAdmin(); err != nil {
		return nil, err
	}
	if write {
		if err := o.allowChange(ctx, c, id); err != nil {
			return nil, err
		}
		if err := o.d.Bridges.FollowEverything(ctx, id); err != nil {
			return nil, err
		}
	}
	out, err := o.d.Backups.Follow(ctx, backup.FollowOptions{
		ImportOptions: backup.ImportOptions{Write: write, Replace: replace, By: c.actor()},
		Base:          func(k apitypes.CopyKey) string { return o.d.Bridges.Base(id, k) },
		Save:          func(copies []apitypes.Copy) error { return o.d.Bridges.SaveCopies(ctx, id, copies) },
		StopCanary: func(k config.Key, name string) error {
			_, err := Configs(o).Write(ctx, c, Removal(k, name, config.Note{Comment: "stopped at Nacos"}))
			return err
		},
	}, rows)
	if err != nil {
		return nil, err
	}
	for _, namespace := range out.SkipsApproval {
		Requests(o).warnOfSkip(c, namespace)
	}
	results := make([]apitypes.FollowResult, len(rows))
	for i, r := range out.Rows {
		results[i] = apitypes.FollowResult{State: r.State, Reason: r.Reason}
	}
	return results, nil
}
