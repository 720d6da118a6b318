package components

import (
	"context"
	"io"
	"strings"

	"github.com/a-h/templ"
)

// CurrentPage returns the aria-current attribute for the link to the current page, or nil for other links.
func CurrentPage(is bool) templ.Attributes { return current(is, "page") }

// CurrentItem returns the aria-current attribute for the selected item of a group, or nil for other items.
func CurrentItem(is bool) templ.Attributes { return current(is, "true") }

func current(is bool, kind string) templ.Attributes {
	if !is {
		return nil
	}
	return templ.Attributes{"aria-current": kind}
}

func (f Field) attributes() templ.Attributes {
	a := templ.Attributes{}
	for name, value := range map[string]string{
		"autocomplete": f.Autocomplete, "pattern": f.Pattern, "placeholder": f.Placeholder, "maxlength": f.MaxLength, "aria-describedby": f.describedBy(),
	} {
		if value != "" {
			a[name] = value
		}
	}
	if len(f.Suggestions) > 0 {
		a["list"] = f.Name + "-list"
	}
	if f.Error != "" {
		a["aria-invalid"] = "true"
	}
	return a
}

func (e Empty) attributes() templ.Attributes {
	if !e.Creates {
		return nil
	}
	return templ.Attributes{"data-verb": "c"}
}

// before and after return the text before and after the placeholder %s.
func before(text string) string { head, _, _ := strings.Cut(text, "%s"); return head }
func after(text string) string  { _, tail, _ := strings.Cut(text, "%s"); return tail }

// attributes lets a tap focus a row that takes comments, which shows its link.
func (r DiffRow) attributes() templ.Attributes {
	if r.CommentHref == "" {
		return nil
	}
	return templ.Attributes{"tabindex": "-1"}
}

func unifiedSide(r DiffRow) []Span {
	if r.Op == "add" {
		return r.Right
	}
	return r.Left
}

// Text renders the content of a textarea. It adds a line break at the start, because browsers ignore the
// first line break in a textarea.
func Text(value string) templ.Component {
	return templ.ComponentFunc(func(_ context.Context, w io.Writer) error {
		_, err := io.WriteString(w, "\n"+templ.EscapeString(value))
		return err
	})
}
