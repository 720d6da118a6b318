package rollout

import (
	"encoding/json"
	"strings"
	"testing"
)

// A field that is lost between reading and writing changes the checksum of its row.
func TestStoredFieldsAreKept(t *testing.T) {
	for _, c := range []struct {
		name, stored string
		into         any
	}{
		{name: "member", into: new(Member), stored: `{"ip":"10.0.0.1","carried":true}`},
		{name: "traffic", into: new(Traffic), stored: `{"known":true,"total":{"requests":9},"usual":{"requests":4},"logging":true}`},
		{name: "groups", into: new(Groups), stored: `{"previous":{"failed":1,"of":2}}`},
		{name: "counts", into: new(Evidence), stored: `{"canary":{"requests":9},"usual":{"requests":4},"logging":1}`},
		{name: "flags", into: new(Evidence), stored: `{"onlyStarted":true,"unrelated":true}`},
	} {
		t.Run(c.name, func(t *testing.T) {
			if err := json.Unmarshal([]byte(c.stored), c.into); err != nil {
				t.Fatalf("read %s: %v", c.stored, err)
			}
			if got, err := json.Marshal(c.into); string(got) != c.stored {
				t.Errorf("after reading and writing: got %s, %v; want %s", got, err, c.stored)
			}
		})
	}
}

func TestReasonShowsStoredCountsWithoutResults(t *testing.T) {
	const stored = `{"cause":"failures","tallies":{"canary":{"failed":1,"of":1}},` +
		`"evidence":{"canary":{"requests":9,"failed":5},"usual":{"requests":8,"failed":1}}}`
	var e Event
	if err := json.Unmarshal([]byte(stored), &e); err != nil {
		t.Fatalf("read %s: %v", stored, err)
	}
	if want := "Of 9 responses, 5 were 4xx or 5xx (usually 1 of 8)."; !strings.Contains(e.Reason(), want) {
		t.Errorf("the reason of %s is %q, want it to contain %q", stored, e.Reason(), want)
	}
}
