package cli

import (
	"cmp"
	"io"
	"regexp"
	"strings"
	"testing"

	"github.com/alecthomas/kong"
)

func fullParser() *kong.Kong {
	return newParser(&Env{Stdout: io.Discard, Stderr: io.Discard}, printHelp, nil)
}

func TestEveryCommandHasAnExample(t *testing.T) {
	t.Parallel()
	for _, command := range fullParser().Model.Leaves(true) {
		if !strings.HasPrefix(command.Detail, "Example") {
			t.Errorf("the help of %s has no example, want one in examples.go", command.FullPath())
		}
	}
}

// shellWord matches a quoted word, a plain one, or a redirection.
var shellWord = regexp.MustCompile(`'([^']*)'|([^ <>]+)|[<>]\S+`)

// TestExamplesParse also covers the examples that TestExamplesWork in e2e/manual can't run.
func TestExamplesParse(t *testing.T) {
	t.Parallel()
	for name, list := range examples {
		for _, e := range list {
			t.Run(e.args, func(t *testing.T) {
				var args []string
				for _, m := range shellWord.FindAllStringSubmatch(e.args, -1) {
					if word := m[1] + m[2]; word != "" {
						args = append(args, word)
					}
				}
				parser := newParser(&Env{Stdout: io.Discard, Stderr: io.Discard}, printHelp, unusedCommands(args))
				call, err := parser.Parse(args)
				if err = cmp.Or(err, scanCommandLine(parser.Model.Node, args).checkDashes()); err != nil {
					t.Fatalf("parse %q: %v, want a valid command", args, err)
				}
				if got := call.Selected().FullPath(); got != "nacre "+name {
					t.Errorf("the example runs %s, want nacre %s", got, name)
				}
			})
		}
	}
}
