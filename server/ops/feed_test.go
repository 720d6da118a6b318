package ops

import (
	"testing"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/ops/events"
	"github.com/nacre-server/nacre/server/telemetry/feed"
)

func TestClientEventsAreShownToReadersOfTheirNamespace(t *testing.T) {
	t.Parallel()
	users, state := auth.New(clock.System{}, auth.Options{})
	for role, resource := range map[string]string{"public": "public:*:*", "dev": "dev:*:*", "all": "*:*:*"} {
		state.LoadUser(&auth.User{Name: role, Roles: []string{role}})
		state.LoadPermission(auth.Permission{Role: role, Resource: resource, Action: auth.Read})
	}
	o := New(Deps{Auth: true, Users: users})
	for _, tt := range []struct {
		event feed.Event
		to    map[string]bool
	}{
		{feed.Event{Kind: feed.ClientConnected, ClientID: "1720000000000_10.0.0.7_51234", Namespace: "dev"}, map[string]bool{"dev": true, "all": true}},
		{feed.Event{Kind: feed.ClientConnected, ClientID: "1720000000000_10.0.0.7_51234"}, map[string]bool{"public": true, "all": true}},
		{feed.Event{Kind: feed.ClientConnected, ClientID: "poll_7"}, map[string]bool{"all": true}}, // this event has no namespace
	} {
		for _, user := range []string{"public", "dev", "all", "unknown"} {
			e := tt.event
			if got := o.CallerOf(users.User(user), Origin{}).seesEvent(&e); got != tt.to[user] {
				t.Errorf("%+v is shown to the reader of %s: %t", tt.event, user, got)
			}
		}
	}
}

func TestSubscriptionEndsWithItsLogin(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.d.Feed = feed.New(r.now, 10)
	users, u := r.d.Users, *r.d.Users.User("v")
	session, err := users.Logins.WithPassword(t.Context(), "v", "correct horse battery staple", "127.0.0.1", "")
	r.must(err)
	u.LoginExpiresMs = clock.Millis(r.now)
	for _, tc := range []struct {
		name string
		c    Caller
		end  func()
	}{
		{"session", r.CallerOf(users.User("v"), Origin{Session: auth.SessionID(session)}), func() { r.must(users.Sessions.Logout(t.Context(), session)) }},
		{"access token", r.CallerOf(&u, Origin{}), func() { r.now.Add(time.Hour) }},
	} {
		sub, err := r.Feed.Subscribe(tc.c)
		r.must(err)
		r.must(sub.Open(t.Context(), events.Start{}))
		_, err = sub.Read(t.Context(), feed.Filter{}, 1)
		r.must(err)
		tc.end()
		if _, err := sub.Read(t.Context(), feed.Filter{}, 1); fault.KindOf(err) != fault.Denied {
			t.Errorf("after the end of the %s: %v", tc.name, err)
		}
	}
}
