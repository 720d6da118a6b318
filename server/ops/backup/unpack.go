package backup

import (
	"bufio"
	"errors"
	"io"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/rootkey"
)

// unpacked is a verified upload. Preview, restore and comparison all read the backup, of which nearly all can be
// history, so that is decoded only once.
type unpacked struct {
	// rest is an archive of all rows but the history.
	rest blockStream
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
}

func (u *unpacked) open() (*Reader, error) {
	rest := u.rest
	return NewReader(&rest)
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
	u := &unpacked{rest: blockStream{scratch: archive.scratch}, rolloutSteps: make(map[version]bool)}
	u.header, u.userCreatedMs = in.Header, make(map[string]int64)
	buffer := bufio.NewWriterSize(&u.rest, 256<<10)
	rest, err := NewWriter(buffer, in.Header)
	if err != nil {
		return err
	}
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
		if user, ok := c.(UserRow); ok {
			u.userCreatedMs[user.After.Name] = user.After.CreatedMs
		}
		if h, ok := c.(config.HistoryAdded); ok && isRolloutStep(h.Row) {
			u.rolloutSteps[version{h.Row.Key, h.Row.Revision}] = true
		}
		switch {
		case line.Kind == History && whole:
			err = history.add(run, c.(config.HistoryAdded))
		case line.Kind == History:
		case sealed:
			err = rest.Add(c)
		default:
			err = rest.addLine(line.Kind, line.Row, c)
		}
		if err != nil {
			return err
		}
	}
	rest.Revision, u.revision = in.Revision, in.Revision
	if err := errors.Join(rest.Close(), buffer.Flush(), history.flush()); err != nil {
		return err
	}
	u.hasRequests = in.Counts()[Requests].Rows > 0
	u.rows = int(rest.counts.Total() + history.count.Rows)
	if whole {
		u.history = history
	}
	r.upload.unpacked = u
	return nil
}
