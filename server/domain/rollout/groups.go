package rollout

import (
	"cmp"
	"hash/crc32"
	"net"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/health"
	"github.com/nacre-server/nacre/server/base/process"
)

// Member is a process in a group.
type Member struct {
	IP  string `json:"ip"`
	App string `json:"app,omitzero"`
	// Instances is positive if it had an instance, which Port and Service describe.
	Instances int `json:"instances,omitzero"`
	// Proven means that it already had the canary before this step.
	Proven  bool   `json:"proven,omitzero"`
	Port    int    `json:"port,omitzero"`
	Service string `json:"service,omitzero"`
	// Shared is Client.Shared while its instance was online. It falls when one of several processes exits.
	Shared int `json:"shared,omitzero"`
	// Baseline has its answers before it received the canary.
	Baseline health.Checks `json:"baseline,omitzero"`
	// Carried is unused, but the checksums of stored records cover this field; see Record.
	Carried bool `json:"carried,omitzero"`
	// Reading has the process's request counters: their totals at the start of the step, and their increase in the period before the
	// process received the canary.
	Reading health.Reading `json:"reading,omitzero"`
	Traffic Traffic        `json:"traffic,omitzero"`
}

// Traffic marks a process whose request metrics show a failure. Only Failing is set, but stored records have the other fields, too; see
// Record.
type Traffic struct {
	Known   bool          `json:"known,omitzero"`
	Total   health.Counts `json:"total,omitzero"`
	Usual   health.Counts `json:"usual,omitzero"`
	Failing bool          `json:"failing,omitzero"`
	Logging bool          `json:"logging,omitzero"`
}

func (m *Member) id() process.ID { return process.ID{IP: m.IP, App: m.App} }

type memberKey struct {
	process.ID
	port int
}

func (m *Member) key() memberKey { return memberKey{m.id(), m.Port} }

func indexOf(list []Member, m *Member) int {
	return slices.IndexFunc(list, func(other Member) bool { return other.key() == m.key() })
}

// application is what the replicas of one application have in common.
func (m *Member) application() string { return cmp.Or(m.App, m.Service) }

// Name omits the service, which users who see the rollout may not be permitted to see.
func (m *Member) Name() string {
	address := m.IP
	if m.Port != 0 {
		address = net.JoinHostPort(m.IP, strconv.Itoa(m.Port))
	}
	if m.App == "" {
		return address
	}
	return address + " (" + m.App + ")"
}

// Groups are the clients that received a canary when it last changed, and the others. Each has a sample of at most
// maxMembers. A Watch follows who comes and goes.
type Groups struct {
	Canary  []Member `json:"canary,omitzero"`
	Control []Member `json:"control,omitzero"`
	// Previous is unused, but the checksums of stored records cover this field; see Record.
	Previous Tally `json:"previous,omitzero"`
	// Shared is the number of connections that neither an address, an application nor an instance tells apart.
	Shared int   `json:"shared,omitzero"`
	AtMs   int64 `json:"atMs,omitzero"`
}

const maxMembers = 1000

// CodeClients is the code of a Conflict fault if a rollout has no clients, or can't tell them apart.
const CodeClients fault.Code = "rolloutClients"

// Split returns the groups of a canary: the clients with Client.Selected, and the others. Members of `lost` that are
// gone stay in the canary's group, and the others keep their baseline.
func (c *Observation) Split(atMs int64, lost []Member) Groups {
	var g Groups
	for id, client := range c.Clients {
		if client.Selected {
			g.Canary = c.appendMembers(g.Canary, id)
		} else {
			g.Control = c.appendMembers(g.Control, id)
		}
	}
	g.AtMs = atMs
	g.Shared = max(c.Connections-len(g.Canary)-len(g.Control), 0)
	inherit(g.Canary, lost, true)
	for _, m := range lost {
		if _, ok := c.Clients[m.id()]; !ok {
			g.Canary = append(g.Canary, m)
		}
	}
	g.Canary = sample(g.Canary)
	g.Control = sample(g.Control)
	return g
}

// inherit expects members to work as they did before they joined an earlier group.
func inherit(members, earlier []Member, withHealth bool) {
	for i := range members {
		m := &members[i]
		at := indexOf(earlier, m)
		if at < 0 {
			continue
		}
		before := &earlier[at]
		m.Reading.Recent = before.Reading.Recent
		m.Reading.Streak = before.Reading.Streak
		if withHealth {
			m.Baseline.Learn(before.Baseline)
		}
	}
}

