package format

import (
	"errors"
	"slices"

	"go.yaml.in/yaml/v4"
)

// SnakeYAML reads a comment that directly follows a quote or a bracket, as in "*"# all. go-yaml wants a space before it.

const missingSpace = "found a comment without preceding whitespace"

// maxReread limits the bytes that are parsed again, because each such comment takes another attempt. Those beyond it are errors.
const maxReread = 4 << 20

// loadWithSpaces is loadDocuments for a text that may have such comments, and also returns their positions. A space before a
// comment moves no value, so all positions are valid in the original text.
func loadWithSpaces(text []byte) (docs []*yaml.Node, comments []yaml.Mark, err error) {
	for reread := 0; ; {
		docs, err = loadDocuments(text)
		// An error with a context is in a directive or in the header of a block, where SnakeYAML wants the space, too.
		var e *yaml.LoadError
		if !errors.As(err, &e) || e.Message != missingSpace || e.ContextMsg != "" || reread > maxReread {
			return docs, comments, err
		}
		p := yamlParser{report: newReport(text)}
		_, p.base = p.body()
		at := p.offset(e.Mark.Line, e.Mark.Column)
		text = slices.Concat(text[:at], []byte(" "), text[at:])
		comments = append(comments, e.Mark)
		reread += at + len(text)/16 // The text is parsed up to the comment, and copied, which is much faster.
	}
}

// spaceComments adds a space to each splice that ends directly before such a comment, which would otherwise become part of a value.
func (o *Outline) spaceComments(p patch) {
	for i, s := range p {
		if o.typ != YAML || o.byteAt(s.to) != '#' {
			continue
		}
		if before := string(o.text[max(0, s.from-1):s.from]) + s.text; before != "" && before[len(before)-1] > ' ' {
			p[i].text += " "
		}
	}
}
