package audit

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"go.uber.org/goleak"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/journal/journaltest"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// outcome is a fake journal.Outcome.
type outcome struct{ err error }

func (o outcome) Err() error { return o.err }

// recordsFromBody returns one audit record per command, with the command's body as the name.
func recordsFromBody(_ string, cmd journal.Command, _ journal.Outcome) []journal.AuditRecord {
	if cmd.Kind == 0 {
		return nil
	}
	return []journal.AuditRecord{{Action: "config.publish", User: "ann", IP: "10.0.0.1", Namespace: "public", Group: "g", Name: string(cmd.Body), Revision: 7}}
}

func open(t testing.TB, o Options) *Log {
	t.Helper()
	if o.Dir == "" {
		o.Dir = t.TempDir()
	}
	if o.Clock == nil {
		o.Clock = clock.System{}
	}
	if o.Records == nil {
		o.Records = recordsFromBody
	}
	l, err := Open(o)
	if err != nil {
		t.Fatal(err)
	}
	l.timeouts = diskTimeouts{written: await.Limit, queueFull: await.Limit, close: await.Limit}
	return l
}

// startLog runs a log until the returned function is called.
func startLog(t testing.TB, l *Log) (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan struct{})
	go func() { defer close(done); l.Run(ctx) }()
	return func() {
		t.Helper()
		cancel()
		<-done
		if err := l.Close(); err != nil {
			t.Error(err)
		}
	}
}

func entries(t testing.TB, dir string) (all []Entry) {
	t.Helper()
	found, err := segments(dir)
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range found {
		b, err := os.ReadFile(f.path)
		if err != nil {
			t.Fatal(err)
		}
		for line := range bytes.Lines(b) {
			e, err := parse(bytes.TrimSuffix(line, []byte("\n")))
			if err != nil {
				t.Fatalf("%s: %q: %v", f.path, line, err)
			}
			all = append(all, e)
		}
	}
	return all
}

func mustVerify(t testing.TB, dir string) Report {
	t.Helper()
	r, err := VerifyDir(dir)
	if err != nil || r.Wrong != nil {
		t.Errorf("found was %v, %v", r.Wrong, err)
	}
	return r
}

func TestEachCommandIsLoggedWithItsResult(t *testing.T) {
	l := open(t, Options{})
	stop := startLog(t, l)
	answers := map[string]error{"b": fault.New(fault.Conflict, "changed concurrently"), "c": fault.New(fault.Unavailable, "not confirmed").WithCode(fault.CodeUnconfirmed), "d": fault.New(fault.Unavailable, "no leader")}
	j := l.Around(journaltest.Func(func(_ context.Context, cmd journal.Command) (journal.Result, error) {
		err := answers[string(cmd.Body)]
		if kind := fault.KindOf(err); err != nil && kind != fault.Conflict {
			return journal.Result{}, err
		}
		return journal.Result{Outcome: outcome{err}}, nil
	}))
	ctx := journal.WithSource(t.Context(), journal.ByV3)
	for _, name := range []string{"a", "b", "c", "d", "<\"&\u2028\x01é>"} {
		_, _ = j.Submit(ctx, journal.Command{Kind: 1, Body: []byte(name)})
	}
	_, _ = j.Submit(ctx, journal.Command{Body: []byte("nobody did this")})
	l.Note("console", journal.AuditRecord{Action: "login.failed", User: "eve", IP: "10.0.0.2"}, fault.New(fault.Denied, "wrong"))
	l.Written(t.Context())
	got := entries(t, l.opts.Dir)
	stop()
	want := []Entry{
		{Action: ActionFile, Result: Done}, {Action: ActionStart, Result: Done},
		{Via: "v3", Action: "config.publish", Name: "a", Result: Done},
		{Via: "v3", Action: "config.publish", Name: "b", Result: Refused, Why: "changed concurrently"},
		{Via: "v3", Action: "config.publish", Name: "c", Result: Unknown, Why: "not confirmed"},
		{Via: "v3", Action: "config.publish", Name: "d", Result: Refused, Why: "no leader"},
		{Via: "v3", Action: "config.publish", Name: "<\"&\u2028\x01é>", Result: Done},
		{Via: "console", Action: "login.failed", User: "eve", IP: "10.0.0.2", Result: Refused, Why: "wrong"},
	}
	if len(got) != len(want) {
		t.Fatalf("%d lines, want %d: %+v", len(got), len(want), got)
	}
	for i, e := range got {
		w := want[i]
		if w.Action == "config.publish" {
			w.User, w.IP, w.Namespace, w.Group, w.Revision = "ann", "10.0.0.1", "public", "g", 7
		}
		if e.Seq != uint64(i+1) || e.Ms == 0 {
			t.Errorf("line %d has the number %d and the time %d", i+1, e.Seq, e.Ms)
		}
		e.Seq, e.Ms, e.Chain, e.After = 0, 0, "", ""
		if e != w {
			t.Errorf("line %d is\n%+v, want\n%+v", i+1, e, w)
		}
	}
	if r := mustVerify(t, l.opts.Dir); r.Lines != uint64(len(want))+1 { // plus the stop entry
		t.Errorf("%d lines were checked", r.Lines)
	}
}

