package services

import (
	"cmp"
	"fmt"
	"maps"
	"net/netip"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/health"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/views/activity"
	"github.com/nacre-server/nacre/views/clients"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/configs"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/layout"
	views "github.com/nacre-server/nacre/views/services"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/clientview"
	"github.com/nacre-server/nacre/web/console/page/confirm"
	"github.com/nacre-server/nacre/web/console/page/paging"
)

// Values of the query parameter "state".
const (
	onlyHealthy    = "healthy"
	onlyUnhealthy  = "unhealthy"
	onlyOffline    = "offline"
	onlyOverridden = "overridden"
)

// Actions on instances.
const (
	doOffline   = "offline"
	doOnline    = "online"
	doClear     = "clear"
	doDrain     = "drain"
	doUndrain   = "undrain"
	doHealthy   = "healthy"
	doUnhealthy = "unhealthy"
)

const (
	// maxMetadata is the maximum number of metadata entries shown per row.
	maxMetadata = 4
	// defaultDrain is the default drain duration in seconds.
	defaultDrain = 60
)

// instanceRowID encodes an instance ID as the value of a form field.
func instanceRowID(id naming.InstanceID) string {
	return url.Values{"ip": {id.IP}, "port": {strconv.Itoa(id.Port)}, "cluster": {id.Cluster}}.Encode()
}

// parseInstanceID reads an instance ID from form or query values. It returns an Invalid fault if the ID is
// malformed.
func parseInstanceID(value func(string) string) (naming.InstanceID, error) {
	port, err := strconv.Atoi(value("port"))
	id := naming.InstanceID{IP: value("ip"), Port: port, Cluster: cmp.Or(value("cluster"), "DEFAULT")}
	if err != nil || id.IP == "" {
		return id, fault.New(fault.Invalid, "the instance's address or port is missing")
	}
	return id, naming.CheckInstance(&naming.Instance{IP: id.IP, Port: id.Port, Cluster: id.Cluster}, 0)
}

// byInstance compares instances for each sortable column.
var byInstance = map[string]func(a, b *naming.Instance) int{
	"name":    compareAddresses,
	"state":   func(a, b *naming.Instance) int { return cmp.Compare(stateRank(a), stateRank(b)) },
	"cluster": func(a, b *naming.Instance) int { return strings.Compare(a.Cluster, b.Cluster) },
	"weight":  func(a, b *naming.Instance) int { return cmp.Compare(a.Weight, b.Weight) },
}

// compareAddresses sorts IP addresses by their value, so that 10.0.0.2 precedes 10.0.0.10. Host names come first.
func compareAddresses(a, b *naming.Instance) int {
	x, _ := netip.ParseAddr(strings.Trim(a.IP, "[]"))
	y, _ := netip.ParseAddr(strings.Trim(b.IP, "[]"))
	return cmp.Or(x.Compare(y), strings.Compare(a.IP, b.IP), cmp.Compare(a.Port, b.Port))
}

// stateRank sorts unhealthy instances first and offline ones last.
func stateRank(i *naming.Instance) int {
	switch {
	case !i.Enabled:
		return 2
	case i.Healthy:
		return 1
	}
	return 0
}

