package promotion

import (
	"maps"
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

// side is one of the two files of a comparison.
type side struct {
	*File
	// fields are those of the current version, and versions those of all, once they are parsed. whole has each list as one value.
	fields, whole *format.Fields
	versions      []*format.Fields
	secrets       secretHistory
}

func newSide(f *File, fields *format.Fields) side {
	return side{File: f, fields: fields, whole: fields, secrets: f.secretHistory()}
}

func (s *side) parseVersions() {
	if s.versions == nil {
		s.File, s.versions = s.parse(s.fields)
	}
}

// byItems returns a copy that reads some lists by their items. It can take as much memory again.
func (s side) byItems(lists listSet) side {
	open := func(fields *format.Fields) *format.Fields {
		if fields == nil {
			return nil
		}
		return fields.ByItems(lists.has)
	}
	s.fields, s.versions, s.secrets.edits = open(s.fields), slices.Clone(s.versions), slices.Clone(s.secrets.edits)
	for i, fields := range s.versions {
		s.versions[i] = open(fields)
	}
	for i, edit := range s.secrets.edits {
		s.secrets.edits[i] = secretEdit{edit.index, open(edit.before), open(edit.after)}
	}
	return s
}

// comparison compares the keys of two files.
type comparison struct {
	source, target    side
	forward, backward *judge
	// lists has the lists that are compared item by item, by Field.ID.
	lists map[string]*listPair
}

func newComparison(source, target side, lists listSet) *comparison {
	source.fields, target.fields = source.fields.Like(target.fields), target.fields.Like(source.fields)
	c := &comparison{source: source, target: target, forward: newJudge(source.File, target.fields), backward: newJudge(target.File, source.fields)}
	c.lists = c.pairsOf(lists)
	return c
}

// Compare returns the differences of two files: those of the source's keys in its order, then the rest.
func Compare(source, target *File) []Difference {
	sourceFields, targetFields := source.fieldsOf(source.text()), target.fieldsOf(target.text())
	if source.Type != target.Type || !haveKeys(sourceFields, targetFields) {
		return compareLines(source, target)
	}
	return compareKeys(source, target, sourceFields, targetFields)
}

// compareKeys compares two files whose current versions have the given fields.
func compareKeys(source, target *File, sourceFields, targetFields *format.Fields) (list []Difference) {
	c := newComparison(newSide(source, sourceFields.Like(targetFields)), newSide(target, targetFields.Like(sourceFields)), nil)
	keys := c.keys()
	whole := make(map[string]*key, len(keys))
	for _, k := range keys {
		whole[k.ID] = k
	}
	if lists := c.namedLists(whole); len(lists) > 0 {
		byItems := newComparison(c.source.byItems(lists), c.target.byItems(lists), lists)
		if byItems.hasOpened(lists) {
			c, keys = byItems, byItems.keys()
			linkToLists(keys, withContent(whole, sourceFields.TopList(), source, target))
		}
	}
	c.addItemMarks(keys)
	if len(keys) == 1 && c.source.fields.TopList() != nil { // The list couldn't be read by its items.
		return topListByLines(keys[0], source, target)
	}
	for _, k := range keys {
		list = append(list, k.Difference)
	}
	return list
}

// keys returns the keys that differ, and then those whose secret the source has changed.
func (c *comparison) keys() []*key {
	source, target := &c.source, &c.target
	var keys, secrets []*key
	var differing, spelledOtherwise []format.Aligned
	for _, a := range format.Align(source.fields, target.fields) {
		place, isPartOfRemoval := c.placeOf(a)
		if place.lists == nil && len(otherSpellings(a)) > 0 {
			spelledOtherwise = append(spelledOtherwise, a)
		}
		if isPartOfRemoval {
			continue
		}
		if canonical(a.A) != canonical(a.B) {
			differing = append(differing, a)
		} else if versions := unansweredChanges(source.secrets, target.secrets, a); versions != nil {
			secrets = append(secrets, &key{Difference: changedSecret(source.File, a, versions), sourceField: a.A, targetField: a.B})
			secrets[len(secrets)-1].item = place
		}
	}
	hasOtherOrder := func(p *listPair) bool { return !p.source.agreesWith(p.target) }
	if len(differing)+len(spelledOtherwise) == 0 && !slices.ContainsFunc(slices.Collect(maps.Values(c.lists)), hasOtherOrder) {
		return secrets
	}
	source.parseVersions()
	target.parseVersions()
	for _, a := range differing {
		keys = append(keys, c.keyOf(a))
	}
	keys = findRenames(keys, source.fields, target.fields)
	keys = findSpellings(keys, spelledOtherwise, source.File, source.versions)
	findSections(keys, target.fields)
	if target.Type != format.Properties {
		findBlocked(keys)
	}
	keys = c.addItemChanges(keys)
	names := namesOf(source.fields)
	for _, k := range keys {
		k.checkAge(source.File, target.File)
		k.addKeyUnits(source.Name, names)
	}
	addFormerMarks(differencesOf(keys), source.File, target.File)
	return withSecrets(keys, secrets)
}

func differencesOf(keys []*key) []*Difference {
	list := make([]*Difference, len(keys))
	for i, k := range keys {
		list[i] = &k.Difference
	}
	return list
}

// keyOf answers a key whose values differ.
func (c *comparison) keyOf(a format.Aligned) *key {
	source, target := &c.source, &c.target
	k := &key{Difference: differenceOf(a), sourceField: a.A, targetField: a.B}
	k.item, _ = c.placeOf(a)
	k.past = pastOf(source.timelineOf(source.versions, either(a.A, a.B)), target.timelineOf(target.versions, either(a.B, a.A)), isPromoted)
	k.answer(c.forward, a)
	if k.IsOpen() && k.Target.Hidden && target.secrets.answers(a.B, k.edits.last().Version) {
		k.Answer, k.State = Leave, OwnValue
	}
	// A target file often starts as a copy of the source, and then gets its own hosts and stage names. Such an edit is a permanent
	// difference between the stages, not a hot fix.
	if k.State == HotFix && a.A != nil && a.B != nil {
		if caution, _ := c.backward.belongsToStage(a.B, a.B.Text, a.A); caution != "" {
			k.State, k.TargetChanges = Lasting, nil
		}
	}
	k.addEdits(source.File, unansweredChanges(source.secrets, target.secrets, a))
	return k
}

// withSecrets adds to `keys` those whose secrets the source has changed. If a key is already listed because its spelling
// has changed, its entry is marked with SecretChanged instead.
func withSecrets(keys, secrets []*key) []*key {
	respelled := make(map[string]*key)
	for _, k := range keys {
		if k.spellings != nil {
			respelled[k.ID] = k
		}
	}
	for _, secret := range secrets {
		if k := respelled[secret.ID]; k != nil {
			k.SecretChanged = true
			k.partOf = slices.Concat(k.partOf, secret.partOf)
		} else {
			keys = append(keys, secret)
		}
	}
	return keys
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
	d := Difference{
		ID: digest(a.ID), Key: f.Key, Profile: f.Profile, Answer: Leave,
		Source: valueBeside(a.A, a.B), Target: valueBeside(a.B, a.A), Proposed: valueBeside(a.A, a.B),
		SourceMark: digest(a.ID, canonical(a.A)), TargetMark: digest(a.ID, canonical(a.B)),
	}
	if list, _ := f.Item(); list != nil && a.A != nil {
		d.IndexedKey = a.A.IndexedKey()
	}
	return d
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
		k.Removed = removedItems(k.targetField.Items(plain), k.sourceField.Items(plain), k.item.lists != nil)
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
// not as removed. In a list inside a named item, so does a text that starts with the same name, as the predicate Path=/orders/** of a route does.
func removedItems(before, after []format.Item, isInItem bool) (texts []string) {
	identity := func(item format.Item) [2]string {
		if item.Name != "" {
			return [2]string{item.Name, ""}
		}
		if isInItem && item.Type() != "" {
			return [2]string{item.Type(), ""}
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
	fields := source.fieldsOf(source.text())
	if fields == nil || len(fields.All) == 0 || fields.TopList() != nil {
		d := wholeDifference(source, &File{Versions: []Version{{}}}, source.text())
		d.Target, d.partOf = Value{}, edits
		d.firstChangeMs = source.Versions[0].AtMs
		return []Difference{d}
	}
	j := newJudge(source, &format.Fields{})
	names := namesOf(fields)
	list = make([]Difference, len(fields.All))
	all := make([]*Difference, len(fields.All))
	for i, f := range fields.All {
		list[i] = differenceOf(format.Aligned{ID: f.ID, A: f})
		d := &list[i]
		j.judge(d, f, nil)
		if sections := sectionsOf(f.Key); sections != nil {
			d.Section = sections[0]
		}
		d.partOf, d.firstChangeMs = edits, source.Versions[0].AtMs
		d.addKeyUnits(source.Name, names)
		all[i] = d
	}
	addFormerMarks(all, source, source)
	return list
}
