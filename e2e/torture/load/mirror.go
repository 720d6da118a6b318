package load

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/nacre-server/nacre/e2e/torture/history"
)

// retryPause is the pause before a reader of the feed repeats a failed request.
const retryPause = 100 * time.Millisecond

func fileName(group, dataID string) string { return group + "/" + dataID }

func fileQuery(file string) url.Values {
	group, dataID, _ := strings.Cut(file, "/")
	return url.Values{"group": {group}, "dataId": {dataID}}
}

// mirror keeps a copy of the files. It reads each file that an event names from a random node, with the default consistency.
type mirror struct {
	*client
	files   map[string]history.Held
	pending map[string]bool // files that must still be read
}

func newMirror(c *client) *mirror {
	return &mirror{client: c, files: map[string]history.Held{}, pending: map[string]bool{}}
}

// isMirrored reports whether mirrors keep a file. Under full load, reading those of the adders would double the requests.
func (w *World) isMirrored(file string) bool {
	return w.cfg.SafetyOnly || !strings.HasPrefix(file, fileName(Group, addedPrefix))
}

func (m *mirror) update(ctx context.Context, c history.Change) {
	if m.w.isMirrored(c.File) && m.files[c.File].Revision < c.Revision {
		m.pending[c.File] = true
	}
	m.readPending(ctx)
}

// readPending reads files until a read fails, and reports whether none is left.
func (m *mirror) readPending(ctx context.Context) bool {
	for file := range m.pending {
		held, err := m.api(m.randomNode()).readFile(ctx, file)
		if err != nil {
			return false
		}
		delete(m.pending, file)
		delete(m.files, file)
		if held.MD5 != "" {
			m.files[file] = held
		}
	}
	return true
}

// decode parses a successful answer. An answer with a warning may be stale, and counts as failed.
func (r answer) decode(out any) error {
	switch {
	case r.err != nil:
		return r.err
	case r.status != http.StatusOK || r.warning != "":
		return fmt.Errorf("status %d with the warning %q, expected 200 without one: %.200s", r.status, r.warning, r.body)
	}
	return json.Unmarshal(r.body, out)
}

// readFile returns the zero value for a file that doesn't exist.
func (a *api) readFile(ctx context.Context, file string) (held history.Held, _ error) {
	r := a.do(ctx, http.MethodGet, "/nacre/v1/config", fileQuery(file), nil, "")
	if r.err == nil && r.status == http.StatusNotFound && r.warning == "" {
		return held, nil
	}
	err := r.decode(&held)
	return held, err
}

type listedFile struct {
	history.Held
	Group, DataID string
	ID            int64
}

// fileList has the files of all groups. It includes all changes up to its revision, and maybe later ones.
type fileList struct {
	revision uint64
	files    map[string]listedFile
}

// listFiles reads the pages from the last to the first. A deletion moves other files to earlier pages, so the opposite
// order could miss one of them.
func (a *api) listFiles(ctx context.Context) (fileList, error) {
	type filePage struct {
		Revision uint64
		Total    int
		Configs  []listedFile
	}
	read := func(number, size int) (p filePage, _ error) {
		query := url.Values{"page": {strconv.Itoa(number)}, "size": {strconv.Itoa(size)}}
		err := a.do(ctx, http.MethodGet, "/nacre/v1/configs", query, nil, "").decode(&p)
		return p, err
	}
	const size = 500
	first, err := read(1, 1)
	if err != nil {
		return fileList{}, fmt.Errorf("count files: %w", err)
	}
	list := fileList{revision: first.Revision, files: map[string]listedFile{}}
	for number := first.Total/size + 1; number > 0; number-- {
		p, err := read(number, size)
		if err != nil {
			return fileList{}, fmt.Errorf("list files: %w", err)
		}
		for _, f := range p.Configs {
			list.files[fileName(f.Group, f.DataID)] = f
		}
	}
	return list, nil
}

// mirrored returns the files of a list that mirrors keep.
func (w *World) mirrored(list fileList) map[string]history.Held {
	files := map[string]history.Held{}
	for name, f := range list.files {
		if w.isMirrored(name) {
			files[name] = f.Held
		}
	}
	return files
}

// historyRow is a change with its place within its revision.
type historyRow struct {
	history.Change
	nid int64
}

// recordStored records the server's files and their history. A file that is written only once needs no request, because
// the list has the revision of its only change.
func (w *World) recordStored(ctx context.Context) error {
	c := w.client()
	a := c.api(c.randomNode())
	defer a.client.CloseIdleConnections()
	list, err := a.listFiles(ctx)
	if err != nil {
		return err
	}
	rewritten := slices.Clone(w.rewritten)
	for _, key := range w.cfg.Keys {
		rewritten = append(rewritten, fileName(Group, key))
	}
	var rows []historyRow
	for name, f := range list.files {
		if !slices.Contains(rewritten, name) {
			rows = append(rows, historyRow{history.Change{Revision: f.Revision, Kind: "config.published", File: name}, f.ID})
		}
	}
	for _, file := range rewritten {
		some, err := a.historyRows(ctx, file)
		if err != nil {
			return fmt.Errorf("read the history of %s: %w", file, err)
		}
		rows = append(rows, some...)
	}
	slices.SortFunc(rows, func(x, y historyRow) int {
		return cmp.Or(cmp.Compare(x.Revision, y.Revision), cmp.Compare(x.nid, y.nid))
	})
	stored := &history.Stored{Files: w.mirrored(list)}
	for _, row := range slices.Compact(rows) { // a late write moves a row to the next page
		stored.Changes = append(stored.Changes, row.Change)
	}
	w.rec.Record(history.Entry{Stored: stored})
	return nil
}

// historyRows returns all changes of a file and its canaries.
func (a *api) historyRows(ctx context.Context, file string) (rows []historyRow, _ error) {
	query := fileQuery(file)
	query.Set("size", "500")
	for number, pages := 1, 1; number <= pages; number++ {
		var p struct {
			Pages int
			Rows  []struct {
				NID          int64
				Revision     uint64
				Op, GrayName string
			}
		}
		query.Set("page", strconv.Itoa(number))
		if err := a.do(ctx, http.MethodGet, "/nacre/v1/history", query, nil, "").decode(&p); err != nil {
			return nil, err
		}
		for _, r := range p.Rows {
			change := history.Change{Revision: r.Revision, Kind: eventName(r.Op, r.GrayName), File: file, Gray: r.GrayName}
			rows = append(rows, historyRow{change, r.NID})
		}
		pages = p.Pages
	}
	return rows, nil
}

// eventName returns the name of the event for a history row.
func eventName(op, gray string) string {
	if gray != "" {
		return map[string]string{"I": "gray.started", "U": "gray.changed", "D": "gray.ended"}[op]
	}
	return map[string]string{"I": "config.published", "U": "config.published", "D": "config.removed"}[op]
}
