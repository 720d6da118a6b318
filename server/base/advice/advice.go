// Package advice describes the commands that the server's messages suggest.
//
// The server doesn't know how it was addressed. So it sends each suggested command as data beside the message, and the
// command line prints it with the server and user of its own call.
package advice

import (
	"encoding/json"
	"strings"
)

// Header is the response header for the advice of a warning, or of an answer that has no error object. Each value is one
// Command as JSON.
const Header = "Nacre-Advice"

// Command is a command that a message suggests.
type Command struct {
	Text string   `json:"text" doc:"the command as the message spells it"`
	Args []string `json:"args" doc:"its complete arguments, without the name of the program"`
}

// New returns a command that a message spells out in full.
func New(args ...string) Command {
	return Command{Text: "nacre " + strings.Join(args, " "), Args: args}
}

// With returns a command with further arguments, which the message leaves out.
func (c Command) With(args ...string) Command {
	return Command{Text: c.Text, Args: append(c.Args[:len(c.Args):len(c.Args)], args...)}
}

// String returns the command for a message.
func (c Command) String() string { return c.Text }

// In returns the commands among the arguments of a formatted message.
func In(args []any) (commands []Command) {
	for _, arg := range args {
		if c, ok := arg.(Command); ok {
			commands = append(commands, c)
		}
	}
	return commands
}

// HeaderValue returns the command as a value of Header.
func (c Command) HeaderValue() string {
	b, _ := json.Marshal(c) // never fails
	return string(b)
}

// FromHeader is the inverse of Command.HeaderValue. It skips invalid values.
func FromHeader(values []string) (commands []Command) {
	for _, value := range values {
		var c Command
		if json.Unmarshal([]byte(value), &c) == nil {
			commands = append(commands, c)
		}
	}
	return commands
}

// Replace returns a message with each of its commands as `line` writes it.
func Replace(message string, commands []Command, line func(args ...string) string) string {
	var pairs []string
	for _, c := range commands {
		if quoted := "`" + c.Text + "`"; strings.Contains(message, quoted) { // other commands may start with the same words
			pairs = append(pairs, quoted, "`"+line(c.Args...)+"`")
		} else if c.Text != "" {
			pairs = append(pairs, c.Text, line(c.Args...))
		}
	}
	return strings.NewReplacer(pairs...).Replace(message)
}
