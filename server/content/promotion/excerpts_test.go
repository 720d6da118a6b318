package promotion

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/nacre-server/nacre/server/content/format"
	"github.com/nacre-server/nacre/server/content/mask"
)

// excerptKeys has keys that depend on each other: as spellings, old and new names, references, hosts, or a name and its secret value.
var excerptKeys = []string{
	"app.size", "app.max-size", "app.maxSize", "app.title", "db.host", "db.password", "db.url", "env.name", "env.value", "env.isSecret",
	"redis.host", "redis.port", "cache.host", "cache.port", "hosts[0]", "hosts[1]", "pool", "pool.size", "zh-CN.title", "zh_CN.title", "z",
}

var excerptValues = []string{
	"1", "2", "true", "db-test", "db-prod", "10.0.0.1", "10.0.0.2:80", "DB_PASSWORD", "Tulip-1234", "Aster-5678", "${app.title}", "${z}",
	"redis://u:Daisy-99@cache.example.com", "[a, b]", "[a, b, c]", "[{id: a, n: 1}]", "[{id: a, n: 2}, {id: b}]", "--password", "22:00",
}

// writeExcerptKeys writes the keys that have a value, in YAML with a section for the first part of each key.
func writeExcerptKeys(t format.Type, values map[string]string) []byte {
	var text []byte
	open := ""
	for _, key := range excerptKeys {
		section, name, isNested := strings.Cut(key, ".")
		switch {
		case values[key] == "":
		case t == format.Properties:
			text = fmt.Appendf(text, "%s=%s\n", key, values[key])
		case !isNested || section == "pool":
			text = fmt.Appendf(text, "%s: %s\n", key, values[key])
		default:
			if open != section {
				text, open = fmt.Appendf(text, "%s:\n", section), section
			}
			text = fmt.Appendf(text, "  %s: %s\n", name, values[key])
		}
	}
	return text
}

// drawStages returns a source and a target with their secrets in the clear.
func drawStages(t *rapid.T, typ format.Type) [2]*File {
	anyValue := rapid.SampledFrom(slices.Concat([]string{"", "", "", ""}, excerptValues))
	files := [2]*File{{Name: "a", Type: typ, Words: []string{"test"}}, {Name: "a", Type: typ, Words: []string{"prod"}}}
	values := [2]map[string]string{{}, {}}
	revision := uint64(0)
	publish := func(stage int) {
		revision++
		files[stage].Versions = append(files[stage].Versions, Version{Text: writeExcerptKeys(typ, values[stage]), Revision: revision})
	}
	for _, key := range excerptKeys {
		value := strings.TrimPrefix(anyValue.Draw(t, key), "--")
		values[0][key], values[1][key] = value, value
	}
	publish(0)
	publish(1)
	for range rapid.IntRange(1, 6).Draw(t, "edits") {
		stage, key := rapid.IntRange(0, 1).Draw(t, "stage"), rapid.SampledFrom(excerptKeys).Draw(t, "key")
		switch own := values[stage]; rapid.IntRange(0, 5).Draw(t, "kind") {
		case 0:
			own[key] = values[1-stage][key]
		case 1:
			own["cache.host"], own["cache.port"], own["redis.host"], own["redis.port"] = own["redis.host"], own["redis.port"], "", ""
		default:
			own[key] = anyValue.Draw(t, "value")
		}
		publish(stage)
	}
	return files
}

// hideStages returns copies of the files in which `texts`, one for each version, are masked.
func hideStages(files []*File, texts [][]byte) (hidden []*File) {
	rules, parsed := mask.Default(), new(format.Contents)
	for _, f := range files {
		f = new(*f)
		f.Versions, f.Parsed = slices.Clone(f.Versions), parsed
		version := func(i int) mask.Version { return mask.Version{Type: mask.Either(f.Type), Text: texts[i]} }
		for i := range f.Versions {
			f.Versions[i].Text = rules.Hide(mask.Either(f.Type), texts[i])
			if i > 0 {
				_, f.Versions[i].MarkedSecrets = rules.HidePair(version(i-1), version(i), "")
			}
		}
		hidden, texts = append(hidden, f), texts[len(f.Versions):]
	}
	return hidden
}

