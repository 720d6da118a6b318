package search

import (
	"fmt"
	"strings"
	"testing"
)

// describeMatches returns each match as "line key=value" or "line text", followed by the bytes that belong to it.
func describeMatches(row Row) string {
	var all []string
	for _, h := range row.Hits {
		switch own := row.Item.Formal.Content[h.Start:h.End]; {
		case h.IsKey:
			all = append(all, fmt.Sprintf("%d %s=%s <%s>", h.Line, h.Path, h.Value, strings.TrimSpace(string(own))))
		case h.Number > 0:
			all = append(all, fmt.Sprintf("%d <%s>", h.Line, strings.TrimSpace(string(own))))
		}
	}
	return strings.Join(all, "; ")
}

func TestSearchFindsEveryMatch(t *testing.T) {
	for _, c := range []struct{ name, file, content, search, want string }{
		{
			name: "keys, comments and sections", file: "a.yml", search: "db1",
			content: "# db1\ndb1:\n  url: x://DB1/db1\n  port: 1 # as db1\nlist:\n  - db1\n",
			want:    "1 <# db1>; 2 <db1:>; 3 db1.url=x://DB1/db1 <url: x://DB1/db1>; 4 <port: 1 # as db1>; 6 list[0]=db1 <- db1>",
		},
		{name: "a word in the name, too", file: "db1.yml", content: "a: db1\n", search: "db1", want: "1 a=db1 <a: db1>"},
		{name: "lines without keys", file: "a.txt", content: "db1 db1\nx\ndb1", search: "db1", want: "1 <db1 db1>; 3 <db1>"},
		{
			name: "keys in one line", file: "a.json", content: `{"a":"db1","b":1,"c":["db1"]}`, search: "db1",
			want: `1 a=db1 <"a":"db1",>; 1 c[0]=db1 <"db1"]}>`,
		},
		{name: "lines of a block", file: "a.yml", content: "run: |\n  db1\n  to db1\n", search: "db1", want: "2 <db1>; 3 <to db1>"},
		{name: "a block as one key", file: "a.yml", content: "run: |\n  a\n  b\n", search: "key:run", want: "1 run=| <|>"},
		{name: "a repeated key", file: "a.properties", content: "a=1\na=2\n", search: "key:a", want: "1 a=1 <1>; 2 a=2 <2>"},
		{name: "a continued value", file: "a.properties", content: "a=db1,\\\n  x\n", search: "db1", want: `1 a=db1, <a=db1,\>`},
		{
			name: "escapes", file: "a.properties", content: "a=x\\://db\nb=x://db\n", search: "x://db",
			want: `1 a=x://db <x\://db>; 2 b=x://db <b=x://db>`,
		},
		{
			name: "keys of a section", file: "a.yml", content: "db:\n  host: h\n  port:\n---\ndb.user: u\n", search: "key:db",
			want: "2 db.host=h <h>; 3 db.port= <>; 5 ---[1].db.user=u <u>",
		},
		{
			name: "words only select files beside a key", file: "a.yml", content: "app: shop\nport: 1\n", search: "shop key:port",
			want: "2 port=1 <1>",
		},
		{
			name: "an inherited key", file: "a.yml", content: "a: &a\n  size: 1\nb:\n  <<: *a\n", search: "key:size",
			want: "2 a.size=1 <1>; 2 b.size=1 <>",
		},
		{
			name: "attributes and texts", file: "a.xml", content: `<db host="db1" alt="db1"><url>db1</url></db>`, search: "value:db1",
			want: "1 db.@host=db1 <db1>; 1 db.@alt=db1 <db1>; 1 db.url=db1 <db1>",
		},
		{
			name: "a table and a list", file: "a.toml", content: "[db]\nhost = \"db1\"\nall = [\"db1\"]\n", search: "value:db1",
			want: `2 db.host=db1 <"db1">; 3 db.all[0]=db1 <"db1"]>`,
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			h := newFixture()
			h.put(entry("ns/g/"+c.file, c.content))
			r := find(t, h, c.search)
			if len(r.Items) != 1 {
				t.Fatalf("%s finds %d configurations, want 1", c.search, len(r.Items))
			}
			if got := describeMatches(r.Items[0]); got != c.want {
				t.Errorf("matches of %s =\n%s, want\n%s", c.search, got, c.want)
			}
		})
	}
}

func TestKeyMatchesWholeParts(t *testing.T) {
	for key, paths := range map[string]map[string]bool{
		"port":      {"port": true, "server.PORT": true, "port[0]": true, "a[port]": true, "support.cnt": false, "max-port": false, "ports": false},
		"pool.size": {"a.pool.size.b": true, "pool.size-max": false, "spool.size": false, "spool.size.pool.size": true},
		"max-size":  {"pool.maxSize": true, "pool.max_size": true, "pool.max.size": false},
		"hosts[1]":  {"hosts[1].name": true, "hosts[10]": false},
	} {
		matcher := NewRecordMatcher(Query{Key: key})
		for path, want := range paths {
			h := newFixture()
			h.put(entry("ns/g/a.properties", path+"=1\n"))
			inSearch, inHistory := find(t, h, "key:"+key).Total == 1, matcher.Match(&Record{Settings: []Setting{{Key: path}}}).Matches()
			if inSearch != want || inHistory != want {
				t.Errorf("key:%s finds %s in a search: %t, and in a history: %t; want %t", key, path, inSearch, inHistory, want)
			}
		}
	}
}

func TestMatchesAreCountedBeyondThePageAndItsHits(t *testing.T) {
	h := newFixture()
	for i := range 5 {
		h.put(entry(fmt.Sprintf("ns/g/%d.txt", i), strings.Repeat("db1\n", 10)))
	}
	h.put(entry("ns/g/db1.txt", "only its name matches"))
	q := Query{Terms: Terms{Words: []string{"db1"}}, CountsMatches: true, NamesFirst: true, MaxHits: 4}
	r, err := h.index.Find(t.Context(), q, 1, 3)
	if want := (Count{Matches: 50, Configs: 5}); err != nil || r.Count != want || r.Total != 6 {
		t.Fatalf("count = %+v of %d results, want %+v of 6; error %v", r.Count, r.Total, want, err)
	}
	for i, want := range []int{FirstHits + 4, FirstHits} {
		if row := r.Items[i+1]; len(row.Hits) != want || row.Matches != 10 {
			t.Errorf("%s lists %d of %d matches, want %d of 10", row.Key, len(row.Hits), row.Matches, want)
		}
	}
}
