// Package notifications implements the console pages for notifications.
package notifications

import (
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/notify"
	"github.com/nacre-server/nacre/server/domain/notify/format"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/clients"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	views "github.com/nacre-server/nacre/views/notifications"
	"github.com/nacre-server/nacre/web/console/page"
)

// Section is the console section for notifications.
var Section = page.Section{
	Path: page.PathNotify, Title: func(w *i18n.Words) string { return views.TextsIn(w).Title },
	Icon: "notify", In: page.PathSettings, Access: page.Admins, Routes: routes,
}

func routes(r *page.Router) {
	on := page.WithChecked(func(r *page.Request) (*view, error) {
		targets, err := r.Ops.Notifications.Manage(r.Caller())
		return &view{Request: r, targets: targets}, err
	})
	r.Get(page.PathNotify, on((*view).list))
	r.Get(pathNew, on((*view).newPage))
	r.Post(pathNew, on((*view).create))
	r.Get(pathTarget, on(withTarget((*view).targetPage)))
	r.Post(pathTarget, on(withTarget((*view).save)))
	r.Post(pathRemove, on(withTarget((*view).remove)))
	r.Post(pathTest, on(withTarget((*view).test)))
	r.Post(pathRetry, on(withTarget((*view).retry)))
}

const (
	pathNew    = page.PathNotify + "/new"
	pathTarget = page.PathNotify + "/target"
	pathRemove = page.PathNotify + "/remove"
	pathTest   = page.PathNotify + "/test"
	pathRetry  = page.PathNotify + "/retry"
)

type view struct {
	*page.Request
	targets *ops.Targets
	// problem is shown at the top of a target's page.
	problem string
}

func targetURL(name string) string { return pathTarget + "?" + url.Values{"name": {name}}.Encode() }

// withTarget calls `serve` with the target named in the request. It responds with status 404 if the target doesn't
// exist.
func withTarget(serve func(*view, *notify.Target) error) func(*view) error {
	return func(v *view) error {
		t := v.targets.Target(v.Value("name"))
		if t == nil {
			return v.NotFound()
		}
		return serve(v, t)
	}
}

func (v *view) list() error {
	w := views.TextsIn(v.Words)
	m := views.List{
		Page: v.Frame(w.Title, page.PathNotify), Texts: w, Live: clients.Refresh{URL: v.Here(), IntervalMs: page.PaceWarm},
		Empty: components.Empty{Icon: "notify", Title: w.None, Text: w.NoneText, Href: pathNew, Action: w.New, Creates: true},
	}
	tried := false
	for _, t := range v.targets.Targets() {
		r := views.Row{Name: t.Name, Href: targetURL(t.Name), Kind: kindName(w, t.Kind), To: t.Host + strings.Join(t.Recipients, ", ")}
		var events []string
		for _, e := range t.Events {
			events = append(events, eventName(w, e))
		}
		r.Events = strings.Join(events, ", ")
		list := v.targets.Deliveries(t.Name)
		if len(list) > 0 {
			shown := slices.IndexFunc(list, (*notify.Delivery).IsStuck)
			if shown < 0 {
				shown = len(list) - 1
			}
			d := v.delivery(t, list[shown])
			r.State, r.At, r.Note = d.State, d.At, d.Note
		}
		if t.Disabled {
			r.State = components.State{Kind: "off", Text: w.DisabledState}
		}
		m.Rows = append(m.Rows, r)
		if !t.Disabled {
			trouble := v.trouble(t, list)
			tried = tried || len(trouble) > 0 || lastAttempt(list) != nil
			m.Answer = append(m.Answer, trouble...)
		}
	}
	switch {
	case !tried:
		m.Answer = []components.State{{Text: w.Untested}}
	case len(m.Answer) == 0:
		m.Answer = []components.State{{Kind: "good", Text: w.NoneFails}}
	}
	return v.Render(views.ListPage(m))
}

// lastAttempt returns the delivery that was sent last, with or without success. It is nil for none.
func lastAttempt(list []*notify.Delivery) (last *notify.Delivery) {
	for _, d := range list {
		wasTried := d.Attempts > 0 || d.Status == notify.Failed
		if wasTried && (last == nil || d.LastMs >= last.LastMs) {
			last = d
		}
	}
	return last
}

