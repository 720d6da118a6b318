package cluster

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/nacre-server/nacre/server/base/finding"
	"github.com/nacre-server/nacre/server/ops/clusterquery"
	"github.com/nacre-server/nacre/views/cluster"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page/clusterview"
)

// minShownLag is the number of log entries from which a healthy node's row names its lag. The nodes answer at slightly
// different moments, so a smaller difference means nothing.
const minShownLag = 10

// nodes returns the rows of the members, in the order of their names, and then those of the former members that have samples in
// the selected period.
func (v *view) nodes(s *clusterview.State, members []cluster.Member) (rows []cluster.Node) {
	for _, m := range members {
		a := &s.Answers[slices.IndexFunc(s.Answers, func(a clusterquery.Answer[clusterquery.Node]) bool { return a.ID == m.ID })]
		rows = append(rows, v.node(s, a, m))
	}
	slices.SortStableFunc(rows, func(a, b cluster.Node) int { return cmp.Compare(a.Name, b.Name) })
	w := cluster.TextsIn(v.Words)
	histories, _ := v.histories(members) // the page has checked the permission
	for i := range histories {
		if h := &histories[i]; h.Former {
			rows = append(rows, cluster.Node{
				Member: cluster.Member{ID: h.ID, Name: h.DisplayName()}, Status: cluster.ChartTextsIn(v.Words).Former,
				Facts: []components.Fact{{Name: w.Node, Value: h.DisplayName()}, {Name: w.ID, Value: h.ID, Mono: true, CopyText: h.ID}},
			})
		}
	}
	return rows
}

// outages returns a card for each node that is down, and the findings that the cards don't replace.
func (v *view) outages(rows []cluster.Node, findings []finding.Finding) (cards []cluster.Outage, rest []finding.Finding) {
	w := cluster.ChartTextsIn(v.Words)
	for _, f := range findings {
		at := slices.IndexFunc(rows, func(n cluster.Node) bool { return n.ID == f.NodeID && n.State.Kind == cluster.Down })
		if at < 0 || f.ID != finding.Unreachable.ID {
			rest = append(rest, f)
			continue
		}
		n, text := &rows[at], f.In(v.Words.Tag)
		card := cluster.Outage{Title: i18n.Fill(w.IsDown, n.Name), Text: text.Problem + " " + text.Fix}
		if n.SinceMs != 0 {
			card.Title = i18n.Fill(w.HasBeenDown, n.Name, v.Since(n.SinceMs))
		}
		if n.Replace.Href != "" {
			card.Replace = components.Tab{Href: n.Replace.Href, Text: w.ReplaceNode}
		}
		cards = append(cards, card)
	}
	return cards, rest
}

// dotted joins the texts that aren't empty.
func dotted(texts ...string) string {
	return strings.Join(slices.DeleteFunc(texts, func(text string) bool { return text == "" }), " · ")
}

// status returns the few words beside a node's name: its role, or what is wrong with it.
func status(w *cluster.Texts, m cluster.Member) string {
	problem := m.State.Text
	switch {
	case m.State.Kind == cluster.Healthy:
		return m.Role
	case m.State.Kind == cluster.Down:
		return dotted(strings.TrimSpace(problem+" "+m.For), m.Reason)
	case problem == w.Degraded:
		problem = cmp.Or(m.Reason, problem)
	}
	if m.Role == w.Follower || m.Role == w.Candidate {
		return problem
	}
	return dotted(m.Role, problem)
}

func (v *view) node(s *clusterview.State, a *clusterquery.Answer[clusterquery.Node], m cluster.Member) cluster.Node {
	w, n := cluster.TextsIn(v.Words), &a.Value
	out := cluster.Node{Member: m, Status: status(w, m), Actions: v.memberActions(s, a)}
	// Without a quorum, no node can join. A read-only node may have the last copy of the data.
	replaceable := s.Responding >= s.Needed && !(n.ReadOnly && s.Here.ReadOnly)
	if v.IsAdmin() && v.Members != nil && replaceable {
		out.Replace = components.Tab{Href: replaceURL(a.ID), Text: cluster.AddTextsIn(v.Words).Replace}
	}
	out.Facts = []components.Fact{{Name: w.Node, Value: m.Name}, {Name: w.State, Value: dotted(m.State.Text, m.Reason, m.Since)}}
	if a.Local && s.Clustered {
		out.Facts[0].Value = dotted(m.Name, w.ThisNode)
	}
	if a.Err != nil {
		id := components.Fact{Name: w.ID, Value: a.ID, Mono: true, CopyText: a.ID}
		out.Facts = append(out.Facts, components.Fact{Name: w.Error, Value: v.FaultText(a.Err)}, id)
		return out
	}
	uptime := v.Words.Time.For(time.Duration(n.NowMs-n.StartedMs) * time.Millisecond)
	out.Uptime = i18n.Fill(cluster.ChartTextsIn(v.Words).Up, uptime)
	if lag := s.Lag(n); lag >= minShownLag || lag > 0 && m.State.Kind != cluster.Healthy {
		out.Lag = i18n.Fill(cluster.ChartTextsIn(v.Words).Behind, v.number(lag))
	}
	out.Facts = append(out.Facts, components.Fact{Name: w.Uptime, Value: uptime})
	out.Facts = slices.Concat(out.Facts, v.figures(s, n), v.roundTrips(s, n), v.facts(s, a))
	return out
}

// noValue stands for a figure that a running node doesn't report.
const noValue = "–"

