package naming

import "testing"

func TestOnlyTheRemovalOfAnExistingInstanceIsAudited(t *testing.T) {
	w := newTestRegistry(t, Config{})
	k := key("orders")
	w.must(w.RegisterPersistent(t.Context(), alice, k, at(1)))
	for _, want := range []int{1, 0} {
		existed, err := w.DeregisterPersistent(t.Context(), alice, k, "10.0.0.1", 1)
		w.must(err)
		command := w.commands[len(w.commands)-1]
		if got := w.state.AuditRecords("", command, Outcome{Existed: existed}); len(got) != want {
			t.Errorf("the instance existed: %t; audit records = %+v, want %d", existed, got, want)
		}
	}
}
