package ops_test

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/importexport"
	"github.com/nacre-server/nacre/server/ops"
)

func TestExportContents(t *testing.T) {
	d := newDomain()
	a := d.publish(t, "ns", "gza", "gz.a.yaml", "a: 1\n")
	if _, err := d.Publish(t.Context(), testActor, config.PublishRequest{Key: config.Key{Namespace: "ns", Group: "gzb", DataID: "gz.b"}, Content: []byte("plain 文")}); err != nil {
		t.Fatal(err)
	}
	other := d.publish(t, publicNS, "gza", "gz.a.yaml", "other")
	d.publish(t, "nsdots", "..", "up", "x")
	d.publish(t, "nskeys", "g", "cipher-a.yaml", "x")
	contents := []file{{"gza/gz.a.yaml", "a: 1\n"}, {"gzb/gz.b", "plain 文"}}
	first := "metadata:\n- appName: app1\n  configTags: x,y\n  dataId: gz.a.yaml\n  desc: dd\n  group: gza\n  type: yaml\n"
	metaV1 := file{".meta.yml", "gza.gz.a~yaml.app=app1\r\n"}
	for _, c := range []struct {
		name string
		sel  importexport.Selection
		form importexport.Form
		want []file
	}{
		{"the first form", importexport.Selection{Namespace: "ns"}, importexport.FormV1, append(contents[:2:2], metaV1)},
		{"the second form", importexport.Selection{Namespace: "ns"}, importexport.FormV2, append(contents[:2:2], file{".metadata.yml", first + "- appName: ''\n  dataId: gz.b\n  group: gzb\n  type: text\n"})},
		{"by dataId", importexport.Selection{Namespace: "ns", DataID: "gz.b"}, importexport.FormV1, contents[1:]},
		{"by pattern", importexport.Selection{Namespace: "ns", DataID: "*yaml"}, importexport.FormV1, []file{contents[0], metaV1}},
		{"by a pattern with several wildcards", importexport.Selection{Namespace: "ns", DataID: "*z.*y*l"}, importexport.FormV2, []file{contents[0], {".metadata.yml", first}}},
		{"by dataId, in which only * is a wildcard", importexport.Selection{Namespace: "ns", DataID: "gz_b"}, importexport.FormV1, nil},
		{"by group, which is no pattern", importexport.Selection{Namespace: "ns", Group: "gz_"}, importexport.FormV1, nil},
		{"by application", importexport.Selection{Namespace: "ns", AppName: "app1"}, importexport.FormV2, []file{contents[0], {".metadata.yml", first}}},
		{"nothing, first form", importexport.Selection{Namespace: "ns", DataID: "none"}, importexport.FormV1, nil},
		{"nothing, second form", importexport.Selection{Namespace: "ns", DataID: "none"}, importexport.FormV2, []file{{".metadata.yml", "metadata: []\n"}}},
		{"by ids, whatever else is said", importexport.Selection{Namespace: "none", DataID: "none", IDs: []int64{a.ID, 12345}}, importexport.FormV1, []file{contents[0], metaV1}},
		{"the data key in the first form", importexport.Selection{Namespace: "nskeys"}, importexport.FormV1,
			[]file{{"g/cipher-a.yaml", "x"}, {".meta.yml", "g.cipher-a~yaml.app=app1\r\ng.cipher-a~yaml.encryptedDataKey=k%3D\r\n"}}},
		{"the data key in the second form", importexport.Selection{Namespace: "nskeys"}, importexport.FormV2,
			[]file{{"g/cipher-a.yaml", "x"}, {".metadata.yml", "metadata:\n- appName: app1\n  configTags: x,y\n  dataId: cipher-a.yaml\n  desc: dd\n  encryptedDataKey: k=\n  group: g\n  type: yaml\n"}}},
		{"the same name in two namespaces", importexport.Selection{IDs: []int64{other.ID, a.ID}}, importexport.FormV1, []file{contents[0], metaV1}},
		{"a group that would lead out", importexport.Selection{Namespace: "nsdots"}, importexport.FormV1, nil},
	} {
		t.Run(c.name, func(t *testing.T) {
			b, err := d.export(c.sel, c.form)
			if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(c.want, unzip(t, b), cmp.AllowUnexported(file{})); diff != "" {
				t.Error(diff)
			}
		})
	}
}

