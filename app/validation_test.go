package app_test

import (
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/server/base/race"
	"github.com/nacre-server/nacre/server/domain/config"
)

// Validation copies the request, so allocations show whether it ran.
func TestServerSkipsValidationWithoutRules(t *testing.T) {
	if race.Enabled(t) {
		t.Skip("counts allocations")
	}
	configs := servertest.Start(t).Configs()
	request := config.PublishRequest{Key: config.Key{Namespace: "public", Group: "g", DataID: "a.yaml"}, Content: []byte("a: 1")}
	allocations := testing.AllocsPerRun(10_000, func() {
		if err := configs.Prepare(t.Context(), &request); err != nil {
			t.Fatal(err)
		}
	})
	if allocations > 0 {
		t.Errorf("checking a publish without rules took %v allocations, want none", allocations)
	}
}
