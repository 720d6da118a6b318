package api

import (
	"encoding/json"
	"fmt"
	"net/http"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/telemetry/feed"
)

func TestFeedReportsNamespaceChangesAndComments(t *testing.T) {
	t.Parallel()
	s := servertest.Start(t)
	f := follow(t, s.URL, "?kind=namespace,config")
	for _, one := range []struct {
		method, path, body string
		want               feed.Event
	}{
		{"POST", "/namespaces?operator=alice", `{"id":"dev","name":"Dev"}`, feed.Event{Kind: feed.NamespaceCreated, Namespace: "dev", Text: "Dev", User: "alice"}},
		{"PUT", "/namespaces/dev?operator=bob", `{"name":"Development"}`, feed.Event{Kind: feed.NamespaceChanged, Namespace: "dev", Text: "Development", User: "bob"}},
		{"PUT", "/config?namespace=dev&dataId=a&comment=why%20not", `{"content":"hello world"}`, feed.Event{
			Kind: feed.ConfigPublished, Namespace: "dev", Group: "DEFAULT_GROUP", DataID: "a", Revision: 1, MD5: "00000000000000000000000000000001", Text: "why not",
		}},
		{"DELETE", "/namespaces/dev", "", feed.Event{Kind: feed.NamespaceRemoved, Namespace: "dev", Text: "Development"}},
	} {
		status, body := call(t, one.method, s.URL+"/nacre/v1"+one.path, one.body)
		if status != http.StatusOK {
			t.Fatalf("%s %s: %d %s", one.method, one.path, status, body)
		}
		got := f.next().event(t)
		one.want.Seq, one.want.AtMs, one.want.IP = got.Seq, got.AtMs, "127.0.0.1"
		if settings.IsExternal(storage()) && one.want.Revision > 0 {
			// With an external database, every write increases the revision, including those of namespaces and activity.
			var published struct{ Revision uint64 }
			if err := json.Unmarshal(body, &published); err != nil || published.Revision == 0 {
				t.Fatalf("no revision in %s: %v", body, err)
			}
			one.want.Revision, one.want.MD5 = published.Revision, fmt.Sprintf("%032x", published.Revision)
		}
		one.want.Position = got.Position // TestFeedStreamsEvents checks it
		if got != one.want {
			t.Errorf("%s %s: told %+v, want %+v", one.method, one.path, got, one.want)
		}
	}
}
