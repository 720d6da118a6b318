package backup

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/auth/apitoken"
	"github.com/nacre-server/nacre/server/domain/auth/twofactor"
	"github.com/nacre-server/nacre/server/domain/notify"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/domain/rollout"
)

// setting is a row that is imported with its own command instead of in a batch. Its fields differ from those of the
// stored row.
type setting interface {
	journal.Change
	row() (Kind, any)
	name() string
	// check returns a fault if the row is invalid and no server could import it.
	check(*importRun) error
	// existing returns the server's current row with the same name, nil if there is none.
	existing(*importRun) journal.Change
	// adopt creates or replaces the server's row.
	adopt(*importRun) error
}

// settingOf converts a change with only After set to its archive row. It returns nil if the change is not an
// archived setting. `hashes` maps user names to password hashes.
func settingOf(c journal.Change, hashes map[string]string) journal.Change {
	switch c := c.(type) {
	case review.Change:
		if namespace, ok := c.After.PolicyNamespace(); ok {
			return ApprovalRow{Namespace: namespace, Reason: c.After.Policy.Reason}
		}
		if namespace, ok := c.After.AccessNamespace(); ok {
			return AccessRow{namespace, *c.After.Access}
		}
		if namespace, ok := c.After.ProductionNamespace(); ok {
			return ProductionRow{namespace, *c.After.Production}
		}
		if namespace, ok := c.After.StageNamespace(); ok {
			return StageRow{namespace, *c.After.Previous}
		}
		if c.After.Kept != nil {
			return KeptRow{c.After.Kept}
		}
		if q := c.After.Request; q != nil && !q.Status.IsClosed() {
			return RequestRow{Request: *q}
		}
	case journal.RecordChange[rollout.Row]:
		if namespace, ok := c.After.DefaultNamespace(); ok {
			return RolloutDefaultRow{namespace}
		}
	case notify.Change:
		if target := c.After.Target(); target != nil {
			return TargetRow{After: target}
		}
	case apitoken.Change:
		return TokenRow{After: c.After, OwnerSum: ownerSum(hashes[c.After.Owner])}
	case twofactor.Change:
		if c.After.Required != "" {
			return FactorPolicyRow{Required: c.After.Required}
		}
		return FactorRow{After: c.After, OwnerSum: ownerSum(hashes[c.After.User])}
	}
	return nil
}

// ApprovalRow says that changes in a namespace require an approval.
type ApprovalRow struct {
	Namespace string `json:"namespace"`
	// Reason is review.Policy.Reason. It has no effect, but the checksums of stored archives include it.
	Reason bool `json:"reason,omitzero"`
}

// Size implements journal.Change.
func (ApprovalRow) Size() int { return 0 }

func (r ApprovalRow) row() (Kind, any)       { return Approvals, &r }
func (r ApprovalRow) name() string           { return r.Namespace }
func (r ApprovalRow) check(*importRun) error { return review.CheckPolicy(r.Namespace) }

func (r ApprovalRow) existing(t *importRun) journal.Change {
	if t.cfg.Requests.Requires(r.Namespace) {
		return ApprovalRow{r.Namespace, t.cfg.Requests.HasReasonOption(r.Namespace)}
	}
	return nil
}

func (r ApprovalRow) adopt(t *importRun) error {
	return t.cfg.Requests.AdoptPolicy(t.ctx, review.Actor{User: t.options.By.User, IP: t.options.By.IP}, r.Namespace, r.Reason)
}

// RolloutDefaultRow says that guarded rollouts are the default of a namespace.
type RolloutDefaultRow struct {
	Namespace string `json:"namespace"`
}

// Size implements journal.Change.
func (RolloutDefaultRow) Size() int { return 0 }

func (r RolloutDefaultRow) row() (Kind, any)       { return RolloutDefaults, &r }
func (r RolloutDefaultRow) name() string           { return r.Namespace }
func (r RolloutDefaultRow) check(*importRun) error { return review.CheckPolicy(r.Namespace) }

func (r RolloutDefaultRow) existing(t *importRun) journal.Change {
	if t.cfg.Rollouts.IsDefault(r.Namespace) {
		return r
	}
	return nil
}

func (r RolloutDefaultRow) adopt(t *importRun) error {
	return t.cfg.Rollouts.SetDefault(t.ctx, journal.Actor{User: t.options.By.User, IP: t.options.By.IP}, r.Namespace, true)
}

// ProductionRow says whether a namespace is a production namespace, whatever its name suggests.
type ProductionRow struct {
	Namespace  string `json:"namespace"`
	Production bool   `json:"production"`
}

// Size implements journal.Change.
func (ProductionRow) Size() int { return 0 }

func (r ProductionRow) row() (Kind, any)       { return Production, &r }
func (r ProductionRow) name() string           { return r.Namespace }
func (r ProductionRow) check(*importRun) error { return review.CheckPolicy(r.Namespace) }

func (r ProductionRow) existing(t *importRun) journal.Change {
	now := t.cfg.Requests.Production(r.Namespace, false)
	if now != t.cfg.Requests.Production(r.Namespace, true) { // no mark
		return nil
	}
	return ProductionRow{r.Namespace, now}
}

