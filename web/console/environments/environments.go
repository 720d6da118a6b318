// Package environments implements the console pages that show what is pending between two stages, and promote it.
package environments

import (
	"cmp"
	"net/url"
	"slices"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/stages"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/features/promote"
	"github.com/nacre-server/nacre/server/ops"
	views "github.com/nacre-server/nacre/views/environments"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/stageview"
)

// Section is the console section with the pending changes.
var Section = page.Section{
	Path: page.PathCompare, Title: func(w *i18n.Words) string { return w.Frame.Pending },
	Icon: "compare", In: page.PathConfigs, PerNamespace: true, Access: page.Members, Routes: routes,
}

const pathKeep = page.PathCompare + "/keep"

func routes(r *page.Router) {
	on := page.With(func(r *page.Request) *view { return &view{Request: r, w: views.TextsIn(r.Words)} })
	r.Get(page.PathCompare, on((*view).pending))
	r.Post(pathKeep, on((*view).keep))
	r.Get(page.PathPromote, on((*view).promote))
	r.Post(page.PathPromote, on((*view).promote))
	r.Get(page.PathCounterpart, on((*view).openCounterpart))
}

type view struct {
	*page.Request
	w *views.Texts
}

// all returns the values of a field in the form or, without any, in the query.
func (v *view) all(name string) (list []string) {
	if list = v.Values(name); list != nil {
		return list
	}
	for _, value := range v.Ctx.Context().QueryArgs().PeekMulti(name) {
		list = append(list, string(value))
	}
	return list
}

// choosable returns the stages that the user can compare: the ordered ones, those within these namespaces, and then the
// other namespaces.
func (v *view) choosable(within ...string) []ops.StageInfo {
	list := v.Ops.Stages.List(v.Caller())
	listed := make(map[stages.Stage]bool)
	for _, s := range list {
		listed[s.Stage] = true
	}
	add := func(s ops.StageInfo) {
		if !listed[s.Stage] {
			listed[s.Stage] = true
			list = append(list, s)
		}
	}
	for _, ns := range within {
		for _, s := range stageview.Within(v.Request, ns) {
			add(s)
		}
	}
	for _, n := range v.FindNamespaces("") {
		add(ops.StageInfo{Stage: stages.Stage{Namespace: n.ID}, Name: cmp.Or(n.Name, n.ID)})
	}
	return slices.DeleteFunc(list, func(s ops.StageInfo) bool { return !stageview.Views(v.Request, s.Stage) })
}

// fileOf parses a page.RowID, and returns its other parameters, too.
func (v *view) fileOf(row string) (config.Key, url.Values, error) {
	q, err := url.ParseQuery(row)
	if err != nil {
		return config.Key{}, nil, fault.New(fault.Invalid, "the name of a configuration is malformed")
	}
	k := config.Key{Namespace: q.Get("ns"), Group: q.Get("group"), DataID: q.Get("dataId")}
	return k, q, v.CheckKey(k)
}

// keep keeps the target's value of a key, or stops keeping it.
func (v *view) keep() error {
	from := stages.Parse(v.Value("from"))
	to := stages.Parse(v.Value("to"))
	kept := v.Value(stageview.FieldKeep)
	k, q, err := v.fileOf(cmp.Or(kept, v.Value(stageview.FieldUnkeep)))
	if err != nil {
		return err
	}
	choice := promote.Choice{File: k, ID: q.Get("id"), Decision: promote.Keep}
	if kept == "" {
		choice.Decision = promote.Skip
	} else if choice.IfRevision, err = v.ParsePositiveCondition(q.Get("revision")); err != nil {
		return err
	}
	back := page.PendingURL(from, to, "q", v.Value("q"), "app", v.Value("app"))
	switch err := v.Promotions.Keep(v.Ctx.UserContext(), v.Caller(), from, to, []promote.Choice{choice}); {
	case fault.CodeOf(err) == config.CodeCAS:
		return v.DoneWith(back, page.Flash{Text: v.w.KeepStale, Bad: true})
	case err != nil:
		return err
	}
	if kept == "" {
		return v.Done(back, v.w.UnkeptDone, "")
	}
	undo := page.Fields([][2]string{{"from", from.String()}, {"to", to.String()}, {stageview.FieldUnkeep, kept}})
	return v.Done(back, i18n.Fill(v.w.KeptDone, v.Ops.Stages.Name(to)), pathKeep, undo...)
}

// openCounterpart leads from a configuration in the namespace "from" to its counterpart or, without one, to the list.
func (v *view) openCounterpart() error {
	k := config.Key{Namespace: v.Value("from"), Group: v.Value("group"), DataID: v.Value("dataId")}
	for _, p := range v.Ops.Stages.Pairs(v.Caller(), stages.Stage{Namespace: k.Namespace}, stages.Stage{Namespace: v.Namespace}, []config.Key{k}) {
		if p.Target != nil {
			return v.Redirect(page.ConfigURL(p.Target.Key, page.TabContent))
		}
	}
	return v.Redirect(page.ListURL(v.Namespace, "", false))
}

func (v *view) stageOf(k config.Key) stages.Stage {
	if own, _, _ := v.Neighbors(k); own != nil {
		return own.Stage
	}
	return stages.Stage{Namespace: k.Namespace}
}
