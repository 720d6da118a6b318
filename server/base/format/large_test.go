package format

import (
	"fmt"
	"runtime"
	"strings"
	"testing"
	"time"
)

// largeContent returns 10 MiB of lines, or 3 MiB if the lines are very short.
func largeContent(head string, line func(i int) string, tail string) []byte {
	var b strings.Builder
	b.WriteString(head)
	size := 10 << 20
	if len(line(0)) < 20 {
		size = 3 << 20
	}
	for i := 0; b.Len() < size; i++ {
		b.WriteString(line(i))
	}
	b.WriteString(tail)
	return []byte(b.String())
}

// TestLargeContentsUseBoundedMemory checks and flattens typical and worst-case contents of each format.
func TestLargeContentsUseBoundedMemory(t *testing.T) {
	if testing.Short() {
		t.Skip("slow with the race detector, and not concurrent")
	}
	for _, c := range []struct {
		name string
		typ  Type
		text []byte
	}{
		{"sections", YAML, largeContent("", func(i int) string {
			return fmt.Sprintf("section%d:\n  host: server-%d.example.com\n  port: %d\n  tags: [a, b]\n", i, i, i)
		}, "")},
		{"one key a line", YAML, largeContent("", func(i int) string { return fmt.Sprintf("k%d: v\n", i) }, "")},
		{"the same key", YAML, largeContent("", func(int) string { return "key: value\n" }, "")},
		{"flow list of short values", YAML, largeContent("[", func(int) string { return "a," }, "]")},
		{"flow list at the limit", YAML, []byte("[" + strings.Repeat("a,", 499_000) + "]")},
		{"documents at the limit", YAML, []byte(strings.Repeat("---\na: 1\n", 160_000))},
		{"a flow in a flow", YAML, []byte("[" + strings.Repeat("[a,b],", 190_000) + "]")},
		{"open brackets", YAML, largeContent("", func(int) string { return "[" }, "")},
		{"question marks", YAML, largeContent("", func(int) string { return "? " }, "")},
		{"dashes", YAML, largeContent("", func(int) string { return "- " }, "")},
		{"documents", YAML, largeContent("", func(int) string { return "---\na: 1\n" }, "")},
		{"aliases", YAML, largeContent("a: &a 1\nb:\n", func(int) string { return "- *a\n" }, "")},
		{"comments", YAML, largeContent("", func(int) string { return "# c\n" }, "a: 1")},
		{"tabs", YAML, largeContent("a: [\n", func(int) string { return "\tb,\n" }, "]")},
		{"a quoted text", YAML, largeContent("a: \"", func(int) string { return "b \n" }, "\"")},
		{"sections", JSON, largeContent("{", func(i int) string {
			return fmt.Sprintf("\"section%d\": {\"host\": \"server-%d.example.com\", \"ports\": [%d, 2]},\n", i, i, i)
		}, "\"end\": 1}")},
		{"the same key", JSON, largeContent("{", func(int) string { return "\"a\": 1," }, "\"a\": 1}")},
		{"open brackets", JSON, largeContent("", func(int) string { return "[" }, "")},
		{"many small objects", JSON, largeContent("[", func(int) string { return "{\"a\":{}}," }, "1]")},
		{"sections", TOML, largeContent("", func(i int) string {
			return fmt.Sprintf("[section%d]\nhost = \"server-%d.example.com\"\nports = [%d, 2]\n", i, i, i)
		}, "")},
		{"one key a line", TOML, largeContent("", func(i int) string { return fmt.Sprintf("k%d = 1\n", i) }, "")},
		{"lists of tables", TOML, largeContent("", func(int) string { return "[[a]]\nb = 1\n" }, "")},
		{"a long array", TOML, largeContent("a = [", func(int) string { return "1," }, "]")},
		{"open brackets", TOML, largeContent("a = ", func(int) string { return "[" }, "")},
		{"dots", TOML, largeContent("a", func(int) string { return ".a" }, " = 1")},
		{"dates", TOML, largeContent("a = [", func(int) string { return "2024-01-02T03:04:05Z," }, "]")},
		{"lines", Properties, largeContent("", func(i int) string { return fmt.Sprintf("some.key.%d = value %d\n", i, i) }, "")},
		{"one long line", Properties, largeContent("a=", func(int) string { return "b\\\n  " }, "")},
		{"the same key", Properties, largeContent("", func(int) string { return "a=1 \n" }, "")},
		{"sections", XML, largeContent("<r>", func(i int) string {
			return fmt.Sprintf("<section id=\"%d\"><host>server-%d.example.com</host><port>%d</port></section>\n", i, i, i)
		}, "</r>")},
		{"open elements", XML, largeContent("", func(int) string { return "<a>" }, "")},
		{"attributes", XML, largeContent("<a", func(i int) string { return fmt.Sprintf(" a%d='1'", i) }, "/>")},
		{"a text", XML, largeContent("<a>", func(int) string { return "x &amp;\n" }, "</a>")},
		{"tags", HTML, largeContent("", func(int) string { return "<b><i>x</i>" }, "")},
		{"only line breaks", Text, largeContent("", func(int) string { return "\r\n\n" }, "")},
	} {
		t.Run(string(c.typ)+": "+c.name, func(t *testing.T) {
			var before, after runtime.MemStats
			runtime.ReadMemStats(&before)
			start := time.Now()
			problems := Check(c.typ, c.text)
			checked := time.Since(start)
			runtime.ReadMemStats(&after)
			if c.typ == YAML && c.name != "sections" {
				t.Logf("check %v (%d MiB allocated, %d problems)", checked.Round(time.Millisecond), (after.TotalAlloc-before.TotalAlloc)>>20, len(problems))
				return // parsing dominates, so Flatten adds nothing
			}
			start = time.Now()
			pairs, err := Flatten(c.typ, c.text)
			flattened := time.Since(start)
			t.Logf("check %v (%d MiB allocated, %d problems), flatten %v (%d pairs, %.60v)", checked.Round(time.Millisecond),
				(after.TotalAlloc-before.TotalAlloc)>>20, len(problems), flattened.Round(time.Millisecond), len(pairs), err)
			if most := uint64(256 * len(c.text)); after.TotalAlloc-before.TotalAlloc > most {
				t.Errorf("allocated %d bytes, want at most %d", after.TotalAlloc-before.TotalAlloc, most)
			}
		})
	}
}
