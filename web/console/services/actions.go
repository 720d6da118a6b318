package services

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/configs"
	"github.com/nacre-server/nacre/views/i18n"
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

// fieldSure is the hidden field of a confirmation which has said that no other instance is serving.
const fieldSure = "sure"

// persistent returns the stored record of a persistent instance, nil for an ephemeral one.
func (v *instanceView) persistent(i *naming.Instance) *naming.Persistent {
	if i == nil || i.Ephemeral {
		return nil
	}
	return v.reader.Persistent(i.IP, i.Port)
}

func (v *view) servingText(count int) string {
	if count == 0 {
		return v.Words.Services.NoneServing
	}
	return i18n.Fill(v.Words.Services.KeepServing, v.Count(count))
}

// isSure reports whether the user has confirmed that a service may lose its last serving instance.
func (v *instanceView) isSure() bool { return v.Ctx.FormValue(fieldSure) != "" }

// editInstances takes instances to their goals, if they are as the form showed them.
func (v *instanceView) editInstances(goals []ops.InstanceGoal, dryRun bool) (ops.InstanceResult, error) {
	options := ops.InstanceOptions{Shown: v.Ctx.FormValue(fieldShown), DryRun: dryRun}
	return v.Ops.Services.EditInstances(v.Ctx.UserContext(), v.Caller(), goals, options)
}

// refuse shows the current state at `back` if err means that the user saw an earlier one. It returns other errors.
func (v *view) refuse(back string, err error) error {
	if code := fault.CodeOf(err); code != ops.CodeNotAsShown && code != ops.CodeLastInstance {
		return err
	}
	if confirm.WantsDialog(v.Request) {
		return confirm.NoDialog(v.Request) // the submission that follows shows the message
	}
	return v.DoneWith(back, page.Flash{Text: v.Words.Services.NotAsShown, Bad: true})
}

// goalOf returns the goal of an action. It returns an Invalid fault if the action is unknown, or can't use the durations in the form.
func (v *instanceView) goalOf(do string) (naming.Goal, error) {
	ramp, err := v.readRamp(do)
	if err != nil {
		return naming.Goal{}, err
	}
	switch do {
	case doOffline:
		return ops.Offline(), nil
	case doOnline:
		return ops.Online(naming.Patch{}), nil
	case doClear:
		return naming.Goal{Clear: true}, nil
	case doDrain:
		return naming.Goal{Ramp: &ramp}, nil
	case doUndrain:
		return ops.StopDrain(), nil
	case doHealthy, doUnhealthy:
		return naming.Goal{}, nil // the health is no override; see setHealth
	}
	return naming.Goal{}, errFormInvalid
}

// changeInstances applies an action to the selected instances. It needs a confirmation if a service in a protected namespace
// would keep no serving instance. If too many instances go offline to offer Undo, the user must confirm by typing their number.
func (v *instanceView) changeInstances() error {
	do, back := v.Ctx.FormValue("do"), v.BackOr(page.ServiceURL(page.PathService, v.key))
	goal, err := v.goalOf(do)
	if err != nil {
		return err
	}
	// A table's form only names a goal for its rows. The answer to a question applies to the state that the question showed.
	isAnswer := v.isSure() || v.Ctx.FormValue("typed") != ""
	if _, err := v.Condition(fieldShown); isAnswer && err != nil {
		return err
	}
	ids, goals, err := v.selection(goal)
	switch {
	case err != nil:
		return err
	case len(ids) == 0:
		return v.Redirect(back)
	case do == doHealthy || do == doUnhealthy:
		return v.setHealth(goals, do == doHealthy, back)
	}
	q := v.questionOf(do, ids)
	q.plan, err = v.editInstances(goals, true)
	// A single instance needs no typing, because its row has a button that brings it online again.
	if done := v.doneMessage(do, ids, back, q.plan); len(ids) > 1 && takesOffline(do) && !done.Fits() {
		q.typed = strconv.Itoa(len(ids))
	}
	needsTyping := q.typed != "" && v.Ctx.FormValue("typed") != q.typed
	if err == nil && !needsTyping {
		if confirm.WantsDialog(v.Request) {
			return confirm.NoDialog(v.Request)
		}
		q.plan, err = v.editInstances(goals, false)
	}
	switch {
	case fault.CodeOf(err) == ops.CodeLastInstance, err == nil && needsTyping:
		return v.confirmInstances(q, back)
	case err != nil:
		return v.refuse(back, err)
	}
	return v.DoneWith(back, v.doneMessage(do, ids, back, q.plan))
}

