package config

import "testing"

func TestStoredNamespaceStaysReadable(t *testing.T) {
	s, k := newService(t), key("shop.prod", "g", "a")
	s.state.LoadEntry(&Entry{Key: k, Content: []byte("x"), MD5: MD5([]byte("x"))})
	for _, tt := range []struct {
		namespace, dataID string
		valid             bool
	}{{"shop.prod", "a", true}, {"shop.prod", "missing", true}, {"shop.prod", "a b", false}, {"shop.test", "a", false}} {
		if text := s.CheckRead(tt.namespace, tt.dataID, "g"); (text == "") != tt.valid {
			t.Errorf("%+v: %q", tt, text)
		}
	}
	if n, first := s.state.InvalidNames(); n != 1 || first != k {
		t.Errorf("%d invalid names, first %s", n, first)
	}
}
