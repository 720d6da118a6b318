package backup

import (
	"bytes"
	"cmp"
	"context"
	"encoding/hex"
	"encoding/json"
	"io"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/resource"
)

// Contents counts the data of a backup or a server.
type Contents struct {
	Configs    int64 `json:"configs"`
	Versions   int64 `json:"versions" doc:"rows of the history"`
	Namespaces int64 `json:"namespaces" doc:"without the default namespace"`
	Users      int64 `json:"users"`
	Instances  int64 `json:"instances" doc:"persistent instances"`
	Other      int64 `json:"other" doc:"all other rows, such as canaries, permissions and settings of services"`
}

// Add counts n rows of a kind.
func (c *Contents) Add(k Kind, n int64) {
	switch k {
	case Configs:
		c.Configs += n
	case History:
		c.Versions += n
	case Namespaces:
		c.Namespaces += n
	case Users:
		c.Users += n
	case Instances:
		c.Instances += n
	case RootKeys, "":
	default:
		c.Other += n
	}
}

// AddRow counts a stored row, if backups have its kind.
func (c *Contents) AddRow(row journal.Change) {
	kind, _ := rowOf(cmp.Or(settingOf(row, nil), row))
	c.Add(kind, 1)
}

// IsEmpty reports whether there is no data besides the first administrator, whom every new server gets.
func (c Contents) IsEmpty() bool {
	return c.Configs+c.Versions+c.Namespaces+c.Instances+c.Other == 0 && c.Users <= 1
}

// Contents sums up the counts.
func (c Counts) Contents() (all Contents) {
	for kind, n := range c {
		all.Add(kind, n.Rows)
	}
	return all
}

// Contents sums up the rows of the backup.
func (r *RestoreReport) Contents() (all Contents) {
	for _, k := range r.Kinds {
		all.Add(k.Kind, k.New+k.Same+k.Replaced+k.Refused+k.Kept)
	}
	return all
}

// namespacePrefixes are the starts of the lines that make a namespace exist, up to its ID.
var namespacePrefixes = [][]byte{
	[]byte(`{"kind":"config","row":{"namespace":"`),
	[]byte(`{"kind":"gray","row":{"namespace":"`),
	[]byte(`{"kind":"namespace","row":{"id":"`),
}

// namespaceOfLine returns the ID of the namespace that a line creates or has a file in. It returns nil for other
// lines, and for the default namespace.
func namespaceOfLine(text []byte) []byte {
	for _, prefix := range namespacePrefixes {
		rest, found := bytes.CutPrefix(text, prefix)
		if !found {
			continue
		}
		id, _, _ := bytes.Cut(rest, []byte(`",`))
		if string(id) != resource.DefaultNamespace {
			return id
		}
	}
	return nil
}

// skim reads the rest of an archive without decoding its rows, and returns the last line if the checksum is right.
// It adds the namespaces that the rows name to `namespaces`.
func (a *Reader) skim(ctx context.Context, namespaces map[string]bool) (*trailer, error) {
	for ctx.Err() == nil {
		text, err := a.line()
		if fault.KindOf(err) == fault.Invalid {
			return nil, corruptError(err, "the archive is truncated or damaged")
		}
		if !bytes.HasPrefix(text, []byte(`{"end":`)) {
			a.sum.Write(text)
			if id := namespaceOfLine(text); id != nil && !namespaces[string(id)] {
				namespaces[string(id)] = true
			}
			continue
		}
		end := new(trailer)
		if json.Unmarshal(text, end) != nil || end.SHA256 != hex.EncodeToString(a.sum.Sum(nil)) {
			return nil, fault.New(fault.Invalid, "the archive is damaged: its checksum is wrong")
		}
		if _, err := a.in.ReadByte(); err != io.EOF {
			return nil, corruptError(err, "the end of the archive is damaged")
		}
		return end, nil
	}
	return nil, ctx.Err()
}
