package source

import (
	"bytes"
	"crypto/md5"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/server/base/bounded"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/content/format"
	"github.com/nacre-server/nacre/server/domain/config/importexport"
)

type folderSource struct {
	root string
	*Source
}

// folderScan is a running scan of a folder.
type folderScan struct {
	Source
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

func readFolder(path string, rootGroup *string) (*Source, error) {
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
	r := &folderScan{root: root}
	if err := r.walk("", nil); err != nil {
		return nil, err
	}
	for _, p := range r.paths {
		if err := checkPostgresIndex(filepath.Join(root, p)); err != nil {
			return nil, err
		}
	}
	if err := r.chooseLayout(rootGroup); err != nil {
		return nil, err
	}
	r.addListed()
	for _, p := range r.paths {
		r.add(p)
	}
	slices.SortStableFunc(r.Skipped, func(a, b SkippedFile) int { return strings.Compare(a.Path, b.Path) })
	r.pathOf = func(n importexport.Name) string { return r.top + r.layout.Path(n) }
	r.reader = &folderSource{root, &r.Source}
	return &r.Source, nil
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
	content, err := bounded.ReadFile(filepath.Join(r.root, p))
	if err != nil {
		return fmt.Errorf("cannot read %s: %w", p, command.Cause(err))
	}
	content, _ = importexport.ToUTF8(content)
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
		return err == nil && !strings.Contains(p, "/") && r.metadata.Has(name)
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
func (r *folderScan) add(p string) {
	if importexport.IsMetadata(p) {
		if p != r.metadataPath {
			r.skip(p, "metadata", "metadata of an unpacked archive; import the folder that contains it separately")
		}
		return
	}
	name, err := r.layout.Key(strings.TrimPrefix(p, r.top))
	isExported := r.metadata != nil && r.metadata.Has(name)
	isBesideGroups := err != nil && r.layout.RootGroup == "" && path.Dir(p) == path.Clean(r.top)
	switch {
	case isBesideGroups && importexport.IsReadme(p), !isExported && r.describesRepository(p):
		r.Ignored = append(r.Ignored, importexport.Ignored{Path: p, Rule: importexport.RuleReadme})
		return
	case err != nil:
		r.skip(p, "empty name", "%v", err)
		return
	}
	content, encoding, reason := readText(r.root, p)
	if !isExported && importexport.IsDumpContent(content) {
		reason = &SkippedFile{p, kindDump, importexport.DumpText}
	}
	if reason != nil {
		r.Skipped = append(r.Skipped, *reason)
		return
	}
	it := Item{
		Description: importexport.Describe(name), Path: p, Size: int64(len(content)), MD5: MD5(content), Encoding: encoding,
	}
	it.Type = format.ByExtension(p)
	if r.metadata != nil {
		r.metadata.Describe(&it.Description)
	}
	r.Items = append(r.Items, it)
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

// readText reads a file as UTF-8, and returns the encoding from which it was converted, if any. It returns a reason if
// the file is unreadable or its content isn't valid for a configuration, then with the bytes of one that is no text.
func readText(root, path string) (content []byte, encoding string, reason *SkippedFile) {
	// Open without blocking, because the file may have been replaced by a pipe since the scan.
	f, err := os.OpenFile(filepath.Join(root, path), os.O_RDONLY|syscall.O_NONBLOCK, 0)
	if err != nil {
		return nil, "", &SkippedFile{path, kindUnreadable, command.Cause(err).Error()}
	}
	defer f.Close()
	info, err := f.Stat()
	switch {
	case err != nil:
		return nil, "", &SkippedFile{path, kindUnreadable, command.Cause(err).Error()}
	case !info.Mode().IsRegular():
		return nil, "", &SkippedFile{path, "special file", "not a regular file"}
	case info.Size() > maxFileSize:
		return nil, "", &SkippedFile{path, "too large", fmt.Sprintf("file has %d bytes, the limit is %d", info.Size(), maxFileSize)}
	}
	if content, err = io.ReadAll(io.LimitReader(f, maxFileSize+1)); err != nil {
		return nil, "", &SkippedFile{path, kindUnreadable, command.Cause(err).Error()}
	}
	if len(content) > maxFileSize {
		return nil, "", &SkippedFile{path, "too large", fmt.Sprintf("file exceeds %d bytes", maxFileSize)}
	}
	content, encoding = importexport.ToUTF8(content)
	switch text := importexport.CheckText(content); text {
	case "":
		return content, encoding, nil
	case importexport.BlankText:
		return nil, "", &SkippedFile{path, "blank", text}
	default:
		return content, "", &SkippedFile{path, "not UTF-8", text + "; save the file as UTF-8"}
	}
}

// MD5 returns the checksum of content in the form of the API.
func MD5(content []byte) string {
	sum := md5.Sum(content)
	return hex.EncodeToString(sum[:])
}

func (s *folderSource) Content(i int) ([]byte, error) {
	it := &s.Items[i]
	content, _, reason := readText(s.root, it.Path)
	if reason != nil {
		return nil, errors.New(reason.Text)
	}
	if MD5(content) != it.MD5 {
		return nil, errors.New("the file changed during the import")
	}
	return content, nil
}

func (s *folderSource) Close() error { return nil }
