package naming

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"
	"pgregory.net/rapid"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/naming/namingpb"
)

// anyCommand generates a random command. It uses only a few names, so that commands affect each other.
func anyCommand(t *rapid.T) journal.Command {
	pick := func(label string, of ...string) string { return rapid.SampledFrom(of).Draw(t, label) }
	k := &namingpb.Key{Namespace: "public", Group: pick("group", "g", "h"), Name: pick("name", "a", "b")}
	of := &namingpb.Of{Ip: pick("ip", "10.0.0.1", "10.0.0.2"), Port: int32(rapid.IntRange(1, 2).Draw(t, "port")), Cluster: pick("cluster", "DEFAULT", "c")}
	by := &namingpb.Actor{User: pick("user", "alice", "bob"), Ip: "10.9.9.9"}
	ms := rapid.Int64Range(1, 5).Draw(t, "ms")
	yes := rapid.Bool().Draw(t, "yes")
	weight := rapid.SampledFrom([]float64{0, 0.5, 1}).Draw(t, "weight")
	pairs := []*namingpb.Pair{{Key: pick("key", "x", "y"), Value: pick("value", "1", "2")}}
	kind := journal.Kind(rapid.IntRange(int(KindRegister), int(KindSwitch)).Draw(t, "kind"))
	var m proto.Message
	switch kind {
	case KindRegister:
		m = &namingpb.Register{Key: k, Instance: &namingpb.Instance{Of: of, Weight: weight, Healthy: yes, Enabled: true, Metadata: pairs}, Actor: by, AtMs: ms, MaxService: 3, MaxAll: 6}
	case KindDeregister:
		m = &namingpb.Deregister{Key: k, Of: of, Actor: by, AtMs: ms}
	case KindHealth:
		other := proto.CloneOf(of)
		other.Port = 1
		m = &namingpb.Health{Ones: []*namingpb.Health_One{{Key: k, Of: of, Healthy: yes}, {Key: k, Of: other, Healthy: !yes}}, Actor: by, AtMs: ms}
	case KindDescribe:
		m = &namingpb.Describe{
			Key: k, Mode: namingpb.Describe_Mode(rapid.IntRange(0, 1).Draw(t, "mode")), Ephemeral: yes, ProtectThreshold: weight,
			Metadata: pairs, Selector: &namingpb.Selector{Type: SelectorNone}, Actor: by, AtMs: ms, MaxAll: 3,
		}
	case KindRemove:
		m = &namingpb.Remove{Key: k, Actor: by, AtMs: ms}
	case KindSetCluster:
		m = &namingpb.SetCluster{Key: k, Cluster: of.Cluster, CheckPort: 80, Checker: &namingpb.Checker{Type: pick("checker", CheckTCP, CheckNone)}, Actor: by, AtMs: ms, MaxClusters: 2}
	case KindOverride:
		o := &namingpb.Override{Key: k, Of: of, Actor: by, AtMs: ms, MaxAll: 5, MaxMetadata: 3, Clear: rapid.Bool().Draw(t, "clear"), ReplaceMetadata: rapid.Bool().Draw(t, "replace")}
		if yes {
			o.Enabled, o.Metadata = &yes, pairs
		} else {
			o.Weight, o.DropKeys = &weight, []string{"x"}
			if o.StopDrain = rapid.Bool().Draw(t, "stop"); !o.StopDrain {
				o.Drain = &namingpb.Drain{FromMs: ms, UntilMs: 3, OfflineMs: 4}
			}
		}
		m = o
	case KindSweep:
		m = &namingpb.Sweep{Ones: []*namingpb.Sweep_One{{Key: k, Of: of, AtMs: ms}, {Key: k, Of: of, AtMs: ms}}}
	case KindSwitch:
		m = &namingpb.Switch{Entry: pick("entry", "pushEnabled", "check"), Value: pick("to", "true", "false", ""), Actor: by, AtMs: ms}
	}
	body, err := proto.Marshal(m)
	if err != nil {
		t.Fatal(err)
	}
	return journal.Command{Kind: kind, Body: body}
}

