package configs

import (
	"cmp"
	"hash/fnv"
	"net/url"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/configs"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/confirm"
)

// clone copies the selected configurations to another namespace, or to other names in the same namespace. The
// user first selects the target and reviews the changes.
func (v *view) clone(keys []config.Key) error {
	w := configs.TextsIn(v.Words)
	target := v.Value("target")
	if v.Caller().SeesNamespace(target) && !v.Ops.Namespaces.Exists(v.Caller(), target) {
		target = ""
	}
	if in := (auth.Resource{Namespace: target, Kind: auth.Configs}); target != "" && !v.CanWriteSome(in) {
		return v.RequireWrite(in)
	}
	plan := v.planCopies(keys, target)
	seen := v.Ctx.FormValue("seen")
	switch {
	case target == "" || !v.IsWrite() || v.Ctx.FormValue("step") != "clone":
		return v.showClone(fiber.StatusOK, plan, target, "")
	case seen != "" && seen != fingerprint(plan):
		return v.showClone(fiber.StatusOK, plan, target, w.CloneRenamed)
	case !confirm.Given(v.Request, target):
		return v.showClone(fiber.StatusBadRequest, plan, target, i18n.Fill(w.ConfirmMismatch, v.NamespaceName(target)))
	}
	added, replaced, stale := v.copies(plan)
	if stale {
		return v.showClone(fiber.StatusConflict, plan, target, w.CloneStale)
	}
	for _, d := range slices.Concat(added, replaced) {
		if err := v.RequireWrite(auth.OfConfig(d.Key)); err != nil {
			return err
		}
	}
	if len(added)+len(replaced) == 0 {
		return v.DoneWith(v.backToListURL(), page.Flash{Text: w.CloneNone, Bad: true})
	}
	if confirm.AsksApproval(v.Request, target) {
		return v.askTogether(slices.Concat(added, replaced))
	}
	done, err := v.publishTogether(slices.Concat(added, replaced))
	if done == 0 && err != nil {
		return v.refuse(err, w.CloneStale, func(problem string) error { return v.showClone(fiber.StatusConflict, plan, target, problem) })
	}
	said := i18n.Fill(w.Cloned, v.Count(done), v.NamespaceName(target))
	if done == 1 {
		said = i18n.Fill(w.ClonedOne, v.NamespaceName(target))
	}
	to := page.ListURL(target, "", false)
	if back := v.backToListURL(); strings.HasPrefix(back, page.PathCompare) {
		to = back
	} else if len(plan) == 1 && done == 1 {
		to = page.ConfigURL(plan[0].to, page.TabContent)
	}
	return v.finish(to, said, err)
}

// plannedCopy is a selected configuration and its copy.
type plannedCopy struct{ from, to config.Key }

// planCopies returns the copies in the target namespace, with the names and the group that the user typed. If a
// copy would have the same key as its original, it gets an unused name.
func (v *view) planCopies(keys []config.Key, target string) []plannedCopy {
	plan := make([]plannedCopy, len(keys))
	group := strings.TrimSpace(v.Ctx.FormValue("group"))
	for i, k := range keys {
		to := config.Key{Namespace: target, Group: cmp.Or(group, k.Group), DataID: cmp.Or(strings.TrimSpace(v.Ctx.FormValue(nameField(k))), k.DataID)}
		if to == k {
			to.DataID = v.freeName(k)
		}
		plan[i] = plannedCopy{k, to}
	}
	return plan
}

// nameField returns the name of the field with the new name of a configuration.
func nameField(k config.Key) string { return "name " + page.RowID(k) }

// freeName returns an unused name for a copy in the same namespace and group, such as app-copy.yaml for app.yaml.
func (v *view) freeName(k config.Key) string {
	base, extension := k.DataID, path.Ext(k.DataID)
	if base = strings.TrimSuffix(base, extension); base == "" {
		base, extension = extension, ""
	}
	for n := 1; ; n++ {
		k.DataID = base + "-copy" + extension
		if n > 1 {
			k.DataID = base + "-copy-" + strconv.Itoa(n) + extension
		}
		if v.Configs.Item(k) == nil {
			return k.DataID
		}
	}
}

// fingerprint returns a hash of the copies' names. It detects whether the user changed a name after the
// preview.
func fingerprint(plan []plannedCopy) string {
	h := fnv.New64a()
	for _, c := range plan {
		_, _ = h.Write([]byte(page.RowID(c.to) + "\n"))
	}
	return strconv.FormatUint(h.Sum64(), 36)
}