// trouble says that the messages of a target fail or wait. It returns nil if the last one was delivered and none is pending.
func (v *view) trouble(t *notify.Target, list []*notify.Delivery) []components.State {
	w, last := views.TextsIn(v.Words), lastAttempt(list)
	switch {
	case last != nil && last.Status != notify.Delivered, slices.ContainsFunc(list, (*notify.Delivery).IsStuck):
		return []components.State{{Kind: "bad", Text: i18n.Fill(w.Fails, t.Name)}}
	case slices.ContainsFunc(list, func(d *notify.Delivery) bool { return d.Status == notify.Pending }):
		return []components.State{{Kind: "wait", Text: i18n.Fill(w.Waits, t.Name)}}
	}
	return nil
}

// answer returns the summary at the top of a notification target's page, which says whether messages are being delivered.
func (v *view) answer(t *notify.Target, list []*notify.Delivery) []components.State {
	w, last, trouble := views.TextsIn(v.Words), lastAttempt(list), v.trouble(t, list)
	switch {
	case t.Disabled:
		return []components.State{{Kind: "wait", Text: w.IsPaused}}
	case t.Kind == notify.Mail && v.Settings.SMTPAddr == "":
		return []components.State{{Kind: "bad", Text: w.NoServer}}
	case trouble != nil:
		return trouble
	case last == nil:
		return []components.State{{Text: w.NoDeliveries}, {Text: w.NoDeliveriesText}}
	}
	return []components.State{{Text: i18n.Fill(w.LastDelivered, v.Moment(last.LastMs).Relative)}}
}

func kindName(w *views.Texts, k notify.Kind) string {
	return map[notify.Kind]string{
		notify.Webhook: w.Webhook, notify.Slack: "Slack", notify.Teams: "Microsoft Teams", notify.DingTalk: w.DingTalk, notify.Feishu: w.Feishu, notify.WeCom: w.WeCom,
		notify.Mail: w.Mail,
	}[k]
}

func eventName(w *views.Texts, t notify.Type) string {
	return map[notify.Type]string{
		notify.ConfigChanged: w.ConfigChanged, notify.ApprovalRequested: w.ApprovalRequested, notify.ApprovalDecided: w.ApprovalDecided, notify.ClientStale: w.ClientStale,
		notify.Outage: w.Outage, notify.InstanceCrashed: w.InstanceCrashed,

		notify.InstanceUnhealthy: w.InstanceUnhealthy, notify.InstanceHeld: w.InstanceHeld, notify.ServiceIncident: w.ServiceIncident, notify.NodeDown: w.NodeDown, notify.CertificateExpiring: w.CertificateExpiring,
		notify.RolloutPaused: w.RolloutPaused, notify.RolloutEnded: w.RolloutEnded, notify.ServerFinding: w.ServerFinding,
	}[t]
}

// delivery returns a row of the delivery log.
func (v *view) delivery(t *notify.Target, d *notify.Delivery) views.Delivery {
	w := views.TextsIn(v.Words)
	r := views.Delivery{
		ID: d.ID, At: v.Moment(d.Message.AtMs), MayRetry: d.Status == notify.Failed || d.Status == notify.Pending && !t.Disabled,
		Title: format.Of(&d.Message, v.language(), "").Title,
		State: map[notify.Status]components.State{
			notify.Delivered: {Kind: "good", Text: w.Delivered}, notify.Pending: {Kind: "wait", Text: w.Pending}, notify.Failed: {Kind: "bad", Text: w.Failed},
		}[d.Status],
	}
	if d.Attempts > 0 {
		r.Detail = i18n.Fill(w.Attempts, v.Count(d.Attempts), v.Words.Number(d.TookMs)+" ms")
	}
	if d.Reason != "" {
		r.Note = i18n.Fill(w.Reason, d.Reason)
	}
	if wait := time.UnixMilli(d.NextMs).Sub(v.Now); d.NextMs > 0 && wait > time.Second {
		r.Note = strings.TrimSpace(r.Note + ". " + i18n.Fill(w.NextAttempt, v.Words.Time.For(wait.Round(time.Second))))
	}
	return r
}

