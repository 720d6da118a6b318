// Package backup transfers all durable data from one server to another, independently of their storage. It
// defines the archive format, the counts and digests to compare both servers, and the import.
//
// An archive is a gzip file with lines of JSON: a header, one line per row, and a last line with the counts
// and the SHA-256 of everything before it. Nothing is imported from an archive without a valid last line.
// Rows are identified by name, not by server-specific numbers. Sessions, drafts, closed requests and ephemeral
// instances are not included.
package backup

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"hash"
	"io"
	"slices"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
)

// Version is the latest version of the archive format. It adds rows that are encrypted as a whole. Archives without
// a master key have clearVersion.
const (
	Version      = 2
	clearVersion = 1
)

// magic identifies an archive in its first line.
const magic = "everything"

// Header is the first line of an archive.
type Header struct {
	Nacre   string `json:"nacre"`
	Version int    `json:"version"`
	MadeMs  int64  `json:"madeMs"`
	Server  string `json:"server"` // version of the server that wrote it
	// Source is the ID of the server or cluster that wrote it, "" if that is unknown.
	Source string `json:"source,omitempty"`
	// Stale means that the archive has the data of one node during an outage, and may be out of date.
	Stale bool `json:"stale,omitempty"`
	// ExpiredMs is the time before which the history may have only the last versions of each file; see config.Expiry.
	ExpiredMs int64 `json:"expiredMs,omitempty"`
	// RolloutFiles are the configurations whose canaries the archive leaves out, because rollouts had published them.
	RolloutFiles []keyRow `json:"rolloutFiles,omitempty"`
}

// Count is the number of rows of a kind and their digest.
type Count struct {
	Rows   int64  `json:"rows"`
	Digest Digest `json:"digest"`
}

// Counts contains the count of every kind that has rows.
type Counts map[Kind]Count

// Add adds a row.
func (c Counts) Add(k Kind, d Digest) { c[k] = c[k].plus(d) }

func (c Count) plus(d Digest) Count { return Count{c.Rows + 1, c.Digest.Add(d)} }

// Total returns the total number of rows.
func (c Counts) Total() (n int64) {
	for _, one := range c {
		n += one.Rows
	}
	return n
}

// Line is a row in an archive or a request.
type Line struct {
	Kind Kind            `json:"kind"`
	Row  json.RawMessage `json:"row"`
}

type trailer struct {
	End      bool   `json:"end"`
	Revision uint64 `json:"revision"` // of the last change in the archive
	Counts   Counts `json:"counts"`   // digests use times in ms
	SHA256   string `json:"sha256"`
}

// Writer writes an archive. After an error, all further calls return the same error.
type Writer struct {
	// Revision is the revision of the last change. Set it before Close.
	Revision uint64

	zip    *gzip.Writer
	sum    hash.Hash
	counts Counts
	err    error
}

// NewWriter creates a Writer and writes the header to w.
func NewWriter(w io.Writer, h Header) (*Writer, error) {
	zip, err := gzip.NewWriterLevel(w, gzip.BestSpeed)
	if err != nil {
		return nil, err
	}
	a := &Writer{zip: zip, sum: sha256.New(), counts: Counts{}}
	h.Nacre, h.Version = magic, max(h.Version, clearVersion)
	a.line(h)
	return a, a.err
}

func (w *Writer) line(v any) {
	if w.err != nil {
		return
	}
	var text []byte
	if text, w.err = marshal(v); w.err != nil {
		return
	}
	text = append(text, '\n')
	w.sum.Write(text)
	_, w.err = w.zip.Write(text)
}

// Add writes a row, given as a change with only After set.
func (w *Writer) Add(c journal.Change) error {
	kind, row := rowOf(c)
	if row == nil {
		return w.err
	}
	w.line(struct {
		Kind Kind `json:"kind"`
		Row  any  `json:"row"`
	}{kind, row})
	w.counts.Add(kind, DigestOf(c, Milliseconds))
	return w.err
}

// Close writes the last line. It does not close the underlying writer.
func (w *Writer) Close() error {
	w.line(trailer{true, w.Revision, w.counts, hex.EncodeToString(w.sum.Sum(nil))})
	return errors.Join(w.err, w.zip.Close())
}

// maxLine limits the memory needed to read a row.
const maxLine = 256 << 20

// Reader reads an archive row by row.
type Reader struct {
	Header Header
	// Revision is the revision of the last change. It is valid after Next has returned io.EOF.
	Revision uint64

	zip    *gzip.Reader
	in     *bufio.Reader
	raw    *bufio.Reader
	sum    hash.Hash
	counts Counts
	buf    []byte
	ended  bool
	// replaced has the kinds with a text that wasn't UTF-8. Stored archives can have a wrong digest for it.
	replaced map[Kind]bool
}

func corruptError(err error, format string, args ...any) error {
	return fault.Wrap(fault.Invalid, err, format, args...)
}

