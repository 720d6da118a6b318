// Package editor implements the console pages that edit, review and publish configurations.
package editor

import (
	"bytes"
	"cmp"
	"encoding/json"
	"net/url"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/content/format"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/static"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/edit"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/publish"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/configview"
	"github.com/nacre-server/nacre/web/console/page/review"
	"github.com/nacre-server/nacre/web/console/page/rollout"
	"github.com/nacre-server/nacre/web/console/page/textview"
)

// Section contains the editor and the review page.
var Section = page.Section{
	Path:   page.PathEdit,
	Access: page.Members,
	Routes: routes,
}

func routes(r *page.Router) {
	on := page.With(newView)
	one, members, users := r.For(page.ConfigAccess), r.For(page.Members), r.For(page.Users)
	members.Get(page.PathNew, on((*view).newPage))
	one.Get(page.PathEdit, on((*view).editPage))
	members.Get(page.PathMerge, on((*view).mergePage))
	members.Get(page.PathEditRequest, on((*view).requestPage))
	members.Get(pathName, on((*view).checkName))
	one.Get(pathOthers, on((*view).others))
	members.Get(pathReceivers, on((*view).receivers))
	one.Get(pathReview, on((*view).keptReview))
	members.Post(pathReveal, on((*view).revealSecrets))
	// These handlers check permissions themselves, so that users don't lose the text they typed if their
	// permissions were revoked.
	users.Post(pathReview, on((*view).review))
	users.Post(pathPublish, on((*view).publish))
	users.Post(pathDraft, on((*view).saveDraft))
	users.Post(pathHolds, on((*view).draftHolds))
	users.Post(pathDrop, on((*view).dropDraft))
	members.Post(pathCheck, on((*view).check))
	members.Post(pathComplete, on((*view).complete))
	members.Post(pathDescribe, on((*view).describe))
	members.Post(pathFormat, on((*view).format))
}

type view struct{ *page.Request }

func newView(r *page.Request) *view { return &view{r} }

// equals reports whether the form matches the published version.
func (w *form) equals(h *published) bool {
	if h == nil || !bytes.Equal(w.publishedContent(), h.content) {
		return false
	}
	return w.gray != "" || !w.changesAttributes(h)
}

// changesAttributes reports whether the form's attributes differ from the published ones.
func (w *form) changesAttributes(h *published) bool {
	before, after := h.Attributes, w.Attributes
	before.Type, after.Type = config.KnownType(before.Type), config.KnownType(after.Type)
	return before.Differ(&after)&configview.Edited != 0
}

// isStale reports whether another version was published since the user opened the editor.
func (w *form) isStale(h *published) bool {
	if h == nil {
		return w.base != 0
	}
	return h.revision != w.base
}

const (
	pathOthers  = page.PathEdit + "/others"
	pathReview  = page.PathConfig + "/review"
	pathPublish = page.PathConfig + "/publish"
)

// maxEditSize is the maximum size in bytes of content that can be edited in the browser.
const maxEditSize = 12 << 20

// form contains the state of the editor for a configuration or one of its canaries.
type form struct {
	key config.Key
	// gray is the name of the canary, "" when the configuration itself is edited.
	gray string
	config.Attributes
	// detect means that the type is detected from the content.
	detect bool
	// content always uses LF, because browsers normalize line endings in forms. If crlf is set, the content
	// is published with CRLF.
	content []byte
	crlf    bool
	// parsed is shared by the steps that read a submitted form's content. It is nil in other forms.
	parsed *format.Contents
	// base is the revision that the user started from, 0 for a new configuration.
	base uint64
	// draft is the version of the saved draft, 0 if there is none.
	draft uint64
	// request is the request whose change the form edits, if any.
	request editedRequest
	// undo is the revision whose undo opened the merge view, 0 for none.
	undo uint64
}

// isNew reports whether the form creates a configuration. Only then can its group and data ID be edited.
func (w *form) isNew() bool { return w.base == 0 && w.gray == "" }

// hasDraft reports whether the form is saved as the user's draft of the configuration.
func (w *form) hasDraft() bool { return w.gray == "" && w.request.id == 0 }

// isHidden reports whether the content only stands for one that is secret as a whole.
func (w *form) isHidden() bool {
	return ops.IsPlaceholder(w.content) || w.request.id != 0 && ops.IsRequestedWhole(w.content)
}

// hasRequestedSecrets reports whether the content has placeholders for the secrets of the request that it edits.
func (w *form) hasRequestedSecrets() bool {
	return w.request.id != 0 && bytes.Contains(w.content, []byte(ops.RequestedSecret))
}

