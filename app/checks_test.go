package app

import (
	"testing"

	"github.com/nacre-server/nacre/server/base/finding"
	"github.com/nacre-server/nacre/server/telemetry/metrics/series"
)

func findingIDs(list []finding.Finding) (ids string) {
	for _, f := range list {
		ids += f.ID
	}
	return ids
}

func TestCheckOpenFiles(t *testing.T) {
	for _, c := range []struct {
		open, limit int64
		want        string
	}{
		{900, 0, ""},
		{900, 4096, ""},
		{900, 2000, finding.FileLimitLow.ID},
		{900, 1000, finding.FilesExhausted.ID},
		{8000, 10000, ""},
		{8001, 10000, finding.FilesExhausted.ID},
	} {
		var s checked
		s.openFiles.Store(c.open)
		s.maxFiles.Store(c.limit)
		if got := findingIDs(s.checkOpenFiles()); got != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}

func TestKeepsStalling(t *testing.T) {
	for _, c := range []struct {
		samples []series.Value
		want    bool
	}{
		{nil, false},
		{[]series.Value{3000}, false},
		{[]series.Value{2000, 2000}, true},
		{[]series.Value{2, 2000, 3, 2000}, true},
		{[]series.Value{2000, 2000, 2, 3, 2}, false},
		{[]series.Value{900, 900, 900}, false},
	} {
		if got := keepsStalling(c.samples); got != c.want {
			t.Errorf("%v: %t", c.samples, got)
		}
	}
}
