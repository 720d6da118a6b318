package ops_test

import (
	"archive/zip"
	"bytes"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/nacre-server/nacre/internal/testutil/race"
	"github.com/nacre-server/nacre/server/base/charset"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/importexport"
	"github.com/nacre-server/nacre/server/ops"
)

func TestImportReport(t *testing.T) {
	const notUTF8 = "line 1 is not valid UTF-8; convert it to UTF-8, or import the archive in the console and name its encoding"
	v1 := []file{{"gza/a.yaml", "a: 1\n"}, {"gzb/b", "plain 文"}, {".meta.yml", "gza.a~yaml.app=app1\r\n"}}
	v2 := []file{{"c/c", "{}"}, {"c/extra", "x"}, {"top", "y"}, {".metadata.yml", "metadata:\n- appName: app2\n  dataId: c\n  desc: d\n  group: c\n  type: json\n- appName: null\n  dataId: missing\n  desc: null\n  group: c\n  type: text\n"}}
	for _, c := range []struct {
		name   string
		there  []string // group/dataId of existing configurations
		files  []file
		policy string
		want   importexport.Report
	}{
		{name: "the first metadata form", files: v1, want: importexport.Report{Succeeded: 2}},
		{name: "no metadata", files: v1[:2], want: importexport.Report{Succeeded: 2}},
		{name: "the second metadata form, with parts that don't fit together", files: v2, want: importexport.Report{Succeeded: 1, Unrecognized: []importexport.Unrecognized{
			{Item: "top", Reason: importexport.NotTwoParts}, {Item: "c/extra", Reason: importexport.NotInMetadata}, {Item: "c/missing", Reason: importexport.NotInFile},
		}}},
		{name: "abort stops at the first that exists", there: []string{"gzb/b"}, files: append(v1[:2:2], file{"gzc/c", "c"}, file{"gzd/d", "d"}),
			want: importexport.Report{Succeeded: 1, Failed: []importexport.Failure{{Name: importexport.Name{Group: "gzb", DataID: "b"}}}, Skipped: []importexport.Name{{Group: "gzc", DataID: "c"}, {Group: "gzd", DataID: "d"}}}},
		{name: "skip leaves what exists", there: []string{"gza/a.yaml"}, files: v1, policy: "SKIP",
			want: importexport.Report{Succeeded: 1, Skipped: []importexport.Name{{Group: "gza", DataID: "a.yaml"}}}},
		{name: "overwrite replaces what exists", there: []string{"gza/a.yaml"}, files: v1, policy: "OVERWRITE", want: importexport.Report{Succeeded: 2}},
		{name: "of several metadata the first counts", files: append(v1[:3:3], file{".metadata.yml", "x"}, file{"g/.meta.yml", "x"}),
			want: importexport.Report{Succeeded: 2, Unrecognized: []importexport.Unrecognized{{Item: ".metadata.yml", Reason: importexport.OtherMetadata}, {Item: "g/.meta.yml", Reason: importexport.OtherMetadata}}}},
		{name: "nested paths, and absolute ones, which unzip takes as relative, too", files: []file{{"g/a", "x"}, {"g/sub/b", "x"}, {"/g/b", "x"}, {"/abs", "x"}, {"g//x", "x"}},
			want: importexport.Report{Succeeded: 3, Unrecognized: []importexport.Unrecognized{{Item: "g/sub/b", Reason: importexport.NotTwoParts}, {Item: "abs", Reason: importexport.NotTwoParts}}}},
		{name: "paths that lead out", files: []file{{"g/a", "x"}, {"../a", "x"}, {"g/..", "x"}, {"../../etc/x", "x"}, {`..\b`, "x"}},
			want: importexport.Report{Succeeded: 1, Unrecognized: []importexport.Unrecognized{
				{Item: "../../etc/x", Reason: importexport.NotTwoParts},
				{Item: "../a", Reason: importexport.Illegal, Text: "'.' and '..' are not valid names"}, {Item: "g/..", Reason: importexport.Illegal, Text: "'.' and '..' are not valid names"},
				{Item: "../b", Reason: importexport.Illegal, Text: "'.' and '..' are not valid names"},
			}}},
		{name: "blank, binary and illegal entries", files: []file{{"g/a", "x"}, {"g/blank", " \n"}, {"g/bin", "a\xff\xfe"}, {"g/cut", "a\xe4\xb8"}, {"g/a b", "x"}},
			want: importexport.Report{Succeeded: 1, Unrecognized: []importexport.Unrecognized{
				{Item: "g/blank", Reason: importexport.Illegal, Text: "blank content"},
				{Item: "g/bin", Reason: importexport.Illegal, Text: notUTF8, Undecodable: &charset.Error{Line: 1, As: charset.UTF8}},
				{Item: "g/cut", Reason: importexport.Illegal, Text: notUTF8, Undecodable: &charset.Error{Line: 1, As: charset.UTF8}},
				{Item: "g/a b", Reason: importexport.Illegal, Text: `dataId "a b" contains an invalid character; allowed are letters, digits, '_', '-', '.' and ':'`},
			}}},
		{name: "one name twice: the last counts", files: []file{{"g/a", "old"}, {"g/a", "new"}},
			want: importexport.Report{Succeeded: 1, Unrecognized: []importexport.Unrecognized{{Item: "g/a", Reason: importexport.Duplicate}}}},
		{name: "one item of the metadata twice", files: []file{{"g/a", "x"}, {".metadata.yml", "metadata:\n- {dataId: a, group: g, type: text}\n- {dataId: a, group: g, type: json}\n"}},
			want: importexport.Report{Succeeded: 1, Unrecognized: []importexport.Unrecognized{{Item: "g/a", Reason: importexport.Duplicate}}}},
		{name: "too many tags", files: []file{{"g/a", "x"}, {"g/b", "x"}, {".metadata.yml", "metadata:\n- {dataId: a, group: g, type: text, configTags: 'a,b,c,d,e,f'}\n- {dataId: b, group: g, type: text}\n"}},
			want: importexport.Report{Succeeded: 1, Unrecognized: []importexport.Unrecognized{{Item: "g/a", Reason: importexport.Illegal, Text: "there are 6 config_tags, at most 5 are allowed"}}}},
		{name: "too large an entry", files: []file{{"g/a", "x"}, {"g/b", strings.Repeat("b", 1<<20+1)}},
			want: importexport.Report{Succeeded: 1, Unrecognized: []importexport.Unrecognized{{Item: "g/b", Reason: importexport.Illegal, Text: "it has 1048577 bytes, at most 1048576 are allowed"}}}},
	} {
		t.Run(c.name, func(t *testing.T) {
			d := newDomain()
			for _, n := range c.there {
				group, dataID, _ := strings.Cut(n, "/")
				d.publish(t, "ns", group, dataID, "before")
			}
			policy, err := importexport.ParsePolicy(c.policy)
			if err != nil {
				t.Fatal(err)
			}
			z := zipOf(t, c.files...)
			got, err := d.transfers().Import(t.Context(), anonymous, ops.Upload{Namespace: "ns", File: z, Size: z.Size()}, policy, false)
			if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(c.want, got); diff != "" {
				t.Error(diff)
			}
		})
	}
}

