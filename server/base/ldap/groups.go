package ldap

import (
	"encoding/binary"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	goldap "github.com/go-ldap/ldap/v3"
)

const (
	memberOf = "memberOf"
	// maxNesting is how many levels of nested groups are followed. maxGroups is the maximum number of groups per
	// user. groupsPerSearch is how many groups are looked up in one search for parent groups.
	maxNesting, maxGroups, groupsPerSearch = 10, 2000, 50
)

// inChain is the Active Directory matching rule that also resolves nested groups.
const inChain = ":1.2.840.113556.1.4.1941:="

// addGroups adds an entry's groups and their roles. It collects the groups in memberOf, the primary group and the
// matches of the group filter, and then follows nested groups. Groups outside the group base DN are ignored.
func (c *conn) addGroups(a *Account, e *goldap.Entry) {
	base, err := goldap.ParseDN(c.d.cfg.GroupBaseDN)
	if err != nil {
		a.GroupsMissing = err.Error()
		return
	}
	seen := make(map[string]bool)
	var next []string // DNs of groups whose parents aren't known yet
	var partial error // why groups may be missing
	add := func(dn string) {
		parsed, err := goldap.ParseDN(dn)
		if err != nil || len(parsed.RDNs) == 0 || !base.EqualFold(parsed) && !base.AncestorOfFold(parsed) {
			return
		}
		switch key := strings.ToLower(parsed.String()); {
		case seen[key]:
		case len(seen) == maxGroups:
			partial = fmt.Errorf("the user is in more than %d groups", maxGroups)
		default:
			seen[key] = true
			next = append(next, dn)
			a.Groups = append(a.Groups, parsed.RDNs[0].Attributes[0].Value)
		}
	}
	for _, dn := range e.GetEqualFoldAttributeValues(memberOf) {
		add(dn)
	}
	filters := []string{expand(c.d.cfg.GroupFilter, e.DN, a.Name)}
	levels := maxNesting
	if strings.Contains(c.d.cfg.GroupFilter, inChain) {
		levels = 1 // the server resolves all nesting levels, which is slow
	}
	primary, err := c.primaryGroup(e)
	if err != nil {
		a.Groups, a.GroupsMissing = nil, "search for groups: "+err.Error()
		return
	}
	if primary != "" {
		add(primary)
		if levels == 1 {
			filters = append(filters, expand(c.d.cfg.GroupFilter, primary, primary))
		}
	}
	for range levels {
		for _, filter := range filters {
			found, err := c.search(c.d.cfg.GroupBaseDN, filter, 0, []string{"1.1"}) // 1.1: no attributes
			if errors.Is(err, errCutOff) {
				partial = err
			} else if err != nil {
				a.Groups, a.GroupsMissing = nil, "search for groups: "+err.Error()
				return
			}
			for _, group := range found {
				add(group.DN)
			}
		}
		filters = nil
		for some := range slices.Chunk(next, groupsPerSearch) {
			var any strings.Builder
			for _, dn := range some {
				// A group has no user name, so pass its DN for {name}. The group's own name could match a user with
				// the same name.
				any.WriteString(expand(c.d.cfg.GroupFilter, dn, dn))
			}
			filters = append(filters, "(|"+any.String()+")")
		}
		if next = nil; len(filters) == 0 {
			break
		}
	}
	slices.Sort(a.Groups)
	a.Groups = slices.Compact(a.Groups)
	for _, pair := range c.d.cfg.Roles {
		group, role, _ := strings.Cut(pair, "=")
		if slices.ContainsFunc(a.Groups, func(g string) bool { return strings.EqualFold(g, group) }) {
			a.Roles = append(a.Roles, role)
		}
	}
	if partial != nil {
		c.d.markUnknown(a, c.d.mappedGroups(), partial.Error()+"; narrow ldap-group-base-dn or ldap-group-filter")
	}
}

// mappedGroups returns the names of the groups that have roles.
func (d *Directory) mappedGroups() (groups []string) {
	for _, pair := range d.cfg.Roles {
		if group, _, _ := strings.Cut(pair, "="); !containsName(groups, group) {
			groups = append(groups, group)
		}
	}
	return groups
}

// markUnknown records that the user may be in groups in which the search didn't find the user.
func (d *Directory) markUnknown(a *Account, groups []string, why string) {
	for _, pair := range d.cfg.Roles {
		if group, role, _ := strings.Cut(pair, "="); containsName(groups, group) && !slices.Contains(a.Roles, role) {
			a.UnknownRoles, a.WhyUnknown = append(a.UnknownRoles, role), why
		}
	}
}

