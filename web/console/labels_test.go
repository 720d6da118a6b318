package console_test

import (
	"net/http"
	"testing"

	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/server/domain/naming"
)

func TestClientsTabNamesAListenerAfterItsProcess(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.publish("public", "DEFAULT_GROUP", "a.txt", "a", "alice")
	s.listen("for-configurations", "10.0.0.2", "unknown", "a.txt")
	atEnd(t, s.Delivery().Open(delivery.Client{ID: "for-services", Transport: delivery.GRPC, IP: "10.0.0.2"}, noopNotifier{}).Close)
	s.connection("for-services", naming.Key{Namespace: "public", Group: "g", Name: "sales"}, "10.0.0.2")
	s.get("/console/config/clients"+keyQuery("a.txt")).is(http.StatusOK, "10.0.0.2 sales")
}

func TestCanaryRevisionShowsTheTypeOfItsConfiguration(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	first := config.PublishRequest{Key: config.Key{Namespace: "public", Group: "DEFAULT_GROUP", DataID: "app"}, Content: []byte("a: 1")}
	first.Type = "yaml"
	s.publishAs("alice", first)
	review := s.editAndReview("app", "content", "a: 2")
	s.postParts(publishPath, review.form(publishPath, "for", "some", "by", "ip", "others", "10.0.0.1"), nil).is(http.StatusSeeOther)
	s.get("/console/config/version"+keyQuery("app")+"&v=2~beta").is(http.StatusOK, "Type yaml")
}
