package promote

import "testing"

func TestChangeOfANewFileAsksAboutLaterEdits(t *testing.T) {
	t.Parallel()
	const created = "retries: 2\nmock: false\n"
	p := newPipeline(t, "prod")
	for _, tc := range []struct{ file, later, left string }{
		{"edited.yaml", "retries: 2\nmock: true\n", "edited.yaml:mock"},
		{"added.yaml", created + "debug: true\n", "added.yaml:debug"},
		{"removed.yaml", "retries: 2\n", "removed.yaml:retries"},
		{"broken.yaml", "retries: [\n", "broken.yaml"},
		{"comment.yaml", created + "# note\n", ""},
	} {
		r := toProd(NamedChoice{File: tc.file})
		if tc.left == tc.file {
			r = toProd() // Including a file without keys would answer the question.
		}
		r.Changes = []int64{p.publish("test", tc.file, created)}
		last := p.publish("test", tc.file, tc.later)
		p.expectLeft(p.promote(r), tc.left)
		if tc.left != "" {
			p.expectText("prod", tc.file, "")
			r.Changes = []int64{last}
			p.promote(r)
		}
		p.expectText("prod", tc.file, tc.later)
	}
}

func TestMostSpecificChoiceWinsInAnyOrder(t *testing.T) {
	t.Parallel()
	const before = "db.wait=1\ndb.pool.max=1\ndb.pool.idle=9\n"
	const onlyPool, onlyWait = "db.wait=1\ndb.pool.max=2\n", "db.wait=2\ndb.pool.max=1\ndb.pool.idle=9\n"
	const file = "b.properties"
	for _, tc := range []struct {
		wide, narrow NamedChoice
		want         string
	}{
		{NamedChoice{Key: "db", Keep: true}, NamedChoice{Key: "db.pool"}, onlyPool},
		{NamedChoice{Key: "db"}, NamedChoice{Key: "db.pool", Skip: true}, onlyWait},
		{NamedChoice{Key: "db.pool"}, NamedChoice{File: file, Key: "db.pool", Skip: true}, onlyWait},
	} {
		for _, r := range []Release{toProd(tc.wide, tc.narrow), toProd(tc.narrow, tc.wide)} {
			p := newPipeline(t, "prod")
			p.publish("prod", file, before)
			p.publish("test", file, before)
			p.publish("test", file, "db.wait=2\ndb.pool.max=2\n")
			p.expectLeft(p.promote(r), "")
			p.expectText("prod", file, tc.want)
		}
	}
}

func TestOneChoiceAnswersForAllIncludedNewFiles(t *testing.T) {
	t.Parallel()
	p := newPipeline(t)
	p.addNamespace("prod")
	for _, name := range []string{"b.yaml", "c.yaml", "left.yaml"} {
		p.publish("test", name, "host: 10.0.0.1\nurl: http://shared\n")
	}
	choices := []NamedChoice{{File: "b.yaml"}, {File: "c.yaml"}, {Key: "host", Value: new("10.9.0.1")}, {Key: "url"}}
	p.expectLeft(p.promote(toProd(choices...)), "")
	p.expectText("prod", "b.yaml", "host: 10.9.0.1\nurl: http://shared\n")
	p.expectText("prod", "c.yaml", "host: 10.9.0.1\nurl: http://shared\n")
	p.expectText("prod", "left.yaml", "")
}