func TestImportSetsAttributes(t *testing.T) {
	d := newDomain()
	v1 := zipOf(t, file{"g/a.yml", "a: 1\n"}, file{"g/b.JSON", "{}"}, file{"g/c", "\ufeffplain 文\r\n"}, file{".meta.yml", "g.a~yml.app=app1\r\ng.c.app=app3\n"})
	if _, err := d.transfers().Import(t.Context(), anonymous, ops.Upload{Namespace: publicNS, File: v1, Size: v1.Size()}, config.Abort, false); err != nil {
		t.Fatal(err)
	}
	v2 := zipOf(t, file{"g/d", "x"}, file{".metadata.yml", "metadata:\n- appName: 'app: 4'\n  configTags: x,y\n  dataId: d\n  desc: |-\n    two\n    lines\n  group: g\n  type: toml\n"})
	if _, err := d.transfers().Import(t.Context(), anonymous, ops.Upload{Namespace: publicNS, File: v2, Size: v2.Size()}, config.Abort, false); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ dataID, content, typ, app, tags, desc string }{
		{"a.yml", "a: 1\n", "yaml", "app1", "", "-"},
		{"b.JSON", "{}", "json", "", "", "-"},
		{"c", "\ufeffplain 文\r\n", "text", "app3", "", "-"},
		{"d", "x", "toml", "app: 4", "x,y", "two\nlines"},
	} {
		e := d.entry(publicNS, "g", c.dataID)
		if e == nil {
			t.Errorf("%s is missing", c.dataID)
			continue
		}
		desc := "-"
		if e.Desc != nil {
			desc = *e.Desc
		}
		got := []string{string(e.Content), e.Type, e.AppName, config.JoinTags(e.Tags), desc, e.SrcUser, e.SrcIP}
		if diff := cmp.Diff([]string{c.content, c.typ, c.app, c.tags, c.desc, "alice", "10.0.0.1"}, got); diff != "" {
			t.Errorf("%s: %s", c.dataID, diff)
		}
	}
}

