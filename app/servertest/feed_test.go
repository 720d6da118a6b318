package servertest

import (
	"bufio"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/storage/dbtest"
	"github.com/nacre-server/nacre/server/storage/mariadbtest"
	"github.com/nacre-server/nacre/server/storage/postgrestest"
	"github.com/nacre-server/nacre/server/telemetry/feed"
)

// change is what all nodes must agree on in an event.
type change struct {
	position, what string
	revision       uint64
}

// changeStream reads the changes of the feed as server-sent events.
type changeStream struct {
	t     *testing.T
	lines *bufio.Scanner
	// id is the last ID received.
	id string
}

func openChanges(t *testing.T, s *Server, after string, header ...string) *changeStream {
	t.Helper()
	req, err := http.NewRequestWithContext(t.Context(), http.MethodGet, s.URL+"/nacre/v1/feed?kind=config.published,config.removed,gray&after="+after, nil)
	succeed(t, err)
	for i := 0; i < len(header); i += 2 {
		req.Header.Set(header[i], header[i+1])
	}
	res, err := client.Do(req)
	succeed(t, err)
	t.Cleanup(func() { res.Body.Close() })
	if res.StatusCode != http.StatusOK {
		t.Fatalf("status of the feed after %s = %d, want 200", after, res.StatusCode)
	}
	f := &changeStream{t: t, lines: bufio.NewScanner(res.Body)}
	for f.id == "" && f.lines.Scan() {
		if id, ok := strings.CutPrefix(f.lines.Text(), "id: "); ok {
			f.id = id
		}
	}
	return f
}

// next returns the next change or gap. It returns false if the stream has ended.
func (f *changeStream) next() (change, bool) {
	f.t.Helper()
	name := ""
	for f.lines.Scan() {
		switch field, value, _ := strings.Cut(f.lines.Text(), ": "); field {
		case "id":
			f.id = value
		case "event":
			name = value
		case "data":
			var e feed.Event
			succeed(f.t, json.Unmarshal([]byte(value), &e))
			if e.Position != f.id {
				f.t.Errorf("%s has the ID %q, want its position", value, f.id)
			}
			return change{e.Position, strings.Join(strings.Fields(name+" "+e.DataID+" "+e.Gray+" "+e.Text), " "), e.Revision}, true
		}
	}
	succeed(f.t, f.lines.Err())
	return change{}, false
}

// want fails unless the next events have these descriptions, and returns them.
func (f *changeStream) want(what ...string) (changes []change) {
	f.t.Helper()
	for i, want := range what {
		c, _ := f.next()
		if c.what != want {
			f.t.Fatalf("event %d is %q, want %q of %q", i, c.what, want, what)
		}
		changes = append(changes, c)
	}
	return changes
}

func (s *Server) mustCall(t *testing.T, method, query, body string) {
	t.Helper()
	if status, answer := httpDo(t, method, s.URL+"/nacre/v1/config?group=g&"+query, body); status != http.StatusOK {
		t.Fatalf("%s %s: %d %s, want 200", method, query, status, answer)
	}
}

func restart(t *testing.T, s *Server, opts ...Option) *Server {
	t.Helper()
	succeed(t, s.Stop())
	return Start(t, append(opts, InDir(s.Dir))...)
}

func TestFeedResumesOnAnyNode(t *testing.T) {
	t.Parallel()
	resumeOnAnyNode(t, Cluster(t, 3, OnOwnHost()))
}

func TestFeedResumesOnAnyNodeOnMySQL(t *testing.T) {
	t.Parallel()
	resumeOnAnyNode(t, Cluster(t, 2, OnOwnHost(), OnDatabase(mariadbtest.Shared(t).Database(t))))
}

func TestFeedResumesOnAnyNodeOnPostgres(t *testing.T) {
	t.Parallel()
	resumeOnAnyNode(t, Cluster(t, 2, OnOwnHost(), OnDatabase(postgrestest.Shared(t).Database(t))))
}

