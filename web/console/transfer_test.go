package console_test

import (
	"archive/zip"
	"bytes"
	"fmt"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/internal/testutil/race"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/domain/config"
)

// zipOf returns a ZIP file. Each entry consists of a file name and its content.
func zipOf(t *testing.T, entries ...[2]string) []byte {
	t.Helper()
	var b bytes.Buffer
	z := zip.NewWriter(&b)
	for _, e := range entries {
		w, err := z.Create(e[0])
		if err == nil {
			_, err = w.Write([]byte(e[1]))
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	if err := z.Close(); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

func (b *browser) upload(ns string, file []byte) answer {
	b.t.Helper()
	return b.postParts("/console/transfer/import", url.Values{"ns": {ns}}, map[string][]byte{"file": file})
}

// importFormAllRows returns the form of an import preview with all rows ticked, including those that overwrite a configuration.
func importFormAllRows(a answer) url.Values {
	f := importForm(a)
	f["take"] = f["seen"]
	return f
}

// importForm returns the form of an import preview with the rows that are ticked by default.
func importForm(a answer) url.Values { return a.form("/console/transfer/confirm") }

func TestImportTakesEncoding(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	upload := func(encoding string, file []byte) answer {
		return s.postParts("/console/transfer/import", url.Values{"ns": {"public"}, "encoding": {encoding}}, map[string][]byte{"file": file})
	}
	const port = "\xb6\xcb\xbf\xda" // 端口 in GBK
	archive := zipOf(t, [2]string{"g/a", "a=1\nb=" + port})
	dump := []byte("INSERT INTO config_info (data_id, group_id, content) VALUES ('b', 'g', '" + port + "');")
	s.follow(upload("", archive).is(303)).is(200, "Line 2 is not valid UTF-8.", "fill in Encoding")
	upload("", dump).is(400, "Line 1 is not valid UTF-8.", "fill in Encoding")
	upload("ansi", archive).is(400, "Unknown encoding", "gbk")
	for dataID, file := range map[string][]byte{"a": archive, "b": dump} {
		preview := s.follow(upload("GBK", file).is(303)).is(200, "New 1")
		s.post("/console/transfer/confirm", importForm(preview)).is(303)
		stored := s.Configs().Item(config.Key{Namespace: "public", Group: "g", DataID: dataID})
		if stored == nil || !bytes.HasSuffix(stored.Formal.Content, []byte("端口")) {
			t.Errorf("after the import, %s is %+v, want a content that ends with 端口", dataID, stored)
		}
	}
}

func TestImportShowsPreview(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	same := s.publish("public", "g", "same", "x", "")
	other := s.publish("public", "g", "other", "old=1\n", "alice")
	file := zipOf(t, [2]string{"g/same", "x"}, [2]string{"g/other", "new=1\n"}, [2]string{"g/new<1>", "x"}, [2]string{"g/new", "y"}, [2]string{"g/left", "z"}, [2]string{"top", "x"}, [2]string{"g/blank", " "},
		[2]string{"g/other~", "x"})
	sent := s.upload("public", file).is(303)
	dry := s.follow(sent).is(200, "Editor backup", "New 2 · Conflicts 1", "other g Overwritten if selected", "new g New", "Unchanged 1", "Invalid 3", "alice", "Not in a group folder")
	if s.Configs().Revision() != other {
		t.Fatal("looking changed something")
	}
	where := sent.Header.Get("Location")
	s.get(where).is(200, "− old =1", "+ new =1", "other")
	s.newBrowser(t).get(where).is(303) // not signed in
	if ticked := importForm(dry)["take"]; len(ticked) != 2 {
		t.Errorf("%v are ticked, want the new ones", ticked)
	}
	form := importFormAllRows(dry)
	if len(form["take"]) != 3 || form.Get("revision") != revision(other) {
		t.Fatalf("the form has %v", form)
	}
	form["take"] = form["take"][:2] // without g/left
	done := s.post("/console/transfer/confirm", form).is(303)
	page := s.follow(done).is(200, "Import finished", "Imported 2 configurations", "Skipped", "same", "left")
	for k, want := range map[string]string{"same": "x", "other": "new=1\n", "new": "y", "left": ""} {
		if got := s.content(config.Key{Namespace: "public", Group: "g", DataID: k}); got != want {
			t.Errorf("%s is %q", k, got)
		}
	}
	if e := s.Configs().Item(config.Key{Namespace: "public", Group: "g", DataID: "same"}).Formal; e.Revision != same {
		t.Error("what was the same was published again")
	}
	if again := s.follow(s.post("/console/transfer/confirm", form)); text(again.body) != text(page.body) {
		t.Errorf("a second press: %s", text(again.body))
	}
	s.get("/console/config/history?"+keyOf(config.Key{Namespace: "public", Group: "g", DataID: "other"}).Encode()).is(200, "Imported", "nacos")
	s.follow(s.upload("public", file[:len(file):len(file)])).is(200, "New 1", "Unchanged 3")
}

func TestImportKeepsExistingAndConcurrentlyChangedConfigs(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	k := config.Key{Namespace: "public", Group: "g", DataID: "a"}
	s.publish("public", "g", "a", "old", "")
	file := zipOf(t, [2]string{"g/a", "new"}, [2]string{"g/b", "new"})
	form := importForm(s.follow(s.upload("public", file)))
	s.follow(s.post("/console/transfer/confirm", form)).is(200, "Imported 1 configuration", "Skipped")
	if s.content(k) != "old" {
		t.Error("it was replaced")
	}
	form = importFormAllRows(s.follow(s.upload("public", file)))
	s.publish("public", "g", "a", "newer", "bob")
	s.post("/console/transfer/confirm", form).is(409, "changed in the meantime", "newer")
	if s.content(k) != "newer" {
		t.Error("what nobody saw was replaced")
	}
	s.upload("public", zipOf(t, [2]string{"g/a", "newer"}))
	s.follow(s.upload("public", zipOf(t, [2]string{"g/a", "newer"}))).is(200, "Nothing to import")
}

func TestImportIntoProductionRequiresConfirmation(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.namespace("p1", "Production")
	dry := s.follow(s.upload("p1", zipOf(t, [2]string{"g/a", "1"}, [2]string{"g/b", "2"}, [2]string{"g/c", "3"}))).is(200, "Type Production to confirm")
	form := importForm(dry)
	form["take"] = form["take"][:2]
	form.Set("typed", "production")
	again := s.post("/console/transfer/confirm", form).is(400, "Type Production to confirm")
	if got := importForm(again); len(got["take"]) != 2 {
		t.Errorf("what was chosen is forgotten: %v", got)
	}
	form.Set("typed", "Production")
	s.follow(s.post("/console/transfer/confirm", form)).is(200, "Imported 2 configurations")
}

func TestInvalidImportFilesShowError(t *testing.T) {
	t.Parallel()
	s := signedIn(t, servertest.With(func(set *settings.Settings) { set.ImportMaxZip, set.ImportMaxUnpacked = 64<<10, 1<<20 }))
	bomb := zipOf(t, [2]string{"g/a", strings.Repeat("a", 1<<20)}, [2]string{"g/b", strings.Repeat("b", 1<<20)})
	ok := zipOf(t, [2]string{"g/a", strings.Repeat("abc", 1000)})
	for name, tc := range map[string]struct {
		ns     string
		file   []byte
		status int
		says   string
	}{
		"no file":              {"public", nil, 400, "Choose a file first"},
		"what is no ZIP":       {"public", []byte("hello"), 400, "contains no configurations"},
		"one that is cut":      {"public", ok[:len(ok)-30], 400, "damaged"},
		"one that has nothing": {"public", zipOf(t), 400, "contains no configurations"},
		"one that is large":    {"public", append(bytes.Clone(ok), make([]byte, 70<<10)...), 413, "exceeds the limit of 64.0 KiB"},
		"a bomb":               {"public", bomb, 400, "too much data for one import"},
		"an unknown namespace": {"nowhere", ok, 404, "namespace nowhere does not exist"},
	} {
		t.Run(name, func(t *testing.T) { s.upload(tc.ns, tc.file).is(tc.status, tc.says) })
	}
	s.get("/console/transfer/import?id=x").is(410, "This import has expired")
	s.post("/console/transfer/confirm", url.Values{"id": {"x"}}).is(410)
	where := s.upload("public", ok).is(303).Header.Get("Location")
	s.get(where).is(200)
	s.otherAdmin(t).get(where).is(410) // only the user that uploaded the file can see the import
	s.later(16 * time.Minute)
	s.get(where).is(410)
}

func TestLargeImport(t *testing.T) {
	t.Parallel()
	if race.Enabled(t) {
		t.Skip("too many pages or rows for the race detector")
	}
	s := signedIn(t)
	var entries [][2]string
	for i := range 2500 {
		entries = append(entries, [2]string{fmt.Sprintf("g/c%04d", i), fmt.Sprintf("v: %d", i)})
	}
	dry := s.follow(s.upload("public", zipOf(t, entries...))).is(200, "New 2,500", "1,500 more")
	s.follow(s.post("/console/transfer/confirm", importForm(dry))).is(200, "Imported 2,500 configurations")
	if n := s.Configs().CountIn("public"); n != 2500 {
		t.Errorf("%d are there", n)
	}

	// Existing configurations that the preview doesn't list are overwritten only if the user selects that option.
	for i := range entries {
		entries[i][1] += "0"
	}
	last := config.Key{Namespace: "public", Group: "g", DataID: "c2499"}
	form := importForm(s.follow(s.upload("public", zipOf(t, entries...))).is(200, "Also overwrite 1,500 existing configurations that are not listed"))
	s.post("/console/transfer/confirm", form).is(400, "Select at least one")
	if got := s.content(last); got != "v: 2499" {
		t.Errorf("the last one is %q", got)
	}
	form = importForm(s.follow(s.upload("public", zipOf(t, entries...))))
	form.Set("rest", "overwrite")
	s.follow(s.post("/console/transfer/confirm", form)).is(200, "Imported 1,500 configurations")
	if got := s.content(last); got != "v: 24990" {
		t.Errorf("the last one is %q", got)
	}
}

func TestExportContainsSelectionAndCanBeImported(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.namespace("dev", "Development")
	desc := "words"
	s.publishAs("", config.PublishRequest{Key: config.Key{Namespace: "public", Group: "g", DataID: "a.yaml"}, Content: []byte("a: 1"), Attributes: config.Attributes{Type: "yaml", Desc: &desc}})
	s.publish("public", "h", "b", "2", "")
	s.publish("dev", "g", "c", "3", "")
	file := []byte(s.get("/console/transfer/export?ns=public&group=g").is(200).body)
	z, err := zip.NewReader(bytes.NewReader(file), int64(len(file)))
	if err != nil || len(z.File) != 2 || z.File[0].Name != "g/a.yaml" {
		t.Fatalf("%v %+v", err, z)
	}
	s.get("/console/transfer/export?ns=public&dataId=x*").is(404, "Nothing to export")
	form := importForm(s.follow(s.upload("dev", file)).is(200, "Import preview for Development", "New 1"))
	s.follow(s.post("/console/transfer/confirm", form)).is(200, "Imported 1 configuration")
	if e := s.Configs().Item(config.Key{Namespace: "dev", Group: "g", DataID: "a.yaml"}).Formal; e.Type != "yaml" || *e.Desc != "words" {
		t.Errorf("%+v", e)
	}
}

func TestImportWithoutDataKeyOverwritesEncryptedConfigOnlyIfSelected(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	k := config.Key{Namespace: "public", Group: "g", DataID: "cipher-a"}
	s.publishAs("", config.PublishRequest{Key: k, Content: []byte("old"), Attributes: config.Attributes{EncryptedDataKey: "key"}})
	file := zipOf(t, [2]string{"export/g/cipher-a", "new"}, [2]string{"__MACOSX/export/g/._cipher-a", "x"})
	form := importFormAllRows(s.follow(s.upload("public", file)).is(200, "Conflicts 1 Changes", "the data key is missing", "Overwrite encrypted configurations that have no data key in the file"))
	s.post("/console/transfer/confirm", form).is(400, "cipher-a: ")
	if s.content(k) != "old" {
		t.Error("it was replaced")
	}
	form = importFormAllRows(s.follow(s.upload("public", file)))
	form.Set("keys", "allow")
	s.follow(s.post("/console/transfer/confirm", form)).is(200, "Imported 1 configuration", "Imported with warnings")
	if s.content(k) != "new" {
		t.Error("it was not replaced")
	}
}

func TestImportPreviewWarnsOfSlips(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	file := zipOf(t, [2]string{"g/a.properties", "port=1\n<<<<<<< HEAD\na=1\n=======\na=2\n>>>>>>> main\n"})
	s.follow(s.upload("public", file)).is(200, "a.properties g New", "Line 2: ")
}

func TestImportPreviewHidesFilesTaggedSecret(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.publish("public", "g", "old.yml", "word: plain\n", "alice")
	metadata := "metadata:\n"
	for _, name := range []string{"new.yml", "old.yml", "twice.yml"} {
		metadata += "- {dataId: " + name + ", group: g, type: yaml, configTags: secret}\n"
	}
	file := zipOf(t, [2]string{"g/new.yml", "word: Tulip\n"}, [2]string{"g/old.yml", "word: Maple\n"},
		[2]string{"g/twice.yml", "Cedar: 1\nCedar: 2\n"}, [2]string{".metadata.yml", metadata})
	s.follow(s.upload("public", file)).is(200, "new.yml", "old.yml", "twice.yml").hides("Tulip", "Maple", "Cedar")
}

func TestExportSaysWhatItHoldsForThisUser(t *testing.T) {
	t.Parallel()
	s := teams(t)
	const start, placeholders, limited = "/console/transfer?ns=dev", "((hidden))", "only the configurations that you may view"
	s.get(start).is(200, "including secrets").hides(placeholders, limited)
	s.member(t, "vera", "dev:*:*", "vw").get(start).is(200, "You may not read secrets", placeholders).hides("including secrets", limited)
	s.member(t, "paul", "dev:pay:*", "r").get(start).is(200, limited, "Secrets that you may not read")
}

func TestExportIsRefusedIfItWouldLackConfigurations(t *testing.T) {
	t.Parallel()
	s := teams(t)
	twins := url.Values{"ns": {"dev"}, "row": {rowOf("dev", "shop", "app.yml"), rowOf("prod", "shop", "app.yml")}}
	s.follow(s.post("/console/configs/export", twins)).says("Nothing was exported")
	s.publish("dev", "shop", "..", "dots", "alice")
	s.get("/console/transfer/export?ns=dev").is(400, "Nothing was exported", "shop/..")
	s.get("/console/transfer/export?ns=dev&group=pay").is(200)
}

func TestConfigurationsNamedLikeMetadataSurviveExport(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	names := []string{".metadata.yml", ".meta.yml"}
	for _, name := range names {
		s.publish("public", "g", name, "name: "+name, "alice")
	}
	exports := map[string]string{"console": "/console/transfer/export?ns=public", "nacos": "/nacos/v1/cs/configs?export=true&tenant="}
	for ns, address := range exports {
		s.namespace(ns, ns)
		preview := s.follow(s.upload(ns, []byte(s.get(address).body)).is(303)).is(200, "New 2").hides("Invalid")
		s.post("/console/transfer/confirm", importForm(preview)).is(303)
		for _, name := range names {
			s.wantContent(t, config.Key{Namespace: ns, Group: "g", DataID: name}, "name: "+name)
		}
	}
}
