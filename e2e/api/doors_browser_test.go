package api

import (
	"bytes"
	"cmp"
	"fmt"
	"mime/multipart"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/net/html"

	"github.com/nacre-server/nacre/internal/testutil/await"
)

// browser submits forms as a browser without scripts does. It doesn't validate them, so the server has to.
type browser struct {
	w      *world
	client *http.Client
}

// signIn returns a new browser with the session of a user.
func (w *world) signIn(user string) *browser {
	jar, _ := cookiejar.New(nil) // never fails
	b := &browser{w: w, client: &http.Client{Transport: w.transport, Jar: jar, Timeout: await.Limit}}
	home, err := url.Parse(w.URL)
	if err != nil {
		w.t.Fatal(err)
	}
	if w.sessions[user] == nil {
		f := b.get("/console/login").findForm("/console/login", "", "", false)
		for name, value := range map[string]string{"username": user, "password": password, "back": "/console/account"} {
			f.byName(name)[0].value = value
		}
		if shown := b.submit(f); shown.failed() {
			w.t.Fatalf("login of %s: want a session, got %s", user, shown)
		}
		w.sessions[user] = jar.Cookies(home)
	}
	jar.SetCookies(home, w.sessions[user])
	return b
}

func (b *browser) get(address string) *document {
	return b.load(http.MethodGet, b.w.URL+address, "", nil)
}

