package source

import (
	"bytes"
	"crypto/md5"
	"encoding/hex"
	"errors"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"unicode/utf8"

	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/server/base/bounded"
	"github.com/nacre-server/nacre/server/base/charset"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/content/format"
	"github.com/nacre-server/nacre/server/domain/config/importexport"
)

type folderSource struct {
	root    string
	options Options
	*Source
}

// folderScan is a running scan of a folder.
type folderScan struct {
	Source
	options  Options
	added    map[importexport.Name]bool
	root     string // absolute path of the folder
	entries  int    // number of files and folders so far
	layout   importexport.Layout
	metadata *importexport.Metadata
	paths    []string
	// metadataPath is the path of the metadata file in use.
	metadataPath string
	// `top` is the parent folder of the group folders in an unpacked archive. It is "" or a path that ends with
	// '/'.
	top string
}

func readFolder(path string, o Options) (*Source, error) {
	root, err := filepath.EvalSymlinks(path)
	if err == nil && (filepath.VolumeName(root) != "" || os.IsPathSeparator(root[0])) {
		root, err = filepath.Abs(root) // on Windows, \config and C:config are not absolute yet
	} else if err == nil {
		var wd string
		if wd, err = os.Getwd(); err == nil {
			root, err = filepath.EvalSymlinks(wd + string(filepath.Separator) + root)
		}
	}
	if err != nil {
		return nil, command.Usage("cannot read %s: %v", path, command.Cause(err))
	}
	r := &folderScan{root: root, options: o, added: make(map[importexport.Name]bool)}
	if err := r.walk("", nil); err != nil {
		return nil, err
	}
	for _, p := range r.paths {
		if err := checkPostgresIndex(filepath.Join(root, p)); err != nil {
			return nil, err
		}
	}
	if err := r.chooseLayout(o.RootGroup); err != nil {
		return nil, err
	}
	r.addListed()
	for _, p := range r.paths {
		r.add(p)
	}
	slices.SortStableFunc(r.Skipped, func(a, b SkippedFile) int { return strings.Compare(a.Path, b.Path) })
	for i := range r.Ignored {
		r.Ignored[i].Path = r.decodePath(r.Ignored[i].Path)
	}
	r.pathOf = func(n importexport.Name) string { return r.decodePath(r.top) + r.layout.Path(n) }
	r.reader = &folderSource{root, o, &r.Source}
	return &r.Source, nil
}

// decodePath converts the names in a path that aren't UTF-8. Layout escapes the bytes of those that stay undecoded.
func (r *folderScan) decodePath(p string) string {
	names := strings.Split(p, "/")
	for i, name := range names {
		names[i] = importexport.DecodeName(name, r.options.Encoding)
	}
	return strings.Join(names, "/")
}

func (r *folderScan) skip(path, kind, format string, args ...any) {
	r.Skipped = append(r.Skipped, SkippedFile{path, kind, fmt.Sprintf(format, args...)})
}

// chooseLayout determines how file paths map to groups. An unpacked Nacos archive has a folder for every group. It
// is recognized by its metadata or by a folder DEFAULT_GROUP that contains files. If the metadata describes a
// top-level file, the folder comes from nacre export instead, and top-level files belong to DEFAULT_GROUP.
func (r *folderScan) chooseLayout(rootGroup *string) error {
	if rootGroup != nil {
		if err := resource.CheckName(resource.FieldGroup, *rootGroup); err != nil {
			return command.Usage("--root-group: %v", err)
		}
		if r.layout.RootGroup = *rootGroup; *rootGroup != "" {
			if slices.Contains(r.paths, importexport.MetadataFile) {
				return r.readMetadata(importexport.MetadataFile)
			}
			return nil
		}
	}
	top, err := importexport.FindRoot(r.paths)
	if err != nil {
		return errors.New(fault.TextOf(err))
	}
	sign := r.archiveMarker(top)
	if importexport.IsMetadata(sign) {
		if err := r.readMetadata(sign); err != nil {
			return err
		}
	}
	switch {
	case rootGroup == nil && sign == importexport.MetadataFile && r.describesRootFile():
		r.layout.RootGroup = resource.DefaultGroup
	case sign != "":
		r.layout.RootGroup, r.top = "", top
		r.Note = fmt.Sprintf("treated as an unpacked Nacos ZIP with a folder per group, because it contains %s", sign)
	case rootGroup == nil:
		r.layout.RootGroup = resource.DefaultGroup
	}
	return nil
}