// NewReader creates a Reader and reads the header of r. If r is not an archive, it returns an Invalid fault that
// describes what r contains instead.
func NewReader(r io.Reader) (*Reader, error) {
	raw := bufio.NewReader(r)
	head, _ := raw.Peek(2)
	switch {
	case string(head) == "PK":
		return nil, fault.New(fault.Invalid, "this is a ZIP file of configurations; import it without --everything")
	case string(head) != "\x1f\x8b":
		return nil, fault.New(fault.Invalid, "not an archive written by nacre export --everything")
	}
	zip, err := gzip.NewReader(raw)
	if err != nil {
		return nil, corruptError(err, "not an archive written by nacre export --everything: %v", err)
	}
	zip.Multistream(false)
	a := &Reader{zip: zip, raw: raw, in: bufio.NewReaderSize(zip, 64<<10), sum: sha256.New(), counts: Counts{}, replaced: map[Kind]bool{}}
	line, err := a.line()
	if err != nil {
		return nil, err
	}
	if json.Unmarshal(line, &a.Header) != nil || a.Header.Nacre != magic {
		return nil, fault.New(fault.Invalid, "not an archive written by nacre export --everything")
	}
	if a.Header.Version < clearVersion || a.Header.Version > Version {
		return nil, fault.New(fault.Invalid, "archive format %d (written by Nacre %.40s) is newer than %d, the latest this version reads; upgrade", a.Header.Version, a.Header.Server, Version).WithCode(codeNewer)
	}
	a.sum.Write(line)
	return a, nil
}

// line returns the next line including its newline. It is valid until the next call.
func (a *Reader) line() ([]byte, error) {
	a.buf = a.buf[:0]
	for {
		part, err := a.in.ReadSlice('\n')
		if len(a.buf)+len(part) > maxLine {
			return nil, fault.New(fault.Invalid, "archive row exceeds %d MiB", maxLine>>20)
		}
		a.buf = append(a.buf, part...)
		switch {
		case err == nil:
			return a.buf, nil
		case errors.Is(err, bufio.ErrBufferFull):
		case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF):
			return nil, corruptError(err, "the archive is truncated after %d rows; export it again", a.counts.Total())
		default:
			return nil, corruptError(err, "the archive is damaged after %d rows: %v; export it again", a.counts.Total(), err)
		}
	}
}

// Next returns the next row, which is valid until the next call. After the last row, it returns io.EOF if the
// archive is intact. Don't make irreversible changes before that. If the archive is damaged, Next returns an
// Invalid fault.
func (a *Reader) Next() (Line, journal.Change, error) {
	if a.ended {
		return Line{}, nil, io.EOF
	}
	text, err := a.line()
	if err != nil {
		return Line{}, nil, err
	}
	if line, c := decodeTextLine(text); c != nil {
		return a.accept(text, line, c)
	}
	var line struct {
		trailer
		Line
	}
	if err := strict(text, &line); err != nil {
		return Line{}, nil, corruptError(err, "invalid archive row %d: %v; export it again", a.counts.Total()+1, err)
	}
	if line.End {
		return Line{}, nil, a.finish(&line.trailer)
	}
	c, err := Decode(line.Kind, line.Row)
	if isNewer(err) && a.isRestIntact() {
		return Line{}, nil, err
	}
	// The row looks as if a newer version of Nacre wrote it, but gzip's checksum doesn't match, so the real cause is
	// damage.
	if isNewer(err) {
		return Line{}, nil, fault.New(fault.Invalid, "the archive is damaged after %d rows; export it again", a.counts.Total())
	}
	if err != nil {
		return Line{}, nil, corruptError(err, "invalid archive row %d: %v; export it again", a.counts.Total()+1, err)
	}
	return a.accept(text, line.Line, c)
}

// isRestIntact reads to the end of the archive, and reports whether gzip's checksum matches.
func (a *Reader) isRestIntact() bool {
	_, err := io.Copy(io.Discard, a.in)
	return err == nil
}

// accept adds a decoded line to the checksums.
func (a *Reader) accept(text []byte, line Line, c journal.Change) (Line, journal.Change, error) {
	a.sum.Write(text)
	if bytes.Contains(line.Row, []byte(replacedByte)) {
		a.replaced[line.Kind] = true
	}
	a.counts.Add(line.Kind, DigestOf(c, Milliseconds))
	return line, c, nil
}

func (a *Reader) finish(e *trailer) error {
	if want := hex.EncodeToString(a.sum.Sum(nil)); e.SHA256 != want {
		return fault.New(fault.Invalid, "the archive is damaged: SHA-256 is %s, expected %.64s; export it again", want, e.SHA256)
	}
	for _, k := range Kinds {
		if e.Counts[k].Rows != a.counts[k].Rows || e.Counts[k] != a.counts[k] && !a.replaced[k] {
			return fault.New(fault.Invalid, "the archive has %d rows of the kind %s, expected %d; export it again", a.counts[k].Rows, k, e.Counts[k].Rows)
		}
	}
	if _, err := a.in.ReadByte(); !errors.Is(err, io.EOF) {
		return corruptError(err, "the end of the archive is damaged; export it again")
	}
	if _, err := a.raw.ReadByte(); !errors.Is(err, io.EOF) {
		return fault.New(fault.Invalid, "unexpected data after the end of the archive")
	}
	a.ended, a.Revision = true, e.Revision
	return io.EOF
}

// Counts returns the counts of the rows read so far.
func (a *Reader) Counts() Counts { return a.counts }

func sorted(list []string) []string { return slices.Sorted(slices.Values(list)) }

// String returns the start of the line, for messages.
func (l Line) String() string {
	return fmt.Sprintf("%s %.80s", l.Kind, bytes.TrimSpace(l.Row))
}
