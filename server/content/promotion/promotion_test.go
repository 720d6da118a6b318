//nacre:test norace // no concurrency, and the property tests take minutes with the detector

package promotion

import (
	"fmt"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/content/format"
	"github.com/nacre-server/nacre/server/content/mask"
)

// play returns the files after some publishes, each "S:text" for Test or "T:text" for Production. "P:text" is a publish
// in Production that was promoted, and "I:text" an import into Test.
func play(t format.Type, publishes ...string) (source, target *File) {
	source = &File{Name: "app", Type: t, Words: []string{"test"}}
	target = &File{Type: t, Words: []string{"prod"}}
	previous := make(map[*File]mask.Version)
	for i, p := range publishes {
		v := Version{Text: mask.Default().Hide(mask.Only(t), []byte(p[2:])), Revision: uint64(i + 1), Imported: p[0] == 'I'}
		if p[0] == 'P' {
			v.Promoted = source.Versions[len(source.Versions)-1].Revision
		}
		file := target
		if p[0] == 'S' || p[0] == 'I' {
			file = source
		}
		text := mask.Version{Type: mask.Only(t), Text: []byte(p[2:])}
		_, v.MarkedSecrets = mask.Default().HidePair(previous[file], text, "")
		previous[file] = text
		file.Versions = append(file.Versions, v)
	}
	return source, target
}

// describe returns the key, the answer and the state of each difference, and the reason for a decision.
func describe(list []Difference) string {
	var parts []string
	for _, d := range list {
		part := strings.Join(strings.Fields(fmt.Sprint(d.Profile, " ", d.Key, " ", d.Answer, " ", d.State)), " ")
		if d.Answer == Decide {
			part += " " + string(d.Caution)
		}
		if d.NeedsValue {
			part += " needs a value"
		}
		parts = append(parts, part)
	}
	return strings.Join(parts, "; ")
}

// answerCase has publishes as play takes them, separated by bars.
type answerCase struct{ name, publishes, want string }

func checkAnswers(t *testing.T, typ format.Type, cases []answerCase) {
	t.Helper()
	for _, c := range cases {
		if got := describe(Compare(play(typ, strings.Split(c.publishes, "|")...))); got != c.want {
			t.Errorf("%s: %q, want %q", c.name, got, c.want)
		}
	}
}

