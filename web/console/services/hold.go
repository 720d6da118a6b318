package services

import (
	"strconv"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	views "github.com/nacre-server/nacre/views/services"
	"github.com/nacre-server/nacre/web/console/page"
)

const pathEndHold = page.PathServices + "/end-hold"

// hold returns the warning about instances that are held after a mass failure, or nil if there are none.
func (v *view) hold() *views.Hold {
	h, _ := v.Ops.Services.Hold(v.Ctx.UserContext(), v.Caller()) // the pages already name nodes that don't respond
	if h.Instances == 0 {
		return nil
	}
	w := &v.Words.Services
	left := max(time.Duration(h.UntilMs-clock.Millis(v.Clock))*time.Millisecond, time.Second)
	m := &views.Hold{Title: w.HoldTitle, Text: i18n.Fill(w.HoldText, v.Count(h.Instances), v.Words.Time.For(left))}
	if v.IsAdmin() {
		m.End = &components.Confirm{
			ID: "end-hold", Title: w.EndHoldTitle, Text: w.EndHoldText, Action: pathEndHold, Button: w.EndHold,
			Hidden: [][2]string{{"ns", v.Namespace}, {fieldShown, strconv.FormatInt(h.SinceMs, 10)}}, CSRF: v.CSRF(), Words: &v.Words.Parts,
		}
	}
	return m
}

func (v *view) endHold() error {
	shownMs, err := v.NumberCondition(fieldShown)
	if err != nil {
		return err
	}
	if h, _ := v.Ops.Services.Hold(v.Ctx.UserContext(), v.Caller()); h.SinceMs > int64(shownMs) {
		return v.DoneWith(v.listURL(), page.Flash{Text: v.Words.Services.NotAsShown, Bad: true}) // this is a later hold
	}
	expired, err := v.Ops.Services.EndHold(v.Ctx.UserContext(), v.Caller())
	if err != nil {
		return err
	}
	return v.Done(v.listURL(), i18n.Fill(v.Words.Services.HoldEnded, v.Count(expired)), "")
}
