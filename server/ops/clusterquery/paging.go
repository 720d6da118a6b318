package clusterquery

import (
	"context"

	"github.com/nacre-server/nacre/server/base/fault"
)

// maxRows is the maximum number of rows in one response. Rows have a few hundred bytes each, which keeps
// responses below the message size limit.
const maxRows = 500

// source provides the sorted rows of one node, page by page.
type source[T any] struct {
	rows []T
	// more reads the next page; nil if there is none.
	more func() []T
	// missing has the node if it has stopped responding after the first page.
	missing []MissingNode
}

// withInterrupted adds the nodes that stopped responding while their sources were read.
func withInterrupted[T any](missing []MissingNode, sources ...*source[T]) []MissingNode {
	for _, s := range sources {
		missing = JoinMissing(missing, s.missing)
	}
	return missing
}

func (s *source[T]) first() *T {
	if len(s.rows) == 0 && s.more != nil {
		if s.rows = s.more(); len(s.rows) < maxRows {
			s.more = nil
		}
	}
	if len(s.rows) == 0 {
		return nil
	}
	return &s.rows[0]
}

// pageOf merges sorted sources and returns one page of the result.
func pageOf[T any](sources []*source[T], less func(a, b *T) bool, page, size int) []T {
	from := max(page-1, 0) * size
	var out []T
	for n := 0; len(out) < size; n++ {
		var best *source[T]
		for _, s := range sources {
			if s.first() != nil && (best == nil || less(s.first(), best.first())) {
				best = s
			}
		}
		if best == nil {
			break
		}
		if n >= from {
			out = append(out, *best.first())
		}
		best.rows = best.rows[1:]
	}
	return out
}

// rowsPerNode returns how many rows each node must return initially for a page of the merged rows.
func rowsPerNode(page, size int) int { return min(max(page, 1)*min(size, maxRows), maxRows) }

// pageRequest is a request for a page of rows.
type pageRequest[Q any] struct {
	Of   Q   `json:"of"`
	Page int `json:"page"`
	Size int `json:"size"`
}

// remainingRows returns a source for the rows of a node. If the first page is full, the source fetches further
// pages of maxRows rows on demand. If the node stops responding, the source ends early; see withInterrupted.
func remainingRows[Q, A, T any](ctx context.Context, f *Fanout, q *Question[pageRequest[Q], A], node string, query Q, first []T, rows func(Member, *A) []T, m Member) *source[T] {
	s := &source[T]{rows: first}
	if len(first) < maxRows {
		return s
	}
	at := 1
	s.more = func() []T {
		at++
		a, err := AskOne(ctx, f, q, node, pageRequest[Q]{query, at, maxRows})
		if err != nil {
			s.missing = []MissingNode{{m, fault.TextOf(err)}}
			return nil
		}
		return rows(m, &a)
	}
	return s
}