func TestLogContinuesAfterRestart(t *testing.T) {
	dir := t.TempDir()
	for range 3 {
		l := open(t, Options{Dir: dir})
		stop := startLog(t, l)
		l.Note("", journal.AuditRecord{Action: "login"}, nil)
		stop()
	}
	if r := mustVerify(t, dir); r.Lines != 1+3*3 || r.Files != 1 {
		t.Errorf("checked were %+v", r)
	}
}

// writeSampleLog creates a log with logins of the users a to h, starting at line 3, and returns its path.
func writeSampleLog(t testing.TB) string {
	l := open(t, Options{})
	stop := startLog(t, l)
	for _, user := range "abcdefgh" {
		l.Note("", journal.AuditRecord{Action: "login", User: string(user)}, nil)
	}
	stop()
	return pathOf(l.opts.Dir, 1)
}

func TestVerifyDetectsTampering(t *testing.T) {
	forged := func(lines [][]byte, i int, user string) []byte { // with a valid hash
		e, _ := parse(bytes.TrimSuffix(lines[i], []byte("\n")))
		_, _, prev, _ := split(bytes.TrimSuffix(lines[i-1], []byte("\n")))
		e.User = user
		line, _ := appendLine(nil, &e, prev)
		return line
	}
	for _, tt := range []struct {
		name   string
		tamper func(lines [][]byte) [][]byte
		line   int
		what   string
	}{
		{"altered", func(l [][]byte) [][]byte { l[4] = bytes.Replace(l[4], []byte(`"c"`), []byte(`"x"`), 1); return l }, 5, "changed"},
		{"altered with a new hash", func(l [][]byte) [][]byte { l[4] = forged(l, 4, "x"); return l }, 6, "changed"},
		{"no line any more", func(l [][]byte) [][]byte { l[4] = []byte("nothing\n"); return l }, 5, "changed"},
		{"removed", func(l [][]byte) [][]byte { return append(l[:4], l[5:]...) }, 5, "line 5 is missing"},
		{"several removed", func(l [][]byte) [][]byte { return append(l[:4], l[6:]...) }, 5, "lines 5 to 6 are missing"},
		{"the first removed", func(l [][]byte) [][]byte { return l[1:] }, 1, "missing"},
		{"put in", func(l [][]byte) [][]byte { return append(l[:5:5], append([][]byte{forged(l, 5, "x")}, l[5:]...)...) }, 7, "moved or inserted"},
		{"put in again", func(l [][]byte) [][]byte { return append(l[:5:5], l[4:]...) }, 6, "moved or inserted"},
		{"reordered", func(l [][]byte) [][]byte { l[4], l[5] = l[5], l[4]; return l }, 5, "missing"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			path := writeSampleLog(t)
			b, err := os.ReadFile(path)
			if err != nil {
				t.Fatal(err)
			}
			lines := bytes.SplitAfter(b, []byte("\n"))
			if err := os.WriteFile(path, bytes.Join(tt.tamper(lines[:len(lines)-1]), nil), 0o600); err != nil {
				t.Fatal(err)
			}
			r, err := VerifyDir(filepath.Dir(path))
			if err != nil || r.Wrong == nil || r.Wrong.Line != tt.line || !strings.Contains(r.Wrong.What, tt.what) {
				t.Errorf("found was %v, %v; want line %d, %s", r.Wrong, err, tt.line, tt.what)
			}
		})
	}
}

