package console_test

import (
	"html"
	"net/url"
	"regexp"
)

var (
	inputs   = regexp.MustCompile(`<input type="(hidden|checkbox)" name="([^"]+)" value="([^"]*)"([^>]*)>`)
	textarea = regexp.MustCompile(`(?s)<textarea name="content"[^>]*>\n?(.*?)</textarea>`)
)

// formValues returns the values that a browser would submit for the page's unmodified forms.
func formValues(a answer) url.Values {
	f := url.Values{}
	for _, m := range inputs.FindAllStringSubmatch(a.raw, -1) {
		if m[1] == "hidden" || regexp.MustCompile(`\bchecked\b`).MatchString(m[4]) {
			f.Add(m[2], html.UnescapeString(m[3]))
		}
	}
	if m := textarea.FindStringSubmatch(a.body); m != nil {
		f.Set("content", html.UnescapeString(m[1]))
	}
	return f
}
