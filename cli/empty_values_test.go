package cli

import (
	"slices"
	"strings"
	"testing"

	"github.com/alecthomas/kong"
)

// harmlessWhenEmpty has the flags of writing commands that accept an empty value or 0. None of them selects what is written to.
var harmlessWhenEmpty = []string{
	"--comment", "--root-group", "import --operator", "backup --keep", "token create --days", "request approve --updates",
	"namespaces create --name", "namespaces create --desc",
	"put --content", "put --type", "put --desc", "put --owner", "put --app", "put --tag", "put --if-md5", "put --if-revision",
}

// TestEveryWritingCommandRefusesEmptyValues gives each flag and each argument "", " " and, if it is a number, 0.
func TestEveryWritingCommandRefusesEmptyValues(t *testing.T) {
	t.Parallel()
	parser := fullParser()
	refusal := func(args ...string) error {
		call, err := parser.Parse(args)
		if err != nil {
			return err
		}
		return checkEmptyValues(call)
	}
	for _, command := range parser.Model.Leaves(false) {
		if !refusesEmpty(command) {
			continue
		}
		path := strings.TrimPrefix(command.FullPath(), "nacre ")
		valid := strings.Fields(path)
		for _, p := range command.Positional {
			for _, empty := range []string{"", " "} {
				if args := append(slices.Clone(valid), empty); refusal(args...) == nil {
					t.Errorf("nacre %q is accepted, want a refusal", args)
				}
			}
			valid = append(valid, sampleOf(p))
		}
		if err := refusal(valid...); err != nil {
			t.Errorf("nacre %q: got %v, want no error", valid, err)
		}
		for _, flag := range command.Flags {
			name := "--" + flag.Name
			isHarmless := slices.Contains(harmlessWhenEmpty, name) || slices.Contains(harmlessWhenEmpty, path+" "+name)
			if flag.Tag.Has(emptyTag) != isHarmless {
				t.Errorf("nacre %s %s: has the tag empty = %v, want %v", path, name, !isHarmless, isHarmless)
			}
			values := []string{"", " "}
			if kind := flag.Target.Type().String(); strings.Contains(kind, "int") {
				values = append(values, "0")
			}
			for _, value := range values {
				if args := append(slices.Clone(valid), name+"="+value); !isHarmless && refusal(args...) == nil {
					t.Errorf("nacre %q is accepted, want a refusal", args)
				}
			}
		}
	}
}

func sampleOf(argument *kong.Positional) string {
	if argument.Enum != "" {
		return argument.EnumSlice()[0]
	}
	return "1"
}