func TestAnswersFollowFromTheBase(t *testing.T) {
	checkAnswers(t, format.YAML, []answerCase{
		{"changed", "S:a: 3|T:a: 3|S:a: 5", "a carry pending"},
		{"changed twice, promoted once", "S:a: 3|T:a: 3|S:a: 5|P:a: 5|S:a: 7", "a carry pending"},
		{"the target follows late", "S:a: 3|T:a: 3|S:a: 5|S:a: 7|T:a: 5", "a carry pending"},
		{"the target begins with an old value", "S:a: 3|S:a: 5|T:a: 3", "a carry pending"},
		{"added", "S:a: 3|T:a: 3|S:a: 3\nb: 1", "b carry pending"},
		{"removed", "S:a: 3\nb: 1|T:a: 3\nb: 1|S:a: 3", "b decide pending removal"},
		{"an own value is removed", "S:a: 3\nb: 1|T:a: 3\nb: 2|S:a: 3", "b decide own removal"},
		{"own values", "S:a: 3|T:a: 50|S:a: 5", "a leave own"},
		{"both changed", "S:a: 3|T:a: 3|T:a: 9|S:a: 5", "a decide own conflict"},
		{"both changed, the target last", "S:a: 3|T:a: 3|S:a: 5|T:a: 9", "a decide own conflict"},
		{"both added", "S:a: 3|T:a: 3|T:a: 3\nb: 2|S:a: 3\nb: 1", "b decide own conflict"},
		{"the target added its own host", "S:a: 3|T:a: 3|S:a: 3\nhost: 10.1.0.1|T:a: 3\nhost: 10.9.0.1", "host leave own"},
		{"the target added its own value", "S:a: 3|T:a: 3|S:a: 3\nb: 1|T:a: 3\nb: 2|S:a: 3\nb: 4", "b leave own"},
		{"both got their own hosts", "S:host: ''|T:host: ''|S:host: 10.1.0.1|T:host: 10.9.0.1", "host leave own"},
		{"a new host after the target's", "S:host: ''|T:host: ''|T:host: 10.9.0.1|S:host: 10.1.0.1", "host decide own conflict"},
		{"the target never had its section", "S:a: 3\nm.b: 1|T:a: 3|S:a: 3\nm.b: 2", "m.b decide missing noBase"},
		{"the target went on without its section", "S:a: 3\nm.b: 1|T:a: 3|S:a: 4\nm.b: 2|T:a: 4", "m.b decide missing noBase"},
		{"the target went on without the key", "S:m.a: 3\nm.b: 1|T:m.a: 3|S:m.a: 4\nm.b: 2|T:m.a: 4", "m.b decide missing noBase"},
		{"the target removed it", "S:a: 3\nb: 1|T:a: 3\nb: 1|T:a: 3|S:a: 3\nb: 2", "b decide missing conflict"},
		{"the target never had it", "S:a: 3\nb: 1|T:a: 3|S:a: 3\nb: 2", "b decide missing noBase"},
		{"a hot fix before the source's first import", "T:a: 3|T:a: 9|I:a: 3|I:a: 5", "a decide own conflict"},
		{"a hot fix that the source took over", "S:a: 3|T:a: 3|T:a: 9|S:a: 9|S:a: 5", "a carry pending"},

		{"a trial of the target's value", "S:a: true|T:a: false|S:a: false|S:a: true", "a leave lasting"},
		{"a change after a trial", "S:a: 1|T:a: 2|S:a: 2|S:a: 1|S:a: 3", "a leave own"},
		{"a trial without the key", "S:a: 3\nb: 1|T:a: 3|S:a: 3|S:a: 3\nb: 1", "b leave missing"},
		{"a trial after a change", "S:a: 3|T:a: 3|S:a: 5|S:a: 7|S:a: 5", "a carry pending"},
		{"the source undoes what was promoted", "S:a: 3|T:a: 3|S:a: 5|T:a: 5|S:a: 3", "a carry pending"},
		{"a second attempt", "S:a: 3|T:a: 3|S:a: 5|P:a: 5|T:a: 3|S:a: 3|S:a: 5", "a decide pending reversal"},
		{"the end of a hot fix that both had", "S:a: 3|T:a: 3|T:a: 9|S:a: 9|S:a: 3", "a decide pending reversal"},
		{"an experiment in the target", "S:a: 3|T:a: 3|S:a: 5|T:a: 9|T:a: 3", "a carry pending"},

		{"undone", "S:a: 3|T:a: 3|S:a: 5|T:a: 5|T:a: 3", "a leave undone"},
		{"undone with an edited value", "S:a: 3|T:a: 3|S:a: 5|P:a: 4|T:a: 3", "a leave undone"},
		{"undone new key", "S:a: 3|T:a: 3|S:a: 3\nb: 1|T:a: 3\nb: 2|T:a: 3", "b decide missing conflict"},
		{"changed again after an undo", "S:a: 3|T:a: 3|S:a: 5|T:a: 5|T:a: 3|S:a: 6", "a carry pending"},
		{"changed again before an undo", "S:a: 3|T:a: 3|S:a: 5|T:a: 5|S:a: 6|T:a: 3", "a decide own conflict"},
		{"promoted with an earlier value", "S:a: 3|T:a: 3|S:a: 5|S:a: 7|P:a: 5", "a leave own"},
		{"changed after an edited promotion", "S:a: 3|T:a: 3|S:a: 5|P:a: 4|S:a: 6", "a decide own conflict"},
		{"changed after it was added with an own value", "S:a: 3|T:a: 3|S:a: 3\nb: 1|P:a: 3\nb: 2|S:a: 3\nb: 3", "b leave own"},
		{"hot fix", "S:a: 3|T:a: 3|T:a: 9", "a leave hotFix"},
		{"hot fix with a value that the source once tried", "S:a: 3|T:a: 3|S:a: 9|S:a: 3|T:a: 9", "a leave hotFix"},
		{"a copy gets its own host", "S:host: 10.0.0.1|T:host: 10.0.0.1|T:host: 10.9.0.1", "host leave lasting"},
		{"lasting", "S:a: 3|T:a: 50\nb: 1", "a leave lasting; b leave lasting"},
		{"missing", "S:a: 3\nb: 1|T:a: 3", "b leave missing"},
		{"an invalid target", "S:a: 3|T:a: 3|S:a: 5|T:a: [", "decide unknown invalid"},
		{"an invalid version between", "S:a: 3|T:a: 3|S:a: [|S:a: 5", "a carry pending"},

		{"a newer import", "T:a: 3|I:a: 3|I:a: 5", "a carry pending"},
		{"an older import", "T:a: 3|I:a: 3|I:a: 5|P:a: 5|I:a: 3", "a decide pending reversal"},
		{"an older import that the target never got", "T:a: 3|I:a: 3|I:a: 5|I:a: 7|I:a: 5", "a decide pending reversal"},
		{"an older import with an unknown value", "T:a: 1|I:a: 1|I:a: 3|P:a: 3|I:a: 2", "a carry pending"},
		{"the right import after an older one", "T:a: 3|I:a: 3|I:a: 5|P:a: 5|I:a: 7|I:a: 3|I:a: 7", "a carry pending"},
	})
}