func (v *instanceView) instances() error {
	s := v.service
	w, k := &v.Words.Services, s.Key
	text, cluster, state, pageNo := strings.TrimSpace(v.Ctx.Query("text")), v.Ctx.Query("cluster"), v.Ctx.Query("state"), paging.Number(v.Ctx, "page")
	all := v.reader.Instances("")
	laid := map[naming.InstanceID]*naming.Override{}
	for _, o := range v.reader.Overrides() {
		laid[o.Of] = o
	}
	clusters := []string{"", w.AllClusters}
	for _, c := range v.reader.Clusters() {
		clusters = append(clusters, c.Name, c.Name)
	}
	shown := slices.DeleteFunc(slices.Clone(all), func(i *naming.Instance) bool {
		return cluster != "" && i.Cluster != cluster || !v.inState(i, state, laid[i.Of()]) || !instanceContains(i, text)
	})
	q := url.Values{"ns": {k.Namespace}, "group": {k.Group}, "name": {k.Name}, "text": {text}, "cluster": {cluster}, "state": {state}}
	order := paging.OrderOf(v.Ctx, page.PathService, q, slices.Collect(maps.Keys(byInstance))...)
	slices.SortStableFunc(shown, compareAddresses)
	paging.SortBy(order, shown, byInstance)
	head, gone := v.head(&s, page.PathService)
	m := views.Instances{
		Head: head, Live: clients.Refresh{URL: v.Here(), IntervalMs: page.PaceWarm, AlsoSelector: "#service-state", MissingNodes: v.AbsentNodes(gone)},
		Pager: paging.ShortLinks(v.Request, page.PathService, q, pageNo, len(shown)), Hold: v.hold(),
		CanWrite: v.canWrite(k), Action: pathInstances, Hidden: keyFields(k, [2]string{"back", v.Here()}), DrainOver: strconv.Itoa(defaultDrain),
		Filter: views.Filter{
			Action: page.PathService, Hidden: keyFields(k, [2]string{"sort", order.Value()}),
			Text: components.Field{Name: "text", Label: w.FilterInstances, Value: text},
			Choices: []views.Select{{Name: "state", Label: w.State,
				Options: options(state, "", w.AnyState, onlyHealthy, w.Healthy, onlyUnhealthy, w.Unhealthy,
					onlyOffline, w.Offline, onlyOverridden, w.Overridden)}},
		},
		Empty: components.Empty{Icon: "services", Title: w.NoInstanceYet, Text: w.NoInstanceYetText, Href: page.PathConnect, Action: w.EmptyAction},
	}
	// Only offer the cluster filter if there are several clusters. `clusters` contains two strings for each cluster
	// and two for the option "all clusters".
	if m.Has.Cluster = len(clusters) > 4; m.Has.Cluster {
		m.Filter.Choices = append(m.Filter.Choices, views.Select{Name: "cluster", Label: w.Cluster, Options: options(cluster, clusters...)})
	}
	if len(all) > 0 {
		m.Empty = components.Empty{Icon: "search", Title: w.NoInstanceFound, Text: w.NoInstanceFoundText,
			Href: page.ServiceURL(page.PathService, k), Action: w.ClearFilter}
	} else if v.problems()[k].Lost > 0 {
		m.Empty = components.Empty{Icon: "warning", Title: w.NoInstances, Text: v.problems().Note(v.Request, &v.service),
			Href: page.ServiceURL(pathActivity, k), Action: activity.TextsIn(v.Words).Investigate}
	}
	v.addInstances(&m, k, paging.Rows(shown, pageNo))
	m.Columns = []components.Column{order.Column("name", w.Instance, ""), order.Column("state", w.State, "")}
	add := func(there bool, c components.Column) {
		if there {
			m.Columns = append(m.Columns, c)
		}
	}
	add(m.Has.Cluster, order.Column("cluster", w.Cluster, ""))
	add(true, order.Column("weight", w.Weight, "number"))
	add(m.Has.Metadata, components.Column{Text: w.Metadata})
	add(true, components.Column{Text: w.RegisteredBy})
	add(true, components.Column{Text: w.Since})
	add(m.Has.Heartbeat, components.Column{Text: w.LastBeat})
	return v.Render(views.InstancesPage(m))
}

func instanceContains(i *naming.Instance, text string) bool {
	return text == "" || containsFold(text, i.Of().String()) || containsFold(text, i.IP) || slices.ContainsFunc(i.Metadata,
		func(p naming.Pair) bool { return containsFold(text, p.Key+"="+p.Value) })
}

// addInstances adds the rows of a page.
func (v *instanceView) addInstances(m *views.Instances, k naming.Key, rows []*naming.Instance) {
	ids := make([]naming.InstanceID, len(rows))
	for n, i := range rows {
		ids[n] = i.Of()
	}
	whys := v.reader.Diagnose(v.Ctx.UserContext(), ids...)
	registrants := map[string]clients.ClientInfo{} // by client ID
	for n, i := range rows {
		r := v.instanceRow(k, i, &whys[n], registrants)
		m.Rows = append(m.Rows, r)
		m.Has.Metadata, m.Has.Heartbeat = m.Has.Metadata || r.Metadata != "", m.Has.Heartbeat || r.LastHeartbeat.Relative != ""
	}
}

