package advice

import (
	"regexp"
	"strings"
	"sync"
)

// Printer returns the command line for the arguments of an advised command.
type Printer func(args ...string) string

// command is a command in a message. `shown` is how the message spells it, and `args` are its complete arguments. Both
// have $1, $2 and so on for the values in the message.
type command struct{ shown, args string }

type message struct {
	pattern  *regexp.Regexp
	commands []command
}

var messages = sync.OnceValue(func() []message {
	const name, key = `[^\s/]+`, `\S+/\S+/\S+`
	history := command{"history", "history $2"}
	return []message{
		{patternOf(UndoesUndo, key), []command{history}},
		{patternOf(ChangedTogether, name), []command{{"rollback -n $2 --change $3", "rollback -n $2 --change $3"}}},
		{patternOf(Recreated, key), []command{{"rm $2", "rm $2"}, history}},
		{patternOf(Created, key), []command{{"rm $1", "rm $1"}}},
	}
})

// patternOf returns a pattern for the whole messages of a format whose strings match `value`.
func patternOf(format, value string) *regexp.Regexp {
	verbs := strings.NewReplacer("%d", `(\d+)`, "%s", "("+value+")", `%\[1\]s`, value, `%\[2\]s`, value)
	return regexp.MustCompile("^" + verbs.Replace(regexp.QuoteMeta(format)) + "$")
}

// InMessage replaces the commands in an error or a warning with what the printer returns. Messages can quote contents and
// comments, so a text is changed only if all of it has one of this package's formats.
func InMessage(text string, printer Printer) string {
	for _, m := range messages() {
		if !m.pattern.MatchString(text) {
			continue
		}
		var pairs []string
		for _, c := range m.commands {
			shown := m.pattern.ReplaceAllString(text, c.shown)
			args := strings.Fields(m.pattern.ReplaceAllString(text, c.args))
			pairs = append(pairs, "nacre "+shown, printer(args...))
		}
		return strings.NewReplacer(pairs...).Replace(text)
	}
	return text
}

// statusCommand matches the commands for operators that connect to a server. Arguments count only within backticks.
var statusCommand = sync.OnceValue(func() *regexp.Regexp {
	const name = `nacre (?:backup|restore|secrets rotate|migrate (?:follow|forget|status))\b`
	return regexp.MustCompile("`" + name + "[^`\n]*`|" + name)
})

// InStatus is like InMessage for what a server says about itself: why it is unavailable, or the fix of a finding. Never
// pass a text that can quote a user.
func InStatus(text string, printer Printer) string {
	return statusCommand().ReplaceAllStringFunc(text, func(found string) string {
		words := strings.Fields(strings.Trim(found, "`"))
		return "`" + printer(words[1:]...) + "`"
	})
}