// readMetadata reads the metadata file at p.
func (r *folderScan) readMetadata(p string) error {
	content, reason := readFile(r.root, p, anySize())
	if reason != nil {
		return fmt.Errorf("cannot read %s: %s", p, reason.Text)
	}
	content, err := importexport.DecodeEntry(content, r.options.Encoding, false)
	if err != nil {
		return fmt.Errorf("%s: %s", p, explain(err))
	}
	if r.metadata, err = importexport.ParseMetadata(path.Base(p), bytes.NewReader(content)); err != nil {
		return fmt.Errorf("%s: %s", p, fault.TextOf(err))
	}
	r.metadataPath = p
	return nil
}

// describesRootFile reports whether the metadata lists a top-level file as a configuration of DEFAULT_GROUP. Such
// files may have been renamed or deleted since the export, so it also returns true if the metadata lists
// DEFAULT_GROUP and that group has no folder.
func (r *folderScan) describesRootFile() bool {
	hasFolder := slices.ContainsFunc(r.paths, func(p string) bool { return strings.HasPrefix(p, resource.DefaultGroup+"/") })
	if !hasFolder && r.metadata.HasGroup(resource.DefaultGroup) {
		return true
	}
	layout := importexport.Layout{RootGroup: resource.DefaultGroup}
	return slices.ContainsFunc(r.paths, func(p string) bool {
		name, err := layout.Key(p)
		return err == nil && !strings.Contains(p, "/") && !importexport.IsMetadata(p) && r.metadata.Has(name)
	})
}

// archiveMarker returns the file that identifies the folder `top` as an unpacked archive. It returns "" if there is
// no such file, or if the imported folder also contains files outside `top`.
func (r *folderScan) archiveMarker(top string) string {
	sign := ""
	for _, p := range r.paths {
		rest, within := strings.CutPrefix(p, top)
		if !within {
			return ""
		}
		name, inDefault := strings.CutPrefix(rest, resource.DefaultGroup+"/")
		switch {
		case importexport.IsMetadata(rest) && !strings.Contains(rest, "/") && !importexport.IsMetadata(sign):
			sign = p
		case sign == "" && inDefault && !strings.Contains(name, "/"):
			sign = p
		}
	}
	return sign
}

// add reads a file and records it as an item or as skipped.
func (r *folderScan) add(file string) {
	p := r.decodePath(file)
	name, err := r.layout.Key(r.decodePath(strings.TrimPrefix(file, r.top)))
	isListed := r.metadata != nil && r.metadata.Has(name)
	if importexport.IsMetadata(p) && (!isListed || path.Dir(file) == path.Clean(r.top)) {
		if file != r.metadataPath {
			r.skip(p, "metadata", "metadata of an unpacked archive; import the folder that contains it separately")
		}
		return
	}
	isBesideGroups := err != nil && r.layout.RootGroup == "" && path.Dir(file) == path.Clean(r.top)
	switch {
	case isBesideGroups && importexport.IsReadme(p), !isListed && r.describesRepository(p):
		r.Ignored = append(r.Ignored, importexport.Ignored{Path: p, Rule: importexport.RuleReadme})
		return
	case err != nil:
		r.skip(p, "empty name", "%v", err)
		return
	case r.added[name]:
		r.skip(p, "same name", "another file has this name in another encoding; remove one of them")
		return
	}
	it := Item{Description: importexport.Describe(name), Path: p, file: file}
	if reason := r.read(&it, isListed); reason != nil {
		reason.Path = p
		r.Skipped = append(r.Skipped, *reason)
		return
	}
	r.added[name] = true
	it.Type = format.ByExtension(p)
	if r.metadata != nil {
		r.metadata.Describe(&it.Description)
	}
	r.Items = append(r.Items, it)
}