func TestExportImportRoundTrip(t *testing.T) {
	text := rapid.StringOfN(rapid.RuneFrom([]rune("aZ09 _.-:#'\"\\\n\r\t,[]{}&*!|>%@`~=中é\u2028\u0085\u00a0\x7f\x01\U0001F600")), 0, 12, -1)
	word := rapid.OneOf(text, rapid.SampledFrom([]string{"true", "null", "~", "1e3", "0x1F", "2024-01-02", "12:30:45", "- a", "a: b", "no", ".inf", "=", "<<", "? x", "---", "..."}))
	rapid.Check(t, func(t *rapid.T) {
		from, to := newDomain(), newDomain()
		ctx := context.Background()
		n := rapid.IntRange(1, 4).Draw(t, "n")
		for i := range n {
			app := word.Draw(t, "app")
			desc, owner := word.Draw(t, "desc"), "o"+word.Draw(t, "owner")
			dataID := rapid.StringMatching(`[A-Za-z0-9_:.-]{1,10}`).Filter(func(s string) bool { return s != "." && s != ".." }).Draw(t, "dataId")
			draft := config.PublishRequest{
				Key: config.Key{Namespace: "ns", Group: fmt.Sprint("g", i), DataID: dataID}, Content: []byte("x" + text.Draw(t, "content")),
				Attributes: config.Attributes{Type: rapid.SampledFrom([]string{"yaml", "json", "text", "unset"}).Draw(t, "type"), AppName: app, Desc: &desc, Owner: &owner},
			}
			if _, err := from.Publish(ctx, testActor, draft); err != nil {
				t.Fatal(err)
			}
		}
		b, err := from.export(importexport.Selection{Namespace: "ns"}, importexport.FormV2)
		if err != nil {
			t.Fatal(err)
		}
		r, err := to.transfers().Import(ctx, anonymous, ops.Upload{Namespace: "ns", File: bytes.NewReader(b), Size: int64(len(b))}, config.Abort, false)
		if err != nil || r.Succeeded != n {
			t.Fatalf("%+v %v", r, err)
		}
		sent, _ := from.List(ctx, config.Filter{Namespace: "ns"})
		for _, e := range sent.Items {
			e = from.Item(e.Key).Formal
			got := to.entry("ns", e.Key.Group, e.Key.DataID)
			if got == nil || !bytes.Equal(got.Content, e.Content) || got.Type != e.Type || got.AppName != e.AppName || *got.Desc != *e.Desc || *got.Owner != *e.Owner {
				t.Fatalf("%+v came back as %+v", e, got)
			}
		}
	})
}

