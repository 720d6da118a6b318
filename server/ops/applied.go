package ops

// This file keeps nacre apply from reverting what someone has changed on the server since its last run.

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/content/diff"
	"github.com/nacre-server/nacre/server/content/mask"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
)

// CodeReverts is the code of a Conflict fault: a file of a folder would revert a change that was made since it was last applied.
const CodeReverts fault.Code = "reverts"

const (
	// appliedRows is how many history rows are searched for the last applied version, and managedRows how many for a page.
	appliedRows = 1000
	managedRows = 64
	// blamedChanges is how many of the later changes are searched for the reverted keys, and namedKeys how many keys are named for each.
	blamedChanges = 20
	namedKeys     = 10
)

// lastApplied returns the version of a configuration that a folder had last, and the changes since, newest first. The version is nil if
// the newest `rows` rows of the history have none. If it was rolled out, it is the canary with which the rollout began, because a rollout
// also publishes the fixes that were merged into it.
func (o Configs) lastApplied(ctx context.Context, c Caller, k config.Key, rows int) (_ *config.Version, since []config.Version, _ error) {
	unchanged := o.foundUnchanged(k)
	h := o.readHistory(k)
	for i := 0; i < rows && h.at(ctx, i) != nil; i++ {
		v := h.rows[i]
		if v.GrayName != "" {
			continue
		}
		// A version that Nacos wrote is listed under the ID of a history row.
		nid, _ := config.HistoryRowID(v.Revision)
		wasUnchanged := v.Revision == unchanged || unchanged == config.ExternalRevision && nid != 0
		if v.Applied || wasUnchanged {
			return &v, since, nil
		}
		if isStaged(&v) {
			rolledOut, err := o.readHistory(k).courseOf(ctx, &v)
			if err != nil {
				return nil, nil, err
			}
			if rolledOut[0].Applied {
				since = append(since, h.changesDuring(ctx, i, rolledOut)...)
				return &rolledOut[0], since, h.err
			}
		}
		since = append(since, v)
	}
	if i := slices.IndexFunc(since, func(v config.Version) bool { return c.mayHaveApplied(&v) }); i >= 0 && o.hasApplyMark(k) {
		return &since[i], since[:i], h.err
	}
	return nil, since, h.err
}

// changesDuring returns the publishes and the edits of the canary between the start of a course and its promotion in row i.
func (h *historyReader) changesDuring(ctx context.Context, i int, c course) (list []config.Version) {
	for i++; h.at(ctx, i) != nil && h.rows[i].NID > c[0].NID; i++ {
		v := h.rows[i]
		step := slices.IndexFunc(c, func(s config.Version) bool { return s.NID == v.NID })
		if v.GrayName == "" || step >= 0 && c.isEdit(step) {
			list = append(list, v)
		}
	}
	return list
}

// mayHaveApplied reports whether a version looks like one that the caller applied when the history had no marks for that, as in the
// previous release: a change set by the same login.
func (c Caller) mayHaveApplied(v *config.Version) bool {
	token := ""
	if c.user != nil && c.user.Token != nil {
		token = c.user.Token.Name
	}
	isSameLogin := v.User == c.actor().User && v.Token == token
	return v.Set != "" && v.Kind == "" && isSameLogin
}

func (o Configs) hasApplyMark(k config.Key) bool {
	e := o.formal(k)
	return e != nil && resource.ApplyMarks(e.Tags) != nil
}

// foundUnchanged returns the revision that RecordApplied has stored, 0 for none.
func (o Configs) foundUnchanged(k config.Key) uint64 {
	if o.d.Requests == nil {
		return 0
	}
	return o.d.Requests.Applied(k)
}

// RecordApplied notes that the files of a folder equal these revisions, so that later changes count from there, as when the folder has
// taken over a fix. 0 stands for a deleted configuration. It leaves out those that have another revision by now, or that the caller may
// not change.
func (o Configs) RecordApplied(ctx context.Context, c Caller, namespace string, revisions map[config.Key]uint64) error {
	if err := o.RequireSome(c, auth.Write, namespace); err != nil || o.d.Requests == nil {
		return err
	}
	if err := o.d.Strong(ctx); err != nil {
		return err
	}
	current := make(map[config.Key]uint64, len(revisions))
	for k, revision := range revisions {
		if o.current(k, "").Revision() == revision && c.May(auth.Write, auth.OfConfig(k)) {
			current[k] = revision
		}
	}
	return o.d.Requests.SetApplied(ctx, c.reviewActor(), namespace, current)
}

