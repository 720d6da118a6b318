package environments

import (
	"slices"
	"strconv"
	"strings"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/stages"
	"github.com/nacre-server/nacre/server/content/promotion"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/configs"
	views "github.com/nacre-server/nacre/views/environments"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/publish"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/review"
)

// maxTargets limits the stages of one promotion.
const maxTargets = 200

// scope is what a promotion is about. Without files and changes, that is everything pending.
type scope struct {
	from        stages.Stage
	targets     []stages.Stage
	files       []config.Key
	changes     []int64
	app, filter string
	// again means what the targets have undone, instead of what is pending. `changes` are then theirs.
	again bool
}

// soleChange returns the change of the source if the scope has just one, otherwise 0.
func (s *scope) soleChange() int64 {
	if len(s.changes) != 1 || s.again {
		return 0
	}
	return s.changes[0]
}

// readScope reads the scope from a link, from the selection of a list, or from the review's own form.
func (v *view) readScope() (s scope, err error) {
	s = scope{from: stages.Parse(v.Value("from")), app: v.Value("app"), filter: v.Value("q"), again: v.Value("again") != ""}
	files := v.all("file")
	changes := v.all("change")
	if v.Value("selection") != "" { // of pending changes
		changes = v.all("row")
	} else if files == nil {
		files = v.all("row")
	}
	for _, row := range files {
		k, _, err := v.fileOf(row)
		if err != nil {
			return s, err
		}
		s.files = append(s.files, k)
	}
	for _, text := range changes {
		nid, err := strconv.ParseInt(text, 10, 64)
		if err != nil || nid <= 0 {
			return s, fault.New(fault.Invalid, "the change must be a number")
		}
		s.changes = append(s.changes, nid)
	}
	if err := v.resolveRevision(&s); err != nil {
		return s, err
	}
	for _, text := range v.all("to") {
		if to := stages.Parse(text); !slices.Contains(s.targets, to) {
			s.targets = append(s.targets, to)
		}
	}
	if len(s.targets) > maxTargets {
		return s, fault.New(fault.Invalid, "too many targets selected: the limit is %d", maxTargets)
	}
	if s.from.Namespace == "" && len(s.files) > 0 {
		return s, v.followFiles(&s)
	}
	return s, nil
}

// resolveRevision replaces a file and its revision with that change.
func (v *view) resolveRevision(s *scope) error {
	revision := v.Revision("revision")
	if revision == 0 || len(s.files) != 1 {
		return nil
	}
	x, err := v.Ops.Configs.Version(v.Ctx.UserContext(), v.Caller(), s.files[0], "", revision)
	if err != nil {
		return err
	}
	if x == nil || x.NID == 0 {
		return fault.New(fault.NotFound, "revision %d of %s is not in the history", revision, s.files[0].DataID)
	}
	s.files = nil
	s.changes = []int64{x.NID}
	return nil
}

// followFiles takes the source from the selected files, and their next stages as the targets.
func (v *view) followFiles(s *scope) error {
	own, _, next := v.Neighbors(s.files[0])
	s.from = stages.Stage{Namespace: s.files[0].Namespace}
	if own != nil {
		s.from = own.Stage
	}
	for _, k := range s.files[1:] {
		if k.Namespace != s.from.Namespace || s.from.Word != "" && v.stageOf(k) != s.from {
			return fault.New(fault.Invalid, "%s", v.w.MixedStages)
		}
	}
	for _, c := range next {
		s.targets = append(s.targets, c.Stage)
	}
	return nil
}

// fields returns the hidden fields that repeat the scope, without its targets.
func (s *scope) fields() [][2]string {
	list := [][2]string{{"from", s.from.String()}, {"app", s.app}, {"q", s.filter}}
	if s.again {
		list = append(list, [2]string{"again", "1"})
	}
	for _, k := range s.files {
		list = append(list, [2]string{"file", page.RowID(k)})
	}
	for _, nid := range s.changes {
		list = append(list, [2]string{"change", strconv.FormatInt(nid, 10)})
	}
	return list
}

