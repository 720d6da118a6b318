package mask

import (
	"regexp"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/content/excerpt"
	"github.com/nacre-server/nacre/server/content/format"
)

var commandOption = regexp.MustCompile(`--[\pL\w.:\-]+`)

// Excerpts returns the texts of some histories, one history after another, without the keys that all of their versions have in common; see
// excerpt.Of. Each history ends with its current version, in whose excerpt Hide hides the same values as in the whole text. The result is
// nil if that isn't certain, or if there are no excerpts in the format t.
//
// A rule that hides a value because of another key must be added here, too.
func (r *Rules) Excerpts(t format.Type, histories [][]Version) [][]byte {
	m := matcher{r, make(map[string]part)}
	isSecretOption := func(name []byte) bool { return m.levelOfName(string(name)) != never }
	// A text that looks like another format is searched in both.
	isReadAsDeclared := func(v Version, text []byte) bool {
		_, isBareSecret := r.findNamed(v.Type.name, text)
		return v.Type.declared == t && !isBareSecret && format.Detect("", text) == t
	}
	for _, history := range histories {
		if current := history[len(history)-1]; !isReadAsDeclared(current, current.Text) {
			return nil
		}
	}
	versions := slices.Concat(histories...)
	texts := make([][]byte, len(versions))
	for i, v := range versions {
		if t == format.YAML && MayHaveAliases(v.Text) || slices.ContainsFunc(commandOption.FindAll(v.Text, -1), isSecretOption) {
			return nil
		}
		texts[i] = v.Text
	}
	excerpts := excerpt.Of(t, texts, isTiedToSiblings)
	for i, text := range excerpts {
		if !isReadAsDeclared(versions[i], text) {
			return nil
		}
	}
	return excerpts
}

// isTiedToSiblings reports whether a key can make another value of its section a secret, as "name: DB_PASSWORD" does, or can be that value.
func isTiedToSiblings(key string) bool {
	name := normalize(key[strings.LastIndexByte(key, '.')+1:])
	return namesKey(name) || name == "issecret" || holdsValue(name)
}
