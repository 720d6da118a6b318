// Package paging sorts and paginates the lists in the console.
package paging

import (
	"net/url"
	"strconv"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page"
)

const (
	// PerPage is the number of list rows per page.
	PerPage = 100
	// maxPage is the highest page number accepted in a URL.
	maxPage = 1_000_000
)

// Number returns the page number from a query parameter, starting at 1. Invalid values count as 1.
func Number(c *fiber.Ctx, param string) int {
	n, err := strconv.Atoi(c.Query(param))
	if err != nil || n < 1 || n > maxPage {
		return 1
	}
	return n
}

// LastPage clamps a page number to the last page of a list with `total` rows.
func LastPage(number, total int) int { return min(number, max((total+PerPage-1)/PerPage, 1)) }

// Rows returns the rows of a page. If the page no longer exists because the list has become shorter, it
// returns the last page.
func Rows[T any](all []T, number int) []T {
	from := (LastPage(number, len(all)) - 1) * PerPage
	return all[from:min(from+PerPage, len(all))]
}

// Links returns links to the other pages of a list. The page number is in the query parameter "page".
func Links(r *page.Request, path string, q url.Values, number, total int) components.Pager {
	return links(r, "page", path, q, number, total, false)
}

// OpenLinks is like Links. If `more` is true, `total` is only the number of rows found so far.
func OpenLinks(r *page.Request, path string, q url.Values, number, total int, more bool) components.Pager {
	return links(r, "page", path, q, number, total, more)
}

// ShortLinks is like Links, but returns nil if all rows fit on one page.
func ShortLinks(r *page.Request, path string, q url.Values, number, total int) *components.Pager {
	return ShortLinksOf(r, "page", path, q, number, total)
}

// ShortLinksOf is like ShortLinks, but uses the query parameter `param` for the page number. It is for pages with
// several lists.
func ShortLinksOf(r *page.Request, param, path string, q url.Values, number, total int) *components.Pager {
	if total <= PerPage {
		return nil
	}
	p := links(r, param, path, q, number, total, false)
	return &p
}

func links(r *page.Request, param, path string, q url.Values, number, total int, more bool) components.Pager {
	w, plus := &r.Words.Parts, ""
	if more {
		plus = "+"
	}
	last := LastPage(maxPage, total)
	number = min(number, last)
	p := components.Pager{Words: w, Text: i18n.Fill(w.PageOf, r.Count(number), r.Count(last)+plus)}
	if total > 0 {
		p.Rows = i18n.Fill(w.RowsOf, r.Count((number-1)*PerPage+1), r.Count(min(number*PerPage, total)), r.Count(total)+plus)
	}
	at := func(n int) string {
		q.Set(param, strconv.Itoa(n))
		return path + "?" + q.Encode()
	}
	if number > 1 {
		p.Previous = at(number - 1)
	}
	if number < last {
		p.Next = at(number + 1)
	}
	return p
}
