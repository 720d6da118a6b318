package api

import (
	"net/http"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
)

func TestPutTargetKeepsOmittedFilters(t *testing.T) {
	t.Parallel()
	s := servertest.Start(t)
	put(t, s, "dataId=a&group=shop", "x")
	const filters = `"namespaces":["public"],"groups":["sh*","shpo"],"owner":"ann"`
	const none = `"namespaces":[],"groups":[],"owner":""`
	for _, tt := range []struct {
		fields, want string
		unused       bool
	}{{`"url":"http://127.0.0.1:1",` + filters, filters, true}, {`"language":"zh"`, filters, true}, {none, none, false}} {
		status, body := call(t, "PUT", s.URL+"/nacre/v1/notifications/ops", `{"kind":"webhook","events":["node.down"],`+tt.fields+`}`)
		if status != http.StatusOK || !strings.Contains(string(body), tt.want) || !strings.Contains(string(body), `"signed":true`) {
			t.Fatalf("%s: %d %s", tt.fields, status, body)
		}
		if group, owner := s.Notify().Unused(s.Notify().Target("ops")); tt.unused != (group == "shpo" && owner == "ann") {
			t.Errorf("%s: unused are %q and %q", tt.fields, group, owner)
		}
	}
}
