package namespaces

import (
	"cmp"
	"net/url"
	"slices"
	"strings"
	"unicode"

	"github.com/nacre-server/nacre/server/base/apprecords"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/namespace"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/i18n"
	views "github.com/nacre-server/nacre/views/namespaces"
)

// The settings of a namespace are held as the fields of their form. A check box is "1" or "".
const (
	fieldName        = "name"
	fieldDesc        = "desc"
	fieldProduction  = "production"
	fieldApproval    = "approval"
	fieldRollout     = "rollout"
	fieldRequireTest = "requireTest"
	fieldDubbo       = string(apprecords.Dubbo)
	fieldSentinel    = string(apprecords.Sentinel)
	fieldPrevious    = "previous"
	fieldNetworks    = "networks"
	fieldPublicMCP   = "publicMcp"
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

// write stores the settings in `changes`, and no others.
func (v *view) write(id string, changes url.Values) (ops.SettingsProgress, error) {
	isOn := func(field string) *bool {
		if !changes.Has(field) {
			return nil
		}
		return new(changes.Get(field) != "")
	}
	text := func(field string) *string {
		if !changes.Has(field) {
			return nil
		}
		return new(strings.TrimSpace(changes.Get(field)))
	}
	s := ops.NamespaceSettings{
		Name: text(fieldName), Desc: text(fieldDesc), Production: isOn(fieldProduction),
		Approval: isOn(fieldApproval), Exempt: make(map[apprecords.Writer]bool),
		Access: review.AccessChange{PublicMCP: isOn(fieldPublicMCP), RequireTest: isOn(fieldRequireTest)},
	}
	for _, w := range apprecords.Writers() {
		if isExempt := isOn(string(w)); isExempt != nil {
			s.Exempt[w] = *isExempt
		}
	}
	if changes.Has(fieldNetworks) {
		s.Access.Networks = append([]string{}, strings.FieldsFunc(changes.Get(fieldNetworks), isSeparator)...)
	}
	if changes.Has(fieldRollout) {
		if err := v.readRollout(&s, id, changes.Get(fieldRollout)); err != nil {
			return ops.SettingsProgress{Failed: ops.PartPreselection}, err
		}
	}
	if changes.Has(fieldPrevious) {
		if s.Stage = stageOrderOf(changes.Get(fieldPrevious)); s.Stage == nil {
			return ops.SettingsProgress{Failed: ops.PartStage}, fault.New(fault.Invalid, "the field previous is missing")
		}
	}
	return v.Ops.Namespaces.SaveSettings(v.Ctx.UserContext(), v.Caller(), id, s)
}

// readRollout sets the two settings that a value of fieldRollout stands for.
func (v *view) readRollout(s *ops.NamespaceSettings, id, rollout string) error {
	if !slices.Contains([]string{rolloutOptional, rolloutPreselected, rolloutRequired}, rollout) {
		return fault.New(fault.Invalid, "the field rollout must be optional, preselected or required")
	}
	if rollout == rolloutRequired || v.Ops.Namespaces.Access(v.Caller(), id).RequireRollout {
		s.Access.RequireRollout = new(rollout == rolloutRequired)
	}
	if rollout != rolloutRequired {
		s.PreselectRollout = new(rollout == rolloutPreselected)
	}
	return nil
}

func isSeparator(r rune) bool { return unicode.IsSpace(r) || strings.ContainsRune(",;，；、", r) }

// savedNote returns the sentence that says how far a failed save got, "" if it stored nothing.
func (v *view) savedNote(saved []ops.SettingsPart) string {
	if len(saved) == 0 {
		return ""
	}
	w := views.TextsIn(v.Words)
	labels := map[ops.SettingsPart]string{
		ops.PartStage: w.Previous, ops.PartDetails: w.Details, ops.PartProduction: w.Production,
		ops.PartPreselection: w.Rollout, ops.PartAccess: w.AccessSettings, ops.PartApproval: w.Approval,
	}
	names := make([]string, len(saved))
	for i, part := range saved {
		names[i] = labels[part]
	}
	return " " + i18n.Fill(w.SavedPartly, strings.Join(names, ", "))
}

// asStored returns what `stored` returns for a field after a value was saved.
func asStored(field, value string) string {
	if field == fieldNetworks {
		return strings.Join(review.NormalNetworks(strings.FieldsFunc(value, isSeparator)), ", ")
	}
	return strings.TrimSpace(value)
}

// valueName returns the stored value of a field as the page names it.
func (v *view) valueName(field, value string) string {
	w := views.TextsIn(v.Words)
	switch field {
	case fieldRollout:
		return map[string]string{rolloutOptional: w.Optional, rolloutPreselected: w.Preselected, rolloutRequired: w.Required}[value]
	case fieldPrevious:
		return cmp.Or(map[string]string{followNames: w.Detect, firstStage: w.FirstStage}[value], v.NamespaceName(value))
	}
	return value
}
