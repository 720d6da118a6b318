package cli_test

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"runtime"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/internal/testutil/race"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/platform"
	"github.com/nacre-server/nacre/server/base/stages"
	"github.com/nacre-server/nacre/server/content/format"
	"github.com/nacre-server/nacre/server/content/promotion"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/features/promote"
	"github.com/nacre-server/nacre/server/storage/mariadbtest"
)

var threeStages = []string{"dev", "test", "prod"}

// fillStages gives three stages `files` files each, named after the stage, with ten changes for each file. One key of
// each is pending in both steps.
func fillStages(tb testing.TB, s *servertest.Server, files int) {
	for i, stage := range threeStages {
		for version := range []int{6, 4, 3}[i] {
			content := strings.NewReplacer("STAGE", stage, "retries: 3", fmt.Sprint("retries: ", version)).Replace(stagedFiles[format.YAML])
			for first := 0; first < files; first += 100 {
				var batch []config.PublishRequest
				for n := first; n < min(files, first+100); n++ {
					k := config.Key{Namespace: stage, Group: "g", DataID: fmt.Sprintf("app%d-%s.yml", n, stage)}
					batch = append(batch, config.PublishRequest{Key: k, Content: fmt.Appendf(nil, "%sname: app%d\n", content, n)})
				}
				if _, err := s.Configs().PublishMany(tb.Context(), journal.Actor{User: "anna"}, batch, config.Overwrite); err != nil {
					tb.Fatal(err)
				}
			}
		}
	}
}

// compareStages compares both steps.
func compareStages(tb testing.TB, s *servertest.Server, files int) {
	for i, to := range threeStages[1:] {
		d, err := s.Promotions().Compare(tb.Context(), s.Ops().System(), promote.PendingQuery{From: stages.Parse(threeStages[i]), To: stages.Parse(to)})
		if err != nil {
			tb.Fatal(err)
		}
		if n := d.Count(promotion.Pending); n != files {
			tb.Fatalf("%d keys are pending in %s, want %d", n, to, files)
		}
	}
}

// countedQueries counts the queries for the history of files.
type countedQueries struct {
	config.Queries
	n atomic.Int64
}

func (q *countedQueries) Revisions(ctx context.Context, k config.Key, before uint64, most int) ([]config.Revision, error) {
	q.n.Add(1)
	return q.Queries.Revisions(ctx, k, before, most)
}

func (q *countedQueries) WholeHistories(ctx context.Context, keys []config.Key, mostRows int, mostBytes int64) (config.Histories, error) {
	q.n.Add(1)
	return q.Queries.WholeHistories(ctx, keys, mostRows, mostBytes)
}

func (q *countedQueries) HistoryRows(ctx context.Context, nids []int64) ([]*config.History, error) {
	q.n.Add(1)
	return q.Queries.HistoryRows(ctx, nids)
}

// It isn't parallel, because it counts the allocations of the process.
func TestPendingChangesCostIsLinearAndCached(t *testing.T) {
	if race.Enabled(t) {
		t.Skip("counts allocations")
	}
	measure := func(files int) (allocations [2]uint64) {
		s := servertest.Start(t)
		queries := &countedQueries{Queries: s.Configs().Queries}
		s.Configs().Queries = queries
		fillStages(t, s, files)
		for i, most := range []int{8, 0} { // four batches for each step
			var before, after runtime.MemStats
			runtime.ReadMemStats(&before)
			compareStages(t, s, files)
			runtime.ReadMemStats(&after)
			allocations[i] = after.Mallocs - before.Mallocs
			if n := int(queries.n.Swap(0)); n > most {
				t.Errorf("comparison %d of %d files takes %d queries, want %d", i, files, n, most)
			}
		}
		return allocations
	}
	few, many := measure(10), measure(100)
	if many[0] > 12*few[0] || many[1] > many[0]/10 {
		t.Errorf("10 files take %d allocations, and 100 take %d", few, many)
	}
}

