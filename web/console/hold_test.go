package console_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/domain/naming"
)

func TestAdministratorsEndInstanceHold(t *testing.T) {
	t.Parallel()
	s, _, writer, _ := members(t)
	k := naming.Key{Namespace: "dev", Group: "g", Name: "orders"}
	var clients []*naming.Session
	for n := range 10 {
		c := s.connection(fmt.Sprint("c", n), k, fmt.Sprint("127.0.1.", n+1))
		c.SetSilent(true)
		clients = append(clients, c)
	}
	clients[0].CloseSilent()
	await.True(t, "the instance is held", func() bool { return s.Naming().Hold.State().Instances == 1 })

	const list, end = "/console/services?ns=dev", "/console/services/end-hold"
	s.get(list).is(http.StatusOK, "Many instances fell silent at once.", "keep 1 silent instance as healthy", "End hold")
	s.get("/console/service?"+serviceParams(k).Encode()).is(http.StatusOK, "End hold")
	s.get("/console/cluster").is(http.StatusOK, "Degraded", "holding 1 until")
	writer.get(list).is(http.StatusOK, "Many instances fell silent at once.").hides("End hold")
	writer.post(end, fields("ns", "dev")).is(http.StatusForbidden)
	s.post(end, fields("ns", "dev")).is(http.StatusBadRequest, "The form is incomplete")
	after := s.follow(s.submit(list, end)).is(http.StatusOK).hides("Many instances fell silent")
	if !strings.Contains(after.body, "Ended the hold of 1 instance.") {
		t.Error("the confirmation is missing")
	}
	if n := len(s.Naming().Instances(k, "")); n != 9 {
		t.Errorf("%d instances are left, want 9", n)
	}
}
