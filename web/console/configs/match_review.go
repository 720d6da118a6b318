package configs

import (
	"slices"
	"strconv"
	"strings"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/excerpt"
	"github.com/nacre-server/nacre/server/content/format"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/search"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/configs"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/review"
	"github.com/nacre-server/nacre/web/console/page/textview"
)

const (
	pathSetValue   = page.PathConfigs + "/set-value"
	pathReplace    = page.PathConfigs + "/replace"
	pathRemoveKeys = page.PathConfigs + "/remove-keys"
	// maxNamed is the number of matches that a note names for each configuration.
	maxNamed = 10
	// maxNamedText is the number of characters with which a message names matches, so that its cookie has room for the undo.
	maxNamedText = 200
)

func (v *view) matchActions() []configs.Link {
	w := configs.MatchTextsIn(v.Words)
	return []configs.Link{
		{Text: w.SetValue, Href: pathSetValue}, {Text: w.Replace, Href: pathReplace}, {Text: w.RemoveKey, Href: pathRemoveKeys},
	}
}

// matchReview is the review of an action on the selected matches.
type matchReview struct {
	*review.Review
	view     *view
	w        *configs.MatchTexts
	query    search.Query
	selected []ops.Selected
	// edits has the edits of the configurations that change, and skipped names the matches that don't.
	edits   map[config.Key]ops.MatchEdit
	skipped map[ops.SkipReason][]string
}

// withMatches calls `serve` with a review of the selected matches that has no heading and no files yet.
func withMatches(serve func(*view, *matchReview) error) func(*view) error {
	return func(v *view) error {
		expired, err := v.LoadForm()
		if err != nil {
			return err
		}
		if expired {
			return review.Expired(v.Request, v.backToListURL())
		}
		selection, err := v.selection()
		if err != nil {
			return err
		}
		ctx, cancel := v.WithTimeout(v.Ctx.UserContext(), selectTimeout)
		defer cancel()
		r := &matchReview{view: v, w: configs.MatchTextsIn(v.Words), query: selection.Query}
		r.edits, r.skipped = make(map[config.Key]ops.MatchEdit), make(map[ops.SkipReason][]string)
		if r.selected, err = v.Ops.Configs.SelectedMatches(ctx, v.Caller(), selection); err != nil {
			return err
		}
		if len(r.selected) == 0 {
			return v.nothingSelected(r.w.NoneSelected)
		}
		unsearched, err := v.Ops.Configs.Unsearched(ctx, v.Caller(), selection.Query)
		if err != nil {
			return err
		}
		r.start(unsearched)
		return serve(v, r)
	}
}

// start creates the review. Its form repeats the selection, so that each step finds the matches in the same way.
func (r *matchReview) start(unsearched []config.Key) {
	v := r.view
	r.Review = v.reviewOf("", "", "", nil)
	r.Gradual, r.Atomic = true, true
	for _, name := range []string{fieldSearch, fieldEverywhere, fieldEvery} {
		if value := v.Value(name); value != "" {
			r.Hidden = append(r.Hidden, [2]string{name, value})
		}
	}
	for _, name := range []string{fieldRow, fieldMatch, fieldExcept} {
		for _, id := range v.selectedIDs(name) {
			r.Hidden = append(r.Hidden, [2]string{name, id})
		}
	}
	r.Lead = r.describeSelection()
	if u := v.unsearched(unsearched); u != nil {
		r.Notes = append(r.Notes, u.Text+" "+review.FirstNames(dataIDs(unsearched)))
	}
}

func dataIDs(keys []config.Key) []string {
	names := make([]string, len(keys))
	for i, k := range keys {
		names[i] = k.DataID
	}
	return names
}

// describeSelection counts the selected matches, and separately the configurations whose matches are no longer known.
func (r *matchReview) describeSelection() string {
	matches, stale := 0, 0
	for _, s := range r.selected {
		if s.IsStale {
			stale++
		} else {
			matches += len(s.Hits)
		}
	}
	known := i18n.Fill(r.w.Matches, r.Count(matches))
	files := i18n.Fill(r.w.Configs, r.Count(len(r.selected)-stale))
	switch stale {
	case 0:
		return i18n.Fill(r.w.Chosen, known, files)
	case len(r.selected):
		return i18n.Fill(r.w.ChosenStale, r.Count(stale))
	}
	return i18n.Fill(r.w.Chosen, known, files) + " " + i18n.Fill(r.w.AlsoStale, r.Count(stale))
}

