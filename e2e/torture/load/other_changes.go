package load

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/nacre-server/nacre/e2e/torture/history"
)

// otherGroup has the files of canaries, imports and other programs. Only the rules about the feed judge them.
const otherGroup = "other"

// MakeOtherChanges makes each kind of change that the clients don't make. The cluster must be healthy. The files of a round
// are changed again in later rounds.
//
// Only a node that has kept running knows the content that plain SQL has replaced, and can add the history row. So there
// are no such edits if a node will restart.
func (w *World) MakeOtherChanges(ctx context.Context, round int, willRestart bool) error {
	c := w.client()
	steps := []func(context.Context, int) error{c.releaseCanaries, c.importFiles, c.importArchive}
	if w.lab.Database != nil {
		steps = append(steps, c.editLikeNacos)
		if !willRestart {
			steps = append(steps, c.editBySQL)
		}
	}
	var err error
	for _, step := range steps {
		err = errors.Join(err, w.Insist(func() error { return step(ctx, round) }))
	}
	return err
}

// willRewrite notes that a file of otherGroup can have several changes.
func (w *World) willRewrite(dataID string) {
	if file := fileName(otherGroup, dataID); !slices.Contains(w.rewritten, file) {
		w.rewritten = append(w.rewritten, file)
	}
}

type object = map[string]any

// send sends a request under /nacre/v1 with an optional JSON body, and parses the answer into `out`.
func (a *api) send(ctx context.Context, method, path string, query url.Values, header http.Header, body object, out any) error {
	var text []byte
	if body != nil {
		text, _ = json.Marshal(body) // never fails
	}
	r := a.do(ctx, method, "/nacre/v1"+path, query, header, string(text))
	if r.err != nil || r.status != http.StatusOK {
		return errors.Join(fmt.Errorf("%s %s: status %d, expected 200: %.300s", method, path, r.status, r.body), r.err)
	}
	return json.Unmarshal(r.body, out)
}

// releaseCanaries promotes a canary, and deletes a file with two canaries. Each of these is one revision with several changes.
func (c *client) releaseCanaries(ctx context.Context, _ int) error {
	const dataID = "canaries"
	c.w.willRewrite(dataID)
	file := fileQuery(fileName(otherGroup, dataID))
	promotion := fileQuery(fileName(otherGroup, dataID))
	promotion.Set("gray", "tag_a")
	promotion.Set("force", "true") // an attempt that timed out may have left a canary that is older than the file
	canary := func(tag string) object { return object{"content": c.value(), "gray": object{"tag": tag}} }
	a := c.api(c.randomNode())
	for _, step := range []struct {
		method, path string
		query        url.Values
		body         object
	}{
		{http.MethodPut, "/config", file, object{"content": c.value()}},
		{http.MethodPut, "/config", file, canary("a")},
		{http.MethodPut, "/config", file, canary("a")},
		{http.MethodPost, "/promote", promotion, nil},
		{http.MethodPut, "/config", file, canary("a")},
		{http.MethodPut, "/config", file, canary("b")},
		{http.MethodDelete, "/config", file, nil},
	} {
		if err := a.send(ctx, step.method, step.path, step.query, jsonHeader(), step.body, &object{}); err != nil {
			return err
		}
	}
	return nil
}

// importFiles creates or overwrites several files in one request, as nacre import does.
func (c *client) importFiles(ctx context.Context, _ int) error {
	const count = 5
	var files []object
	for i := range count {
		dataID := fmt.Sprint("imported.", i)
		c.w.willRewrite(dataID)
		files = append(files, object{"group": otherGroup, "dataId": dataID, "content": c.value()})
	}
	var result struct{ Created, Updated int }
	err := c.api(c.randomNode()).send(ctx, http.MethodPost, "/imports", url.Values{"policy": {"overwrite"}}, jsonHeader(), object{"configs": files}, &result)
	if written := result.Created + result.Updated; err == nil && written != count {
		return fmt.Errorf("an import wrote %d files, expected %d", written, count)
	}
	return err
}

// importArchive adds a file with its history on another server, as nacre import --everything does. The new file is a
// change. The imported history row is none, although this cluster has used its revision, too.
func (c *client) importArchive(ctx context.Context, round int) error {
	node := c.randomNode()
	token, err := c.w.lab.Node(node).SetupToken()
	if err != nil {
		return err
	}
	a := c.api(node)
	var opened struct{ Ticket string }
	if err := a.send(ctx, http.MethodPost, "/archive/tickets", nil, jsonHeader(), object{"setUp": token}, &opened); err != nil {
		return err
	}
	header := jsonHeader()
	header.Set("Nacre-Ticket", opened.Ticket)
	defer a.do(ctx, http.MethodDelete, "/nacre/v1/archive/tickets", nil, header, "")

	dataID := fmt.Sprint("archived.", round)
	yesterday := time.Now().Add(-24 * time.Hour).Truncate(time.Hour).UnixMilli()
	row := func(kind string, fields object) object {
		fields["namespace"], fields["group"], fields["dataId"] = "public", otherGroup, dataID
		fields["content"], fields["md5"], fields["revision"] = dataID, history.MD5(dataID), round+2
		fields["srcUser"], fields["createdMs"], fields["modifiedMs"] = "elsewhere", yesterday, yesterday
		return object{"kind": kind, "row": fields}
	}
	rows := []object{row("config", object{"type": "text"}), row("history", object{"held": true, "op": "I", "publishType": "formal"})}
	var result struct {
		Rows []struct{ State, Reason string }
	}
	if err := a.send(ctx, http.MethodPost, "/archive/rows", nil, header, object{"rows": rows}, &result); err != nil {
		return err
	}
	for _, r := range result.Rows {
		if r.State != "new" && r.State != "same" {
			return fmt.Errorf("an imported row of %s has the state %s, expected new or same: %s", dataID, r.State, r.Reason)
		}
	}
	return nil
}

