package environments

import (
	"cmp"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/base/stages"
	"github.com/nacre-server/nacre/server/content/promotion"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/features/promote"
	"github.com/nacre-server/nacre/server/ops"
	views "github.com/nacre-server/nacre/views/environments"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page/stageview"
	"github.com/nacre-server/nacre/web/console/page/textview"
)

// maxChoices limits the rows with input controls that one file gets in each list on the review page of a promotion. Further
// rows are still shown, but are read-only unless they need a decision.
const maxChoices = 200

// part identifies one of the lists in the review of a promotion, such as the keys that need a decision.
type part int

const (
	partDecide part = iota
	partCarry
	partLeftChanges
	// partOther lists the differences between the stages that don't come from a change in the source stage.
	partOther
)

func partOf(k *promote.KeyDifference) part {
	switch {
	case k.Answer == promotion.Decide, k.IsPartner:
		return partDecide
	case k.Answer == promotion.Carry:
		return partCarry
	case k.IsLeftChange():
		return partLeftChanges
	}
	return partOther
}

// releaseView turns the plan of a promotion into the rows of the review page.
type releaseView struct {
	*view
	form    *choiceForm
	targets int
	files   map[part][]*fileRows
	// bySource indexes the entries of the field `files` by source file and by list of the review page. For example, it
	// finds the rows of app.yml in the list of keys that need a decision.
	bySource map[filePart]*fileRows
	byID     map[string]*row
	// others counts the differences that don't come from a change in the source stage. A file that the target lacks counts once.
	others int
}

type filePart struct {
	source config.Key
	part   part
}

// fileRows has the rows of one source file in one part of a promotion's review page, such as the keys that need a decision.
type fileRows struct {
	source config.Key
	rows   []*row
	// waitsFor names the keys in other files that the user must decide on before this file can be promoted.
	waitsFor []string
}

// row is a row in the review of a promotion, for one key or one section. It has the names of the target stages to which it
// applies.
type row struct {
	views.Choice
	source  config.Key
	targets []string
	waits   bool
	// otherFiles names the further new files to which the row's answer applies.
	otherFiles []string
	// If the row stands for a whole section that was removed from the source, `section` is the section's name, and
	// `removed` lists its keys.
	section string
	removed []string
}

func newReleaseView(v *view, form *choiceForm, targets int) *releaseView {
	return &releaseView{
		view: v, form: form, targets: targets,
		files: make(map[part][]*fileRows), bySource: make(map[filePart]*fileRows), byID: make(map[string]*row),
	}
}

// newSection describes a group of keys that the target stage lacks entirely: either a section, such as all keys below
// spring.redis, or a whole file. The review can offer one decision for the whole group.
type newSection struct {
	keys int
	// part says in which list of the review page the section's own row appears. If the section's keys are spread over
	// several lists, such as keys to decide and keys to promote, it is the first of these lists.
	part    part
	carries bool
}

// add adds the review's rows for the promotion of one file to one target stage. It reports whether the file has any rows.
func (r *releaseView) add(p *promote.PromotedFile, to stages.Stage) (isListed bool) {
	file := &p.FileDifferences
	sections := make(map[string]*newSection)
	for i := range file.Keys {
		k := r.asListed(&file.Keys[i])
		_, id := sectionOf(file, k)
		if sections[id] == nil {
			sections[id] = &newSection{part: partOther}
		}
		s := sections[id]
		s.keys++
		s.part = min(s.part, partOf(k))
		s.carries = s.carries || k.Answer == promotion.Carry
	}
	for i := range file.Keys {
		planned := &file.Keys[i]
		k := r.asListed(planned)
		if partOf(k) == partOther && (file.Target != nil || i == 0) {
			r.others++
		}
		if r.form.listed[planned] == nil {
			continue
		}
		isListed = true
		c := r.keyRow(r.form.fieldID(file, r.form.listed[planned], to), file, k, to)
		name, id := sectionOf(file, k)
		if id != "" && (sections[id].keys > 1 || name == "") {
			c.Section, c.Overruled = id, r.form.overrules(id)
			r.put(sections[id].part, file.Source.Key, r.sectionRow(file, k, to, sections[id]), to)
		}
		if asked := r.byID[c.ID]; asked != nil && asked.source != file.Source.Key {
			asked.waits = asked.waits || planned.Waits()
			r.put(partOf(k), file.Source.Key, r.share(asked, file.Source.Key, c), to)
			continue
		}
		shared := r.put(partOf(k), file.Source.Key, c, to)
		shared.waits = shared.waits || planned.Waits()
		shared.section = r.form.removedSection(file, k)
		if shared.section != "" && !slices.Contains(shared.removed, k.Key) {
			shared.removed = append(shared.removed, k.Key)
		}
	}
	if len(p.WaitsFor) > 0 && r.bySource[filePart{file.Source.Key, partCarry}] != nil {
		r.rowsOf(partDecide, file.Source.Key).waitsFor = p.WaitsFor
	}
	return isListed
}