func TestValuesThatNeedADecision(t *testing.T) {
	const profiles = "a: 1\n---\nspring.config.activate.on-profile: %s\na: %d\n"
	eu := fmt.Sprintf(profiles, "eu", 2)
	checkAnswers(t, format.YAML, []answerCase{
		{"changed secret", "S:password: one-1|T:password: one-1|S:password: two-2", "password leave own needs a value"},
		{"both changed their secrets", "S:password: one-1|T:password: one-1|S:password: two-2|T:password: three-3", ""},
		{"the target got its secret later", "S:password: one-1|T:a: 1|S:password: two-2|T:password: three-3", ""},
		{"new secret", "S:a: 3|T:a: 3|S:a: 3\npassword: one-1", "password decide pending secret needs a value"},
		{"emptied secret", "S:password: one-1|T:password: two-2|S:password: ''", "password decide pending secret"},
		{"a variable for a secret", "S:password: one-1|T:password: two-2|S:password: ${PW}", "password decide pending secret"},
		{"a section for a secret", "S:password: one-1|T:password: two-2|S:password: {min: 8}",
			"password.min decide pending blocked; password decide pending removal"},
		{"around a secret", "S:u: redis://a:one-1@h/0|T:u: redis://a:two-2@h/0|S:u: redis://a:one-1@h/1", "u decide pending secret"},
		{"names the stage", "S:a: 3|T:a: 3|S:a: 3\nb: shop_TEST\nc: latest", "b decide pending stage; c carry pending"},
		{"the source's public host", "S:a: https://t1.example.com|T:a: https://example.com|S:a: https://t1.example.com\nb: https://t1.example.com/b",
			"a leave lasting; b decide pending address"},
		{"localhost", "S:a: localhost:1|T:a: localhost:1|S:a: localhost:2\nb: localhost:3", "a carry pending; b decide pending address"},
		{"a local port that the target uses", "S:a: localhost:81|T:a: localhost:81|S:a: localhost:81\nb: http://localhost:81/b", "b carry pending"},
		{"a shared host", "S:a: http://pay/v1|T:a: http://pay/v1|S:a: http://pay/v2", "a carry pending"},
		{"a parameter of an own URL", "S:a: mysql://t:3306/s|T:a: mysql://p:3306/s|S:a: mysql://t:3306/s?ssl=true", "a leave own"},
		{"own hosts", "S:a: es01:9200|T:a: es09:9200|S:a: es02:9200", "a leave own"},

		{"renamed", "S:redis.db: 1|T:redis.db: 1|S:data.redis.db: 1", "data.redis.db carry pending; redis.db decide pending removal"},
		{"renamed with an own value", "S:redis.db: 1|T:redis.db: 7|S:data.redis.db: 1", "data.redis.db decide pending moved; redis.db decide own removal"},
		{"a value becomes a section", "S:a: 1|T:a: 1|S:a: {b: 1}", "a.b decide pending blocked; a decide pending removal"},
		{"an own value is in the way", "S:a: 1|T:a: 2|S:a: {b: 3}", "a.b decide pending blocked; a decide own removal"},
		{"a new empty section", "S:a: 1|T:a: 1|S:a: 1\ntls: {}", "tls carry pending"},
		{"a section is filled", "S:tls: {}|T:tls: {}|S:tls: {a: 1}", "tls.a carry pending"},
		{"a section is emptied", "S:tls: {a: 1}|T:tls: {a: 1}|S:tls: {}", "tls.a decide pending removal"},
		{"a section becomes null", "S:tls: {a: 1}|T:tls: {a: 1}|S:tls:", "tls decide pending blocked; tls.a decide pending removal"},
		{"a section becomes an empty text", "S:tls: {a: 1}|T:tls: {a: 1}|S:tls: ''", "tls decide pending blocked; tls.a decide pending removal"},
		{"other spelling", "S:max-size: 3\nx: on|T:maxSize: '3'\nx: true", ""},
		{"a similar new key", "S:n-1-11: 1|T:n-1-11: 1|S:n-1-11: 1\nn-11-1: 9", "n-11-1 carry pending"},
		{"one of two similar keys", "S:zh-CN: a\nzh_CN: b|T:zh-CN: a\nzh_CN: b|S:zh-CN: c\nzh_CN: b", "zh-CN carry pending"},
		{"two similar keys in the target", "S:zhcn: a|T:zh-CN: a\nzh_CN: a|S:zhcn: c", "zhcn decide own ambiguous; zh-CN leave lasting; zh_CN leave lasting"},
		{"profiles", "S:" + eu + "|T:" + eu + "|S:" + fmt.Sprintf(profiles, "eu", 3), "eu a carry pending"},
		{"the stage's own profile", "S:a: 1|T:a: 1|S:" + fmt.Sprintf(profiles, "test", 3), "test a decide pending stage"},
	})
}

