package services

import (
	"cmp"
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"time"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/layout"
	"github.com/nacre-server/nacre/web/console/page"
)

// withUndo returns a message with the form that undoes the edits, if they change anything. The form applies only while the
// instances are as the edits leave them.
func (v *instanceView) withUndo(text, back string, edits []naming.Edit) page.Flash {
	var fields []layout.Field
	var after []*naming.Override
	for _, e := range edits {
		if e.Changes() {
			fields, after = append(fields, layout.Field{Name: "was", Value: v.undoState(&e)}), append(after, e.After)
		}
	}
	if fields == nil {
		return page.Flash{Text: text}
	}
	for _, f := range keyFields(v.key, [2]string{"back", back}, [2]string{fieldShown, ops.OverridesVersion(after...)}) {
		fields = append(fields, layout.Field{Name: f[0], Value: f[1]})
	}
	return page.Flash{Text: text, To: pathInstanceUndo, Undo: fields}
}

// undoState encodes an instance with the override that it has before an edit.
func (v *instanceView) undoState(e *naming.Edit) string {
	q := url.Values{"ip": {e.ID.IP}, "port": {strconv.Itoa(e.ID.Port)}, "cluster": {e.ID.Cluster}}
	if e.Key != v.key {
		q["service"] = []string{e.Key.Namespace, e.Key.Group, e.Key.Name}
	}
	o := e.Before
	if o == nil {
		return q.Encode()
	}
	for name, text := range v.overrideValues(o) {
		if text != "" {
			q.Set(name, text)
		}
	}
	// Placeholders would stand for the values after the edit.
	isEdited := e.After == nil || !slices.Equal(e.After.Metadata, o.Metadata)
	if isEdited && !slices.Equal(v.Ops.Services.Hide(o.Metadata), o.Metadata) {
		v.stashMetadata(q, o.Metadata)
	}
	if o.Drain != (naming.Drain{}) {
		d := v.Ops.Services.LocalDrain(o)
		q.Set("drain", fmt.Sprint(d.FromMs, " ", d.UntilMs, " ", d.OfflineMs))
	}
	for name, isSet := range map[string]bool{"brief": o.Brief, "host": o.HostDrain, "alsoHost": o.HostAlsoDrained} {
		if isSet {
			q.Set(name, "true")
		}
	}
	return q.Encode()
}

// undoLife is how long the server keeps the metadata of an undo form.
const undoLife = time.Hour

// stashMetadata keeps metadata with secrets on the server, and puts a reference to it into the values of an undo form.
func (v *instanceView) stashMetadata(q url.Values, m naming.Metadata) {
	id := page.NewSecret()
	q.Del("metadata")
	q.Set("stashed", id)
	_ = v.Stash("metadata/"+id, []byte(formatMetadata(m)), undoLife) // the change is made; undoing it is then refused as expired
}

// unstashMetadata reverses stashMetadata.
func (v *instanceView) unstashMetadata(q url.Values) error {
	if !q.Has("stashed") {
		return nil
	}
	text, err := v.Stashed("metadata/" + q.Get("stashed"))
	if text == nil {
		return cmp.Or(err, error(fault.New(fault.Invalid, "this change can no longer be undone, because its metadata has expired")))
	}
	q.Set("metadata", string(text))
	return nil
}

// parseUndoState returns the goal that restores an undoState. It returns an Invalid fault if the text is malformed.
func (v *instanceView) parseUndoState(text string) (g ops.InstanceGoal, _ error) {
	q, err := url.ParseQuery(text)
	if err != nil {
		return g, errFormInvalid
	}
	if g.ID, err = parseInstanceID(q.Get); err != nil {
		return g, err
	}
	g.Key = v.key
	if s := q["service"]; len(s) == 3 {
		g.Key = naming.Key{Namespace: s[0], Group: s[1], Name: s[2]}
	}
	if err := v.unstashMetadata(q); err != nil {
		return g, err
	}
	p, wrong := v.readOverride(q.Get)
	if len(wrong) > 0 {
		return g, errFormInvalid
	}
	p.Temporary, p.HostDrain, p.HostAlsoDrained, p.StopDrain = q.Has("brief"), q.Has("host"), q.Has("alsoHost"), !q.Has("drain")
	if q.Has("drain") {
		p.Drain = new(naming.Drain)
		if _, err := fmt.Sscan(q.Get("drain"), &p.Drain.FromMs, &p.Drain.UntilMs, &p.Drain.OfflineMs); err != nil {
			return g, errFormInvalid
		}
	}
	g.Patch, g.Force = p, v.isSure()
	return g, nil
}

// undo restores previous overrides or a removed persistent instance.
func (v *instanceView) undo() error {
	w, back := &v.Words.Services, v.BackOr(page.ServiceURL(page.PathService, v.key))
	if again := v.Ctx.FormValue("again"); again != "" {
		i, err := v.removedInstance(again)
		if err == nil {
			err = v.writer.RestorePersistent(v.Ctx.UserContext(), i)
		}
		if err != nil {
			return v.refuse(back, err)
		}
		return v.Done(back, i18n.Fill(w.Restored, i.Of().Address()), "")
	}
	var goals []ops.InstanceGoal
	var ids []naming.InstanceID
	for _, was := range v.Values("was") {
		g, err := v.parseUndoState(was)
		if err != nil {
			return err
		}
		goals, ids = append(goals, g), append(ids, g.ID)
	}
	if goals == nil {
		return errFormInvalid
	}
	if _, err := v.Condition(fieldShown); err != nil {
		return err
	}
	result, err := v.editInstances(goals, false)
	if fault.CodeOf(err) == ops.CodeLastInstance {
		return v.confirmInstances(question{action: pathInstanceUndo, title: w.UndoTitle, button: w.UndoButton, ids: ids, plan: result}, back)
	}
	if err != nil {
		return v.refuse(back, err)
	}
	return v.Done(back, w.Undone, "")
}
