package promote

import (
	"archive/zip"
	"bytes"
	"context"
	"errors"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/internal/testutil/race"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/stages"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/ops"
)

func TestFilterSelectsFilesAndKeys(t *testing.T) {
	t.Parallel()
	p := newPipeline(t, "prod")
	p.publish("test", "a.yaml", "x: 5\nz: 1\nretries: 2\n")
	p.publish("test", "new.yaml", "rate: 1\nsize: 2\n")
	for filter, want := range map[string]string{
		"A.YAML":  "a.yaml:x a.yaml:retries",
		"Retries": "a.yaml:retries",
		"rate":    "new.yaml:rate new.yaml:size", // a new file stays whole
		"none":    "",
	} {
		q := testToProd
		q.Filter = filter
		p.expectOpen(q, want)
	}
}

func TestComparisonChecksItsChanges(t *testing.T) {
	t.Parallel()
	p := newPipeline(t, "prod")
	inProd := p.publish("prod", "a.yaml", "x: 3\nz: 9\n")
	inTest := p.publish("test", "a.yaml", "x: 5\nz: 1\n")
	q := testToProd
	q.Changes = slices.Repeat([]int64{inTest}, maxChanges)
	p.expectOpen(q, "a.yaml:x")
	for _, c := range []struct {
		changes []int64
		again   bool
		want    string
	}{
		{append(q.Changes, inTest), false, "at most 100"},
		{[]int64{inProd}, false, "was not made in test"},
		{[]int64{inTest}, true, "was not made in prod"},
	} {
		q.Changes, q.Again = c.changes, c.again
		_, err := p.Promotions.Compare(t.Context(), p.admin, q)
		p.expectFault("compare", err, fault.Invalid, c.want)
	}
}

func TestQuickComparisonFinishesInTheBackground(t *testing.T) {
	t.Parallel()
	p := newPipeline(t, "blue")
	p.addFiles("test", maxQuickReads)
	quickly := func() error {
		_, err := p.Promotions.Compare(t.Context(), p.admin, PendingQuery{From: testToProd.From, To: stages.Parse("blue"), Quick: true})
		return err
	}
	p.expectFault("first comparison", quickly(), fault.Unavailable, "still being read")

	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	defer running.Wait()
	defer cancel()
	running.Go(func() { _ = p.Promotions.Run(ctx, p.System()) })
	await.True(t, "the comparison is finished", func() bool { return quickly() == nil })
}

func TestQuickComparisonRefusesALargeStage(t *testing.T) {
	t.Parallel()
	if race.Enabled(t) {
		t.Skip("publishes 5,000 files")
	}
	p := newPipeline(t, "prod")
	p.addFiles("test", maxQuickFiles)
	p.publish("test", "a.yaml", "x: 5\nz: 1\n")
	q := testToProd
	q.Quick = true
	if _, err := p.Promotions.Compare(t.Context(), p.admin, q); !errors.Is(err, ErrTooManyFiles) {
		t.Errorf("got %v, want %v", err, ErrTooManyFiles)
	}
	q.Files = []config.Key{keyIn("test", "a.yaml")}
	p.expectOpen(q, "a.yaml:x")
}

func TestFirstImportIsABaseline(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		before func(*pipeline)
		want   string
	}{
		"a further part": {func(*pipeline) {}, ""},
		"after an hour":  {func(p *pipeline) { p.now.Add(time.Hour) }, "second.yaml:n"},
		"after a change": {func(p *pipeline) { p.publish("dev", "first.yaml", "n: 2\n") }, "second.yaml:n"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := newPipeline(t)
			p.addNamespace("dev")
			q := PendingQuery{From: stages.Parse("dev"), To: stages.Parse("test")}
			p.importFile("dev", "first.yaml")
			p.expectOpen(q, "")
			c.before(p)
			p.importFile("dev", "second.yaml")
			p.expectOpen(q, c.want)
		})
	}
}

func (p *pipeline) importFile(namespace, dataID string) {
	p.t.Helper()
	var b bytes.Buffer
	z := zip.NewWriter(&b)
	w, err := z.Create("g/" + dataID)
	p.must(err)
	_, err = w.Write([]byte("n: 1\n"))
	p.must(errors.Join(err, z.Close()))
	p.now.Add(time.Second)
	_, err = p.Configs.Import(p.t.Context(), p.admin, ops.Upload{Namespace: namespace, File: bytes.NewReader(b.Bytes()), Size: int64(b.Len())}, config.Overwrite, false)
	p.must(err)
	p.flush()
	p.expectText(namespace, dataID, "n: 1\n")
}

func TestPlanCellsEditsOneKeyInSeveralStages(t *testing.T) {
	t.Parallel()
	p := newPipeline(t, "prod")
	inTest, inProd := keyIn("test", "a.yaml"), keyIn("prod", "a.yaml")
	table, err := p.Promotions.Keys(t.Context(), p.admin, inTest)
	p.must(err)
	x := table.Rows[0].ID
	edits := []CellEdit{{File: inTest, ID: x, Value: "5"}, {File: inProd, ID: x, Remove: true}}
	_, err = p.Promotions.PlanCells(p.addUser("tester", map[string]string{"test": "vw"}), inTest, edits)
	p.expectFault("a hidden stage", err, fault.NotFound, "is no stage of")

	changes, err := p.Promotions.PlanCells(p.admin, inTest, edits)
	p.must(err)
	p.expectText("test", "a.yaml", "x: 3\nz: 1\n")
	for _, ch := range changes {
		p.must(p.writeAs("admin", ch))
		if err := p.writeAs("admin", ch); fault.KindOf(err) != fault.Conflict {
			t.Errorf("a stale change of %s: %v", ch.Key, err)
		}
	}
	p.expectText("test", "a.yaml", "x: 5\nz: 1\n")
	p.expectText("prod", "a.yaml", "z: 1\n")
}
