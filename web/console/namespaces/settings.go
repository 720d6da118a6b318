package namespaces

import (
	"cmp"
	"maps"
	"net/url"
	"slices"
	"strings"
	"unicode"

	"github.com/nacre-server/nacre/server/base/apprecords"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/namespace"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/ops"
)

// The settings of a namespace are held as the fields of their form. A check box is "1" or "".
const (
	fieldName        = "name"
	fieldDesc        = "desc"
	fieldProduction  = "production"
	fieldApproval    = "approval"
	fieldReason      = "scriptsNeedReason"
	fieldRollout     = "rollout"
	fieldRequireTest = "requireTest"
	fieldDubbo       = string(apprecords.Dubbo)
	fieldSentinel    = string(apprecords.Sentinel)
	fieldPrevious    = "previous"
	fieldNetworks    = "networks"
	fieldPublicMCP   = "publicMcp"

	// fieldRollout stands for these two stored settings.
	fieldPreselect      = "preselectRollout"
	fieldRequireRollout = "requireRollout"
)

// The values of fieldRollout.
const (
	rolloutOptional    = "optional"
	rolloutPreselected = "preselected"
	rolloutRequired    = "required"
)

func checked(is bool) string {
	if is {
		return "1"
	}
	return ""
}

// stored returns all settings of a namespace.
func (v *view) stored(n *namespace.Namespace) url.Values {
	values := v.storedAccess(n.ID)
	if !isDefault(n) {
		values.Set(fieldName, n.Name)
		values.Set(fieldDesc, n.Desc)
	}
	values.Set(fieldProduction, checked(v.IsProtected(n.ID)))
	values.Set(fieldApproval, checked(v.Ops.Requests.Requires(n.ID)))
	values.Set(fieldReason, checked(v.Ops.Requests.RequiresReason(n.ID)))
	values.Set(fieldPrevious, v.storedPrevious(n.ID))
	return values
}

func (v *view) storedAccess(id string) url.Values {
	a := v.Ops.Namespaces.Access(v.Caller(), id)
	rollout := rolloutOptional
	if a.RequireRollout {
		rollout = rolloutRequired
	} else if v.Ops.Rollouts.IsDefault(id) {
		rollout = rolloutPreselected
	}
	return url.Values{
		fieldRollout: {rollout}, fieldRequireTest: {checked(a.RequireTest)},
		fieldDubbo: {checked(a.Exempts(apprecords.Dubbo))}, fieldSentinel: {checked(a.Exempts(apprecords.Sentinel))},
		fieldNetworks: {strings.Join(a.AsChange().Networks, ", ")}, fieldPublicMCP: {checked(a.PublicMCP)},
	}
}

// write stores the settings in `changes`, and no others. It finds invalid values before it writes anything. With an error, it
// returns the field that was refused, "" if that is unknown.
func (v *view) write(id string, changes url.Values) (refused string, _ error) {
	changes = maps.Clone(changes)
	if changes.Has(fieldRollout) {
		rollout := changes.Get(fieldRollout)
		if !slices.Contains([]string{rolloutOptional, rolloutPreselected, rolloutRequired}, rollout) {
			return fieldRollout, fault.New(fault.Invalid, "the field rollout must be optional, preselected or required")
		}
		if rollout == rolloutRequired || v.Ops.Namespaces.Access(v.Caller(), id).RequireRollout {
			changes.Set(fieldRequireRollout, checked(rollout == rolloutRequired))
		}
		if rollout != rolloutRequired {
			changes.Set(fieldPreselect, checked(rollout == rolloutPreselected))
		}
	}
	details, err := v.detailsOf(id, changes)
	if err != nil {
		return fieldName, err
	}
	access, hasAccess := v.accessOf(id, changes)
	if err := access.Check(); err != nil {
		return fieldNetworks, err
	}
	ctx, c := v.Ctx.UserContext(), v.Caller()
	isOn := func(field string) bool { return changes.Get(field) != "" }
	// The stage comes first, because only storing it finds a cycle. Exemptions precede the approval that they soften.
	for _, step := range []struct {
		field    string
		isWanted bool
		store    func() error
	}{
		{fieldPrevious, changes.Has(fieldPrevious), func() error { return v.setPrevious(id, changes.Get(fieldPrevious)) }},
		{fieldName, details != nil, func() error { return v.update(*details) }},
		{fieldProduction, changes.Has(fieldProduction), func() error { return v.Ops.Namespaces.SetProduction(ctx, c, id, isOn(fieldProduction)) }},
		{fieldRollout, changes.Has(fieldPreselect), func() error { return v.Ops.Rollouts.SetDefault(ctx, c, id, isOn(fieldPreselect)) }},
		{"", hasAccess, func() error { return v.Ops.Namespaces.SetAccess(ctx, c, id, access) }},
		{fieldApproval, changes.Has(fieldApproval) || changes.Has(fieldReason), func() error { return v.setApproval(id, changes) }},
	} {
		if !step.isWanted {
			continue
		}
		if err := step.store(); err != nil {
			return step.field, err
		}
	}
	return "", nil
}