func TestTornLineIsTruncatedAndRecorded(t *testing.T) {
	path := writeSampleLog(t)
	b, _ := os.ReadFile(path)
	half := b[:len(b)-40]
	if err := os.WriteFile(path, half, 0o600); err != nil {
		t.Fatal(err)
	}
	if r := mustVerify(t, filepath.Dir(path)); r.Last != 10 {
		t.Errorf("beside a server that writes, line %d is the last", r.Last)
	}
	l := open(t, Options{Dir: filepath.Dir(path)})
	startLog(t, l)()
	mustVerify(t, l.opts.Dir)
	if e := entries(t, l.opts.Dir); e[10].Action != ActionCut || e[10].Seq != 11 || e[11].Action != ActionStart {
		t.Errorf("after the cut come %+v", e[10:])
	}
}

func TestTamperedTailStartsNewFile(t *testing.T) {
	for name, end := range map[string]string{"a line": "nothing\n", "a long one": strings.Repeat("x", maxLine+readBlockSize+1) + "\n"} {
		path := writeSampleLog(t)
		f, _ := os.OpenFile(path, os.O_APPEND|os.O_WRONLY, 0)
		_, err := f.WriteString(end)
		if err := errors.Join(err, f.Close()); err != nil {
			t.Fatal(err)
		}
		l := open(t, Options{Dir: filepath.Dir(path)})
		startLog(t, l)()
		r, err := VerifyDir(l.opts.Dir)
		if err != nil || r.Wrong == nil || r.Wrong.Line != 12 {
			t.Errorf("%s: found was %v, %v", name, r.Wrong, err)
		}
		if found, _ := segments(l.opts.Dir); len(found) != 2 {
			t.Errorf("%s: there are the files %v", name, found)
		}
	}
}

// noSyncFile is a file that skips fsync.
type noSyncFile struct{ *os.File }

func (noSyncFile) Sync() error { return nil }

func TestRetentionDeletesOldFilesAndKeepsChainValid(t *testing.T) {
	now := clock.NewFixed(time.Unix(1e9, 0))
	l := open(t, Options{Clock: now, mono: now.Now, MaxSize: 64 << 10, Keep: 3 * 24 * time.Hour, newFile: func(dir string, first uint64) (file, string, error) {
		path := pathOf(dir, first)
		f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_APPEND|os.O_EXCL, 0o600)
		return noSyncFile{f}, path, err
	}})
	stop := startLog(t, l)
	note := func(n int) {
		for range n {
			l.Note("", journal.AuditRecord{Action: "login", User: strings.Repeat("u", 100)}, nil)
		}
		l.Written(t.Context())
	}
	for range 100 {
		note(20)
	}
	r := mustVerify(t, l.opts.Dir)
	size := int64(0)
	found, _ := segments(l.opts.Dir)
	for _, f := range found {
		size += f.size
	}
	if r.First == 1 || size > 64<<10 || size < 48<<10 {
		t.Errorf("%d bytes from line %d on are left", size, r.First)
	}
	for range 5 {
		now.Add(24 * time.Hour)
		note(1)
	}
	stop()
	r = mustVerify(t, l.opts.Dir)
	if r.Lines > 4*3 || r.Files < 3 {
		t.Errorf("after five days there are %d lines in %d files", r.Lines, r.Files)
	}
	if err := os.Remove(pathOf(l.opts.Dir, r.First+2)); err != nil { // a day has two lines
		t.Fatal(err)
	}
	if r, _ := VerifyDir(l.opts.Dir); r.Wrong == nil || !strings.Contains(r.Wrong.What, "missing") {
		t.Errorf("without a file in the middle, found was %v", r.Wrong)
	}
}

