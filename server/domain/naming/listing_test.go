package naming

import (
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

func TestListingsOfAHost(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newTestRegistry(t, Config{})
		defer w.run()()
		k := Key{Namespace: "public", Group: "g", Name: "s"}
		at := func(ip string, port int) *Instance {
			return &Instance{IP: ip, Port: port, Cluster: "DEFAULT", Weight: 1, Healthy: true, Enabled: true, Ephemeral: true}
		}
		w.Remember([]ServiceInstances{{Key: k, Instances: []*Instance{at("127.0.0.2", 3), at("127.0.0.4", 1)}}})
		// The second address is registered twice, and must be listed once.
		for n, i := range []*Instance{at("127.0.0.1", 1), at("127.0.0.2", 1), at("127.0.0.2", 1), at("127.0.0.2", 2), at("127.0.0.20", 1)} {
			if err := w.Open(Client{ID: fmt.Sprint("client-", n)}, nil).Register(k, *i); err != nil {
				t.Fatal(err)
			}
		}
		time.Sleep(time.Second)
		absent := w.Queries.Absent(k)
		if len(absent) != 2 {
			t.Fatalf("got %d instances without contact, want the 2 remembered ones", len(absent))
		}
		for ip, want := range map[string][]string{
			"":           {"127.0.0.1:1", "127.0.0.20:1", "127.0.0.2:1", "127.0.0.2:2", "127.0.0.2:3", "127.0.0.4:1"},
			"127.0.0.1":  {"127.0.0.1:1"},
			"127.0.0.2":  {"127.0.0.2:1", "127.0.0.2:2", "127.0.0.2:3"},
			"127.0.0.20": {"127.0.0.20:1"},
			"127.0.0.3":  nil,
			"127.0.0.4":  {"127.0.0.4:1"},
		} {
			var got []string
			for _, x := range w.Queries.AppendListings(nil, k, ip) {
				got = append(got, x.Of().Address())
				if x.NoContact != absent[x.Of()] {
					t.Errorf("%s: got no contact for %v, want %v", x.Of().Address(), x.NoContact, absent[x.Of()])
				}
			}
			if slices.Sort(got); !slices.Equal(got, want) {
				t.Errorf("host %q: got %v, want %v", ip, got, want)
			}
		}
	})
}