func TestAddresses(t *testing.T) {
	for line, isAddress := range map[string]bool{
		"b: http://10.0.3.7/x": true, "c.host: redis-7": true, "b: kafka1:9092,kafka2:9092": true, "b: es01:9200": true,
		"b: jdbc:mysql://db7.example.com:3306/shop": true, "b: ${BROKER:kafka1:9092}": true, "b: [mq.example.com:5672]": true,
		"b: https://api.example.com": true, "b: pay-pp.example.gov.uk": true, "b: http://[fd00::7]/x": true,
		"b: org.apache.commons.io": false, "b: app.log": false, "b: lb://order": false, "version: 1.2.3.4": false, "b: ${PORT:8080}": false,
		"b: ${server.port:8080}": false, "b: node:18.2": false, "b: 2030-01-01T12:30:00": false, "b: 0.0.0.0:8080": false, "b: HH:mm": false,
	} {
		d := Compare(play(format.YAML, "S:a: 1", "T:a: 1", "S:a: 1\n"+line))[0]
		if (d.Caution == Address) != isAddress || (d.Answer == Carry) == isAddress {
			t.Errorf("%s: %s %s", line, d.Answer, d.Caution)
		}
	}
}

func TestLists(t *testing.T) {
	const own = "S:a: [x, y]|T:a: [x, y, z]|"
	checkAnswers(t, format.YAML, []answerCase{
		{"the same list", "S:a: [x, y]|T:a: [x, y]|S:a: [y, w, x]", "a carry pending"},
		{"an added item", own + "S:a: [w, x, y]", "a carry pending"},
		{"a second added item", own + "S:a: [w, x, y]|P:a: [w, x, y, z]|S:a: [v, w, x, y]", "a carry pending"},
		{"a carried item", own + "S:a: [w, x, y]|P:a: [w, x, y, z]", "a leave own"},
		{"an item that the target added by hand", own + "S:a: [w, x, y]|T:a: [w, x, y, z]", "a leave own"},
		{"an undone item", own + "S:a: [w, x, y]|P:a: [w, x, y, z]|T:a: [x, y, z]", "a leave undone"},
		{"an item that the target removed by hand", own + "S:a: [w, x, y]|T:a: [w, x, y, z]|T:a: [x, y, z]", "a decide own list"},
		{"another item after an undo", "S:a: [x]|T:a: [x]|S:a: [x, y]|P:a: [x, y]|T:a: [x]|S:a: [x, y, z]", "a decide pending list"},
		{"a removed item", own + "S:a: [y]", "a decide own list"},
		{"an added address", own + "S:a: [10.0.0.1, x, y]", "a decide pending address"},
		{"a route beside an own address", "S:r: [{id: a, uri: 10.1.0.5}]|T:r: [{id: a, uri: 10.9.0.5}]|S:r: [{id: a, uri: 10.1.0.5}, {id: b}]",
			"r[a].uri leave lasting; r[b].id carry pending"},
	})
}