// tokenOf identifies the selected matches of a version, and the inputs that the user must have seen the result of.
func tokenOf(s ops.Selected, inputs ...any) string {
	for _, h := range s.Hits {
		inputs = append(inputs, h.Number, h.Path)
	}
	return review.Token(append(inputs, s.Key, s.Revision)...)
}

// add adds the file of an edit, or of the error that refuses it.
func (r *matchReview) add(s ops.Selected, token string, edit ops.MatchEdit, err error) *review.File {
	f := review.File{Change: edit.Change, NoDiff: edit.Change.IfRevision == 0}
	f.Token, f.Checked = token, true
	switch {
	case err != nil:
		f.Problem = r.ErrorText(err)
	case edit.Changed == 0:
		f.Skipped, f.State = true, components.State{Kind: "off", Text: r.w.NotChanged}
	default:
		r.edits[s.Key] = edit
		f.Notes = []string{i18n.Fill(r.w.Matches, r.Count(edit.Changed))}
	}
	names := make(map[ops.SkipReason][]string)
	for i := range edit.Skipped {
		m := &edit.Skipped[i]
		names[m.Reason] = append(names[m.Reason], r.nameOf(&m.Hit))
	}
	for reason, list := range names {
		r.skipped[reason] = append(r.skipped[reason], i18n.Fill(r.w.SkippedIn, r.list(list), s.Key.DataID))
	}
	r.Files = append(r.Files, f)
	return &r.Files[len(r.Files)-1]
}

func (r *matchReview) nameOf(h *search.Hit) string {
	if h.IsKey && h.Gray == "" {
		return textview.Short(h.Path)
	}
	return r.view.placeOf(h)
}

// list joins up to maxNamed names, and counts the others.
func (r *matchReview) list(names []string) string {
	if more := len(names) - maxNamed; more > 0 {
		names = append(names[:maxNamed:maxNamed], i18n.Fill(r.w.More, r.Count(more)))
	}
	return strings.Join(names, ", ")
}

// addWaiting lists the selected matches while the action lacks its input.
func (r *matchReview) addWaiting(s ops.Selected) *review.File {
	f := review.File{NoDiff: true}
	f.Change.Key = s.Key
	var names []string
	for i := range s.Hits {
		h := &s.Hits[i]
		text := h.Text
		if h.IsKey {
			text = h.Value
		}
		names = append(names, i18n.Fill(r.w.Current, r.nameOf(h), textview.Short(text)))
	}
	f.Notes = []string{r.list(names)}
	r.Files = append(r.Files, f)
	return &r.Files[len(r.Files)-1]
}

// onlyRedirects reports whether the request just gives the review its address, so that its files aren't needed yet.
func (r *matchReview) onlyRedirects() bool { return !r.IsConfirmed() && r.Redirects(fiber.StatusOK) }

// summary returns the comment for the history. Users who may view only one of the files see it, too, so it names the keys only if
// they are the same in all files.
func (r *matchReview) summary(text string) string {
	paths := firstKeys(r.selected[0])
	hasOthers := func(s ops.Selected) bool { return !slices.Equal(firstKeys(s), paths) }
	if paths == nil || slices.ContainsFunc(r.selected, hasOthers) {
		return i18n.Fill(text, r.w.SelectedKeys)
	}
	return excerpt.Shorten(i18n.Fill(text, review.FirstNames(paths)), config.MaxComment)
}

// firstKeys returns the first of the selected keys of a file.
func firstKeys(s ops.Selected) (paths []string) {
	for _, h := range s.Hits {
		if path := textview.Short(h.Path); h.IsKey && len(paths) <= maxNamed && !slices.Contains(paths, path) {
			paths = append(paths, path)
		}
	}
	return paths
}

// serve shows the review or publishes it. `done` is the message afterwards, and `unit` the text that counts what has changed.
func (r *matchReview) serve(done, unit string) error {
	for reason, text := range []string{
		ops.SkipNoKey: r.w.SkipNoKey, ops.SkipCanary: r.w.SkipCanary, ops.SkipSame: r.w.SkipSame, ops.SkipNoText: r.w.SkipNoText,
	} {
		if names := r.skipped[ops.SkipReason(reason)]; names != nil {
			r.Notes = append(r.Notes, i18n.Fill(text, strings.Join(names, "; ")))
		}
	}
	if err := r.PlanUnlessReviewed(); err != nil {
		return err
	}
	return r.Serve(r.Together(func(written []review.File) (string, string) {
		changed, isWritten := 0, make(map[config.Key]bool)
		for i := range written {
			k := written[i].Change.Key
			changed += r.edits[k].Changed
			isWritten[k] = true
		}
		message := i18n.Fill(done, i18n.Fill(unit, r.Count(changed)), i18n.Fill(r.w.Configs, r.Count(len(written))))
		if count, names := r.unchanged(isWritten); count > 0 {
			message += " " + i18n.Fill(r.w.Unchanged, r.Count(count), excerpt.Shorten(names, maxNamedText))
		}
		return r.Back, message
	}))
}

