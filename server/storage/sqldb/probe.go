package sqldb

import "context"

// Probe tests whether the database accepts writes, and returns an Unavailable fault if it doesn't. The test write changes
// no data and no revision. It touches only the row of nacre_revision, which every write needs, so that a problem with
// another table doesn't make the test fail.
func (m *DB) Probe(ctx context.Context) error {
	err := m.exclusively(ctx, func(ctx context.Context) error {
		_, err := m.try(ctx, m.rowLockTimeout(), (*transaction).probe)
		return err
	})
	return m.refusedWrites(err)
}

// probe makes the test write: it increments a counter and decrements it again. Setting the counter to its current value
// wouldn't be a full test, because MySQL neither logs nor replicates such an update.
func (t *transaction) probe() error {
	t.probes = true
	if err := t.exec("UPDATE nacre_revision SET instances = instances + 1 WHERE id = 1"); err != nil {
		return err
	}
	return t.exec("UPDATE nacre_revision SET instances = instances - 1 WHERE id = 1")
}

// AffectsAllWrites reports whether a write failed because the database is unreachable, read-only or out of connections.
func AffectsAllWrites(err error) bool {
	c := causeOf(err)
	return c == causeReadOnly || c == causeCrowded || c == causeLost && WaitOf(err) == ""
}
