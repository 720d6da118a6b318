package cli_test

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/stages"
	"github.com/nacre-server/nacre/server/content/format"
	"github.com/nacre-server/nacre/server/content/promotion"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/features/promote"
	"github.com/nacre-server/nacre/server/ops"
)

// stagedFiles have the shapes of real files. STAGE becomes the name of a stage.
var stagedFiles = map[format.Type]string{
	format.YAML: `# orders, STAGE
server:
  port: 8080 # behind the gateway
spring:
  datasource:
    url: jdbc:mysql://db.STAGE.internal/orders?useSSL=false
    # password: old-STAGE-1
    password: "s3cret-STAGE-2"
    hikari: {minimum-idle: 5, maximumPoolSize: 20}

pay:
  retries: 3
  methods:
    - card   # most orders
    - invoice
  note: |
    two
    lines
routes:
- id: order
  uri: lb://order
- id: stock
  uri: lb://stock
accounts:
  - name: ann
    token: t0ken-STAGE-3
  - name: bob
    token: t0ken-STAGE-4
logging.level.com.shop: info
`,
	format.Properties: `# orders, STAGE
server.port=8080
spring.datasource.url=jdbc:mysql://db.STAGE.internal/orders
spring.datasource.password = s3cret-STAGE-2

! payments
pay.retries: 3
pay.methods[0]=card
pay.methods[1]=invoice
pay.note=two \
  lines
routes[0].id=order
routes[0].uri=lb://order
greeting=\u4f60\u597d`,
	format.JSON: `{
	"server": {"port": 8080},
	"spring": {
		"datasource": {
			"url": "jdbc:mysql://db.STAGE.internal/orders",
			"password": "s3cret-STAGE-2"
		}
	},
	"pay": {
		"retries": 3,
		"methods": ["card", "invoice"],
		"note": null
	},
	"routes": [
		{"id": "order", "uri": "lb://order"},
		{"id": "stock", "uri": "lb://stock"}
	]
}
`,
	format.TOML: `# orders, STAGE
title = 'orders'
server.port = 8080 # behind the gateway

[spring.datasource]
url = "jdbc:mysql://db.STAGE.internal/orders"
password = "s3cret-STAGE-2"

[pay]
retries = 3
methods = [
  "card",
  "invoice",
]
note = """two
lines"""

[[routes]]
id = "order"
uri = "lb://order"

[[routes]]
id = "stock"
uri = "lb://stock"
`,
}

var (
	editedKeys = strings.Fields(`server.port pay.retries pay.note pay.limit pay.limit.daily pay.methods[0] pay.methods[1] pay.methods[2] routes[0].uri
		routes[1] routes[2].id sms.rate sms.hosts[0] sms.password spring.datasource.password spring.datasource.url accounts[1].name server`)
	// rivalKeys are a value and a key in a section of the same name. A content can't have both.
	rivalKeys    = strings.Fields("server server.port pay.limit pay.limit.daily")
	editedValues = []string{"1", "2", "3", "true", "1.10", "", "a b", "x: #y", `it's "so"`, "两个", "one\ntwo", "db.test.internal", "n3w-secret-5"}
	listItem     = regexp.MustCompile(`\[\d+\].*`)
)

// valuesOf returns the values of a content by key, with all items of a list under its key. It uses another reader than
// promotions do. The keys in `isMap` have a gap in their numbers, so each of their entries is a key of its own. So is each
// value in the lists of `byName`, under the name of its item. `items` has these items in their order.
func valuesOf(t *rapid.T, typ format.Type, content string, isMap, byName map[string]bool) (values map[string]string, items []string) {
	pairs, err := format.Flatten(typ, []byte(content))
	if err != nil {
		t.Fatalf("%v in\n%s", err, content)
	}
	slices.SortStableFunc(pairs, func(a, b format.Pair) int { return strings.Compare(a.Key, b.Key) })
	named := make(map[string]string) // routes[orders] for routes[0]
	for _, p := range pairs {
		item, rest, _ := strings.Cut(p.Key, ".")
		if list := listItem.ReplaceAllString(item, ""); byName[list] && (rest == "id" || rest == "name") {
			named[item] = list + format.Item{Name: p.Value}.Label()
			items = append(items, named[item])
		}
	}
	values = make(map[string]string)
	for _, p := range pairs {
		key := listItem.ReplaceAllString(p.Key, "")
		switch item, rest, _ := strings.Cut(p.Key, "."); {
		case p.Value == "{}":
		case byName[key]:
			values[named[item]+"."+rest] = strconv.Quote(p.Value)
		case isMap[key]:
			values[p.Key] += fmt.Sprintf("=%q ", p.Value)
		default:
			values[key] += fmt.Sprintf("%s=%q ", p.Key[len(key):], p.Value)
		}
	}
	return values, items
}

