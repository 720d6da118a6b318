package sqldb

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"gorm.io/gorm"

	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/storage"
)

type authPart struct {
	*auth.State
	users       table[auth.User]
	sessions    table[auth.Session]
	permissions table[auth.Permission] // loaded by role

	anyUser, allSessions bool
	sessionsOf           map[string]struct{} // users whose sessions are all loaded
	// `opened` is how many sessions the group may open. `most` is the lowest session limit among its commands, 0 if
	// none has a limit. If the group could reach the limit, all sessions are loaded, because the oldest may have to
	// be evicted.
	opened, most int64
}

func newAuthPart(s *auth.State) *authPart {
	return &authPart{
		State: s, users: tableOf(&storage.UserTable), sessions: tableOf(&storage.SessionTable), permissions: tableOf(&storage.PermissionTable),
		sessionsOf: make(map[string]struct{}),
	}
}

// touch implements the part interface.
func (p *authPart) touch(cmd journal.Command) error {
	touched, err := auth.DependenciesOf(cmd)
	if err != nil {
		return err
	}
	for _, name := range touched.Users {
		p.users.want(&auth.User{Name: name})
	}
	for _, id := range touched.Sessions {
		p.sessions.want(&auth.Session{ID: id})
	}
	for _, name := range touched.SessionsOf {
		p.sessionsOf[name] = struct{}{}
	}
	for _, role := range touched.Roles {
		p.permissions.want(&auth.Permission{Role: role})
	}
	p.anyUser = p.anyUser || touched.AnyUser
	p.allSessions = p.allSessions || touched.AllSessions
	if touched.MaxSessions > 0 {
		p.opened++
		if p.most == 0 || touched.MaxSessions < p.most {
			p.most = touched.MaxSessions
		}
	}
	return nil
}

// load implements the part interface.
func (p *authPart) load(t *transaction) error {
	if err := p.loadUsers(t); err != nil {
		return err
	}
	if err := p.loadSessions(t); err != nil {
		return err
	}
	return p.permissions.loadWanted(t, p.State)
}

func (p *authPart) loadUsers(t *transaction) error {
	if names := slices.Sorted(maps.Keys(p.users.wanted)); len(names) > 0 {
		users, err := usersOf(t.tx, t.rows().Where("users.username IN ?", names))
		if err != nil {
			return err
		}
		for _, u := range users {
			p.users.hold(u, p.State)
		}
	}
	if !p.anyUser || len(p.users.found) > 0 {
		return nil
	}
	// Load any one user, even a disabled one, because its existence shows that the server has already been set up.
	var names []string
	err := t.tx.Table("users").Limit(1).Pluck("username", &names).Error
	for _, name := range names {
		p.LoadUser(&auth.User{Name: name})
	}
	return err
}

func (p *authPart) loadSessions(t *transaction) error {
	count := int64(0)
	if p.most > 0 {
		if err := t.tx.Table(p.sessions.Name).Count(&count).Error; err != nil {
			return err
		}
	}
	if p.allSessions || p.most > 0 && count+p.opened >= p.most {
		return p.sessions.loadRows(t.rows().Order("id"), p.State)
	}
	if err := p.sessions.loadWanted(t, p.State); err != nil {
		return err
	}
	for part := range slices.Chunk(slices.Sorted(maps.Keys(p.sessionsOf)), keysAtOnce) {
		if err := p.sessions.loadRows(t.rows().Where("username IN ?", part).Order("id"), p.State); err != nil {
			return err
		}
	}
	p.SetOtherSessions(max(0, count-int64(len(p.sessions.found))))
	return nil
}

// usersOf returns the enabled users that the query finds in the `users` table. Nacre treats disabled users as
// missing.
func usersOf(tx, query *gorm.DB) ([]*auth.User, error) {
	var rows []struct {
		Username, Password     string
		GmtCreate, GmtModified *int64 // NULL if another program created the user
	}
	// No outer join, whose rows not every database can lock.
	const ofUser = " FROM nacre_user WHERE nacre_user.username = users.username)"
	err := query.Table("users").Select("username, password, (SELECT gmt_create" + ofUser + " AS gmt_create, (SELECT gmt_modified" + ofUser + " AS gmt_modified").
		Where("users.enabled").Order("users.username").Find(&rows).Error
	if err != nil || len(rows) == 0 {
		return nil, err
	}
	roles := make(map[string][]string)
	for part := range slices.Chunk(rows, keysAtOnce) {
		names := make([]string, len(part))
		for i, r := range part {
			names[i] = r.Username
		}
		var held []struct{ Username, Role string }
		if err := tx.Table("roles").Where("username IN ?", names).Find(&held).Error; err != nil {
			return nil, err
		}
		for _, r := range held {
			roles[r.Username] = append(roles[r.Username], r.Role)
		}
	}
	users := make([]*auth.User, len(rows))
	for i, r := range rows {
		slices.Sort(roles[r.Username]) // the database's order may follow a locale
		users[i] = &auth.User{Name: r.Username, Hash: r.Password, Roles: roles[r.Username]}
		if r.GmtCreate != nil {
			users[i].CreatedMs, users[i].ModifiedMs = *r.GmtCreate, *r.GmtModified
		}
	}
	return users, nil
}