// resetInstance is changeInstances for the buttons of an instance's page that discard a part of the override that the page shows.
func (v *instanceView) resetInstance() error {
	if _, err := v.Condition(fieldShown); err != nil {
		return err
	}
	return v.changeInstances()
}

func takesOffline(do string) bool { return do == doOffline || do == doDrain }

func (v *instanceView) doneMessage(do string, ids []naming.InstanceID, back string, result ops.InstanceResult) page.Flash {
	text := joinSentences(v.doneText(do, ids), v.servicesText(ids, result.Edits))
	if takesOffline(do) {
		text += " " + v.servingText(v.keepServing(result.Edits))
	}
	if do == doUndrain {
		return page.Flash{Text: text}
	}
	return v.withUndo(text, back, result.Edits)
}

// servicesText says in how many services a change applies, or in which one if the form has asked for only that. It returns "" if each
// instance has one service.
func (v *instanceView) servicesText(ids []naming.InstanceID, edits []naming.Edit) string {
	switch w := views.InstanceTextsIn(v.Words); {
	case v.Ctx.FormValue(fieldOnly) != "" && len(edits) == 1:
		return i18n.Fill(w.OnlyService, edits[0].Key.Name)
	case len(ids) == 1 && len(edits) > 1:
		return i18n.Fill(w.AllServices, v.Count(len(edits)))
	}
	return ""
}

// keepServing returns how many other instances keep serving after the edits, in the service that has the fewest.
func (v *instanceView) keepServing(edits []naming.Edit) int {
	leaving := make([]ops.InstanceGoal, len(edits))
	for n := range edits {
		leaving[n] = ops.InstanceGoal{Key: edits[n].Key, ID: edits[n].ID}
	}
	return v.Ops.Services.Visible(v.Caller()).KeepServing(leaving, v.problems())
}

func (v *instanceView) setHealth(targets []ops.InstanceGoal, healthy bool, back string) error {
	if confirm.WantsDialog(v.Request) {
		return confirm.NoDialog(v.Request)
	}
	var ids []naming.InstanceID
	for _, t := range targets {
		service, err := v.Ops.Services.Change(v.Caller(), t.Key)
		if err == nil {
			err = service.SetHealth(v.Ctx.UserContext(), t.ID, healthy)
		}
		if err != nil {
			return err
		}
		if !slices.Contains(ids, t.ID) {
			ids = append(ids, t.ID)
		}
	}
	return v.Done(back, v.doneText(doHealthy, ids), "")
}

// question is the confirmation of a change of instances.
type question struct {
	action, title, lead, button string
	ids                         []naming.InstanceID
	plan                        ops.InstanceResult
	// typed is the text that the user must type, or "".
	typed string
}

func (v *instanceView) questionOf(do string, ids []naming.InstanceID) question {
	w, q := &v.Words.Services, question{action: pathInstances, ids: ids}
	title := func(one, many string) string {
		if len(ids) == 1 {
			return i18n.Fill(one, ids[0].Address())
		}
		return i18n.Fill(many, v.Count(len(ids)))
	}
	switch do {
	case doDrain:
		q.title, q.lead, q.button = title(w.DrainOf, w.DrainMany), w.DrainText, w.DrainButton
	case doOffline:
		q.title, q.lead, q.button = title(w.TakeOfflineOf, w.OfflineMany), w.OfflineText, w.TakeOffline
	default: // of the other actions, only this one can take an instance out
		q.title, q.button = w.OverrideReset, w.OverrideReset
	}
	return q
}

