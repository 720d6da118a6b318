package promotion

import (
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/content/format"
)

// key is the working state of a key that differs between two files. sourceField or targetField is nil if that file lacks the key.
type key struct {
	Difference
	sourceField, targetField *format.Field
	past
}

// Compare returns the differences of two files: those of the source's keys in its order, then the rest.
func Compare(source, target *File) (list []Difference) {
	sourceFields := fieldsOf(source.Type, source.text())
	targetFields := fieldsOf(target.Type, target.text())
	if sourceFields == nil || targetFields == nil || source.Type != target.Type {
		return compareLines(source, target)
	}
	sourceFields, targetFields = sourceFields.Like(targetFields), targetFields.Like(sourceFields)
	sourceSecrets, targetSecrets := source.secretHistory(), target.secretHistory()
	var differing, spelledOtherwise []format.Aligned
	var secrets []Difference
	for _, a := range format.Align(sourceFields, targetFields) {
		if len(otherSpellings(a)) > 0 {
			spelledOtherwise = append(spelledOtherwise, a)
		}
		if canonical(a.A) != canonical(a.B) {
			differing = append(differing, a)
		} else if versions := unansweredChanges(sourceSecrets, targetSecrets, a); versions != nil {
			secrets = append(secrets, changedSecret(source, a, versions))
		}
	}
	if len(differing)+len(spelledOtherwise) == 0 {
		return secrets
	}
	source, sources := source.parse(sourceFields)
	target, targets := target.parse(targetFields)
	forward, backward := newJudge(source, targetFields), newJudge(target, sourceFields)
	keys := make([]*key, len(differing))
	for i, a := range differing {
		k := &key{Difference: differenceOf(a), sourceField: a.A, targetField: a.B}
		k.past = pastOf(source.timelineOf(sources, either(a.A, a.B)), target.timelineOf(targets, either(a.B, a.A)), isPromoted)
		k.answer(forward, a)
		if k.IsOpen() && k.Target.Hidden && targetSecrets.answers(a.B, k.edits.last().Version) {
			k.Answer, k.State = Leave, OwnValue
		}
		// A target file often starts as a copy of the source, and then gets its own hosts and stage names. Such an edit is a permanent
		// difference between the stages, not a hot fix.
		if k.State == HotFix && a.A != nil && a.B != nil {
			if caution, _ := backward.belongsToStage(a.B, a.B.Text, a.A); caution != "" {
				k.State, k.TargetChanges = Lasting, nil
			}
		}
		k.addEdits(source, unansweredChanges(sourceSecrets, targetSecrets, a))
		keys[i] = k
	}
	keys = findRenames(keys, sourceFields, targetFields)
	keys = findSpellings(keys, spelledOtherwise, source, sources)
	findSections(keys, targetFields)
	if target.Type != format.Properties {
		findBlocked(keys)
	}
	names := namesOf(sourceFields)
	for _, k := range keys {
		k.checkAge(source, target)
		k.addKeyUnits(source.Name, names)
		list = append(list, k.Difference)
	}
	addFormerMarks(list, source, target)
	return withSecrets(list, secrets)
}

// withSecrets adds to `list` the differences for the secrets that the source has changed. If a key is already listed because its spelling
// has changed, its entry is marked with SecretChanged instead.
func withSecrets(list, secrets []Difference) []Difference {
	respelled := make(map[string]int)
	for i := range list {
		if list[i].spellings != nil {
			respelled[list[i].ID] = i
		}
	}
	for _, d := range secrets {
		if i, ok := respelled[d.ID]; ok {
			list[i].SecretChanged = true
			list[i].partOf = slices.Concat(list[i].partOf, d.partOf)
		} else {
			list = append(list, d)
		}
	}
	return list
}

// addEdits records which of the source's edits of this key haven't reached the target, so that keys from the same edit can be promoted
// together. `secretChanges` has the source's versions that changed a secret in the key's value.
func (k *key) addEdits(source *File, secretChanges []int) {
	versions := k.missingEdits()
	if k.insertions != nil { // The target's list has other items, too, so count only the edits whose items are merged.
		versions = k.Changes
	}
	k.partOf = source.unitsOf(slices.Concat(versions, secretChanges))
	for _, earlier := range k.edits[1:] {
		if earlier.value != k.targetSteps.last().value && !slices.Contains(versions, earlier.index) {
			k.provides = append(k.provides, source.unitsOf([]int{earlier.index})...)
		}
	}
	k.SecretChanged = secretChanges != nil
	isOffered := k.IsOpen() || k.State == Undone
	k.Changed = isOffered || k.SecretChanged || k.missesLastEdit()
	if k.Changed && k.Changes == nil {
		k.Changes = slices.Sorted(slices.Values(slices.Concat(versions, secretChanges)))
	}
}