// stagePair is one file in Test and Production.
type stagePair struct {
	*rapid.T
	server     *servertest.Server
	typ        format.Type
	test, prod config.Key
}

func (p *stagePair) must(_ any, err error) {
	if err != nil {
		p.Helper()
		p.Fatalf("%v\ntest:\n%s\nprod:\n%s", err, p.content(p.test), p.content(p.prod))
	}
}

func (p *stagePair) content(k config.Key) string {
	return string(p.server.Configs().Item(k).Formal.Content)
}

func (p *stagePair) publish(k config.Key, content string) {
	request := config.PublishRequest{Key: k, Content: []byte(content), Attributes: config.Attributes{Type: string(p.typ)}}
	p.must(p.server.Configs().Publish(p.Context(), journal.Actor{User: "anna"}, request))
}

func (p *stagePair) editRandomly() {
	k := rapid.SampledFrom([]config.Key{p.test, p.test, p.test, p.prod}).Draw(p.T, "stage")
	outline, err := format.NewOutline(p.typ, []byte(p.content(k)))
	p.must(nil, err)
	for range rapid.IntRange(1, 3).Draw(p.T, "edits") {
		key := rapid.SampledFrom(editedKeys).Draw(p.T, "key")
		leavesEmptyTable := p.typ == format.TOML && key == "routes[2].id" // which a promotion refuses

		// An edit that doesn't fit is left out.
		_, _ = outline.Apply(format.Edit{
			Key:    format.Key{Path: key},
			Value:  rapid.SampledFrom(editedValues).Draw(p.T, "value"),
			As:     rapid.SampledFrom([]format.Kind{format.Null, format.String}).Draw(p.T, "kind"),
			Remove: rapid.IntRange(0, 4).Draw(p.T, "remove") == 4 && !leavesEmptyTable,
		})
	}
	p.publish(k, string(outline.Content()))
}

// choose returns the defaults, with some keys skipped, and some removals and typed values added.
func (p *stagePair) choose(d *promote.Differences) (choices []promote.Choice) {
	for _, f := range d.Files {
		isLeftOut := make(map[string]bool) // the new items whose name stays behind
		// An item's name is decided first, also if other keys precede it in the file, because they depend on that decision.
		isName := func(k promote.KeyDifference) bool { return k.HasFixedValue() && k.Section != "" }
		names := slices.DeleteFunc(slices.Clone(f.Keys), func(k promote.KeyDifference) bool { return !isName(k) })
		for _, k := range append(names, slices.DeleteFunc(slices.Clone(f.Keys), isName)...) {
			namesItem := isName(k)
			isLeftOut[k.Section] = isLeftOut[k.Section] || namesItem && !k.IsOpen()
			choice := promote.Choice{File: p.test, ID: k.ID, Decision: promote.Take}
			switch flip := rapid.IntRange(0, 3).Draw(p.T, "flip "+k.Key) == 3; {
			case !k.IsOpen(), k.Selected && !flip && !isLeftOut[k.Section]:
				continue
			case k.Selected && !k.Source.Exists: // this removal makes room for another key
				continue
			case isLeftOut[k.Section], !flip, k.Selected, k.State != promotion.Pending:
				choice.Decision = promote.Skip
			case k.Source.Exists && !k.Target.Exists && slices.Contains(rivalKeys, k.Key):
				choice.Decision = promote.Skip
			case k.NeedsValue && !k.Source.List:
				choice.Value = new("typed-for-prod-6")
			case k.Source.Hidden, k.NeedsValue:
				choice.Decision = promote.Skip
			}
			isLeftOut[k.Section] = isLeftOut[k.Section] || namesItem && choice.Decision == promote.Skip
			choices = append(choices, choice)
		}
	}
	return choices
}

