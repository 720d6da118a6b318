package environments

import (
	"bytes"
	"cmp"
	"net/url"
	"slices"

	"github.com/nacre-server/nacre/server/base/stages"
	"github.com/nacre-server/nacre/server/content/format"
	"github.com/nacre-server/nacre/server/content/promotion"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/features/promote"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/web/console/page/review"
)

// maxEditedBytes is the largest value, in bytes, that the user can edit in the review of a promotion.
const maxEditedBytes = 64 << 10

// choiceForm is what the user has entered in the review of a promotion.
type choiceForm struct {
	sent url.Values
	// named means that the user has asked to promote specific files. listsAll means that the review also lists the
	// differences between the stages that don't come from a change in the source stage.
	named, listsAll bool
	// seen is a hash of all differences between the stages that the review lists. The method `choose` adds each file's
	// differences to it. When the form is submitted, the hash reveals whether they have changed since the user saw them.
	seen string
	// listed maps each difference that the review shows to a copy from before the user's choices were applied. Rows are
	// built from these copies, so that a choice doesn't move a row or change its ID in the form.
	listed map[*promote.KeyDifference]*promote.KeyDifference
	// sources caches the parsed keys and sections of each source file.
	sources map[config.Key]*sections
	shared  *sharedValues
}

func newChoiceForm(sent url.Values, s *scope, shared *sharedValues) *choiceForm {
	return &choiceForm{
		shared: shared,
		sent:   sent, named: len(s.files) > 0, listsAll: len(s.files)+len(s.changes) > 0,
		listed: make(map[*promote.KeyDifference]*promote.KeyDifference), sources: make(map[config.Key]*sections),
	}
}

// isAlwaysListed reports whether the review of a promotion shows a key even if it hides other differences between the
// stages. That is the case if the key is offered for promotion, belongs together with a key that is offered, or has
// changed in the source stage.
func isAlwaysListed(k promote.KeyDifference) bool {
	return k.IsOpen() || k.IsLeftChange() || k.IsPartner
}

// choose returns the decisions that the user has entered in the form for the keys of one file. An option that was merely
// preselected doesn't count as a decision. It implements promote.Release.Choose.
func (f *choiceForm) choose(to stages.Stage, file *promote.FileDifferences) (choices []promote.Choice) {
	source := file.Source.Key
	listsAll := f.listsAll || file.Target == nil && slices.ContainsFunc(file.Keys, isAlwaysListed)
	var whole promote.Decision
	// A new file that a promotion would normally leave out is included, because the user has asked for this file by name.
	if f.named && isLeftNewFile(file) {
		whole = promote.Take
	}
	for i := range file.Keys {
		k := &file.Keys[i]
		if !listsAll && !isAlwaysListed(*k) {
			continue
		}
		f.listed[k] = new(*k)
		f.seen = review.Token(f.seen, file.TargetKey, file.Source.Revision, file.Target.Stamp().Revision, k.ID, k.Answer, k.State, k.Caution, k.Proposed)
		// A file without keys, such as plain text, is promoted by merging the lines that were changed in the source
		// stage. The number of these changes affects the result, so it is added to the hash that detects an outdated
		// review.
		if k.ID == "" {
			f.seen = review.Token(f.seen, len(k.Changes))
		}
		choice := f.choiceOf(f.fieldID(file, k, to), file, k)
		name, section := sectionOf(file, k)
		answer := f.answer(section)
		switch {
		case file.Target == nil:
			whole = cmp.Or(answer, whole)
		case f.overrules(section):
			choice = promote.Choice{File: source, ID: k.ID, Decision: answer}
		case choice.Decision == "":
			choice = promote.Choice{File: source, ID: k.ID, Section: name, Decision: answer}
		}
		if choice.Decision != "" {
			choices = append(choices, choice)
		}
	}
	switch whole {
	case promote.Take:
		return slices.Insert(choices, 0, promote.Choice{File: source, Decision: whole})
	case promote.Skip, promote.Keep:
		return []promote.Choice{{File: source, Decision: whole}}
	}
	return choices
}