func TestClone(t *testing.T) {
	for _, c := range []struct {
		name   string
		ns     string
		picks  func(id int64) []importexport.Pick
		policy config.IfPresent
		twice  bool
		want   importexport.Report
		code   fault.Code
		kind   fault.Kind
		made   string
	}{
		{name: "with a new name", ns: "ns2", picks: func(id int64) []importexport.Pick {
			return []importexport.Pick{{ID: id, Name: importexport.Name{Group: "g2", DataID: "new"}}}
		}, want: importexport.Report{Succeeded: 1}, made: "g2/new"},
		{name: "keeping the name", ns: "ns2", picks: func(id int64) []importexport.Pick { return []importexport.Pick{{ID: id}} }, want: importexport.Report{Succeeded: 1}, made: "g/a.yaml"},
		{name: "into the default namespace", ns: publicNS, picks: func(id int64) []importexport.Pick { return []importexport.Pick{{ID: id}} }, want: importexport.Report{Succeeded: 1}, made: "g/a.yaml"},
		{name: "one id for two copies", ns: "ns2", picks: func(id int64) []importexport.Pick {
			return []importexport.Pick{{ID: id}, {ID: id, Name: importexport.Name{Group: "x", DataID: "x"}}}
		}, want: importexport.Report{Succeeded: 2}, made: "x/x"},
		{name: "one copy picked twice", ns: "ns2", picks: func(id int64) []importexport.Pick {
			return []importexport.Pick{{ID: id}, {ID: id, Name: importexport.Name{Group: "g", DataID: "a.yaml"}}}
		}, want: importexport.Report{Succeeded: 1}, made: "g/a.yaml"},
		{name: "two configurations to one name", ns: "ns2", picks: func(id int64) []importexport.Pick {
			return []importexport.Pick{{ID: id, Name: importexport.Name{Group: "x", DataID: "x"}}, {ID: id + 1, Name: importexport.Name{Group: "x", DataID: "x"}}}
		}, code: importexport.CodeSameName, kind: fault.Invalid},
		{name: "again, abort", ns: "ns2", twice: true, picks: func(id int64) []importexport.Pick { return []importexport.Pick{{ID: id}} }, policy: config.Abort, want: importexport.Report{Failed: []importexport.Failure{{Name: importexport.Name{Group: "g", DataID: "a.yaml"}}}}, made: "g/a.yaml"},
		{name: "again, skip", ns: "ns2", twice: true, picks: func(id int64) []importexport.Pick { return []importexport.Pick{{ID: id}} }, policy: config.Skip, want: importexport.Report{Skipped: []importexport.Name{{Group: "g", DataID: "a.yaml"}}}, made: "g/a.yaml"},
		{name: "again, overwrite", ns: "ns2", twice: true, picks: func(id int64) []importexport.Pick { return []importexport.Pick{{ID: id}} }, policy: config.Overwrite, want: importexport.Report{Succeeded: 1}, made: "g/a.yaml"},
		{name: "an id that is not there", ns: "ns2", picks: func(int64) []importexport.Pick { return []importexport.Pick{{ID: 999}} }, code: importexport.CodeEmpty, kind: fault.Invalid},
		{name: "no ids", ns: "ns2", picks: func(int64) []importexport.Pick { return nil }, code: importexport.CodeNothingSelected, kind: fault.Invalid},
		{name: "a namespace that is not there", ns: "other", picks: func(id int64) []importexport.Pick { return []importexport.Pick{{ID: id}} }, code: importexport.CodeNamespaceAbsent, kind: fault.NotFound},
		{name: "an illegal new name", ns: "ns2", picks: func(id int64) []importexport.Pick {
			return []importexport.Pick{{ID: id, Name: importexport.Name{Group: "g", DataID: "a b"}}}
		}, code: config.CodeName, kind: fault.Invalid},
	} {
		t.Run(c.name, func(t *testing.T) {
			d := newDomain()
			e := d.publish(t, "ns", "g", "a.yaml", "a: 1\n")
			d.publish(t, "ns", "g", "b.yaml", "b: 1\n")
			if c.twice {
				if _, err := d.transfers().Clone(t.Context(), anonymous, c.ns, c.picks(e.ID), config.Abort); err != nil {
					t.Fatal(err)
				}
			}
			before := d.commands
			got, err := d.transfers().Clone(t.Context(), anonymous, c.ns, c.picks(e.ID), c.policy)
			if c.code != "" {
				if fault.CodeOf(err) != c.code || fault.KindOf(err) != c.kind || d.commands != before {
					t.Errorf("got %v, %d commands", err, d.commands-before)
				}
				return
			}
			if diff := cmp.Diff(c.want, got); diff != "" || err != nil {
				t.Fatal(diff, err)
			}
			group, dataID, _ := strings.Cut(c.made, "/")
			made := d.entry(c.ns, group, dataID)
			if made == nil || string(made.Content) != "a: 1\n" || made.Type != "yaml" || made.AppName != "app1" || *made.Desc != "dd" || !slices.Equal(made.Tags, e.Tags) || made.SrcUser != "alice" {
				t.Errorf("the copy is %+v", made)
			}
		})
	}
}

