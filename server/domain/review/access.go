package review

import (
	"cmp"
	"context"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"github.com/nacre-server/nacre/server/base/apprecords"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/review/reviewpb"
)

// KindAccess is the command kind of SetAccess.
const KindAccess = firstKind + 51

const (
	rowAccess   = "access "
	maxNetworks = 1000
)

// Access says what applications may do in a namespace, beyond their permissions. It is immutable.
type Access struct {
	// Exempt lists the frameworks whose own configurations need no approval; see apprecords.Writer.
	Exempt []string `json:"exempt,omitempty"`
	// Networks limits where instances are registered. If it is empty, there is no limit.
	Networks []netip.Prefix `json:"networks,omitempty"`
	// PublicMCP lets the registry API list the MCP servers without a login.
	PublicMCP bool `json:"publicMcp,omitempty"`
	// RequireRollout refuses changes of subscribed contents without a guarded rollout. RequireTest keeps a rollout from
	// finishing until a check has confirmed it.
	RequireRollout bool `json:"requireRollout,omitempty"`
	RequireTest    bool `json:"requireTest,omitempty"`
}

// IsDefault reports whether nothing is set.
func (a Access) IsDefault() bool {
	return len(a.Exempt) == 0 && len(a.Networks) == 0 && !a.PublicMCP && !a.RequireRollout && !a.RequireTest
}

// Exempts reports whether a framework's own configurations need no approval.
func (a Access) Exempts(w apprecords.Writer) bool { return slices.Contains(a.Exempt, string(w)) }

// Contains reports whether one of the networks contains an address.
func (a Access) Contains(ip netip.Addr) bool {
	ip = ip.Unmap().WithZone("")
	return slices.ContainsFunc(a.Networks, func(n netip.Prefix) bool { return n.Contains(ip) })
}

// AsChange returns the change that sets all parts to those of a.
func (a Access) AsChange() AccessChange {
	ch := AccessChange{Exempt: append([]string{}, a.Exempt...), Networks: []string{}, PublicMCP: &a.PublicMCP}
	ch.RequireRollout = &a.RequireRollout
	ch.RequireTest = &a.RequireTest
	for _, n := range a.Networks {
		ch.Networks = append(ch.Networks, n.String())
	}
	return ch
}

// AccessChange has the wanted parts of an Access. Those that are nil stay as they are.
type AccessChange struct {
	Exempt         []string
	Networks       []string
	PublicMCP      *bool
	RequireRollout *bool
	RequireTest    *bool
}

// Check returns an Invalid fault for an unknown framework or an invalid network.
func (ch AccessChange) Check() error {
	for _, name := range ch.Exempt {
		if !slices.Contains(apprecords.Writers(), apprecords.Writer(strings.ToLower(name))) {
			return fault.New(fault.Invalid, "%.40q can't be exempt from approval, only dubbo and sentinel can", name)
		}
	}
	if len(ch.Networks) > maxNetworks {
		return fault.New(fault.Invalid, "the list has %d networks, at most %d are allowed", len(ch.Networks), maxNetworks)
	}
	for _, text := range ch.Networks {
		if !parseNetwork(text).IsValid() {
			return fault.New(fault.Invalid, "%.60q is not a network such as 10.1.0.0/16, or an IP address", text)
		}
	}
	return nil
}

// NormalNetworks returns networks as they are written once they are stored, such as 10.1.0.7/32 for 10.1.0.7.
func NormalNetworks(texts []string) (networks []string) {
	for _, text := range listOf(append([]string{}, texts...)).Items {
		networks = append(networks, parseNetwork(text).String())
	}
	return networks
}

// parseNetwork parses a network or a single address. The result is invalid if the text is neither.
func parseNetwork(text string) netip.Prefix {
	text = strings.TrimSpace(text)
	if ip, err := netip.ParseAddr(text); err == nil {
		return netip.PrefixFrom(ip.Unmap(), ip.Unmap().BitLen())
	}
	network, _ := netip.ParsePrefix(text)
	return network.Masked()
}

// AccessNamespace returns the namespace of an access row. ok is false for other rows.
func (r *Row) AccessNamespace() (namespace string, ok bool) {
	return strings.TrimPrefix(r.Name, rowAccess), r.Access != nil
}

// Access returns the access of a namespace.
func (s *State) Access(namespace string) Access {
	if row := s.row(rowAccess + namespace); row != nil && row.Access != nil {
		return *row.Access
	}
	return Access{}
}

// Protects reports whether a namespace requires an approval or a rollout.
func (s *State) Protects(namespace string) bool {
	return s.Requires(namespace) || s.Access(namespace).RequireRollout
}

// SetAccess changes the access of a namespace.
func (s *Service) SetAccess(ctx context.Context, by Actor, namespace string, ch AccessChange) error {
	if err := CheckPolicy(namespace); err != nil {
		return err
	}
	if err := ch.Check(); err != nil {
		return err
	}
	_, err := s.submit(ctx, KindAccess, &reviewpb.SetAccess{
		Namespace: namespace, Exempt: listOf(ch.Exempt), Networks: listOf(ch.Networks), PublicMcp: ch.PublicMCP, User: by.User, Ip: by.IP,
		RequireRollout: ch.RequireRollout, RequireTest: ch.RequireTest,
	})
	return err
}

// listOf returns the items in lower case and without duplicates, or nil for nil.
func listOf(items []string) *reviewpb.SetAccess_List {
	if items == nil {
		return nil
	}
	list := &reviewpb.SetAccess_List{}
	for _, item := range items {
		if item := strings.ToLower(item); !slices.Contains(list.Items, item) {
			list.Items = append(list.Items, item)
		}
	}
	return list
}

func (s *State) setAccess(m *reviewpb.SetAccess) []journal.Change {
	a := s.Access(m.Namespace)
	if m.Exempt != nil {
		a.Exempt = m.Exempt.Items
	}
	if m.Networks != nil {
		a.Networks = nil
		for _, text := range m.Networks.Items {
			a.Networks = append(a.Networks, parseNetwork(text))
		}
	}
	if m.PublicMcp != nil {
		a.PublicMCP = *m.PublicMcp
	}
	if m.RequireRollout != nil {
		a.RequireRollout = *m.RequireRollout
	}
	if m.RequireTest != nil {
		a.RequireTest = *m.RequireTest
	}
	name := rowAccess + m.Namespace
	switch {
	case !a.IsDefault():
		return s.apply(name, &Row{Access: &a}, nil)
	case s.row(name) != nil:
		return s.apply(name, nil, nil)
	}
	return nil
}

func accessRecord(m *reviewpb.SetAccess) journal.AuditRecord {
	var parts []string
	if m.Exempt != nil {
		parts = append(parts, "exempt: "+cmp.Or(strings.Join(m.Exempt.Items, ", "), "none"))
	}
	if m.PublicMcp != nil {
		parts = append(parts, "public MCP: "+strconv.FormatBool(*m.PublicMcp))
	}
	if m.RequireRollout != nil {
		parts = append(parts, "require rollout: "+strconv.FormatBool(*m.RequireRollout))
	}
	if m.RequireTest != nil {
		parts = append(parts, "require test: "+strconv.FormatBool(*m.RequireTest))
	}
	if m.Networks != nil {
		parts = append(parts, "networks: "+cmp.Or(strings.Join(m.Networks.Items, ", "), "all"))
	}
	return journal.AuditRecord{Action: "namespace.access", User: m.User, IP: m.Ip, Namespace: m.Namespace, Part: strings.Join(parts, "; ")}
}
