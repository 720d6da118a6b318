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
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/config/importexport"
)

// maxFileSize is the size in bytes above which a file is skipped without reading it. No server accepts larger
// configurations.
const maxFileSize = bounded.Limit

// Item is a configuration in a source.
type Item struct {
	importexport.Description
	// Path is the item's path in the source.
	Path string
	Size int64
	MD5  string
	// Encoding is the encoding from which the content is converted to UTF-8, "" if it is UTF-8.
	Encoding string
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

const (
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

// localLimits replace the server's limits, which don't apply to local files.
var localLimits = importexport.Limits{MaxEntries: maxEntries, MaxUnpacked: 16 << 30, MaxContent: maxFileSize, Loose: true}

type archiveSource struct {
	file    *os.File
	archive *importexport.Archive
}

func readArchiveFile(path string, size int64) (*Source, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, command.Usage("cannot read %s: %v", path, command.Cause(err))
	}
	a, err := importexport.Open(f, size, localLimits)
	if err != nil {
		f.Close()
		return nil, fmt.Errorf("%s: %s", path, fault.TextOf(err))
	}
	return ofArchive(f, a), nil
}

func ofArchive(f *os.File, a *importexport.Archive) *Source {
	c := &Source{reader: &archiveSource{f, a}, Ignored: a.Ignored, pathOf: func(n importexport.Name) string { return a.Root + n.String() }}
	for _, it := range a.Items {
		c.Items = append(c.Items, Item{Description: it.Description, Path: it.Name.String(), Size: it.Size, MD5: it.MD5, Encoding: it.Encoding})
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
	if u.Text == importexport.DumpText {
		return SkippedFile{u.Item, kindDump, u.Text}
	}
	return SkippedFile{u.Item, cmp.Or(unrecognizedKinds[u.Reason], "invalid configuration"), u.Sentence()}
}

func (z *archiveSource) Content(i int) ([]byte, error) { return z.archive.Content(i) }

func (z *archiveSource) Close() error { return z.file.Close() }

// Ignores reports whether the file for the configuration n is ignored, or would be in an ignored folder.
func (c *Source) Ignores(n importexport.Name) bool {
	p := c.pathOf(n)
	return slices.ContainsFunc(c.Ignored, func(i importexport.Ignored) bool { return i.Covers(p) })
}

// WriteNotes lists the files that are converted or ignored: all of them, or only the first few of each.
func (c *Source) WriteNotes(w io.Writer, all bool) {
	var converted, ignored []string
	for i := range c.Items {
		if it := &c.Items[i]; it.Encoding != "" {
			converted = append(converted, fmt.Sprintf("%s (%s)", output.Printable(it.Path), it.Encoding))
		}
	}
	for _, i := range c.Ignored {
		ignored = append(ignored, fmt.Sprintf("%s (%s)", output.Printable(i.Path), i.Rule))
	}
	write := func(title string, list []string) {
		if more := len(list) - output.MaxShown; more > 0 && !all {
			list = append(list[:output.MaxShown], fmt.Sprintf("and %d more", more))
		}
		if len(list) > 0 {
			fmt.Fprintf(w, "%s: %s\n", title, strings.Join(list, ", "))
		}
	}
	write("Converted to UTF-8", converted)
	write("Ignored", ignored)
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