// sample returns at most maxMembers. The applications take turns, so that a small one is among the first.
func sample(all []Member) []Member {
	type ranked struct {
		*Member
		hash uint32
		turn int
	}
	list := make([]ranked, len(all))
	for i := range all {
		list[i] = ranked{Member: &all[i], hash: crc32.ChecksumIEEE([]byte(all[i].Name()))}
	}
	slices.SortFunc(list, func(a, b ranked) int { return cmp.Compare(a.hash, b.hash) })
	turns := make(map[string]int)
	for i := range list {
		list[i].turn = turns[list[i].application()]
		turns[list[i].application()]++
	}
	slices.SortFunc(list, func(a, b ranked) int { return cmp.Or(cmp.Compare(a.turn, b.turn), cmp.Compare(a.hash, b.hash)) })
	var chosen []Member
	for _, m := range list[:min(len(list), maxMembers)] {
		chosen = append(chosen, *m.Member)
	}
	return chosen
}

// Begin returns the record after e, which starts the step e.Step with new groups. `proven` is the percentage that already
// has the canary's content. Begin returns a fault with CodeClients or CodeReconnecting if the clients allow no groups.
func (r *Record) Begin(e Event, c *Observation, proven int) (*Record, error) {
	fit := c.onlyFit(r.Plan)
	missing := strings.Join(c.Missing, ", ")
	if len(fit.Clients) == 0 && missing != "" {
		return nil, fault.New(fault.Unavailable, "a rollout needs a healthy client, but there is no response from %s", missing)
	}
	if f := c.Reconnecting(); len(fit.Clients) == 0 && f != nil {
		return nil, f
	}
	if len(fit.Clients) == 0 && (e.Cause != Passed || len(c.Clients) > 0) {
		return nil, fault.New(fault.Conflict, "a rollout needs a healthy client, and %s has none", r.Key.DataID).WithCode(CodeClients)
	}
	if len(r.Events) == 0 && r.Plan.AwaitStart && !c.maySeeStarts() {
		return nil, fault.New(fault.Invalid, "a rollout can't see the start of a client that long-polls, as 1.x SDKs and all clients of %s do; "+
			"roll it out without waiting for a start", r.Key.DataID)
	}
	floor := 1
	if len(r.Events) > 0 {
		floor = r.Last().Percent
	}
	share := r.Plan.Steps[e.Step]
	e.Percent = fit.spread().percentFor(share, floor)
	for id, client := range fit.Clients {
		client.Selected = client.Percentile < e.Percent
		fit.Clients[id] = client
	}
	g := fit.Split(e.AtMs, nil)
	allAtOnce := len(r.Events) == 0 && share < 100 && len(g.Control) == 0
	if allAtOnce && g.Shared > 1 {
		return nil, fault.New(fault.Conflict, "a rollout can't tell the clients apart: %d connections come from %d combinations of IP address and application, "+
			"as behind a proxy, and no percentage leaves one out", c.Connections, len(c.Clients)).WithCode(CodeClients)
	}
	for i := range g.Canary {
		g.Canary[i].Proven = c.Clients[g.Canary[i].id()].Percentile < proven
	}
	e.AtMs += c.takeBaseline(&g, r).Milliseconds()
	inherit(g.Canary, r.Groups.Canary, e.Cause != ByUser) // A user who resumes accepts the clients' current health as the new baseline.
	facts := e.Facts()
	facts.Missing = missing
	facts.Sizes = c.sizesFrom(fit.spread(), r.Plan, e.Step, e.Percent)
	copy(facts.Sizes[:e.Step], r.StepSizes())
	if len(r.Events) == 0 {
		facts.Sees = c.coverageByApp(&g)
	}
	e.Evidence = &facts
	if e.Cause != Passed {
		e.Tallies = Tallies{Tally{Of: len(g.Canary)}, Tally{Of: len(g.Control)}}
		e.Checked = g.Checked()
	}
	e.State = Running
	next := r.After(e)
	next.Groups = g
	return next, nil
}

// isFit reports whether a client can be part of a new group.
func (c *Observation) isFit(id process.ID, plan *Plan) bool {
	client := c.Clients[id]
	own := c.instancesOf(id)
	serves := slices.ContainsFunc(own, func(i *health.Instance) bool { return i.Registration == health.Serving })
	stopping := slices.ContainsFunc(c.Instances[id.IP], func(i *health.Instance) bool {
		justLeft := i.DeregisteredMs > max(client.NewestMs, c.AtMs-health.FailureWindow.Milliseconds())
		takenOffline := i.Registration == health.Disabled || i.Registration == health.Drained
		return c.affinity(id, i) > 0 && (justLeft || takenOffline)
	})
	if !serves && (len(own) > 0 || stopping) {
		return false
	}
	return client.isPresent() && !plan.stale(client) && client.Percentile < 100
}

func (c *Observation) onlyFit(plan *Plan) *Observation {
	fit := *c
	fit.Clients = make(map[process.ID]Client, len(c.Clients))
	for id, client := range c.Clients {
		if c.isFit(id, plan) {
			fit.Clients[id] = client
		} else {
			fit.Connections -= client.Shared + 1
		}
	}
	return &fit
}

