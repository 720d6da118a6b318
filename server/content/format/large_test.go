package format

import (
	"fmt"
	"runtime"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/internal/testutil/race"
	"github.com/nacre-server/nacre/internal/testutil/trials"
)

// largeContent returns 3 MiB of lines, or 1 MiB if the lines are very short. With -short, it returns an eighth.
func largeContent(head string, line func(i int) string, tail string) []byte {
	var b strings.Builder
	b.WriteString(head)
	size := 3 << 20
	if len(line(0)) < 20 {
		size = 1 << 20
	}
	if testing.Short() {
		size /= 8
	}
	for i := 0; b.Len() < size; i++ {
		b.WriteString(line(i))
	}
	b.WriteString(tail)
	return []byte(b.String())
}

// overLimit repeats a piece of YAML until the content exceeds mostWork.
func overLimit(head, piece, tail string) []byte {
	return []byte(head + strings.Repeat(piece, 3<<20/len(piece)) + tail)
}

// TestLargeContentsUseBoundedMemory checks and flattens typical and worst-case contents of each format. A
// quadratic algorithm would not end within await.Limit.
func TestLargeContentsUseBoundedMemory(t *testing.T) {
	if race.Enabled(t) {
		t.Skip("slow with the race detector, and not concurrent")
	}
	for i, c := range []struct {
		name string
		typ  Type
		text []byte
	}{
		{"sections", YAML, largeContent("", func(i int) string {
			return fmt.Sprintf("section%d:\n  host: server-%d.example.com\n  port: %d\n  tags: [a, b]\n", i, i, i)
		}, "")},
		{"one key a line", YAML, largeContent("", func(i int) string { return fmt.Sprintf("k%d: v\n", i) }, "")},
		{"the same key", YAML, largeContent("", func(int) string { return "key: value\n" }, "")},
		{"flow list of short values", YAML, overLimit("[", "a,", "]")},
		{"flow list at the limit", YAML, []byte("[" + strings.Repeat("a,", 499_000) + "]")},
		{"documents at the limit", YAML, []byte(strings.Repeat("---\na: 1\n", 160_000))},
		{"a flow in a flow", YAML, []byte("[" + strings.Repeat("[a,b],", 190_000) + "]")},
		{"open brackets", YAML, overLimit("", "[", "")},
		{"question marks", YAML, overLimit("", "? ", "")},
		{"dashes", YAML, overLimit("", "- ", "")},
		{"documents", YAML, overLimit("", "---\na: 1\n", "")},
		{"aliases", YAML, largeContent("a: &a 1\nb:\n", func(int) string { return "- *a\n" }, "")},
		{"comments", YAML, largeContent("", func(int) string { return "# c\n" }, "a: 1")},
		{"tabs", YAML, overLimit("a: [\n", "\tb,\n", "]")},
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
		if trials.LeavesOut(i) {
			continue
		}
		t.Run(string(c.typ)+": "+c.name, func(t *testing.T) {
			var before, after runtime.MemStats
			runtime.ReadMemStats(&before)
			problems := inTime(t, "Check", func() []Problem { return Check(c.typ, c.text) })
			runtime.ReadMemStats(&after)
			t.Logf("%d MiB allocated, %d problems", (after.TotalAlloc-before.TotalAlloc)>>20, len(problems))
			if c.typ == YAML && c.name != "sections" {
				return // parsing dominates, so Flatten adds nothing
			}
			err := inTime(t, "Flatten", func() error {
				_, err := Flatten(c.typ, c.text)
				return err
			})
			t.Logf("Flatten: %.60v", err)
			if most := uint64(256 * len(c.text)); after.TotalAlloc-before.TotalAlloc > most {
				t.Errorf("allocated %d bytes, want at most %d", after.TotalAlloc-before.TotalAlloc, most)
			}
		})
	}
}

// inTime returns the result of f, or fails if f hangs.
func inTime[V any](t *testing.T, what string, f func() V) V {
	t.Helper()
	result := make(chan V, 1)
	go func() { result <- f() }()
	return await.Receive(t, what, result)
}
