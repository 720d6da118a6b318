// Package review implements the page that every write of configurations passes through. A section describes its changes
// as a Review, which shows them, reads the user's decision and submits them.
package review

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/server/ops/clusterquery"
	"github.com/nacre-server/nacre/views/publish"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/configview"
)

// Review is a proposed change of one or several configurations.
type Review struct {
	*page.Request
	publish.Proposal
	Files []File
	// Verb names the action on the button, as in "Publish to Production". Reverts is for an undo or a restore, which happens
	// "in" a namespace.
	Verb    string
	Reverts bool
	// Independent says that namespaces get their changes separately, although Reverts is set.
	Independent bool
	// Summary is the comment for the history if the user gives none. It is no reason to skip an approval.
	Summary string
	// Gradual offers a schedule and, if the files allow it, a guarded rollout.
	Gradual bool
	// CanWait offers only the schedule.
	CanWait bool
	// Atomic makes the changes one change set, however large, and offers its undo in the message.
	Atomic bool
	// ExpectsRefusals is for an Atomic review of files that the user hasn't chosen, so that a refused one is no partial result.
	ExpectsRefusals bool
	// AwaitsInput means that the changes are unknown until the user has filled in the inputs.
	AwaitsInput bool
	// Typed is a text that the user must type, if the namespace doesn't require one.
	Typed string
	// Unlisted is the number of further changes that Files leaves out.
	Unlisted int
	// Target replaces the usual choice of clients. Updates is nil unless the changes come from a request.
	Target  *publish.Target
	Updates *Update
	// Address shows the review again for a kept form. The default is Action.
	Address string

	Decision Decision
	// missing has the nodes whose clients CountClients and Impact couldn't count.
	missing []clusterquery.MissingNode
	// isPlanPending means that PlanUnlessReviewed has left the plan to Show.
	isPlanPending bool
}

// File is the change of one configuration. The review completes its view. It has a checkbox if it has a token, which
// must differ if the change does.
type File struct {
	publish.File
	Change ops.Change
	// Plan is zero if the change wasn't planned.
	Plan ops.Row
	// NoDiff is for a file whose result is unknown, or that isn't a configuration.
	NoDiff bool
	// Omitted leaves a skipped file out of the page.
	Omitted bool
}

// Token returns a File.Token for the values that identify a change.
func Token(values ...any) string { return config.MD5(fmt.Appendln(nil, values...)) }

// Plan asks the server what the changes of the files would do, except for those that are left out already. It assumes an
// approval, which Submit requests.
func (r *Review) Plan() error {
	var planned []*File
	var changes []ops.Change
	var carrier ops.Carrier
	for i := range r.Files {
		if f := &r.Files[i]; f.CanBeWritten() || !f.NoDiff {
			carrier.Attach(&f.Change, nil)
			planned = append(planned, f)
			changes = append(changes, f.Change)
		}
	}
	plan, err := r.Ops.Configs.Plan(r.Ctx.UserContext(), r.Caller(), changes, ops.Options{Each: true, Approved: true})
	if err != nil {
		return err
	}
	for i, row := range plan.Rows {
		f := planned[i]
		f.Plan = row
		f.Problem = cmp.Or(f.Problem, configview.Refusal(r.Request, row))
	}
	return nil
}

// PlanUnlessReviewed is like Plan, but plans nothing if the user confirms files that the review has shown as they are, and that are
// written all or none: the write decides them again anyway. If it is refused, Show makes the plan. The tokens of a live review don't
// include its input, so it is always planned.
func (r *Review) PlanUnlessReviewed() error {
	files, current := r.Selected()
	isReviewed := current && r.IsConfirmed() && !r.Live
	if isReviewed && !r.spreads(files) {
		r.isPlanPending = true
		return nil
	}
	return r.Plan()
}