func (v *instanceView) instanceRow(k naming.Key, i *naming.Instance, why *naming.Diagnosis, registrants map[string]clients.ClientInfo) views.Instance {
	w, id := &v.Words.Services, i.Of()
	name := id.Address()
	r := views.Instance{
		ID: instanceRowID(id), Href: page.InstanceURL(k, id), Name: name, SelectLabel: i18n.Fill(v.Words.Parts.SelectRow, name),
		Cluster: i.Cluster, ClusterHref: page.ServiceURL(pathServiceCluster, k, "cluster", i.Cluster), Weight: formatFloat(i.Weight), Metadata: v.shortMetadata(i.Metadata),
		Registered: v.RecentMoment(why.SinceMs), LastHeartbeat: v.RecentMoment(why.LastBeatMs), Action: doOffline, Button: w.TakeOffline, Label: i18n.Fill(w.TakeOfflineOf, name),
	}
	r.State, r.Note = v.instanceState(i, why)
	if !i.Enabled {
		r.Action, r.Button, r.Label = doOnline, w.TakeOnline, i18n.Fill(w.TakeOnlineOf, name)
	}
	if why.Registered != nil && why.Registered.Weight != i.Weight {
		r.RegisteredWeight = i18n.Fill(w.RegisteredWeight, formatFloat(why.Registered.Weight))
	}
	if p := v.persistent(i); p != nil {
		r.Client, r.Registered = v.Subject(p.User, p.IP), v.RecentMoment(p.ModifiedMs)
		return r
	}
	who, ok := registrants[why.ClientID]
	if !ok {
		who = clients.ClientInfo{Name: withoutKind(why.ClientID), Href: page.ClientURL(why.ClientID)}
		if c, known := v.client(why.ClientID); known {
			who = clientview.Registered(v.Request, &c.Client)
		}
		registrants[why.ClientID] = who
	}
	r.Client, r.ClientHref, r.ClientNote = who.Name, who.Href, strings.TrimSpace(who.Transport+" "+who.SDK)
	return r
}

// shortMetadata returns the first metadata entries of an instance on one line. It skips entries that client
// libraries set.
func (v *instanceView) shortMetadata(m naming.Metadata) string {
	own := slices.DeleteFunc(slices.Clone(m), func(p naming.Pair) bool { return strings.HasPrefix(p.Key, "preserved.") })
	var list []string
	for _, p := range own[:min(len(own), maxMetadata)] {
		list = append(list, p.Key+"="+p.Value)
	}
	if n := len(own) - maxMetadata; n > 0 {
		list = append(list, i18n.Fill(v.Words.Services.MetadataMore, v.Count(n)))
	}
	return strings.Join(list, ", ")
}

// instanceState returns the state of an instance. `note` explains why the instance is unhealthy, or names the user
// who overrode its settings.
func (v *instanceView) instanceState(i *naming.Instance, why *naming.Diagnosis) (state components.State, note string) {
	w, o, drain, drained := &v.Words.Services, why.Override, "", false
	if o != nil {
		note = v.changedBy(w.ChangedBy, o.User, o.IP, o.AtMs)
		drain, drained = v.drainState(o)
	}
	switch {
	case !i.Enabled && drained:
		return components.State{Kind: "off", Text: v.changedBy(w.DrainedBy, o.User, o.IP, o.AtMs)}, ""
	case !i.Enabled && o != nil && o.Enabled != nil:
		return components.State{Kind: "off", Text: v.changedBy(w.OfflineBy, o.User, o.IP, o.AtMs)}, ""
	case !i.Enabled:
		return components.State{Kind: "off", Text: w.Offline}, w.OfflineItself
	case !i.Healthy:
		return components.State{Kind: "bad", Text: w.Unhealthy}, v.unhealthyReason(why.Notes)
	case v.judged(i) == health.Failing:
		return components.State{Kind: "bad", Text: activity.TextsIn(v.Words).Failing}, activity.TextsIn(v.Words).FailingNote
	case v.judged(i) == health.Unknown:
		return components.State{Kind: "off", Text: v.Words.Clients.Unknown}, activity.TextsIn(v.Words).UnknownNote
	case drain != "":
		return components.State{Kind: "wait", Text: drain}, ""
	}
	return components.State{Kind: "good", Text: w.Healthy}, note
}

// unhealthyReason returns the latest probe result or the reason why the instance became unhealthy, followed
// by the time. It returns "" if the reason is unknown.
func (v *instanceView) unhealthyReason(notes []naming.HistoryEntry) string {
	for _, n := range slices.Backward(notes) {
		if n.Detail != "" && (n.What == naming.Unhealthy || n.What == naming.Probed || n.What == naming.Registered) {
			return translateDetail(v.Words, n.Detail) + ", " + v.RecentMoment(n.AtMs).Relative
		}
	}
	return ""
}

