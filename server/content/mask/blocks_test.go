package mask

import (
	"encoding/json"
	"encoding/xml"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/pelletier/go-toml/v2"
	"go.yaml.in/yaml/v4"
	"pgregory.net/rapid"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/content/format"
)

// account is a block with a secret. Each secret has the word zebra, which no visible text has.
type account struct {
	name, url, user, password string
	// style selects one of the format's ways to write the block.
	style int
}

var awkwardSecrets = []string{
	"zebra%d", "Xk9]mQ{zebra%d", "a}zebra%d", "a,zebra%d", "a?zebra%d", "it's-zebra%d", `a"zebra%d`, `a\zebra%d`, `zebra%d\`, "a #zebra%d",
	"a: zebra%d", "<a>&zebra%d", "a]]>zebra%d", " zebra%d ", "a\nzebra%d", "a\n  b\nzebra%d\n",
	"*zebra%d", "=zebra%d", "密zebra%d", "a\tzebra%d",
}

// notation writes and reads the accounts of one format, without package format. The accounts are in a block named `root`.
type notation struct {
	write func(root string, all []account) string
	read  func(text string) (map[string]account, error)
}

const styles = 4

var notations = map[format.Type]notation{
	format.YAML:       {writeYAML, readTree(yaml.Unmarshal)},
	format.JSON:       {writeJSON, readTree(json.Unmarshal)},
	format.TOML:       {writeTOML, readTree(toml.Unmarshal)},
	format.XML:        {writeXML, readXML},
	format.Properties: {writeProperties, readProperties},
	format.Text:       {writeText, readText},
}

func readTree(unmarshal func([]byte, any) error) func(string) (map[string]account, error) {
	return func(text string) (map[string]account, error) {
		var tree map[string]map[string]map[string]string
		err := unmarshal([]byte(text), &tree)
		all := make(map[string]account)
		for _, blocks := range tree {
			for name, b := range blocks {
				all[name] = account{name: name, url: b["url"], user: b["user"], password: b["password"]}
			}
		}
		return all, err
	}
}

// yamlValue writes a string without quotes if that gives the same string.
func yamlValue(value string, inFlow bool) string {
	line := "k: " + value
	if inFlow {
		line = "{" + line + "}"
	}
	var read map[string]string
	switch err := yaml.Unmarshal([]byte(line), &read); {
	case err == nil && read["k"] == value:
		return value
	case strings.Contains(value, "\n"):
		return strconv.Quote(value)
	}
	return "'" + strings.ReplaceAll(value, "'", "''") + "'"
}

func writeYAML(root string, all []account) string {
	text := root + ":\n"
	for _, a := range all {
		if a.style == 0 {
			text += fmt.Sprintf("  %s: {url: %s, user: %s, password: %s}\n", a.name, a.url, a.user, yamlValue(a.password, true))
			continue
		}
		indent, password := "\n  "+strings.Repeat("  ", a.style), yamlValue(a.password, false)
		if lines, hasEnd := strings.CutSuffix(a.password, "\n"); strings.Contains(lines, "\n") {
			password = map[bool]string{true: "|", false: "|-"}[hasEnd] + strings.ReplaceAll("\n"+lines, "\n", indent+"  ")
		} else if a.style == 3 {
			password += " # rotated in May"
		}
		text += "  " + a.name + ":" + indent + "url: " + a.url + indent + "user: " + a.user + indent + "password: " + password + "\n"
	}
	return text
}

func writeJSON(root string, all []account) string {
	var blocks []string
	for _, a := range all {
		space := strings.Repeat("\n  ", a.style%2)
		blocks = append(blocks, fmt.Sprintf(`%q: {"url": %q,%s"user": %q,%[3]s"password": %[5]q}`, a.name, a.url, space, a.user, a.password))
	}
	return fmt.Sprintf("{%q: {\n%s\n}}\n", root, strings.Join(blocks, ",\n"))
}

func writeTOML(root string, all []account) string {
	text, tables := "["+root+"]\n", ""
	for _, a := range all {
		password := strconv.Quote(a.password)
		if a.style > 1 && !strings.ContainsAny(a.password, "'\n") {
			password = "'" + a.password + "'"
		} else if a.style > 1 {
			password = "'''\n" + a.password + "'''"
		}
		if a.style%2 == 0 {
			text += fmt.Sprintf("%s = {url = %q, user = %q, password = %s}\n", a.name, a.url, a.user, password)
		} else {
			tables += fmt.Sprintf("[%s.%s]\nurl = %q\nuser = %q\npassword = %s\n", root, a.name, a.url, a.user, password)
		}
	}
	return text + tables
}

func writeXML(root string, all []account) string {
	text := "<" + root + ">\n"
	for _, a := range all {
		escape := func(pairs ...string) string {
			return strings.NewReplacer(append(pairs, "&", "&amp;", "<", "&lt;", "]]>", "]]&gt;")...).Replace(a.password)
		}
		text += fmt.Sprintf("<%s url=%q user=%q", a.name, a.url, a.user)
		switch {
		case a.style == 0:
			text += ` password="` + escape(`"`, "&quot;", "\n", "&#10;", "\t", "&#9;") + `">`
		case a.style == 1:
			text += ` password='` + escape(`'`, "&apos;", "\n", "&#10;", "\t", "&#9;") + `'>`
		case a.style == 2 && strings.Contains(a.password, "zebra") && !strings.Contains(a.password, "]]>"):
			text += "><password><![CDATA[" + a.password + "]]></password>"
		case strings.TrimSpace(a.password) != a.password:
			text += "><password>" + escape(" ", "&#32;", "\n", "&#10;") + "</password>"
		default:
			text += "><password>" + escape() + "</password>"
		}
		text += "</" + a.name + ">\n"
	}
	return text + "</" + root + ">\n"
}