func TestRemovedItemsNeedADecision(t *testing.T) {
	const routes = "[{id: a, uri: 'lb://a'}, {id: b, uri: 'lb://b'}]"
	for _, c := range []struct{ name, before, target, after, want string }{
		{"a route", routes, routes, "[{id: a, uri: 'lb://a'}]", "l[b] decide pending removal []"},
		{"a route beside one without a name", "[{uri: a}, {id: b}]", "[{uri: a}, {id: b}]", "[{uri: a}]", `l decide pending removal [{"id": "b"}]`},
		{"an edited route", routes, routes, "[{id: a, uri: 'lb://a'}, {id: b, uri: 'lb://c'}]", "l[b].uri carry pending []"},
		{"an edited route beside one without a name", "[{uri: a}, {id: b}]", "[{uri: a}, {id: b}]", "[{uri: a}, {id: b, n: 1}]", "l carry pending []"},
		{"two values", "[w, x, v, z]", "[w, x, v, z]", "[w, z]", `l decide pending removal ["x" "v"]`},
		{"a replaced value", "[w, x]", "[w, x]", "[w, z]", `l decide pending removal ["x"]`},
		{"one of two copies", "[x, x]", "[x, x]", "[x]", `l decide pending removal ["x"]`},
		{"an empty list", "[x]", "[x]", "[]", `l decide pending removal ["x"]`},
		{"no value", "[x]", "[x]", "", `l decide pending removal ["x"]`},
		{"another order", "[w, x]", "[w, x]", "[x, w]", "l carry pending []"},
		{"the target's own item would go, too", "[w, x]", "[w, x, z]", "[w]", `l decide own list ["x" "z"]`},
		{"the target's own item stays", "[w, x]", "[w, x, z]", "[v, w, x]", "l carry pending []"},
	} {
		list := Compare(play(format.YAML, "S:l: "+c.before, "T:l: "+c.target, "S:l: "+c.after))
		if got := fmt.Sprint(describe(list), " ", list[0].Removed); got != c.want {
			t.Errorf("%s: %s, want %s", c.name, got, c.want)
		}
	}
	checkAnswers(t, format.Properties, []answerCase{
		{"properties", "S:l[0]=w\nl[1]=x|T:l[0]=w\nl[1]=x|S:l[0]=x", "l decide pending removal"},
	})
}