// detailsOf returns the new name and description, nil if both stay.
func (v *view) detailsOf(id string, changes url.Values) (*ops.NamespaceChange, error) {
	if !changes.Has(fieldName) && !changes.Has(fieldDesc) {
		return nil, nil
	}
	ch := &ops.NamespaceChange{ID: id}
	if n, _ := v.Ops.Namespaces.Get(v.Caller(), id); n != nil { // otherwise the update fails
		ch.Name, ch.Desc = n.Name, n.Desc
	}
	if changes.Has(fieldName) {
		ch.Name = strings.TrimSpace(changes.Get(fieldName))
	}
	if changes.Has(fieldDesc) {
		ch.Desc = strings.TrimSpace(changes.Get(fieldDesc))
	}
	return ch, namespace.CheckUpdate(id, ch.Name, ch.Desc)
}

func (v *view) update(ch ops.NamespaceChange) error {
	existed, err := v.Ops.Namespaces.Update(v.Ctx.UserContext(), v.Caller(), ch)
	if !existed {
		return cmp.Or(err, notFound(ch.ID))
	}
	return err
}

// accessOf returns the changes of what applications may do, and whether there are any.
func (v *view) accessOf(id string, changes url.Values) (ch review.AccessChange, hasAny bool) {
	for field, to := range map[string]**bool{fieldPublicMCP: &ch.PublicMCP, fieldRequireRollout: &ch.RequireRollout, fieldRequireTest: &ch.RequireTest} {
		if changes.Has(field) {
			*to, hasAny = new(changes.Get(field) != ""), true
		}
	}
	if changes.Has(fieldNetworks) {
		ch.Networks, hasAny = append([]string{}, strings.FieldsFunc(changes.Get(fieldNetworks), isSeparator)...), true
	}
	if changes.Has(fieldDubbo) || changes.Has(fieldSentinel) {
		values := v.storedAccess(id)
		maps.Copy(values, changes)
		ch.Exempt = slices.DeleteFunc([]string{fieldDubbo, fieldSentinel}, func(field string) bool { return values.Get(field) == "" })
		hasAny = true
	}
	return ch, hasAny
}

func isSeparator(r rune) bool { return unicode.IsSpace(r) || strings.ContainsRune(",;，；、", r) }

func (v *view) setApproval(id string, changes url.Values) error {
	required := v.Ops.Requests.Requires(id)
	if changes.Has(fieldApproval) {
		required = changes.Get(fieldApproval) != ""
	}
	reason := ""
	if changes.Has(fieldReason) {
		reason = review.ReasonOptional
		if required && changes.Get(fieldReason) != "" {
			reason = review.ReasonRequired
		}
	}
	return v.Ops.Requests.SetPolicy(v.Ctx.UserContext(), v.Caller(), id, required, reason)
}
