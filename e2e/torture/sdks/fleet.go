package sdks

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/nacre-server/nacre/e2e/torture/lab"
)

// fleet is a cluster with providers and consumers. Without a proxy, they use the nodes' advertised addresses. Behind
// nginx, they can't reach those.
type fleet struct {
	lab     *lab.Lab
	dir     string
	options Options
	nginx   *nginx // nil unless the way is Nginx
	members []*member
	begin   time.Time // of the time in which lists are judged
	notes   strings.Builder

	forwarders []*process // also those of members that did not start
}

// play starts a member with each SDK on two of the nodes, plays a scene, and prints the figures.
func (f *fleet) play(ctx context.Context, p plan) (passed bool) {
	title := f.options.Way + ": " + p.name
	if err := f.start(ctx); err != nil {
		printResult(title, "", fmt.Errorf("start: %w", err))
		return false
	}
	err := p.discovery(f, ctx)
	result := f.measure()
	details := fmt.Sprintf("       %s\n%s%s", title, f.notes.String(), result.details())
	printResult(fmt.Sprintf("%s (%.0f s; %s)", title, result.during.length().Seconds(), result.summary()), details, err)
	return err == nil
}

func (f *fleet) start(ctx context.Context) (err error) {
	if err := f.startNodes(ctx); err != nil {
		return err
	}
	if f.options.Way == Nginx {
		if f.nginx, err = startNginx(f.lab, f.dir); err != nil {
			return err
		}
	}
	for _, node := range []int{healthyNode, cutOffNode} {
		if _, err := f.startMembers("", node, discoverySDKs...); err != nil {
			return err
		}
	}
	return f.beginJudging()
}

// beginJudging waits until all lists are right, and discards the earlier ones.
func (f *fleet) beginJudging() error {
	err := eventually(f.checkLists)
	f.begin = time.Now()
	return err
}

func (f *fleet) measure() figures { return measure(f.members, period{f.begin, time.Now()}) }

// note adds an event with its time to the details of the result.
func (f *fleet) note(format string, args ...any) {
	fmt.Fprintf(&f.notes, "       %s %s\n", time.Now().Format(clockFormat), fmt.Sprintf(format, args...))
}

func (f *fleet) startNodes(ctx context.Context) error {
	if err := startNodes(f.lab); err != nil {
		return err
	}
	return awaitNodes(ctx, f.lab)
}

// startMembers starts a member for each SDK on one node. They start one after another, because SDKs that compete for
// the processors exceed their own timeouts.
func (f *fleet) startMembers(prefix string, node int, sdks ...discoverySDK) (started []*member, err error) {
	for _, s := range sdks {
		m := &member{name: fmt.Sprintf("%s%s@%d", prefix, s.name, node), sdk: s, host: nginxID + 1 + len(f.members) + len(started), home: node}
		if err := f.addHost(m); err != nil {
			return nil, err
		}
		if err := f.coverPorts(m); err != nil {
			return nil, fmt.Errorf("%s: %w", m.name, err)
		}
		started = append(started, m)
	}
	if err := f.confine(started, node); err != nil {
		return nil, err
	}
	for _, m := range started {
		if err := f.startMember(m); err != nil {
			return nil, fmt.Errorf("%s: %w", m.name, err)
		}
	}
	return started, f.release(started, node)
}

func (f *fleet) addHost(m *member) error {
	if err := f.lab.Add(m.host); err != nil {
		return err
	}
	if f.nginx == nil {
		m.ip = f.lab.Peer(m.host)
		return nil
	}
	m.ip = f.lab.Control(m.host)
	return f.lab.Unplug(m.host)
}

// startMember restarts a process that exits during its start, as a supervisor does. An SDK gives up if its first
// connection takes more than a few seconds.
func (f *fleet) startMember(m *member) error {
	const attempts = 3
	dir := filepath.Join(f.dir, m.name)
	args := slices.Concat(m.sdk.arguments(), []string{f.serverList(m), m.ip, dir, strings.Join(m.providedServices(), ","), strings.Join(services, ","), m.listenIP()})
	for range attempts {
		if err := m.start(f.lab.Command(m.host, m.sdk.command[0], args...), dir, m.record); err != nil {
			return err
		}
		if m.awaitStart() {
			m.registered = time.Now()
			f.members = append(f.members, m)
			return nil
		}
		m.kill()
		f.note("%s did not start", m.name)
	}
	return fmt.Errorf("did not start in %d attempts, see %s", attempts, dir)
}

