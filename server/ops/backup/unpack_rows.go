package backup

import (
	"slices"

	"github.com/nacre-server/nacre/server/base/journal"
)

// storedRows has the rows of a backup in a scratch file, except for the history.
type storedRows struct {
	file    *scratch
	batches []block
	count   int

	// The batch that is being collected:
	lines []storedLine
	bytes int
}

// storedLine is a row as JSON, because gob can't tell an empty attribute from a missing one. The content of a configuration is
// kept out of the JSON, where it would take most of the time to decode.
type storedLine struct {
	Line
	Content []byte
}

// add appends a row. `text` is the row's JSON, or nil if the archive doesn't have it in clear text.
func (s *storedRows) add(c journal.Change, text []byte) (err error) {
	kind, row := rowOf(c)
	line := storedLine{Line: Line{Kind: kind, Row: slices.Clone(text)}}
	if r, ok := row.(*configRow); ok {
		line.Row, line.Content, r.Content = nil, r.Content, nil
	}
	if line.Row == nil {
		if line.Row, err = marshal(row); err != nil {
			return err
		}
	}
	s.lines = append(s.lines, line)
	s.count++
	if s.bytes += line.size(); s.bytes < commandBytes {
		return nil
	}
	return s.flush()
}

func (l *storedLine) size() int { return len(l.Row) + len(l.Content) }

func (s *storedRows) flush() error {
	if len(s.lines) == 0 {
		return nil
	}
	b, err := s.file.store(s.lines)
	s.batches = append(s.batches, b)
	s.lines, s.bytes = nil, 0
	return err
}

// each visits the rows in their order, with their numbers, which start at 1, and their sizes in bytes. `visit` may change them.
func (s *storedRows) each(visit func(number, size int, c journal.Change) error) error {
	number := 0
	for _, b := range s.batches {
		var lines []storedLine
		if err := s.file.load(b, &lines); err != nil {
			return err
		}
		for _, line := range lines {
			c, err := decodeClear(line.Kind, line.Row)
			if err != nil {
				return err
			}
			if line.Content != nil {
				*contentField(c) = line.Content
			}
			number++
			if err := visit(number, line.size(), c); err != nil {
				return err
			}
		}
	}
	return nil
}
