package backup

import (
	"testing"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/auth/apitoken"
	"github.com/nacre-server/nacre/server/domain/auth/twofactor"
)

func TestTicketOfSetupLinkExpiresWhileInUse(t *testing.T) {
	now := clock.NewFixed(time.UnixMilli(1_700_000_000_000))
	s := New(Config{Clock: now})
	ticket, err := s.issue("set-up", nil)
	if err != nil {
		t.Fatal(err)
	}
	used := time.Duration(0)
	for ; err == nil && used < 48*time.Hour; used += 9 * time.Minute {
		now.Add(9 * time.Minute)
		_, _, err = s.Holder(ticket)
	}
	if fault.KindOf(err) != fault.Denied || used < 12*time.Hour || used > 13*time.Hour {
		t.Errorf("the ticket was valid for %s: %v", used, err)
	}
}

func TestCredentialsOfDeletedUsersAreLeftOut(t *testing.T) {
	users := map[string]*auth.User{"anna": {Name: "anna", CreatedMs: 2}}
	for _, one := range []struct {
		name     string
		c        journal.Change
		leftover bool
	}{
		{"token", apitoken.Change{After: &apitoken.Token{Owner: "anna", OwnerMs: 2}}, false},
		{"token of an earlier user with this name", apitoken.Change{After: &apitoken.Token{Owner: "anna", OwnerMs: 1}}, true},
		{"token of a deleted user", apitoken.Change{After: &apitoken.Token{Owner: "ben", OwnerMs: 2}}, true},
		{"second factor", twofactor.Change{After: &twofactor.Factor{User: "anna"}}, false},
		{"second factor of a deleted user", twofactor.Change{After: &twofactor.Factor{User: "ben"}}, true},
		{"policy", twofactor.Change{After: &twofactor.Factor{User: "*", Required: "all"}}, false},
	} {
		if got := isLeftover(one.c, users); got != one.leftover {
			t.Errorf("%s: %v", one.name, got)
		}
	}
}
