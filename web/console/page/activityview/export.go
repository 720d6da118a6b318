package activityview

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/nacre-server/nacre/server/base/apitypes"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/content/diff"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/history"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/api/nacos"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/rollout"
)

// exportColumns are the same in all languages, as in the export of the audit log.
var exportColumns = []string{
	"time", "author", "namespace", "group", "file", "action", "revision", "keys", "comment", "request", "approver", "emergency",
}

const (
	// exportBatch is the number of history rows that an export asks for at once.
	exportBatch = 200
	// exportBytes is the size of the contents after which it writes the rows, and drops these contents.
	exportBytes = 1 << 20
	// maxKeysCell keeps the list of keys within the 32,767 characters of a cell in Excel.
	maxKeysCell = 32_000
)

// export is a CSV file that reads the history while it is being read.
type export struct {
	*panel
	source ops.RowReader
	// waiting has the versions that were read but not written, and `next` is the position of older ones, zero if there are none.
	waiting []ops.Version
	next    config.ChangePosition
	sheet   nacos.Sheet
	written bytes.Buffer
	// end is io.EOF, or the error that has stopped the export. It is nil until then.
	end error
}

// Export returns a CSV file with a row for each changed configuration that the request's filters select, newest first. It has the
// names of changed keys, but no values. r must last as long as the file is read. After a failure, the last row says so, and reading
// returns the error.
func Export(r *page.Request) (_ io.Reader, err error) {
	e := &export{panel: newPanel(r)}
	if e.readPeriod(); e.Problem != "" {
		return nil, fault.New(fault.Invalid, "%s", e.Problem)
	}
	if e.query.Kinds != nil && e.query.Kinds[0] != ops.RowChange {
		return nil, fault.New(fault.Invalid, "%s", e.w.OnlyChanges)
	}
	e.comparesLarge = true
	if e.search, err = e.parseSearch(e.Filter, &e.query); err != nil {
		return nil, err
	}
	if e.source, err = r.Ops.Activity.Read(r.Caller(), e.query, nil); err != nil {
		return nil, err
	}
	e.next = e.source.Start()
	e.written.WriteString(nacos.ByteOrderMark)
	e.sheet = nacos.NewSheet(&e.written)
	e.sheet.Row(exportColumns...)
	return e, e.advance() // an early failure gets a page instead of a file
}

// Read implements io.Reader.
func (e *export) Read(p []byte) (int, error) {
	for e.written.Len() == 0 && e.end == nil {
		if err := e.advance(); err != nil {
			e.Log.Warn("activity export incomplete", "error", err)
			e.note("export.incomplete", i18n.Fill(e.w.ExportFailed, e.ErrorText(err)))
			e.end = err
		}
	}
	if e.written.Len() == 0 {
		return 0, e.end
	}
	return e.written.Read(p)
}

// advance writes the next rows, if any match, or ends the file.
func (e *export) advance() (err error) {
	defer func() {
		if p := recover(); p != nil { // outside a handler, it would end the process
			err = fmt.Errorf("panic: %v\n%s", p, debug.Stack())
		}
	}()
	defer e.sheet.Flush()
	ctx := e.Ctx.UserContext()
	if ctx.Err() != nil {
		return fault.Wrap(fault.Unavailable, ctx.Err(), "the server is shutting down")
	}
	if len(e.waiting) == 0 && e.next == (config.ChangePosition{}) {
		if start := e.Ops.Configs.HistoryStartMs(); e.query.FromMs != 0 && e.query.FromMs < start {
			e.note("export.retention", i18n.Fill(e.w.ExportStarts, e.exportTime(start)))
		}
		e.end = io.EOF
		return nil
	}
	if len(e.waiting) == 0 {
		if e.waiting, e.next, err = e.source.Versions(ctx, e.next, exportBatch); err != nil {
			return err
		}
	}
	count := 0
	for size := int64(0); count < min(len(e.waiting), exportBatch) && size < exportBytes; count++ {
		size += e.waiting[count].Size
	}
	part := e.waiting[:count]
	e.waiting = e.waiting[count:]
	return e.write(part)
}