// failingFile is a file whose writes fail halfway while its `refuse` field is set.
type failingFile struct {
	file
	refuse *atomic.Bool
}

func (w failingFile) Write(b []byte) (int, error) {
	if w.refuse.Load() {
		n, _ := w.file.Write(b[:len(b)/2])
		return n, errors.New("no space left on device")
	}
	return w.file.Write(b)
}

func TestFailedWritesAreRecordedAsGap(t *testing.T) {
	var refuse atomic.Bool
	var log bytes.Buffer
	refuse.Store(true)
	l := open(t, Options{Log: slog.New(slog.NewTextHandler(&log, nil)), newFile: func(dir string, first uint64) (file, string, error) {
		f, path, err := newFile(dir, first)
		return failingFile{f, &refuse}, path, err
	}})
	stop := startLog(t, l)
	for range 3 {
		l.Note("", journal.AuditRecord{Action: "login"}, nil)
		l.Written(t.Context())
	}
	refuse.Store(false)
	l.Note("", journal.AuditRecord{Action: "logout"}, nil)
	l.Written(t.Context())
	refuse.Store(true)
	l.Note("", journal.AuditRecord{Action: "login"}, nil)
	l.Written(t.Context())
	refuse.Store(false)
	stop()
	mustVerify(t, l.opts.Dir)
	var got []string
	for _, e := range entries(t, l.opts.Dir) {
		got = append(got, strings.TrimSuffix(e.Action+" "+e.Part[:min(len(e.Part), 7)], " "))
	}
	if want := "audit.file, audit.gap 4 lines, logout, audit.gap 1 lines, audit.stop"; strings.Join(got, ", ") != want {
		t.Errorf("written was %s, want %s", strings.Join(got, ", "), want)
	}
	if n := strings.Count(log.String(), "audit log write failed"); n != 2 || strings.Count(log.String(), "writes resumed") != 2 {
		t.Errorf("two times without a disk are in the log as\n%s", log.String())
	}
}

func TestGapIsRecordedWithoutFurtherEvents(t *testing.T) {
	t.Parallel()
	var refuse atomic.Bool
	l := open(t, Options{newFile: func(dir string, first uint64) (file, string, error) {
		f, path, err := newFile(dir, first)
		return failingFile{f, &refuse}, path, err
	}})
	stop := startLog(t, l)
	defer stop()
	l.Written(t.Context())
	refuse.Store(true)
	l.Note("", journal.AuditRecord{Action: "login"}, nil)
	l.Written(t.Context())
	refuse.Store(false)
	await.Until(t, func() error {
		if page, err := Find(l.opts.Dir, Filter{Action: ActionGap}, 0, 1); err != nil || len(page.Entries) != 1 {
			return fmt.Errorf("the gap is not recorded: %v, %v", page, err)
		}
		return nil
	})
}

func TestWritersWaitWhenTheQueueIsFull(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := open(t, Options{Dir: t.TempDir()})
		var all sync.WaitGroup
		var noted atomic.Int64
		for range 2 {
			all.Go(func() {
				for range maxQueuedEvents {
					l.Note("", journal.AuditRecord{Action: "login"}, nil)
					noted.Add(1)
				}
			})
		}
		synctest.Wait()
		if n := noted.Load(); n != maxQueuedEvents {
			t.Errorf("%d did not wait, before anything was written", n)
		}
		stop := startLog(t, l)
		all.Wait()
		stop()
		if r := mustVerify(t, l.opts.Dir); r.Lines != 2*maxQueuedEvents+3 {
			t.Errorf("%d lines", r.Lines)
		}
	})
}

