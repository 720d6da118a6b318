package importexport

import (
	"bytes"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/config"
)

func TestParsePolicy(t *testing.T) {
	for word, want := range map[string]config.IfPresent{"": config.Abort, "ABORT": config.Abort, "SKIP": config.Skip, "OVERWRITE": config.Overwrite} {
		if got, err := ParsePolicy(word); err != nil || got != want {
			t.Errorf("%q is %v, %v", word, got, err)
		}
	}
	if _, err := ParsePolicy("NOPE"); fault.KindOf(err) != fault.Invalid {
		t.Errorf("NOPE is %v", err)
	}
}

func FuzzOpen(f *testing.F) {
	for _, files := range [][]file{
		{{"g/a", "x"}}, {{"g/a.yaml", "a: 1"}, {".meta.yml", "g.a~yaml.app=x\r\n"}},
		{{"g/a", "x"}, {".metadata.yml", "metadata:\n- appName: ''\n  dataId: a\n  group: g\n  type: text\n"}}, {},
	} {
		z := zipOf(f, files...)
		b := make([]byte, z.Size())
		z.ReadAt(b, 0)
		f.Add(b)
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		a, err := Open(bytes.NewReader(b), int64(len(b)), Limits{MaxEntries: 1000, MaxUnpacked: 1 << 20, MaxContent: 1 << 16})
		if err != nil {
			if fault.CodeOf(err) == "" {
				t.Fatalf("an error without a code: %v", err)
			}
			return
		}
		for i, it := range a.Items {
			content, err := a.Content(i)
			if err != nil || config.MD5(content) != it.MD5 || !utf8.Valid(content) || IsBlank(content) {
				t.Fatalf("item %v: %v", it.Name, err)
			}
			if strings.Contains(it.DataID, "/") || dots(it.Group) || dots(it.DataID) {
				t.Fatalf("item %v", it.Name)
			}
		}
	})
}

func FuzzMetadata(f *testing.F) {
	f.Add("metadata:\n- appName: app1\n  dataId: a\n  desc: dd\n  group: g\n  type: yaml\n", "g.a.app=x\r\n")
	f.Add("metadata:\n  - {dataId: a, group: g, type: t}\n  - &x\n    dataId: |\n      a\n    group: 'g\n\n      h'\n    type: t\n", "=")
	f.Add("metadata: [{dataId: a, group: g, type: t}]", "")
	f.Fuzz(func(t *testing.T, v2, v1 string) {
		if list, err := ReadMetadata(strings.NewReader(v2)); err == nil {
			for _, a := range list {
				if a.DataID == "" || a.Group == "" || a.Type == "" {
					t.Fatalf("%q gave %+v", v2, a)
				}
			}
		} else if fault.CodeOf(err) != CodeMetadata {
			t.Fatalf("%q gave %v", v2, err)
		}
		if _, err := readMetadataV1(strings.NewReader(v1)); err != nil && fault.CodeOf(err) != CodeMetadata {
			t.Fatalf("%q gave %v", v1, err)
		}
	})
}
