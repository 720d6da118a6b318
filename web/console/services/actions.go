package services

import (
	"cmp"
	"fmt"
	"math"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/features/applications"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/configs"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/layout"
	views "github.com/nacre-server/nacre/views/services"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/confirm"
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

// defaultDrain is the default drain duration in seconds.
const defaultDrain = 60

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

// persistent returns the stored record of a persistent instance, nil for an ephemeral one.
func (v *instanceView) persistent(i *naming.Instance) *naming.Persistent {
	if i == nil || i.Ephemeral {
		return nil
	}
	return v.reader.Persistent(i.IP, i.Port)
}

// stillServing counts the instances of a service that would serve if the given ones were taken offline.
func (v *instanceView) stillServing(without ...naming.InstanceID) (count int) {
	for _, i := range v.reader.Instances("") {
		if i.Enabled && i.Healthy && !slices.Contains(without, i.Of()) {
			count++
		}
	}
	return count
}

func (v *view) servingText(count int) string {
	if count == 0 {
		return v.Words.Services.NoneServing
	}
	return i18n.Fill(v.Words.Services.KeepServing, v.Count(count))
}

// override contains the values an operator sets for an instance. A nil field keeps the registered value.
type override struct {
	enabled   *bool
	weight    *float64
	metadata  naming.Metadata
	drain     *naming.Drain
	temporary bool // the override expires soon after the instance is removed
}

func overrideOf(o *naming.Override) override {
	if o == nil {
		return override{}
	}
	return override{enabled: o.Enabled, weight: o.Weight, metadata: o.Metadata}
}

// setOverride replaces the override of an instance. A running drain continues unless stopDrain is set.
func (v *instanceView) setOverride(id naming.InstanceID, want override, stopDrain bool) error {
	keepsValues := want.enabled == nil && want.weight == nil && len(want.metadata) == 0
	if keepsValues && want.drain == nil && v.reader.Override(id) == nil {
		return nil
	}
	return v.writer.SetOverride(v.Ctx.UserContext(), id, naming.Patch{
		Exact: true, StopDrain: stopDrain, Enabled: want.enabled, Weight: want.weight, Metadata: want.metadata, Drain: want.drain, Temporary: want.temporary,
	})
}

// undoState encodes the current override of an instance, for the undo form of the next change.
func (v *instanceView) undoState(id naming.InstanceID) string {
	o := v.reader.Override(id)
	was := overrideOf(o)
	q := url.Values{"ip": {id.IP}, "port": {strconv.Itoa(id.Port)}, "cluster": {id.Cluster}}
	if v.formKey() != v.key {
		q["service"] = []string{v.key.Namespace, v.key.Group, v.key.Name}
	}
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
		want.temporary = q.Has("brief")
		if want.drain, err = parseDrain(q.Get("drain")); err != nil {
			return err
		}
		in := v
		if s := q["service"]; len(s) == 3 {
			if in, err = v.writerOf(naming.Key{Namespace: s[0], Group: s[1], Name: s[2]}); err != nil {
				return err
			}
		}
		if err := in.setOverride(id, want, want.drain == nil); err != nil {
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

// writerOf returns a view for changing the instances of the service k, which may differ from the service in the form. It
// fails if the user may not change that service.
func (v *instanceView) writerOf(k naming.Key) (*instanceView, error) {
	other := &instanceView{&view{Request: v.Request, key: k}}
	return other, other.change()
}

// target has the instances that the user has selected in one service. The embedded instanceView applies actions to that
// service.
type target struct {
	*instanceView
	ids []naming.InstanceID
}

// selection returns the instances that the user has selected, and the services in which to change them. Normally, that is only the
// service in the form. If the form names an application, it is every service in which the application has registered these
// instances. selection fails unless the user may change all of the application's services in the instances' namespaces.
func (v *instanceView) selection() (ids []naming.InstanceID, targets []target, _ error) {
	byNamespace := make(map[string][]naming.InstanceID)
	for _, row := range v.Values("row") {
		q, err := url.ParseQuery(row)
		if err != nil {
			return nil, nil, fault.Wrap(fault.Invalid, err, "invalid form data")
		}
		id, err := parseInstanceID(q.Get)
		if err != nil {
			return nil, nil, err
		}
		namespace := cmp.Or(q.Get("ns"), v.key.Namespace)
		ids, byNamespace[namespace] = append(ids, id), append(byNamespace[namespace], id)
	}
	app := v.Ctx.FormValue("app")
	if app == "" {
		return ids, []target{{v, ids}}, nil
	}
	// Nodes that don't respond are ignored, because every node has copies of all instances.
	apps, _ := applications.List(v.Ctx.UserContext(), v.Ops, v.Caller(), "", v.problems())
	for _, k := range (&fleet{apps: apps}).named(app).Provides {
		if byNamespace[k.Namespace] == nil {
			continue
		}
		in, err := v.writerOf(k)
		if err != nil {
			return nil, nil, err
		}
		registered := slices.DeleteFunc(slices.Clone(byNamespace[k.Namespace]), func(id naming.InstanceID) bool { return in.reader.Instance(id) == nil })
		if len(registered) > 0 {
			targets = append(targets, target{in, registered})
		}
	}
	if len(ids) > 0 && targets == nil {
		return nil, nil, fault.New(fault.NotFound, "the selected instances of %.100s are no longer registered", app)
	}
	return ids, targets, nil
}

// changeInstances applies an action to the selected instances. Taking instances offline or draining them needs a
// confirmation if a service in a protected namespace would have no healthy instance left. If one of these two actions
// affects too many instances to offer Undo, the user must confirm by typing their number.
func (v *instanceView) changeInstances() error {
	k, do := v.key, v.Ctx.FormValue("do")
	over, wait, err := v.drainTimes(do)
	if err != nil {
		return err
	}
	ids, targets, err := v.selection()
	if err != nil {
		return err
	}
	back := v.BackOr(page.ServiceURL(page.PathService, k))
	if len(ids) == 0 {
		return v.Redirect(back)
	}
	done := page.Flash{Text: v.doneText(do, ids), To: pathInstanceUndo}
	if do != doUndrain && do != doHealthy && do != doUnhealthy {
		done.Undo = []layout.Field{{Name: "ns", Value: k.Namespace}, {Name: "group", Value: k.Group},
			{Name: "name", Value: k.Name}, {Name: "back", Value: back}}
		for _, t := range targets {
			for _, id := range t.ids {
				done.Undo = append(done.Undo, layout.Field{Name: "was", Value: t.undoState(id)})
			}
		}
	}
	if do == doOffline || do == doDrain {
		left, emptied := leftServing(targets)
		stays, typed := v.servingText(left), ""
		done.Text += " " + stays + " " + v.Words.Services.CallersCache
		// If the data for Undo doesn't fit into a cookie, the user must confirm by typing the number of instances. A
		// single instance is exempt, because its row has a button that takes it online again.
		if len(ids) > 1 && !done.Fits() {
			typed = strconv.Itoa(len(ids))
		}
		needsTyping := typed != "" && v.Ctx.FormValue("typed") != typed
		if needsTyping || emptied != "" && v.Ctx.FormValue("sure") == "" {
			return v.confirmInstances(cmp.Or(emptied, targets[0].key.Namespace), ids, do, back, typed, stays)
		}
	}
	if confirm.WantsDialog(v.Request) {
		return confirm.NoDialog(v.Request)
	}
	for _, t := range targets {
		for _, id := range t.ids {
			if err := t.apply(id, do, over, wait); err != nil {
				return err
			}
		}
	}
	return v.DoneWith(back, done)
}

// leftServing computes what remains if the selected instances go offline. `fewest` is the lowest number of serving
// instances that any affected service keeps. `emptied` is a protected namespace in which a service would keep no instance,
// or "" if there is none.
func leftServing(targets []target) (fewest int, emptied string) {
	fewest = math.MaxInt
	for _, t := range targets {
		left := t.stillServing(t.ids...)
		fewest = min(fewest, left)
		if left == 0 && t.IsProtected(t.key.Namespace) {
			emptied = t.key.Namespace
		}
	}
	return fewest, emptied
}

// confirmInstances shows the dialog or page that confirms an action in a namespace. `stays` describes which instances keep
// serving.
func (v *instanceView) confirmInstances(namespace string, ids []naming.InstanceID, do, back, typed, stays string) error {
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
	hidden := keyFields(v.key, [2]string{"back", back}, [2]string{"sure", "1"})
	for _, field := range []string{"do", "over", "wait", "app", "row"} {
		for _, value := range v.Values(field) {
			hidden = append(hidden, [2]string{field, value})
		}
	}
	button = confirm.Named(v.Request, namespace, button)
	m := views.FormPage{
		Page: v.Frame(title, page.PathServices), Title: title, Lead: stays + " " + lead, Crumbs: v.crumbs(v.key),
		Form: views.Form{Action: pathInstances, Button: button, CSRF: v.CSRF(), Cancel: v.Words.Parts.Cancel, Back: back},
	}
	if typed != "" {
		m.Form.Fields = []views.FormField{{Field: *confirm.TypedField(v.Request, typed)}}
	}
	for _, id := range ids {
		m.Targets = append(m.Targets, id.Address())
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
	want.enabled, want.temporary = nil, true
	if own := v.reader.Registered(id); own != nil && !own.Enabled {
		on := true
		want.enabled, want.temporary = &on, false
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
