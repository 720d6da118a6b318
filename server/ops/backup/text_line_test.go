package backup

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

// textRows are rows of configurations and of the history, with whether they are of the usual form.
var textRows = []struct {
	name, row string
	isUsual   bool
}{
	{name: "plain", row: `{"dataId":"a","content":"x: 1","md5":"m"}`, isUsual: true},
	{name: "empty", row: `{"dataId":"a","content":""}`, isUsual: true},
	{name: "escapes", row: `{"dataId":"a","content":"\n\t\"\\\/\u00e4\ud83d\ude00 配置"}`, isUsual: true},
	{name: "unpaired surrogates", row: `{"dataId":"a","content":"\ud83d\u0041\ude00"}`, isUsual: true},
	{name: "field in a name", row: `{"dataId":",\"content\":\"a","content":"b"}`, isUsual: true},
	{name: "base64", row: `{"dataId":"a","content":{"base64":"AA=="}}`},
	{name: "invalid UTF-8", row: `{"dataId":"a","content":"` + "\xff" + `"}`},
	{name: "control character", row: `{"dataId":"a","content":"` + "\t" + `"}`},
	{name: "invalid escape", row: `{"dataId":"a","content":"\x41"}`},
	{name: "unclosed", row: `{"dataId":"a","content":"b}`},
	{name: "twice", row: `{"dataId":"a","content":"b","Content":""}`},
	{name: "nested", row: `{"content":{"base64":"","content":"b"}}`},
	{name: "unknown field", row: `{"dataId":"a","content":"b","later":1}`},
	{name: "data after the row", row: `{"dataId":"a","content":"b"},"end":true`},
}

// decodeBothWays reports whether decodeTextLine takes a row, and fails the test if the result differs from that of Decode.
func decodeBothWays(t *testing.T, kind Kind, row string) bool {
	t.Helper()
	_, got := decodeTextLine([]byte(string(textLinePrefixes[kind]) + row + "}\n"))
	if got == nil {
		return false
	}
	want, err := Decode(kind, []byte(row))
	if err != nil {
		t.Fatalf("got a %s row, want the error %v", kind, err)
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("%s row (-want +got):\n%s", kind, diff)
	}
	return true
}

func TestTextLinesDecodeLikeOtherLines(t *testing.T) {
	for _, c := range textRows {
		t.Run(c.name, func(t *testing.T) {
			for _, kind := range []Kind{Configs, History} {
				if got := decodeBothWays(t, kind, c.row); got != c.isUsual {
					t.Errorf("%s row decoded as the usual line: got %t, want %t", kind, got, c.isUsual)
				}
			}
		})
	}
}
