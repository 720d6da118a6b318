package ops

import (
	"context"
	"math"
	"slices"

	"github.com/nacre-server/nacre/server/domain/config"
)

// StageChange is a change to a configuration in one stage, such as Test, with the incident that it likely caused there.
type StageChange struct {
	Version
	// Incident is the ID of an incident that this change likely caused, or "" if there is none.
	Incident string
	// Unchecked means that it is unknown whether the change caused an incident, because only the latest incidents were read, and the change
	// is older.
	Unchecked bool
}

// MaxStageIncidents is the maximum number of recent incidents that are read to find out which changes of a stage caused an incident.
const MaxStageIncidents = 50

// StageIncidents are the latest incidents of a namespace.
type StageIncidents struct {
	// ids maps the history row of a change to the ID of the incident that the change likely caused.
	ids map[int64]string
	// sinceMs is the start of the period for which `ids` is complete. Incidents that began earlier may be missing.
	sinceMs int64
}

// Mark sets c.Incident to the incident that the change c likely caused. If it finds none, but c is so old that its
// incident could be among those that weren't read, it sets c.Unchecked.
func (in *StageIncidents) Mark(c *StageChange) {
	c.Incident = in.ids[c.NID]
	c.Unchecked = c.Incident == "" && c.AtMs < in.sinceMs
}

// IncidentsIn returns the latest incidents of a namespace that the caller may see.
func (o Stages) IncidentsIn(ctx context.Context, c Caller, namespace string, most int) (*StageIncidents, error) {
	list, open, err := Activity(o).latestIncidents(ctx, c, namespace, o.d.Configs.HistoryStartMs(), most)
	found := &StageIncidents{ids: make(map[int64]string)}
	batch := Outcomes(o).newBatch(c)
	for _, incident := range list {
		rows, failed := batch.causeRows(ctx, incident)
		if failed != nil {
			return found, failed
		}
		for _, nid := range rows {
			found.ids[nid] = incident.ID()
		}
	}
	delete(found.ids, 0)
	switch {
	case open >= most: // Open incidents are listed first and have used up the limit, so no ended incident was read.
		found.sinceMs = math.MaxInt64
	case len(list) == most:
		found.sinceMs = list[most-1].StartMs
	}
	return found, err
}

// PromotionOrigin says where a promoted change came from, and what its outcome was in that stage.
type PromotionOrigin struct {
	// Key is the file that the change was promoted from, and Stage is the name of its namespace. Both are empty if the caller may not view
	// that file.
	Key   config.Key
	Stage string
	// Change is the newest change of the source that the promotion included. It is nil if it is unknown, or the caller may not view it.
	Change   *StageChange
	Progress Progress
}

// Origin describes where a promoted change came from. It returns nil if `of` is zero, which means that the change wasn't a promotion.
func (o Stages) Origin(ctx context.Context, c Caller, of config.Origin) (*PromotionOrigin, error) {
	if of == (config.Origin{}) {
		return nil, nil
	}
	origin := &PromotionOrigin{Progress: Progress{Phase: PhaseUnknown}}
	if !c.views(of.Key()) {
		return origin, nil
	}
	origin.Key, origin.Stage = of.Key(), o.d.Namespaces.NameOf(of.Namespace)
	if of.Change == 0 {
		return origin, nil
	}
	row, err := o.d.Configs.Queries.HistoryRow(ctx, of.Change)
	if err != nil || row == nil || row.Key != of.Key() { // After a restore from a backup, the ID may belong to another file's row.
		return origin, err
	}
	if expired, err := o.d.Configs.Versions.HasExpired(ctx, new(row.Version())); expired || err != nil { // so have its incidents
		return origin, err
	}
	whole, err := Configs(o).wholeChangeOf(ctx, row.Version())
	if err != nil {
		return nil, err
	}
	whole.rows = slices.DeleteFunc(whole.rows, func(v config.Version) bool { return v.Key != of.Key() })
	if len(whole.rows) > 0 {
		origin.Progress, err = Configs(o).progressOf(ctx, c, &whole)
		if err != nil {
			return nil, err
		}
	}
	incidents, err := o.IncidentsIn(ctx, c, of.Namespace, MaxStageIncidents)
	v := row.Version()
	origin.Change = &StageChange{Version: summaryOf(c, &v)}
	incidents.Mark(origin.Change)
	return origin, err
}