// resumeOnAnyNode resumes from each position on each node, of which one has restarted and must read the history.
func resumeOnAnyNode(t *testing.T, c *Nodes) {
	writer := c.Nodes[c.Leader()]
	other := slices.IndexFunc(c.Nodes, func(s *Server) bool { return s != writer })
	live := openChanges(t, c.Nodes[other], "now")
	start := live.id
	if id := openChanges(t, writer, "now").id; id != start {
		t.Errorf("the nodes of a new cluster start at %s and %s, want the same position", id, start)
	}
	same := slices.Repeat([]config.PublishRequest{{Key: config.Key{Namespace: "public", Group: "g", DataID: "a"}, Content: []byte("1")}}, 3)
	succeed(t, onlyError(writer.Configs().PublishMany(t.Context(), journal.Actor{}, same, config.Overwrite)))
	writer.mustCall(t, "PUT", "dataId=a", `{"content":"2","gray":{"ips":"127.0.0.9"}}`)
	writer.mustCall(t, "DELETE", "dataId=a&comment=obsolete", "")
	writer.mustPublish(t, "b", "1")
	changes := live.want(
		"config.published a", "config.published a", "config.published a", "gray.started a beta",
		"config.removed a obsolete", "gray.ended a beta obsolete", "config.published b",
	)

	succeed(t, c.Nodes[other].Stop())
	c.Restart(other)
	c.List()
	c.WaitReady()
	for n, s := range c.Nodes {
		after := start
		for i := range changes {
			resumed := openChanges(t, s, "now", "Last-Event-ID", after)
			for _, want := range changes[i:] {
				if got, _ := resumed.next(); got != want {
					t.Fatalf("node %d sent %+v after %s, want %+v", n, got, after, want)
				}
			}
			after = changes[i].position
		}
	}
}

//nacre:test mysql
func TestFeedResumesAcrossPagesOfTheHistory(t *testing.T) {
	t.Parallel()
	s := Start(t)
	start := openChanges(t, s, "now").id
	var files []config.PublishRequest
	var want []string
	for i := range 700 {
		files = append(files, config.PublishRequest{Key: config.Key{Namespace: "public", Group: "g", DataID: fmt.Sprint(i)}, Content: []byte("x")})
		want = append(want, fmt.Sprint("config.published ", i))
	}
	succeed(t, onlyError(s.Configs().PublishMany(t.Context(), journal.Actor{}, files, config.Overwrite)))
	s = restart(t, s)
	resumed := openChanges(t, s, start)
	s.mustPublish(t, "new", "x")
	resumed.want(append(want, "config.published new")...)
}

func TestFeedReportsGapForAnotherHistory(t *testing.T) {
	t.Parallel()
	s := Start(t)
	empty := openChanges(t, s, "now").id
	s.mustPublish(t, "shared", "x")
	shared := openChanges(t, s, "now").id
	succeed(t, s.Stop())
	older := copyOfFolder(t, s.Dir)
	s = Start(t, InDir(s.Dir))
	s.mustPublish(t, "lost", "x")
	lost := openChanges(t, s, "now").id

	s = Start(t, InDir(older))
	if gap := openChanges(t, s, lost).want("gap")[0]; gap.position != shared {
		t.Errorf("a copy that is behind the reader continues at %s, want its newest change %s", gap.position, shared)
	}
	s.mustPublish(t, "same-revision", "x")
	f := openChanges(t, s, lost)
	f.want("gap")
	s.mustPublish(t, "later", "x")
	f.want("config.published later")
	openChanges(t, s, shared).want("config.published same-revision", "config.published later")

	other := Start(t)
	openChanges(t, other, empty).want("gap")
	other.mustPublish(t, "different", "x")
	openChanges(t, other, shared).want("gap")
}