func TestImportRejectsInvalidArchives(t *testing.T) {
	ok := []file{{"g/a", "x"}}
	whole := zipOf(t, file{"g/a", strings.Repeat("abcdefgh", 1000)})
	cut := make([]byte, whole.Size()-30)
	whole.ReadAt(cut, 0)
	flipped := make([]byte, whole.Size())
	whole.ReadAt(flipped, 0)
	flipped[60] ^= 0x40
	many := make([]file, 101)
	for i := range many {
		many[i] = file{fmt.Sprintf("g/%d", i), "x"}
	}
	for _, c := range []struct {
		name   string
		ns     string
		zip    *bytes.Reader
		limits importexport.Limits
		code   fault.Code
		kind   fault.Kind
	}{
		{name: "a namespace that does not exist", ns: "other", zip: zipOf(t, ok...), code: importexport.CodeNamespaceAbsent, kind: fault.NotFound},
		{name: "no file", code: importexport.CodeEmpty, kind: fault.Invalid},
		{name: "not a ZIP", zip: bytes.NewReader([]byte("not a zip")), code: importexport.CodeEmpty, kind: fault.Invalid},
		{name: "an empty file", zip: bytes.NewReader(nil), code: importexport.CodeEmpty, kind: fault.Invalid},
		{name: "an empty ZIP", zip: zipOf(t), code: importexport.CodeEmpty, kind: fault.Invalid},
		{name: "only nested entries that lead out", zip: zipOf(t, file{"../b/c", "{}"}), code: importexport.CodeEmpty, kind: fault.Invalid},
		{name: "only folders", zip: zipOf(t, file{"a/", ""}), code: importexport.CodeEmpty, kind: fault.Invalid},
		{name: "only entries that are illegal", zip: zipOf(t, file{"g/a b", "{}"}), code: importexport.CodeNoValidData, kind: fault.Invalid},
		{name: "a ZIP that stops half way", zip: bytes.NewReader(cut), code: importexport.CodeBroken, kind: fault.Invalid},
		{name: "a flipped bit", zip: bytes.NewReader(flipped), code: importexport.CodeBroken, kind: fault.Invalid},
		{name: "a line of the first form without an equals sign", zip: zipOf(t, ok[0], file{".meta.yml", "nonsense\r\n"}), code: importexport.CodeMetadata, kind: fault.Invalid},
		{name: "a line of the first form with two", zip: zipOf(t, ok[0], file{".meta.yml", "a=b=c\r\n"}), code: importexport.CodeMetadata, kind: fault.Invalid},
		{name: "the first form, empty", zip: zipOf(t, ok[0], file{".meta.yml", ""}), code: importexport.CodeMetadata, kind: fault.Invalid},
		{name: "the second form without a group", zip: zipOf(t, ok[0], file{".metadata.yml", "metadata:\n- dataId: a\n  type: text\n"}), code: importexport.CodeMetadata, kind: fault.Invalid},
		{name: "two exports in one archive", zip: zipOf(t, file{"dev/g/a", "x"}, file{"dev/.meta.yml", "g.a.app=x"}, file{"prod/g/a", "x"}, file{"prod/.meta.yml", "g.a.app=x"}), code: importexport.CodeMetadata, kind: fault.Invalid},
		{name: "the second form with a list for a value", zip: zipOf(t, ok[0], file{".metadata.yml", "metadata:\n- dataId: [a]\n  group: g\n  type: text\n"}), code: importexport.CodeMetadata, kind: fault.Invalid},
		{name: "the second form that is no YAML", zip: zipOf(t, ok[0], file{".metadata.yml", "\t{"}), code: importexport.CodeMetadata, kind: fault.Invalid},
		{name: "the second form with nothing in it", zip: zipOf(t, ok[0], file{".metadata.yml", "metadata: []\n"}), code: importexport.CodeMetadata, kind: fault.Invalid},
		{name: "a bomb: many bytes from few", zip: zipOf(t, file{"g/a", strings.Repeat("0", 1<<20)}, file{"g/b", strings.Repeat("0", 1<<20)}), limits: importexport.Limits{MaxUnpacked: 1<<20 + 5}, code: importexport.CodeTooMuch, kind: fault.Limited},
		{name: "a bomb: many entries", zip: zipOf(t, many...), limits: importexport.Limits{MaxEntries: 100}, code: importexport.CodeTooMuch, kind: fault.Limited},
		{name: "a bomb in the metadata", zip: zipOf(t, ok[0], file{".metadata.yml", "metadata:\n- " + strings.Repeat("x", 1<<20)}), code: importexport.CodeMetadata, kind: fault.Invalid},
		{name: "an alias bomb", zip: zipOf(t, ok[0], file{".metadata.yml", "a: &a [x,x,x,x]\nb: &b [*a,*a,*a,*a,*a]\nc: &c [*b,*b,*b,*b,*b]\nmetadata: [*c,*c,*c]\n"}), code: importexport.CodeMetadata, kind: fault.Invalid},
	} {
		t.Run(c.name, func(t *testing.T) {
			d := newDomain()
			s := d.with(c.limits).Configs
			req := ops.Upload{Namespace: "ns"}
			if c.ns != "" {
				req.Namespace = c.ns
			}
			if c.zip != nil {
				req.File, req.Size = c.zip, c.zip.Size()
			}
			_, err := s.Import(t.Context(), anonymous, req, config.Overwrite, false)
			if fault.CodeOf(err) != c.code || fault.KindOf(err) != c.kind {
				t.Errorf("got %v (code %q, kind %s), want code %q, kind %s", err, fault.CodeOf(err), fault.KindOf(err), c.code, c.kind)
			}
			if d.commands > 0 {
				t.Errorf("%d commands were submitted", d.commands)
			}
		})
	}
}

