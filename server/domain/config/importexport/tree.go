package importexport

import (
	"fmt"
	"strings"

	"github.com/nacre-server/nacre/server/base/resource"
)

// Layout maps file paths in a folder to configuration names and back. The manual describes it for users. The
// first folder of a path is the group, and the rest is the dataId. In the dataId, '/' is written as ':'. Any other
// byte that isn't allowed in names is written as "::" and two hex digits. Some names, such as a:b: and x::y, can't
// be produced this way. Their path is '=' followed by the unchanged name.
//
// Key and Path are inverse functions: two files never map to the same configuration, and two configurations never
// map to the same file.
type Layout struct {
	// RootGroup is the group of files outside any folder. If it is empty, every group has a folder, as in the
	// ZIP format of Nacos, and files outside a folder are invalid.
	RootGroup string
}

// Key returns the name of the configuration for the file at path, which must be relative to the folder,
// slash-separated and clean. The error is a sentence for the report of excluded files.
func (l Layout) Key(path string) (Name, error) {
	first, rest, inFolder := strings.Cut(path, "/")
	var n Name
	switch {
	case inFolder:
		n = Name{groupNames.key(first), dataIDNames.key(rest)}
		if n.Group == l.RootGroup && l.rooted(n.DataID) {
			return Name{}, fmt.Errorf("the folder %s conflicts with the group of files in the root (see --root-group)", first)
		}
	case l.RootGroup == "":
		return Name{}, fmt.Errorf("not in a group folder (see --root-group)")
	default:
		n = Name{l.RootGroup, dataIDNames.key(path)}
	}
	switch {
	case len(n.Group) > resource.MaxGroup:
		return Name{}, fmt.Errorf("the group name would have %d characters, at most %d are allowed", len(n.Group), resource.MaxGroup)
	case len(n.DataID) > resource.MaxDataID:
		return Name{}, fmt.Errorf("the data ID would have %d characters, at most %d are allowed", len(n.DataID), resource.MaxDataID)
	}
	return n, nil
}

// Path returns the path of the file for the configuration n. It never leads outside the folder.
func (l Layout) Path(n Name) string {
	if n.Group == l.RootGroup && l.rooted(n.DataID) {
		return dataIDNames.path(n.DataID)
	}
	return groupNames.path(n.Group) + "/" + dataIDNames.path(n.DataID)
}

// rooted reports whether a dataId of the root group is stored at the top level. That is the case if its path has
// only one segment.
func (l Layout) rooted(dataID string) bool {
	return !strings.Contains(dataIDNames.path(dataID), "/")
}

// names maps paths to group names or dataIds and back.
type names struct {
	// deep allows paths with several parts.
	deep bool
}

var (
	groupNames  = names{}
	dataIDNames = names{deep: true}
)

// rawMark is the prefix of a path that contains a name without escaping.
const rawMark = '='

// key returns the name for a path.
func (r names) key(path string) string {
	if len(path) > 1 && path[0] == rawMark && legal(path[1:]) {
		if name := path[1:]; !r.escaped(name) {
			return name
		}
	}
	return escape(path)
}

// path returns the path for a name.
func (r names) path(name string) string {
	if r.escaped(name) {
		p, _ := unescape(name)
		return p
	}
	return string(rawMark) + name
}

// escaped reports whether name is the escaped form of some path.
func (r names) escaped(name string) bool {
	p, ok := unescape(name)
	return ok && r.clean(p) && escape(p) == name && r.key(p) == name
}

// clean reports whether p is a valid file path: no part is empty, ".", ".." or named like metadata, and it contains no NUL.
func (r names) clean(p string) bool {
	if !r.deep && strings.Contains(p, "/") || strings.Contains(p, "\x00") {
		return false
	}
	for part := range strings.SplitSeq(p, "/") {
		if part == "" || dots(part) || IsMetadata(part) {
			return false
		}
	}
	return true
}

func legal(name string) bool {
	return !strings.ContainsFunc(name, func(r rune) bool { return !resource.IsNameRune(r) })
}

func plainByte(c byte) bool {
	return c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' || c >= '0' && c <= '9' || c == '_' || c == '-' || c == '.'
}

const upperHex = "0123456789ABCDEF"

// escape writes '/' as ':'. It writes all other bytes that aren't allowed in names, including ':', as "::" and two
// hex digits. This is unambiguous because clean paths have no empty segments: one colon is a slash, two start an
// escaped byte, and three are a slash followed by an escaped byte.
func escape(path string) string {
	var b strings.Builder
	for i := range len(path) {
		switch c := path[i]; {
		case plainByte(c):
			b.WriteByte(c)
		case c == '/':
			b.WriteByte(':')
		default:
			b.WriteString("::")
			b.WriteByte(upperHex[c>>4])
			b.WriteByte(upperHex[c&15])
		}
	}
	return b.String()
}

// unescape reverses escape. For a name that escape can't produce, it returns false or an arbitrary path.
func unescape(name string) (string, bool) {
	var b strings.Builder
	for i := 0; i < len(name); {
		if name[i] != ':' {
			b.WriteByte(name[i])
			i++
			continue
		}
		colons := 1
		for i+colons < len(name) && name[i+colons] == ':' {
			colons++
		}
		i += colons
		if colons == 1 || colons == 3 {
			b.WriteByte('/')
		}
		if colons == 1 {
			continue
		}
		if colons > 3 || i+2 > len(name) {
			return "", false
		}
		high, low := strings.IndexByte(upperHex, name[i]), strings.IndexByte(upperHex, name[i+1])
		if high < 0 || low < 0 {
			return "", false
		}
		b.WriteByte(byte(high<<4 | low))
		i += 2
	}
	return b.String(), true
}
