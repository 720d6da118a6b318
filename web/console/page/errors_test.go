package page

import (
	"strings"
	"testing"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/i18n"
)

func TestUnconfirmedWriteIsNotShownAsUnchanged(t *testing.T) {
	for _, words := range i18n.All {
		r := &Request{Server: &Server{Deps: Deps{Ops: ops.New(ops.Deps{})}}, Format: Format{Words: words}}
		if text := r.ErrorText(fault.Unconfirmed(nil, "timed out")); strings.Contains(text, words.Faults.Unavailable) || !strings.Contains(text, "unknown") {
			t.Error(text)
		}
	}
}