// exportOf exports a namespace as a ZIP archive.
func (d *domain) exportOf(t *testing.T, ns string, form importexport.Form) *bytes.Reader {
	t.Helper()
	b, err := d.export(importexport.Selection{Namespace: ns}, form)
	if err != nil {
		t.Fatal(err)
	}
	return bytes.NewReader(b)
}

func (d *domain) importOf(t *testing.T, ns string, archive *bytes.Reader, policy config.IfPresent) importexport.Report {
	t.Helper()
	r, err := d.transfers().Import(t.Context(), anonymous, ops.Upload{Namespace: ns, File: archive, Size: archive.Size()}, policy, false)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func TestEncryptedConfigurationsKeepTheirDataKey(t *testing.T) {
	for name, form := range map[string]importexport.Form{"first form": importexport.FormV1, "second form": importexport.FormV2} {
		t.Run(name, func(t *testing.T) {
			d := newDomain()
			d.publish(t, "ns", "g", "cipher-kms-db.yaml", "ciphertext 1")
			z := d.exportOf(t, "ns", form)
			if _, err := d.Publish(t.Context(), testActor, config.PublishRequest{
				Key: config.Key{Namespace: "ns", Group: "g", DataID: "cipher-kms-db.yaml"}, Content: []byte("ciphertext 2"), Attributes: config.Attributes{EncryptedDataKey: "key 2"},
			}); err != nil {
				t.Fatal(err)
			}
			for _, ns := range []string{"ns", "ns2"} {
				if diff := cmp.Diff(importexport.Report{Succeeded: 1}, d.importOf(t, ns, z, config.Overwrite)); diff != "" {
					t.Error(diff)
				}
				if e := d.entry(ns, "g", "cipher-kms-db.yaml"); string(e.Content) != "ciphertext 1" || e.EncryptedDataKey != "k=" {
					t.Errorf("%s has %q with the key %q", ns, e.Content, e.EncryptedDataKey)
				}
			}
		})
	}
}

func TestImportWithoutDataKeyProtectsEncryptedContent(t *testing.T) {
	name := importexport.Name{Group: "g", DataID: "cipher-a"}
	for _, c := range []struct {
		name, content string
		there, allow  bool
		want          importexport.Report
		key           string
	}{
		{name: "another content", there: true, content: "new", want: importexport.Report{Failed: []importexport.Failure{{Name: name, Fault: importexport.MissingKey}}}, key: "k="},
		{name: "another content, allowed", there: true, content: "new", allow: true, want: importexport.Report{Succeeded: 1, WithoutKey: []importexport.Name{name}}},
		{name: "the same content keeps its key", there: true, content: "old", want: importexport.Report{Succeeded: 1}, key: "k="},
		{name: "a new configuration is written with a warning", content: "new", want: importexport.Report{Succeeded: 1, WithoutKey: []importexport.Name{name}}},
	} {
		t.Run(c.name, func(t *testing.T) {
			d := newDomain()
			if c.there {
				d.publish(t, "ns", name.Group, name.DataID, "old")
			}
			z := zipOf(t, file{name.String(), c.content})
			got, err := d.transfers().Import(t.Context(), anonymous, ops.Upload{Namespace: "ns", File: z, Size: z.Size()}, config.Overwrite, c.allow)
			if err != nil {
				t.Fatal(err)
			}
			if len(got.Failed) == 1 && got.Failed[0].Fault == importexport.MissingKey {
				got.Failed, c.want.Failed = nil, nil
			}
			if diff := cmp.Diff(c.want, got); diff != "" {
				t.Error(diff)
			}
			if key := d.entry("ns", name.Group, name.DataID).EncryptedDataKey; key != c.key {
				t.Errorf("the key is %q, want %q", key, c.key)
			}
		})
	}
}

func TestImportKeepsAttributesMissingFromArchive(t *testing.T) {
	desc, use, effect, schema := "main routes", "ops", "all", "{}"
	whole := config.PublishRequest{
		Key: config.Key{Namespace: "ns", Group: "g", DataID: "routes"}, Content: []byte("a: 1"), Attributes: config.Attributes{Type: "yaml", Tags: []string{"core"}, Desc: &desc, Use: &use, Effect: &effect, Schema: &schema},
	}
	item := "metadata:\n- dataId: routes\n  group: g\n"
	for _, c := range []struct {
		name     string
		metadata []file
		typ, app string
		tags     string
		desc     string
	}{
		{name: "no metadata", typ: "yaml", tags: "core", desc: desc},
		{name: "the first form", metadata: []file{{".meta.yml", "g.routes.app=gw\r\n"}}, typ: "yaml", app: "gw", tags: "core", desc: desc},
		{name: "the second form with a name alone", metadata: []file{{".metadata.yml", item}}, typ: "yaml", tags: "core", desc: desc},
		{name: "the second form with an empty type", metadata: []file{{".metadata.yml", item + "  type: ''\n"}}, typ: "yaml", tags: "core", desc: desc},
		{name: "what it has counts", metadata: []file{{".metadata.yml", item + "  type: json\n  desc: ''\n  configTags: a,b\n"}}, typ: "json", tags: "a,b"},
	} {
		t.Run(c.name, func(t *testing.T) {
			d := newDomain()
			if _, err := d.Publish(t.Context(), testActor, whole); err != nil {
				t.Fatal(err)
			}
			d.importOf(t, "ns", zipOf(t, append(c.metadata, file{"g/routes", "a: 2"})...), config.Overwrite)
			e := d.entry("ns", "g", "routes")
			want := []string{"a: 2", c.typ, c.app, c.tags, c.desc, use, effect, schema}
			if diff := cmp.Diff(want, []string{string(e.Content), e.Type, e.AppName, strings.Join(e.Tags, ","), *e.Desc, *e.Use, *e.Effect, *e.Schema}); diff != "" {
				t.Error(diff)
			}
		})
	}
}

// Rows written by Nacos may have no type, in which case Nacos omits it from its exports.
func TestExportAndImportWithoutType(t *testing.T) {
	var b bytes.Buffer
	entry := &config.Entry{Key: config.Key{Namespace: "ns", Group: "g", DataID: "old.yaml"}, ID: 1, Content: []byte("a: 1")}
	if _, err := importexport.Write(&b, []*config.Entry{entry}, importexport.FormV2, exportedAt); err != nil {
		t.Fatal(err)
	}
	d := newDomain()
	d.importOf(t, "ns", bytes.NewReader(b.Bytes()), config.Abort)
	for _, typ := range []string{"", "  type: ''\n", "  type: null\n", "  type: yaml.\n"} {
		d.importOf(t, "ns2", zipOf(t, file{"g/old.yaml", "a: 1"}, file{".metadata.yml", "metadata:\n- dataId: old.yaml\n  group: g\n" + typ}), config.Overwrite)
		if got := d.entry("ns2", "g", "old.yaml").Type; got != "yaml" {
			t.Errorf("metadata with %q gave the type %q", typ, got)
		}
	}
	if got := d.entry("ns", "g", "old.yaml").Type; got != "text" {
		t.Errorf("the export gave the type %q", got)
	}
}

func TestHistoryNotesImportAndCloneSource(t *testing.T) {
	d := newDomain()
	e := d.publish(t, "ns1", "g", "a", "content")
	file := zipOf(t, file{"g/b", "imported"})
	if _, err := d.transfers().Import(t.Context(), anonymous, ops.Upload{Namespace: "ns1", File: file, Size: file.Size()}, config.Overwrite, false); err != nil {
		t.Fatal(err)
	}
	if _, err := d.transfers().Clone(t.Context(), anonymous, "ns2", []importexport.Pick{{ID: e.ID}}, config.Abort); err != nil {
		t.Fatal(err)
	}
	want := []config.Note{{}, {Kind: config.NoteImport}, {Kind: config.NoteClone, From: e.Revision}}
	if !slices.Equal(d.notes, want) {
		t.Errorf("history has the notes %+v, want %+v", d.notes, want)
	}
}
