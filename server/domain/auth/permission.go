package auth

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/auth/authpb"
)

// Actions of a permission. A permission contains a set of them, as letters in the order of allActions. Nacos
// only knows Read and Write, and grants nothing for the other letters.
const (
	// Read allows reading everything, including secrets. It includes View.
	Read  = "r"
	Write = "w"
	// View allows viewing with secrets masked. For services and locks, it includes Read.
	View = "v"
	// ReadMetadata is no letter of a permission, but can be checked like one. It allows reading the secrets in the metadata of
	// services and instances, and needs the letter Read itself.
	ReadMetadata = "m"
	// Emergency allows publishing without the approval that a namespace requires. It needs Write, too.
	Emergency = "e"

	ReadWrite = Read + Write
	ViewWrite = View + Write
	// EmergencyWrite is ReadWrite and Emergency.
	EmergencyWrite = ReadWrite + Emergency
)

const allActions = Read + View + Write + Emergency

// Actions normalizes a permission's action letters: it removes duplicates and puts them in the usual order. It
// returns an Invalid fault if there are no letters or one is unknown.
func Actions(letters string) (string, error) {
	if letters == "" || strings.Trim(letters, allActions) != "" {
		return "", fault.New(fault.Invalid,
			"unknown action %q, must be r (read), w (write), rw (both), v (view with secrets hidden), vw, or e (publish without approval)", letters)
	}
	return joinActions(letters), nil
}

// joinActions returns the known letters without duplicates. It omits View if Read is present, because Read includes
// it.
func joinActions(letters string) string {
	joined := ""
	for i := range len(allActions) {
		if l := allActions[i : i+1]; strings.Contains(letters, l) && (l != View || joined != Read) {
			joined += l
		}
	}
	return joined
}

// Allows reports whether p allows every letter of the action on the given kind of resource. An empty kind means all
// kinds. It doesn't check the resource itself.
func (p Permission) Allows(action string, kind Kind) bool {
	if action == ReadMetadata {
		return strings.Contains(p.Action, Read)
	}
	if strings.Contains(p.Action, action) {
		return true
	}
	for i := range len(action) {
		letter := action[i : i+1]
		if !strings.Contains(p.Action, letter) && !(letter == View && strings.Contains(p.Action, Read)) &&
			!(letter == Read && (kind == Services || kind == Locks) && strings.Contains(p.Action, View)) {
			return false
		}
	}
	return true
}

// viewOnly is appended to error messages for users who may view a configuration but not read its secrets.
const viewOnly = ": the permission v hides secrets, and reading them needs r"

// verbs describe the actions in messages.
var verbs = map[string]string{Read: "read", Write: "change", View: "view", Emergency: "publish without approval in"}

// Permission allows users with a role to perform an action on the resources that match a pattern. It corresponds to
// a row of the Nacos table `permissions`.
type Permission struct {
	Role string
	// Resource is a pattern for the text returned by Resource.String, with * as a wildcard for any text. An
	// empty part before the first colon means the default namespace.
	Resource string
	// Action is a set of letters, such as ReadWrite; see Actions.
	Action string
}

// PermissionChange is an added permission or, if Gone is set, a removed permission.
type PermissionChange struct {
	Permission
	Gone bool
}

// Size implements journal.Change.
func (PermissionChange) Size() int { return 0 }

var resourcePattern = regexp.MustCompile(`^([^:]*):(.*?):(?:\*|(\*|config|naming|lock|ai)/(.*))$`)

// On splits p.Resource into the fields of a Resource, each of which is a pattern. It returns false if
// p.Resource doesn't have the format of Resource.String.
func (p Permission) On() (r Resource, ok bool) {
	part := func(s string) string {
		if s == "*" {
			return ""
		}
		return s
	}
	if namespace, rest, _ := strings.Cut(p.Resource, ":"); rest == "*:*" { // most permissions, without the slower regular expression
		return InNamespace(part(cmp.Or(namespace, resource.DefaultNamespace))), true
	}
	m := resourcePattern.FindStringSubmatch(p.Resource)
	if m == nil {
		return r, false
	}
	return Resource{Namespace: part(cmp.Or(m[1], resource.DefaultNamespace)), Group: part(m[2]), Kind: Kind(part(m[3])), Name: part(m[4])}, true
}

// Matches reports whether pattern matches the whole text. * is a wildcard for any text.
func Matches[T string | []byte](pattern string, text T) bool {
	p, t := 0, 0
	star, from := -1, 0 // position of the last *, and where the text after its match starts
	for t < len(text) {
		switch {
		case p < len(pattern) && pattern[p] == '*':
			star, from = p, t
			p++
		case p < len(pattern) && pattern[p] == text[t]:
			p++
			t++
		case star >= 0: // extend the match of the * by one byte
			from++
			p, t = star+1, from
		default:
			return false
		}
	}
	return strings.Trim(pattern[p:], "*") == ""
}

// Permissions returns all permissions, sorted by role, resource and action.
func (s *State) Permissions() []Permission {
	s.mu.RLock()
	defer s.mu.RUnlock()
	var all []Permission
	for _, granted := range s.grants {
		for p := range granted {
			all = append(all, p)
		}
	}
	slices.SortFunc(all, Permission.compare)
	return all
}

// permissionsOfRole returns the permissions of a role, sorted. s.mu must be held.
func (s *State) permissionsOfRole(role string) []Permission {
	return slices.SortedFunc(maps.Keys(s.grants[role]), Permission.compare)
}

// HasPermission reports whether exactly this permission exists.
func (s *State) HasPermission(p Permission) bool {
	s.mu.RLock()
	defer s.mu.RUnlock()
	_, ok := s.grants[p.Role][p]
	return ok
}

func (p Permission) compare(q Permission) int {
	return cmp.Or(strings.Compare(p.Role, q.Role), strings.Compare(p.Resource, q.Resource), strings.Compare(p.Action, q.Action))
}

// rolesWithPermissions returns the roles with permissions, including roles that no user has any more.
func (s *State) rolesWithPermissions() []string {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return slices.Collect(maps.Keys(s.grants))
}

// LoadPermission adds a stored permission.
func (s *State) LoadPermission(p Permission) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.grant(p, false)
}

// grant adds p, or removes it if revoke is set. It reports whether that changed anything. s.mu must be held.
func (s *State) grant(p Permission, revoke bool) bool {
	granted := s.grants[p.Role]
	if _, exists := granted[p]; exists != revoke {
		return false
	}
	switch {
	case revoke:
		if delete(granted, p); len(granted) == 0 {
			delete(s.grants, p.Role)
		}
	case granted == nil:
		s.grants[p.Role] = map[Permission]struct{}{p: {}}
	default:
		granted[p] = struct{}{}
	}
	if revoke {
		s.byNamespace.remove(p)
	} else {
		s.byNamespace.add(p)
	}
	return true
}

// pb returns p in the format of commands.
func (p Permission) pb() *authpb.Permit_Permission {
	return &authpb.Permit_Permission{Role: strings.ToValidUTF8(p.Role, ""), Resource: strings.ToValidUTF8(p.Resource, ""), Action: strings.ToValidUTF8(p.Action, "")}
}

func permissionsOf(all []*authpb.Permit_Permission) []Permission {
	out := make([]Permission, len(all))
	for i, p := range all {
		out[i] = Permission{Role: p.GetRole(), Resource: p.GetResource(), Action: p.GetAction()}
	}
	return out
}
