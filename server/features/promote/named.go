package promote

import (
	"cmp"
	"slices"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/content/promotion"
	"github.com/nacre-server/nacre/server/domain/config"
)

// NamedChoice is a Choice that selects keys by name instead of by ID, as scripts do.
type NamedChoice struct {
	// Key names a key or a section. A section selects the keys in it that are offered for promotion, and "" selects the whole file.
	Key string
	// File is the source's data ID, with its group before a slash if needed. With "", Key is looked for in all files.
	File string
	// Profile selects a document by its Spring profile, if several documents of the file have the key. "" selects all of them.
	Profile    string
	Value      *string
	Skip, Keep bool
	// Overwrite allows replacing the target's whole content if the source's changed lines can't be merged into it.
	Overwrite bool
}

func (n *NamedChoice) String() string {
	if n.File != "" && n.Key != "" {
		return n.File + ":" + n.Key
	}
	return n.File + n.Key
}

func (n *NamedChoice) appliesTo(file config.Key) bool {
	return n.File == "" || n.File == file.DataID || n.File == file.Group+"/"+file.DataID
}

func (n *NamedChoice) decision() Decision {
	switch {
	case n.Keep:
		return Keep
	case n.Skip:
		return Skip
	}
	return Take
}

// nameResolver turns the key and file names that a user gave for a promotion into Choices, for one target after another.
type nameResolver struct {
	names   []NamedChoice
	matched []bool
	// oneFile means that the query selects a single file.
	oneFile bool
}

func newNameResolver(r *Release) *nameResolver {
	return &nameResolver{names: r.Choices, matched: make([]bool, len(r.Choices)), oneFile: len(r.Files) == 1}
}

// unmatched returns a NotFound fault if one of the user's names has matched no difference in any target.
func (r *nameResolver) unmatched() error {
	i := slices.Index(r.matched, false)
	switch {
	case i < 0:
		return nil
	case r.names[i].File != "":
		return fault.New(fault.NotFound, "%.200s has no known difference between the stages; hidden values are not compared", r.names[i].String())
	}
	return fault.New(fault.NotFound, "%.200s is not pending; give its full path or, if it differs in another way, name its file as in FILE:KEY", r.names[i].String())
}

// resolve returns the choices for one target. Those that name their file come last, so that FILE:KEY wins over KEY.
func (r *nameResolver) resolve(d *Differences) ([]Choice, error) {
	var inAnyFile, inOneFile []Choice
	for i := range r.names {
		found, err := r.find(d, &r.names[i])
		if err != nil {
			return nil, err
		}
		r.matched[i] = r.matched[i] || found != nil
		if r.names[i].File == "" {
			inAnyFile = append(inAnyFile, found...)
		} else {
			inOneFile = append(inOneFile, found...)
		}
	}
	return append(inAnyFile, inOneFile...), nil
}

// find returns the choices for the keys that n matches. Two rules keep a key name without a file from overwriting values
// in unexpected files. First, unless the query selects a single file, such a name can promote only keys that are offered
// for promotion, or that belong together with an offered key. Second, if the name matches in several files, a key that
// isn't in the state Pending is treated as if only its section had been chosen. A conflict, for example, then still needs
// its own decision.
func (r *nameResolver) find(d *Differences, n *NamedChoice) (choices []Choice, _ error) {
	if n.File == "" && n.Key == "" {
		return nil, fault.New(fault.Invalid, "a choice needs a key or a file")
	}
	overwriting := make(map[int]string) // the name for each such choice, by its index
	for i := range d.Files {
		f := &d.Files[i]
		file := f.Source.Key
		if !n.appliesTo(file) {
			continue
		}
		choice := Choice{File: file, Decision: n.decision(), Value: n.Value}
		if n.Key == "" {
			replacesLines := f.Keys[0].Overwrites && choice.Decision == Take && n.Value == nil
			if replacesLines && !n.Overwrite {
				return nil, fault.New(fault.Invalid, "the lines of %s can't be merged; agree to overwrite its whole content, or edit it in the target", file.DataID)
			}
			choices = append(choices, choice)
			continue
		}
		name := f.withLabels(n.Key)
		for _, k := range r.keysOf(f, n, name) {
			choice.ID, choice.Section = k.ID, ""
			if !f.keyType.Path(k.Key).Is(f.keyType.Path(name)) {
				choice.Section = name
			}
			choice.settlesKey = f.isSettledBy(k, name, choice.Decision)
			if k.State != promotion.Pending && choice.Decision == Take && !r.creates(f) {
				overwriting[len(choices)] = name
			}
			choices = append(choices, choice)
		}
	}
	if n.File == "" && len(choices) > 0 && choices[0].File != choices[len(choices)-1].File {
		for i, name := range overwriting {
			choices[i].Section, choices[i].Value = name, nil
			choices[i].settlesKey = false
		}
	}
	return choices, nil
}

// creates reports whether the target lacks a file that the user has included by its name. Its keys then count as pending, so that one
// choice can answer for the same key in all such files.
func (r *nameResolver) creates(f *FileDifferences) bool {
	includes := func(n NamedChoice) bool {
		namesWholeFile := n.File != "" && n.Key == ""
		return namesWholeFile && n.decision() == Take && n.appliesTo(f.Source.Key)
	}
	return f.Target == nil && slices.ContainsFunc(r.names, includes)
}

// isSettledBy reports whether a decision about the section `name` counts as an individual decision about a key in it.
func (f *FileDifferences) isSettledBy(k *KeyDifference, name string, decision Decision) bool {
	if decision != Take {
		return f.isListOf(k, name)
	}
	isNewItem := k.Caution == promotion.Order && k.Section != "" && f.keyType.Path(k.Section).Is(f.keyType.Path(name))
	return k.Caution == promotion.Removal || isNewItem
}

// keysOf returns the differing keys of a file that n selects. `name` is n.Key with labels for items. It is either a full key, such as db.url, or a
// section, such as db. To promote a key that isn't offered for promotion, the user must give the full key. An exact
// spelling wins: zh-CN doesn't select zh_CN if both keys differ.
func (r *nameResolver) keysOf(f *FileDifferences, n *NamedChoice, name string) (keys []*KeyDifference) {
	named := f.pathOf(name)
	isFileKnown, isCreated := r.oneFile || n.File != "", r.creates(f)
	for i := range f.Keys {
		k := &f.Keys[i]
		path := f.keyType.Path(k.Key)
		if k.Profile != cmp.Or(n.Profile, k.Profile) || !path.IsIn(named) {
			continue
		}
		canBeLeft := k.State == promotion.Kept || k.IsPartner
		isLeft := canBeLeft && n.decision() != Take
		isOpen := k.IsOpen() || isCreated || isLeft
		matches := isOpen && n.Value == nil
		if path.Is(named) || n.decision() != Take && f.isListOf(k, name) {
			matches = isOpen || k.IsPartner || isFileKnown
		}
		if matches {
			keys = append(keys, k)
		}
	}
	return keys
}
