package nacre

import (
	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/telemetry/metrics/series"
	"github.com/nacre-server/nacre/web/api/nacos"
)

// Node is the state of a node.
type Node struct {
	Name      string  `json:"name"`
	Role      string  `json:"role" doc:"standalone, leader or follower"`
	Storage   string  `json:"storage" doc:"embedded, mysql or postgres"`
	StartedMs int64   `json:"startedMs"`
	Journal   Journal `json:"journal"`
}

// Journal contains the position of the journal and its counters since the start.
type Journal struct {
	AppliedIndex uint64 `json:"appliedIndex" doc:"index of the last applied log entry"`
	WrittenIndex uint64 `json:"writtenIndex" doc:"index of the last log entry visible in lists and searches"`
	Groups       uint64 `json:"groups" doc:"log entries written, each a batch of commands"`
	Commands     uint64 `json:"commands"`
	Syncs        uint64 `json:"syncs" doc:"fsyncs of the log"`
}

type statusIn struct{}

type statusAnswer struct {
	Version  string `json:"version"`
	Ready    bool   `json:"ready"`
	Reason   string `json:"reason" doc:"reason if the node is not ready, else empty"`
	NowMs    int64  `json:"nowMs"`
	Revision uint64 `json:"revision" doc:"revision of the last change"`
	Node     Node   `json:"node"`
	Counts   counts `json:"counts"`
	Writes   writes `json:"writes"`
}

type counts struct {
	Configs        int64 `json:"configs"`
	Grays          int64 `json:"grays"`
	ContentBytes   int64 `json:"contentBytes"`
	Namespaces     int   `json:"namespaces" doc:"number of namespaces, including the default one"`
	WaitingClients int64 `json:"waitingClients" doc:"long-polling clients"`
	WaitingKeys    int64 `json:"waitingKeys"`
}

type writes struct {
	Published uint64 `json:"published" doc:"since the start"`
	Removed   uint64 `json:"removed"`
	Refused   uint64 `json:"refused"`
	Failed    uint64 `json:"failed" doc:"writes with an unknown result"`
}

func (a *api) status(c *fiber.Ctx, _ *statusIn) (*statusAnswer, error) {
	st, err := a.Ops.Configs.Totals(a.Caller(c))
	if err != nil {
		return nil, err
	}
	reason := ""
	if err := a.Ready(); err != nil {
		reason = fault.TextOf(err)
	}
	return &statusAnswer{
		Ready: reason == "", Reason: reason,
		Version: a.Version, NowMs: a.Clock.Now().UnixMilli(), Revision: a.Ops.Configs.Revision(), Node: a.Node(),
		Counts: counts{st.Configs, st.Grays, st.Bytes, a.Ops.Namespaces.Len() + 1, st.WaitingPolls, st.WaitingKeys},
		Writes: writes(st.Writes),
	}, nil
}

type seriesIn struct {
	Range string   `query:"range" default:"15m" enum:"15m,1h,24h" doc:"time range"`
	Node  string   `query:"node" doc:"ID of the cluster node (default: the node that handles the request)"`
	Names []string `query:"names" max:"50" doc:"only these metrics, in this order (default: all)" example:"publishes,publish_p99"`
}

// seriesLine is a metric over time.
type seriesLine struct {
	Name   string         `json:"name"`
	Unit   string         `json:"unit" doc:"ms, bytes, percent, per second, or empty for counts"`
	Values []series.Value `json:"values" doc:"one value per step, null for no data; for a day, the mean of each step"`
	Max    []series.Value `json:"max" doc:"maximum of each step, only for a day"`
}

type seriesAnswer struct {
	Range   string       `json:"range" enum:"15m,1h,24h"`
	StartMs int64        `json:"startMs" doc:"time of the first values"`
	StepMs  int64        `json:"stepMs" doc:"interval between values"`
	Series  []seriesLine `json:"series"`
	// Restarts are times in ms since 1970.
	Restarts []int64 `json:"restartsMs" doc:"times at which the node was restarted"`
}

func (a *api) series(c *fiber.Ctx, in *seriesIn) (*seriesAnswer, error) {
	nodes, err := a.Ops.Nodes.Inspect(a.Caller(c))
	if err != nil {
		return nil, err
	}
	t, err := nodes.Series(nacos.Context(c), in.Node, in.Range, in.Names)
	if err != nil {
		return nil, err
	}
	out := &seriesAnswer{Range: in.Range, StartMs: t.StartMs, StepMs: t.StepMs, Series: make([]seriesLine, 0, len(t.Lines)), Restarts: append([]int64{}, t.RestartsMs...)}
	for _, l := range t.Lines {
		if l.Max == nil {
			l.Max = []series.Value{}
		}
		out.Series = append(out.Series, seriesLine(l))
	}
	return out, nil
}
