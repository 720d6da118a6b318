package servertest

import (
	"bytes"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/nacre-server/nacre/cli"
	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/internal/testutil/race"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/ops/backup"
	"github.com/nacre-server/nacre/server/storage/mariadbtest"
)

// setupLog is a log handler that captures the token of the setup link for the first administrator.
type setupLog struct {
	mu    sync.Mutex
	token string
	made  bool
}

// await waits until the setup link or the creation of the administrator is logged.
func (l *setupLog) await(t testing.TB) (token string) {
	t.Helper()
	await.Until(t, func() error {
		l.mu.Lock()
		defer l.mu.Unlock()
		if token = l.token; token == "" && !l.made {
			return errors.New("nothing is known of an administrator")
		}
		return nil
	})
	return token
}

func (l *setupLog) Enabled(context.Context, slog.Level) bool { return true }

func (l *setupLog) WithAttrs([]slog.Attr) slog.Handler { return l }

func (l *setupLog) WithGroup(string) slog.Handler { return l }

func (l *setupLog) Handle(_ context.Context, r slog.Record) error {
	if strings.HasPrefix(r.Message, "administrator created") {
		l.mu.Lock()
		l.made = true
		l.mu.Unlock()
	}
	r.Attrs(func(a slog.Attr) bool {
		if a.Key == "url" && strings.Contains(r.Message, "no administrator") {
			link := a.Value.String()
			l.mu.Lock()
			l.token = link[strings.LastIndexByte(link, '/')+1:]
			l.mu.Unlock()
		}
		return true
	})
	return nil
}

// nacre runs a CLI command against a server and returns its output and exit code.
func nacre(t testing.TB, s *Server, secret string, args ...string) (string, int) {
	t.Helper()
	var out bytes.Buffer
	code := cli.Main(t.Context(), args, cli.Env{Stdout: &out, Stderr: &out, Environ: []string{"NACRE_SERVER=" + s.URL, secret}, HintTimeout: await.Limit})
	return out.String(), code
}

const admin = "NACRE_PASSWORD=correct horse battery"

// startWithData starts a server with sample data of every kind.
func startWithData(t *testing.T, opts ...Option) *Server {
	t.Helper()
	log := &setupLog{}
	s := Start(t, append(opts, AdminPassword("correct horse battery"), LogTo(log))...)
	log.await(t)
	for i := range 30 {
		id := fmt.Sprintf("app%d.yaml", i)
		for _, content := range []string{"a: 1\n", "a: 2 # ä <&>\u2028\r\n\"", fmt.Sprintf("a: %d\n", i)} {
			if err := publish(s, id, content); err != nil {
				t.Fatal(err)
			}
		}
	}
	desc, none := "of the shop", ""
	by := journal.Actor{User: "alice", IP: "10.0.0.7"}
	key := config.Key{Namespace: "dev", Group: "g", DataID: "all"}
	_, err := s.Configs().Publish(t.Context(), by, config.PublishRequest{Key: key, Content: []byte("{}"), Attributes: config.Attributes{Type: "json", AppName: desc, Tags: []string{"z", "a"}, Desc: &desc, Use: &none}})
	if err != nil {
		t.Fatal(err)
	}
	for _, g := range []config.GrayTarget{{Name: canary.GrayBeta, Rule: canary.BetaRule("10.0.0.9")}, {Name: "tag_x", Rule: canary.TagRule("x")}} {
		for _, content := range []string{"{1}", "{2}"} {
			if _, err := s.Configs().Publish(t.Context(), by, config.PublishRequest{Key: key, Content: []byte(content), Gray: &g, Note: config.Note{Comment: "why"}}); err != nil {
				t.Fatal(err)
			}
		}
	}
	gone := config.Key{Namespace: "public", Group: "g", DataID: "gone"}
	if _, err := s.Configs().Publish(t.Context(), by, config.PublishRequest{Key: gone, Content: []byte("x")}); err != nil {
		t.Fatal(err)
	}
	if _, err := s.Configs().Remove(t.Context(), by, gone, "", config.Note{}); err != nil {
		t.Fatal(err)
	}
	quota := int64(77)
	if err := s.Configs().SetCapacity(t.Context(), by, "dev", "", config.CapacityLimits{Quota: &quota}); err != nil {
		t.Fatal(err)
	}
	if status, body := httpDo(t, http.MethodPost, s.URL+"/nacre/v1/namespaces", `{"id":"dev","name":"development","desc":"<d>"}`, "Content-Type", "application/json"); status != http.StatusOK {
		t.Fatalf("a namespace: %d %s", status, body)
	}
	if status, body := httpDo(t, http.MethodPut, s.URL+"/nacre/v1/schemas/ports", `{"namespaces":["dev","test-*"],"dataId":"*.json","schema":"{\"type\": \"object\"}","enforced":true}`, "Content-Type", "application/json"); status != http.StatusOK {
		t.Fatalf("a validation rule: %d %s", status, body)
	}
	root := auth.Actor{User: "nacos"}
	if _, err := s.Users().Accounts.SetRole(t.Context(), root, "dev", false, "nacos"); err != nil {
		t.Fatal(err)
	}
	if _, err := s.Users().Accounts.Permit(t.Context(), root, false, auth.Permission{Role: "dev", Resource: "dev:*:*", Action: auth.Read}); err != nil {
		t.Fatal(err)
	}
	seedAccess(t, s)
	op := naming.Actor{User: "bob", IP: "10.0.0.8"}
	k := naming.Key{Namespace: "dev", Group: "g", Name: "orders"}
	r := s.Naming()
	for _, err := range []error{
		r.RegisterPersistent(t.Context(), op, k, naming.Instance{IP: "10.1.1.1", Port: 80, Weight: 2.5, Enabled: true, Healthy: true, Metadata: naming.Metadata{{Key: "zone", Value: "a"}}}),
		r.Commands.UpdateService(t.Context(), op, naming.Service{Key: k, ProtectThreshold: 0.3, Metadata: naming.Metadata{{Key: "owner", Value: "x"}}}),
		r.Commands.SetCluster(t.Context(), op, naming.Cluster{Key: k, Checker: naming.Checker{Type: naming.CheckNone}}),
		r.SetSwitch(t.Context(), op, "lightBeatEnabled", "false", false),
	} {
		if err != nil {
			t.Fatal(err)
		}
	}
	off := false
	if err := r.Overrides.Set(t.Context(), op, k, naming.InstanceID{IP: "10.1.1.1", Port: 80, Cluster: "DEFAULT"}, naming.Patch{Enabled: &off}); err != nil {
		t.Fatal(err)
	}
	return s
}