// IsApplied reports whether nacre apply manages a configuration that the caller may view. It is false if the history can't be read.
func (o Configs) IsApplied(ctx context.Context, c Caller, k config.Key) bool {
	if !c.views(k) || o.formal(k) == nil {
		return false
	}
	if o.hasApplyMark(k) || o.foundUnchanged(k) != 0 {
		return true
	}
	last, _, err := o.lastApplied(ctx, c, k, managedRows)
	return err == nil && last != nil && last.Op != config.OpDelete
}

// Reverts returns for each change of a folder the fault with which Change.KeepFixes would refuse it, or nil. It needs only the
// permission to view, and checks nothing else.
func (o Configs) Reverts(ctx context.Context, c Caller, want []Change) ([]*fault.Error, error) {
	if err := o.d.Strong(ctx); err != nil {
		return nil, err
	}
	faults, files := make([]*fault.Error, len(want)), &newFiles{want: want}
	for i := range want {
		ch := candidate{Change: want[i]}
		err := c.allow(auth.View, auth.OfConfig(ch.Key))
		if err == nil && !ch.Remove {
			err = o.fill(ctx, c, &ch)
		}
		if err == nil {
			faults[i], err = o.revertFault(ctx, c, &ch, o.current(ch.Key, ""), files)
		}
		if err != nil && permanent(err) == nil {
			return nil, err
		}
	}
	return faults, nil
}

// keepFixes implements Change.KeepFixes for a complete change. It makes the change fail if the version that it checked is replaced first.
func (o Configs) keepFixes(ctx context.Context, by *authority, ch *candidate) error {
	if !ch.KeepFixes {
		return nil
	}
	now := o.current(ch.Key, "")
	f, err := o.revertFault(ctx, by.caller, ch, now, by.newFiles)
	switch {
	case err != nil:
		return err
	case f != nil:
		return fault.New(f.Kind, "%s: %s; copy that into the file, or overwrite it with apply=overwrite", ch.Key, f.Text).WithCode(f.Code)
	case ch.IfRevision == 0:
		ch.IfRevision, ch.RevisionIsBase = now.Revision(), true
		ch.IfAbsent = ch.IfAbsent || now.v == nil && !ch.Remove
	}
	return nil
}

// newFiles finds the configurations in a list of changes that have no history, in a few queries for all of them.
type newFiles struct {
	want []Change
	// isNew is nil until it is needed.
	isNew map[config.Key]bool
}

// has reports whether k is known to have neither a content nor a history. n may be nil.
func (n *newFiles) has(ctx context.Context, o Configs, k config.Key) (bool, error) {
	if n == nil {
		return false, nil
	}
	if n.isNew == nil {
		var absent []config.Key
		for i := range n.want {
			if key := n.want[i].Key; o.d.Configs.Item(key) == nil {
				absent = append(absent, key)
			}
		}
		existed, err := o.d.Configs.Queries.KeysWithHistory(ctx, absent)
		if err != nil {
			return false, err
		}
		n.isNew = make(map[config.Key]bool, len(absent))
		for _, key := range absent {
			n.isNew[key] = !existed[key]
		}
	}
	return n.isNew[k], nil
}

// revertFault returns a fault if a complete change would return a key of `now` to its last applied value. In a content without keys,
// it compares lines.
func (o Configs) revertFault(ctx context.Context, c Caller, ch *candidate, now Content, files *newFiles) (*fault.Error, error) {
	k := ch.Key
	if now.v != nil && now.Revision() == o.foundUnchanged(k) {
		return nil, nil
	}
	if now.v == nil {
		if isNew, err := files.has(ctx, o, k); isNew || err != nil {
			return nil, err
		}
	}
	last, since, err := o.lastApplied(ctx, c, k, appliedRows)
	if err != nil || len(since) == 0 {
		return nil, err
	}
	if last == nil {
		// A copy can have inherited the tag for --prune, although no folder has ever had it.
		first := &since[len(since)-1]
		isCopy := first.Kind == config.NoteClone || first.Origin.DataID != ""
		if ch.Remove && first.Op == config.OpInsert && isCopy {
			return o.reverts(ctx, c, since, nil), nil
		}
		return nil, nil
	}
	base, err := o.contentOf(ctx, c, o.d.Configs.Versions.At, last)
	isUnknown := base.v == nil && last.Op != config.OpDelete
	returnsToFolder := last.Op == config.OpDelete && !ch.Remove
	if err != nil || isUnknown || returnsToFolder {
		return nil, err
	}
	texts := [3][]byte{base.clear(), now.clear(), ch.Content}
	hint := ""
	switch {
	case ch.Remove:
		texts[2] = base.clear() // a deletion loses every change
	case o.typedSecrets(c, ch) != "":
		// The answer must not confirm a guess, so each typed secret counts as the applied one.
		texts[0], texts[1] = hiddenPair(base, now)
		texts[2] = mask.Plain(o.proposed(&ch.PublishRequest).Masked())
		hint = "; without the permission r, a secret that is written out counts as the old one, so write " + mask.Placeholder + " to keep a new one"
	}
	if bytes.Equal(texts[0], texts[1]) {
		return nil, nil
	}
	keys, err := diff.Reverted(cmp.Or(base, now).keyType(), texts[0], texts[1], texts[2])
	hasKeys, existsInBoth := err == nil, base.v != nil && now.v != nil
	returnsWhole := bytes.Equal(texts[0], texts[2]) && (!hasKeys || !existsInBoth)
	returnsLines := !hasKeys && diff.RevertsLines(texts[0], texts[1], texts[2])
	if keys == nil && !returnsWhole && !returnsLines {
		return nil, nil
	}
	f := o.reverts(ctx, c, since, keys)
	f.Text += hint
	return f, nil
}

