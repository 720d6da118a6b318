package transfer

import (
	"testing"

	"github.com/nacre-server/nacre/server/content/format"
)

func TestLosesSecret(t *testing.T) {
	for _, c := range []struct {
		name, old, content string
		typ                format.Type
		want               bool
	}{
		{name: "new file", typ: format.YAML, content: "password: ((hidden))\n"},
		{name: "real value", typ: format.YAML, old: "password: s3cret\n", content: "password: ((hidden))\n", want: true},
		{name: "earlier export", typ: format.YAML, old: "password: ((hidden))\nport: 1\n", content: "password: ((hidden))\nport: 2\n"},
		{name: "added secret", typ: format.YAML, old: "port: 1\n", content: "port: 1\npassword: ((hidden))\n"},
		{name: "renamed secret", typ: format.YAML, old: "pwd: s3cret\n", content: "password: ((hidden))\n", want: true},
		{name: "one of two", typ: format.Properties, old: "a=((hidden))\nb=s3cret\n", content: "a=1\nb=((hidden))\n", want: true},
		{name: "whole file", typ: format.Properties, old: "a=1\n", content: "((hidden))", want: true},
		{name: "text", typ: format.Text, old: "token s3cret", content: "token ((hidden))", want: true},
		{name: "text of an earlier export", typ: format.Text, old: "token ((hidden))", content: "# API\ntoken ((hidden))"},
	} {
		t.Run(c.name, func(t *testing.T) {
			if got := losesSecret(c.typ, []byte(c.old), []byte(c.content)); got != c.want {
				t.Errorf("replacing %q with %q loses a secret: %t, want %t", c.old, c.content, got, c.want)
			}
		})
	}
}
