package doctor

import (
	"context"
	"strings"
	"time"
)

// ldapTimeout is the timeout for a node's check of its LDAP directory. It is longer than the maximum of the setting
// ldap-timeout, so that the node can report an unreachable directory.
const ldapTimeout = 65 * time.Second

// ldapState is a node's check of its LDAP directory.
type ldapState struct {
	Configured bool
	Checks     []struct {
		Step, Text string
		OK         bool
	}
}

// ldap checks whether the nodes can search for users in the LDAP directory. It adds no finding if no node has LDAP
// configured.
func (e *checker) ldap(nodes []node) {
	var failures, warnings, works []string
	for _, n := range nodes {
		ctx, cancel := context.WithTimeout(e.ctx, ldapTimeout)
		var s ldapState
		err := n.client.Get(ctx, "/ldap", nil, &s)
		cancel()
		name := ""
		if len(nodes) > 1 {
			name = n.name + ": "
		}
		switch {
		case err != nil:
			warnings = append(warnings, name+"not checked: "+firstLine(err))
			continue
		case !s.Configured:
			continue
		}
		var wrong, right []string
		for _, c := range s.Checks {
			if c.OK {
				right = append(right, c.Step+" "+c.Text)
			} else {
				wrong = append(wrong, name+c.Step+" "+c.Text)
			}
		}
		last := len(s.Checks) - 1
		switch {
		case last < 0 || !s.Checks[last].OK:
			failures = append(failures, wrong...)
		case len(wrong) > 0: // a check failed, but another LDAP server responded
			warnings = append(warnings, wrong...)
		default:
			works = append(works, name+strings.Join(right, ", "))
		}
	}
	if len(failures)+len(warnings)+len(works) > 0 {
		e.addResult("LDAP", failures, warnings, strings.Join(works, "; "))
	}
}
