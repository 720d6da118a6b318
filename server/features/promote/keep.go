package promote

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/stages"
	"github.com/nacre-server/nacre/server/content/promotion"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/ops"
)

// marksOf finds the keys for which the user has chosen one of `decisions`, such as Keep. It returns each decision under the
// key's SourceMark, a digest of the key and its value in the source. A choice for a section or a file applies to the keys in it
// that are offered for promotion or already kept.
func (f *FileDifferences) marksOf(all []Choice, decisions ...Decision) map[string]Decision {
	choices := f.choicesOf(all)
	marks := make(map[string]Decision)
	if whole := choices.own[""]; f.Target == nil && slices.Contains(decisions, whole.Decision) {
		marks[newFileMark] = whole.Decision
		if whole.Decision == Keep {
			return marks
		}
	}
	for i := range f.Keys {
		k := &f.Keys[i]
		choice, isOwn := f.choiceOf(k, choices)
		applies := isOwn || k.IsOpen() || k.State == promotion.Kept
		if applies && slices.Contains(decisions, choice.Decision) {
			marks[k.SourceMark] = choice.Decision
		}
	}
	return marks
}

// Keep records that the target keeps its own values for the chosen keys, so that they aren't offered for promotion until the source changes
// them again. A choice with the decision Skip removes such a record. Keep needs the permission to change the target. If a chosen key no
// longer differs, it returns a Conflict fault with config.CodeCAS.
func (o *Service) Keep(ctx context.Context, c ops.Caller, from, to stages.Stage, choices []Choice) error {
	if len(choices) == 0 {
		return fault.New(fault.Invalid, "no keys are chosen")
	}
	if err := o.ops.Stages.Sync(ctx); err != nil {
		return err
	}
	q := PendingQuery{From: from, To: to}
	byFile := make(map[config.Key][]Choice)
	for _, choice := range choices {
		q.Files = append(q.Files, choice.File)
		byFile[choice.File] = append(byFile[choice.File], choice)
	}
	d, err := o.Compare(ctx, c, q)
	if err != nil {
		return err
	}
	marks := make(map[config.Key]map[string]Decision)
	differs := make(map[Choice]bool)
	for i := range d.Files {
		f := &d.Files[i]
		isOutdated := func(choice Choice) bool { return choice.IfRevision != 0 && choice.IfRevision != f.Source.Revision }
		if slices.ContainsFunc(byFile[f.Source.Key], isOutdated) {
			return conflict("%s has changed in the source; look at the differences again", f.Source.Key.DataID)
		}
		marks[f.Source.Key] = f.marksOf(byFile[f.Source.Key], Keep, Skip)
		differs[Choice{File: f.Source.Key}] = true
		for j := range f.Keys {
			differs[Choice{File: f.Source.Key, ID: f.Keys[j].ID}] = true
		}
	}
	for _, choice := range choices {
		if !differs[Choice{File: choice.File, ID: choice.ID}] {
			return conflict("a chosen key of %s no longer differs; look at the differences again", choice.File.DataID)
		}
	}
	return o.storeMarks(ctx, c, d, marks)
}

// KeepResult says how many Keep decisions KeepNamed has handled, and which ones it has removed.
type KeepResult struct {
	// Decided is the number of keys and files that the given names matched, summed over all targets.
	Decided int
	// Unkept names the keys and files whose earlier Keep decision was removed, as FILE:KEY or FILE.
	Unkept []string
}

// KeepNamed is like Keep, but selects keys and files by name instead of by ID, and applies to all targets of a promotion.
func (o *Service) KeepNamed(ctx context.Context, c ops.Caller, r Release) (result KeepResult, err error) {
	if err := o.ops.Stages.Sync(ctx); err != nil {
		return result, err
	}
	r.From, r.Targets, err = o.Ends(c, r.From, r.Targets)
	if err != nil {
		return result, err
	}
	r.Choices = slices.Clone(r.Choices)
	for i := range r.Choices {
		if r.Choices[i].Value != nil {
			return result, fault.New(fault.Invalid, "keeping takes no value; to set one, send the choice with a promotion")
		}
		r.Choices[i].Keep = r.Choices[i].Keep || !r.Choices[i].Skip
	}
	names := newNameResolver(&r)
	choices := make([][]Choice, len(r.Targets))
	kept := make([]map[Choice]string, len(r.Targets))
	for i, to := range r.Targets {
		if err := o.ops.Configs.RequireSome(c, auth.Write, to.Namespace); err != nil {
			return result, err
		}
		r.To = to
		d, err := o.Compare(ctx, c, r.PendingQuery)
		if err == nil {
			kept[i] = d.keptNames()
			choices[i], err = names.resolve(d)
		}
		if err != nil {
			return result, err
		}
	}
	if err := names.unmatched(); err != nil {
		return result, err
	}
	for i, to := range r.Targets {
		if choices[i] == nil {
			continue
		}
		if err := o.Keep(ctx, c, r.From, to, choices[i]); err != nil {
			return result, err
		}
		result.Decided += len(choices[i])
		r.To = to
		d, err := o.Compare(ctx, c, r.PendingQuery)
		if err != nil {
			return result, err
		}
		for key := range d.keptNames() {
			delete(kept[i], key)
		}
		result.Unkept = slices.AppendSeq(result.Unkept, maps.Values(kept[i]))
	}
	slices.Sort(result.Unkept)
	result.Unkept = slices.Compact(result.Unkept)
	return result, nil
}

