package importexport

import (
	"bytes"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/nacre-server/nacre/server/domain/config"
)

// exportOf exports a namespace as a ZIP archive.
func (d *domain) exportOf(t *testing.T, ns string, form Form) *bytes.Reader {
	t.Helper()
	entries, err := d.transfers().Select(t.Context(), Selection{Namespace: ns})
	if err != nil {
		t.Fatal(err)
	}
	var b bytes.Buffer
	if _, err := Write(&b, entries, form, exportedAt); err != nil {
		t.Fatal(err)
	}
	return bytes.NewReader(b.Bytes())
}

func (d *domain) importOf(t *testing.T, ns string, archive *bytes.Reader, policy config.IfPresent) Report {
	t.Helper()
	r, err := d.transfers().Import(t.Context(), testActor, ImportRequest{Namespace: ns, File: archive, Size: archive.Size(), Policy: policy})
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func TestEncryptedConfigurationsKeepTheirDataKey(t *testing.T) {
	for name, form := range map[string]Form{"first form": FormV1, "second form": FormV2} {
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
				if diff := cmp.Diff(Report{Succeeded: 1}, d.importOf(t, ns, z, config.Overwrite)); diff != "" {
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
	name := Name{"g", "cipher-a"}
	for _, c := range []struct {
		name, content string
		there, allow  bool
		want          Report
		key           string
	}{
		{name: "another content", there: true, content: "new", want: Report{Failed: []Failure{{name, MissingKey}}}, key: "k="},
		{name: "another content, allowed", there: true, content: "new", allow: true, want: Report{Succeeded: 1, WithoutKey: []Name{name}}},
		{name: "the same content keeps its key", there: true, content: "old", want: Report{Succeeded: 1}, key: "k="},
		{name: "a new configuration is written with a warning", content: "new", want: Report{Succeeded: 1, WithoutKey: []Name{name}}},
	} {
		t.Run(c.name, func(t *testing.T) {
			d := newDomain()
			if c.there {
				d.publish(t, "ns", name.Group, name.DataID, "old")
			}
			z := zipOf(t, file{name.String(), c.content})
			got, err := d.transfers().Import(t.Context(), testActor, ImportRequest{Namespace: "ns", File: z, Size: z.Size(), Policy: config.Overwrite, AllowMissingKeys: c.allow})
			if err != nil {
				t.Fatal(err)
			}
			if len(got.Failed) == 1 && got.Failed[0].Fault == MissingKey {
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
	if _, err := Write(&b, []*config.Entry{entry}, FormV2, exportedAt); err != nil {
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
