// Command torture runs a cluster of real nodes under load, injects faults, and checks the results that
// clients saw.
//
// Each episode starts nodes in their own network namespaces, waits until clients write fast enough, injects
// some faults, waits until the cluster has settled, and searches for violations with package check. The seed
// determines the faults, the affected nodes and the durations, but not the timing of threads.
package main

import (
	"errors"
	"flag"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/nacre-server/nacre/e2e/torture/check"
	"github.com/nacre-server/nacre/e2e/torture/history"
	"github.com/nacre-server/nacre/e2e/torture/lab"
	"github.com/nacre-server/nacre/e2e/torture/machines"
	"github.com/nacre-server/nacre/e2e/torture/nemesis"
	"github.com/nacre-server/nacre/e2e/torture/sdks"
	"github.com/nacre-server/nacre/server/base/settings"
)

// options are the options of the command line.
type options struct {
	seeds    []uint64
	nodes    int
	faults   []nemesis.Step
	each     int
	duration time.Duration
	binary   string
	out      string
	keep     bool
	naming   bool
	bugs     string
	machines string
	storage  string
	// safetyOnly slows the load down, and skips the checks that depend on elapsed time, which a busy machine could fail.
	safetyOnly bool

	// These apply to the scenes with real SDKs.
	scenes, way string
	partition   time.Duration
}

func main() {
	code, inner, reason := lab.Enter()
	if inner {
		code = run(reason)
	}
	os.Exit(code)
}

func run(noNamespaces string) int {
	var o options
	seed := flag.String("seed", "1", "seed or range of seeds, such as 7 or 1-10; eight consecutive seeds cover all faults")
	flag.IntVar(&o.nodes, "nodes", 3, "number of nodes")
	faults := flag.String("faults", "", "comma-separated faults to inject, in this order (default: selected by the seed)")
	flag.IntVar(&o.each, "each", 3, "number of faults per seed")
	flag.DurationVar(&o.duration, "duration", 25*time.Second, "minimum duration of the load after the first fault")
	replay := flag.String("replay", "", "replay a schedule: all, a name from --list, or the JSON that an episode printed")
	recheck := flag.String("check", "", "check a recorded history without running nodes")
	flag.StringVar(&o.binary, "binary", "", "nacre binary to test (default: built with failpoints)")
	flag.StringVar(&o.out, "out", filepath.Join(os.TempDir(), "nacre-torture"), "folder for histories, logs and reports")
	flag.BoolVar(&o.keep, "keep", false, "also keep the folders of episodes without violations")
	flag.BoolVar(&o.naming, "naming", true, "include clients of the service registry")
	flag.StringVar(&o.bugs, "bugs", "", "enable known bugs, each of which must be detected: all, or comma-separated names")
	flag.StringVar(&o.machines, "machines", "", "run episodes with faults of whole machines instead: all, or comma-separated names")
	flag.StringVar(&o.storage, "storage", "sqlite", "sqlite for a database per node, or mysql or postgres for a shared database with additional faults")
	flag.BoolVar(&o.safetyOnly, "safety-only", false, "pace the load, and judge only the rules that also hold on a slow or busy machine")
	withSDKs := flag.Bool("sdks", false, "run the scenes with real SDKs instead; scripts/sdk.sh outages installs them")
	flag.StringVar(&o.scenes, "scenes", "", "with --sdks: comma-separated scenes (default: all): "+strings.Join(sdks.SceneNames(), ", "))
	flag.StringVar(&o.way, "way", sdks.Direct, "with --sdks: how applications and nodes reach each other: "+strings.Join(sdks.Ways(), ", "))
	flag.DurationVar(&o.partition, "partition", 4*time.Minute, "with --sdks: duration of the partition")
	list := flag.Bool("list", false, "list the faults, bugs and stored schedules")
	flag.Parse()

	switch {
	case *list:
		return printList()
	case *recheck != "":
		h, err := history.Read(*recheck)
		if err != nil {
			return fail(err)
		}
		h.Run.SafetyOnly = h.Run.SafetyOnly || o.safetyOnly
		if h.Run.SafetyOnly {
			printNotJudged()
		}
		return report(h, check.Run(h, check.Default), os.Stdout)
	}
	if *faults != "" {
		for name := range strings.SplitSeq(*faults, ",") {
			o.faults = append(o.faults, nemesis.Step{Name: name})
		}
	}
	var err error
	if o.seeds, err = parseSeeds(*seed); err != nil {
		return fail(err)
	}
	if err := known(o.faults); err != nil {
		return fail(err)
	}
	namespaces := noNamespaces == ""
	var replayed []schedule
	if *replay != "" {
		if replayed, err = schedules(*replay); err != nil {
			return fail(err)
		}
	}
	if !namespaces {
		fmt.Printf("*** NO NAMESPACES: %s.\n*** Nodes run on loopback addresses; network partitions and full disks are not tested.\n", noNamespaces)
		release, err := lab.AwaitLoopback()
		if err != nil {
			return fail(err)
		}
		defer func() { _ = release() }()
	}
	if o.safetyOnly {
		printNotJudged()
	}
	built, err := o.build()
	defer func() { _ = os.RemoveAll(built) }()
	if err != nil {
		return fail(err)
	}
	o.out = filepath.Join(o.out, strconv.Itoa(os.Getpid()))
	if err := os.MkdirAll(o.out, 0o755); err != nil {
		return fail(err)
	}
	if *withSDKs {
		return o.sdkEpisode(namespaces)
	}
	if o.machines != "" {
		return o.machineEpisodes(namespaces)
	}
	if o.bugs != "" {
		return o.findBugs(namespaces)
	}
	if len(replayed) == 0 {
		return o.episodes(o.bySeed(namespaces))
	}
	var episodes []*episode
	for _, s := range replayed {
		episodes = append(episodes, o.replay(s, namespaces))
	}
	return o.episodes(episodes)
}