// keptNames maps the file and ID of each key with a Keep decision to its name, FILE:KEY. For a file that the target lacks, the name is just
// FILE.
func (d *Differences) keptNames() map[Choice]string {
	names := make(map[Choice]string)
	for i := range d.Files {
		f := &d.Files[i]
		for j := range f.Keys {
			k := &f.Keys[j]
			name := NamedChoice{File: f.Source.Key.DataID}
			if f.Target != nil {
				name.Key = k.Key
			}
			if k.State == promotion.Kept {
				names[Choice{File: f.Source.Key, ID: k.ID}] = name.String()
			}
		}
	}
	return names
}

// Kept returns the number of keys and files for which the user has chosen Keep in this plan.
func (t *ReleaseTarget) Kept() (n int) {
	for i := range t.Planned {
		n += len(t.Planned[i].keeps)
	}
	return n
}

// Keeps reports whether the plan has any Keep decisions for SaveKept to store.
func (t *ReleaseTarget) Keeps() bool { return t.Kept() > 0 }

// SaveKept stores the Keep decisions of a plan. It skips a key that the source has changed again since the plan was made.
func (o *Service) SaveKept(ctx context.Context, c ops.Caller, t *ReleaseTarget) error {
	marks := make(map[config.Key]map[string]Decision)
	for i := range t.Planned {
		if f := &t.Planned[i]; len(f.keeps) > 0 {
			marks[f.Source.Key] = f.keeps
		}
	}
	if len(marks) == 0 {
		return nil
	}
	// Compare the whole files again. The plan may cover only some keys of a file, and storeMarks would drop the stored Keep decisions of
	// the keys that it doesn't see.
	d, err := o.Compare(ctx, c, PendingQuery{From: t.From, To: t.To, Files: slices.Collect(maps.Keys(marks))})
	if err != nil {
		return err
	}
	return o.storeMarks(ctx, c, d, marks)
}

// storeMarks stores or removes Keep decisions. `marks` has the decisions by source file and by the key's SourceMark. d must have all
// differences of these files.
func (o *Service) storeMarks(ctx context.Context, c ops.Caller, d *Differences, marks map[config.Key]map[string]Decision) error {
	for _, f := range d.Files {
		if err := o.ops.Stages.AllowKeep(c, f.TargetKey); err != nil {
			return err
		}
	}
	for i := range d.Files {
		if err := o.keep(ctx, c, &d.Files[i], marks[d.Files[i].Source.Key]); err != nil {
			return err
		}
	}
	return nil
}

// keep stores the Keep decisions for one file. It also deletes the earlier decisions about values that the source no longer has.
func (o *Service) keep(ctx context.Context, c ops.Caller, f *FileDifferences, marks map[string]Decision) error {
	before := o.ops.Stages.Kept(c, f.Source.Key, f.TargetKey)
	added := before
	added.Marks = nil
	stays := make(map[string]bool)
	names := make(map[Decision][]string)
	decide := func(mark, name string) {
		decision := marks[mark]
		stays[mark] = decision == ""
		names[decision] = append(names[decision], name)
		if decision == Keep {
			added.Marks = append(added.Marks, mark)
		}
	}
	if f.Target == nil {
		decide(newFileMark, "file")
	}
	for i := range f.Keys {
		k := &f.Keys[i]
		decide(k.SourceMark, cmp.Or(k.Key, "content"))
		if slices.ContainsFunc(k.FormerMarks, before.Has) && stays[k.SourceMark] && !before.Has(k.SourceMark) {
			added.Marks = append(added.Marks, k.SourceMark)
		}
		for _, mark := range k.MergedMarks {
			stays[mark] = marks[k.SourceMark] == ""
		}
	}
	removed := slices.DeleteFunc(slices.Clone(before.Marks), func(mark string) bool { return stays[mark] })
	var parts []string
	if names[Keep] != nil {
		parts = append(parts, "kept: "+someOf(names[Keep]))
	}
	if names[Skip] != nil {
		parts = append(parts, "no longer kept: "+someOf(names[Skip]))
	}
	return o.ops.Stages.StoreKept(ctx, c, added, removed, strings.Join(parts, "; "))
}