// promote shows the review of a promotion, or submits it.
func (v *view) promote() error {
	expired, err := v.LoadForm()
	if err != nil {
		return err
	}
	if expired {
		return review.Expired(v.Request, page.PathCompare)
	}
	s, err := v.readScope()
	if err != nil {
		return err
	}
	nothingTicked := v.Value("selection") != "" && s.changes == nil
	if s.from.Namespace == "" || nothingTicked {
		return v.DoneWith(page.PathCompare, page.Flash{Text: configs.TextsIn(v.Words).NoneSelected, Bad: true})
	}
	r := v.reviewOf(&s)
	if r.Redirects(fiber.StatusOK) && !r.IsConfirmed() {
		return r.Show(fiber.StatusOK, "")
	}
	form := newChoiceForm(v, len(s.targets))
	for _, to := range s.targets {
		if err := v.addTarget(r, &s, to, form); err != nil {
			return err
		}
	}
	if len(r.Files) > 0 {
		r.Choices = views.ChoicesView(form.model())
		r.Empty = &components.Empty{Title: v.w.NothingSelected, Text: v.w.SelectKeys}
	}
	if err := r.Plan(); err != nil {
		return err
	}
	return r.Serve(r.Together(func(written []review.File) (to, message string) {
		if len(written) == 0 {
			return "", ""
		}
		message = i18n.Fill(v.w.Promoted, v.Count(len(written)), v.NamespaceName(written[0].Change.Key.Namespace))
		switch {
		case len(s.targets) > 1:
			return "", message
		case len(written) == 1:
			return review.ResultURL(v.Request, written[0].Change.Key, written[0].Plan.Revision), message
		}
		return r.Back, message
	}))
}

func (v *view) reviewOf(s *scope) *review.Review {
	r := &review.Review{Request: v.Request, Verb: v.w.Promote, Gradual: true, Atomic: true}
	source := v.Ops.Stages.Name(s.from)
	r.Proposal = publish.Proposal{
		Heading: i18n.Fill(v.w.ReviewTitleMany, source, v.Count(len(s.targets))), Lead: v.w.ReviewLead,
		Action: page.PathPromote, Hidden: s.fields(), Back: page.PathCompare, Live: true,
		Empty: &components.Empty{Icon: "good", Title: v.w.NothingToPromote, Text: v.w.NothingToPromoteText},
	}
	switch len(s.targets) {
	case 0:
		r.Heading = v.w.Promote
		r.Empty = &components.Empty{Icon: "compare", Title: v.w.NoTarget, Text: v.w.NoTargetText}
	case 1:
		r.Heading = i18n.Fill(v.w.ReviewTitle, source, v.Ops.Stages.Name(s.targets[0]))
	}
	if len(s.targets) > 0 {
		r.Back = page.PendingURL(s.from, s.targets[0])
	}
	r.Crumbs = []components.Crumb{{Href: r.Back, Text: v.w.Title}}
	for _, to := range s.targets {
		r.Hidden = append(r.Hidden, [2]string{"to", to.String()})
	}
	picker := views.TargetPicker{Texts: v.w, Action: page.PathPromote + "?refresh=1", CSRF: v.CSRF(), Hidden: s.fields(), Open: len(s.targets) == 0}
	for _, other := range v.choosable(s.from.Namespace) {
		sameKind := (other.Word == "") == (s.from.Word == "")
		selected := slices.Contains(s.targets, other.Stage)
		if selected || sameKind && other.Stage != s.from && v.MayPromoteTo(other.Stage) {
			picker.Targets = append(picker.Targets, components.Check{Name: "to", Value: other.Stage.String(), Label: other.Name, Checked: selected})
		}
	}
	if len(picker.Targets) > 1 || picker.Open {
		r.Intro = views.TargetPickerView(v.Words, picker)
	}
	return r
}

