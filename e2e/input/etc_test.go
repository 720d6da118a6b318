package input

import (
	"crypto/md5"
	"encoding/hex"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/cli"
	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/config/importexport"
)

// wantedFiles is the number of input files. If /etc has fewer, files of installed packages fill the gap.
const wantedFiles = 1000

// snapshot copies the machine's configuration files, so that nothing changes under a test. It leaves out links,
// which lead to the live system.
func snapshot(t *testing.T) (dir string) {
	t.Helper()
	dir = t.TempDir()
	n := 0
	if err := filepath.WalkDir("/etc", func(p string, d fs.DirEntry, err error) error {
		if err != nil {
			return nil // skip unreadable folders
		}
		// Leave out private files, so that root tests the same ones as other users.
		if info, err := d.Info(); err != nil || info.Mode()&0o004 == 0 {
			if d.IsDir() {
				return fs.SkipDir
			}
			return nil
		}
		to := filepath.Join(dir, strings.TrimPrefix(p, "/etc"))
		if d.Type().IsRegular() && copyFile(p, to) {
			n++
		}
		return nil
	}); err != nil {
		t.Fatal(err)
	}
	etc := n
	for _, top := range []string{"/usr/lib", "/usr/share"} {
		if err := filepath.WalkDir(top, func(p string, d fs.DirEntry, err error) error {
			if n >= wantedFiles {
				return fs.SkipAll
			}
			if err == nil && d.IsDir() && strings.Contains(d.Name(), "sdk") {
				return fs.SkipDir // thousands of files of one kind
			}
			if err != nil || !d.Type().IsRegular() {
				return nil
			}
			if info, err := d.Info(); err == nil && info.Size() < 1<<20 && looksLikeConfiguration(p) && copyFile(p, filepath.Join(dir, p)) {
				n++
			}
			return nil
		}); err != nil {
			t.Fatal(err)
		}
	}
	t.Logf("%d files of /etc, %d files of installed packages", etc, n-etc)
	return dir
}

// oddities are unusual files that not every machine has.
var oddities = tree{
	"odd/bom":                "key=\ufeffvalue\n",
	"odd/crlf":               "a=1\r\nb=2\r\n",
	"odd/cr":                 "a=1\rb=2\r",
	"odd/no end of line":     "a=1",
	"odd/nul":                "a\x00b\x00",
	"odd/control":            "\x01\x02\x1b[31m\x7f\u0085\u2028\u2029",
	"odd/long line":          strings.Repeat("0123456789", 100_000),
	"odd/html":               "<a href=\"x\">&amp;</a>",
	"odd/percent":            "100%+%2B%zz&=;",
	"odd/emoji \U0001F600":   "\U0001F600\U00010FFFF",
	"odd/trailing blanks":    "a  \n\n\n",
	"odd/only a replacement": "\ufffd",
	"odd/a:b":                "a colon in the name",
	"odd/=a:b":               "a name with the mark",
	"odd/\xff\xfe":           "a name that is no text",
	"odd/cut utf-16":         "a\x00b",
	"odd/latin-1":            "caf\xe9",
	"odd/cut":                "a\xe4\xb8",
	"odd/surrogate":          "\xed\xa0\x80",
	"odd/blank":              " \t\r\n",
	"odd/empty":              "",
}

func looksLikeConfiguration(path string) bool {
	return slices.Contains([]string{".conf", ".service", ".socket", ".timer", ".target", ".rules", ".ini", ".cnf", ".cfg", ".properties", ".xml", ".yml", ".yaml", ".json", ".toml", ".desktop", ".pc"}, filepath.Ext(path))
}

func copyFile(from, to string) bool {
	b, err := os.ReadFile(from)
	return err == nil && os.MkdirAll(filepath.Dir(to), 0o755) == nil && os.WriteFile(to, b, 0o644) == nil
}

func md5Hex(s string) string {
	sum := md5.Sum([]byte(s))
	return hex.EncodeToString(sum[:])
}

