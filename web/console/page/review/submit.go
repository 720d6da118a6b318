package review

import (
	"cmp"
	"slices"
	"strings"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/configs"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/publish"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/confirm"
	"github.com/nacre-server/nacre/web/console/page/rollout"
)

// Writer makes the changes of a review.
type Writer struct {
	// Write makes the changes of the selected files, and responds.
	Write func(selected []File) error
	// Requested, if set, is called after a request was opened for the files instead.
	Requested func(selected []File)

	// done is the function of Together. Only with it are the changes made per namespace.
	done func(written []File) (to, message string)
}

// IsRefresh reports whether the form only asks to show the review again.
func (r *Review) IsRefresh() bool { return r.Value("refresh") != "" }

// IsConfirmed reports whether the request comes from a button of the review that writes.
func (r *Review) IsConfirmed() bool {
	return r.IsWrite() && !r.IsRefresh() && r.Value("reviewed") != ""
}

// Serve shows the review or, if the user has confirmed it, submits the selected files.
func (r *Review) Serve(w Writer) error {
	if !r.IsConfirmed() {
		return r.Show(fiber.StatusOK, "")
	}
	selected, current := r.Selected()
	if !current {
		return r.ShowStale()
	}
	return r.Submit(selected, w)
}

// Selected returns the ticked files. `current` is false if the review no longer shows what the user has seen.
func (r *Review) Selected() (files []File, current bool) {
	seen := r.tokens("seen")
	taken := r.tokens("take")
	for _, f := range r.Files {
		switch {
		case r.hasNothingLeft(&f):
			delete(taken, f.Token)
		case !f.CanBeWritten():
		case !seen[f.Token]:
			return nil, false
		case taken[f.Token]:
			files = append(files, f)
		}
	}
	return files, len(files) == len(taken)
}

// ShowStale shows the review again because its changes are no longer those that the user has confirmed.
func (r *Review) ShowStale() error {
	w := publish.TextsIn(r.Words)
	problem := w.Stale
	if labels := r.differing(); labels != nil {
		problem += " " + i18n.Fill(w.StaleFiles, FirstNames(labels))
	}
	return r.Show(fiber.StatusConflict, problem)
}

// differing returns the labels of the files with a checkbox that the user hasn't seen as they are now, of those that were published
// during this request, and of the ticked ones that can no longer be written.
func (r *Review) differing() (labels []string) {
	seen, taken := r.tokens("seen"), r.tokens("take")
	hasSeveralNamespaces := len(namespacesOf(r.Files)) > 1
	for i := range r.Files {
		f := &r.Files[i]
		if f.Token == "" {
			continue
		}
		if f.CanBeWritten() && (!seen[f.Token] || taken[f.Token] && r.isOvertaken(&f.Change)) {
			_, label := r.groupAndLabel(f, hasSeveralNamespaces)
			labels = append(labels, label)
		}
		if f.CanBeWritten() || r.hasNothingLeft(f) {
			delete(taken, f.Token)
		}
	}
	for _, value := range r.Values("seen") {
		if token, label, _ := strings.Cut(value, " "); taken[token] && label != "" {
			labels = append(labels, label)
		}
	}
	slices.Sort(labels)
	return slices.Compact(labels)
}

// hasNothingLeft reports whether the last input of a live review has left nothing to change in a file.
func (r *Review) hasNothingLeft(f *File) bool { return r.Live && f.Skipped && f.Problem == "" }

// isOvertaken reports whether a change is tied to a published version that is no longer the current one.
func (r *Review) isOvertaken(ch *ops.Change) bool {
	now := r.Published(ch.Key)
	return ch.Gray == nil && ch.IfRevision != 0 && (now == nil || now.Revision != ch.IfRevision)
}

// CheckForm reads and validates the form that confirms a review. If the form is invalid, `problem` has the message for the
// page, or is "" if the error is shown at one of the fields.
func (r *Review) CheckForm(files []File) (problem string, isValid bool) {
	r.Decision = Decide(r.Request, r.approver(files) != "")
	switch text := r.TextToType(files); {
	case len(files) == 0:
		return publish.TextsIn(r.Words).NoneSelected, false
	case text != "" && r.Ctx.FormValue("typed") != text:
		return i18n.Fill(configs.TextsIn(r.Words).ConfirmMismatch, text), false
	}
	return "", r.Decision.IsValid()
}