func (r ProductionRow) adopt(t *importRun) error {
	return t.cfg.Requests.SetProduction(t.ctx, review.Actor{User: t.options.By.User, IP: t.options.By.IP}, r.Namespace, r.Production)
}

// AccessRow says what applications may do in a namespace.
type AccessRow struct {
	Namespace string `json:"namespace"`
	review.Access
}

// Size implements journal.Change.
func (AccessRow) Size() int { return 0 }

func (r AccessRow) row() (Kind, any) { return Access, &r }
func (r AccessRow) name() string     { return r.Namespace }

func (r AccessRow) check(*importRun) error {
	if err := review.CheckPolicy(r.Namespace); err != nil {
		return err
	}
	return r.AsChange().Check()
}

func (r AccessRow) existing(t *importRun) journal.Change {
	if now := t.cfg.Requests.Access(r.Namespace); !now.IsDefault() {
		return AccessRow{r.Namespace, now}
	}
	return nil
}

func (r AccessRow) adopt(t *importRun) error {
	return t.cfg.Requests.SetAccess(t.ctx, review.Actor{User: t.options.By.User, IP: t.options.By.IP}, r.Namespace, r.AsChange())
}

// TargetRow is a notification target. Its secrets are encrypted if the server has a master key.
type TargetRow struct{ After *notify.Target }

type targetRow struct {
	Name string `json:"name"`
	notify.Target
	// The import sets these timestamps to the time of the import.
	CreatedMs  int64 `json:"createdMs,omitzero"`
	ModifiedMs int64 `json:"modifiedMs,omitzero"`
	// Start is left out, as it is meaningless on another server.
	Start struct{} `json:"start,omitzero"`
}

// Size implements journal.Change.
func (TargetRow) Size() int { return 0 }

func (r TargetRow) row() (Kind, any) {
	return Targets, &targetRow{Name: r.After.Name, Target: *r.After}
}
func (r TargetRow) name() string { return r.After.Name }

func (r TargetRow) check(t *importRun) error {
	x, err := t.cfg.Notify.Secrets(r.After)
	if err != nil {
		return err
	}
	return notify.Check(*r.After, x)
}

func (r TargetRow) existing(t *importRun) journal.Change {
	if now := t.cfg.Notify.Target(r.After.Name); now != nil {
		return TargetRow{After: now}
	}
	return nil
}

// sameSecrets reports whether r and the existing target have the same URL and key. Digests don't cover these
// secrets.
func (r TargetRow) sameSecrets(t *importRun, existing journal.Change) bool {
	a, err := t.cfg.Notify.Secrets(r.After)
	b, failed := t.cfg.Notify.Secrets(existing.(TargetRow).After)
	return err == nil && failed == nil && a == b
}

func (r TargetRow) adopt(t *importRun) error {
	x, err := t.cfg.Notify.Secrets(r.After)
	if err != nil {
		return err
	}
	_, err = t.cfg.Notify.Save(t.ctx, t.options.By, *r.After, x, false)
	return err
}

// ownerSum returns a checksum of a user's password hash. It identifies the owner of the credentials in a backup, so
// that a different user with the same name doesn't get them.
func ownerSum(hash string) string {
	sum := sha256.Sum256([]byte(auth.WithoutRoleRecord(hash)))
	return hex.EncodeToString(sum[:8])
}

// owned is a row that contains a user's credentials.
type owned interface{ owner() (name, sum string) }

// ownerDiffers reports whether the row's owner is a different user than this server's user with the same name.
func (t *importRun) ownerDiffers(c journal.Change) bool {
	if o, ok := c.(owned); ok {
		name, sum := o.owner()
		u := t.cfg.Users.User(name)
		return u != nil && ownerSum(u.Hash) != sum
	}
	return false
}

// checkOwner returns a fault unless the row's owner exists on this server.
func (t *importRun) checkOwner(o owned) error {
	name, sum := o.owner()
	if u := t.cfg.Users.User(name); u == nil || ownerSum(u.Hash) != sum {
		return fault.New(fault.Invalid, "the user %q was not imported", name)
	}
	return nil
}

// TokenRow is an API token. OwnerSum identifies its owner; see ownerSum.
type TokenRow struct {
	After    *apitoken.Token
	OwnerSum string
}

type tokenRow struct {
	ID       string `json:"id"`
	OwnerSum string `json:"ownerSum"`
	apitoken.Token
	// These fields are either set by the import or meaningless on another server.
	OwnerMs int64 `json:"ownerMs,omitzero"`
	UsedMs  int64 `json:"usedMs,omitzero"`
}

// Size implements journal.Change.
func (TokenRow) Size() int { return 0 }

