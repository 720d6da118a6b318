package main

import (
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
)

const module = "github.com/nacre-server/nacre/"

// event is a line of go test -json; see go doc test2json.
type event struct {
	Action, Package, Test, Output string
	Elapsed                       float64 // seconds
}

// report collects the results of one run of `go test`.
type report struct {
	out io.Writer
	// expected is the number of packages to test, and finished is the number of packages whose tests have ended.
	expected, finished int
	running            map[string]*packageRun
	// These fields collect the lines to append to the files that the flags -skipped, -reduced and -passed name.
	skipped, reduced, passed []string
}

// packageRun is a package whose tests are running.
type packageRun struct {
	name   string
	passed int // the number of passed tests, not counting subtests
	// cached means that go test repeats the output of an earlier run.
	cached bool
	// output maps the name of each unfinished test to the lines that it has printed. Lines that belong to no test are
	// stored under "".
	output map[string][]string
	// failures has the output lines of the tests that have failed.
	failures []string
	// reduced has the tests that did less work, or skipped themselves, because the race detector is on. They aren't
	// reported as skipped, because scripts/test.sh runs them again without the detector.
	reduced map[string]bool
}

func newReport(out io.Writer) *report {
	return &report{out: out, running: make(map[string]*packageRun)}
}

func (r *report) read(line string) {
	var e event
	if err := json.Unmarshal([]byte(line), &e); err != nil {
		fmt.Fprint(r.out, line) // A line that isn't JSON is a message of the go command.
		return
	}
	if e.Package == "" {
		fmt.Fprint(r.out, e.Output) // An event without a package is a message of the compiler.
		return
	}
	name := strings.TrimPrefix(e.Package, module)
	p := r.running[name]
	if p == nil {
		p = &packageRun{name: name, output: make(map[string][]string), reduced: make(map[string]bool)}
		r.running[name] = p
	}
	switch e.Action {
	case "run":
		p.output[e.Test] = nil
	case "output":
		p.addOutput(e.Test, e.Output)
	case "pass", "fail", "skip":
		if e.Test == "" {
			r.finishPackage(p, e)
		} else {
			r.finishTest(p, e)
		}
	}
}

func (p *packageRun) addOutput(test, text string) {
	if test == "" && strings.HasPrefix(text, "ok  \t") {
		p.cached = strings.Contains(text, "\t(cached)")
	}
	if _, name, found := strings.Cut(text, ": reduced for the race detector: "); found {
		p.reduced[topLevel(strings.TrimSpace(name))] = true
	} else if !strings.HasPrefix(text, "=== ") {
		p.output[test] = append(p.output[test], text)
	}
}

func topLevel(test string) string {
	top, _, _ := strings.Cut(test, "/")
	return top
}

func (r *report) finishTest(p *packageRun, e event) {
	lines := p.output[e.Test]
	delete(p.output, e.Test)
	switch e.Action {
	case "pass":
		if e.Test == topLevel(e.Test) {
			p.passed++
		}
		// Keep the lines after "--- PASS" as output of the package. go test attributes them to the passed test, but they
		// can be the stack dump of another test that hangs.
		p.output[""] = append(p.output[""], lines[slices.IndexFunc(lines, isResult)+1:]...)
	case "fail":
		p.failures = append(p.failures, resultFirst(lines)...)
	case "skip":
		reason := strings.TrimSpace(last(slices.DeleteFunc(lines, isResult)))
		runsElsewhere := p.reduced[topLevel(e.Test)] || strings.HasSuffix(reason, ": only for MySQL")
		line := fmt.Sprintf("skipped %s: %s", e.Test, reason)
		if !runsElsewhere && !slices.Contains(r.skipped, line) {
			r.skipped = append(r.skipped, line)
		}
	}
}

func isResult(line string) bool { return strings.HasPrefix(strings.TrimSpace(line), "--- ") }

// resultFirst moves the line "--- FAIL: TestName" above the messages of its test, as go test does without -json.
func resultFirst(lines []string) []string {
	at := slices.IndexFunc(lines, isResult)
	if at < 0 {
		return lines
	}
	return slices.Concat(lines[at:at+1], lines[:at], lines[at+1:])
}

func last(lines []string) string {
	if len(lines) == 0 {
		return ""
	}
	return lines[len(lines)-1]
}

func (r *report) finishPackage(p *packageRun, e event) {
	delete(r.running, p.name)
	r.finished++
	for test := range p.reduced {
		r.reduced = append(r.reduced, fmt.Sprintf("./%s %s", p.name, test))
	}
	result := "ok  "
	took := fmt.Sprintf("%.1f s", e.Elapsed)
	passed := fmt.Sprintf("%s %d", p.name, p.passed)
	if p.cached {
		took = "cached"
		passed += " cached"
	}
	if e.Action == "fail" {
		result = "FAIL"
		p.printFailures(r.out)
	} else {
		r.passed = append(r.passed, passed)
	}
	fmt.Fprintf(r.out, "%s %3d/%d %s (%s)\n", result, r.finished, r.expected, p.name, took)
}

// printFailures prints the output of the failed tests. It also prints the output of the tests that never finished,
// because the message of a panic or a timeout appears there.
func (p *packageRun) printFailures(out io.Writer) {
	fmt.Fprint(out, strings.Join(p.failures, ""))
	for _, test := range slices.Sorted(maps.Keys(p.output)) {
		if test != "" {
			fmt.Fprintf(out, "--- UNFINISHED: %s\n", test)
		}
		fmt.Fprint(out, strings.Join(p.output[test], ""))
	}
}

// printWaiting says what go test is working on.
func (r *report) printWaiting() {
	var busy []string
	for _, name := range slices.Sorted(maps.Keys(r.running)) {
		busy = append(busy, fmt.Sprintf("%s (%d tests passed)", name, r.running[name].passed))
	}
	if len(busy) == 0 {
		fmt.Fprintln(r.out, "compiling")
		return
	}
	fmt.Fprintln(r.out, "running", strings.Join(busy, ", "))
}
