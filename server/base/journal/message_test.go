package journal

import (
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"
)

func TestMessagesDecode(t *testing.T) {
	prototype := &wrapperspb.StringValue{}
	messages, want := Messages{1: prototype}, wrapperspb.String("a")
	body, err := proto.Marshal(want)
	if err != nil {
		t.Fatal(err)
	}
	if m, err := messages.Decode(Command{Kind: 1, Body: body}); err != nil || !proto.Equal(m, want) {
		t.Errorf("got %v, %v, want %v", m, err, want)
	}
	if prototype.Value != "" {
		t.Error("Decode changed the prototype")
	}
	for text, cmd := range map[string]Command{
		"unknown command kind 2":       {Kind: 2, Body: body},
		"StringValue (command kind 1)": {Kind: 1, Body: body[:len(body)-1]},
	} {
		if _, err := messages.Decode(cmd); err == nil || !strings.Contains(err.Error(), text) {
			t.Errorf("got %v, want an error with %q", err, text)
		}
	}
}
