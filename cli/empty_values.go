package cli

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/alecthomas/kong"
)

// emptyTag, as in empty:"allowed", marks a flag for which an empty value or 0 has a meaning or does no harm, such as a comment. A
// command that writes refuses such a value for all other flags and arguments: it comes from an unset variable of a script, and
// the command would act on something else, or on more.
const emptyTag = "empty"

var (
	// savingCommands don't change a server, but store what they have selected in a file.
	savingCommands = []string{"backup", "export", "login", "use"}
	// settingsCommands take the settings of a server as flags, for which an empty value turns a feature off.
	settingsCommands = []string{"serve", "check", "health", "maintenance"}
)

// refusesEmpty reports whether a command refuses empty values.
func refusesEmpty(command *kong.Node) bool {
	takesSettings := slices.Contains(settingsCommands, command.Name) || slices.Contains(settingsCommands, command.Parent.Name)
	return slices.Contains(savingCommands, command.Name) || !slices.Contains(readingCommands, command.Name) && !takesSettings
}

// checkEmptyValues returns an error if a call has an empty value or 0 that its command refuses.
func checkEmptyValues(call *kong.Context) error {
	if !refusesEmpty(call.Selected()) {
		return nil
	}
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
		if word := emptiness(reflect.Indirect(given.Target)); word != "" && !given.Tag.Has(emptyTag) {
			return fmt.Errorf("%s is %s; if a script sets it from a variable, check that variable", name, word)
		}
	}
	return nil
}

// emptiness returns "empty" or "0" if that is what a value or one of its items is, otherwise "". A duration may be 0.
func emptiness(v reflect.Value) string {
	isNumber := (v.CanInt() || v.CanUint()) && v.Type().PkgPath() == ""
	switch {
	case v.Kind() == reflect.Slice && v.Len() == 0, v.Kind() == reflect.String && strings.TrimSpace(v.String()) == "":
		return "empty"
	case v.Kind() == reflect.Slice:
		for _, item := range v.Seq2() {
			if word := emptiness(item); word != "" {
				return word
			}
		}
	case isNumber && v.IsZero():
		return "0"
	}
	return ""
}
