package paging

import (
	"net/url"
	"slices"
	"strings"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/views/components"
)

// Order is the sort order that the user selected for a list. The query parameter "sort" contains the name of the
// column, prefixed with "-" for descending order.
type Order struct {
	// By is the name of the column, "" for the list's default order.
	By         string
	Descending bool
	path       string
	query      url.Values
}

// OrderOf reads a list's sort order from the request. `path` is the list's path, and q contains its other query
// parameters; OrderOf adds the sort order to q. If the requested column isn't in `columns`, the list keeps its
// default order.
func OrderOf(c *fiber.Ctx, path string, q url.Values, columns ...string) Order {
	by, descending := strings.CutPrefix(c.Query("sort"), "-")
	o := Order{path: path, query: q}
	if slices.Contains(columns, by) {
		o.By, o.Descending = by, descending
		q.Set("sort", o.value(by, descending))
	}
	return o
}

func (o Order) value(by string, descending bool) string {
	if descending {
		return "-" + by
	}
	return by
}

// Value returns the value of the query parameter "sort".
func (o Order) Value() string { return o.value(o.By, o.Descending) }

// Column returns the heading of a column. The heading links to the list sorted by this column. If the list is
// already sorted by this column, the link reverses the order. Columns with numbers start in descending order.
func (o Order) Column(name, text, class string) components.Column {
	c, descending := components.Column{Text: text, Class: class}, class == "number"
	if o.By == name {
		descending = !o.Descending
		if c.Order = "ascending"; o.Descending {
			c.Order = "descending"
		}
	}
	q := url.Values{}
	for name, values := range o.query {
		if name != "page" && values[0] != "" {
			q[name] = values
		}
	}
	q.Set("sort", o.value(name, descending))
	c.Href = o.path + "?" + q.Encode()
	return c
}

// SortBy sorts a list by the column that the user chose. `compare` contains the comparison function for each
// column.
func SortBy[T any](o Order, list []T, compare map[string]func(a, b T) int) {
	f := compare[o.By]
	if f == nil {
		return
	}
	slices.SortStableFunc(list, func(a, b T) int {
		if o.Descending {
			a, b = b, a
		}
		return f(a, b)
	})
}
