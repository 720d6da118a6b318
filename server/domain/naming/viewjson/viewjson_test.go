package viewjson

import (
	"encoding/json"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/nacre-server/nacre/server/domain/naming"
)

func TestInstanceJSONRoundTrips(t *testing.T) {
	text := rapid.StringOf(rapid.OneOf(rapid.Rune(), rapid.RuneFrom([]rune("\"\\\n\x00a<é"))))
	rapid.Check(t, func(t *rapid.T) {
		k := naming.Key{Namespace: "public", Group: rapid.StringMatching(`[a-z]{1,9}`).Draw(t, "group"), Name: text.Filter(func(s string) bool { return s != "" }).Draw(t, "name")}
		i := naming.Instance{
			IP: text.Draw(t, "ip"), Port: rapid.IntRange(0, 65535).Draw(t, "port"), Cluster: text.Draw(t, "cluster"), Weight: rapid.Float64Range(0, 10_000).Draw(t, "weight"),
			Healthy: rapid.Bool().Draw(t, "healthy"), Enabled: rapid.Bool().Draw(t, "enabled"), Ephemeral: rapid.Bool().Draw(t, "ephemeral"),
			Metadata: naming.MetadataOf(rapid.MapOf(text, text).Draw(t, "metadata")), IDForm: naming.IDForm(rapid.IntRange(0, 4).Draw(t, "id form")), ID: text.Draw(t, "id"),
		}
		var got struct {
			InstanceID, IP, ClusterName, ServiceName string
			Port                                     int
			Weight                                   float64
			Healthy, Enabled, Ephemeral              bool
			Metadata                                 map[string]string
			InstanceHeartBeatInterval                int64
		}
		if err := json.Unmarshal(AppendInstance(nil, k, &i), &got); err != nil {
			t.Fatalf("%s: %v", AppendInstance(nil, k, &i), err)
		}
		if got.InstanceID != string(i.AppendID(nil, k)) || got.IP != i.IP || got.Port != i.Port || got.ClusterName != i.Cluster || got.ServiceName != k.Grouped() ||
			got.Weight != i.Weight || got.Healthy != i.Healthy || got.Enabled != i.Enabled || got.Ephemeral != i.Ephemeral ||
			!cmp.Equal(got.Metadata, i.Metadata.Map()) || got.InstanceHeartBeatInterval != naming.BeatSettingsOf(i.Metadata).IntervalMs {
			t.Fatalf("%+v is not %+v", got, i)
		}
	})
}