// publishedContent returns the content with the line endings to publish.
func (w *form) publishedContent() []byte {
	if w.crlf {
		return bytes.ReplaceAll(w.content, []byte("\n"), []byte("\r\n"))
	}
	return w.content
}

// change returns the form for the operations on an editor's text.
func (w *form) change() ops.Change {
	ch := ops.Change{PublishRequest: config.PublishRequest{Key: w.key, Content: w.content, Attributes: w.Attributes, IfRevision: w.base}}
	ch.Parsed, ch.Edits = w.parsed, w.request.text
	if w.gray != "" {
		ch.Gray = &config.GrayTarget{Name: w.gray}
	}
	return ch
}

// toPublish is like change, with the line endings to publish.
func (w *form) toPublish() ops.Change {
	ch := w.change()
	ch.Content = w.publishedContent()
	return ch
}

// published is the current version of the edited configuration or canary.
type published struct {
	config.Attributes
	stored   ops.Content
	content  []byte // as the page may show it, with placeholders for secrets
	revision uint64
	by       string
	ms       int64
	entry    *ops.Config // the published configuration, nil if it has only canaries
	gray     *ops.Canary // the canary, nil when the configuration itself is edited
}

// publishedOf returns the published version of configuration k or, if `gray` is set, of the canary with that name.
// It returns nil if that version doesn't exist or the user may not read it.
func (v *view) publishedOf(k config.Key, gray string) *published {
	it := v.Item(k)
	if it == nil {
		return nil
	}
	h := &published{entry: it.Formal}
	if e := it.Formal; e != nil {
		h.Attributes = e.Attributes
	}
	e := it.Formal
	if h.gray = it.Gray(gray); h.gray != nil {
		e = &h.gray.Config
	} else if gray != "" || e == nil {
		return nil
	}
	h.stored, h.content, h.revision, h.by, h.ms = e.Content, v.Lens.Text(e.Content), e.Revision, v.Subject(e.SrcUser, e.SrcIP), e.ModifiedMs
	return h
}

// formOf returns a form that contains the published version h. The form is empty if h is nil.
func formOf(k config.Key, gray string, h *published) form {
	w := form{key: k, gray: gray, detect: true}
	if h != nil {
		w.Attributes, w.base, w.detect = h.Attributes, h.revision, false
		w.content, w.crlf = ops.UnixLines(h.content)
	}
	return w
}

// typedKey returns the key in the editor's fields, which may be invalid.
func (v *view) typedKey() config.Key {
	namespace := cmp.Or(v.Value("ns"), resource.DefaultNamespace)
	return config.Key{Namespace: namespace, Group: strings.TrimSpace(v.Value("group")), DataID: strings.TrimSpace(v.Value("dataId"))}
}

// readForm reads the editor's form, which the page or its script submits.
func (v *view) readForm() form {
	w := form{
		key:  v.typedKey(),
		gray: v.Value("gray"), crlf: v.Value("eol") == "crlf", base: v.Revision("base"), draft: v.Revision("draft"),
		Attributes: configview.ReadAttributes(v.Request), undo: v.Revision(fieldUndone),
	}
	v.Namespace, w.parsed = w.key.Namespace, new(format.Contents)
	w.request = v.readRequest(w.key)
	w.content, _ = ops.UnixLines([]byte(v.Ctx.FormValue("content")))
	if w.Type == "" {
		w.detect, w.Type = true, string(format.Detect(w.key.DataID, w.content))
	}
	v.hideUnchanged(&w)
	return w
}

func (v *view) newPage() error {
	if err := v.Ops.Configs.RequireSome(v.Caller(), auth.Write, v.Namespace); err != nil {
		return err
	}
	group := v.Ctx.Query("group", resource.DefaultGroup)
	w := form{key: config.Key{Namespace: v.Namespace, Group: group, DataID: v.Ctx.Query("dataId")}, detect: true}
	if err := v.copyOf(&w); err != nil {
		return err
	}
	m := v.editor(w, formErrors{})
	for _, d := range v.Ops.Drafts.All(v.Caller()) {
		if d.Key.Namespace == v.Namespace && v.publishedOf(d.Key, "") == nil {
			m.Drafts = append(m.Drafts, edit.DraftLink{Href: page.PathEdit + page.KeyQuery(d.Key), Text: d.Key.DataID, Note: d.Key.Group, When: v.Moment(d.SavedMs)})
		}
	}
	return v.Render(edit.EditorPage(m))
}