// rowsOf returns the rows of an archive, sorted. History rows keep their original order.
func rowsOf(t testing.TB, path string) string {
	t.Helper()
	f, err := os.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	z, err := gzip.NewReader(f)
	if err != nil {
		t.Fatal(err)
	}
	text, err := io.ReadAll(z)
	if err != nil {
		t.Fatal(err)
	}
	_, rest, _ := strings.Cut(string(text), "\n")
	lines := strings.Split(rest, "\n")
	lines = lines[:len(lines)-2]
	// Row order depends on the storage engine. It only matters for history.
	slices.SortStableFunc(lines, func(a, b string) int {
		if past := `{"kind":"history"`; strings.HasPrefix(a, past) && strings.HasPrefix(b, past) {
			return 0
		}
		return strings.Compare(a, b)
	})
	return strings.Join(lines, "\n")
}

func export(t testing.TB, s *Server, secret string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "all.gz")
	if out, code := nacre(t, s, secret, "export", "--everything", "--out", path); code != 0 {
		t.Fatalf("export: %d\n%s", code, out)
	}
	return path
}

// startEmpty starts an empty server without an administrator. It also returns the environment variable with the
// setup token.
func startEmpty(t testing.TB, opts ...Option) (*Server, string) {
	t.Helper()
	log := &setupLog{}
	s := Start(t, append(opts, LogTo(log))...)
	return s, "NACRE_SETUP_TOKEN=" + log.await(t)
}

