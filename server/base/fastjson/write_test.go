package fastjson

import (
	"bytes"
	"encoding/json"
	"strings"
	"testing"

	"pgregory.net/rapid"
)

func TestAppendUTF8RoundTrips(t *testing.T) {
	for _, text := range []string{
		"", "a", "1234567", "12345678", "123456789", `"`, `\`, "\n", "1234567\n", "12345678\n", "a\x00b\x1fc\x7f", "key: \"wert\"\r\n\tx: \\y\n",
		"文字 und é", "\u2028\u2029", strings.Repeat("x", 1000) + "\n" + strings.Repeat("é\"", 500), "\xef\xbb\xbfbom", " !#[]~",
	} {
		checkRoundTrip(t, text)
	}
	rapid.Check(t, func(t *rapid.T) {
		checkRoundTrip(t, rapid.StringOf(rapid.OneOf(rapid.Rune(), rapid.RuneFrom([]rune("\"\\\n\r\t\x00\x1f !#[]ab")))).Draw(t, "text"))
	})
}

func checkRoundTrip(t interface {
	Helper()
	Fatalf(string, ...any)
}, text string) {
	t.Helper()
	got := AppendUTF8([]byte("before"), []byte(text))
	quoted, ok := bytes.CutPrefix(got, []byte("before"))
	if !ok || !json.Valid(quoted) {
		t.Fatalf("%q encodes to %s", text, got)
	}
	var back string
	if err := json.Unmarshal(quoted, &back); err != nil || back != text {
		t.Fatalf("%q encodes to %s and decodes to %q (%v)", text, quoted, back, err)
	}
}

func FuzzAppendString(f *testing.F) {
	for _, s := range []string{"", "plain", "a\"b\\c", "\x00\x1f\n\r\t", "ümläut 中文 🐚", "\xff\xc3", "</script>\u2028"} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, text string) {
		valid := strings.ToValidUTF8(text, "\uFFFD")
		checkRoundTrip(t, valid)
		if got := AppendString(nil, text); string(got) != string(AppendUTF8(nil, []byte(valid))) {
			t.Fatalf("%q encodes to %s", text, got)
		}
	})
}

func BenchmarkJSONString(b *testing.B) {
	for name, text := range map[string]string{
		"random letters": strings.Repeat("abcdefgh01234567", 64),
		"yaml":           strings.Repeat("server:\n  port: 8080\n  name: \"shop\"\n", 28),
	} {
		b.Run(name, func(b *testing.B) {
			buf, in := make([]byte, 0, 4096), []byte(text)
			b.SetBytes(int64(len(in)))
			for b.Loop() {
				buf = AppendUTF8(buf[:0], in)
			}
		})
	}
}
