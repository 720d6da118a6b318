package mask

import (
	"bytes"
	"encoding/json"
	"regexp"
	"strings"

	"github.com/nacre-server/nacre/server/base/apprecords"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/content/format"
)

// Some programs, such as Seata, store each key as a configuration of its own: the data ID is the key, and the content its value.

// Named returns a copy of t that uses the data ID as the key if the content is just one line with a bare value. For
// example, the whole content of the configuration store.db.password is then a secret. The name of a structured file, such
// as secret.yml, isn't used as a key.
func Named(t Type, dataID string) Type {
	byExtension, hasExtension := format.Named("", dataID)
	switch {
	case !hasExtension:
		t.name = strings.Clone(dataID)
	case byExtension == format.Text:
		t.name = strings.Clone(dataID[:strings.LastIndexByte(dataID, '.')])
	}
	return t
}

// startsWithKey matches a line that starts with a key of properties or YAML. It is strict, so that it rarely matches a password that
// contains an equals sign.
var startsWithKey = regexp.MustCompile(`^(?:[a-z][a-z_-]{2,}|[a-zA-Z][\w-]*(?:\.[\w-]+)+) *= *[^=\s]|^[\w.-]+: \S`)

// findNamed returns the position of a one-line content if the whole line is a secret because of the configuration's name, such as
// store.db.password. It ignores the declared format, so that changing the format can't reveal the secret.
func (r *Rules) findNamed(name string, text []byte) (_ span, ok bool) {
	line := bytes.TrimSpace(text)
	if name == "" || bytes.IndexByte(line, '\n') >= 0 {
		return span{}, false
	}
	m := matcher{r, make(map[string]part)}
	if !m.level(name).hides(string(line)) || isHarmless(string(line)) {
		return span{}, false
	}
	if startsWithKey.Match(line) || line[0] == '{' && json.Valid(format.BlankJSONComments(line)) {
		return span{}, false
	}
	from := bytes.Index(text, line)
	return span{from: from, to: from + len(line), key: name}, true
}

// TypeOf returns how a content of the configuration k is searched for secrets. typ is its attribute. Many contents have the type
// "text" only because their client doesn't send a type.
func TypeOf(k resource.ConfigKey, typ string, content []byte) Type {
	t := format.Type(typ)
	if !t.Valid() || t == format.Text {
		t = format.Detect(k.DataID, content)
	}
	either := Either(t)
	_, isNamed := format.Named(typ, k.DataID)
	either.isGuessed = !isNamed
	if apprecords.Is(k) { // Dubbo's records are named after Java classes, so a word like "token" there implies no secret.
		return either
	}
	return Named(either, k.DataID)
}

// VersionOf returns a content of k, or of its canary `gray`, as a Version. typ is the type of the configuration.
func VersionOf(k resource.ConfigKey, gray string, revision uint64, typ string, content []byte) Version {
	name := k.Namespace + "\x00" + k.Group + "\x00" + k.DataID + "\x00" + gray
	return Version{Type: TypeOf(k, typ, content), Text: content, Name: name, Revision: revision}
}