// reverts returns the fault for reverting these keys of the changes `since`.
func (o Configs) reverts(ctx context.Context, c Caller, since []config.Version, keys []string) *fault.Error {
	text := "would revert a change that was made since it was last applied"
	if c.views(since[0].Key) {
		text = "would revert " + o.blame(ctx, c, since, keys)
	}
	return fault.New(fault.Conflict, "%s", text).WithCode(CodeReverts)
}

// contentOf returns the content that `find` has for a row of the history. It is zero after a deletion, and if it has expired.
func (o Configs) contentOf(ctx context.Context, c Caller, find versionQuery, row *config.Version) (Content, error) {
	v, err := o.readVersion(ctx, c, find, row.Key, row.GrayName, row.Revision)
	if v == nil || v.After == nil || err != nil {
		return Content{}, err
	}
	return v.After.Content, nil
}

// blame describes the changes that last set these keys. Without keys, or if the history doesn't tell, it describes the newest change
// of the content.
func (o Configs) blame(ctx context.Context, c Caller, since []config.Version, keys []string) string {
	var parts []string
	var newest *config.Version
	for i := range since[:min(len(since), blamedChanges)] {
		v := &since[i]
		// An error leaves the content empty, and only makes the description less exact.
		before, _ := o.contentOf(ctx, c, o.d.Configs.Versions.Replaced, v)
		after, _ := o.contentOf(ctx, c, o.d.Configs.Versions.At, v)
		if bytes.Equal(before.clear(), after.clear()) {
			continue
		}
		newest = cmp.Or(newest, v)
		if len(keys) == 0 || after.v == nil {
			break
		}
		var own []string
		changed := changedKeys(before, after)
		keys = slices.DeleteFunc(keys, func(key string) bool {
			isOwn := slices.ContainsFunc(changed, func(other string) bool { return overlaps(key, other) })
			if isOwn {
				own = append(own, key)
			}
			return isOwn
		})
		if own != nil {
			parts = append(parts, describeFix(v, own))
		}
	}
	if parts == nil {
		return describeFix(cmp.Or(newest, &since[0]), nil)
	}
	return strings.Join(parts, ", and ")
}

var numberedPlaceholder = regexp.MustCompile(`\(\(hidden-\d+\)\)`)

// hiddenPair returns two contents without their secrets. Their placeholders are equal, except for the secrets that differ.
func hiddenPair(before, after Content) (a, b []byte) {
	a, b = Lens{}.Pair(before, after)
	return mask.Plain(a), numberedPlaceholder.ReplaceAllLiteral(b, []byte(mask.Placeholder))
}

// changedKeys returns the keys that differ between two contents, as far as a viewer sees their names.
func changedKeys(before, after Content) []string {
	a, b := hiddenPair(before, after)
	keys, _ := diff.Reverted(after.keyType(), a, b, a)
	return keys
}

// overlaps reports whether a key is `other`, or is inside the list `other`.
func overlaps(key, other string) bool { return key == other || strings.HasPrefix(key, other+"[") }

// describeFix names a change, its author and its comment, as in: the change of pool by anna (revision 7, "more connections").
func describeFix(v *config.Version, keys []string) string {
	what := "the change"
	switch {
	case v.Op == config.OpDelete:
		what = "the deletion"
	case v.Kind == config.NoteUndo, v.Kind == config.NoteRestore:
		what = "the rollback"
	}
	if more := len(keys) - namedKeys; more > 0 {
		keys = append(keys[:namedKeys], fmt.Sprintf("%d more", more))
	}
	if keys != nil {
		what += " of " + strings.Join(keys, ", ")
	}
	details := fmt.Sprint("revision ", v.Revision)
	if v.Comment != "" {
		details += fmt.Sprintf(", %q", v.Comment)
	}
	return fmt.Sprintf("%s by %s (%s)", what, cmp.Or(v.User, v.IP, "an unknown user"), details)
}
