package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"time"

	"github.com/nacre-server/nacre/e2e/torture/lab"
	"github.com/nacre-server/nacre/e2e/torture/machines"
	"github.com/nacre-server/nacre/server/base/settings"
)

// machineEpisodes tests the faults that --machines selects, which affect whole machines, such as cloning them. It runs
// each fault once per random seed, each time on a new cluster, and returns the program's exit code.
func (o *options) machineEpisodes(namespaces bool) int {
	faults, err := machines.Select(o.machines)
	if err != nil {
		return fail(err)
	}
	if o.nodes != machines.Nodes || settings.IsExternal(o.storage) {
		return fail(errors.New("--machines needs three nodes with embedded storage"))
	}
	failed, begin := 0, time.Now()
	for _, seed := range o.seeds {
		for _, f := range faults {
			e := &episode{options: o, namespaces: namespaces, seed: seed}
			if !e.survives(f) {
				failed++
			}
		}
	}
	fmt.Printf("\n%d episodes with faults of whole machines in %.0f s: %d with violations\n", len(o.seeds)*len(faults), time.Since(begin).Seconds(), failed)
	return min(failed, 1)
}

// survives injects a fault into a new cluster, prints the violations, and reports whether there were none.
func (e *episode) survives(f machines.Fault) bool {
	dir, begin := filepath.Join(e.out, fmt.Sprintf("seed-%d-%s", e.seed, f.Name)), time.Now()
	violations := e.inject(f, dir)
	if len(violations) == 0 {
		e.say("%s: passed in %.0f s", f.Name, time.Since(begin).Seconds())
		if !e.keep {
			_ = os.RemoveAll(dir)
		}
		return true
	}
	for _, v := range violations {
		e.say("%s: VIOLATION %v", f.Name, v)
	}
	flags := fmt.Sprintf("--machines %s --seed %d", f.Name, e.seed)
	if e.safetyOnly {
		flags += " --safety-only"
	}
	e.say("logs are in %s; replay with: make torture ARGS='%s'", dir, flags)
	return false
}

func (e *episode) inject(f machines.Fault, dir string) []error {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return []error{err}
	}
	net, err := e.network(rand.New(rand.NewPCG(e.seed, 0)))
	if err != nil {
		return []error{err}
	}
	l, err := lab.New(net, machines.Nodes, lab.Config{Binary: e.binary, Dir: dir})
	if err != nil {
		net.Close()
		return []error{err}
	}
	defer l.Close()
	say := func(format string, args ...any) { e.say("%s: %s", f.Name, fmt.Sprintf(format, args...)) }
	return f.Run(context.Background(), l, machines.Options{Seed: e.seed, SafetyOnly: e.safetyOnly, Say: say})
}