func TestFindFiltersAndPagesNewestFirst(t *testing.T) {
	now := clock.NewFixed(time.Unix(1e9, 0))
	l := open(t, Options{Clock: now, MaxSize: 1 << 20})
	stop := startLog(t, l)
	for i := range 3000 {
		now.Add(time.Second)
		d := journal.AuditRecord{Action: "config.publish", User: []string{"ann", "bob"}[i%2], IP: "10.0.0.1", Namespace: "public", Group: "Shop", Name: "app.yaml", Revision: uint64(i + 1)}
		if i%10 == 0 {
			d.Action = "config.remove"
		}
		l.Note("", d, nil)
		if i%500 == 0 {
			l.Written(t.Context())
		}
	}
	stop()
	found, _ := segments(l.opts.Dir)
	if len(found) < 5 {
		t.Fatalf("%d files are no test of this", len(found))
	}
	for _, tt := range []struct {
		name string
		f    Filter
		want int
	}{
		{"all", Filter{}, 3002}, // with start and stop
		{"one user", Filter{Actor: "BoB"}, 1500},
		{"an action", Filter{Action: "config.remove"}, 300},
		{"a kind of actions", Filter{Action: "config"}, 3000},
		{"a part of a word is no kind", Filter{Action: "conf"}, 0},
		{"text in whatever case", Filter{Text: "sHOP"}, 3000},
		{"an address", Filter{Actor: "10.0."}, 3000},
		{"a result", Filter{Result: Refused}, 0},
		{"a time", Filter{FromMs: (1e9 + 11) * 1000, ToMs: (1e9 + 21) * 1000}, 10},
	} {
		seen, last := 0, uint64(1<<62)
		for before := uint64(0); ; {
			page, err := Find(l.opts.Dir, tt.f, before, 70)
			if err != nil {
				t.Fatal(err)
			}
			for _, e := range page.Entries {
				if e.Seq >= last {
					t.Fatalf("%s: line %d comes after %d", tt.name, e.Seq, last)
				}
				last = e.Seq
			}
			seen += len(page.Entries)
			if before = page.Next; before == 0 {
				break
			}
		}
		if seen != tt.want {
			t.Errorf("%s: found were %d, want %d", tt.name, seen, tt.want)
		}
	}
}

func TestCheckDetectsTamperingWhileRunning(t *testing.T) {
	now := clock.NewFixed(time.Unix(1e9, 0))
	l := open(t, Options{Clock: now, MaxSize: 64 << 10})
	stop := startLog(t, l)
	for range 200 {
		l.Note("", journal.AuditRecord{Action: "login", User: strings.Repeat("u", 100)}, nil)
		if l.waitingNow() > 10 {
			l.Written(t.Context())
		}
	}
	check := func() Checked {
		t.Helper()
		c, err := l.Check(t.Context())
		if err != nil || c.Left > 0 {
			t.Fatal(c, err)
		}
		return c
	}
	if c := check(); c.Wrong != nil || c.Last < 200 || c.Files < 3 {
		t.Fatalf("a log that is whole: %+v", c)
	}
	// Check trusts a file with the same size and time, and quick writes can get the same time from the file system.
	modified := time.Now()
	rewrite := func(path string, content []byte) {
		t.Helper()
		modified = modified.Add(time.Minute)
		if err := errors.Join(os.WriteFile(path, content, 0o600), os.Chtimes(path, modified, modified)); err != nil {
			t.Fatal(err)
		}
	}
	found, _ := segments(l.opts.Dir)
	for _, i := range []int{0, len(found) - 1} {
		path := found[i].path
		b, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		for name, bad := range map[string][]byte{
			"altered": bytes.Replace(b, []byte("uu"), []byte("ux"), 1), "cut off": b[:bytes.LastIndexByte(b[:len(b)-1], '\n')+1],
		} {
			rewrite(path, bad)
			if c := check(); c.Wrong == nil {
				t.Errorf("file %d was %s, and nothing is found", i, name)
			}
			rewrite(path, b)
			if c := check(); c.Wrong != nil {
				t.Errorf("all is as it was, and found is %v", c.Wrong)
			}
		}
	}
	stop()
}

