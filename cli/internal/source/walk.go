package source

import (
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/server/domain/config/importexport"
)

// maxEntries is the maximum number of files and folders in a source. Links can multiply them.
const maxEntries = 1 << 20

// walk lists the files below the folder at the relative path dir, and follows links within it. `open` has the real paths of
// the folders that lead to it. It doesn't use an fs.FS, because that rejects names that aren't valid UTF-8.
func (r *folderScan) walk(dir string, open []string) error {
	at, err := filepath.EvalSymlinks(filepath.Join(r.root, dir))
	const sep = string(filepath.Separator)
	if err == nil && slices.ContainsFunc(open, func(o string) bool { return strings.HasPrefix(o+sep, strings.TrimSuffix(at, sep)+sep) }) {
		r.skip(dir, kindLink, "the link leads in a circle, to %s", at)
		return nil
	}
	if reason := checkTarget(r.root, dir, at); err == nil && reason != nil {
		r.Skipped = append(r.Skipped, *reason)
		return nil
	}
	var entries []fs.DirEntry
	if err == nil {
		entries, err = os.ReadDir(at)
	}
	switch r.entries += len(entries); {
	case err != nil && dir == "":
		return fmt.Errorf("read folder: %w", command.Cause(err))
	case err != nil:
		r.skip(dir, kindUnreadable, "%v", command.Cause(err))
		return nil
	case r.entries > maxEntries:
		return fmt.Errorf("the folder has more than %d files, counted up to %s", maxEntries, dir)
	}
	for _, e := range entries {
		if err := r.visit(path.Join(dir, e.Name()), append(open, at)); err != nil {
			return err
		}
	}
	return nil
}

// checkTarget returns why the file or folder p is skipped if its real path is not one of the folder's own. A link in a pull request could
// otherwise make a pipeline print and publish any of its files, or the login that it keeps in .git.
func checkTarget(root, p, target string) *SkippedFile {
	inside, err := filepath.Rel(root, target)
	if err == nil && filepath.IsLocal(inside) && !slices.Contains(strings.Split(filepath.ToSlash(inside), "/"), ".git") {
		return nil
	}
	return &SkippedFile{p, kindOutside, fmt.Sprintf("the link leaves the folder, to %s; put a copy in its place", target)}
}

// visit collects a regular file or the files of a folder. Everything else is recorded as ignored or skipped.
func (r *folderScan) visit(p string, open []string) error {
	full := filepath.Join(r.root, p)
	info, err := os.Stat(full)
	rule, ignored := importexport.Ignore(p)
	if ignored && (rule.Rule != importexport.RuleBackup || err != nil || !info.IsDir()) {
		r.Ignored = append(r.Ignored, rule)
		return nil
	}
	switch {
	case err != nil:
		if target, linkErr := os.Readlink(full); linkErr == nil {
			r.skip(p, kindLink, "cannot follow the link to %s: %v", target, command.Cause(err))
		} else {
			r.skip(p, kindUnreadable, "%v", command.Cause(err))
		}
	case info.IsDir():
		return r.walk(p, open)
	case !info.Mode().IsRegular():
		r.skip(p, "special file", "not a regular file: %s", kindOf(info.Mode()))
	default:
		r.paths = append(r.paths, p)
	}
	return nil
}

func kindOf(m fs.FileMode) string {
	switch {
	case m&fs.ModeNamedPipe != 0:
		return "named pipe"
	case m&fs.ModeSocket != 0:
		return "socket"
	}
	return "device"
}

// addListed adds the files that a rule left out, but that the metadata lists as configurations.
func (r *folderScan) addListed() {
	if r.metadata == nil {
		return
	}
	var listed []string
	for name := range r.metadata.Names() {
		p := r.top + r.layout.Path(name)
		if _, ignored := importexport.Ignore(p); !ignored {
			continue
		}
		if _, err := os.Lstat(filepath.Join(r.root, p)); !os.IsNotExist(err) {
			listed = append(listed, p)
		}
	}
	slices.Sort(listed)
	r.paths = append(r.paths, listed...)
	r.Ignored = slices.DeleteFunc(r.Ignored, func(i importexport.Ignored) bool { return slices.Contains(listed, i.Path) })
}