// offered returns the differences that the review offers for one target.
func (v *view) offered(s *scope, q ops.PendingQuery) ([]ops.FileDifferences, error) {
	d, err := v.Ops.Stages.Compare(v.Ctx.UserContext(), v.Caller(), q)
	if err != nil {
		return nil, err
	}
	filter(d, s.filter)
	if len(s.files) > 0 || s.soleChange() != 0 {
		return d.Files, nil
	}
	type name struct {
		file config.Key
		id   string
	}
	wanted := make(map[name]bool)
	state := promotion.Pending
	if s.again {
		state = promotion.Undone
	}
	isChosen := func(f ops.FileDifferences) bool { return slices.Contains(s.changes, f.Keys[0].Change.NID) }
	for _, c := range d.ByChange(state) {
		if s.changes != nil && !slices.ContainsFunc(c.Files, isChosen) {
			continue
		}
		for _, f := range c.Files {
			for _, k := range f.Keys {
				wanted[name{f.Source.Key, k.ID}] = true
			}
		}
	}
	var files []ops.FileDifferences
	for _, f := range d.Files {
		keys := slices.DeleteFunc(slices.Clone(f.Keys), func(k ops.KeyDifference) bool { return !wanted[name{f.Source.Key, k.ID}] })
		if len(keys) == 0 {
			continue
		}
		for i := 0; s.again && i < len(keys); i++ {
			keys[i].Selected = keys[i].Caution == ""
		}
		if f.Target != nil { // a new file is promoted as a whole
			f.Keys = keys
		}
		files = append(files, f)
	}
	return files, nil
}

// addTarget adds the keys of one target to the form, and the changes that follow from the form to the review.
func (v *view) addTarget(r *review.Review, s *scope, to stages.Stage, form *choiceForm) error {
	p := ops.Release{PendingQuery: ops.PendingQuery{From: s.from, To: to, Files: s.files, App: s.app}, Targets: []stages.Stage{to}, Only: true}
	if s.soleChange() != 0 {
		p.Changes = s.changes
	}
	var chosen []ops.Choice
	p.Choose = func(stages.Stage, *ops.FileDifferences) []ops.Choice { return chosen }
	files, err := v.offered(s, p.PendingQuery)
	if fault.KindOf(err) == fault.Denied && len(s.targets) > 1 {
		f := review.File{NoDiff: true}
		f.Change.Key.Namespace = to.Namespace
		f.Problem = v.ErrorText(err)
		r.Files = append(r.Files, f)
		return nil
	}
	if err != nil || len(files) == 0 {
		return err
	}
	p.Files = nil
	undecided := make(map[config.Key][]string)
	for i := range files {
		k := files[i].Source.Key
		choices, open := form.read(&files[i], to)
		p.Files = append(p.Files, k)
		chosen = append(chosen, choices...)
		undecided[k] = open
	}
	plan, err := v.Ops.Stages.PlanRelease(v.Ctx.UserContext(), v.Caller(), p)
	if err != nil {
		return err
	}
	planned := plan.Targets[0].Planned
	for i := range planned {
		r.Files = append(r.Files, v.reviewFile(&planned[i], undecided[planned[i].Source.Key]))
	}
	return nil
}

func (v *view) reviewFile(p *ops.PromotedFile, undecided []string) review.File {
	f := review.File{Change: p.Change, NoDiff: !p.Carries}
	f.Change.Key = p.TargetKey
	f.Token = review.Token(p.TargetKey, page.RevisionOf(p.Target), p.Source.Revision)
	f.Checked = true
	f.Problem = p.Problem
	if len(undecided) > 0 && p.Waits {
		f.Problem = i18n.Fill(v.w.Undecided, strings.Join(undecided[:min(len(undecided), maxKeys)], ", "))
	}
	f.Skipped = !p.Carries && f.Problem == ""
	f.Omitted = f.Skipped
	if p.Request != 0 {
		f.Notes = []string{i18n.Fill(v.w.Request, strconv.FormatUint(p.Request, 10))}
	}
	return f
}
