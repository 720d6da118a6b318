package rollout

import (
	"cmp"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/health"
	"github.com/nacre-server/nacre/server/base/process"
)

// Client has the subscriptions that share an IP address and a reported application. They receive the same version, but
// may belong to several processes.
type Client struct {
	// Percentile is the lowest percentage that doesn't select it. Selected means that the canary in question does.
	Percentile int
	Selected   bool
	// Behind means that it has been out of date for BehindMs. IdleMs is the time since its last poll ended.
	Behind           bool
	BehindMs, IdleMs int64
	// OldestMs and NewestMs are when its connections were opened. Polling marks a client whose connections mean nothing;
	// LeftMs is when it last broke off a poll.
	OldestMs, NewestMs, LeftMs int64
	Polling                    bool
	// Shared is the number of its connections beyond the first.
	Shared int
	// Started means that one of them read a canary before it subscribed.
	Started bool
}

// pollGap is how long a polling client may pause between two polls and still count as connected, however short the
// rollout's steps are. processes.survey also uses the value, reduced for short steps, to decide whether a step must wait
// for a client's next poll.
const pollGap = 10 * time.Second

func (c Client) isPresent() bool { return c.IdleMs <= pollGap.Milliseconds() }

func (p *Plan) stale(c Client) bool {
	return c.Behind && c.BehindMs >= p.allowed(health.ReconnectTime).Milliseconds()
}

// Checker asks instances for their health; see probe.Apps.
type Checker interface {
	Covers(*health.Instance) bool
	Check(list []*health.Instance, every time.Duration) error
	Await(list []*health.Instance, limit time.Duration)
}

// Observation is what the nodes know of the subscribers of some configurations at one moment.
type Observation struct {
	AtMs    int64
	DataIDs []string
	Clients map[process.ID]Client
	// Connections is the number of connections that the clients have.
	Connections int
	// Instances has the instances of all namespaces by the IP address of a current or former client, one for each port.
	Instances map[string][]*health.Instance
	Visitors  map[process.ID]health.Visitor
	// Missing has the names of the nodes that did not respond.
	Missing []string
	// ReconnectWait is for how much longer Clients may be incomplete, because a node has just started.
	ReconnectWait time.Duration
	// Sleep waits between the two readings of the request counters that measure the traffic before a rollout. It is nil unless a rollout
	// really starts, so that a dry run doesn't wait.
	Sleep func(time.Duration)
	// Checker may be nil.
	Checker Checker
}

// CodeReconnecting is the code of a Conflict fault if a decision needs the clients that may still be reconnecting.
const CodeReconnecting fault.Code = "clientsReconnecting"

// Reconnecting returns a fault with CodeReconnecting while clients may be missing only because a node has just started.
// Otherwise it returns nil.
func (c *Observation) Reconnecting() *fault.Error {
	if c.ReconnectWait <= 0 {
		return nil
	}
	const text = "the server has just started, so the clients of %s may still be reconnecting; try again in %d s"
	seconds := int64(math.Ceil(c.ReconnectWait.Seconds()))
	return fault.New(fault.Conflict, text, strings.Join(c.DataIDs, ", "), seconds).WithCode(CodeReconnecting)
}

// AddInstance adds an instance at the IP address of a client. Instances of several services at one port count as one.
func (c *Observation) AddInstance(ip string, i *health.Instance) {
	i.OwnDeregisteredMs = i.DeregisteredMs
	known := c.instanceAt(ip, i.Port)
	if known == nil {
		c.Instances[ip] = append(c.Instances[ip], i)
		return
	}
	if known.Service == i.Service {
		i.OwnDeregisteredMs = max(known.OwnDeregisteredMs, i.DeregisteredMs)
		known.OwnDeregisteredMs = i.OwnDeregisteredMs
	}
	deregisteredMs := max(known.DeregisteredMs, i.DeregisteredMs)
	endpoint := cmp.Or(known.Endpoint, i.Endpoint)
	if i.Registration > known.Registration {
		*known = *i
	}
	known.DeregisteredMs = deregisteredMs
	known.Endpoint = endpoint
}

func (c *Observation) instanceAt(ip string, port int) *health.Instance {
	for _, i := range c.Instances[ip] {
		if i.Port == port {
			return i
		}
	}
	return nil
}

// affinity ranks how likely an instance at a client's address belongs to it. It is 0 if it can't.
func (c *Observation) affinity(id process.ID, i *health.Instance) int {
	switch {
	case id.App != "" && cmp.Or(i.App, i.Service.Name) == id.App:
		return 4
	case id.App != "" && i.App != "":
		return 0
	case process.HasFileOf(c.DataIDs, i.Service.Name):
		return 3
	case i.App == "":
		return 2
	}
	return 1
}

