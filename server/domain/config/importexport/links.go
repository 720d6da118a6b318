package importexport

import (
	"io"
	"maps"
	"path"
	"slices"
	"strings"
)

const (
	// maxHops is the maximum number of links in one path, as in Linux.
	maxHops = 40
	// maxTarget is the maximum length of the target of a link, in bytes.
	maxTarget = 1024
	// maxLinks is the maximum number of links that are followed in an archive.
	maxLinks = 10_000
)

// linker follows the links of an archive.
type linker struct {
	byPath map[string]*packedFile
	paths  []string // sorted
	left   int      // number of entries that may still be reached through links
}

// followLinks replaces each link that leads to a file or folder of the archive with the files that it leads to.
// Links that lead outside, nowhere or in a circle stay.
func (c *container) followLinks(limits Limits) {
	if !slices.ContainsFunc(c.files, func(f packedFile) bool { return f.link != "" }) {
		return
	}
	l := linker{byPath: make(map[string]*packedFile, len(c.files)), left: maxLinks}
	size := int64(1)
	for i := range c.files {
		l.byPath[c.files[i].path] = &c.files[i]
		size += min(c.files[i].size, limits.MaxUnpacked) + 512
	}
	if c.sequential { // each link can cause the archive to be unpacked again
		l.left = int(min(maxLinks, 4*limits.MaxUnpacked/size))
	}
	l.paths = slices.Sorted(maps.Keys(l.byPath))
	var out []packedFile
	for _, f := range c.files {
		if _, ignored := Ignore(f.path); f.link == "" || ignored {
			out = append(out, f)
		} else {
			out = l.follow(out, f, f.path, nil)
		}
	}
	c.files = out
}

// follow appends the files that the entry f leads to, under the path `as`. `open` are the folders that are
// being followed.
func (l *linker) follow(out []packedFile, f packedFile, as string, open []string) []packedFile {
	unresolved := packedFile{path: as, link: f.link}
	if l.left--; l.left < 0 {
		return append(out, unresolved)
	}
	target, ok := l.resolve(f.path)
	if to := l.byPath[target]; ok && to != nil {
		file := *to
		file.path = as
		return append(out, file)
	}
	folder := target + "/"
	first, _ := slices.BinarySearch(l.paths, folder)
	if !ok || strings.HasPrefix(f.path, folder) || slices.Contains(open, folder) || first == len(l.paths) || !strings.HasPrefix(l.paths[first], folder) {
		return append(out, unresolved)
	}
	for _, p := range l.paths[first:] {
		rest, within := strings.CutPrefix(p, folder)
		if !within {
			break
		}
		if l.left <= 0 {
			return append(out, unresolved)
		}
		out = l.follow(out, *l.byPath[p], as+"/"+rest, append(slices.Clip(open), folder))
	}
	return out
}

// resolve replaces the links in the path p with their targets. It returns false if they lead outside the archive or
// in a circle.
func (l *linker) resolve(p string) (string, bool) {
	at, hops := "", 0
	for rest := p; rest != ""; {
		var part string
		part, rest, _ = strings.Cut(rest, "/")
		next := path.Join(at, part)
		f := l.byPath[next]
		switch {
		case next == ".." || len(next) > maxTarget:
			return "", false
		case f == nil || f.link == "":
			at = next
		case hops == maxHops || path.IsAbs(f.link) || len(f.link) > maxTarget:
			return "", false
		default:
			rest, hops = f.link+"/"+rest, hops+1
		}
	}
	return at, true
}

// readLink returns the target of a link in a ZIP file, which is the content of its entry. It returns "" if the entry
// can't be read.
func readLink(f *packedFile) string {
	in, err := f.open()
	if err != nil {
		return ""
	}
	defer in.Close()
	target, err := io.ReadAll(io.LimitReader(in, maxTarget+1))
	if err != nil {
		return ""
	}
	return string(target)
}
