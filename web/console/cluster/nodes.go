package cluster

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"github.com/nacre-server/nacre/server/ops/checks"
	"github.com/nacre-server/nacre/server/ops/clusterquery"
	"github.com/nacre-server/nacre/server/telemetry/metrics/series"
	"github.com/nacre-server/nacre/views/cluster"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page/clusterview"
)

// nodes returns the table of nodes. Nodes that need attention come first.
func (v *view) nodes(s *clusterview.State) cluster.Nodes {
	histories, _ := v.Ops.Nodes.Histories(v.Caller()) // the page has checked the permission
	shown := v.fitted(v.period(), histories)
	out := cluster.Nodes{Lag: s.Clustered && s.Here.Database == "", Availability: i18n.Fill(cluster.TextsIn(v.Words).Availability, shown.text)}
	for _, m := range clusterview.Members(v.Request, s) {
		a := &s.Answers[slices.IndexFunc(s.Answers, func(a clusterquery.Answer[clusterquery.Node]) bool { return a.ID == m.ID })]
		row := v.node(s, a, m)
		row.Strip = v.strip(s, m, shown.Period)
		out.Rows = append(out.Rows, row)
		out.States = out.States || m.Role != "" || m.State.Kind != cluster.Healthy
	}
	return out
}

// noValue stands for a figure that a running node doesn't report.
const noValue = "–"

func (v *view) node(s *clusterview.State, a *clusterquery.Answer[clusterquery.Node], m cluster.Member) cluster.Node {
	w, n := cluster.TextsIn(v.Words), &a.Value
	out := cluster.Node{Member: m, IsSelf: a.Local && s.Clustered, Actions: v.memberActions(s, a)}
	// Without a quorum, no node can join. A read-only node may have the last copy of the data.
	replaceable := s.Responding >= s.Needed && !(n.ReadOnly && s.Here.ReadOnly)
	if v.IsAdmin() && v.Members != nil && replaceable {
		out.Replace = components.Tab{Href: replaceURL(a.ID), Text: cluster.AddTextsIn(v.Words).Replace}
	}
	if a.Err != nil {
		out.Facts = []components.Fact{{Name: w.Error, Value: v.FaultText(a.Err)}, {Name: w.ID, Value: a.ID, Mono: true, CopyText: a.ID}}
		return out
	}
	out.Lag, out.Clients, out.Memory, out.Disk = noValue, noValue, noValue, noValue
	if s.Leader != nil {
		out.Lag = v.number(s.Lag(n))
	}
	history, _ := s.History(a.ID)
	if clients := history.Latest("processes", 10*time.Second); history.Current && !clients.Missing() {
		out.Clients = v.Count(int(clients))
	}
	if n.RSS > 0 {
		out.Memory = v.Words.Size(int64(n.RSS))
	}
	if n.DiskTotal > 0 {
		out.Disk = v.Words.Size(int64(n.DiskFree))
	}
	out.DiskLow = checks.DiskLow(n)
	out.Uptime = v.Words.Time.For(time.Duration(n.NowMs-n.StartedMs) * time.Millisecond)
	out.Facts = append(v.roundTrips(s, n), v.facts(s, a)...)
	return out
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

// strip returns the states of a node during the time range.
func (v *view) strip(s *clusterview.State, m cluster.Member, shown series.Period) (parts []cluster.StripPart) {
	const minWidth = 1.5 // keeps a short period visible in a long range
	w := cluster.TextsIn(v.Words)
	nowMs := v.Now.UnixMilli()
	percent := func(ms int64) float64 {
		return min(max(100*float64(ms-shown.FromMs)/float64(shown.ToMs-shown.FromMs), 0), 100)
	}
	add := func(kind, state string, periods ...series.Period) {
		for _, p := range periods {
			end := percent(p.ToMs)
			if end == 0 || p.FromMs > shown.ToMs {
				continue
			}
			width := max(end-percent(p.FromMs), minWidth)
			parts = append(parts, cluster.StripPart{
				Kind: kind, X: strconv.FormatFloat(end-width, 'f', 2, 64), Width: strconv.FormatFloat(width, 'f', 2, 64),
				Title: state + " " + v.Moment(p.FromMs).Clock + "–" + v.Moment(p.ToMs).Clock,
			})
		}
	}
	history, _ := s.History(m.ID)
	add("off", w.Unknown, history.Running()...) // stored histories may lack the series "findings"
	add(cluster.Healthy, w.Healthy, history.Zero("findings")...)
	if endMs := history.Hour.EndMs(); endMs != 0 {
		add(m.State.Kind, m.State.Text, series.Period{FromMs: min(endMs, cmp.Or(m.SinceMs, endMs)), ToMs: nowMs})
	}
	add(cluster.Degraded, w.Degraded, history.Positive("findings")...)
	add(cluster.Degraded, w.ReadOnly, history.Positive("outage")...)
	add(cluster.Down, w.Down, history.Gaps()...)
	return parts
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