// language returns the user's language as one of notify.Languages.
func (v *view) language() string {
	if strings.HasPrefix(v.Words.Tag, "zh") {
		return "zh"
	}
	return "en"
}

func (v *view) targetPage(t *notify.Target) error { return v.showTarget(t, formOf(t), "") }

// showTarget shows a target with its deliveries and the form f. newKey is a signing key to show, "" for none.
func (v *view) showTarget(t *notify.Target, f views.Form, newKey string) error {
	_ = v.ResolveNamespaces(slices.Clone(t.Namespaces)) // only for the warning about unknown ones
	w := views.TextsIn(v.Words)
	here, list := targetURL(t.Name), v.targets.Deliveries(t.Name)
	m := views.Target{
		Page: v.Frame(t.Name, page.PathNotify), Texts: w, Live: clients.Refresh{URL: here, IntervalMs: page.PaceHot}, Name: t.Name, CSRF: v.CSRF(),
		Crumbs: []components.Crumb{{Href: page.PathNotify, Text: w.Title}, {Text: t.Name}}, TestURL: pathTest, RetryURL: pathRetry,
		Remove: components.Confirm{
			ID: "remove", Title: i18n.Fill(w.RemoveTitle, t.Name), Text: w.RemoveText, Unaffected: w.RemoveStays, Action: pathRemove, Button: v.Words.Parts.Delete,
			Hidden: [][2]string{{"name", t.Name}, {"modified", strconv.FormatInt(t.ModifiedMs, 10)}}, CSRF: v.CSRF(), Words: &v.Words.Parts,
		},
		Answer: v.answer(t, list), Problem: v.problem,
	}
	if newKey != "" {
		m.Secret = []components.Fact{{Name: w.Key, Value: newKey, Mono: true, CopyText: newKey}}
	}
	for _, d := range slices.Backward(list) {
		m.Rows = append(m.Rows, v.delivery(t, d))
	}
	f.Name.ReadOnly, f.Name.Value = true, t.Name
	m.Form = v.form(f, t.Kind, here, v.Words.Parts.Save)
	group, owner := v.targets.Unused(t)
	if group != "" {
		m.Form.Groups.Error = i18n.Fill(w.GroupUnused, group)
	}
	if owner != "" {
		m.Form.Owner.Error = i18n.Fill(w.OwnerUnused, owner)
	}
	return v.Render(views.TargetPage(m))
}

// remove deletes a target, unless it has changed since its page was loaded.
func (v *view) remove(t *notify.Target) error {
	shownMs, err := v.PositiveCondition("modified")
	if err != nil {
		return err
	}
	err = v.targets.Remove(v.Ctx.UserContext(), t.Name, int64(shownMs))
	if fault.CodeOf(err) == notify.CodeChanged {
		v.problem = i18n.Fill(views.TextsIn(v.Words).RemoveChanged, t.Name)
		v.Ctx.Status(page.StatusOf(err))
		return withTarget((*view).targetPage)(v)
	}
	if err != nil {
		return err
	}
	return v.Done(page.PathNotify, i18n.Fill(views.TextsIn(v.Words).Removed, t.Name), "")
}

func (v *view) test(t *notify.Target) error {
	if _, err := v.targets.Test(v.Ctx.UserContext(), t.Name); err != nil {
		return err
	}
	return v.Done(targetURL(t.Name), i18n.Fill(views.TextsIn(v.Words).TestQueued, t.Name), "")
}

func (v *view) retry(t *notify.Target) error {
	status, err := v.targets.Retry(v.Ctx.UserContext(), t.Name, v.Ctx.FormValue("id"))
	if err != nil {
		return err
	}
	if status == notify.Delivered {
		return v.Done(targetURL(t.Name), views.TextsIn(v.Words).AlreadyDelivered, "")
	}
	return v.Done(targetURL(t.Name), views.TextsIn(v.Words).RetryQueued, "")
}
