package services

import (
	"cmp"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/health"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/views/clients"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/layout"
	views "github.com/nacre-server/nacre/views/services"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/activityview"
	"github.com/nacre-server/nacre/web/console/page/clientview"
	"github.com/nacre-server/nacre/web/console/page/confirm"
)

func (v *instanceView) instanceDetail() error {
	k, id, err := v.instanceKey()
	if err != nil {
		return err
	}
	return v.showInstance(fiber.StatusOK, k, id, newForm(v.overrideValues(v.reader.Override(id))), nil)
}

// revealMetadata shows the page of an instance with the secrets in its metadata.
func (v *instanceView) revealMetadata() error {
	k, id, err := v.instanceKey()
	if err == nil {
		v.reader, err = v.reader.Reveal()
	}
	if err != nil {
		return err
	}
	v.isRevealed = true
	return v.showInstance(fiber.StatusOK, k, id, newForm(v.overrideValues(v.reader.Override(id))), nil)
}

func (v *instanceView) instanceKey() (k naming.Key, id naming.InstanceID, err error) {
	if v.key, err = v.readKey(); err == nil {
		err = v.read()
	}
	if err == nil {
		id, err = parseInstanceID(v.Value)
	}
	return v.key, id, err
}

// showInstance renders the page of an instance. The forms of its overrides show the values of f and their errors.
func (v *instanceView) showInstance(status int, k naming.Key, id naming.InstanceID, f *editedForm, wrong fieldErrors) error {
	w, why, name := &v.Words.Services, v.reader.Diagnose(v.Ctx.UserContext(), id)[0], id.Address()
	m := views.InstanceDetail{
		Page: v.Frame(name, page.PathServices), Crumbs: v.crumbs(k), Events: v.instanceEvents(why.Notes, why.Registered),
		Live:     clients.Refresh{URL: v.instanceAddress(id), IntervalMs: page.PaceWarm},
		Incident: activityview.IncidentNotice(v.Request, v.problems()[k].Failure),
		Host:     clients.Link{Href: page.HostURL(id.IP), Name: i18n.Fill(views.InstanceTextsIn(v.Words).ViewHost, id.IP)},
	}
	m.IsRevealed = v.isRevealed
	if o := why.Override; o != nil {
		m.LastChange = v.sentence(v.changedBy(w.ChangedBy, o.User, o.IP, o.AtMs))
	}
	i := v.Ops.Services.Visible(v.Caller()).InstanceAt(k, id, v.problems())
	own := i.In(k, id.Cluster)
	if own.Gone {
		m.Answer = []components.State{{Text: v.absenceText(&why)}}
	} else {
		m.Answer = append(v.instanceAnswer(i, own, &why), v.callsAnswer(i)...)
		why.Shown = own.Instance // the diagnosis lacks an instance that is known only from before a restart
		v.addInstanceFacts(&m, &why)
		v.addProgram(&m, &why)
	}
	m.Events = v.withCheckEvents(m.Events, name)
	v.addServices(&m, i, own)
	if v.Ops.Services.MayChange(v.Caller(), i) {
		v.addStateActions(&m, i, own)
	}
	canWrite := v.canWrite(k)
	if canWrite {
		v.addPersistentActions(&m, own)
	}
	if canWrite || status != fiber.StatusOK { // a refused form keeps its input
		v.addOverrideForms(&m, i, id, why.Registered, f, wrong)
	}
	if own.Gone && status == fiber.StatusOK {
		status = fiber.StatusNotFound
	}
	return v.RenderStatus(status, views.InstancePage(m))
}

// instanceAddress returns the address of an instance's page, with the open form and the page numbers of the request.
func (v *instanceView) instanceAddress(id naming.InstanceID) string {
	q := url.Values{}
	for _, name := range []string{fieldEdit, clientview.ParamFiles, clientview.ParamCalls} {
		if value := v.Value(name); value != "" {
			q.Set(name, value)
		}
	}
	return page.AddQuery(page.InstanceURL(v.key, id), q.Encode())
}

// absenceText says what is known of an instance that is not registered.
func (v *instanceView) absenceText(why *naming.Diagnosis) string {
	switch w := &v.Words.Services; {
	case why.GoneMs > 0:
		return v.sentence(i18n.Fill(w.RemovedAgo, v.Moment(why.GoneMs).Relative))
	case len(why.Notes) == 0 && why.Override == nil:
		return w.InstanceUnknown
	default:
		return v.sentence(w.NotRegistered)
	}
}