func TestAnswersWithoutKeys(t *testing.T) {
	const own, same = "S:a - b|T:x - b|", "S:a - b|T:a - b|"
	cases := []answerCase{
		{"changed", own + "S:a - c", "carry pending"},
		{"carried by hand", own + "S:a - c|T:x - c", "leave lasting"},
		{"undone", own + "S:a - c|T:x - c|T:x - b", "leave undone"},
		{"an own line", own + "S:y - b", "decide own noBase"},
		{"a change after that of an own line", own + "S:y - b|S:y - c", "decide pending noBase"},
		{"hot fix", own + "T:x - c", "leave hotFix"},
		{"both changed a line", same + "T:a - c|S:a - d", "decide own conflict"},
		{"both changed other lines", same + "T:x - b|S:a - d", "carry pending"},
		{"no base, and the target changed since", own + "S:a - c|T:y - b", "decide pending noBase"},
		{"a trial of the target's lines", own + "S:x - b|S:a - b", "leave lasting"},
		{"a trial that ends with a change", own + "S:x - b|S:a - c", "decide pending noBase"},
		{"only the later change was promoted", same + "S:y - b|S:y - c|P:a - c", "decide pending noBase"},
		{"an older import", "T:a|I:a|I:b|P:b|I:a", "decide pending reversal"},
		{"address", "S:a|T:a|S:a http://10.0.0.1;", "decide pending address"},
		{"secret", "S:a|T:a|S:a password=one-1", "decide pending secret needs a value"},
		{"a line with a changed secret", "S:a password=one-1|T:a password=two-2|S:b password=three-3", "decide pending secret"},
		{"line ends", "S:a |T:a\r ", ""},
	}
	for i := range cases {
		cases[i].publishes = strings.ReplaceAll(cases[i].publishes, " ", "\n")
	}
	checkAnswers(t, format.Text, cases)
}

func TestLinesComeOnlyFromOpenChanges(t *testing.T) {
	source, target := play(format.Text, "S:a\n-\nb\n", "T:a\n-\nb\n", "S:y\n-\nb\n", "P:y\n-\nb\n", "T:a\n-\nb\n", "S:y\n-\nc\n")
	if d := Compare(source, target)[0]; d.Answer != Carry || string(d.merged) != "a\n-\nc\n" {
		t.Errorf("after an undo: %s %q", d.Answer, d.merged)
	}
	source, target = play(format.Text, "S:a\n-\nb\n", "T:a\n-\nb\n", "S:y\n-\nb\n", "S:y\n-\nc\n", "S:z\n-\nc\n")
	whole := Compare(source, target)[0]
	for change, want := range map[int]string{1: "decide y\n-\nb\n", 2: "carry a\n-\nc\n", 3: "decide "} {
		if d := Narrow(source, target, &whole, []int{change}); fmt.Sprintf("%s %s", d.Answer, d.merged) != want {
			t.Errorf("change %d: %s %q, want %q", change, d.Answer, d.merged, want)
		}
	}
}

func TestSectionIsTheOutermostThatTheTargetLacks(t *testing.T) {
	var got []string
	for _, d := range Compare(play(format.YAML, "S:a-b: {c: 1}", "T:aB: {c: 1}", "S:a-b: {c: 2, d: 1, mq: {tls: {on: 1}}}\ne: 1")) {
		got = append(got, d.Section)
	}
	if text := strings.Join(got, ","); text != ",,a-b.mq," {
		t.Error(text)
	}
}

func TestDotInBracketsEndsNoSection(t *testing.T) {
	list := Compare(play(format.Properties, "S:a=1", "T:a=1", "S:a=1\nlimits[shop.example].rate=5"))
	if len(list) != 1 || list[0].Section != "limits[shop.example]" {
		t.Errorf("got %+v, want one key in the section limits[shop.example]", list)
	}
}

