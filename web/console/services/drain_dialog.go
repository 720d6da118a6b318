package services

import (
	"slices"

	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/views/i18n"
	views "github.com/nacre-server/nacre/views/services"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/confirm"
)

const pathInstancesDrain = pathInstances + "/drain"

// askDrain asks for the durations with which to drain the selected instances, in a dialog or on a page. It changes nothing. The
// question names the instances and their services, and says how many others keep serving at this moment.
func (v *instanceView) askDrain() error {
	w, back := &v.Words.Services, v.BackOr(page.ServiceURL(page.PathService, v.key))
	ids, goals, err := v.selection(naming.Goal{})
	if err != nil {
		return err
	}
	if len(ids) == 0 {
		return v.Redirect(back)
	}
	d := views.DrainQuestion{Title: i18n.Fill(views.InstanceTextsIn(v.Words).DrainTitle, ids[0].Address()), Text: w.DrainText}
	if len(ids) > 1 {
		d.Title = i18n.Fill(w.DrainMany, v.Count(len(ids)))
		for _, id := range ids {
			d.Instances = append(d.Instances, id.Address())
		}
	}
	for _, g := range goals {
		d.Services = append(d.Services, g.Key.Name)
	}
	slices.Sort(d.Services)
	if d.Services = slices.Compact(d.Services); len(d.Services) == 1 {
		d.Services = nil
	}
	d.Covers = i18n.Fill(views.TextsIn(v.Words).DrainCovers, v.Count(len(d.Services)))
	serving := v.Ops.Services.Visible(v.Caller()).KeepServing(goals, v.problems())
	d.Serving, d.IsLast = v.servingText(serving), serving == 0
	d.Form = views.Form{
		Action: pathInstances, CSRF: v.CSRF(), Button: w.DrainButton, Cancel: v.Words.Parts.Cancel, Back: back, Fields: v.rampFields(),
		Hidden: keyFields(v.key, [2]string{"do", doDrain}, [2]string{"back", back}),
	}
	for _, row := range v.Values("row") {
		d.Hidden = append(d.Hidden, [2]string{"row", row})
	}
	if confirm.WantsDialog(v.Request) {
		return v.Render(views.DrainDialog(d))
	}
	return v.Render(views.DrainPage(v.Frame(d.Title, page.PathServices), v.crumbs(v.key), d))
}
