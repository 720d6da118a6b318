package importexport

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"compress/gzip"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/nacre-server/nacre/server/base/fault"
)

// appleDouble is the header of the ._ files that macOS adds to archives.
const appleDouble = "\x00\x05\x16\x07\x00\x02\x00\x00Mac OS X        "

// under returns the files with folder prepended to their names.
func under(folder string, files []file) []file {
	out := slices.Clone(files)
	for i := range out {
		out[i].name = folder + out[i].name
	}
	return out
}

func tarOf(t *testing.T, compressed bool, files ...file) *bytes.Reader {
	t.Helper()
	var b bytes.Buffer
	out := tar.NewWriter(&b)
	packed := gzip.NewWriter(&b)
	if compressed {
		out = tar.NewWriter(packed)
	}
	for _, f := range files {
		h := &tar.Header{Name: f.name, Size: int64(len(f.content)), Mode: 0o644}
		if strings.HasSuffix(f.name, "/") {
			h.Typeflag, h.Mode = tar.TypeDir, 0o755
		}
		if err := out.WriteHeader(h); err != nil {
			t.Fatal(err)
		}
		if _, err := out.Write([]byte(f.content)); err != nil {
			t.Fatal(err)
		}
	}
	if err := out.Close(); err != nil {
		t.Fatal(err)
	}
	if compressed {
		if err := packed.Close(); err != nil {
			t.Fatal(err)
		}
	}
	return bytes.NewReader(b.Bytes())
}

func TestRepackedExportImportsTheSame(t *testing.T) {
	contents := []file{{"G5/app.yml", "port: 8080\n"}, {"G5/b", "x"}, {"G6/c.json", "{}"}}
	metadata := file{".metadata.yml", "metadata:\n- {dataId: c.json, group: G6, type: json, desc: d}\n- {dataId: app.yml, group: G5, type: yaml}\n- {dataId: b, group: G5, type: xml}\n"}
	backslashes := func(files []file) []file {
		out := slices.Clone(files)
		for i := range out {
			out[i].name = strings.ReplaceAll(out[i].name, "/", `\`)
		}
		return out
	}
	mac := func(folder string, files []file) []file {
		out := append(under(folder, files), file{folder + "G5/", ""}, file{folder + ".DS_Store", "\x00\x00\x00\x01Bud1"}, file{folder + "G5/.DS_Store", "x"})
		for _, f := range files {
			i := strings.LastIndexByte(f.name, '/') + 1
			out = append(out, file{"__MACOSX/" + folder + f.name[:i] + "._" + f.name[i:], appleDouble}, file{folder + f.name[:i] + "._" + f.name[i:], appleDouble})
		}
		return out
	}
	for _, described := range []bool{true, false} {
		clean := contents
		if described {
			clean = append(contents[:3:3], metadata)
		}
		packed := map[string]*bytes.Reader{
			"as it was":              zipOf(t, clean...),
			"dot and slash":          zipOf(t, append(under("./", clean), file{"./", ""}, file{"./G5/", ""})...),
			"a folder around it":     zipOf(t, append(under("export/", clean), file{"export/", ""})...),
			"several folders":        zipOf(t, under("home/me/export/", clean)...),
			"backslashes":            zipOf(t, append(backslashes(clean), file{`G5\`, ""})...),
			"folder and backslashes": zipOf(t, backslashes(under("export/", clean))...),
			"folder named in GBK":    zipOf(t, under("\xb5\xbc\xb3\xf6\xd5\x5c/", clean)...),
			"from macOS":             zipOf(t, mac("export/", clean)...),
			"from macOS, no folder":  zipOf(t, mac("", clean)...),
			"from Windows":           zipOf(t, append(clean[:len(clean):len(clean)], file{"Thumbs.db", "\xd0\xcf\x11\xe0"}, file{"G5/Thumbs.db", "x"}, file{"G5/desktop.ini", "[.ShellClassInfo]"})...),
			"tar":                    tarOf(t, false, clean...),
			"tar of a folder":        tarOf(t, false, append([]file{{"./export/", ""}}, under("./export/", clean)...)...),
			"tar.gz":                 tarOf(t, true, clean...),
			"tar.gz from macOS":      tarOf(t, true, mac("export/", clean)...),
		}
		want := []string{"G5/app.yml yaml", "G5/b text", "G6/c.json json"}
		if described {
			want[1] = "G5/b xml"
		}
		for name, archive := range packed {
			if described {
				name += ", with metadata"
			}
			t.Run(name, func(t *testing.T) {
				a, err := Open(archive, archive.Size(), Limits{})
				if err != nil || len(a.Unrecognized) > 0 {
					t.Fatalf("%+v, %v", a, err)
				}
				var got []string
				for i, it := range a.Items {
					got = append(got, it.Name.String()+" "+it.Type)
					if content, err := a.Content(i); err != nil || !slices.Contains(contents, file{it.Name.String(), string(content)}) {
						t.Errorf("%s is %q, %v", it.Name, content, err)
					}
				}
				slices.Sort(got)
				if diff := cmp.Diff(want, got); diff != "" {
					t.Error(diff)
				}
			})
		}
	}
}

func TestUnreadableArchiveErrorNamesCause(t *testing.T) {
	var locked bytes.Buffer
	z := zip.NewWriter(&locked)
	if _, err := z.CreateRaw(&zip.FileHeader{Name: "g/a", Flags: 1}); err != nil {
		t.Fatal(err)
	}
	if err := z.Close(); err != nil {
		t.Fatal(err)
	}
	var single bytes.Buffer
	packed := gzip.NewWriter(&single)
	packed.Write([]byte(strings.Repeat(`{"kind":"config"}`, 100)))
	packed.Close()
	large := tarOf(t, true, file{"g/a", strings.Repeat("a", 1<<20)}, file{"g/b", strings.Repeat("b", 1<<20)})
	half := tarOf(t, true, file{"g/a", strings.Repeat("abc", 5000)})
	cut := make([]byte, half.Size()/2)
	half.ReadAt(cut, 0)
	for _, c := range []struct {
		name    string
		archive []byte
		code    fault.Code
		text    string
	}{
		{"a password", locked.Bytes(), CodeBroken, "protected by a password"},
		{"RAR", []byte("Rar!\x1a\x07\x01\x00 and more"), CodeEmpty, "the file is a RAR archive; use ZIP, tar or tar.gz"},
		{"7z", []byte("7z\xbc\xaf\x27\x1c and more"), CodeEmpty, "the file is a 7z archive"},
		{"a compressed file alone", single.Bytes(), CodeEmpty, "contains no tar archive"},
		{"a tar.gz that is too large unpacked", readAll(t, large), CodeTooMuch, "limit of 1500000 bytes"},
		{"a tar.gz that stops half way", cut, CodeBroken, "damaged"},
		{"a page in place of a file", []byte("<!doctype html>" + strings.Repeat(" ", 600)), CodeEmpty, "not a ZIP, tar or tar.gz"},
	} {
		t.Run(c.name, func(t *testing.T) {
			_, err := Open(bytes.NewReader(c.archive), int64(len(c.archive)), Limits{MaxUnpacked: 1_500_000})
			if fault.CodeOf(err) != c.code || !strings.Contains(fault.TextOf(err), c.text) {
				t.Errorf("got %v (code %q)", err, fault.CodeOf(err))
			}
		})
	}
}

func readAll(t *testing.T, r *bytes.Reader) []byte {
	t.Helper()
	b := make([]byte, r.Size())
	if _, err := r.ReadAt(b, 0); err != nil {
		t.Fatal(err)
	}
	return b
}