func either(f, other *format.Field) *format.Field {
	if f == nil {
		return other
	}
	return f
}

func differenceOf(a format.Aligned) Difference {
	f := either(a.A, a.B)
	return Difference{
		ID: digest(a.ID), Key: f.Key, Profile: f.Profile, Answer: Leave,
		Source: valueBeside(a.A, a.B), Target: valueBeside(a.B, a.A), Proposed: valueBeside(a.A, a.B),
		SourceMark: digest(a.ID, canonical(a.A)), TargetMark: digest(a.ID, canonical(a.B)),
	}
}

// valueBeside returns a field's value for display next to another field's value. If the two would look the same, as the string "1" and the
// number 1 do, the string gets quotes.
func valueBeside(f, other *format.Field) Value {
	v := valueOf(f)
	looksSame := f != nil && other != nil && f.Text == other.Text
	if looksSame && f.Value != other.Value && f.Kind == format.String {
		v.Text = `"` + v.Text + `"`
	}
	return v
}

// answer decides whether a key is promoted, needs a decision or is left alone, and sets its state and caution. The key's history, k.past,
// must already be set.
func (k *key) answer(j *judge, a format.Aligned) {
	v := k.verdict()
	k.State = v.state
	k.Changes = k.edits.after(k.sourceSteps[v.since])
	if k.Source.List && k.Target.List && k.Changes != nil {
		v = k.mergeList(v, a.ID)
	}
	if v.open && k.Source.Exists && k.Target.List && k.insertions == nil {
		k.Removed = removedItems(k.targetField.Items(plain), k.sourceField.Items(plain))
	}
	j.judge(&k.Difference, k.sourceField, k.targetField)
	isStageValue := k.Source.Hidden || k.Caution == NamesStage || k.Caution == Address
	isUnclear := a.Err != nil || k.sourceSteps[k.base.source:].has(unclear) || k.targetSteps[k.base.target:].has(unclear)
	wasAnswered := k.gotOwnValue() && k.targetIsLater()
	switch {
	case isUnclear && k.sourceChanged():
		k.Answer, k.Caution = Decide, Ambiguous
	case !v.open && k.returnsToSharedValue():
		k.State = Pending
		k.Ask(Reversal)
	case !v.open:
	case isStageValue && v.doubt == Conflict && wasAnswered: // The target set its own value after the source's change, so don't ask.
		v.doubt = ""
	case v.doubt == Conflict:
		k.Answer, k.Caution = Decide, Conflict
	case v.doubt != "":
		k.Ask(v.doubt)
	case k.isReversal():
		k.Ask(Reversal)
	case k.Removed != nil:
		k.Ask(Removal)
	default:
		k.Offer()
	}
	if k.State == HotFix || k.State == Undone || v.doubt == Conflict {
		k.TargetChanges = k.targetSteps.after(k.targetSteps[min(k.base.target, len(k.targetSteps)-2)])
	}
}

// mergeList handles a key that is a list in both stages. If the source has only added items, it proposes to insert them into
// the target's list. It returns v, updated to say whether the list is offered for promotion and whether the user must decide.
func (k *key) mergeList(v verdict, id string) verdict {
	base := k.sourceSteps[v.since]
	source, target := k.sourceField.Items(plain), k.targetField.Items(plain)
	if base.value == k.targetSteps.last().value {
		if added, ok := format.AddedItems(target, source); ok {
			for _, i := range added {
				k.Added = append(k.Added, source[i].Text)
			}
			k.MergedMarks = k.marksAfter(v.since, id)
		}
		if k.sourceChanged() && v.since < k.base.source { // Promoting the list would bring back items that the target has undone.
			v.doubt = List
		}
		return v
	}
	all, ok := format.Insertions(base.field.Items(plain), source, target)
	ok = ok && base.value != unclear // Don't merge if the key was ambiguous in the earlier version that the merge starts from.
	if ok && len(all) > 0 {
		k.insert(all, source, target)
		k.MergedMarks = k.marksAfter(v.since, id)
	}
	wasRemoved := func(in format.Insertion) bool { return k.targetSteps.hadItem(source[in.Item]) }
	switch {
	case !k.sourceChanged() || v.state == Undone:
		if !ok {
			k.Caution = List
		}
		return v
	case !ok:
		v = verdict{state: OwnValue, open: true, doubt: List}
	case len(all) == 0:
		v = verdict{state: OwnValue}
	case slices.ContainsFunc(all, wasRemoved):
		v = verdict{state: OwnValue, open: true, doubt: List}
	default:
		v = verdict{state: Pending, open: true}
	}
	k.State = v.state
	return v
}

