package configs

import (
	"cmp"
	"slices"
	"strings"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/importexport"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/configs"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/publish"
	"github.com/nacre-server/nacre/views/transfer"
	"github.com/nacre-server/nacre/web/api/nacos"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/review"
)

const (
	pathExportSome = page.PathConfigs + "/export"
	pathTag        = page.PathConfigs + "/tag"
	pathReplace    = page.PathConfigs + "/replace"
	maxSelected    = 500
)

// withSelected calls `serve` with the selected configurations that the user may read. If `action` is auth.Write,
// the user must also be allowed to change them. If no configurations are left, it returns a Denied fault.
func withSelected(action string, serve func(*view, []config.Key) error) func(*view) error {
	return func(v *view) error {
		expired, err := v.LoadForm()
		if err != nil {
			return err
		}
		if expired {
			return review.Expired(v.Request, v.backToListURL())
		}
		keys, err := v.selected()
		if err != nil {
			return err
		}
		if len(keys) == 0 && !v.IsWrite() {
			return v.backToList()
		}
		if len(keys) == 0 {
			return v.DoneWith(v.backToListURL(), page.Flash{Text: configs.TextsIn(v.Words).NoneSelected, Bad: true})
		}
		allowed := slices.DeleteFunc(slices.Clone(keys), func(k config.Key) bool { return !v.offers(action, k) })
		if len(allowed) == 0 {
			return cmp.Or(v.Ops.Configs.AllowEdit(v.Caller(), keys[0]), error(fiber.ErrForbidden))
		}
		v.omitted = len(keys) - len(allowed)
		return serve(v, allowed)
	}
}

// offers reports whether a page lists a configuration for an action: the user may view it and, for auth.Write, change it.
func (v *view) offers(action string, k config.Key) bool {
	c := v.Caller()
	return c.May(auth.View, auth.OfConfig(k)) && (action != auth.Write || c.May(auth.Write, auth.OfConfig(k)))
}

func (v *view) backToList() error { return v.Redirect(page.ListURL(v.Namespace, "", false)) }

// selected returns the rows selected in the form. It returns an Invalid fault if the form data is malformed.
func (v *view) selected() (keys []config.Key, err error) {
	v.Namespace = cmp.Or(v.Value("ns"), v.Namespace)
	rows := v.Values("row")
	if !v.HasForm() {
		rows = []string{v.Ctx.Query("row")}
	}
	for _, id := range rows {
		if id == "" {
			continue
		}
		k, err := rowKey(id)
		if err != nil {
			return nil, err
		}
		if keys = append(keys, k); len(keys) > maxSelected {
			return nil, fault.New(fault.Invalid, "too many configurations selected: the limit is %d", maxSelected)
		}
	}
	return keys, nil
}

// backToListURL returns the URL of the list that the form was submitted from.
func (v *view) backToListURL() string {
	if back := page.LocalPath(v.Value("back")); strings.HasPrefix(back, page.PathConfigs+"?") || back == page.PathConfigs {
		return back
	}
	return page.ListURL(v.Namespace, "", false)
}

func (v *view) exportSelected(keys []config.Key) error {
	var entries []*ops.Config
	for _, k := range keys {
		if e := v.Published(k); e != nil {
			entries = append(entries, e)
		}
	}
	if len(entries) == 0 {
		return v.DoneWith(v.backToListURL(), page.Flash{Text: configs.TextsIn(v.Words).DeletedNone, Bad: true})
	}
	if names := ops.NotExportable(entries); names != nil {
		text := i18n.Fill(transfer.TextsIn(v.Words).NotExportable, review.FirstNames(names))
		return v.DoneWith(v.backToListURL(), page.Flash{Text: text, Bad: true})
	}
	return nacos.SendZIP(v.Ctx, v.Clock, "application/zip", v.Ops.Configs.Export(v.Caller(), entries, importexport.FormV2))
}

// reviewOf returns the review of an action on the selected configurations, without its files. `one` and `many` are its
// headings.
func (v *view) reviewOf(action, one, many string, keys []config.Key) *review.Review {
	w := configs.TextsIn(v.Words)
	back := v.backToListURL()
	r := &review.Review{Request: v.Request, Verb: publish.TextsIn(v.Words).Publish}
	r.Proposal = publish.Proposal{
		Heading: one, Crumbs: []components.Crumb{{Href: back, Text: w.Title}},
		Action: action, Back: back, Hidden: [][2]string{{"ns", v.Namespace}, {"back", back}},
	}
	if len(keys) > 1 {
		r.Heading = i18n.Fill(many, v.Count(len(keys)))
	}
	for _, k := range keys {
		r.Hidden = append(r.Hidden, [2]string{"row", page.RowID(k)})
	}
	if v.omitted > 0 {
		r.Notes = []string{i18n.Fill(w.Omitted, v.Count(v.omitted))}
	}
	return r
}

// askForInput shows a review whose inputs don't describe a change yet. `problem` is shown once the user has sent them.
func (v *view) askForInput(r *review.Review, keys []config.Key, problem string) error {
	for _, k := range keys {
		f := review.File{NoDiff: true}
		f.Change.Key = k
		f.Skipped = true
		if e := v.Published(k); e != nil {
			f.Notes = []string{strings.Join(e.Tags, ", ")}
		}
		r.Files = append(r.Files, f)
	}
	r.AwaitsInput = true
	firstEmpty := slices.IndexFunc(r.Inputs, func(f components.Field) bool { return f.Value == "" })
	r.Inputs[max(firstEmpty, 0)].Autofocus = true
	if !r.IsRefresh() && !r.IsConfirmed() {
		return r.Show(fiber.StatusOK, "")
	}
	return r.Show(fiber.StatusBadRequest, problem)
}
