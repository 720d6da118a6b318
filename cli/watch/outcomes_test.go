package watch

import (
	"testing"

	"github.com/nacre-server/nacre/server/base/apitypes"
)

func TestDescribeOutcome(t *testing.T) {
	t.Parallel()
	failure := apitypes.Failure{Service: "orders", StartMs: 1000, Instances: 6, Failed: 5}
	ended := apitypes.Failure{Service: "orders", StartMs: 1000, EndMs: 241_000, Recovered: true}
	for want, x := range map[string]apitypes.Outcome{
		"4 of 6 received, checking":                           {Stage: "published", Clients: 6, Received: 4, Health: "checking"},
		"delivery unknown, health unknown":                    {Stage: "published", Clients: 2, Received: 2, Incomplete: true, Health: "unknown"},
		"6 of 6 received, failed: 5 of 6 instances of orders": {Stage: "published", Clients: 6, Received: 6, Health: "failed", Failure: &failure},
		"undone by anna, orders recovered after 4m0s":         {Stage: "undone", Undo: &apitypes.ChangeRef{Operator: "anna"}, Health: "failed", Failure: &ended},
		"superseded, promoted to prod":                        {Stage: "superseded", Promoted: []apitypes.ChangeRef{{Namespace: "prod"}}},
	} {
		if got := describeOutcome(&x); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
