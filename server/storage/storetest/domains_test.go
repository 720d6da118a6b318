package storetest

import (
	"reflect"
	"slices"
	"testing"

	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/ops/backup"
	"github.com/nacre-server/nacre/server/storage"
)

func TestEveryDomainSaysHowItIsBackedUp(t *testing.T) {
	t.Parallel()
	var registered []backup.Kind
	for _, d := range storage.Domains {
		if len(d.Backup) == 0 && d.NotBackedUp == "" {
			t.Errorf("%T: set Backup or NotBackedUp in storage.Domains", d.New())
		}
		for _, kind := range d.Backup {
			registered = append(registered, backup.Kind(kind))
		}
	}
	slices.Sort(registered)
	if want := slices.Sorted(slices.Values(backup.Kinds)); !slices.Equal(registered, want) {
		t.Errorf("storage.Domains lists the kinds %q, but backups have %q", registered, want)
	}
}

func TestInOrderNeedsEveryDomain(t *testing.T) {
	t.Parallel()
	var states []journal.Domain
	for _, d := range slices.Backward(storage.Domains) {
		states = append(states, d.New())
	}
	for i, s := range storage.InOrder(states...) {
		if want := storage.Domains[i].New(); reflect.TypeOf(s) != reflect.TypeOf(want) {
			t.Errorf("state %d is %T, want %T", i, s, want)
		}
	}
	defer func() {
		if recover() == nil {
			t.Error("a missing state was accepted")
		}
	}()
	storage.InOrder(states[1:]...)
}
