package ops

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/stages"
	"github.com/nacre-server/nacre/server/content/format"
	"github.com/nacre-server/nacre/server/content/promotion"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
)

// Choice is a user's decision about one difference.
type Choice struct {
	// File is the file of the source.
	File config.Key
	ID   string
	// Value replaces the proposed value, unless it is nil. Without an ID, it is the whole content.
	Value *string
	Skip  bool
}

// Promotion says which differences to carry from one stage to another.
type Promotion struct {
	PendingQuery
	// Only carries nothing but the choices. Otherwise they correct what is selected by default.
	Only    bool
	Choices []Choice
}

// PromotedFile is the plan for one file. Its keys are selected if they are carried.
type PromotedFile struct {
	FileDifferences
	// Change is an ordinary change of the target, which fails if that has changed since. It is valid if Carries is set.
	Change  Change
	Carries bool
	// Problem says why the selected keys can't be carried, "" if they can.
	Problem string
}

// Plan returns the changes of a promotion, for each file that differs. It writes nothing. A choice of something that
// doesn't differ is a Conflict fault with config.CodeCAS.
func (o Stages) Plan(ctx context.Context, c Caller, p Promotion) ([]PromotedFile, error) {
	d, err := o.Compare(ctx, c, p.PendingQuery)
	if err != nil {
		return nil, err
	}
	return o.plan(d, p.Only, p.Choices)
}

func (o Stages) plan(d *Differences, only bool, choices []Choice) ([]PromotedFile, error) {
	chosen, err := d.choicesByFile(choices)
	if err != nil {
		return nil, err
	}
	list := make([]PromotedFile, len(d.Files))
	for i := range list {
		f := &list[i]
		f.FileDifferences = d.Files[i]
		picks, err := f.choose(only, chosen[f.Source.Key])
		if err == nil && len(picks) > 0 {
			err = f.carry(picks)
		}
		if err != nil {
			f.Problem = fault.TextOf(err)
		}
	}
	return list, nil
}

// choicesByFile returns choices by file and ID. An empty ID fits every file that differs.
func (d *Differences) choicesByFile(choices []Choice) (map[config.Key]map[string]Choice, error) {
	chosen := make(map[config.Key]map[string]Choice)
	for _, choice := range choices {
		if chosen[choice.File] == nil {
			chosen[choice.File] = make(map[string]Choice)
		}
		chosen[choice.File][choice.ID] = choice
	}
	differs := make(map[Choice]bool)
	for _, f := range d.Files {
		for i := 0; chosen[f.Source.Key] != nil && i < len(f.Keys); i++ {
			differs[Choice{File: f.Source.Key}] = true
			differs[Choice{File: f.Source.Key, ID: f.Keys[i].ID}] = true
		}
	}
	for _, choice := range choices {
		if !differs[Choice{File: choice.File, ID: choice.ID}] {
			return nil, conflict("a chosen key of %s no longer differs; look at the differences again", choice.File.DataID)
		}
	}
	return chosen, nil
}

// choose selects the keys of a file, and returns them.
func (f *PromotedFile) choose(only bool, chosen map[string]Choice) (picks []promotion.Pick, _ error) {
	whole, isWhole := chosen[""]
	var undecided []string
	for i := range f.Keys {
		k := &f.Keys[i]
		choice, isChosen := chosen[k.ID]
		switch {
		case isChosen:
			k.Selected = !choice.Skip
		case isWhole: // of a new file, all; otherwise what is pending
			k.Selected = !whole.Skip && (k.Selected || f.Target == nil && k.Caution == "")
		case only:
			k.Selected = false
		}
		if !isChosen && k.Caution != "" {
			undecided = append(undecided, k.Key)
		}
		isProposed := choice.Value != nil && k.ID != "" && *choice.Value == cmp.Or(k.Moved, k.Source).Text
		if isProposed && (k.Source.Exists || k.Moved.Exists) {
			choice.Value = nil
		}
		if k.Selected {
			picks = append(picks, promotion.Pick{Difference: &k.Difference, Value: choice.Value})
		}
	}
	switch {
	case picks != nil && !f.isReadable():
		return nil, fault.New(fault.Invalid, "its whole content is secret or encrypted, so it can't be promoted; edit it in the target")
	case isWhole && whole.Value != nil && !whole.Skip:
		return []promotion.Pick{{Difference: &promotion.Difference{}, Value: whole.Value}}, nil
	case f.Target == nil && undecided != nil && (picks != nil || isWhole && !whole.Skip):
		return nil, fault.New(fault.Invalid, "a new file needs a decision on values that may belong to its stage: %s", someOf(undecided))
	}
	return picks, nil
}

