package app

import (
	"os"
	"testing"
)

func TestAddressOfAllInterfacesIsShownWithTheHost(t *testing.T) {
	t.Parallel()
	host, err := os.Hostname()
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ listens, advertised, want string }{
		{"[::]:8848", "", host + ":8848"},
		{"0.0.0.0:9848", "fd00::1", "[fd00::1]:9848"},
		{"127.0.0.1:8848", "10.0.0.1", "127.0.0.1:8848"},
	} {
		var s environment
		s.settings.AdvertiseAddr = c.advertised
		if got := s.withHost(c.listens); got != c.want {
			t.Errorf("%+v: got %s", c, got)
		}
	}
}
