package promote

import (
	"fmt"
	"testing"
)

const gateway = "routes:\n  - id: orders\n    timeout: %d\n    password: %s\n  - id: reports\n    timeout: %d\n    password: %[2]s-r\n"

func testGateway(orders, reports int) string { return fmt.Sprintf(gateway, orders, "one-1", reports) }
func prodGateway(orders, reports int) string { return fmt.Sprintf(gateway, orders, "two-2", reports) }

// newGateways returns a pipeline in which the timeout of orders is pending, and that of reports is Production's own.
func newGateways(t *testing.T) *pipeline {
	t.Helper()
	p := newPipeline(t, "prod")
	p.publish("prod", "g.yaml", prodGateway(1000, 9000))
	p.publish("test", "g.yaml", testGateway(1000, 3000))
	p.publish("test", "g.yaml", testGateway(2000, 3000))
	return p
}

func TestChoicesNameAListOrItsKeys(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		choices []NamedChoice
		want    string
	}{
		"no choice":           {nil, prodGateway(2000, 9000)},
		"a key by its item":   {[]NamedChoice{{Key: "routes[orders].timeout", Value: new("1500")}}, prodGateway(1500, 9000)},
		"a key by its index":  {[]NamedChoice{{Key: "routes[0].timeout", Value: new("1500")}}, prodGateway(1500, 9000)},
		"an own value":        {[]NamedChoice{{File: "g.yaml", Key: "routes[1].timeout"}}, prodGateway(2000, 3000)},
		"an item by index":    {[]NamedChoice{{Key: "routes[0]", Skip: true}}, prodGateway(1000, 9000)},
		"skip the list":       {[]NamedChoice{{Key: "routes", Skip: true}}, prodGateway(1000, 9000)},
		"the list and a part": {[]NamedChoice{{Key: "routes", Keep: true}, {Key: "routes[orders].timeout"}}, prodGateway(2000, 9000)},
	} {
		t.Run(name, func(t *testing.T) {
			p := newGateways(t)
			p.expectLeft(p.promote(toProd(c.choices...)), "")
			p.expectText("prod", "g.yaml", c.want)
		})
	}
}

func TestIncludedListReplacesTheTargets(t *testing.T) {
	t.Parallel()
	const routes = "routes: [{id: a, t: %d}, {id: b, t: %d}]\n"
	p := newPipeline(t, "prod")
	p.publish("prod", "g.yaml", fmt.Sprintf(routes, 1, 9))
	p.publish("test", "g.yaml", fmt.Sprintf(routes, 1, 3))
	p.publish("test", "g.yaml", fmt.Sprintf(routes, 2, 3))
	p.promote(toProd(NamedChoice{Key: "routes"}))
	p.expectText("prod", "g.yaml", fmt.Sprintf(routes, 2, 3))

	p.publish("test", "g.yaml", fmt.Sprintf(routes, 4, 3))
	p.promote(toProd(NamedChoice{Key: "routes", Value: new(`[{"id": "c"}]`)}))
	p.expectText("prod", "g.yaml", `routes: [{"id": "c"}]`+"\n")
}

func TestItemsArriveBesideTheTargetsSecrets(t *testing.T) {
	t.Parallel()
	const (
		orders  = "  - id: orders\n    password: %s\n"
		reports = "  - id: reports\n    password: %s\n"
		audit   = "  - id: audit\n    password: %s\n"
		pay     = "  # payments\n  - id: pay\n    password: %s\n"
		own     = "  - id: all\n    predicates: [Path=/**]\n"
	)
	p := newPipeline(t, "prod")
	deployer := p.addUser("deployer", map[string]string{"test": "v", "prod": "vw"})
	p.publish("prod", "g.yaml", fmt.Sprintf("routes:\n"+audit+orders+reports+own, "prod-a", "prod-o", "prod-r"))
	p.publish("test", "g.yaml", fmt.Sprintf("routes:\n"+audit+orders+reports, "test-a", "test-o", "test-r"))
	p.publish("test", "g.yaml", fmt.Sprintf("routes:\n"+reports+orders+pay, "test-r", "test-o", "test-p"))
	p.expectLeft(p.promote(toProd()), "g.yaml:routes[pay].id g.yaml:routes[pay].password g.yaml:routes[audit] g.yaml:routes[#order]")

	choices := []NamedChoice{{Key: "routes[pay]"}, {Key: "routes[pay].password", Value: new("prod-p")}, {Key: "routes[audit]"}, {Key: "routes[#order]"}}
	plan, err := p.Promotions.Release(t.Context(), deployer, toProd(choices...), "")
	p.must(err)
	p.must(plan.Targets[0].Err)
	p.flush()
	p.expectText("prod", "g.yaml", fmt.Sprintf("routes:\n"+reports+orders+pay+own, "prod-r", "prod-o", "prod-p"))
	p.expectOpen(testToProd, "")
}

