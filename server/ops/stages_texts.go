package ops

import (
	"bytes"
	"strings"

	"github.com/nacre-server/nacre/server/content/format"
	"github.com/nacre-server/nacre/server/content/mask"
)

// MaskedText is the text of a version with its secrets hidden.
type MaskedText struct {
	Text []byte
	// MarkedSecrets is nil unless the version changed a line with a secret. In that case, it is Text with ((hidden-changed)) in place of
	// each changed secret.
	MarkedSecrets []byte
}

// MaskedTexts returns the texts of the versions. It leaves what it has parsed in `parsed`.
func (h *StageHistory) MaskedTexts(parsed *format.Contents) []MaskedText {
	return maskInTurn(h.contents, parsed)
}

// MaskedExcerpts is like MaskedTexts for each of some histories, but leaves out keys that are the same in all of their versions, which
// saves most of the work. It returns nil if the versions have no excerpts in the format t; see mask.Rules.Excerpts.
//
// Which keys are left out depends on whether secrets are equal, so a user must see only results that the whole texts give, too.
func MaskedExcerpts(t format.Type, histories []*StageHistory, parsed *format.Contents) (all [][]MaskedText) {
	versions := make([][]mask.Version, len(histories))
	for i, h := range histories {
		for _, content := range h.contents {
			versions[i] = append(versions[i], content.version())
		}
	}
	excerpts := histories[0].contents[0].v.secrets.Rules().Excerpts(t, versions)
	if excerpts == nil {
		return nil
	}
	for _, h := range histories {
		contents := make([]Content, len(h.contents))
		for i, whole := range h.contents {
			contents[i] = whole.withText(excerpts[i])
		}
		all, excerpts = append(all, maskInTurn(contents, parsed)), excerpts[len(contents):]
	}
	return all
}

// maskInTurn masks the successive versions of one file.
func maskInTurn(contents []Content, parsed *format.Contents) []MaskedText {
	texts := make([]MaskedText, len(contents))
	var secrets secretTracker
	for i, content := range contents {
		content = content.Using(parsed)
		masked := content.MaskedToRead()
		texts[i] = MaskedText{masked, secrets.next(content, masked)}
	}
	return texts
}

// HasSameText reports whether two files have the same stored text. A user must not learn the result if the text has secrets.
func (f *Config) HasSameText(other *Config) bool {
	return f != nil && other != nil && bytes.Equal(f.Content.clear(), other.Content.clear())
}

// secretTracker finds the changes of secrets from one version of a file to the next.
type secretTracker struct {
	previous Content
	// lines has the lines of the previous version that contain secrets. If the next version has the same lines, as after most edits,
	// neither version needs to be parsed.
	lines []byte
}

// next takes the next version of the file, and returns its masked text with the changed secrets marked. It returns nil for the
// first version, and if no line with a secret differs from the previous version.
func (t *secretTracker) next(content Content, masked []byte) []byte {
	before := *t
	t.previous, t.lines = content, linesWithSecrets(content.clear(), masked)
	if before.previous.v == nil || bytes.Equal(before.lines, t.lines) {
		return nil
	}
	_, marked := content.v.secrets.Rules().HidePair(before.previous.version(), content.version(), "")
	return marked
}

// linesWithSecrets returns the lines of a text that contain secrets. These are the lines that are missing from the masked text, or occur
// less often there.
func linesWithSecrets(text, masked []byte) (lines []byte) {
	if bytes.Equal(text, masked) {
		return nil
	}
	shown := make(map[string]int)
	for line := range strings.Lines(string(masked)) {
		shown[line]++
	}
	for line := range strings.Lines(string(text)) {
		shown[line]--
		if shown[line] < 0 {
			lines = append(lines, line...)
		}
	}
	return lines
}