// persistent returns the stored record of a persistent instance, nil for an ephemeral one.
func (v *instanceView) persistent(i *naming.Instance) *naming.Persistent {
	if i == nil || i.Ephemeral {
		return nil
	}
	return v.reader.Persistent(i.IP, i.Port)
}

// drainState describes when a draining instance goes offline, "" if the instance isn't draining. drained
// reports whether the drain has finished.
func (v *instanceView) drainState(o *naming.Override) (text string, drained bool) {
	switch left := o.Drain.OfflineMs - v.Ops.Services.DrainTime(o); {
	case o.Drain == naming.Drain{}:
		return "", false
	case left <= 0:
		return "", true
	default:
		return i18n.Fill(v.Words.Services.DrainingUntil, v.Words.Time.For(time.Duration(left)*time.Millisecond)), false
	}
}

// stillServing describes how many instances of a service would still serve requests if the given ones were taken offline.
func (v *instanceView) stillServing(without ...naming.InstanceID) (text string, count int) {
	for _, i := range v.reader.Instances("") {
		if i.Enabled && i.Healthy && !slices.Contains(without, i.Of()) {
			count++
		}
	}
	w := &v.Words.Services
	switch count {
	case 0:
		return w.NoneServing, 0
	case 1:
		return w.OneServing, 1
	}
	return i18n.Fill(w.KeepServing, v.Count(count)), count
}

// override contains the values an operator sets for an instance. A nil field keeps the registered value.
type override struct {
	enabled  *bool
	weight   *float64
	metadata naming.Metadata
	drain    *naming.Drain
	less     bool // the override expires soon after the instance is removed
}

func overrideOf(o *naming.Override) override {
	if o == nil {
		return override{}
	}
	return override{enabled: o.Enabled, weight: o.Weight, metadata: o.Metadata}
}

// setOverride replaces the override of an instance. A running drain continues unless stopDrain is set.
func (v *instanceView) setOverride(id naming.InstanceID, want override, stopDrain bool) error {
	if v.reader.Override(id) == nil && want.enabled == nil && want.weight == nil && len(want.metadata) == 0 && want.drain == nil {
		return nil
	}
	return v.writer.SetOverride(v.Ctx.UserContext(), id, naming.Patch{
		Exact: true, StopDrain: stopDrain, Enabled: want.enabled, Weight: want.weight, Metadata: want.metadata, Drain: want.drain, Temporary: want.less,
	})
}

// undoState encodes the current override of an instance, for the undo form of the next change.
func (v *instanceView) undoState(id naming.InstanceID) string {
	o := v.reader.Override(id)
	was := overrideOf(o)
	q := url.Values{"ip": {id.IP}, "port": {strconv.Itoa(id.Port)}, "cluster": {id.Cluster}}
	if was.enabled != nil {
		q.Set("enabled", strconv.FormatBool(*was.enabled))
	}
	if was.weight != nil {
		q.Set("weight", formatFloat(*was.weight))
	}
	if len(was.metadata) > 0 {
		q.Set("metadata", formatMetadata(was.metadata))
	}
	if o != nil && o.Drain != (naming.Drain{}) {
		d := v.Ops.Services.LocalDrain(o)
		q.Set("drain", fmt.Sprint(d.FromMs, " ", d.UntilMs, " ", d.OfflineMs))
	}
	if o != nil && o.Brief {
		q.Set("brief", "true")
	}
	return q.Encode()
}

// parseDrain parses a drain encoded by undoState. It returns nil for "", and an Invalid fault if the text is
// malformed.
func parseDrain(text string) (*naming.Drain, error) {
	if text == "" {
		return nil, nil
	}
	d := new(naming.Drain)
	if _, err := fmt.Sscan(text, &d.FromMs, &d.UntilMs, &d.OfflineMs); err != nil {
		return nil, fault.Wrap(fault.Invalid, err, "invalid form data")
	}
	return d, nil
}

