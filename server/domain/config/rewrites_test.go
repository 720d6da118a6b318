package config

import (
	"fmt"
	"testing"
	"time"
)

func TestOnlyConstantRewritesAreAFinding(t *testing.T) {
	for name, c := range map[string]struct {
		dataID        string
		files, rounds int
		pause         time.Duration
		want          int
	}{
		"a gateway":            {"routes", 2, 1000, 7 * time.Second, 2},
		"every minute":         {"a", 1, 600, time.Minute, 1},
		"many files":           {"a", 10, 600, time.Second, maxRewriteFindings},
		"repeated imports":     {"a", 2000, 3, time.Second, 0},
		"a scheduled pipeline": {"a", 5, 1000, 5 * time.Minute, 0},
		"a Dubbo deployment":   {"com.example.Orders:::provider:orders", 1, 1000, time.Second, 0},
	} {
		var r Rewrites
		now := time.UnixMilli(1_700_000_000_000)
		for range c.rounds {
			now = now.Add(c.pause)
			for i := range c.files {
				k := Key{Namespace: "public", Group: "g", DataID: fmt.Sprint(c.dataID, i)}
				r.Changed(k, &Item{Formal: &Entry{}}, &Item{Formal: &Entry{Key: k, Revision: 2, ModifiedMs: now.UnixMilli()}})
			}
		}
		if found := r.Findings(now); len(found) != c.want {
			t.Errorf("%s: %v, want %d findings", name, found, c.want)
		}
		if found := r.Findings(now.Add(time.Hour)); len(found)+len(r.files) > 0 {
			t.Errorf("%s, an hour later: %v, and %d watched files", name, found, len(r.files))
		}
	}
}
