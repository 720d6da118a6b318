package promote

import (
	"slices"

	"github.com/nacre-server/nacre/server/content/promotion"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/ops"
)

// NotImported warns that a file may be obsolete: it was once imported into the source stage, but the latest import didn't
// contain it. If the target stage lacks such a file, the user must decide whether to promote it. One decision for the
// whole file is enough.
const NotImported promotion.Caution = "notImported"

// askIfAbsent makes a file that the target lacks need a decision, if the file was imported into the source but is missing from the latest
// import. The file may have been deleted in the system that the imports come from.
func (s *stageComparison) askIfAbsent(p ops.FilePair, compared *comparedPair, keys []KeyDifference) {
	wasImported := slices.ContainsFunc(compared.source, func(v *ops.Version) bool { return v != nil && v.Kind == config.NoteImport })
	if !wasImported || !s.ops.Stages.IsAbsent(s.c, p.Source) {
		return
	}
	for i := range keys {
		if k := &keys[i]; k.IsOpen() {
			k.Ask(NotImported)
		}
	}
}