// someOf lists the first few names.
func someOf(names []string) string {
	const most = 5
	if len(names) > most {
		return fmt.Sprintf("%s and %d more", strings.Join(names[:most], ", "), len(names)-most)
	}
	return strings.Join(names, ", ")
}

// carry sets the change. Its content has placeholders, so that the target's secrets are handled as in an editor.
func (f *PromotedFile) carry(picks []promotion.Pick) (err error) {
	source := f.Source
	ch := Change{PublishRequest: config.PublishRequest{Key: f.TargetKey}}
	if f.Target == nil {
		ch.IfAbsent = true
		ch.Attributes = source.Attributes
		ch.EncryptedDataKey = ""
		ch.Content, err = promotion.Create(stageType(source), source.Content.Masked(), picks)
	} else {
		ch = editOf(f.Target)
		ch.Content, err = promotion.Carry(stageType(f.Target), source.Content.Masked(), f.Target.Content.Masked(), picks)
	}
	if err != nil {
		return err
	}
	k := source.Key
	ch.Note.Origin = config.Origin{Namespace: k.Namespace, Group: k.Group, DataID: k.DataID, Revision: source.Revision}
	var names []string
	for _, key := range f.Keys {
		if key.Selected && key.SourceChange != nil {
			ch.Note.Origin.Change = max(ch.Note.Origin.Change, key.SourceChange.NID)
		}
		if key.Selected && key.Key != "" && f.Target != nil {
			names = append(names, key.Key)
		}
	}
	// The comment doesn't name the source, which its readers may not be allowed to view.
	summary := strings.TrimSuffix("Promoted: "+someOf(names), ": ")
	ch.Summary = shorten(strings.Map(withoutControl, summary), config.MaxComment)
	f.Change, f.Carries = ch, true
	return nil
}

func withoutControl(r rune) rune {
	if unicode.IsControl(r) {
		return ' '
	}
	return r
}

// editOf returns a change of one version's content, without that content.
func editOf(file *Config) Change {
	return Change{PublishRequest: config.PublishRequest{Key: file.Key, IfRevision: file.Revision, Keep: config.AllFields &^ config.FieldDataKey}}
}

// Keep silences differences until the source changes them, or ends that for choices with Skip. A choice without an ID
// stands for all that is pending or kept in its file. It needs the permission to change the target.
func (o Stages) Keep(ctx context.Context, c Caller, from, to stages.Stage, keys []Choice) error {
	if len(keys) == 0 {
		return fault.New(fault.Invalid, "no keys are chosen")
	}
	if err := o.d.Strong(ctx); err != nil {
		return err
	}
	q := PendingQuery{From: from, To: to}
	for _, choice := range keys {
		q.Files = append(q.Files, choice.File)
	}
	d, err := o.Compare(ctx, c, q)
	if err != nil {
		return err
	}
	chosen, err := d.choicesByFile(keys)
	if err != nil {
		return err
	}
	for _, f := range d.Files {
		if err := c.allow(auth.Write, auth.OfConfig(f.TargetKey)); err != nil {
			return err
		}
	}
	for i := range d.Files {
		if err := o.keep(ctx, c, &d.Files[i], chosen[d.Files[i].Source.Key]); err != nil {
			return err
		}
	}
	return nil
}

