package app

import (
	"context"
	"flag"
	"fmt"
	"maps"
	"math"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/auth/apitoken/apitokenpb"
	"github.com/nacre-server/nacre/server/domain/auth/authpb"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/configpb"
)

// recordingJournal is a journal that only remembers the last command.
type recordingJournal struct{ body []byte }

func (l *recordingJournal) Submit(_ context.Context, cmd journal.Command) (journal.Result, error) {
	l.body = cmd.Body
	return journal.Result{Outcome: config.Outcome{}}, nil
}

func TestOlderNodesGetOnlyWhatTheyUnderstand(t *testing.T) {
	for _, tt := range []struct {
		name string
		// want is nil if the command is refused.
		sent, want proto.Message
	}{
		{name: "condition that they know", sent: &configpb.Remove{IfRevision: 7}, want: &configpb.Remove{IfRevision: 7}},
		{name: "record of roles", sent: &authpb.Admit{Hash: "h", Record: true}, want: &authpb.Admit{Hash: "h"}},
		{name: "creator of a token", sent: &apitokenpb.Create{Id: "1", CreatedBy: new("erin")}, want: &apitokenpb.Create{Id: "1"}},
		{name: "new command", sent: &authpb.MarkPassword{Id: "1"}},
		{name: "field that changes a check", sent: &authpb.ChangeAccess{WithNamespace: true}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			for _, older := range []string{"", "10.0.0.2:8848"} {
				last, sent, want := &recordingJournal{}, proto.Clone(tt.sent), tt.want
				if older == "" {
					want = tt.sent
				}
				j := journal.Mixed{Journal: last, Older: func() string { return older }}
				_, err := journal.SubmitMessage[config.Outcome](t.Context(), j, time.Second, config.KindPublish, sent)
				if want == nil {
					if last.body != nil || fault.KindOf(err) != fault.Unavailable || !strings.Contains(err.Error(), older) {
						t.Errorf("with older nodes: sent %q with the error %v, want only a refusal that names %s", last.body, err, older)
					}
					continue
				}
				got := want.ProtoReflect().New().Interface()
				if err := proto.Unmarshal(last.body, got); err != nil || !proto.Equal(got, want) {
					t.Errorf("with older nodes %q: sent %v, want %v", older, got, want)
				}
			}
		})
	}
}

// recordCommands is for a release only, never to make a test pass.
var recordCommands = flag.Bool("record-commands", false, "write the commands of this version to "+releasedCommandsFile)

// releasedCommandsFile has the journal level of the last release, followed by the lines of commandParts.
const releasedCommandsFile = "testdata/released_commands.txt"

// levelOf returns the level from which a message or a field is sent, or 0 if it always is.
func levelOf(d protoreflect.Descriptor) int {
	if journal.IsLater(d.FullName()) {
		return journal.Level
	}
	return 0
}

// commandParts returns a line for each kind of command, and for each field and enum value that commands can contain.
// The value is the level from which it is sent: its own, or that of the command or field that contains it.
func commandParts(t *testing.T) map[string]int {
	parts := make(map[string]int)
	add := func(line string, level int) (changed bool) {
		if before, seen := parts[line]; seen && before <= level {
			return false
		}
		parts[line] = level
		return true
	}
	var addFields func(m protoreflect.MessageDescriptor, level int)
	addFields = func(m protoreflect.MessageDescriptor, level int) {
		for i := range m.Fields().Len() {
			f := m.Fields().Get(i)
			level := max(level, levelOf(m), levelOf(f))
			switch {
			case !add(fmt.Sprintf("field %s %d %v %v", f.FullName(), f.Number(), f.Cardinality(), f.Kind()), level):
			case f.Message() != nil:
				addFields(f.Message(), level)
			case f.Enum() != nil: // a value has no level of its own: use a new field instead
				for n := range f.Enum().Values().Len() {
					v := f.Enum().Values().Get(n)
					add(fmt.Sprintf("value %s %d", v.FullName(), v.Number()), level)
				}
			}
		}
	}
	s := newTestServer(t)
	defer s.Close()
	domains, decoding := s.states.Domains.Empty(), regexp.MustCompile(`decode (\S+) \(command kind`)
	for kind := range journal.Kind(math.MaxUint16) {
		if !slices.ContainsFunc(domains, func(d journal.Domain) bool { return d.Owns(kind) }) {
			continue
		}
		// The error for an invalid body names the message of the kind.
		_, _, err := domains.Execute(journal.Command{Kind: kind, Body: []byte{0xff}})
		if strings.Contains(fmt.Sprint(err), "unknown command kind") {
			continue
		}
		name := decoding.FindStringSubmatch(fmt.Sprint(err))
		if name == nil {
			t.Fatalf("kind %d: the error names no message: %v", kind, err)
		}
		m, err := protoregistry.GlobalTypes.FindMessageByName(protoreflect.FullName(name[1]))
		if err != nil {
			t.Fatal(err)
		}
		add(fmt.Sprintf("kind %d %s", kind, name[1]), levelOf(m.Descriptor()))
		addFields(m.Descriptor(), 0)
	}
	return parts
}

// levelProblems compares the parts of today's commands with those of a release of the given level.
func levelProblems(parts map[string]int, released []string, level int) (problems []string) {
	for _, line := range released {
		if now, exists := parts[line]; !exists {
			problems = append(problems, line+": removed or changed, but the logs and nodes of the release use it")
		} else if now > level {
			problems = append(problems, fmt.Sprintf("%s: has level %d, but the release of level %d knows it", line, now, level))
		}
	}
	for _, line := range slices.Sorted(maps.Keys(parts)) {
		if parts[line] <= level && !slices.Contains(released, line) {
			const text = "%s: new since the last release; add it to laterFields in package journal, whose Level must be %d"
			problems = append(problems, fmt.Sprintf(text, line, level+1))
		}
	}
	return problems
}

func TestNewCommandsAndFieldsHaveLevel(t *testing.T) {
	parts := commandParts(t)
	if *recordCommands {
		text := fmt.Sprintf("level %d\n%s\n", journal.Level, strings.Join(slices.Sorted(maps.Keys(parts)), "\n"))
		if err := os.WriteFile(releasedCommandsFile, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	text, err := os.ReadFile(releasedCommandsFile)
	if err != nil {
		t.Fatal(err)
	}
	lines, level := strings.Split(strings.TrimSpace(string(text)), "\n"), 0
	if _, err := fmt.Sscanf(lines[0], "level %d", &level); err != nil {
		t.Fatal(err)
	}
	if level != journal.Oldest {
		t.Errorf("journal.Oldest is %d, want %d, the level in %s", journal.Oldest, level, releasedCommandsFile)
	}
	released := lines[1:]
	for _, problem := range levelProblems(parts, released, level) {
		t.Error(problem)
	}

	// The check must notice a kind, a field and a value that the release lacks.
	for _, prefix := range []string{"kind 100 ", "field nacre.config.Attributes.type ", "field nacre.review.Item.md5 ", "value "} {
		at := slices.IndexFunc(released, func(line string) bool { return strings.HasPrefix(line, prefix) })
		if at < 0 {
			t.Fatalf("%s has no line that starts with %q", releasedCommandsFile, prefix)
		}
		problems := levelProblems(parts, slices.Delete(slices.Clone(released), at, at+1), level)
		if !slices.ContainsFunc(problems, func(p string) bool { return strings.HasPrefix(p, released[at]+": new") }) {
			t.Errorf("without %q, the problems are %q", released[at], problems)
		}
	}
}
