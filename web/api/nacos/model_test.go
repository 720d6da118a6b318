package nacos

import (
	"testing"

	"github.com/nacre-server/nacre/server/ops"
)

func TestExtInfoOmitsInternalField(t *testing.T) {
	for held, filter := range map[string]string{
		"":                             "",
		`{"type":"text"}`:              `{"type":"text"}`,
		`{"type":"text","was":36}`:     `{"type":"text"}`,
		`{"was":1,"comment":"why"}`:    `{"comment":"why"}`,
		`{"was":1}`:                    `{}`,
		`{"c_desc":"it \"was\":1 in"}`: `{"c_desc":"it \"was\":1 in"}`,
		`{"type":"text","was":5,"comment":",\"was\":6"}`: `{"type":"text","comment":",\"was\":6"}`,
	} {
		if got := ExtInfo(&ops.HistoryRow{ExtInfo: held}); got != filter {
			t.Errorf("%s: %s, want %s", held, got, filter)
		}
	}
}
