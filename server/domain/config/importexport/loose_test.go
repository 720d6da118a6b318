package importexport

import (
	"archive/tar"
	"bytes"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/nacre-server/nacre/server/domain/config"
)

func TestArchiveIsDecodedAsNamed(t *testing.T) {
	const (
		port     = "\xb6\xcb\xbf\xda" // 端口 in GBK
		metadata = "metadata:\n- {dataId: a, group: g}\n"
	)
	loose, gbk := Limits{Loose: true}, Limits{Loose: true, Encoding: "gbk"}
	for _, c := range []struct {
		name   string
		files  []file
		limits Limits
		want   string
	}{
		{name: "mixed", files: []file{{"g/" + port, "端口"}, {"g/系统", port}}, limits: gbk, want: "g/端口=端口|g/系统=端口"},
		{name: "not named", files: []file{{"g/a", "\n" + port}}, limits: loose, want: "line 2 is not valid UTF-8"},
		{name: "name with a backslash byte", files: []file{{"\xd5\x5cg/a", "x"}}, limits: loose, want: "the name is not valid UTF-8"},
		{name: "name in CP437", files: []file{{"g/B\x81ro", "x"}}, limits: Limits{Loose: true, Encoding: "cp437"}, want: "g/Büro=x"},
		{
			name: "UTF-16 beside GBK", files: []file{{"g/a", "x\x00"}, {"g/b", "\xb2\xfa\xc6\xb7"}, {"g/\xb2\xfa\xc6\xb7", "x"}},
			limits: Limits{Loose: true, Encoding: "utf-16le"}, want: "g/a=x|the name is not valid UTF-16LE|line 1 is not valid UTF-8",
		},
		{name: "mark", files: []file{{"g/a", "\ufeffx"}}, limits: loose, want: "g/a=x"},
		{name: "only a mark", files: []file{{"g/a", "\ufeff"}}, limits: loose, want: BlankText},
		{
			name: "export with an added file", files: []file{{"g/a", "\ufeffx"}, {"g/b", "\ufeffx"}, {MetadataFile, metadata}},
			limits: gbk, want: "g/a=\ufeffx|g/b=x",
		},
		{
			name: "metadata in GBK", files: []file{{"g/端口", "x"}, {MetadataFile, "metadata:\n- {dataId: " + port + ", group: g}\n"}},
			limits: gbk, want: "g/端口=x",
		},
		{
			name: "XML", files: []file{{"g/a", "<?xml version='1.0' encoding='GBK'?><a encoding='x'>" + port + "</a>"}},
			limits: gbk, want: "g/a=<?xml version='1.0' encoding='UTF-8'?><a encoding='x'>端口</a>",
		},
		{name: "as in Nacos", files: []file{{"g/a", "\ufeffx"}, {"g/b", "\xff\xfex\x00"}}, want: "g/a=\ufeffx|line 1 is not valid UTF-8"},
	} {
		t.Run(c.name, func(t *testing.T) {
			z := zipOf(t, c.files...)
			a, err := Open(z, z.Size(), c.limits)
			if err != nil {
				t.Fatal(err)
			}
			var all []string
			for i, it := range a.Items {
				content, err := a.Content(i)
				if err != nil || config.MD5(content) != it.MD5 {
					t.Errorf("Content gives %q and %v, want the MD5 %s", content, err, it.MD5)
				}
				all = append(all, it.Name.String()+"="+string(content))
			}
			for _, u := range a.Unrecognized {
				cause, _, _ := strings.Cut(u.Sentence(), ";")
				all = append(all, cause)
			}
			if got := strings.Join(all, "|"); got != c.want {
				t.Errorf("the archive is read as %q, want %q", got, c.want)
			}
		})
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
	a, err := Open(bytes.NewReader(b.Bytes()), int64(b.Len()), Limits{Loose: true, Encoding: "gbk"})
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
