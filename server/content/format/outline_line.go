package format

import (
	"strconv"
	"strings"

	"github.com/nacre-server/nacre/server/base/fault"
)

// KeyAt returns the Key of the single value that Flatten lists under a path. Unless `line` is 0, it returns a fault if that value
// is in another line, so that an edit can't reach a key that is only spelled alike.
func (o *Outline) KeyAt(path string, line int) (Key, error) {
	k := Key{Path: path, Document: 1}
	if rest, ok := strings.CutPrefix(path, "---["); ok {
		number, rest, _ := strings.Cut(rest, "]")
		if n, err := strconv.Atoi(number); err == nil {
			k = Key{Path: strings.TrimPrefix(rest, "."), Document: n + 1}
		}
	}
	value, err := o.Get(k)
	if err == nil && (line == 0 || value.Line == line) {
		return k, nil
	}
	// Documents without values may be counted differently.
	for document := 1; line != 0 && document <= len(o.documents); document++ {
		other := Key{Path: k.Path, Document: document}
		if value, err := o.Get(other); err == nil && value.Line == line {
			return other, nil
		}
	}
	if err == nil {
		err = fault.New(fault.Invalid, "%s in line %d is also set in line %d; use the editor", k.Path, line, value.Line)
	}
	return Key{}, err
}
