package watch

import (
	"testing"

	"github.com/nacre-server/nacre/server/base/apitypes"
)

func TestDescribeOutcome(t *testing.T) {
	t.Parallel()
	failure := apitypes.Failure{Service: "orders", StartMs: 1000, Instances: 6, Failed: 5}
	ended := apitypes.Failure{Service: "orders", StartMs: 1000, EndMs: 241_000, Recovered: true}
	mail := apitypes.Failure{Service: "mail", StartMs: 2000, Instances: 2, Failed: 2}
	mailEnded := apitypes.Failure{Service: "mail", StartMs: 2000, EndMs: 301_000, Recovered: true}
	several := func(list ...apitypes.Failure) apitypes.Outcome {
		return apitypes.Outcome{Stage: "superseded", Health: "failed", Failure: &list[0], Failures: list}
	}
	for want, x := range map[string]apitypes.Outcome{
		"4 of 6 received, checking":                            {Stage: "published", Clients: 6, Received: 4, Health: "checking"},
		"clients unknown":                                      {Stage: "published", MayHaveReaders: true},
		"delivery unknown, health unknown":                     {Stage: "published", Clients: 2, Received: 2, Incomplete: true, Health: "unknown"},
		"6 of 6 received, failed: 5 of 6 instances of orders":  {Stage: "published", Clients: 6, Received: 6, Health: "failed", Failure: &failure},
		"undone by anna, orders recovered after 4m0s":          {Stage: "undone", Undo: &apitypes.ChangeRef{Operator: "anna"}, Health: "failed", Failure: &ended},
		"superseded, failed: 7 of 8 instances of orders, mail": several(failure, mail),
		"superseded, failed: 2 of 2 instances of mail":         several(mail, ended),
		"superseded, mail, orders recovered after 5m0s":        several(mailEnded, ended),
		"superseded, promoted to prod":                         {Stage: "superseded", Promoted: []apitypes.ChangeRef{{Namespace: "prod"}}},
	} {
		if got := describeOutcome(&x); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