// undo restores previous overrides or a removed persistent instance.
func (v *instanceView) undo() error {
	k := v.key
	w, to := &v.Words.Services, page.ServiceURL(page.PathService, k)
	if again := v.Ctx.FormValue("again"); again != "" {
		i, err := v.removedInstance(again)
		if err == nil {
			err = v.writer.Register(v.Ctx.UserContext(), i, false)
		}
		if err != nil {
			return err
		}
		return v.Done(to, i18n.Fill(w.Restored, i.Of().Address()), "")
	}
	list := v.Values("was")
	if len(list) == 0 {
		return fault.New(fault.Invalid, "invalid form data")
	}
	for _, was := range list {
		q, err := url.ParseQuery(was)
		if err != nil {
			return fault.Wrap(fault.Invalid, err, "invalid form data")
		}
		id, err := parseInstanceID(q.Get)
		if err != nil {
			return err
		}
		want, wrong := v.readOverride(q.Get)
		if len(wrong) > 0 {
			return fault.New(fault.Invalid, "invalid form data")
		}
		want.less = q.Has("brief")
		if want.drain, err = parseDrain(q.Get("drain")); err != nil {
			return err
		}
		if err := v.setOverride(id, want, want.drain == nil); err != nil {
			return err
		}
	}
	return v.Done(v.BackOr(to), w.Undone, "")
}

// readOverride reads an override from form values and returns the errors by field.
func (v *instanceView) readOverride(value func(string) string) (want override, wrong fieldErrors) {
	wrong = fieldErrors{}
	switch value("enabled") {
	case "true", "false":
		is := value("enabled") == "true"
		want.enabled = &is
	}
	if text := strings.TrimSpace(value("weight")); text != "" {
		n, err := strconv.ParseFloat(text, 64)
		if err != nil || naming.CheckWeight(n) != nil {
			wrong["weight"] = v.Words.Services.WeightBad
		}
		want.weight = &n
	}
	want.metadata, wrong = v.readMetadata(value("metadata"), wrong)
	return want, wrong
}

// changeInstances applies an action to the selected instances. Taking instances offline or draining them needs a
// confirmation if no healthy instance would be left in a protected namespace, and a typed one if there are too many
// instances to undo the change.
func (v *instanceView) changeInstances() error {
	k := v.key
	do := v.Ctx.FormValue("do")
	over, wait, err := v.drainTimes(do)
	if err != nil {
		return err
	}
	var ids []naming.InstanceID
	for _, row := range v.Values("row") {
		q, err := url.ParseQuery(row)
		if err != nil {
			return fault.Wrap(fault.Invalid, err, "invalid form data")
		}
		id, err := parseInstanceID(q.Get)
		if err != nil {
			return err
		}
		ids = append(ids, id)
	}
	back := v.BackOr(page.ServiceURL(page.PathService, k))
	if len(ids) == 0 {
		return v.Redirect(back)
	}
	done := page.Flash{Text: v.doneText(do, ids), To: pathInstanceUndo}
	if do != doUndrain && do != doHealthy && do != doUnhealthy {
		done.Undo = []layout.Field{{Name: "ns", Value: k.Namespace}, {Name: "group", Value: k.Group},
			{Name: "name", Value: k.Name}, {Name: "back", Value: back}}
		for _, id := range ids {
			done.Undo = append(done.Undo, layout.Field{Name: "was", Value: v.undoState(id)})
		}
	}
	if do == doOffline || do == doDrain {
		typed := ""
		text, left := v.stillServing(ids...)
		done.Text += " " + text + " " + v.Words.Services.CallersCache
		if !done.Fits() { // too many instances for the undo form
			typed = strconv.Itoa(len(ids))
		}
		if v.Ctx.FormValue("typed") != typed && typed != "" || left == 0 && v.IsProtected(k.Namespace) && v.Ctx.FormValue("sure") == "" {
			return v.confirmInstances(k, ids, do, back, typed, text)
		}
	}
	if confirm.WantsDialog(v.Request) {
		return confirm.NoDialog(v.Request)
	}
	for _, id := range ids {
		if err := v.apply(id, do, over, wait); err != nil {
			return err
		}
	}
	return v.DoneWith(back, done)
}

