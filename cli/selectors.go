package cli

import (
	"fmt"
	"reflect"
	"slices"

	"github.com/alecthomas/kong"
)

// selectorTag marks a flag or an argument that narrows what a writing command acts on. An empty value, as from an unset
// variable of a script, is refused, because the command would act on something else or on more. All other empty options
// count as not set.
//
// With selector:"alone", that applies only if the command has no argument. An empty --group next to a name means the
// default group, but alone it would mean all groups.
const selectorTag = "selector"

// checkSelectors returns an error if a call gives a selector an empty value, or a numeric selector the value 0.
func checkSelectors(call *kong.Context) error {
	hasArgument := slices.ContainsFunc(call.Path, func(p *kong.Path) bool { return p.Positional != nil })
	for _, p := range call.Path {
		given, name := p.Positional, ""
		switch {
		case p.Flag != nil:
			given, name = p.Flag.Value, "--"+p.Flag.Name
		case given != nil:
			name = "the argument <" + given.Name + ">"
		default:
			continue
		}
		if !given.Tag.Has(selectorTag) || given.Tag.Get(selectorTag) == "alone" && hasArgument {
			continue
		}
		if word := emptiness(reflect.Indirect(given.Target)); word != "" {
			return fmt.Errorf("%s is %s; if a script sets it from a variable, check that variable", name, word)
		}
	}
	return nil
}

// emptiness returns "empty" or "0" if a value or one of its items selects nothing, otherwise "".
func emptiness(v reflect.Value) string {
	switch {
	case v.Kind() == reflect.Slice:
		if items := v.Interface().([]string); len(items) == 0 || slices.Contains(items, "") {
			return "empty"
		}
	case v.Kind() == reflect.String && v.IsZero():
		return "empty"
	case v.IsZero():
		return "0"
	}
	return ""
}
