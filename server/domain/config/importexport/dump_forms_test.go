package importexport

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"compress/gzip"
	"fmt"
	"io"
	"os"
	"runtime"
	"slices"
	"strings"
	"testing"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/simplifiedchinese"
	"golang.org/x/text/encoding/unicode"

	"github.com/nacre-server/nacre/server/base/charset"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/content/sqldump"
	"github.com/nacre-server/nacre/server/domain/config"
)

func isDumpText(file string) bool { return IsDump("-", strings.NewReader(file), int64(len(file))) }

// The files are the output of pg_dump 15.18 for the schemas of Nacos, nacos-plugin and pig-mesh. Their options are none;
// --inserts --clean --if-exists --create; and --data-only --column-inserts --rows-per-insert=10 --on-conflict-do-nothing
// --quote-all-identifiers --disable-triggers.
func TestOpenDumpReadsPostgres(t *testing.T) {
	const want = "G/a=# 数据库\r\nk:\t'C:\\new' \"$$\"; -- #\n\\.\n\\N\\ map[configTags:blue desc:text type:yaml]|[dev Dev]|G/b=\\N"
	for _, name := range []string{"nacos-copy", "plugin-inserts", "pig-columns"} {
		file, err := os.ReadFile("testdata/" + name + ".sql")
		if err != nil {
			t.Fatal(err)
		}
		clean := string(file)
		gbk, _ := simplifiedchinese.GBK.NewEncoder().String(strings.ReplaceAll(clean, "_encoding = 'UTF8'", "_encoding = 'GBK'"))
		for i, script := range []string{clean, "\ufeff" + strings.ReplaceAll(clean, "\n", "\r\n"), "pg_dump: warning: it's late\n" + clean, gbk} {
			if got := describeDump(script); got != want || !isDumpText(script) || !IsDumpContent([]byte(script)) {
				t.Errorf("%s, form %d: got %q, or it isn't detected", name, i, got)
			}
		}
		for end := 40; end < strings.Index(clean, "dump complete"); end += 7 {
			if got := describeDump(clean[:end]); !strings.HasPrefix(got, "line ") {
				t.Fatalf("%s: the first %d bytes are read as %q", name, end, got)
			}
		}
		if got := describeDump(clean + "DO $$BEGIN DELETE FROM public.config_info; END$$;"); !strings.Contains(got, "not supported") {
			t.Errorf("%s: an added statement gives %q", name, got)
		}
	}
}

func gzipped(text string) string {
	var b strings.Builder
	w := gzip.NewWriter(&b)
	fmt.Fprint(w, text)
	w.Close()
	return b.String()
}

// packings returns a ZIP, a tar and a tar.gz of files, given as pairs of path and content.
func packings(t *testing.T, files ...string) []string {
	var zipped, tarred bytes.Buffer
	z, tw := zip.NewWriter(&zipped), tar.NewWriter(&tarred)
	for file := range slices.Chunk(files, 2) {
		w, err := z.Create(file[0])
		if err != nil {
			t.Fatal(err)
		}
		if err := tw.WriteHeader(&tar.Header{Name: file[0], Size: int64(len(file[1]))}); err != nil {
			t.Fatal(err)
		}
		fmt.Fprint(io.MultiWriter(w, tw), file[1])
	}
	z.Close()
	tw.Close()
	return []string{zipped.String(), tarred.String(), gzipped(tarred.String())}
}

func TestPackedDumpIsNeverAConfiguration(t *testing.T) {
	open := func(file string) (*Archive, error) { return Open(strings.NewReader(file), int64(len(file)), Limits{}) }
	for _, dump := range []string{dumpRow, gzipped(dumpRow)} {
		for i, file := range packings(t, "backup/today", dump, "backup/.DS_Store", "x") {
			if got := describeDump(file); got != "G/a=x" || !isDumpText(file) {
				t.Errorf("packing %d is read as %q, or not detected", i, got)
			}
		}
		for i, file := range packings(t, "g/nacos.sql", dump, "g/app.sql", "CREATE TABLE orders (config_info text);", "g/app.yml", "insert into config_info: no") {
			a, err := open(file)
			if err != nil || isDumpText(file) || len(a.Items) != 2 || len(a.Unrecognized) != 1 || a.Unrecognized[0].Text != DumpText {
				t.Errorf("packing %d with other files: %+v, %v", i, a, err)
			}
		}
	}
	for i, file := range packings(t, "g/a.sql", dumpRow, ".metadata.yml", "metadata:\n- {dataId: a.sql, group: g, type: text}\n") {
		if a, err := open(file); err != nil || isDumpText(file) || len(a.Items) != 1 {
			t.Errorf("export %d: %+v, %v", i, a, err)
		}
	}
	const index = "PGDMP\x01\x0e\x00"
	for i, file := range append(packings(t, "d/toc.dat", index, "d/3369.dat", "anna\thash\tt\n"), index) {
		_, err := open(file)
		if got := describeDump(file); err == nil || !isDumpText(file) || !strings.Contains(got, "pg_restore --file") {
			t.Errorf("archive %d of pg_dump: %q, %v", i, got, err)
		}
	}
}

