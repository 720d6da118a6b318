package v1

import (
	"maps"
	"regexp"
	"testing"

	"pgregory.net/rapid"

	"github.com/nacre-server/nacre/server/domain/naming"
)

func TestInstanceLabels(t *testing.T) {
	for _, x := range []struct {
		name           string
		metadata, want map[string]string
	}{
		{"dots and dashes", map[string]string{"spring.boot-version": "3"}, map[string]string{"spring_boot_version": "3"}},
		{"a slash and Chinese", map[string]string{"app.kubernetes.io/name": "x", "版本": "4"}, map[string]string{"app_kubernetes_io_name": "x", "__": "4"}},
		{"a digit first", map[string]string{"4xx": "1"}, map[string]string{"_4xx": "1"}},
		{"no key", map[string]string{"": "1"}, map[string]string{"_": "1"}},
		{"what Prometheus reads itself", map[string]string{"__metrics_path__": "/actuator/prometheus"}, map[string]string{"__metrics_path__": "/actuator/prometheus"}},
		{"the same name twice", map[string]string{"app.name": "1", "app_name": "2", "app-name": "3"}, map[string]string{"app_name": "2"}},
	} {
		t.Run(x.name, func(t *testing.T) {
			x.want["__meta_clusterName"] = "c"
			if got := labelsOf(&naming.Instance{Cluster: "c", Metadata: naming.MetadataOf(x.metadata)}); !maps.Equal(got, x.want) {
				t.Errorf("%v, want %v", got, x.want)
			}
		})
	}
}

func TestLabelNamesAreValidForAnyMetadata(t *testing.T) {
	valid := regexp.MustCompile(`^[a-zA-Z_][a-zA-Z0-9_]*$`)
	rapid.Check(t, func(t *rapid.T) {
		m := rapid.MapOf(rapid.String(), rapid.String()).Draw(t, "metadata")
		for name := range labelsOf(&naming.Instance{Metadata: naming.MetadataOf(m)}) {
			if !valid.MatchString(name) {
				t.Fatalf("%q is no name of a label", name)
			}
		}
	})
}
