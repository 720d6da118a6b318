package configs

import (
	"cmp"
	"fmt"
	"net/url"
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
	// selectTimeout limits the search for the whole result, which may have to hide the secrets of each configuration.
	selectTimeout = 6 * page.SearchTimeout
)

// The fields of a selection. With fieldEvery, it is the result of the search without the rows and matches in fieldExcept.
const (
	fieldRow, fieldMatch         = "row", "match"
	fieldEvery, fieldExcept      = "every", "except"
	fieldSearch, fieldEverywhere = "search", "everywhere"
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
		if len(keys) == 0 {
			return v.nothingSelected(configs.TextsIn(v.Words).NoneSelected)
		}
		allowed := slices.DeleteFunc(slices.Clone(keys), func(k config.Key) bool { return !v.offers(action, k) })
		if len(allowed) == 0 {
			return cmp.Or(v.Ops.Configs.AllowEdit(v.Caller(), keys[0]), error(fiber.ErrForbidden))
		}
		v.omitted = len(keys) - len(allowed)
		return serve(v, allowed)
	}
}

// nothingSelected returns to the list, with a message if the user has sent a form.
func (v *view) nothingSelected(message string) error {
	if !v.IsWrite() {
		return v.backToList()
	}
	return v.DoneWith(v.backToListURL(), page.Flash{Text: message, Bad: true})
}

// offers reports whether a page lists a configuration for an action: the user may view it and, for auth.Write, change it.
func (v *view) offers(action string, k config.Key) bool {
	c := v.Caller()
	return c.May(auth.View, auth.OfConfig(k)) && (action != auth.Write || c.May(auth.Write, auth.OfConfig(k)))
}

func (v *view) backToList() error { return v.Redirect(page.ListURL(v.Namespace, "", false)) }

// selection returns what is selected in the list. It returns an Invalid fault if the form data is malformed.
func (v *view) selection() (s ops.Selection, err error) {
	v.Namespace = cmp.Or(v.Value("ns"), v.Namespace)
	s.All = v.Value(fieldEvery) != ""
	ids := slices.Concat(v.selectedIDs(fieldRow), v.selectedIDs(fieldMatch))
	if s.All {
		ids = v.selectedIDs(fieldExcept)
	}
	for _, id := range ids {
		pick, err := parsePick(id)
		if err != nil {
			return s, err
		}
		s.Picks = append(s.Picks, pick)
	}
	s.Query, err = v.query(filter{text: v.Value(fieldSearch), all: v.Value(fieldEverywhere) != ""})
	return s, err
}

// selectedIDs returns the values of a field of the selection. An address can have one of each.
func (v *view) selectedIDs(field string) []string {
	ids := v.Values(field)
	if !v.HasForm() {
		ids = []string{v.Ctx.Query(field)}
	}
	return slices.DeleteFunc(slices.Clone(ids), func(id string) bool { return id == "" })
}

// selected returns the configurations that are selected, or have a selected match.
func (v *view) selected() ([]config.Key, error) {
	s, err := v.selection()
	if err != nil {
		return nil, err
	}
	ctx, cancel := v.WithTimeout(v.Ctx.UserContext(), selectTimeout)
	defer cancel()
	return v.Ops.Configs.SelectedKeys(ctx, v.Caller(), s)
}

// matchID returns the value of the checkbox for some matches of a row. It includes a digest of the search, so that a browser
// doesn't keep the box ticked for the match with the same number in another search.
func matchID(rowID string, revision uint64, searchDigest string, first, last int) string {
	return fmt.Sprintf("%s&revision=%d&search=%s&matches=%d-%d", rowID, revision, searchDigest, first, last)
}

// parsePick parses a result of page.RowID or matchID.
func parsePick(id string) (p ops.Pick, err error) {
	if p.Key, err = rowKey(id); err != nil {
		return p, err
	}
	q, _ := url.ParseQuery(id) // rowKey has checked it
	if !q.Has("matches") {
		return p, nil
	}
	_, err = fmt.Sscanf(q.Get("revision")+" "+q.Get("matches"), "%d %d-%d", &p.Revision, &p.First, &p.Last)
	if err != nil || p.First < 1 {
		return p, fault.New(fault.Invalid, "invalid form data: not a match")
	}
	return p, nil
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
		r.Hidden = append(r.Hidden, [2]string{fieldRow, page.RowID(k)})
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