// removedItems returns the texts of the items of `before` that `after` lacks. An item whose "id" or "name" still occurs counts as edited,
// not as removed.
func removedItems(before, after []format.Item) (texts []string) {
	identity := func(item format.Item) [2]string {
		if item.Name != "" {
			return [2]string{item.Name, ""}
		}
		return [2]string{"", item.Value}
	}
	remaining := make(map[[2]string]int)
	for _, item := range after {
		remaining[identity(item)]++
	}
	for _, item := range before {
		id := identity(item)
		remaining[id]--
		if remaining[id] < 0 {
			texts = append(texts, item.Text)
		}
	}
	return texts
}

// insert sets the key's proposed value to the target's list with the given items of the source's list inserted.
func (k *key) insert(all []format.Insertion, source, target []format.Item) {
	var items []string
	for _, item := range target {
		items = append(items, item.Text)
	}
	for n, in := range all {
		k.Added = append(k.Added, source[in.Item].Text)
		items = slices.Insert(items, in.At+n, k.Added[n])
	}
	k.insertions = all
	k.Proposed.Text = "[" + strings.Join(items, ", ") + "]"
	k.Proposed.Hidden = isHidden(k.Proposed.Text)
}

// findSections sets Difference.Section for each new key: the outermost section around the key that the target doesn't have yet.
func findSections(keys []*key, targetFields *format.Fields) {
	if !slices.ContainsFunc(keys, func(k *key) bool { return k.targetField == nil }) {
		return
	}
	has := make(map[[2]string]bool)
	for _, f := range targetFields.All {
		for _, section := range append(sectionsOf(f.Key), f.Key) {
			has[[2]string{f.Profile, format.Canonical(section)}] = true
		}
	}
	for _, k := range keys {
		sections := sectionsOf(k.Key)
		at := slices.IndexFunc(sections, func(section string) bool { return !has[[2]string{k.Profile, format.Canonical(section)}] })
		if k.targetField == nil && at >= 0 {
			k.Section = sections[at]
		}
	}
}

// findBlocked gives the caution Blocked to each new key that can only be added if a key of the target is removed. For example,
// the target's `pool: 5` blocks pool.size.
func findBlocked(keys []*key) {
	pathOf := func(k *key) string { return k.Profile + "\x00" + either(k.sourceField, k.targetField).Name() }
	removed := make(map[string][]*key)
	below := make(map[string][]*key)
	for _, k := range keys {
		if k.sourceField != nil {
			continue
		}
		removed[pathOf(k)] = append(removed[pathOf(k)], k)
		for _, section := range sectionsOf(pathOf(k)) {
			below[section] = append(below[section], k)
		}
	}
	for _, k := range keys {
		inTheWay := slices.Clone(below[pathOf(k)])
		for _, section := range sectionsOf(pathOf(k)) {
			inTheWay = append(inTheWay, removed[section]...)
		}
		if k.targetField != nil || len(inTheWay) == 0 {
			continue
		}
		k.Caution, k.InTheWay = Blocked, inTheWay[0].Key
		if k.IsOpen() {
			k.Answer = Decide
		}
	}
}

// sectionsOf returns the names of the sections that contain a key, outermost first: a and a.b for the key a.b.c.
// Unlike in format.KeyPath, only a dot outside brackets ends a section: a[b.c].d is in the section a[b.c].
func sectionsOf(name string) (sections []string) {
	inBrackets := false
	for i, c := range name {
		switch {
		case c == '[' || c == ']':
			inBrackets = c == '['
		case c == '.' && !inBrackets:
			sections = append(sections, name[:i])
		}
	}
	return sections
}

// New returns the differences for a source file that doesn't exist in the target stage: one for each key, or one for the
// whole content if the file has no keys. It sets Difference.Caution on risky values, such as secrets and hosts. The
// caller must set Difference.State.
func New(source *File) (list []Difference) {
	versions := make([]int, len(source.Versions))
	for i := range versions {
		versions[i] = i
	}
	edits := source.unitsOf(versions)
	fields := fieldsOf(source.Type, source.text())
	if fields == nil || len(fields.All) == 0 {
		d := wholeDifference(source, &File{Versions: []Version{{}}}, source.text())
		d.Target, d.partOf = Value{}, edits
		d.firstChangeMs = source.Versions[0].AtMs
		return []Difference{d}
	}
	j := newJudge(source, &format.Fields{})
	names := namesOf(fields)
	for _, f := range fields.All {
		d := differenceOf(format.Aligned{ID: f.ID, A: f})
		j.judge(&d, f, nil)
		if sections := sectionsOf(f.Key); sections != nil {
			d.Section = sections[0]
		}
		d.partOf, d.firstChangeMs = edits, source.Versions[0].AtMs
		d.addKeyUnits(source.Name, names)
		list = append(list, d)
	}
	addFormerMarks(list, source, source)
	return list
}