//nacre:test mysql
func TestEverythingMovesToAnotherServer(t *testing.T) {
	t.Parallel()
	from := startWithData(t)
	path := export(t, from, admin)
	for _, kind := range backup.Kinds {
		// See TestEncryptionLeavesNoPlaintextOnDisk and TestEmptyServerGetsRequests.
		if kind == backup.RootKeys || kind == backup.Requests {
			continue
		}
		if !strings.Contains(rowsOf(t, path), fmt.Sprintf(`{"kind":%q,`, kind)) {
			t.Errorf("there is no row of the kind %s", kind)
		}
	}
	to, secret := startEmpty(t)
	out, code := nacre(t, to, secret, "import", "--everything", path)
	if code != 0 {
		t.Fatalf("import: %d\n%s", code, out)
	}
	if got, want := rowsOf(t, export(t, to, admin)), rowsOf(t, path); got != want {
		t.Errorf("what was imported is exported as\n%s\nnot as\n%s", got, want)
	}
	again, code := nacre(t, to, admin, "import", "--everything", path)
	if code != 0 || strings.Contains(again, "DIFFERS") {
		t.Errorf("a second import: %d\n%s", code, again)
	}
	if got, want := rowsOf(t, export(t, to, admin)), rowsOf(t, path); got != want {
		t.Error("a second import changed something")
	}
	if got, err := read(to, "app7.yaml"); err != nil || got != "a: 7\n" {
		t.Errorf("the server serves %q, %v", got, err)
	}
	// The imported data survives a restart, and later changes are detected as conflicts.
	dir := to.Dir
	if err := to.Stop(); err != nil {
		t.Fatal(err)
	}
	to = Start(t, InDir(dir))
	if got, want := rowsOf(t, export(t, to, admin)), rowsOf(t, path); got != want {
		t.Error("a restart changed something")
	}
	if err := publish(to, "app7.yaml", "other"); err != nil {
		t.Fatal(err)
	}
	out, code = nacre(t, to, admin, "import", "--everything", path)
	if code != 1 || !strings.Contains(out, "app7.yaml") || !strings.Contains(out, "nothing was changed") {
		t.Errorf("import where one differs: %d\n%s", code, out)
	}
	out, code = nacre(t, to, admin, "import", "--everything", "--policy", "skip", path)
	if code != 1 || !strings.Contains(out, "DIFFERS") {
		t.Errorf("import that skips it: %d\n%s", code, out)
	}
	out, code = nacre(t, to, admin, "import", "--everything", "--policy", "overwrite", path)
	if code != 0 {
		t.Errorf("import that overwrites it: %d\n%s", code, out)
	}
	if got, err := read(to, "app7.yaml"); err != nil || got != "a: 7\n" {
		t.Errorf("the server serves %q, %v", got, err)
	}
}

// withNacosHistory returns a copy of an archive whose history rows lack the fields that Nacos doesn't write.
func withNacosHistory(t *testing.T, path string) string {
	t.Helper()
	in, err := os.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	defer in.Close()
	r, err := backup.NewReader(in)
	if err != nil {
		t.Fatal(err)
	}
	out, err := os.Create(filepath.Join(t.TempDir(), "nacos.gz"))
	if err != nil {
		t.Fatal(err)
	}
	defer out.Close()
	w, err := backup.NewWriter(out, r.Header)
	if err != nil {
		t.Fatal(err)
	}
	for {
		_, c, err := r.Next()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			t.Fatal(err)
		}
		if h, ok := c.(config.HistoryAdded); ok {
			h.Row.Revision, h.Row.ExtInfo = 0, `{"type":"yaml"}`
		}
		if err := w.Add(c); err != nil {
			t.Fatal(err)
		}
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	return out.Name()
}

//nacre:test mysql
func TestVersionFromSecondImportCanBeRestored(t *testing.T) {
	t.Parallel()
	from := startWithData(t)
	to, secret := startEmpty(t)
	if out, code := nacre(t, to, secret, "import", "--everything", export(t, from, admin)); code != 0 {
		t.Fatalf("import: %d\n%s", code, out)
	}
	for id, archived := range map[string]func(*testing.T, string) string{"app7.yaml": func(_ *testing.T, path string) string { return path }, "app8.yaml": withNacosHistory} {
		for _, content := range []string{"a: 8", "a: 9", "a: 10"} {
			if err := publish(from, id, content); err != nil {
				t.Fatal(err)
			}
		}
		out, code := nacre(t, to, admin, "import", "--everything", "--policy", "overwrite", "--yes", archived(t, export(t, from, admin)))
		if code != 0 {
			t.Fatalf("a second import: %d\n%s", code, out)
		}
		key := config.Key{Namespace: "public", Group: "g", DataID: id}
		imported := to.Configs().Item(key).Formal.Revision
		if err := publish(to, id, "bad"); err != nil {
			t.Fatal(err)
		}
		if err := rollBack(t, to.Ops(), key, imported); err != nil {
			t.Errorf("%s: %v", id, err)
		}
		if got, err := read(to, id); err != nil || got != "a: 10" {
			t.Errorf("%s is restored as %q, %v", id, got, err)
		}
	}
}

