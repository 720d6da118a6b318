package apitypes

import (
	"cmp"

	"github.com/nacre-server/nacre/server/base/advice"
)

// Findings is the result of the server's checks on all nodes.
type Findings struct {
	Findings []Finding     `json:"findings" doc:"errors first"`
	Passed   []PassedCheck `json:"passed" doc:"checks without a finding"`
}

// Finding is a problem and its fix.
type Finding struct {
	ID       string `json:"id" doc:"kind of the problem"`
	Check    string `json:"check"`
	Severity string `json:"severity" enum:"warning,error"`
	Node     string `json:"node,omitempty" doc:"address of the affected node of a cluster"`
	NodeName string `json:"nodeName,omitempty" doc:"node-name of that node, such as the name of its pod"`
	Problem  string `json:"problem"`
	Fix      string `json:"fix"`

	Advice []advice.Command `json:"advice,omitempty" doc:"commands that the problem or the fix suggests"`
}

// String returns the finding as one line.
func (f Finding) String() string {
	if f.Node == "" {
		return f.Problem + " " + f.Fix
	}
	return cmp.Or(f.NodeName, f.Node) + ": " + f.Problem + " " + f.Fix
}

// PassedCheck is a check that found no problem.
type PassedCheck struct {
	Check string `json:"check"`
	Text  string `json:"text"`
}