// unchanged counts and names the selected matches that are as before, now that some configurations were written.
func (r *matchReview) unchanged(isWritten map[config.Key]bool) (count int, names string) {
	var files []string
	for _, s := range r.selected {
		hits := s.Hits
		if isWritten[s.Key] {
			hits = nil
			for _, m := range r.edits[s.Key].Skipped {
				hits = append(hits, m.Hit)
			}
		}
		var own []string
		for i := range hits {
			own = append(own, r.nameOf(&hits[i]))
		}
		if own != nil {
			count += len(own)
			files = append(files, i18n.Fill(r.w.SkippedIn, r.list(own), s.Key.DataID))
		}
	}
	return count, strings.Join(files, "; ")
}

// removeKeys removes the selected keys.
func (v *view) removeKeys(r *matchReview) error {
	r.Action, r.Heading = pathRemoveKeys, r.w.RemoveTitle
	if r.onlyRedirects() {
		return r.Show(fiber.StatusOK, "")
	}
	r.Summary = r.summary(r.w.RemoveSummary)
	for _, s := range r.selected {
		edit, err := v.Ops.Configs.RemoveMatches(v.Ctx.UserContext(), v.Caller(), s)
		r.add(s, tokenOf(s), edit, err)
	}
	return r.serve(r.w.RemoveDone, r.w.Keys)
}

// replace replaces a text in the selected matches.
func (v *view) replace(r *matchReview) error {
	find, with := v.Value("find"), v.Value("with")
	r.Action, r.Heading = pathReplace, r.w.ReplaceTitle
	r.Inputs = []components.Field{
		{Name: "find", Label: r.w.Find, Value: find, Required: true, Autocomplete: "off"},
		{Name: "with", Label: r.w.With, Value: with, Autocomplete: "off"},
	}
	if find == "" {
		if !r.IsRefresh() && !r.IsConfirmed() {
			r.Inputs[0].Value = searchedText(r.query)
		}
		for _, s := range r.selected {
			r.addWaiting(s).Skipped = true
		}
		return v.askForInput(r.Review, nil, r.w.NoFind)
	}
	if r.onlyRedirects() {
		return r.Show(fiber.StatusOK, "")
	}
	hasSecrets := false
	var carrier ops.Carrier
	for _, s := range r.selected {
		parsed := new(format.Contents)
		edit, err := v.Ops.Configs.ReplaceInMatches(v.Caller(), s, find, with, parsed)
		if edit.Changed > 0 {
			carrier.Attach(&edit.Change, parsed)
		}
		f := r.add(s, tokenOf(s, config.MD5(edit.Change.Content)), edit, err)
		if e := v.Published(s.Key); e != nil {
			hasSecrets = hasSecrets || e.Content.HasSecrets()
			if f.CanBeWritten() {
				f.Problem = v.breaks(e, edit.Change.Content, parsed)
			}
		}
	}
	if hasSecrets {
		r.Notes = append(r.Notes, components.SecretTextsIn(v.Words).NotSearched)
	}
	return r.serve(r.w.ReplaceDone, r.w.Matches)
}

// breaks returns the first error that the replacement causes in the content, "" for none. It also returns ""
// if the published content already has errors.
func (v *view) breaks(e *ops.Config, content []byte, parsed *format.Contents) string {
	problems := textview.Problems(v.Request, parsed, e.Type, e.Key, content)
	if !textview.HasErrors(problems) || textview.HasErrors(textview.Problems(v.Request, nil, e.Type, e.Key, e.Content.Masked())) {
		return ""
	}
	p := problems[slices.IndexFunc(problems, func(p format.Problem) bool { return p.Severity == format.Error })]
	return i18n.Fill(configs.MatchTextsIn(v.Words).Breaks, strconv.Itoa(p.Line), textview.ProblemText(v.Request, p))
}