func TestGarbledDumpIsRefused(t *testing.T) {
	dump := func(content, hashed string) string {
		return fmt.Sprintf("INSERT config_info SET data_id='a', group_id='G', content='%s', md5='%s'", content, config.MD5([]byte(hashed)))
	}
	if got := describeDump(dump("# \u7ed4\ue21a\u5f5b", "# 端口")); !strings.Contains(got, "garbled") {
		t.Errorf("with a private character of Windows: got %q", got)
	}
	for _, c := range []struct {
		content string
		page    encoding.Encoding
	}{
		{"# 数据库配置 \nport: 1", simplifiedchinese.GBK}, // loses bytes
		{"# 配置", simplifiedchinese.GBK},
		{"# 数据库", charmap.CodePage437},
		{"name: café", charmap.CodePage850},
		{"name: café", charmap.Windows1252},
	} {
		garbled, _ := c.page.NewDecoder().String(c.content)
		garbled = strings.ReplaceAll(garbled, "\ufffd", "?")
		if got := describeDump(dump(garbled, c.content)); !strings.Contains(got, "line 1: the content is garbled") {
			t.Errorf("%q in %s: got %q", c.content, c.page, got)
		}
		inGBK, _ := simplifiedchinese.GBK.NewEncoder().String(c.content)
		for _, row := range [][2]string{{c.content, c.content}, {c.content, "before an edit"}, {c.content, inGBK}, {garbled, garbled}} {
			if got := describeDump(dump(row[0], row[1])); got != "G/a="+row[0] {
				t.Errorf("%q with the MD5 of %q: got %q", row[0], row[1], got)
			}
		}
	}
}

// endless repeats a text after a start.
type endless struct{ start, repeated string }

func (e endless) ReadAt(b []byte, at int64) (int, error) {
	for i := range b {
		if n := int(at) + i; n < len(e.start) {
			b[i] = e.start[n]
		} else {
			b[i] = e.repeated[(n-len(e.start))%len(e.repeated)]
		}
	}
	return len(b), nil
}

// readLimited reads a dump whose values may have at most maxValue bytes.
func readLimited(text func() io.Reader, limits Limits, maxValue int) (*Dump, error) {
	o := sqldump.Options{Tables: dumpTables, MaxRows: 100, MaxBytes: maxInMemory, MaxValue: maxValue}
	return readDump(func() (io.Reader, error) { return text(), nil }, o, limits.WithDefaults())
}

func TestHugeValueIsRefusedEarly(t *testing.T) {
	const row = dumpInsert + "('a', 'G', "
	for _, file := range []endless{
		{row + "'", "x"},
		{row + "0x", "78"},
		{row, "'" + strings.Repeat("x", 1000) + "' "},
		{"SET @a = 'x';", "SET @a = CONCAT(@a, @a);"},
		{"SET @a = 'x';", "SET @a = REPLACE(@a, 'x', 'xxxxxxxx');"},
		{"-- PostgreSQL database dump\nCOPY config_info (content) FROM stdin;\n", "x"},
	} {
		_, err := readLimited(func() io.Reader { return io.NewSectionReader(file, 0, 1<<40) }, Limits{}, 1<<20)
		if text := fault.TextOf(dumpFault(err)); !strings.Contains(text, "a value has more than 1048576 bytes") {
			t.Errorf("%.60q: got %s", file, text)
		}
	}
}