func (v *view) editPage() error {
	k, err := v.ConfigKey()
	if err != nil {
		return err
	}
	gray := v.Ctx.Query("gray")
	h := v.publishedOf(k, gray)
	readOnly := !v.CanWrite(auth.OfConfig(k))
	if h == nil && readOnly { // nothing to show, and the user can't create it
		return v.Ops.Configs.AllowEdit(v.Caller(), k)
	}
	if h == nil && gray != "" {
		return v.Done(page.ConfigURL(k, page.TabContent), publish.TextsIn(v.Words).CanaryNotFound, "")
	}
	if h != nil {
		if e := v.notEditable(h.content); e != nil {
			m := edit.NotEditable{Page: v.Frame(k.DataID, page.PathConfigs), Heading: k.DataID, Crumbs: v.crumbs(k), Empty: *e}
			m.Empty.Href, m.Empty.Action, m.Empty.Icon = page.ConfigURL(k, page.TabContent), edit.TextsIn(v.Words).Back, "config"
			return v.Render(edit.NotEditablePage(m))
		}
	}
	// The address of a draft can name the form that it continues; see choicesQuery. Without that form, only the draft is left.
	if _, err := v.LoadForm(); err != nil {
		return err
	}
	w := formOf(k, gray, h)
	saved, err := v.draftFor(k, gray)
	if err != nil {
		return err
	}
	if saved != nil {
		text, ok := saved.Text(v.Lens)
		if !ok {
			return v.showHiddenDraft(saved)
		}
		w.Attributes, w.content, w.base, w.draft, w.detect = saved.Attributes, text, saved.Base, saved.Version, saved.Type == ""
		v.hideUnchanged(&w)
	}
	m := v.editor(w, formErrors{})
	if saved != nil {
		m.DraftState = i18n.Fill(edit.TextsIn(v.Words).DraftLoaded, v.Moment(saved.SavedMs).Relative)
		m.Resumes = v.Lens.ShowsAll()
	}
	m.IsStored = true
	m.Select = valueRange(&w, []byte(m.Content), v.Ctx.Query("key"))
	if readOnly {
		m.SetReadOnly(k.DataID, i18n.Fill(edit.TextsIn(v.Words).ReadOnly, v.User.Name, auth.OfConfig(k).String())+v.askOwner(h))
	}
	return v.Render(edit.EditorPage(m))
}

// notEditable explains why content can't be edited in the browser. It returns nil for editable content.
func (v *view) notEditable(content []byte) *components.Empty {
	w := edit.TextsIn(v.Words)
	switch {
	case len(content) > maxEditSize:
		return &components.Empty{Title: w.TooLarge, Text: i18n.Fill(w.TooLargeText, v.Words.Size(int64(len(content))), v.Words.Size(maxEditSize))}
	case !utf8.Valid(content) || bytes.IndexByte(content, 0) >= 0:
		return &components.Empty{Title: w.NotText, Text: w.NotTextText}
	}
	return nil
}

func (v *view) crumbs(k config.Key) []components.Crumb {
	list := []components.Crumb{{Href: page.PathConfigs + "?" + url.Values{"ns": {k.Namespace}}.Encode(), Text: v.NamespaceName(k.Namespace)}}
	if k.DataID == "" {
		return append(list, components.Crumb{Text: edit.TextsIn(v.Words).NewTitle})
	}
	return append(list, v.groupLink(k), components.Crumb{Href: page.ConfigURL(k, page.TabContent), Text: k.DataID})
}

func (v *view) groupLink(k config.Key) components.Crumb {
	return components.Crumb{Href: page.PathConfigs + "?" + url.Values{"ns": {k.Namespace}, "q": {"group:" + page.QuoteSearch(k.Group)}}.Encode(), Text: k.Group}
}

// maxCompared is the size in bytes up to which the editor marks changed lines.
const maxCompared = 1 << 20

// original returns the text that the user started from, nil if there is none or if it is too large to compare.
func (v *view) original(wk *form) (text []byte) {
	h := v.publishedOf(wk.key, wk.gray)
	if h == nil {
		return nil
	}
	if !wk.isStale(h) {
		text = h.content
	} else if base := v.baseVersion(v.Ctx.UserContext(), wk); base != nil {
		text = base.Content.Masked() // only the secrets of the current version are revealed
	}
	if len(text) > maxCompared {
		return nil
	}
	text, _ = ops.UnixLines(text)
	return text
}

