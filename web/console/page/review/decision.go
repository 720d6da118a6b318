package review

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/publish"
	"github.com/nacre-server/nacre/views/requests"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/confirm"
	"github.com/nacre-server/nacre/web/console/page/rollout"
)

// Decision is how the user wants the changes to be made.
type Decision struct {
	Comment string
	// Asks means that they are submitted for approval, and Scheduled that they need none and wait for PublishMs.
	Asks, Scheduled bool
	PublishMs       int64
	// Bypasses means that the user has asked to skip an approval.
	Bypasses bool

	wrongComment, wrongTime string
}

// IsValid reports whether the form has no errors.
func (d *Decision) IsValid() bool { return d.wrongComment == "" && d.wrongTime == "" }

// Decide reads the decision from the form. An entered time counts with every button. With the button that skips an approval, the
// comment is the reason.
func Decide(r *page.Request, needsApproval bool) Decision {
	w := requests.TextsIn(r.Words)
	do := r.Ctx.FormValue("do")
	d := Decision{Comment: strings.TrimSpace(strings.ReplaceAll(r.Value("comment"), "\r\n", "\n"))}
	if reason := strings.TrimSpace(r.Value(page.FieldReason)); reason != "" { // from a dialog
		do = "bypass"
		d.Comment = reason
	}
	d.Bypasses = do == "bypass"
	d.Asks = needsApproval && !d.Bypasses
	hasTime := do == "schedule" || r.Ctx.FormValue(page.FieldPublishAt) != ""
	d.Scheduled = hasTime && !d.Asks
	d.PublishMs = page.FormTime(r.Ctx, page.FieldPublishAt)
	anyKey := config.Key{Namespace: resource.DefaultNamespace, Group: resource.DefaultGroup, DataID: page.FirstDataID}
	switch {
	case config.CheckRemoval(anyKey, "", config.Note{Comment: d.Comment}) != nil:
		d.wrongComment = i18n.Fill(publish.TextsIn(r.Words).CommentLong, r.Words.Number(config.MaxComment))
	case hasTime && d.PublishMs == 0:
		d.wrongTime = w.TimeMissing
	case d.Bypasses && d.Comment == "":
		d.wrongComment = w.ReasonMissing
	}
	return d
}

// approver returns the first namespace in which the files need an approval, "" for none.
func (r *Review) approver(files []File) string {
	for i := range files {
		if ch := &files[i].Change; !ch.StopsCanary() && r.Ops.Requests.Requires(ch.Key.Namespace) {
			return ch.Key.Namespace
		}
	}
	return ""
}

// protected returns the first production namespace of the files that has no approvals, "" for none.
func (r *Review) protected(files []File) string {
	for _, ns := range namespacesOf(files) {
		if r.IsProtected(ns) && !r.Ops.Requests.Requires(ns) {
			return ns
		}
	}
	return ""
}

// TextToType returns what the user must type to write these files, "" for nothing. In production, that is the name of the
// namespace for a deletion or several files. Stopping a rollout is one action, whatever its files.
func (r *Review) TextToType(files []File) string {
	ns := r.protected(files)
	if ns == "" || files[0].Change.StopsCanary() {
		return r.Typed
	}
	if len(files) > 1 || files[0].Change.Remove {
		return r.NamespaceName(ns)
	}
	return r.Typed
}

