package ops

import (
	"cmp"
	"testing"

	"github.com/nacre-server/nacre/server/domain/config"
)

func TestUndoOf(t *testing.T) {
	type history = []config.Version
	has := func(md5 string) config.Version { return config.Version{MD5: md5, Op: config.OpUpdate} }
	back := func(kind, md5 string, from uint64) config.Version {
		return config.Version{MD5: md5, Op: config.OpUpdate, Note: config.Note{Kind: kind, From: from}}
	}
	old, good, bad, other := has("old"), has("good"), has("bad"), has("other")
	deleted := config.Version{Op: config.OpDelete}
	created := config.Version{MD5: "bad", Op: config.OpInsert}
	for name, c := range map[string]struct {
		history history // revisions count from 1, and the change has revision 3
		want    uint64
	}{
		"in effect":              {history{old, good, bad, other}, 0},
		"published again":        {history{old, good, bad, good, other}, 4},
		"undo undone":            {history{old, good, bad, good, bad}, 4},
		"later change kept":      {history{old, good, bad, other, back(config.NoteUndo, "merged", 2)}, 5},
		"later change undone":    {history{old, good, bad, other, back(config.NoteUndo, "bad", 3)}, 0},
		"earlier change undone":  {history{old, good, bad, back(config.NoteUndo, "merged", 1)}, 0},
		"older version restored": {history{old, good, bad, back(config.NoteRestore, "old", 1)}, 4},
		"rolled back in time":    {history{old, good, bad, back(config.NoteUndo, "old", 1)}, 4},
		"repeat":                 {history{old, good, good, good}, 0},
		"attributes undone":      {history{old, good, good, back(config.NoteUndo, "good", 2)}, 4},
		"deletion undone":        {history{old, good, deleted, good}, 4},
		"creation undone":        {history{old, deleted, created, deleted}, 4},
		"deleted much later":     {history{old, deleted, created, other, deleted}, 0},
	} {
		h := c.history
		for i := range h {
			h[i].Revision, h[i].Known = uint64(i+1), true
		}
		if got := cmp.Or(undoOf(&h[1], &h[2], h[3:], h[:2]), &config.Version{}).Revision; got != c.want {
			t.Errorf("%s: undone by revision %d, want %d", name, got, c.want)
		}
	}
}