// editor returns the model of the editor page.
func (v *view) editor(wk form, wrong formErrors) edit.Model {
	w := edit.TextsIn(v.Words)
	h := v.publishedOf(wk.key, wk.gray)
	otherDraft := v.matchDraft(&wk)
	title, hasNames := w.NewTitle, wk.isNew() && wk.request.id == 0
	if !hasNames {
		title = i18n.Fill(w.Title, wk.key.DataID)
	}
	m := edit.Model{
		Page: v.ConfigFrame(title, wk.key, page.TabContent), Heading: title, Problem: wrong.problem, Problems: v.problemList(wrong.problems),
		Preloads: static.Preloads("edit.js"), Review: pathReview, Type: wk.Type, Content: string(wk.content), ContentError: wrong.content,
		DraftVersion: strconv.FormatUint(wk.draft, 10), FormatURL: pathFormat, Phrases: asJSON(v.Words.EditorPhrases()), ScriptTexts: asJSON(w.ForScript()),
		Back: page.PathConfigs + "?" + url.Values{"ns": {wk.key.Namespace}}.Encode(),
	}
	m.ReviewText = w.Review
	m.ReceiversURL, m.TypeName = pathReceivers, v.typeName(wk.Type)
	m.SetOriginal(string(v.original(&wk)))
	m.Content = v.editorText(wk) // after SetOriginal, because the script ignores tags when it compares
	v.addSecretsNotice(&m, &wk)
	m.Hidden = [][2]string{{"ns", wk.key.Namespace}, {"base", strconv.FormatUint(wk.base, 10)}}
	if wk.undo != 0 {
		m.Hidden = append(m.Hidden, [2]string{fieldUndone, strconv.FormatUint(wk.undo, 10)})
	}
	m.Hidden = append(m.Hidden, v.choices()...)
	if wk.crlf {
		m.Hidden = append(m.Hidden, [2]string{"eol", "crlf"})
		m.IsCRLF = true
	} else if h != nil && wk.base == h.revision && bytes.IndexByte(h.content, '\r') >= 0 {
		m.Notes = append(m.Notes, w.MixedLineEndings)
	}
	if looks := textview.TypeOf(wk.Type, wk.key, wk.content); !wk.detect && wk.gray == "" && looks != wk.Type && looks != string(format.Text) {
		m.Notes = append(m.Notes, i18n.Fill(w.TypeMismatch, v.typeName(looks), v.typeName(wk.Type)))
	}
	if h != nil && h.isEncrypted() {
		m.Notes = append(m.Notes, w.Encrypted)
	}
	if v.isApplied(&wk) {
		m.Notes = append(m.Notes, w.Applied)
	}
	if hasNames {
		m.Names = []components.Field{
			{Name: "dataId", Label: v.Words.Parts.DataID, Value: wk.key.DataID, Placeholder: w.DataIDHint, Error: wrong.dataID, Required: true, MaxLength: strconv.Itoa(resource.MaxDataID), Autofocus: wk.key.DataID == "", Autocomplete: "off"},
			{Name: "group", Label: v.Words.Parts.Group, Value: wk.key.Group, Error: wrong.group, Required: true, MaxLength: strconv.Itoa(resource.MaxGroup), Autocomplete: "off"},
		}
		m.NameURL, m.Taken = pathName+"?"+url.Values{"ns": {wk.key.Namespace}}.Encode(), v.takenName(&wk)
		m.Names[0].Autofocus = m.Names[0].Autofocus || m.Taken.Text != ""
	} else {
		m.Heading, m.Group = wk.key.DataID, v.groupLink(wk.key)
		m.Back = page.ConfigURL(wk.key, page.TabContent)
		m.Hidden = append(m.Hidden, [2]string{"group", wk.key.Group}, [2]string{"dataId", wk.key.DataID})
		if v.Caller().May(auth.View, auth.OfConfig(wk.key)) {
			m.Live = v.liveState(wk)
			m.Waiting = configview.WaitingChanges(v.Request, wk.key, wk.request.id)
		}
	}
	if wk.gray != "" {
		m.Back = page.ConfigURL(wk.key, page.TabContent)
		m.Hidden = append(m.Hidden, [2]string{"gray", wk.gray})
		m.Chips = append(m.Chips, i18n.Fill(w.Variant, rollout.Name(v.Words, wk.gray)))
	}
	if wk.detect {
		m.Type = string(format.Detect(wk.key.DataID, wk.content))
	}
	m.CheckURL = pathCheck + page.KeyQuery(wk.key, wk.request.query("base", strconv.FormatUint(wk.base, 10), "gray", wk.gray)...)
	m.NewDraftURL, m.ReloadURL = pathDraft, page.PathEdit+page.KeyQuery(wk.key)
	if wk.request.id != 0 {
		v.addRequest(&m, &wk)
	}
	if wk.gray != "" {
		m.Hidden = append(m.Hidden, [2]string{"type", wk.Type})
		return m
	}
	if !wk.request.isForSome() {
		m.Types, m.Attributes = v.typeOptions(wk), v.attributeFields(&wk, wrong)
	}
	if !wk.hasDraft() {
		return m
	}
	m.OtherDraft, m.ChoicesQuery = otherDraft, v.choicesQuery()
	m.HasDraft, m.DiscardURL, m.DiscardFields = wk.draft != 0, pathDrop, page.KeyFields(wk.key)
	m.DiscardFields = append(m.DiscardFields, [2]string{"version", strconv.FormatUint(wk.draft, 10)})
	if resource.CheckKey(wk.key) == nil {
		m.DraftURL = pathDraft + page.KeyQuery(wk.key, "base", strconv.FormatUint(wk.base, 10))
	}
	return m
}