// confirmInstances shows the dialog or page that confirms an action. `stays` describes which
// instances keep serving.
func (v *instanceView) confirmInstances(k naming.Key, ids []naming.InstanceID, do, back, typed, stays string) error {
	w, name := &v.Words.Services, ids[0].Address()
	title, lead, button := i18n.Fill(w.TakeOfflineOf, name), w.OfflineText, w.TakeOffline
	if do == doDrain {
		title, lead, button = i18n.Fill(w.DrainOf, name), w.DrainText, w.DrainButton
	}
	if many := v.Count(len(ids)); len(ids) > 1 && do == doDrain {
		title = i18n.Fill(w.DrainMany, many)
	} else if len(ids) > 1 {
		title = i18n.Fill(w.OfflineMany, many)
	}
	hidden := keyFields(k, [2]string{"do", do}, [2]string{"over", v.Ctx.FormValue("over")}, [2]string{"wait", v.Ctx.FormValue("wait")}, [2]string{"back", back}, [2]string{"sure", "1"})
	button = confirm.Named(v.Request, k.Namespace, button)
	crumbs := v.crumbs(k.Namespace, k.Group, title)
	m := views.FormPage{
		Page: v.Frame(title, page.PathServices), Title: title, Lead: stays + " " + lead,
		Crumbs: slices.Insert(crumbs, len(crumbs)-1, components.Crumb{Href: page.ServiceURL(page.PathService, k), Text: k.Name}),
		Form:   views.Form{Action: pathInstances, Button: button, CSRF: v.CSRF(), Cancel: v.Words.Parts.Cancel, Back: back},
	}
	if typed != "" {
		m.Form.Fields = []views.FormField{{Field: *confirm.TypedField(v.Request, typed)}}
	}
	for _, id := range ids {
		hidden, m.Targets = append(hidden, [2]string{"row", instanceRowID(id)}), append(m.Targets, id.Address())
	}
	if confirm.WantsDialog(v.Request) {
		c := components.Confirm{Title: title, Text: lead, Unaffected: stays, Action: pathInstances, Button: button, Hidden: hidden, RequiredText: typed}
		if len(ids) > 1 {
			c.Items = m.Targets
		}
		return confirm.Dialog(v.Request, c)
	}
	if m.Form.Hidden = hidden; v.Ctx.FormValue("typed") != "" {
		m.Form.Problem = i18n.Fill(configs.TextsIn(v.Words).ConfirmMismatch, typed)
		v.Ctx.Status(fiber.StatusBadRequest)
	}
	return v.Render(views.FormOnly(m))
}

// drainTimes reads two durations in seconds from the form: how long the drain takes, and how long the
// instances stay online afterwards. It returns an Invalid fault if a value is malformed.
func (v *instanceView) drainTimes(do string) (over, wait time.Duration, err error) {
	if do != doDrain {
		return 0, 0, nil
	}
	read := func(name, fallback string) time.Duration {
		n, bad := strconv.ParseInt(cmp.Or(strings.TrimSpace(v.Ctx.FormValue(name)), fallback), 10, 32)
		if bad != nil || n < 0 || n > 604_800 {
			err = fault.New(fault.Invalid, "%s", v.Words.Services.DrainBad)
		}
		return time.Duration(n) * time.Second
	}
	return read("over", strconv.Itoa(defaultDrain)), read("wait", "0"), err
}

func (v *instanceView) apply(id naming.InstanceID, do string, over, wait time.Duration) error {
	ctx := v.Ctx.UserContext()
	switch do {
	case doOffline:
		off := false
		return v.writer.SetOverride(ctx, id, naming.Patch{Enabled: &off})
	case doOnline:
		return v.takeOnline(id)
	case doClear:
		_, err := v.writer.ClearOverride(ctx, id)
		return err
	case doDrain:
		return v.writer.Drain(ctx, id, over, wait)
	case doUndrain:
		_, err := v.writer.StopDrain(ctx, id)
		return err
	case doHealthy, doUnhealthy:
		return v.writer.SetHealth(ctx, id, do == doHealthy)
	}
	return fault.New(fault.Invalid, "invalid form data")
}

// takeOnline removes the offline override and stops draining. If the instance registered itself as offline, a
// new override makes it online.
func (v *instanceView) takeOnline(id naming.InstanceID) error {
	want := overrideOf(v.reader.Override(id))
	want.enabled, want.less = nil, true
	if own := v.reader.Registered(id); own != nil && !own.Enabled {
		on := true
		want.enabled, want.less = &on, false
	}
	return v.setOverride(id, want, true)
}

func (v *instanceView) doneText(do string, ids []naming.InstanceID) string {
	w := &v.Words.Services
	one, many := "", ""
	switch do {
	case doOffline:
		one, many = w.IsOffline, w.ManyOffline
	case doOnline:
		one, many = w.IsOnline, w.ManyOnline
	case doClear:
		one, many = w.OverrideCleared, w.ManyReset
	case doDrain:
		one, many = w.Draining, w.ManyDrain
	case doUndrain:
		return w.DrainStopped
	default:
		one, many = w.HealthUpdated, w.HealthUpdated
	}
	if len(ids) == 1 {
		return i18n.Fill(one, ids[0].Address())
	}
	return i18n.Fill(many, v.Count(len(ids)))
}
