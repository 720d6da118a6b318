package auth

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/nacre-server/nacre/internal/testutil/race"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/auth/apitoken"
)

const clientIP = "10.0.0.1"

// laggingNode is a node that gets the commands of another one only when it catches up.
type laggingNode struct {
	*Service
	waits int
	err   error // of catching up
}

// waysToSignIn returns a node without users, and checks of credentials that another node has created.
func waysToSignIn(t *testing.T) (*laggingNode, map[string]func() error) {
	ctx := t.Context()
	ahead, written, _ := withAdmin(t)
	session := login(t, ahead)
	accessToken, err := ahead.AccessTokens.Issue(ahead.User("admin"))
	if err != nil {
		t.Fatal(err)
	}
	apiToken, _, err := ahead.APITokens.Create(ctx, Actor{User: "admin"}, TokenRequest{Owner: "admin", Name: "ci", Access: apitoken.AccessRead})
	if err != nil {
		t.Fatal(err)
	}
	s, j, _ := start(t)
	s.AccessTokens.keys = ahead.AccessTokens.keys
	n := &laggingNode{Service: s}
	s.catchUp = func(context.Context, time.Time) error {
		n.waits++
		for n.err == nil && len(j.commands) < len(written.commands) {
			_, n.err = j.Submit(ctx, written.commands[len(j.commands)])
		}
		return n.err
	}
	identify := func(c Credentials) func() error {
		c.IP = clientIP
		return func() error {
			_, err := s.Identify(ctx, c)
			return err
		}
	}
	return n, map[string]func() error{
		"API token":             identify(Credentials{Token: apiToken}),
		"API token as password": identify(Credentials{Name: "admin", Password: apiToken}),
		"access token":          identify(Credentials{Token: accessToken}),
		"application password":  identify(Credentials{Name: "admin", Password: right}),
		"console password": func() error {
			_, err := s.Logins.Check(ctx, "admin", right, clientIP)
			return err
		},
		"session": func() error {
			err := s.Sessions.Await(ctx, session)
			if _, _, ok := s.Sessions.Find(session); !ok && err == nil {
				return fault.New(fault.Denied, "unknown session")
			}
			return err
		},
	}
}

func forEachWayToSignIn(t *testing.T, test func(t *testing.T, n *laggingNode, signIn func() error)) {
	_, ways := waysToSignIn(t)
	for name := range ways {
		t.Run(name, func(t *testing.T) {
			n, ways := waysToSignIn(t)
			test(t, n, ways[name])
		})
	}
}

func TestNodeCatchesUpBeforeItRefuses(t *testing.T) {
	forEachWayToSignIn(t, func(t *testing.T, n *laggingNode, signIn func() error) {
		if err := signIn(); err != nil || n.waits != 1 {
			t.Errorf("got %v after %d waits", err, n.waits)
		}
	})
}

func TestNodeThatCannotCatchUpIsUnavailable(t *testing.T) {
	forEachWayToSignIn(t, func(t *testing.T, n *laggingNode, signIn func() error) {
		n.err = errors.New("no quorum")
		if err := signIn(); fault.KindOf(err) != fault.Unavailable || fault.CodeOf(err) != CodeOutOfDate {
			t.Errorf("got %v", err)
		}
		n.err = nil
		if err := signIn(); err != nil {
			t.Errorf("after catching up: %v", err)
		}
	})
}

func TestSlowedAddressStillWaitsForNewCredentials(t *testing.T) {
	race.SkipSequential(t)
	n, ways := waysToSignIn(t)
	n.err = errors.New("no quorum")
	for i := range maxAddressFailures {
		_, _ = n.Clients.Check(t.Context(), fmt.Sprint("nobody", i), "guess", clientIP)
	}
	for name, signIn := range ways {
		if err := signIn(); fault.CodeOf(err) != CodeOutOfDate {
			t.Errorf("%s on an outdated node, after wrong logins for other names: got %v, want %s", name, err, CodeOutOfDate)
		}
	}
}

func TestOnlyMissesWait(t *testing.T) {
	n, ways := waysToSignIn(t)
	delete(ways, "console password") // never cached
	for range 2 {
		n.waits = 0
		for name, signIn := range ways {
			if err := signIn(); err != nil {
				t.Errorf("%s: %v", name, err)
			}
		}
	}
	for _, malformed := range []string{"junk", apitoken.Prefix + "junk"} {
		if _, err := n.Identify(t.Context(), Credentials{Token: malformed}); fault.CodeOf(err) != CodeForged {
			t.Errorf("%s: %v", malformed, err)
		}
	}
	_, unknown, _ := apitoken.NewSecret()
	if _, err := n.Identify(t.Context(), Credentials{Token: unknown, Inline: true}); !errors.Is(err, ErrMustWait) {
		t.Errorf("inline: %v", err)
	}
	if n.waits != 0 {
		t.Errorf("waited %d times", n.waits)
	}
}
