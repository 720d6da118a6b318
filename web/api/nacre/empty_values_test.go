package nacre

import (
	"reflect"
	"slices"
	"testing"
)

// TestWritesAcceptOnlyHarmlessEmptyParameters goes through the exceptions to the rule of openapi.Operation.DecodeWrite.
func TestWritesAcceptOnlyHarmlessEmptyParameters(t *testing.T) {
	harmless := []string{
		"comment", "operator", "force", "timeout", "namespace", "promoteKeys all", "releaseLock token",
		"actOnRequest text", "actOnRequest updates", "actOnRequest change", "actOnRequest side", "actOnRequest line",
	}
	for _, o := range operations(&api{}) {
		for _, f := range reflect.VisibleFields(o.In) {
			name := f.Tag.Get("query") + f.Tag.Get("header")
			isListed := slices.Contains(harmless, name) || slices.Contains(harmless, o.ID+" "+name)
			if o.Writes() && f.Tag.Get("empty") == "allowed" && !isListed {
				t.Errorf("%s accepts an empty %s, want a refusal", o.ID, name)
			}
		}
	}
}