// memberCondition matches the conditions of a group filter that name a member. Its group is the attribute.
var memberCondition = regexp.MustCompile(`\(([A-Za-z][\w-]*)[^()]*\{(?:dn|name)\}[^()]*\)`)

// hiddenGroups returns the groups with roles of which anonymous searches see no member, or none if there is a service
// account. FreeIPA shows members only after a login, and reports no error before.
func (c *conn) hiddenGroups() (hidden []string, err error) {
	cfg := &c.d.cfg
	if cfg.BindDN != "" {
		return nil, nil
	}
	anyMember := memberCondition.ReplaceAllString(cfg.GroupFilter, "($1=*)")
	for _, group := range c.d.mappedGroups() {
		found, err := c.search(cfg.GroupBaseDN, "(&(cn="+goldap.EscapeFilter(group)+")"+anyMember+")", 1, []string{"1.1"})
		if err != nil && c.IsClosing() {
			return nil, fmt.Errorf("search for groups: %w", err)
		}
		if len(found) == 0 {
			hidden = append(hidden, group)
		}
	}
	return hidden, nil
}

func hiddenText(groups []string) string {
	return "anonymous searches show no members of " + strings.Join(groups, ", ") + ", so these roles change only at a login; set ldap-bind-dn and ldap-bind-password"
}

// primaryGroup returns the DN of a user's primary group in Active Directory, usually Domain Users, or "" if there
// is none below the group base. Neither the group nor the user lists this membership. The group is found by its
// security identifier (SID): the SID of the user's domain, followed by the user's primaryGroupID.
func (c *conn) primaryGroup(e *goldap.Entry) (string, error) {
	sid, ok := groupSID(e.GetEqualFoldRawAttributeValue(objectSID), e.GetEqualFoldAttributeValue(primaryGroupID))
	if !ok {
		return "", nil
	}
	found, err := c.search(c.d.cfg.GroupBaseDN, "("+objectSID+"="+goldap.EscapeFilter(string(sid))+")", 1, []string{"1.1"})
	if err != nil || len(found) == 0 {
		return "", err
	}
	return found[0].DN, nil
}

const objectSID, primaryGroupID = "objectSid", "primaryGroupID"

// groupSID returns the security identifier of a group in the domain of a user. id is the group's relative identifier, the
// last four bytes.
func groupSID(user []byte, id string) (sid []byte, ok bool) {
	const head = 8 // revision, number of sub-authorities, authority
	n, err := strconv.ParseUint(id, 10, 32)
	if err != nil || len(user) <= head || len(user) != head+4*int(user[1]) {
		return nil, false
	}
	return binary.LittleEndian.AppendUint32(slices.Clone(user[:len(user)-4]), uint32(n)), true
}

// stateAttributes are the attributes that mark an account as disabled in Active Directory, 389 Directory Server and
// FreeIPA, OpenLDAP, and eDirectory.
var stateAttributes = []string{"userAccountControl", "accountExpires", "nsAccountLock", "pwdAccountLockedTime", "loginDisabled"}

const (
	adDisabled = 0x2                // bit in userAccountControl
	adEpoch    = -11644473600       // 1 January 1601 in Unix seconds
	adNever    = 0x7fffffffffffffff // accountExpires of accounts that don't expire; 0 means the same
	ppolicyOff = "000001010000Z"    // pwdAccountLockedTime of accounts that only an administrator can unlock
)

// disabled returns why an account can't log in, or "" if it can. Locks that end by themselves don't count.
func disabled(e *goldap.Entry, now time.Time) string {
	value := e.GetEqualFoldAttributeValue
	if flags, err := strconv.ParseInt(value("userAccountControl"), 10, 64); err == nil && flags&adDisabled != 0 {
		return "the account is disabled"
	}
	if at, err := strconv.ParseInt(value("accountExpires"), 10, 64); err == nil && at != 0 && at != adNever && at/1e7+adEpoch < now.Unix() {
		return "the account has expired"
	}
	if strings.EqualFold(value("nsAccountLock"), "true") || strings.EqualFold(value("loginDisabled"), "true") || value("pwdAccountLockedTime") == ppolicyOff {
		return "the account is disabled"
	}
	return ""
}
