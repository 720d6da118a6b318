// Package naming is the service registry. It keeps services with their registered instances, and notifies
// subscribers of changes.
//
// Ephemeral instances live as long as their client: a gRPC connection, or an ip:port that sends heartbeats.
// Persistent instances, the settings of services and the overrides of operators are durable. They are changed
// by journal commands, which State executes.
//
// # Locks
//
// Acquire locks in this order: a service, its shard, a session, then one of the leaf locks (State, the timer
// wheel, the lists of due and pending pushes, the history, the event queue, the hold). Notifiers and the callbacks in
// Config are called without locks.
package naming

import (
	"cmp"
	"math"
	"net"
	"strconv"
	"strings"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/resource"
)

// Key identifies a service.
type Key = resource.ServiceKey

// InstanceID identifies an instance within its service.
type InstanceID struct {
	IP      string
	Port    int
	Cluster string
}

// Compare orders instances by address, port and cluster.
func (i InstanceID) Compare(o InstanceID) int {
	return cmp.Or(strings.Compare(i.IP, o.IP), cmp.Compare(i.Port, o.Port), strings.Compare(i.Cluster, o.Cluster))
}

// String returns ip:port for messages, followed by the cluster if it isn't the default one.
func (i InstanceID) String() string {
	s := i.Address()
	if i.Cluster != resource.DefaultCluster {
		s += " (" + i.Cluster + ")"
	}
	return s
}

// Address returns host:port for connecting to the instance. Clients register IPv6 addresses with or without
// brackets.
func (i InstanceID) Address() string {
	return net.JoinHostPort(strings.Trim(i.IP, "[]"), strconv.Itoa(i.Port))
}

// IDForm is the format of the instanceId that clients see.
type IDForm uint8

// The formats of an instanceId. IDSimple, IDNull and IDBlank give ip#port#cluster#group@@service, and differ
// only in the cluster part.
const (
	// IDNone means that the instance has no instanceId.
	IDNone IDForm = iota
	// IDGiven means that the instanceId is in Instance.ID.
	IDGiven
	// IDSimple has the name of the cluster.
	IDSimple
	// IDNull has the word null instead of a cluster name, for clients that registered without a cluster.
	IDNull
	// IDBlank has an empty cluster part.
	IDBlank
)

// Instance is a service instance, either as registered or with the operator's override applied. Instances
// that the registry returns are shared and must not be changed.
type Instance struct {
	IP string
	// Cluster is never empty in instances that the registry returns.
	Cluster  string
	Metadata Metadata
	// ID is the instanceId if IDForm is IDGiven, otherwise empty.
	ID     string
	Weight float64
	// Port is 0 to 65535.
	Port             int
	IDForm           IDForm
	Healthy, Enabled bool
	// Ephemeral is set by the registry, depending on how the instance is registered.
	Ephemeral bool
}

// Of returns the id of the instance within its service.
func (i *Instance) Of() InstanceID { return InstanceID{IP: i.IP, Port: i.Port, Cluster: i.Cluster} }

// AppendID appends the instanceId that clients of service k see, or nothing when there is none.
func (i *Instance) AppendID(dst []byte, k Key) []byte {
	switch i.IDForm {
	case IDNone:
		return dst
	case IDGiven:
		return append(dst, i.ID...)
	}
	dst = append(append(dst, i.IP...), '#')
	dst = append(strconv.AppendInt(dst, int64(i.Port), 10), '#')
	switch i.IDForm {
	case IDSimple:
		dst = append(dst, i.Cluster...)
	case IDNull:
		dst = append(dst, "null"...)
	}
	dst = append(append(dst, '#'), k.Group...)
	return append(append(dst, resource.GroupSeparator...), k.Name...)
}

// same reports whether i and o look the same to clients.
func (i *Instance) same(o *Instance) bool {
	return i == o || i.IP == o.IP && i.Port == o.Port && i.Cluster == o.Cluster && i.Weight == o.Weight && i.Healthy == o.Healthy &&
		i.Enabled == o.Enabled && i.Ephemeral == o.Ephemeral && i.IDForm == o.IDForm && i.ID == o.ID && i.Metadata.equal(o.Metadata)
}

