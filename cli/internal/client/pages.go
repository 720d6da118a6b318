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

// AllPages returns the rows of all pages of a list. field is the name of the JSON field with the rows.
func AllPages[T any](ctx context.Context, c *Client, path string, query url.Values, field string) ([]T, error) {
	all := []T{}
	query.Set("size", strconv.Itoa(MaxPageSize))
	for number, count := 1, 1; number <= count; number++ {
		query.Set("page", strconv.Itoa(number))
		rows, pages, err := OnePage[T](ctx, c, path, query, field)
		if err != nil {
			return nil, err
		}
		all, count = append(all, rows...), pages
	}
	return all, nil
}

// OnePage returns the rows of the page that query selects, and the number of pages.
func OnePage[T any](ctx context.Context, c *Client, path string, query url.Values, field string) (rows []T, pages int, err error) {
	var page map[string]json.RawMessage
	if err := c.Get(ctx, path, query, &page); err != nil {
		return nil, 0, err
	}
	if err := errors.Join(json.Unmarshal(page[field], &rows), json.Unmarshal(page["pages"], &pages)); err != nil {
		return nil, 0, fmt.Errorf("unexpected response from %s to GET %s: %w", c.URL, path, err)
	}
	return rows, pages, nil
}