// TestDecideIsDeterministic runs the same commands on two states, and on a third that is loaded from
// rows halfway. All must make the same decisions and end with the same rows.
func TestDecideIsDeterministic(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		w := newTestRegistry(t, replayConfig)
		a, b, late := w.state, NewState(), NewState()
		rows := make(map[any]journal.Change) // simulates the database
		commands := rapid.SliceOfN(rapid.Custom(anyCommand), 1, 60).Draw(t, "commands")
		half := rapid.IntRange(0, len(commands)-1).Draw(t, "half")
		for i, cmd := range commands {
			if i == half {
				for _, c := range rows {
					late.Load(c)
				}
			}
			out, changes, err := a.Decide(cmd)
			if err != nil {
				t.Fatal(err)
			}
			for n, s := range []*State{b, late} {
				if n == 1 && i < half {
					continue
				}
				again, same, err := s.Decide(cmd)
				if err != nil || !reflect.DeepEqual(out, again) || !reflect.DeepEqual(changes, same) {
					t.Fatalf("state %d decided\n%+v %+v (%v), not\n%+v %+v", n, again, same, err, out, changes)
				}
			}
			if out.Fault != nil && len(changes) > 0 || out.Changed != (len(changes) > 0) {
				t.Fatalf("%+v with %d changes", out, len(changes))
			}
			for _, c := range changes {
				k := rowKey(c)
				before, after := combineChanges(nil, rows[k]), combineChanges(nil, c)
				if was := combineChanges(before, c); was != nil && before != nil && !reflect.DeepEqual(before, combineChanges(nil, beforeOf(c))) {
					t.Fatalf("the row was %+v, the change begins with %+v", before, c)
				}
				if after == nil {
					delete(rows, k)
				} else {
					rows[k] = after
				}
			}
		}
		if !reflect.DeepEqual(a.Rows(), b.Rows()) || !reflect.DeepEqual(a.Rows(), late.Rows()) {
			t.Fatal("the states differ")
		}
		if len(rows) != len(a.Rows()) {
			t.Fatalf("%d rows, %d in memory", len(rows), len(a.Rows()))
		}
		for _, c := range a.Rows() {
			if !reflect.DeepEqual(c, rows[rowKey(c)]) {
				t.Fatalf("memory has %+v, the row is %+v", c, rows[rowKey(c)])
			}
		}
		w.checkConsistent(t, "after commands")
		// A restored snapshot replaces the whole state.
		next := NewState()
		for _, cmd := range rapid.SliceOfN(rapid.Custom(anyCommand), 0, 20).Draw(t, "other commands") {
			if _, _, err := next.Decide(cmd); err != nil {
				t.Fatal(err)
			}
		}
		want := next.Rows()
		a.Replace(next)
		w.takeEventKinds()
		a.Replace(copyState(a)) // an identical snapshot emits no events
		if got := w.takeEventKinds(); len(got) != 0 {
			t.Fatalf("events %v", got)
		}
		if !reflect.DeepEqual(a.Rows(), want) {
			t.Fatal("the state was not replaced")
		}
		w.checkConsistent(t, "after a snapshot")
	})
}

// copyState returns a new state with copies of all rows.
func copyState(s *State) *State {
	again := NewState()
	for _, c := range s.Rows() {
		switch c := c.(type) {
		case InstanceChange:
			x := *c.After
			again.Load(InstanceChange{After: &x})
		case ServiceChange:
			x := *c.After
			again.Load(ServiceChange{After: &x})
		case ClusterChange:
			x := *c.After
			again.Load(ClusterChange{After: &x})
		case OverrideChange:
			x := *c.After
			again.Load(OverrideChange{After: &x})
		case SwitchChange:
			x := *c.After
			again.Load(SwitchChange{After: &x})
		}
	}
	return again
}

// beforeOf returns a change that creates the row as it was before c.
func beforeOf(c journal.Change) journal.Change {
	switch c := c.(type) {
	case InstanceChange:
		return InstanceChange{After: c.Before}
	case ServiceChange:
		return ServiceChange{After: c.Before}
	case ClusterChange:
		return ClusterChange{After: c.Before}
	case OverrideChange:
		return OverrideChange{After: c.Before}
	case SwitchChange:
		return SwitchChange{After: c.Before}
	}
	return nil
}

// replayConfig is for commands with timestamps in the past.
var replayConfig = Config{IsCurrent: func() bool { return false }}

// checkConsistent compares the registry's query results with its durable state.
func (w *testRegistry) checkConsistent(t *rapid.T, when string) {
	n := 0
	for _, c := range w.state.Rows() {
		switch c := c.(type) {
		case InstanceChange:
			n++
			i := c.After.Instance
			if e := w.Queries.Diagnose(c.After.Key, i.Of()); e.Registered == nil || !e.Registered.same(&i) || !e.Shown.same(w.state.Override(c.After.Key, i.Of()).applyTo(&i, w.wall())) {
				t.Errorf("%s: %+v is shown as %+v", when, c.After, e)
			}
		case ServiceChange:
			if s, ok := w.Queries.Summary(c.After.Key); !ok || !reflect.DeepEqual(s.Settings, c.After) {
				t.Errorf("%s: %+v is shown as %+v", when, c.After, s)
			}
		case SwitchChange:
			if got := w.Switches().Texts[c.After.Entry]; got != c.After.Value {
				t.Errorf("%s: %+v is %s", when, c.After, got)
			}
		}
	}
	if s := w.Stats(); int(s.Instances) != n || int(s.PersistentClients) > n {
		t.Errorf("%s: %d persistent instances, counted %+v", when, n, s)
	}
	w.checkCounters(t)
}

