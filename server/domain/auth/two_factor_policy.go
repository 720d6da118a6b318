package auth

import (
	"context"
	"slices"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/auth/twofactor"
	"github.com/nacre-server/nacre/server/domain/auth/twofactor/twofactorpb"
)

// The two-factor policies, from the weakest to the strictest. A policy says which users must use two-factor login
// in the console.
const (
	TwoFactorOptional  = "off"
	TwoFactorForAdmins = "admins"
	TwoFactorForAll    = "all"
)

// twoFactorLevels lists the policies from the weakest to the strictest.
var twoFactorLevels = []string{TwoFactorOptional, TwoFactorForAdmins, TwoFactorForAll}

// Policy returns the effective two-factor policy: the stricter of the server's setting and the policy that an
// administrator selected. minimum is the server's setting.
func (tf *TwoFactor) Policy() (who, minimum string) {
	chosen, _ := tf.factors.Required()
	level := max(slices.Index(twoFactorLevels, chosen), tf.minLevel())
	return twoFactorLevels[level], twoFactorLevels[tf.minLevel()]
}

// minLevel returns the index of the server's minimum policy in twoFactorLevels.
func (tf *TwoFactor) minLevel() int { return max(slices.Index(twoFactorLevels, tf.minPolicy), 0) }

// SetPolicy sets which users must use two-factor login. It returns a Denied fault unless the actor is an
// administrator, an Invalid fault for an unknown value, and a Conflict fault if the server's setting is
// stricter.
func (tf *TwoFactor) SetPolicy(ctx context.Context, by Actor, who string) error {
	switch level := slices.Index(twoFactorLevels, who); {
	case !tf.isAdmin(by):
		return tf.log.denyNonAdmin(ctx, by, "twofactor.require", who)
	case level < 0:
		return fault.New(fault.Invalid, "two-factor login can be required for admins or all, or be off; got %q", who)
	case level < tf.minLevel():
		return fault.New(fault.Conflict, "the setting two-factor requires two-factor login for %s", tf.minPolicy)
	}
	m := &twofactorpb.Require{Who: who, AtMs: clock.Millis(tf.clock), Actor: &twofactorpb.Actor{User: by.User, Ip: by.IP}}
	for _, n := range tf.state.Sessions("") { // the clock of the node that opened a session may be ahead
		m.AtMs = max(m.AtMs, n.CreatedMs+1)
	}
	if who == TwoFactorOptional {
		m.Who = ""
	}
	_, err := tf.submitFactor(ctx, twofactor.KindRequire, m)
	if err == nil {
		tf.log.logChange(by, "two-factor login required", "for", who)
	}
	return err
}

// sessionStartMs returns the CreatedMs for a new session. The result is never earlier than the latest policy
// change, even if that change was made on a node whose clock is ahead.
func (tf *TwoFactor) sessionStartMs() int64 {
	_, since := tf.factors.Required()
	return max(clock.Millis(tf.clock), since, tf.factors.AdminsRequiredMs())
}

// SetupRequired reports whether a user must set up a second factor before using the console. Users of an
// identity provider or of LDAP are exempt, and so are sessions that were opened before an administrator set
// the policy.
func (tf *TwoFactor) SetupRequired(u *User, n *Session) bool {
	if u == nil || n == nil || u.Foreign() || tf.Enabled(u.Name) {
		return false
	}
	covers := func(level int) bool {
		return twoFactorLevels[max(level, 0)] == TwoFactorForAll || twoFactorLevels[max(level, 0)] == TwoFactorForAdmins && u.HasRole(RoleAdmin)
	}
	chosen, since := tf.factors.Required()
	// Both policies cover administrators, so switching between them must not exempt existing sessions.
	if u.HasRole(RoleAdmin) {
		since = tf.factors.AdminsRequiredMs()
	}
	return covers(tf.minLevel()) || n.CreatedMs >= since && covers(slices.Index(twoFactorLevels, chosen))
}

// SelectedPolicy returns the two-factor policy that an administrator has selected, or "" if there is none.
func (tf *TwoFactor) SelectedPolicy() string {
	who, _ := tf.factors.Required()
	return who
}

// CheckTwoFactorPolicy returns a fault if a two-factor policy can't be imported.
func CheckTwoFactorPolicy(who string) error {
	if slices.Index(twoFactorLevels, who) <= 0 {
		return fault.New(fault.Invalid, "two-factor login can be required for admins or all; got %.40q", who)
	}
	return nil
}

// ImportPolicy sets the two-factor policy that was selected on another server.
func (tf *TwoFactor) ImportPolicy(ctx context.Context, by Actor, who string) error {
	_, err := tf.submitFactor(ctx, twofactor.KindRequire, &twofactorpb.Require{Who: who, AtMs: clock.Millis(tf.clock), Actor: &twofactorpb.Actor{User: by.User, Ip: by.IP}})
	return err
}