// TestCarry promotes all that is pending, and compares the bytes.
func TestCarry(t *testing.T) {
	for _, c := range []struct {
		name                        string
		typ                         format.Type
		before, after, target, want string
	}{
		{"comments and line ends stay", format.YAML, "a: 3\nh: t\n", "a: 5 # tuned\nh: t\n",
			"\ufeff# prod\r\nh: p  # own\r\na: 3 # why\r\n", "\ufeff# prod\r\nh: p  # own\r\na: 5 # why\r\n"},
		{"new keys bring their comments", format.YAML, "a: 1\n", "a: 1\n# texts\nsms:\n  # per minute\n  rate: 1.10 # or so\n  fast: yes\n",
			"a: 1\r\n", "a: 1\r\n# texts\r\nsms:\r\n  # per minute\r\n  rate: 1.10 # or so\r\n  fast: yes\r\n"},
		{"a secret in a comment stays behind", format.YAML, "a: 1\n", "a: 1\n# password: one-1\nb: 2\n", "a: 1\n", "a: 1\n# password: \nb: 2\n"},
		{"items keep their comments", format.YAML, "l:\n  - a\n  - b\n", "l:\n  # new\n  - x: 1\n    y: 2\n  - b\n",
			"l: # all\n- a\n# mine\n- b # too\nz: 1\n", "l: # all\n# new\n- x: 1\n  y: 2\n# mine\n- b # too\nz: 1\n"},
		{"a new list and a block", format.YAML, "s:\n  a: 1\n", "s:\n  a: 1\n  l:\n    - x\n  t: |\n    one\n    two\n  n:\n",
			"s:\n    a: 1\n", "s:\n    a: 1\n    l:\n      - x\n    t: |\n      one\n      two\n    n:\n"},
		{"a renamed key keeps the own value", format.YAML, "redis:\n  db: 1\n", "data:\n  redis:\n    db: 1\n",
			"redis:\n  db: 7\n", "redis:\n  db: 7\ndata:\n  redis:\n    db: 7\n"},
		{"own items stay", format.YAML, "r:\n  - id: a\n    uri: t\n", "r:\n  - id: a\n    uri: t\n  # new\n  - id: b\n",
			"r:\n- id: a\n  uri: p # own\n", "r:\n- id: a\n  uri: p # own\n# new\n- id: b\n"},
		{"numbers as names", format.YAML, "e:\n  404: a\n", "e:\n  404: a\n  403:\n    on: b\n  \"500\": c\n", "e:\n  404: a\n", "e:\n  404: a\n  403:\n    on: b\n  \"500\": c\n"},
		{"a similar key", format.YAML, "n-1-11: 1\n", "n-1-11: 1\nn-11-1: 9\n", "n-1-11: 1\n", "n-1-11: 1\nn-11-1: 9\n"},
		{"empty sections go", format.YAML, "a:\n  b:\n    c: 1\nd: 1\n", "d: 1\n", "a:\n  b:\n    c: 1\nd: 2\n", "d: 2\n"},
		{"anchors", format.YAML, "a: &x 1\nb: *x\n", "a: &x 2\nb: *x\n", "a: &y 1\nb: *y\n", "a: &y 2\nb: *y\n"},
		{"an alias that only the target has", format.YAML, "a: 1\nb: 1\n", "a: 2\nb: 1\n", "a: &y 1\nb: *y\n",
			"this would also change b; select that key too, or edit the content"},
		{"a profile in another place", format.YAML, "a: 1\n---\nspring.profiles: eu\na: 1\n", "a: 1\n---\nspring.profiles: eu\na: 2\n",
			"spring.profiles: eu\na: 1\n---\na: 1\n", "spring.profiles: eu\na: 2\n---\na: 1\n"},
		{"a new profile", format.YAML, "a: 1\n", "a: 1\n---\nspring:\n  profiles: eu\na: 2\n", "a: 1\n", "a: 1\n---\nspring:\n  profiles: eu\na: 2\n"},
		{"properties", format.Properties, "a.b=1\nl[0]=x\nl[1]=y\nz=1\n", "a.b=\\u4e2d\n! why\na.c=2\nl[0]=y\nz=1\n",
			"z = 2\na.b = 1\nl[0]=x\nl[1]=y\n", "z = 2\na.b = \\u4e2d\n! why\na.c = 2\nl[0]=y\n"},
		{"JSON", format.JSON, `{"a": 1, "l": [1]}`, `{"a": "1", "l": [1, {"b": null}], "x.y": true}`,
			"{\n  \"l\": [1],\n  \"a\": 1\n}", "{\n  \"l\": [1, {\"b\": null}],\n  \"a\": \"1\",\n  \"x.y\": true\n}"},
		{"TOML", format.TOML, "[a]\nb = 1\n", "[a]\nb = 0x10\n\n# jobs\n[j]\nat = 07:30:00 # daily\n",
			"[a]\nb = 1 # own\n", "[a]\nb = 0x10 # own\n\n# jobs\n[j]\nat = 07:30:00 # daily\n"},
		{"TOML tables", format.TOML, "[[s]]\nn = 1\n", "[[s]]\nn = 1\n[[s]]\nn = 2\n", "[[s]]\nn = 1 # own\n", "[[s]]\nn = 1 # own\n\n[[s]]\nn = 2\n"},
		{"a broken source", format.JSON, "{\n}", "{\n[}", "{\n}", "the result would not be valid json"},
		{"lines", format.Text, "a\n-\nb\n", "a\n-\nc\n", "x\r\n-\r\nb\r\n", "x\r\n-\r\nc\r\n"},
	} {
		source, target := play(c.typ, "S:"+c.before, "T:"+c.target, "S:"+c.after)
		var picks []Pick
		for _, d := range Compare(source, target) {
			if d.State == Pending {
				picks = append(picks, Pick{Difference: &d})
			}
		}
		got, err := Update(source.text(), new(format.Contents).Of(c.typ, target.text()), picks)
		if err != nil {
			text, _, _ := strings.Cut(fault.TextOf(err), ": ")
			got = []byte(text)
		}
		if string(got) != c.want {
			t.Errorf("%s:\n got %q\nwant %q", c.name, got, c.want)
		}
	}
}

