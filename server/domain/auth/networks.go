package auth

import (
	"cmp"
	"context"
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/finding"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/recent"
)

// networkAuditInterval limits how often the audit log records that the same IP address was admitted without a login.
const networkAuditInterval = time.Hour

// Networks admits applications that send no login, based on their IP address. The setting network-users maps IP ranges to users, and such
// an application acts as the user of its range.
type Networks struct {
	*store
	log *SecurityLog
	// list has the configured IP ranges, the smallest first, so that the most specific range matches.
	list []*network

	mu      sync.Mutex
	audited recent.Map[netip.Addr, time.Time]
}

type network struct {
	prefix netip.Prefix
	user   string
	// label names the network in the audit log and the history, in the field that otherwise has the name of an API token. The two can't be
	// confused, because a label contains a space, and a token's name never does.
	label string
	// holder caches the User that requests from this network act as, so that it isn't allocated for each request.
	holder atomic.Pointer[tokenHolder]
}

func newNetworks(st *store, log *SecurityLog, users map[netip.Prefix]string) *Networks {
	ns := &Networks{store: st, log: log}
	for prefix, user := range users {
		ns.list = append(ns.list, &network{prefix: prefix, user: user, label: "network " + prefix.String()})
	}
	slices.SortFunc(ns.list, func(a, b *network) int {
		return cmp.Or(b.prefix.Bits()-a.prefix.Bits(), a.prefix.Addr().Compare(b.prefix.Addr()))
	})
	return ns
}

// find parses an address, and returns the smallest listed network that contains it, or nil.
func (ns *Networks) find(ip string) (*network, netip.Addr) {
	address, _ := netip.ParseAddr(ip) // An invalid address matches no network, so the error can be ignored.
	address = address.Unmap().WithZone("")
	for _, n := range ns.list {
		if n.prefix.Contains(address) {
			return n, address
		}
	}
	return nil, address
}

// userOf returns the user that is configured for a network, with its current roles. It returns a Denied fault if that
// user doesn't exist, is disabled or is an administrator.
func (ns *Networks) userOf(n *network) (*User, error) {
	owner := ns.state.User(n.user)
	switch {
	case owner == nil:
		return nil, n.unusable("does not exist")
	case owner.Disabled():
		return nil, n.unusable("is disabled")
	case owner.administers():
		return nil, n.unusable("is an administrator")
	}
	if cached := n.holder.Load(); cached != nil && cached.owner == owner {
		return cached.user, nil
	}
	u := *owner
	u.network = n
	n.holder.Store(&tokenHolder{owner, &u})
	return &u, nil
}

func (n *network) unusable(reason string) error {
	return fault.New(fault.Denied, "the user %q in network-users %s", n.user, reason).WithCode(CodeLogin)
}

// currentUser implements Service.Current for a request that had no login and was admitted because of its IP address. It returns the user
// with its current roles, or nil if the user can no longer be used.
func (ns *Networks) currentUser(u *User) *User {
	if now, err := ns.userOf(u.network); err == nil && now.CreatedMs == u.CreatedMs {
		return now
	}
	return nil
}

var errProxyAddress = fault.New(fault.Denied, "login required: network-users does not apply to the address of a proxy, "+
	"and applies to its clients only if trusted-proxies lists its single address").WithCode(CodeLogin)

// admit returns the user for a request without a login. Both results are nil if the request's IP address is in none of the configured
// networks.
func (ns *Networks) admit(ctx context.Context, c Credentials) (*User, error) {
	n, address := ns.find(c.IP)
	switch {
	case n == nil:
		return nil, nil
	case c.FromProxy:
		return nil, errProxyAddress
	}
	u, err := ns.userOf(n)
	if err != nil {
		if err := ns.CatchUp(ctx, Miss{Inline: c.Inline}); err != nil {
			return nil, err
		}
		u, err = ns.userOf(n)
	}
	if err == nil && ns.auditDue(address) && ns.log.audit != nil {
		ns.log.audit(journal.SourceOf(ctx), journal.AuditRecord{Action: "login.network", User: u.Name, IP: address.String(), Token: n.label, Name: u.Name}, nil)
	}
	return u, err
}

func (ns *Networks) auditDue(address netip.Addr) bool {
	now := ns.clock.Now()
	ns.mu.Lock()
	defer ns.mu.Unlock()
	if now.Sub(recent.Get(&ns.audited, address)).Abs() < networkAuditInterval {
		return false
	}
	recent.Put(&ns.audited, address, now)
	return true
}

// AdmittedRecently reports whether this node has recorded in the last hour that it admitted `ip` without a login. An
// address is recorded at most once an hour, so the admissions in between don't extend that hour.
func (ns *Networks) AdmittedRecently(ip string) bool {
	_, address := ns.find(ip)
	now := ns.clock.Now()
	ns.mu.Lock()
	defer ns.mu.Unlock()
	return now.Sub(recent.Get(&ns.audited, address)).Abs() < networkAuditInterval
}

// Findings reports each network in the setting network-users whose user is missing, disabled or an administrator. It reports nothing until
// the users are loaded.
func (ns *Networks) Findings() (found []finding.Finding) {
	if ns.state.empty() {
		return nil
	}
	for _, n := range ns.list {
		if _, err := ns.userOf(n); err != nil {
			found = append(found, finding.NetworkUserUnusable.New(n.prefix.String(), n.prefix, fault.TextOf(err)))
		}
	}
	return found
}