func TestEtcFilesRoundTrip(t *testing.T) {
	t.Parallel()
	s := servertest.Start(t)
	dir := snapshot(t)
	oddities.write(t, dir)
	layout := importexport.Layout{RootGroup: resource.DefaultGroup}
	all := readTree(t, dir)
	all.dropAltered(t, dir)
	files := importable(all, layout)
	if len(files) < 100 {
		t.Fatalf("this machine has only %d text files", len(files))
	}
	t.Logf("%d files, %d of them can be configurations", len(all), len(files))

	must(t, s, "import", dir, "--namespace", "etc", "--create-namespace", "--dry-run")
	if n := stateOf(t, s).Writes.Published; n != 0 {
		t.Fatalf("the dry run published %d configurations", n)
	}
	out := must(t, s, "import", dir, "--namespace", "etc", "--create-namespace")
	if n := number(t, out, "result", "created"); n != len(files) {
		t.Errorf("%d configurations were created, of %d files", n, len(files))
	}
	if n := number(t, out, "result", "invalid"); n != len(all)-len(files) {
		t.Errorf("%d were left out, of %d files", n, len(all)-len(files))
	}
	checkServed(t, s, "etc", files, layout)

	before := stateOf(t, s)
	out = must(t, s, "import", dir, "--namespace", "etc", "--policy", "overwrite")
	if n := number(t, out, "result", "same"); n != len(files) || stateOf(t, s).Revision != before.Revision {
		t.Errorf("the second import: %d the same, revision %d became %d", n, before.Revision, stateOf(t, s).Revision)
	}

	told := poll(t, s, "etc", files, layout)
	changed := change(t, dir, files)
	code, out, stderr := nacre(t, s, "import", dir, "--namespace", "etc")
	if n := number(t, out, "", "conflict"); code != cli.ExitFail || n != len(changed) || !strings.Contains(stderr, "--policy") || stateOf(t, s).Revision != before.Revision {
		t.Errorf("without a policy: exit code %d, %d conflicts, %s", code, n, stderr)
	}
	out = must(t, s, "import", dir, "--namespace", "etc", "--policy", "overwrite")
	if n := number(t, out, "result", "updated"); n != len(changed) {
		t.Errorf("%d were updated, %d were changed", n, len(changed))
	}
	checkPollResponse(t, told, changed, layout)
	checkServed(t, s, "etc", files, layout)

	to := t.TempDir()
	out = must(t, s, "export", "--namespace", "etc", "--out", to)
	if n := number(t, out, "", "written"); n != len(files) {
		t.Errorf("%d files were written of %d", n, len(files))
	}
	compare(t, files, readTree(t, to))

	// Repeat the round trip through a ZIP archive and another namespace.
	zip := filepath.Join(t.TempDir(), "etc.zip")
	must(t, s, "export", "--namespace", "etc", "--out", zip)
	must(t, s, "import", zip, "--namespace", "etc2", "--create-namespace")
	to = t.TempDir()
	must(t, s, "export", "--namespace", "etc2", "--out", to)
	compare(t, files, readTree(t, to))
}

// change modifies every 20th file, both on disk in dir and in the `files` map, and returns the modified paths.
func change(t *testing.T, dir string, files tree) []string {
	t.Helper()
	var paths []string
	for p := range files {
		paths = append(paths, p)
	}
	slices.Sort(paths)
	var changed []string
	for i, p := range paths {
		if i%20 != 7 {
			continue
		}
		files[p] += "\n# changed: äöü 文 \U0001F600\r\n"
		changed = append(changed, p)
		if err := os.WriteFile(filepath.Join(dir, p), []byte(files[p]), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	return changed
}

// checkPollResponse waits for the long poll response and checks that it names one of the changed files.
func checkPollResponse(t *testing.T, told <-chan string, changed []string, layout importexport.Layout) {
	t.Helper()
	answer := await.Receive(t, "the response to the poll", told)
	line, err := url.QueryUnescape(strings.TrimSuffix(answer, "\n"))
	words := strings.Split(strings.TrimSuffix(line, "\x01"), "\x02")
	if err != nil || len(words) != 3 {
		t.Fatalf("the poll was answered %q", answer)
	}
	if p := layout.Path(importexport.Name{Group: words[1], DataID: words[0]}); !slices.Contains(changed, p) {
		t.Errorf("the poll returned %q, which did not change", p)
	}
}
