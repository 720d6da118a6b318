package servertest

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/server/ops/backup"
)

// The rows are not in the order of time, and each has identical ones in other batches.
func TestRestoreAddsOnlyMissingHistory(t *testing.T) {
	t.Parallel()
	s := startWithData(t)
	now := time.Now()
	write := func(rows int) string {
		var b bytes.Buffer
		w, err := backup.NewWriter(&b, backup.Header{})
		succeed(t, err)
		for i := range rows {
			ms := now.Add(-time.Duration(i%300) * time.Minute).UnixMilli()
			content := []byte{byte(i % 300)} // half of them are not UTF-8
			row := &config.History{Key: configKey("a"), Op: config.OpUpdate, Content: content, MD5: config.MD5(content), CreatedMs: ms, ModifiedMs: ms}
			succeed(t, w.Add(config.HistoryAdded{Row: row}))
		}
		succeed(t, w.Close())
		path := filepath.Join(t.TempDir(), "backup.gz")
		succeed(t, os.WriteFile(path, b.Bytes(), 0o600))
		return path
	}
	wantRestore(t, s, admin, 0, "--yes --allow-empty "+write(700), "gets 700 versions")
	wantRestore(t, s, admin, 0, "--yes "+write(1600), "gets 900 versions")
	wantRestore(t, s, admin, 0, "--yes "+write(1600), "gets 0 versions")
	if p, err := s.Configs().Queries.History(t.Context(), configKey("a"), "", 1, 1); err != nil || p.Total != 1600 {
		t.Errorf("%d rows, %v", p.Total, err)
	}
}

func TestOldCanaryKeepsItsStages(t *testing.T) {
	t.Parallel()
	s := newScene(t, clock.NewFixed(time.Now()))
	k := configKey("a")
	addVersions := func(n int) {
		s.clock.Add(time.Minute)
		var rows []journal.Change
		for i := range n {
			row := &config.History{Key: k, Op: config.OpUpdate, Revision: s.Configs().Revision() + 1 + uint64(i), ModifiedMs: clock.Millis(s.clock)}
			rows = append(rows, config.HistoryAdded{Row: row})
		}
		succeed(t, onlyError(s.Configs().Adopt(t.Context(), journal.Actor{}, rows, false)))
	}
	s.change("a", "1")
	gray := &config.GrayTarget{Name: canary.GrayBeta, Rule: canary.Rule{Type: canary.RuleBeta, Version: canary.RuleVersion, Expr: "127.0.0.1", Priority: canary.PriorityBeta}}
	succeed(t, onlyError(s.Configs().Publish(t.Context(), journal.Actor{}, config.PublishRequest{Key: k, Content: []byte("2"), Gray: gray})))
	started := clock.Millis(s.clock)
	addVersions(100)
	succeed(t, onlyError(s.Configs().Remove(t.Context(), journal.Actor{}, k, gray.Name, config.Note{})))
	addVersions(600)
	p, err := s.Ops().Activity.Rows(t.Context(), s.Ops().System(), ops.ActivityQuery{ToMs: started + 1, Kinds: []ops.RowKind{ops.RowChange}}, 10)
	succeed(t, err)
	var stages string
	for _, v := range p.Rows[0].Stages {
		stages += fmt.Sprint(v.Op, v.NID, " ")
	}
	if stages != "I2 D103 " {
		t.Errorf("stages: %s", stages)
	}
}
