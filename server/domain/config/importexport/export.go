package importexport

import (
	"archive/zip"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/nacre-server/nacre/server/domain/config"
)

// Form is the metadata format of an exported archive.
type Form uint8

// The metadata formats.
const (
	// FormV1 stores application names and data keys in .meta.yml, if there are any.
	FormV1 Form = iota + 1
	// FormV2 stores all attributes of all configurations in .metadata.yml.
	FormV2
)

// Selection selects the configurations to export. If IDs is set, all other fields are ignored.
type Selection struct {
	// Namespace is the canonical ID.
	Namespace string
	// DataID is a pattern in which only '*' is a wildcard. Group and AppName must match exactly. Empty fields
	// match everything.
	DataID  string
	Group   string
	AppName string
	IDs     []int64
}

// FileName returns the file name that Nacos uses for an archive exported at this time.
func FileName(at time.Time) string {
	return "nacos_config_export_" + at.Format("20060102150405") + ".zip"
}

// Names is the set of the configurations in an archive that is being written.
type Names map[Name]bool

// Add adds a configuration, unless the archive can't hold it. That applies to duplicates of a group and dataId (if selected
// from several namespaces), and to names with a "." or ".." path segment, which would be unpacked outside their folder.
func (s Names) Add(k config.Key) bool {
	n := Name{k.Group, k.DataID}
	if s[n] || dots(n.Group) || dots(n.DataID) {
		return false
	}
	s[n] = true
	return true
}

// Write writes the configurations to w as an archive. `at` is the time of the export.
//
// It returns the configurations that it had to leave out; see Names.Add.
func Write(w io.Writer, entries []*config.Entry, form Form, at time.Time) (leftOut []config.Key, err error) {
	// Only the list of the newer format tells a configuration from metadata of the same name.
	if slices.ContainsFunc(entries, func(e *config.Entry) bool { return IsMetadata(e.Key.DataID) }) {
		form = FormV2
	}
	z := zip.NewWriter(w)
	written := make(Names, len(entries))
	var metadata []byte
	for _, e := range entries {
		if !written.Add(e.Key) {
			leftOut = append(leftOut, e.Key)
			continue
		}
		n := Name{e.Key.Group, e.Key.DataID}
		if err := writeEntry(z, n.String(), e.Content, entryTime(e.ModifiedMs, at)); err != nil {
			return leftOut, err
		}
		if form == FormV1 {
			metadata = appendLines(metadata, e)
		} else {
			metadata = appendMetadata(metadata, e)
		}
	}
	switch {
	case form != FormV1 && len(metadata) == 0:
		err = writeEntry(z, metadataV2, []byte("metadata: []\n"), at)
	case form != FormV1:
		err = writeEntry(z, metadataV2, append([]byte("metadata:\n"), metadata...), at)
	case len(metadata) > 0:
		err = writeEntry(z, metadataV1, metadata, at)
	}
	if err != nil {
		return leftOut, err
	}
	return leftOut, z.Close()
}

// entryTime returns the time for an entry of the ZIP: the configuration's modification time or, if a ZIP
// can't represent that, the time of the export.
func entryTime(modifiedMs int64, at time.Time) time.Time {
	if t := time.UnixMilli(modifiedMs); t.Year() > 1980 && t.Year() < 2107 {
		return t
	}
	return at
}

func writeEntry(z *zip.Writer, name string, content []byte, modified time.Time) error {
	out, err := z.CreateHeader(&zip.FileHeader{Name: name, Method: zip.Deflate, Modified: modified.UTC()})
	if err == nil {
		_, err = out.Write(content)
	}
	if err != nil {
		return fmt.Errorf("write %s to ZIP: %w", name, err)
	}
	return nil
}
