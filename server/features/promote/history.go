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

// fileHistory has the published versions of a file with their secrets hidden.
type fileHistory struct {
	promotion.File
	// changes[i] is the change that created version i of the file, or the zero value if that change is unknown.
	changes []ops.Version
	// oldest is the ID of the oldest history row from which a version was read, or 0 if there is none. oldestMs is its time.
	oldest, oldestMs int64
	// cutMs is set if the history was too long to read completely: the versions before this time were left out. Otherwise it is 0.
	cutMs int64
}

func (h *fileHistory) add(text, markedSecrets []byte, change ops.Version, counterpart config.Key) {
	v := promotion.Version{Text: text, MarkedSecrets: markedSecrets, Set: setOf(&change), AtMs: change.AtMs, Imported: change.Kind == config.NoteImport}
	if nid, _ := config.HistoryRowID(change.Revision); nid == 0 && change.Revision != config.ExternalRevision {
		v.Revision = change.Revision
	}
	if change.Origin.Key() == counterpart {
		v.Promoted = change.Origin.Revision
	}
	h.Versions = append(h.Versions, v)
	h.changes = append(h.changes, change)
}

// stageType returns the format in which a file is parsed for a comparison. It detects the format with the secrets hidden, so that the
// result reveals nothing about them.
func stageType(of *ops.Config) format.Type {
	return format.TypeOf(of.Type, of.Key.DataID, of.Content.MaskedToRead())
}

// isBaseline reports whether a file was created by the first import into its namespace. That import is the stage's starting point, and
// doesn't count as a change to promote.
func isBaseline(creation *ops.Version) bool {
	return creation.IsFirstImport()
}

// readHistory returns the history of a file. Versions that are secret as a whole are left out.
func (o *Service) readHistory(ctx context.Context, c ops.Caller, now *ops.Config, counterpart config.Key, words []string) (*fileHistory, error) {
	masked, err := o.ops.Stages.MaskedVersions(ctx, c, now)
	if err != nil {
		return nil, err
	}
	file := promotion.File{Name: now.Key.String(), Type: stageType(now), Words: words, MaxVersions: masked.MaxVersions}
	h := &fileHistory{File: file, oldest: masked.Oldest, oldestMs: masked.OldestMs, cutMs: masked.CutMs}
	for i, text := range masked.Texts {
		h.add(text, masked.MarkedSecrets[i], masked.Changes[i], counterpart)
	}
	return h, nil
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
