//nacre:test system

package main

import (
	"maps"
	"os"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/e2e/torture/history"
	"github.com/nacre-server/nacre/e2e/torture/nemesis"
	"github.com/nacre-server/nacre/server/base/settings"
)

// TestEightSeedsCoverAllFaults fails when "scripts/ci-torture.sh all" needs more seeds.
func TestEightSeedsCoverAllFaults(t *testing.T) {
	names, missing := nemesis.Names(3, true)
	names = slices.AppendSeq(names, maps.Keys(missing))
	for first := range uint64(len(names)) {
		done := map[string]bool{}
		for seed := first; seed < first+8; seed++ {
			own := map[string]bool{}
			for _, f := range pick(names, seed, 3) {
				done[f.Name], own[f.Name] = true, true
			}
			if len(own) != 3 {
				t.Errorf("seed %d does a fault twice: %v", seed, pick(names, seed, 3))
			}
		}
		for _, name := range names {
			if !done[name] {
				t.Errorf("seeds %d to %d never do %s", first, first+7, name)
			}
		}
	}
}

// TestGateCausesAllFaults fails when the runs of scripts/ci-torture.sh that judge only safety lack a fault.
func TestGateCausesAllFaults(t *testing.T) {
	script, err := os.ReadFile("../../scripts/ci-torture.sh")
	if err != nil {
		t.Fatal(err)
	}
	names, missing := nemesis.Names(3, true)
	names = slices.AppendSeq(names, maps.Keys(missing))
	caused := map[string]bool{}
	for _, m := range regexp.MustCompile(`--each (\d+) --seed (\d+)`).FindAllStringSubmatch(string(script), -1) {
		each, _ := strconv.Atoi(m[1])
		seed, _ := strconv.ParseUint(m[2], 10, 32)
		for _, f := range pick(names, seed, each) {
			caused[f.Name] = true
		}
	}
	for _, name := range names {
		if !caused[name] {
			t.Errorf("no run on the embedded storage causes %s", name)
		}
	}
	for _, m := range regexp.MustCompile(`--faults (\S+)`).FindAllStringSubmatch(string(script), -1) {
		for name := range strings.SplitSeq(m[1], ",") {
			caused[name] = true
		}
	}
	shared, _ := nemesis.DatabaseNames(settings.StoragePostgres, 3, true)
	for _, name := range shared {
		if !caused[name] {
			t.Errorf("no run on a shared database causes %s", name)
		}
	}
}

// TestGateEditsByPlainSQL fails when a run on a database ends with a restart, so that it makes no edit by plain SQL.
func TestGateEditsByPlainSQL(t *testing.T) {
	script, err := os.ReadFile("../../scripts/ci-torture.sh")
	if err != nil {
		t.Fatal(err)
	}
	for _, storage := range []string{settings.StorageMySQL, settings.StoragePostgres} {
		last := regexp.MustCompile(`--storage ` + storage + ` --faults \S+,(\S+)`).FindSubmatch(script)
		if last == nil {
			t.Fatalf("the script has no run with a list of faults on %s", storage)
		}
		if nemesis.MayRestart([]nemesis.Step{{Name: string(last[1])}}) {
			t.Errorf("the last fault on %s is %s, want one that restarts no node", storage, last[1])
		}
	}
}

func TestStoredSchedulesLoadAndAreDocumented(t *testing.T) {
	all, err := schedules("all")
	if err != nil {
		t.Fatal(err)
	}
	design, err := os.ReadFile("DESIGN.md")
	if err != nil {
		t.Fatal(err)
	}
	for i, s := range all {
		if !strings.Contains(string(design), "`"+storedScheduleNames()[i]+"`") {
			t.Errorf("DESIGN.md does not list %s", storedScheduleNames()[i])
		}
		if s.Found == "" || s.Seconds < 10 {
			t.Errorf("%s does not say what was found, or is over too soon", storedScheduleNames()[i])
		}
		one, err := schedules(storedScheduleNames()[i])
		if err != nil || !reflect.DeepEqual(one[0], s) {
			t.Errorf("by its name: %v %v", one, err)
		}
	}
}

func TestPrintedScheduleRoundTrips(t *testing.T) {
	h := &history.History{
		Run:    history.Run{Seed: 7, Nodes: 3, Seconds: 25, Points: smallLog, Faults: []string{"kill", "pair"}},
		Faults: []*history.Fault{{Name: "kill", Choices: []int{1, 2500}}, {Name: "pair", Choices: []int{2, 0, 700}}},
	}
	got, err := schedules(scheduleOf(h).line())
	if err != nil {
		t.Fatal(err)
	}
	want := schedule{Seed: 7, Nodes: 3, Seconds: 25, Points: smallLog, Faults: []nemesis.Step{{Name: "kill", Choices: []int{1, 2500}}, {Name: "pair", Choices: []int{2, 0, 700}}}}
	if !reflect.DeepEqual(got, []schedule{want}) {
		t.Errorf("got %+v, want %+v", got, want)
	}
	for _, bad := range []string{"{}", `{"nodes":3}`, `{"nodes":3,"faults":[{"name":"earthquake"}]}`, "no-such-file"} {
		if _, err := schedules(bad); err == nil {
			t.Errorf("%s is taken for a schedule", bad)
		}
	}
	if !slices.Contains(storedScheduleNames(), "silent-node-speaks-for-all") {
		t.Errorf("kept are %v", storedScheduleNames())
	}
}