//nacre:test mysql
func TestEverythingMovesToAllClusterNodes(t *testing.T) {
	t.Parallel()
	path := export(t, startWithData(t), admin)
	log := &setupLog{}
	c := Cluster(t, 3, AdminPassword("another horse battery"), LogTo(log))
	c.WaitReady()
	log.await(t)
	c.Nodes[1].waitAdmin(t) // another node may have created it
	out, code := nacre(t, c.Nodes[1], "NACRE_PASSWORD=another horse battery", "import", "--everything", "--policy", "overwrite", path)
	if code != 0 {
		t.Fatalf("import: %d\n%s", code, out)
	}
	for i, s := range c.Nodes {
		await.Until(t, func() error { // users are imported last
			if s.srv.Users().User("nacos").Hash != c.Nodes[1].srv.Users().User("nacos").Hash {
				return fmt.Errorf("node %d has not applied all of it", i)
			}
			return nil
		})
		if got, want := rowsOf(t, export(t, s, admin)), rowsOf(t, path); got != want {
			t.Errorf("node %d has\n%s\nnot\n%s", i, got, want)
		}
	}
}

// TestEverythingSurvivesRoundTripOnMySQL moves data from embedded storage to MySQL, which stores most times in
// whole seconds, and back.
func TestEverythingSurvivesRoundTripOnMySQL(t *testing.T) {
	t.Parallel()
	first := startWithData(t)
	path := export(t, first, admin)
	between, secret := startEmpty(t, OnMySQL(mariadbtest.Shared(t).Database(t)))
	if out, code := nacre(t, between, secret, "import", "--everything", path); code != 0 {
		t.Fatalf("into MySQL: %d\n%s", code, out)
	}
	if out, code := nacre(t, between, admin, "import", "--everything", path); code != 0 {
		t.Fatalf("into MySQL again: %d\n%s", code, out)
	}
	back := export(t, between, admin)
	last, secret := startEmpty(t)
	if out, code := nacre(t, last, secret, "import", "--everything", back); code != 0 {
		t.Fatalf("out of MySQL: %d\n%s", code, out)
	}
	got, want := strings.Split(rowsOf(t, export(t, last, admin)), "\n"), strings.Split(rowsOf(t, back), "\n")
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
	if len(want) != strings.Count(rowsOf(t, path), "\n")+1 {
		t.Errorf("%d rows came out of MySQL", len(want))
	}
	if got, err := read(last, "app7.yaml"); err != nil || got != "a: 7\n" {
		t.Errorf("the server serves %q, %v", got, err)
	}
	if out, code := nacre(t, first, admin, "import", "--everything", back); code != 0 {
		t.Errorf("out of MySQL to where all of it came from: %d\n%s", code, out)
	}
	if rowsOf(t, export(t, first, admin)) != rowsOf(t, path) {
		t.Error("what came back changed something where it came from")
	}
}

// withFlippedBit damages a copy of an archive near its middle. Not every bit does that: some only make gzip copy the
// same text from another place.
func withFlippedBit(t *testing.T, archive []byte) []byte {
	t.Helper()
	for i := len(archive) / 2; ; i++ {
		flipped := bytes.Clone(archive)
		flipped[i] ^= 1
		z, err := gzip.NewReader(bytes.NewReader(flipped))
		succeed(t, err)
		if _, err := io.ReadAll(z); err != nil {
			return flipped
		}
	}
}

//nacre:test mysql
func TestImportEverythingExplainsErrors(t *testing.T) {
	t.Parallel()
	s, secret := startEmpty(t)
	path := export(t, startWithData(t), admin)
	whole, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	file := func(content []byte) string {
		p := filepath.Join(t.TempDir(), "file")
		if err := os.WriteFile(p, content, 0o600); err != nil {
			t.Fatal(err)
		}
		return p
	}
	zipped := func(text string) string {
		var b bytes.Buffer
		z := gzip.NewWriter(&b)
		io.WriteString(z, text)
		z.Close()
		return file(b.Bytes())
	}
	for _, c := range []struct{ name, path, secret, says string }{
		{"a file that is cut off", file(whole[:len(whole)*2/3]), secret, "truncated after"},
		{"a flipped bit", file(withFlippedBit(t, whole)), secret, "export it again"},
		{"another file", file([]byte("a: 1\n")), secret, "not an archive"},
		{"a ZIP", file([]byte("PK\x03\x04")), secret, "without --everything"},
		{"something behind it", file(append(bytes.Clone(whole), "x"...)), secret, "after the end"},
		{"a newer form", zipped(`{"nacre":"everything","version":99,"server":"9.9"}` + "\n"), secret, "upgrade"},
		{"a wrong secret", path, "NACRE_SETUP_TOKEN=x", "this link has expired"},
		{"a wrong password", path, "NACRE_PASSWORD=wrong", "incorrect user name or password"},
		{"no setup link", path, "X=", "NACRE_SETUP_TOKEN"},
	} {
		t.Run(c.name, func(t *testing.T) {
			out, code := nacre(t, s, c.secret, "import", "--everything", c.path)
			if code == 0 || !strings.Contains(out, c.says) {
				t.Errorf("%d\n%s\nsays nothing of %q", code, out, c.says)
			}
		})
	}
	if n := s.Configs().Stats().Configs; n != 0 {
		t.Errorf("%d configurations were written", n)
	}
}