// asListed returns the state of a key from which the key's row in the review is built. Normally, that is the state before
// the user's choices were applied, so that a choice doesn't move the row to another list. It is `planned`, the state
// after the choices, if the key waits for a decision, or is only offered for promotion because of the choices.
func (r *releaseView) asListed(planned *promote.KeyDifference) *promote.KeyDifference {
	before := r.form.listed[planned]
	if before == nil || planned.Waits() || planned.IsOpen() && !before.IsOpen() {
		return planned
	}
	return before
}

// put adds a row to the review, and returns it. If another target stage already has a row with the same ID, put only adds
// this stage's name to that row.
func (r *releaseView) put(in part, source config.Key, c views.Choice, to stages.Stage) *row {
	if r.byID[c.ID] == nil {
		r.byID[c.ID] = &row{Choice: c, source: source}
		file := r.rowsOf(in, source)
		file.rows = append(file.rows, r.byID[c.ID])
	}
	shared := r.byID[c.ID]
	if name := r.Ops.Stages.Name(to); !slices.Contains(shared.targets, name) {
		shared.targets = append(shared.targets, name)
	}
	return shared
}

func (r *releaseView) rowsOf(in part, source config.Key) *fileRows {
	file := r.bySource[filePart{source, in}]
	if file == nil {
		file = &fileRows{source: source}
		r.bySource[filePart{source, in}] = file
		r.files[in] = append(r.files[in], file)
	}
	return file
}

func (r *releaseView) sectionRow(file *promote.FileDifferences, k *promote.KeyDifference, to stages.Stage, s *newSection) views.Choice {
	name, id := sectionOf(file, k)
	c := views.Choice{ID: id, IsSection: true, Name: textview.Short(name), Note: r.w.NewSection}
	c.Changed = textview.AllChanges.Added("", i18n.Fill(r.w.Keys, r.Count(s.keys)))
	if name == "" {
		c.Name, c.Note = file.TargetKey.DataID, r.w.NewFile
		c.Change = r.authorship(k.SourceChange)
	}
	if name == "" && k.State == promotion.Undone {
		c.Note = i18n.Fill(r.w.Notes.Deleted, r.Ops.Stages.Name(to))
	}
	c.Answers = r.answersOf(r.form.answer(id), s.carries)
	return c
}

func (r *releaseView) keyRow(id string, file *promote.FileDifferences, k *promote.KeyDifference, to stages.Stage) views.Choice {
	asks := k.Answer == promotion.Decide
	target := r.Ops.Stages.Name(to)
	c := views.Choice{ID: id, Name: cmp.Or(textview.Short(k.Key), r.w.Content), Profile: k.Profile}
	c.Asks = asks
	c.Note, c.Warns = stageview.Reason(r.Request, file, k, to)
	if file.Target != nil || k.ID == "" {
		c.Change = r.authorship(k.SourceChange)
	}
	c.Changed = stageview.Value(r.Words, textview.AllChanges, k)
	proposed, editable := proposal(file, k)
	hasValueCaution := k.Caution == promotion.Secret || k.Caution == promotion.List
	needsField := belongsToStage(k) || hasValueCaution || k.ID == ""
	isPlainValue := (!asks || k.Caution == promotion.Partial || k.Caution == promotion.Old) && k.Added == nil
	if editable && (needsField || isPlainValue) {
		c.Value, c.Lines = proposed, strings.Contains(proposed, "\n") || k.Proposed.List && asks
		c.ValueLabel = i18n.Fill(r.w.ValueOf, c.Name)
		if k.NeedsValue {
			c.Placeholder = i18n.Fill(r.w.EnterValue, target)
		}
		if typed := r.form.typed(c.ID, file, k); typed != nil {
			c.Value = *typed
		}
		// The field replaces a new value that it would only repeat, or that the user must enter. A long value keeps its marks.
		repeats := k.Added == nil && cmp.Or(k.Proposed, k.Source).Text == proposed && !c.Changed.IsInline()
		c.FieldIsNew = repeats || k.NeedsValue
		if c.FieldIsNew && k.Target.Exists && k.ID != "" {
			c.Old = textview.ThreeLines.Removed("", k.Target.Text)
		}
	}
	c.Answers = r.answersOf(r.form.choiceOf(id, file, k).Decision, k.Answer == promotion.Carry)
	c.Answers[0].Disabled = k.State == promotion.Unknown
	return c
}