func TestImportIsSplitIntoBoundedCommands(t *testing.T) {
	d := newDomain()
	var files []file
	for i := range 250 {
		files = append(files, file{fmt.Sprintf("g/%03d", i), fmt.Sprint("c", i)})
	}
	for i := range 5 {
		files = append(files, file{fmt.Sprintf("h/%d", i), strings.Repeat("x", 600<<10)})
	}
	z := zipOf(t, files...)
	r, err := d.transfers().Import(t.Context(), anonymous, ops.Upload{Namespace: "ns", File: z, Size: z.Size()}, config.Skip, false)
	if err != nil || r.Succeeded != 255 {
		t.Fatal(r, err)
	}
	if d.largest > 1<<20+64<<10 {
		t.Errorf("the largest command has %d bytes", d.largest)
	}
	for _, n := range d.calls {
		if n > 100 {
			t.Errorf("one command has %d configurations", n)
		}
	}
	again, err := d.transfers().Import(t.Context(), anonymous, ops.Upload{Namespace: "ns", File: z, Size: z.Size()}, config.Abort, false)
	if err != nil || again.Succeeded != 0 || len(again.Failed) != 1 || len(again.Skipped) != 254 {
		t.Errorf("again: %d succeeded, %d failed, %d skipped, %v", again.Succeeded, len(again.Failed), len(again.Skipped), err)
	}
}

