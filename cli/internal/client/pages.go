package client

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"strconv"
)

// MaxPageSize is the maximum page size of lists in the API.
const MaxPageSize = 500

// maxListAttempts is how often AllPages starts to read a list that keeps shrinking.
const maxListAttempts = 10

// AllPages returns the rows of all pages of a list. field is the name of the JSON field with the rows. If the list
// shrinks between two pages, a row may have moved to a page that was already read, so AllPages starts again.
func AllPages[T any](ctx context.Context, c *Client, path string, query url.Values, field string) ([]T, error) {
	all, total, attempts := []T{}, 0, 1
	query.Set("size", strconv.Itoa(MaxPageSize))
	for number, count := 1, 1; number <= count; number++ {
		query.Set("page", strconv.Itoa(number))
		p, err := readPage[T](ctx, c, path, query, field)
		switch {
		case err != nil:
			return nil, err
		case p.total >= total:
			all, total, count = append(all, p.rows...), p.total, p.pages
		case attempts == maxListAttempts:
			return nil, fmt.Errorf("the list of %s at %s changes too often to read it completely; try again", field, c.URL)
		default:
			all, total, attempts, number = all[:0], 0, attempts+1, 0
		}
	}
	return all, nil
}

// OnePage returns the rows of the page that query selects, and the number of pages.
func OnePage[T any](ctx context.Context, c *Client, path string, query url.Values, field string) (rows []T, pages int, err error) {
	p, err := readPage[T](ctx, c, path, query, field)
	return p.rows, p.pages, err
}

// listPage is a page of a list that has total rows on all of its pages.
type listPage[T any] struct {
	rows         []T
	pages, total int
}

func readPage[T any](ctx context.Context, c *Client, path string, query url.Values, field string) (p listPage[T], err error) {
	var page map[string]json.RawMessage
	if err := c.Get(ctx, path, query, &page); err != nil {
		return p, err
	}
	if err := errors.Join(json.Unmarshal(page[field], &p.rows), json.Unmarshal(page["pages"], &p.pages)); err != nil {
		return listPage[T]{}, fmt.Errorf("unexpected response from %s to GET %s: %w", c.URL, path, err)
	}
	_ = json.Unmarshal(page["total"], &p.total) // without it, AllPages doesn't notice changes
	return p, nil
}
