package importexport

import (
	"archive/zip"
	"fmt"
	"io"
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

// Write writes the configurations to w as an archive. `at` is the time of the export.
//
// It returns the configurations that it had to leave out. These are duplicates of a group and dataId (if selected
// by ID from several namespaces), and names with a "." or ".." path segment, which would be unpacked outside their
// folder.
func Write(w io.Writer, entries []*config.Entry, form Form, at time.Time) (leftOut []config.Key, err error) {
	z := zip.NewWriter(w)
	written := make(map[Name]bool, len(entries))
	var metadata []byte
	for _, e := range entries {
		n := Name{e.Key.Group, e.Key.DataID}
		if written[n] || dots(n.Group) || dots(n.DataID) {
			leftOut = append(leftOut, e.Key)
			continue
		}
		written[n] = true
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