// printNotJudged prints the checks that --safety-only skips because they depend on elapsed time.
func printNotJudged() {
	rules := append(check.TimedRules(), "the rate of writes", "the time limits within faults")
	fmt.Printf("not judged, because they depend on elapsed time: %s\n", strings.Join(rules, ", "))
}

func printList() int {
	fmt.Println(strings.Join(nemesis.Describe(), "\n"))
	for _, f := range machines.Faults {
		fmt.Printf("%-26s %s\n", "--machines "+f.Name, f.Description)
	}
	for _, b := range slices.Concat(bugs, databaseBugs) {
		fmt.Printf("%-26s %s\n", b.name, b.what)
	}
	stored, err := schedules("all")
	if err != nil {
		return fail(err)
	}
	for i, name := range storedScheduleNames() {
		fmt.Printf("%-26s %s\n", name, stored[i].Found)
	}
	return 0
}

// smallLog makes nodes trim their logs, and thus send snapshots, within seconds.
const smallLog = "replica/small-log=error"

// replay returns an episode that repeats a schedule.
func (o *options) replay(s schedule, namespaces bool) *episode {
	opts := *o
	opts.nodes, opts.duration, opts.storage = s.Nodes, time.Duration(s.Seconds)*time.Second, s.Storage
	return &episode{options: &opts, namespaces: namespaces, seed: s.Seed, faults: s.Faults, bug: s.Bug, points: s.Points}
}

// bySeed returns an episode for each seed.
func (o *options) bySeed(namespaces bool) (list []*episode) {
	can, not := nemesis.Names(o.nodes, namespaces)
	if settings.IsExternal(o.storage) {
		can, not = nemesis.DatabaseNames(o.storage, o.nodes, namespaces)
	}
	for _, name := range slices.Sorted(maps.Keys(not)) {
		fmt.Printf("not tested: %s: %s\n", name, not[name])
	}
	possible := slices.DeleteFunc(slices.Clone(o.faults), func(f nemesis.Step) bool { return not[f.Name] != "" })
	for _, seed := range o.seeds {
		e := &episode{options: o, namespaces: namespaces, seed: seed, faults: possible}
		if seed%2 == 0 { // every second episode trims the log all the time
			e.points = smallLog
		}
		if len(o.faults) == 0 {
			e.faults = pick(can, seed, o.each)
		}
		list = append(list, e)
	}
	return list
}

