package promote

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/content/promotion"
	"github.com/nacre-server/nacre/server/domain/config"
)

func TestRenamedSectionTakesTheTargetsValuesAlong(t *testing.T) {
	t.Parallel()
	p := newPipeline(t, "prod")
	deployer := p.addUser("deployer", map[string]string{"test": "v", "prod": "vw"})
	for _, c := range []struct{ file, section, before, after, target, want string }{
		{"b.yaml", "spring.data.redis",
			"spring:\n  redis:\n    host: t\n    port: 1\n    password: one-1\n", "spring:\n  data:\n    redis:\n      host: t\n      port: 1\n      password: one-1\n",
			"spring:\n  redis:\n    host: p\n    port: 1\n    password: 'two-2 #'\n    ssl: true\ndb:\n  password: three-3\n",
			"spring:\n  data:\n    redis:\n      host: p\n      port: 1\n      password: 'two-2 #'\n      ssl: true\ndb:\n  password: three-3\n"},
		{"c.properties", "cache", "redis.host=t\nredis.port=1\n", "cache.host=t\ncache.port=1\n",
			"redis.host=p\nredis.port=1\nredis.password=two-2\n", "cache.host=p\ncache.port=1\ncache.password=two-2\n"},
		{"d.json", "cache", `{"redis": {"port": 1, "url": "redis://u:one-1@t"}}`, `{"cache": {"port": 1, "url": "redis://u:one-1@t"}}`,
			`{"redis": {"port": 1, "url": "redis://u:two-2@p"}}`, `{"cache": {"port": 1, "url": "redis://u:two-2@p"}}`},
		{"e.yaml", "oss", "oss:\n  secret-key: one-1\n", "oss:\n  secretKey: one-1\n", "oss:\n  secret-key: two-2\n", "oss:\n  secretKey: two-2\n"},
	} {
		p.publish("prod", c.file, c.target)
		p.publish("test", c.file, c.before)
		p.publish("test", c.file, c.after)
		p.promote(toProd())
		p.expectText("prod", c.file, c.target)

		plan, err := p.Promotions.Release(t.Context(), deployer, toProd(NamedChoice{Key: c.section}), "")
		p.must(err)
		p.must(plan.Targets[0].Err)
		p.flush()
		p.expectText("prod", c.file, c.want)
		p.expectOpen(testToProd, "")
		for _, f := range plan.Targets[0].Planned {
			if shown := fmt.Sprint(f.Keys, string(f.Change.Content)); strings.Contains(shown, "two-2") {
				t.Errorf("the plan shows the secret: %s", shown)
			}
		}
	}
}

func TestRenameNeitherShowsNorCopiesASecret(t *testing.T) {
	t.Parallel()
	p := newPipeline(t, "prod")
	const target = "password.min=1\npassword.max=2\npassword.value=two-2\nredis.password=three-3\n"
	p.publish("prod", "b.properties", target)
	p.publish("test", "b.properties", "password.min=1\npassword.max=2\nredis.password=one-1\n")
	p.publish("test", "b.properties", "shown.min=1\nshown.max=2\ndata.redis.password=one-1\n")
	for text, choices := range map[string][]NamedChoice{
		"stands for a hidden value": {{Key: "shown"}, {Key: "data"}},
		"if the old key is removed": {{Key: "shown"}, {Key: "data"}, {Key: "redis", Skip: true}},
	} {
		plan, err := p.Promotions.Release(t.Context(), p.admin, toProd(choices...), "")
		p.must(err)
		p.expectFault("the rename", plan.Targets[0].Err, fault.Invalid, text)
		p.expectText("prod", "b.properties", target)
	}
}

func TestNamedSectionSelectsNoSimilarOne(t *testing.T) {
	t.Parallel()
	p := newPipeline(t, "prod")
	const text = "node-1-11.w: %d\nnode-11-1.w: %d\nzh-CN.w: %d\nzh_CN.w: %d\n"
	p.publish("prod", "b.yaml", fmt.Sprintf(text, 1, 1, 1, 1))
	p.publish("test", "b.yaml", fmt.Sprintf(text, 1, 1, 1, 1))
	p.publish("test", "b.yaml", fmt.Sprintf(text, 2, 2, 2, 2))
	r := toProd(NamedChoice{Key: "node-1-11"}, NamedChoice{Key: "zh_CN"})
	r.Only = true
	p.promote(r)
	p.expectText("prod", "b.yaml", fmt.Sprintf(text, 2, 1, 1, 2))
}

// panickingQueries panics when the history of b.yaml is read.
type panickingQueries struct{ config.Queries }

func (panickingQueries) WholeHistories(context.Context, []config.Key, int, int64) (config.Histories, error) {
	return nil, nil
}

func (q panickingQueries) Revisions(ctx context.Context, k config.Key, before uint64, most int) ([]config.Revision, error) {
	if k.DataID == "b.yaml" && most > 1 {
		panic("a bug")
	}
	return q.Queries.Revisions(ctx, k, before, most)
}

func TestPanicIsAProblemOfOneFile(t *testing.T) {
	t.Parallel()
	p := newPipeline(t, "prod")
	p.publish("test", "a.yaml", "x: 4\nz: 1\n")
	p.publish("test", "b.yaml", "n: 1\n")
	p.d.Configs.Queries = panickingQueries{p.d.Configs.Queries}
	p.expectOpen(testToProd, "a.yaml:x b.yaml:")
	plan, err := p.Promotions.Release(t.Context(), p.admin, toProd(NamedChoice{File: "b.yaml"}), "")
	p.must(err)
	p.expectFault("taking the file", plan.Targets[0].Err, fault.Invalid, "b.yaml: an internal error")
	if k := plan.Targets[0].Files[1].Keys[0]; k.Caution != promotion.Failed {
		t.Errorf("the caution is %q", k.Caution)
	}
	p.promote(toProd(NamedChoice{File: "b.yaml", Skip: true}))
	p.expectText("prod", "a.yaml", "x: 4\nz: 1\n")
}
