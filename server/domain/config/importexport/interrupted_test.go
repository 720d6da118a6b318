package importexport

import (
	"fmt"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/config"
)

func numbered(n int) []file {
	files := make([]file, n)
	for i := range files {
		files[i] = file{fmt.Sprintf("g/%03d", i), fmt.Sprint("content ", i)}
	}
	return files
}

func TestInterruptedImportReportsProgressAndCanBeRetried(t *testing.T) {
	d := newDomain()
	z := zipOf(t, numbered(250)...)
	req := ImportRequest{Namespace: "ns", File: z, Size: z.Size(), Policy: config.Skip}
	d.failAt = 2
	r, err := d.transfers().Import(t.Context(), testActor, req)
	if r.Succeeded != 100 || fault.KindOf(err) != fault.Unavailable || !strings.Contains(fault.TextOf(err), "100 of 250 configurations were imported, then: there is no leader") {
		t.Errorf("%d succeeded, %v", r.Succeeded, err)
	}
	if n := d.CountIn("ns"); n != 100 {
		t.Errorf("%d are there", n)
	}
	d.failAt = 0
	if r, err := d.transfers().Import(t.Context(), testActor, req); err != nil || r.Succeeded != 150 || len(r.Skipped) != 100 || d.CountIn("ns") != 250 {
		t.Errorf("again: %d succeeded, %d skipped, %v", r.Succeeded, len(r.Skipped), err)
	}
	d.failAt = d.commands + 1
	if _, err := d.transfers().Import(t.Context(), testActor, ImportRequest{Namespace: "ns2", File: z, Size: z.Size()}); fault.TextOf(err) != "there is no leader" {
		t.Errorf("nothing was written, and the error is %v", err)
	}
}

func TestImportOverQuotaWritesNothing(t *testing.T) {
	for _, c := range []struct {
		name  string
		ns    string
		quota config.Quota
		code  fault.Code
		text  string
	}{
		{"of the namespace", "ns", config.Quota{Namespace: 5}, config.CodeQuotaNamespace, "namespace ns has 1 configurations, the quota is 5; 5 more do not fit"},
		{"of a group in the default one", publicNS, config.Quota{Group: 5}, config.CodeQuotaGroup, "group g has 1 configurations, the quota is 5; 5 more do not fit"},
		{"of the cluster", "ns", config.Quota{Cluster: 5}, config.CodeQuotaCluster, "the cluster has 1 configurations, the quota is 5; 5 more do not fit"},
		{"all fit", "ns", config.Quota{Namespace: 6}, "", "internal error"},
	} {
		t.Run(c.name, func(t *testing.T) {
			c.quota.Check = true
			d := newDomainWith(c.quota)
			d.publish(t, c.ns, "g", "000", "there")
			z := zipOf(t, numbered(6)...)
			_, err := d.transfers().Import(t.Context(), testActor, ImportRequest{Namespace: c.ns, File: z, Size: z.Size(), Policy: config.Overwrite})
			if fault.CodeOf(err) != c.code || fault.TextOf(err) != c.text {
				t.Errorf("got %v", err)
			}
			if n := d.CountIn(c.ns); (n == 1) != (err != nil) {
				t.Errorf("%d are there", n)
			}
		})
	}
}