// isApplied reports whether nacre apply manages the file of a form.
func (v *view) isApplied(wk *form) bool {
	return !wk.isNew() && v.Ops.Configs.IsApplied(v.Ctx.UserContext(), v.Caller(), wk.key)
}

func (v *view) attributeFields(wk *form, wrong formErrors) (fields []components.Field) {
	for _, a := range configview.Attributes(v.Words) {
		fields = append(fields, components.Field{Name: a.Input, Label: a.Label, Value: wk.Get(a.Field), Hint: a.Hint, Error: wrong.attributes[a.Field], Autocomplete: "off"})
	}
	return fields
}

func (v *view) typeOptions(wk form) []components.Option {
	var list []components.Option
	if wk.isNew() {
		list = append(list, components.Option{Value: "", Text: edit.TextsIn(v.Words).TypeAuto, Selected: wk.detect})
	}
	known := false
	for _, t := range format.Types() {
		is := !wk.detect && string(t) == wk.Type
		known = known || is
		list = append(list, components.Option{Value: string(t), Text: v.typeName(string(t)), Selected: is})
	}
	if !known && !wk.detect {
		list = append(list, components.Option{Value: wk.Type, Text: wk.Type, Selected: true})
	}
	return list
}

func (v *view) typeName(t string) string { return review.TypeName(v.Words, t) }

func (h *published) isEncrypted() bool {
	if h.gray != nil {
		return h.gray.Opaque
	}
	return h.entry != nil && h.entry.Opaque
}

// liveState returns who else is editing, and whether a newer version was published.
func (v *view) liveState(wk form) edit.Concurrent {
	w := edit.TextsIn(v.Words)
	l := edit.Concurrent{URL: pathOthers + page.KeyQuery(wk.key, "base", strconv.FormatUint(wk.base, 10), "gray", wk.gray), Editing: configview.OtherEditors(v.Request, wk.key)}
	switch h := v.publishedOf(wk.key, wk.gray); {
	case h == nil && wk.base != 0:
		l.Newer, l.Advice = w.Deleted, w.DeletedAdvice
	case h != nil && h.revision != wk.base:
		l.Newer = i18n.Fill(w.Newer, h.by, v.Moment(h.ms).Relative)
		l.Advice = w.NewerAdvice
	}
	return l
}

func (v *view) others() error {
	k, err := v.ConfigKey()
	if err != nil {
		return err
	}
	return v.Render(edit.ConcurrentEdits(v.liveState(form{key: k, gray: v.Ctx.Query("gray"), base: v.Revision("base")})))
}

// asJSON encodes texts for an HTML attribute.
func asJSON(texts map[string]string) string {
	b, _ := json.Marshal(texts)
	return string(b)
}

// attributeFields returns the type and the attributes as hidden fields.
func (w *form) attributeFields(words *i18n.Words) [][2]string {
	fields := [][2]string{{"type", w.Type}}
	for _, a := range configview.Attributes(words) {
		fields = append(fields, [2]string{a.Input, w.Get(a.Field)})
	}
	return fields
}

// fields returns the form as hidden fields, without the content.
func (w *form) fields(words *i18n.Words) [][2]string {
	fields := append(page.KeyFields(w.key), [][2]string{
		{"base", strconv.FormatUint(w.base, 10)}, {"draft", strconv.FormatUint(w.draft, 10)},
	}...)
	fields = append(append(fields, w.attributeFields(words)...), w.request.fields()...)
	if w.gray != "" {
		fields = append(fields, [2]string{"gray", w.gray})
	}
	if w.crlf {
		fields = append(fields, [2]string{"eol", "crlf"})
	}
	return fields
}