// addProgram adds what the program that has registered the instance subscribes to, and its connections.
func (v *instanceView) addProgram(m *views.InstanceDetail, why *naming.Diagnosis) {
	if why.ClientID == "" {
		return
	}
	p, missing := clientview.FindProgram(v.Request, "", why.ClientID)
	m.MissingNodes = v.AbsentNodes(missing)
	if p == nil {
		return
	}
	for _, part := range p.Answer() {
		if part.Kind == "good" { // only the health is bold
			part.Kind = ""
		}
		m.Answer = append(m.Answer, part)
	}
	m.Program, m.Events = p.View(m.Live.URL, v.problems), append(m.Events, p.Events()...)
	who := p.Info()
	if who.SDK != "" {
		m.Facts = append(m.Facts, components.Fact{Name: v.Words.Clients.SDK, Value: clients.ShortSDK(who.SDK), Title: who.SDK})
	}
	if len(p.Instances().Rows) > 1 || len(p.Possible) > 0 { // otherwise, this is the client's page
		name, _ := v.clientName(why.ClientID)
		m.Facts = append(m.Facts, components.Fact{Name: v.Words.Clients.Client, More: name, MoreHref: who.Href})
	}
}

func (v *instanceView) addInstanceFacts(m *views.InstanceDetail, why *naming.Diagnosis) {
	w, i := &v.Words.Services, why.Shown
	fact := func(name, value, title string) {
		if value != "" {
			m.Facts = append(m.Facts, components.Fact{Name: name, Value: value, Title: title})
		}
	}
	m.Weight.Value = formatFloat(i.Weight)
	if why.Registered != nil && why.Registered.Weight != i.Weight {
		m.RegisteredWeight = formatFloat(why.Registered.Weight)
	}
	persistent := v.persistent(i)
	last, isChecked := v.Ops.Services.Visible(v.Caller()).LastCheck(v.Ctx.UserContext(), v.key, i.Of())
	switch {
	case last != nil:
		fact(w.Checker, checkResult(last)+" · "+v.RecentMoment(last.AtMs).Relative, last.String())
	case persistent != nil:
		fact(w.Checker, v.checkerName(v.reader.Cluster(i.Cluster).Checker.Type), "")
	case isChecked:
		fact(w.Checker, w.NoCheckYet, "")
	}
	if b := naming.BeatSettingsOf(i.Metadata); i.Ephemeral && why.LastBeatMs > 0 {
		beat := v.RecentMoment(why.LastBeatMs)
		fact(w.LastBeat, beat.Relative, beat.Local)
		fact(w.Beats, i18n.Fill(w.BeatTimes, v.beatTime(b.IntervalMs), v.beatTime(b.TimeoutMs), v.beatTime(b.DeleteMs)), "")
	}
	if persistent != nil {
		at := v.RecentMoment(persistent.ModifiedMs)
		fact(w.Since, strings.TrimPrefix(at.Relative+" · "+w.Persistent, " · "), at.Local+"\n"+w.PersistentHint)
		fact(w.RegisteredBy, v.Subject(persistent.User, persistent.IP), persistent.IP)
	} else {
		at := v.RecentMoment(why.SinceMs)
		fact(w.Since, strings.TrimPrefix(at.Relative+" · "+w.Ephemeral, " · "), at.Local+"\n"+w.EphemeralHint)
	}
	fact(w.Cluster, i.Cluster, "")
	fact(v.Words.Parts.Owner, v.reader.Settings().Owner(), "")
	for _, id := range why.Others {
		m.Facts = append(m.Facts, components.Fact{Name: w.OtherClients, More: withoutKind(id), MoreHref: page.ClientURL(id)})
	}
	shown := v.reader.Show(i.Metadata)
	for _, p := range shown {
		m.Pairs = append(m.Pairs, components.Fact{Name: p.Key, Value: p.Value})
	}
	if !slices.Equal(shown, i.Metadata) && v.reader.MayReveal() {
		_, query, _ := strings.Cut(page.InstanceURL(v.key, i.Of()), "?")
		m.Reveal = &components.Reveal{Action: pathInstanceReveal + "?" + query, CSRF: v.CSRF(), Text: components.SecretTextsIn(v.Words).Reveal}
	}
}

// checkResult returns the status of a health check that has passed. Otherwise, it describes the request and what went wrong.
func checkResult(last *health.Exchange) string {
	if last.Problem == "" && last.Status/100 == 2 {
		return "HTTP " + strconv.Itoa(last.Status)
	}
	return last.String()
}

func (v *instanceView) newInstance() error {
	s := v.service
	if err := v.change(); err != nil {
		return err
	}
	return v.showNewInstance(fiber.StatusOK, s.Key, func(string) string { return "" }, fieldErrors{})
}

func (v *instanceView) showNewInstance(status int, k naming.Key, typed func(string) string, wrong fieldErrors) error {
	w := &v.Words.Services
	m := views.FormPage{
		Page: v.Frame(w.AddTitle, page.PathServices), Title: w.AddTitle, Lead: w.AddText, Crumbs: v.crumbs(k),
		Form: views.Form{
			Action: pathInstanceAdd, Button: w.Add, CSRF: v.CSRF(), Hidden: keyFields(k), Problem: wrong[""],
			Fields: []views.FormField{
				{Field: components.Field{Name: "ip", Label: w.Address, Value: typed("ip"), Error: wrong["ip"],
					Required: true, Autofocus: true, Placeholder: "10.0.0.1"}},
				{Field: components.Field{Name: "port", Label: w.Port, Value: typed("port"), Error: wrong["port"], Required: true, Placeholder: "8080"}},
				{Field: components.Field{Name: "cluster", Label: w.Cluster, Value: typed("cluster"), Hint: w.ClusterHint, Placeholder: "DEFAULT"}},
				{Field: components.Field{Name: "weight", Label: w.Weight, Value: cmp.Or(typed("weight"), "1"), Error: wrong["weight"]}},
				{Field: components.Field{Name: "metadata", Label: w.Metadata, Value: typed("metadata"),
					Hint: w.ServiceMetadataHint, Error: wrong["metadata"], Placeholder: "{}"}, Rows: "4"},
			},
		},
	}
	return v.RenderStatus(status, views.FormOnly(m))
}

