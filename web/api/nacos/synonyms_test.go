package nacos

import (
	"strings"
	"testing"

	"github.com/nacre-server/nacre/server/base/fault"
)

func TestParameterSynonymsAcrossAPIVersions(t *testing.T) {
	for _, tc := range []struct{ name, query, ask, want, refusal string }{
		{name: "the namespace of v2 in v1", query: "namespaceId=dev", ask: "tenant", want: "dev"},
		{name: "the namespace of v1 in v3", query: "tenant=dev", ask: "namespaceId", want: "dev"},
		{name: "the namespace of an import", query: "tenant=dev", ask: "namespace", want: "dev"},
		{name: "the group", query: "group=g", ask: "groupName", want: "g"},
		{name: "the cluster", query: "cluster=c", ask: "clusterName", want: "c"},
		{name: "tags", query: "config_tags=a%2Cb", ask: "configTags", want: "a,b"},
		{name: "both, alike", query: "tenant=dev&namespaceId=dev", ask: "tenant", want: "dev"},
		{name: "both names of the default namespace", query: "tenant=&namespaceId=public", ask: "tenant", want: ""},
		{name: "a blank one gives way", query: "tenant=&namespaceId=dev", ask: "tenant", want: "dev"},
		{name: "a blank one after the other", query: "tenant=dev&namespaceId=", ask: "namespaceId", want: "dev"},
		{name: "one name twice is joined, as ever", query: "group=a&group=b", ask: "groupName", want: "a,b"},
		{name: "two that disagree", query: "tenant=dev&namespaceId=prod", refusal: `'tenant' and 'namespaceId' mean the same, but their values differ: "dev" and "prod"`},
		{name: "three that disagree", query: "tenant=dev&namespaceId=dev&namespace=prod", refusal: `'tenant' and 'namespace'`},
		{name: "groups that disagree", query: "group=a&groupName=b", refusal: "'group' and 'groupName'"},
		{name: "the default namespace and another", query: "tenant=public&namespaceId=dev", refusal: `"public" and "dev"`},
	} {
		t.Run(tc.name, func(t *testing.T) {
			var p Params
			err := p.ParseText([]byte(tc.query))
			if tc.refusal != "" {
				if err == nil || !strings.Contains(err.Error(), tc.refusal) || RefusalOf(err).Status != 400 {
					t.Fatalf("got %v, want a refusal with %s", err, tc.refusal)
				}
				return
			}
			if got := p.Text(tc.ask); err != nil || got != tc.want {
				t.Fatalf("%s is %q, want %q; %v", tc.ask, got, tc.want, fault.TextOf(err))
			}
		})
	}
}
