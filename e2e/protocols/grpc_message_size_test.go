package protocols

import (
	"strings"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/config"
)

// A message above the SDKs' receive limit would end their call or stream, and they would reconnect and retry
// forever.
func TestResponseAboveClientLimitIsAnError(t *testing.T) {
	t.Parallel()
	s := servertest.Start(t)
	c := connect(t, s, "10.1.2.3", nil)
	large := strings.Repeat("\"\n", 10<<20/4+1000) // each byte takes two in JSON
	d := config.PublishRequest{Key: config.Key{Namespace: "public", Group: "G", DataID: "large"}, Content: []byte(large)}
	if _, err := s.Configs().Publish(t.Context(), journal.Actor{}, d); err != nil {
		t.Fatal(err)
	}
	m := c.failed("ConfigQueryRequest", `{"dataId":"large","group":"G"}`, 500)
	if !strings.Contains(m.String(), "clients can receive 10485760") {
		t.Errorf("%.300s", m)
	}
	c.ok("ConfigPublishRequest", `{"dataId":"a","group":"G","content":"x"}`) // the connection still works
}