//nacre:test mysql
func TestFeedReportsGapOnlyIfALaterChangeHasExpired(t *testing.T) {
	t.Parallel()
	const month = 31 * 24 * time.Hour
	for _, versions := range []int{0, 10} {
		t.Run(fmt.Sprint(versions, " kept versions"), func(t *testing.T) {
			t.Parallel()
			now := clock.NewFixed(time.Now())
			keep := With(func(s *settings.Settings) { s.HistoryVersions = versions })
			s := Start(t, OnClock(now), keep)
			empty := openChanges(t, s, "now").id
			s.mustPublish(t, "kept", "x")
			kept := openChanges(t, s, "now").id
			s.mustPublish(t, "deleted", "x")
			s.mustCall(t, "DELETE", "dataId=deleted", "")
			retention := s.Configs().Retention()
			succeed(t, onlyError(retention.Trim(t.Context(), 0)))
			now.Add(month)
			for range 3 {
				succeed(t, onlyError(retention.Trim(t.Context(), month)))
			}

			s = restart(t, s, keep)
			openChanges(t, s, empty).want("gap")
			afterGap := openChanges(t, s, kept).want("gap")[0].position
			s.mustPublish(t, "new", "x")
			openChanges(t, restart(t, s, keep), afterGap).want("config.published new")
		})
	}
}

//nacre:test mysql
func TestFeedReportsImportedFiles(t *testing.T) {
	t.Parallel()
	password := AdminPassword("correct horse battery")
	source := Start(t, password)
	source.mustPublish(t, "imported", "x")
	path := export(t, source, admin)
	importInto := func(s *Server) {
		t.Helper()
		if out, code := nacre(t, s, admin, "import", "--everything", "--policy=overwrite", path); code != 0 {
			t.Fatalf("import: exit code %d, want 0\n%s", code, out)
		}
	}

	used := Start(t, password)
	used.mustPublish(t, "own", "x")
	live := openChanges(t, used, "now")
	start := live.id
	importInto(used)
	used.mustPublish(t, "last", "x")
	live.want("config.published imported", "config.published last")
	openChanges(t, restart(t, used), start).want("config.published imported", "config.published last")

	// A new server gets exactly the history of the source, in which the import is no change.
	fresh := Start(t, password)
	live = openChanges(t, fresh, "now")
	start = live.id
	importInto(fresh)
	live.want("gap")
	fresh = restart(t, fresh)
	afterGap := openChanges(t, fresh, start).want("gap")[0].position
	fresh.mustPublish(t, "last", "x")
	fresh = restart(t, fresh)
	openChanges(t, fresh, start).want("gap")
	openChanges(t, fresh, afterGap).want("config.published last")
}

func TestFeedReportsChangesOfOtherProgramsOnMySQL(t *testing.T) {
	t.Parallel()
	reportChangesOfOtherPrograms(t, mariadbtest.Shared(t).Database(t))
}

func TestFeedReportsChangesOfOtherProgramsOnPostgres(t *testing.T) {
	t.Parallel()
	reportChangesOfOtherPrograms(t, postgrestest.Shared(t).Database(t))
}

// reportChangesOfOtherPrograms writes as Nacos 2.3.2 does. A write to a file, or a start, records that without waiting for a scan.
func reportChangesOfOtherPrograms(t *testing.T, dsn string) {
	db := dbtest.Open(t, dsn)
	exec := func(dataID string, statements ...string) {
		t.Helper()
		for i := range statements {
			statements[i] += " WHERE data_id = '" + dataID + "'"
		}
		succeed(t, onlyError(db.ExecContext(t.Context(), "BEGIN; "+strings.Join(statements, "; ")+"; COMMIT")))
	}
	record := func(op string) string {
		return "INSERT INTO his_config_info (id, data_id, group_id, tenant_id, content, md5, op_type, src_user) " +
			"SELECT id, data_id, group_id, tenant_id, content, md5, '" + op + "', 'nacos' FROM config_info"
	}
	edit := func(content string) string {
		return "UPDATE config_info SET content = '" + content + "', md5 = '" + config.MD5([]byte(content)) + "'"
	}
	const remove = "DELETE FROM config_info"

	s, other := Start(t, OnDatabase(dsn)), Start(t, OnDatabase(dsn))
	for _, dataID := range []string{"a", "b", "c"} {
		s.mustPublish(t, dataID, "first")
	}
	await.Until(t, func() error { return other.holds(t, "c", "first") })
	live, elsewhere := openChanges(t, s, "now"), openChanges(t, other, "now")
	start := live.id
	exec("a", record("U"), edit("second"), record("U"), edit("third"))
	s.mustPublish(t, "a", "fourth")
	changes := live.want("config.published a", "config.published a", "config.published a")
	exec("b", record("U"), edit("second"), remove)
	s.mustPublish(t, "b", "again")
	changes = append(changes, live.want("config.removed b Changed in the database by another program", "config.published b")...)
	for _, want := range changes {
		if got, _ := elsewhere.next(); got != want {
			t.Fatalf("the other node sent %+v, want %+v", got, want)
		}
	}

	succeed(t, s.Stop(), other.Stop())
	exec("c", record("D"), remove)
	resumed := openChanges(t, Start(t, OnDatabase(dsn)), start)
	for _, want := range changes {
		if got, _ := resumed.next(); got != want {
			t.Fatalf("the history has %+v, want %+v", got, want)
		}
	}
	resumed.want("config.removed c")
}