func (r TokenRow) row() (Kind, any) {
	return Tokens, &tokenRow{ID: r.After.ID, OwnerSum: r.OwnerSum, Token: *r.After}
}
func (r TokenRow) name() string              { return r.After.Owner + " " + r.After.Name }
func (r TokenRow) owner() (name, sum string) { return r.After.Owner, r.OwnerSum }
func (r TokenRow) check(*importRun) error    { return auth.CheckToken(r.After) }
func (r TokenRow) existing(t *importRun) journal.Change {
	if now := t.cfg.Users.APITokens.Get(r.After.ID); now != nil {
		return TokenRow{After: now, OwnerSum: r.OwnerSum}
	}
	return nil
}

func (r TokenRow) adopt(t *importRun) error {
	if err := t.checkOwner(r); err != nil {
		return err
	}
	return t.cfg.Users.APITokens.Import(t.ctx, t.options.account(), r.After)
}

// FactorRow is the second factor of a user. Its secret is encrypted if the server has a master key.
type FactorRow struct {
	After    *twofactor.Factor
	OwnerSum string
}

type factorRow struct {
	User     string `json:"user"`
	OwnerSum string `json:"ownerSum"`
	twofactor.Factor
}

// Size implements journal.Change.
func (FactorRow) Size() int { return 0 }

func (r FactorRow) row() (Kind, any) {
	return Factors, &factorRow{User: r.After.User, OwnerSum: r.OwnerSum, Factor: *r.After}
}
func (r FactorRow) name() string              { return r.After.User }
func (r FactorRow) owner() (name, sum string) { return r.After.User, r.OwnerSum }
func (r FactorRow) check(t *importRun) error  { return t.cfg.Users.TwoFactor.CheckFactor(r.After) }
func (r FactorRow) existing(t *importRun) journal.Change {
	if now := t.cfg.Users.TwoFactor.Factor(r.After.User); now != nil {
		return FactorRow{After: now, OwnerSum: r.OwnerSum}
	}
	return nil
}

func (r FactorRow) adopt(t *importRun) error {
	if err := t.checkOwner(r); err != nil {
		return err
	}
	return t.cfg.Users.TwoFactor.ImportFactor(t.ctx, t.options.account(), r.After)
}

// FactorPolicyRow says which users must have a second factor.
type FactorPolicyRow struct {
	Required string `json:"required"`
}

// Size implements journal.Change.
func (FactorPolicyRow) Size() int { return 0 }

func (r FactorPolicyRow) row() (Kind, any)       { return FactorPolicies, &r }
func (r FactorPolicyRow) name() string           { return r.Required }
func (r FactorPolicyRow) check(*importRun) error { return auth.CheckTwoFactorPolicy(r.Required) }

func (r FactorPolicyRow) existing(t *importRun) journal.Change {
	if now := t.cfg.Users.TwoFactor.SelectedPolicy(); now != "" {
		return FactorPolicyRow{Required: now}
	}
	return nil
}

func (r FactorPolicyRow) adopt(t *importRun) error {
	return t.cfg.Users.TwoFactor.ImportPolicy(t.ctx, t.options.account(), r.Required)
}

// comparableRow returns the part of a setting's row that digests cover, or nil for other rows. The remaining fields
// are encrypted, change with use, or are specific to one server.
func comparableRow(row any) any {
	switch r := row.(type) {
	case *targetRow:
		t := *r
		t.Secrets, t.SecretKey, t.CreatedMs, t.ModifiedMs = nil, "", 0, 0
		return &t
	case *tokenRow:
		t := *r
		t.OwnerSum, t.OwnerMs, t.CreatedBy, t.UsedMs = "", 0, "", 0 // older backups name no creator
		return &t
	case *factorRow:
		return fmt.Sprint(r.User, " ", r.EnabledMs)
	}
	return nil
}

// decodeSetting decodes the row of a setting. It returns nil for other kinds.
func decodeSetting(k Kind, text []byte) (journal.Change, error) {
	switch k {
	case Approvals:
		return read(text, func(r *ApprovalRow) journal.Change { return *r })
	case Access:
		return read(text, func(r *AccessRow) journal.Change { return *r })
	case Production:
		return read(text, func(r *ProductionRow) journal.Change { return *r })
	case Stages:
		return read(text, func(r *StageRow) journal.Change { return *r })
	case KeptValues:
		return read(text, func(r *review.Kept) journal.Change { return KeptRow{r} })
	case Requests:
		return read(text, func(r *RequestRow) journal.Change { return *r })
	case RolloutDefaults:
		return read(text, func(r *RolloutDefaultRow) journal.Change { return *r })
	case FactorPolicies:
		return read(text, func(r *FactorPolicyRow) journal.Change { return *r })
	case Targets:
		return read(text, func(r *targetRow) journal.Change {
			r.Target.Name = r.Name
			return TargetRow{After: &r.Target}
		})
	case Tokens:
		return read(text, func(r *tokenRow) journal.Change {
			r.Token.ID = r.ID
			return TokenRow{After: &r.Token, OwnerSum: r.OwnerSum}
		})
	case Factors:
		return read(text, func(r *factorRow) journal.Change {
			r.Factor.User = r.User
			return FactorRow{After: &r.Factor, OwnerSum: r.OwnerSum}
		})
	}
	return nil, nil
}
