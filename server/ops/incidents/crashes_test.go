package incidents

import (
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/nacre-server/nacre/server/base/health"
	"github.com/nacre-server/nacre/server/domain/naming"
)

// fleet has instances of one service, named by their port.
type fleet struct {
	*shop
	clients map[int]*naming.Session
	crashed map[int]bool
}

func (f *fleet) instance(port int) naming.Instance {
	return naming.Instance{IP: "127.0.0.7", Port: port, Weight: 1, Healthy: true, Enabled: true, Ephemeral: true}
}

func (f *fleet) up(port int) {
	f.started++
	f.clients[port] = f.registry.Open(naming.Client{ID: fmt.Sprint(f.started), IP: "127.0.0.7"}, nil)
	f.must(f.clients[port].Register(ordersService, f.instance(port)))
}

func (f *fleet) kill(port int) { f.clients[port].Close("connection closed") }

func (f *fleet) shutDown(port int) {
	f.clients[port].Deregister(ordersService)
	f.kill(port)
}

func (f *fleet) pass(d time.Duration) {
	for n := range d / (2 * time.Second) {
		f.clock.Add(2 * time.Second)
		f.recorder.Sample()
		if n%samplesPerBatch == 0 {
			f.must(f.recorder.Store(f.t.Context()))
		}
	}
}

func TestCrashesAreReportedAndDeploymentsAreNot(t *testing.T) {
	rolling := func(first, then func(f *fleet, port int), pause time.Duration) func(*fleet) {
		return func(f *fleet) {
			for port := 1; port <= 4; port++ {
				first(f, port)
				f.pass(pause)
				then(f, port)
				f.pass(2 * time.Second)
			}
		}
	}
	replace := func(f *fleet, port int) { f.up(10 + port) }
	for name, c := range map[string]struct {
		play func(*fleet)
		want []int
	}{
		"one of four":               {func(f *fleet) { f.kill(2) }, []int{2}},
		"all, which is an incident": {func(f *fleet) { f.kill(1); f.kill(2); f.kill(3); f.kill(4) }, []int{1, 2, 3, 4}},
		"one of two is back":        {func(f *fleet) { f.kill(1); f.kill(2); f.pass(10 * time.Second); f.up(2) }, []int{1}},
		"replaced late":             {func(f *fleet) { f.kill(1); f.pass(time.Minute); f.up(11) }, []int{1}},
		"scaled down":               {func(f *fleet) { f.shutDown(1) }, nil},
		"slow clean deployment":     {rolling((*fleet).shutDown, replace, time.Minute), nil},
		"new ones start first":      {rolling(replace, (*fleet).kill, 40*time.Second), nil},
		"old ones are killed first": {rolling((*fleet).kill, replace, 20*time.Second), nil},
		"reconnects":                {rolling((*fleet).kill, (*fleet).up, 4*time.Second), nil},
	} {
		f := &fleet{newShop(t), make(map[int]*naming.Session), make(map[int]bool)}
		var current []Crash
		f.recorder.cfg.Crashed = func(list *[]Crash) {
			current = *list
			for _, x := range current {
				f.crashed[x.Instance.Port] = true
			}
		}
		for port := 1; port <= 4; port++ {
			f.up(port)
		}
		f.pass(10 * time.Minute)
		c.play(f)
		f.pass(time.Minute)
		if got := slices.Sorted(maps.Keys(f.crashed)); !slices.Equal(got, c.want) || len(current) != len(c.want) {
			t.Errorf("%s: crashed %v, of which %d are still reported; want %v", name, got, len(current), c.want)
		}
		if f.pass(health.FailureWindow); len(f.recorder.crashes) > 0 {
			t.Errorf("%s: %v is never forgotten", name, f.recorder.crashes)
		}
	}
}
