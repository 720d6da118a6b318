package auth

import (
	"context"
	"slices"

	"github.com/nacre-server/nacre/server/auth/twofactor"
	"github.com/nacre-server/nacre/server/auth/twofactor/twofactorpb"
	"github.com/nacre-server/nacre/server/clock"
	"github.com/nacre-server/nacre/server/fault"
)

// Values for the users who must use two-factor login in the console, from the weakest to the strictest.
const (
	TwoFactorOptional  = "off"
	TwoFactorForAdmins = "admins"
	TwoFactorForAll    = "all"
)

// twoFactorLevels are the values in order.
var twoFactorLevels = []string{TwoFactorOptional, TwoFactorForAdmins, TwoFactorForAll}

// Policy returns which users must use two-factor login. The stricter of the server's setting and an
// administrator's selection applies. minimum is the server's setting.
func (tf *TwoFactor) Policy() (who, minimum string) {
	chosen, _ := tf.factors.Required()
	level := max(slices.Index(twoFactorLevels, chosen), tf.minLevel())
	return twoFactorLevels[level], twoFactorLevels[tf.minLevel()]
}

// minLevel returns the index of the setting in twoFactorLevels.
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

// sessionStartMs returns the CreatedMs for a session that is opened now. It isn't before the latest change of
// the policy, which another node with a clock ahead of this one may have made.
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
	if u.HasRole(RoleAdmin) { // both policies cover administrators, so a change between them must not release sessions
		since = tf.factors.AdminsRequiredMs()
	}
	return covers(tf.minLevel()) || n.CreatedMs >= since && covers(slices.Index(twoFactorLevels, chosen))
}

// SelectedPolicy returns the users whom an administrator has selected for two-factor login, "" for none.
func (tf *TwoFactor) SelectedPolicy() string {
	who, _ := tf.factors.Required()
	return who
}

// CheckTwoFactorPolicy returns a fault if a selection of users for two-factor login can't be imported.
func CheckTwoFactorPolicy(who string) error {
	if slices.Index(twoFactorLevels, who) <= 0 {
		return fault.New(fault.Invalid, "two-factor login can be required for admins or all; got %.40q", who)
	}
	return nil
}

// ImportPolicy requires two-factor login from the users who were selected on another server.
func (tf *TwoFactor) ImportPolicy(ctx context.Context, by Actor, who string) error {
	_, err := tf.submitFactor(ctx, twofactor.KindRequire, &twofactorpb.Require{Who: who, AtMs: clock.Millis(tf.clock), Actor: &twofactorpb.Actor{User: by.User, Ip: by.IP}})
	return err
}
