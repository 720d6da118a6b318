package backup

import (
	"context"
	"crypto/sha256"
	"fmt"
	"net"
	"strconv"

	"github.com/nacre-server/nacre/server/base/apitypes"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/naming"
)

// FollowOptions are the options of Follow.
type FollowOptions struct {
	ImportOptions
	// Base returns the fingerprint that a row had when it was last copied, "" if it wasn't. Save stores fingerprints.
	Base func(apitypes.CopyKey) string
	Save func([]apitypes.Copy) error
	// StopCanary stops a canary as a recorded change.
	StopCanary func(k config.Key, name string) error
}

// Follow applies the state that rows have at Nacos. It compares each with this server's row and with its last copy, so
// what was changed or deleted here is kept, unless Replace is set.
func (s *Service) Follow(ctx context.Context, o FollowOptions, rows []apitypes.FollowedRow) (*ImportResult, error) {
	if o.Write {
		s.importMu.Lock()
		defer s.importMu.Unlock()
	}
	t := s.newRun(ctx, ImportOptions{Write: o.Write, Replace: true, By: o.By}, len(rows))
	bases := make([]string, len(rows))
	for i, r := range rows {
		var err error
		bases[i], err = t.followRow(i, r, o)
		if err != nil {
			return nil, err
		}
	}
	if !o.Write {
		return t.out, nil
	}
	wasMirror := make([]bool, len(rows))
	for i, c := range t.rows {
		wasMirror[i] = c != nil && isMirror(t.existing(c))
	}
	if err := t.write(); err != nil {
		return nil, err
	}
	var copies []apitypes.Copy
	for i, r := range rows {
		if wasMirror[i] && t.out.Rows[i].State == StateReplaced {
			t.out.Rows[i].State = StateSame // consumers had the instance already
		}
		switch t.out.Rows[i].State {
		case StateNew, StateSame, StateReplaced, StateDeleted:
			copies = append(copies, apitypes.Copy{Key: r.Key, Base: bases[i]})
		}
	}
	return t.out, o.Save(copies)
}

// followRow decides about row i, and returns its next base. It carries out a deletion, and leaves other changes in t.rows.
func (t *importRun) followRow(i int, r apitypes.FollowedRow, o FollowOptions) (string, error) {
	named := rowNamed(r.Key)
	if named == nil {
		return "", fault.New(fault.Invalid, "rows of the kind %.20q can't be followed", r.Key.Kind)
	}
	own := t.existing(named)
	var sent journal.Change
	if len(r.Row) > 0 {
		c, err := Decode(Kind(r.Key.Kind), r.Row)
		if err == nil && nameOf(c) != nameOf(named) {
			err = fault.New(fault.Invalid, "the row doesn't match its key")
		}
		t.load(i, c, err)
		if t.rows[i] == nil {
			return "", nil
		}
		sent = t.rows[i]
		t.rows[i] = nil
		adapt(sent, own)
	}
	if sent == nil && t.keepsSettings(own) {
		own = nil
	}
	result := decideFollow(sent, own, o.Base(r.Key), o.Replace)
	t.out.Rows[i] = result
	var err error
	switch {
	case !o.Write:
	case result.State == StateSame && isRegisteredHere(own):
		return "", nil // it no longer depends on Nacos
	case result.State == StateDeleted:
		err = t.deleteCopy(own, o)
	case result.State == StateNew || result.State == StateReplaced:
		t.rows[i] = sent
	}
	if err != nil && fault.KindOf(err) != fault.Unavailable {
		t.refuse(i, named, err)
		return "", nil
	}
	return fingerprint(sent), err
}

// decideFollow compares a row at Nacos with this server's and with the fingerprint of its last copy. Missing rows are nil.
func decideFollow(sent, own journal.Change, base string, replace bool) Row {
	there, here := fingerprint(sent), fingerprint(own)
	isCopy := base != "" && !isRegisteredHere(own)
	// A canary with another content is a new release, even if it has the name of one that was stopped here.
	_, isCanary := sent.(config.GrayChange)
	isNewRelease := isCanary && own == nil && there != base
	unchanged := here == base && !isRegisteredHere(own)
	mayWrite := unchanged || isMirror(own) || isNewRelease
	switch {
	case there == here, sent == nil && !isCopy:
		return Row{State: StateSame}
	case !mayWrite && !replace:
		return keptRow(there, here, base)
	case sent == nil:
		return Row{State: StateDeleted}
	case own == nil:
		return Row{State: StateNew}
	}
	return Row{State: StateReplaced}
}

// keptRow explains why a row that differs from Nacos is not changed.
func keptRow(there, here, base string) Row {
	switch {
	case base == "":
		return Row{State: StateConflict, Reason: "exists on this server with other values"}
	case here == "":
		return Row{State: StateKept, Reason: "deleted on this server"}
	case there == base:
		return Row{State: StateKept, Reason: "changed on this server"}
	case there == "":
		return Row{State: StateConflict, Reason: "deleted at Nacos, but changed on this server"}
	}
	return Row{State: StateConflict, Reason: "changed on both servers"}
}