// sqlFile builds the statements of other programs for a file of otherGroup.
type sqlFile struct {
	family string
	round  int
}

func (f sqlFile) dataID() string { return fmt.Sprint(f.family, ".", f.round) }

func (f sqlFile) where() string {
	return fmt.Sprintf(" WHERE data_id = '%s' AND group_id = '%s'", f.dataID(), otherGroup)
}

// insert creates the file. `md5` is an SQL expression.
func (f sqlFile) insert(content, md5 string) string {
	const columns = "INSERT INTO config_info (data_id, group_id, tenant_id, content, md5) "
	return columns + fmt.Sprintf("VALUES ('%s', '%s', 'public', '%s', %s)", f.dataID(), otherGroup, content, md5)
}

// remember copies the file's current row into the history.
func (f sqlFile) remember(op string) string {
	const columns = "id, data_id, group_id, tenant_id, content, md5"
	return fmt.Sprintf("INSERT INTO his_config_info (%s, op_type, src_user) SELECT %[1]s, '%s', 'nacos' FROM config_info", columns, op) + f.where()
}

// editLikeNacos creates a file, changes that of the last round twice, and deletes the one before. Like Nacos 2.3.2, it
// adds a history row for each change, and sets no revision.
func (c *client) editLikeNacos(_ context.Context, round int) error {
	created, changed, deleted := sqlFile{"nacos", round}, sqlFile{"nacos", round - 1}, sqlFile{"nacos", round - 2}
	c.w.willRewrite(created.dataID())
	content := c.value()
	statements := []string{created.insert(content, "MD5('"+content+"')"), created.remember("I")}
	for range 2 {
		update := fmt.Sprintf("UPDATE config_info SET content = '%s', md5 = MD5('%[1]s'), gmt_modified = LOCALTIMESTAMP", c.value())
		statements = append(statements, changed.remember("U"), update+changed.where())
	}
	statements = append(statements, deleted.remember("D"), "DELETE FROM config_info"+deleted.where())
	return c.w.lab.Database.Transact(statements...)
}

// editBySQL creates a file and changes another, without a history row and without setting the MD5.
func (c *client) editBySQL(ctx context.Context, round int) error {
	created, changed := sqlFile{"sql-created", round}, sqlFile{"sql-changed", round}
	c.w.willRewrite(created.dataID())
	c.w.willRewrite(changed.dataID())
	if err := c.publishOnAllNodes(ctx, fileName(otherGroup, changed.dataID())); err != nil {
		return err
	}
	update := fmt.Sprintf("UPDATE config_info SET content = '%s'", c.value())
	return c.w.lab.Database.Transact(created.insert(c.value(), "NULL"), update+changed.where())
}

// publishOnAllNodes publishes a file, and makes each node load it with a strong read.
func (c *client) publishOnAllNodes(ctx context.Context, file string) error {
	query := fileQuery(file)
	if err := c.api(c.randomNode()).send(ctx, http.MethodPut, "/config", query, jsonHeader(), object{"content": c.value()}, &object{}); err != nil {
		return err
	}
	query.Set("consistency", "strong")
	for _, node := range c.nodes() {
		if err := c.api(node).send(ctx, http.MethodGet, "/config", query, nil, nil, &object{}); err != nil {
			return err
		}
	}
	return nil
}

// unscannedFiles finds the edits of other programs that have no revision yet.
const unscannedFiles = "SELECT data_id FROM config_info WHERE group_id = '" + otherGroup + "' AND COALESCE(md5, '') <> MD5(content) " +
	"UNION SELECT data_id FROM his_config_info WHERE group_id = '" + otherGroup + "' AND COALESCE(revision, 0) = 0"

// scanInterval is the longest time between two scans of a node for the edits of other programs.
const scanInterval = 30 * time.Second

// awaitScans waits until the nodes have recorded the edits of other programs.
func (w *World) awaitScans(ctx context.Context, limit time.Duration) error {
	if w.lab.Database == nil {
		return nil
	}
	for end := time.Now().Add(scanInterval + limit); ; pause(ctx, pace) {
		files, err := w.lab.Database.Column(unscannedFiles)
		if err == nil && len(files) == 0 {
			return nil
		}
		if time.Now().After(end) {
			return errors.Join(fmt.Errorf("no scan has given a revision to the edits of %s", strings.Join(files, ", ")), err)
		}
		// The rule that writes resume would take this wait for an outage. It also judges a failure of this write.
		_ = w.CheckWrite(ctx, w.client().randomNode())
	}
}