func TestQuickComparisonLeavesTheHistoryToTheBackground(t *testing.T) {
	t.Parallel()
	s := servertest.Start(t)
	fillStages(t, s, 1)
	for first := 0; first < 1000; first += 100 {
		var batch []config.PublishRequest
		for n := range 100 {
			k := config.Key{Namespace: "test", Group: "g", DataID: fmt.Sprintf("new%d.yml", first+n)}
			batch = append(batch, config.PublishRequest{Key: k, Content: []byte("n: 1\n")})
		}
		if _, err := s.Configs().PublishMany(t.Context(), journal.Actor{User: "anna"}, batch, config.Overwrite); err != nil {
			t.Fatal(err)
		}
	}
	quickly := func() error {
		_, err := s.Promotions().Compare(t.Context(), s.Ops().System(), promote.PendingQuery{From: stages.Parse("test"), To: stages.Parse("prod"), Quick: true})
		return err
	}
	if err := quickly(); fault.KindOf(err) != fault.Unavailable {
		t.Errorf("the first comparison: %v", err)
	}
	await.True(t, "the comparison is finished", func() bool { return quickly() == nil })
}

func TestPromotionOnMySQL(t *testing.T) {
	t.Parallel()
	s := newStages(t, servertest.OnMySQL(mariadbtest.Shared(t).Database(t)))
	s.do("set -n test a.yaml x=5, set -n test a.yaml z=2, promote --to prod --keep z, promote --to prod, promote --to prod --check")
	s.has("prod", "a.yaml", "x: 5\nz: 1\n")
	s.shell.Want(0, []string{"history", "-n", "prod", "a.yaml"}, "from test, revision")
}

// BenchmarkPendingChanges compares three stages with ten changes for each file. It reports the CPU time of the process for the
// first comparison after a start, for later ones, and for the console's overview. servertest.StorageEnv selects the storage.
func BenchmarkPendingChanges(b *testing.B) {
	for _, files := range []int{1000, 10_000} {
		b.Run(fmt.Sprintf("3x%d", files), func(b *testing.B) {
			dir := servertest.InDir(b.TempDir())
			s := servertest.Start(b, dir)
			fillStages(b, s, files)
			if err := s.Stop(); err != nil {
				b.Fatal(err)
			}
			s = servertest.Start(b, dir, servertest.AdminPassword(stagePassword))
			first := cpuMs(func() { compareStages(b, s, files) })
			later := cpuMs(func() {
				for b.Loop() {
					compareStages(b, s, files)
				}
			})
			b.ReportMetric(first, "first-cpu-ms")
			b.ReportMetric(later/float64(b.N), "cpu-ms/op")

			session, err := s.Users().Logins.WithPassword(b.Context(), "nacos", stagePassword, "127.0.0.1", "benchmark")
			if err != nil {
				b.Fatal(err)
			}
			const visits = 10
			overview := cpuMs(func() {
				for range visits {
					visitOverview(b, s, session)
				}
			})
			b.ReportMetric(overview/visits, "overview-cpu-ms")
		})
	}
}

func cpuMs(f func()) float64 {
	runtime.GC()
	before := platform.CPUTime()
	f()
	return float64(platform.CPUTime()-before) / float64(time.Millisecond)
}

func visitOverview(b *testing.B, s *servertest.Server, session string) {
	req, _ := http.NewRequestWithContext(b.Context(), http.MethodGet, s.URL+"/?ns=test", nil)
	req.AddCookie(&http.Cookie{Name: "nacre_session_" + req.URL.Port(), Value: session})
	req.Close = true
	res, err := http.DefaultClient.Do(req)
	if err != nil {
		b.Fatal(err)
	}
	defer res.Body.Close()
	if page, _ := io.ReadAll(res.Body); !strings.Contains(string(page), "Not yet in") {
		b.Errorf("the overview has no pending changes: %s", res.Status)
	}
}
