package ops

import (
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/content/format"
	"github.com/nacre-server/nacre/server/domain/config"
)

// fillType gives a new configuration without a type that of its extension. Through Nacos' APIs, it gets text, as in Nacos.
func (o Configs) fillType(c Caller, ch *Change) {
	isOwnDoor := c.from.Via == journal.ByOwnAPI || c.from.Via == journal.ByConsole
	if isOwnDoor && ch.Keep&config.FieldType != 0 && ch.Gray == nil && o.formal(ch.Key) == nil {
		ch.Give(config.FieldType, format.ByExtension(ch.Key.DataID))
	}
}

// fillTags gives a change that sets tags those that it will store.
func (o Configs) fillTags(ch *Change) {
	if ch.Keep&config.FieldTags != 0 {
		return
	}
	var current []string
	if e := o.formal(ch.Key); e != nil {
		current = e.Tags
	}
	ch.Tags = ch.TagsOver(current)
}

// TagsOver returns the tags of a configuration after the change, given those that it has now. The change's tags are
// cleaned, and never bring the apply marks of another configuration. A restored version has the tags that it had.
func (ch *Change) TagsOver(current []string) []string {
	switch {
	case ch.Keep&config.FieldTags != 0:
		return current
	case ch.comesFromElsewhere():
		return resource.CopiedTags(resource.CleanList(ch.Tags), current)
	case len(ch.Tags) == 0, ch.goesBack():
		return ch.Tags
	}
	return resource.CleanList(ch.Tags)
}

// comesFromElsewhere reports whether the change is a copy, an import or a promotion from another stage.
func (ch *Change) comesFromElsewhere() bool {
	return ch.Note.Kind == config.NoteClone || ch.Note.Kind == config.NoteImport || ch.Note.Origin.DataID != ""
}