// rowNamed returns a row that has only a key, or nil if its kind can't be followed.
func rowNamed(k apitypes.CopyKey) journal.Change {
	service := naming.Key{Namespace: k.Namespace, Group: k.Group, Name: k.Name}
	switch Kind(k.Kind) {
	case Grays:
		return config.GrayChange{After: &config.Gray{Key: config.Key{Namespace: k.Namespace, Group: k.Group, DataID: k.Name}, Name: k.Part}}
	case Users:
		return UserRow{After: &auth.User{Name: k.Name}}
	case Permissions:
		return PermissionRow{Permission: auth.Permission{Role: k.Group, Resource: k.Name, Action: k.Part}}
	case Services:
		return naming.ServiceChange{After: &naming.Service{Key: service}}
	case Clusters:
		return naming.ClusterChange{After: &naming.Cluster{Key: service, Name: k.Part}}
	case Instances:
		ip, text, _ := net.SplitHostPort(k.Part) // an invalid address matches no instance
		port, _ := strconv.Atoi(text)
		return naming.InstanceChange{After: &naming.Persistent{Key: service, Instance: naming.Instance{IP: ip, Port: port}}}
	}
	return nil
}

// fingerprint covers the values of a row that Nacos reveals. It is "" for nil.
func fingerprint(c journal.Change) string {
	var values []any
	switch c := c.(type) {
	case nil:
		return ""
	case config.GrayChange:
		values = []any{c.After.MD5, c.After.Rule}
	case UserRow:
		values = []any{c.After.Hash, append([]string{}, sorted(c.After.Roles)...)}
	case naming.InstanceChange:
		i := c.After.Instance
		values = []any{i.Cluster, i.Weight, i.Enabled, empty(i.Metadata)}
	case naming.ServiceChange:
		values = []any{c.After.ProtectThreshold, c.After.Selector.Expression, empty(c.After.Metadata)}
	case naming.ClusterChange:
		checker := c.After.Checker
		checker.Password = ""
		values = []any{c.After.CheckPort, c.After.UseInstancePort, checker, empty(c.After.Metadata)}
	}
	text, _ := marshal(values) // they were decoded from JSON, or checked
	return fmt.Sprintf("%.16x", sha256.Sum256(text))
}

// adapt completes a row of Nacos with what only this server's row knows. `own` may be nil.
func adapt(sent, own journal.Change) {
	switch c := sent.(type) {
	case naming.InstanceChange:
		// With its ID spelled out, a copy differs from any registration. So an application that registers the same
		// values here replaces the row, which isRegisteredHere then shows.
		i := &c.After.Instance
		i.ID = string(i.AppendID(nil, c.After.Key))
		i.IDForm = naming.IDGiven
	case naming.ServiceChange:
		if now, ok := own.(naming.ServiceChange); ok {
			c.After.Ephemeral = now.After.Ephemeral
		}
	case naming.ClusterChange:
		if now, ok := own.(naming.ClusterChange); ok {
			c.After.Checker.Password = now.After.Checker.Password
		}
	}
}

func isMirror(c journal.Change) bool {
	row, ok := c.(naming.InstanceChange)
	if !ok {
		return false
	}
	mark, _ := row.After.Instance.Metadata.Get(apitypes.MirrorKey)
	return mark != ""
}

// isRegisteredHere reports whether a row is an instance that is neither a copy nor a mirror.
func isRegisteredHere(c journal.Change) bool {
	row, ok := c.(naming.InstanceChange)
	return ok && row.After.ModifiedMs != 0 && !isMirror(c)
}

// deleteCopy deletes a row that Nacos no longer has.
func (t *importRun) deleteCopy(own journal.Change, o FollowOptions) (err error) {
	by := naming.Actor{User: o.By.User, IP: o.By.IP}
	switch c := own.(type) {
	case config.GrayChange:
		err = o.StopCanary(c.After.Key, c.After.Name)
	case PermissionRow:
		_, err = t.cfg.Users.Accounts.Permit(t.ctx, o.account(), true, c.Permission)
	case UserRow:
		err = t.deleteUser(c.After)
	case naming.InstanceChange:
		_, err = t.cfg.Naming.DeregisterPersistent(t.ctx, by, c.After.Key, c.After.Instance.IP, c.After.Instance.Port)
	case naming.ServiceChange:
		err = t.cfg.Naming.Commands.RemoveService(t.ctx, by, c.After.Key)
	}
	return err
}

func (t *importRun) deleteUser(u *auth.User) error {
	by := t.options.account()
	if u.Name == by.User {
		return fault.New(fault.Invalid, "deleted at Nacos, but the command runs as this user")
	}
	if u.HasRole(auth.RoleAdmin) {
		if _, err := t.cfg.Users.Accounts.SetRole(t.ctx, by, auth.RoleAdmin, true, u.Name); err != nil {
			return err
		}
	}
	return t.cfg.Users.Accounts.RemoveUser(t.ctx, by, u.Name)
}

// keepsSettings reports whether the settings of a service stay although Nacos no longer has it. Nacos drops a service
// by itself once all of its instances have moved.
func (t *importRun) keepsSettings(own journal.Change) bool {
	switch c := own.(type) {
	case naming.ServiceChange:
		return c.After.Ephemeral || len(t.cfg.Naming.Instances(c.After.Key, "")) > 0
	case naming.ClusterChange:
		return true // they are deleted with their service
	}
	return false
}
