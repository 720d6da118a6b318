package promote

import (
	"context"
	"fmt"
	"reflect"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/nacre-server/nacre/server/content/promotion"
	"github.com/nacre-server/nacre/server/domain/config"
)

// historyReads counts the queries for the histories of files. With refusesBatches, all histories count as too long for a batch.
type historyReads struct {
	config.Queries
	refusesBatches   bool
	batches, singles atomic.Int64
}

func (q *historyReads) WholeHistories(ctx context.Context, keys []config.Key, mostRows int, mostBytes int64) (config.Histories, error) {
	q.batches.Add(1)
	if q.refusesBatches {
		mostRows = 0
	}
	return q.Queries.WholeHistories(ctx, keys, mostRows, mostBytes)
}

func (q *historyReads) Revisions(ctx context.Context, k config.Key, before uint64, most int) ([]config.Revision, error) {
	q.singles.Add(1)
	return q.Queries.Revisions(ctx, k, before, most)
}

// stagedText has a host and a password of the stage, a size, and 200 other keys.
func stagedText(dataID, stage, password string, size int) string {
	line := "%s: %v\n"
	if strings.HasSuffix(dataID, ".properties") {
		line = "%s=%v\n"
	}
	text := fmt.Sprintf(line+line+line, "db.host", "db-"+stage, "db.password", password, "size", size)
	for i := range 200 {
		text += fmt.Sprintf(line, fmt.Sprint("option", i), i)
	}
	return text
}

// addLongHistory publishes 20 sizes in test and prod, and then another size and a new password in test.
func (p *pipeline) addLongHistory(dataID string) {
	p.t.Helper()
	for size := range 20 {
		p.publish("test", dataID, stagedText(dataID, "test", "Tulip-1234", size))
		p.publish("prod", dataID, stagedText(dataID, "prod", "Aster-5678", size))
	}
	p.publish("test", dataID, stagedText(dataID, "test", "Tulip-1234", 20))
	p.publish("test", dataID, stagedText(dataID, "test", "Daisy-9012", 20))
}

func TestLongHistoryIsParsedAsExcerpts(t *testing.T) {
	t.Parallel()
	p := newPipeline(t, "prod")
	viewer := p.addUser("viewer", map[string]string{"test": "v", "prod": "v"})
	for _, dataID := range []string{"b.yaml", "b.properties"} {
		p.addLongHistory(dataID)
		pair := p.Stages.Pairs(viewer, testToProd.From, testToProd.To, []config.Key{keyIn("test", dataID)})[0]
		source, err := readHistory(t.Context(), p.Stages.Reader(viewer), pair.Source, pair.TargetKey, []string{"test"})
		p.must(err)
		target, err := readHistory(t.Context(), p.Stages.Reader(viewer), pair.Target, pair.Source.Key, []string{"prod"})
		p.must(err)
		got := source.differencesFrom(target)
		if parsed, most := source.Parsed.Size(), 2*pair.Source.Content.Size(); parsed > most {
			t.Errorf("%s: parsed %d bytes for 42 versions, want at most %d", dataID, parsed, most)
		}
		if shown := fmt.Sprintf("%+v", got); len(got) != 3 || strings.Contains(shown, "Daisy") || strings.Contains(shown, "Aster") {
			t.Errorf("%s: got %s, want the host, the size and a hidden password", dataID, shown)
		}
		source.useTexts()
		target.useTexts()
		if want := promotion.Compare(&source.File, &target.File); !reflect.DeepEqual(got, want) {
			t.Errorf("%s: got %+v, want %+v", dataID, got, want)
		}
	}
}

func TestHistoriesAreReadInBatches(t *testing.T) {
	t.Parallel()
	p := newPipeline(t, "prod")
	p.addFiles("test", 4*maxBatchPairs-2)
	p.addLongHistory("b.yaml")
	compare := func(reads *historyReads) *Differences {
		p.d.Configs.Queries = reads
		d, err := New(p.Ops, p.now, p.d.Log).Compare(t.Context(), p.admin, testToProd)
		p.must(err)
		return d
	}
	together, alone := &historyReads{Queries: p.d.Configs.Queries}, &historyReads{Queries: p.d.Configs.Queries, refusesBatches: true}
	got, want := compare(together), compare(alone)
	if batches, singles := together.batches.Load(), together.singles.Load(); batches != 4 || singles != 0 {
		t.Errorf("got %d batches and %d single reads, want 4 and 0", batches, singles)
	}
	if len(got.Files) != len(want.Files) || alone.singles.Load() == 0 {
		t.Fatalf("got %d files, want the %d that %d single reads find", len(got.Files), len(want.Files), alone.singles.Load())
	}
	for i, f := range got.Files {
		if !reflect.DeepEqual(f.Keys, want.Files[i].Keys) {
			t.Errorf("%s: got %+v, want %+v", f.TargetKey, f.Keys, want.Files[i].Keys)
		}
	}
}

func TestEqualFilesWithoutSecretsNeedNoHistory(t *testing.T) {
	t.Parallel()
	p := newPipeline(t, "prod")
	reads := &historyReads{Queries: p.d.Configs.Queries}
	p.d.Configs.Queries = reads
	p.expectOpen(testToProd, "")
	if n := reads.batches.Load() + reads.singles.Load(); n != 0 {
		t.Errorf("got %d reads of histories, want none", n)
	}
}
