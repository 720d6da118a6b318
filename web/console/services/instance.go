package services

import (
	"cmp"
	"net"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/process"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/features/applications"
	"github.com/nacre-server/nacre/server/ops"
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
	return v.showInstance(fiber.StatusOK, k, id, newForm(overrideValues(v.reader.Override(id))), nil)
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

// showInstance renders the page of an instance. The override form shows the values of f and their errors.
func (v *instanceView) showInstance(status int, k naming.Key, id naming.InstanceID, f *editedForm, wrong fieldErrors) error {
	w, why, name := &v.Words.Services, v.reader.Diagnose(v.Ctx.UserContext(), id)[0], id.Address()
	m := views.InstanceDetail{
		Page: v.Frame(name, page.PathServices), Crumbs: v.crumbs(k),
		Live:     clients.Refresh{URL: page.InstanceURL(k, id), IntervalMs: page.PaceWarm, AlsoSelector: clients.AnswerSelector},
		Override: v.overrideForm(id, why.Registered, f, wrong), LastChange: w.NoOverrides, Events: v.instanceEvents(why.Notes),
		Incident: activityview.IncidentNotice(v.Request, v.problems()[k].Failure),
	}
	m.Events = v.withCheckEvents(m.Events, name)
	m.Host = v.hostLink(id.IP)
	button := func(do, text string) *views.Form {
		fields := keyFields(k, [2]string{"row", instanceRowID(id)}, [2]string{"do", do}, [2]string{"back", page.InstanceURL(k, id)})
		if do == doClear || do == doOnline || do == doUndrain { // these discard what the page shows
			fields = append(fields, [2]string{fieldShown, ops.OverridesVersion(why.Override)})
		}
		return &views.Form{Action: pathInstances, CSRF: v.CSRF(), Button: text, Hidden: fields, Confirms: true}
	}
	canWrite := v.canWrite(k)
	if canWrite {
		m.Drain = button(doDrain, w.DrainButton)
		m.Drain.Fields = v.rampFields()
	} else if status == fiber.StatusOK {
		m.Override.Button = ""
	}
	if o := why.Override; o != nil {
		m.LastChange = v.sentence(v.changedBy(w.ChangedBy, o.User, o.IP, o.AtMs))
		m.Reset = button(doClear, w.OverrideReset)
		if drain, drained := v.drainState(o); drained {
			m.StopDrain = button(doOnline, w.TakeOnline)
		} else if drain != "" {
			m.StopDrain = button(doUndrain, w.DrainStop)
		}
	}
	if i := why.Shown; i == nil {
		text := v.sentence(w.NotRegistered)
		if why.GoneMs > 0 {
			text = v.sentence(i18n.Fill(w.RemovedAgo, v.Moment(why.GoneMs).Relative))
		} else if len(why.Notes) == 0 && why.Override == nil {
			text = w.InstanceUnknown
		}
		m.Answer = []components.State{{Text: text}}
		if status == fiber.StatusOK {
			status = fiber.StatusNotFound
		}
	} else {
		m.Answer = v.instanceAnswer(&why)
		v.addInstanceFacts(&m, &why)
		m.Toggle = button(doOffline, w.TakeOffline)
		if !i.Enabled {
			m.Toggle = button(doOnline, w.TakeOnline)
		}
		if p := v.persistent(i); p != nil {
			serving := v.reader.CountServing(id)
			m.Remove = &components.Confirm{
				ID: "remove", Title: w.RemoveTitle, Text: w.RemoveText, Unaffected: v.servingText(serving),
				Action: pathInstanceRemove, Button: w.Remove, CSRF: v.CSRF(), Words: &v.Words.Parts,
				Hidden: instanceFields(k, id, [2]string{fieldShown, ops.PersistentVersion(p)}),
			}
			if serving > 0 {
				m.Remove.Hidden = append(m.Remove.Hidden, [2]string{"othersServe", "1"})
			}
			if v.IsProtected(k.Namespace) {
				m.Remove.RequiredText = v.NamespaceName(k.Namespace)
			}
			if v.reader.Cluster(id.Cluster).Checker.Type == naming.CheckNone {
				m.SetHealth = button(doUnhealthy, w.MarkUnhealthy)
				if !i.Healthy {
					m.SetHealth = button(doHealthy, w.MarkHealthy)
				}
			}
		}
	}
	if !canWrite {
		m.Reset, m.StopDrain, m.Toggle, m.SetHealth, m.Remove = nil, nil, nil, nil, nil
	}
	return v.RenderStatus(status, views.InstancePage(m))
}

// instanceAnswer returns the summary at the top of an instance's page, which states the instance's health.
func (v *instanceView) instanceAnswer(why *naming.Diagnosis) []components.State {
	tallies := applications.NewTallies(v.Ctx.UserContext(), v.Ops.Services.Visible(v.Caller()), v.problems(), nil)
	service := tallies.Of(v.key)
	for _, i := range tallies.Instances(service) {
		if i.Of() != why.Shown.Of() {
			continue
		}
		state, note := v.instanceState(&i, why, service.Checked)
		if note != "" {
			state.Text += " · " + note
		}
		state.Text = v.sentence(state.Text)
		if state.Kind == "good" && !service.Checked {
			return []components.State{state, {Text: views.TextsIn(v.Words).NotKnown}}
		}
		return []components.State{state}
	}
	return nil // the instance has just been deregistered
}

func (v *instanceView) addInstanceFacts(m *views.InstanceDetail, why *naming.Diagnosis) {
	w, i := &v.Words.Services, why.Shown
	m.FactsTitle = w.EffectiveValues
	if !i.Enabled {
		m.FactsTitle = w.OnlineValues
	}
	fact := func(name, value, title string) {
		if value != "" {
			m.Facts = append(m.Facts, components.Fact{Name: name, Value: value, Title: title})
		}
	}
	weight := formatFloat(i.Weight)
	if why.Registered != nil && why.Registered.Weight != i.Weight {
		weight += " · " + i18n.Fill(w.RegisteredWeight, formatFloat(why.Registered.Weight))
	}
	kind, hint := w.Persistent, w.PersistentHint
	if i.Ephemeral {
		kind, hint = w.Ephemeral, w.EphemeralHint
	}
	fact(w.Cluster, i.Cluster, "")
	fact(w.Weight, weight, "")
	fact(w.Kind, kind, hint)
	fact(v.Words.Parts.Owner, v.reader.Settings().Owner(), "")
	if i.Ephemeral {
		since, beat := v.RecentMoment(why.SinceMs), v.RecentMoment(why.LastBeatMs)
		fact(w.Since, since.Relative, since.Local)
		fact(w.LastBeat, beat.Relative, beat.Local)
		if b := naming.BeatSettingsOf(i.Metadata); why.LastBeatMs > 0 {
			fact(w.Beats, i18n.Fill(w.BeatTimes, v.beatTime(b.IntervalMs), v.beatTime(b.TimeoutMs), v.beatTime(b.DeleteMs)), "")
		}
		if c, ok := v.client(why.ClientID); ok {
			who := clientview.Registered(v.Request, &c.Client)
			fact(v.Words.Clients.SDK, who.SDK, "")
			fact(v.Words.Clients.Transport, who.Transport, "")
			fact(w.NodeOf, v.Ops.Nodes.NameOf(c.Node), c.Node)
		}
		name, _ := v.clientName(why.ClientID)
		m.Facts = append(m.Facts, components.Fact{Name: w.RegisteredBy, More: name, MoreHref: page.ClientURL(why.ClientID)})
	} else if p := v.persistent(i); p != nil {
		fact(w.RegisteredBy, v.Subject(p.User, p.IP), p.IP)
		at := v.RecentMoment(p.ModifiedMs)
		fact(w.Since, at.Relative, at.Local)
		fact(w.Checker, v.checkerName(v.reader.Cluster(i.Cluster).Checker.Type), "")
	}
	if last, ok := v.Ops.Services.Visible(v.Caller()).LastCheck(v.Ctx.UserContext(), v.key, i.Of()); last != nil {
		at := v.RecentMoment(last.AtMs)
		fact(w.LastCheck, last.String()+" · "+at.Relative, at.Local)
	} else if ok {
		fact(w.LastCheck, w.NoCheckYet, "")
	}
	for _, id := range why.Others {
		m.Facts = append(m.Facts, components.Fact{Name: w.OtherClients, More: withoutKind(id), MoreHref: page.ClientURL(id)})
	}
	for _, p := range i.Metadata {
		m.Metadata = append(m.Metadata, components.Fact{Name: p.Key, Value: p.Value})
	}
}

// instanceEvents returns the recorded events of an instance, newest first.
func (v *instanceView) instanceEvents(all []naming.HistoryEntry) (out []clients.Event) {
	w := &v.Words.Services
	for _, n := range slices.Backward(all) {
		note := clients.Event{At: v.RecentMoment(n.AtMs), State: eventState(v.Words, n.What)}
		note.Detail = translateDetail(v.Words, n.Detail)
		if n.By != "" {
			name, href := v.clientName(n.By)
			note.Name, note.Href = i18n.Fill(w.By, name), href
		}
		out = append(out, note)
	}
	return out
}

// client returns a client of the registry, or false if it is gone or the user may not see it.
func (v *instanceView) client(id string) (naming.ClientSummary, bool) {
	return v.Ops.Services.Visible(v.Caller()).ClientSummary(id)
}

// clientName returns the display name of the client that caused an event, and a link to the client's page if
// the client still exists.
func (v *instanceView) clientName(by string) (name, href string) {
	if c, ok := v.client(by); ok {
		return strings.TrimSpace(cmp.Or(c.Remote, withoutKind(c.ID)) + " " + process.AppName(c.App)), page.ClientURL(by)
	}
	if id := strings.Split(by, "_"); len(id) == 3 { // a closed connection's ID: time, address, port
		return net.JoinHostPort(id[1], id[2]), ""
	}
	return withoutKind(by), ""
}

// withoutKind returns the address of an HTTP client: its ID without the suffix that marks it as ephemeral or
// persistent.
func withoutKind(clientID string) string {
	return strings.TrimSuffix(strings.TrimSuffix(clientID, "#true"), "#false")
}

// phrase maps a message of the registry to its translation.
type phrase struct {
	pattern *regexp.Regexp
	text    func(*i18n.InstanceDetails) string
}

// sentences lists phrases that may contain commas, so they are matched against the whole message. Their captured
// groups are translated too.
var sentences = []phrase{
	{regexp.MustCompile(`^one of two registrations ended \((.+)\); that of (.+) is shown$`), func(d *i18n.InstanceDetails) string { return d.OneRegistrationEnded }},
	{regexp.MustCompile(`^connection closed: (.+)$`), func(d *i18n.InstanceDetails) string { return d.ConnectionClosed }},
	{regexp.MustCompile(`^its node (.+) is down, and it did not come to another$`), func(d *i18n.InstanceDetails) string { return d.NodeDown }},
}

// parts are the messages that the registry joins with commas. The first match wins.
var parts = []phrase{
	{regexp.MustCompile(`^no heartbeat for (.+)$`), func(d *i18n.InstanceDetails) string { return d.NoBeat }},
	{regexp.MustCompile(`^(\d+(?:\.\d+)?) s$`), func(d *i18n.InstanceDetails) string { return d.Seconds }},
	{regexp.MustCompile(`^the connection ended$`), func(d *i18n.InstanceDetails) string { return d.ConnectionLost }},
	{regexp.MustCompile(`^deregistered$`), func(d *i18n.InstanceDetails) string { return d.Deregistered }},
	{regexp.MustCompile(`^as unhealthy$`), func(d *i18n.InstanceDetails) string { return d.RegisteredUnhealthy }},
	{regexp.MustCompile(`^the client registered others in its place$`), func(d *i18n.InstanceDetails) string { return d.Replaced }},
	{regexp.MustCompile(`^drained: offline$`), func(d *i18n.InstanceDetails) string { return d.DrainedOffline }},
	{regexp.MustCompile(`^weight (.+)$`), func(d *i18n.InstanceDetails) string { return d.Weight }},
	{regexp.MustCompile(`^(\d+) keys of metadata$`), func(d *i18n.InstanceDetails) string { return d.Keys }},
	{regexp.MustCompile(`^drained within (.+)$`), func(d *i18n.InstanceDetails) string { return d.DrainedWithin }},
	{regexp.MustCompile(`^offline (.+) later$`), func(d *i18n.InstanceDetails) string { return d.OfflineLater }},
	{regexp.MustCompile(`^enabled true → false$`), func(d *i18n.InstanceDetails) string { return d.Disabled }},
	{regexp.MustCompile(`^enabled false → true$`), func(d *i18n.InstanceDetails) string { return d.Enabled }},
	{regexp.MustCompile(`^healthy true → false$`), func(d *i18n.InstanceDetails) string { return d.BecameUnhealthy }},
	{regexp.MustCompile(`^healthy false → true$`), func(d *i18n.InstanceDetails) string { return d.BecameHealthy }},
	{regexp.MustCompile(`^another instanceId$`), func(d *i18n.InstanceDetails) string { return d.IDChanged }},
	{regexp.MustCompile(`^its node no longer knows the client$`), func(d *i18n.InstanceDetails) string { return d.Unknown }},
	{regexp.MustCompile(`^deregistered on another node$`), func(d *i18n.InstanceDetails) string { return d.DeregisteredElsewhere }},
	{regexp.MustCompile(`^the client came again$`), func(d *i18n.InstanceDetails) string { return d.Reconnected }},
	{regexp.MustCompile(`^node (.+) owns the client now$`), func(d *i18n.InstanceDetails) string { return d.OwnerChanged }},
	{regexp.MustCompile(`^the client went to another server$`), func(d *i18n.InstanceDetails) string { return d.SwitchedServer }},
	{regexp.MustCompile(`^another service registered at its address$`), func(d *i18n.InstanceDetails) string { return d.AddressReused }},
	{regexp.MustCompile(`^the client stopped polling$`), func(d *i18n.InstanceDetails) string { return d.StoppedPolling }},
}

// translate translates text with the first phrase in list that matches it. Without a match, it returns the
// text unchanged and false.
func translate(w *i18n.Words, list []phrase, text string) (string, bool) {
	for _, d := range list {
		if m := d.pattern.FindStringSubmatch(text); m != nil {
			var values []any
			for _, one := range m[1:] {
				values = append(values, translateDetail(w, one))
			}
			return i18n.Fill(d.text(&w.Services.EventDetails), values...), true
		}
	}
	return text, false
}

// translateDetail translates the detail of a registry event: either a sentence or comma-separated parts. It
// stops at the first unknown part because the rest is metadata.
func translateDetail(w *i18n.Words, text string) string {
	if sentence, known := translate(w, sentences, text); known {
		return sentence
	}
	s := &w.Services
	said := strings.Split(text, ", ")
	for i, one := range said {
		switch one {
		case "online":
			said[i] = s.Online
			continue
		case "offline":
			said[i] = s.Offline
			continue
		}
		known := false
		if said[i], known = translate(w, parts, one); !known {
			break
		}
	}
	return strings.Join(said, ", ")
}

func eventState(words *i18n.Words, what naming.HistoryKind) components.State {
	w := &words.Services.EventNames
	switch what {
	case naming.Registered:
		return components.State{Kind: "good", Text: w.Registered}
	case naming.Reregistered:
		return components.State{Kind: "off", Text: w.Reregistered}
	case naming.Unhealthy:
		return components.State{Kind: "bad", Text: w.Unhealthy}
	case naming.Healthy:
		return components.State{Kind: "good", Text: w.Healthy}
	case naming.Removed:
		return components.State{Kind: "off", Text: w.Removed}
	case naming.Probed:
		return components.State{Kind: "off", Text: w.Probed}
	case naming.OverrideSet:
		return components.State{Kind: "off", Text: w.Overridden}
	}
	return components.State{Kind: "good", Text: w.OverrideCleared}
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
	held, err := v.writer.RemovePersistent(v.Ctx.UserContext(), id, v.Ctx.FormValue(fieldShown), v.Ctx.FormValue("othersServe") != "")
	if err != nil {
		return v.refuse(page.InstanceURL(k, id), err)
	}
	i := &held.Instance
	again := url.Values{
		"ip": {i.IP}, "port": {strconv.Itoa(i.Port)}, "cluster": {i.Cluster}, "weight": {formatFloat(i.Weight)}, "enabled": {strconv.FormatBool(i.Enabled)},
		"healthy": {strconv.FormatBool(i.Healthy)}, "metadata": {formatMetadata(i.Metadata)}, "id": {i.ID}, "idForm": {strconv.Itoa(int(i.IDForm))},
	}.Encode()
	undo := []layout.Field{{Name: "ns", Value: k.Namespace}, {Name: "group", Value: k.Group}, {Name: "name", Value: k.Name}, {Name: "again", Value: again}}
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