// isLeftNewFile reports whether `file` is missing from the target stage, and a promotion leaves it out by default. It
// returns false if there is a warning about the file as a whole, because only the user may decide to include such a file.
func isLeftNewFile(file *promote.FileDifferences) bool {
	isQuestion := file.Keys[0].ID == "" && file.Keys[0].Caution != ""
	return file.Target == nil && !isQuestion && !slices.ContainsFunc(file.Keys, func(k promote.KeyDifference) bool { return k.IsOpen() })
}

// choiceOf returns the decision and the value that the user has entered for one key. Changing the proposed value
// without choosing a decision counts as including the key. With Skip or Keep, the value is ignored. The decision is
// empty if the user has entered nothing.
func (f *choiceForm) choiceOf(id string, file *promote.FileDifferences, k *promote.KeyDifference) promote.Choice {
	choice := promote.Choice{File: file.Source.Key, ID: k.ID, Decision: f.answer(id)}
	typed := f.typed(id, file, k)
	if choice.Decision == "" && typed != nil {
		choice.Decision = promote.Take
	}
	if choice.Decision == promote.Take {
		choice.Value = typed
	}
	return choice
}

func (f *choiceForm) answer(id string) promote.Decision {
	switch d := promote.Decision(f.sent.Get("answer " + id)); d {
	case promote.Take, promote.Skip, promote.Keep:
		return d
	}
	return ""
}

// overrules reports whether the user has excluded a whole section of keys from the promotion, by choosing Skip or Keep
// for it. That choice overrides the choices for the individual keys. `id` identifies the section in the form.
func (f *choiceForm) overrules(id string) bool {
	return id != "" && (f.answer(id) == promote.Skip || f.answer(id) == promote.Keep)
}

// typed returns the value that the user has entered instead of the proposed one, nil for none.
func (f *choiceForm) typed(id string, file *promote.FileDifferences, k *promote.KeyDifference) *string {
	proposed, editable := proposal(file, k)
	if !editable || !f.sent.Has("value "+id) {
		return nil
	}
	was, crlf := ops.UnixLines([]byte(proposed))
	now, _ := ops.UnixLines([]byte(f.sent.Get("value " + id)))
	// Line breaks around a single-line value are removed, because pasted text often ends with a line break.
	if !bytes.Contains(was, []byte("\n")) {
		now = bytes.Trim(now, "\n")
	}
	if bytes.Equal(was, now) {
		return nil
	}
	if crlf {
		now = bytes.ReplaceAll(now, []byte("\n"), []byte("\r\n"))
	}
	return new(string(now))
}

// fieldID returns the ID of the form fields in which the user decides whether to promote a key. Rows with the same ID are
// shown as one row, with one decision. A key has the same ID for all target stages in which it differs in the same way,
// unless it needs its own value in every stage. All keys of a removed section also share one ID, and so does the same
// key with the same value in several new files.
func (f *choiceForm) fieldID(file *promote.FileDifferences, k *promote.KeyDifference, to stages.Stage) string {
	if section := f.removedSection(file, k); section != "" {
		return review.Token(file.Source.Key, k.Profile, k.Caution, section)
	}
	owner := ""
	if belongsToStage(k) {
		owner = to.String()
	}
	own := review.Token(file.Source.Key, k.ID, k.State, k.Caution, k.Proposed, k.Target, k.Section, file.Target == nil, owner)
	if !f.sharesAnswer(file, k) {
		return own
	}
	first := f.shared.firstWith(file, k) // Excluded files count, too, so that a choice doesn't change the ID.
	// A file that the user has excluded gets fields of its own, and keeps them if the user then includes it on the same page.
	if _, section := sectionOf(file, k); f.overrules(section) || f.sent.Has("value "+own) {
		return own
	}
	return review.Token(first, k.ID, k.State, k.Caution, k.Proposed, owner)
}