// Submit writes the files as the user has decided, or opens an approval request for them. Each change must be tied to the
// revision that the user saw. If the write is refused, the review is shown again with the reason.
func (r *Review) Submit(files []File, w Writer) error {
	if problem, isValid := r.CheckForm(files); !isValid {
		return r.Show(fiber.StatusBadRequest, problem)
	}
	return r.ShowRefusal(r.write(files, w))
}

// ShowRefusal shows the review again with the reason why a write has failed. If err is nil or an internal error,
// ShowRefusal shows nothing and returns err.
func (r *Review) ShowRefusal(err error) error {
	switch status := page.StatusOf(err); {
	case err == nil, status == fiber.StatusInternalServerError:
		return err
	case fault.CodeOf(err) == config.CodeCAS:
		return r.ShowStale()
	default:
		return r.Show(status, r.Decision.Refused(r.Request, err))
	}
}

// IsGuarded reports whether the user has chosen a guarded rollout.
func (r *Review) IsGuarded() bool { return r.Gradual && r.Value("for") == publish.WayGuarded }

func (r *Review) write(files []File, w Writer) error {
	d := &r.Decision
	for i := range files {
		ch := &files[i].Change
		ch.Note.Comment = d.Comment
		ch.Summary = cmp.Or(r.Summary, ch.Summary)
		if r.IsGuarded() {
			ch.Rollout = rollout.ReadPlan(r.Request)
			ch.RevisionIsBase = true
		}
	}
	if w.done != nil && r.spreads(files) {
		return r.writePerNamespace(files, w)
	}
	if !d.Asks && !d.Scheduled {
		return w.Write(files)
	}
	request := ops.NewRequest{Title: cmp.Or(d.Comment, r.Summary), PublishMs: d.PublishMs, Direct: d.Scheduled, Changes: Changes(files)}
	if err := confirm.OpenRequest(r.Request, request); err != nil {
		return err
	}
	if w.Requested != nil {
		w.Requested(files)
	}
	return nil
}

// Changes returns the changes of some files.
func Changes(files []File) []ops.Change {
	changes := make([]ops.Change, len(files))
	for i := range files {
		changes[i] = files[i].Change
	}
	return changes
}

// Together returns a Writer that makes all changes as one. `done` gets the written files with their results, and returns
// the next page and its message. With several namespaces, each keeps its own approval, and no page means their result.
func (r *Review) Together(done func(written []File) (to, message string)) Writer {
	return Writer{done: done, Write: func(files []File) error {
		plan, err := r.Ops.Configs.Apply(r.Ctx.UserContext(), r.Caller(), Changes(files), ops.Options{Atomic: r.Atomic, Split: true}, "")
		if err != nil && plan.Written == 0 {
			return err
		}
		for i := range files {
			files[i].Plan = plan.Rows[i]
		}
		return r.Finish(files, plan.Set, err, done)
	}}
}

// Finish redirects the user after files were written to one namespace. The field Plan of each file must have the result
// of writing it, and err is the error that stopped the write halfway, if any. The callback `done` receives the written
// files, and returns the URL to redirect to and the message to show there. If a rollout has started, the user is sent to
// that configuration's page instead.
func (r *Review) Finish(files []File, set string, err error, done func(written []File) (to, message string)) error {
	var written, rolling []File
	for _, f := range files {
		if f.Plan.Revision != 0 {
			written = append(written, f)
		}
		if f.Plan.Rollout != "" {
			rolling = append(rolling, f)
		}
	}
	to, message := done(written)
	if len(rolling) > 0 {
		to = page.ConfigURL(rolling[0].Change.Key, page.TabContent)
		message = i18n.Fill(publish.TextsIn(r.Words).DoneGuarded, Names(rolling))
	}
	flash := page.Flash{Bad: err != nil}
	if err == nil && len(written) > 0 && len(rolling) == 0 && r.Gradual {
		flash.Next = r.PromoteLink(written[0].Change.Key, written[0].Plan.Revision)
	}
	if err != nil {
		message += " " + i18n.Fill(configs.TextsIn(r.Words).Stopped, r.ErrorText(err))
	}
	flash.Text = message
	return r.DoneWith(cmp.Or(to, r.Back), r.withUndo(flash, set))
}
