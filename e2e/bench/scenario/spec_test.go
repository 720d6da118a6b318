package scenario

import (
	"strings"
	"testing"
	"time"

	"github.com/nacre-server/nacre/e2e/bench/payload"
)

func TestSpecOverridesOnlyItsOwnOptions(t *testing.T) {
	specs, err := ParseSpecs("longpoll-idle?concurrency=5000&duration=3s, config-get-http", DefaultOptions())
	if err != nil {
		t.Fatal(err)
	}
	if len(specs) != 2 || specs[0].Options.Concurrency != 5000 || specs[0].Options.Duration != 3*time.Second {
		t.Errorf("specs %+v", specs)
	}
	if specs[1].Options.Concurrency != DefaultOptions().Concurrency {
		t.Errorf("override leaked: %+v", specs[1].Options)
	}
}

func TestSuitesParse(t *testing.T) {
	for _, suite := range []string{"all", "baseline"} {
		specs, err := ParseSpecs(suite, DefaultOptions())
		if err != nil || len(specs) < len(Scenarios()) {
			t.Errorf("%s: %d specs, %v", suite, len(specs), err)
		}
	}
}

func TestInvalidSpecsAreRejected(t *testing.T) {
	for _, text := range []string{"no-such-scenario", "mixed?colour=red", "mixed?concurrency=many"} {
		if _, err := ParseSpecs(text, DefaultOptions()); err == nil {
			t.Errorf("%s: no error", text)
		}
	}
}

func TestTargetsParse(t *testing.T) {
	targets, err := ParseTargets("a=127.0.0.1:8848=12,b=127.0.0.1:28848=34=user:pass=word", "nacos:nacos")
	if err != nil {
		t.Fatal(err)
	}
	if a := targets[0]; a.GRPCAddr != "127.0.0.1:9848" || a.PID != 12 || a.User != "nacos" {
		t.Errorf("a: %+v", a)
	}
	if b := targets[1]; b.User != "user" || b.Password != "pass=word" {
		t.Errorf("b: %+v", b)
	}
}

func TestPayloadsHaveRequestedSizeAndDiffer(t *testing.T) {
	first, second := payload.Of("id", 1, 1024), payload.Of("id", 2, 1024)
	if len(first) != 1024 || first == second || payload.BelongsTo(first, "id", 1024) != nil || payload.BelongsTo(first, "other", 1024) == nil {
		t.Errorf("contents %.40q and %.40q", first, second)
	}
	if large := payload.Of("id", 3, 3<<20); len(large) != 3<<20 {
		t.Errorf("large content has %d bytes", len(large))
	}
}

func TestNegativeOptionsAreRefused(t *testing.T) {
	t.Parallel()
	for _, text := range []string{"config-get-http?pace=-5", "quiet?apps=-1", "mixed?duration=-1s"} {
		if _, err := ParseSpecs(text, DefaultOptions()); err == nil || !strings.Contains(err.Error(), "must not be negative") {
			t.Errorf("%s: got %v, want an error about the negative value", text, err)
		}
	}
}