// confirmInstances shows a question as a dialog or a page. The answer applies only while the instances are as they are now, and
// it may leave a service without a serving instance only if the question has said so.
func (v *instanceView) confirmInstances(q question, back string) error {
	hidden := keyFields(v.key, [2]string{"back", back}, [2]string{fieldShown, q.plan.Shown()})
	namespace := q.plan.Edits[0].Key.Namespace
	stays := joinSentences(v.servicesText(q.ids, q.plan.Edits), v.servingText(v.keepServing(q.plan.Edits)))
	if len(q.plan.Emptied) > 0 {
		namespace, hidden = q.plan.Emptied[0].Namespace, append(hidden, [2]string{fieldSure, "1"})
	}
	for _, field := range []string{"do", "over", "wait", fieldOnly, "row", "was"} {
		for _, value := range v.Values(field) {
			hidden = append(hidden, [2]string{field, value})
		}
	}
	var targets []string
	for _, id := range q.ids {
		targets = append(targets, id.Address())
	}
	button := confirm.Named(v.Request, namespace, q.button)
	if confirm.WantsDialog(v.Request) {
		c := components.Confirm{
			Title: q.title, Text: q.lead, Unaffected: stays, Action: q.action, Button: button, Hidden: hidden, RequiredText: q.typed,
		}
		if len(targets) > 1 {
			c.Items = targets
		}
		return confirm.Dialog(v.Request, c)
	}
	m := views.FormPage{
		Page: v.Frame(q.title, page.PathServices), Title: q.title, Lead: stays + " " + q.lead, Crumbs: v.crumbs(v.key), Targets: targets,
		Form: views.Form{Action: q.action, Button: button, CSRF: v.CSRF(), Cancel: v.Words.Parts.Cancel, Back: back, Hidden: hidden},
	}
	if q.typed != "" {
		m.Form.Fields = []views.FormField{{Field: *confirm.TypedField(v.Request, q.typed)}}
		if typed := v.Ctx.FormValue("typed"); typed != "" && typed != q.typed {
			m.Form.Problem = i18n.Fill(configs.TextsIn(v.Words).ConfirmMismatch, q.typed)
			v.Ctx.Status(fiber.StatusBadRequest)
		}
	}
	return v.Render(views.FormOnly(m))
}

// rampFields returns the fields for the durations of a drain, with their defaults.
func (v *view) rampFields() []views.FormField {
	field := func(name, label string, d time.Duration) views.FormField {
		return views.FormField{Field: components.Field{Name: name, Label: label, Value: formatFloat(d.Seconds()), Type: "number"}}
	}
	w := &v.Words.Services
	return []views.FormField{field("over", w.DrainOver, naming.DefaultDrainOver), field("wait", w.DrainWait, naming.DefaultDrainWait)}
}

// readRamp reads the durations of a drain from the form, in seconds. It returns an Invalid fault if a value is malformed, or if the
// user has changed one and `do` is another action.
func (v *instanceView) readRamp(do string) (_ naming.Ramp, err error) {
	read := func(name string, fallback time.Duration) time.Duration {
		text := strings.TrimSpace(v.Ctx.FormValue(name))
		if text == "" {
			return fallback
		}
		n, bad := strconv.ParseInt(text, 10, 32)
		d := time.Duration(n) * time.Second
		if bad != nil || d < 0 || d > naming.MaxDrain {
			err = fault.New(fault.Invalid, "%s", v.Words.Services.DrainBad)
		} else if d != fallback && do != doDrain {
			err = fault.New(fault.Invalid, "%s", v.Words.Services.DrainOnly)
		}
		return d
	}
	ramp := naming.Ramp{Over: read("over", naming.DefaultDrainOver), Wait: read("wait", naming.DefaultDrainWait)}
	return ramp, err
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