// answersOf returns the options Include, Skip and Keep for a row in the review of a promotion. If the row is promoted by
// default, the preselected Include submits the value "default", which doesn't count as a decision by the user. Otherwise,
// submitting the untouched form could also include a related key on which the user has yet to decide.
func (r *releaseView) answersOf(chosen promote.Decision, isIncluded bool) []views.Answer {
	include := views.Answer{Value: string(promote.Take), Text: r.w.Include, Title: r.w.IncludeHint, Selected: chosen == promote.Take}
	if isIncluded && chosen != promote.Take {
		include.Value, include.Selected = "default", chosen == ""
	}
	return []views.Answer{
		include,
		{Value: string(promote.Skip), Text: r.w.Skip, Title: r.w.SkipHint, Selected: chosen == promote.Skip},
		{Value: string(promote.Keep), Text: r.w.KeepValue, Title: r.w.KeepHint, Selected: chosen == promote.Keep},
	}
}

func (r *releaseView) authorship(c *ops.StageChange) string {
	if c == nil {
		return ""
	}
	return strings.TrimPrefix(textview.Short(c.Comment)+" · "+r.Subject(c.User, c.IP), " · ")
}

// joinWaiting moves the keys that are ready for promotion into the list of decisions if their file also has a key that
// needs a decision, because the whole file waits for that decision.
func (r *releaseView) joinWaiting() {
	for _, asked := range r.files[partDecide] {
		if ready := r.bySource[filePart{asked.source, partCarry}]; ready != nil {
			asked.rows = append(asked.rows, ready.rows...)
		}
	}
	waits := func(f *fileRows) bool { return r.bySource[filePart{f.source, partDecide}] != nil }
	r.files[partCarry] = slices.DeleteFunc(r.files[partCarry], waits)
}

func (r *releaseView) model() views.Release {
	questions, open := r.count(partDecide)
	r.joinWaiting()
	carried, _ := r.count(partCarry)
	m := views.Release{Texts: r.w, Decide: r.list(partDecide), Carry: r.list(partCarry), Leave: r.list(partOther), LeftChanges: r.list(partLeftChanges)}
	m.Open = i18n.Fill(r.w.OpenDecisions, r.Count(open), r.Count(questions))
	m.Carried = i18n.Fill(r.w.Keys, r.Count(carried))
	if r.others > 0 {
		m.Left = i18n.Fill(r.w.Left, r.Count(r.others))
	}
	return m
}

// count returns two totals for `in`, one of the lists on the review page. `keys` counts the rows that ask the user for a
// decision, answered or not. In the list of keys that are promoted by default, it counts every key's row. `waiting`
// counts the rows that the user still has to answer.
func (r *releaseView) count(in part) (keys, waiting int) {
	for _, file := range r.files[in] {
		for _, c := range file.rows {
			if c.Asks || in == partCarry && !c.IsSection {
				keys++
			}
			if c.waits {
				waiting++
			}
		}
	}
	return keys, waiting
}

func (r *releaseView) list(in part) (list []views.ReleaseFile) {
	for _, file := range r.files[in] {
		m := views.ReleaseFile{Name: file.source.DataID}
		if file.source.Group != resource.DefaultGroup {
			m.Note = file.source.Group
		}
		if file.waitsFor != nil {
			m.Together = i18n.Fill(r.w.Together, strings.Join(file.waitsFor, ", "))
		}
		last := ""
		for i, c := range file.rows {
			shown := r.shown(c)
			if i >= maxChoices && !c.Asks {
				shown.Answers, shown.ValueLabel, shown.FieldIsNew = nil, "", false
				m.More = r.w.MoreChoices
			}
			if len(c.targets) < r.targets {
				shown.Targets = r.firstNames(c.targets)
			}
			if c.Change == last {
				shown.Change = ""
			}
			last = cmp.Or(c.Change, last)
			m.Keys = append(m.Keys, shown)
		}
		// A new file that isn't promoted shows only the row for the whole file. The rows of its keys are collapsed.
		if in >= partLeftChanges && m.Keys[0].IsSection {
			m.Fold, m.Keys, m.Folded = r.w.Tab, m.Keys[:1], m.Keys[1:]
		}
		list = append(list, m)
	}
	return list
}

// shown returns a row for display. A row that stands for several keys of a removed section gets the section's name instead
// of the first key's name.
func (r *releaseView) shown(c *row) views.Choice {
	m := c.Choice
	if c.otherFiles != nil {
		m.Note += " " + i18n.Fill(r.w.AlsoAppliesTo, strings.Join(c.otherFiles, ", "))
	}
	if len(c.removed) < 2 {
		return m
	}
	m.Name, m.Changed = textview.Short(c.section), textview.AllChanges.Removed(r.Words.Parts.KeyRemoved, strings.Join(c.removed, ", "))
	return m
}

// firstNames joins the first three names with commas, and appends the number of the remaining names.
func (v *view) firstNames(names []string) string {
	const most = 3
	text := strings.Join(names[:min(len(names), most)], ", ")
	if more := len(names) - most; more > 0 {
		text += ", " + i18n.Fill(v.w.More, v.Count(more))
	}
	return text
}
