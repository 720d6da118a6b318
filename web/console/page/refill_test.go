package page

import (
	"bytes"
	"net/url"
	"strings"
	"testing"
)

func TestRefillRestoresOnlyTheRefusedForm(t *testing.T) {
	sent := url.Values{
		"revision": {"7"}, "name": {`"><b>`}, "tag": {"x", "y"}, "text": {"a\r\n</textarea>"}, "level": {"2"}, "on": {"1"}, "secret": {"s"},
	}
	form := func(fields string) string {
		return `<form id="f" action="/save"><input type="hidden" name="csrf" value="new"/>` + fields + `</form>`
	}
	for _, c := range []struct{ name, page, want string }{
		{name: "text stays text", page: form(`<input name="name" value="old"/>`), want: form(`<input name="name" value="&#34;&gt;&lt;b&gt;"/>`)},
		{name: "same name twice", page: form(`<input name="tag"/><input name="tag"/>`), want: `value="x"/><input name="tag" value="y"/>`},
		{name: "long text", page: form(`<textarea name="text">old</textarea>`), want: ">a\n&lt;/textarea&gt;</textarea>"},
		{
			name: "selection", page: form(`<select name="level"><option value="1" selected></option><option value="2"></option></select>`),
			want: `<option value="1"></option><option value="2" selected="">`,
		},
		{
			name: "checkboxes", page: form(`<input type="checkbox" name="off" value="1" checked/><input type="checkbox" name="on" value="1"/>`),
			want: `name="off" value="1"/><input type="checkbox" name="on" value="1" checked=""/>`,
		},
		{name: "field outside the form", page: form("") + `<input form="f" name="tag"/>`, want: `value="x"`},
		{name: "fold", page: `<details>` + form(`<input name="tag"/>`), want: `<details open="">`},
		{name: "dialog", page: `<details><dialog>` + form(`<input name="tag"/>`), want: `<details><dialog>`},
		{name: "password", page: form(`<input type="password" name="secret"/>`), want: `name="secret"/>`},
		{name: "same revision", page: form(`<input type="hidden" name="revision" value="7"/><input name="tag"/>`), want: `value="x"`},
		{name: "newer revision", page: form(`<input type="hidden" name="revision" value="8"/><input name="tag"/>`), want: `name="tag"/>`},
		{name: "other action", page: `<form action="/other"><input name="tag"/></form>`, want: `name="tag"/>`},
	} {
		t.Run(c.name, func(t *testing.T) {
			page := bytes.NewBufferString(c.page)
			if err := (&refusal{action: "/save", fields: sent}).refill(page); err != nil {
				t.Fatal(err)
			}
			if !strings.Contains(page.String(), c.want) {
				t.Errorf("page = %s, want it to contain %s", page, c.want)
			}
		})
	}
}