// rawAttribute matches white space in an attribute, which XML reads as a blank although package xml doesn't.
var rawAttribute = regexp.MustCompile(`password=(?:"[^"]*[\n\t]|'[^']*[\n\t])`)

func readXML(text string) (map[string]account, error) {
	if rawAttribute.MatchString(text) {
		return nil, fmt.Errorf("an attribute has a line break or tab")
	}
	var root struct {
		Blocks []struct {
			XMLName   xml.Name
			URL       string `xml:"url,attr"`
			User      string `xml:"user,attr"`
			Attribute string `xml:"password,attr"`
			Element   string `xml:"password"`
		} `xml:",any"`
	}
	err := xml.Unmarshal([]byte(text), &root)
	all := make(map[string]account)
	for _, b := range root.Blocks {
		all[b.XMLName.Local] = account{name: b.XMLName.Local, url: b.URL, user: b.User, password: b.Attribute + b.Element}
	}
	return all, err
}

func writeProperties(root string, all []account) (text string) {
	for _, a := range all {
		separator := []string{"=", " = ", ":", " "}[a.style]
		password := strings.NewReplacer(`\`, `\\`, "\n", "\\n\\\n    ", " ", `\ `).Replace(strings.TrimSuffix(a.password, "\n"))
		if strings.HasSuffix(a.password, "\n") {
			password += `\n`
		}
		if separator == " " && password[0] == '=' {
			password = `\` + password
		}
		for _, pair := range [][2]string{{"url", a.url}, {"user", a.user}, {"password", password}} {
			text += root + "." + a.name + "." + pair[0] + separator + pair[1] + "\n"
		}
	}
	return text
}

var (
	propertyLine   = regexp.MustCompile(`(?m)^\w+\.(\w+)\.(\w+) *[=:]? *((?:\\(?s:.)|.)*)$`)
	propertyEscape = regexp.MustCompile(`\\(?:\n *|u0020|.)`)
	textLine       = regexp.MustCompile(`(?m)^(?:\[\w+ (\w+)\]|(\w+) ?= ?(.*))$`)
)

func readProperties(text string) (map[string]account, error) {
	all := make(map[string]account)
	for _, m := range propertyLine.FindAllStringSubmatch(text, -1) {
		setMember(all, m[1], m[2], propertyEscape.ReplaceAllStringFunc(m[3], func(escape string) string {
			if meaning, ok := map[byte]string{'\n': "", 'n': "\n", 't': "\t", 'u': " "}[escape[1]]; ok {
				return meaning
			}
			return escape[1:]
		}))
	}
	return all, nil
}

func writeText(root string, all []account) (text string) {
	for _, a := range all {
		text += fmt.Sprintf("[%s %s]\nurl%s%s\nuser%[3]s%[5]s\npassword%[3]s%[6]s\n",
			root, a.name, []string{"=", " = "}[a.style%2], a.url, a.user, a.password)
	}
	return text
}

func readText(text string) (map[string]account, error) {
	all, name := make(map[string]account), ""
	for _, m := range textLine.FindAllStringSubmatch(text, -1) {
		if m[1] != "" {
			name = m[1]
		} else {
			setMember(all, name, m[2], m[3])
		}
	}
	return all, nil
}

func setMember(all map[string]account, name, member, value string) {
	a := all[name]
	a.name = name
	*map[string]*string{"url": &a.url, "user": &a.user, "password": &a.password}[member] = value
	all[name] = a
}

// TestSecretsStayWithTheirBlocks edits what a viewer sees. Each password must stay with its block and keep its value, or the publish
// must be refused. Edits that rename nothing must be accepted.
func TestSecretsStayWithTheirBlocks(t *testing.T) {
	for _, typ := range slices.Sorted(maps.Keys(notations)) {
		t.Run(string(typ), func(t *testing.T) {
			rapid.Check(t, func(t *rapid.T) { checkEditOfBlocks(t, typ) })
		})
	}
}

func checkEditOfBlocks(t *rapid.T, typ format.Type) {
	n, secrets := notations[typ], awkwardSecrets
	if typ == format.Text { // it has no escapes
		secrets = secrets[:8]
	}
	style := rapid.IntRange(0, styles-1)
	sharesUser := rapid.Bool().Draw(t, "same user")
	var all []account
	passwords := make(map[string]string) // by URL
	for i, name := range []string{"master", "slave", "archive"}[:rapid.IntRange(2, 3).Draw(t, "blocks")] {
		a := account{name: name, url: fmt.Sprint("host", i), user: fmt.Sprint("user", i), style: style.Draw(t, "style")}
		a.password = fmt.Sprintf(rapid.SampledFrom(secrets).Draw(t, "secret"), i)
		if sharesUser {
			a.user = "root"
		}
		all, passwords[a.url] = append(all, a), a.password
	}
	var h versions
	h.add(typ, n.write("ds", all))
	masked, inEditor := Default().Show(h[0]), rapid.Bool().Draw(t, "in an editor")
	if inEditor {
		masked = Default().Tag(h.edit(typ, string(masked)))
	}
	shown, err := n.read(string(masked))
	if err != nil {
		t.Fatalf("the masked text can't be read: %v\n%s", err, masked)
	}
	for i := range all {
		all[i].password = shown[all[i].name].password
		if rapid.Bool().Draw(t, "reshape") {
			all[i].style = style.Draw(t, "new style")
		}
	}

	all = rapid.Permutation(all).Draw(t, "order")
	root, mustPass, isClear := "ds", true, inEditor || !sharesUser
	edits := []string{"url", "user", "add", "delete", "rename", "move", "swap", "replace", "shift"}
	switch a, b := &all[0], &all[1]; rapid.SampledFrom(edits).Draw(t, "edit") {
	case "url":
		a.url, passwords["host9"] = "host9", passwords[a.url]
	case "user":
		a.user = rapid.SampledFrom([]string{"admin", b.user}).Draw(t, "user")
	case "add":
		all, passwords["host9"] = append(all, account{name: "extra", url: "host9", user: a.user, password: "typed"}), "typed"
	case "delete":
		all = all[1:]
	case "rename":
		a.name, mustPass = "replica", typ != format.Text
	case "move":
		root, mustPass = "db", typ != format.Text
	case "swap":
		a.name, b.name, mustPass = b.name, a.name, isClear
	case "replace":
		b.name, all, mustPass = a.name, all[1:], isClear
	case "shift":
		a.name, b.name, mustPass = "former", a.name, isClear && typ != format.Text
	}
	edited := n.write(root, rapid.Permutation(all).Draw(t, "new order"))
	if inEditor {
		edited = string(Default().Untag(h.edit(typ, edited)))
	}

	got, err := h.resolve(typ, edited, false)
	if err != nil {
		if mustPass || fault.CodeOf(err) != CodeHidden || strings.Contains(err.Error(), "zebra") {
			t.Fatalf("refused: %v\nstored:\n%s\nedited:\n%s", err, h[0].Text, edited)
		}
		return
	}
	want := make(map[string]account)
	for _, a := range all {
		a.password, a.style = passwords[a.url], 0
		want[a.name] = a
	}
	if read, err := n.read(got); err != nil || !maps.Equal(read, want) {
		t.Fatalf("clients read %+v, %v\nwant %+v\nstored:\n%s\nedited:\n%s\npublished:\n%s", read, err, want, h[0].Text, edited, got)
	}
	h.add(typ, got)
	if shown := Default().Show(h[1]); strings.Contains(string(shown), "zebra") {
		t.Fatalf("viewers see a secret:\n%s", shown)
	}
	if again, err := h.resolve(typ, edited, false); again != got {
		t.Fatalf("publishing the text again gives %v\n%s\nwant\n%s", err, again, got)
	}
}
