package namespaces

import (
	"cmp"
	"net/url"
	"strconv"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/views/i18n"
	views "github.com/nacre-server/nacre/views/namespaces"
	"github.com/nacre-server/nacre/web/console/page"
)

// earlierForms adds the routes of releases that had a form for each setting. Scripts and open pages still post to them.
func earlierForms(admins *page.Router, on func(func(*view) error) page.Handler) {
	for path, read := range map[string]func(*view, string) (url.Values, error){
		"/production": flag("production", fieldProduction),
		"/rollout":    flag("guarded", fieldPreselect),
		"/approval":   (*view).readApproval,
		"/access":     (*view).readAccess,
		"/stage":      (*view).readStage,
	} {
		admins.Post(page.PathNamespaces+path, on(func(v *view) error {
			id := v.Ctx.FormValue("id")
			changes, err := read(v, id)
			if err != nil {
				return err
			}
			switch progress, err := v.write(id, changes); {
			case err != nil && len(progress.Saved) > 0:
				return v.ErrorPage(page.StatusOf(err), v.ErrorText(err)+v.savedNote(progress.Saved))
			case err != nil:
				return err
			}
			return v.Done(page.PathNamespaces, i18n.Fill(views.TextsIn(v.Words).Saved, v.NamespaceName(id)), "")
		}))
	}
}

// flag reads a form whose only field, `name`, turns a setting on or off.
func flag(name, setting string) func(*view, string) (url.Values, error) {
	return func(v *view, _ string) (url.Values, error) {
		on, err := strconv.ParseBool(v.Ctx.FormValue(name))
		if err != nil {
			return nil, fault.New(fault.Invalid, "the field %s must be true or false", name)
		}
		return url.Values{setting: {checked(on)}}, nil
	}
}

func (v *view) readApproval(id string) (url.Values, error) {
	required, err := strconv.ParseBool(v.Ctx.FormValue("required"))
	if err != nil || id == "" {
		return nil, fault.New(fault.Invalid, "the form needs the fields id and required (1 or 0); reload the page")
	}
	changes := url.Values{}
	if required && !v.Ops.Requests.Requires(id) { // this form offered the exemptions, too
		changes = v.readChecks(fieldDubbo, fieldSentinel)
		stored := v.storedAccess(id)
		for name := range changes {
			if changes.Get(name) == stored.Get(name) {
				changes.Del(name)
			}
		}
	}
	changes.Set(fieldApproval, checked(required))
	switch reason := v.Ctx.FormValue("scripts"); {
	case reason == review.ReasonOptional, reason == review.ReasonRequired && required:
		changes.Set(fieldReason, checked(reason == review.ReasonRequired))
	case reason != "":
		return nil, fault.New(fault.Invalid, "the field scripts must be %s or, if an approval is required, %s", review.ReasonOptional, review.ReasonRequired)
	}
	return changes, nil
}

func (v *view) readAccess(id string) (url.Values, error) {
	if n, err := v.Ops.Namespaces.Get(v.Caller(), id); n == nil {
		return nil, cmp.Or(err, notFound(id))
	}
	changes := v.readChecks(fieldDubbo, fieldSentinel, fieldPublicMCP, fieldRequireRollout, fieldRequireTest)
	changes.Set(fieldNetworks, v.Ctx.FormValue(fieldNetworks))
	return changes, nil
}

func (v *view) readStage(string) (url.Values, error) {
	return url.Values{fieldPrevious: {v.Ctx.FormValue(fieldPrevious)}}, nil
}

func (v *view) readChecks(names ...string) url.Values {
	values := url.Values{}
	for _, name := range names {
		values.Set(name, checked(v.Ctx.FormValue(name) != ""))
	}
	return values
}
