package sqldb

// This file finds out whether the database stores writes, by writing.

import (
	"context"
	"crypto/rand"
	"encoding/base64"

	"google.golang.org/protobuf/proto"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/configpb"
	"github.com/nacre-server/nacre/server/storage"
)

const (
	// probeName is the row of nacre_secret that a probe commits, and the data ID that it publishes and rolls back.
	probeName = "nacre-write-probe"
	// roomBytes is how much a probe publishes after the disk was full. A small row could fit into a used page.
	roomBytes = 256 << 10
)

// failure describes the writes that failed since the last successful probe.
type failure struct {
	cause cause
	// group is the write that failed, nil for a probe or a scan.
	group []journal.Command
}

// concernsTable reports whether the cause stops writes of other rows, too. Only then is the failed write repeated: one
// that fails because of its own rows must not stop all others.
func (f *failure) concernsTable() bool {
	return f.cause == causeFull || f.cause == causeForbidden || f.cause == causeMissing
}

// WriteFailed reports whether a write has failed since the last successful Probe. A refused value doesn't count.
func (m *DB) WriteFailed() bool { return m.failure.Load() != nil }

// noteFailure records the error of a write. The caller must hold m.writing.
func (m *DB) noteFailure(err error, group []journal.Command) {
	cause := causeOf(err)
	if err == nil || cause.ofValue() {
		return
	}
	if last := m.failure.Load(); last == nil || !last.concernsTable() {
		m.failure.Store(&failure{cause, group})
	}
}

// Probe commits a small write that changes no data and no revision. It returns an Unavailable fault if that fails.
// After a failed write, it also publishes, updates and deletes a configuration, and rolls that back before the commit.
func (m *DB) Probe(ctx context.Context) error {
	err := m.exclusively(ctx, func(ctx context.Context) error {
		_, err := m.try(ctx, func(t *transaction) error { return t.probe(m.failure.Load()) })
		if err == nil {
			m.failure.Store(nil)
		}
		m.noteFailure(err, nil)
		return err
	})
	return m.refusedWrites(err)
}

func (t *transaction) probe(after *failure) error {
	t.probes = true
	tables := []string{storage.ConfigTable.Name, storage.HistoryTable.Name}
	if after != nil {
		tables = t.db.tables()
	}
	for _, table := range tables {
		if err := t.exec("DELETE FROM " + table + " WHERE FALSE"); err != nil { // waits for a lock on the table
			return err
		}
	}
	if after != nil {
		if err := t.repeat(after); err != nil {
			return err
		}
	}
	return t.tx.Exec(t.db.setSecrets(1), probeName, t.attempt).Error
}

// repeat tries writes like those that failed.
func (t *transaction) repeat(f *failure) error {
	if f.concernsTable() {
		if err := t.rehearse(f.group); err != nil {
			return err
		}
	}
	size := 1
	if f.cause == causeFull {
		size = min(roomBytes, t.db.batchBytes)
	}
	random := make([]byte, size) // can't be compressed
	_, _ = rand.Read(random)     // never fails
	content := base64.StdEncoding.AppendEncode(nil, random)
	body, err := proto.Marshal(&configpb.Publish{
		Key:     &configpb.Key{Namespace: resource.DefaultNamespace, Group: resource.DefaultGroup, DataId: probeName},
		Content: content, Md5: config.MD5(content), Attributes: &configpb.Attributes{Type: config.TypeText},
		Actor: &configpb.Actor{}, AtMs: clock.Millis(t.db.opts.Clock),
	})
	if err != nil {
		return err
	}
	const ofProbe = " WHERE data_id = '" + probeName + "'"
	update := "UPDATE " + storage.ConfigTable.Name + " SET md5 = ''" + ofProbe
	remove := "DELETE FROM " + storage.ConfigTable.Name + ofProbe
	return t.rehearse([]journal.Command{{Kind: config.KindPublish, Body: body}}, update, remove)
}

// rehearse writes a group, executes further statements, and rolls all back, so that neither other programs nor replicas see it.
func (t *transaction) rehearse(group []journal.Command, statements ...string) error {
	if len(group) == 0 {
		return nil
	}
	if err := t.exec("SAVEPOINT rehearsal"); err != nil {
		return err
	}
	inner := *t
	inner.probes = false
	err := inner.commit(group, t.db.opts.Node)
	for _, statement := range statements {
		if err == nil {
			err = t.exec(statement)
		}
	}
	if err != nil && !causeOf(err).ofValue() {
		return err
	}
	return t.exec("ROLLBACK TO SAVEPOINT rehearsal")
}
