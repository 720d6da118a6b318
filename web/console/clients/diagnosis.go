package clients

import (
	"maps"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/ops"
	views "github.com/nacre-server/nacre/views/clients"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page"
)

// diagnose returns the problems of the wanted applications, and all applications with those first that have one. It adds
// those that are known only by their problems.
func (v *view) diagnose(apps []*ops.Application, wanted func(string) bool) ([]*ops.Application, map[string][]ops.Problem) {
	problems := v.Ops.Clients.Diagnose(v.Ctx.UserContext(), v.Caller(), v.Scope(), apps, wanted)
	unlisted := maps.Clone(problems)
	var first, rest []*ops.Application
	for _, a := range apps {
		delete(unlisted, a.Name)
		if a.Incident || a.Healthy < a.Instances || needsAttention(problems[a.Name]) {
			first = append(first, a)
		} else {
			rest = append(rest, a)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(unlisted)) {
		if needsAttention(problems[name]) {
			first = append(first, &ops.Application{Name: name})
		}
	}
	return append(first, rest...), problems
}

func needsAttention(problems []ops.Problem) bool {
	return len(problems) > 0 && problems[0].Kind != ops.PublishedElsewhere
}

// withProblems replaces the good states of an application with its most important problem.
func (v *view) withProblems(r views.AppRow, problems []ops.Problem) views.AppRow {
	if !needsAttention(problems) {
		return r
	}
	w := views.DiagnosisIn(v.Words)
	states := map[ops.ProblemKind]components.State{
		ops.RefusedLogin:      {Kind: "bad", Text: w.LoginRefused},
		ops.MissingPermission: {Kind: "bad", Text: w.PermissionMissing},
		ops.NearMatch:         {Kind: "warn", Text: w.NotFound},
		ops.NoProvider:        {Kind: "warn", Text: w.NoProvider},
		ops.OutsideNetworks:   {Kind: "warn", Text: w.RegistrationRefused},
	}
	r.States = slices.DeleteFunc(r.States, func(s components.State) bool { return s.Kind == "good" })
	r.States = slices.Insert(r.States, 0, states[problems[0].Kind])
	return r
}

func (v *view) problems(list []ops.Problem) (rows []views.Problem) {
	for _, p := range list {
		switch p.Kind {
		case ops.RefusedLogin, ops.MissingPermission, ops.OutsideNetworks:
			rows = append(rows, v.refusal(p))
		case ops.NoProvider:
			rows = append(rows, v.nearService(p.Service))
		default:
			rows = append(rows, v.nearMatch(p))
		}
	}
	return rows
}

func (v *view) refusal(p ops.Problem) views.Problem {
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
	case p.Reason == auth.TokenExpiredText:
		row.Fix = w.FixRenewal
	case p.User != "":
		row.Text = i18n.Fill(w.UserRefused, p.User, p.IP, p.Reason)
	}
	return row
}

func (v *view) nearMatch(p ops.Problem) views.Problem {
	w, wanted, found := views.DiagnosisIn(v.Words), p.Wanted, p.Found
	row := views.Problem{Tone: "wait", Action: views.Link{Href: page.ConfigURL(found, page.TabContent), Name: w.ViewConfig}}
	switch {
	case wanted.Namespace != found.Namespace:
		row.Text = i18n.Fill(w.OtherNamespace, wanted.Group+" / "+wanted.DataID, wanted.Namespace, found.Group+" / "+found.DataID, v.NamespaceName(found.Namespace))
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

func (v *view) nearService(m ops.ServiceMatch) views.Problem {
	w, wanted, found := views.DiagnosisIn(v.Words), m.Wanted, m.Found
	place := func(k naming.Key) string { return v.NamespaceName(k.Namespace) + " / " + k.Group }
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
