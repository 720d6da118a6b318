package configs

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/configs"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/publish"
	"github.com/nacre-server/nacre/views/requests"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/configview"
	"github.com/nacre-server/nacre/web/console/page/confirm"
	"github.com/nacre-server/nacre/web/console/page/review"
	"github.com/nacre-server/nacre/web/console/page/rollout"
)

// deleteSelected deletes the selected configurations. To confirm, the user must type the number of configurations if
// there are several, or the name of the namespace if it is protected. With scripts, the review is a dialog.
func (v *view) deleteSelected(keys []config.Key) error {
	w := configs.TextsIn(v.Words)
	r := v.reviewOf(page.PathDelete, w.DeleteTitleOne, w.DeleteTitle, keys)
	r.Lead = w.DeleteText
	r.Verb = v.Words.Parts.Delete
	r.Reverts = true
	r.Independent = true
	if len(keys) > 1 {
		r.Typed = strconv.Itoa(len(keys))
	}
	for _, k := range keys {
		r.Files = append(r.Files, review.File{Change: ops.Removal(k, "", config.Note{})})
	}
	plan, err := v.Ops.Configs.Plan(v.Ctx.UserContext(), v.Caller(), review.Changes(r.Files), ops.Options{SkipSame: true, Approved: true})
	if err != nil {
		return err
	}
	r.Address = page.PathDelete
	// A deletion also ends the canaries of its files, which the ID of its plan doesn't cover.
	var newestCanary uint64
	for _, k := range keys {
		newestCanary = max(newestCanary, rollout.Latest(v.Item(k)))
	}
	state := plan.ID + "-" + strconv.FormatUint(newestCanary, 10)
	r.Action = page.PathDelete + "?seen=" + state
	var existing []review.File
	for i, row := range plan.Rows {
		f := &r.Files[i]
		f.Plan = row
		f.Change.IfRevision = row.Base
		f.Skipped = row.State == ops.Same
		if !f.Skipped {
			existing = append(existing, *f)
		}
	}

	// The review and the dialog send the state that they showed. The list sends the newest revision of its rows.
	seen := v.Value("seen")
	listed, notListed := v.NumberCondition("listed")
	disturbs := configview.Disturbances(v.Request, plan.Rows...)
	untyped := r.TextToType(r.Files) != "" && v.Value("typed") == ""
	isUnseen := func(row ops.Row) bool { return notListed == nil && row.Base > listed }
	changedSinceList := slices.ContainsFunc(plan.Rows, isUnseen)
	if changedSinceList {
		r.Notes = append(r.Notes, w.DeleteChanged)
	}
	needsReview := untyped || v.omitted > 0 || seen == "" && (disturbs != nil || changedSinceList)
	switch {
	case confirm.WantsDialog(v.Request) && needsReview:
		return confirm.Dialog(v.Request, v.deleteDialog(r, keys, disturbs))
	case confirm.WantsDialog(v.Request):
		return confirm.NoDialog(v.Request)
	case needsReview, !v.IsWrite(), r.IsRefresh():
		return r.Show(fiber.StatusOK, "")
	case seen == "" && notListed != nil:
		return r.ShowRefusal(notListed)
	case seen != "" && seen != state:
		return r.ShowStale()
	case len(existing) == 0:
		return v.Done(r.Back, w.DeletedNone, "")
	case len(keys) == 1:
		return r.Submit(existing, review.Writer{Write: func(files []review.File) error {
			return configview.Delete(v.Request, files[0].Change, r.Back)
		}})
	}
	return r.Submit(existing, r.Together(func(written []review.File) (string, string) {
		return r.Back, i18n.Fill(w.DeletedMany, v.Count(len(written)))
	}))
}

func (v *view) deleteDialog(r *review.Review, keys []config.Key, disturbs []string) components.Confirm {
	c := components.Confirm{
		Title: r.Heading, Text: r.Lead, Unaffected: strings.Join(r.Notes, " "), Items: disturbs,
		Action: r.Action, Hidden: r.Hidden, Button: r.Verb, RequiredText: r.TextToType(r.Files),
	}
	clients := v.Ops.Clients.SyncCountsWithLost(v.Ctx.UserContext(), v.Caller(), keys)
	c.Note = v.AbsentNodes(clients[0].Missing)
	readers := configview.ReadersOf(v.Request, keys...)
	approval := ""
	for i, k := range keys {
		name := v.NamespaceName(k.Namespace)
		count := i18n.Fill(publish.TextsIn(v.Words).Clients, v.ClientCount(clients[i].Listeners, clients[i].Missing))
		if clients[i].Listeners == 0 && len(clients[i].Missing) > 0 {
			count = v.Words.Clients.ClientsUnknown
		} else if clients[i].Listeners == 0 {
			count = cmp.Or(configview.InPlaceOfNoClients(v.Request, readers[k]), count)
		}
		c.Items = append(c.Items, strings.Join([]string{k.DataID, k.Group, name, count}, " · "))
		if v.Ops.Requests.Requires(k.Namespace) {
			c.Reason = confirm.Field(v.Request, k.Namespace, confirm.Deletion)
			approval = i18n.Fill(requests.TextsIn(v.Words).RequiresApproval, name)
			if slices.ContainsFunc(keys, func(other config.Key) bool { return !v.Ops.Requests.Requires(other.Namespace) }) {
				approval = i18n.Fill(publish.ManyTextsIn(v.Words).SomeApprovals, name)
			}
		}
	}
	c.Unaffected = strings.TrimSpace(c.Unaffected + " " + approval)
	return c
}