// Show renders the review. `problem` is why its form was refused, "" for none. A browser that only asks for the review is
// redirected to the review's address.
func (r *Review) Show(status int, problem string) error {
	if r.IsWrite() && r.IsNavigation() {
		if err := r.keep(); err != nil {
			return err
		}
	}
	if r.Redirects(status) {
		return r.Redirect(r.Here())
	}
	if r.isPlanPending {
		if err := r.Plan(); err != nil {
			return err
		}
	}
	r.readSelection()
	m := publish.Model{Proposal: r.Proposal, Problem: problem, Refresh: r.RefreshURL()}
	namespaces := namespacesOf(r.Files)
	if len(namespaces) == 1 {
		r.Namespace = namespaces[0]
	}
	m.Page = r.Frame(r.Heading, page.PathConfigs)
	for _, ns := range namespaces {
		item := r.NamespaceItem(ns, r.NamespaceName(ns), page.PathConfigs)
		m.Targets = append(m.Targets, publish.Namespace{Namespace: item, NeedsApproval: r.Ops.Requests.Requires(ns)})
	}
	if err := r.addFiles(&m); err != nil {
		return err
	}
	possible := slices.DeleteFunc(slices.Clone(r.Files), func(f File) bool { return !f.CanBeWritten() })
	if !r.AwaitsInput {
		m.Answer = r.answer(possible)
	}
	m.Impact = r.Impact(possible)
	all := AllWay("", "", &m.Impact)
	m.Reaches = []publish.Reach{all.SentenceEnd(&m.Impact)}
	if r.Live { // the form stays while the input changes which files can be written
		possible = slices.DeleteFunc(slices.Clone(r.Files), func(f File) bool { return !r.CanWrite(auth.OfConfig(f.Change.Key)) })
	}
	if len(possible)+r.Unlisted > 0 {
		r.addForm(&m, possible)
	}
	return r.RenderStatus(status, publish.ReviewPage(m))
}

// RefreshURL returns the address to which the form is sent to show the review again.
func (r *Review) RefreshURL() string { return page.AddQuery(cmp.Or(r.Address, r.Action), "refresh=1") }

// Redirects reports whether Show only redirects, and needs no files.
func (r *Review) Redirects(status int) bool {
	return status == fiber.StatusOK && r.IsWrite() && r.IsNavigation()
}

// keep gives the submitted form an address. Secrets that an editor has revealed are not kept.
func (r *Review) keep() error {
	fields := r.Form()
	fields.Del("do")
	if r.Content != "" {
		fields.Set("content", r.Content)
		for _, h := range r.Hidden {
			fields.Set(h[0], h[1])
		}
	}
	for _, name := range []string{"view", "space"} {
		fields.Set(name, r.Ctx.Query(name))
	}
	return r.KeepForm(cmp.Or(r.Address, r.Action), fields)
}

// readSelection ticks the files as in the form. Those that the user hasn't seen keep their default.
func (r *Review) readSelection() {
	seen := r.tokens("seen")
	taken := r.tokens("take")
	for i := range r.Files {
		if f := &r.Files[i]; seen[f.Token] {
			f.Checked = taken[f.Token]
		}
	}
}

// tokens returns the tokens in a field of the form, without the labels that follow them.
func (r *Review) tokens(field string) map[string]bool {
	set := make(map[string]bool)
	for _, value := range r.Values(field) {
		token, _, _ := strings.Cut(value, " ")
		set[token] = true
	}
	return set
}

func namespacesOf(files []File) (list []string) {
	for i := range files {
		if ns := files[i].Change.Key.Namespace; ns != "" && !slices.Contains(list, ns) {
			list = append(list, ns)
		}
	}
	return list
}

// Names lists the first data IDs of some files.
func Names(files []File) string {
	var names []string
	for i := range files {
		if name := files[i].Change.Key.DataID; !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return FirstNames(names)
}

// FirstNames lists the first of some names.
func FirstNames(names []string) string {
	const most = 5
	if len(names) > most {
		names = append(names[:most:most], "…")
	}
	return strings.Join(names, ", ")
}

// Expired leaves the address of a review whose form is gone.
func Expired(r *page.Request, to string) error {
	return r.DoneWith(to, page.Flash{Text: publish.TextsIn(r.Words).Expired, Bad: true})
}

// ResultURL returns the page that follows a write of k: the delivery to its clients or, without any, its content.
func ResultURL(r *page.Request, k config.Key, revision uint64) string {
	tab := page.TabClients
	d := r.Ops.Clients.Delivery(r.Ctx.UserContext(), r.Caller(), k)
	if d.Total().Listeners+d.Lost+d.LostEarlier+len(d.Missing) == 0 {
		tab = page.TabContent
	}
	return page.ConfigURL(k, tab, "published", strconv.FormatUint(revision, 10))
}
