package auth

import (
	"fmt"
	"strings"

	"google.golang.org/protobuf/proto"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/auth/authpb"
)

// AuditRecords implements journal.Domain. The audit log doesn't record that sessions are extended or expire.
func (*State) AuditRecords(_ string, cmd journal.Command, out journal.Outcome) []journal.AuditRecord {
	m, err := messages.Decode(cmd)
	if err != nil {
		return nil // Decide returns the same error, which stops the node
	}
	return auditRecords(m, out)
}

func auditRecords(m proto.Message, out journal.Outcome) (all []journal.AuditRecord) {
	switch m := m.(type) {
	case *authpb.ChangeAccess:
		if out != nil && fault.CodeOf(out.Err()) == codeOutdatedPlan {
			return nil // the change is planned again
		}
		for _, step := range stepsOf(m) {
			all = append(all, auditRecords(step, out)...)
		}
	case *authpb.AddFirst:
		if m.Session == nil { // created by the server at startup; each node of a cluster tries, only one succeeds
			if out != nil && out.Err() != nil {
				return nil
			}
			return []journal.AuditRecord{{Action: "user.create", Name: m.Name, Part: strings.Join(m.Roles, ", ")}}
		}
		return []journal.AuditRecord{{Action: "user.create", User: m.Name, IP: m.Session.GetIp(), Name: m.Name, Part: strings.Join(m.Roles, ", ")}}
	case *authpb.Open:
		return []journal.AuditRecord{{Action: "login", User: m.Session.GetUser(), IP: m.Session.GetIp(), Name: m.Session.GetUser()}}
	case *authpb.Admit:
		part := ssoLoginPart + strings.Join(m.Roles, ", ")
		if m.Sent != "" {
			part = strings.TrimSuffix(part, "; ") + "; " + m.Sent
		}
		if m.RolesKept != "" {
			part = ssoLoginPart + "roles kept: " + truncateForLog(m.RolesKept)
		}
		return []journal.AuditRecord{{Action: "login", User: m.Session.GetUser(), IP: m.Session.GetIp(), Name: m.Session.GetUser(), Part: part}}
	case *authpb.SyncUser:
		part := strings.Join(m.Roles, ", ")
		switch {
		case strings.HasPrefix(m.Hash, ldapDisabled):
			part = "removed or disabled"
		case m.RolesKept != "":
			part = "roles kept: " + truncateForLog(m.RolesKept)
		}
		return []journal.AuditRecord{{Action: "user.ldap", Name: m.Name, Part: part}}
	case *authpb.SetPassword:
		all = []journal.AuditRecord{{Action: "user.password", Name: m.Name}}
	case *authpb.End:
		all = []journal.AuditRecord{{Action: "logout"}}
	case *authpb.EndAll:
		all = []journal.AuditRecord{{Action: "logout", Name: m.User, Part: "all sessions"}}
	case *authpb.AddUser:
		all = []journal.AuditRecord{{Action: "user.create", Name: m.Name, Part: strings.Join(m.Roles, ", ")}}
	case *authpb.RemoveUser:
		all = []journal.AuditRecord{{Action: "user.remove", Name: m.Name}}
	case *authpb.SetRole:
		for _, name := range m.Users {
			all = append(all, journal.AuditRecord{Action: grantAction("role", m.Take), Name: name, Part: m.Role})
		}
	case *authpb.Permit:
		for _, p := range m.Permissions {
			all = append(all, journal.AuditRecord{Action: grantAction("permission", m.Take), Name: p.Role, Part: p.Resource + " " + p.Action})
		}
	case *authpb.Adopt:
		action := "user.adopt"
		if m.Recovery {
			action = "user.password"
		}
		for _, u := range m.Users {
			all = append(all, journal.AuditRecord{Action: action, Name: u.Name, Part: strings.Join(u.Roles, ", ")})
		}
	case *authpb.AdoptPermissions:
		all = []journal.AuditRecord{{Action: "permission.adopt", Part: fmt.Sprintf("%d rows", len(m.Permissions))}}
	}
	by, _ := m.(interface{ GetActor() *authpb.Actor })
	for i := range all {
		all[i].User, all[i].IP = by.GetActor().GetUser(), by.GetActor().GetIp()
	}
	return all
}

func grantAction(action string, revoked bool) string {
	if revoked {
		return action + ".take"
	}
	return action + ".give"
}
