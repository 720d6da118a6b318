package clusterview

import (
	"reflect"
	"testing"

	"github.com/nacre-server/nacre/server/base/finding"
	"github.com/nacre-server/nacre/server/ops/checks"
	"github.com/nacre-server/nacre/web/console/page"
)

func TestFullDiskIsOneCause(t *testing.T) {
	on := func(node string, f finding.Finding) finding.Finding {
		f.NodeID = node
		return f
	}
	full := on("a", finding.FolderUnusable.New("", finding.DiskFull))
	low, notReady := finding.DiskLow.New("", "0 MiB"), finding.NotReady.New("", finding.DiskFull)
	s := State{Report: &checks.Report{Findings: []finding.Finding{full, on("a", low), on("a", notReady), on("b", low)}}}
	if got, want := s.Causes(), []finding.Finding{full, on("b", low)}; !reflect.DeepEqual(got, want) {
		t.Errorf("causes %+v, want %+v", got, want)
	}
	if got := Runbook(full); got != page.HelpFullDisk {
		t.Errorf("runbook %q, want %q", got, page.HelpFullDisk)
	}
}

func TestNodesWithTheSameFindingShareALine(t *testing.T) {
	var list []finding.Finding
	for _, node := range []string{"a", "b", "c"} {
		f := finding.NotReady.New("", "the database can't be reached")
		f.Node = node
		list = append(list, f)
	}
	if got := MergeNodes(list); len(got) != 1 || got[0].DisplayName() != "a, b, c" {
		t.Errorf("%+v, want one finding that names all nodes", got)
	}
}
