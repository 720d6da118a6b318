package repotest

import (
	"bytes"
	"go/format"
	"os"
	"strings"
	"testing"

	"github.com/a-h/templ"
	"github.com/a-h/templ/generator"
	"github.com/a-h/templ/parser/v2"
)

// TestTemplatesMatchGeneratedCode notices an edited template. All other tests see only the code that was generated from it.
func TestTemplatesMatchGeneratedCode(t *testing.T) {
	t.Parallel()
	for _, path := range consoleFiles(t, []string{".templ"}, "views") {
		want, err := generateTemplate(path)
		if err != nil {
			t.Errorf("%s: %v", path, err)
			continue
		}
		got, err := os.ReadFile(strings.TrimSuffix(path, ".templ") + "_templ.go")
		if err != nil || !bytes.Equal(got, want) {
			t.Errorf("the generated code of %s is out of date; run make generate", path)
		}
	}
}

// generateTemplate returns the code that make generate writes for a template.
func generateTemplate(path string) ([]byte, error) {
	file, err := parser.Parse(path)
	if err != nil {
		return nil, err
	}
	var code bytes.Buffer
	if _, err := generator.Generate(file, &code, generator.WithVersion(templ.Version()), generator.WithFileName(path)); err != nil {
		return nil, err
	}
	return format.Source(code.Bytes())
}
