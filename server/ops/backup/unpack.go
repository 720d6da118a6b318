package backup

import (
	"errors"
	"io"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/rootkey"
)

// unpacked is a verified upload. Preview, restore and comparison all read the backup, but the archive is decoded only once.
type unpacked struct {
	// rest has all rows but the history.
	rest storedRows
	// history is nil if only a namespace was asked for.
	history *storedHistory
	// rows is the number of rows in both.
	rows     int
	header   Header
	revision uint64
	// userCreatedMs has the creation time of each user by name.
	userCreatedMs map[string]int64
	hasRequests   bool
	// master is the ID of the backup's master key, "" if it isn't encrypted.
	master string
	// rolloutSteps has the canaries that rollouts have published according to the history.
	rolloutSteps map[version]bool
	// canaries has the canaries without their contents.
	canaries []numberedCanary
	// superseded has the numbers of the rows that a later one with the same name replaces. A stored archive can have both if a
	// table of Nacos had both, and its server served the later one.
	superseded map[int]bool
}

// numberedCanary is a canary with the number of its row in unpacked.rest.
type numberedCanary struct {
	number int
	gray   config.Gray
}

// note records what a restore must know about a row before it reads unpacked.rest. It follows the call that stores the row. `last` has
// the number of the latest row with each name.
func (u *unpacked) note(c journal.Change, last map[rowID]int) {
	switch c := c.(type) {
	case config.HistoryAdded:
		if isRolloutStep(c.Row) {
			u.rolloutSteps[version{c.Row.Key, c.Row.Revision}] = true
		}
		return
	case UserRow:
		u.userCreatedMs[c.After.Name] = c.After.CreatedMs
	case config.GrayChange:
		gray := *c.After
		gray.Content = nil
		u.canaries = append(u.canaries, numberedCanary{u.rest.count, gray})
	}
	switch id := newStep(c).id; id.kind {
	case Configs, Grays, Limits, Namespaces:
		if earlier, twice := last[id]; twice {
			u.superseded[earlier] = true
		}
		last[id] = u.rest.count
	}
}

// unpack verifies and unpacks the upload, unless an earlier request has.
func (r *restore) unpack() error {
	whole := r.Namespace == ""
	if u := r.upload.unpacked; u != nil && (u.history != nil || !whole) {
		return nil
	}
	archive := r.upload.archive
	in, err := NewReader(&archive)
	if err != nil {
		return err
	}
	u := &unpacked{
		rest: storedRows{file: archive.scratch}, header: in.Header,
		userCreatedMs: make(map[string]int64), rolloutSteps: make(map[version]bool), superseded: make(map[int]bool),
	}
	last := make(map[rowID]int)
	history := &storedHistory{file: archive.scratch, slots: make(map[int64]int), expiredMs: in.Header.ExpiredMs}
	run := r.newRun(r.ctx, ImportOptions{}, 0)
	for n := 0; ; n++ {
		if n%commandRows == 0 {
			if err := r.advance(PhaseReading, int(archive.read), int(archive.length)); err != nil {
				return err
			}
		}
		line, c, err := in.Next()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			return err
		}
		if line.Kind == RootKeys { // they decrypt the history, and their refusal would cause all others
			if _, err := run.open(c); err != nil {
				return fault.New(fault.Invalid, "nothing was changed: %s", reasonOf(err)).WithCode(fault.CodeOf(err))
			}
			u.master = c.(rootkey.Change).After.Master
		}
		_, sealed := c.(sealedRow)
		if c, err = r.unseal(c); err != nil {
			return fault.New(fault.Invalid, "nothing was changed: %s", reasonOf(err))
		}
		switch {
		case line.Kind == History && whole:
			err = history.add(run, c.(config.HistoryAdded))
		case line.Kind == History:
		case sealed:
			err = u.rest.add(c, nil)
		default:
			err = u.rest.add(c, line.Row)
		}
		if err != nil {
			return err
		}
		u.note(c, last)
	}
	u.revision = in.Revision
	if err := errors.Join(u.rest.flush(), history.flush()); err != nil {
		return err
	}
	u.hasRequests = in.Counts()[Requests].Rows > 0
	u.rows = u.rest.count + int(history.count.Rows)
	if whole {
		u.history = history
	}
	r.upload.unpacked = u
	return nil
}