func TestFeedReportsGapAfterRecordingAChangeAgainOnMySQL(t *testing.T) {
	t.Parallel()
	reportGapAfterRecordingAgain(t, mariadbtest.Shared(t).Database(t), mariadbtest.Shared(t).Database(t))
}

func TestFeedReportsGapAfterRecordingAChangeAgainOnPostgres(t *testing.T) {
	t.Parallel()
	reportGapAfterRecordingAgain(t, postgrestest.Shared(t).Database(t), postgrestest.Shared(t).Database(t))
}

// reportGapAfterRecordingAgain plays a failover to a replica that has a change by Nacos, but not the write of Nacre before it.
// Another write takes that revision, so the change by Nacos gets the same one in both databases.
func reportGapAfterRecordingAgain(t *testing.T, primary, replica string) {
	const byNacos = `BEGIN;
		INSERT INTO config_info (data_id, group_id, tenant_id, content, md5) VALUES ('by-nacos', 'g', 'public', 'x', MD5('x'));
		INSERT INTO his_config_info (id, data_id, group_id, tenant_id, content, md5, op_type, src_user, gmt_modified)
			VALUES (0, 'by-nacos', 'g', 'public', 'x', MD5('x'), 'I', 'nacos', '2100-01-01 00:00:00');
		COMMIT`
	recordAfter := func(dsn, dataID string) (*Server, change) {
		s := Start(t, OnDatabase(dsn))
		s.mustPublish(t, dataID, "x")
		published := openChanges(t, s, "now").id
		succeed(t, onlyError(dbtest.Open(t, dsn).ExecContext(t.Context(), byNacos)))
		s = restart(t, s, OnDatabase(dsn))
		return s, openChanges(t, s, published).want("config.published by-nacos")[0]
	}
	_, before := recordAfter(primary, "lost")
	s, after := recordAfter(replica, "same-revision")
	// The server's own writes may have shifted the revisions.
	_, rest, _ := strings.Cut(before.position, ".")
	resumed := openChanges(t, s, fmt.Sprint(after.revision, ".", rest))
	s.mustPublish(t, "later", "x")
	resumed.want("gap")
}

// wantFeedRefused fails unless a node refuses streams, in a way that an EventSource survives.
func wantFeedRefused(t *testing.T, s *Server, reason string) {
	t.Helper()
	wantStatus(t, s, http.StatusServiceUnavailable, reason, "/nacre/v1/feed", "/nacre/v1/feed?after=now")
	status, body := httpDo(t, "GET", s.URL+"/nacre/v1/feed?after=now", "", "Accept", "text/event-stream")
	if status != http.StatusOK || !strings.HasPrefix(body, "retry: 1000\n: ") || !strings.Contains(body, reason) {
		t.Errorf("an EventSource got %d %q, want 200 with a retry and the reason %q", status, body, reason)
	}
}
