package mask

import (
	"regexp"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/server/content/format"
)

func TestSecretsInJSONCommentsAreHidden(t *testing.T) {
	for _, marked := range []string{
		`{"pwd": "«a»" /* password: «b» */, "url": "http://h/*"} // token=«c»`,
		"{\"Jwt\": {\n// \"Key\": \"«a»\", // password: «b»\n// Key: «c»\n\"Issuer\": \"me\"}}",
		"{\n// \"Token\": {\n// \"Ttl\": 5,\n// \"Secret\": null,\n// \"Other\": \"«a»\"\n// },\n\"a\": 1}",
		"{\n/*\n * \"passwords\": [\n * \"«a»\"\n * ]\n */}",
		"[{\"name\": \"DB_PASSWORD\",\n// \"value\": \"«a»\",\n\"value\": \"«b»\"}]",
		"{\"pwd\": \"«a»\" // \"«b»\"\n}",
		"{\n// \"pwd\": «{cipher}a»\n// \"db\": \"Server=h;Pwd=«b»;\", the old one\n}",
		"// -----BEGIN PRIVATE KEY-----\n// «/AAA»\n// -----END PRIVATE KEY-----\n{}",
	} {
		checkMarked(t, Default(), Only(format.JSON), marked)
		checkMarked(t, Default(), Either(format.JSON), strings.ReplaceAll(marked, "\n", "\r\n"))
	}
}

func TestJSONSecretsCanBeCommentedOutAndIn(t *testing.T) {
	const text = `{
  "Jwt": {
    "Key": "a777",
    "Pin": 777
  },
  "db": {"host": "a", "pwd": "b777"},
  "mq": {"host": "b", "pwd": "c777"},
  "passwords": ["d777", "e777"],
  "url": "Server=h;Password=f777;"
}`
	for _, style := range []string{"// $1", "/* $1 */"} {
		var h versions
		h.add(format.JSON, text)
		commented, err := h.resolve(format.JSON, regexp.MustCompile(`(?m)^( .*)`).ReplaceAllString(string(Default().Show(h[0])), style), false)
		h.add(format.JSON, commented)
		shown := Default().Show(h[1])
		if err != nil || strings.Contains(string(Plain(shown)), "777") {
			t.Fatalf("%s: shown as %s, %v", style, shown, err)
		}
		active := strings.NewReplacer("// ", "", "/* ", "", " */", "").Replace(string(shown))
		if back, err := h.resolve(format.JSON, active, false); back != text {
			t.Errorf("%s returns as %s, %v", commented, back, err)
		}
	}
}

func TestSecretCannotEndJSONComment(t *testing.T) {
	var h versions
	h.add(format.JSON, `{"pwd": "a*/777"}`)
	if got, err := h.resolve(format.JSON, `{/* "pwd": "((hidden))" */}`, false); err == nil {
		t.Errorf("published %s", got)
	}
}

func FuzzJSONComments(f *testing.F) {
	f.Add(`"a": [{"b": 1}]] } "`)
	f.Add("\"token\": {\n * \"b\":")
	f.Fuzz(func(t *testing.T, comment string) {
		if strings.Contains(comment, "*/") || strings.Contains(comment, "a777") || strings.ToValidUTF8(comment, "") != comment {
			return
		}
		text := "{/*" + comment + "*/\n// \"pwd\": \"a777\",\n\"pwd\": \"a777\"}"
		if shown := Default().Hide(Only(format.JSON), []byte(text)); strings.Contains(string(shown), "a777") {
			t.Errorf("%s is shown as %s", text, shown)
		}
	})
}
