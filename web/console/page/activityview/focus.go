package activityview

import (
	"net/url"
	"strconv"

	"github.com/nacre-server/nacre/server/domain/timeline"
	"github.com/nacre-server/nacre/server/ops"
)

// maxNewer is how many rows may be above the time at which a page opens, so that it is visible without scrolling.
const maxNewer = 8

// openAtTime explains the incidents at p.aroundMs, and returns the rows. If `found`, the newest rows of the
// period, would bury that time, the list begins at it instead.
func (p *panel) openAtTime(found ops.ActivityPage) (ops.ActivityPage, error) {
	ctx := p.Ctx.UserContext()
	focus, err := p.Ops.Activity.Focus(ctx, p.Caller(), p.query, p.aroundMs)
	if err != nil {
		return found, err
	}
	endMs := p.aroundMs + 1
	if p.aroundMs%timeline.MinuteMs == 0 { // 14:05 means the whole minute
		endMs = p.aroundMs + timeline.MinuteMs
	}
	for _, toMs := range []int64{endMs + timeline.MinuteMs, endMs} {
		buried := found.Next.Ms >= endMs || len(found.Rows) > maxNewer && found.Rows[maxNewer].Ms >= endMs
		if !buried {
			break
		}
		q := p.query
		q.ToMs = toMs
		if found, err = p.page(q, PageSize); err != nil {
			return found, err
		}
		p.Later = p.address(periodOf(p.query))
		p.period = periodOf(q)
	}
	for _, story := range focus {
		p.Focus = append(p.Focus, describeStory(p.Request, story, true))
	}
	return found, nil
}

func periodOf(q ops.ActivityQuery) url.Values {
	period := url.Values{"from": {strconv.FormatInt(q.FromMs, 10)}}
	if q.ToMs != 0 {
		period.Set("to", strconv.FormatInt(q.ToMs, 10))
	}
	return period
}