// Actor identifies who requested a change.
type Actor struct {
	// User is the logged-in user, IP the address that the request came from, and Client the id of the registry
	// client that made the change. Any of them may be empty.
	User, IP, Client string
	// App and SDK are the application name and the SDK version that a heartbeat client sends when it registers; see Client.
	App, SDK string

	historical bool // the change was made earlier, and is loaded or imported now
}

// String returns the actor for messages.
func (a Actor) String() string {
	switch {
	case a.User != "" && a.IP != "":
		return a.User + " (" + a.IP + ")"
	case a.User != "":
		return a.User
	case a.Client != "":
		return a.Client
	}
	return a.IP
}

// The fault codes of this package. The APIs translate them into the error codes of the Nacos protocol.
const (
	// CodeName means that an IP address or the name of a service or cluster is invalid. The fault wraps a
	// *resource.Violation.
	CodeName     fault.Code = "namingName"
	CodePort     fault.Code = "namingPort"
	CodeWeight   fault.Code = "namingWeight"
	CodeMetadata fault.Code = "namingMetadata"
	// CodeCluster means that a cluster name contains an underscore, or that a list of clusters is too long.
	CodeCluster fault.Code = "namingCluster"
	// CodeBeats means that the heartbeat interval exceeds one of the heartbeat timeouts.
	CodeBeats fault.Code = "namingBeats"
	// CodeKind means that an instance is ephemeral and its service persistent, or vice versa. The error text
	// is the same as in Nacos.
	CodeKind fault.Code = "namingKind"
	// CodeServiceAbsent means that the service doesn't exist.
	// CodeServiceNotEmpty means that a service can't be removed because it has instances.
	CodeServiceAbsent   fault.Code = "namingServiceAbsent"
	CodeServiceExists   fault.Code = "namingServiceExists"
	CodeServiceNotEmpty fault.Code = "namingServiceNotEmpty"
	// CodeProbed means that the health can't be set manually, because health checks determine it.
	CodeProbed fault.Code = "namingProbed"
	// CodeDrain means that the duration of a drain is invalid.
	CodeDrain fault.Code = "namingDrain"
	// CodeOutdated means that a Condition of a command doesn't hold.
	CodeOutdated fault.Code = "namingOutdated"
	// CodeGone means that the session was closed.
	CodeGone fault.Code = "namingGone"
	// CodeLimit means that a limit of the registry is reached. The error text names the limit.
	CodeLimit fault.Code = "namingLimit"
	// CodeSelector means that the label selector of a service is invalid.
	CodeSelector fault.Code = "namingSelector"
)

// Metadata keys with which an instance sets its own heartbeat interval and timeouts, in ms.
const (
	BeatIntervalKey = "preserved.heart.beat.interval"
	BeatTimeoutKey  = "preserved.heart.beat.timeout"
	DeleteAfterKey  = "preserved.ip.delete.timeout"
)

// MaxWeight is the largest weight of an instance.
const MaxWeight = 10_000

func invalidName(err error) error {
	if err == nil {
		return nil
	}
	return fault.Wrap(fault.Invalid, err, "%s", err.Error()).WithCode(CodeName)
}

// CheckWeight returns a fault when w is not a valid weight.
func CheckWeight(w float64) error {
	if math.IsNaN(w) || w < 0 || w > MaxWeight {
		return fault.New(fault.Invalid, "the weight %v must be from 0 to %d", w, MaxWeight).WithCode(CodeWeight)
	}
	return nil
}

// CheckMetadata returns a fault if the keys and values of m have more than `limit` characters in total.
func CheckMetadata(m Metadata, limit int) error {
	if n := m.Size(); n > limit {
		return fault.New(fault.Invalid, "the metadata has %d characters in keys and values, at most %d are allowed (setting max-metadata)", n, limit).WithCode(CodeMetadata)
	}
	return nil
}