// write writes the versions that the search keeps.
func (e *export) write(versions []ops.Version) error {
	defer clear(e.comparisons)
	if s := e.search; s != nil {
		rows := make([]ops.ActivityRow, len(versions))
		for i, v := range versions {
			at := config.ChangePosition{Ms: v.AtMs, NID: v.NID}
			rows[i] = ops.ActivityRow{Kind: ops.RowChange, ChangePosition: at, Changes: []ops.Version{v}}
		}
		s.searchProgress, s.limit = searchProgress{}, len(rows) // a part is smaller than the budget of a page
		versions = nil
		for _, row := range s.Keep(rows) {
			versions = append(versions, row.Changes...)
		}
		if s.err != nil {
			return s.err
		}
	}
	if err := e.loadContents(edits(versions)); err != nil {
		return err
	}
	for i := range versions {
		e.writeRow(&versions[i])
	}
	return nil
}

func (e *export) writeRow(v *ops.Version) {
	author, comment := rollout.Signature(e.Request, v)
	_, action := ChangeKind(e.Request, v)
	var request, reason string
	if v.Request != 0 {
		request = strconv.FormatUint(v.Request, 10)
	}
	if v.Emergency {
		comment, reason, _ = strings.Cut(comment, apitypes.EmergencySeparator)
		reason = cmp.Or(reason, comment) // the user has given one text for both
	}
	k := v.Key
	e.sheet.Row(e.exportTime(v.AtMs), author, k.Namespace, k.Group, k.DataID, action, page.RevisionName(v.Revision), e.changedKeys(v),
		comment, request, e.approver(v), reason)
}

// changedKeys names the keys that a change has touched or, without any, counts its lines. It is "" for a new or deleted file.
func (e *export) changedKeys(v *ops.Version) string {
	w := history.TextsIn(e.Words)
	isNew := v.Op == config.OpInsert && v.GrayName == ""
	if isNew || v.Op == config.OpDelete {
		return ""
	}
	if c := e.comparisons[v.NID]; c == nil || c.After == nil {
		return w.ContentUnavailable
	}
	d := e.compare(v, forwards)
	if d.Empty() {
		if lines := diff.Lines(d.before, d.after, diff.Options{}); lines.Added+lines.Removed > 0 {
			return i18n.Fill(w.LinesPlusMinus, e.Count(lines.Added), e.Count(lines.Removed))
		}
	}
	var names []string
	keys, size := slices.Concat(d.Changed, d.Added, d.Removed), 0
	for i, k := range keys {
		if size += len(k.Key) + len(", "); size > maxKeysCell {
			names = append(names, i18n.Fill(e.w.More, e.Count(len(keys)-i)))
			break
		}
		names = append(names, k.Key)
	}
	return strings.Join(names, ", ")
}

// approver returns the user who approved a change, "" if it had no approval. That user is unknown once the request has expired, or
// if it includes a configuration that the caller may not view.
func (e *export) approver(v *ops.Version) string {
	if v.Request == 0 {
		return ""
	}
	request, err := e.Ops.Requests.Get(e.Caller(), v.Request)
	isOfFile := func(it review.Item) bool { return request.Key(&it) == v.Key }
	if err != nil || !slices.ContainsFunc(request.Items, isOfFile) { // after a restore, another request can have that number
		return history.TextsIn(e.Words).Unknown
	}
	return request.Reviewer
}

// note writes a row about the file itself.
func (e *export) note(action, text string) {
	row := make([]string, len(exportColumns))
	row[slices.Index(exportColumns, "action")], row[slices.Index(exportColumns, "comment")] = action, text
	e.sheet.Row(row...)
	e.sheet.Flush()
}

func (e *export) exportTime(ms int64) string { return e.Local(ms).Format(time.RFC3339) }