func TestKeptListStaysKept(t *testing.T) {
	t.Parallel()
	for name, keep := range map[string]func(*pipeline){
		"as one value": func(p *pipeline) {
			kept := p.Stages.Kept(p.admin, keyIn("test", "g.yaml"), keyIn("prod", "g.yaml"))
			kept.Marks = []string{"76323c3158aa7dcc"} // the mark of the whole list
			p.must(p.Stages.StoreKept(p.t.Context(), p.admin, kept, nil, ""))
		},
		"by its name": func(p *pipeline) { p.promote(toProd(NamedChoice{Key: "routes", Keep: true})) },
	} {
		t.Run(name, func(t *testing.T) {
			p := newGateways(t)
			keep(p)
			p.expectOpen(testToProd, "")
			p.publish("test", "g.yaml", testGateway(2000, 3000)+"    retries: 2\n")
			p.expectOpen(testToProd, "g.yaml:routes[reports].retries")
			p.promote(toProd(NamedChoice{Key: "routes[reports].retries", Keep: true}))
			p.expectOpen(testToProd, "")
			_, err := p.Promotions.KeepNamed(t.Context(), p.admin, toProd(NamedChoice{Key: "routes", Skip: true}))
			p.must(err)
			p.expectOpen(testToProd, "g.yaml:routes[orders].timeout g.yaml:routes[reports].retries")
		})
	}
}

func TestKeptKeyIsNotCarriedOnceItsListIsOneValue(t *testing.T) {
	t.Parallel()
	for key, edited := range map[string]string{"routes[a].t": "{id: a, t: 2}, {id: b}", "routes[#order]": "{id: b}, {id: a, t: 1}"} {
		p := newPipeline(t, "prod")
		const before = "routes: [{id: a, t: 1}, {id: b}]\n"
		p.publish("prod", "g.yaml", before)
		p.publish("test", "g.yaml", before)
		p.publish("test", "g.yaml", "routes: ["+edited+"]\n")
		p.promote(toProd(NamedChoice{Key: key, Keep: true}))
		p.publish("test", "g.yaml", "routes: ["+edited+", {uri: 'lb://c'}]\n")
		p.expectLeft(p.promote(toProd()), "g.yaml:routes")
		p.expectText("prod", "g.yaml", before)
	}
}

func TestKeyTableShowsTheStateOfAListsKeys(t *testing.T) {
	t.Parallel()
	p := newGateways(t)
	table, err := p.Promotions.Keys(t.Context(), p.admin, keyIn("test", "g.yaml"))
	p.must(err)
	if cell := table.Rows[0].Cells[1]; cell.State != "pending" || cell.Answer != "carry" {
		t.Errorf("the list is %q and %q in Production", cell.State, cell.Answer)
	}
}

func TestIncludedFileKeepsTheTargetsTopLevelRoutes(t *testing.T) {
	t.Parallel()
	const own, added = `[{"id":"a","t":9},{"id":"own"}]`, `[{"id":"a","t":1},{"id":"n"}]`
	for _, c := range []struct {
		name   string
		choice NamedChoice
		want   string
	}{
		{name: "the route", choice: NamedChoice{Key: "[n]"}, want: `[{"id":"a","t":9},{"id":"n"},{"id":"own"}]`},
		{name: "the file", choice: NamedChoice{File: "r.json"}, want: own},
		{name: "the file with overwrite", choice: NamedChoice{File: "r.json", Overwrite: true}, want: added},
	} {
		t.Run(c.name, func(t *testing.T) {
			p := newPipeline(t, "prod")
			p.publish("prod", "r.json", own)
			p.publish("test", "r.json", `[{"id":"a","t":1}]`)
			p.publish("test", "r.json", added)
			p.promote(toProd(c.choice))
			p.expectText("prod", "r.json", c.want)
		})
	}
}