// validatedCopy checks i and returns a copy for the registry to keep. The copy shares no strings with i, so
// the request that i was parsed from can be garbage-collected.
func (r *Registry) validatedCopy(i Instance, ephemeral bool) (*Instance, error) {
	if i.Cluster = strings.TrimSpace(i.Cluster); i.Cluster == "" {
		i.Cluster = resource.DefaultCluster
	}
	if err := CheckInstance(&i, r.cfg.MaxMetadata); err != nil {
		return nil, err
	}
	copied := i
	copied.Ephemeral = ephemeral
	copied.IP, copied.ID = strings.Clone(i.IP), strings.Clone(i.ID)
	copied.Cluster = r.interner.text(i.Cluster)
	copied.Metadata = r.interner.metadata(i.Metadata)
	return &copied, nil
}

// CheckInstance returns a fault if i can't be registered. The parameter maxMetadata is the maximum number of
// characters in the metadata.
func CheckInstance(i *Instance, maxMetadata int) error {
	if strings.TrimSpace(i.IP) == "" {
		return invalidName(&resource.Violation{Field: resource.FieldIP, Missing: true})
	}
	if err := resource.CheckIP(i.IP); err != nil {
		return invalidName(err)
	}
	if i.Port < 0 || i.Port > 65535 {
		return fault.New(fault.Invalid, "the port %d must be from 0 to 65535", i.Port).WithCode(CodePort)
	}
	if err := resource.CheckCluster(i.Cluster); err != nil {
		return invalidName(err)
	}
	if strings.Contains(i.Cluster, "_") {
		return fault.New(fault.Invalid, "the cluster name %q contains an underscore; allowed are letters, digits and '-'", i.Cluster).WithCode(CodeCluster)
	}
	if len(i.ID) > 1024 {
		return fault.New(fault.Invalid, "the instanceId has %d characters, at most 1024 are allowed", len(i.ID)).WithCode(CodeMetadata)
	}
	if err := CheckWeight(i.Weight); err != nil {
		return err
	}
	if err := CheckMetadata(i.Metadata, maxMetadata); err != nil {
		return err
	}
	if b := BeatSettingsOf(i.Metadata); b.TimeoutMs < b.IntervalMs || b.DeleteMs < b.IntervalMs {
		return fault.New(fault.Invalid, "the heartbeat interval of %d ms exceeds the timeout of %d ms or the deletion timeout of %d ms",
			b.IntervalMs, b.TimeoutMs, b.DeleteMs).WithCode(CodeBeats)
	}
	return nil
}

// BeatSettings are the heartbeat settings of an instance, in ms.
type BeatSettings struct {
	IntervalMs, TimeoutMs, DeleteMs int64
	// CustomInterval means that the metadata sets the heartbeat interval. This interval takes precedence over the
	// switch clientBeatInterval.
	CustomInterval bool
}

// DefaultBeatSettings are the heartbeat settings of instances that don't set their own in the metadata.
var DefaultBeatSettings = BeatSettings{IntervalMs: 5_000, TimeoutMs: 15_000, DeleteMs: 30_000}

// BeatSettingsOf returns the heartbeat settings in the metadata, with the defaults for missing or invalid values.
func BeatSettingsOf(m Metadata) BeatSettings {
	b := DefaultBeatSettings
	if len(m) == 0 {
		return b
	}
	parse := func(key string, ms *int64) bool {
		v, ok := m.Get(key)
		if !ok {
			return false
		}
		n, err := strconv.ParseInt(v, 10, 64)
		if err != nil || n < 0 {
			return false
		}
		*ms = min(n, 1<<40)
		return true
	}
	b.CustomInterval = parse(BeatIntervalKey, &b.IntervalMs)
	parse(BeatTimeoutKey, &b.TimeoutMs)
	parse(DeleteAfterKey, &b.DeleteMs)
	return b
}
