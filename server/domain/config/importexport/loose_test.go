package importexport

import (
	"archive/tar"
	"bytes"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/nacre-server/nacre/server/domain/config"
)

func TestToUTF8ConvertsOnlyWhatItRecognizes(t *testing.T) {
	for _, c := range []struct{ name, content, want string }{
		{"GBK", "# \xb6\xcb\xbf\xda\nport: 1", "# 端口\nport: 1"},
		{"GBK with a rare character", "\xd6\xec\xe9\x46\xbb\xf9", "朱镕基"},
		{"UTF-16LE", "\xff\xfea\x00\xef\x7a", "a端"},
		{"UTF-16BE", "\xfe\xff\x00a\xd8\x3d\xde\x00", "a😀"},
		{"UTF-16 without a byte order mark", "a\x00=\x001\x00\n\x00", "a=1\n"},
		{name: "UTF-8 with a byte order mark", content: "\ufeffa"},
		{name: "truncated UTF-16", content: "\xff\xfea\x00b"},
		{name: "UTF-32", content: "\xff\xfe\x00\x00a\x00\x00\x00"},
		{name: "Latin-1", content: "Gr\xf6\xdfe=caf\xe9s"},
		{name: "Latin-1 with two accented letters", content: "CONFIGURA\xc7\xc3O=1"},
		{name: "EUC-KR", content: "name=\xbb\xe7\xbf\xeb\xc0\xda \xbc\xb3\xc1\xa4"},
		{"XML that declares GBK", "<?xml version='1.0' encoding='GBK'?><a encoding='x'>\xb6\xcb\xbf\xda</a>", "<?xml version='1.0' encoding='UTF-8'?><a encoding='x'>端口</a>"},
		{name: "Shift JIS", content: "\x83\x7c\x81\x5b\x83\x67"},
		{name: "UTF-8 and Latin-1", content: "é é caf\xe9s"},
		{name: "UTF-8 and GBK", content: "端口 " + strings.Repeat("\xb6\xcb\xbf\xda", 9)},
	} {
		got, from := ToUTF8([]byte(c.content))
		if c.want == "" && (from != "" || string(got) != c.content) || c.want != "" && string(got) != c.want {
			t.Errorf("%s: %q from %q", c.name, got, from)
		}
	}
}

func TestLooseArchiveAccountsForEveryEntry(t *testing.T) {
	var b bytes.Buffer
	out := tar.NewWriter(&b)
	for _, f := range []file{
		{"..1/g/a", "a"}, {"..1/g/gbk", "\xb6\xcb\xbf\xda"}, {"..data", "->..1"}, {"g", "->..data/g"}, // as Kubernetes mounts them
		{"h/link", "->../g/a"}, {"h/loop", "->loop"}, {"h/up", "->."}, {"h/out", "->../../x"}, {"h/abs", "->/g/a"},
		{"h/a~", "x"}, {"h/a.bak", "x"}, {".git/a", "x"}, {".git/b/c", "x"}, {"README.md", "x"},
	} {
		h := &tar.Header{Name: f.name, Size: int64(len(f.content))}
		if target, ok := strings.CutPrefix(f.content, "->"); ok {
			h.Typeflag, h.Linkname, h.Size = tar.TypeSymlink, target, 0
		}
		if err := out.WriteHeader(h); err != nil {
			t.Fatal(err)
		}
		if _, err := out.Write([]byte(f.content[:h.Size])); err != nil {
			t.Fatal(err)
		}
	}
	if err := out.Close(); err != nil {
		t.Fatal(err)
	}
	a, err := Open(bytes.NewReader(b.Bytes()), int64(b.Len()), Limits{Loose: true})
	if err != nil {
		t.Fatal(err)
	}
	got := make(map[string]string)
	for i, it := range a.Items {
		content, err := a.Content(i)
		if err != nil || config.MD5(content) != it.MD5 {
			t.Errorf("%s: %q, %v", it.Name, content, err)
		}
		got[it.Name.String()] = string(content)
	}
	for _, u := range a.Unrecognized {
		got[u.Item] = "failed"
	}
	for _, i := range a.Ignored {
		got[i.Path] = string(i.Rule)
	}
	want := map[string]string{
		"g/a": "a", "g/gbk": "端口", "h/link": "a", "h/loop": "failed", "h/up": "failed", "h/out": "failed", "h/abs": "failed",
		"..1": "hidden", "..data": "hidden", ".git": "hidden", "h/a~": "editor backup", "h/a.bak": "editor backup", "README.md": "documentation",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}
