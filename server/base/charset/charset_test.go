package charset

import (
	"io"
	"strings"
	"testing"
	"testing/iotest"
)

func TestDecode(t *testing.T) {
	for _, c := range []struct {
		name, file string
		named      Encoding
		want       string
		refusal    string
	}{
		{name: "UTF-8", file: "a: 系统\r\n", want: "a: 系统\r\n"},
		{name: "empty"},
		{name: "only a mark", file: "\xff\xfe"},
		{name: "UTF-8 with a mark", file: "\ufeffa\ufeff", want: "a\ufeff"},
		{name: "two marks", file: "\xff\xfe\xff\xfea\x00", want: "a"},
		{name: "UTF-16LE", file: "\xff\xfea\x00\xef\x7a", want: "a端"},
		{name: "UTF-16BE", file: "\xfe\xff\x00a\xd8\x3d\xde\x00", want: "a😀"},
		{name: "a mark wins", file: "\ufeff系统", named: "gbk", want: "系统"},
		{name: "GBK that is also UTF-8", file: "\xcf\xb5\xcd\xb3", named: "gbk", want: "系统"},
		{name: "EUC-JP", file: "\xc0\xdc\xc2\xb3", named: "euc-jp", want: "接続"},
		{name: "CP437", file: "B\x81ro", named: "cp437", want: "Büro"},
		{name: "named UTF-16", file: "a\x00\n\x00", named: "utf-16le", want: "a\n"},
		{name: "U+FFFD in UTF-8", file: "\ufffd", want: "\ufffd"},
		{name: "U+FFFD in UTF-16", file: "\xff\xfe\xfd\xff", want: "\ufffd"},
		{name: "U+FFFD in GB18030", file: "\x84\x31\xa4\x37", named: "gb18030", want: "\ufffd"},
		{name: "NUL in named UTF-8", file: "a\x00", named: UTF8, want: "a\x00"},
		{name: "GBK without its name", file: "a\n\xb6\xcb", refusal: "line 2 is not valid UTF-8"},
		{name: "invalid GBK", file: strings.Repeat("\xb6\xcb\n", 5000) + "\xff\xfd", named: "gbk", refusal: "line 5001 is not valid GBK"},
		{name: "invalid after a mark", file: "\ufeff\xe9", named: "latin1", refusal: "line 1 is not valid UTF-8"},
		{name: "truncated UTF-16", file: "\xff\xfe\n\x00b", refusal: "line 2 is not valid UTF-16LE"},
		{name: "half a surrogate pair", file: "\xff\xfe\x3d\xd8a\x00", refusal: "line 1 is not valid UTF-16LE"},
		{name: "UTF-16 without a mark", file: "a\x00=\x00", refusal: "line 1 has a NUL byte"},
		{name: "UTF-16 named GBK", file: "a\x00=\x00", named: "gbk", refusal: "line 1 has a NUL byte"},
		{name: "UTF-32", file: "\xff\xfe\x00\x00a\x00\x00\x00", want: "a"},
		{name: "UTF-32BE", file: "\x00\x00\xfe\xff\x00\x00\x00a", want: "a"},
		{name: "NUL in UTF-16", file: "\xff\xfea\x00\x00\x00", named: UTF8, refusal: "line 1 has a NUL byte"},
		{name: "invalid GBK like a mark", file: "\xff\xff", named: "gbk", refusal: "line 1 is not valid GBK"},
	} {
		t.Run(c.name, func(t *testing.T) {
			got, err := c.named.Decode([]byte(c.file))
			refusal := ""
			if err != nil {
				refusal = ErrorOf(err).Error()
			}
			if string(got) != c.want || refusal != c.refusal {
				t.Errorf("Decode gives %q and the error %q, want %q and %q", got, refusal, c.want, c.refusal)
			}
			streamed, err := io.ReadAll(c.named.Reader(iotest.OneByteReader(strings.NewReader(c.file))))
			if want := c.named.Convert([]byte(c.file)); err != nil || string(streamed) != string(want) {
				t.Errorf("Reader gives %.40q and %v, want %.40q as from Convert", streamed, err, want)
			}
		})
	}
}

func TestNamed(t *testing.T) {
	for name, want := range map[string]Encoding{" GBK ": "gbk", "UTF8": UTF8, "cp936": "cp936"} {
		if got, err := Named(name); got != want || err != nil {
			t.Errorf("Named(%q) gives %q and %v, want %q", name, got, err, want)
		}
	}
	for _, name := range []string{"", "ansi", "utf-32", "iso-2022-kr", "replacement", "x-user-defined"} {
		if _, err := Named(name); err == nil || !strings.Contains(err.Error(), Examples) {
			t.Errorf("Named(%q) gives the error %v, want one with examples", name, err)
		}
	}
}
