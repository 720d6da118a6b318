// Package source reads configurations from a folder or an archive, for nacre import and nacre apply.
package source

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/cli/internal/output"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/config/importexport"
)

// maxFileSize is the size in bytes above which a file is skipped without reading it. No server accepts larger
// configurations.
const maxFileSize = 64 << 20

// Item is a configuration in a source.
type Item struct {
	importexport.Description
	// Path is the item's path in the source.
	Path string
	Size int64
	MD5  string
}

// SkippedFile is a file or entry of a source that is not imported.
type SkippedFile struct {
	Path string `json:"path"`
	// Kind is the short reason for the summary. Text is the full reason.
	Kind string `json:"kind"`
	Text string `json:"reason"`
}

// reader is a folder or an archive to import.
type reader interface {
	// Content returns the content of item i. It fails if the content changed since the source was scanned.
	Content(i int) ([]byte, error)
	Close() error
}

// Source is the result of scanning a source.
type Source struct {
	reader
	Items   []Item
	Skipped []SkippedFile
	// Ignored are files of operating systems and version control, which are skipped without a warning.
	Ignored []string
	// NameOf returns the configuration name for a path, even if the file was skipped. It is nil for archives.
	NameOf func(path string) (importexport.Name, error)
	// Note explains how the source was interpreted, if that needs an explanation.
	Note string
}

// Open scans the archive or folder at path. rootGroup is nil when the user didn't set it.
func Open(path string, rootGroup *string) (*Source, error) {
	info, err := os.Stat(path)
	if err != nil {
		return nil, command.Usage("cannot read %s: %v", path, command.Cause(err))
	}
	switch {
	case info.IsDir():
		return readFolder(path, rootGroup)
	case !info.Mode().IsRegular():
		return nil, command.Usage("%s is neither an archive nor a folder", path)
	case rootGroup != nil:
		return nil, command.Usage("--root-group applies to folders only; in an archive every group has its own folder")
	}
	return readArchiveFile(path, info.Size())
}

type archiveSource struct {
	file    *os.File
	archive *importexport.Archive
}

func readArchiveFile(path string, size int64) (*Source, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, command.Usage("cannot read %s: %v", path, command.Cause(err))
	}
	// The server's limits don't apply to local files.
	a, err := importexport.Open(f, size, importexport.Limits{MaxEntries: 1 << 20, MaxUnpacked: 16 << 30, MaxContent: maxFileSize})
	if err != nil {
		f.Close()
		return nil, fmt.Errorf("%s: %s", path, fault.TextOf(err))
	}
	c := &Source{reader: &archiveSource{f, a}, Ignored: a.SystemFiles}
	for _, it := range a.Items {
		c.Items = append(c.Items, Item{Description: it.Description, Path: it.Name.String(), Size: it.Size, MD5: it.MD5})
	}
	for _, u := range a.Unrecognized {
		c.Skipped = append(c.Skipped, unrecognized(u))
	}
	return c, nil
}

// unrecognizedKinds are the short reasons for archive entries that are not configurations.
var unrecognizedKinds = map[importexport.Reason]string{
	importexport.NotTwoParts: "not in a group folder", importexport.NotInMetadata: "missing from the metadata", importexport.NotInFile: "listed in the metadata only",
	importexport.Duplicate: "overridden by a later entry with the same name", importexport.Outside: "outside the folder of the metadata", importexport.OtherMetadata: "metadata",
}

func unrecognized(u importexport.Unrecognized) SkippedFile {
	return SkippedFile{u.Item, cmp.Or(unrecognizedKinds[u.Reason], "invalid configuration"), u.Sentence()}
}

func (z *archiveSource) Content(i int) ([]byte, error) { return z.archive.Content(i) }

func (z *archiveSource) Close() error { return z.file.Close() }

// WarnSkipped prints a warning if files were skipped.
func (c *Source) WarnSkipped(w io.Writer) {
	if n := len(c.Skipped); n > 0 {
		fmt.Fprintf(w, "nacre: %s skipped: %s\n", output.Plural(n, "file was", "files were"), c.Reasons())
	}
}

// Reasons summarizes the skipped files by reason, the most frequent first.
func (c *Source) Reasons() string {
	counts := make(map[string]int)
	for _, f := range c.Skipped {
		counts[f.Kind]++
	}
	kinds := slices.SortedFunc(maps.Keys(counts), func(a, b string) int {
		return cmp.Or(counts[b]-counts[a], strings.Compare(a, b))
	})
	for i, k := range kinds {
		kinds[i] = fmt.Sprintf("%s: %d", k, counts[k])
	}
	return strings.Join(kinds, ", ")
}
