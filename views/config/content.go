package config

import (
	"context"
	"io"
	"strconv"
	"strings"

	"github.com/a-h/templ"

	"github.com/nacre-server/nacre/views/components"
)

// Content is the content tab of a configuration.
type Content struct {
	Head
	// Problem is the reason why an action failed.
	Problem string
	// Lines contains the content, including line endings. It is empty if the content can't be shown.
	Lines []string
	// Language is the type used for syntax highlighting.
	Language string
	// Note explains why the content isn't fully shown.
	Note     string
	Variants []Variant
	// CanCopy reports whether the content may be copied from the page. It is false if Lines is truncated.
	CanCopy bool
	Facts   []components.Fact
	Tags    []Link
	Desc    string
	// Reveal is the form that shows the content's secrets or includes them in a download. It is nil if there are no
	// secrets.
	Reveal *components.Reveal
	// Secrets are the secrets in Lines that the user may reveal.
	Secrets []Secret
}

// Link is a link with a text.
type Link struct{ Href, Text string }

// NotFound is the page of a configuration that doesn't exist.
type NotFound struct {
	Head
	components.Empty
	HistoryHref string
}

// Snippets is the tab with code that reads the configuration.
type Snippets struct {
	Head
	// Ports describes the ports that must be open. PortWarning is a warning about an unusual gRPC port.
	Ports, PortWarning string
	Snippets           []Snippet
}

// Snippet is a code example in one language.
type Snippet struct {
	ID, Title string
	// Install contains the dependency or the command that installs it, "" for none.
	Install, Code, Note string
}

// Secret locates a secret by its offsets in the whole content. Title is the tooltip of the button that reveals it.
type Secret struct {
	Name, Title string
	From, To    int
	Shown       bool
}

// numberedLines renders each line in its own element with the IDs l1, l2 and so on. There is no whitespace
// between them, so that copied text equals the content. Hidden secrets are buttons that reveal them.
func numberedLines(lines []string, secrets []Secret) templ.Component {
	return templ.ComponentFunc(func(_ context.Context, w io.Writer) error {
		start := 0 // offset of the line in the content
		for i, l := range lines {
			id, at := strconv.Itoa(i+1), 0
			var b strings.Builder
			b.WriteString(`<span id="l` + id + `">`)
			for len(secrets) > 0 && secrets[0].From < start+len(l) {
				s := &secrets[0]
				from := max(s.From-start, 0)
				to := max(from, min(s.To-start, len(strings.TrimRight(l, "\r\n"))))
				b.WriteString(templ.EscapeString(l[at:from]))
				if text := templ.EscapeString(l[from:to]); text == "" {
					// An empty line in a multi-line secret.
				} else if s.Shown {
					b.WriteString(`<mark class="secret">` + text + `</mark>`)
				} else {
					b.WriteString(`<button class="secret" form="` + components.RevealForm + `" name="secret" value="` + templ.EscapeString(s.Name) +
						`" title="` + templ.EscapeString(s.Title) + `">` + text + `</button>`)
				}
				if at = to; s.To > start+len(l) {
					break // the secret continues on the next line
				}
				secrets = secrets[1:]
			}
			b.WriteString(templ.EscapeString(l[at:]) + `</span>`)
			start += len(l)
			if _, err := io.WriteString(w, b.String()); err != nil {
				return err
			}
		}
		return nil
	})
}
