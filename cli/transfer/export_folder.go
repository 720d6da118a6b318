package transfer

import (
	"archive/zip"
	"bytes"
	"fmt"
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/cli/internal/output"
	"github.com/nacre-server/nacre/cli/internal/source"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/platform"
	"github.com/nacre-server/nacre/server/content/diff"
	"github.com/nacre-server/nacre/server/content/format"
	"github.com/nacre-server/nacre/server/content/mask"
	"github.com/nacre-server/nacre/server/domain/config/importexport"
)

// folderWriter writes the items of an archive to a folder.
type folderWriter struct {
	root    *os.Root
	archive *importexport.Archive
	layout  importexport.Layout
	// replacesSecrets lets a placeholder replace a real value.
	replacesSecrets bool

	paths              []string // file path of each item; "" if it can't be written
	files              []plannedFile
	metadata           []byte
	written, unchanged int
	failed             []source.SkippedFile       // items that were not written; their Path is group/dataId
	listed             map[string]map[string]bool // names in each folder that claim has visited
}

// plannedFile is a file to write.
type plannedFile struct {
	item int // the index in the archive, or metadataItem
	*localFile
}

// metadataItem stands for the metadata file, which is no item of the archive.
const metadataItem = -1

func (w *folderWriter) fail(i int, format string, args ...any) {
	w.failed = append(w.failed, source.SkippedFile{Path: w.archive.Items[i].Name.String(), Text: fmt.Sprintf(format, args...)})
}

// plan decides which files to write, without changing the folder. Links come last, because each must agree with the
// configuration whose file it leads to.
func (w *folderWriter) plan() {
	w.assignPaths()
	var plain, links []plannedFile
	for i, p := range w.paths {
		if p == "" {
			continue
		}
		if err := w.claim(p); err != nil {
			w.fail(i, "%v", err)
			continue
		}
		switch local, err := findLocal(w.root, p); {
		case err != nil:
			w.fail(i, "%v", err)
		case local.target == p:
			plain = append(plain, plannedFile{item: i, localFile: local})
		default:
			links = append(links, plannedFile{item: i, localFile: local})
		}
	}
	owners := make(map[string]*importexport.Item) // by target
	for _, f := range append(plain, links...) {
		it := &w.archive.Items[f.item]
		if owner := owners[f.target]; owner != nil && owner.MD5 != it.MD5 {
			w.fail(f.item, "%s is a link to the file of %s, which has another content", f.name, owner.Name)
			continue
		}
		owners[f.target] = it
		w.planItem(f)
	}
}

func (w *folderWriter) planItem(f plannedFile) {
	content, err := w.archive.Content(f.item)
	if err != nil {
		w.fail(f.item, "%s", fault.TextOf(err))
		return
	}
	it := &w.archive.Items[f.item]
	switch old, err := f.read(); {
	case err != nil:
		w.fail(f.item, "%v", err)
	case f.exists() && bytes.Equal(old, content):
		w.unchanged++
	case f.isOutside():
		w.fail(f.item, "%v", f.outsideError())
	case !w.replacesSecrets && losesSecret(format.TypeOf(it.Type, it.DataID, content), old, content):
		w.fail(f.item, "%s has a secret that the placeholder %s would replace; use --force, or a login with the permission r", f.name, mask.Placeholder)
	default:
		w.files = append(w.files, f)
	}
}

// assignPaths assigns the file names. It skips an item if its file name conflicts with another item's folder.
func (w *folderWriter) assignPaths() {
	w.paths, w.listed = make([]string, len(w.archive.Items)), make(map[string]map[string]bool)
	folders := make(map[string]bool)
	for i, it := range w.archive.Items {
		w.paths[i] = w.layout.Path(it.Name)
		for dir := path.Dir(w.paths[i]); dir != "."; dir = path.Dir(dir) {
			folders[dir] = true
		}
	}
	for i, p := range w.paths {
		if folders[p] {
			w.fail(i, "file %s conflicts with a folder of the same name (see --root-group, or use --format zip)", p)
			w.paths[i] = ""
		}
	}
}

