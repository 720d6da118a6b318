package consensus

import (
	"errors"
	"os"
	"strings"
	"testing"
)

func TestLostLogStoresNoEntries(t *testing.T) {
	t.Parallel()
	s, lost := newLog(t, fastDir(t)), os.ErrNotExist
	s.lost = func() error { return lost }
	if err := s.StoreLog(entry(1, 1, 10, 0)); !errors.Is(err, errLost) {
		t.Errorf("got %v", err)
	}
	lost = nil
	if err := s.StoreLog(entry(1, 1, 10, 0)); err != nil {
		t.Error(err)
	}
}

func TestLogOverwrittenByOlderCopyIsFatal(t *testing.T) {
	t.Parallel()
	s := newLog(t, fastDir(t))
	var fatal error
	s.fail = func(err error) { fatal = err }
	older, err := os.ReadFile(s.path)
	if err := errors.Join(err, s.StoreLog(entry(1, 1, 10, 0)), os.WriteFile(s.path, older, 0o600)); err != nil {
		t.Fatal(err)
	}
	if err := s.StoreLog(entry(2, 1, 10, 0)); err == nil || fatal == nil || !strings.Contains(fatal.Error(), "overwritten") {
		t.Errorf("the write returned %v, the node ended with %v", err, fatal)
	}
}
