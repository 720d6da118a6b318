package machines

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"
)

const (
	// alarmTimeout is how long ready nodes may serve different contents before `nacre doctor` must report the difference.
	alarmTimeout = time.Minute
	// steadySamples is how many times in a row the test must find that the nodes serve the same contents, or that `nacre
	// doctor` reports the problem. A single sample could pass merely because a node with other contents is still
	// starting.
	steadySamples = 3
)

// doctorCheck is one line of the output of nacre doctor.
type doctorCheck struct {
	State string `json:"state"`
	Check string `json:"check"`
	Text  string `json:"text"`
}

func (c doctorCheck) reportsDifference() bool { return c.Check == "consistency" && c.State == "error" }

func (c doctorCheck) reportsMissingNode() bool {
	return c.reportsDifference() || c.State != "ok" && (c.Check == "cluster" || c.Check == "ready")
}

// doctor runs nacre doctor on the machine of a node.
func (e *episode) doctor(id int) ([]doctorCheck, error) {
	out, exitErr := e.lab.Command(id, e.lab.Binary(), "doctor", "--server", e.lab.URL(id), "-o", "json").Output()
	var report struct {
		Checks []doctorCheck `json:"checks"`
	}
	if err := json.Unmarshal(out, &report); err != nil {
		return nil, fmt.Errorf("run doctor on node %d: %w", id, errors.Join(exitErr, err))
	}
	return report.Checks, nil
}

// sample maps the ID of each ready node to the contents of the configurations that the node serves, by key.
type sample map[int]map[string]string

func (s sample) agrees() bool {
	return len(slices.CompactFunc(slices.Collect(maps.Values(s)), maps.Equal)) <= 1
}

// verify returns an error if the sample shows a problem that `checks`, the output of `nacre doctor`, doesn't report:
// nodes serve different contents, or a node isn't ready.
func (s sample) verify(checks []doctorCheck) error {
	switch {
	case !s.agrees() && !slices.ContainsFunc(checks, doctorCheck.reportsDifference):
		return fmt.Errorf("doctor reports no difference, but the ready nodes serve %v", s)
	case len(s) < Nodes && !slices.ContainsFunc(checks, doctorCheck.reportsMissingNode):
		return fmt.Errorf("only %d nodes are ready, but doctor reports %v", len(s), checks)
	}
	return nil
}

// takeSample reads all configurations from each ready node. It returns an error if a read fails, or if `nacre doctor`
// fails to report that nodes serve different contents or that a node isn't ready.
func (e *episode) takeSample(ctx context.Context) (sample, error) {
	s, ready := sample{}, e.readyNodes(ctx)
	for _, id := range ready {
		served, err := e.readAll(ctx, e.application(id).Get)
		if err != nil {
			return nil, fmt.Errorf("node %d is ready, but serves nothing: %w", id, err)
		}
		s[id] = served
	}
	running := slices.DeleteFunc(e.lab.IDs(), func(id int) bool { return !e.lab.Node(id).Running() })
	if len(running) == 0 {
		return s, nil
	}
	checks, err := e.doctor(slices.Concat(ready, running)[0])
	if err != nil {
		return nil, err
	}
	return s, s.verify(checks)
}

// awaitAgreementOrAlarm waits until all nodes are ready and serve the same contents, or `nacre doctor` reports what is
// wrong. After a timeout, it records a violation of ruleSameContents. It returns what the ready nodes served last.
func (e *episode) awaitAgreementOrAlarm(ctx context.Context) (last sample) {
	e.judge(ruleSameContents, eventually(e.limit(alarmTimeout), func() (err error) {
		for i := 0; i < steadySamples && err == nil; i++ {
			time.Sleep(time.Second)
			last, err = e.takeSample(ctx)
		}
		return err
	}))
	return last
}

// awaitNoAlarm waits until `nacre doctor` reports a healthy cluster as consistent. This catches a doctor that always
// reports a difference, which would pass the rule that nodes must agree or the doctor must report it (ruleSameContents).
func (e *episode) awaitNoAlarm(ctx context.Context) error {
	return eventually(e.limit(alarmTimeout), func() error {
		if err := e.awaitReady(ctx, e.lab.IDs()...); err != nil {
			return err
		}
		checks, err := e.doctor(e.lab.IDs()[0])
		isConsistent := func(c doctorCheck) bool { return c.Check == "consistency" && c.State == "ok" }
		if err != nil || slices.ContainsFunc(checks, isConsistent) {
			return err
		}
		time.Sleep(time.Second)
		return fmt.Errorf("all nodes serve the same contents, but doctor reports %v", checks)
	})
}