// episodes runs episodes, prints a summary and returns the exit code.
func (o *options) episodes(list []*episode) int {
	var sum struct{ found, void, acks, ops, faults int }
	begin := time.Now()
	for _, e := range list {
		r := e.run()
		// Repeat an episode that is void, because the machine may just have been busy.
		for retry := 0; r.void != "" && retry < 2; retry++ {
			fmt.Println("VOID, retrying:", r.void)
			r = e.run()
		}
		sum.acks += r.acks
		switch {
		case r.err != nil:
			fmt.Println("torture:", r.err)
			sum.found++
			continue
		case r.void != "":
			fmt.Println("VOID:", r.void)
			sum.void++
			continue
		}
		sum.ops += r.result.Checked
		sum.faults += len(r.history.Faults)
		if code := report(r.history, r.result, os.Stdout); code != 0 {
			sum.found++
			flags := "--replay"
			if o.safetyOnly {
				flags = "--safety-only --replay"
			}
			fmt.Printf("seed %d: history and logs are in %s; replay with: make torture ARGS=\"%s '%s'\"\n",
				e.seed, filepath.Dir(r.file), flags, strings.ReplaceAll(scheduleOf(r.history).line(), `"`, `\"`))
		} else if !o.keep {
			_ = os.RemoveAll(filepath.Dir(r.file))
		}
	}
	fmt.Printf("\n%d episodes in %.0f s: %d faults, %d writes acknowledged, %d operations in linearizability checks; %d with violations, %d void\n",
		len(list), time.Since(begin).Seconds(), sum.faults, sum.acks, sum.ops, sum.found, sum.void)
	switch {
	case sum.found > 0:
		return 1
	case sum.void > 0:
		return 3
	}
	return 0
}

// pick returns the faults of a seed. Consecutive seeds continue through the list of faults, so that no fault
// is repeated before all have been used.
func pick(names []string, seed uint64, n int) []nemesis.Step {
	// Similar faults are next to each other in the list. A stride keeps them apart.
	stride := 7
	for gcd(stride, len(names)) > 1 {
		stride++
	}
	out := make([]nemesis.Step, min(n, len(names)))
	for i := range out {
		out[i].Name = names[(int(seed)*n+i)%len(names)*stride%len(names)]
	}
	return out
}

func gcd(a, b int) int {
	for b > 0 {
		a, b = b, a%b
	}
	return a
}

func parseSeeds(text string) ([]uint64, error) {
	low, high, ranged := strings.Cut(text, "-")
	from, err := strconv.ParseUint(low, 10, 32)
	if err != nil || !ranged {
		return []uint64{from}, err
	}
	to, err := strconv.ParseUint(high, 10, 32)
	var out []uint64
	for s := from; s <= to; s++ {
		out = append(out, s)
	}
	if len(out) == 0 {
		err = errors.Join(err, fmt.Errorf("invalid seeds %q", text))
	}
	return out, err
}

// build builds the nacre binary, unless one is given, and returns the temporary folder that contains it.
func (o *options) build() (dir string, err error) {
	if o.binary != "" {
		o.binary, err = filepath.Abs(o.binary)
		return "", err
	}
	if dir, err = os.MkdirTemp("", "nacre-torture-bin"); err != nil {
		return "", err
	}
	o.binary = filepath.Join(dir, "nacre")
	if out, err := exec.Command("go", "build", "-tags", "failpoint", "-o", o.binary, "github.com/nacre-server/nacre").CombinedOutput(); err != nil {
		return dir, fmt.Errorf("go build: %w\n%s", err, out)
	}
	return dir, nil
}

func fail(err error) int {
	fmt.Fprintln(os.Stderr, "torture:", err)
	return 2
}
