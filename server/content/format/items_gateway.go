package format

import (
	"regexp"
	"slices"
)

// This file identifies the filters and predicates of Spring Cloud Gateway. They have a short form, such as AddRequestHeader=X-Debug, 1,
// and a long form, such as {name: AddRequestHeader, args: {name: X-Debug, value: 1}}. In both, the name is only a type.

// shortForm matches the JSON of a text such as StripPrefix=1.
var shortForm = regexp.MustCompile(`^"(\w+) *=`)

// Type returns an item's Name or, for a text such as StripPrefix=1, the part before the equals sign. It returns "" for other items.
func (item Item) Type() string {
	if match := shortForm.FindStringSubmatch(item.Text); match != nil {
		return match[1]
	}
	return item.Name
}

// subjectArguments are the arguments that say what a filter or predicate acts on, in their normalized spelling. The first that an
// item has counts.
var subjectArguments = []string{"name", "header", "fromheader", "param", "group", "regexp"}

// subject returns what an item in the long form acts on, such as the name of a header. It returns "" if that is unknown.
func (item Item) subject() string {
	args := make(map[string]string)
	for _, l := range item.leaves {
		if len(l.path) == 3 && l.path[1].name == "args" {
			args[Canonical(l.path[2].name)] = l.text
		}
	}
	if i := slices.IndexFunc(subjectArguments, func(name string) bool { return args[name] != "" }); i >= 0 {
		return args[subjectArguments[i]]
	}
	// The gateway numbers the arguments of the short form when it exports a route. A single argument is only a value.
	if _, hasSecond := args[Canonical("_genkey_1")]; hasSecond {
		return args[Canonical("_genkey_0")]
	}
	return ""
}

// HasNamesakes reports whether two lists have items with the same Name that act on different things, such as two filters
// AddRequestHeader for different headers. `plain` is as in Items.
func HasNamesakes(a, b *Field, plain func(string) string) bool {
	subjects := make(map[string]string)
	for _, item := range a.namedItems() {
		subjects[item.Name] = plain(item.subject())
	}
	return slices.ContainsFunc(b.namedItems(), func(item Item) bool {
		own, other := plain(item.subject()), subjects[item.Name]
		return own != "" && other != "" && own != other
	})
}