// instancesOf returns the online instances that most likely belong to a client.
func (c *Observation) instancesOf(id process.ID) (own []*health.Instance) {
	best := 1
	for _, i := range c.Instances[id.IP] {
		best = max(best, c.affinity(id, i))
	}
	client := c.Clients[id]
	for _, i := range c.Instances[id.IP] {
		if i.Registration.IsOnline() && c.affinity(id, i) == best {
			own = append(own, i)
		}
	}
	if len(own) <= client.Shared+1 || own[0].App == "" || id.App == "" {
		return own
	}
	// One process has several ports, as with Spring and Dubbo. The one with a health endpoint represents it.
	slices.SortFunc(own, func(a, b *health.Instance) int {
		return cmp.Or(cmp.Compare(b.Endpoint.Path, a.Endpoint.Path), cmp.Compare(a.Port, b.Port))
	})
	return own[:client.Shared+1]
}

// appendMembers appends the processes of a client: one for each instance, or one without.
func (c *Observation) appendMembers(list []Member, id process.ID) []Member {
	own := c.instancesOf(id)
	if len(own) == 0 {
		return append(list, Member{IP: id.IP, App: id.App})
	}
	for _, i := range own {
		list = append(list, Member{IP: id.IP, App: id.App, Instances: 1, Port: i.Port, Service: i.Service.Name, Shared: c.Clients[id].Shared})
	}
	return list
}

// instanceOf returns the instance of a member, nil if it has none or has lost it.
func (c *Observation) instanceOf(m *Member) *health.Instance {
	if m.Instances == 0 {
		return nil
	}
	if m.Service == "" { // members of format 3 have neither a service nor a port
		return cmp.Or(cmp.Or(c.instancesOf(m.id())...), cmp.Or(c.Instances[m.IP]...))
	}
	return c.instanceAt(m.IP, m.Port)
}

// signals returns whether a process is connected and registered, according to this observation. The caller must add the results of health
// checks.
func (c *Observation) signals(m *Member, sinceMs int64) health.Signals {
	client, known := c.Clients[m.id()]
	s := health.Signals{Disconnected: !known || !client.isPresent()}
	if m.Instances == 0 {
		return s
	}
	s.Registration = health.Lost
	// Pods reuse addresses, so a deregistration may be that of an earlier one.
	isPredecessor := func(i *health.Instance) bool {
		return i.Registration == health.Deregistered && i.DeregisteredMs < sinceMs && i.Service.Name != m.Service
	}
	if i := c.instanceOf(m); i != nil && !isPredecessor(i) {
		s.Registration = i.Registration
	}
	// When a host runs several instances, the rollout may have paired m's subscriber with the wrong one. If the
	// subscriber has disconnected and another instance that could belong to it has deregistered, assume a clean shutdown
	// rather than a crash. m's instance may well be running: an observation omits the running instances of a host that
	// has no subscribers left.
	neighborLeft := func(i *health.Instance) bool {
		return i.Registration == health.Deregistered && i.DeregisteredMs >= sinceMs && c.affinity(m.id(), i) > 0
	}
	if s.Disconnected && s.Registration == health.Lost && slices.ContainsFunc(c.Instances[m.IP], neighborLeft) {
		s.Registration = health.Deregistered
	}
	return s
}

// A rollout checks only a sample of the canary and the control group. maxAsked… is the maximum number of instances in a
// group's sample. maxCounted… is how many of these, at most, also have their request counters read. Processes that started
// with the canary's content form an additional sample; see processes.ask.
const (
	maxAskedCanary    = 150
	maxAskedControl   = 30
	maxCountedCanary  = 20
	maxCountedControl = 10
)

// askable returns the instance of a member if it can be checked, and otherwise nil.
func (c *Observation) askable(m *Member) *health.Instance {
	if i := c.instanceOf(m); i != nil && c.Checker != nil && c.Checker.Covers(i) {
		return i
	}
	return nil
}

// toAsk returns the instances of the first members that can be checked. The first `counted` of them are read, too.
func (c *Observation) toAsk(members []Member, most, counted int) (list []*health.Instance) {
	for n := 0; n < len(members) && len(list) < most; n++ {
		if i := c.askable(&members[n]); i != nil {
			i.Counting = len(list) < counted
			list = append(list, i)
		}
	}
	return list
}

func (c *Observation) askedOf(g *Groups) []*health.Instance {
	return append(c.toAsk(g.Canary, maxAskedCanary, maxCountedCanary), c.toAsk(g.Control, maxAskedControl, maxCountedControl)...)
}

// previewTime is how long answers are awaited for a page.
const previewTime = time.Second

// await asks instances, and waits for their answers.
func (c *Observation) await(list []*health.Instance, limit time.Duration) {
	if len(list) > 0 {
		c.Checker.Await(list, limit)
	}
}
