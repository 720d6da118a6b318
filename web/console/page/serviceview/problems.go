package serviceview

import (
	"strings"

	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/server/ops/diagnosis"
	views "github.com/nacre-server/nacre/views/clients"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page"
)

// NeedsAttention reports whether an application has a problem other than PublishedElsewhere. That kind is only a hint:
// the application requests a missing configuration that may be optional, and a similar one exists. `problems` must be
// sorted with the most important first.
func NeedsAttention(problems []ops.Problem) bool {
	return len(problems) > 0 && problems[0].Kind != ops.PublishedElsewhere
}

// IsRefused reports whether an application's problems include a refused login, a missing permission or a refused
// registration. `problems` must be sorted with the most important first.
func IsRefused(problems []ops.Problem) bool {
	return len(problems) > 0 && problems[0].Kind <= ops.RefusedRegistration
}

// ProblemState names the most important problem of an application. It is zero if none needs attention.
func ProblemState(r *page.Request, problems []ops.Problem) components.State {
	if len(problems) == 0 {
		return components.State{}
	}
	w := views.DiagnosisIn(r.Words)
	return map[ops.ProblemKind]components.State{
		ops.RefusedLogin:        {Kind: "bad", Text: w.LoginRefused},
		ops.MissingPermission:   {Kind: "bad", Text: w.PermissionMissing},
		ops.RefusedRegistration: {Kind: "bad", Text: w.RegistrationRefused},
		ops.NearMatch:           {Kind: "wait", Text: w.NotFound},
		ops.NoProvider:          {Kind: "wait", Text: w.NoProvider},
		ops.OutsideNetworks:     {Kind: "wait", Text: w.RegistrationRefused},
	}[problems[0].Kind]
}

// UnreachableState returns the status label for an application or service that has callers, but no instance that they can use.
func UnreachableState(r *page.Request) components.State {
	return components.State{Kind: "bad", Text: views.DiagnosisIn(r.Words).Unreachable}
}

// Problem returns the texts that explain a problem of an application, such as a refused login, and how to fix it.
func Problem(r *page.Request, p ops.Problem) views.Problem {
	switch v := (view{r}); p.Kind {
	case ops.RefusedLogin, ops.MissingPermission, ops.RefusedRegistration, ops.OutsideNetworks:
		return v.refusal(p)
	case ops.NoProvider:
		return v.nearService(p.Service)
	default:
		return v.nearMatch(p)
	}
}

type view struct{ *page.Request }

func (v view) refusal(p ops.Problem) views.Problem {
	w := views.DiagnosisIn(v.Words)
	row := views.Problem{Tone: "bad", Text: i18n.Fill(w.RequestRefused, p.IP, p.Reason), Fix: w.FixLogin, Time: v.Moment(p.AtMs)}
	switch {
	case p.Kind == ops.MissingPermission:
		row.Fix = w.FixPermission
		if v.IsAdmin() {
			row.Action = views.Link{Href: page.UserURL(p.User), Name: w.ViewUser}
		}
	case p.Kind == ops.OutsideNetworks:
		row.Tone = "wait"
		row.Text = i18n.Fill(w.OutsideNetworks, p.IP, v.NamespaceName(p.Namespace))
		row.Fix = w.FixNetwork
	case p.Kind == ops.RefusedRegistration:
		row.Text = i18n.Fill(w.InstanceRefused, p.Service.Wanted.String(), p.IP, p.Reason)
		row.Fix = w.FixInstance
	case p.Reason == diagnosis.LoginUnsupportedText:
		row.Fix = w.FixOldSDK
	case p.Reason == auth.TokenExpiredText:
		row.Fix = w.FixRenewal
	case p.User != "":
		row.Text = i18n.Fill(w.UserRefused, p.User, p.IP, p.Reason)
	}
	return row
}

// nameWithID returns a namespace's name, followed by its ID if the two differ. The name alone is ambiguous, because it can
// be the ID of another namespace.
func (v view) nameWithID(id string) string {
	if name := v.NamespaceName(id); name != id {
		return name + " (ID " + id + ")"
	}
	return id
}

func (v view) nearMatch(p ops.Problem) views.Problem {
	w, wanted, found := views.DiagnosisIn(v.Words), p.Wanted, p.Found
	row := views.Problem{Tone: "wait", Action: views.Link{Href: page.ConfigURL(found, page.TabContent), Name: w.ViewConfig}}
	switch {
	case wanted.Namespace != found.Namespace:
		row.Text = i18n.Fill(w.OtherNamespace, wanted.Group+" / "+wanted.DataID, wanted.Namespace, found.Group+" / "+found.DataID, v.nameWithID(found.Namespace))
		row.Fix = i18n.Fill(w.FixNamespace, found.Namespace)
	case wanted.Group != found.Group:
		row.Text = i18n.Fill(w.OtherGroup, wanted.DataID, wanted.Group, found.DataID, found.Group)
		row.Fix = w.FixGroup
	default:
		row.Text = i18n.Fill(w.OtherName, wanted.DataID, found.DataID)
		row.Fix = w.FixName
	}
	if p.Kind == ops.PublishedElsewhere {
		row.Tone = ""
		row.Fix = w.FixOptional
	}
	return row
}

func (v view) nearService(m ops.ServiceMatch) views.Problem {
	w, wanted, found := views.DiagnosisIn(v.Words), m.Wanted, m.Found
	name := v.NamespaceName
	if found.Name != "" && found.Namespace != wanted.Namespace {
		name = v.nameWithID
	}
	place := func(k naming.Key) string { return name(k.Namespace) + " / " + k.Group }
	if m.Unusable {
		return views.Problem{
			Tone: "bad", Text: i18n.Fill(w.NoneUsable, wanted.Name, place(wanted)), Fix: w.FixUnusable,
			Action: views.Link{Href: page.ServiceURL(page.PathService, wanted), Name: w.ViewService},
		}
	}
	if found.Name == "" {
		return views.Problem{Tone: "wait", Text: i18n.Fill(w.NoInstances, wanted.Name, place(wanted)), Fix: w.FixProvider}
	}
	row := views.Problem{
		Tone: "wait", Text: i18n.Fill(w.OtherService, wanted.Name, place(wanted), found.Name, place(found)),
		Action: views.Link{Href: page.ServiceURL(page.PathService, found), Name: w.ViewService},
	}
	switch {
	case m.FoundClusters != "":
		row.Text = i18n.Fill(w.OtherCluster, wanted.Name, m.WantedClusters, m.FoundClusters)
		row.Fix = w.FixCluster
	case wanted.Namespace != found.Namespace:
		row.Fix = i18n.Fill(w.FixServiceNamespace, found.Namespace)
	case wanted.Group != found.Group:
		row.Fix = w.FixServiceGroup
	case strings.HasPrefix(wanted.Name, "providers:"):
		row.Fix = w.FixDubbo
	default:
		row.Fix = w.FixServiceName
	}
	return row
}