func TestCreateTakesTypedValuesAndOmitsTheRest(t *testing.T) {
	source, _ := play(format.YAML, "S:# shop\nhosts: [a]\npassword: one-1 # rotate\nmock: true\nn: 1\n")
	list := New(source)
	got, err := Create(format.YAML, source.text(), []Pick{{&list[0], new(`["b", "c"]`)}, {&list[1], new("007")}, {Difference: &list[3]}})
	if want := "# shop\nhosts: [\"b\", \"c\"]\npassword: \"007\" # rotate\nn: 1\n"; string(got) != want || err != nil {
		t.Errorf("got %q, %v", got, err)
	}
	if _, err := Create(format.YAML, source.text(), []Pick{{Difference: &list[1]}}); fault.KindOf(err) != fault.Invalid {
		t.Errorf("a secret without a value: %v", err)
	}
}

func TestUpdateRefusesAKeyWithAPlaceholder(t *testing.T) {
	source := &File{Type: format.Properties, Versions: []Version{{Text: []byte("a=1\nb" + mask.Placeholder + "=2\n")}}}
	target := &File{Type: format.Properties, Versions: []Version{{Text: []byte("a=1\n")}}}
	picks := []Pick{{Difference: &Compare(source, target)[0]}}
	if _, err := Update(source.text(), new(format.Contents).Of(format.Properties, target.text()), picks); fault.KindOf(err) != fault.Invalid {
		t.Errorf("got %v, want an Invalid fault", err)
	}
}