// takeBaseline records the health and the request counters of the processes in g, the groups for the rollout's next step, for later
// comparison. For a preview, recent cached results are enough. It returns how long it waited to measure the current traffic.
func (c *Observation) takeBaseline(g *Groups, r *Record) (waited time.Duration) {
	asked := c.askedOf(g)
	if isPreview := r.ID == ""; !isPreview {
		c.await(asked, health.CheckInterval)
		if len(r.Events) == 0 {
			waited = c.measureRecent(asked, min(recentTime, r.Plan.Step()))
		}
	} else if len(asked) > 0 {
		_ = c.Checker.Check(asked, health.FailAfter) // a failed query leaves its answers empty
		if slices.ContainsFunc(asked, func(i *health.Instance) bool { return i.Checks == health.Checks{} }) {
			c.await(asked, previewTime)
		}
	}
	for _, group := range [][]Member{g.Canary, g.Control} {
		for n := range group {
			m := &group[n]
			i := c.instanceOf(m)
			if i == nil {
				continue
			}
			m.Baseline = i.Checks
			if i.Reading == nil {
				continue
			}
			m.Reading = *i.Reading
			if at := indexOf(r.Groups.Control, m); at >= 0 && r.Groups.Control[at].Reading.Total != (health.Counts{}) {
				m.Reading.Recent = m.Reading.Total.Since(r.Groups.Control[at].Reading.Total)
			}
			if m.Proven {
				m.Reading = health.Reading{Total: m.Reading.Total}
			}
		}
	}
	return waited
}

// recentTime is how long a rollout measures the current traffic before its first step. If the plan's steps are shorter, it
// measures for the length of one step.
const recentTime = 5 * time.Second

// measureRecent waits for `window` and reads the instances' request counters again, to measure their current traffic. The
// totals alone can't show how an application works now, because they include its warm-up and old outages. It returns at
// once if no instance has counters, or if c.Sleep is nil.
func (c *Observation) measureRecent(asked []*health.Instance, window time.Duration) (waited time.Duration) {
	counted := slices.DeleteFunc(slices.Clone(asked), func(i *health.Instance) bool { return i.Reading == nil })
	if len(counted) == 0 || c.Sleep == nil {
		return 0
	}
	first := make([]health.Counts, len(counted))
	for n, i := range counted {
		first[n] = i.Reading.Total
	}
	c.Sleep(window)
	c.await(counted, health.CheckInterval)
	for n, i := range counted {
		if i.Reading != nil {
			i.Reading = new(*i.Reading)
			i.Reading.Recent = i.Reading.Total.Since(first[n])
		}
	}
	return window
}

func countChecked(members []Member) (n int) {
	for i := range members {
		n += count(members[i].Baseline.Passed())
	}
	return n
}

// Checked returns how many members of the canary's group confirmed their health when the groups were formed.
func (g *Groups) Checked() int { return countChecked(g.Canary) }

// Health counts the members that are failing at the moment: those that are disconnected, and the others. Members that
// left in order don't count.
func (g *Groups) Health(c *Observation) (gone, unhealthy Tallies) {
	gone.Canary, unhealthy.Canary = c.failing(g.Canary, maxAskedCanary, g.AtMs)
	gone.Control, unhealthy.Control = c.failing(g.Control, maxAskedControl, g.AtMs)
	return gone, unhealthy
}

// confirmTime is how long a request for a rollout's status waits for a fresh health check of the instances that seem to fail.
const confirmTime = 250 * time.Millisecond

// refreshChecks gets the latest health check results of up to maxAsked of the members. Only the leader checks regularly,
// so on another node, a cached result dates from the last time that a user viewed the rollout. Processes that seem to have
// started failing are therefore checked again.
func (c *Observation) refreshChecks(members []Member, maxAsked int) {
	// The error, a failed Prometheus query, can be ignored here, because the leader's regular check reports it.
	_ = c.Checker.Check(c.toAsk(members, maxAsked, 0), health.CheckInterval)
	var failed []*health.Instance
	for n := range members {
		if i := c.askable(&members[n]); i != nil && i.Checks.IsDown() && i.Checks != members[n].Baseline {
			failed = append(failed, i)
		}
	}
	c.await(failed, confirmTime)
}

func (c *Observation) failing(members []Member, maxAsked int, sinceMs int64) (gone, unhealthy Tally) {
	if countChecked(members) > 0 && c.Checker != nil {
		c.refreshChecks(members, maxAsked)
	}
	for n := range members {
		m := &members[n]
		s := c.signals(m, sinceMs)
		if i := c.instanceOf(m); i != nil {
			s.Baseline = m.Baseline
			s.Checks = i.Checks
			runsUnregistered := !s.Disconnected && len(c.instancesOf(m.id())) == 0
			s.Lingers = runsUnregistered && c.AtMs-i.DeregisteredMs > health.FailAfter.Milliseconds()
		}
		state := health.Judge(s)
		if state != health.Left {
			gone.add(state == health.Failing && s.Disconnected)
			unhealthy.add(state == health.Failing && !s.Disconnected)
		}
	}
	return gone, unhealthy
}