// read sets the size and MD5 of an item's content, or returns why its file is skipped.
func (r *folderScan) read(it *Item, isListed bool) *SkippedFile {
	file, reason := readFile(r.root, it.file, r.options)
	if reason != nil {
		return reason
	}
	content, err := importexport.DecodeEntry(file, r.options.Encoding, isListed && !r.options.IsEdited)
	if !bytes.Equal(content, file) && utf8.Valid(file) && r.options.IsPublished(it.Name, file) {
		content, err = file, nil
	}
	if err != nil {
		content = file
	}
	switch {
	case !isListed && importexport.IsDumpContent(content):
		return &SkippedFile{it.Path, kindDump, importexport.DumpText}
	case err != nil:
		return new(undecodable(it.Path, charset.ErrorOf(err)))
	case importexport.IsBlank(content):
		return &SkippedFile{it.Path, "blank", importexport.BlankText}
	}
	// nacre apply checks the whole syntax of its changes. What a server has exported is copied as it is.
	isExempt := r.options.IsEdited || isListed
	if line := format.ConflictLine(content); line > 0 && !isExempt && !r.options.IsPublished(it.Name, file) {
		return &SkippedFile{it.Path, "merge conflict", fmt.Sprintf("line %d: %s", line, format.Texts()["conflict"])}
	}
	it.Size, it.MD5 = int64(len(content)), MD5(content)
	return nil
}

// describesRepository reports whether p is a file such as README.md or LICENSE at the top of a git repository. A name such
// as license.txt may well be a configuration, so it must start with a word in capitals, or end in .md.
func (r *folderScan) describesRepository(p string) bool {
	if strings.Contains(p, "/") || !importexport.IsReadme(p) {
		return false
	}
	start := p[:len("README")]
	isDocument := start == strings.ToUpper(start) || path.Ext(p) == ".md"
	return isDocument && slices.ContainsFunc(r.Ignored, func(i importexport.Ignored) bool { return i.Path == ".git" })
}

// readFile returns the bytes of a file, or the reason why it is skipped.
func readFile(root, path string, o Options) (content []byte, reason *SkippedFile) {
	target, err := filepath.EvalSymlinks(filepath.Join(root, path))
	if err != nil {
		return nil, &SkippedFile{path, kindUnreadable, command.Cause(err).Error()}
	}
	if reason := checkTarget(root, path, target); reason != nil {
		return nil, reason
	}
	// Open without blocking, because the file may have been replaced by a pipe since the scan.
	f, err := os.OpenFile(target, os.O_RDONLY|syscall.O_NONBLOCK, 0)
	if err != nil {
		return nil, &SkippedFile{path, kindUnreadable, command.Cause(err).Error()}
	}
	defer f.Close()
	info, err := f.Stat()
	switch {
	case err != nil:
		return nil, &SkippedFile{path, kindUnreadable, command.Cause(err).Error()}
	case !info.Mode().IsRegular():
		return nil, &SkippedFile{path, "special file", "not a regular file"}
	}
	content, err = readContent(f, o.Encoding, o.MaxContent)
	if errors.Is(err, bounded.ErrTooLarge) {
		const text = "file has %d bytes, at most %d are allowed (setting max-config-size)"
		return nil, &SkippedFile{path, KindTooLarge, fmt.Sprintf(text, info.Size(), o.MaxContent())}
	}
	if err != nil {
		return nil, &SkippedFile{path, kindUnreadable, command.Cause(err).Error()}
	}
	return content, nil
}

// MD5 returns the checksum of content in the form of the API.
func MD5(content []byte) string {
	sum := md5.Sum(content)
	return hex.EncodeToString(sum[:])
}

func (s *folderSource) Content(i int) ([]byte, error) {
	it := &s.Items[i]
	file, reason := readFile(s.root, it.file, s.options)
	if reason != nil {
		return nil, errors.New(reason.Text)
	}
	if MD5(file) == it.MD5 { // the content has the bytes of the file
		return file, nil
	}
	content, err := importexport.DecodeEntry(file, s.options.Encoding, false)
	if err != nil || MD5(content) != it.MD5 {
		return nil, errors.New("the file changed during the import")
	}
	return content, nil
}

func (s *folderSource) Close() error { return nil }