// claim returns an error unless the file system stores p under exactly this name. Those of macOS and Windows ignore
// letter case, so one configuration could replace the file of another, or end up in the folder of another group.
func (w *folderWriter) claim(p string) error {
	dir := "."
	for name := range strings.SplitSeq(p, "/") {
		if !platform.CanName(name) {
			return fmt.Errorf("this system does not allow the file name %s (use --format zip)", name)
		}
		if w.listed[dir] == nil {
			w.listed[dir] = make(map[string]bool)
			entries, _ := fs.ReadDir(w.root.FS(), dir) // the folder may not exist yet
			for _, e := range entries {
				w.listed[dir][e.Name()] = true
			}
		}
		at := path.Join(dir, name)
		if !w.listed[dir][name] {
			if _, err := w.root.Lstat(at); err == nil {
				return fmt.Errorf("%s differs from an existing name only in letter case, which this file system ignores (use --format zip)", at)
			}
		}
		w.listed[dir][name], dir = true, at
	}
	return nil
}

// planMetadata plans to copy the metadata file of the archive, which is the ZIP file f.
func (w *folderWriter) planMetadata(f *os.File) error {
	info, err := f.Stat()
	if err != nil {
		return err
	}
	zipped, err := zip.NewReader(f, info.Size())
	if err != nil {
		return err
	}
	if w.metadata, err = fs.ReadFile(zipped, importexport.MetadataFile); err != nil {
		return fmt.Errorf("read metadata: %w", command.Cause(err))
	}
	local, err := findLocal(w.root, importexport.MetadataFile)
	if err != nil {
		return err
	}
	switch old, err := local.read(); {
	case err != nil:
		return err
	case bytes.Equal(old, w.metadata):
	case local.isOutside():
		return local.outsideError()
	default:
		w.files = append(w.files, plannedFile{item: metadataItem, localFile: local})
	}
	return nil
}

// replaced returns the names of the existing files that the plan replaces.
func (w *folderWriter) replaced() (names []string) {
	for _, f := range w.files {
		if f.exists() {
			names = append(names, f.name)
		}
	}
	return names
}

// writeAll writes the planned files. It records the configurations that fail, and returns an error only for the metadata.
func (w *folderWriter) writeAll(bar *output.ProgressBar) error {
	defer bar.End()
	clear(w.listed) // two new names that differ only in case collide when the first one is written
	for _, f := range w.files {
		if f.item != metadataItem {
			w.writeItem(f)
		} else if err := f.write(w.metadata); err != nil {
			return fmt.Errorf("write %s: %w", f.name, command.Cause(err))
		}
		bar.Add(1)
	}
	return nil
}

func (w *folderWriter) writeItem(f plannedFile) {
	if err := w.claim(f.name); err != nil {
		w.fail(f.item, "%v", err)
		return
	}
	content, err := w.archive.Content(f.item)
	if err != nil {
		w.fail(f.item, "%s", fault.TextOf(err))
		return
	}
	if err := f.write(content); err != nil {
		w.fail(f.item, "%v", command.Cause(err))
		return
	}
	w.written++
}

// losesSecret reports whether the new content of a file has a placeholder where the old content has a value. If the
// contents have no keys to compare, it counts the placeholders.
func losesSecret(t format.Type, old, content []byte) bool {
	if !mask.Has(content) || len(bytes.TrimSpace(old)) == 0 {
		return false
	}
	keys, err := diff.Keys(t, old, content)
	if err != nil || string(content) == mask.Placeholder {
		return mask.Count(old) < mask.Count(content)
	}
	isHidden := func(k diff.KeyChange) bool { return mask.Has([]byte(k.After)) && !mask.Has([]byte(k.Before)) }
	mayHaveMoved := len(keys.Removed) > 0 && slices.ContainsFunc(keys.Added, isHidden) && mask.Count(old) < mask.Count(content)
	return mayHaveMoved || slices.ContainsFunc(keys.Changed, isHidden)
}

// encrypted returns the number of items with a data key.
func (w *folderWriter) encrypted() int {
	n := 0
	for i, it := range w.archive.Items {
		if w.paths[i] != "" && it.EncryptedDataKey != "" {
			n++
		}
	}
	return n
}

// described returns the number of items whose attributes would be lost without the metadata file.
func (w *folderWriter) described() int {
	n := 0
	for i, it := range w.archive.Items {
		if w.paths[i] == "" {
			continue
		}
		if it.Type != format.ByExtension(w.paths[i]) || it.AppName != "" || it.Desc != nil && *it.Desc != "" || it.Owner != nil || len(it.Tags) > 0 {
			n++
		}
	}
	return n
}
