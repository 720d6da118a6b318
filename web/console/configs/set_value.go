package configs

import (
	"slices"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/configs"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page/review"
)

// fieldAlso has the IDs of the ticked keys that hold the same secret, or alsoAll from the button that ticks them all.
const fieldAlso, alsoAll = "also", "all"

// setValue gives the selected keys one value. The review follows the value while the user types it.
func (v *view) setValue(r *matchReview) error {
	value := v.Value("value")
	r.Action, r.Heading, r.Live = pathSetValue, r.w.SetTitle, true
	r.Inputs = []components.Field{{Name: "value", Label: r.w.Value, Value: value, Required: true, Autocomplete: "off", Autofocus: true}}
	if r.onlyRedirects() {
		return r.Show(fiber.StatusOK, "")
	}
	unticked, err := v.offerSameSecrets(r)
	if err != nil {
		return err
	}
	r.Lead, r.Summary = r.describeSelection(), r.summary(r.w.SetSummary)
	for _, s := range r.selected {
		if value == "" && !s.IsStale {
			f := r.addWaiting(s)
			f.Token, f.Checked = tokenOf(s), true
			continue
		}
		edit, err := v.Ops.Configs.SetMatches(v.Ctx.UserContext(), v.Caller(), s, value)
		r.add(s, tokenOf(s), edit, err)
	}
	r.noteOldSecrets(unticked)
	switch {
	case value != "":
		return r.serve(r.w.SetDone, r.w.Keys)
	case r.IsConfirmed():
		return r.Show(fiber.StatusBadRequest, r.w.NoValue)
	}
	return r.Show(fiber.StatusOK, "")
}

// offerSameSecrets offers the other keys that hold a selected secret, and selects those that the user has ticked. It returns the
// paths of the others.
func (v *view) offerSameSecrets(r *matchReview) (unticked map[config.Key][]string, _ error) {
	ctx, cancel := v.WithTimeout(v.Ctx.UserContext(), selectTimeout)
	defer cancel()
	same, err := v.Ops.Configs.SameSecrets(ctx, v.Caller(), r.selected, r.query.Within)
	if err != nil {
		return nil, err
	}
	ticked := make(map[string]bool)
	for _, id := range v.Values(fieldAlso) {
		ticked[id] = true
	}
	choices := configs.SameSecrets{Hint: r.w.SameHint}
	unticked = make(map[config.Key][]string)
	for _, s := range same.Keys {
		file := s.Key.DataID + " · " + s.Key.Group
		if r.query.Within == "" {
			file += " · " + v.NamespaceName(s.Key.Namespace)
		}
		all := s.Hits
		s.Hits = nil
		for _, h := range all {
			choice := configs.SameSecret{ID: review.Token(s.Key, h.Path), Key: h.Path, File: file}
			if choice.Checked = ticked[choice.ID] || ticked[alsoAll]; choice.Checked {
				s.Hits = append(s.Hits, h)
			} else {
				unticked[s.Key] = append(unticked[s.Key], h.Path)
			}
			choices.Keys = append(choices.Keys, choice)
		}
		r.include(s)
	}
	if len(choices.Keys) > 1 {
		choices.All = configs.Link{Text: i18n.Fill(r.w.SelectAll, v.Count(len(choices.Keys))), Href: r.RefreshURL()}
	}
	if len(choices.Keys) > 0 {
		choices.Title = i18n.Fill(r.w.SameSecret, v.Count(len(choices.Keys)))
		r.Choices = configs.SameSecretChoices(choices)
	}
	if len(same.Others) > 0 {
		r.Notes = append(r.Notes, i18n.Fill(r.w.SameElsewhere, r.list(dataIDs(same.Others))))
	}
	if same.IsPartial {
		r.Notes = append(r.Notes, r.w.SameIsPartial)
	}
	return unticked, nil
}

// noteOldSecrets counts the unticked keys, except for the YAML aliases that get the new value from their anchor.
func (r *matchReview) noteOldSecrets(unticked map[config.Key][]string) {
	kept := 0
	for k, paths := range unticked {
		for _, path := range paths {
			if !r.edits[k].Affected[path] {
				kept++
			}
		}
	}
	if kept > 0 {
		r.Notes = append(r.Notes, i18n.Fill(r.w.KeepOld, r.Count(kept)))
	}
}

// include adds keys to the selection.
func (r *matchReview) include(more ops.Selected) {
	switch i := slices.IndexFunc(r.selected, func(s ops.Selected) bool { return s.Key == more.Key }); {
	case len(more.Hits) == 0:
	case i < 0:
		r.selected = append(r.selected, more)
	default:
		r.selected[i].Hits = append(r.selected[i].Hits, more.Hits...)
	}
}