// readInstance reads a persistent instance from a form.
func (v *instanceView) readInstance(value func(string) string) (i naming.Instance, wrong fieldErrors) {
	over, wrong := v.readOverride(value)
	i = naming.Instance{IP: strings.TrimSpace(value("ip")), Cluster: strings.TrimSpace(value("cluster")),
		Weight: 1, Metadata: over.Metadata, Healthy: true, Enabled: value("enabled") != "false"}
	if over.Weight != nil {
		i.Weight = *over.Weight
	}
	var err error
	if i.Port, err = strconv.Atoi(strings.TrimSpace(value("port"))); err != nil || i.Port < 0 || i.Port > 65535 {
		wrong["port"] = v.Words.Services.PortBad
	}
	if i.IP == "" {
		wrong["ip"] = v.Words.Services.Required
	}
	return i, wrong
}

func (v *instanceView) addInstance() error {
	k := v.key
	value := func(name string) string { return v.Ctx.FormValue(name) }
	i, wrong := v.readInstance(value)
	status := fiber.StatusBadRequest
	if len(wrong) == 0 {
		err := v.change()
		if err == nil {
			err = v.writer.Register(v.Ctx.UserContext(), i, false)
		}
		if err == nil {
			return v.Done(page.ServiceURL(page.PathService, k), i18n.Fill(v.Words.Services.Added, i.Of().Address()), "")
		}
		if status = v.addError(err, wrong); status == 0 {
			return err
		}
	}
	return v.showNewInstance(status, k, value, wrong)
}

// removedInstance decodes the deleted instance from the undo form that removeInstance created. It returns an
// Invalid fault if the form data is malformed.
func (v *instanceView) removedInstance(text string) (naming.Instance, error) {
	q, err := url.ParseQuery(text)
	if err == nil {
		if err := v.unstashMetadata(q); err != nil {
			return naming.Instance{}, err
		}
		i, wrong := v.readInstance(q.Get)
		form, bad := strconv.ParseUint(cmp.Or(q.Get("idForm"), "0"), 10, 8)
		if len(wrong) == 0 && bad == nil && naming.IDForm(form) <= naming.IDBlank {
			i.Healthy, i.ID, i.IDForm = q.Get("healthy") != "false", q.Get("id"), naming.IDForm(form)
			return i, nil
		}
	}
	return naming.Instance{}, fault.New(fault.Invalid, "invalid form data")
}

func (v *instanceView) removeInstance() error {
	k, id, err := v.instanceKey()
	if err == nil {
		err = confirm.RequireTyped(v.Request, k.Namespace)
	}
	if err != nil {
		return err
	}
	shown, err := v.Condition(fieldShown)
	if err != nil {
		return err
	}
	held, err := v.writer.RemovePersistent(v.Ctx.UserContext(), id, shown, !v.isSure())
	if err != nil {
		return v.refuse(page.InstanceURL(k, id), err)
	}
	i := &held.Instance
	again := url.Values{
		"ip": {i.IP}, "port": {strconv.Itoa(i.Port)}, "cluster": {i.Cluster}, "weight": {formatFloat(i.Weight)}, "enabled": {strconv.FormatBool(i.Enabled)},
		"healthy": {strconv.FormatBool(i.Healthy)}, "metadata": {formatMetadata(i.Metadata)}, "id": {i.ID}, "idForm": {strconv.Itoa(int(i.IDForm))},
	}
	if !slices.Equal(v.Ops.Services.Hide(i.Metadata), i.Metadata) {
		v.stashMetadata(again, i.Metadata)
	}
	undo := []layout.Field{
		{Name: "ns", Value: k.Namespace}, {Name: "group", Value: k.Group}, {Name: "name", Value: k.Name},
		{Name: "again", Value: again.Encode()},
	}
	return v.Done(page.ServiceURL(page.PathService, k), i18n.Fill(v.Words.Services.Removed, id.Address()), pathInstanceUndo, undo...)
}

// beatTime formats a heartbeat interval or timeout without rounding. It uses ms or seconds where a larger unit
// would lose precision.
func (v *instanceView) beatTime(ms int64) string {
	d := time.Duration(ms) * time.Millisecond
	switch {
	case d%time.Second != 0:
		return v.Words.Number(ms) + " ms"
	case d > 2*time.Minute && d%time.Minute != 0, d > 2*time.Hour:
		return i18n.Fill(v.Words.Time.ForSeconds, ms/1000)
	}
	return v.Words.Time.For(d)
}