// TestEverythingMovesInSeveralRequests exports and imports more data than fits into one request, command or
// response. A request has up to 2,000 rows, or 4,000 history rows of the same second.
//
//nacre:test mysql
func TestEverythingMovesInSeveralRequests(t *testing.T) {
	t.Parallel()
	if race.Enabled(t) {
		t.Skip("too slow for the race detector")
	}
	moveConfigs(t, 2_100, 2)
}

// BenchmarkMoveEverything measures the export and import of 10,000 configurations with 30,000 versions.
func BenchmarkMoveEverything(b *testing.B) {
	for b.Loop() {
		exported, imported := moveConfigs(b, 10_000, 3)
		b.ReportMetric(exported.Seconds(), "s/export")
		b.ReportMetric(imported.Seconds(), "s/import")
	}
}

// moveConfigs moves configurations to another server, and returns how long the export and the import took.
func moveConfigs(t testing.TB, configs, versions int) (exportTime, importTime time.Duration) {
	log := &setupLog{}
	from := Start(t, AdminPassword("correct horse battery"), LogTo(log))
	log.await(t)
	const batch = 500
	text := strings.Repeat("key: value\n", 50)
	for round := range versions {
		for first := 0; first < configs; first += batch {
			drafts := make([]config.PublishRequest, min(batch, configs-first))
			for i := range drafts {
				drafts[i] = config.PublishRequest{Key: config.Key{Namespace: "public", Group: "g", DataID: fmt.Sprintf("c%d", first+i)}, Content: fmt.Appendf(nil, "%d %s", round, text)}
			}
			if _, err := from.Configs().PublishMany(t.Context(), journal.Actor{User: "u"}, drafts, config.Overwrite); err != nil {
				t.Fatal(err)
			}
		}
	}
	begin := clock.System{}.Now()
	path := export(t, from, admin)
	exported := clock.System{}.Now()
	to, secret := startEmpty(t)
	out, code := nacre(t, to, secret, "import", "--everything", path)
	if code != 0 {
		t.Fatalf("import: %d\n%s", code, out)
	}
	imported := clock.System{}.Now()
	if got, want := rowsOf(t, export(t, to, admin)), rowsOf(t, path); got != want {
		t.Error("what was imported is not what was exported")
	}
	return exported.Sub(begin), imported.Sub(exported)
}

//nacre:test mysql
func TestInterruptedImportCanBeResumed(t *testing.T) {
	t.Parallel()
	path := export(t, startWithData(t), admin)
	to, secret := startEmpty(t)
	begun, stop := context.WithCancel(t.Context())
	defer stop()
	// Cancel the import as soon as the first configurations arrive.
	go func() {
		_ = await.Poll(func() error {
			if to.Configs().Stats().Configs == 0 && begun.Err() == nil {
				return errors.New("nothing has arrived")
			}
			return nil
		})
		stop()
	}()
	var out bytes.Buffer
	cli.Main(begun, []string{"import", "--everything", path}, cli.Env{Stdout: &out, Stderr: &out, Environ: []string{"NACRE_SERVER=" + to.URL, secret}})
	again, code := nacre(t, to, secret, "import", "--everything", path)
	if code != 0 && strings.Contains(again, "this link has already been used") {
		again, code = nacre(t, to, admin, "import", "--everything", path) // the users were already imported
	}
	if code != 0 {
		t.Fatalf("after an interrupted import\n%s\nanother one: %d\n%s", out.String(), code, again)
	}
	if got, want := rowsOf(t, export(t, to, admin)), rowsOf(t, path); got != want {
		t.Error("what was imported in parts is not what was exported")
	}
}
