package nacos_test

import (
	"testing"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/telemetry/feed"
	"github.com/nacre-server/nacre/web/api/nacos"
)

func TestClientEventsAreShownToReadersOfTheirNamespace(t *testing.T) {
	users, state := auth.New(clock.System{}, auth.Options{})
	for role, resource := range map[string]string{"public": "public:*:*", "dev": "dev:*:*", "all": "*:*:*"} {
		state.LoadUser(&auth.User{Name: role, Roles: []string{role}})
		state.LoadPermission(auth.Permission{Role: role, Resource: resource, Action: auth.Read})
	}
	for _, tt := range []struct {
		event feed.Event
		to    map[string]bool
	}{
		{feed.Event{Kind: feed.ClientConnected, ClientID: "1720000000000_10.0.0.7_51234", Namespace: "dev"}, map[string]bool{"dev": true, "all": true}},
		{feed.Event{Kind: feed.ClientConnected, ClientID: "1720000000000_10.0.0.7_51234"}, map[string]bool{"public": true, "all": true}},
		{feed.Event{Kind: feed.ClientConnected, ClientID: "poll_7"}, map[string]bool{"all": true}}, // this event has no namespace
	} {
		for _, user := range []string{"public", "dev", "all"} {
			e := tt.event
			if got := nacos.VisibleTo(users.AccessOf(users.User(user)))(&e); got != tt.to[user] {
				t.Errorf("%+v is shown to the reader of %s: %t", tt.event, user, got)
			}
		}
	}
}
