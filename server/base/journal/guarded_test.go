package journal

import (
	"context"
	"slices"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/emptypb"

	"github.com/nacre-server/nacre/server/base/fault"
)

// names is a domain whose commands each add their body as a row. It refuses a name that exists.
type names struct {
	Records[string]
	kind Kind
}

type nameOutcome struct {
	kind Kind
	f    *fault.Error
}

func (o nameOutcome) Err() error { return ErrOf(o.f) }

func newNames(kind Kind) names {
	return names{NewRecords(func(s *string) string { return *s }, nil), kind}
}

func (n names) Owns(kind Kind) bool                               { return kind == n.kind }
func (n names) Refused(f *fault.Error) Outcome                    { return nameOutcome{n.kind, f} }
func (n names) Empty() Domain                                     { return newNames(n.kind) }
func (names) AuditRecords(string, Command, Outcome) []AuditRecord { return nil }

func (n names) Check(cmd Command) (*fault.Error, error) {
	if n.Get(string(cmd.Body)) != nil {
		return fault.New(fault.Conflict, "exists"), nil
	}
	return nil, nil
}

func (n names) ExecuteGuard(cmd Command, _ Outcome) (Outcome, []Change, error) { return n.Execute(cmd) }

func (n names) Execute(cmd Command) (Outcome, []Change, error) {
	if f, _ := n.Check(cmd); f != nil {
		return n.Refused(f), nil, nil
	}
	name := string(cmd.Body)
	return nameOutcome{kind: n.kind}, []Change{n.Put(name, &name)}, nil
}

// TestGuardedCommandsTakeEffectTogether applies a log entry, as each node does, also in a replay.
func TestGuardedCommandsTakeEffectTogether(t *testing.T) {
	of := func(kind Kind, name string) Command { return Command{Kind: kind, Body: []byte(name)} }
	steps := []struct {
		name string
		Guarded
		accepted bool
	}{
		{"first use", Guarded{of(1, "g"), of(2, "a")}, true},
		{"second use", Guarded{of(1, "g"), of(2, "b")}, false},
		{"refused command", Guarded{of(1, "h"), of(2, "a")}, false},
		{"same domain", Guarded{of(1, "h"), of(1, "h")}, false},
		{"domain that is no guard", Guarded{of(3, "h"), of(2, "b")}, false},
		{"names that refusals left free", Guarded{of(1, "h"), of(2, "b")}, true},
	}
	var group []Command
	for _, s := range steps {
		group = append(group, s.Encode())
	}
	_, group, err := DecodeEntry(EncodeEntry(Origin{Node: "n1"}, group))
	if err != nil {
		t.Fatal(err)
	}
	all := Domains{newNames(1), newNames(2), struct{ Domain }{newNames(3)}}
	results, changes, err := all.Apply(1, group)
	if err != nil || len(changes) != 4 {
		t.Fatalf("%d changes, %v", len(changes), err)
	}
	for i, s := range steps {
		out := results[i].Outcome.(GuardedOutcome)
		if (out.Err() == nil) != s.accepted || (out.Guards != nil) != s.accepted || out.Outcome.(nameOutcome).kind != s.Command.Kind {
			t.Errorf("%s: %+v", s.name, out)
		}
	}
	for _, bad := range []Command{{Kind: KindGuarded}, Guarded{of(9, "x"), of(2, "x")}.Encode(), Guarded{of(1, "x"), group[0]}.Encode()} {
		if _, _, err := all.Execute(bad); err == nil {
			t.Errorf("executed %q", bad.Body)
		}
	}
}

func TestOneRefusingGuardStopsAllParts(t *testing.T) {
	a, b, inner := newNames(1), newNames(2), newNames(3)
	for i, want := range []int{1, 1, 2} {
		second := Command{Kind: 2, Body: []byte{byte(i / 2)}}
		_, _, err := Domains{a, b, inner}.Execute(guarded(Command{Kind: 1, Body: []byte{byte(i)}}, second, Command{Kind: 3, Body: []byte{byte(i)}}))
		if err != nil || a.Len() != want || b.Len() != want || inner.Len() != want {
			t.Errorf("command %d: %d, %d and %d rows, %v", i, a.Len(), b.Len(), inner.Len(), err)
		}
	}
}

type domainsJournal struct{ Domains }

func (j domainsJournal) Submit(_ context.Context, cmd Command) (Result, error) {
	out, _, err := j.Execute(cmd)
	return Result{Outcome: out}, err
}

func TestSubmitMessageExecutesItsGuards(t *testing.T) {
	guards, guarded := newNames(1), newNames(2)
	j := domainsJournal{Domains{guards, guarded}}
	_, err := SubmitMessage[nameOutcome](t.Context(), j, time.Minute, 2, &emptypb.Empty{}, GuardMessage{1, &emptypb.Empty{}})
	if err != nil || guards.Len() != 1 || guarded.Len() != 1 {
		t.Errorf("a guarded command wrote %d and %d rows with the error %v, want one row in each domain", guards.Len(), guarded.Len(), err)
	}
}

func TestReplacingRecordsReportsRemovedRows(t *testing.T) {
	var removed []string
	r := NewRecords(func(s *string) string { return *s }, func(key string, after *string) {
		if after == nil {
			removed = append(removed, key)
		}
	})
	a, b, loaded := "a", "b", newNames(1)
	r.ApplyExternal(RecordChange[string]{After: &a}, RecordChange[string]{After: &b})
	loaded.Load(RecordChange[string]{After: &b})
	r.Replace(loaded)
	if !slices.Equal(r.All(), []*string{&b}) || !slices.Equal(removed, []string{a}) {
		t.Errorf("rows %v, removed %q", r.All(), removed)
	}
}
