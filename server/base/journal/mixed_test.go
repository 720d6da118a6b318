package journal

import (
	"regexp"
	"testing"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/descriptorpb"
	"google.golang.org/protobuf/types/known/sourcecontextpb"
	"google.golang.org/protobuf/types/known/typepb"

	"github.com/nacre-server/nacre/server/base/fault"
)

func TestAdaptClearsRecordsAndRefusesOtherAdditions(t *testing.T) {
	// Any messages will do as commands.
	later := additions{
		"google.protobuf.Enum":                     {feature: "enums"},
		"google.protobuf.Field.name":               {feature: "names"},
		"google.protobuf.SourceContext.file_name":  {feature: "files"},
		"google.protobuf.FileDescriptorProto.name": {feature: "optional names"},
		"google.protobuf.Field.json_name":          {isRecord: true},
		"google.protobuf.Type.edition":             {isRecord: true},
	}
	list := func(fields ...*typepb.Field) *typepb.Type { return &typepb.Type{Fields: fields} }
	for _, tt := range []struct {
		name       string
		sent, want proto.Message
		refused    string
	}{
		{name: "no addition", sent: list(&typepb.Field{Number: 7}), want: list(&typepb.Field{Number: 7})},
		{name: "record", sent: &typepb.Type{Name: "t", Edition: "e"}, want: &typepb.Type{Name: "t"}},
		{name: "record in a list", sent: list(&typepb.Field{Number: 7, JsonName: "j"}), want: list(&typepb.Field{Number: 7})},
		{name: "empty command", sent: &typepb.Enum{}, refused: "enums"},
		{name: "field in a list", sent: list(&typepb.Field{}, &typepb.Field{Name: "n"}, &typepb.Field{}), refused: "names"},
		{name: "field in a message", sent: &typepb.Type{SourceContext: &sourcecontextpb.SourceContext{FileName: "f"}}, refused: "files"},
		{name: "optional field that is set but empty", sent: &descriptorpb.FileDescriptorProto{Name: new("")}, refused: "optional names"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			err := later.adapt(tt.sent.ProtoReflect(), "upgrade b, c")
			if tt.refused != "" {
				want := tt.refused + " need this version of Nacre on all nodes; upgrade b, c first"
				if fault.KindOf(err) != fault.Unavailable || fault.TextOf(err) != want {
					t.Errorf("adapt returned %v, want an Unavailable fault with the text %q", err, want)
				}
			} else if err != nil || !proto.Equal(tt.sent, tt.want) {
				t.Errorf("adapt gave %v with the error %v, want %v", tt.sent, err, tt.want)
			}
		})
	}
}

// Nodes announce only their Level, so the additions of two releases can't be told apart.
func TestAdditionsAreOneLevelAboveOldest(t *testing.T) {
	if want := Oldest + min(len(laterFields), 1); Level != want {
		t.Errorf("with Oldest %d and %d additions, Level is %d, want %d", Oldest, len(laterFields), Level, want)
	}
}

func TestConditionsAreNoRecords(t *testing.T) {
	condition := regexp.MustCompile(`(^|_)(if|unless|only|conditions?|check|unique|require|expected|max)(_|$)`)
	for name, a := range laterFields {
		if a.isRecord == (a.feature != "") {
			t.Errorf("%s is %+v, want either a feature or isRecord", name, a)
		}
		if a.isRecord && condition.MatchString(string(name.Name())) {
			t.Errorf("%s is named like a condition but would be cleared, want a feature for the refusal instead of isRecord", name)
		}
	}
}
