package promote

import (
	"bytes"
	"context"
	"strconv"

	"github.com/nacre-server/nacre/server/content/format"
	"github.com/nacre-server/nacre/server/content/promotion"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/ops"
)

// fileHistory has the published versions of a file. Their texts, with the secrets hidden, are missing until useTexts or useExcerpts has
// been called.
type fileHistory struct {
	promotion.File
	now    *ops.Config
	stored *ops.StageHistory
	// changes[i] is the change that created version i of the file, or the zero value if that change is unknown.
	changes []ops.Version
	// oldest is the ID of the oldest history row from which a version was read, or 0 if there is none. oldestMs is its time.
	oldest, oldestMs int64
	// cutMs is set if the history was too long to read completely: the versions before this time were left out. Otherwise it is 0.
	cutMs int64
}

func (h *fileHistory) add(change ops.Version, counterpart config.Key) {
	v := promotion.Version{Set: setOf(&change), AtMs: change.AtMs, Imported: change.Kind == config.NoteImport}
	if nid, _ := config.HistoryRowID(change.Revision); nid == 0 && change.Revision != config.ExternalRevision {
		v.Revision = change.Revision
	}
	if change.Origin.Key() == counterpart {
		v.Promoted = change.Origin.Revision
	}
	h.Versions = append(h.Versions, v)
}

// stageType returns the format in which a file is parsed for a comparison. It detects the format with the secrets hidden, so that the
// result reveals nothing about them.
func stageType(of *ops.Config) format.Type {
	if t, isNamed := format.Named(of.Type, of.Key.DataID); isNamed {
		return t
	}
	return format.Detect("", of.Content.MaskedToRead())
}

// isBaseline reports whether a file was created by the first import into its namespace. That import is the stage's starting point, and
// doesn't count as a change to promote.
func isBaseline(creation *ops.Version) bool {
	return creation.IsFirstImport()
}

// readHistory returns the history of a file. Versions that are secret as a whole are left out.
func readHistory(ctx context.Context, r *ops.StageReader, now *ops.Config, counterpart config.Key, words []string) (*fileHistory, error) {
	stored, err := r.History(ctx, now)
	if err != nil {
		return nil, err
	}
	h := &fileHistory{
		File: promotion.File{
			Name: now.Key.String(), Type: stageType(now), Words: words, MaxVersions: stored.MaxVersions, Parsed: new(format.Contents),
		},
		now: now, stored: stored, changes: stored.Changes, oldest: stored.Oldest, oldestMs: stored.OldestMs, cutMs: stored.CutMs,
	}
	for _, change := range stored.Changes {
		h.add(change, counterpart)
	}
	return h, nil
}

// useTexts gives the versions their whole texts.
func (h *fileHistory) useTexts() { h.setTexts(h.stored.MaskedTexts(h.Parsed), nil) }

// useExcerpts gives the versions of some files excerpts, which lack the keys that are the same in all of these versions. It reports
// whether there are such excerpts. The files must share File.Parsed.
func useExcerpts(files ...*fileHistory) bool {
	var stored []*ops.StageHistory
	for _, h := range files {
		if h.Type != files[0].Type {
			return false
		}
		stored = append(stored, h.stored)
	}
	all := ops.MaskedExcerpts(files[0].Type, stored, files[0].Parsed)
	for i, texts := range all {
		files[i].setTexts(texts, files[i].currentText)
	}
	return all != nil
}

func (h *fileHistory) currentText() []byte { return h.now.Content.Using(h.Parsed).MaskedToRead() }

func (h *fileHistory) setTexts(texts []ops.MaskedText, whole func() []byte) {
	for i, t := range texts {
		h.Versions[i].Text, h.Versions[i].MarkedSecrets = t.Text, t.MarkedSecrets
	}
	h.Whole = whole
}

// differencesFrom compares the file, as the source, with a target. It parses only excerpts of their versions if it can.
func (h *fileHistory) differencesFrom(target *fileHistory) []promotion.Difference {
	target.Parsed = h.Parsed
	if useExcerpts(h, target) {
		if differences, ok := promotion.CompareExcerpts(&h.File, &target.File); ok {
			return differences
		}
	}
	h.useTexts()
	target.useTexts()
	return promotion.Compare(&h.File, &target.File)
}

// cells returns the keys of the file. It parses only excerpts of its earlier versions if it can.
func (h *fileHistory) cells() (_ []promotion.Cell, hasKeys bool) {
	if len(h.Versions) > 1 && useExcerpts(h) {
		if cells, ok := promotion.Cells(&h.File); ok {
			return cells, true
		}
	}
	h.useTexts()
	return promotion.Cells(&h.File)
}

// unchangedSince returns the IDs of the keys that have the same value now as in an earlier version, or "" for an unchanged
// content without keys. It returns none if the version is -1, or if a key has been removed since: a removed key has no
// difference of its own about which a user could be asked.
func (h *fileHistory) unchangedSince(version int) map[string]bool {
	if version < 0 {
		return nil
	}
	marksIn := func(v promotion.Version) map[string]string {
		cells, _ := promotion.Cells(&promotion.File{Type: h.Type, Versions: []promotion.Version{v}})
		marks := make(map[string]string)
		for _, cell := range cells {
			marks[cell.ID] = cell.Mark
		}
		return marks
	}
	earlier, current := h.Versions[version], h.Versions[len(h.Versions)-1]
	isUnchanged := map[string]bool{"": bytes.Equal(earlier.Text, current.Text)}
	currentMarks := marksIn(current)
	for id, mark := range marksIn(earlier) {
		currentMark, exists := currentMarks[id]
		if !exists {
			return nil
		}
		isUnchanged[id] = mark == currentMark
	}
	return isUnchanged
}

// sets maps each change set that has changed the file to the ID of the file's history row in that set.
func (h *fileHistory) sets() map[string]int64 {
	rows := make(map[string]int64)
	for i := range h.changes {
		if v := &h.changes[i]; setOf(v) != "" {
			rows[setOf(v)] = v.NID
		}
	}
	return rows
}

// setOf returns an ID that is shared by changes that were made together, or "" for a change that was made alone. Normally
// it is the ID of the change set. An import has no change set, so its files are grouped by their common timestamp, which
// an external database stores only to the second. The files created by the first import into a namespace aren't grouped.
func setOf(change *ops.Version) string {
	isBaseline := change.Op == config.OpInsert && change.IsFirstImport()
	if change.Set == "" && change.Kind == config.NoteImport && !isBaseline {
		return "import at " + strconv.FormatInt(change.AtMs, 10)
	}
	return change.Set
}
