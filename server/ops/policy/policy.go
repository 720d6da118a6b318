// Package policy lists the stored settings that make the server refuse something, and those that lift such a limit.
// Restores, imports and the deletion of a namespace work from this one list, so that none of them overlooks a policy.
//
// Validation rules aren't policies in this sense. They are data, which a restore replaces and deletes. Accounts have a rule of their own.
package policy

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/review"
)

// Values has the policies of a namespace, a group or the server. In the zero value, all of them are off.
type Values struct {
	// Approval requires an approval.
	Approval bool
	// PreselectRollout makes a guarded rollout the default.
	PreselectRollout bool
	Production       bool
	review.Access
	// Quota limits the number of configurations, and MaxSize the bytes of each. If they are 0, the server's settings apply.
	Quota, MaxSize int64
	// TwoFactor says which users of the server must have a second factor, "" for none.
	TwoFactor string
}

// Effect says what a policy does while it is on.
type Effect string

const (
	// Protects means that the policy restricts what users or applications may do.
	Protects Effect = "protects"
	// Opens means that the policy lifts a restriction.
	Opens Effect = "opens"
)

// Policy is one field of Values.
type Policy struct {
	// ID identifies the policy in the API. Name is its English name within a sentence.
	ID, Name string
	Effect   Effect

	describe func(Values) string
	set      func(to *Values, from Values)
}

// List has all policies, in display order.
var List = []Policy{
	define("approval", "required approval", Protects, onOrOff, func(v *Values) *bool { return &v.Approval }),
	define("exempt", "exemptions from approval", Opens, frameworks, func(v *Values) *[]string { return &v.Exempt }),
	define("preselectRollout", "preselected rollout", Protects, onOrOff, func(v *Values) *bool { return &v.PreselectRollout }),
	define("requireRollout", "required rollout", Protects, onOrOff, func(v *Values) *bool { return &v.RequireRollout }),
	define("requireTest", "required check of rollouts", Protects, onOrOff, func(v *Values) *bool { return &v.RequireTest }),
	define("networks", "networks of instances", Protects, networks, func(v *Values) *[]netip.Prefix { return &v.Networks }),
	define("publicMcp", "public MCP list", Opens, onOrOff, func(v *Values) *bool { return &v.PublicMCP }),
	define("production", "production mark", Protects, onOrOff, func(v *Values) *bool { return &v.Production }),
	define("quota", "quota of configurations", Protects, limit(""), func(v *Values) *int64 { return &v.Quota }),
	define("maxSize", "size limit", Protects, limit(" bytes"), func(v *Values) *int64 { return &v.MaxSize }),
	define("twoFactor", "two-factor login", Protects, coveredUsers, func(v *Values) *string { return &v.TwoFactor }),
}

func define[T any](id, name string, effect Effect, words func(T) string, field func(*Values) *T) Policy {
	return Policy{
		ID: id, Name: name, Effect: effect,
		describe: func(v Values) string { return words(*field(&v)) },
		set:      func(to *Values, from Values) { *field(to) = *field(&from) },
	}
}

// Describe returns the policy's value in words, such as "on" or "only 10.0.0.0/8". Values with the same effect have the same words.
func (p Policy) Describe(v Values) string { return p.describe(v) }

// IsOn reports whether the policy is set.
func (p Policy) IsOn(v Values) bool { return p.describe(v) != p.describe(Values{}) }

// Set copies the policy's value, and leaves the other policies as they are. Pass the zero Values to turn it off.
func (p Policy) Set(to *Values, from Values) { p.set(to, from) }

func onOrOff(isOn bool) string {
	if isOn {
		return "on"
	}
	return "off"
}

func frameworks(names []string) string {
	return cmp.Or(strings.Join(slices.Sorted(slices.Values(names)), ", "), "none")
}

func networks(list []netip.Prefix) string {
	if len(list) == 0 {
		return "any"
	}
	var texts []string
	for _, network := range list {
		texts = append(texts, network.String())
	}
	slices.Sort(texts)
	return "only " + strings.Join(texts, ", ")
}

func limit(unit string) func(int64) string {
	return func(n int64) string {
		if n <= 0 {
			return "default"
		}
		return fmt.Sprint(n, unit)
	}
}

func coveredUsers(who string) string {
	switch who {
	case auth.TwoFactorForAll:
		return "required for all users"
	case auth.TwoFactorForAdmins:
		return "required for administrators"
	}
	return "optional"
}
