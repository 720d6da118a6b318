package ops

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/base/excerpt"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/review"
)

// This file handles the files of a stage that are missing from the latest archive imported into it. Either such a file was deleted in the
// system that the archive comes from, or the archive is incomplete; Nacre can't tell which. So the file isn't deleted, but the import's
// result lists it, and a promotion asks before it creates the file in the next stage.

// absences returns a digest (see absenceMark) for each file that was missing from the latest import into a namespace. The
// digests reuse the store for the differences between stages that users chose to keep. They are stored there under an
// empty data ID, which no real file can have.
func (o Stages) absences(namespace string) review.Kept {
	whole := config.Key{Namespace: namespace}
	return o.d.Requests.Kept(whole, whole)
}

// absenceMark returns the digest that records a file as missing from an import. It includes the file's modification time, so that the
// record no longer applies once the file is changed.
func absenceMark(k config.Key, modifiedMs int64) string {
	return config.MD5(fmt.Appendln(nil, k.Group, k.DataID, modifiedMs))[:16]
}

// IsAbsent reports whether a file was missing from the latest import into its namespace, and hasn't changed since. It returns
// false if the caller may not view the file.
func (o Stages) IsAbsent(c Caller, file *Config) bool {
	return c.views(file.Key) && o.absences(file.Key.Namespace).Has(absenceMark(file.Key, file.ModifiedMs))
}

// Absent returns the files of a namespace that an archive doesn't contain, and that the caller may view and change. It returns nothing
// unless changes can be promoted from the namespace; see IsSource.
func (o Stages) Absent(c Caller, namespace string, archive []config.Key) []config.Key {
	if !o.IsSource(c, namespace) {
		return nil
	}
	return o.filesOutside(c, namespace, archive)
}

// IsSource reports whether changes can be promoted from a namespace, as far as the caller can see: another stage follows the namespace, or
// the namespace itself contains several stages.
func (o Stages) IsSource(c Caller, namespace string) bool {
	if o.d.Requests == nil || o.d.Search == nil {
		return false
	}
	return o.AfterImport(c, namespace) != nil || o.within(c, namespace) != nil
}

func (o Stages) filesOutside(c Caller, namespace string, archive []config.Key) []config.Key {
	has := make(map[config.Key]bool, len(archive))
	for _, k := range archive {
		has[k] = true
	}
	return slices.DeleteFunc(o.keysIn(namespace), func(k config.Key) bool { return has[k] || !c.viewsAndWrites(k) })
}

func (c Caller) viewsAndWrites(k config.Key) bool {
	return c.views(k) && c.May(auth.Write, auth.OfConfig(k))
}

// FinishImport records which files of the namespace were missing from an imported archive, and returns these files as Absent
// does. It records nothing unless changes can be promoted from the namespace.
func (o Stages) FinishImport(ctx context.Context, c Caller, namespace string, archive []config.Key) ([]config.Key, error) {
	if err := Configs(o).RequireSome(c, auth.Write, namespace); err != nil {
		return nil, err
	}
	if !o.IsSource(Caller{d: o.d, mode: system}, namespace) { // Check as the system, because the importing user may not see the next stage.
		return nil, nil
	}
	// Other nodes may have handled parts of the import, so wait until this node has applied their writes.
	if err := o.d.Strong(ctx); err != nil {
		return nil, err
	}
	return o.Absent(c, namespace, archive), o.storeAbsences(ctx, c, namespace, o.filesOutside(c, namespace, archive))
}

// storeAbsences records which files were missing from the latest import. It replaces the earlier records, except for files that the caller
// may not change.
func (o Stages) storeAbsences(ctx context.Context, c Caller, namespace string, absent []config.Key) error {
	before := o.absences(namespace)
	ofOthers := o.absenceMarks(slices.DeleteFunc(o.keysIn(namespace), c.viewsAndWrites))
	ofOthers = slices.DeleteFunc(ofOthers, func(mark string) bool { return !before.Has(mark) })
	after := before
	after.Marks = append(o.absenceMarks(absent), ofOthers...)
	slices.Sort(after.Marks)
	if slices.Equal(after.Marks, before.Marks) {
		return nil
	}
	removed := slices.DeleteFunc(slices.Clone(before.Marks), after.Has)
	after.Marks = slices.DeleteFunc(after.Marks, before.Has)
	summary := fmt.Sprint("files that the latest import lacks: ", len(absent))
	return o.d.Requests.Keep(ctx, c.reviewActor(), after, removed, summary)
}

func (o Stages) absenceMarks(files []config.Key) (marks []string) {
	for _, k := range files {
		if e := Configs(o).formal(k); e != nil {
			marks = append(marks, absenceMark(k, e.ModifiedMs))
		}
	}
	return marks
}

// finishArchive calls FinishImport for an import through the APIs of Nacos. Their responses have no field for the files that the archive
// lacks, so it names these files in a warning.
func (o Stages) finishArchive(ctx context.Context, c Caller, namespace string, changes []Change) error {
	absent, err := o.FinishImport(ctx, c, namespace, KeysOf(changes))
	var names []string
	for _, k := range absent {
		names = append(names, k.DataID)
	}
	if names != nil {
		c.warn("delete the files that the archive lacks if they were withdrawn: %s", excerpt.Shorten(strings.Join(names, ", "), 300))
	}
	return err
}

// KeysOf returns the configuration key of each change, in the same order.
func KeysOf(changes []Change) []config.Key {
	keys := make([]config.Key, len(changes))
	for i := range changes {
		keys[i] = changes[i].Key
	}
	return keys
}