// sharesAnswer reports whether a key needs a value for the target stage, in a file that the promotion creates by default. Files that
// are left out by default don't share, because an answer for one of their keys includes them.
func (f *choiceForm) sharesAnswer(file *promote.FileDifferences, k *promote.KeyDifference) bool {
	isCreated := file.Target == nil && (k.IsOpen() || f.named)
	return isCreated && k.ID != "" && belongsToStage(k)
}

// removedSection returns the outermost section that was removed from the source together with a key. For cache.redis.ttl,
// that is "cache" if the source has no key below cache any more. It returns "" if no whole section was removed, or if the
// key's removal needs no decision by the user.
func (f *choiceForm) removedSection(file *promote.FileDifferences, k *promote.KeyDifference) string {
	isRemoved := k.Caution == promotion.Removal && !k.Source.Exists
	if !isRemoved || k.Answer != promotion.Decide {
		return ""
	}
	if f.sources[file.Source.Key] == nil {
		f.sources[file.Source.Key] = readSections(file.Source)
	}
	return f.sources[file.Source.Key].outermostMissing(k.Key)
}

// sections answers whether a file has any key below a prefix such as spring.redis, and caches the answers.
type sections struct {
	typ format.Type
	// keys has the paths of all keys in the file. It is empty if the file can't be parsed.
	keys []format.KeyPath
	has  map[string]bool
}

func readSections(c *ops.Config) *sections {
	text := c.Content.Masked()
	s := &sections{typ: format.TypeOf(c.Type, c.Key.DataID, text), has: make(map[string]bool)}
	if fields, err := format.ReadFields(s.typ, text); err == nil {
		hasNames := func(list *format.Field) bool { return list.Labels() != nil }
		for _, field := range fields.ByItems(hasNames).All {
			s.keys = append(s.keys, field.Path())
		}
	}
	return s
}

// outermostMissing returns the outermost section of a key in which the file has no keys, such as "cache" for
// cache.redis.ttl. It returns "" if the file has all sections that enclose the key, has no keys at all, or can't be parsed.
func (s *sections) outermostMissing(key string) string {
	for _, name := range s.typ.Path(key).Sections() {
		if _, known := s.has[name]; !known {
			section := s.typ.Path(name)
			s.has[name] = slices.ContainsFunc(s.keys, func(p format.KeyPath) bool { return p.IsIn(section) })
		}
		if len(s.keys) > 0 && !s.has[name] {
			return name
		}
	}
	return ""
}

func belongsToStage(k *promote.KeyDifference) bool {
	return k.NeedsValue || k.Caution == promotion.NamesStage || k.Caution == promotion.Address
}

// sectionOf returns the name and the form ID of the new section that promoting the key `k` would add to the target: for
// example, "cache" for cache.ttl if the target has no key below cache. A file that the target lacks counts as one section
// with an empty name. In an existing file, the ID is "" if the section isn't new or the key isn't offered for promotion.
func sectionOf(file *promote.FileDifferences, k *promote.KeyDifference) (name, id string) {
	switch {
	case file.Target == nil && k.ID != "":
		return "", review.Token(file.Source.Key)
	case k.Section != "" && k.IsOpen():
		return k.Section, review.Token(file.Source.Key, k.Section)
	}
	return "", ""
}

// proposal returns the value that a promotion would write, and whether the user can edit it.
func proposal(file *promote.FileDifferences, k *promote.KeyDifference) (text string, editable bool) {
	value := k.Proposed
	switch {
	case k.State == promotion.Unknown, k.ID == "" && file.Target != nil, k.HasFixedValue():
		return "", false
	case k.ID == "":
		masked := file.Source.Content.Masked()
		return string(masked), len(masked) <= maxEditedBytes && bytes.Equal(bytes.ToValidUTF8(masked, nil), masked)
	case k.NeedsValue && !value.List && ops.IsPlaceholder([]byte(value.Text)):
		return "", true
	}
	return value.Text, value.Exists && len(value.Text) <= maxEditedBytes
}