func (b *browser) load(method, address, contentType string, body []byte) *document {
	t := b.w.t
	req, err := http.NewRequestWithContext(t.Context(), method, address, bytes.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	req.Header.Set("Accept", "text/html")
	if contentType != "" {
		req.Header.Set("Content-Type", contentType)
	}
	res, err := b.client.Do(req)
	if err != nil {
		t.Fatal(err)
	}
	defer res.Body.Close()
	root, err := html.Parse(res.Body)
	if err != nil {
		t.Fatal(err)
	}
	doc := &document{status: res.StatusCode, address: res.Request.URL, root: root}
	if res.StatusCode == http.StatusInternalServerError {
		t.Errorf("%s %s: want a write or a refusal, got %s", method, address, doc)
	}
	return doc
}

func (b *browser) submit(f *form) *document {
	values := f.values()
	if f.method == http.MethodGet {
		address := *f.address
		address.RawQuery = values.Encode()
		return b.load(http.MethodGet, address.String(), "", nil)
	}
	if !f.isMultipart {
		return b.load(http.MethodPost, f.address.String(), "application/x-www-form-urlencoded", []byte(values.Encode()))
	}
	var body bytes.Buffer // writing to it never fails
	parts := multipart.NewWriter(&body)
	for name, list := range values {
		for _, value := range list {
			_ = parts.WriteField(name, value)
		}
	}
	for name, file := range f.uploads {
		part, _ := parts.CreateFormFile(name, file[0])
		_, _ = part.Write([]byte(file[1]))
	}
	_ = parts.Close()
	return b.load(http.MethodPost, f.address.String(), parts.FormDataContentType(), body.Bytes())
}

// document is a page after all redirects.
type document struct {
	status  int
	address *url.URL
	root    *html.Node
}

func (d *document) String() string {
	shown := d.root
	if main := elements(d.root, "main"); main != nil {
		shown = main[0]
	}
	return fmt.Sprintf("%d %s: %.600s", d.status, d.address.Path, strings.Join(strings.Fields(textOf(shown, " ")), " "))
}

// failed reports whether the page is a refusal, or announces one after a redirect.
func (d *document) failed() bool {
	for n := range d.root.Descendants() {
		if hasClass(n, "toast") && hasClass(n, "bad") {
			return true
		}
	}
	return d.status >= http.StatusBadRequest
}

func (d *document) formActions() (list []string) {
	for _, n := range elements(d.root, "form") {
		list = append(list, attribute(n, "action"))
	}
	return list
}

// findForm returns the first form that the user's button sends to a path, or nil. For the parameters, see step.
func (d *document) findForm(path, with, press string, pressesFilled bool) *form {
	fields := elements(d.root, "input", "select", "textarea", "button")
	for _, n := range elements(d.root, "form") {
		f := &form{isMultipart: attribute(n, "enctype") == "multipart/form-data"}
		var buttons []*html.Node
		for _, field := range fields {
			switch {
			case !belongsTo(field, n), has(field, "disabled"):
			case field.Data == "button" && cmp.Or(attribute(field, "type"), "submit") == "submit":
				buttons = append(buttons, field)
			case field.Data != "button" && attribute(field, "name") != "":
				f.controls = append(f.controls, controlsOf(field)...)
			}
		}
		f.button = chooseButton(buttons, press, pressesFilled)
		if f.button == nil {
			continue
		}
		f.differsFromEnter = press == "" && effectOf(f.button) != effectOf(buttons[0])
		f.method = strings.ToUpper(cmp.Or(attribute(f.button, "formmethod"), attribute(n, "method"), http.MethodGet))
		address, err := d.address.Parse(cmp.Or(attribute(f.button, "formaction"), attribute(n, "action")))
		if err != nil || address.Path != path {
			continue
		}
		f.address = address
		name, value, _ := strings.Cut(with, "=")
		if with == "" || slices.Contains(f.values()[name], value) || address.Query().Get(name) == value {
			return f
		}
	}
	return nil
}

// chooseButton returns the named button, the filled one, or the first, which Enter presses. It returns nil if there is none.
func chooseButton(buttons []*html.Node, press string, pressesFilled bool) *html.Node {
	for _, b := range buttons {
		isNamed := strings.TrimSpace(textOf(b, "")) == press || attribute(b, "name")+"="+attribute(b, "value") == press
		if press != "" && isNamed || press == "" && pressesFilled && hasClass(b, "primary") {
			return b
		}
	}
	if press != "" || buttons == nil {
		return nil
	}
	return buttons[0]
}

func effectOf(button *html.Node) [3]string {
	return [3]string{attribute(button, "name"), attribute(button, "value"), attribute(button, "formaction")}
}

// form is a rendered form with the button that submits it.
type form struct {
	method      string
	address     *url.URL
	isMultipart bool
	controls    []*control
	uploads     map[string][2]string
	button      *html.Node
	// differsFromEnter means that the button sends something else than Enter does.
	differsFromEnter bool
}

// control is a field of a form, or one of the options of a select.
type control struct {
	name, value string
	// kind is "checkbox", "radio" (also for options), or "" for text.
	kind                   string
	isSelected, isEditable bool
}

func controlsOf(n *html.Node) (list []*control) {
	name, kind := attribute(n, "name"), attribute(n, "type")
	switch {
	case n.Data == "select":
		for _, option := range elements(n, "option") {
			c := &control{name: name, value: attribute(option, "value"), kind: "radio", isSelected: has(option, "selected"), isEditable: true}
			if !has(option, "value") {
				c.value = textOf(option, "")
			}
			list = append(list, c)
		}
		if list != nil && !slices.ContainsFunc(list, func(c *control) bool { return c.isSelected }) {
			list[0].isSelected = true
		}
		return list
	case kind == "checkbox", kind == "radio":
		return []*control{{name: name, value: attribute(n, "value"), kind: kind, isSelected: has(n, "checked"), isEditable: true}}
	case kind == "file":
		return nil
	}
	c := &control{name: name, value: attribute(n, "value"), isSelected: true}
	c.isEditable = kind != "hidden" && !has(n, "hidden") && !has(n, "readonly")
	if n.Data == "textarea" {
		c.value = textOf(n, "")
	}
	return []*control{c}
}

var digestInName = regexp.MustCompile(` [0-9a-f]{32}$`)

// withoutDigest returns the part of a field's name that is the same in all worlds.
func withoutDigest(name string) string { return digestInName.ReplaceAllString(name, "") }

func (f *form) byName(name string) []*control {
	return slices.DeleteFunc(slices.Clone(f.controls), func(c *control) bool { return withoutDigest(c.name) != name })
}

// editable returns the controls of a name that the user can change.
func (f *form) editable(name string) []*control {
	return slices.DeleteFunc(f.byName(name), func(c *control) bool { return !c.isEditable })
}

// enter types a text, or selects options.
func (f *form) enter(name, value string) error {
	list := f.editable(name)
	if len(list) == 0 {
		return fmt.Errorf("want a field %q that the user can edit, got %v", name, f.values())
	}
	if list[0].kind == "" {
		list[0].value = value
		return nil
	}
	var choices []string
	isChosen := false
	for _, c := range list {
		c.isSelected = c.value == value || c.kind == "checkbox" && (value == "*" || slices.Contains(strings.Split(value, ","), c.value))
		isChosen = isChosen || c.isSelected
		choices = append(choices, c.value)
	}
	if !isChosen && (value != "" || list[0].kind == "radio") {
		return fmt.Errorf("want the choice %q for %s, got %q", value, name, choices)
	}
	return nil
}

// otherChoice returns a value for `enter` that changes checkboxes, radio buttons or a select. It has none for a text.
func (f *form) otherChoice(name string) (value string, ok bool) {
	list := f.editable(name)
	if list[0].kind == "checkbox" && slices.ContainsFunc(list, func(c *control) bool { return c.isSelected }) {
		return "", true
	}
	for _, c := range list {
		if !c.isSelected {
			return c.value, true
		}
	}
	return "", false
}

func (f *form) values() url.Values {
	values := url.Values{}
	for _, c := range f.controls {
		if c.isSelected {
			values.Add(c.name, c.value)
		}
	}
	if name := attribute(f.button, "name"); name != "" {
		values.Add(name, attribute(f.button, "value"))
	}
	return values
}

func belongsTo(field, form *html.Node) bool {
	if id := attribute(field, "form"); id != "" {
		return id == attribute(form, "id")
	}
	for n := range field.Ancestors() {
		if n == form {
			return true
		}
	}
	return false
}

func elements(root *html.Node, names ...string) (list []*html.Node) {
	for n := range root.Descendants() {
		if n.Type == html.ElementNode && slices.Contains(names, n.Data) {
			list = append(list, n)
		}
	}
	return list
}

func has(n *html.Node, name string) bool {
	return slices.ContainsFunc(n.Attr, func(a html.Attribute) bool { return a.Key == name })
}

func hasClass(n *html.Node, class string) bool {
	return slices.Contains(strings.Fields(attribute(n, "class")), class)
}

func attribute(n *html.Node, name string) string {
	for _, a := range n.Attr {
		if a.Key == name {
			return a.Val
		}
	}
	return ""
}

func textOf(root *html.Node, separator string) string {
	var parts []string
	for n := range root.Descendants() {
		if n.Type == html.TextNode {
			parts = append(parts, n.Data)
		}
	}
	return strings.Join(parts, separator)
}
