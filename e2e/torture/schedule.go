package main

import (
	"embed"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/e2e/torture/history"
	"github.com/nacre-server/nacre/e2e/torture/nemesis"
)

// schedule describes an episode, so that it can be replayed with the same faults, affected nodes and durations.
// Only the timing of threads differs.
type schedule struct {
	// Found describes the problem that a stored schedule revealed.
	Found   string         `json:"found,omitempty"`
	Seed    uint64         `json:"seed"`
	Nodes   int            `json:"nodes"`
	Seconds int            `json:"seconds"`
	Bug     string         `json:"bug,omitempty"`
	Points  string         `json:"points,omitempty"`
	Storage string         `json:"storage,omitempty"`
	Faults  []nemesis.Step `json:"faults"`
}

// scheduleOf returns the schedule of a recorded run.
func scheduleOf(h *history.History) schedule {
	s := schedule{Seed: h.Run.Seed, Nodes: h.Run.Nodes, Seconds: h.Run.Seconds, Bug: h.Run.Bug, Points: h.Run.Points, Storage: h.Run.Storage}
	for _, f := range h.Faults {
		s.Faults = append(s.Faults, nemesis.Step{Name: f.Name, Choices: f.Choices})
	}
	return s
}

// line returns the schedule as one line of JSON.
func (s schedule) line() string {
	b, _ := json.Marshal(s) // never fails
	return string(b)
}

// storedSchedules contains the stored schedules, each of which revealed a problem.
//
//go:embed found/*.json
var storedSchedules embed.FS

func storedScheduleNames() []string {
	files, _ := fs.Glob(storedSchedules, "found/*.json")
	for i, f := range files {
		files[i] = strings.TrimSuffix(path.Base(f), ".json")
	}
	return files
}

// schedules returns the schedules that the argument selects. It can be the name of a stored schedule, "all" for all
// stored schedules, a JSON text, or a file path.
func schedules(name string) ([]schedule, error) {
	names := []string{name}
	if name == "all" {
		names = storedScheduleNames()
	}
	var out []schedule
	for _, name := range names {
		var b []byte
		var err error
		switch {
		case slices.Contains(storedScheduleNames(), name):
			b, err = storedSchedules.ReadFile("found/" + name + ".json")
		case strings.HasPrefix(name, "{"):
			b = []byte(name)
		default:
			b, err = os.ReadFile(name)
		}
		s, err2 := parseSchedule(b)
		if err := errors.Join(err, err2); err != nil {
			return nil, fmt.Errorf("invalid schedule %.60s: %w; use all, a file, or one of %s", name, err, strings.Join(storedScheduleNames(), " "))
		}
		out = append(out, s)
	}
	return out, nil
}

func parseSchedule(b []byte) (s schedule, err error) {
	if err := json.Unmarshal(b, &s); err != nil {
		return s, err
	}
	if s.Nodes < 1 || len(s.Faults) == 0 {
		return s, errors.New("nodes or faults are missing")
	}
	return s, known(s.Faults)
}

func known(steps []nemesis.Step) error {
	for _, f := range steps {
		if !nemesis.Known(f.Name) {
			return fmt.Errorf("unknown fault %q; see --list", f.Name)
		}
	}
	return nil
}