func TestLongValueIsNotCopied(t *testing.T) {
	const (
		limit = 32 << 20
		size  = 30 << 20
		row   = "INSERT INTO config_info (data_id, group_id, md5, content) VALUES ('a', 'G', 'edited', "
	)
	for _, c := range [][3]string{{"0x", "78", ");"}, {"'", "é", "');"}} {
		start := row + c[0]
		file := io.MultiReader(io.NewSectionReader(endless{start, c[1]}, 0, int64(len(start))+size), strings.NewReader(c[2]))
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		d, err := readLimited(func() io.Reader { return file }, Limits{MaxContent: 1 << 20}, limit)
		runtime.ReadMemStats(&after)
		if err != nil || len(d.Namespaces) != 1 || len(d.Namespaces[0].Unrecognized) != 1 {
			t.Fatalf("%q: the value wasn't skipped: %v", c, err)
		}
		if allocated := after.TotalAlloc - before.TotalAlloc; allocated > 5*size/2 {
			t.Errorf("%q: a value of %d MiB allocated %d MiB", c, size>>20, allocated>>20)
		}
	}
}

func TestDumpIsReadInItsCharset(t *testing.T) {
	const content = "誠 系统" // in GBK, 誠 ends with the byte of a backslash
	row := dumpInsert + "('a', 'G', '" + content + "誠');\n"
	in := func(e encoding.Encoding, text string) string {
		encoded, err := e.NewEncoder().String(text)
		if err != nil {
			t.Fatal(err)
		}
		return encoded
	}
	gbk, utf16 := in(simplifiedchinese.GBK, row), in(unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM), row)
	const read = "G/a=" + content + "誠"
	for _, c := range []struct {
		name, file string
		named      charset.Encoding
		want       string // the configuration, or a part of the refusal
		asksForIt  bool
	}{
		{name: "declared", file: "/*!40101 SET @A=@@CHARACTER_SET_CLIENT */;\n/*!40101 SET NAMES gbk */;\n" + gbk, want: read},
		{name: "declared Latin-1", file: "SET NAMES latin1;" + dumpInsert + "('a', 'G', 'caf\xe9')", want: "G/a=café"},
		{name: "declared with MySQL's name", file: "SET CHARACTER SET ujis;" + dumpInsert + "('a', 'G', '\xc0\xdc')", want: "G/a=接"},
		{name: "named", file: gbk, named: "gbk", want: read},
		{name: "named UTF-16", file: utf16, named: "utf-16le", want: read},
		{name: "converted to GBK", file: "SET NAMES utf8mb4;" + gbk, named: "gbk", want: read},
		{name: "converted to UTF-8", file: "SET NAMES gbk;" + row, named: charset.UTF8, want: read},
		{name: "declared UTF-8 stays", file: "SET NAMES utf8mb4;" + row, named: "gbk", want: read},
		{name: "mark", file: "\ufeffSET NAMES gbk;" + row, named: "big5", want: read},
		{name: "binary value of another table", file: "SET NAMES gbk; INSERT files VALUES ('\xff ');" + gbk, want: read},
		{name: "not named", file: gbk, want: "line 1 is not valid UTF-8", asksForIt: true},
		{name: "UTF-16 not named", file: utf16, want: "line 1 has a NUL byte", asksForIt: true},
		{name: "invalid", file: "SET NAMES gbk;\n" + dumpInsert + "('a', 'G', '\xff ')", want: "line 2 is not valid GBK", asksForIt: true},
		{name: "two declarations", file: "SET NAMES gbk; SET NAMES utf8;" + dumpInsert + "('a', 'G', 'é')", want: "character set"},
	} {
		t.Run(c.name, func(t *testing.T) {
			d, err := OpenDump(strings.NewReader(c.file), int64(len(c.file)), "", Limits{Encoding: c.named})
			got := fault.TextOf(err)
			if err == nil {
				text, _ := d.Namespaces[0].Content(0)
				got = "G/a=" + string(text)
			}
			isRight := got == c.want || err != nil && strings.Contains(got, c.want)
			if asks := charset.ErrorOf(err) != nil; !isRight || asks != c.asksForIt {
				t.Errorf("the dump is read as %q (asks for an encoding: %t), want %q (%t)", got, asks, c.want, c.asksForIt)
			}
		})
	}
}
