//nacre:test system

package main

import (
	"os"
	"testing"
	"time"

	"github.com/nacre-server/nacre/e2e/bench/scenario"
	"github.com/nacre-server/nacre/e2e/process"
	"github.com/nacre-server/nacre/internal/testutil/await"
)

var nacreBinary string

func TestMain(m *testing.M) {
	scenario.RunIfBrowser()
	os.Exit(process.Main(m, &nacreBinary))
}

// The scenario failover is left out: a busy machine can cause the elections that it reports. Package e2e/fleet tests failovers.
func TestSmallFleetsAreServed(t *testing.T) {
	o := scenario.DefaultOptions()
	o.Apps, o.Replicas, o.Subscribers = 25, 5, 5
	o.Duration, o.Settle = 100*time.Millisecond, 0
	o.Timeout, o.Visible, o.SDKTimeout = await.Limit, await.Limit, await.Limit
	specs, err := scenario.ParseSpecs("storm,storm?cold=true&tls=true,deployment,busy?tls=true,overload?apps=60,quiet?cluster=true&warmup=0s&repeats=1", o)
	if err != nil {
		t.Fatal(err)
	}
	for _, spec := range specs {
		t.Run(spec.Label, func(t *testing.T) {
			t.Parallel()
			res := scenario.Run(t.Context(), spec, scenario.Target{Name: "nacre", Binary: nacreBinary})
			if res.Errors > 0 || res.Ops == 0 {
				t.Errorf("%+v", res)
			}
		})
	}
}