func TestImportStreamsArchive(t *testing.T) {
	if race.Enabled(t) {
		t.Skip("the race detector changes allocations")
	}
	f, err := os.Create(filepath.Join(t.TempDir(), "large.zip"))
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	const n, size = 96, 1 << 20
	noise, content := rand.NewChaCha8([32]byte{}), make([]byte, size)
	z := zip.NewWriter(f)
	for i := range n {
		noise.Read(content)
		for j := range content {
			content[j] = 33 + content[j]%90
		}
		w, err := z.CreateHeader(&zip.FileHeader{Name: fmt.Sprint("g/", i), Method: zip.Store})
		if err == nil {
			_, err = w.Write(content)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	if err := z.Close(); err != nil {
		t.Fatal(err)
	}
	info, err := f.Stat()
	if err != nil {
		t.Fatal(err)
	}
	defer debug.SetGCPercent(debug.SetGCPercent(100)) // the peak includes garbage
	runtime.GC()
	var before runtime.MemStats
	runtime.ReadMemStats(&before)
	d, peak, commands := newDomain(), uint64(0), 0
	d.intercept = func(journal.Command) journal.Result { // drops the contents
		var m runtime.MemStats
		runtime.ReadMemStats(&m)
		peak, commands = max(peak, m.HeapInuse), commands+1
		return journal.Result{Outcome: config.Outcome{}}
	}
	s := d.transfers()
	if _, err := s.Import(t.Context(), anonymous, ops.Upload{Namespace: "ns", File: f, Size: info.Size()}, config.Overwrite, false); err != nil || commands != n {
		t.Fatal(commands, err)
	}
	if grown := int64(peak) - int64(before.HeapInuse); grown > 32<<20 {
		t.Errorf("an archive of %d MiB took %d MiB of memory", info.Size()>>20, grown>>20)
	}
}

func numbered(n int) []file {
	files := make([]file, n)
	for i := range files {
		files[i] = file{fmt.Sprintf("g/%03d", i), fmt.Sprint("content ", i)}
	}
	return files
}

func TestInterruptedImportReportsProgressAndCanBeRetried(t *testing.T) {
	d := newDomain()
	z := zipOf(t, numbered(250)...)
	req := ops.Upload{Namespace: "ns", File: z, Size: z.Size()}
	d.failAt = 2
	r, err := d.transfers().Import(t.Context(), anonymous, req, config.Skip, false)
	if r.Succeeded != 100 || fault.KindOf(err) != fault.Unavailable || !strings.Contains(fault.TextOf(err), "100 of 250 changes were made, then: there is no leader") {
		t.Errorf("%d succeeded, %v", r.Succeeded, err)
	}
	if n := d.CountIn("ns"); n != 100 {
		t.Errorf("%d are there", n)
	}
	d.failAt = 0
	if r, err := d.transfers().Import(t.Context(), anonymous, req, config.Skip, false); err != nil || r.Succeeded != 150 || len(r.Skipped) != 100 || d.CountIn("ns") != 250 {
		t.Errorf("again: %d succeeded, %d skipped, %v", r.Succeeded, len(r.Skipped), err)
	}
	d.failAt = d.commands + 1
	if _, err := d.transfers().Import(t.Context(), anonymous, ops.Upload{Namespace: "ns2", File: z, Size: z.Size()}, config.Overwrite, false); fault.TextOf(err) != "there is no leader" {
		t.Errorf("nothing was written, and the error is %v", err)
	}
}

func TestImportOverQuotaWritesNothing(t *testing.T) {
	for _, c := range []struct {
		name  string
		ns    string
		quota config.Quota
		code  fault.Code
		text  string
	}{
		{"of the namespace", "ns", config.Quota{Namespace: 5}, config.CodeQuotaNamespace, "namespace ns has 1 configurations, the quota is 5; 5 more do not fit"},
		{"of a group in the default one", publicNS, config.Quota{Group: 5}, config.CodeQuotaGroup, "group g has 1 configurations, the quota is 5; 5 more do not fit"},
		{"of the cluster", "ns", config.Quota{Cluster: 5}, config.CodeQuotaCluster, "the cluster has 1 configurations, the quota is 5; 5 more do not fit"},
		{"all fit", "ns", config.Quota{Namespace: 6}, "", "internal error"},
	} {
		t.Run(c.name, func(t *testing.T) {
			c.quota.Check = true
			d := newDomainWith(c.quota)
			d.publish(t, c.ns, "g", "000", "there")
			z := zipOf(t, numbered(6)...)
			_, err := d.transfers().Import(t.Context(), anonymous, ops.Upload{Namespace: c.ns, File: z, Size: z.Size()}, config.Overwrite, false)
			if fault.CodeOf(err) != c.code || fault.TextOf(err) != c.text {
				t.Errorf("got %v", err)
			}
			if n := d.CountIn(c.ns); (n == 1) != (err != nil) {
				t.Errorf("%d are there", n)
			}
		})
	}
}