func (l *Log) waitingNow() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return len(l.queue)
}

func BenchmarkFindNoMatch(b *testing.B) {
	l := open(b, Options{})
	stop := startLog(b, l)
	for range 100_000 {
		l.Note("v1", journal.AuditRecord{Action: "config.publish", User: "ann", IP: "10.0.0.1", Namespace: "public", Group: "DEFAULT_GROUP", Name: "application.yaml", Revision: 7}, nil)
	}
	stop()
	for b.Loop() {
		if page, err := Find(l.opts.Dir, Filter{Actor: "bob", Text: "APP"}, 0, 50); err != nil || len(page.Entries) > 0 {
			b.Fatal(page, err)
		}
	}
}

func FuzzLines(f *testing.F) {
	line, _ := appendLine(nil, &Entry{Seq: 1, Ms: 2, User: "é\"", Action: "login", Result: Done, After: strings.Repeat("0", 64)}, link{})
	f.Add(line)
	f.Add(bytes.Repeat(line, 2))
	f.Add([]byte(`{"seq":1,,"chain":"` + strings.Repeat("0", 64) + "\"}\n\n\n"))
	f.Fuzz(func(t *testing.T, b []byte) {
		c := chainCheck{}
		if err := c.read("f", bytes.NewReader(b)); err != nil {
			t.Fatal(err)
		}
		whole := 0
		if err := readLinesBackwards(bytes.NewReader(b), int64(len(b)), func(l []byte, after int64) bool {
			if whole++; !bytes.HasSuffix(b[:after], append(bytes.Clone(l), '\n')) {
				t.Fatalf("%q does not end at %d", l, after)
			}
			e, err := parse(l)
			if err != nil {
				return true
			}
			again, _ := appendLine(nil, &e, link{})
			if _, err := parse(bytes.TrimSuffix(again, []byte("\n"))); err != nil {
				t.Fatalf("%q was read, and written as %q: %v", l, again, err)
			}
			return true
		}); err != nil && len(b) < maxLine {
			t.Fatal(err)
		}
		if want := bytes.Count(b, []byte("\n")); len(b) < maxLine && whole != want {
			t.Errorf("%d lines are %d from behind", want, whole)
		}
	})
}

func BenchmarkAround(b *testing.B) {
	l := open(b, Options{})
	stop := startLog(b, l)
	done := journal.Result{Outcome: outcome{}}
	j := l.Around(journaltest.Func(func(context.Context, journal.Command) (journal.Result, error) { return done, nil }))
	ctx := journal.WithSource(b.Context(), journal.ByV3)
	cmd := journal.Command{Kind: 1, Body: []byte("application.yaml")}
	b.ReportAllocs()
	for b.Loop() {
		_, _ = j.Submit(ctx, cmd)
	}
	stop()
}

func BenchmarkLine(b *testing.B) {
	e := Entry{Seq: 1 << 20, Ms: 1 << 40, User: "nacos", IP: "10.0.0.1", Via: "v3", Action: "config.publish", Namespace: "public", Group: "DEFAULT_GROUP", Name: "application.yaml", Result: Done, Revision: 1 << 20}
	var buf []byte
	var at link
	b.ReportAllocs()
	for b.Loop() {
		buf, at = appendLine(buf[:0], &e, at)
	}
	if !json.Valid(bytes.TrimSpace(buf)) {
		b.Errorf("%s", buf)
	}
}
