package mask

import (
	"bytes"
	"regexp"
	"strings"

	"github.com/nacre-server/nacre/server/content/format"
)

var quotedWord = regexp.MustCompile(`[\pL\pN_]{2,}`)

// HideProblems removes secrets from the texts of a content's syntax problems. These quote only names, but a parser can take a part
// of a secret for one, as in <password>a<b>c</password>. `isWhole` means that all of the content is secret.
func (r *Rules) HideProblems(v Version, isWhole bool, problems []format.Problem) {
	var visible []byte
	if !isWhole && len(problems) > 0 {
		visible = r.Hide(v.Type, v.Text)
	}
	hideWord := func(word string) string {
		if bytes.Contains(v.Text, []byte(word)) && !bytes.Contains(visible, []byte(word)) {
			return Placeholder
		}
		return word
	}
	for i := range problems {
		p := &problems[i]
		for _, arg := range p.Args {
			if text, ok := arg.(string); ok && text != "" {
				p.Text = strings.ReplaceAll(p.Text, text, quotedWord.ReplaceAllStringFunc(text, hideWord))
			}
		}
	}
}