// form returns the fields and buttons for the files that can be written.
func (r *Review) form(files []File) *publish.Form {
	w := publish.TextsIn(r.Words)
	texts := requests.TextsIn(r.Words)
	if r.Updates { // the request keeps its title, clients and schedule
		return &publish.Form{Submit: texts.Update}
	}
	selected := slices.DeleteFunc(slices.Clone(files), func(f File) bool { return f.Token != "" && !f.Checked })
	if r.Unlisted > 0 {
		files = r.Files
	}
	ns := cmp.Or(r.approver(files), r.protected(files), r.Namespace)
	m := &publish.Form{Target: r.Target, Submit: confirm.Button(r.Request, ns, r.Verb), StartRollout: confirm.Named(r.Request, ns, w.StartRollout)}
	if r.Reverts {
		m.Submit = confirm.Named(r.Request, ns, r.Verb)
	}
	namespaces := namespacesOf(files)
	if len(namespaces) > 1 {
		m.Submit = r.Verb
	}
	m.Comment = &components.Field{
		Name: "comment", Label: w.Comment, Value: r.Value("comment"), Placeholder: r.Summary,
		Error: r.Decision.wrongComment, MaxLength: strconv.Itoa(config.MaxComment),
	}
	if text := r.TextToType(files); text != "" {
		m.Confirm = confirm.TypedField(r.Request, text)
		m.Confirm.Required = r.TextToType(selected) != ""
	}
	if m.Target == nil && r.Gradual {
		m.Target = r.rolloutChoice(files)
	}
	m.PublishAt = page.TimeField(r.Ctx, page.FieldPublishAt, texts.PublishAt)
	m.PublishAt.Error = r.Decision.wrongTime
	if r.approver(files) == "" {
		if r.Gradual {
			m.PublishLater = texts.PublishLater
			m.Schedule = texts.Schedule
			m.SubmitLater = texts.Schedule
		}
		if r.Gradual && len(namespaces) == 1 {
			m.SubmitLater = confirm.Named(r.Request, ns, texts.Schedule)
		}
		return m
	}
	m.Submit = texts.RequestApproval
	m.StartRollout = ""
	var asked []string
	for _, id := range namespaces {
		if r.Ops.Requests.Requires(id) {
			asked = append(asked, r.NamespaceName(id))
		}
	}
	m.Approval = i18n.Fill(texts.RequiresApproval, firstNames(asked))
	if len(asked) < len(namespaces) && (!r.Reverts || r.Independent) {
		many := publish.ManyTextsIn(r.Words)
		m.Submit = many.PublishAndRequest
		m.SubmitLater = texts.ScheduleAndRequest
		if r.Reverts {
			m.Submit = r.Verb
		}
		m.Approval = i18n.Fill(many.SomeApprovals, firstNames(asked))
	}
	m.PublishAt.Hint = texts.TimeAfter
	if confirm.MayBypass(r.Request, ns) {
		m.Bypass = texts.PublishUnapproved
		m.BypassLater = texts.ScheduleUnapproved
	}
	return m
}

// rolloutChoice offers a guarded rollout if the files have clients, and change only contents. New files aren't part of it.
func (r *Review) rolloutChoice(files []File) *publish.Target {
	var keys []config.Key
	hasClients := make(map[string]bool) // by namespace
	suggested := false
	for i := range files {
		f := &files[i]
		k := f.Change.Key
		if r.Published(k) == nil {
			continue
		}
		if f.Attributes != nil {
			return nil
		}
		keys = append(keys, k)
		if f.Clients != "" {
			hasClients[k.Namespace] = true
			suggested = suggested || r.Ops.Rollouts.Suggests(k.Namespace) || ops.Repeats(f.Plan.Disturbs)
		}
	}
	chosen := r.Value("for") == "guarded"
	isOffered := chosen || suggested || len(hasClients) > 0 && len(files) <= maxSurveyed
	if len(keys) == 0 || !isOffered {
		return nil
	}
	selected := chosen || suggested && r.Value("for") == ""
	namespaces := namespacesOf(files)
	var m *publish.Guarded
	if len(namespaces) == 1 {
		m = rollout.GuardedChoice(r.Request, keys, selected)
	} else {
		m = rollout.PlanChoice(r.Request, selected)
		m.Coverage = publish.ManyTextsIn(r.Words).EachRollout
	}
	m.Note = strings.TrimSpace(m.Note + " " + r.untested(files, hasClients))
	return &publish.Target{Guarded: m}
}

// untested names what a rollout of some files would publish at once: new files, and namespaces without clients. A request
// can't do both.
func (r *Review) untested(files []File, hasClients map[string]bool) string {
	w := publish.ManyTextsIn(r.Words)
	var idle, created, unrequestable []string
	for i := range files {
		k := files[i].Change.Key
		isNew := r.Published(k) == nil
		asks := r.Ops.Requests.Requires(k.Namespace)
		switch {
		case isNew && asks:
			unrequestable = append(unrequestable, k.DataID)
		case isNew:
			created = append(created, k.DataID)
		case !asks && !hasClients[k.Namespace]:
			idle = append(idle, r.NamespaceName(k.Namespace))
		}
	}
	var notes []string
	add := func(text string, names []string) {
		if len(names) > 0 {
			slices.Sort(names)
			notes = append(notes, i18n.Fill(text, firstNames(slices.Compact(names))))
		}
	}
	add(w.WithoutClients, idle)
	add(w.NewAtOnce, created)
	add(w.NewSeparately, unrequestable)
	return strings.Join(notes, " ")
}