// keep stores the choices for one file, and forgets the marks of values that the source no longer has.
func (o Stages) keep(ctx context.Context, c Caller, f *FileDifferences, chosen map[string]Choice) error {
	before := o.d.Requests.Kept(f.Source.Key, f.TargetKey)
	added := before
	added.Marks = nil
	stays := make(map[string]bool)
	var kept, resumed []string
	for _, k := range f.Keys {
		mark, name := k.SourceMark, cmp.Or(k.Key, "content")
		choice, isChosen := chosen[k.ID]
		if whole, isWhole := chosen[""]; isWhole && !isChosen {
			choice = whole
			isChosen = k.State == promotion.Pending || k.State == promotion.Kept
			if f.Target == nil {
				mark, name, isChosen = newFileMark, "file", true
			}
		}
		switch {
		case !isChosen:
			stays[mark] = true
			stays[newFileMark] = f.Target == nil
		case choice.Skip:
			resumed = append(resumed, name)
		default:
			added.Marks = append(added.Marks, mark)
			kept = append(kept, name)
		}
	}
	removed := slices.DeleteFunc(slices.Clone(before.Marks), func(mark string) bool { return stays[mark] })
	var parts []string
	if kept != nil {
		parts = append(parts, "kept: "+someOf(slices.Compact(kept)))
	}
	if resumed != nil {
		parts = append(parts, "no longer kept: "+someOf(slices.Compact(resumed)))
	}
	return o.d.Requests.Keep(ctx, c.reviewActor(), added, removed, shorten(strings.Join(parts, "; "), config.MaxComment))
}

// RequestedValues has the values that a request would set in each file, as their promotion.Difference.SourceMark.
type RequestedValues map[config.Key]map[string]bool

// Carries reports whether the request gives a file the source's values of all these keys.
func (r RequestedValues) Carries(file config.Key, keys []KeyDifference) bool {
	return !slices.ContainsFunc(keys, func(k KeyDifference) bool { return !r[file][k.SourceMark] })
}

// Requested returns the values that a request would set.
func (o Stages) Requested(ctx context.Context, c Caller, request uint64) (RequestedValues, error) {
	r, err := Requests(o).find(c, request)
	if err != nil {
		return nil, err
	}
	proposals, err := Requests(o).Proposals(ctx, c, request, 0, false)
	values := make(RequestedValues)
	for i, p := range proposals[:min(len(proposals), len(r.Items))] {
		k := r.Key(&r.Items[i])
		typ := format.TypeOf(p.Type, k.DataID, p.New)
		fileOf := func(text []byte) *promotion.File {
			return &promotion.File{Type: typ, Versions: []promotion.Version{{Text: text}}}
		}
		var differences []promotion.Difference
		if r.Items[i].Base == 0 {
			differences = promotion.New(fileOf(p.New))
		} else {
			differences = promotion.Compare(fileOf(p.New), fileOf(p.Old))
		}
		values[k] = make(map[string]bool)
		for _, d := range differences {
			values[k][d.SourceMark] = true
		}
	}
	return values, err
}

// PromotionOrigin says where a promoted change came from, and how it went there.
type PromotionOrigin struct {
	// Key is the source, and Stage the name of its namespace. Both are empty if the caller may not view it.
	Key   config.Key
	Stage string
	// Change is the newest change that was carried. It is nil if it is unknown, or the caller may not view it.
	Change   *StageChange
	Progress Progress
}

// Origin describes the origin of a change. It returns nil for the zero value.
func (o Stages) Origin(ctx context.Context, c Caller, of config.Origin) (*PromotionOrigin, error) {
	if of == (config.Origin{}) {
		return nil, nil
	}
	origin := &PromotionOrigin{Progress: Progress{Stage: StageUnknown}}
	if !c.views(of.Key()) {
		return origin, nil
	}
	origin.Key, origin.Stage = of.Key(), o.d.Namespaces.NameOf(of.Namespace)
	if of.Change == 0 {
		return origin, nil
	}
	row, err := o.d.Configs.Queries.HistoryRow(ctx, of.Change)
	if err != nil || row == nil || row.Key != of.Key() { // rows get other IDs in a restore
		return origin, err
	}
	whole, err := Configs(o).wholeChangeOf(ctx, row.Version())
	if err != nil {
		return nil, err
	}
	whole.rows = slices.DeleteFunc(whole.rows, func(v config.Version) bool { return v.Key != of.Key() })
	if len(whole.rows) > 0 {
		origin.Progress, err = Configs(o).progressOf(ctx, c, &whole)
		if err != nil {
			return nil, err
		}
	}
	incidents, err := o.incidentsIn(ctx, c, of.Namespace, maxIncidents)
	v := row.Version()
	origin.Change = &StageChange{Version: summaryOf(c, &v)}
	incidents.mark(origin.Change)
	return origin, err
}
