package cli

import (
	"slices"
	"strings"

	"github.com/alecthomas/kong"

	"github.com/nacre-server/nacre/server/base/settings"
)

// commandLine has the flags of a call. Unlike the parser, which stops at the first mistake, it also has those of an invalid call.
type commandLine struct {
	command *kong.Node
	flags   []givenFlag
}

// givenFlag is an argument that starts with a dash. The parser never takes such an argument for the value of a flag.
type givenFlag struct {
	word string // the whole argument, such as --output=json or -qo
	next string // the following argument, or ""
}

// spelling returns the flag without a value after "=".
func (f givenFlag) spelling() string {
	spelling, _, _ := strings.Cut(f.word, "=")
	return spelling
}

func (f givenFlag) name() string { return strings.TrimLeft(f.spelling(), "-") }

func (f givenFlag) hasOneDash() bool { return !strings.HasPrefix(f.word, "--") }

// scanCommandLine returns the command that args select, as far as it exists, and the flags before "--".
func scanCommandLine(commands *kong.Node, args []string) commandLine {
	line := commandLine{command: commands}
	for _, arg := range args {
		child := childOf(line.command, arg)
		if child == nil {
			break
		}
		line.command = child
	}
	if line.command.DefaultCmd != nil {
		line.command = line.command.DefaultCmd
	}
	for i, arg := range args {
		if arg == "--" {
			break
		}
		if len(arg) < 2 || arg[0] != '-' {
			continue
		}
		given := givenFlag{word: arg}
		if i+1 < len(args) && !strings.HasPrefix(args[i+1], "-") {
			given.next = args[i+1]
		}
		line.flags = append(line.flags, given)
	}
	return line
}

// knownFlags returns the flags that the command has.
func (l commandLine) knownFlags() []*kong.Flag { return slices.Concat(l.command.AllFlags(false)...) }

// knows reports whether the command has a flag with this long name.
func (l commandLine) knows(name string) bool {
	return slices.ContainsFunc(l.knownFlags(), func(f *kong.Flag) bool { return f.Name == name })
}

// value returns the last value of a flag, or "". `short` is its letter, or "" if it has none.
func (l commandLine) value(name, short string) (value string) {
	var switches string // letters that can precede `short`, as in -qo
	for _, f := range l.knownFlags() {
		if f.IsBool() && f.Short != 0 {
			switches += string(f.Short)
		}
	}
	for _, f := range l.flags {
		attached, matches := strings.CutPrefix(f.word, "--"+name+"=")
		if f.hasOneDash() && short != "" && !l.isLongWithOneDash(f) {
			attached, matches = strings.CutPrefix(strings.TrimLeft(f.word[1:], switches), short)
		}
		switch {
		case f.word == "--"+name, matches && attached == "" && f.hasOneDash():
			value = f.next
		case matches:
			value = attached
		}
	}
	return value
}

// selectsJSON reports whether the call asks for its result as JSON. -o json also counts for a command that lacks the flag, so
// that a script can read the error about it.
func (l commandLine) selectsJSON() bool {
	isOn := false
	for _, f := range l.flags {
		if f.spelling() == "--json" && l.knows("json") {
			_, text, hasValue := strings.Cut(f.word, "=")
			on, _ := settings.ParseSwitch(text)
			isOn = on || !hasValue
		}
	}
	return isOn || l.value("output", "o") == "json"
}
