package review

import (
	"slices"
	"strconv"
	"strings"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/config"
	approval "github.com/nacre-server/nacre/server/domain/review"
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

// Refused returns the message for a write that the server has refused. It is "" if the message stands beside a field instead.
func (d *Decision) Refused(r *page.Request, err error) (problem string) {
	if fault.CodeOf(err) != approval.CodeTime {
		return r.ErrorText(err)
	}
	d.wrongTime = publish.DecisionTextsIn(r.Words).TimeWrong
	return ""
}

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

// addForm adds the fields and buttons for the files that can be written, and the end of the sentence that follows them.
func (r *Review) addForm(m *publish.Model, files []File) {
	f := &publish.Form{Commit: publish.Commit{ID: "commit", HasShortcut: true}}
	m.Form = f
	if r.Updates != nil {
		r.addUpdate(m, files)
		return
	}
	selected := slices.DeleteFunc(slices.Clone(files), func(f File) bool { return f.Token != "" && !f.Checked })
	if r.Unlisted > 0 {
		files = r.Files
	}
	f.Comment = r.commentField()
	if text := r.TextToType(files); text != "" {
		f.Confirm = confirm.TypedField(r.Request, text)
		f.Confirm.Required = r.TextToType(selected) != ""
	}
	if f.Target = r.Target; f.Target == nil && r.Gradual {
		f.Target = r.rolloutChoice(files)
	}
	if r.Gradual || r.CanWait || r.approver(files) != "" {
		f.When = WhenField(r.Request, r.Decision.wrongTime)
		m.Time.Later = OnTime(r.Words, publish.TimeSlot)
	}
	f.SkipRollout = r.skipRolloutField(files)
	label := r.addApproval(f, files)
	ways := r.ways(f.Target, r.place(files), &m.Impact)
	m.Reaches = nil
	for i := range ways {
		text, end := label(&ways[i]), ways[i].SentenceEnd(&m.Impact)
		if len(ways) > 1 {
			text.Way, end.Way = ways[i].Kind, ways[i].Kind
		}
		f.Commit.Labels = append(f.Commit.Labels, text)
		m.Reaches = append(m.Reaches, end)
	}
}

func (r *Review) commentField() *components.Field {
	return &components.Field{
		Name: "comment", Label: publish.TextsIn(r.Words).Comment, Value: r.Value("comment"), Placeholder: r.Summary,
		Error: r.Decision.wrongComment, MaxLength: strconv.Itoa(config.MaxComment),
	}
}

// skipRolloutField returns the field for the reason to skip a required rollout, nil if the user can't skip one. A file without
// clients needs no rollout, but the server may know better, so a refused form has the field, too.
func (r *Review) skipRolloutField(files []File) *components.Field {
	maySkip := func(f File) bool {
		ns := f.Change.Key.Namespace
		mayHaveClients := f.Clients != "" || r.IsConfirmed()
		return mayHaveClients && !f.Change.StopsCanary() && r.Ops.Rollouts.IsRequired(ns) && confirm.MayBypass(r.Request, ns)
	}
	if r.Reverts && !r.IsConfirmed() || !slices.ContainsFunc(files, maySkip) {
		return nil
	}
	w := publish.EvidenceTextsIn(r.Words)
	return &components.Field{
		Name: page.FieldSkipRollout, Label: w.Reason, Hint: w.ReasonHint, Value: r.Value(page.FieldSkipRollout),
		Autocomplete: "off", MaxLength: strconv.Itoa(config.MaxComment),
	}
}

// place names the namespace of some files, or counts their namespaces.
func (r *Review) place(files []File) string {
	switch namespaces := namespacesOf(files); len(namespaces) {
	case 0:
		return r.NamespaceName(r.Namespace)
	case 1:
		return r.NamespaceName(namespaces[0])
	default:
		return i18n.Fill(publish.DecisionTextsIn(r.Words).Namespaces, r.Count(len(namespaces)))
	}
}

// addApproval adds to a form what the approvals of the files require. The result labels the filled button accordingly.
func (r *Review) addApproval(f *publish.Form, files []File) (label func(*Way) publish.Label) {
	if r.approver(files) == "" {
		return func(way *Way) publish.Label { return way.Label(r.Words, f.When != nil) }
	}
	texts := requests.TextsIn(r.Words)
	if confirm.MayBypass(r.Request, r.approver(files)) {
		f.Bypass = texts.PublishUnapproved
	}
	namespaces := namespacesOf(files)
	var asked []string
	for _, id := range namespaces {
		if r.Ops.Requests.Requires(id) {
			asked = append(asked, r.NamespaceName(id))
		}
	}
	if len(asked) == len(namespaces) || r.Reverts && !r.Independent {
		f.Approval = i18n.Fill(texts.RequiresApproval, FirstNames(asked))
		f.When.Unset = publish.DecisionTextsIn(r.Words).AfterApproval
		return func(way *Way) publish.Label { return way.requestLabel(r.Words) }
	}
	many := publish.ManyTextsIn(r.Words)
	f.Approval = i18n.Fill(many.SomeApprovals, FirstNames(asked))
	action := many.PublishAndRequest
	if r.Reverts {
		action = r.Verb
	}
	return func(way *Way) publish.Label { return way.mixedLabel(r.Words, action) }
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
	chosen := r.Value("for") == publish.WayGuarded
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
			notes = append(notes, i18n.Fill(text, FirstNames(slices.Compact(names))))
		}
	}
	add(w.WithoutClients, idle)
	add(w.NewAtOnce, created)
	add(w.NewSeparately, unrequestable)
	return strings.Join(notes, " ")
}
