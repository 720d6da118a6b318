package naming

import (
	"cmp"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/resource"
)

// Persistent is an instance that stays registered until it is deregistered explicitly. Values of this type
// are immutable. Key, address and port identify the database row, so a service has at most one persistent
// instance for each address and port.
type Persistent struct {
	Key Key
	// Instance.Healthy is the last known health.
	Instance Instance
	// User and IP identify who registered the instance last.
	User, IP              string
	CreatedMs, ModifiedMs int64
}

// Service has the settings of a service. Values of this type are immutable. Key identifies the database row.
type Service struct {
	Key Key
	// Ephemeral is true if the service is for ephemeral instances, false if it is for persistent ones.
	Ephemeral        bool
	ProtectThreshold float64
	Metadata         Metadata
	Selector         Selector
	User, IP         string
	CreatedMs        int64
	ModifiedMs       int64
}

// OwnerKey is the metadata key of a service's owner, the responsible team.
const OwnerKey = "owner"

// Owner returns the owner of the service, "" if there is none. s can be nil.
func (s *Service) Owner() string {
	if s == nil {
		return ""
	}
	owner, _ := s.Metadata.Get(OwnerKey)
	return owner
}

// Cluster has the settings of a cluster, which is a named subset of a service's instances. Values of this
// type are immutable. Key and Name identify the database row.
type Cluster struct {
	Key             Key
	Name            string
	CheckPort       int
	UseInstancePort bool
	Checker         Checker
	Metadata        Metadata
	ModifiedMs      int64
}

// The types of checkers.
const (
	CheckTCP   = "TCP"
	CheckHTTP  = "HTTP"
	CheckMySQL = "MYSQL"
	CheckGRPC  = "GRPC"
	CheckNone  = "NONE"
)

// Checker has the health check settings for the persistent instances of a cluster. Fields that don't apply to
// the Type are zero.
type Checker struct {
	Type string
	// Path, Headers (name:value|name:value) and Expected (the HTTP status) are for CheckHTTP.
	Path, Headers string
	Expected      int
	// User, Password and Command are for CheckMySQL.
	User, Password, Command string
}

// DefaultClusterOf returns the default settings of a cluster: a TCP check of each instance's own port.
func DefaultClusterOf(k Key, name string) *Cluster {
	return &Cluster{Key: k, Name: name, CheckPort: 80, UseInstancePort: true, Checker: Checker{Type: CheckTCP}}
}

// Switch is a registry-wide setting whose value differs from the default. Entry is the name of the setting.
type Switch struct {
	Entry, Value string
	User, IP     string
	AtMs         int64
}

// Changes of database rows. Before is nil if the row was added. After is nil if the row was removed.
type (
	// InstanceChange is a change of a persistent instance.
	InstanceChange struct{ Before, After *Persistent }
	// ServiceChange is a change of a service's settings.
	ServiceChange struct{ Before, After *Service }
	// ClusterChange is a change of a cluster's settings.
	ClusterChange struct{ Before, After *Cluster }
	// OverrideChange is a change of an instance's override.
	OverrideChange struct{ Before, After *Override }
	// SwitchChange is a change of a switch.
	SwitchChange struct{ Before, After *Switch }
)

// Size implements journal.Change.
func (InstanceChange) Size() int { return 0 }

// Size implements journal.Change.
func (ServiceChange) Size() int { return 0 }

// Size implements journal.Change.
func (ClusterChange) Size() int { return 0 }

// Size implements journal.Change.
func (OverrideChange) Size() int { return 0 }

// Size implements journal.Change.
func (SwitchChange) Size() int { return 0 }

// SelectorNone and SelectorLabel are the kinds of selectors.
const (
	SelectorNone  = "none"
	SelectorLabel = "label"
)

// Selector limits which instances of a service a client sees. A label selector lists names of labels. A
// client that has all these labels sees only the instances whose metadata has the same values. If the client
// lacks a label, or no instance matches, the client sees all instances.
type Selector struct {
	// Type is SelectorLabel or SelectorNone. An empty type means SelectorNone.
	Type string
	// Expression is for SelectorLabel: CONSUMER.label.A = PROVIDER.label.A & CONSUMER.label.B =
	// PROVIDER.label.B
	Expression string
}

// maxLabels is the largest number of labels in a selector.
const maxLabels = 16

// Labels returns the names of the labels in a selector, sorted. It returns a fault with CodeSelector if the
// selector is invalid or has too many labels.
func (s Selector) Labels() ([]string, error) {
	switch s.Type {
	case "", SelectorNone:
		return nil, nil
	case SelectorLabel:
	default:
		return nil, fault.New(fault.Invalid, "unknown selector type %q, must be none or label", s.Type).WithCode(CodeSelector)
	}
	var labels []string
	for part := range strings.SplitSeq(s.Expression, "&") {
		left, right, ok := strings.Cut(part, "=")
		left, okLeft := strings.CutPrefix(strings.TrimSpace(left), "CONSUMER.label.")
		right, okRight := strings.CutPrefix(strings.TrimSpace(right), "PROVIDER.label.")
		if !ok || !okLeft || !okRight || left == "" || left != right {
			return nil, fault.New(fault.Invalid, "invalid selector expression %.200q, must be CONSUMER.label.A = PROVIDER.label.A & …", s.Expression).WithCode(CodeSelector)
		}
		labels = append(labels, left)
	}
	slices.Sort(labels)
	if labels = slices.Compact(labels); len(labels) > maxLabels {
		return nil, fault.New(fault.Limited, "the label selector has %d labels, at most %d are allowed", len(labels), maxLabels).WithCode(CodeSelector)
	}
	return labels, nil
}

// checkService returns a fault when the settings of a service are invalid.
func checkService(s *Service, maxMetadata int) error {
	if err := resource.CheckServiceKey(s.Key); err != nil {
		return invalidName(err)
	}
	if math.IsNaN(s.ProtectThreshold) || math.IsInf(s.ProtectThreshold, 0) {
		return fault.New(fault.Invalid, "the protection threshold must be a number").WithCode(CodeWeight)
	}
	if err := CheckMetadata(s.Metadata, maxMetadata); err != nil {
		return err
	}
	_, err := s.Selector.Labels()
	return err
}

// addr is an IP address with a port.
type addr struct {
	ip   string
	port int
}

func (a addr) compare(b addr) int {
	return cmp.Or(strings.Compare(a.ip, b.ip), cmp.Compare(a.port, b.port))
}

func (a addr) id(ephemeral bool) string {
	return a.ip + ":" + strconv.Itoa(a.port) + "#" + strconv.FormatBool(ephemeral)
}