// serverList starts with the member's own node, on which Python's HTTP SDK then stays.
func (f *fleet) serverList(m *member) string {
	if f.nginx != nil {
		return fmt.Sprintf("%s:%d", f.lab.Control(nginxID), httpPort)
	}
	list := []string{f.lab.Address(m.home)}
	for _, node := range f.otherNodes(m.home) {
		list = append(list, f.lab.Address(node))
	}
	return strings.Join(list, ",")
}

func (f *fleet) otherNodes(node int) []int {
	return slices.DeleteFunc(f.lab.IDs(), func(id int) bool { return id == node })
}

// confine lets the members open gRPC connections to only one node, until release is called. Behind nginx, that applies
// to all members.
func (f *fleet) confine(members []*member, node int) error {
	if f.nginx != nil {
		return f.nginx.confine(node)
	}
	return f.changeRoutes(members, node, f.lab.RejectPackets)
}

func (f *fleet) release(members []*member, node int) error {
	if f.nginx != nil {
		return f.nginx.confine(0)
	}
	return f.changeRoutes(members, node, f.lab.StopRejecting)
}

func (f *fleet) changeRoutes(members []*member, except int, change func(from, to int) error) (err error) {
	for _, m := range members {
		if m.sdk.heartbeats {
			continue
		}
		for _, node := range f.otherNodes(except) {
			err = errors.Join(err, change(m.host, node))
		}
	}
	return err
}

// membersFrom returns the members that started on a node.
func (f *fleet) membersFrom(node int) []*member {
	return slices.DeleteFunc(slices.Clone(f.members), func(m *member) bool { return m.home != node })
}

func (f *fleet) liveMembers() []*member {
	return slices.DeleteFunc(slices.Clone(f.members), func(m *member) bool { return !m.isAlive() })
}

// checkLists checks that each live consumer now holds exactly the live providers.
func (f *fleet) checkLists() (err error) {
	for _, consumer := range f.liveMembers() {
		if consumer.hasEnded() {
			err = errors.Join(err, fmt.Errorf("%s has exited", consumer.name))
		}
		for _, service := range services {
			err = errors.Join(err, f.checkList(consumer, service))
		}
	}
	return err
}

func (f *fleet) checkList(consumer *member, service string) error {
	lists := consumer.listsOf(service)
	if len(lists) == 0 {
		return fmt.Errorf("%s has no list of %s", consumer.name, service)
	}
	var want []string
	for _, provider := range f.liveMembers() {
		want = append(want, provider.addressesIn(service)...)
	}
	got := lists[len(lists)-1].addresses
	missing, extra := without(want, got), without(got, want)
	if len(missing)+len(extra) > 0 {
		return fmt.Errorf("%s holds a wrong list of %s: missing %v, unexpected %v", consumer.name, service, missing, extra)
	}
	return nil
}

func without(list, others []string) []string {
	return slices.DeleteFunc(slices.Clone(list), func(s string) bool { return slices.Contains(others, s) })
}

// clientsOf returns the name of a member for each gRPC connection of a node.
func (f *fleet) clientsOf(ctx context.Context, node int) (names []string, _ error) {
	body, err := f.request(ctx, node, http.MethodGet, "/nacos/v2/core/loader/current")
	if err != nil {
		return nil, err
	}
	var connections map[string]struct{ MetaInfo struct{ ClientIP string } }
	if err := json.Unmarshal(body, &connections); err != nil {
		return nil, fmt.Errorf("decode connections: %w", err)
	}
	for _, c := range connections {
		name := c.MetaInfo.ClientIP
		if i := slices.IndexFunc(f.members, func(m *member) bool { return m.ip == name }); i >= 0 {
			name = f.members[i].name
		}
		names = append(names, name)
	}
	slices.Sort(names)
	return names, nil
}

func (f *fleet) checkNoClients(ctx context.Context, node int) error {
	names, err := f.clientsOf(ctx, node)
	if len(names) > 0 {
		return fmt.Errorf("all gRPC clients must leave node %d, but it still has %v", node, names)
	}
	return err
}

// request returns the body of a node's successful response.
func (f *fleet) request(ctx context.Context, node int, method, path string) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, method, f.lab.URL(node)+path, nil)
	if err != nil {
		return nil, err
	}
	transport := &http.Transport{DisableKeepAlives: true}
	res, err := transport.RoundTrip(req)
	if err != nil {
		return nil, err
	}
	defer res.Body.Close()
	if res.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("node %d: %s %s: got %s, want 200", node, method, path, res.Status)
	}
	return io.ReadAll(res.Body)
}

func (f *fleet) close() {
	for _, m := range f.members {
		m.kill()
	}
	for _, forwarder := range f.forwarders {
		forwarder.kill()
	}
	if f.nginx != nil {
		f.nginx.stop()
	}
}
