package importexport

import (
	"strings"
	"testing"
	"time"

	"go.yaml.in/yaml/v4"
)

func TestExportFileNameContainsTime(t *testing.T) {
	if got := FileName(time.Date(2024, 1, 2, 3, 4, 5, 0, time.UTC)); got != "nacos_config_export_20240102030405.zip" {
		t.Error(got)
	}
}

func FuzzScalar(f *testing.F) {
	for _, s := range []string{"", "a", "true", "a: b", "\x00", "中", "1", "-", "'", "\"", "\ufffd", "a #b", " a", "!!str", "a\u2028b"} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, s string) {
		s = strings.ToValidUTF8(s, "?")
		var back struct{ K yaml.Node }
		if err := yaml.Unmarshal([]byte("k: "+scalar(s)+"\n"), &back); err != nil {
			t.Fatalf("%q is written %s: %v", s, scalar(s), err)
		}
		if back.K.Value != s || back.K.Tag != "!!str" {
			t.Fatalf("%q is written %s and read %q (%s)", s, scalar(s), back.K.Value, back.K.Tag)
		}
	})
}