// promoteAndUndo checks one promotion. It reports whether that carried anything.
func (p *stagePair) promoteAndUndo() bool {
	o, ctx := p.server.Ops(), p.Context()
	query := promote.PendingQuery{From: stages.Parse("test"), To: stages.Parse("prod"), Files: []config.Key{p.test}}
	d, err := p.server.Promotions().Compare(ctx, o.System(), query)
	p.must(nil, err)
	choices := p.choose(d)
	choose := func(stages.Stage, *promote.FileDifferences) []promote.Choice { return choices }
	plan, err := p.server.Promotions().PlanRelease(ctx, o.System(), promote.Release{PendingQuery: query, Targets: []stages.Stage{query.To}, Choose: choose})
	p.must(nil, err)
	files := plan.Targets[0].Planned
	if len(files) == 0 || !files[0].Carries && files[0].Problem == "" {
		return false
	}
	if files[0].Problem != "" {
		p.must(nil, fmt.Errorf("refused: %s", files[0].Problem))
	}
	before := p.content(p.prod)
	done, err := o.Configs.Apply(ctx, o.System(), []ops.Change{files[0].Change}, ops.Options{}, "")
	p.must(nil, err)
	selected := make(map[string]bool)
	for _, k := range files[0].Keys {
		selected[k.Key] = k.Selected
	}
	p.checkResult(before, files[0].Keys, selected)

	d, err = p.server.Promotions().Compare(ctx, o.System(), query)
	p.must(nil, err)
	for _, f := range d.Files {
		for _, k := range f.Keys {
			if k.State == promotion.Pending && selected[k.Key] {
				p.must(nil, fmt.Errorf("%s is still pending", k.Key))
			}
		}
	}
	if rapid.Bool().Draw(p.T, "undo") {
		back, err := o.Configs.PlanRollback(ctx, o.System(), ops.Target{Kind: ops.OneSet, Key: p.prod, Set: done.Set})
		p.must(nil, err)
		p.must(o.Configs.Rollback(ctx, o.System(), back))
		if p.content(p.prod) != before {
			p.must(nil, fmt.Errorf("the undo didn't restore\n%s", before))
		}
	}
	return true
}

func (p *stagePair) checkResult(before string, keys []promote.KeyDifference, selected map[string]bool) {
	after := p.content(p.prod)
	fail := func(format string, args ...any) {
		p.must(nil, fmt.Errorf(format+"; before:\n%s", append(args, before)...))
	}
	isMap, byName := make(map[string]bool), make(map[string]bool)
	reorders := false
	for _, k := range keys {
		if k.List != nil {
			byName[k.List.Key] = true
			reorders = reorders || k.Selected && strings.HasSuffix(k.Key, format.OrderLabel)
		} else if listItem.MatchString(k.Key) {
			isMap[listItem.ReplaceAllString(k.Key, "")] = true
		}
	}
	was, oldItems := valuesOf(p.T, p.typ, before, isMap, byName)
	now, items := valuesOf(p.T, p.typ, after, isMap, byName)
	source, _ := valuesOf(p.T, p.typ, p.content(p.test), isMap, byName)
	for _, key := range slices.Concat(slices.Collect(maps.Keys(was)), slices.Collect(maps.Keys(now))) {
		item := key[:strings.LastIndex(key, "]")+1]
		isRemoved := selected[item] && !slices.Contains(items, item)
		if !selected[key] && !isRemoved && was[key] != now[key] {
			fail("%s wasn't selected, but changed", key)
		}
	}
	staying := slices.DeleteFunc(slices.Clone(oldItems), func(item string) bool { return selected[item] })
	isNew := func(item string) bool { return !slices.Contains(oldItems, item) }
	if !reorders && !slices.Equal(staying, slices.DeleteFunc(items, isNew)) {
		fail("the items aren't %v", staying)
	}
	for _, k := range keys {
		if k.Selected && !k.Source.Hidden && k.Proposed == k.Source && now[k.Key] != source[k.Key] {
			fail("%s is %s, want %s", k.Key, now[k.Key], source[k.Key])
		}
	}
	if strings.Contains(after, "-test-") {
		fail("a secret of Test arrived")
	}
	for _, kept := range []string{"# orders, prod\r\n", "    # password: old-prod-1\r\n", "! payments\r\n"} {
		if strings.Contains(before, kept) && !strings.Contains(after, kept) {
			fail("%q is lost", kept)
		}
	}
	if strings.Count(after, "\n") != strings.Count(after, "\r\n") {
		fail("the line ends are mixed")
	}
}

func TestPromotionCarriesTheSelectionAndNothingElse(t *testing.T) {
	t.Parallel()
	for typ, content := range stagedFiles {
		t.Run(string(typ), func(t *testing.T) {
			t.Parallel()
			server := servertest.Start(t)
			files, carried := 0, 0
			rapid.Check(t, func(t *rapid.T) {
				files++
				p := &stagePair{T: t, server: server, typ: typ}
				p.test = config.Key{Namespace: "test", Group: "g", DataID: fmt.Sprintf("f%d.%s", files, typ)}
				p.prod = config.Key{Namespace: "prod", Group: "g", DataID: p.test.DataID}
				p.publish(p.test, strings.ReplaceAll(content, "STAGE", "test"))
				p.publish(p.prod, strings.NewReplacer("STAGE", "prod", "\n", "\r\n").Replace(content))
				for range 2 {
					for range rapid.IntRange(1, 3).Draw(t, "publishes") {
						p.editRandomly()
					}
					if p.promoteAndUndo() {
						carried++
					}
				}
			})
			if carried < files/2 {
				t.Errorf("only %d promotions of %d files carried anything", carried, files)
			}
		})
	}
}
