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
	"github.com/nacre-server/nacre/server/base/bounded"
	"github.com/nacre-server/nacre/server/base/charset"
	"github.com/nacre-server/nacre/server/domain/config/importexport"
)

// maxFileSize is the size in bytes above which a file of an archive is skipped without reading it. No server accepts larger
// configurations.
const maxFileSize = bounded.Limit

// Item is a configuration in a source.
type Item struct {
	importexport.Description
	// Path is the item's path in the source.
	Path string
	Size int64
	MD5  string

	// `file` is the Path of an item in a folder as it is on disk, where names may not be UTF-8.
	file string
}

// SkippedFile is a file or entry of a source that can't be imported. It makes the command fail.
type SkippedFile struct {
	Path string `json:"path"`
	// Kind is the short reason for the summary. Text is the full reason.
	Kind string `json:"kind"`
	Text string `json:"reason"`
}

// KindRefused is the SkippedFile.Kind of files that the server refuses.
const KindRefused = "rejected by the server"

// KindTooLarge is the SkippedFile.Kind of files that exceed the server's limit.
const KindTooLarge = "too large"

const (
	kindOutside    = "link that leaves the folder"
	kindLink       = "symbolic link"
	kindUnreadable = "unreadable"
	kindDump       = "SQL dump"
)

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
	// Ignored are the files and folders that are left out by a rule.
	Ignored []importexport.Ignored
	// Note explains how the source was interpreted, if that needs an explanation.
	Note string

	// pathOf returns the path that the file of a configuration would have.
	pathOf func(importexport.Name) string
}

// Options say how to read a source.
type Options struct {
	// RootGroup and Encoding are the flags. RootGroup is nil when the user didn't set it.
	RootGroup *string
	Encoding  charset.Encoding
	// IsEdited means that people edit the folder, so its metadata doesn't show that a server has exported the files.
	IsEdited bool
	// IsPublished reports whether the server has exactly the bytes of a folder's file, as after an export. Such a file
	// keeps a byte order mark, so that it counts as unchanged.
	IsPublished func(importexport.Name, []byte) bool
	// MaxContent returns the server's limit for a content in bytes. It is only called for a folder with a large file.
	MaxContent func() int
}

// Open scans the archive or folder at path.
func Open(path string, o Options) (*Source, error) {
	info, err := os.Stat(path)
	if err != nil {
		return nil, command.Usage("cannot read %s: %v", path, command.Cause(err))
	}
	switch {
	case info.IsDir():
		return readFolder(path, o)
	case !info.Mode().IsRegular():
		return nil, command.Usage("%s is neither an archive nor a folder", path)
	case o.RootGroup != nil:
		return nil, command.Usage("--root-group applies to folders only; in an archive every group has its own folder")
	}
	return readArchiveFile(path, info.Size(), o.Encoding)
}

// localLimits returns the limits that replace the server's limits, which don't apply to local files.
func localLimits(e charset.Encoding) importexport.Limits {
	return importexport.Limits{MaxEntries: maxEntries, MaxUnpacked: 16 << 30, MaxContent: maxFileSize, Loose: true, Encoding: e}
}

type archiveSource struct {
	file    *os.File
	archive *importexport.Archive
}

func readArchiveFile(path string, size int64, e charset.Encoding) (*Source, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, command.Usage("cannot read %s: %v", path, command.Cause(err))
	}
	a, err := importexport.Open(f, size, localLimits(e))
	if err != nil {
		f.Close()
		return nil, fmt.Errorf("%s: %s", path, explain(err))
	}
	return ofArchive(f, a), nil
}

func ofArchive(f *os.File, a *importexport.Archive) *Source {
	c := &Source{reader: &archiveSource{f, a}, Ignored: a.Ignored, pathOf: func(n importexport.Name) string { return a.Root + n.String() }}
	for _, it := range a.Items {
		c.Items = append(c.Items, Item{Description: it.Description, Path: it.Name.String(), Size: it.Size, MD5: it.MD5})
	}
	for _, u := range a.Unrecognized {
		c.Skipped = append(c.Skipped, unrecognized(u))
	}
	return c
}

// unrecognizedKinds are the short reasons for archive entries that are not configurations.
var unrecognizedKinds = map[importexport.Reason]string{
	importexport.NotTwoParts: "not in a group folder", importexport.NotInFile: "listed in the metadata only",
	importexport.Duplicate: "overridden by a later entry with the same name", importexport.Outside: "outside the folder of the metadata", importexport.OtherMetadata: "metadata",
}

func unrecognized(u importexport.Unrecognized) SkippedFile {
	if u.Undecodable != nil {
		return undecodable(u.Item, u.Undecodable)
	}
	if u.Text == importexport.DumpText {
		return SkippedFile{u.Item, kindDump, u.Text}
	}
	return SkippedFile{u.Item, cmp.Or(unrecognizedKinds[u.Reason], "invalid configuration"), u.Sentence()}
}

func undecodable(path string, err *charset.Error) SkippedFile {
	return SkippedFile{path, "not " + err.Encoding(), explain(err)}
}

func (z *archiveSource) Content(i int) ([]byte, error) { return z.archive.Content(i) }

func (z *archiveSource) Close() error { return z.file.Close() }

// Ignores reports whether the file for the configuration n is ignored, or would be in an ignored folder.
func (c *Source) Ignores(n importexport.Name) bool {
	p := c.pathOf(n)
	return slices.ContainsFunc(c.Ignored, func(i importexport.Ignored) bool { return i.Covers(p) })
}

// WriteIgnored lists the files that are ignored: all of them, or only the first few.
func (c *Source) WriteIgnored(w io.Writer, all bool) {
	var list []string
	for _, i := range c.Ignored {
		list = append(list, fmt.Sprintf("%s (%s)", output.Printable(i.Path), i.Rule))
	}
	if more := len(list) - output.MaxShown; more > 0 && !all {
		list = append(list[:output.MaxShown], fmt.Sprintf("and %d more", more))
	}
	if len(list) > 0 {
		fmt.Fprintf(w, "Ignored: %s\n", strings.Join(list, ", "))
	}
}

// LeavesFolder reports whether a link leads out of the folder.
func (c *Source) LeavesFolder() bool {
	return slices.ContainsFunc(c.Skipped, func(f SkippedFile) bool { return f.Kind == kindOutside })
}

// SkippedError returns an error that names the first skipped files, or nil if there are none.
func (c *Source) SkippedError() error {
	if len(c.Skipped) == 0 {
		return nil
	}
	var names []string
	for _, f := range c.Skipped[:min(len(c.Skipped), output.MaxShown)] {
		names = append(names, output.Printable(f.Path))
	}
	if more := len(c.Skipped) - len(names); more > 0 {
		names = append(names, fmt.Sprintf("and %d more", more))
	}
	return fmt.Errorf("%s skipped: %s\n%s", output.Plural(len(c.Skipped), "file was", "files were"), c.Reasons(), strings.Join(names, ", "))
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
