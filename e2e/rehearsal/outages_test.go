package rehearsal

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
)

const runbooks = "runbooks.md"

// powerOff ends a node without closing its connections.
func (m *machine) powerOff() {
	runIP(m.t, "link", "set", "to"+m.ip, "nomaster")
	m.must("systemctl kill nacre")
}

func TestLostNode(t *testing.T) {
	p := install(t, setup{}).openShop()
	p.awaitHealthy()
	writes := p.startWrites()
	lost, _ := p.roles()
	lost.powerOff()

	p.awaitNotification("node.down", "started", lost.ip)
	p.expectConsole()
	p.changeGreeting("degraded")
	p.workstation.expect("nacre doctor || true", lost.ip+":8848", "Unreachable")
	p.workstation.expect(steps(t, runbooks, "Lost node", 2)[1], "DOWN")
	p.awaitSeries(`ALERTS{alertname="NacreDown", alertstate="firing"}`, 1)

	lost.plug()
	lost.must(steps(t, runbooks, "Empty a node", 1)[0])
	p.awaitNotification("node.down", "ended", lost.ip)
	p.expectRecovered(writes)
	p.expectOnlyAlarm("node.down")
}

func TestLostQuorum(t *testing.T) {
	if onDatabase() {
		t.Skip("an external database has no quorum")
	}
	p := install(t, setup{}).openShop()
	p.awaitHealthy()
	writes := p.startWrites()
	survivor, lost := p.roles() // only the leader is sure to have all acknowledged writes
	for _, node := range lost {
		node.powerOff()
	}
	p.expectReadOnly(survivor, "quorum", "NacreNotReady")

	step := steps(t, runbooks, "Lost quorum", 3)
	survivor.must(step[0], "term", "index")
	survivor.must(step[1])
	for _, node := range lost {
		node.plug()
		node.must(steps(t, runbooks, "Empty a node", 1)[0])
	}
	survivor.expect(step[2], "leader", "voter")
	p.expectRecovered(writes)
	p.expectOutageEnded(lost...)
}

func TestLostDatabase(t *testing.T) {
	if !onDatabase() {
		t.Skip("needs -storage mysql or postgres")
	}
	p := install(t, setup{}).openShop()
	p.awaitHealthy()
	writes := p.startWrites()
	writes.expectNoneLost() // until then, a node's memory may lack the last write
	noError(t, p.database.Stop(syscall.SIGKILL))
	p.expectReadOnly(p.nodes[0], "database", "NacreDatabaseDown")

	p.createDatabase()
	restore := steps(t, runbooks, "Restore to an empty server", 6)
	p.nodes[0].expect(restore[0], "rescue.gz")
	for _, step := range restore[1:4] { // the applications stay connected
		p.onAllNodes(step)
	}
	p.nodes[0].await(regexp.MustCompile(`nacre-\w+-\w+\.gz`).ReplaceAllString(restore[4], "rescue.gz"))
	p.nodes[0].must(restore[5])
	p.nodes[0].must(steps(t, runbooks, "Lost database", 1)[0], namespace)
	p.expectRecovered(writes)
	p.expectOutageEnded()
}

// TestPassingOutage stops the database or two nodes, which then return with their data.
func TestPassingOutage(t *testing.T) {
	p := install(t, setup{}).openShop()
	p.awaitHealthy()
	writes := p.startWrites()
	leader, followers := p.roles()
	if onDatabase() {
		noError(t, p.database.Stop(syscall.SIGKILL))
		p.expectReadOnly(followers[0], "database", "NacreDatabaseDown")
		noError(t, p.database.Start())
	} else {
		leader.powerOff()
		followers[1].powerOff()
		p.expectReadOnly(followers[0], "quorum", "NacreNotReady")
		leader.plug()
		followers[1].plug()
		p.onAllNodes("systemctl start nacre")
	}
	p.expectRecovered(writes)
	p.expectOutageEnded()
}

// expectReadOnly checks that an outage is announced, and that everything but writes works. It saves rescue.gz on the node.
func (p *shop) expectReadOnly(node *machine, cause, alert string) {
	p.t.Helper()
	p.awaitNotification("cluster.outage", "started", cause)
	node.expect("curl -sS http://127.0.0.1:8848/readyz", cause)
	p.expectConsole()
	noError(p.t, p.getJSON(publicURL+"/readyz?for=reads", nil))
	p.workstation.expect("nacre get -n prod orders.yml --ca-cert ca.pem --server "+p.nodeURLs(), "page-size")
	p.workstation.expect("if nacre doctor; then exit 1; fi", cause)
	node.expect(steps(p.t, runbooks, "Save what a node serves", 1)[0], "out of date")
	p.awaitSeries(fmt.Sprintf(`ALERTS{alertname=%q, alertstate="firing", instance="%s:8848"}`, alert, node.ip), 1)
	p.awaitTraffic()
}

func (p *shop) expectRecovered(w *writes) {
	p.t.Helper()
	p.awaitHealthy()
	w.expectNoneLost()
	p.changeGreeting("recovered")
	for service, want := range map[string]int{"orders": len(p.orders), "storefront": 1, "greeter": 1, "stock": len(p.stock)} {
		eventually(p.t, func() error {
			ips, err := p.instances(service)
			if err == nil && len(ips) != want {
				return fmt.Errorf("%s has the instances %v, want %d", service, ips, want)
			}
			return err
		})
	}
	p.awaitSeries("ALERTS", 0)
	p.expectConsole()
	p.expectNoFailedCalls()
}

func (s *site) expectOutageEnded(stillDown ...*machine) {
	s.t.Helper()
	s.awaitNotification("cluster.outage", "ended", "")
	eventually(s.t, func() error {
		var activity struct{ Rows []object }
		err := s.tryAPI(admin, "GET /nacre/v1/activity?kind=incident", nil, &activity)
		isOutage := func(row object) bool { return strings.Contains(strings.ToLower(fmt.Sprint(row["action"])), "outage") }
		if err == nil && !slices.ContainsFunc(activity.Rows, isOutage) {
			return fmt.Errorf("no outage in Activity: %v", activity.Rows)
		}
		return err
	})
	s.expectOnlyAlarm("cluster.outage", stillDown...)
}

// expectOnlyAlarm checks that the failure was announced once, and nothing else was. Nodes that were still down
// after an outage may be announced once, too.
func (s *site) expectOnlyAlarm(kind string, stillDown ...*machine) {
	s.t.Helper()
	s.flushNotifications()
	alarms := s.alarms()
	for _, node := range stillDown {
		i := slices.IndexFunc(alarms, func(n notification) bool { return n.Type == "node.down" && strings.Contains(n.body, node.ip) })
		if i >= 0 {
			alarms = slices.Delete(alarms, i, i+1)
		}
	}
	if len(alarms) != 1 || alarms[0].Type != kind {
		s.t.Errorf("got the alarms\n%v, want one %s", alarms, kind)
	}
}