func TestDecideRejectsMalformedCommands(t *testing.T) {
	s := NewState()
	for _, cmd := range []journal.Command{{Kind: KindRegister, Body: []byte{0xff}}, {Kind: KindOverrides + 1}, {Kind: 100}} {
		if _, _, err := s.Decide(cmd); err == nil {
			t.Errorf("kind %d was decided", cmd.Kind)
		}
	}
}

func FuzzDecide(f *testing.F) {
	for _, m := range []proto.Message{
		&namingpb.Register{Key: keyPB(key("a")), Instance: &namingpb.Instance{Of: &namingpb.Of{Ip: "1", Port: 1}}},
		&namingpb.Override{Key: keyPB(key("a")), Of: &namingpb.Of{Ip: "1"}, Metadata: []*namingpb.Pair{{Key: "a"}, {Key: "a"}}},
		&namingpb.Health{Ones: []*namingpb.Health_One{{}, {}}},
	} {
		body, err := proto.Marshal(m)
		if err != nil {
			f.Fatal(err)
		}
		f.Add(uint8(0), body)
		f.Add(uint8(6), body)
	}
	f.Fuzz(func(t *testing.T, kind uint8, body []byte) {
		r, s := New(Config{})
		cmd := journal.Command{Kind: KindRegister + journal.Kind(kind%9), Body: body}
		for range 2 {
			out, changes, err := s.Decide(cmd)
			if err != nil {
				return
			}
			if out.Err() != nil && len(changes) > 0 {
				t.Fatalf("refused with changes: %+v", out)
			}
		}
		r.Queries.keys()
		s.Rows()
	})
}

func TestCreateAndRemoveService(t *testing.T) {
	w := newTestRegistry(t, Config{})
	ctx, k := t.Context(), key("orders")
	w.must(w.Commands.CreateService(ctx, alice, Service{Key: k, ProtectThreshold: 0.5, Metadata: Metadata{{"b", "2"}, {"a", "1"}}}))
	if err := w.Commands.CreateService(ctx, alice, Service{Key: k}); fault.CodeOf(err) != CodeServiceExists {
		t.Errorf("created twice: %v", err)
	}
	if err := w.Commands.UpdateService(ctx, alice, Service{Key: key("none")}); fault.CodeOf(err) != CodeServiceAbsent {
		t.Errorf("updated: %v", err)
	}
	c, _ := w.connect("1")
	sub, _ := w.connect("2") // a subscriber keeps the service in memory
	if _, err := sub.Subscribe(k, ""); err != nil {
		t.Fatal(err)
	}
	w.must(w.RegisterPersistent(ctx, alice, k, at(1)))
	if err := c.Register(k, at(1)); fault.CodeOf(err) != CodeKind || !strings.Contains(err.Error(), "DEFAULT_GROUP@@orders is persistent service, can't register ephemeral instance.") {
		t.Errorf("registered an ephemeral instance of a persistent service: %v", err)
	}
	if err := w.Commands.RemoveService(ctx, alice, k); fault.CodeOf(err) != CodeServiceNotEmpty {
		t.Errorf("removed with an instance: %v", err)
	}
	if s, ok := w.Queries.Summary(k); !ok || s.Ephemeral || s.Settings.ProtectThreshold != 0.5 || s.Settings.Metadata[0].Key != "a" || s.Instances != 1 {
		t.Errorf("%+v", s)
	}
	if state, ok := w.Queries.ClientOf("10.0.0.1:1#false"); !ok || len(state.Published) != 1 || state.Kind != PersistentClient {
		t.Errorf("%+v", state)
	}
	removed, err := w.DeregisterPersistent(ctx, alice, k, "10.0.0.1", 1)
	if err != nil || !removed {
		t.Errorf("%t, %v", removed, err)
	}
	w.must(w.Commands.RemoveService(ctx, alice, k))
	if err := w.Commands.RemoveService(ctx, alice, k); fault.CodeOf(err) != CodeServiceAbsent {
		t.Errorf("removed twice: %v", err)
	}
	w.must(c.Register(k, at(1)))
	if err := w.RegisterPersistent(ctx, alice, k, at(2)); fault.CodeOf(err) != CodeKind {
		t.Errorf("registered a persistent instance of an ephemeral service: %v", err)
	}
	if w.counts.services.Load() != 1 || len(w.state.Rows()) != 0 {
		t.Errorf("%d services, %d rows", w.counts.services.Load(), len(w.state.Rows()))
	}
}

