package settings

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestRereadFindsWhatWouldStopTheNextStart(t *testing.T) {
	path := filepath.Join(t.TempDir(), "nacre.yml")
	write := func(text string) {
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	write("log-level: warn\n")
	s, _, err := Load(Input{Flags: map[string]string{"config": path, "log-format": "json"}})
	if err != nil {
		t.Fatal(err)
	}
	for text, want := range map[string]string{
		"# a comment\nlog-level: warn\n": "[] <nil>",
		"log-level: debug\n":             "[log-level] <nil>",
		"":                               "[log-level] <nil>",
		"log-level: warn\nlog-format: overridden\n": "[log-format] <nil>",
		"log-levle: warn\n":                         "did you mean log-level?",
		"log-level: loud\n":                         `log-level "loud"`,
		"log-level: [\n":                            "must be YAML",
		"tls-cert-file: cert.pem\n":                 "tls-key-file",
	} {
		write(text)
		if got := fmt.Sprint(s.Reread()); !strings.Contains(got, want) {
			t.Errorf("%q: %s, want %s", text, got, want)
		}
	}
}