// wholeAndExcerpts returns the files with their secrets hidden in both forms. `excerpts` is nil if there are none.
func wholeAndExcerpts(files ...*File) (whole, excerpts []*File) {
	var texts [][]byte
	versions := make([][]mask.Version, len(files))
	for i, f := range files {
		for _, v := range f.Versions {
			texts, versions[i] = append(texts, v.Text), append(versions[i], mask.Version{Type: mask.Either(f.Type), Text: v.Text})
		}
	}
	whole = hideStages(files, texts)
	if texts = mask.Default().Excerpts(files[0].Type, versions); texts != nil {
		excerpts = hideStages(files, texts)
	}
	for i, f := range excerpts {
		f.Whole, whole[i].Parsed = whole[i].text, nil
	}
	return whole, excerpts
}

func TestExcerptsGiveTheAnswersOfWholeTexts(t *testing.T) {
	for _, typ := range []format.Type{format.YAML, format.Properties} {
		compared := 0
		t.Run(string(typ), rapid.MakeCheck(func(t *rapid.T) {
			files := drawStages(t, typ)
			if whole, excerpts := wholeAndExcerpts(files[:]...); excerpts != nil {
				compared++
				got, ok := CompareExcerpts(excerpts[0], excerpts[1])
				if want := Compare(whole[0], whole[1]); ok && !reflect.DeepEqual(got, want) {
					t.Fatalf("source:\n%s\ntarget:\n%s\ngot  %+v\nwant %+v", files[0].text(), files[1].text(), got, want)
				}
			}
			if whole, excerpts := wholeAndExcerpts(files[0]); excerpts != nil {
				got, _ := Cells(excerpts[0])
				if want, _ := Cells(whole[0]); !slices.Equal(got, want) {
					t.Fatalf("source:\n%s\ngot  %+v\nwant %+v", files[0].text(), got, want)
				}
			}
		}))
		if compared == 0 {
			t.Errorf("no history of %s has excerpts", typ)
		}
	}
}

func TestExcerptsKeepWhatMakesAValueSecret(t *testing.T) {
	for _, c := range []struct{ name, before, after string }{
		{name: "the value changes", before: "name: DB_PASSWORD\n  value: Aster-5678", after: "name: DB_PASSWORD\n  value: Tulip-1234"},
		{name: "the name changes", before: "name: title\n  value: Tulip-1234", after: "name: DB_PASSWORD\n  value: Tulip-1234"},
		{name: "a flag", before: "isSecret: true\n  value: Aster-5678", after: "isSecret: true\n  value: Tulip-1234"},
	} {
		t.Run(c.name, func(t *testing.T) {
			version := func(keys string) Version { return Version{Text: []byte("env:\n  " + keys + "\n  other: 1\nsize: 2\n")} }
			_, excerpts := wholeAndExcerpts(&File{Type: format.YAML, Versions: []Version{version(c.before), version(c.after)}})
			if got := string(excerpts[0].text()); !strings.HasSuffix(got, "value: "+mask.Placeholder+"\n") {
				t.Errorf("got the excerpt %q, want one that ends with the hidden value", got)
			}
		})
	}
}

func TestExcerptsSpareTheWholeText(t *testing.T) {
	files := make([]*File, 2)
	for i, stage := range []string{"test", "prod"} {
		files[i] = &File{Type: format.YAML, Words: []string{stage}}
		for n := range 60 - i {
			text := fmt.Appendf(nil, "db:\n  host: db-%s\n  user: shop\nsize: %d\nother:\n  a: 1\n  b: 2\n", stage, n)
			files[i].Versions = append(files[i].Versions, Version{Text: text, Revision: uint64(1 + 2*n + i)})
		}
	}
	_, excerpts := wholeAndExcerpts(files...)
	for _, f := range excerpts {
		f.Whole = func() []byte {
			t.Error("the whole text was read")
			return nil
		}
	}
	if got, want := string(excerpts[0].text()), "db:\n  host: db-test\nsize: 59\n"; got != want {
		t.Errorf("got the excerpt %q, want %q", got, want)
	}
	if got, _ := CompareExcerpts(excerpts[0], excerpts[1]); len(got) != 2 || got[0].State != Lasting || got[1].Answer != Carry {
		t.Errorf("got %+v, want a lasting host and a pending size", got)
	}
}
