//nacre:test norace

package configs

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/nacre-server/nacre/cli/internal/client"
)

func TestWaitSucceedsOnlyIfAllClientsAreKnownToBeInSync(t *testing.T) {
	for _, c := range []struct {
		answers []string
		wait    time.Duration
		want    string
	}{
		{[]string{`{"inSync":1,"listeners":2}`, `{"inSync":2,"listeners":2,"unreached":[]}`}, time.Minute, "<nil>"},
		{[]string{`{"inSync":1,"listeners":2}`}, time.Nanosecond, "not all subscribed clients"},
		{[]string{`{"inSync":2,"listeners":2,"unreached":[{"address":"n3:8848"}]}`}, time.Nanosecond, "node n3:8848 did not respond"},
	} {
		answers := make(chan string, len(c.answers))
		for _, a := range c.answers {
			answers <- a
		}
		close(answers)
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, <-answers) }))
		var done changeResult
		err := done.awaitClients(t.Context(), &client.Client{URL: server.URL, Transport: new(http.Transport)}, c.wait)
		if got := fmt.Sprint(done.syncError()); err != nil || !strings.Contains(got, c.want) {
			t.Errorf("%v: %v, %s", c.answers, err, got)
		}
		server.Close()
	}
}

func TestWaitPrintsADelayOnce(t *testing.T) {
	var out strings.Builder
	last := new(rolloutInfo)
	for _, delay := range []string{"", " It waits.", " It waits.", ""} {
		r := &rolloutInfo{Namespace: "n", Group: "g", DataID: "a"}
		r.Reason, r.Summary = "Watching.", "Watching."+delay
		r.writeNewDelay(&out, last)
		last = r
	}
	if out.String() != "n/g/a: It waits.\n" {
		t.Error(out.String())
	}
}