// figures returns the lag and the load of a node that responds.
func (v *view) figures(s *clusterview.State, n *clusterquery.Node) (facts []components.Fact) {
	w := cluster.TextsIn(v.Words)
	lag, clients, cpu, memory := noValue, noValue, noValue, noValue
	if s.Leader != nil {
		lag = v.number(s.Lag(n))
	}
	history, _ := s.History(n.ID)
	if count := history.Latest("processes", 10*time.Second); history.Current && !count.Missing() {
		clients = v.Count(int(count))
	}
	if percent := history.Latest("cpu", 10*time.Second); history.Current && !percent.Missing() {
		cpu = strconv.FormatFloat(float64(percent), 'f', 1, 32) + "%"
	}
	if n.RSS > 0 {
		memory = v.Words.Size(int64(n.RSS))
	}
	if s.Clustered && s.Here.Database == "" { // nodes on an external database have no log
		facts = append(facts, components.Fact{Name: w.Lag, Value: lag, Title: w.LagNote})
	}
	return append(facts, components.Fact{Name: w.Clients, Value: clients},
		components.Fact{Name: cluster.ChartTextsIn(v.Words).CPU, Value: cpu}, components.Fact{Name: w.Memory, Value: memory})
}

// roundTrips lists, for each other node, the round-trip time from the node `from`, or how long `from` has been unable to reach it.
func (v *view) roundTrips(s *clusterview.State, from *clusterquery.Node) (facts []components.Fact) {
	w := cluster.TextsIn(v.Words)
	for i := range s.Answers {
		to := &s.Answers[i]
		text := w.Unknown
		switch r, known := from.ReachOf(to.ID); {
		case to.ID == from.ID:
			continue
		case known && r.OK:
			text = i18n.Fill(w.Reached, millis(cmp.Or(r.MedianMicros, r.Micros)))
		case known:
			text = w.NotReached + " " + i18n.Fill(w.DownFor, v.Words.Time.For(time.Duration(from.NowMs-r.SinceMs)*time.Millisecond))
		}
		facts = append(facts, components.Fact{Name: w.RoundTrip, Value: i18n.Fill(w.ProblemOf, to.DisplayName(), text)})
	}
	return facts
}

func (v *view) number(i uint64) string { return v.Words.Number(int64(i)) }

// facts returns the details of a node that responds.
func (v *view) facts(s *clusterview.State, a *clusterquery.Answer[clusterquery.Node]) []components.Fact {
	w, n := cluster.TextsIn(v.Words), &a.Value
	facts := []components.Fact{
		{Name: w.Addresses, Value: "HTTP " + n.HTTPAddr + " · gRPC " + n.GRPCAddr, Mono: true},
		{Name: w.ID, Value: n.ID, Mono: true, CopyText: n.ID},
		{Name: w.Version, Value: n.Version},
		{Name: w.Disk, Value: i18n.Fill(w.DiskOf, v.Words.Size(int64(n.DiskFree)), v.Words.Size(int64(n.DiskTotal)))},
		{Name: w.Revision, Value: v.number(n.Revision)},
	}
	if v.Caller().ViewsAll() {
		facts = append(facts, components.Fact{Name: w.Configs, Value: v.Words.Number(n.Configs)})
	}
	if v.Ops.Nodes.Clustered() {
		facts = append(facts, components.Fact{Name: w.Checksum, Value: v.checksum(s, a), Title: w.ChecksumNote})
	}
	if n.Database != "" { // the state is in an external database, so there is no log and no fsync
		connected := w.DatabaseUp
		if n.DatabaseDown != "" {
			connected = w.NotReached
		}
		return append(facts,
			components.Fact{Name: w.Storage, Value: i18n.Fill(w.ProblemOf, v.Settings.Database().Product, n.Database)},
			components.Fact{Name: w.Database, Value: connected + " " + i18n.Fill(w.DownFor, v.Words.Time.For(time.Duration(n.NowMs-n.DatabaseSinceMs)*time.Millisecond))})
	}
	if v.Ops.Nodes.Clustered() {
		facts = append(facts, components.Fact{Name: w.LastContact, Value: v.lastContact(s, n.ID)})
	}
	return append(facts, v.logFacts(n)...)
}

// logFacts describes the Raft log of a node and its database.
func (v *view) logFacts(n *clusterquery.Node) []components.Fact {
	w := cluster.TextsIn(v.Words)
	fsync := components.Fact{Name: w.Fsync, Value: w.FsyncUnknown}
	if n.FsyncP99 > 0 {
		fsync.Value = strconv.FormatFloat(n.FsyncP99, 'g', 3, 64) + " ms"
	}
	if n.Commands > 0 {
		fsync.Title = i18n.Fill(w.FsyncNote, v.number(n.Fsyncs), v.number(n.Commands))
	}
	snapshot := w.SnapshotNone
	switch {
	case n.SnapshotMs > 0:
		snapshot = i18n.Fill(w.SnapshotAge, v.number(n.SnapshotIndex), v.Moment(n.SnapshotMs).Relative)
	case n.SnapshotIndex > 0:
		snapshot = i18n.Fill(w.SnapshotAt, v.number(n.SnapshotIndex))
	}
	return []components.Fact{
		{Name: w.Storage, Value: w.StorageText},
		fsync,
		{Name: w.Term, Value: v.number(n.Term)},
		{Name: w.Committed, Value: v.number(n.CommitIndex), Title: w.CommittedNote},
		{Name: w.Applied, Value: v.number(n.AppliedIndex), Title: w.AppliedNote},
		{Name: w.Written, Value: v.number(n.WrittenIndex), Title: w.WrittenNote},
		{Name: w.Log, Value: v.Words.Size(int64(n.LogBytes)) + " · " + i18n.Fill(w.LogEntries, v.number(n.LastLog))},
		{Name: w.Snapshot, Value: snapshot},
		{Name: w.Database, Value: v.Words.Size(int64(n.ImageBytes))},
	}
}
