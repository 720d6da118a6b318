package source

import (
	"crypto/md5"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/config/importexport"
)

type folderSource struct {
	root *os.Root
	*Source
}

// folderScan is a running scan of a folder.
type folderScan struct {
	Source
	root     *os.Root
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
	root, err := os.OpenRoot(path)
	if err != nil {
		return nil, command.Usage("cannot read %s: %v", path, command.Cause(err))
	}
	r := &folderScan{root: root}
	if err := r.walk(path); err != nil {
		root.Close()
		return nil, err
	}
	if err := r.chooseLayout(rootGroup); err != nil {
		root.Close()
		return nil, err
	}
	for _, p := range r.paths {
		r.add(p)
	}
	slices.SortStableFunc(r.Skipped, func(a, b SkippedFile) int { return strings.Compare(a.Path, b.Path) })
	r.NameOf = func(path string) (importexport.Name, error) { return r.layout.Key(strings.TrimPrefix(path, r.top)) }
	r.reader = &folderSource{root, &r.Source}
	return &r.Source, nil
}

func (r *folderScan) skip(path, kind, format string, args ...any) {
	r.Skipped = append(r.Skipped, SkippedFile{path, kind, fmt.Sprintf(format, args...)})
}

// walk lists the files of the folder. It doesn't use an fs.FS, because that rejects names that aren't valid
// UTF-8.
func (r *folderScan) walk(path string) error {
	top, err := filepath.EvalSymlinks(path)
	if err != nil {
		return command.Usage("cannot read %s: %v", path, command.Cause(err))
	}
	return filepath.WalkDir(top, func(p string, d fs.DirEntry, err error) error {
		rel, relErr := filepath.Rel(top, p)
		if relErr != nil {
			return relErr
		}
		return r.visit(filepath.ToSlash(rel), d, err)
	})
}

// visit collects regular files. Everything else is recorded as skipped.
func (r *folderScan) visit(path string, d fs.DirEntry, err error) error {
	switch {
	case err != nil && path == ".":
		return fmt.Errorf("read folder: %w", command.Cause(err))
	case err != nil:
		r.skip(path, "unreadable", "%v", command.Cause(err))
		if d != nil && d.IsDir() {
			return fs.SkipDir
		}
		return nil
	case path != "." && isIgnored(d.Name()):
		r.Ignored = append(r.Ignored, path)
		if d.IsDir() {
			return fs.SkipDir
		}
		return nil
	case d.IsDir():
		return nil
	case d.Type()&fs.ModeSymlink != 0:
		r.skip(path, "symbolic link", "symbolic links are not followed")
	case !d.Type().IsRegular():
		r.skip(path, "special file", "not a regular file: %s", kindOf(d.Type()))
	default:
		r.paths = append(r.paths, path)
	}
	return nil
}

// isIgnored reports whether a file or folder of this name belongs to the operating system or to version
// control.
func isIgnored(name string) bool {
	return name == ".git" || name == ".hg" || name == ".svn" || importexport.IsSystemFile(name)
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
	f, err := r.root.Open(p)
	if err != nil {
		return fmt.Errorf("cannot read %s: %w", p, command.Cause(err))
	}
	defer f.Close()
	if r.metadata, err = importexport.ParseMetadata(path.Base(p), f); err != nil {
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
	if err != nil {
		r.skip(p, "empty name", "%v", err)
		return
	}
	content, reason := readText(r.root, p)
	switch {
	case reason != nil && reason.Kind == kindSystem:
		r.Ignored = append(r.Ignored, p)
		return
	case reason != nil:
		r.skip(p, reason.Kind, "%s", reason.Text)
		return
	}
	it := Item{
		Description: importexport.Describe(name), Path: p, Size: int64(len(content)), MD5: MD5(content),
	}
	it.Type = importexport.TypeOf(p)
	if r.metadata != nil {
		r.metadata.Describe(&it.Description)
	}
	r.Items = append(r.Items, it)
}

// kindSystem is the kind of files that the operating system created.
const kindSystem = "system file"

// readText reads a file. It returns a reason if the file is unreadable or its content isn't valid for a
// configuration.
func readText(root *os.Root, path string) ([]byte, *SkippedFile) {
	// Open without blocking, because the file may have been replaced by a pipe since the scan.
	f, err := root.OpenFile(path, os.O_RDONLY|syscall.O_NONBLOCK, 0)
	if err != nil {
		return nil, &SkippedFile{path, "unreadable", command.Cause(err).Error()}
	}
	defer f.Close()
	info, err := f.Stat()
	switch {
	case err != nil:
		return nil, &SkippedFile{path, "unreadable", command.Cause(err).Error()}
	case !info.Mode().IsRegular():
		return nil, &SkippedFile{path, "special file", "no longer a regular file"}
	case info.Size() > maxFileSize:
		return nil, &SkippedFile{path, "too large", fmt.Sprintf("file has %d bytes, the limit is %d", info.Size(), maxFileSize)}
	}
	content, err := io.ReadAll(io.LimitReader(f, maxFileSize+1))
	if err != nil {
		return nil, &SkippedFile{path, "unreadable", command.Cause(err).Error()}
	}
	if len(content) > maxFileSize {
		return nil, &SkippedFile{path, "too large", fmt.Sprintf("file exceeds %d bytes", maxFileSize)}
	}
	if importexport.IsAppleDouble(path, content) {
		return nil, &SkippedFile{path, kindSystem, "macOS resource fork"}
	}
	if reason := importexport.CheckText(content); reason != "" {
		kind := "not UTF-8"
		if reason == importexport.BlankText {
			kind = "blank"
		}
		return nil, &SkippedFile{path, kind, reason}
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
	content, reason := readText(s.root, it.Path)
	if reason != nil {
		return nil, errors.New(reason.Text)
	}
	if MD5(content) != it.MD5 {
		return nil, errors.New("the file changed during the import")
	}
	return content, nil
}

func (s *folderSource) Close() error { return s.root.Close() }
