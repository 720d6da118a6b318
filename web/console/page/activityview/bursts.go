package activityview

import (
	"net/url"
	"strconv"

	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/features/activity"
	"github.com/nacre-server/nacre/server/ops"
	views "github.com/nacre-server/nacre/views/activity"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/rollout"
)

// burst returns a single feed row that stands for many changes: either repeated updates of one file, or the files of one
// import, copy or deletion.
func (b builder) burst(x *ops.ActivityRow) views.Row {
	of, newest := x.Burst, x.Changes[0]
	r := views.Row{
		ID: "burst " + x.BurstKey + strconv.FormatInt(of.Oldest.NID, 10), Icon: "namespaces", Name: newest.Key.DataID,
		Text:    i18n.Fill(b.w.Burst, b.Count(of.Count), b.duration(x.Ms-of.Oldest.Ms)),
		Changes: views.ChangeRange{BurstKey: x.BurstKey, Count: of.Count, First: of.Oldest.NID, Last: x.NID},
	}
	r.Author, r.Comment = rollout.Signature(b.Request, &newest)
	if len(x.Changes) > 1 {
		// The row stands for several files, so its text must not name the revision from which just one of them was
		// copied.
		newest.From = 0
		r.Name = i18n.Fill(b.w.Configs, b.Count(of.Count))
		r.Icon, r.Text = ChangeKind(b.Request, &newest)
	}
	return r
}

// completeBursts links the bursts among the rows of a page to their changes, within the filters of `address`. It marks
// those that may reach beyond what the page has read.
func (b builder) completeBursts(rows []views.Row, found ops.ActivityPage, address string) {
	for i := range rows {
		x := &found.Rows[i]
		if x.Burst == nil {
			continue
		}
		rows[i].Burst = page.AddQuery(address, burstQuery(x).Encode())
		switch mayGoOn := found.Stopped && x.Burst.Oldest.Ms-found.Next.Ms <= activity.BurstGapMs; {
		case mayGoOn && len(x.Changes) > 1:
			rows[i].Summary = i18n.Fill(b.w.BurstAtLeast, b.Count(x.Burst.Count))
		case mayGoOn:
			rows[i].Text = i18n.Fill(b.w.BurstAtLeast, b.Count(x.Burst.Count))
		}
	}
}

// burstQuery returns the parameters that select the changes of a burst.
func burstQuery(x *ops.ActivityRow) url.Values {
	return url.Values{
		"burst": {x.BurstKey}, "from": {strconv.FormatInt(x.Burst.Oldest.Ms, 10)}, "to": {strconv.FormatInt(x.Ms+1, 10)},
		"before": {positionText(config.ChangePosition{Ms: x.Ms, NID: x.NID + 1})},
	}
}