// add implements the part interface.
func (p *authPart) add(c journal.Change) (bool, error) {
	for _, add := range []func(journal.Change) (bool, error){p.users.add, p.sessions.add, p.permissions.add} {
		if mine, err := add(c); mine || err != nil {
			return mine, err
		}
	}
	return false, nil
}

// flush implements the part interface.
func (p *authPart) flush(t *transaction) error {
	if err := p.flushUsers(t); err != nil {
		return err
	}
	if err := p.sessions.flush(t); err != nil {
		return err
	}
	var fresh []*auth.Permission
	err := storage.Sorted(&p.permissions.changed, func(_ string, c *storage.Pair[auth.Permission]) error {
		switch {
		case c.After == nil:
			return t.exec("DELETE FROM permissions WHERE role = ? AND resource = ? AND action = ?", c.Before.Role, c.Before.Resource, c.Before.Action)
		case c.Before == nil:
			fresh = append(fresh, c.After)
		}
		return nil
	})
	p.permissions.changed.Reset()
	return cmp.Or(err, insertRows(t, &storage.PermissionTable, fresh, nil))
}

// flushUsers writes users to Nacos' tables and to nacre_user.
func (p *authPart) flushUsers(t *transaction) error {
	type statement struct {
		text string
		args []any
	}
	err := storage.Sorted(&p.users.changed, func(_ string, c *storage.Pair[auth.User]) error {
		name := cmp.Or(c.After, c.Before).Name
		all := []statement{{"DELETE FROM roles WHERE username = ?", []any{name}}}
		if u := c.After; u != nil {
			// A plain INSERT fails if the collation treats the new name as equal to another user's. The
			// transaction is then rolled back, and the other user keeps the password and the roles.
			write := statement{"INSERT INTO users (username, password, enabled) VALUES (?, ?, TRUE)", []any{name, u.Hash}}
			if c.Before != nil {
				write = statement{"UPDATE users SET password = ? WHERE username = ?", []any{u.Hash, name}}
			}
			all = append(all, write, statement{"INSERT INTO nacre_user (username, gmt_create, gmt_modified) VALUES (?, ?, ?)" +
				t.db.dialect.upsert([]string{"username"}, []string{"gmt_create", "gmt_modified"}), []any{name, u.CreatedMs, u.ModifiedMs}})
			for roles := range slices.Chunk(slices.Compact(slices.Sorted(slices.Values(u.Roles))), rowsAtOnce) {
				insert := statement{text: "INSERT INTO roles (username, role) VALUES (?, ?)" + strings.Repeat(", (?, ?)", len(roles)-1)}
				for _, role := range roles {
					insert.args = append(insert.args, name, role)
				}
				all = append(all, insert)
			}
		} else {
			all = append(all, statement{"DELETE FROM nacre_user WHERE username = ?", []any{name}}, statement{"DELETE FROM users WHERE username = ?", []any{name}})
		}
		for _, s := range all {
			if err := t.exec(s.text, s.args...); err != nil {
				return err
			}
		}
		return nil
	})
	p.users.changed.Reset()
	return err
}

// read implements the part interface.
func (p *authPart) read(tx *gorm.DB, visit func(journal.Change)) error {
	users, err := usersOf(tx, tx)
	if err != nil {
		return err
	}
	for _, u := range users {
		visit(auth.UserChange{After: u})
	}
	if err := p.sessions.read(tx, visit); err != nil {
		return err
	}
	return p.permissions.read(tx, visit)
}

// logged implements the part interface.
func (p *authPart) logged() []logged { return []logged{&p.users, &p.sessions, &p.permissions} }
