package services

import (
	"slices"
	"strconv"
	"strings"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/clients"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	views "github.com/nacre-server/nacre/views/services"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/serviceview"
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
	instances := v.Ops.Services.Visible(v.Caller()).InstancesOn(v.Ctx.UserContext(), ip)
	for _, i := range instances {
		row := v.hostRow(i)
		for n := range i.Services {
			r := &i.Services[n]
			if v.Ops.Services.IsLastOnHost(r) {
				last, row.Note = append(last, [2]string{"last", r.Key.String()}), w.Last
			}
			isDrained = isDrained || r.WithHost()
		}
		m.Rows = append(m.Rows, row)
		canWrite = canWrite && v.Ops.Services.MayChange(v.Caller(), i)
		hasOnline = hasOnline || !i.IsLeaving()
	}
	counts := ops.CountInstances(instances)
	calls := v.Ops.Services.CallsAt(v.Caller(), ip, 0)
	m.Answer = append(serviceview.Counts(v.Request, &counts), v.stopAnswer(calls, w.CanStop)...)
	if !hasOnline && len(calls.OpenPorts) > 0 {
		m.Answer = append(m.Answer, components.State{Kind: "wait", Text: w.HiddenCalled})
	}
	if len(instances) == 0 {
		m.Answer = []components.State{{Text: w.None}}
	}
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

func (v *instanceView) hostRow(i *ops.AppInstance) views.HostRow {
	w, main := views.HostTextsIn(v.Words), i.Main()
	row := views.HostRow{Pearl: serviceview.Pearl(i.State), Port: strconv.Itoa(i.Port)}
	row.Link = clients.Link{Href: page.InstanceURL(main.Key, main.Of()), Name: main.Key.Name}
	row.Detail = v.NamespaceName(i.Namespace) + " / " + main.Key.Group
	if others := len(i.Keys()) - 1; others > 0 {
		row.Detail += " · " + i18n.Fill(w.MoreServices, v.Count(others))
	}
	row.State, row.Note = serviceview.InstanceState(v.Request, i)
	switch {
	case i.State != ops.InstanceOffline || !main.IsDrained():
	case main.WithHost():
		row.Note = w.Drained
	default:
		row.Note = w.DrainedAlone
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