func TestSetHealthRequiresDisabledProbes(t *testing.T) {
	w := newTestRegistry(t, Config{})
	ctx, k, id := t.Context(), key("db"), InstanceID{IP: "10.0.0.1", Port: 1}
	w.must(w.RegisterPersistent(ctx, alice, k, at(1)))
	if err := w.Commands.SetHealth(ctx, alice, k, id, false); fault.CodeOf(err) != CodeProbed {
		t.Errorf("set though it is probed: %v", err)
	}
	w.must(w.Commands.SetCluster(ctx, alice, Cluster{Key: k, Checker: Checker{Type: "none"}}))
	w.must(w.Commands.SetHealth(ctx, alice, k, id, false))
	w.expect(k, Query{}, "1- ")
	w.must(w.Commands.SetHealth(ctx, alice, k, InstanceID{IP: "10.0.0.1", Port: 2}, false))
	w.must(w.SaveProbeResults(ctx, Actor{}, []ProbeResult{{Key: k, Instance: InstanceID{"10.0.0.1", 1, "DEFAULT"}, Healthy: true, Detail: "connected in 2 ms"}}))
	w.expect(k, Query{}, "1 ")
	var what []HistoryKind
	for _, n := range w.Queries.Diagnose(k, InstanceID{"10.0.0.1", 1, "DEFAULT"}).Notes {
		what = append(what, n.What)
	}
	if want := []HistoryKind{Registered, Unhealthy, Probed, Healthy}; !slices.Equal(what, want) {
		t.Errorf("notes %v, want %v", what, want)
	}
}

func TestDisablingProbesMakesInstancesHealthy(t *testing.T) {
	w := newTestRegistry(t, Config{})
	ctx, k := t.Context(), key("db")
	down := func(port int, cluster string) {
		i := at(port)
		i.Cluster = cluster
		w.must(w.RegisterPersistent(ctx, alice, k, i))
		w.must(w.SaveProbeResults(ctx, Actor{User: ProbeUser}, []ProbeResult{{Key: k, Instance: i.Of()}}))
	}
	down(1, "a")
	down(2, "a")
	down(3, "b")
	w.expect(k, Query{}, "1- 2- 3- ")
	w.must(w.Commands.SetCluster(ctx, alice, Cluster{Key: k, Name: "a", Checker: Checker{Type: CheckNone}}))
	w.expect(k, Query{}, "1 2 3- ")
}

func TestDeregisterEitherRemovesBothKinds(t *testing.T) {
	ctx := t.Context()
	for _, ephemeral := range []bool{true, false} {
		for _, first := range []bool{true, false} {
			w := newTestRegistry(t, Config{})
			k := key("db")
			if ephemeral {
				w.must(w.HTTP.Register(alice, k, at(1)))
			} else {
				w.must(w.RegisterPersistent(ctx, alice, k, at(1)))
			}
			if existed, err := w.DeregisterEither(ctx, alice, k, "10.0.0.1", 1, first); !existed || err != nil {
				t.Errorf("ephemeral %t, looked for first %t: existed %t, %v", ephemeral, first, existed, err)
			}
			w.expect(k, Query{}, "")
			if existed, err := w.DeregisterEither(ctx, alice, k, "10.0.0.1", 1, first); existed || err != nil {
				t.Errorf("deregistered twice: existed %t, %v", existed, err)
			}
		}
	}
}

func TestLoadEmitsNoEvents(t *testing.T) {
	w := newTestRegistry(t, Config{Node: "n"})
	k := key("db")
	w.must(w.RegisterPersistent(t.Context(), alice, k, at(1)))
	w.takeEventKinds()
	rows := w.state.Rows()
	rows[0].(InstanceChange).After.ModifiedMs = 1234
	again := newTestRegistry(t, Config{})
	for _, c := range rows {
		again.state.Load(c)
	}
	again.expect(k, Query{}, "1 ")
	if got := again.takeEventKinds(); len(got) != 0 {
		t.Errorf("events %v", got)
	}
	y := again.Queries.Diagnose(k, InstanceID{"10.0.0.1", 1, "DEFAULT"})
	if len(y.Notes) != 1 || y.Notes[0].AtMs != 1234 || y.Notes[0].By != "alice (10.9.9.9)" {
		t.Errorf("%+v", y)
	}
	var found []string
	again.Queries.Each(func(k Key) bool { found = append(found, k.Name); return true })
	if !slices.Equal(found, []string{"db"}) {
		t.Errorf("%v", found)
	}
}
