package configs

import (
	"cmp"
	"path"
	"strconv"
	"strings"

	"github.com/nacre-server/nacre/server/base/stages"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/configs"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/publish"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/review"
)

// copySelected copies the selected configurations to another namespace, or to other names in the same one.
func (v *view) copySelected(keys []config.Key) error {
	w := configs.TextsIn(v.Words)
	target := v.Value("target")
	if v.Caller().SeesNamespace(target) && !v.Ops.Namespaces.Exists(v.Caller(), target) {
		target = ""
	}
	r := v.reviewOf(page.PathClone, w.CloneTitleOne, w.CloneTitle, keys)
	r.Lead = w.CloneText
	r.Verb = w.CloneButton
	r.Gradual = true
	r.Inputs = []components.Field{{Name: "group", Label: w.CloneGroup, Placeholder: w.CloneGroupHint, Value: v.Value("group"), Autocomplete: "off"}}
	for _, n := range v.FindNamespaces("") {
		if v.CanWriteSome(auth.Resource{Namespace: n.ID, Kind: auth.Configs}) {
			r.Destinations = append(r.Destinations, components.Option{Value: n.ID, Text: v.NamespaceName(n.ID), Selected: n.ID == cmp.Or(target, keys[0].Namespace)})
		}
	}
	if target == "" {
		return v.askForInput(r, keys, w.CloneNoTarget)
	}
	if err := v.Ops.Configs.RequireSome(v.Caller(), auth.Write, target); err != nil {
		return err
	}
	if err := v.addCopies(r, keys, target); err != nil {
		return err
	}
	if len(keys) == 1 && len(r.Files) == 1 && r.Files[0].Fix.Text == w.CloneInEditor {
		return v.Redirect(r.Files[0].Fix.Href)
	}
	return r.Serve(r.Together(func(written []review.File) (to, message string) {
		message = i18n.Fill(w.Cloned, v.Count(len(written)), v.NamespaceName(target))
		if len(keys) == 1 && len(written) == 1 {
			return review.ResultURL(v.Request, written[0].Change.Key, written[0].Plan.Revision), message
		}
		return page.ListURL(target, "", false), message
	}))
}

// addCopies adds the planned copies to the review, each tied to the revisions of its original and its target.
func (v *view) addCopies(r *review.Review, keys []config.Key, target string) error {
	w := configs.TextsIn(v.Words)
	taken := make(map[config.Key]bool)
	var sources []config.Key
	for _, k := range keys {
		from := v.Published(k)
		if from == nil {
			r.Notes = append(r.Notes, i18n.Fill(w.CloneMissing, k.DataID))
			continue
		}
		to := v.copyKey(r, k, target)
		f := review.File{Change: ops.Copy(from, to)}
		f.Name = &components.Field{Name: nameField(k), Label: i18n.Fill(w.CloneName, v.NamespaceName(k.Namespace)+" / "+k.DataID), Value: to.DataID}
		if taken[to] {
			f.Problem = w.CloneTwice
		}
		taken[to] = true
		if v.lacksSecrets(k) {
			f.Notes = []string{components.SecretTextsIn(v.Words).NotCopied}
		}
		r.Files = append(r.Files, f)
		sources = append(sources, k)
	}
	if err := r.Plan(); err != nil {
		return err
	}
	for i := range r.Files {
		f := &r.Files[i]
		f.Change.IfRevision = f.Plan.Base
		f.Change.IfAbsent = f.Plan.Base == 0
		f.Token = review.Token(f.Name.Name, f.Change.Note.From, f.Change.Key, f.Plan.Base)
		f.Checked = true
		f.Skipped = f.Plan.State == ops.Same
		f.NoDiff = f.Skipped
		if v.lacksSecrets(sources[i]) && v.Item(f.Change.Key) == nil && v.CanWrite(auth.OfConfig(f.Change.Key)) {
			f.Fix = components.Tab{Text: w.CloneInEditor, Href: editCopyURL(sources[i], f.Change.Key)}
		}
		if f.Plan.State == ops.Changed {
			f.State = components.State{Kind: "warn", Text: publish.TextsIn(v.Words).Overwrites}
			f.Checked = false
			f.Notes = append(f.Notes, w.CloneOverwrites)
			f.Fix = v.promotion(sources[i], f.Change.Key)
		}
	}
	return nil
}

// lacksSecrets reports whether a configuration has secrets that the user may not read, and must enter for a copy.
func (v *view) lacksSecrets(k config.Key) bool {
	e := v.Published(k)
	return e != nil && e.Content.HasSecrets() && !v.Caller().May(auth.Read, auth.OfConfig(k))
}

// editCopyURL returns the address of the editor with an unpublished copy.
func editCopyURL(from, to config.Key) string {
	return page.PathNew + page.KeyQuery(to, "fromNs", from.Namespace, "fromGroup", from.Group, "fromDataId", from.DataID)
}

// nameField returns the name of the form field with the data ID for a copy of k.
func nameField(k config.Key) string { return "name " + page.RowID(k) }

// copyKey returns the key for the copy of k, with the name and group from the form. A copy next to its original gets an
// unused name, which is dropped again if the user then selects another place.
func (v *view) copyKey(r *review.Review, k config.Key, target string) config.Key {
	field := nameField(k)
	name := strings.TrimSpace(v.Value(field))
	if name == v.Value("unused "+field) {
		name = ""
	}
	to := config.Key{Namespace: target, Group: cmp.Or(strings.TrimSpace(v.Value("group")), k.Group), DataID: cmp.Or(name, k.DataID)}
	if to == k {
		to.DataID = v.freeName(k)
		r.Hidden = append(r.Hidden, [2]string{"unused " + field, to.DataID})
	}
	return to
}

// promotion returns the link that carries only the changes of a file instead of all of it. It has no address unless the two
// are the same file in different namespaces.
func (v *view) promotion(source, target config.Key) components.Tab {
	if source != page.InNamespace(target, source.Namespace) {
		return components.Tab{}
	}
	address := page.PromoteURL(stages.Stage{Namespace: source.Namespace}, stages.Stage{Namespace: target.Namespace}, "file", page.RowID(source))
	return components.Tab{Text: configs.TextsIn(v.Words).ClonePromote, Href: address}
}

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
		if v.Item(k) == nil {
			return k.DataID
		}
	}
}
