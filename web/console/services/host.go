package services

import (
	"slices"
	"strconv"
	"strings"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/health"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/clients"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	views "github.com/nacre-server/nacre/views/services"
	"github.com/nacre-server/nacre/web/console/page"
)

// hostLink returns the link to the page of a host.
func (v *view) hostLink(ip string) clients.Link {
	return clients.Link{Href: page.HostURL(ip), Name: views.HostTextsIn(v.Words).Open}
}

func (v *instanceView) host() error { return v.showHost(fiber.StatusOK, "") }

func (v *instanceView) showHost(status int, problem string) error {
	if _, err := v.Ops.Services.List(v.Caller(), ""); err != nil {
		return err
	}
	w, ip := views.HostTextsIn(v.Words), strings.TrimSpace(v.Value("ip"))
	m := views.Host{
		Page: v.Frame(i18n.Fill(w.Title, ip), page.PathServices), Texts: w, Crumbs: v.listCrumb(),
		Live: clients.Refresh{URL: page.HostURL(ip), IntervalMs: page.PaceWarm, AlsoSelector: clients.AnswerSelector},
	}
	canWrite := true
	var hasOnline, isDrained bool
	var last [][2]string // the services to which the checkbox for the last instances applies
	problems := v.problems()
	for _, x := range v.Ops.Services.Host(v.Caller(), ip) {
		m.Rows = append(m.Rows, v.hostRow(w, x, problems[x.Key]))
		canWrite = canWrite && v.canWrite(x.Key)
		if x.Last {
			last = append(last, [2]string{"last", x.Key.String()})
		}
		hasOnline = hasOnline || x.State == ops.HostOnline
		isDrained = isDrained || x.WithHost
	}
	m.Answer = append(v.hostAnswer(w, m.Rows), v.stopAnswer(v.Ops.Services.CallsAt(v.Caller(), ip, 0), w.CanStop)...)
	form := func(do, button string) *views.Form {
		return &views.Form{Action: page.PathHost, Button: button, CSRF: v.CSRF(), Hidden: [][2]string{{"ip", ip}, {"do", do}}}
	}
	if canWrite && hasOnline {
		m.Drain = form(doDrain, w.Drain)
		m.Drain.Problem = problem
		m.Drain.Fields, m.Drain.Hidden = v.rampFields(), append(m.Drain.Hidden, last...)
		if len(last) > 0 {
			m.Drain.Fields = append(m.Drain.Fields, views.FormField{Field: components.Field{Name: "force", Label: w.Force}, Check: true})
		}
	}
	if canWrite && isDrained {
		m.Undrain = form(doUndrain, w.Undrain)
	}
	return v.RenderStatus(status, views.HostPage(m))
}

// hostAnswer returns the summary at the top of a host's page: how many of its instances are failing, online, offline or draining.
func (v *view) hostAnswer(w *views.HostTexts, rows []views.HostRow) []components.State {
	byKind := make(map[string]int)
	for _, r := range rows {
		byKind[r.State.Kind]++
	}
	s := stateList{Request: v.Request}
	s.add(len(rows) == 0, "", w.None)
	s.add(byKind["bad"] > 0, "bad", i18n.Fill(views.TextsIn(v.Words).FailingOf, v.Count(byKind["bad"]), v.Count(len(rows))))
	s.add(byKind["good"]+byKind["off"] > 0, "", v.onlineText(byKind["good"], byKind["off"]))
	s.count(byKind["wait"], "wait", w.DrainingCount)
	return s.list
}

func (v *instanceView) hostRow(w *views.HostTexts, x ops.HostInstance, service ops.ServiceHealth) views.HostRow {
	row := views.HostRow{
		Link:  clients.Link{Href: page.InstanceURL(x.Key, x.ID), Name: x.Key.Name, Detail: v.NamespaceName(x.Key.Namespace) + " / " + x.Key.Group},
		Pearl: components.Offline, Port: strconv.Itoa(x.ID.Port), State: components.State{Kind: "off", Text: v.Words.Services.Offline},
	}
	switch x.State {
	case ops.HostOnline:
		row.Pearl, row.State = components.Healthy, components.State{Kind: "good", Text: v.Words.Services.Online}
		fails := func(verdict health.Verdict) bool {
			return verdict.State == health.Failing && verdict.Address == x.ID.Address()
		}
		if x.Unhealthy || slices.ContainsFunc(service.Instances, fails) {
			row.Pearl, row.State = components.Failing, components.State{Kind: "bad", Text: views.TextsIn(v.Words).FailingCheck}
		}
	case ops.HostDraining:
		row.Pearl, row.State = components.Healthy, components.State{Kind: "wait", Text: w.Draining}
	case ops.HostDrained:
		row.Note = w.DrainedAlone
		if x.WithHost {
			row.Note = w.Drained
		}
	}
	if x.Last {
		row.Note = w.Last
	}
	return row
}

// changeHost drains a host or brings it back.
func (v *instanceView) changeHost() error {
	w, ip := views.HostTextsIn(v.Words), strings.TrimSpace(v.Value("ip"))
	do := v.Ctx.FormValue("do")
	ramp, err := v.readRamp(do)
	switch {
	case err != nil:
	case do == doUndrain:
		if _, err := v.Ops.Services.UndrainHost(v.Ctx.UserContext(), v.Caller(), ip); err != nil {
			return err
		}
		return v.Done(page.HostURL(ip), i18n.Fill(w.Ended, ip), "")
	case do == doDrain:
		how := ops.HostDrain{Ramp: ramp}
		if v.Ctx.FormValue("force") != "" {
			how.Force = true
			how.Only = func(k naming.Key) bool { return slices.Contains(v.Values("last"), k.String()) }
		}
		_, err = v.Ops.Services.DrainHost(v.Ctx.UserContext(), v.Caller(), ip, how)
	default:
		return errFormInvalid
	}
	switch kind := fault.KindOf(err); {
	case err == nil:
		return v.Done(page.HostURL(ip), i18n.Fill(w.Started, ip), "")
	case kind == fault.Conflict, kind == fault.Invalid:
		return v.showHost(page.StatusOf(err), v.ErrorText(err))
	}
	return err
}