// selectedRows returns the ticked rows. It returns nil if the form was shown for another target namespace.
// The default selection then applies.
func (v *view) selectedRows(target string) map[config.Key]bool {
	if target == "" || v.Ctx.FormValue("shown") != target {
		return nil
	}
	keys := make(map[config.Key]bool)
	for _, row := range v.Values("take") {
		if k, err := rowKey(row); err == nil {
			keys[k] = true
		}
	}
	return keys
}

// copies returns publish requests for the ticked rows, separated into new and existing configurations. `stale`
// reports whether a configuration has changed since the page was loaded.
func (v *view) copies(plan []plannedCopy) (added, replaced []config.PublishRequest, stale bool) {
	targets := make(map[config.Key]config.Key, len(plan))
	for _, c := range plan {
		targets[c.from] = c.to
	}
	for _, row := range v.Values("take") {
		q, _ := url.ParseQuery(row)
		k, err := rowKey(row)
		from, target := v.Published(k), targets[k]
		to := page.RevisionOf(v.Published(target))
		if err != nil || from == nil || target == (config.Key{}) || strconv.FormatUint(from.Revision, 10) != q.Get("from") || strconv.FormatUint(to, 10) != q.Get("to") {
			return nil, nil, true
		}
		d := republish(v.Secrets.ForUse(from))
		d.Key, d.IfRevision, d.Note = target, to, config.Note{Kind: config.NoteClone, From: from.Revision}
		if to == 0 {
			added = append(added, d)
		} else {
			replaced = append(replaced, d)
		}
	}
	return added, replaced, false
}

// republish returns a request that publishes an entry unchanged.
func republish(e *config.Entry) config.PublishRequest {
	return config.PublishRequest{Key: e.Key, Content: e.Content, Attributes: e.Attributes, IfRevision: e.Revision}
}

// showClone shows the selected configurations and, once a target is chosen, what would change there.
func (v *view) showClone(status int, plan []plannedCopy, target, problem string) error {
	w := configs.TextsIn(v.Words)
	m := v.selectionPage(page.PathClone, w.CloneTitleOne, w.CloneTitle, len(plan))
	m.Problem = problem
	for _, n := range m.Page.Namespaces {
		if v.CanWriteSome(auth.Resource{Namespace: n.ID, Kind: auth.Configs}) {
			m.Targets = append(m.Targets, components.Option{Value: n.ID, Text: n.Name, Selected: n.ID == cmp.Or(target, plan[0].from.Namespace)})
		}
	}
	m.Group = components.Field{Name: "group", Label: w.CloneGroup, Placeholder: w.CloneGroupHint, Value: v.Ctx.FormValue("group"), Autocomplete: "off"}
	ticked := v.selectedRows(target)
	if target != "" {
		m.TargetID, m.Seen = target, fingerprint(plan)
		m.Target = i18n.Fill(w.CloneState, v.NamespaceName(target))
		m.Confirm = confirm.Field(v.Request, target)
	}
	taken := map[config.Key]bool{}
	sources := make([]config.Key, len(plan))
	for i, c := range plan {
		sources[i] = c.from
	}
	clients := v.Ops.Clients.SyncCounts(v.Ctx.UserContext(), v.Caller(), sources)
	for i, c := range plan {
		from := v.Published(c.from)
		if from == nil {
			continue
		}
		row := v.selectionRow(c.from)
		row.Note = v.Count(clients[i].Listeners)
		if target != "" {
			row.NameField, row.NewName, row.NameLabel = nameField(c.from), c.to.DataID, w.CloneName+": "+c.from.DataID
			to := v.Published(c.to)
			row.CheckboxValue = page.RowID(c.from) + "&" + url.Values{"from": {strconv.FormatUint(from.Revision, 10)}, "to": {strconv.FormatUint(page.RevisionOf(to), 10)}}.Encode()
			switch err := v.CheckKey(c.to); {
			case err != nil:
				row.State, row.CheckboxValue = components.State{Kind: "bad", Text: v.ErrorText(err)}, ""
			case taken[c.to]:
				row.State, row.CheckboxValue = components.State{Kind: "bad", Text: w.CloneTwice}, ""
			case !v.CanWrite(auth.OfConfig(c.to)):
				row.State, row.CheckboxValue = components.State{Kind: "off", Text: w.CloneDenied}, ""
			case to == nil:
				row.State = components.State{Kind: "good", Text: w.CloneNew}
			case to.MD5 == from.MD5:
				row.State, row.Checked = components.State{Kind: "off", Text: w.CloneSame}, false
			default:
				row.State = components.State{Kind: "warn", Text: w.CloneDiffers}
			}
			taken[c.to] = true
			if ticked != nil && problem != w.CloneRenamed {
				row.Checked = ticked[c.from]
			}
		}
		m.Rows = append(m.Rows, row)
	}
	return v.RenderStatus(status, configs.ClonePage(m))
}
